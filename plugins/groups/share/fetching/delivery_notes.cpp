// The bytes of delivery notes. They never leave the process, but are read as carefully as records.
#include "fetching/delivery_notes.hpp"

#include <muster/protocol/reader.hpp>
#include <muster/protocol/writer.hpp>

#include <type_traits>
#include <utility>

namespace muster::share {
namespace {

using protocol::Buffer;
using protocol::Bytes;
using protocol::Reader;
using protocol::Writer;

// A note's kind is the place of its change in the variant, behind this.
constexpr std::uint8_t first_kind = 32;
constexpr std::size_t kinds = std::variant_size_v<DeliveryChange>;

// The least that an element of a list takes.
constexpr std::size_t partition_size = 20;

// One list of fields serves both ways: an Out writes what an In reads.
class Out {
 public:
  explicit Out(Writer& to) : to_(to) {}
  void operator()(const std::string& value) { to_.write_string(value, true); }
  void operator()(bool value) { to_.write_bool(value); }
  void operator()(std::int16_t value) { to_.write_int16(value); }
  void operator()(std::int32_t value) { to_.write_int32(value); }
  void operator()(std::int64_t value) { to_.write_int64(value); }
  void operator()(std::uint64_t value) { to_.write_int64(static_cast<std::int64_t>(value)); }
  void operator()(Bytes value) { to_.write_bytes(value, true); }
  void operator()(protocol::Error value) { to_.write_int16(static_cast<std::int16_t>(value)); }
  void operator()(CallKind value) { to_.write_int8(static_cast<std::int8_t>(value)); }
  void operator()(const TopicPartition& value) {
    to_.write_uuid(value.topic_id);
    to_.write_int32(value.partition);
  }
  template <class Element>
  void operator()(const std::vector<Element>& values);

 private:
  Writer& to_;
};

class In {
 public:
  explicit In(Reader& from) : from_(from) {}
  void operator()(std::string& value) { value = from_.read_string(true); }
  void operator()(bool& value) { value = from_.read_bool(); }
  void operator()(std::int16_t& value) { value = from_.read_int16(); }
  void operator()(std::int32_t& value) { value = from_.read_int32(); }
  void operator()(std::int64_t& value) { value = from_.read_int64(); }
  void operator()(std::uint64_t& value) { value = static_cast<std::uint64_t>(from_.read_int64()); }
  void operator()(Bytes& value) { value = from_.read_bytes(true); }
  void operator()(protocol::Error& value) {
    value = static_cast<protocol::Error>(from_.read_int16());
  }
  void operator()(CallKind& value) {
    value = static_cast<CallKind>(from_.read_int8());
    if (value < CallKind::records || value > CallKind::log_start) from_.fail("unknown call kind");
  }
  void operator()(TopicPartition& value) {
    value.topic_id = from_.read_uuid();
    value.partition = from_.read_int32();
  }
  template <class Element>
  void operator()(std::vector<Element>& values);

