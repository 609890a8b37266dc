// The life cycle of a group. [shard]
//
// A change of members, subscriptions, topics or assignor raises the generation. Each consumer
// learns of it from a heartbeat, gives up its partitions and registers again, and the registration
// is parked. A consumer that does not register within its session timeout is dead. When every
// member is waiting, nobody owns anything, so the assignor runs and all get their response.
//
// A member that is not waiting has a silence timer, and during a rebalance also a deadline timer.
#pragma once

#include <muster/protocol/errors.hpp>
#include <muster/sdk/keys.hpp>

#include "settings.hpp"
#include "state.hpp"

namespace muster::registration {

using protocol::Error;

struct Context {
  const sdk::Host& host;
  const Settings& settings;
  sdk::ShardHost shard;
  const State& state;
};

// The prefixes of timer keys. The first two are followed by an sdk::MemberKey, the last by a group.
inline constexpr std::string_view silence_timer = "silence ";
inline constexpr std::string_view deadline_timer = "deadline ";
inline constexpr std::string_view selection_timer = "selection ";

Buffer refused_registration(std::string_view group, Error error);
Buffer accepted_registration(std::string_view group, std::int32_t generation, std::string_view id,
                             const Partitions& partitions);

// Emits the effects of one event on one group. `group` stays as it was before the event, so this
// class counts the members that the event adds, parks and removes.
class GroupChange {
 public:
  GroupChange(const Context& context, const Group& group, sdk::Decision& out)
      : context_(context), group_(group), out_(out), count_(group.count()) {}

  void store(std::string_view id, const Consumer& consumer);
  void note(std::string_view id, const Presence& presence);
  void renew(std::string_view id, const Timing& timing);
  // Starts all timers of a member that is not waiting.
  void watch(std::string_view id, const Timing& timing);
  // Parks the registration of a new or known member.
  void park(std::string_view id, const sdk::Request& request);
  // A waiting member gets `error` as its response.
  void remove(std::string_view id, Error error = Error::unknown_member_id);
  // Fails a waiting member's registration. The member may register again.
  void turn_away(std::string_view id, Error error);

  // Call at most one of these two, last.
  // Starts a rebalance unless one is in progress, and runs the assignor if everybody is waiting.
  void rebalance(std::string_view cause);
  // Ends the rebalance with `header`, whose generations and time it sets.
  void finish(Header header);

 private:
  [[nodiscard]] std::string timer_key(std::string_view prefix, std::string_view id) const;
  void start_deadline(std::string_view id, const Timing& timing);
  void stop_timers(std::string_view id);

  const Context& context_;
  const Group& group_;
  sdk::Decision& out_;
  Count count_;
  std::set<std::string_view> excused_;  // parked or removed by this event
};

}  // namespace muster::registration
