#include "departures.hpp"

#include <muster/protocol/reader.hpp>
#include <muster/protocol/writer.hpp>

namespace muster::classic {
namespace {

protocol::Buffer departure_key(std::string_view group, std::string_view member) {
  protocol::Buffer key;
  protocol::Writer out(key);
  out.write_int16(departure_type);
  out.write_string(group, false);
  out.write_string(member, false);
  out.flush();
  return key;
}

}  // namespace

bool Departures::replay(const sdk::Replayed& replayed) {
  protocol::Reader in(replayed.key);
  if (in.read_int16() != departure_type) return false;
  const std::string group(in.read_string(false));
  const std::string member(in.read_string(false));
  if (!in.ok()) throw sdk::Failure(MUSTER_CORRUPT, "malformed key of a member's departure");
  Members& members = groups_[group];
  if (replayed.value) {
    members.insert(member);
  } else {
    members.erase(member);
  }
  if (members.empty()) groups_.erase(group);
  return true;
}

const Departures::Members& Departures::of(std::string_view group) const {
  static const Members nobody;
  const auto found = groups_.find(group);
  return found == groups_.end() ? nobody : found->second;
}

void Departures::add(std::string_view group, std::string_view member,
                     sdk::Decision& decision) const {
  if (!of(group).contains(member))
    decision.record(departure_key(group, member), protocol::Buffer{0, 0});
}

void Departures::clear(std::string_view group, sdk::Decision& decision) const {
  for (const std::string& member : of(group)) decision.tombstone(departure_key(group, member));
}

void mirror(sdk::Bytes key, std::optional<sdk::Bytes> value, sdk::MirrorSink& out) {
  protocol::Reader in(key);
  if (in.read_int16() != departure_type)
    out.record("__consumer_offsets", in.read_string(false), key, value);
}

}  // namespace muster::classic
