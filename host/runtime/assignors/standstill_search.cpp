#include "runtime/assignors/standstill_search.hpp"

#include <muster/protocol/messages/fetch_request.hpp>

#include <algorithm>
#include <utility>

#include "runtime/call_reply.hpp"
#include "runtime/readable.hpp"

namespace muster::host {

StandstillSearch::StandstillSearch(const GroupMeter& meter) : asked_(meter.standstills()) {
  if (asked_.size() > max_partitions) asked_.resize(max_partitions);
}

InternalCall StandstillSearch::request() const {
  protocol::FetchRequest request;
  request.isolation_level = std::to_underlying(ReadIsolation::read_committed);
  request.max_bytes = 1 << 20;
  for (const auto& [topic, index, offset] : asked_) {
    if (request.topics.empty() || request.topics.back().topic != topic) {
      request.topics.emplace_back().topic = topic;
    }
    auto& partition = request.topics.back().partitions.emplace_back();
    partition.partition = index;
    partition.fetch_offset = offset;
    partition.partition_max_bytes = request.max_bytes / static_cast<std::int32_t>(asked_.size());
  }
  return internal_call(request, newest_fetch_by_name);
}

void StandstillSearch::note(Bytes response, GroupMeter& meter) const {
  const auto decoded = protocol::decode<protocol::FetchResponse>(response, newest_fetch_by_name);
  if (!decoded) return;
  const auto place_of = [](const GroupMeter::Standstill& one) {
    return std::pair<std::string_view, std::int32_t>(one.topic, one.index);
  };
  for (const auto& topic : decoded->responses) {
    for (const auto& fetched : topic.partitions) {
      const auto asked = std::ranges::equal_range(
          asked_, std::pair(topic.topic, fetched.partition_index), {}, place_of);
      PartitionMeter* const partition = meter.partition(topic.topic, fetched.partition_index);
      if (asked.empty() || partition == nullptr || fetched.error_code != 0) continue;
      const std::int64_t offset = asked.front().offset;
      const Readable found = readable_in(fetched, offset);
      // A batch that exceeds the partition's share is no marker. An aborted one is tried again.
      const bool has_aborts =
          fetched.aborted_transactions && !fetched.aborted_transactions->empty();
      const bool is_large = found.offset == offset && offset < fetched.last_stable_offset;
      partition->note_fetch(offset, found.offset, found.batch || (is_large && !has_aborts));
    }
  }
}

}  // namespace muster::host
