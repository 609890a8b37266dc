#include "admin/api/group_meters.hpp"

#include "admin/api/list_catalog.hpp"
#include "admin/operations/assessment_json.hpp"
#include "admin/operations/group_sampler.hpp"
#include "admin/operations/group_sizer.hpp"
#include "config/muster_apis.hpp"
#include "config/options.hpp"
#include "dispatch/meter_board.hpp"
#include "observe/metrics.hpp"
#include "runtime/shard_of.hpp"
#include "service/pace.hpp"

#include <base/export_name.hpp>
#include <base/survival.hpp>
#include <base/threads.hpp>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <ranges>

namespace muster::host {
namespace {

std::string posted_text(const Assessment& assessment) {
  return assessment_json(assessment).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

Assessment unassessed(std::string why) {
  Assessment none;
  none.evidence = std::move(why);
  return none;
}

// The state of the meters' thread.
class MeterRounds {
 public:
  static constexpr const char* just_begun = "Muster has just begun to measure it";

  MeterRounds(const ApiContext& context, MeterBoard& board, ShardLister& lister,
              const Options& options)
      : context_(context), board_(board), options_(options), catalog_(context, lister) {}

  // Returns the members that each autoscaled group needs.
  std::map<std::string, std::int64_t> run() {
    find_autoscaled();
    sample();
    std::map<std::string, std::int64_t> needed;
    MeterBoard::AutoscaledGroups results;
    for (const MeteredGroup& group : groups()) {
      const std::string& id = group.description.group.id;
      const auto scaled = autoscaled_.find(id);
      std::string why = why_unassessed(group);
      Assessment assessment;
      if (why.empty() || scaled != autoscaled_.end()) assessment = group.assessment();
      if (scaled != autoscaled_.end()) update(scaled->second.sizer, group, assessment);
      if (!why.empty()) assessment = unassessed(std::move(why));
      if (scaled == autoscaled_.end() || scaled->second.sizer.why().empty()) {
        board_.post(id, posted_text(assessment));
        continue;
      }
      const GroupSizer& sizer = scaled->second.sizer;
      assessment.members_needed = needed[id] = sizer.needed();
      assessment.autoscaling = group.problem.empty() ? sizer.why() : group.problem;
      // That evidence is another estimate of the number.
      if (assessment.verdict == Verdict::too_few_members) assessment.evidence.clear();
      results[id] = {posted_text(assessment),
                     group.meter.topics() | std::views::keys | std::ranges::to<std::vector>()};
    }
    board_.post_autoscaled(std::move(results));
    return needed;
  }

  // A measure of a round's work, for Pace::capped.
  [[nodiscard]] std::size_t items() const {
    constexpr std::size_t readings_of_each = 5;
    std::size_t count = 0;
    for (const MeteredGroup& group : groups()) {
      count += 1 + group.description.members.size();
      for (const auto& [name, partitions] : group.meter.topics()) count += partitions.size();
    }
    return readings_of_each * count;
  }

 private:
  struct Autoscaled {
    std::string type;
    GroupSizer sizer;
  };

  [[nodiscard]] std::span<const MeteredGroup> groups() const {
    return sampler_ ? sampler_->groups() : std::span<const MeteredGroup>();
  }

  void find_autoscaled() {
    constexpr std::int64_t period_ms = 10'000;
    if (!options_.is_set_for_any_group(autoscaling_option)) return autoscaled_.clear();
    if (listed_ms_ > context_.monotonic_ms() - period_ms) return;
    listed_ms_ = context_.monotonic_ms();
    const auto listing = catalog_.get(ListScope::own_shards);
    if (!listing) return;
    // A group that may only be missing from the list keeps what has been learnt of it.
    auto former = std::exchange(autoscaled_, {});
    if (!(*listing)->incomplete.empty()) autoscaled_.swap(former);
    for (const ListedGroup& group : (*listing)->groups) {
      const GroupKind& kind = *group.kind;
      const bool consumes = kind.protocol_type == "consumer" || kind.protocol_type.empty();
      if (!consumes || !options_.boolean(autoscaling_option, group.id)) continue;
      autoscaled_.insert(former.extract(group.id));
      autoscaled_[group.id].type = kind.type;
    }
    std::erase_if(autoscaled_, [&](const auto& group) {
      return !options_.boolean(autoscaling_option, group.first);
    });
  }

  void sample() {
    std::vector<GroupRow> rows;
    rows.reserve(autoscaled_.size());
    for (const auto& [id, group] : autoscaled_) rows.emplace_back(id, group.type);
    for (auto& [id, type] : board_.wanted(context_.monotonic_ms())) {
      if (!autoscaled_.contains(id)) rows.emplace_back(std::move(id), std::move(type));
    }
    if (rows.empty()) return sampler_.reset();
    // A new client knows the versions that the upstream has by now.
    client_ = context_.client();
    if (!sampler_) sampler_.emplace(*client_, *context_.record_times);
    sampler_->set_groups(rows, autoscaled_ | std::views::keys | std::ranges::to<std::set>());
    has_fresh_owners_ = sampler_->sample();
  }

  void update(GroupSizer& sizer, const MeteredGroup& group, const Assessment& assessment) const {
    if (!group.description.members_unknown.empty()) return;
    sizer.update({group.meter, assessment.members, has_fresh_owners_,
                  base::bare_name(group.description.assignor) == "lag-aware",
                  group.paused.empty() ? std::string_view(group.problem) : "it is paused"});
  }

  static std::string why_unassessed(const MeteredGroup& group) {
    if (!group.problem.empty()) return group.problem;
    if (group.description.members.empty()) return "it has no members";
    return group.meter.sampled_ms() - group.since_ms < MemberMeter::least_window_ms ? just_begun
                                                                                    : "";
  }

  const ApiContext& context_;
  MeterBoard& board_;
  const Options& options_;
  GroupCatalog catalog_;
  std::optional<std::int64_t> listed_ms_;
  std::map<std::string, Autoscaled> autoscaled_;  // by id
  bool has_fresh_owners_ = false;
  std::optional<Client> client_;
  std::optional<GroupSampler> sampler_;  // It refers to `client_`.
};

}  // namespace

GroupMeters::GroupMeters(const ApiContext& context, MeterBoard& board, ShardLister& lister,
                         const Options& options)
    : lister_(lister) {
  board.open(posted_text(unassessed(MeterRounds::just_begun)));
  thread_ = std::jthread([this, &context, &board, &options](const std::stop_token& stop) {
    constexpr std::int64_t least_pause_ms = 2'000;
    lower_thread_priority();
    MeterRounds rounds(context, board, lister_, options);
    Pace pace({.one_in = 25, .burst = {}});
    for (std::int64_t pause_ms = least_pause_ms; base::sleep_unless_stopped(stop, pause_ms);) {
      const auto began = Pace::Clock::now();
      base::survive("measuring groups", [&] {
        auto needed = rounds.run();
        const std::lock_guard lock(mutex_);
        needed_.swap(needed);
      });
      const auto ended = Pace::Clock::now();
      pace.charge(Pace::capped(ended - began, rounds.items()), ended);
      pause_ms = std::max(least_pause_ms, (pace.due() - ended) / std::chrono::milliseconds(1));
    }
  });
}

std::string GroupMeters::metrics_text() {
  const std::vector<bool> own_shards = lister_.own_shards();
  Metrics metrics;
  const std::lock_guard lock(mutex_);
  for (const auto& [id, needed] : needed_) {
    if (!own_shards[shard_of(id, static_cast<std::uint32_t>(own_shards.size()))]) continue;
    metrics
        .gauge({"muster_group_members_needed",
                "The members that an autoscaler should give the group", metric_label("group", id)})
        .set(static_cast<double>(needed));
  }
  return metrics.text();
}

}  // namespace muster::host
