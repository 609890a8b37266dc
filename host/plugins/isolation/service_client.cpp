#include "plugins/isolation/service_client.hpp"

#include "runtime/assignors/base_assignor.hpp"
#include "runtime/metadata.hpp"

#include <muster/abi/timestamp_age.h>

#include <sys/random.h>

#include <array>
#include <cstdio>
#include <map>
#include <mutex>
#include <thread>
#include <vector>

namespace muster::host::isolation {
namespace {

// Sends service calls over the calling thread's channel.
class HostLink {
 public:
  explicit HostLink(Channel& commands) : commands_(commands) {}

  // Returns false if the host has disconnected.
  bool tell(Kind kind, const std::string& request) {
    const auto [channel, lock] = route();
    return channel.send(kind, request).has_value();
  }

  // The response is empty if the host has disconnected.
  std::string ask(Kind kind, const std::string& request) {
    const auto [channel, lock] = route();
    if (!channel.send(kind, request)) return {};
    const auto response = channel.receive();
    return response ? std::string(response->body) : std::string();
  }

  // For what is constant during a callback, which may well ask once per partition.
  std::string ask_once(Kind kind, const std::string& request) {
    if (!in_callback()) return ask(kind, request);
    const auto [at, is_new] = cache_.try_emplace({kind, request});
    if (is_new) at->second = ask(kind, request);
    return at->second;
  }

  void forget() { cache_.clear(); }

 private:
  [[nodiscard]] bool in_callback() const { return std::this_thread::get_id() == callback_thread_; }

  std::pair<Channel&, std::unique_lock<std::mutex>> route() {
    if (in_callback()) return {commands_, std::unique_lock<std::mutex>()};
    return {background_, std::unique_lock(mutex_)};
  }

  std::thread::id callback_thread_ = std::this_thread::get_id();
  Channel& commands_;
  std::map<std::pair<Kind, std::string>, std::string> cache_;
  std::mutex mutex_;  // Guards background_.
  Channel background_{base::Descriptor(background_fd), SIZE_MAX};
};

struct ClientState {
  explicit ClientState(Channel& commands) : link(commands) {}

  HostLink link;
  std::string host_version;
  std::uint32_t offered = 0;
  muster_host host{};

