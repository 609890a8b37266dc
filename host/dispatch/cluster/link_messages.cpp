#include "dispatch/cluster/link_messages.hpp"

#include <muster/protocol/reader.hpp>
#include <muster/protocol/writer.hpp>

namespace muster::host {
namespace {

constexpr bool compact_fields = true;
constexpr std::size_t usual_field_bytes = 256;

template <class Enum>
concept ByteEnum = std::is_enum_v<Enum> && sizeof(Enum) == 1;

class FieldWriter {
 public:
  explicit FieldWriter(protocol::Writer& out) : out_(out) {}

  void operator()(const auto&... fields) { (write(fields), ...); }
  // Whether a field follows that may be left out.
  static bool has(bool is_set) { return is_set; }

 private:
  void write(bool value) { out_.write_bool(value); }
  void write(ByteEnum auto value) { out_.write_int8(static_cast<std::int8_t>(value)); }
  void write(std::int16_t value) { out_.write_int16(value); }
  void write(std::uint16_t value) { write(static_cast<std::int16_t>(value)); }
  void write(std::int32_t value) { out_.write_int32(value); }
  void write(std::uint32_t value) { out_.write_uint32(value); }
  void write(std::uint64_t value) { out_.write_int64(static_cast<std::int64_t>(value)); }
  void write(Bytes bytes) { out_.write_bytes(bytes, compact_fields); }
  void write(muster_bytes bytes) { write(from_abi(bytes)); }
  void write(std::string_view text) { write(protocol::as_bytes(text)); }
  void write(const std::string& text) { write(std::string_view(text)); }
  void write(muster_str text) {
    text.data == nullptr ? out_.write_null_count(compact_fields) : write(from_abi(text));
  }
  void write(const std::vector<LinkStatus::Entry>& entries) {
    out_.write_count(entries.size(), compact_fields);
    for (const auto& one : entries) (*this)(one.space, one.shard, one.epoch, one.is_active);
  }
  void write(const std::vector<Question>& questions) {
    out_.write_count(questions.size(), compact_fields);
    for (const auto& one : questions)
      (*this)(one.operation, one.acl, std::string_view(one.resource));
  }
  void write(const std::vector<Reach::Broker>& brokers) {
    out_.write_count(brokers.size(), compact_fields);
    for (const auto& one : brokers) (*this)(one.node, one.is_silent, one.address);
  }
  void write(const std::vector<std::string>& texts) {
    out_.write_count(texts.size(), compact_fields);
    for (const std::string& one : texts) write(one);
  }

  protocol::Writer& out_;
};

class FieldReader {
 public:
  explicit FieldReader(protocol::Reader& in) : in_(in) {}

  void operator()(auto&... fields) { (read(fields), ...); }
  [[nodiscard]] bool has(bool /*is_set*/) const { return in_.ok() && in_.remaining() != 0; }

 private:
  void read(bool& value) { value = in_.read_bool(); }
  template <ByteEnum Enum>
  void read(Enum& value) {
    value = static_cast<Enum>(in_.read_int8());
  }
  void read(std::int16_t& value) { value = in_.read_int16(); }
  void read(std::uint16_t& value) { value = static_cast<std::uint16_t>(in_.read_int16()); }
  void read(std::int32_t& value) { value = in_.read_int32(); }
  void read(std::uint32_t& value) { value = in_.read_uint32(); }
  void read(std::uint64_t& value) { value = static_cast<std::uint64_t>(in_.read_int64()); }
  void read(Bytes& bytes) { bytes = in_.read_bytes(compact_fields); }
  void read(muster_bytes& bytes) { bytes = to_abi(Bytes(in_.read_bytes(compact_fields))); }
  void read(std::string_view& text) { text = protocol::as_text(in_.read_bytes(compact_fields)); }
  void read(muster_str& text) {
    const auto bytes = in_.read_nullable_bytes(compact_fields);
    text = bytes ? to_abi(protocol::as_text(*bytes)) : muster_str{nullptr, 0};
  }
  void read(std::vector<LinkStatus::Entry>& entries) {
    constexpr std::size_t least_entry_bytes = 14;
    entries.resize(static_cast<std::size_t>(in_.read_count(compact_fields, least_entry_bytes)));
    for (auto& one : entries) (*this)(one.space, one.shard, one.epoch, one.is_active);
  }
  void read(std::string& text) { text = protocol::as_text(in_.read_bytes(compact_fields)); }
  void read(std::vector<Question>& questions) {
    constexpr std::size_t least_question_bytes = 9;
    questions.resize(
        static_cast<std::size_t>(in_.read_count(compact_fields, least_question_bytes)));
    for (auto& one : questions) (*this)(one.operation, one.acl, one.resource);
  }
  void read(std::vector<Reach::Broker>& brokers) {
    constexpr std::size_t least_broker_bytes = 6;
    brokers.resize(static_cast<std::size_t>(in_.read_count(compact_fields, least_broker_bytes)));
    for (auto& one : brokers) (*this)(one.node, one.is_silent, one.address);
  }
  void read(std::vector<std::string>& texts) {
    texts.resize(static_cast<std::size_t>(in_.read_count(compact_fields, 1)));
    for (std::string& one : texts) read(one);
  }

