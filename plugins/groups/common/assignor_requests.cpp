#include <common/assignor_requests.hpp>

#include <muster/abi/measured_run.h>
#include <base/busiest.hpp>
#include <base/clauses.hpp>
#include <base/report_rights.hpp>
#include <base/secrets.hpp>
#include <base/topic_balance.hpp>
#include <common/comparison.hpp>
#include <common/parse.hpp>
#include <common/preview_response.hpp>
#include <common/run_lost.hpp>
#include <common/scheduler.hpp>
#include <common/server_assignment.hpp>
#include <muster/protocol/messages/describe_assignor_response.hpp>
#include <muster/protocol/messages/rebalance_group_response.hpp>

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <optional>
#include <ranges>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace muster::groups {
namespace {

using protocol::DescribeAssignorRequest;
using protocol::DescribeAssignorResponse;
using protocol::Error;
using protocol::RebalanceGroupRequest;
using protocol::RebalanceGroupResponse;

constexpr std::size_t max_described_groups = 1'000;
// A rebalance is repeated if the group changes during the run.
constexpr std::uint64_t max_repetitions = 4;

std::uint64_t task_number(const DraftCore& draft, std::uint64_t repetition) {
  return draft.incarnation_bits() | repetition << repetition_shift |
         static_cast<std::uint32_t>(draft.epoch());
}

template <class Response>
protocol::Buffer body_of(const Response& response) {
  return encode_message(response, 0);
}

template <class Response>
protocol::Buffer error_body(const Refusal& refusal) {
  Response response;
  response.error_code = static_cast<std::int16_t>(refusal.error);
  if (refusal.message) response.error_message = *refusal.message;
  return body_of(response);
}

// The partitions that only drained members subscribe to, which no assignor sees.
std::int32_t partitions_without_readers(const Drained& drained, const DraftCore& draft,
                                        const sdk::Metadata& metadata) {
  std::uint32_t count = 0;
  for (const std::string_view name :
       drained.is_all ? topics_of_all(draft) : drained.unread_topics) {
    if (const auto topic = metadata.by_name(name)) count += topic->partition_count();
  }
  return static_cast<std::int32_t>(count);
}

std::vector<DryRunOptions::Holding> former_holdings(const RebalanceGroupRequest& message) {
  std::vector<DryRunOptions::Holding> all;
  for (const auto& member : message.former) {
    for (const auto& topic : member.topics) {
      for (const bool is_standby : {false, true}) {
        for (const std::int32_t number : is_standby ? topic.standbys : topic.partitions) {
          all.push_back({std::string(member.member_id), std::string(topic.name),
                         static_cast<std::uint32_t>(number), is_standby});
        }
      }
    }
  }
  return all;
}

// Kafka names the assignor in use to whoever may describe the group's topics. The rest repeats
// configs, and an assignor's fault may quote both.
void withhold(DescribeAssignorResponse& response, bool sees_configs, bool sees_topics) {
  if (sees_configs && sees_topics) return;
  for (std::string_view* fault : {&response.fault, &response.shadow.fault}) {
    if (!fault->empty())
      *fault = "the cause requires DESCRIBE_CONFIGS on the group and DESCRIBE on its topics";
  }
  if (!sees_topics) {
    response.warning = response.shadow.warning = {};
    response.shadow.topic_count = -1;
    response.shadow.busiest_lag = response.shadow.busiest_rate = {};
  }
  if (sees_configs) return;
  if (!sees_topics) response.name = response.plugin_version = response.build = {};
  if (response.wanted_build != response.build) response.wanted_build = {};
  if (response.wanted != response.name) response.wanted = "(hidden)";
  response.options = response.wanted_plugin = {};
}

bool sees_report(const sdk::Host& host, const sdk::Request& request, const DraftCore& draft) {
  const sdk::Principal who{request.principal(), request.client_host()};
  const auto may = [&](std::int32_t operation, std::int32_t type, std::string_view name) {
    return host.allowed(who, sdk::Operation{operation}, sdk::Resource{type}, name);
  };
  return base::may_read_report(draft.group_id, may, [&] { return draft.may_describe_topics(who); });
}

protocol::Buffer members_body(const DraftCore& draft, const MemberTags& tags) {
  DescribeAssignorResponse response;
  for (const SteeredMember& member : draft.steered_members()) {
    auto& out = response.members.emplace_back();
    out.member_id = member.id;
    out.user_data = protocol::Bytes(draft.user_data(member.id));
    for (const auto& [key, value] : tags.of(member.names)) out.given_tags.push_back({key, value});
  }
  return body_of(response);
}

std::string frozen_warning(const GroupType& type, const AssignorChoice& choice) {
  if (choice.keeps_owners() != MUSTER_KEEP_ONLY_OWNERS) return {};
  return sdk::text("the group is frozen, so its members get nothing new; ",
                   choice.wanted().is_loaded
                       ? sdk::text("correct the fault, or set the group config ", type.name,
                                   ".assignor.on.failure=fallback")
                       : "load the assignor, or give the group the default with "
                         "`muster group rebalance`");
}

Refusal not_assignable(std::string_view group) {
  return {Error::invalid_request,
          sdk::text("Group ", group, " has no members or is not ready for an assignment.")};
}

// A consumer group with members is unready only on its way back to the classic protocol. Commands
// wait for that as for a classic rebalance.
Refusal not_previewable(const GroupType& type, std::string_view group, const DraftCore* draft) {
  if (type.assignor_interface != MUSTER_IFACE_PARTITION_ASSIGNOR ||
      (draft != nullptr && draft->member_count() == 0)) {
    return not_assignable(group);
  }
  return {Error::rebalance_in_progress,
          sdk::text("Group ", group, " is changing its protocol; try again once it is stable.")};
}

}  // namespace

