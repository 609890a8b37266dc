// The host of a ProtocolRig: a clock that a test moves, seeded random bytes, captured log lines and
// metrics, an authoriser that allows all but what a test denies, options from the plugin's own
// declaration. Tests only; one thread.
#pragma once

#include <muster/abi/api_keys.h>
#include <muster/abi/host.h>
#include <muster/abi/plugin.h>
#include <muster/abi/rollout.h>

#include <cstdint>
#include <map>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <muster/testing/fake_decision.hpp>
#include <muster/testing/fake_metadata.hpp>

namespace muster::testing {

// Option values as text, by name and group ("" = host scope).
class RigOptions {
 public:
  explicit RigOptions(const muster_export& declared)
      : options_(declared.options, declared.options + declared.option_count) {}
  RigOptions(const RigOptions&) = delete;
  RigOptions& operator=(const RigOptions&) = delete;

  void set(const std::string& name, const std::string& value, const std::string& group = {}) {
    if (index_of(name) < 0) throw std::logic_error("option not declared: " + name);
    values_[{name, group}] = value;
  }
  const muster_options* table() const { return &table_; }

 private:
  static RigOptions& of(void* self) { return *static_cast<RigOptions*>(self); }
  std::int32_t index_of(std::string_view name) const {
    for (std::size_t i = 0; i < options_.size(); ++i) {
      if (name == options_[i].name) return static_cast<std::int32_t>(i);
    }
    return -1;
  }
  const std::string& text(std::int32_t option, std::string_view group) {
    const muster_option& declared = options_.at(static_cast<std::size_t>(option));
    const bool of_group = declared.scope == MUSTER_OPTION_GROUP;
    const auto found = values_.find({declared.name, of_group ? std::string{group} : std::string{}});
    if (found != values_.end()) return found->second;
    if (declared.default_of != nullptr) return default_text(declared);
    return scratch_ = declared.default_value == nullptr ? "" : declared.default_value;
  }
  // As the host: of a list a single name has the first.
  const std::string& default_text(const muster_option& declared) {
    const std::int32_t from = index_of(declared.default_of);
    const std::string& all = text(from, {});
    const bool is_list = options_.at(static_cast<std::size_t>(from)).type == MUSTER_OPTION_LIST;
    if (!is_list || declared.type != MUSTER_OPTION_STRING) return all;
    return scratch_ = all.substr(0, all.find(','));
  }
  static const std::string& text_of(void* self, std::int32_t option, muster_str group) {
    return of(self).text(option, {group.data, group.size});
  }

  static std::int32_t find(void* self, muster_str name) {
    return of(self).index_of({name.data, name.size});
  }
  static std::int32_t boolean(void* self, std::int32_t option, muster_str group) {
    return text_of(self, option, group) == "true";
  }
  static std::int64_t int64(void* self, std::int32_t option, muster_str group) {
    return std::stoll(text_of(self, option, group));
  }
  static double float64(void* self, std::int32_t option, muster_str group) {
    return std::stod(text_of(self, option, group));
  }
  static muster_str string(void* self, std::int32_t option, muster_str group) {
    return to_str(of(self).kept(text_of(self, option, group)).first);
  }
  static std::uint32_t list(void* self, std::int32_t option, muster_str group,
                            const muster_str** items) {
    const std::vector<muster_str>& all = of(self).kept(text_of(self, option, group)).second;
    *items = all.data();
    return static_cast<std::uint32_t>(all.size());
  }
  // A value and its items, which stay valid when the plugin reads another option.
  const std::pair<const std::string, std::vector<muster_str>>& kept(const std::string& value) {
    const auto [entry, is_new] = kept_.try_emplace(value);
    std::string_view rest = entry->first;
    while (is_new && !rest.empty()) {
      const std::size_t comma = rest.find(',');
      std::string_view item = rest.substr(0, comma);
      rest = comma == rest.npos ? std::string_view{} : rest.substr(comma + 1);
      while (item.starts_with(' ')) item.remove_prefix(1);
      while (item.ends_with(' ')) item.remove_suffix(1);
      entry->second.push_back(to_str(item));
    }
    return *entry;
  }

