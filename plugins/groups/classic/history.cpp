#include "history.hpp"

#include <common/embedded_protocol.hpp>
#include <muster/sdk/history.hpp>

#include <algorithm>
#include <iterator>
#include <tuple>
#include <vector>

namespace muster::classic {
namespace {

// Clients write the assignments, so the work that they can cause in the shard is limited.
constexpr std::size_t compared_bytes_max = std::size_t{4} << 20;
constexpr std::size_t compared_partitions_max = 250'000;

struct Holding {
  std::string_view topic;
  std::int32_t partition;
  std::string_view member;

  [[nodiscard]] auto place() const { return std::tie(topic, partition); }
  friend auto operator<=>(const Holding&, const Holding&) = default;
};
using Holdings = std::vector<Holding>;

// Finds the partitions whose member differs between two assignments of the consumer protocol.
class MoveFinder {
 public:
  void add(std::string_view member, protocol::Bytes before, protocol::Bytes after) {
    if (!is_known_ || std::ranges::equal(before, after)) return;
    bytes_ += before.size() + after.size();
    is_known_ = bytes_ <= compared_bytes_max && read(member, before, before_) &&
                read(member, after, after_);
  }

  // Returns the number of moves, or -1 if it is unknown. `listed` gets the first `most` of them.
  std::int32_t finish(std::size_t most, std::vector<muster_move>& listed) {
    if (!is_known_) return -1;
    std::ranges::sort(before_);
    std::ranges::sort(after_);
    Holdings lost, gained;
    std::ranges::set_difference(before_, after_, std::back_inserter(lost));
    std::ranges::set_difference(after_, before_, std::back_inserter(gained));
    std::int32_t count = 0;
    auto from = lost.begin(), to = gained.begin();
    for (; from != lost.end() || to != gained.end(); ++count) {
      const bool is_lost =
          to == gained.end() || (from != lost.end() && from->place() <= to->place());
      const Holding& first = is_lost ? *from : *to;
      const bool is_gained = to != gained.end() && to->place() == first.place();
      muster_move move{sdk::to_str(first.topic), {}, {}, first.partition};
      if (is_lost) move.from = sdk::to_str((from++)->member);
      if (is_gained) move.to = sdk::to_str((to++)->member);
      if (listed.size() < most) listed.push_back(move);
    }
    return count;
  }

 private:
  static bool read(std::string_view member, protocol::Bytes bytes, Holdings& out) {
    if (bytes.empty()) return true;
    const auto assignment = groups::read_assignment(bytes);
    if (!assignment) return false;
    for (const auto& topic : assignment->assigned_partitions) {
      if (topic.topic.size() > topic_name_bytes_max ||
          out.size() + topic.partitions.size() > compared_partitions_max) {
        return false;
      }
      for (const std::int32_t partition : topic.partitions) {
        out.push_back({topic.topic, partition, member});
      }
    }
    return true;
  }

  static constexpr std::size_t topic_name_bytes_max = 249;

  Holdings before_;
  Holdings after_;
  std::size_t bytes_ = 0;
  bool is_known_ = true;
};

}  // namespace

void record_start(const Draft& draft, const Trigger& trigger) {
  sdk::History(draft.context.host)
      .started(draft.group_id,
               {"classic", draft.header.next_generation(), draft.roster().tally().members(),
                trigger.cause, trigger.member, trigger.detail});
}

void record_assignment(const Draft& draft, const Assignments& assignments) {
  const sdk::History history(draft.context.host);
  if (!history.is_kept()) return;
  sdk::RebalanceResult result{draft.header.generation, draft.roster().tally().members()};
  if (draft.header.protocol_name) result.assignor = *draft.header.protocol_name;
  std::vector<muster_move> moves;
  if (draft.header.is_consumers()) {
    MoveFinder finder;
    draft.roster().each([&](const Member& member) {
      finder.add(member.id, member.assigned(), share_of(assignments, member.id));
    });
    result.move_count = finder.finish(history.max_moves(), moves);
    result.moves = moves;
  }
  history.assigned(draft.group_id, result);
}

void record_if_settled(const Draft& draft) {
  if (!draft.header.is(GroupState::stable) || draft.roster().tally().pending_syncs() != 0) return;
  sdk::History(draft.context.host).settled(draft.group_id, draft.header.generation);
}

void record_emptied(const Draft& draft) {
  const sdk::History history(draft.context.host);
  history.assigned(draft.group_id, {.epoch = draft.header.generation, .move_count = 0});
  history.settled(draft.group_id, draft.header.generation);
}

}  // namespace muster::classic