std::string_view group_of_assignor_request(const sdk::Request& request) {
  return request.api_key() == RebalanceGroupRequest::api_key
             ? parse<RebalanceGroupRequest>(request).group_id
             : parse<DescribeAssignorRequest>(request).group_id;
}

void route_assignor_request(const sdk::Request& request, sdk::RouteSink& out) {
  if (request.api_key() == RebalanceGroupRequest::api_key) {
    return out.key(group_of_assignor_request(request));
  }
  const auto message = parse<DescribeAssignorRequest>(request);
  if (message.group_ids.empty()) return out.key(message.group_id);
  if (message.group_ids.size() > max_described_groups) {
    throw sdk::Failure(MUSTER_INVALID_ARGUMENT, "the request names more than 1000 groups");
  }
  DescribeAssignorRequest part;
  part.brief = true;
  for (const std::string_view id : message.group_ids) {
    part.group_id = id;
    out.part(sdk::Scope::group, id, body_of(part));
  }
}

void join_assignor_responses(sdk::Parts parts, sdk::BytesSink& out) {
  DescribeAssignorResponse joined;
  for (const sdk::Bytes part : parts) joined.groups.push_back({protocol::Bytes(part)});
  out.write(sdk::Bytes(body_of(joined)));
}

protocol::Buffer refuse_assignor_request(std::int16_t api_key, const Refusal& refusal) {
  return api_key == RebalanceGroupRequest::api_key ? error_body<RebalanceGroupResponse>(refusal)
                                                   : error_body<DescribeAssignorResponse>(refusal);
}

void AssignorRequests::decide(const sdk::Request& request) {
  if (const auto refusal = serve(request)) {
    decision_.respond(refuse_assignor_request(request.api_key(), *refusal));
  }
}

