// The order of a replacement's system calls, and what each failure leaves behind.
#include <base/durable_file.hpp>

#include <gmock/gmock.h>

#include <cerrno>
#include <vector>

#include "support/scratch_folder.hpp"

namespace muster::base::durable_file_test {

namespace fs = std::filesystem;
using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

struct Calls {
  std::vector<std::string> seen;
  std::size_t failing = 0;  // counted from 1
  int error = EIO;

  bool fail(std::string call) {
    seen.push_back(std::move(call));
    errno = error;
    return seen.size() == failing;
  }
};
Calls calls;

// The linker gives these the names that its option --wrap uses.
int real_fsync(int descriptor) asm("__real_fsync");
int real_rename(const char* from, const char* to) asm("__real_rename");
int observed_fsync(int descriptor) asm("__wrap_fsync");
int observed_rename(const char* from, const char* to) asm("__wrap_rename");

int observed_fsync(int descriptor) {
  const fs::path path = fs::read_symlink("/proc/self/fd/" + std::to_string(descriptor));
  const std::string what =
      fs::is_directory(path) ? "directory" : std::to_string(fs::file_size(path)) + " bytes";
  return calls.fail("sync " + what) ? -1 : real_fsync(descriptor);
}

int observed_rename(const char* from, const char* to) {
  return calls.fail("rename") ? -1 : real_rename(from, to);
}

class DurableFile : public ::testing::Test {
 protected:
  DurableFile() { calls = {}; }
  [[nodiscard]] std::string line() const { return read_stored_line(file, "").value().value(); }
  [[nodiscard]] std::vector<std::string> names() const {
    std::vector<std::string> found;
    for (const auto& entry : fs::directory_iterator(folder.path())) {
      found.push_back(entry.path().filename());
    }
    return found;
  }

  testing::ScratchFolder folder;
  fs::path file = folder.write("id", "old\n");
};

TEST_F(DurableFile, IsSyncedWholeBeforeItIsRenamedAndItsDirectoryAfterwards) {
  folder.write("id.new", "what a crash has left");
  ASSERT_TRUE(replace_file(file, "new\n"));
  EXPECT_THAT(calls.seen, ElementsAre("sync 4 bytes", "rename", "sync directory"));
  EXPECT_EQ(line(), "new");
  EXPECT_THAT(names(), ElementsAre("id"));
}

TEST_F(DurableFile, ReportsEachFailureAndKeepsWholeContents) {
  for (const std::size_t step : {1U, 2U, 3U}) {
    calls = {{}, step};
    EXPECT_EQ(replace_file(file, "new\n"),
              std::unexpected("cannot write " + file.string() + ": Input/output error"));
    EXPECT_EQ(line(), step == 3 ? "new" : "old");
    EXPECT_THAT(names(), ElementsAre("id"));
  }
}

TEST_F(DurableFile, CanBeWrittenWhereDirectoriesCannotBeSynced) {
  calls = {{}, 3, EINVAL};
  EXPECT_TRUE(replace_file(file, "new\n"));
}

TEST_F(DurableFile, InAnyDirectoryIsPrivateAndTouchesNoOtherFile) {
  const fs::path other = folder.write("id.new", "another's\n");
  PendingFile pending(file);
  ASSERT_TRUE(pending.create(PendingFile::Place::any_directory));
  pending.stream() << "new\n";
  EXPECT_EQ(line(), "old");
  ASSERT_TRUE(pending.publish());
  EXPECT_EQ(line(), "new");
  EXPECT_EQ(fs::status(file).permissions(), fs::perms::owner_read | fs::perms::owner_write);
  EXPECT_EQ(read_stored_line(other, "").value(), "another's");
}

TEST_F(DurableFile, ThatIsEmptyOrUnreadableIsAnErrorAndOneThatIsMissingIsNot) {
  folder.write("id", "");
  EXPECT_EQ(read_stored_line(file, "delete it"),
            std::unexpected(file.string() + " is empty; delete it"));
  const auto of_directory = read_stored_line(folder.path(), "");
  ASSERT_FALSE(of_directory);
  EXPECT_THAT(of_directory.error(), AllOf(HasSubstr("cannot read"), HasSubstr("directory")));
  EXPECT_EQ(read_stored_line(folder.path() / "absent", "").value(), std::nullopt);
}

}  // namespace muster::base::durable_file_test
