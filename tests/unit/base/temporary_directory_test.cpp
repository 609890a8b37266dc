#include <base/temporary_directory.hpp>

#include <gmock/gmock.h>

#include "support/scratch_folder.hpp"

namespace muster::base::temporary_directory_test {

namespace fs = std::filesystem;

TEST(TemporaryDirectory, IsRemovedWithItsContentsButNotWithWhatTheyLinkTo) {
  const testing::ScratchFolder parent;
  const fs::path kept = parent.write("kept", "text");
  fs::path path;
  {
    const TemporaryDirectory directory("prefix", parent.path());
    path = directory.path();
    EXPECT_THAT(path.string(), ::testing::StartsWith((parent.path() / "prefix-").string()));
    fs::create_directory_symlink(parent.path(), path / "link");
  }
  EXPECT_FALSE(fs::exists(path));
  EXPECT_TRUE(fs::exists(kept));
}

TEST(TemporaryDirectory, ThatCannotBeCreatedIsNamedInTheError) {
  const testing::ScratchFolder parent;
  EXPECT_THAT([&] { const TemporaryDirectory directory("prefix", parent.path() / "absent"); },
              ::testing::ThrowsMessage<std::system_error>(::testing::HasSubstr("absent/prefix-")));
}

}  // namespace muster::base::temporary_directory_test