  std::vector<muster_option> options_;
  std::map<std::pair<std::string, std::string>, std::string> values_;
  std::string scratch_;
  std::map<std::string, std::vector<muster_str>> kept_;
  muster_options table_{sizeof table_, this, &find, &boolean, &int64, &float64, &string, &list};
};

class RigHost {
 public:
  struct Denial {
    std::int32_t operation, resource_type;
    std::string resource;  // "*": every one
  };

  explicit RigHost(FakeMetadata* metadata) : metadata_(metadata) {}
  RigHost(const RigHost&) = delete;
  RigHost& operator=(const RigHost&) = delete;

  std::int64_t now_ms = 1'700'000'000'000;
  std::vector<Denial> denied;
  std::vector<std::pair<std::int32_t, std::string>> log_lines;
  std::map<std::string, double> metrics;  // by "name" or "name{labels}"
  std::uint64_t seed = 1;
  std::string data_folder;  // empty: this host keeps nothing
  // The port that this host advertises on "localhost", and the epoch at which it owns every shard.
  std::int32_t port = 9092;
  std::uint64_t shard_epoch = 1;
  std::map<std::int16_t, std::int16_t> moved_api_keys;  // from the declared key
  std::map<std::string, std::int32_t> coordinators;     // upstream nodes, by group
  std::uint32_t listener_flags = 0;                     // of the one listener, "TEST"
  bool assignors_differ = false;                        // between the hosts of a deployment

  const muster_host* table() const { return &host_; }

 private:
  static RigHost& of(void* self) { return *static_cast<RigHost*>(self); }

