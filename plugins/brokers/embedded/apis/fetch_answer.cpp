// See fetch_answer.hpp. The partitions are written by the codec; only what surrounds them is
// spelled out here, since the codec would copy the batches.
#include "apis/fetch_answer.hpp"

#include <algorithm>
#include <utility>

#include <muster/protocol/messages/fetch_response.hpp>

namespace muster::embedded {
namespace {

using protocol::FetchResponse;
using protocol::Writer;

constexpr std::int16_t first_with_session = 7;
constexpr std::int16_t first_response_with_ids = 13;

FetchResponse::PartitionData to_data(const FetchPlan& plan, const PlannedPartition& asked,
                                     const PartitionRead& read) {
  FetchResponse::PartitionData data;
  data.partition_index = asked.index;
  data.error_code = protocol::code(read.error);
  data.high_watermark = read.offsets.end;
  if (asked.partition == nullptr) return data;
  data.last_stable_offset = read.offsets.stable;
  data.log_start_offset = read.offsets.start;
  if (!plan.read_committed || read.error != Error::none) data.aborted_transactions.reset();
  for (const AbortedRange& range : read.aborted) {
    data.aborted_transactions->push_back({range.producer_id, range.first_offset});
  }
  if (read.diverges) data.diverging_epoch = {asked.last_fetched_epoch, read.epoch_end};
  return data;
}

class BodyWriter {
 public:
  explicit BodyWriter(const FetchPlan& plan)
      : plan_(plan), flexible_(plan.version >= FetchResponse::first_flexible_version) {}

  std::unique_ptr<FetchBody> write(FetchReads reads, const AnsweredSession& session) {
    const std::vector<std::size_t> told = count_told(reads);
    {
      Writer out(framing());
      out.write_int32(0);  // throttle time
      if (plan_.version >= first_with_session) {
        out.write_int16(protocol::code(session.error));
        out.write_int32(session.id);
      }
      const auto is_told = [](std::size_t partitions) { return partitions > 0; };
      out.write_count(static_cast<std::size_t>(std::ranges::count_if(told, is_told)), flexible_);
    }
    std::size_t next = 0;
    for (std::size_t i = 0; i < plan_.topics.size(); ++i) {
      const PlannedTopic& topic = plan_.topics[i];
      if (told[i] > 0) begin(topic, told[i]);
      for (const PlannedPartition& asked : topic.partitions) {
        PartitionRead& read = reads.partitions[next++];
        if (!read.left_out) add(asked, std::move(read));
      }
      if (told[i] > 0) end_tags();
    }
    end_tags();
    collect_pieces();
    return std::move(body_);
  }

 private:
  struct Cut {
    std::size_t framing_end;
    std::size_t stored_end;
  };

  protocol::Buffer& framing() { return body_->framing; }

  // Of each topic, how many of its partitions the answer has.
  std::vector<std::size_t> count_told(const FetchReads& reads) const {
    std::vector<std::size_t> told;
    std::size_t next = 0;
    for (const PlannedTopic& topic : plan_.topics) {
      std::size_t count = 0;
      for (std::size_t i = 0; i < topic.partitions.size(); ++i) {
        if (!reads.partitions[next++].left_out) ++count;
      }
      told.push_back(count);
    }
    return told;
  }

  void begin(const PlannedTopic& topic, std::size_t partitions) {
    Writer out(framing());
    if (plan_.version >= first_response_with_ids) {
      out.write_uuid(topic.id);
    } else {
      out.write_string(topic.name, flexible_);
    }
    out.write_count(partitions, flexible_);
  }

  void add(const PlannedPartition& asked, PartitionRead read) {
    {
      Writer out(framing());
      to_data(plan_, asked, read).write(out, plan_.version);
    }
    if (read.pieces.empty()) return;
    // The records are the last field before the tags, of which a partition with data has none:
    // an empty string was written, and is replaced.
    const std::size_t tags = flexible_ ? 1 : 0;
    framing().resize(framing().size() - tags - protocol::size_of_count(0, flexible_));
    {
      Writer out(framing());
      out.write_count(static_cast<std::size_t>(read.size), flexible_);
    }
    for (StoredPiece& piece : read.pieces) body_->stored.push_back(std::move(piece));
    cuts_.push_back({framing().size(), body_->stored.size()});
    end_tags();
  }

  void end_tags() {
    if (flexible_) framing().push_back(0);
  }

  void collect_pieces() {
    std::size_t framing_at = 0;
    std::size_t stored_at = 0;
    const protocol::Bytes all(framing());
    for (const Cut& cut : cuts_) {
      body_->pieces.push_back(sdk::to_piece(all.subspan(framing_at, cut.framing_end - framing_at)));
      framing_at = cut.framing_end;
      for (; stored_at < cut.stored_end; ++stored_at) {
        body_->pieces.push_back(to_piece(body_->stored[stored_at]));
      }
    }
    if (framing_at < all.size()) body_->pieces.push_back(sdk::to_piece(all.subspan(framing_at)));
  }

  static muster_piece to_piece(const StoredPiece& stored) {
    if (!stored.bytes.empty()) return sdk::to_piece(stored.bytes);
    return {nullptr, static_cast<std::uint64_t>(stored.size),
            static_cast<std::uint64_t>(stored.offset), stored.file};
  }

  const FetchPlan& plan_;
  const bool flexible_;
  std::unique_ptr<FetchBody> body_ = std::make_unique<FetchBody>();
  std::vector<Cut> cuts_;
};

}  // namespace

std::unique_ptr<FetchBody> make_fetch_body(const FetchPlan& plan, FetchReads reads,
                                           const AnsweredSession& session) {
  return BodyWriter(plan).write(std::move(reads), session);
}

void send(std::unique_ptr<FetchBody> body, sdk::Answer& answer) {
  const std::span<const muster_piece> pieces = body->pieces;
  answer.shared(sdk::SharedPieces{pieces, &sdk::Owning<FetchBody>::release, body.release()});
}

}  // namespace muster::embedded
