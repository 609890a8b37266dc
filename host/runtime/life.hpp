// One life of a shard: from a load to the next failure or loss. What a plugin sees of its shard
// hangs on it.
//
// Threads: built by a worker during the load, then only touched in the shard's turn.
#pragma once

#include <expected>
#include <forward_list>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <vector>

#include "runtime/assignors/assignor_memory.hpp"
#include "runtime/decision.hpp"
#include "runtime/group_directory.hpp"
#include "runtime/guarded.hpp"
#include "runtime/history/lag_watch.hpp"
#include "runtime/history/recorder.hpp"
#include "runtime/metadata.hpp"
#include "runtime/session_calls.hpp"
#include "runtime/space.hpp"

namespace muster::host {

class Life;

// How a load went; `why` says it where it did not go well.
struct LoadResult {
  muster_code code = MUSTER_OK;
  std::string why;
};

// One protocol in one shard: its object and the tables it was given.
struct ProtocolShard {
  ProtocolShard(Life& life, std::uint32_t index, const Protocol& protocol);
  ~ProtocolShard();
  ProtocolShard(const ProtocolShard&) = delete;
  ProtocolShard& operator=(const ProtocolShard&) = delete;
  void misbehaved(std::string_view callback, std::string_view why) const;

  Life& life;
  const std::uint32_t index;
  const Protocol& protocol;
  DecisionPort port;
  muster_shard context{};  // what the protocol may ask about its shard in its turn
  void* object = nullptr;
  std::optional<muster_assignor_outcome> assignor_outcome;  // during on_task
};

// A group id whose owner a batch changed.
struct OwnerChange {
  std::string group;
  int before;
  int after;
};

class Life {
 public:
  Life(const SpaceContext& space, std::uint32_t shard, std::uint64_t number, std::uint64_t epoch);
  Life(const Life&) = delete;
  Life& operator=(const Life&) = delete;

  // [worker] Opens the protocols' objects and replays what the store has.
  [[nodiscard]] LoadResult load();

  // Starts a new decision and lets the callback fill it. Reports a failure and returns false.
  template <class Callback, class... Arguments>
  bool ask(ProtocolShard& by, Callback callback, const char* name, Arguments... arguments) {
    begin_event();
    decision.clear();
    decision.max_record_bytes = space.store->max_batch_bytes;
    owner_changes_.clear();
    recorder.clear();
    sessions.clear();
    return ask_more(by, callback, name, arguments...);
  }
  // Replays `decision`. After an error, the state is damaged and the shard cannot go on.
  [[nodiscard]] std::expected<void, std::string> replay_decision();
  // The protocol that a record key belongs to; GroupDirectory::nobody if no loaded one claims it.
  int owner_of(muster_bytes key) const;

  void begin_event() {
    now_known_ = false;
    found_assignors.clear();
  }
  std::int64_t now_ms();
  // Whether a live record has large_state_bytes or more.
  [[nodiscard]] bool has_large_records() const { return !large_records_.empty(); }

  const SpaceContext& space;
  const std::uint32_t shard;
  const std::uint64_t number;
  const std::uint64_t epoch;
  std::uint64_t next_sequence = 1;
  std::uint64_t unknown_records = 0;
  std::set<std::int16_t> unknown_types;
  std::int64_t restored_ms = -1;  // 0 if the time of the restore is unknown
  bool has_relay_mark = false;    // as of the load
  SnapshotPtr snapshot;
  Decision decision;
  bool deciding = false;  // find_group hands out the owner's decision only then
  std::forward_list<AssignorInfo> found_assignors;  // what find_assignor returned in this event
  GroupDirectory directory;
  History history;
  HistoryRecorder recorder;  // what the current decision adds to the history
  LagWatch lag_watch;
  GroupMemories memories;
  SessionCalls sessions{space};
  // As muster_shard::timer_remaining_ms. It is empty during the load, when there are no timers.
  std::function<std::int64_t(std::uint32_t plugin, std::string_view key)> timer_remaining_ms;
  std::vector<std::unique_ptr<ProtocolShard>> protocols;

 private:
  template <class Callback, class... Arguments>
  bool ask_more(ProtocolShard& by, Callback callback, const char* name, Arguments... arguments) {
    const HistoryRecorder::Scope recording(recorder);
    const SessionCalls::Scope asking(sessions);
    ErrorText error;
    deciding = true;
    const muster_code code = guarded(site(by.protocol.name, name), error.sink(), [&] {
      return (by.protocol.table->*callback)(by.object, arguments..., by.port.table(), error.sink());
    });
    deciding = false;
    decision.max_record_bytes = 0;  // on_owner adds records after the size check
    if (code != MUSTER_OK) by.misbehaved(name, error.text());
    return code == MUSTER_OK;
  }
  [[nodiscard]] std::string open_protocols();
  // Applies one record or note. Empty: fine; else why the shard cannot go on.
  [[nodiscard]] std::string replay(std::uint64_t sequence, int plugin, bool note,
                                   const muster_record& record);
  [[nodiscard]] bool hand_over();
  void keep_unknown(const muster_record& record);
  void own_unknown();
  void track_size(const muster_record& record);
  muster_code own(std::string_view group);
  void disown(std::string_view group);
  void note_owner(std::string_view group, int before, int after);

  std::int64_t now_ms_ = 0;
  bool now_known_ = false;
  int replaying_ = GroupDirectory::nobody;
  std::set<std::string, std::less<>> unknown_ids_;
  std::set<std::string, std::less<>> large_records_;  // their keys
  std::vector<OwnerChange> owner_changes_;
  std::string conflict_;
  muster_directory directory_table_{};
};

}  // namespace muster::host