std::optional<Refusal> AssignorRequests::check_rights(const sdk::Request& request) const {
  const std::string_view group = group_of_assignor_request(request);
  const bool rebalances = request.api_key() == RebalanceGroupRequest::api_key;
  const sdk::Principal who{request.principal(), request.client_host()};
  const auto may = [&](sdk::Operation operation) {
    return context_.host.allowed(who, operation, sdk::Resource::group, group);
  };
  // A rebalance's response shows members and topics, so it needs the rights of a description too.
  if (!may(sdk::Operation::describe) || (rebalances && !may(sdk::Operation::alter_configs))) {
    return Refusal{Error::group_authorization_failed, "Group authorization failed."};
  }
  return std::nullopt;
}

std::optional<Refusal> AssignorRequests::serve(const sdk::Request& request) {
  if (auto refusal = check_rights(request)) return refusal;
  const std::string_view group = group_of_assignor_request(request);
  if (draft_ == nullptr) {
    const std::string_view why = request.owner().empty()
                                     ? " not found."
                                     : " does not use a server-side assignor. For classic "
                                       "consumers, set the group config consumer.assignor.name.";
    return Refusal{Error::group_id_not_found, sdk::text("Group ", group, why)};
  }
  if (request.api_key() == RebalanceGroupRequest::api_key) return rebalance(request);
  if (!parse<DescribeAssignorRequest>(request).include_members) {
    describe(request);
    return std::nullopt;
  }
  if (!sees_report(context_.host, request, *draft_)) {
    return Refusal{Error::group_authorization_failed,
                   "Tags and user data require DESCRIBE_CONFIGS on the group, and DESCRIBE on its "
                   "topics and on the cluster."};
  }
  decision_.respond(members_body(*draft_, MemberTags(settings_.member_tags(group))));
  return std::nullopt;
}

void AssignorRequests::describe(const sdk::Request& request) {
  const auto message = parse<DescribeAssignorRequest>(request);
  const std::string_view group = message.group_id;
  const sdk::Principal who{request.principal(), request.client_host()};
  const bool sees_configs =
      context_.host.allowed(who, sdk::Operation::describe_configs, sdk::Resource::group, group);
  DescribeAssignorResponse response;
  if (sees_configs) {
    response.shadow.name = settings_.shadow_assignor(group);
    memory_.measurements.describe_shadow(group, response.shadow);
  }
  if (draft_ == nullptr) {
    const auto sees = [&](const std::string& topic) {
      return context_.host.allowed(who, sdk::Operation::describe, sdk::Resource::topic, topic);
    };
    withhold(response, sees_configs,
             std::ranges::all_of(memory_.measurements.shadow_topics(group), sees));
    return decision_.respond(body_of(response));
  }
  response.paused = has_pause(draft_->steering());
  response.draining = !draft_->steering().drains.empty();
  response.resetting = has_reset(draft_->steering());
  Scheduler scheduler(*draft_);
  const AssignorChoice& choice = scheduler.choice();
  // The assignor in use does not also run as a shadow.
  if (choice.usable() != nullptr && choice.usable()->name == response.shadow.name)
    response.shadow = {};
  const std::string wanted_build =
      choice.wanted().is_loaded ? choice.wanted().identity.build_text() : "";
  response.wanted_build = wanted_build;
  std::string options;
  std::string build;
  if (const auto& made_by = scheduler.made_by()) {
    // The same code under another plugin's name makes no new target.
    build = *made_by == choice.wanted().identity ? wanted_build : made_by->build_text();
    response.build = build;
    response.name = made_by->name;
    response.plugin_version = made_by->version;
    const auto* loaded = context_.shard.find_assignor(type_.kind_of(made_by->name), group);
    options = base::shown_options(made_by->options,
                                  loaded == nullptr ? "" : sdk::to_view(loaded->options));
    response.options = options;
  }
  const std::string_view wanted = choice.wanted().name;
  response.wanted = choice.wanted().is_loaded ? choice.wanted().identity.name : short_name(wanted);
  if (wanted != response.wanted && wanted.contains('/')) {
    response.wanted_plugin = wanted.substr(0, wanted.rfind('/'));
  }
  response.fault = choice.fault_of(choice.wanted());
  std::string warning = frozen_warning(type_, choice);
  if (!message.brief) base::add_clause(warning, draft_->warning(nullptr));
  response.warning = warning;
  const bool sees_topics = draft_->may_describe_topics(who);
  if (message.include_topics && sees_topics) {
    for (const std::string_view topic : topics_of_all(*draft_)) response.topics.push_back(topic);
  }
  for (const auto& list : message.lists) {
    if (!sees_configs) break;
    response.preferred.push_back(list.entries.empty() ? "" : draft_->preferred_of(list.entries));
  }
  withhold(response, sees_configs, sees_topics);
  decision_.respond(body_of(response));
}

