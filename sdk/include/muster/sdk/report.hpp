// Writes the fields of a facet's report that the admin API and the console understand for every
// group type, within the limits that they expect. [shard]
#pragma once

#include <algorithm>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include <muster/sdk/json.hpp>
#include <muster/sdk/request.hpp>

namespace muster::sdk {

// A member that keeps a rebalance from ending.
struct Blocker {
  enum class Reason : std::uint8_t { revoking, not_heard, not_joined, not_synced, warming_up };

  // A partition of a topic, or a task of a sub-topology.
  struct Held {
    std::string_view name;
    std::int32_t partition = 0;

    friend auto operator<=>(const Held&, const Held&) = default;
  };

  std::string_view member{};
  std::string_view client_id{};
  Reason reason = Reason::not_heard;
  std::vector<Held> holds{};  // in any order
  std::span<const std::string_view> waiting{};
  // Wall times: when the group stops waiting for the member to act, and when its session ends
  // unless it sends a heartbeat. The second is the fallback for the first.
  std::optional<std::int64_t> deadline_ms{};
  std::optional<std::int64_t> session_deadline_ms{};
};

class Report {
 public:
  static constexpr std::size_t max_blockers = 100;
  static constexpr std::size_t max_holds = 100;
  static constexpr std::size_t max_waiting = 20;

  Report(std::size_t member_count, std::int64_t epoch, std::int64_t assignment_epoch) {
    json_.begin_object().field("member_count", member_count).field("epoch", epoch);
    json_.field("assignment_epoch", assignment_epoch);
  }

  // The open object, for the protocol's own fields.
  JsonWriter& json() { return json_; }

  // Calls `Blocker describe(std::size_t index)` only for the blockers that are listed.
  template <class Describe>
  void blockers(std::size_t count, const Describe& describe) {
    json_.field("blocker_count", count).key("blockers").begin_array();
    for (std::size_t i = 0; i < std::min(count, max_blockers); ++i) add(describe(i));
    json_.end_array();
  }

  // Must be the last call.
  void write(BytesSink& out) { out.write(json_.end_object().text()); }

 private:
  void add(Blocker blocker) {
    constexpr std::string_view reasons[] = {"revoking", "not-heard", "not-joined", "not-synced",
                                            "warming-up"};
    json_.begin_object().field("member", blocker.member).field("client_id", blocker.client_id);
    json_.field("reason", reasons[static_cast<std::size_t>(blocker.reason)]);
    if (!blocker.holds.empty()) add_holds(blocker.holds);
    if (const std::size_t count = blocker.waiting.size(); count != 0) {
      json_.field("waiting_count", count).key("waiting").begin_array();
      for (const auto id : blocker.waiting.first(std::min(count, max_waiting))) json_.value(id);
      json_.end_array();
    }
    const auto& session_ms = blocker.session_deadline_ms;
    if (const auto ms = blocker.deadline_ms ? blocker.deadline_ms : session_ms) {
      json_.field("deadline_ms", *ms);
    }
    if (session_ms) json_.field("session_deadline_ms", *session_ms);
    json_.end_object();
  }

  void add_holds(std::vector<Blocker::Held>& holds) {
    const std::size_t listed = std::min(holds.size(), max_holds);
    std::partial_sort(holds.begin(), holds.begin() + static_cast<std::ptrdiff_t>(listed),
                      holds.end());
    json_.field("hold_count", holds.size()).key("holds").begin_object();
    for (std::size_t at = 0; at < listed;) {
      const std::string_view name = holds[at].name;
      json_.key(name).begin_array();
      for (; at < listed && holds[at].name == name; ++at) json_.value(holds[at].partition);
      json_.end_array();
    }
    json_.end_object();
  }

  JsonWriter json_;
};

}  // namespace muster::sdk
