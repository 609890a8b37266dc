#include "fetching/fetch_answer.hpp"

#include <algorithm>
#include <span>
#include <utility>

#include "list_index.hpp"

namespace muster::share {
namespace {

using protocol::Writer;

// All versions are flexible.
constexpr bool compact = true;

// Partitions of one topic stand together, in the order in which each topic first occurs.
std::vector<std::vector<const PartitionAnswer*>> by_topic(const FetchAnswer& answer) {
  std::vector<std::vector<const PartitionAnswer*>> topics;
  ListIndex index(topics, [](const auto& topic) { return topic.front()->id.topic_id; });
  for (const PartitionAnswer& one : answer.partitions) {
    const auto found = index.find(one.id.topic_id);
    if (found == topics.end()) {
      topics.push_back({&one});
    } else {
      found->push_back(&one);
    }
  }
  return topics;
}

class BodyWriter {
 public:
  explicit BodyWriter(const FetchAnswer& answer) : answer_(answer), out_(body_->framing) {}

  std::unique_ptr<FetchBody> write() && {
    const auto topics = by_topic(answer_);
    out_.write_int32(answer_.throttle_ms);
    out_.write_int16(protocol::code(answer_.error));
    out_.write_nullable_string(std::nullopt, compact);
    out_.write_int32(answer_.lock_duration_ms);
    out_.write_count(topics.size(), compact);
    for (const auto& topic : topics) {
      out_.write_uuid(topic.front()->id.topic_id);
      out_.write_count(topic.size(), compact);
      for (const PartitionAnswer* one : topic) add(*one);
      end_tags();
    }
    out_.write_count(0, compact);  // node endpoints
    end_tags();
    out_.flush();
    collect_pieces();
    return std::move(body_);
  }

 private:
  struct Cut {
    std::size_t framing_end;
    protocol::Bytes records;
  };

  void add(const PartitionAnswer& one) {
    out_.write_int32(one.id.partition);
    out_.write_int16(protocol::code(one.error));
    out_.write_nullable_string(std::nullopt, compact);
    out_.write_int16(protocol::code(one.acknowledge_error));
    out_.write_nullable_string(std::nullopt, compact);
    // Leader id and epoch. Clients read them only after an error, where 0 would name a broker.
    const bool failed =
        one.error != protocol::Error::none || one.acknowledge_error != protocol::Error::none;
    out_.write_int32(failed ? -1 : 0);
    out_.write_int32(failed ? -1 : 0);
    end_tags();
    out_.write_count(one.records.size(), compact);
    if (!one.records.empty()) cuts_.push_back({out_.position(), one.records});
    out_.write_count(one.acquired.size(), compact);
    for (const auto& acquired : one.acquired) acquired.write(out_, answer_.version);
    end_tags();
  }

  void end_tags() { out_.write_uvarint(0); }

  void collect_pieces() {
    const protocol::Bytes all(body_->framing);
    std::size_t at = 0;
    for (const Cut& cut : cuts_) {
      body_->pieces.push_back(sdk::to_bytes(all.subspan(at, cut.framing_end - at)));
      body_->pieces.push_back(sdk::to_bytes(cut.records));
      at = cut.framing_end;
    }
    body_->pieces.push_back(sdk::to_bytes(all.subspan(at)));
  }

  const FetchAnswer& answer_;
  std::unique_ptr<FetchBody> body_ = std::make_unique<FetchBody>();
  Writer out_;
  std::vector<Cut> cuts_;
};

// A body and the reply that it points into.
struct HeldBody {
  std::unique_ptr<FetchBody> body;
  std::shared_ptr<const protocol::Buffer> memory;
  sdk::SharedBytes reply;

  static void release(void* owner) noexcept {
    const std::unique_ptr<HeldBody> held(static_cast<HeldBody*>(owner));
    held->reply.release(held->reply.owner);
  }
};

}  // namespace

std::unique_ptr<FetchBody> to_body(const FetchAnswer& answer) { return BodyWriter(answer).write(); }

protocol::Buffer refuse_fetch(std::int16_t version, protocol::Error error) {
  return std::move(to_body({.version = version, .error = error})->framing);
}

void send(const FetchAnswer& answer, std::optional<std::uint64_t> token, sdk::Decision& decision) {
  const auto body = to_body(answer);
  const sdk::Bytes bytes = protocol::Bytes(body->framing);
  token ? decision.complete(*token, bytes) : decision.respond(bytes);
}

void send(const FetchAnswer& answer, std::uint64_t token, const RecordsOwner& owner,
          sdk::Decision& decision) {
  auto held = std::make_unique<HeldBody>(HeldBody{to_body(answer), owner.memory, {}});
  const std::span<const muster_bytes> pieces = held->body->pieces;
  if (pieces.size() == 1) return decision.complete(token, sdk::to_span(pieces.front()));
  held->reply = owner.reply.retain(pieces);
  decision.complete_shared(token, {pieces, &HeldBody::release, held.release()});
}

void send(const FetchAnswer& answer, std::uint64_t token, std::vector<protocol::Buffer> memory,
          sdk::Decision& decision) {
  using Held = std::pair<std::unique_ptr<FetchBody>, std::vector<protocol::Buffer>>;
  auto held = std::make_unique<Held>(to_body(answer), std::move(memory));
  const std::span<const muster_bytes> pieces = held->first->pieces;
  decision.complete_shared(token, {pieces, &sdk::Owning<Held>::release, held.release()});
}

}  // namespace muster::share