// The host checks the options of the assignor when it runs.
std::optional<Refusal> AssignorRequests::keep_options(const RebalanceGroupRequest& message,
                                                      std::uint64_t token) {
  const bool has_options = !message.options.empty() || message.measure || message.sample_only;
  if (!has_options && message.former.empty()) return std::nullopt;
  if (has_options && !message.dry_run)
    return Refusal{Error::invalid_request, "Only a dry run takes options."};
  DryRunOptions options;
  if (!message.former.empty()) options.former = former_holdings(message);
  if (message.measure) options.measuring = MUSTER_RUN_MEASURED;
  if (message.sample_only) options.measuring = MUSTER_RUN_SAMPLE_ONLY;
  for (const auto& [name, value] : message.options) {
    ++options.count;
    if (name == co_partitioned_config.name) options.decides_pairs = true;
    if (name == sdk::text(type_.name, ".member.tags")) {
      options.member_tags = value;
      continue;
    }
    if (type_.assignor_interface != MUSTER_IFACE_TASK_ASSIGNOR ||
        name != "streams.num.standby.replicas") {
      options.of_assignor.emplace_back(name, value);
      continue;
    }
    std::uint16_t replicas = 0;
    const auto [end, error] = std::from_chars(value.begin(), value.end(), replicas);
    if (error != std::errc() || end != value.end()) {
      return Refusal{Error::invalid_config, sdk::text(name, " must be a number from 0 to 65535.")};
    }
    options.standby_replicas = replicas;
  }
  try {
    static_cast<void>(options.tags(settings_, message.group_id));
  } catch (const sdk::Failure& failure) {
    return Refusal{Error::invalid_config, failure.what()};
  }
  memory_.dry_runs[token] = std::move(options);
  return std::nullopt;
}

std::optional<Refusal> AssignorRequests::rebalance(const sdk::Request& request) {
  if (!draft_->may_describe_topics({request.principal(), request.client_host()})) {
    return Refusal{Error::topic_authorization_failed,
                   "A rebalance requires the right DESCRIBE on every topic of the group."};
  }
  const auto message = parse<RebalanceGroupRequest>(request);
  // Its sender took the group for a classic one. The Scheduler runs the shadow of any other.
  if (message.shadow) return Refusal{Error::invalid_request, "The group is not a classic one."};
  if (message.count_only) {
    if (!message.dry_run) return Refusal{Error::invalid_request, "Only a dry run takes options."};
    if (!draft_->is_assignable()) return not_assignable(message.group_id);
    count_unread(message, request.id());
    return std::nullopt;
  }
  const auto identify = [&](std::string_view name) -> std::optional<Provenance> {
    const auto* info = context_.shard.find_assignor(type_.kind_of(name), message.group_id);
    return info == nullptr ? std::nullopt : std::optional(to_provenance(*info));
  };
  const std::string_view wanted =
      message.checks_pairs ? draft_->unconfigured_assignor() : draft_->wanted_assignor();
  const std::string_view name = message.assignor.empty() ? wanted : message.assignor;
  const auto assignor = name.empty() ? std::nullopt : identify(name);
  if (message.checks_pairs) {
    if (!message.dry_run) return Refusal{Error::invalid_request, "Only a dry run takes options."};
    if (!assignor || !draft_->guards_pairs(*assignor)) {
      decision_.respond(body_of(RebalanceGroupResponse{}));
      return std::nullopt;
    }
  }
  if (!assignor) {
    return Refusal{Error::unsupported_assignor,
                   sdk::text("No assignor '", name, "' is loaded for ", type_.name, " groups.")};
  }
  if (!draft_->may_select(name)) {
    return Refusal{Error::unsupported_assignor,
                   sdk::text("Assignor '", name, "' cannot be applied, because it is not in group.",
                             type_.name, ".assignors.")};
  }
  if (!message.dry_run && assignor != identify(wanted)) {
    return Refusal{Error::invalid_request,
                   sdk::text("The group uses assignor '", wanted, "'. To apply '", name,
                             "', set the group config ", type_.name, ".assignor.name.")};
  }
  if (!draft_->is_assignable()) return not_previewable(type_, message.group_id, draft_);
  if (auto refusal = keep_options(message, request.id())) return refusal;
  if (sees_report(context_.host, request, *draft_)) {
    memory_.dry_runs[request.id()].shows_reasons = true;
  }
  start_run(
      {message.dry_run ? Offload::preview : Offload::rebalance, message.group_id, request.id()},
      name);
  return std::nullopt;
}