  protocol::Reader& in_;
};

template <class Message>
void link_fields(auto& io, Message& message) {
  using Type = std::remove_const_t<Message>;
  if constexpr (std::is_same_v<Type, LinkHello>) {
    io(message.oldest_version, message.newest_version, message.deployment, message.from, message.to,
       message.lane);
  } else if constexpr (std::is_same_v<Type, LinkStatus>) {
    io(message.shards);
  } else if constexpr (std::is_same_v<Type, LinkRequest>) {
    auto& request = message.request;
    io(message.number, message.generation, message.space, message.shard, request.api_key,
       request.version, request.connection, request.deadline_ms, request.node, request.principal,
       request.client_id, request.client_host, request.listener, request.key, request.body);
    auto& timing = message.timing;
    const bool has_timing = timing != ReplyTiming{};
    std::uint16_t unused = 0;  // Hosts of 0.4.0 expect it.
    if (io.has(has_timing || request.claimed_principal.size != 0)) io(request.claimed_principal);
    if (io.has(has_timing)) io(timing.hold_ms, unused);
    const bool has_patience = timing.is_patient || timing.commits_in_order;
    if (io.has(timing.is_settling || timing.can_relay || has_patience)) io(timing.is_settling);
    if (io.has(timing.can_relay || has_patience)) io(timing.can_relay);
    if (io.has(has_patience)) io(timing.is_patient);
    if (io.has(timing.commits_in_order)) io(timing.commits_in_order);
  } else if constexpr (std::is_same_v<Type, LinkClientGone>) {
    io(message.connection);
    if (io.has(message.closed_by != ClosedBy::host)) io(message.closed_by);
  } else if constexpr (std::is_same_v<Type, LinkAsk>) {
    io(message.connection, message.handle, message.is_refresh, message.questions);
  } else if constexpr (std::is_same_v<Type, LinkVerdicts>) {
    io(message.connection, message.lifetime_ms, message.verdicts);
  } else if constexpr (std::is_same_v<Type, LinkReload>) {
    io(message.number, message.body);
  } else if constexpr (std::is_same_v<Type, LinkResponse>) {
    io(message.number, message.kind, message.body);
  } else if constexpr (std::is_same_v<Type, Reach>) {
    io(message.address, message.brokers, message.silent_peers, message.hears_group,
       message.is_aside);
  } else if constexpr (!std::is_same_v<Type, std::monostate>) {
    io(message.connection);
  }
}

template <std::size_t Index = 1>
LinkMessage read_link_message(std::size_t type, FieldReader& reader) {
  if constexpr (Index == std::variant_size_v<LinkMessage>) {
    return {};
  } else {
    if (type != Index) return read_link_message<Index + 1>(type, reader);
    LinkMessage message(std::in_place_index<Index>);
    link_fields(reader, std::get<Index>(message));
    return message;
  }
}

}  // namespace

Buffer encode_link_message(const LinkMessage& message) {
  Buffer bytes;
  {
    protocol::Writer out(bytes);
    const auto* request = std::get_if<LinkRequest>(&message);
    out.reserve(usual_field_bytes + (request != nullptr ? request->request.body.size : 0));
    out.write_int8(static_cast<std::int8_t>(message.index()));
    FieldWriter writer(out);
    std::visit([&](const auto& one) { link_fields(writer, one); }, message);
  }
  return bytes;
}

Buffer encode_link_response(std::uint64_t number, const Answer& answer) {
  using Kind = LinkResponse::Kind;
  const Kind kind = answer.kind == AnswerKind::none    ? Kind::none
                    : answer.kind == AnswerKind::close ? Kind::close
                    : answer.kind == AnswerKind::relay ? Kind::relay
                                                       : Kind::body;
  const std::size_t size = answer.body.size() + answer.shared.size();
  Buffer bytes;
  {
    protocol::Writer out(bytes);
    constexpr std::size_t most_header_bytes = 15;
    out.reserve(most_header_bytes + size);
    out.write_int8(static_cast<std::int8_t>(LinkMessage(LinkResponse{}).index()));
    FieldWriter{out}(number, kind);
    out.write_count(size, compact_fields);
    out.write_raw(answer.body);
    for (const muster_bytes& part : answer.shared.parts()) out.write_raw(from_abi(part));
  }
  return bytes;
}

std::expected<LinkMessage, std::string_view> decode_link_message(Bytes bytes) {
  protocol::Reader in(bytes);
  FieldReader reader(in);
  LinkMessage message = read_link_message(static_cast<std::uint8_t>(in.read_int8()), reader);
  if (!in.ok()) return std::unexpected(in.error());
  if (auto* request = std::get_if<LinkRequest>(&message)) {
    request->request.struct_size = sizeof(muster_request);
  }
  const auto* response = std::get_if<LinkResponse>(&message);
  if (response != nullptr && response->kind > LinkResponse::Kind::relay) {
    return std::unexpected("unknown kind of response");
  }
  return message;
}

}  // namespace muster::host
