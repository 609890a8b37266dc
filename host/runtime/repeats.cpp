#include "runtime/repeats.hpp"

#include <algorithm>
#include <functional>
#include <string_view>

#include "runtime/permissions.hpp"
#include "runtime/shard/shard_core.hpp"
#include "runtime/verdicts.hpp"

namespace muster::host {
namespace {

bool is_same_request(const Repeat& repeat, const muster_request& request) {
  const std::string_view bytes = repeat.bytes;
  return request.api_key == repeat.api_key && request.version == repeat.version &&
         text_from_abi(request.body) == bytes.substr(0, repeat.body_size) &&
         from_abi(request.client_id) == bytes.substr(repeat.body_size, repeat.client_id_size);
}

// Checks what can change without an event in the shard.
bool still_holds(const Repeat& repeat, const muster_request& request, std::int64_t now_ms) {
  const SpaceContext& space = repeat.shard->space;
  if (now_ms >= repeat.until_ms || !repeat.shard->has_lease()) return false;
  if (repeat.interval.ms != 0 && space.pace->floor_ms(now_ms) != repeat.interval.floor_ms) {
    return false;
  }
  const std::string_view group =
      std::string_view(repeat.bytes)
          .substr(std::size_t{repeat.body_size} + repeat.client_id_size, repeat.group_size);
  Inquiry inquiry;
  const bool may_read = inquiry.run(
      [&] { return is_allowed(space.authorize, request, {read_operation, group_acl, group}); });
  return may_read && !inquiry.has_misses();
}

}  // namespace

Repeats::Entry* Repeats::place_for(std::size_t hash) {
  const auto same = std::ranges::find(entries_, hash, &Entry::hash);
  if (same != entries_.end()) return &*same;
  if (!entries_.empty()) {
    Entry& next = entries_[turn_++ % entries_.size()];
    if (next.repeat->heard_ms == Repeat::ended) return &next;
  }
  if (entries_.size() == max_count) return nullptr;
  return &entries_.emplace_back(Entry{hash, std::make_shared<Repeat>()});
}

std::shared_ptr<Repeat> Repeats::add(const muster_request& request, Bytes response) {
  const Offer* const offer = Offer::current;
  const std::size_t size =
      request.body.size + request.client_id.size + request.key.size + response.size();
  if (offer == nullptr || offer->request_ != request.id || size > max_bytes) return nullptr;
  const std::size_t hash = std::hash<std::string_view>{}(text_from_abi(request.body));
  Entry* const place = offer->repeats_.place_for(hash);
  if (place == nullptr) return nullptr;

  auto repeat = std::make_shared<Repeat>();
  repeat->api_key = offer->repeats_.api_key_ = request.api_key;
  repeat->version = request.version;
  repeat->body_size = static_cast<std::uint16_t>(request.body.size);
  repeat->client_id_size = static_cast<std::uint16_t>(request.client_id.size);
  repeat->group_size = static_cast<std::uint16_t>(request.key.size);
  repeat->bytes.reserve(size);
  for (const std::string_view part : {text_from_abi(request.body), from_abi(request.client_id),
                                      from_abi(request.key), text_from_abi(to_abi(response))}) {
    repeat->bytes += part;
  }
  *place = {hash, repeat};
  return repeat;
}

std::optional<Bytes> Repeats::respond(const muster_request& request, ReplyTiming timing,
                                      std::int64_t now_ms) {
  if (request.body.size > max_bytes) return std::nullopt;
  const std::size_t hash = std::hash<std::string_view>{}(text_from_abi(request.body));
  const auto found = std::ranges::find(entries_, hash, &Entry::hash);
  if (found == entries_.end()) return std::nullopt;
  Repeat& repeat = *found->repeat;
  timing.can_relay = repeat.timing.can_relay;
  std::int64_t heard_ms = repeat.heard_ms;
  if (heard_ms == Repeat::ended || timing != repeat.timing || !is_same_request(repeat, request) ||
      !still_holds(repeat, request, now_ms) ||
      !repeat.heard_ms.compare_exchange_strong(heard_ms, now_ms)) {
    return std::nullopt;
  }
  count_.add(*repeat.shard->space.pace, now_ms, repeat.interval.ms);
  return Bytes(reinterpret_cast<const std::uint8_t*>(repeat.bytes.data()), repeat.bytes.size())
      .subspan(std::size_t{repeat.body_size} + repeat.client_id_size + repeat.group_size);
}

}  // namespace muster::host
