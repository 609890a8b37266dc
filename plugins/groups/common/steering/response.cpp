// What the response to SteerGroup says of the group.
#include <common/steering/steerer.hpp>

#include <muster/protocol/messages/steer_group_response.hpp>

#include <algorithm>
#include <set>

namespace muster::groups {
namespace {

constexpr std::size_t max_listed_members = 1000;
constexpr std::int64_t commit_memory_ms = 600'000;

// The members and partitions that a request asks about: those of one order, or of all.
class Awaited {
 public:
  Awaited(const SteerRequest& message, const Steering& steering)
      : order_(static_cast<protocol::SteerAction>(message.awaits)),
        member_(message.member),
        steering_(steering) {
    for (const auto& one : message.partitions) partitions_.emplace(one.topic, one.index);
    const auto drain =
        std::ranges::find(steering.drains, message.member, &Steering::Drain::pattern);
    if (order_ != protocol::SteerAction::drain || drain == steering.drains.end()) return;
    drain_.emplace(*drain);
    ends_with_members_ = drain->until_ms == 0;
  }

  // The next review ends such a drain. It is not carried out, since a replacement may have the
  // work.
  [[nodiscard]] bool has_lost_its_members(const std::vector<SteeredMember>& members) const {
    return ends_with_members_ &&
           std::ranges::none_of(members, [this](const auto& one) { return has(one); });
  }

  // For a drained member.
  [[nodiscard]] bool has(const SteeredMember& member) const {
    return order_ == protocol::SteerAction::describe || (drain_ && drain_->covers(member));
  }
  [[nodiscard]] bool has(const NamedPartition& at) const {
    switch (order_) {
      case protocol::SteerAction::drain: return false;
      case protocol::SteerAction::reset:
        return is_listed(steering_.resetting, at.topic, at.partition);
      case protocol::SteerAction::pause:
        return partitions_.empty() || partitions_.contains({at.topic, -1}) ||
               partitions_.contains({at.topic, at.partition});
      default: return is_withheld(steering_, at.topic, at.partition);
    }
  }

  // The drain may have ended with this member, so its pattern decides.
  [[nodiscard]] bool has(const RemovedReader& reader) const {
    if (order_ == protocol::SteerAction::drain) {
      Steering::Drain drain;
      drain.pattern = member_;
      return DrainPattern(drain).matches(
          {reader.id, {reader.instance_id, reader.client_id, reader.client_host}});
    }
    return order_ == protocol::SteerAction::pause &&
           std::ranges::any_of(reader.partitions, [this](const auto& topic) {
             return std::ranges::any_of(topic.second, [&](std::int32_t index) {
               return has(NamedPartition{topic.first, index});
             });
           });
  }

 private:
  protocol::SteerAction order_;
  std::string_view member_;
  const Steering& steering_;
  std::set<std::pair<std::string_view, std::int32_t>> partitions_;
  std::optional<DrainPattern> drain_;
  bool ends_with_members_ = false;
};

}  // namespace

void Steerer::note_commit(const SteerRequest& message) {
  constexpr std::size_t most_kept = 10'000;
  constexpr std::size_t most_client_bytes = 200;
  auto& commits = memory_.memberless_commits;
  const std::int64_t now_ms = context_.monotonic_ms();
  if (now_ms - memory_.commits_swept_ms > commit_memory_ms / 10) {
    memory_.commits_swept_ms = now_ms;
    std::erase_if(commits,
                  [&](const auto& one) { return now_ms - one.second.at_ms > commit_memory_ms; });
  }
  if (commits.size() >= most_kept) return;
  commits[{std::string(id_), message.transactional}] = {
      now_ms, std::string(message.member.substr(0, most_client_bytes))};
}

std::string Steerer::unfenced_commits() const {
  for (const bool is_transactional : {true, false}) {
    // A group with members refuses the plain kind.
    if (!is_transactional && draft_ != nullptr && draft_->member_count() != 0) break;
    const auto found = memory_.memberless_commits.find({std::string(id_), is_transactional});
    if (found == memory_.memberless_commits.end() ||
        context_.monotonic_ms() - found->second.at_ms > commit_memory_ms) {
      continue;
    }
    return sdk::text(
        "a client at ", found->second.client, " has lately committed offsets ",
        is_transactional ? "in a transaction that names no member" : "without being a member");
  }
  return {};
}

protocol::Buffer Steerer::response(const SteerRequest& message, bool changed,
                                   bool takes_over) const {
  protocol::SteerGroupResponse out;
  out.changed = changed;
  out.takes_over = takes_over;
  const protocol::Buffer state = encode_message(next_, 0);
  out.state = state;
  const std::string unfenced = unfenced_commits();
  out.unfenced_commits = unfenced;
  const Awaited awaited(message, next_);
  std::vector<RemovedReader> removed;
  if (message.awaits != 0) removed = expulsions_.readers_of(id_, context_.monotonic_ms());
  const std::vector<SteeredMember> members =
      draft_ != nullptr && (is_steered(next_) || !removed.empty()) ? draft_->steered_members()
                                                                   : std::vector<SteeredMember>();
  for (const RemovedReader& one : removed) {
    // One that has joined again has noticed its removal.
    if (!awaited.has(one) || std::ranges::binary_search(members, one.id, {}, &SteeredMember::id))
      continue;
    out.removed.push_back({one.id, one.client_id, one.client_host, one.cause});
  }
  if (draft_ == nullptr || !is_steered(next_)) return encode_message(out, 0);
  const Drained drained = find_drained(next_, *draft_);
  const bool is_behind = draft_->is_assignable() && draft_->assignment_epoch() < draft_->epoch();
  out.assigning = awaited.has_lost_its_members(members);
  for (const SteeredMember& member : members) {
    const auto spared = drained.spared.find(member.id);
    const bool is_spared = spared != drained.spared.end();
    const bool is_drained =
        (drained.is_all || is_spared || drained.omitted.contains(member.id)) && awaited.has(member);
    const auto holds = std::ranges::count_if(draft_->held_by(member.id), [&](const auto& at) {
      return !member.has_left && (is_drained || awaited.has(at));
    });
    if (!is_drained && holds == 0) continue;
    out.assigning = out.assigning || (is_drained && is_behind && !drained.is_all);
    out.members.push_back({member.id, member.names.client_id, member.names.host,
                           static_cast<std::int32_t>(holds), is_drained,
                           is_drained && is_spared ? spared->second->front() : std::string_view()});
  }
  std::ranges::stable_partition(out.members, [](const auto& one) { return one.holds != 0; });
  if (out.members.size() > max_listed_members) out.members.resize(max_listed_members);
  return encode_message(out, 0);
}

}  // namespace muster::groups
