#include "log/producer_replay.hpp"

#include <database/faults.hpp>
#include <muster/sdk/text.hpp>

namespace muster::embedded {

bool ProducerReplay::expired(const ProducerEntry& producer) const {
  return producer.last_write_ms < since_ms_ && producer.transaction_start < 0;
}

void ProducerReplay::load(const std::vector<ProducerEntry>& producers) {
  producers_.clear();
  open_starts_.clear();
  for (const ProducerEntry& producer : producers) {
    producers_[producer.producer_id] = producer;
    if (producer.transaction_start >= 0) open_starts_.insert(producer.transaction_start);
  }
}

bool ProducerReplay::load_snapshot(const std::string& folder, std::int64_t position) {
  const auto snapshot = read_snapshot(folder, position);
  if (snapshot) load(*snapshot);
  return snapshot.has_value();
}

void ProducerReplay::apply(const IndexEntry& entry) {
  const std::int64_t id = entry.producer_id;
  if (id < 0) return;
  // An idle log may hold very many producers that have expired.
  if (entry.kind == BatchKind::plain && entry.written_ms < since_ms_ && !producers_.contains(id))
    return;
  const BatchRange& range = entry.range;
  ProducerEntry& producer = producers_[id];
  producer.producer_id = id;
  producer.last_write_ms = entry.written_ms;
  if (is_marker(entry.kind)) {
    const std::int64_t first = producer.transaction_start;
    const bool has_records = with_records_.erase(id) > 0;
    open_starts_.erase(first);
    producer.add_marker(entry.producer_epoch, entry.first_sequence, range.max_timestamp);
    if (entry.kind == BatchKind::abort && first >= 0 && on_abort_) {
      const auto stable = open_starts_.empty() ? range.last_offset + 1 : *open_starts_.begin();
      on_abort_({id, first, range.last_offset, stable}, has_records);
    }
  } else {
    // A batch that compaction has emptied may outlive its marker, so it opens no transaction.
    const bool transactional = entry.kind == BatchKind::transactional && !entry.empty;
    producer.add_batch(
        entry.producer_epoch,
        {entry.first_sequence, last_sequence(entry), range.base_offset, range.max_timestamp},
        transactional);
    if (transactional) {
      open_starts_.insert(producer.transaction_start);
      with_records_.insert(id);
    }
  }
}

void ProducerReplay::apply_segment(const std::string& folder, const LogSurvey::Segment& segment) {
  SegmentReader reader(folder, segment.name);
  std::int64_t applied = 0;
  for (; segment.run.index_matches && applied < segment.run.entries; ++applied) {
    const auto entry = reader.entry(applied);
    if (!entry) break;
    apply(*entry);
  }
  if (applied == segment.run.entries) return;
  // The index is damaged, so the batches have to give the rest.
  const auto run = reader.scan(segment.run.bytes, {}, [&](const IndexEntry& entry) {
    if (applied-- <= 0) apply(entry);
  });
  if (run.bytes == segment.run.bytes) return;
  throw std::runtime_error(database::describe_damage(
      sdk::text(segment_path(folder, segment.name, ".log"), " is corrupt at byte ", run.bytes),
      folder));
}

void ProducerReplay::replay(const std::string& folder, const LogSurvey& survey,
                            std::int64_t offset) {
  const auto& segments = survey.segments;
  if (segments.empty()) return;
  std::size_t first = segments.size() - 1;
  while (first > 0 && segments[first].offsets().start > offset) --first;
  while (!load_snapshot(folder, segments[first].name.base) && first > 0) --first;
  for (std::size_t at = first; at < segments.size(); ++at) {
    apply_segment(folder, segments[at]);
    // The snapshot also knows the batches that compaction has removed.
    load_snapshot(folder, segments[at].end_position());
  }
}

ProducerEntry ProducerReplay::find(std::int64_t id) const {
  const auto at = producers_.find(id);
  return at == producers_.end() ? ProducerEntry{} : at->second;
}

std::vector<ProducerEntry> ProducerReplay::entries() const {
  std::vector<ProducerEntry> all;
  all.reserve(producers_.size());
  for (const auto& [id, producer] : producers_) {
    if (!expired(producer)) all.push_back(producer);
  }
  return all;
}

}  // namespace muster::embedded