  std::mutex mutex;  // Guards the members below.
  // Each distinct string or list value is kept, since any thread may still point to it.
  std::map<std::string, std::vector<muster_str>> option_texts;
  std::shared_ptr<const MetadataSnapshot> snapshot;
  std::multimap<const muster_metadata_view*, std::shared_ptr<const MetadataSnapshot>> acquired;
};

// It is never destroyed, because the plugin's threads run until the process ends.
ClientState* client = nullptr;

template <class T>
T value_or(const std::string& response, T value) {
  Decoder(response).read(value);
  return value;
}

template <class T, std::int32_t Type>
T number_option(void*, std::int32_t option, muster_str group) {
  return value_or(client->link.ask_once(Kind::option_value, encode(Type, option, group)), T{});
}

template <std::int32_t Type>
std::uint32_t text_option(void*, std::int32_t option, muster_str group, const muster_str** items) {
  std::string response = client->link.ask_once(Kind::option_value, encode(Type, option, group));
  const std::lock_guard lock(client->mutex);
  const auto [at, is_new] = client->option_texts.try_emplace(std::move(response));
  Decoder in(at->first);
  std::uint32_t count = 0;
  if (in.read(count) && is_new) {
    at->second.resize(count);
    for (muster_str& item : at->second) in.read(item);
  }
  *items = at->second.data();
  return count;
}

constexpr muster_options child_options{
    sizeof(muster_options),
    nullptr,
    [](void*, muster_str name) {
      return value_or(client->link.ask_once(Kind::option_find, encode(name)), -1);
    },
    number_option<std::int32_t, MUSTER_OPTION_BOOL>,
    number_option<std::int64_t, MUSTER_OPTION_INT64>,
    number_option<double, MUSTER_OPTION_FLOAT64>,
    [](void* self, std::int32_t option, muster_str group) {
      const muster_str* text = nullptr;
      return text_option<MUSTER_OPTION_STRING>(self, option, group, &text) == 0 ? muster_str{}
                                                                                : *text;
    },
    text_option<MUSTER_OPTION_LIST>};

constexpr muster_log_v1 child_log{
    sizeof(muster_log_v1), nullptr,
    [](void*, std::int32_t level, muster_str message) {
      const std::string text(from_abi(message).substr(0, max_text_bytes));
      if (!client->link.tell(Kind::log_write, encode(level, text)) && level > MUSTER_LOG_DEBUG) {
        std::fprintf(stderr, "%s\n", text.c_str());
      }
    },
    [](void*, std::int32_t level) {
      return value_or(client->link.ask_once(Kind::log_enabled, encode(level)), 1);
    }};

template <class SourceClock, class Unit>
std::int64_t time_in(void*) {
  return std::chrono::duration_cast<Unit>(SourceClock::now().time_since_epoch()).count();
}

constexpr muster_clock_v1 child_clock{
    sizeof(muster_clock_v1), nullptr, time_in<std::chrono::system_clock, std::chrono::milliseconds>,
    time_in<std::chrono::steady_clock, std::chrono::microseconds>};

void fill_from_kernel(void*, std::uint8_t* out, std::size_t size) {
  for (std::size_t filled = 0; filled < size;) {
    const ssize_t got = ::getrandom(out + filled, size - filled, 0);
    if (got > 0) filled += static_cast<std::size_t>(got);
  }
}

constexpr muster_random_v1 child_random{sizeof(muster_random_v1), nullptr, fill_from_kernel};

constexpr muster_timestamp_age_v1 child_ages{
    sizeof(muster_timestamp_age_v1), nullptr, [](void*, std::int64_t wall_ms) {
      return value_or(client->link.ask(Kind::timestamp_age, encode(wall_ms)), std::int64_t{-1});
    }};

template <bool IsGauge>
std::int32_t request_metric(void*, muster_str name, muster_str help, muster_str labels) {
  return value_or(client->link.ask(Kind::metric_open, encode(IsGauge, name, help, labels)), -1);
}

constexpr muster_metrics_v1 child_metrics{
    sizeof(muster_metrics_v1),
    nullptr,
    request_metric<false>,
    request_metric<true>,
    [](void*, std::int32_t handle, double by) {
      client->link.tell(Kind::metric_add, encode(handle, by));
    },
    [](void*, std::int32_t handle) { client->link.tell(Kind::metric_drop, encode(handle)); }};

constexpr muster_authorize_v1 child_authorize{
    sizeof(muster_authorize_v1), nullptr, [](void*, auto... arguments) -> std::int32_t {
      return value_or(client->link.ask(Kind::authorize, encode(arguments...)), 0);
    }};

MetadataSnapshot::Topics read_topics(Decoder& in) {
  MetadataSnapshot::Topics topics;
  muster_topic topic{};
  topic.struct_size = sizeof topic;
  std::uint32_t rack_count = 0;
  while (in.read(topic.name, topic.id, topic.partition_count, topic.internal, rack_count)) {
    std::vector<muster_str> racks(rack_count);
    std::vector<std::uint32_t> offsets(std::size_t{topic.partition_count} + 1);
    std::vector<std::uint32_t> leaders(topic.partition_count, MUSTER_NONE);
    if (rack_count != 0) {
      for (muster_str& rack : racks) in.read(rack);
      for (std::uint32_t& offset : offsets) in.read(offset);
      for (std::uint32_t& rack : leaders) in.read(rack);
    }
    topic.leader_racks = leaders.data();
    topic.racks = racks.data();
    topic.rack_offsets = offsets.data();
    topics.put(std::make_shared<const TopicInfo>(topic));
  }
  return topics;
}

const muster_metadata_view* acquire_metadata(void*) {
  const std::lock_guard lock(client->mutex);
  auto& snapshot = client->snapshot;
  std::uint64_t version = snapshot ? snapshot->view()->version : UINT64_MAX;
  const std::string response = client->link.ask(Kind::metadata, encode(version));
  Decoder in(response);
  if (bool changed = false; in.read(changed, version) && changed) {
    snapshot = std::make_shared<const MetadataSnapshot>(read_topics(in), version);
  }
  return snapshot ? client->acquired.emplace(snapshot->view(), snapshot)->first : nullptr;
}

void release_metadata(void*, const muster_metadata_view* view) {
  const std::lock_guard lock(client->mutex);
  const auto found = client->acquired.find(view);
  if (found != client->acquired.end()) client->acquired.erase(found);
}

constexpr muster_metadata_v1 child_metadata{sizeof(muster_metadata_v1), nullptr, acquire_metadata,
                                            release_metadata};

template <class... Numbers>
muster_code ask_node(Kind kind, const std::string& request, const muster_bytes_sink* out,
                     Numbers&... numbers) {
  const std::string response = client->link.ask(kind, request);
  muster_code code = MUSTER_UNAVAILABLE;
  muster_str text{};
  if (Decoder(response).read(code, text, numbers...) && code == MUSTER_OK) {
    out->bytes(out->self, {reinterpret_cast<const std::uint8_t*>(text.data), text.size});
  }
  return code;
}

// The callbacks from `node_address` on are for brokers and group protocols, which run in the host.
constexpr muster_node_v1 child_node{
    offsetof(muster_node_v1, node_address),
    nullptr,
    [](void*) { return value_or(client->link.ask_once(Kind::node_id, {}), -1); },
    [](void*, muster_str listener, const muster_bytes_sink* out, std::int32_t* port) {
      return ask_node(Kind::node_advertised, encode(listener), out, *port);
    },
    [](void*, muster_str space, std::uint32_t shard, const muster_bytes_sink* out,
       std::int32_t* port, std::uint64_t* epoch) {
      return ask_node(Kind::node_owner, encode(space, shard), out, *port, *epoch);
    },
    [](void*, const muster_bytes_sink* out) { return ask_node(Kind::node_data_folder, {}, out); },
    nullptr,
    nullptr,
    nullptr};

std::expected<std::vector<Grant>, std::string> ask_base(bool for_tasks, std::string_view name,
                                                        const muster_selection& selection) {
  const auto as_text = [](muster_bytes mask) {
    return muster_str{reinterpret_cast<const char*>(mask.data), mask.size};
  };
  const std::string response = client->link.ask(
      Kind::base_assignor,
      encode(for_tasks, name, as_text(selection.members), as_text(selection.units)));
  Decoder in(response);
  muster_str fault{};
  if (!in.read(fault)) return std::unexpected("the host has disconnected");
  if (fault.data != nullptr) return std::unexpected(std::string(from_abi(fault)));
  std::vector<Grant> grants;
  for (Grant grant; in.read(grant.role, grant.unit, grant.member);) grants.push_back(grant);
  return grants;
}

constexpr muster_run_output_v1 child_run_output{
    sizeof(muster_run_output_v1), nullptr,
    [](void*, muster_bytes memo) {
      const auto sent = memo.size > MUSTER_MEMO_MAX ? std::string_view() : text_from_abi(memo);
      client->link.tell(Kind::remember, encode(memo.size, sent));
    },
    [](void*, std::uint32_t unit, muster_str reason) {
      client->link.tell(Kind::explain, encode(unit, from_abi(reason).substr(0, max_text_bytes)));
    }};

// The index of a service is its bit in offered_services.
constexpr std::array<std::pair<std::string_view, const void*>, 10> child_services{{
    {MUSTER_SERVICE_LOG, &child_log},
    {MUSTER_SERVICE_CLOCK, &child_clock},
    {MUSTER_SERVICE_RANDOM, &child_random},
    {MUSTER_SERVICE_TIMESTAMP_AGE, &child_ages},
    {MUSTER_SERVICE_METRICS, &child_metrics},
    {MUSTER_SERVICE_AUTHORIZE, &child_authorize},
    {MUSTER_SERVICE_METADATA, &child_metadata},
    {MUSTER_SERVICE_NODE, &child_node},
    {MUSTER_SERVICE_BASE_ASSIGNOR, &BaseAssignorService<ask_base>::table},
    {MUSTER_SERVICE_RUN_OUTPUT, &child_run_output},
}};

const void* find_child_service(void*, muster_str id) {
  for (std::size_t i = 0; i < child_services.size(); ++i) {
    const auto& [name, table] = child_services[i];
    if (name == from_abi(id) && (client->offered & (1U << i)) != 0) return table;
  }
  return nullptr;
}

}  // namespace

std::uint32_t offered_services(const muster_host& host) {
  std::uint32_t offered = 0;
  for (std::size_t i = 0; i < child_services.size(); ++i) {
    if (host.get_service(host.self, to_abi(child_services[i].first)) != nullptr) offered |= 1U << i;
  }
  return offered;
}

ChildServices connect_services(Channel& commands, std::string_view host_version,
                               std::uint32_t offered) {
  client = new ClientState(commands);
  client->host_version = host_version;
  client->offered = offered;
  client->host = {sizeof(muster_host),          MUSTER_ABI_MAJOR, MUSTER_ABI_MINOR,
                  client->host_version.c_str(), nullptr,          find_child_service};
  return {&client->host, &child_options};
}

void begin_callback() { client->link.forget(); }

}  // namespace muster::host::isolation
