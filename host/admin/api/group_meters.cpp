#include "admin/api/group_meters.hpp"

#include "admin/operations/assessment_json.hpp"
#include "admin/operations/group_sampler.hpp"
#include "dispatch/meter_board.hpp"
#include "service/pace.hpp"

#include <base/survival.hpp>
#include <base/threads.hpp>
#include <nlohmann/json.hpp>

#include <algorithm>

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

class GroupMeters {
 public:
  static constexpr const char* just_begun = "Muster has just begun to measure it";

  GroupMeters(const ApiContext& context, MeterBoard& board) : context_(context), board_(board) {}

  void run_round() {
    std::vector<GroupRow> rows;
    for (auto& [id, type] : board_.wanted(context_.monotonic_ms())) {
      rows.emplace_back(std::move(id), std::move(type));
    }
    if (rows.empty()) return sampler_.reset();
    // A new client knows the versions that the upstream has by now.
    client_ = context_.client();
    if (!sampler_) sampler_.emplace(*client_, *context_.record_times);
    sampler_->set_groups(rows);
    sampler_->sample();
    for (const MeteredGroup& group : sampler_->groups()) {
      board_.post(group.description.group.id, posted_text(assessment_of(group)));
    }
  }

 private:
  static Assessment assessment_of(const MeteredGroup& group) {
    if (!group.problem.empty()) return unassessed(group.problem);
    if (group.description.members.empty()) return unassessed("it has no members");
    if (group.meter.sampled_ms() - group.since_ms < MemberMeter::least_window_ms) {
      return unassessed(just_begun);
    }
    return group.assessment();
  }

  const ApiContext& context_;
  MeterBoard& board_;
  std::optional<Client> client_;
  std::optional<GroupSampler> sampler_;  // It refers to `client_`.
};

}  // namespace

std::jthread start_group_meters(const ApiContext& context, MeterBoard& board) {
  board.open(posted_text(unassessed(GroupMeters::just_begun)));
  return std::jthread([&context, &board](const std::stop_token& stop) {
    constexpr std::int64_t least_pause_ms = 2'000;
    lower_thread_priority();
    GroupMeters meters(context, board);
    Pace pace({.one_in = 25, .burst = {}});
    for (std::int64_t pause_ms = least_pause_ms; base::sleep_unless_stopped(stop, pause_ms);) {
      const auto began = Pace::Clock::now();
      base::survive("measuring groups", [&] { meters.run_round(); });
      const auto ended = Pace::Clock::now();
      pace.charge(ended - began, ended);
      pause_ms = std::max(least_pause_ms, (pace.due() - ended) / std::chrono::milliseconds(1));
    }
  });
}

}  // namespace muster::host
