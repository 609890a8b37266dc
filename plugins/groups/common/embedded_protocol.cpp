#include <common/embedded_protocol.hpp>

#include <muster/protocol/reader.hpp>
#include <muster/protocol/writer.hpp>

#include <algorithm>

namespace muster::groups {
namespace {

using Assignment = protocol::ConsumerProtocolAssignment;
using Subscription = protocol::ConsumerProtocolSubscription;

template <class Message>
std::optional<Message> read_embedded(protocol::Bytes bytes) {
  protocol::Reader in(bytes);
  const std::int16_t version = in.read_int16();
  if (!in.ok() || version < Message::min_version) return std::nullopt;
  Message message;
  message.read(in, std::min(version, Message::max_version));
  return in.ok() ? std::optional(std::move(message)) : std::nullopt;
}

template <class Message>
protocol::Buffer with_version(const Message& message, std::int16_t version) {
  protocol::Buffer out;
  {
    protocol::Writer writer(out);
    writer.write_int16(version);
    message.write(writer, version);
  }
  return out;
}

}  // namespace

std::optional<Subscription> read_subscription(protocol::Bytes bytes) {
  return read_embedded<Subscription>(bytes);
}

bool is_sticky_assignor(std::string_view name) {
  return name == "sticky" || name == "cooperative-sticky";
}

bool is_stock_assignor(std::string_view name) {
  return name == "range" || name == "roundrobin" || name == "RoundRobinAssigner" ||
         name == "rack-affinity" || is_sticky_assignor(name);
}

std::optional<Subscription> read_subscription_leniently(protocol::Bytes bytes) {
  if (auto subscription = read_subscription(bytes)) return subscription;
  protocol::Reader in(bytes);
  if (in.read_int16() < 0) return std::nullopt;
  Subscription subscription;
  subscription.read(in, 0);
  return in.ok() && in.remaining() == 0 ? std::optional(std::move(subscription)) : std::nullopt;
}

std::optional<Assignment> read_assignment(protocol::Bytes bytes) {
  return read_embedded<Assignment>(bytes);
}

protocol::Buffer encode_subscription(const Subscription& subscription, std::int16_t version) {
  return with_version(subscription, version);
}

protocol::Buffer encode_assignment(const Assignment& assignment, protocol::Bytes subscription) {
  const std::int16_t version = protocol::Reader(subscription).read_int16();
  return with_version(assignment,
                      std::clamp(version, Assignment::min_version, Assignment::max_version));
}

}  // namespace muster::groups
