#include "net/client_profile.hpp"

#include <muster/protocol/apis.hpp>
#include <muster/protocol/messages/api_versions_request.hpp>
#include <muster/protocol/messages/list_offsets_request.hpp>

#include <algorithm>
#include <array>
#include <charconv>

#include "config/old_releases.hpp"
#include "net/small_message.hpp"

namespace muster::host {
namespace {

// Before 1.20.7, franz-go confirms a revocation in its next heartbeat, even if the application's
// callback still runs. It sends its module's version, in which "v1.20.7-0.DATE-HASH" is a commit
// before that release. Any other text may be an old version too.
bool is_safe_franz_go(std::string_view version) {
  constexpr std::array first_safe{1U, 20U, 7U};
  std::array<unsigned, 3> numbers{};
  for (unsigned& number : numbers) {
    if (!version.starts_with(&number == numbers.data() ? 'v' : '.')) return false;
    const auto parsed =
        std::from_chars(version.data() + 1, version.data() + version.size(), number);
    if (parsed.ec != std::errc{}) return false;
    version.remove_prefix(static_cast<std::size_t>(parsed.ptr - version.data()));
  }
  return numbers > first_safe || (numbers == first_safe && version.empty());
}

}  // namespace

void ClientProfile::on_request(const muster_request& request) {
  using Request = protocol::ApiVersionsRequest;
  constexpr std::int16_t first_with_name = 3;
  if (is_named || request.api_key != Request::api_key || request.version < first_with_name) return;
  const auto message = decode_small<Request>(from_abi(request.body), request.version);
  if (!message) return;
  const std::string_view name = message->client_software_name;
  const std::string_view version = message->client_software_version;
  const bool is_recent_franz_go = name == "kgo" && is_safe_franz_go(version);
  // A wrapper can choose any name, but many mention the library in their version.
  const bool is_librdkafka = name.contains("rdkafka") || name.starts_with("confluent-kafka") ||
                             version.contains("rdkafka");
  using Row = std::pair<bool, ClientProfile>;
  // clang-format off
  const std::array table{
    // short interval, holds, states timeout, in order, resets twice, close awaits, late, ignores
    Row{name == "apache-kafka-java",  {true,  true,  true,  true,  false, true,  true,  false}},
    Row{is_recent_franz_go,           {true,  false, false, true,  false, false, false, false}},
    Row{is_librdkafka,                {false, true,  false, true,  true,  false, false, false}},
    Row{name == "platformatic-kafka", {false, false, false, false, false, false, false, true}},
    Row{name == "muster",             {false, false, false, false, false, false, false, false}},
    Row{true,                         ClientProfile{}}};
  // clang-format on
  *this = std::ranges::find(table, true, &Row::first)->second;
  if (name == "muster") old_release = old_release_of(version);
}

std::shared_ptr<ClientWaits> ClientWaits::Table::of(const muster_request& request) {
  const std::hash<std::string_view> hash;
  const std::size_t key = hash(from_abi(request.client_host)) ^ hash(from_abi(request.client_id));
  // It is made outside the lock, because its deleter takes that.
  std::shared_ptr<ClientWaits> fresh(new ClientWaits, [this, key](const ClientWaits* ended) {
    delete ended;
    const std::scoped_lock lock(mutex_);
    const auto found = by_hash_.find(key);
    if (found != by_hash_.end() && found->second.expired()) by_hash_.erase(found);
  });
  const std::scoped_lock lock(mutex_);
  if (auto known = by_hash_[key].lock()) return known;
  by_hash_[key] = fresh;
  return fresh;
}

void ClientWaits::on_request(const muster_request& request) {
  constexpr std::int16_t last_fetch_with_replica_id = 14;
  constexpr std::int16_t first_lookup_with_timeout = 10;
  const Bytes body = from_abi(request.body);
  if (request.api_key == protocol::api::fetch) {
    protocol::Reader in(body);
    if (request.version <= last_fetch_with_replica_id) in.read_int32();
    if (const std::int32_t ms = in.read_int32(); ms > fetch_wait_ms) fetch_wait_ms = ms;
  } else if (request.api_key == protocol::api::list_offsets &&
             request.version >= first_lookup_with_timeout) {
    const auto message = decode_small<protocol::ListOffsetsRequest>(body, request.version);
    const std::int32_t ms = message ? message->timeout_ms : 0;
    if (ms > 0 && (request_timeout_ms == 0 || ms < request_timeout_ms)) request_timeout_ms = ms;
  }
}

}  // namespace muster::host
