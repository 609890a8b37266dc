#include "admin/operations/swap_watch.hpp"

#include "admin/operations/group_assignor.hpp"
#include "admin/operations/group_config.hpp"
#include "admin/operations/group_inspection.hpp"
#include "admin/operations/interrupts.hpp"
#include "admin/operations/swap_sampler.hpp"

#include <base/clauses.hpp>
#include <base/export_name.hpp>

#include <algorithm>
#include <map>
#include <memory>
#include <thread>
#include <type_traits>
#include <utility>
#include <vector>

namespace muster::host {
namespace swap_watch {
namespace {

using End = WatchResult::End;
using Time = std::chrono::steady_clock;
using Choice = std::optional<std::string>;  // the value of TYPE.assignor.name

constexpr std::chrono::seconds sample_interval{1};
constexpr std::chrono::seconds longest_outage{120};
constexpr std::chrono::seconds longest_hand_over{30};
constexpr std::chrono::minutes longest_warm_up{10};

// Returns false after a SIGINT.
bool rest_until(Time::time_point until) {
  while (Time::now() < until && !InterruptGuard::has_caught())
    std::this_thread::sleep_for(std::chrono::milliseconds(50));
  return !InterruptGuard::has_caught();
}

// What operators have ordered for the group, and what has come of it.
struct Standing {
  GroupDescription description;
  Choice choice;
  AssignorStatus status;
  GroupHistory history;

  [[nodiscard]] bool is_halted() const {
    return std::ranges::any_of(status.steered, [](const auto& word) { return word != "draining"; });
  }
};

// The host reports a config with the name to which it has resolved it.
bool reads_back_as(const Choice& written, const Choice& read) {
  if (!written || !read || written->contains('/')) return written == read;
  return base::without_class(*written) == base::bare_name(*read);
}

template <class Entry>
std::int64_t newest_ms(const std::vector<Entry>& entries) {
  return entries.empty() ? 0 : entries.front().at_ms;
}

class Watch {
 public:
  Watch(const std::string& id, const WatchOptions& options, const WatchCallbacks& callbacks)
      : id_(id), options_(options), callbacks_(callbacks), judge_(options.max_lag.count()) {}

  Outcome<WatchResult> run() {
    if (auto ready = once([this] { return prepare(); }); !ready)
      return std::unexpected(ready.error());
    const InterruptGuard guard;
    for (bool is_known = false; !is_known;) {
      const auto standing = next_sample();
      if (InterruptGuard::has_caught()) return finish(End::interrupted, "nothing was changed");
      if (!standing) return std::unexpected(standing.error());
      if (standing->choice != result_.former || standing->is_halted())
        return refusal("somebody else has changed or paused it meanwhile");
      rebalances_until_ms_ = newest_ms(standing->history.rebalances);
      is_known = judge_.knows_group();
    }
    if (judge_.can_judge()) return swap();
    return refusal("records wait, but no member has committed twice in " +
                   std::to_string(judge_.elapsed_ms() / 1000) + " s");
  }

 private:
  [[nodiscard]] std::unexpected<Failure> refusal(const std::string& why) const {
    return std::unexpected(Failure{"cannot watch a swap of group '" + id_ + "': " + why});
  }
  WatchResult finish(End end, std::string why) {
    result_.end = end;
    result_.why = std::move(why);
    return result_;
  }

  // A client remembers the brokers that it could not reach, so each failure ends it.
  template <class Step>
  std::invoke_result_t<Step> once(const Step& step) {
    if (!client_) {
      auto connected = callbacks_.connect();
      if (!connected) return std::unexpected(connected.error());
      client_ = std::make_unique<Client>(std::move(*connected));
    }
    auto outcome = step();
    if (!outcome) client_.reset();
    return outcome;
  }
  // Sits out a failover.
  template <class Step>
  std::invoke_result_t<Step> patiently(const Step& step) {
    const auto until = Time::now() + longest_outage;
    for (bool is_first = true;; is_first = false) {
      auto outcome = once(step);
      if (outcome || Time::now() > until || !rest_until(Time::now() + sample_interval))
        return outcome;
      if (is_first) callbacks_.on_note("trying again: " + outcome.error().what);
    }
  }

