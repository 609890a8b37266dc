#include "runtime/group_reading.hpp"

#include "runtime/life.hpp"

namespace muster::host {
namespace {

const muster_group_facet_v1* facet_of(const ProtocolShard& owner) {
  const muster_group_protocol_v1* table = owner.protocol.table;
  return offers(table, &muster_group_protocol_v1::facet) ? table->facet : nullptr;
}

// An owner that does not answer leaves the fields empty.
void read_listed(const ProtocolShard& owner, std::string_view group, GroupReading& out) {
  const muster_group_facet_v1* facet = facet_of(owner);
  if (facet == nullptr) return;
  const muster_listed_sink sink{
      sizeof sink, &out,
      [](void* self, muster_str type, muster_str protocol_type, muster_str state) {
        auto& reading = *static_cast<GroupReading*>(self);
        reading.type = from_abi(type);
        reading.protocol_type = from_abi(protocol_type);
        reading.state = from_abi(state);
      }};
  const muster_code code = guarded(site(owner.protocol.name, "describe_listed"), nullptr, [&] {
    return facet->describe_listed(owner.object, to_abi(group), &sink);
  });
  if (code == MUSTER_OK) return;
  for (std::string* field : {&out.type, &out.protocol_type, &out.state}) field->clear();
}

std::string read_report(const ProtocolShard& owner, std::string_view group) {
  const muster_group_facet_v1* facet = facet_of(owner);
  if (facet == nullptr || !offers(facet, &muster_group_facet_v1::report)) return {};
  BytesCollector report;
  const muster_code code = guarded(site(owner.protocol.name, "report"), nullptr, [&] {
    return facet->report(owner.object, to_abi(group), report.sink());
  });
  return code == MUSTER_OK ? report.text() : std::string();
}

}  // namespace

std::optional<GroupReading> read_group_of(Life& life, std::string_view id, bool with_report) {
  const int owner = life.directory.find(id);
  if (owner < 0) return std::nullopt;
  life.begin_event();
  const ProtocolShard& by = *life.protocols[static_cast<std::size_t>(owner)];
  GroupReading reading;
  reading.owner = by.protocol.name;
  read_listed(by, id, reading);
  if (with_report) reading.report = read_report(by, id);
  return reading;
}

std::vector<std::string_view> subscribed_topics_of(Life& life, std::string_view id) {
  const int owner = life.directory.find(id);
  if (owner < 0) return {};
  const ProtocolShard& by = *life.protocols[static_cast<std::size_t>(owner)];
  const muster_group_facet_v1* facet = facet_of(by);
  if (facet == nullptr) return {};
  std::vector<std::string_view> topics;
  for (const auto& topic : life.snapshot->topics().all()) {
    // A failure counts as a subscription.
    const muster_code result = guarded(site(by.protocol.name, "subscribes"), nullptr, [&] {
      return facet->subscribes(by.object, to_abi(id), to_abi(topic->name()));
    });
    if (result != 0) topics.push_back(topic->name());
  }
  return topics;
}

GroupCounts count_groups_of(Life& life) {
  GroupCounts counts;
  life.begin_event();
  for (const auto& [group, owner] : life.directory.unsorted()) {
    if (owner < 0) continue;
    GroupReading reading;
    read_listed(*life.protocols[static_cast<std::size_t>(owner)], group, reading);
    if (!reading.type.empty()) ++counts[{std::move(reading.type), std::move(reading.state)}];
  }
  return counts;
}

}  // namespace muster::host
