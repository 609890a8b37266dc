#include "classic/previews.hpp"

#include <common/group_lookup.hpp>
#include <common/parse.hpp>
#include <common/run_lost.hpp>
#include <muster/sdk/text.hpp>

#include <algorithm>
#include <utility>

#include "classic/embedded_protocol.hpp"
#include "draft.hpp"

namespace muster::consumer {
namespace {

// Nothing unless the id is that of a classic consumer group.
std::optional<std::string> state_if_classic(const Context& context, std::string_view id) {
  if (context.state.find(id) != nullptr) return std::nullopt;
  auto listed = groups::listed_here(context.shard, id);
  if (!listed || listed->type != "classic" || listed->protocol_type != consumer_protocol_type) {
    return std::nullopt;
  }
  return std::move(listed->state);
}

// The id keeps these runs apart from those after a conversion.
std::string shadow_key(std::string_view id) {
  return groups::to_text(groups::OffloadKey{Offload::shadow, id, 1});
}

// Does nothing unless the group has a periodic shadow.
void start_shadow_period(const Context& context, std::string_view id, sdk::Decision& decision,
                         std::int64_t least_ms = 0) {
  const std::uint32_t period_ms = groups::shadow_period_ms(context, context.settings, id);
  if (period_ms == 0) return;
  decision.timer(groups::to_text(TimerKey{Timer::shadow, id, {}}),
                 std::max(period_ms, static_cast<std::uint32_t>(least_ms)));
}

}  // namespace

std::expected<ClassicPreviews::Copy, Refusal> ClassicPreviews::copy_of(const Context& context,
                                                                       std::string_view id,
                                                                       std::string_view state) {
  using protocol::Error;
  if (state == "Empty") {
    return std::unexpected(
        Refusal{Error::invalid_request, sdk::text("Group ", id, " has no members.")});
  }
  if (state != "Stable") {
    return std::unexpected(
        Refusal{Error::rebalance_in_progress,
                sdk::text("Classic group ", id, " is rebalancing; try again once it is stable.")});
  }
  auto converted = upgrade_for_server_assignment(context, id, nullptr);
  if (converted) return Copy{std::move(*converted)};
  auto copied = copy_classic_group(context, id);
  if (copied) return Copy{std::move(*copied), std::move(converted.error())};
  return std::unexpected(Refusal{
      Error::invalid_request, sdk::text("Group ", id, " cannot be previewed: ", copied.error())});
}

bool ClassicPreviews::decide(const Context& context, const sdk::Request& request,
                             sdk::Decision& decision) {
  using protocol::RebalanceGroupRequest;
  const std::string_view id = groups::group_of_assignor_request(request);
  const auto state = state_if_classic(context, id);
  if (!state) return false;
  const bool describes = request.api_key() != RebalanceGroupRequest::api_key;
  if (describes ? !groups::parse<protocol::DescribeAssignorRequest>(request).brief
                : !groups::parse<RebalanceGroupRequest>(request).dry_run) {
    return false;
  }
  groups::AssignorRequests requests(context, context.settings, memory_, nullptr, decision);
  std::optional<Refusal> refusal = requests.check_rights(request);
  if (!refusal) {
    if (describes) {
      requests.describe(request);
    } else if (groups::parse<RebalanceGroupRequest>(request).shadow) {
      start_shadow(context, id, decision);
      refusal = Refusal{protocol::Error::none, std::nullopt};  // the response is empty
    } else {
      refusal = start_dry_run(context, request, *state, decision);
    }
  }
  if (refusal) decision.respond(groups::refuse_assignor_request(request.api_key(), *refusal));
  return true;
}

std::optional<Refusal> ClassicPreviews::start_dry_run(const Context& context,
                                                      const sdk::Request& request,
                                                      std::string_view state,
                                                      sdk::Decision& decision) {
  const std::string_view id = groups::group_of_assignor_request(request);
  const auto message = groups::parse<protocol::RebalanceGroupRequest>(request);
  // Its clients assign, unless a drain takes the group over. So there is nothing to count.
  if (message.count_only && message.without.empty() && !context.assigns_classic_members(id))
    return Refusal{protocol::Error::none, std::nullopt};
  auto copy = copy_of(context, id, state);
  if (!copy) return std::move(copy.error());
  Draft draft(context, id, copy->upgraded->group);
  draft.is_of_copy = true;
  groups::AssignorRequests requests(context, context.settings, memory_, &draft, decision);
  if (auto refusal = requests.rebalance(request)) return refusal;
  if (!requests.has_started_run()) return std::nullopt;
  copies_[groups::to_text(groups::OffloadKey{Offload::preview, id, request.id()})] =
      std::move(*copy);
  return std::nullopt;
}

void ClassicPreviews::start_shadow(const Context& context, std::string_view id,
                                   sdk::Decision& decision) {
  const std::string_view shadow = context.settings.shadow_assignor(id);
  if (shadow.empty()) return memory_.measurements.forget(id);
  const auto state = state_if_classic(context, id);
  if (state != "Stable") return;
  auto copy = copy_of(context, id, *state);
  if (!copy) return context.host.warn(copy.error().message.value_or(""));
  start_shadow_period(context, id, decision);
  const std::string key = shadow_key(id);
  copy->since_ms = context.monotonic_ms();
  copy->kind = context.settings.type().kind_of(shadow);
  decision.offload(key, static_cast<std::uint32_t>(copy->upgraded->group.epoch), copy->kind);
  copies_[key] = std::move(*copy);
}

void ClassicPreviews::start_shadow_periods(const Context& context, sdk::Decision& decision) {
  context.shard.each_group([&](std::string_view id, const sdk::GroupOwner&) {
    if (!context.settings.shadow_assignor(id).empty() && state_if_classic(context, id))
      start_shadow_period(context, id, decision);
  });
}

// The periods end if the group is not stable or cannot be copied. Its next rebalance starts them
// again.
void ClassicPreviews::on_shadow_period(const Context& context, std::string_view id,
                                       sdk::Decision& decision) {
  const auto running = copies_.find(shadow_key(id));
  if (running != copies_.end() &&
      !groups::run_is_lost(running->second.since_ms, context.monotonic_ms())) {
    start_shadow_period(context, id, decision);
  } else if (groups::shadow_period_ms(context, context.settings, id) != 0) {
    start_shadow(context, id, decision);
  }
}

const Group* ClassicPreviews::group_of(const sdk::Task& task) const {
  const auto found = copies_.find(task.key);
  return found == copies_.end() ? nullptr : &found->second.upgraded->group;
}

bool ClassicPreviews::on_task(const Context& context, const sdk::Task& task,
                              const sdk::TaskResult& result, sdk::Decision& decision) {
  const auto found = copies_.find(task.key);
  const groups::OffloadKey key = groups::parse_offload_key(task.key);
  if (found == copies_.end()) return key.offload == Offload::shadow && key.id != 0;
  const Copy& copy = found->second;
  const Group& group = copy.upgraded->group;
  Draft draft(context, key.group, group);
  draft.is_of_copy = true;
  if (key.offload == Offload::preview) {
    groups::AssignorRequests(context, context.settings, memory_, &draft, decision)
        .on_result(key, task, result, copy.obstacle);
  } else {
    memory_.measurements.take(context, context.settings, draft, task, result);
    memory_.measurements.publish_shadow(context, key.group);
    if (const std::int64_t pause_ms = groups::shadow_pause_ms(context, result); pause_ms != 0)
      start_shadow_period(context, key.group, decision, pause_ms);
    // A newer run is queued, and needs the copy.
    if (std::cmp_not_equal(task.epoch, group.epoch) || task.kind != copy.kind) return true;
  }
  copies_.erase(found);
  return true;
}

}  // namespace muster::consumer
