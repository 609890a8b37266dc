// Any bytes as the user data of a classic Streams member, as its endpoint and as a host name. What
// is accepted is encoded and decoded again unchanged.
#include <cstdlib>

#include <common/assignment_info.hpp>
#include <common/subscription_info.hpp>

namespace {

template <class Info>
void check_round_trip(muster::protocol::Bytes bytes) {
  const auto info = Info::decode(bytes);
  if (!info) return;
  const auto again = Info::decode(info->encode());
  if (!again || *again != *info) std::abort();
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace streams = muster::streams;
  const muster::protocol::Bytes bytes(data, size);
  check_round_trip<streams::SubscriptionInfo>(bytes);
  check_round_trip<streams::AssignmentInfo>(bytes);

  const std::string_view text = muster::protocol::as_text(bytes);
  const auto host = streams::HostInfo::parse(text);
  if (host && !text.contains(host->host)) std::abort();

  streams::AssignmentInfo info;
  info.partitions_by_host[{std::string(text), 1}] = {};
  if (!streams::AssignmentInfo::decode(info.encode())) std::abort();
  return 0;
}
