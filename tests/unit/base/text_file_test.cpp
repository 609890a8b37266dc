// The reader of the files that users write.
#include <base/text_file.hpp>

#include "support/scratch_folder.hpp"

#include <gtest/gtest.h>

namespace muster::base::text_file_test {
namespace {

using namespace std::string_literals;

std::string text_or_error(const std::string& bytes) {
  const testing::ScratchFolder folder;
  const FileContents text = read_text_file(folder.write("file", bytes), 1);
  return text ? *text : text.error();
}

TEST(TextFile, LosesOneByteOrderMarkAndNothingElse) {
  EXPECT_EQ(text_or_error(""), "");
  EXPECT_EQ(text_or_error("\uFEFF"), "");
  EXPECT_EQ(text_or_error("\uFEFF\uFEFF\u00E4\r\n\U0001F600"), "\uFEFF\u00E4\r\n\U0001F600");
}

TEST(TextFile, AnotherEncodingIsRefusedWithItsLine) {
  const std::string advice = " is not UTF-8 text; save the file as UTF-8";
  for (const std::string& utf16 : {"\xFF\xFEx\0\n\0"s, "\xFE\xFF\0x"s, "x\0\n\0"s, "\0x\0\n"s}) {
    EXPECT_EQ(text_or_error(utf16), "line 1" + advice);
  }
  for (const std::string& line : {"p\xE4ss"s, "\xE2\x82"s, "\xED\xA0\x80"s, "x\0\n\xFF"s}) {
    EXPECT_EQ(text_or_error("\uFEFF\u00E4\r\n\r\n" + line), "line 3" + advice);
  }
}

TEST(TextFile, TheLimitIsInclusive) {
  const std::string most(1 << 20, 'x');
  EXPECT_TRUE(text_or_error(most) == most);
  EXPECT_EQ(text_or_error(most + "x"), "the file exceeds the limit of 1 MiB");
}

}  // namespace
}  // namespace muster::base::text_file_test
