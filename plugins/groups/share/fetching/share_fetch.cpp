#include "fetching/share_fetch.hpp"

#include <algorithm>
#include <expected>
#include <string>
#include <utility>
#include <vector>

#include "acknowledging/acknowledge.hpp"
#include "fetching/delivery_step.hpp"
#include "fetching/fetch_end.hpp"
#include "fetching/fetch_plan.hpp"
#include "fetching/leader_changes.hpp"
#include "fetching/read_call.hpp"
#include "list_index.hpp"
#include "sessions/close_session.hpp"
#include "sessions/topic_checks.hpp"

namespace muster::share {
namespace {

using protocol::Error;

constexpr std::int16_t first_fetch_with_renew = 2;
constexpr std::int8_t exact_mode = 1;  // the other one takes whole batches
constexpr std::size_t max_session_partitions = 200'000;

class ShareFetch {
 public:
  ShareFetch(const DeliveryContext& context, const sdk::Request& request,
             const ShareFetchRequest& message, sdk::Decision& decision)
      : context_(context),
        request_(request),
        message_(message),
        step_(context, *message.group_id, decision),
        topics_(request, context.host, context.metadata()),
        id_{std::string(*message.member_id), request.node()} {
    step_.client_id = request.client_id();
  }

  void finish() { step_.finish(); }
  void decide() {
    if (const auto session = enter_session(); !session) return refuse(session.error());
    if (is_refused_) return;
    acknowledge_all();
    if (message_.share_session_epoch == closing_epoch) {
      answer({});
      return close_session(step_, id_, request_.connection());
    }
    if (renews()) return answer({});
    fetch();
  }

 private:
  using Entered = std::expected<void, Error>;

  [[nodiscard]] bool renews() const {
    return request_.version() >= first_fetch_with_renew && message_.is_renew_ack;
  }
  void refuse(Error error) {
    send({.version = request_.version(), .error = error}, std::nullopt, step_.decision);
  }

  Entered enter_session() {
    const Session* known = step_.group.find_session(id_);
    const std::int32_t epoch = message_.share_session_epoch;
    if (const Error wrong = check_session(message_, known); wrong != Error::none) {
      return std::unexpected(wrong);
    }
    std::size_t named_count = 0;
    for (const auto& topic : message_.topics) named_count += topic.partitions.size();
    const std::size_t kept = epoch > opening_epoch ? known->partitions.size() : 0;
    if (std::max(named_count, kept) > max_session_partitions) {
      context_.host.warn("refused ShareFetch: the session exceeds the limit of ",
                         max_session_partitions, " partitions");
      return std::unexpected(Error::invalid_request);
    }
    if (epoch == opening_epoch) return open_session(known);
    if (epoch == closing_epoch) {
      step_.see_own_changes();
      return {};
    }
    end_overtaken_fetches(step_, id_, request_.connection());
    move_session(*known);
    return {};
  }

  Entered open_session(const Session* known) {
    end_fetches(step_, id_, request_.connection());
    const std::int64_t others = context_.sessions.at(id_.node) - (known == nullptr ? 0 : 1);
    if (others >= context_.settings.max_share_sessions()) {
      if (known != nullptr) step_.note(SessionClosed{id_});
      return wait_to_be_refused();
    }
    session_.connection = request_.connection();
    session_.add(named(), false);
    SessionOpened opened{id_, request_.connection(), {}};
    for (const SessionPartition& one : session_.partitions) opened.partitions.push_back(one.id);
    step_.note(opened);
    if (context_.settings.is_ordered(step_.group_id)) {
      // A client that fetches again has finished its work, and cannot acknowledge that any more.
      for (const auto& [id, leader] : step_.group.leaders) release_all(step_, id, id_);
      step_.wake();
    }
    return {};
  }

  // Not before its wait is over, so that nobody asks again at once.
  Entered wait_to_be_refused() {
    if (message_.max_wait_ms <= 0) return std::unexpected(Error::share_session_limit_reached);
    is_refused_ = true;
    WaitingFetch waiting = to_waiting();
    waiting.is_refused = true;
    step_.note(FetchWaits{request_.id(), std::move(waiting)});
    step_.decision.park(request_.id(), static_cast<std::uint32_t>(message_.max_wait_ms));
    return {};
  }

  void move_session(const Session& known) {
    SessionMoved moved{id_, next_session_epoch(known.epoch), {}, {}};
    ListIndex partitions(known.partitions, &SessionPartition::id);
    for (const TopicPartition& id : named()) {
      if (!partitions.contains(id)) moved.added.push_back(id);
    }
    for (const auto& topic : message_.forgotten_topics_data) {
      for (const std::int32_t partition : topic.partitions) {
        moved.forgotten.push_back({topic.topic_id, partition});
      }
    }
    session_ = known;
    session_.epoch = moved.epoch;
    session_.add(moved.added, true);
    session_.forget(moved.forgotten);
    step_.note(moved);
  }

