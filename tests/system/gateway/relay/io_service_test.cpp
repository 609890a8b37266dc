// The contract of muster.io/1 on the host's real I/O threads.
#include "net/io_service.hpp"

#include "net/io_pool.hpp"

#include <gtest/gtest.h>
#include <sys/socket.h>
#include <unistd.h>

#include <future>

#include <muster/sdk/io.hpp>

namespace muster::host::io_service_test {

class HostIo : public ::testing::Test {
 protected:
  HostIo() {
    EXPECT_EQ(::socketpair(AF_UNIX, SOCK_STREAM, 0, sockets), 0);
    table.struct_size = sizeof table;
    table.self = &service;
    table.get_service = [](void* self, muster_str id) -> const void* {
      return sdk::to_view(id) == MUSTER_SERVICE_IO ? static_cast<IoService*>(self)->service()
                                                   : nullptr;
    };
    pool.start();
  }
  void TearDown() override {
    pool.stop();
    watch.reset();
    for (const int socket : sockets) EXPECT_EQ(::close(socket), 0);
  }

  // Runs the steps on the watch's thread, one for each event. Returns the events.
  std::vector<std::uint32_t> script(std::vector<std::function<void()>> steps) {
    std::vector<std::uint32_t> events;
    std::promise<void> done;
    watch.emplace(sdk::Io(sdk::Host(&table)), [&](std::uint32_t event) {
      EXPECT_TRUE(watch->is_current());
      events.push_back(event);
      if (events.size() <= steps.size()) return steps[events.size() - 1]();
      if (events.size() == steps.size() + 1) done.set_value();
    });
    EXPECT_FALSE(watch->is_current());
    watch->wake();
    EXPECT_EQ(done.get_future().wait_for(std::chrono::seconds(30)), std::future_status::ready);
    pool.stop();
    return events;
  }

  SystemClock clock;
  IoPool pool{2, 1, clock};
  std::uint64_t closed = 0;
  IoService service{pool, [this](std::uint64_t connection) { closed = connection; }};
  muster_host table{};
  int sockets[2] = {};
  std::optional<sdk::Watch> watch;
};

TEST_F(HostIo, EachWaitReportsOnceAndUnreadDataIsReportedAgain) {
  ASSERT_EQ(::write(sockets[1], "x", 1), 1);
  const auto events =
      script({[this] {
                watch->attach(sockets[0]);
                watch->wait(MUSTER_IO_READABLE);
                watch->wait(MUSTER_IO_READABLE);
              },
              [this] { watch->wait(MUSTER_IO_WRITABLE); },
              [this] { watch->wait(MUSTER_IO_READABLE); }, [this] { watch->set_timer(5); }});
  EXPECT_EQ(events, (std::vector{MUSTER_IO_WOKEN, MUSTER_IO_READABLE, MUSTER_IO_WRITABLE,
                                 MUSTER_IO_READABLE, MUSTER_IO_TIMER}));
}

TEST_F(HostIo, AReplacedDescriptorOrTimerReportsNothing) {
  const auto events = script({[this] {
                                watch->attach(sockets[0]);
                                watch->wait(MUSTER_IO_WRITABLE);
                                watch->detach();
                                watch->set_timer(0);
                                watch->set_timer(60'000);
                                watch->wake();
                              },
                              [this] { watch->wake(); }});
  EXPECT_EQ(events, std::vector(3, MUSTER_IO_WOKEN));
}

TEST_F(HostIo, AClosedWatchReportsNothing) {
  const auto events = script({[this] {
    sdk::Watch other(sdk::Io(sdk::Host(&table)), [](std::uint32_t) { ADD_FAILURE(); });
    EXPECT_TRUE(other.is_current());
    other.attach(sockets[0]);
    other.wait(MUSTER_IO_WRITABLE);
    other.set_timer(0);
    other.wake();
    watch->set_timer(5);
  }});
  EXPECT_EQ(events, (std::vector{MUSTER_IO_WOKEN, MUSTER_IO_TIMER}));
}

TEST_F(HostIo, APluginClosesAClientsConnection) {
  sdk::Io(sdk::Host(&table)).close_connection(42);
  EXPECT_EQ(closed, 42U);
}

}  // namespace muster::host::io_service_test
