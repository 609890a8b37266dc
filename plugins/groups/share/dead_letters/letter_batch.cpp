#include "dead_letters/letter_batch.hpp"

#include <muster/sdk/text.hpp>

#include <array>
#include <expected>
#include <utility>

namespace muster::share {
namespace {

using protocol::as_bytes;

constexpr std::string_view rejected = "Offset rejected by client.";
constexpr std::string_view exhausted = "Offset delivery count exceeded the threshold.";

class Letters {
 public:
  Letters(const LetterOrigin& from, const SourceRecords* copies, const LetterLimits& limits)
      : from_(from), partition_(std::to_string(from.partition)), copies_(copies), limits_(limits) {}

  // False: the batch is full.
  bool add(const DeadLetters& letters) {
    const std::string delivery_count = std::to_string(letters.delivery_count);
    for (std::int64_t at = letters.first_offset; at <= letters.last_offset; ++at) {
      const std::string offset = std::to_string(at);
      std::array<protocol::RecordHeader, 7> headers = {{
          {"__dlq.errors.topic", as_bytes(from_.topic)},
          {"__dlq.errors.partition", as_bytes(partition_)},
          {"__dlq.errors.offset", as_bytes(offset)},
          {"__dlq.errors.group", as_bytes(from_.group)},
          {"__dlq.errors.delivery.count", as_bytes(delivery_count)},
          {"__dlq.errors.message", as_bytes(letters.rejected ? rejected : exhausted)},
          {"__dlq.errors.copy.failure", {}},
      }};
      protocol::NewRecord record{.timestamp = limits_.now_ms,
                                 .headers = std::span(headers).first(headers.size() - 1)};
      const auto copied = with_copy(record, at);
      if (copied) {
        record = *copied;
      } else {
        headers.back().value = as_bytes(copied.error());
        record.headers = headers;
      }
      const auto size = static_cast<std::int64_t>(batch_.size_with(record));
      if (size > limits_.max_batch_bytes && batch_.count() > 0) return false;
      batch_.add(record);
      if (!copied && out_.failed_copies++ == 0)
        out_.first_failure = sdk::text("offset ", at, ": ", copied.error());
    }
    return true;
  }

  [[nodiscard]] LetterBatch finish() {
    batch_.finish(out_.bytes);
    out_.records = batch_.count();
    return std::move(out_);
  }

 private:
  [[nodiscard]] std::expected<protocol::NewRecord, std::string> with_copy(
      protocol::NewRecord letter, std::int64_t offset) const {
    if (copies_ == nullptr) return letter;
    const RecordContent* copy = copies_->find(offset);
    if (copy == nullptr) return std::unexpected(copies_->why_missing(offset));
    letter.key = copy->key;
    letter.value = copy->value;
    const std::size_t size = protocol::BatchBuilder{{}}.size_with(letter);
    if (std::cmp_less_equal(size, limits_.max_batch_bytes)) return letter;
    return std::unexpected(sdk::text("the copy needs max.message.bytes=", size));
  }

  const LetterOrigin& from_;
  const std::string partition_;
  const SourceRecords* copies_;
  const LetterLimits& limits_;
  protocol::BatchBuilder batch_{{}};
  LetterBatch out_;
};

}  // namespace

LetterBatch write_letters(const LetterOrigin& from, std::span<const DeadLetters> letters,
                          const SourceRecords* copies, const LetterLimits& limits) {
  Letters out(from, copies, limits);
  for (const DeadLetters& one : letters) {
    if (!out.add(one)) break;
  }
  return out.finish();
}

}  // namespace muster::share
