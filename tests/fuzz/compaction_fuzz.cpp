// libFuzzer target: compaction's reader and writer of records. A batch whose keys can be read must
// be rebuilt with exactly the selected records. Any other batch must fail without a crash.
#include <cstdlib>

#include "choices.hpp"
#include "compaction/batch_filter.hpp"
#include "kit.hpp"

namespace {

namespace embedded = muster::embedded;
namespace protocol = muster::protocol;
using embedded::KeyedRecord;

// A valid batch with a few changed bytes in its records, before and after compression.
protocol::Buffer chosen_batch(muster::testing::Choices& choices) {
  protocol::BatchBuilder builder({});
  for (int i = choices.below(8); i >= 0; --i) {
    const protocol::Buffer key = choices.buffer();
    protocol::NewRecord record{.timestamp = std::int64_t{choices.byte()} << choices.below(55),
                               .key = key};
    if (choices.below(2) == 0) record.value = key;
    builder.add(record);
  }
  protocol::Buffer batch;
  builder.finish(batch);
  const auto mutate = [&] {
    for (int i = choices.below(6) - 3; i > 0; --i) {
      const std::size_t at = choices.byte() % (batch.size() - protocol::batch_header_size);
      batch[protocol::batch_header_size + at] = choices.byte();
    }
  };
  mutate();
  batch = embedded::test::compressed(batch, static_cast<protocol::Compression>(choices.below(5)));
  mutate();
  return batch;
}

bool same_record(const KeyedRecord& a, const KeyedRecord& b) {
  return a.offset == b.offset && a.timestamp == b.timestamp && a.key == b.key &&
         a.tombstone == b.tombstone;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  muster::testing::Choices choices(protocol::Bytes(data, size));
  const unsigned dropped = choices.byte();
  std::optional<std::int64_t> horizon;
  if (choices.below(2) == 0) horizon = INT64_MAX >> choices.below(64);
  const protocol::Buffer bytes = chosen_batch(choices);
  const auto batch = protocol::RecordBatchView::first(bytes).value();

  embedded::KeyHasher hasher({});
  embedded::RecordSelection selection;
  std::vector<KeyedRecord> expected, found;
  const auto scanned = scan_keys(batch, hasher, [&](const KeyedRecord& record) {
    const bool stay = (dropped >> record.offset & 1U) == 0;
    selection.add(stay, record.timestamp);
    if (stay) expected.push_back(record);
  });
  if (expected.empty()) return 0;
  selection.stays.resize(static_cast<std::size_t>(batch.record_count()), true);
  const auto rebuilt = rebuild_batch(batch, selection, horizon);
  if (!scanned) return 0;
  const auto view = protocol::RecordBatchView::first(rebuilt.value()).value();
  const auto again =
      scan_keys(view, hasher, [&](const KeyedRecord& record) { found.push_back(record); });
  if (!view.validate() || !again || !std::ranges::equal(found, expected, same_record)) std::abort();
  return 0;
}