  // Finds what would stop the swap, its judgement or its reversal.
  Outcome<void> prepare() {
    auto description = read_membership(*client_, id_);
    if (!description) return std::unexpected(description.error());
    result_.config = description->group.assignor_type() + ".assignor.name";
    const auto preview = rebalance_group(*client_, description->group,
                                         {options_.assignor, true, {}, description->members});
    if (!preview) return std::unexpected(preview.error());
    if (!preview->obstacle.empty())
      return refusal("it keeps its client-side assignor: " + preview->obstacle);
    if (auto allowed = choose(options_.assignor, /*validate_only=*/true); !allowed) return allowed;
    callbacks_.on_note("sampling the group before the swap");
    const auto standing = sample();
    if (!standing) return std::unexpected(standing.error());
    if (standing->is_halted()) return refusal("it is paused or being reset");
    result_.former = result_.in_force = standing->choice;
    return {};
  }

  Outcome<void> choose(const Choice& choice, bool validate_only = false) {
    const ConfigChanges changes = choice ? ConfigChanges{{result_.config + "=" + *choice}, {}}
                                         : ConfigChanges{{}, {result_.config}};
    auto altered = alter_group_configs(*client_, id_, changes, validate_only);
    if (validate_only) return altered;
    if (altered) result_.in_force = choice;
    result_.is_uncertain = !altered;
    return altered;
  }

  Outcome<Standing> read_standing() {
    auto description = read_membership(*client_, id_);
    if (!description) return std::unexpected(description.error());
    auto inspection = inspect_group(*client_, id_, {.history = true});
    if (!inspection) return std::unexpected(inspection.error());
    Standing now{std::move(*description), {}, {}, std::move(inspection->history)};
    if (now.description.group.type != "classic") {
      auto status = assignor_status(*client_, now.description.group);
      if (!status) return std::unexpected(status.error());
      now.status = std::move(*status);
    }
    const auto configs = describe_configs(*client_, ConfigResource::group, id_, {result_.config});
    if (!configs) return std::unexpected(configs.error());
    for (const ConfigRow& row : *configs) {
      if (row.name == result_.config && row.overridden) now.choice = row.value;
    }
    return now;
  }

  Outcome<Standing> sample() {
    const auto start = Time::now();
    auto standing = read_standing();
    if (!standing) return standing;
    const auto seen = sampler_.read(*client_, standing->description);
    if (!seen) return std::unexpected(seen.error());
    if (!is_swapped_ && seen->unread) before_ = standing->description;
    judge_.observe(*seen);
    callbacks_.on_row({is_swapped_, judge_.elapsed_ms(), judge_.lag_ms(), seen->members.size(),
                       sampler_.moves(), seen->unread ? seen->unread->size() : 0});
    // A large group's samples keep the host busy for at most half of the time.
    const Time::duration needed =
        std::min<Time::duration>(Time::now() - start, 5 * sample_interval);
    sample_at_ = start + std::max<Time::duration>(sample_interval, 2 * needed);
    return standing;
  }
  Outcome<Standing> next_sample() {
    if (!rest_until(sample_at_)) return std::unexpected(Failure{"interrupted"});
    return patiently([this] { return sample(); });
  }

  Outcome<WatchResult> swap() {
    auto swapped = once([this]() -> Outcome<RebalanceReport> {
      const auto description = read_membership(*client_, id_);
      if (!description) return std::unexpected(description.error());
      return rebalance_group(*client_, description->group, {options_.assignor});
    });
    // After a failure, only the config tells whether the swap has begun.
    const auto standing = patiently([this] { return read_standing(); });
    if (!swapped && standing && standing->choice == result_.former)
      return std::unexpected(swapped.error());
    result_.in_force = options_.assignor;
    result_.is_uncertain = !swapped && !standing;
    if (!standing) return give_up(standing.error());
    actions_until_ms_ = newest_ms(standing->history.actions);
    build_ = standing->status.wanted_build;
    if (swapped) {
      callbacks_.on_swap(result_.swap.emplace(std::move(*swapped)));
    } else {
      callbacks_.on_note(swapped.error().what);
    }
    is_swapped_ = true;
    judge_.on_swap();
    sampler_.on_swap();
    return watch();
  }

