#include "service/broker_needs.hpp"

#include "runtime/call_reply.hpp"
#include "runtime/kafka_error.hpp"

#include <muster/protocol/apis.hpp>
#include <muster/protocol/messages/create_topics_request.hpp>
#include <muster/protocol/messages/create_topics_response.hpp>

#include <algorithm>
#include <utility>

namespace muster::host {
namespace {

namespace kafka_api = protocol::api;

constexpr std::int16_t needed_creation_version = 7;
constexpr std::int16_t whichever_version = -1;

struct BrokerNeed {
  std::int16_t key;
  std::int16_t version;
  std::int16_t if_served;  // It applies if a group protocol serves this API.
  const char* consequence;
};

constexpr BrokerNeed broker_needs[] = {
    {kafka_api::fetch, whichever_version, kafka_api::offset_fetch, "consumers cannot read records"},
    {kafka_api::list_offsets, 6, kafka_api::offset_fetch, "assignors get no lag and no rates"},
    {kafka_api::create_topics, needed_creation_version, kafka_api::streams_group_heartbeat,
     "streams groups cannot create their internal topics"},
    {kafka_api::list_offsets, 7, kafka_api::streams_group_heartbeat,
     "streams groups cannot read the ends of their changelogs"},
    {kafka_api::fetch, 13, kafka_api::share_fetch, "share groups deliver no records"},
    {kafka_api::list_offsets, 7, kafka_api::share_fetch, "share groups find no start offsets"},
    {kafka_api::metadata, 12, kafka_api::share_fetch,
     "share groups cannot confirm that a topic was deleted"},
    {kafka_api::produce, 9, kafka_api::share_fetch, "share groups write no dead letters"},
    {kafka_api::describe_configs, 4, kafka_api::share_fetch,
     "share groups cannot verify a dead-letter topic"},
    {kafka_api::init_producer_id, 4, kafka_api::end_txn, "transactions get no producer ids"},
    {kafka_api::write_txn_markers, 2, kafka_api::end_txn, "transactions cannot end"},
};

bool claim_covers(const muster_api_claim& claim, std::int16_t version) {
  return version == whichever_version || (claim.min <= version && version <= claim.max);
}

bool anyone_serves(const ApiTable& apis, std::int16_t key,
                   std::int16_t version = whichever_version) {
  const ApiEntry* const entry = apis.find(key);
  return entry != nullptr && claim_covers(entry->claim, version);
}

bool protocol_serves(const ApiTable& apis, std::int16_t key) {
  const ApiEntry* const entry = apis.find(key);
  return entry != nullptr && entry->protocols != nullptr;
}

// The clients of a private protocol may do without Metadata.
bool serves_kafka_members(const ApiTable& apis) {
  return protocol_serves(apis, kafka_api::join_group) ||
         protocol_serves(apis, kafka_api::consumer_group_heartbeat) ||
         protocol_serves(apis, kafka_api::share_group_heartbeat) ||
         protocol_serves(apis, kafka_api::streams_group_heartbeat);
}

std::string creation_result(Bytes body, std::int16_t version) {
  const auto response = protocol::decode<protocol::CreateTopicsResponse>(body, version);
  if (!response || response->topics.size() != 1) return "got no valid response";
  const std::int16_t code = response->topics[0].error_code;
  return code == 0 ? "succeeded" : "got " + error_name(code);
}

}  // namespace

std::vector<std::string> missing_features(const Broker& broker, const ApiTable& apis) {
  const std::span claims(broker.table->apis, broker.table->api_count);
  std::vector<std::string> missing;
  for (const BrokerNeed& need : broker_needs) {
    if (!protocol_serves(apis, need.if_served)) continue;
    const auto claim = std::ranges::find(claims, need.key, &muster_api_claim::key);
    if (claim != claims.end() && claim_covers(*claim, need.version)) continue;
    std::string name(protocol::find_api(need.key)->name);
    if (need.version != whichever_version) name += " version " + std::to_string(need.version);
    missing.push_back("the broker '" + broker.name + "' does not serve " + name + ", so " +
                      need.consequence);
  }
  return missing;
}

BrokerNeeds::BrokerNeeds(const Broker& broker, Dispatcher& dispatcher, CoordinatorKind groups,
                         Log& log)
    : dispatcher_(dispatcher),
      log_(log),
      groups_(std::move(groups)),
      subject_("the broker '" + broker.name + "' "),
      relays_(broker.relays()),
      lacks_metadata_api_(serves_kafka_members(dispatcher.apis()) &&
                          !anyone_serves(dispatcher.apis(), kafka_api::metadata)),
      lacks_creation_(
          dispatcher.apis().find(kafka_api::find_coordinator)->built_in != BuiltIn::none &&
          !anyone_serves(dispatcher.apis(), kafka_api::create_topics, needed_creation_version)) {}

void BrokerNeeds::metadata_changed(const MetadataSnapshot& snapshot) {
  const std::lock_guard lock(mutex_);
  has_reported_ = true;
  has_topic_ = snapshot.by_name(groups_.topic) != nullptr;
  if (has_topic_) ticks_waited_.reset();
}

std::expected<void, std::string> BrokerNeeds::check() const {
  std::string why;
  const auto add = [&](const std::string& lack) { why += (why.empty() ? "" : ", and it ") + lack; };
  if (lacks_metadata_api_) add("does not serve Metadata, which every Kafka client needs");
  const std::lock_guard lock(mutex_);
  const std::string no_topic = "has not reported the topic " + groups_.topic + " through watch";
  if (!has_topic_ && lacks_creation_) {
    add(no_topic + " and does not serve CreateTopics version " +
        std::to_string(needed_creation_version) + ", with which the host would create it");
  } else if (ticks_waited_ > ticks_for_creation) {
    add(no_topic + "; the host's CreateTopics request " + creation_result_);
  } else if (relays_ && !has_reported_ && ticks_ > ticks_for_creation) {
    add("has not reported its topics through watch");
  }
  if (why.empty()) return {};
  return std::unexpected("no group can work: " + subject_ + why);
}

void BrokerNeeds::tick() {
  bool repeats = false;
  {
    const std::lock_guard lock(mutex_);
    ++ticks_;
    repeats = ticks_waited_ && ++*ticks_waited_ > ticks_for_creation && creations_in_flight_ == 0;
  }
  if (const auto met = check(); std::exchange(logged_, met) != met) {
    met ? log_.info("host", subject_ + "now offers what groups need")
        : log_.error("host", met.error());
  }
  if (repeats) create_topic_of(groups_, *this, [](bool) {});
}

void BrokerNeeds::call(InternalCall call, ReplyTo to) {
  const std::int16_t version = call.version;
  const auto request = protocol::decode<protocol::CreateTopicsRequest>(call.body, version);
  if (!request || request->topics.size() != 1 || request->topics[0].name != groups_.topic) {
    return dispatcher_.call(std::move(call), std::move(to));
  }
  {
    const std::lock_guard lock(mutex_);
    if (!has_topic_ && !ticks_waited_) ticks_waited_ = 0;
    ++creations_in_flight_;
  }
  const auto done = [this, version, client = std::move(to)](OwnedAnswer answer) {
    answer.join();
    {
      const std::lock_guard lock(mutex_);
      --creations_in_flight_;
      creation_result_ = creation_result(answer.body, version);
    }
    client.deliver(answer.release());
  };
  dispatcher_.call(std::move(call), {std::make_shared<CallReply>(done), 0});
}

void BrokerNeeds::close_connection(std::uint64_t connection) {
  dispatcher_.close_connection(connection);
}

}  // namespace muster::host
