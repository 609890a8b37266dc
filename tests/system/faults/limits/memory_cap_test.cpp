// Sends the costliest requests of every API to a host that has 512 MB.
#include "costly_requests.hpp"
#include "heartbeats.hpp"
#include "populate.hpp"

#include <gmock/gmock.h>
#include <muster/protocol/apis.hpp>
#include <muster/protocol/messages/api_versions_request.hpp>
#include <muster/protocol/messages/api_versions_response.hpp>

#include <algorithm>
#include <atomic>
#include <fstream>
#include <map>
#include <thread>

namespace muster::limits {
namespace {

using sockets::Client;
using sockets::Served;

constexpr std::size_t cap_bytes = 512'000'000;

struct Load {
  const char* what;
  Names names;
  std::size_t max_bytes;
  std::size_t max_elements;
};

constexpr Load loads[] = {
    {"1 MB", Names::existing, 1'000'000, SIZE_MAX},
    {"1 MB under long names", Names::enclosing, 1'000'000, 400'000},
    {"100 MB", Names::existing, 100'000'000, SIZE_MAX},
    {"100 MB of long names", Names::longest, 100'000'000, 10'000},
    {"just under request_bytes", Names::longest, 33'000'000, 10'000},
    {"just under the repeated names", Names::enclosing, 8'000'000, 2000},
    {"just under request_parts", Names::existing, 8'000'000, 99'990},
    {"just under request_elements", Names::existing, 33'000'000, 499'990},
    {"just under request_elements, distinct", Names::distinct, 33'000'000, 499'990},
};

std::size_t peak_resident_bytes(const Served& host) {
  std::ifstream status("/proc/" + std::to_string(host.pid()) + "/status");
  for (std::string line; std::getline(status, line);) {
    if (line.starts_with("VmHWM:")) return std::stoul(line.substr(6)) * 1024;
  }
  return SIZE_MAX;
}

// In nanoseconds, by thread.
std::map<std::filesystem::path, std::int64_t> cpu_times(const Served& host) {
  std::map<std::filesystem::path, std::int64_t> times;
  std::error_code ended;
  for (const auto& task : std::filesystem::directory_iterator(
           "/proc/" + std::to_string(host.pid()) + "/task", ended)) {
    std::ifstream(task.path() / "schedstat") >> times[task.path()];
  }
  return times;
}

// A member on each of the host's two I/O threads heartbeats until this is destroyed.
class Bystanders {
 public:
  explicit Bystanders(const Served& host) {
    for (const char* group : {"bystander-0", "bystander-1"}) {
      auto member = std::make_shared<sockets::Beating>(host.port(), group, "uniform");
      EXPECT_EQ(member->join().message.error_code, 0);
      threads_.emplace_back([this, &host, member](const std::stop_token& stop) {
        while (!stop.stop_requested()) beat(host, *member);
      });
    }
  }

  // The most CPU time that one thread has used during a heartbeat since the last call.
  std::int64_t take_longest_wait_ms() { return longest_ns_.exchange(0) / 1'000'000; }

 private:
  void beat(const Served& host, sockets::Beating& member) {
    auto before = cpu_times(host);
    member.beat();
    for (const auto& [thread, now_ns] : cpu_times(host)) {
      const std::int64_t used_ns = now_ns - before[thread];
      std::int64_t seen_ns = longest_ns_;
      while (seen_ns < used_ns && !longest_ns_.compare_exchange_weak(seen_ns, used_ns)) {
      }
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(20));
  }

  std::atomic<std::int64_t> longest_ns_{0};
  std::vector<std::jthread> threads_;
};

class MemoryCap : public ::testing::TestWithParam<protocol::ApiInfo> {};

// The cap is on resident memory, as a container's is. An rlimit would also count address space that
// the allocator has reserved but does not use, so that one is only a backstop.
TEST_P(MemoryCap, CostliestRequestsLeaveTheHostServing) {
  const protocol::ApiInfo& api = GetParam();
  const Served host({"host.threads=2", "group.initial.rebalance.delay.ms=0"}, {},
                    {"prlimit", "--data=" + std::to_string(4 * cap_bytes)});
  Client admin(host.port());
  const protocol::Uuid topic_id = populate(admin);
  const auto served = admin.ask<protocol::ApiVersionsResponse>(protocol::ApiVersionsRequest{}, 0);
  std::int16_t version = api.max_version;
  bool is_served = false;
  for (const auto& entry : served.message.api_keys) {
    if (entry.api_key != api.key) continue;
    version = entry.max_version;
    is_served = true;
  }
  const protocol::StructLayout* const layout = protocol::request_layout(api.key);
  std::vector<FieldPath> paths = growable_fields(*layout, version);
  if (paths.empty() || !is_served) paths.assign(1, {});
  Bystanders bystanders(host);
  std::pair<std::int64_t, std::string> longest_wait;
  for (const FieldPath& path : paths) {
    for (const Load& load : loads) {
      if (path.empty() && load.max_elements != SIZE_MAX) continue;
      const auto what =
          std::string(path.empty() ? "padding" : path.back()->name) + ", " + load.what;
      SCOPED_TRACE(what);
      const Recipe recipe{layout,         version,           path,    load.names,
                          load.max_bytes, load.max_elements, topic_id};
      const Client client(host.port());
      client.send(sockets::request_of({api.key, version, 1, layout->flexible.contains(version)},
                                      costly_body(recipe)));
      if (!client.receive() && is_served) {
        EXPECT_THAT(host.log(), ::testing::HasSubstr(" limits.request_"))
            << "closed without a reason";
      }
      ASSERT_TRUE(host.answers());
      ASSERT_LT(peak_resident_bytes(host), cap_bytes);
      longest_wait = std::max(longest_wait, {bystanders.take_longest_wait_ms(), what});
    }
  }
  EXPECT_EQ(sockets::Beating(host.port(), "other", "uniform").join().message.error_code, 0);
  EXPECT_THAT(host.log(), ::testing::Not(::testing::HasSubstr("out of memory")));
  RecordProperty("longest_wait_cpu_ms", std::to_string(longest_wait.first));
  RecordProperty("longest_wait_behind", longest_wait.second);
  RecordProperty("peak_mb", std::to_string(peak_resident_bytes(host) / 1'000'000));
}

INSTANTIATE_TEST_SUITE_P(Apis, MemoryCap,
                         ::testing::ValuesIn(protocol::all_apis().begin(),
                                             protocol::all_apis().end()),
                         [](const auto& api) { return std::string(api.param.name); });

}  // namespace
}  // namespace muster::limits
