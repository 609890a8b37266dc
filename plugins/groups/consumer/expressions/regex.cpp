// When regular expressions are matched anew, and what a match changes. [shard]
#include "expressions/regex.hpp"

#include <muster/protocol/arrays.hpp>
#include <muster/sdk/text.hpp>

#include <algorithm>
#include <common/run_lost.hpp>
#include <patterns/pattern.hpp>

namespace muster::consumer {
namespace {

using protocol::Error;

// Between two matches of a group, however urgent.
constexpr std::int64_t least_interval_ms = 10'000;
constexpr std::size_t max_regexes_per_group = 1'000;
constexpr std::size_t max_quoted_regex_bytes = 1'000;

std::expected<RegexUpdate, Refusal> classify(Draft& draft, std::string_view before,
                                             std::string_view after) {
  const Group& group = draft.group;
  if (!before.empty() && group.subscribers_of(before) == 1) draft.records.remove_regex(before);
  if (after.empty()) {
    return before.empty() ? RegexUpdate::changed : RegexUpdate::changed_and_resolved;
  }
  if (group.subscribers_of(after) > 0) {
    return group.resolved(after) == nullptr ? RegexUpdate::changed
                                            : RegexUpdate::changed_and_resolved;
  }
  if (const auto translated = patterns::translate(after); !translated) {
    const std::string shown = after.size() > max_quoted_regex_bytes
                                  ? sdk::text("of ", after.size(), " bytes")
                                  : sdk::text('`', after, '`');
    return std::unexpected(
        Refusal{Error::invalid_regular_expression,
                sdk::text("SubscribedTopicRegex ", shown,
                          " is not a valid regular expression: ", translated.error(), ".")});
  }
  return RegexUpdate::changed;
}

// How many different expressions the group has once the member has changed.
std::size_t count_after(const Group& group, std::string_view before, std::string_view after) {
  std::size_t count = group.subscribed_regexes().size();
  if (before == after) return count;
  if (!before.empty() && group.subscribers_of(before) == 1) --count;
  if (!after.empty() && group.subscribers_of(after) == 0) ++count;
  return count;
}

std::int64_t since_last_match_ms(const Context& context, const Group& group) {
  std::int64_t least = INT64_MAX;
  std::optional<std::int64_t> previous;  // expressions matched together share a timestamp
  for (const auto& [pattern, resolved] : group.resolved_regexes()) {
    if (previous == resolved.timestamp) continue;
    previous = resolved.timestamp;
    least = std::min(least, groups::since_last_run_ms(context.host, resolved.timestamp));
  }
  return least;
}

// `wanted`: how many different expressions there will be; is_new: one of them was never matched.
bool is_due(const Context& context, const Group& group, std::size_t wanted, bool is_new) {
  const std::int64_t now = context.monotonic_ms();
  if (group.notes.regex_run && !groups::run_is_lost(group.notes.regex_run->asked_at_ms, now))
    return false;
  const std::int64_t since_ms = since_last_match_ms(context, group);
  if (since_ms <= least_interval_ms) return false;
  if (is_new || wanted != group.resolved_regexes().size()) return true;
  if (group.notes.resolved_version < context.state.new_topics_version()) return true;
  return since_ms > context.settings.regex_refresh_interval_ms();
}

}  // namespace

bool match_is_due(const Context& context, const Group& group) {
  const std::size_t wanted = group.subscribed_regexes().size();
  return wanted > 0 && is_due(context, group, wanted, false);
}

std::expected<RegexUpdate, Refusal> update_regexes(Draft& draft, const MemberMetadata& before,
                                                   const MemberMetadata& after,
                                                   const RegexCaller& caller) {
  auto update = RegexUpdate::unchanged;
  if (before.topic_regex != after.topic_regex) {
    const auto classified = classify(draft, before.regex(), after.regex());
    if (!classified) return classified;
    update = *classified;
  }
  const std::size_t wanted = count_after(draft.group, before.regex(), after.regex());
  if (wanted > std::max(max_regexes_per_group, draft.group.subscribed_regexes().size())) {
    return std::unexpected(
        Refusal{Error::invalid_regular_expression,
                sdk::text("The group has reached the limit of ", max_regexes_per_group,
                          " different regular expressions.")});
  }
  const bool is_new = !after.regex().empty() && draft.group.subscribers_of(after.regex()) == 0;
  if (wanted > 0 && is_due(draft.context, draft.group, wanted, is_new)) {
    draft.notes.regex_run = RegexRun{std::string(caller.principal), std::string(caller.client_host),
                                     draft.context.monotonic_ms()};
    draft.offload(Offload::regex, std::string(regex_work));
  }
  return update;
}

void apply_matches(Draft& draft, sdk::Bytes result) {
  protocol::Reader in{protocol::Bytes(result)};
  const std::int64_t version = in.read_int64();
  const std::int64_t timestamp = in.read_int64();
  const bool complete = in.read_bool();
  const Group& group = draft.group;
  SubscriptionChange change;
  bool topics_changed = false;
  std::vector<ResolvedRegex> resolved;  // kept until the hash is made: the change points into them
  const std::int32_t count = in.read_count(true, 2);
  resolved.reserve(static_cast<std::size_t>(std::max(count, 0)));
  for (std::int32_t i = 0; i < count && in.ok(); ++i) {
    const std::string_view pattern = in.read_string(true);
    const bool finished = in.read_bool();
    std::vector<std::string_view> topics;
    protocol::read_array(in, topics, {true, 0, 1});
    if (!in.ok() || group.subscribers_of(pattern) == 0) continue;
    const ResolvedRegex* before = group.resolved(pattern);
    const ResolvedRegex& now = resolved.emplace_back(
        ResolvedRegex{finished || before == nullptr ? to_topic_names(topics) : before->topics,
                      version, timestamp});
    if (now.topics != (before == nullptr ? TopicNames{} : before->topics)) {
      topics_changed = true;
      if (before != nullptr) change.by_regex(before->topics, -1);
      change.by_regex(now.topics, 1);
    }
    draft.records.regex(pattern, now);
  }
  if (!in.ok()) throw sdk::Failure(MUSTER_CORRUPT, "cannot decode the result of work/regex");
  // -1 precedes every metadata version, so another run follows an incomplete one.
  draft.notes.resolved_version = complete ? version : -1;
  const std::uint64_t hash = draft.hash_after(change);
  if (!topics_changed && hash == group.metadata_hash) return;
  draft.bump(hash);
  draft.explain(Cause::metadata);
  draft.context.rebalances.add(1);
  draft.notes.refresh_wanted = false;
}

}  // namespace muster::consumer
