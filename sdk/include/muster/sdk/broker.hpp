// muster.broker/1 in C++. An author's class has
//   static constexpr muster_api_claim apis[];
//   void handle(const Request&, Answer);                       // [any] the Request dies with it
//   void gone(std::uint64_t connection);                       // [any]
//   void watch(const MetadataEvents&);                         // [control]
//   void cluster_id(BytesSink&) const;                         // [pure]
// and, where an API is routed: route, join, refuse as a group protocol's, const. [pure]
// It may also have
//   static constexpr std::uint64_t broker_flags;
//   std::int32_t upstream_coordinator(std::string_view group) const;                  // [any]
//   bool acls_allow(const Principal&, Operation, Resource, std::string_view) const;   // [any]
//     or the same, returning a Verdict
//   bool asks_verdicts() const;                                                       // [control]
//   void ask_verdicts(const Request&, std::span<const muster_question>, bool is_refresh,
//                     VerdictSink);                                                   // [any]
//   bool acls_ready() const;                                                          // [any]
//   void reload_secrets();                                                            // [control]
//   static void check_setup(const Host&, const Options&, const Findings&);            // [control]
#pragma once

#include <muster/abi/broker.h>

#include <cstdint>
#include <memory>
#include <span>
#include <utility>

#include <muster/sdk/bodies.hpp>
#include <muster/sdk/instance.hpp>
#include <muster/sdk/request.hpp>
#include <muster/sdk/storage.hpp>
#include <muster/sdk/types.hpp>

namespace muster::sdk {

struct SharedPieces {
  std::span<const muster_piece> pieces;
  muster_release release;
  void* owner;
};

inline muster_piece to_piece(Bytes bytes) { return {bytes.data(), bytes.size(), 0, -1}; }

// Answers one request once, from any thread; one that is dropped closes the connection.
class Answer {
 public:
  explicit Answer(const muster_answer* table) : table_(table) {}
  Answer(Answer&& other) noexcept : table_(std::exchange(other.table_, nullptr)) {}
  Answer& operator=(Answer&& other) noexcept {
    std::swap(table_, other.table_);
    return *this;
  }
  ~Answer() {
    if (table_ != nullptr) table_->close(table_->self);
  }

  void body(Bytes body) {
    const auto send = offered(table_, &muster_answer::body);
    const auto* table = std::exchange(table_, nullptr);
    send(table->self, to_bytes(body));
  }
  void shared(const SharedBytes& body) {
    const auto send = offered(table_, &muster_answer::parts);
    const auto* table = std::exchange(table_, nullptr);
    send(table->self, body.parts.data(), static_cast<std::uint32_t>(body.parts.size()),
         body.release, body.owner);
  }
  // As shared, of memory and files.
  void shared(const SharedPieces& body) {
    const auto send = offered(table_, &muster_answer::pieces);
    const auto* table = std::exchange(table_, nullptr);
    send(table->self, body.pieces.data(), static_cast<std::uint32_t>(body.pieces.size()),
         body.release, body.owner);
  }
  // As body, without the copy: the host frees the buffer when it has been sent.
  template <class Buffer>
  void owned(Buffer&& body) {
    using Held = std::remove_cvref_t<Buffer>;
    auto owner = std::make_unique<Held>(std::forward<Buffer>(body));
    const muster_bytes part = to_bytes(Bytes{*owner});
    const auto send = offered(table_, &muster_answer::parts);
    const auto* table = std::exchange(table_, nullptr);
    send(table->self, &part, 1, &Owning<Held>::release, owner.release());
  }
  // Reports a completed login. Call it before responding. A lifetime of 0 is unlimited.
  void authenticated(std::string_view principal, std::int64_t lifetime_ms) {
    offered(table_, &muster_answer::authenticated)(table_->self, to_str(principal), lifetime_ms);
  }
  void none() {
    const auto send = offered(table_, &muster_answer::none);
    send(std::exchange(table_, nullptr)->self);
  }
  void close() {
    const auto send = offered(table_, &muster_answer::close);
    send(std::exchange(table_, nullptr)->self);
  }

 private:
  const muster_answer* table_;
};

// `ask` is what `acls_allow` returns to have the host ask, and `unknown` what asking may yield.
enum class Verdict : std::uint8_t {
  denied = MUSTER_DENIED,
  allowed = MUSTER_ALLOWED,
  ask = MUSTER_ASK,
  unknown = MUSTER_ASK,
};

// Takes the verdicts of one `ask` once, from any thread. If it is dropped, all are unknown.
class VerdictSink {
 public:
  explicit VerdictSink(const muster_verdict_sink* table) : table_(table) {}
  VerdictSink(VerdictSink&& other) noexcept : table_(std::exchange(other.table_, nullptr)) {}
  VerdictSink& operator=(VerdictSink&& other) noexcept {
    std::swap(table_, other.table_);
    return *this;
  }
  ~VerdictSink() {
    if (table_ != nullptr) table_->verdicts(table_->self, nullptr, 0, 0);
  }

  void give(std::span<const Verdict> verdicts, std::uint32_t lifetime_ms) {
    const auto send = offered(table_, &muster_verdict_sink::verdicts);
    send(std::exchange(table_, nullptr)->self,
         reinterpret_cast<const std::uint8_t*>(verdicts.data()),
         static_cast<std::uint32_t>(verdicts.size()), lifetime_ms);
  }

 private:
  const muster_verdict_sink* table_;
};

// What changed; from any thread, one call at a time. Topics are the created and changed ones in
// full, hash 0. The first call, from within watch, carries every topic.
class MetadataEvents {
 public:
  explicit MetadataEvents(const muster_metadata_events* table) : table_(table) {}

