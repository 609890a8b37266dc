#include "acknowledging/acknowledge.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "fetching/leader_changes.hpp"

namespace muster::share {
namespace {

using protocol::Error;
using Meter = TopicMetrics::Meter;

void keep_last_of_each(std::vector<Acknowledgements>& all) {
  if (all.size() < 2) return;
  std::set<TopicPartition> seen;
  std::ranges::reverse(all);
  std::erase_if(all, [&](const Acknowledgements& one) { return !seen.insert(one.id).second; });
  std::ranges::reverse(all);
}

// Before any share partition is looked at.
Error check(const Acknowledgements& of, const AcknowledgeRules& rules, TopicChecks& topics) {
  if (!topics.is_known(of.id.topic_id)) return Error::unknown_topic_id;
  if (!are_well_formed(of.batches, rules)) return Error::invalid_request;
  return topics.check(of.id);
}

}  // namespace

std::vector<PartitionResult> acknowledge(DeliveryStep& step, const AcknowledgingMember& who,
                                         std::vector<Acknowledgements> all, TopicChecks& topics) {
  keep_last_of_each(all);
  std::vector<PartitionResult> results;
  results.reserve(all.size());
  bool any_applied = false;
  step.context.topic_metrics.begin_request();
  for (const Acknowledgements& one : all) {
    Error error = check(one, who.rules, topics);
    if (error == Error::none && !one.batches.empty()) {
      any_applied = true;
      error = apply_acknowledgements(step, one.id, who.session, one.batches);
      step.context.count(Meter::acknowledgement, one.id);
      if (error != Error::none) step.context.count(Meter::failed_acknowledgement, one.id);
    }
    results.push_back({one.id, error});
  }
  // As in Kafka: a partition without batches is only spoken of beside one that has some.
  if (!any_applied) {
    std::erase_if(results, [](const PartitionResult& one) { return one.error == Error::none; });
  }
  return results;
}

}  // namespace muster::share