  [[nodiscard]] std::vector<TopicPartition> named() const {
    std::vector<TopicPartition> ids;
    for (const auto& topic : message_.topics) {
      for (const auto& partition : topic.partitions) {
        ids.push_back({topic.topic_id, partition.partition_index});
      }
    }
    return ids;
  }

  void acknowledge_all() {
    if (!acknowledges(message_)) return;
    const bool knows_renew = request_.version() >= first_fetch_with_renew;
    acknowledged_ = acknowledge(step_, {id_, {knows_renew, renews()}},
                                acknowledgements_of(message_.topics), topics_);
  }

  void fetch() {
    std::vector<TopicPartition> wanted;
    std::vector<PartitionResult> failed;
    context_.topic_metrics.begin_request();
    for (const SessionPartition& one : session_.partitions) {
      context_.count(TopicMetrics::Meter::fetch, one.id);
      Error error = topics_.check(one.id);
      if (error == Error::none && context_.is_led_elsewhere(id_, one.id))
        error = Error::not_leader_or_follower;
      if (error == Error::none) wanted.push_back(one.id);
      if (error != Error::none) failed.push_back({one.id, error});
    }
    // A topic that the upstream has just created may be missing from the snapshot for a moment.
    const bool awaits_metadata =
        wanted.empty() && id_.is_at_upstream_node() &&
        std::ranges::any_of(failed, protocol::retriable, &PartitionResult::error);
    if (wanted.empty() && !awaits_metadata) return answer(std::move(failed));
    const std::int8_t mode = message_.share_acquire_mode;
    if (mode < 0 || mode > exact_mode) return refuse(Error::unknown_server_error);
    if (message_.max_bytes <= 0 || message_.max_records <= 0) return answer(std::move(failed));

    WaitingFetch waiting = to_waiting();
    if (awaits_metadata) {
      waiting.limits.deadline_ms =
          std::min(waiting.limits.deadline_ms, waiting.since_ms + retry_pause_ms);
    }
    waiting.partitions = in_turn(std::move(wanted), message_.share_session_epoch);
    waiting.failed = std::move(failed);
    waiting.acknowledged = std::move(acknowledged_);
    start_fetch(step_, request_.id(), waiting);
  }

  [[nodiscard]] WaitingFetch to_waiting() const {
    WaitingFetch waiting;
    waiting.session = id_;
    waiting.connection = request_.connection();
    waiting.client_id = request_.client_id();
    waiting.principal = request_.principal();
    waiting.client_host = request_.client_host();
    waiting.version = request_.version();
    waiting.session_epoch = message_.share_session_epoch;
    waiting.since_ms = context_.monotonic_ms();
    FetchLimits& limits = waiting.limits;
    limits.deadline_ms = waiting.since_ms + std::max(message_.max_wait_ms, 0);
    limits.max_bytes = message_.max_bytes;
    limits.min_bytes = std::min(message_.min_bytes, limits.max_bytes);
    limits.max_records = message_.max_records;
    limits.batch_size = message_.batch_size;
    limits.exact = message_.share_acquire_mode == exact_mode;
    return waiting;
  }

  // Without records.
  void answer(std::vector<PartitionResult> failed) {
    const AnsweredFetch of{id_, request_.version(), message_.share_session_epoch, &session_,
                           acknowledged_};
    send(to_answer(step_, of, to_answers(failed)), std::nullopt, step_.decision);
  }

  const DeliveryContext& context_;
  const sdk::Request& request_;
  const ShareFetchRequest& message_;
  DeliveryStep step_;
  TopicChecks topics_;
  const SessionId id_;
  Session session_;  // as it will be
  bool is_refused_ = false;
  std::vector<PartitionResult> acknowledged_;
};

}  // namespace

void share_fetch(const DeliveryContext& context, const sdk::Request& request,
                 const ShareFetchRequest& message, sdk::Decision& decision) {
  const Error error = check_request(message, request, context.host, context.settings);
  if (error == Error::unsupported_version) {
    drop_sessions(context, message.group_id.value_or(""), decision);
  }
  if (error != Error::none) {
    return send({.version = request.version(), .error = error}, std::nullopt, decision);
  }
  ShareFetch fetch(context, request, message, decision);
  fetch.decide();
  fetch.finish();
}

}  // namespace muster::share
