#include "runtime/life.hpp"

#include <algorithm>
#include <charconv>
#include <cstring>

#include "runtime/assignors/assignor_set.hpp"
#include "runtime/import_mark.hpp"

namespace muster::host {
namespace {

ProtocolShard& from(void* self) { return *static_cast<ProtocolShard*>(self); }

muster_group_owner owner_of(Life& life, int index) {
  muster_group_owner owner{};
  owner.struct_size = sizeof owner;
  if (index < 0) {
    owner.name = to_abi(std::string_view("unknown"));
    return owner;
  }
  ProtocolShard& owning = *life.protocols[static_cast<std::size_t>(index)];
  owner.name = to_abi(std::string_view(owning.protocol.name));
  const muster_group_protocol_v1* const table = owning.protocol.table;
  if (offers(table, &muster_group_protocol_v1::facet)) owner.facet = table->facet;
  owner.shard = owning.object;
  owner.decision = life.deciding ? owning.port.table() : nullptr;
  return owner;
}

const muster_assignor_info* find_assignor(void* self, muster_str kind, muster_str group) {
  Life& life = from(self).life;
  const AssignorKind wanted(from_abi(kind));
  const std::string name = wanted.name == "*" && life.space.default_assignor
                               ? life.space.default_assignor(wanted.interface_id)
                               : std::string(wanted.name);
  const auto assignor = life.space.assignors->find(wanted.interface_id, name);
  if (!assignor) return nullptr;
  const auto options = options_for(*assignor, from_abi(group));
  return life.found_assignors.emplace_front(*assignor, options.get()).table();
}

}  // namespace

ProtocolShard::ProtocolShard(Life& its_life, std::uint32_t its_index, const Protocol& its_protocol)
    : life(its_life), index(its_index), protocol(its_protocol), port(its_life.decision, its_index) {
  context.struct_size = sizeof context;
  context.self = this;
  context.shard = its_life.shard;
  context.shard_count = its_life.space.shard_count;
  context.now_ms = [](void* self) { return from(self).life.now_ms(); };
  context.metadata = [](void* self) { return from(self).life.snapshot->view(); };
  context.find_group = [](void* self, muster_str group, muster_group_owner* out) -> muster_code {
    Life& its = from(self).life;
    const int found = its.directory.find(from_abi(group));
    if (found == GroupDirectory::nobody) return MUSTER_UNAVAILABLE;
    // An older plugin's struct is shorter.
    muster_group_owner owner = owner_of(its, found);
    owner.struct_size = std::min(out->struct_size, owner.struct_size);
    std::memcpy(out, &owner, owner.struct_size);
    return MUSTER_OK;
  };
  context.each_group = [](void* self, void* arg,
                          void (*visit)(void*, muster_str, const muster_group_owner*)) {
    Life& its = from(self).life;
    for (const auto& [group, found] : its.directory.sorted()) {
      const muster_group_owner owner = owner_of(its, found);
      visit(arg, to_abi(group), &owner);
    }
  };
  context.find_assignor = find_assignor;
  context.assignor_outcome = [](void* self) {
    const auto& outcome = from(self).assignor_outcome;
    return outcome ? &*outcome : nullptr;
  };
  context.reserve_reassignment = [](void* self) {
    const SpaceContext& space = from(self).life.space;
    return space.assignors->reserve_reassignment(space.clock->monotonic_ms());
  };
  context.batch_limit = [](void* self) { return batch_limit(from(self).life.space).bytes; };
  context.timer_remaining_ms = [](void* self, muster_str key) -> std::int64_t {
    const auto& remaining_ms = from(self).life.timer_remaining_ms;
    return remaining_ms ? remaining_ms(from(self).index, from_abi(key)) : -1;
  };
}

ProtocolShard::~ProtocolShard() {
  if (object == nullptr) return;
  guarded(site(protocol.name, "shard_close"), nullptr, [this] {
    protocol.table->shard_close(object);
    return muster_code{MUSTER_OK};
  });
}

void ProtocolShard::misbehaved(std::string_view callback, std::string_view why) const {
  life.space.observer->misbehaved(protocol.name, callback, why);
}

Life::Life(const SpaceContext& its_space, std::uint32_t its_shard, std::uint64_t its_number,
           std::uint64_t its_epoch)
    : space(its_space),
      shard(its_shard),
      number(its_number),
      epoch(its_epoch),
      snapshot(its_space.metadata->current()),
      history(its_space.clock->wall_ms(), history_bytes_per_space / its_space.shard_count) {
  directory_table_.struct_size = sizeof directory_table_;
  directory_table_.self = this;
  directory_table_.own = [](void* self, muster_str group) {
    return static_cast<Life*>(self)->own(from_abi(group));
  };
  directory_table_.disown = [](void* self, muster_str group) {
    static_cast<Life*>(self)->disown(from_abi(group));
  };
}

std::int64_t Life::now_ms() {
  if (!now_known_) {
    now_ms_ = space.clock->wall_ms();
    now_known_ = true;
  }
  return now_ms_;
}

int Life::owner_of(muster_bytes key) const {
  if (key.size < 2) return GroupDirectory::nobody;
  return space.protocols->owner_of_type(static_cast<std::int16_t>(key.data[0] << 8 | key.data[1]));
}

std::string Life::replay(std::uint64_t sequence, int plugin, bool note,
                         const muster_record& record) {
  ProtocolShard& target = *protocols[static_cast<std::size_t>(plugin)];
  if (!note) track_size(record);
  replaying_ = plugin;
  const muster_code code = guarded(site(target.protocol.name, "replay"), nullptr, [&] {
    return target.protocol.table->replay(target.object, sequence,
                                         note ? MUSTER_REPLAY_NOTE : MUSTER_REPLAY_RECORD,
                                         record.key, record.value, &directory_table_);
  });
  replaying_ = GroupDirectory::nobody;
  if (!conflict_.empty()) return std::exchange(conflict_, {});
  if (code == MUSTER_OK) return {};
  return "'" + target.protocol.name + "' could not replay " + (note ? "a note" : "a record") +
         " (code " + std::to_string(code) + ")";
}

std::expected<void, std::string> Life::replay_decision() {
  std::uint64_t sequence = next_sequence;
  for (std::size_t done = 0; done < decision.entries.size();) {
    const Decision::Entry& entry = decision.entries[done];
    const muster_record record = decision.record(entry);
    const int owner = entry.note ? static_cast<int>(entry.plugin) : owner_of(record.key);
    if (owner < 0) return std::unexpected("a record has a type that no loaded protocol claims");
    std::string wrong = replay(entry.note ? sequence - 1 : sequence++, owner, entry.note, record);
    if (!wrong.empty()) return std::unexpected(std::move(wrong));
    if (++done == decision.entries.size() && !hand_over()) {
      return std::unexpected("a group could not be transferred to another protocol");
    }
  }
  return {};
}

// Tells both protocols of a group that changed hands in this batch; what they decide joins it.
bool Life::hand_over() {
  constexpr auto on_owner = &muster_group_protocol_v1::on_owner;
  for (const OwnerChange& change : std::exchange(owner_changes_, {})) {
    memories.forget(change.group);
    if (change.after < 0) {
      history.forget(change.group);
      lag_watch.forget(change.group);
      if (space.assignors != nullptr) space.assignors->forget_suspects(change.group);
    }
    if (change.before < 0 || change.after < 0 || change.before == change.after) continue;
    for (const int mine : {0, 1}) {
      auto& by = *protocols[static_cast<std::size_t>(mine != 0 ? change.after : change.before)];
      if (!offers(by.protocol.table, on_owner)) continue;
      if (!ask_more(by, on_owner, "on_owner", to_abi(change.group), mine)) return false;
    }
  }
  return true;
}

void Life::track_size(const muster_record& record) {
  const std::string_view key(reinterpret_cast<const char*>(record.key.data), record.key.size);
  if (record.value.size >= large_state_bytes) {
    large_records_.emplace(key);
  } else if (const auto found = large_records_.find(key); found != large_records_.end()) {
    large_records_.erase(found);
  }
}

muster_code Life::own(std::string_view group) {
  if (replaying_ < 0) return MUSTER_INVALID_ARGUMENT;
  const int before = directory.find(group);
  if (before == replaying_) return MUSTER_OK;
  if (!directory.own(group, replaying_)) {
    const auto name = [this](int owner) {
      return owner < 0 ? std::string("unknown")
                       : protocols[static_cast<std::size_t>(owner)]->protocol.name;
    };
    conflict_ = "group '" + std::string(group) + "' is owned by '" + name(before) + "' and by '" +
                name(replaying_) + "'";
    return MUSTER_INVALID_ARGUMENT;
  }
  note_owner(group, GroupDirectory::nobody, replaying_);
  return MUSTER_OK;
}

void Life::disown(std::string_view group) {
  if (replaying_ < 0 || directory.find(group) != replaying_) return;
  directory.disown(group, replaying_);
  note_owner(group, replaying_, GroupDirectory::nobody);
}

void Life::note_owner(std::string_view group, int before, int after) {
  const auto found = std::ranges::find(owner_changes_, group, &OwnerChange::group);
  if (found == owner_changes_.end())
    return owner_changes_.push_back({std::string(group), before, after});
  found->after = after;
}

// A key of any type starts with its type, then its shard key as a Kafka string: enough to keep
// others off the id.
void Life::keep_unknown(const muster_record& record) {
  ++unknown_records;
  if (record.key.size < 4) return;
  unknown_types.insert(static_cast<std::int16_t>(record.key.data[0] << 8 | record.key.data[1]));
  const std::size_t size = static_cast<std::size_t>(record.key.data[2] << 8 | record.key.data[3]);
  if (record.key.size - 4 < size) return;
  unknown_ids_.emplace(reinterpret_cast<const char*>(record.key.data) + 4, size);
}

// After the load, so that it is the same in whatever order the records lie: an id that a loaded
// protocol owns is that one's, whoever else left records for it.
void Life::own_unknown() {
  for (const std::string& id : std::exchange(unknown_ids_, {})) {
    directory.own(id, GroupDirectory::unknown);
  }
}

std::string Life::open_protocols() {
  for (std::uint32_t i = 0; i < space.protocols->size(); ++i) {
    auto& opened =
        protocols.emplace_back(std::make_unique<ProtocolShard>(*this, i, space.protocols->at(i)));
    ErrorText error;
    const Protocol& protocol = opened->protocol;
    const muster_code code = guarded(site(protocol.name, "shard_open"), error.sink(), [&] {
      opened->object = protocol.table->shard_open(protocol.self, &opened->context, error.sink());
      return opened->object == nullptr ? MUSTER_INTERNAL : MUSTER_OK;
    });
    if (code != MUSTER_OK) {
      return "'" + protocol.name + "' could not open the shard: " + error.text();
    }
  }
  return {};
}

LoadResult Life::load() {
  if (auto why = open_protocols(); !why.empty()) return {MUSTER_INTERNAL, std::move(why)};
  struct Replay {
    Life& life;
    std::string wrong;

    static void record(void* self, std::uint64_t sequence, muster_bytes key, muster_bytes value) {
      auto& [life, wrong] = *static_cast<Replay*>(self);
      if (!wrong.empty()) return;
      life.next_sequence = sequence + 1;
      const muster_record record{key, value};
      const int owner = life.owner_of(key);
      if (is_mark(key, import_mark_key)) {
        wrong = unfinished_import;
      } else if (is_mark(key, restored_mark_key)) {
        const auto* const digits = reinterpret_cast<const char*>(value.data);
        life.restored_ms = 0;
        std::from_chars(digits, digits + value.size, life.restored_ms);
      } else if (is_mark(key, relay_mark_key)) {
        life.has_relay_mark = true;
      } else if (History::claims(from_abi(key))) {
        life.history.restore(from_abi(key), from_abi(value));
      } else if (owner < 0) {
        life.keep_unknown(record);
      } else {
        wrong = life.replay(sequence, owner, false, record);
        life.owner_changes_.clear();  // a load reports none, and the list is searched linearly
      }
    }
  } replay{*this, {}};
  const muster_record_sink sink{sizeof sink, &replay, &Replay::record};
  ErrorText error;
  const muster_code code = guarded(blocking_site(space.store_name, "load"), error.sink(), [&] {
    return space.store->load(space.store_self, to_abi(std::string_view(space.name)), shard, epoch,
                             &sink, error.sink());
  });
  if (code != MUSTER_OK) return {code, "the store could not load the shard: " + error.text()};
  if (!replay.wrong.empty()) return {MUSTER_CORRUPT, std::move(replay.wrong)};
  own_unknown();
  history.finish_restore(
      [&](std::string_view id) { return directory.find(id) != GroupDirectory::nobody; });
  return {};
}

}  // namespace muster::host
