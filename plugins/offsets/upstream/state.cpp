// A placeholder's key is int16 0x3050 and the group id as a Kafka string. Its value is int16
// version 0, the member id as a Kafka string, the int32 generation and, since 0.4.0, the protocol
// name as a Kafka string, which earlier releases ignore. A side's key has the type 0x3051, and
// its value is an int16 version and a GroupSide.
#include "state.hpp"

#include <algorithm>
#include <concepts>
#include <type_traits>

#include "upstream_offsets.hpp"

namespace muster::upstream_offsets {

namespace {

using protocol::Buffer;

constexpr std::int16_t membership_version = 0;

enum class NoteType : std::int8_t {
  progress,
  topics,
  request,
  call,
  sweep,
  tick,
  overflow,
  lookup
};

// Each of these lists the fields of a note once, for writing and for reading.
template <class Value, class Of>
concept Is = std::same_as<std::remove_const_t<Value>, Of>;

void each_field(Is<Progress> auto& of, auto&& visit) {
  visit(of.phase, of.due_ms, of.refusal, of.rival, of.reserved_until_ms, of.reserved_since_ms,
        of.join_token, of.is_confirmed, of.rival_name, of.no_shares_until_ms);
}
void each_field(Is<Lookup> auto& of, auto&& visit) { visit(of.result, of.due_ms); }
void each_field(Is<OpenCall> auto& of, auto&& visit) {
  visit(of.purpose, of.group, of.request, of.member_id);
}
void each_field(Is<Pending> auto& of, auto&& visit) {
  visit(of.id, of.action, of.api_key, of.version, of.node, of.group, of.principal, of.client_host,
        of.needs_placeholder, of.may_change_topics, of.is_local, of.partitions, of.upstream_version,
        of.upstream_body, of.draft, of.topic_ids, of.original, of.client_id);
}

// Notes never leave the process, so their fields are copied as they lie in memory.
template <class Field>
void put_field(Buffer& out, const Field& field) {
  const auto append = [&](const void* data, std::size_t size) {
    const std::size_t at = out.size();
    out.resize(at + size);
    std::copy_n(static_cast<const std::uint8_t*>(data), size, out.data() + at);
  };
  if constexpr (std::is_scalar_v<Field>) {
    append(&field, sizeof field);
  } else {
    put_field(out, field.size());
    append(field.data(), field.size() * sizeof(typename Field::value_type));
  }
}

template <class Field>
void take_field(sdk::Bytes& in, Field& field) {
  const auto check = [&](std::size_t count, std::size_t size) {
    if (count > in.size() / size) throw sdk::Failure(MUSTER_CORRUPT, "a note is cut short");
  };
  const auto copy = [&](void* data, std::size_t size) {
    std::copy_n(in.data(), size, static_cast<std::uint8_t*>(data));
    in = in.subspan(size);
  };
  if constexpr (std::is_scalar_v<Field>) {
    check(1, sizeof field);
    copy(&field, sizeof field);
  } else {
    std::size_t count = 0;
    take_field(in, count);
    check(count, sizeof(typename Field::value_type));
    field.resize(count);
    copy(field.data(), count * sizeof(typename Field::value_type));
  }
}

template <class Value>
Value take(sdk::Bytes& in) {
  Value value{};
  take_field(in, value);
  return value;
}

void put_note(Buffer& out, const auto& value) {
  each_field(value, [&](const auto&... fields) { (put_field(out, fields), ...); });
}

template <class Value>
Value read_note(sdk::Bytes in) {
  Value value;
  each_field(value, [&](auto&... fields) { (take_field(in, fields), ...); });
  return value;
}

Buffer note_key(NoteType type, const auto& id) {
  Buffer key;
  put_field(key, type);
  put_field(key, id);
  return key;
}

void put_topics(Buffer& out, const Topics& topics) {
  for (const auto& [name, partitions] : topics) {
    put_field(out, name);
    put_field(out, partitions);
  }
}

Topics read_topics(sdk::Bytes in) {
  Topics topics;
  while (!in.empty()) {
    auto name = take<std::string>(in);
    topics.emplace(std::move(name), take<std::uint32_t>(in));
  }
  return topics;
}

Buffer group_key(std::int16_t type, std::string_view group) {
  Buffer key;
  {
    protocol::Writer writer{key};
    writer.write_int16(type);
    writer.write_string(group, false);
  }
  return key;
}

void emit_note(const Buffer& key, const auto* value, sdk::Decision& out) {
  if (value == nullptr) return out.erase_note(key);
  Buffer bytes;
  put_note(bytes, *value);
  out.note(key, bytes);
}

}  // namespace

std::size_t Pending::bytes() const {
  return sizeof(Pending) + group.size() + principal.size() + partitions.size() * 8 +
         upstream_body.size() + draft.size() + topic_ids.size() * 16 + original.size() +
         client_id.size();
}

StoredSide::StoredSide(Buffer record) : bytes(std::move(record)) {
  auto decoded = protocol::decode_value<protocol::GroupSide>(bytes);
  if (!decoded) throw sdk::Failure(MUSTER_CORRUPT, "cannot read the record of a group's side");
  value = *std::move(decoded);
}

void store_side(std::string_view group, const protocol::GroupSide* side, sdk::Decision& out) {
  const Buffer key = group_key(side_type, group);
  if (side == nullptr) return out.tombstone(key);
  out.record(key, protocol::encode_value(*side));
}

void store_membership(std::string_view group, const Membership* membership, sdk::Decision& out) {
  const Buffer key = group_key(placeholder_type, group);
  if (membership == nullptr) return out.tombstone(key);
  Buffer value;
  {
    protocol::Writer writer{value};
    writer.write_int16(membership_version);
    writer.write_string(membership->member_id, false);
    writer.write_int32(membership->generation);
    writer.write_string(membership->protocol_name, false);
  }
  out.record(key, value);
}

void note_progress(std::string_view group, const Progress& progress, sdk::Decision& out) {
  emit_note(note_key(NoteType::progress, group), &progress, out);
}

void note_topics(std::string_view group, const Topics& topics, sdk::Decision& out) {
  Buffer bytes;
  put_topics(bytes, topics);
  out.note(note_key(NoteType::topics, group), bytes);
}

void note_lookup(std::string_view group, const Lookup* lookup, sdk::Decision& out) {
  emit_note(note_key(NoteType::lookup, group), lookup, out);
}

void note_request(std::uint64_t id, const Pending* request, sdk::Decision& out) {
  emit_note(note_key(NoteType::request, id), request, out);
}

void note_call(std::uint64_t token, const OpenCall* call, sdk::Decision& out) {
  emit_note(note_key(NoteType::call, token), call, out);
}

void note_sweep(std::string_view group, bool wanted, sdk::Decision& out) {
  out.note(note_key(NoteType::sweep, group), wanted ? std::optional{sdk::Bytes{}} : std::nullopt);
}

void note_tick(sdk::Decision& out) { out.note(note_key(NoteType::tick, 0), sdk::Bytes{}); }

void note_overflow(sdk::Decision& out) { out.note(note_key(NoteType::overflow, 0), sdk::Bytes{}); }

// NOLINTNEXTLINE(bugprone-exception-escape): a host that has made a gauge can add to it
State::~State() {
  for (const auto& [id, group] : groups) count(group.placeholder, -1);
  for (const auto& [id, stored] : sides) count(stored.value, -1);
  metrics_.requests.add(-static_cast<double>(requests.size()));
}

void State::replay(const sdk::Replayed& replayed) {
  if (replayed.kind == sdk::Kind::record) return replay_record(replayed.key, replayed.value);
  sdk::Bytes key = replayed.key;
  switch (take<NoteType>(key)) {
    case NoteType::request: return replay_request(take<std::uint64_t>(key), replayed.value);
    case NoteType::call: return replay_call(take<std::uint64_t>(key), replayed.value);
    case NoteType::progress: {
      const auto group = take<std::string>(key);
      Placeholder placeholder = groups.at(group).placeholder.value();
      placeholder.progress = read_note<Progress>(replayed.value.value());
      placeholder.is_as_loaded = false;
      placeholder.is_tried |=
          placeholder.progress.phase == Phase::ready || placeholder.progress.refusal != 0;
      return set_placeholder(group, std::move(placeholder));
    }
    case NoteType::topics:
      groups.at(take<std::string>(key)).placeholder.value().topics =
          std::make_shared<const Topics>(read_topics(replayed.value.value_or(sdk::Bytes{})));
      return;
    case NoteType::lookup:
      if (replayed.value) {
        lookups[take<std::string>(key)] = read_note<Lookup>(*replayed.value);
      } else {
        lookups.erase(take<std::string>(key));
      }
      return;
    case NoteType::tick: ++ticks; return;
    case NoteType::overflow: return metrics_.overflows.add(1);
    case NoteType::sweep:
      if (replayed.value) {
        to_sweep.insert(take<std::string>(key));
      } else {
        to_sweep.erase(take<std::string>(key));
      }
      return;
  }
  throw sdk::Failure(MUSTER_CORRUPT, "unknown type of note");
}

const Placeholder* State::find_placeholder(std::string_view group) const {
  const auto found = groups.find(group);
  return found != groups.end() && found->second.placeholder ? &*found->second.placeholder : nullptr;
}

const protocol::GroupSide& State::side(std::string_view group) const {
  static const protocol::GroupSide blank;
  const auto found = sides.find(group);
  return found == sides.end() ? blank : found->second.value;
}

void State::replay_side(const std::string& group, std::optional<sdk::Bytes> value) {
  count(side(group), -1);
  sides.erase(group);
  if (value) sides.try_emplace(group, Buffer(value->begin(), value->end()));
  count(side(group), 1);
}

void State::count(const protocol::GroupSide& side, double by) const {
  const auto* const move = running_move(side);
  const bool moves = move != nullptr && !move->dry_run;
  const auto gauge = metrics_.sides.find(moves ? name_of(phase_of(*move)) : name_of(side_of(side)));
  if (gauge != metrics_.sides.end()) gauge->second.add(by);
}

void State::replay_record(sdk::Bytes key, std::optional<sdk::Bytes> value) {
  protocol::Reader key_reader{key};
  const std::int16_t type = key_reader.read_int16();
  const std::string group{key_reader.read_string(false)};
  if (type == side_type && key_reader.ok()) return replay_side(group, value);
  if (type != placeholder_type || !key_reader.ok()) {
    throw sdk::Failure(MUSTER_CORRUPT, "a placeholder record has an unreadable key");
  }
  if (!value) return set_placeholder(group, std::nullopt);
  Placeholder placeholder;
  if (const Placeholder* current = find_placeholder(group)) placeholder = *current;
  protocol::Reader in{*value};
  const std::int16_t version = in.read_int16();
  placeholder.membership.member_id = in.read_string(false);
  placeholder.membership.generation = in.read_int32();
  placeholder.membership.protocol_name = in.remaining() != 0 ? in.read_string(false) : "";
  if (version != membership_version || !in.ok()) {
    throw sdk::Failure(MUSTER_CORRUPT, sdk::text("cannot read the placeholder record of group '",
                                                 group, "', version ", version));
  }
  set_placeholder(group, std::move(placeholder));
}

void State::replay_request(std::uint64_t id, std::optional<sdk::Bytes> value) {
  if (const auto found = requests.find(id); found != requests.end()) {
    const Pending& old = found->second;
    if (old.is_queued()) {
      Group& group = groups.at(old.group);
      std::erase_if(group.queue, [&](const Queued& queued) { return queued.request == &old; });
      if (group.queue.empty() && !group.placeholder) groups.erase(old.group);
    }
    request_bytes -= old.bytes();
    const auto of_client = request_bytes_by_client.find(old.client_id);
    of_client->second -= old.bytes();
    if (of_client->second == 0) request_bytes_by_client.erase(of_client);
    metrics_.requests.add(-1);
    requests.erase(found);
  }
  if (!value) return;
  const Pending& added = requests[id] = read_note<Pending>(*value);
  if (added.is_queued()) groups[added.group].queue.push_back({&added});
  request_bytes += added.bytes();
  request_bytes_by_client[added.client_id] += added.bytes();
  metrics_.requests.add(1);
}

void State::replay_call(std::uint64_t token, std::optional<sdk::Bytes> value) {
  if (!value) {
    if (calls.at(token).purpose == Purpose::join) --joins;
    calls.erase(token);
    return;
  }
  const OpenCall& call = calls[token] = read_note<OpenCall>(*value);
  next_token = std::max(next_token, token + 1);
  if (call.purpose == Purpose::join) {
    ++joins;
    metrics_.joins.add(1);
  }
  if (call.purpose != Purpose::request || !requests.at(call.request).is_queued()) return;
  for (Queued& queued : groups.at(call.group).queue) {
    if (queued.request->id == call.request) queued.sent = true;
  }
}

void State::set_placeholder(const std::string& group, std::optional<Placeholder> placeholder) {
  Group& entry = groups[group];
  count(entry.placeholder, -1);
  entry.placeholder = std::move(placeholder);
  count(entry.placeholder, 1);
  if (entry.queue.empty() && !entry.placeholder) groups.erase(group);
}

void State::count(const std::optional<Placeholder>& placeholder, double by) const {
  if (!placeholder) return;
  const Progress& progress = placeholder->progress;
  if (progress.phase == Phase::ready) return metrics_.ready.add(by);
  if (progress.rival == Rival::empty_share) return metrics_.watching.add(by);
  (progress.refusal != 0 ? metrics_.blocked : metrics_.waiting).add(by);
}

Buffer State::digest(sdk::Digest part) const {
  Buffer out;
  for (const auto& [id, group] : groups) {
    if (!group.placeholder) continue;
    put_field(out, id);
    if (part == sdk::Digest::noted) {
      put_note(out, group.placeholder->progress);
      put_topics(out, *group.placeholder->topics);
    } else {
      put_field(out, group.placeholder->membership.member_id);
      put_field(out, group.placeholder->membership.generation);
    }
  }
  if (part == sdk::Digest::durable) {
    for (const auto& [id, stored] : sides) {
      put_field(out, id);
      put_field(out, stored.bytes);
    }
    return out;
  }
  for (const auto& [id, lookup] : lookups) put_note(out, lookup);
  for (const auto& [id, request] : requests) put_field(out, id);
  for (const auto& [token, call] : calls) put_note(out, call);
  for (const std::string& group : to_sweep) put_field(out, group);
  return out;
}

}  // namespace muster::upstream_offsets