void AssignorRequests::start_run(const OffloadKey& key, std::string_view assignor) {
  decision_.offload(to_text(key), task_number(*draft_, 0), type_.kind_of(assignor));
  decision_.park(key.id, run_lost_after_ms);
  has_started_run_ = true;
}

// Most assignors must place all that they see, and need not run unless a failure would freeze the
// group.
void AssignorRequests::count_unread(const RebalanceGroupRequest& message, std::uint64_t token) {
  Scheduler scheduler(*draft_);
  const AssignorChoice::Candidate* usable = scheduler.choice().usable();
  DryRunOptions options;
  options.counts_only = true;
  options.without = message.without;
  options.keeps_owners = scheduler.choice().keeps_owners();
  const Drained drained = options.drained(*draft_);
  if (usable != nullptr && !drained.is_all &&
      ((usable->flags & MUSTER_ASSIGNOR_LEAVES_UNASSIGNED) != 0 ||
       options.keeps_owners == MUSTER_KEEP_ONLY_OWNERS ||
       scheduler.choice().keeps_owners_on_failure() == MUSTER_KEEP_ONLY_OWNERS)) {
    memory_.dry_runs[token] = std::move(options);
    return start_run({Offload::preview, message.group_id, token}, usable->name);
  }
  RebalanceGroupResponse response;
  response.unread = partitions_without_readers(drained, *draft_, context_.metadata());
  decision_.respond(body_of(response));
}

std::string AssignorRequests::pair_refusal(const OffloadKey& key, const sdk::TaskResult& result) {
  if (key.offload == Offload::rebalance) {
    // This run has no outlook, which may have been the reason.
    Scheduler scheduler(*draft_);
    const AssignorChoice& choice = scheduler.choice();
    if (choice.is_refused()) return std::string(choice.fault_of(choice.wanted()));
  }
  const muster_assignor_info* assignor = context_.shard.assignor_outcome()->assignor;
  return assignor == nullptr ? "" : draft_->pair_refusal(to_provenance(*assignor), result);
}

