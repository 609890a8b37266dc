#include "obstacles/rights_watch.hpp"

#include <utility>

namespace muster::gateway {
namespace {

constexpr std::size_t watched_rights_max = 200;
// The brokers log each denied probe.
constexpr std::int64_t right_probe_interval_ms = 10'000;
constexpr std::int64_t right_memory_ms = 3'600'000;

}  // namespace

std::string text_of(const probes::Question& question) {
  using sdk::Operation;
  using sdk::Resource;
  const std::map<Operation, std::string_view> operations{
      {Operation::read, "READ"},
      {Operation::write, "WRITE"},
      {Operation::create, "CREATE"},
      {Operation::remove, "DELETE"},
      {Operation::describe, "DESCRIBE"},
      {Operation::describe_configs, "DESCRIBE_CONFIGS"},
      {Operation::alter_configs, "ALTER_CONFIGS"}};
  const std::string_view operation = operations.at(question.operation);
  if (question.type == Resource::cluster) return sdk::text(operation, " on the cluster");
  const char* const type = question.type == Resource::group   ? "group"
                           : question.type == Resource::topic ? "topic"
                                                              : "transactional id";
  return sdk::text(operation, " on the ", type, " '", question.name, "'");
}

void RightsWatch::denied(const probes::Question& right) {
  const std::lock_guard lock(mutex_);
  // The few rights on the cluster decide whether Muster can judge at all, so they always have room.
  const bool has_room = rights_.size() < watched_rights_max || right.type == sdk::Resource::cluster;
  if (!has_room && !rights_.contains(right)) return;
  const Entry lacking{now_ms(), now_ms() + right_probe_interval_ms, true};
  if (!std::exchange(rights_[right], lacking).is_lacking) publish();
}

void RightsWatch::needed(const probes::Question& right) {
  const std::lock_guard lock(mutex_);
  // Clients choose these names, which must not crowd out the denials.
  if (rights_.size() >= watched_rights_max / 2 && !rights_.contains(right)) return;
  rights_[right].needed_ms = now_ms();
}

void RightsWatch::tick() {
  const std::lock_guard lock(mutex_);
  const std::int64_t now = now_ms();
  const auto is_over = [now](const auto& watched) {
    const Entry& entry = watched.second;
    return now - entry.needed_ms > right_memory_ms ||
           (!entry.is_lacking && entry.probe_ms != 0 && now >= entry.probe_ms);
  };
  if (std::erase_if(rights_, is_over) != 0) publish();
  for (auto& [right, entry] : rights_) {
    if (now < entry.probe_ms) continue;
    entry.probe_ms = now + right_probe_interval_ms;
    probe(right);
  }
}

// The plan is not extended, because READ is of no use to Muster on a topic that it cannot describe.
void RightsWatch::probe(const probes::Question& right) {
  const auto plan = std::make_shared<probes::Plan>(std::vector{right});
  if (plan->probes().empty()) return;
  upstream_.call(client::any_node, plan->probes().front().cluster_call(),
                 [this, plan, right](const client::CallResult& result) {
                   if (result) plan->read(0, result->body());
                   const sdk::Verdict verdict = plan->verdicts().front();
                   const std::lock_guard lock(mutex_);
                   const auto found = rights_.find(right);
                   if (found == rights_.end() || verdict == sdk::Verdict::unknown) return;
                   const bool lacks = verdict == sdk::Verdict::denied;
                   if (std::exchange(found->second.is_lacking, lacks) != lacks) publish();
                 });
}

void RightsWatch::publish() {
  ObstacleList lacking;
  for (const auto& [right, entry] : rights_) {
    if (!entry.is_lacking) continue;
    lacking.push_back({Obstacle::Severity::error,
                       "the service principal lacks " + text_of(right) + "; grant it upstream"});
  }
  obstacles_.set(Obstacles::Kind::rights, lacking);
}

}  // namespace muster::gateway
