#include "dispatch/configs_arrival.hpp"

#include "dispatch/configs_context.hpp"
#include "dispatch/configs_records.hpp"

#include <muster/protocol/echoed_text.hpp>
#include <muster/protocol/messages/describe_configs_request.hpp>
#include <muster/protocol/messages/describe_configs_response.hpp>

#include <algorithm>
#include <cassert>
#include <span>
#include <utility>

namespace muster::host {
namespace arrival {
namespace {

using Response = protocol::DescribeConfigsResponse;

constexpr std::string_view send_timer = "send configs call";
constexpr std::string_view sweep_timer = "sweep configs";
constexpr std::string_view read_timer = "read configs of ";  // and the group id

constexpr std::size_t groups_per_call = 50;
constexpr std::int64_t shortest_fresh_ms = 500;
constexpr std::int64_t longest_fresh_ms = 5000;
constexpr std::uint32_t hindrance_kept_ms = 120'000;
constexpr std::uint32_t sweep_interval_ms = 10'000;

enum class Presence : std::uint8_t { absent, empty, running };

Presence presence_of(const muster_shard& shard, std::string_view group) {
  muster_group_owner owner{};
  owner.struct_size = sizeof owner;
  if (shard.find_group(shard.self, to_abi(group), &owner) != MUSTER_OK) return Presence::absent;
  Presence presence = Presence::running;
  const muster_listed_sink sink{sizeof sink, &presence,
                                [](void* self, muster_str, muster_str, muster_str state) {
                                  if (from_abi(state) == "Empty")
                                    *static_cast<Presence*>(self) = Presence::empty;
                                }};
  if (owner.facet != nullptr) owner.facet->describe_listed(owner.shard, to_abi(group), &sink);
  return presence;
}

// The configs that are set on the group itself.
std::expected<Overrides, Error> configs_in(const std::optional<Response>& response,
                                           std::string_view group) {
  if (!response) return std::unexpected(Error::network_exception);
  const std::string echoed = protocol::echoed_text(group);
  const auto result = std::ranges::find_if(response->results, [&](const auto& one) {
    return one.resource_name == group || one.resource_name == echoed;
  });
  if (result == response->results.end()) return std::unexpected(Error::unknown_server_error);
  const auto error = static_cast<Error>(result->error_code);
  // That is how a broker without group configs responds, as Kafka does before 4.0.
  if (error == Error::invalid_request || error == Error::unsupported_version) return {};
  if (error != Error::none) return std::unexpected(error);
  Overrides configs;
  for (const auto& entry : result->configs) {
    if (entry.config_source != group_source || !entry.value) continue;
    configs.emplace(entry.name, *entry.value);
  }
  return configs;
}

std::string failure_text(Error error) {
  const std::string start = "Muster cannot read the group's configs on the upstream, because ";
  if (error == Error::group_authorization_failed) {
    return start + "its service principal lacks DESCRIBE_CONFIGS on the group.";
  }
  if (error == Error::network_exception) return start + "no broker responds.";
  return start + "a broker responds with " + error_name(code_of(error)) + ".";
}

// A timer that is running is not put off.
void start_timer(const muster_shard& shard, std::string_view key, std::uint32_t ms,
                 const muster_decision& out) {
  if (shard.timer_remaining_ms(shard.self, to_abi(key)) < 0) out.timer(out.self, to_abi(key), ms);
}

void set_read_timer(std::string_view group, std::int64_t ms, const muster_decision& out) {
  const std::string key = std::string(read_timer).append(group);
  out.timer(out.self, to_abi(key), static_cast<std::uint32_t>(ms));
}

}  // namespace
}  // namespace arrival

bool ArrivingGroups::admits(std::string_view group, const muster_decision& out) {
  const arrival::Presence presence = arrival::presence_of(shard_, group);
  // The group's protocol refuses the empty id.
  if (presence == arrival::Presence::running || group.empty()) return true;
  return fresh_read(group, out) != nullptr && hindrance(group).empty();
}

std::optional<std::string> ArrivingGroups::try_out(std::string_view group,
                                                   const muster_decision& out) {
  if (arrival::presence_of(shard_, group) == arrival::Presence::running) return "";
  const Read* const read = fresh_read(group, out);
  if (read == nullptr) return std::nullopt;
  if (read->is_transient) return "";  // A move waits for the upstream by itself.
  return read->failure.empty() ? unusable_copy(group) : read->failure;
}

std::string ArrivingGroups::hindrance(std::string_view group) const {
  const auto found = reads_.find(group);
  if (found == reads_.end()) return {};
  const Read& read = found->second;
  std::string why;
  if (arrival::presence_of(shard_, group) == arrival::Presence::absent) {
    why = read.failure.empty() ? unusable_copy(group) : read.failure;
  }
  if (why.empty() && read.phase == Read::Phase::pending) {
    return "Muster is reading the group's configs on the upstream.";
  }
  return why;
}

// The default would take its place, such as another assignor than the group has chosen.
std::string ArrivingGroups::unusable_copy(std::string_view group) const {
  const GroupConfig& config = config_in(groups_, group);
  const auto options = own_.service->options->latest();
  for (const std::string& name : config.copied) {
    if (options->group_tables()->find(group, name) != nullptr) continue;
    if (options->find(name) == nullptr || options->can_apply(name, config.values.at(name)))
      continue;
    return "Muster cannot use the value that the group's config " + name +
           " has on the upstream. Load the plugin that it names, or set another value with "
           "`muster group config`.";
  }
  return {};
}

// The call is left to a timer, since the decision of a request may be dropped.
const ArrivingGroups::Read* ArrivingGroups::fresh_read(std::string_view group,
                                                       const muster_decision& out) {
  Read& read = reads_[std::string(group)];
  if (read.phase == Read::Phase::fresh) return &read;
  if (read.phase == Read::Phase::stale) wanted_.emplace_back(group);
  read.phase = Read::Phase::pending;
  if (asked_.empty()) arrival::start_timer(shard_, arrival::send_timer, 0, out);
  return nullptr;
}

void ArrivingGroups::send(const muster_decision& out) {
  if (!asked_.empty() || wanted_.empty()) return;
  for (; !wanted_.empty() && asked_.size() < arrival::groups_per_call; wanted_.pop_front()) {
    asked_.push_back(std::move(wanted_.front()));
  }
  protocol::DescribeConfigsRequest request;
  for (const std::string& group : asked_) {
    request.resources.push_back(
        {static_cast<std::int8_t>(ResourceType::group), group, std::nullopt});
  }
  asked_ms_ = shard_.now_ms(shard_.self);
  const Buffer body = encode_message(request, describe_version);
  out.call_broker(out.self, ++last_token_, MUSTER_NO_NODE,
                  protocol::DescribeConfigsRequest::api_key, describe_version, to_abi(Bytes(body)));
}

void ArrivingGroups::on_reply(const muster_reply& reply, const muster_decision& out) {
  Buffer body;
  for (const muster_bytes& part : std::span(reply.parts, reply.part_count)) {
    body.insert(body.end(), part.data, part.data + part.size);
  }
  std::optional<arrival::Response> response;
  if (auto decoded = protocol::decode<arrival::Response>(body, describe_version)) {
    response = std::move(*decoded);
  }
  std::uint64_t room = batch_room();
  for (std::string& group : std::exchange(asked_, {})) {
    auto configs = arrival::configs_in(response, group);
    Read result{Read::Phase::fresh, {}};
    if (!configs) {
      result.failure = arrival::failure_text(configs.error());
      result.is_transient = retriable(configs.error());
    } else if (!store(group, std::move(*configs), room, out)) {
      if (room != batch_room()) {
        wanted_.push_front(std::move(group));
        continue;
      }
      result.failure = "The group's configs on the upstream are too large for Muster's store.";
    }
    finish(group, std::move(result), out);
  }
  send(out);
}

void ArrivingGroups::finish(const std::string& group, Read result, const muster_decision& out) {
  Read& read = reads_.at(group);
  assert(read.phase == Read::Phase::pending);
  if (!result.failure.empty() && result.failure != read.failure) {
    const bool is_new = arrival::presence_of(shard_, group) == arrival::Presence::absent;
    log(MUSTER_LOG_WARN, group,
        (is_new ? "cannot start. " : "keeps the configs that it has. ") + result.failure);
  }
  read = std::move(result);
  // A join is held for two seconds. After a slower read, its client needs time to try again.
  const std::int64_t elapsed_ms = shard_.now_ms(shard_.self) - asked_ms_;
  arrival::set_read_timer(
      group, std::clamp(2 * elapsed_ms, arrival::shortest_fresh_ms, arrival::longest_fresh_ms),
      out);
}

bool ArrivingGroups::store(const std::string& group, Overrides upstream, std::uint64_t& room,
                           const muster_decision& out) const {
  const GroupConfig& before = config_in(groups_, group);
  GroupConfig config = before;
  config.follow_upstream(std::move(upstream));
  if (config == before) return true;
  const std::uint64_t size =
      group_config_key(group).size() + group_config_value(config.entries()).size();
  if (size > room) return false;
  room -= size;
  write_group_config(group, config, out);
  if (config.upstream.empty()) return true;
  std::string names;
  for (const std::string& name : config.copied) names += (names.empty() ? "" : ", ") + name;
  if (!names.empty()) log(MUSTER_LOG_INFO, group, "takes configs from the upstream: " + names);
  arrival::start_timer(shard_, arrival::sweep_timer, arrival::sweep_interval_ms, out);
  return true;
}

void ArrivingGroups::on_loaded(const muster_decision& out) const {
  const auto has_copies = [](const auto& entry) { return !entry.second.upstream.empty(); };
  if (std::ranges::any_of(groups_, has_copies)) {
    out.timer(out.self, to_abi(arrival::sweep_timer), arrival::sweep_interval_ms);
  }
}

void ArrivingGroups::on_timer(std::string_view key, const muster_decision& out) {
  if (key == arrival::send_timer) return send(out);
  if (key == arrival::sweep_timer) return sweep(out);
  const auto found = reads_.find(key.substr(arrival::read_timer.size()));
  if (found == reads_.end() || found->second.phase == Read::Phase::pending) return;
  auto& [group, read] = *found;
  if (read.phase == Read::Phase::stale || (read.failure.empty() && hindrance(group).empty())) {
    reads_.erase(found);
    return;
  }
  read.phase = Read::Phase::stale;
  arrival::set_read_timer(group, arrival::hindrance_kept_ms, out);
}

// Deletes the copies of the groups that have left, or never came.
void ArrivingGroups::sweep(const muster_decision& out) const {
  on_loaded(out);
  std::uint64_t room = batch_room();
  for (const auto& [group, config] : groups_) {
    if (config.upstream.empty() || reads_.contains(group)) continue;
    if (arrival::presence_of(shard_, group) != arrival::Presence::absent) continue;
    if (!store(group, {}, room, out)) return;
  }
}

std::uint64_t ArrivingGroups::batch_room() const {
  const std::uint64_t limit = shard_.batch_limit(shard_.self);
  return limit == 0 ? UINT64_MAX : limit;
}

void ArrivingGroups::log(std::int32_t level, std::string_view group, std::string_view text) const {
  if (own_.log == nullptr) return;
  const std::string line = "group '" + std::string(group) + "' " + std::string(text);
  own_.log->write(own_.log->self, level, to_abi(line));
}

}  // namespace muster::host
