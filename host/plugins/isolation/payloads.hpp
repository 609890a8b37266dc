// The large things that travel: a loader's request, a plugin's descriptor and an assignor's
// results.
#pragma once

#include "plugins/isolation/channel.hpp"
#include "plugins/source.hpp"

#include <muster/abi/plugin.h>
#include <muster/abi/share_assignor.h>
#include <muster/abi/task_assignor.h>

#include <array>
#include <memory>
#include <optional>
#include <variant>
#include <vector>

namespace muster::host::isolation {

using AssignorTable =
    std::variant<muster_partition_assignor_v1, muster_share_assignor_v1, muster_task_assignor_v1>;

// An empty table of the interface, or nothing if it is not an assignor interface.
std::optional<AssignorTable> empty_table(std::string_view interface_id);
// A copy of an assignor's table. Members that an older plugin lacks are zero.
std::optional<AssignorTable> table_of(const muster_export& exported);

// What a proxy table takes over from the original.
struct Capabilities {
  std::uint32_t flags = 0;
  bool validates = false;
};
Capabilities capabilities_of(const muster_export& exported);

// A descriptor with everything that it points to. It must stay where it is.
struct Descriptor {
  struct ExportParts {
    std::vector<muster_option> options;
    std::vector<muster_feature> features;
    Capabilities capabilities;
    std::optional<AssignorTable> table;  // for the caller to fill and point to
  };

  muster_plugin plugin{};
  std::vector<muster_export> exports;
  std::vector<ExportParts> parts;  // by export
  std::string strings;
};

std::string encode_descriptor(const muster_plugin& plugin);
// Returns null if the bytes are malformed.
std::shared_ptr<Descriptor> decode_descriptor(std::string bytes);

std::string encode_dependencies(const Dependencies& dependencies);
std::string encode_request(const LoadRequest& request);
// Both return false if the bytes are malformed.
bool decode_dependencies(Decoder& in, Dependencies& out);
bool decode_request(Decoder& in, LoadRequest& out);

// Records sink calls in the child and sends them in batches. A batch is a sequence of 32-bit words:
// role, first, count, members. Calls for adjacent partitions are merged.
class ResultWriter {
 public:
  // `total` is the number of partitions or tasks in the view.
  ResultWriter(Channel& channel, std::uint32_t total) : channel_(channel), total_(total) {}

  // A sink callback. The role is the callback's position in the sink.
  template <std::uint32_t Role>
  static void take(void* self, std::uint32_t first, std::uint32_t count,
                   const std::uint32_t* members) {
    static_cast<ResultWriter*>(self)->add(Role, first, count, members);
  }
  void flush();

 private:
  void add(std::uint32_t role, std::uint32_t first, std::uint32_t count,
           const std::uint32_t* members);
  void begin_call(std::uint32_t role, std::uint32_t first);

  Channel& channel_;
  std::uint32_t total_;
  std::array<std::uint32_t, 16384> words_{};
  std::size_t size_ = 0;
  std::size_t call_ = 0;  // where the last call starts, unless size_ is 0
};

// Repeats the recorded calls on the host's sink, which checks partitions and members.
class ResultReader {
 public:
  explicit ResultReader(const muster_partition_sink& sink)
      : self_(sink.self), roles_{sink.assign} {}
  explicit ResultReader(const muster_task_sink& sink)
      : self_(sink.self), roles_{sink.active, sink.standby, sink.warmup} {}

  // Returns false if the batch is malformed.
  [[nodiscard]] bool replay(std::string_view batch);

 private:
  void* self_;
  std::vector<decltype(muster_partition_sink::assign)> roles_;
  std::vector<std::uint32_t> words_;
};

}  // namespace muster::host::isolation