  // topics[i] is what changes[i] made of it; NULL for a deleted one.
  void changed(std::span<const muster_topic* const> topics,
               std::span<const muster_topic_change> changes) const {
    if (topics.size() != changes.size())
      throw Failure(MUSTER_INTERNAL, "expected one topic per change");
    offered(table_, &muster_metadata_events::changed)(table_->self, topics.data(), changes.data(),
                                                      static_cast<std::uint32_t>(topics.size()));
  }

 private:
  const muster_metadata_events* table_;
};

template <class Broker>
struct BrokerSlots {
  using Self = Instance<Broker>;

  static void handle(void* self, const muster_request* request,
                     const muster_answer* answer) noexcept {
    guarded_void(Self::complaint(self, "handle"), [&] {
      Answer once{answer};
      Self::of(self).handle(Request{request}, std::move(once));
    });
  }
  static void gone(void* self, std::uint64_t connection) noexcept {
    guarded_void(Self::complaint(self, "gone"), [&] { Self::of(self).gone(connection); });
  }
  static muster_code watch(void* self, const muster_metadata_events* events) noexcept {
    return guarded_code(Self::complaint(self, "watch"),
                        [&] { return Self::of(self).watch(MetadataEvents{events}); });
  }
  static muster_code cluster_id(void* self, const muster_bytes_sink* out) noexcept {
    return guarded_code(Self::complaint(self, "cluster_id"), [&] {
      BytesSink sink{out};
      return std::as_const(Self::of(self)).cluster_id(sink);
    });
  }
  static std::int32_t coordinator(void* self, muster_str group) noexcept {
    return guarded(
        Self::complaint(self, "coordinator"),
        [&]() -> std::int32_t {
          return std::as_const(Self::of(self)).upstream_coordinator(to_view(group));
        },
        [](muster_code) -> std::int32_t { return MUSTER_NO_NODE; });
  }
  // A failure denies.
  static std::int32_t allowed(void* self, muster_str principal, muster_str client_host,
                              std::int32_t operation, std::int32_t resource_type,
                              muster_str resource) noexcept {
    return guarded(
        Self::complaint(self, "allowed"),
        [&]() -> std::int32_t {
          const Broker& broker = Self::of(self);
          return static_cast<std::int32_t>(
              broker.acls_allow({to_view(principal), to_view(client_host)}, Operation{operation},
                                Resource{resource_type}, to_view(resource)));
        },
        [](muster_code) -> std::int32_t { return 0; });
  }
  static std::int32_t acls_ready(void* self) noexcept {
    return guarded(
        Self::complaint(self, "acls_ready"),
        [&]() -> std::int32_t { return std::as_const(Self::of(self)).acls_ready(); },
        [](muster_code) -> std::int32_t { return 0; });
  }
  static std::int32_t asks(void* self) noexcept {
    return guarded(
        Self::complaint(self, "asks"),
        [&]() -> std::int32_t { return std::as_const(Self::of(self)).asks_verdicts(); },
        [](muster_code) -> std::int32_t { return 1; });
  }
  static void ask(void* self, const muster_request* client, const muster_question* questions,
                  std::uint32_t count, std::int32_t is_refresh,
                  const muster_verdict_sink* out) noexcept {
    guarded_void(Self::complaint(self, "ask"), [&] {
      VerdictSink once{out};
      Self::of(self).ask_verdicts(Request{client}, std::span(questions, count), is_refresh != 0,
                                  std::move(once));
    });
  }
  static muster_code reload(void* self, const muster_error_sink* error) noexcept {
    return guarded_code(Complaint{error}, [&] { Self::of(self).reload_secrets(); });
  }
};

namespace detail {

template <class Broker>
constexpr muster_broker_v1 make_broker_table() {
  using Slots = BrokerSlots<Broker>;
  muster_broker_v1 table{};
  table.struct_size = sizeof table;
  table.apis = std::data(Broker::apis);
  table.api_count = std::size(Broker::apis);
  table.create = &create_instance<Broker>;
  table.destroy = &destroy_instance<Broker>;
  if constexpr (HasRoute<Broker>) table.route = &BodySlots<Broker>::route;
  if constexpr (HasJoin<Broker>) table.join = &BodySlots<Broker>::join;
  if constexpr (HasRefuse<Broker>) table.refuse = &BodySlots<Broker>::refuse;
  table.handle = &Slots::handle;
  table.gone = &Slots::gone;
  table.watch = &Slots::watch;
  table.cluster_id = &Slots::cluster_id;
  if constexpr (requires { Broker::broker_flags; }) table.flags = Broker::broker_flags;
  if constexpr (requires { &Broker::upstream_coordinator; }) {
    table.coordinator = &Slots::coordinator;
  }
  if constexpr (requires { &Broker::acls_allow; }) table.allowed = &Slots::allowed;
  if constexpr (requires { &Broker::acls_ready; }) table.acls_ready = &Slots::acls_ready;
  if constexpr (requires { &Broker::asks_verdicts; }) table.asks = &Slots::asks;
  if constexpr (requires { &Broker::ask_verdicts; }) table.ask = &Slots::ask;
  if constexpr (requires { &Broker::reload_secrets; }) table.reload = &Slots::reload;
  if constexpr (requires { &Broker::check_setup; }) {
    table.check = &storage_command<&Broker::check_setup>;
  }
  return table;
}

}  // namespace detail

template <class Broker>
inline constexpr muster_broker_v1 broker_table = detail::make_broker_table<Broker>();

}  // namespace muster::sdk