  WatchResult give_up(const Failure& failure) {
    return InterruptGuard::has_caught() ? finish(End::interrupted, "the swap was not judged")
                                        : finish(End::lost, failure.what);
  }

  WatchResult watch() {
    for (bool is_overtime = false;;) {
      const auto standing = next_sample();
      if (!standing) return give_up(standing.error());
      if (const std::string change = foreign_change(*standing); !change.empty())
        return finish(End::superseded, change);
      if (const std::string fault = fault_in(*standing); !fault.empty()) return take_back(fault);
      const auto [kind, why] = judge_.verdict();
      if (kind == SwapVerdict::Kind::worse) return take_back(why);
      const std::int64_t overtime_ms = judge_.elapsed_ms() - options_.duration.count();
      if (overtime_ms < 0) continue;
      if (kind == SwapVerdict::Kind::fine || overtime_ms >= judge_.longest_doubt_ms())
        return finish(End::kept, why);
      if (!std::exchange(is_overtime, true)) callbacks_.on_note("watching on, because " + why);
    }
  }

  // The history shows what has come and gone between two samples.
  std::string foreign_change(const Standing& now) {
    result_.is_uncertain = false;
    if (!reads_back_as(std::exchange(result_.in_force, now.choice), now.choice))
      return "somebody else has changed " + result_.config;
    if (!is_swapped_) return {};
    if (now.is_halted()) return "somebody else has paused or reset the group";
    const std::string& build = now.status.wanted_build;
    if (build_.empty()) build_ = build;
    if (!build.empty() && build != build_) return "the assignor has been replaced by " + build;
    for (const PastAction& action : now.history.actions) {
      if (action.at_ms <= actions_until_ms_) break;
      if (action.kind == "config" && action.subject == result_.config)
        return action.by + " has changed " + result_.config;
      if (action.kind == "pause" || action.kind == "reset")
        return action.by + " has paused or reset the group";
    }
    return {};
  }

  [[nodiscard]] std::string fault_in(const Standing& now) const {
    if (!now.status.fault.empty()) return "the assignor fails: " + now.status.fault;
    for (const PastRebalance& past : now.history.rebalances) {
      if (past.at_ms <= rebalances_until_ms_) break;
      if (past.cause == "fallback" || past.cause == "recovery")
        return "the assignor has failed for a while, and the host's log says why";
    }
    return {};
  }

  // Does nothing but set `change_` once somebody else has chosen an assignor.
  Outcome<void> choose_unless_changed(const Choice& choice) {
    return patiently([&]() -> Outcome<void> {
      const auto standing = read_standing();
      if (!standing) return std::unexpected(standing.error());
      // The response to an earlier attempt may have been lost.
      if (reads_back_as(choice, standing->choice)) result_.in_force = choice;
      base::add_clause(change_, foreign_change(*standing));
      return change_.empty() ? choose(choice) : Outcome<void>();
    });
  }

