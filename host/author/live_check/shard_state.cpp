#include "author/live_check/shard_state.hpp"

#include "author/store_check/child.hpp"
#include "observe/valid_text.hpp"
#include "runtime/group_reading.hpp"

#include <muster/protocol/reader.hpp>

#include <algorithm>

namespace muster::host::live_check {
namespace {

using store_check::fail;

muster_bytes bytes_of(const std::string& text) {
  return {reinterpret_cast<const std::uint8_t*>(text.data()), text.size()};
}

std::string durable_digest(const ProtocolShard& by) {
  BytesCollector out;
  if (offers(by.protocol.table, &muster_group_protocol_v1::digest) &&
      by.protocol.table->digest(by.object, MUSTER_DIGEST_DURABLE, out.sink()) != MUSTER_OK) {
    fail("digest failed");
  }
  return out.text();
}

std::string first_difference(const std::string& live, const std::string& replayed) {
  constexpr std::size_t context = 30;
  const auto at =
      static_cast<std::size_t>(std::ranges::mismatch(live, replayed).in1 - live.begin());
  const auto around = [&](const std::string& text) {
    return "'" + printable(text.substr(at - std::min(at, context), 2 * context)) + "'";
  };
  return "at byte " + std::to_string(at) + " it was " + around(live) + " and is " +
         around(replayed);
}

// A store that has nothing but the records of the ShardState that is its object.
muster_store_v1 recorded_store() {
  muster_store_v1 table{};
  table.struct_size = sizeof table;
  table.load = [](void* self, muster_str, std::uint32_t, std::uint64_t,
                  const muster_record_sink* out, const muster_error_sink*) -> muster_code {
    for (const auto& [sequence, key, value, is_own] :
         static_cast<const ShardState*>(self)->records) {
      out->record(out->self, sequence, bytes_of(key), bytes_of(value));
    }
    return MUSTER_OK;
  };
  return table;
}

}  // namespace

// The scratch host's store commits at once and lets a live shard be read.
ShardState ShardState::of(Life& life, std::uint32_t index, std::string after) {
  ShardState state{std::move(after), durable_digest(*life.protocols[index]), {}, {}};
  for (const auto& [id, owner] : life.directory.unsorted()) {
    if (owner != static_cast<int>(index)) continue;
    const GroupReading reading = read_group_of(life, id, false).value();
    state.groups[id] = reading.state.empty() ? "" : reading.type;
  }
  const muster_record_sink sink{
      sizeof sink, &state,
      [](void* self, std::uint64_t sequence, muster_bytes key, muster_bytes value) {
        static_cast<ShardState*>(self)->records.push_back(
            {sequence, {key.data, key.data + key.size}, {value.data, value.data + value.size}});
      }};
  ErrorText error;
  const SpaceContext& space = life.space;
  if (space.store->load(space.store_self, to_abi(std::string_view(space.name)), life.shard,
                        life.epoch, &sink, error.sink()) != MUSTER_OK) {
    fail("the check cannot read the store: " + error.text());
  }
  for (Record& record : state.records) {
    record.is_own = life.owner_of(bytes_of(record.key)) == static_cast<int>(index);
  }
  return state;
}

std::vector<std::string> ShardState::texts() const {
  std::vector<std::string> all{after, digest, std::to_string(groups.size())};
  for (const auto& [id, type] : groups) all.insert(all.end(), {id, type});
  for (const auto& [sequence, key, value, is_own] : records) {
    all.insert(all.end(), {std::to_string(sequence), key, value, is_own ? "own" : ""});
  }
  return all;
}

ShardState ShardState::from_texts(const std::vector<std::string>& texts) {
  std::size_t at = 0;
  const auto next = [&] { return texts.at(at++); };
  ShardState state{next(), next(), {}, {}};
  for (std::size_t left = std::stoul(next()); left != 0; --left)
    state.groups.insert({next(), next()});
  while (at < texts.size()) {
    state.records.push_back({std::stoull(next()), next(), next(), !next().empty()});
  }
  return state;
}

void ShardState::verify_replay(SpaceContext space, std::uint32_t index) const {
  const std::string when = "in a restart after " + after + ", ";
  const muster_store_v1 store = recorded_store();
  space.store = &store;
  space.store_self = const_cast<ShardState*>(this);
  Life life(space, 0, 1, 1);
  if (const LoadResult result = life.load(); result.code != MUSTER_OK) fail(when + result.why);
  const ShardState loaded = of(life, index, {});

  // What on_loaded does may complete the state, or may change it by new records.
  ProtocolShard& by = *life.protocols[index];
  if (offers(by.protocol.table, &muster_group_protocol_v1::on_loaded)) {
    if (!life.ask(by, &muster_group_protocol_v1::on_loaded, "on_loaded")) {
      fail(when + "on_loaded failed");
    }
    if (const auto replayed = life.replay_decision(); !replayed) fail(when + replayed.error());
  }
  if (loaded.digest != digest && durable_digest(by) != digest) {
    fail(when + "the durable digest differs: " + first_difference(digest, loaded.digest));
  }
  for (const auto& [id, type] : loaded.groups) {
    if (!groups.contains(id)) fail(when + "the group '" + id + "' appears, which did not exist");
    if (groups.at(id) != type) fail(when + "the group '" + id + "' is listed differently");
  }
  // A group that exists only in notes is meant to end with its shard.
  for (const Record& record : records) {
    protocol::Reader key(from_abi(bytes_of(record.key)));
    key.read_int16();
    const std::string id(key.read_string(false));
    if (record.is_own && groups.contains(id) && !loaded.groups.contains(id)) {
      fail(when + "the group '" + id + "' is gone, although it has records");
    }
  }
}

}  // namespace muster::host::live_check
