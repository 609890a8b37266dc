#include "dispatch/broker_answer.hpp"

#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <memory>
#include <span>

namespace muster::host {
namespace {

// A body of known size, filled from its start. Not zeroed before: it may be large.
struct JoinedBody {
  explicit JoinedBody(std::size_t all)
      : bytes(std::make_unique_for_overwrite<std::uint8_t[]>(all)) {}

  std::unique_ptr<std::uint8_t[]> bytes;
  std::size_t size = 0;

  // False where its file cannot be read or ends too early.
  bool append(const muster_piece& piece) {
    std::uint8_t* const to = bytes.get() + size;
    size += piece.size;
    if (piece.data != nullptr) {
      std::memcpy(to, piece.data, piece.size);
      return true;
    }
    for (std::size_t have = 0; have < piece.size;) {
      const ssize_t got = ::pread(piece.file, to + have, piece.size - have,
                                  static_cast<off_t>(piece.offset + have));
      if (got < 0 && errno == EINTR) continue;
      if (got <= 0) return false;
      have += static_cast<std::size_t>(got);
    }
    return true;
  }
  static void release(void* owner) { delete static_cast<JoinedBody*>(owner); }
};

}  // namespace

BrokerAnswer::BrokerAnswer(ReplyTo to) : to_(std::move(to)) {
  table_.struct_size = sizeof table_;
  table_.self = this;
  table_.body = [](void* self, muster_bytes body) {
    finish(self, {AnswerKind::body, from_abi(body), {}});
  };
  table_.parts = [](void* self, const muster_bytes* parts, std::uint32_t count,
                    muster_release release, void* owner) {
    finish(self, {AnswerKind::shared, {}, SharedParts(parts, count, release, owner)});
  };
  table_.pieces = &finish_pieces;
  table_.authenticated = [](void* self, muster_str principal, std::int64_t lifetime_ms) {
    const ReplyTo& reply = static_cast<BrokerAnswer*>(self)->to_;
    if (reply.sink) reply.sink->authenticated(reply.slot, from_abi(principal), lifetime_ms);
  };
  table_.none = [](void* self) { finish(self, {AnswerKind::none, {}, {}}); };
  table_.close = [](void* self) { finish(self, {AnswerKind::close, {}, {}}); };
}

void BrokerAnswer::finish(void* self, Answer answer) {
  const std::unique_ptr<BrokerAnswer> own(static_cast<BrokerAnswer*>(self));
  own->to_.deliver(std::move(answer));
}

// For sinks within the host all of it is brought into memory.
void BrokerAnswer::finish_pieces(void* self, const muster_piece* pieces, std::uint32_t count,
                                 muster_release release, void* owner) {
  SharedParts parts(pieces, count, release, owner);
  const ReplyTo& to = static_cast<BrokerAnswer*>(self)->to_;
  if (parts.files().empty() || !to.sink || to.sink->takes_files()) {
    return finish(self, {AnswerKind::shared, {}, std::move(parts)});
  }
  auto joined = std::make_unique<JoinedBody>(parts.size());
  for (const muster_piece& piece : std::span(pieces, count)) {
    if (!joined->append(piece)) return finish(self, {AnswerKind::close, {}, {}});
  }
  const muster_bytes whole{joined->bytes.get(), joined->size};
  finish(self,
         {AnswerKind::shared, {}, SharedParts(&whole, 1, &JoinedBody::release, joined.release())});
}

}  // namespace muster::host