 private:
  Reader& from_;
};

// Each list of fields, for a value that is written and one that is read.
template <class Visit, class Value>
void fields(Visit& visit, Value& of) {
  using Plain = std::remove_const_t<Value>;
  if constexpr (std::is_same_v<Plain, TopicPartition>) {
    visit(of);
  } else if constexpr (std::is_same_v<Plain, PartitionResult>) {
    visit(of.id), visit(of.error);
  } else if constexpr (std::is_same_v<Plain, PartitionRead>) {
    visit(of.id), visit(of.offset);
  } else if constexpr (std::is_same_v<Plain, SessionOpened>) {
    visit(of.member), visit(of.connection), visit(of.partitions);
  } else if constexpr (std::is_same_v<Plain, SessionMoved>) {
    visit(of.member), visit(of.epoch), visit(of.added), visit(of.forgotten);
  } else if constexpr (std::is_same_v<Plain, SessionNoted>) {
    visit(of.member), visit(of.answered.delivered), visit(of.answered.failed);
    visit(of.answered.named);
  } else if constexpr (std::is_same_v<Plain, SessionClosed>) {
    visit(of.member);
  } else if constexpr (std::is_same_v<Plain, ConnectionGone>) {
    visit(of.connection);
  } else if constexpr (std::is_same_v<Plain, FetchWaits>) {
    auto& fetch = of.fetch;
    visit(of.token), visit(fetch.member), visit(fetch.connection), visit(fetch.version);
    visit(fetch.session_epoch), visit(fetch.is_refused), visit(fetch.since_ms);
    auto& limits = fetch.limits;
    visit(limits.deadline_ms), visit(limits.min_bytes), visit(limits.max_bytes);
    visit(limits.max_records), visit(limits.batch_size), visit(limits.exact);
    visit(fetch.partitions), visit(fetch.failed), visit(fetch.acknowledged);
  } else if constexpr (std::is_same_v<Plain, FetchFailed>) {
    visit(of.token), visit(of.failed);
  } else if constexpr (std::is_same_v<Plain, CallMade>) {
    visit(of.token), visit(of.call.kind), visit(of.call.fetch), visit(of.call.reads);
    visit(of.call.since_ms);
  } else if constexpr (std::is_same_v<Plain, LeaderMade>) {
    visit(of.id), visit(of.start_offset), visit(of.topic);
  } else if constexpr (std::is_same_v<Plain, LeaderChanged>) {
    visit(of.id), visit(of.changes);
  } else if constexpr (std::is_same_v<Plain, LeaderMeasured>) {
    visit(of.id), visit(of.record_bytes);
  } else if constexpr (std::is_same_v<Plain, LeaderDropped>) {
    visit(of.id);
  } else {
    static_assert(std::is_same_v<Plain, FetchDone> || std::is_same_v<Plain, CallDone>);
    visit(of.token);
  }
}

template <class Element>
void Out::operator()(const std::vector<Element>& values) {
  to_.write_count(values.size(), true);
  for (const Element& one : values) fields(*this, one);
}

template <class Element>
void In::operator()(std::vector<Element>& values) {
  const std::int32_t count = from_.read_count(true, partition_size);
  for (std::int32_t i = 0; i < count && from_.ok(); ++i) fields(*this, values.emplace_back());
}

// The change of that place in the variant, read.
template <std::size_t At = 0>
DeliveryChange read_change(std::size_t kind, Reader& in) {
  if constexpr (At + 1 < kinds) {
    if (kind != At) return read_change<At + 1>(kind, in);
  }
  std::variant_alternative_t<At, DeliveryChange> change;
  In visit(in);
  fields(visit, change);
  return change;
}

}  // namespace

groups::NoteBytes to_bytes(std::string_view group, const DeliveryChange& change) {
  groups::NoteBytes bytes;
  {
    Writer key(bytes.key);
    key.write_int8(static_cast<std::int8_t>(first_kind + change.index()));
    key.write_string(group, true);
  }
  {
    Writer value(bytes.value.emplace());
    Out visit(value);
    std::visit([&](const auto& one) { fields(visit, one); }, change);
  }
  return bytes;
}

bool is_delivery_note(Bytes key) {
  return !key.empty() && key[0] >= first_kind && key[0] < first_kind + kinds;
}

std::optional<DeliveryNote> read_delivery_note(Bytes key, Bytes value) {
  if (!is_delivery_note(key)) return std::nullopt;
  Reader of_key(key.subspan(1));
  DeliveryNote note{of_key.read_string(true), {}};
  Reader in(value);
  note.change = read_change(key[0] - first_kind, in);
  const bool is_whole = of_key.ok() && of_key.remaining() == 0 && in.ok() && in.remaining() == 0;
  return is_whole ? std::optional(std::move(note)) : std::nullopt;
}

}  // namespace muster::share