void AssignorRequests::on_result(const OffloadKey& key, const sdk::Task& task,
                                 const sdk::TaskResult& result, std::string_view obstacle) {
  auto kept = memory_.dry_runs.extract(key.id);
  const DryRunOptions none;
  const DryRunOptions& options = kept ? kept.mapped() : none;
  const std::uint32_t measuring = options.measuring;
  if (measuring == MUSTER_RUN_SAMPLE_ONLY) {
    return decision_.complete(key.id, body_of(RebalanceGroupResponse{}));
  }
  const auto refuse = [&](const Refusal& refusal) {
    decision_.complete(key.id, error_body<RebalanceGroupResponse>(refusal));
  };
  const muster_assignor_info* loaded = context_.shard.find_assignor(task.kind, key.group);
  const std::string assignor(loaded != nullptr ? sdk::to_view(loaded->name)
                                               : short_name(assignor_of(task.kind)));
  const muster_assignor_outcome* outcome = context_.shard.assignor_outcome();
  if (outcome != nullptr && outcome->fault.size != 0) {
    return refuse({Error::unknown_server_error,
                   sdk::text("Assignor '", assignor, "' failed: ", sdk::to_view(outcome->fault))});
  }
  if (draft_ == nullptr || !draft_->is_assignable())
    return refuse(not_previewable(type_, key.group, draft_));
  if (outcome == nullptr || !result.ok()) return refuse(not_assignable(key.group));
  const std::string refusal =
      options.decides_pairs || !obstacle.empty() ? "" : pair_refusal(key, result);
  if (key.offload == Offload::rebalance) {
    if (!refusal.empty()) return refuse({Error::policy_violation, refusal});
    Scheduler scheduler(*draft_);
    const bool is_stored =
        draft_->has_started(task) && scheduler.offer(static_cast<std::int32_t>(task.epoch), result,
                                                     {Cause::operator_request, {}});
    scheduler.review();
    if (!is_stored) {
      const std::uint64_t repetition =
          static_cast<std::uint8_t>(task.epoch >> repetition_shift) + 1U;
      if (repetition > max_repetitions) {
        return refuse({Error::rebalance_in_progress, "The group keeps changing; try again."});
      }
      memory_.dry_runs.insert(std::move(kept));
      return decision_.offload(task.key, task_number(*draft_, repetition), task.kind);
    }
  }
  const Comparison comparison = compare(type_, result);
  if (options.counts_only) {
    RebalanceGroupResponse counted;
    counted.unread =
        comparison.unassigned +
        partitions_without_readers(options.drained(*draft_), *draft_, context_.metadata());
    return decision_.complete(key.id, body_of(counted));
  }
  RebalanceGroupResponse response = to_response(comparison, draft_->first_step(result));
  if (options.shows_reasons) add_reasons(*outcome, comparison, response);
  const Holdings holdings = holdings_of(type_, result);
  std::vector<std::string> topics;
  for (const muster_str topic : comparison.topics) topics.emplace_back(sdk::to_view(topic));
  const base::TopicBalances balances = holdings.balances(topics);
  if (key.offload == Offload::preview) add_balances(balances, response);
  if (measuring == MUSTER_RUN_MEASURED) {
    const base::Busiest busiest = holdings.busiest();
    base::copy_peak(busiest.lag, response.busiest_lag);
    base::copy_peak(busiest.rate, response.busiest_rate);
  }
  response.option_count = options.count;
  response.had_former = options.former.has_value();
  if (key.offload == Offload::rebalance && options.former && response.held_back > 0)
    memory_.restorations[std::string(key.group)] = options;
  response.obstacle = obstacle;
  response.assignor = assignor;
  response.epoch = draft_->epoch();
  response.elapsed_us = outcome->elapsed_us;
  const std::string build =
      outcome->assignor == nullptr ? "" : to_provenance(*outcome->assignor).build_text();
  response.build = build;
  std::string warning;
  if (comparison.unassigned > 0)
    warning = "the assignment leaves " + unread_text(type_, comparison);
  base::add_clause(warning, base::piling_warning(
                                balances, type_.assignor_interface == MUSTER_IFACE_TASK_ASSIGNOR));
  if (!refusal.empty()) {
    base::add_clause(warning, refusal + "; until then, the group does not take this assignment");
  } else if (!options.decides_pairs) {
    base::add_clause(warning, draft_->warning(&result));
  }
  response.refusal = refusal;
  base::add_clause(warning, add_outlook(type_, context_.outlook(), response));
  response.warning = warning;
  decision_.complete(key.id, body_of(response));
}

}  // namespace muster::groups