  static const void* get_service(void* self, muster_str id) {
    const std::string_view name{id.data, id.size};
    if (name == MUSTER_SERVICE_LOG) return &of(self).log_;
    if (name == MUSTER_SERVICE_CLOCK) return &of(self).clock_;
    if (name == MUSTER_SERVICE_RANDOM) return &of(self).random_;
    if (name == MUSTER_SERVICE_METRICS) return &of(self).metrics_service_;
    if (name == MUSTER_SERVICE_AUTHORIZE) return &of(self).authorize_;
    if (name == MUSTER_SERVICE_METADATA) return &of(self).metadata_service_;
    if (name == MUSTER_SERVICE_NODE) return &of(self).node_;
    if (name == MUSTER_SERVICE_API_KEYS) return &of(self).api_keys_;
    if (name == MUSTER_SERVICE_ROLLOUT) return &of(self).rollout_;
    return nullptr;
  }
  static void write(void* self, std::int32_t level, muster_str message) {
    of(self).log_lines.emplace_back(level, copy_of(message));
  }
  static std::int32_t enabled(void*, std::int32_t) { return 1; }
  static std::int64_t wall_ms(void* self) { return of(self).now_ms; }
  static std::int64_t monotonic_us(void* self) { return of(self).now_ms * 1000; }
  static void fill(void* self, std::uint8_t* out, std::size_t size) {
    for (std::size_t i = 0; i < size; ++i) {  // splitmix64
      std::uint64_t z = (of(self).seed += 0x9E3779B97F4A7C15U);
      z = (z ^ (z >> 30)) * 0xBF58476D1CE4E5B9U;
      z = (z ^ (z >> 27)) * 0x94D049BB133111EBU;
      out[i] = static_cast<std::uint8_t>(z ^ (z >> 31));
    }
  }
  static std::int32_t metric(void* self, muster_str name, muster_str, muster_str labels) {
    std::string key = copy_of(name);
    if (labels.size != 0) key += "{" + copy_of(labels) + "}";
    of(self).metrics.try_emplace(key, 0);
    ++of(self).metric_uses_[key];
    auto& keys = of(self).metric_keys_;
    keys.push_back(std::move(key));
    return static_cast<std::int32_t>(keys.size()) - 1;
  }
  static void add(void* self, std::int32_t metric, double by) {
    of(self).metrics[of(self).metric_keys_.at(static_cast<std::size_t>(metric))] += by;
  }
  static void drop(void* self, std::int32_t metric) {
    const std::string& key = of(self).metric_keys_.at(static_cast<std::size_t>(metric));
    if (--of(self).metric_uses_.at(key) == 0) of(self).metrics.erase(key);
  }
  static std::int32_t allowed(void* self, muster_str, muster_str, std::int32_t operation,
                              std::int32_t resource_type, muster_str resource) {
    for (const Denial& denial : of(self).denied) {
      if (denial.operation == operation && denial.resource_type == resource_type &&
          (denial.resource == "*" || denial.resource == copy_of(resource))) {
        return 0;
      }
    }
    return 1;
  }
  static const muster_metadata_view* acquire(void* self) { return of(self).metadata_->view(); }
  static void release(void*, const muster_metadata_view*) {}
  static std::int32_t node_id(void*) { return 0; }
  static muster_code advertised(void* self, muster_str, const muster_bytes_sink* out,
                                std::int32_t* at_port) {
    constexpr std::string_view name = "localhost";
    out->bytes(out->self, {reinterpret_cast<const std::uint8_t*>(name.data()), name.size()});
    *at_port = of(self).port;
    return MUSTER_OK;
  }
  static muster_code owner(void* self, muster_str, std::uint32_t, const muster_bytes_sink* out,
                           std::int32_t* at_port, std::uint64_t* epoch) {
    *epoch = of(self).shard_epoch;
    return advertised(self, {}, out, at_port);
  }
  static muster_code node_address(void* self, muster_str, std::int32_t node,
                                  const muster_bytes_sink* out, std::int32_t* at_port) {
    if (node < 0) return MUSTER_UNAVAILABLE;
    const muster_code code = advertised(self, {}, out, at_port);
    *at_port += 1 + node;
    return code;
  }
  static std::int32_t coordinator(void* self, muster_str group) {
    const auto found = of(self).coordinators.find(copy_of(group));
    return found == of(self).coordinators.end() ? MUSTER_NO_NODE : found->second;
  }
  static muster_code listener(void* self, std::uint32_t index, const muster_bytes_sink* out,
                              std::uint32_t* flags) {
    if (index != 0) return MUSTER_UNAVAILABLE;
    constexpr std::string_view name = "TEST";
    out->bytes(out->self, {reinterpret_cast<const std::uint8_t*>(name.data()), name.size()});
    *flags = of(self).listener_flags;
    return MUSTER_OK;
  }
  static void move_api_key(void* self, std::int16_t declared, std::int16_t key) {
    of(self).moved_api_keys[declared] = key;
  }
  static std::int32_t differ(void* self) { return of(self).assignors_differ ? 1 : 0; }
  static muster_code give_data_folder(void* self, const muster_bytes_sink* out) {
    const std::string& folder = of(self).data_folder;
    if (folder.empty()) return MUSTER_UNAVAILABLE;
    out->bytes(out->self, {reinterpret_cast<const std::uint8_t*>(folder.data()), folder.size()});
    return MUSTER_OK;
  }

  FakeMetadata* metadata_;
  muster_host host_{sizeof host_, MUSTER_ABI_MAJOR, MUSTER_ABI_MINOR, "rig", this, &get_service};
  muster_log_v1 log_{sizeof log_, this, &write, &enabled};
  muster_clock_v1 clock_{sizeof clock_, this, &wall_ms, &monotonic_us};
  muster_random_v1 random_{sizeof random_, this, &fill};
  std::vector<std::string> metric_keys_;
  std::map<std::string, int> metric_uses_;
  muster_metrics_v1 metrics_service_{sizeof metrics_service_, this, &metric, &metric, &add, &drop};
  muster_authorize_v1 authorize_{sizeof authorize_, this, &allowed};
  muster_metadata_v1 metadata_service_{sizeof metadata_service_, this, &acquire, &release};
  muster_node_v1 node_{sizeof node_,      this,          &node_id,     &advertised, &owner,
                       &give_data_folder, &node_address, &coordinator, &listener};
  muster_api_keys_v1 api_keys_{sizeof api_keys_, this, &move_api_key};
  muster_rollout_v1 rollout_{sizeof rollout_, this, &differ};
};

}  // namespace muster::testing
