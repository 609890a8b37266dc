// What goes back for a request, and where it goes.
//
// Threads: an AnswerSink is called from any thread, once per slot. An Answer's body is a view that
// lives during the call; whoever keeps it makes an OwnedAnswer of it.
#pragma once

#include <memory>
#include <span>
#include <utility>

#include <muster/abi/broker.h>
#include <muster/abi/request.h>
#include "runtime/bytes.hpp"

namespace muster::host {

// Where a part lies that is not in memory.
struct InFile {
  int file = -1;
  std::int64_t offset = 0;
};

// Buffers that leave without a copy; released once, from the destructor. Parts whose data is NULL
// lie in files, the n-th of them at files()[n]; only sinks that take files are given such.
class SharedParts {
 public:
  SharedParts() = default;
  SharedParts(const muster_piece* pieces, std::uint32_t count, muster_release release, void* owner)
      : release_(release), owner_(owner) {
    parts_.reserve(count);
    for (const muster_piece& piece : std::span(pieces, count)) {
      parts_.push_back({piece.data, piece.size});
      if (piece.data == nullptr && piece.size != 0) {
        files_.push_back({piece.file, static_cast<std::int64_t>(piece.offset)});
      }
    }
  }
  SharedParts(const muster_bytes* parts, std::uint32_t count, muster_release release, void* owner)
      : parts_(parts, parts + count), release_(release), owner_(owner) {}
  SharedParts(SharedParts&& other) noexcept { swap(other); }
  SharedParts& operator=(SharedParts&& other) noexcept {
    SharedParts moved(std::move(other));
    swap(moved);
    return *this;
  }
  ~SharedParts() {
    if (release_ != nullptr) release_(owner_);
  }

  const std::vector<muster_bytes>& parts() const { return parts_; }
  const std::vector<InFile>& files() const { return files_; }
  std::size_t size() const {
    std::size_t total = 0;
    for (const auto& part : parts_) total += part.size;
    return total;
  }

 private:
  void swap(SharedParts& other) noexcept {
    parts_.swap(other.parts_);
    files_.swap(other.files_);
    std::swap(release_, other.release_);
    std::swap(owner_, other.owner_);
  }

  std::vector<muster_bytes> parts_;
  std::vector<InFile> files_;
  muster_release release_ = nullptr;
  void* owner_ = nullptr;
};

// After `relay`, which requires ReplyTiming::can_relay, the client's connection passes the request
// to the broker, whose answer comes to the same slot.
enum class AnswerKind : std::uint8_t { body, shared, none, close, relay };

struct Answer {
  AnswerKind kind = AnswerKind::body;
  Bytes body;
  SharedParts shared;
};

// An answer that waits: for durability, for earlier answers of its connection, for another thread.
struct OwnedAnswer {
  AnswerKind kind = AnswerKind::body;
  Buffer body;
  SharedParts shared;

  OwnedAnswer() = default;
  explicit OwnedAnswer(Answer answer)
      : kind(answer.kind),
        body(answer.body.begin(), answer.body.end()),
        shared(std::move(answer.shared)) {}

  // Makes one piece of shared parts, for whoever reads the body.
  void join() {
    if (kind != AnswerKind::shared) return;
    for (const muster_bytes& part : shared.parts()) {
      body.insert(body.end(), part.data, part.data + part.size);
    }
    shared = {};
    kind = AnswerKind::body;
  }
  Answer release() { return {kind, body, std::move(shared)}; }
};

class AnswerSink {
 public:
  virtual ~AnswerSink() = default;
  virtual void deliver(std::uint64_t slot, Answer answer) = 0;
  // Reports the login that the request in `slot` completes, before its answer is delivered.
  virtual void authenticated(std::uint64_t /*slot*/, std::string_view /*principal*/,
                             std::int64_t /*lifetime_ms*/) {}
  // Whether it can do with parts that lie in files.
  [[nodiscard]] virtual bool takes_files() const { return false; }
};

// What the client's connection has found out about it. 0 means unknown.
struct ReplyTiming {
  std::uint16_t hold_ms = 0;      // how long it can wait for this response without harm
  bool is_settling = false;       // as in muster_sessions_v1; if `hold_ms` is set, for that long
  bool can_relay = false;         // the connection has kept the request
  bool is_patient = false;        // it waits for this response for longer than a heartbeat interval
  bool commits_in_order = false;  // as in muster_sessions_v1

  friend bool operator==(const ReplyTiming&, const ReplyTiming&) = default;
};

// Only a connection that its client has closed suggests that the client has crashed.
enum class ClosedBy : std::uint8_t { host, client };

struct ReloadRun;

// The address of an answer.
struct ReplyTo {
  std::shared_ptr<AnswerSink> sink;
  std::uint64_t slot = 0;
  ReplyTiming timing = {};
  std::weak_ptr<ReloadRun> reload_run = {};  // set in the previews that a reload asks for

  void deliver(Answer answer) const {
    if (sink) sink->deliver(slot, std::move(answer));
  }
  void body(Bytes bytes) const { deliver({AnswerKind::body, bytes, {}}); }
};

}  // namespace muster::host
