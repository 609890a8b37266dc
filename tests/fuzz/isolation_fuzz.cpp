// Feeds the host everything that an assignor's process can send: frames, service calls, results and
// descriptors.
#include "observe/metrics.hpp"
#include "plugins/isolation/payloads.hpp"
#include "plugins/isolation/service_server.hpp"
#include "runtime/bytes.hpp"

#include <muster/sdk/options.hpp>
#include <muster/testing/rig_host.hpp>

#include <sys/socket.h>

#include <algorithm>
#include <cstdlib>

namespace muster::host::isolation {
namespace {

// The SDK's test host, with real metrics and a complete node service.
class FuzzedHost {
 public:
  FuzzedHost() {
    metadata_.put("t");
    node_.advertised = [](auto...) { return MUSTER_UNAVAILABLE; };
    node_.owner = [](auto...) { return MUSTER_UNAVAILABLE; };
    table_.self = this;
    table_.get_service = [](void* self, muster_str id) -> const void* {
      auto& host = *static_cast<FuzzedHost*>(self);
      if (from_abi(id) == MUSTER_SERVICE_METRICS) return host.metrics_.service();
      return from_abi(id) == MUSTER_SERVICE_NODE ? &host.node_ : host.rig_service(from_abi(id));
    };
  }

  [[nodiscard]] const muster_host* table() const { return &table_; }

 private:
  const void* rig_service(std::string_view id) const {
    return rig_.table()->get_service(rig_.table()->self, to_abi(id));
  }

  testing::FakeMetadata metadata_;
  testing::RigHost rig_{&metadata_};
  Metrics metrics_;
  muster_node_v1 node_ = *static_cast<const muster_node_v1*>(rig_service(MUSTER_SERVICE_NODE));
  muster_host table_{};
};

void fuzz_results(std::string_view batch) {
  std::vector<std::uint32_t> seen;
  const auto take = [](void* self, std::uint32_t, std::uint32_t count, const std::uint32_t* from) {
    std::copy_n(from, count, std::back_inserter(*static_cast<decltype(seen)*>(self)));
  };
  (void)ResultReader(muster_partition_sink{0, &seen, take}).replay(batch);
  if (seen.size() * sizeof seen[0] > batch.size()) std::abort();
}

void fuzz_descriptor(std::string_view bytes) {
  const auto copy = decode_descriptor(std::string(bytes));
  if (!copy) return;
  const muster_task_assignor_v1 table{};
  for (muster_export& exported : copy->exports) exported.table = &table;
  if (!decode_descriptor(encode_descriptor(copy->plugin))) std::abort();
}

void fuzz_dependencies(std::string_view bytes) {
  Decoder in(bytes);
  Dependencies found;
  if (!decode_dependencies(in, found)) return;
  const std::string written = encode_dependencies(found);
  Decoder again(written);
  Dependencies same;
  if (!decode_dependencies(again, same) || same != found) std::abort();
}

void fuzz_stream(const std::uint8_t* data, std::size_t size) {
  std::array<int, 2> ends{};
  checked(::socketpair(AF_UNIX, SOCK_STREAM, 0, ends.data()), "socketpair");
  Channel channel(base::Descriptor{ends[0]}, 4096);
  ::send(base::Descriptor(ends[1]).get(), data, size, MSG_DONTWAIT);

  const muster_option option = sdk::long_option("n").per_group().by_default("1");
  testing::RigOptions options({"", "", nullptr, &option, 1, nullptr, 0});
  FuzzedHost host;
  ServiceServer server(host.table(), options.table());
  while (const auto message = channel.receive()) {
    // A copy of the exact size lets AddressSanitizer see a read past the end.
    const std::vector<char> copy(message->body.begin(), message->body.end());
    const std::string_view body(copy.data(), copy.size());
    server.serve({message->kind, body});
    fuzz_results(body);
    fuzz_descriptor(body);
    fuzz_dependencies(body);
  }
  server.close();
}

}  // namespace
}  // namespace muster::host::isolation

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  muster::host::isolation::fuzz_stream(data, size);
  return 0;
}
