#include <base/subprocess.hpp>

#include <base/descriptor.hpp>

#include <fcntl.h>
#include <gmock/gmock.h>
#include <unistd.h>

#include <csignal>

#include "support/contents.hpp"
#include "support/scratch_folder.hpp"

namespace muster::base::subprocess_test {

using namespace std::chrono_literals;

std::string end_of(const char* script, std::vector<int> descriptors = {0, 1, 2}) {
  const pid_t pid = spawn_child({"/bin/sh", {"sh", "-c", script}, std::move(descriptors)});
  const auto end = await_child(pid, 1h);
  reap_child(pid);
  return end.value().text("died of");
}

TEST(Subprocess, EndIsDescribedByStatusOrSignal) {
  EXPECT_EQ(end_of("exit 3"), "exited with status 3");
  EXPECT_EQ(end_of("kill -KILL $$"), "died of SIGKILL");
}

TEST(Subprocess, GetsTheGivenDescriptorsAndNoOthers) {
  const testing::ScratchFolder folder;
  const auto path = folder.write("out", "");
  const Descriptor file(::open(path.c_str(), O_WRONLY));
  const auto number = static_cast<std::size_t>(file.get());
  const std::string own = "/proc/$$/fd/";
  EXPECT_EQ(end_of(("test -e " + own + std::to_string(number)).c_str()), "exited with status 1");

  // The file's own number is given to something else first.
  std::vector<int> descriptors(number + 1, null_device);
  descriptors.push_back(file.get());
  const std::string script = "echo text >" + own + std::to_string(number + 1);
  EXPECT_EQ(end_of(script.c_str(), descriptors), "exited with status 0");
  EXPECT_EQ(testing::contents(path), "text\n");
}

TEST(Subprocess, IsAwaitedWhileItMakesProgressAndKeepsItsIdUntilItIsReaped) {
  const pid_t pid = spawn_child({"/bin/sleep", {"sleep", "3600"}, {}, true});
  EXPECT_EQ(::getsid(pid), pid);
  std::uint64_t steps = 0;
  EXPECT_FALSE(await_child(pid, 0ms, [&] { return steps < 3 ? ++steps : steps; }));
  EXPECT_EQ(steps, 3U);
  ASSERT_EQ(::kill(pid, SIGKILL), 0);
  EXPECT_EQ(await_child(pid, 1h).value().signal, SIGKILL);
  EXPECT_EQ(child_end(pid).value().signal, SIGKILL);
  reap_child(pid);
  EXPECT_EQ(child_end(pid).value().text(""), "ended");
}

TEST(Subprocess, ThatCannotStartIsNamedInTheError) {
  const ChildCommand command{"/absent", {"absent"}, {}};
  EXPECT_THAT([&] { (void)spawn_child(command); }, ::testing::ThrowsMessage<std::system_error>(
                                                       ::testing::HasSubstr("/absent: No such")));
}

}  // namespace muster::base::subprocess_test
