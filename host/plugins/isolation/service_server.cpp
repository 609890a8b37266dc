#include "plugins/isolation/service_server.hpp"

#include "runtime/assignors/base_assignor.hpp"
#include "runtime/bytes.hpp"

#include <span>

namespace muster::host::isolation {
namespace {

// Metrics live in the host, outside the child's memory limit.
constexpr std::size_t max_open_metrics = 100'000;

void put_topic(std::string& out, const muster_topic& topic) {
  out += encode(topic.name, topic.id, topic.partition_count, topic.internal);
  const std::uint32_t* const offsets = topic.rack_offsets;
  const std::uint32_t racks = offsets == nullptr ? 0 : offsets[topic.partition_count];
  put(out, racks);
  if (racks == 0) return;
  for (const muster_str rack : std::span(topic.racks, racks)) put(out, rack);
  for (std::uint32_t p = 0; p <= topic.partition_count; ++p) put(out, offsets[p]);
  for (std::uint32_t p = 0; p < topic.partition_count; ++p) {
    put(out, topic.leader_racks == nullptr ? MUSTER_NONE : topic.leader_racks[p]);
  }
}

std::optional<std::string> serve_base_assignor(Decoder in) {
  bool for_tasks = false;
  muster_str name{};
  muster_str members{};
  muster_str units{};
  if (!in.read(for_tasks, name, members, units)) return std::nullopt;
  const auto as_mask = [](muster_str text) {
    return muster_bytes{reinterpret_cast<const std::uint8_t*>(text.data), text.size};
  };
  const auto grants =
      RunScope::run_base(for_tasks, from_abi(name), {as_mask(members), as_mask(units)});
  if (!grants) return encode(grants.error());
  std::string out = encode(muster_str{});
  for (const Grant& grant : *grants) {
    put(out, grant.role);
    put(out, grant.unit);
    put(out, grant.member);
  }
  return out;
}

std::optional<std::string> serve_remember(Decoder in) {
  std::size_t size = 0;
  muster_str memo{};
  if (!in.read(size, memo) || (size <= MUSTER_MEMO_MAX && size != memo.size)) return std::nullopt;
  RunScope::remember({reinterpret_cast<const std::uint8_t*>(memo.data), size});
  return "";
}

std::optional<std::string> serve_explain(Decoder in) {
  std::uint32_t unit = 0;
  muster_str reason{};
  if (!in.read(unit, reason)) return std::nullopt;
  RunScope::explain(unit, from_abi(reason));
  return "";
}

}  // namespace

std::optional<std::string> ServiceServer::serve(const Message& call) {
  // It may take long, and needs nothing that the lock guards.
  if (call.kind == Kind::base_assignor) return serve_base_assignor(Decoder(call.body));
  if (call.kind == Kind::remember) return serve_remember(Decoder(call.body));
  if (call.kind == Kind::explain) return serve_explain(Decoder(call.body));
  const std::lock_guard lock(mutex_);
  if (closed_) return "";
  if (host_ == nullptr) return std::nullopt;
  Decoder in(call.body);
  switch (call.kind) {
    case Kind::log_write:
    case Kind::log_enabled: return log(call.kind, in);
    case Kind::metric_open: return open_metric(in);
    case Kind::metric_add:
    case Kind::metric_drop: return change_metric(call.kind, in);
    case Kind::option_find: return find_option(in);
    case Kind::option_value: return option_value(in);
    case Kind::timestamp_age: return timestamp_age(in);
    case Kind::authorize: return authorize(in);
    case Kind::metadata: return metadata(in);
    case Kind::node_id:
    case Kind::node_advertised:
    case Kind::node_owner:
    case Kind::node_data_folder: return node(call.kind, in);
    default: return std::nullopt;
  }
}

void ServiceServer::close() {
  const std::lock_guard lock(mutex_);
  closed_ = true;
  for (const auto& [handle, metric] : std::exchange(metrics_, {})) {
    // A counter stays, so that the next child continues it.
    if (!metric.is_gauge) continue;
    const auto* const table = service<muster_metrics_v1>(MUSTER_SERVICE_METRICS);
    table->add(table->self, handle, -metric.added);
    for (std::int64_t i = 0; i < metric.references; ++i) table->drop(table->self, handle);
  }
}

ServiceServer::Response ServiceServer::log(Kind kind, Decoder& in) const {
  const auto* const table = service<muster_log_v1>(MUSTER_SERVICE_LOG);
  std::int32_t level = 0;
  if (table == nullptr || !in.read(level)) return std::nullopt;
  if (kind == Kind::log_enabled) return encode(table->enabled(table->self, level));
  muster_str text{};
  if (!in.read(text)) return std::nullopt;
  table->write(table->self, level, text);
  return "";
}

ServiceServer::Response ServiceServer::open_metric(Decoder& in) {
  const auto* const table = service<muster_metrics_v1>(MUSTER_SERVICE_METRICS);
  bool is_gauge = false;
  muster_str name{}, help{}, labels{};
  if (table == nullptr || !in.read(is_gauge, name, help, labels)) return std::nullopt;
  if (metrics_.size() >= max_open_metrics) return encode(std::int32_t{-1});
  const std::int32_t handle =
      (is_gauge ? table->gauge : table->counter)(table->self, name, help, labels);
  if (handle >= 0) {
    metrics_[handle].is_gauge = is_gauge;
    ++metrics_[handle].references;
  }
  return encode(handle);
}

ServiceServer::Response ServiceServer::change_metric(Kind kind, Decoder& in) {
  const auto* const table = service<muster_metrics_v1>(MUSTER_SERVICE_METRICS);
  std::int32_t handle = 0;
  double by = 0;
  if (!in.read(handle) || (kind == Kind::metric_add && !in.read(by))) return std::nullopt;
  const auto found = metrics_.find(handle);
  if (found == metrics_.end()) return "";
  if (kind == Kind::metric_add) {
    table->add(table->self, handle, by);
    found->second.added += by;
  } else {
    table->drop(table->self, handle);
    if (--found->second.references == 0) metrics_.erase(found);
  }
  return "";
}

ServiceServer::Response ServiceServer::find_option(Decoder& in) {
  muster_str name{};
  if (!in.read(name)) return std::nullopt;
  const std::int32_t handle = options_->find(options_->self, name);
  if (handle >= 0) option_handles_.insert(handle);
  return encode(handle);
}

ServiceServer::Response ServiceServer::option_value(Decoder& in) const {
  std::int32_t type = 0;
  std::int32_t handle = 0;
  muster_str group{};
  if (!in.read(type, handle, group)) return std::nullopt;
  // The response is too short for any type, so the child returns zero or an empty value.
  if (!option_handles_.contains(handle)) return encode(false);
  void* const self = options_->self;
  if (type == MUSTER_OPTION_BOOL) return encode(options_->boolean(self, handle, group));
  if (type == MUSTER_OPTION_INT64) return encode(options_->int64(self, handle, group));
  if (type == MUSTER_OPTION_FLOAT64) return encode(options_->float64(self, handle, group));
  if (type == MUSTER_OPTION_STRING) return encode(1U, options_->string(self, handle, group));
  if (type != MUSTER_OPTION_LIST) return std::nullopt;
  const muster_str* items = nullptr;
  const std::uint32_t count = options_->list(self, handle, group, &items);
  std::string out = encode(count);
  for (const muster_str item : std::span(items, count)) put(out, item);
  return out;
}

ServiceServer::Response ServiceServer::timestamp_age(Decoder& in) const {
  const auto* const table = service<muster_timestamp_age_v1>(MUSTER_SERVICE_TIMESTAMP_AGE);
  std::int64_t wall_ms = 0;
  if (table == nullptr || !in.read(wall_ms)) return std::nullopt;
  return encode(table->age_ms(table->self, wall_ms));
}

ServiceServer::Response ServiceServer::authorize(Decoder& in) const {
  const auto* const table = service<muster_authorize_v1>(MUSTER_SERVICE_AUTHORIZE);
  muster_str principal{}, client_host{}, resource{};
  std::int32_t operation = 0;
  std::int32_t type = 0;
  if (table == nullptr || !in.read(principal, client_host, operation, type, resource)) {
    return std::nullopt;
  }
  return encode(table->allowed(table->self, principal, client_host, operation, type, resource));
}

// Sends the whole snapshot, unless the child has that version.
ServiceServer::Response ServiceServer::metadata(Decoder& in) const {
  const auto* const table = service<muster_metadata_v1>(MUSTER_SERVICE_METADATA);
  std::uint64_t known_version = 0;
  if (table == nullptr || !in.read(known_version)) return std::nullopt;
  const muster_metadata_view* const view = table->acquire(table->self);
  if (view == nullptr) return encode(false);
  const bool changed = view->version != known_version;
  std::string out = encode(changed, view->version);
  for (std::uint32_t i = 0; changed && i < view->topic_count; ++i) {
    put_topic(out, *view->at(view->self, i));
  }
  table->release(table->self, view);
  return out;
}

ServiceServer::Response ServiceServer::node(Kind kind, Decoder& in) const {
  const auto* const table = service<muster_node_v1>(MUSTER_SERVICE_NODE);
  if (table == nullptr) return std::nullopt;
  if (kind == Kind::node_id) return encode(table->node_id(table->self));
  muster_str name{};
  std::uint32_t shard = 0;
  BytesCollector text;
  std::int32_t port = -1;
  std::uint64_t epoch = 0;
  muster_code code = MUSTER_OK;
  if (kind == Kind::node_data_folder) {
    code = table->data_folder(table->self, text.sink());
  } else if (kind == Kind::node_advertised && in.read(name)) {
    code = table->advertised(table->self, name, text.sink(), &port);
  } else if (kind == Kind::node_owner && in.read(name, shard)) {
    code = table->owner(table->self, name, shard, text.sink(), &port, &epoch);
  } else {
    return std::nullopt;
  }
  return encode(code, text.text(), port, epoch);
}

}  // namespace muster::host::isolation
