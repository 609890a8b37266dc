// Copies a group's configs from the upstream before the group gets its first member. [shard]
//
// A group without members may have run on the upstream until now, so its next join is held while
// the configs are read. If that fails, a group that Muster has runs on, and any other waits. One
// DescribeConfigs is in flight for each shard, and names all the groups that wait for it.
// See docs/decisions/copied-configs.md.
//
// Only the copies are stored. A read is forgotten with its shard, and the next join repeats it.
#pragma once

#include "dispatch/configs_group.hpp"
#include "dispatch/own_protocol.hpp"

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace muster::host {

class ArrivingGroups {
 public:
  static constexpr std::int16_t describe_version = 4;

  // The arguments must outlive it.
  ArrivingGroups(const OwnProtocol& own, const muster_shard& shard, const ConfigsByGroup& groups)
      : own_(own), shard_(shard), groups_(groups) {}

  // Whether the group may take a member now. Otherwise a reply follows, or `hindrance` says why
  // not.
  [[nodiscard]] bool admits(std::string_view group, const muster_decision& out);
  // For a move to Muster: what an operator must put right first, which is usually empty. Returns
  // nothing while the configs are being read.
  [[nodiscard]] std::optional<std::string> try_out(std::string_view group,
                                                   const muster_decision& out);
  // A sentence that says why the group's members wait, or an empty string.
  [[nodiscard]] std::string hindrance(std::string_view group) const;

  void on_loaded(const muster_decision& out) const;
  void on_reply(const muster_reply& reply, const muster_decision& out);
  void on_timer(std::string_view key, const muster_decision& out);

 private:
  struct Read {
    enum class Phase : std::uint8_t {
      stale,    // The next join reads again. Until then, the failure is kept for operators.
      pending,  // It is in `wanted_` or `asked_`.
      fresh,    // The result serves the joins that have waited for it.
    };

    Phase phase = Phase::stale;
    std::string failure;  // of the last read
    bool is_transient = false;
  };

  // Returns the read if it is fresh, and otherwise sees to one.
  const Read* fresh_read(std::string_view group, const muster_decision& out);
  void send(const muster_decision& out);
  void finish(const std::string& group, Read result, const muster_decision& out);
  // Returns false, and writes nothing, if the record exceeds `room`, which it otherwise reduces.
  bool store(const std::string& group, Overrides upstream, std::uint64_t& room,
             const muster_decision& out) const;
  void sweep(const muster_decision& out) const;
  [[nodiscard]] std::string unusable_copy(std::string_view group) const;
  [[nodiscard]] std::uint64_t batch_room() const;
  void log(std::int32_t level, std::string_view group, std::string_view text) const;

  const OwnProtocol& own_;
  const muster_shard& shard_;
  const ConfigsByGroup& groups_;
  std::map<std::string, Read, std::less<>> reads_;
  std::deque<std::string> wanted_;
  std::vector<std::string> asked_;  // by the call in flight
  std::int64_t asked_ms_ = 0;
  std::uint64_t last_token_ = 0;
};

}  // namespace muster::host