  WatchResult take_back(const std::string& why) {
    callbacks_.on_note("taking the swap back, because " + why);
    is_swapped_ = false;  // From now on, the history has this command's own changes.
    // A client's sticky assignor starts from what the members have, so they must have that first.
    const bool was_classic = before_.group.type == "classic";
    if (was_classic && before_.assignor.contains("sticky")) {
      // A user's assignor may have the bare name.
      static constexpr const char* uniform =
          "org.apache.kafka.coordinator.group.assignor.UniformAssignor";
      auto chosen = once([this] { return choose(uniform, /*validate_only=*/true); });
      if (chosen) chosen = choose_unless_changed(uniform);
      if (!chosen) warn_of_placement(chosen.error().what);
      if (chosen && change_.empty()) restore_placement(longest_hand_over);
    }
    if (const auto chosen = choose_unless_changed(result_.former); !chosen)
      return finish(End::not_restored, why + "; " + chosen.error().what);
    if (!was_classic && change_.empty()) restore_placement(longest_warm_up);
    return change_.empty() ? finish(End::restored, why)
                           : finish(End::superseded, why + ", but " + change_);
  }

  void warn_of_placement(const std::string& cause) {
    result_.warning = "the members may not have their former assignment";
    base::add_clause(result_.warning, cause);
  }

  // A static member that has restarted has a new id. The host drops the members that are gone.
  [[nodiscard]] std::vector<MemberRow> former_members(const GroupDescription& now) const {
    std::map<std::string, std::string> ids;
    for (const MemberRow& member : now.members) {
      if (member.instance_id) ids[*member.instance_id] = member.id;
    }
    std::vector<MemberRow> former = before_.members;
    for (MemberRow& member : former) {
      if (member.instance_id && ids.contains(*member.instance_id))
        member.id = ids.at(*member.instance_id);
    }
    return former;
  }

  // Returns whether the placement needs no further step. A join or a failover makes the host
  // forget the former assignment, so tasks that have waited for warm-ups may need another request.
  Outcome<bool> step_to_former() {
    const auto now = read_standing();
    if (!now) return std::unexpected(now.error());
    const GroupDescription& description = now->description;
    change_ = foreign_change(*now);
    if (!change_.empty() || description.members.empty() || description.group.type == "classic") {
      return true;
    }
    const bool was_classic = before_.group.type == "classic";
    if (result_.restoration && was_classic) return description.group.state == "Stable";
    const auto warms_up = [](const MemberRow& member) {
      return member.target_tasks && !member.target_tasks->warmup.empty();
    };
    if (result_.restoration && std::ranges::any_of(description.members, warms_up)) return false;
    const std::vector<MemberRow> former = former_members(description);
    auto report = rebalance_group(*client_, description.group, {{}, false, {}, former});
    if (!report) return std::unexpected(report.error());
    const bool is_final = report->held_back == 0;
    if (!result_.restoration) {
      if (!is_final) callbacks_.on_note("waiting for tasks to warm up on their former members");
      result_.restoration = std::move(*report);
    }
    return is_final && !was_classic;
  }

  void restore_placement(std::chrono::seconds patience) {
    const auto until = Time::now() + patience;
    constexpr int most_failures = 10;
    Outcome<bool> is_done = false;
    for (int failures = 0; failures < most_failures && Time::now() < until;) {
      is_done = once([this] { return step_to_former(); });
      if (is_done && *is_done) return;
      failures = is_done ? 0 : failures + 1;
      if (!rest_until(Time::now() + sample_interval)) break;
    }
    warn_of_placement(is_done ? "" : is_done.error().what);
  }

  const std::string& id_;
  const WatchOptions& options_;
  const WatchCallbacks& callbacks_;
  std::unique_ptr<Client> client_;
  SwapSampler sampler_;
  SwapJudge judge_;
  WatchResult result_;
  Time::time_point sample_at_;
  bool is_swapped_ = false;
  GroupDescription before_;  // the last one before the swap that shows an assignment
  std::string change_;       // by somebody else, while the swap is taken back
  std::string build_;        // of the new assignor
  // The host's times of the newest entries of the history that are not to be judged.
  std::int64_t rebalances_until_ms_ = 0;
  std::int64_t actions_until_ms_ = 0;
};

}  // namespace
}  // namespace swap_watch

Outcome<WatchResult> watch_swap(const std::string& id, const WatchOptions& options,
                                const WatchCallbacks& callbacks) {
  return swap_watch::Watch(id, options, callbacks).run();
}

}  // namespace muster::host
