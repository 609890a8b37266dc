// What the operator learns when a plugin callback crashes or hangs.
#include <gmock/gmock.h>

#include <csignal>
#include <thread>

#include "heartbeats.hpp"
#include "support/contents.hpp"
#include "support/paths.hpp"
#include "topics.hpp"

namespace muster::sockets::callbacks_test {

using ::testing::HasSubstr;

class BadCallback : public ::testing::Test {
 protected:
  void make_it(std::string_view misbehave) {
    find_loaded_coordinator(client, "g");
    ASSERT_TRUE(client.send(request_of({1000, 0, 1}, Buffer(misbehave.begin(), misbehave.end()))));
  }

  std::string await_health(const std::string& text) const {
    const auto until = std::chrono::steady_clock::now() + patience;
    for (;;) {
      std::string response = host.get("/healthz");
      if (response.contains(text) || std::chrono::steady_clock::now() > until) return response;
      std::this_thread::sleep_for(std::chrono::milliseconds(10));
    }
  }

  ScratchFolder folder;
  Served host{
      {"bind.groups=offsets,consumer,bad", "host.callback_deadline_ms=300", "host.threads=1"},
      folder.write("bad.toml", testing::contents(testing::source_path("config/embedded.toml")) +
                                   "\n[[plugin]]\nname = 'bad'\npath = '" +
                                   testing::bad_plugin_path("decide_misbehaves") + "'\n")};
  Client client{host.port()};
};

TEST_F(BadCallback, AnAbortIsReportedWithThePluginAndABacktrace) {
  make_it("abort");
  EXPECT_EQ(host.wait(), -SIGABRT);
  EXPECT_THAT(host.log(), HasSubstr("fatal signal SIGABRT in plugin 'bad', callback decide"));
  EXPECT_THAT(host.log(), HasSubstr("decide_misbehaves.so(+0x"));
}

TEST_F(BadCallback, AStackOverflowIsReportedToo) {
  make_it("overflow");
  EXPECT_EQ(host.wait(), -SIGSEGV);
  EXPECT_THAT(host.log(), HasSubstr("fatal signal SIGSEGV in plugin 'bad', callback decide"));
}

TEST_F(BadCallback, AHangIsLoggedAndFailsHealthzUntilItEnds) {
  make_it("sleep");
  EXPECT_THAT(await_health("plugin 'bad' has not returned from decide"), HasSubstr("HTTP/1.1 503"));
  EXPECT_THAT(host.log(), HasSubstr("a plugin callback hangs plugin=bad callback=decide"));
  EXPECT_TRUE(client.receive());
  EXPECT_THAT(await_health("ok\n"), HasSubstr("HTTP/1.1 200"));
}

TEST(BadAssignor, ACrashIsReportedWithItsName) {
  const SleepyHost crashing("host.workers=1", "assign_crashes");
  Beating member(crashing.host().port(), "g", "mine/assign_crashes");
  member.send_join();
  EXPECT_LT(crashing.host().wait(), 0);
  EXPECT_THAT(crashing.host().log(), HasSubstr("in plugin 'mine/assign_crashes', callback assign"));
}

}  // namespace muster::sockets::callbacks_test
