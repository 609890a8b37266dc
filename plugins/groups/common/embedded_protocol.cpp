#include <common/embedded_protocol.hpp>

#include <muster/protocol/reader.hpp>
#include <muster/protocol/writer.hpp>

#include <algorithm>

namespace muster::groups {
namespace {

using Assignment = protocol::ConsumerProtocolAssignment;
using Subscription = protocol::ConsumerProtocolSubscription;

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

protocol::Buffer encode_subscription(const Subscription& subscription, std::int16_t version) {
  return with_version(subscription, version);
}

protocol::Buffer encode_assignment(const Assignment& assignment, protocol::Bytes subscription) {
  const std::int16_t version = protocol::Reader(subscription).read_int16();
  return with_version(assignment,
                      std::clamp(version, Assignment::min_version, Assignment::max_version));
}

}  // namespace muster::groups
