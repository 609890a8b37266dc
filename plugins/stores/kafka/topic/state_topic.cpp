#include "topic/state_topic.hpp"

#include <algorithm>

#include <muster/protocol/messages/metadata_request.hpp>
#include <muster/protocol/messages/metadata_response.hpp>
#include <muster/sdk/host.hpp>

#include "topic/error_texts.hpp"
#include "topic/topic_partition.hpp"

namespace muster::kafka_store {
namespace {

constexpr std::chrono::milliseconds metadata_pause{25};
constexpr std::chrono::milliseconds metadata_timeout{3'000};
// Requests rotate over the brokers, so one whose metadata lags cannot deny the topic for this long.
constexpr std::chrono::seconds deletion_delay{10};
constexpr std::chrono::seconds outage_delay{5};

}  // namespace

void StateTopic::find(std::uint32_t shards, TopicDone done) {
  refresh([this, shards, done = std::move(done)](const client::Result<void>& listed) mutable {
    if (!listed) return done(listed);
    if (!id_.is_zero()) return check_partitions(shards, std::move(done));
    done(client::fail(client::Cause::settings,
                      "the upstream has no topic " + name_ + "; check cluster.name"));
  });
}

void StateTopic::prepare(std::uint32_t shards, TopicDone done) {
  refresh([this, shards, done = std::move(done)](const client::Result<void>& listed) mutable {
    if (!listed) return done(listed);
    if (!id_.is_zero()) return check_existing(shards, std::move(done));
    // A broker learns of a new topic a little after the controller.
    if (created_)
      return done(client::fail(client::Cause::unreachable,
                               "the brokers do not list the new topic " + name_ + " yet"));
    create_topic(
        cluster_, brokers_.begin()->first, name_, shards, Creation::create,
        [this, shards, done = std::move(done)](const client::Result<TopicPlan>& plan) mutable {
          if (!plan) return done(std::unexpected(plan.error()));
          created_ = true;
          prepare(shards, std::move(done));
        });
  });
}

void StateTopic::rehearse(std::uint32_t shards, TopicDone done) {
  refresh([this, shards, done = std::move(done)](const client::Result<void>& listed) mutable {
    if (!listed) return done(listed);
    if (!id_.is_zero()) return check_existing(shards, std::move(done));
    create_topic(cluster_, brokers_.begin()->first, name_, shards, Creation::validate_only,
                 [this, done = std::move(done)](client::Result<TopicPlan> plan) mutable {
                   if (!plan) return done(std::unexpected(plan.error()));
                   replicas_ = plan->replicas;
                   configs_ = std::move(plan->configs);
                   done(check_rights());
                 });
  });
}

void StateTopic::check_existing(std::uint32_t shards, TopicDone done) {
  check_partitions(shards, [this, done = std::move(done)](client::Result<void> usable) mutable {
    if (usable) usable = check_rights();
    usable ? check_settings(std::move(done)) : done(usable);
  });
}

void StateTopic::check_settings(TopicDone done) {
  read_settings(cluster_, name_,
                [this, done = std::move(done)](client::Result<TopicConfigs> configs) mutable {
                  if (!configs) return done(std::unexpected(configs.error()));
                  configs_ = std::move(*configs);
                  done(judge_settings(name_, configs_, replicas_));
                });
}  // NOLINT(clang-analyzer-cplusplus.NewDeleteLeaks): it cannot follow a stored closure

std::vector<std::string> StateTopic::drawbacks() const {
  // A classic member with one topic: its ids, its address, its subscription and its assignment.
  constexpr std::uint64_t member_bytes = 300;
  std::vector<std::string> found;
  const std::int64_t in_sync = config_number(configs_, "min.insync.replicas").value_or(1);
  if (replicas_ != 0 && std::cmp_greater_equal(in_sync, replicas_)) {
    found.push_back(sdk::text("the topic ", name_, " has replicas=", replicas_,
                              " and min.insync.replicas=", in_sync,
                              ", so groups stop while one of its brokers is down"));
  }
  if (const std::uint64_t bytes = max_write_bytes(); bytes < max_record_batch_bytes) {
    found.push_back(sdk::text("the topic ", name_, " takes writes of ", bytes,
                              " bytes (max.message.bytes), so one change of a group can have ",
                              commit_limit(bytes), " bytes, which allows groups of roughly ",
                              commit_limit(bytes) / member_bytes, " members with one topic each"));
  }
  return found;
}

// Each partition of a shard has had a claim, and one that was added later has no record.
void StateTopic::check_partitions(std::uint32_t shards, TopicDone done) {
  if (shards == 0) return done({});
  has_other_count_ = shards > partitions();
  if (has_other_count_) return done(wrong_count(partitions(), shards));
  if (shards == partitions()) shards_ = shards;
  if (shards == shards_) return done({});
  const auto end_of = [this](std::uint32_t partition, auto then) {
    open_partition(*this, partition)->list_offset(Partition::Edge::end, std::move(then));
  };
  end_of(shards - 1, [=, this, done = std::move(done)](const auto& last) mutable {
    end_of(shards, [=, this, done = std::move(done)](const auto& added) mutable {
      if (!last || !added) {
        return done(
            client::fail(client::Cause::unreachable, (last ? added : last).error().message));
      }
      has_other_count_ = *last == 0 || *added != 0;
      if (has_other_count_) return done(wrong_count(partitions(), shards));
      shards_ = shards;
      done({});
    });
  });
}

client::Result<void> StateTopic::wrong_count(std::size_t found, std::uint32_t shards) const {
  return client::fail(client::Cause::settings,
                      sdk::text("the topic ", name_, " has ", found,
                                " partitions, but this host has ", shards, " shards"));
}

client::Result<void> StateTopic::check_rights() const {
  if (authorized_operations_ == INT32_MIN) return {};  // the broker does not report them
  using enum sdk::Operation;
  std::string missing;
  for (const auto& [operation, word] : {std::pair{read, "READ"},
                                        {write, "WRITE"},
                                        {remove, "DELETE"},
                                        {describe_configs, "DESCRIBE_CONFIGS"}}) {
    if ((authorized_operations_ & (1 << static_cast<int>(operation))) != 0) continue;
    missing += sdk::text(missing.empty() ? "" : ", ", word);
  }
  if (missing.empty()) return {};
  return client::fail(client::Cause::settings, lack_of(missing, name_));
}

void StateTopic::refresh(TopicDone done) {
  if (done) waiting_.push_back(std::move(done));
  refresh_wanted_ = true;
  if (!refreshing_) send_refresh();
}

void StateTopic::send_refresh() {
  refreshing_ = std::exchange(refresh_wanted_, false);
  if (!refreshing_) return;
  protocol::MetadataRequest request;
  request.topics->push_back({.name = name_});
  request.allow_auto_topic_creation = false;
  request.include_topic_authorized_operations = true;
  client::ClusterCall call = client::cluster_call(request, 12, 12);
  call.timeout = metadata_timeout;
  using Response = protocol::MetadataResponse;
  client::ask<Response>(cluster_, client::any_node, std::move(call),
                        [this, callers = std::exchange(waiting_, {})](
                            const client::Result<Response>& response) mutable {
                          cluster_.after(metadata_pause, [this] { send_refresh(); });
                          note_contact(response ? nullptr : &response.error());
                          const auto result =
                              response ? adopt(*response) : std::unexpected(response.error());
                          for (TopicDone& caller : callers) caller(result);
                        });
}

void StateTopic::note_contact(const client::Failure* failure) {
  if (failure == nullptr) {
    failing_since_.reset();
    return outage_.clear();
  }
  missing_since_.reset();
  if (!failing_since_) failing_since_ = Clock::now();
  if (Clock::now() - *failing_since_ >= outage_delay)
    outage_ = "no broker responds: " + failure->what;
}

client::Result<void> StateTopic::adopt(const protocol::MetadataResponse& response) {
  if (other_cluster_) return client::fail(client::Cause::settings, *other_cluster_);
  const auto is_node = [](const auto& broker) { return broker.node_id >= 0; };
  if (std::ranges::none_of(response.brokers, is_node) || response.topics.empty()) {
    return client::fail(client::Cause::unreachable, "the upstream lists no live broker");
  }
  const std::string_view cluster_id = response.cluster_id.value_or("");
  if (!cluster_id_) cluster_id_ = cluster_id;
  if (cluster_id != *cluster_id_) {
    other_cluster_ =
        sdk::text("the upstream is now cluster ", cluster_id, ", but the topic ", name_,
                  " is in cluster ", *cluster_id_, "; check upstream.bootstrap.servers");
    if (events_.other_cluster) events_.other_cluster(*other_cluster_);
    return client::fail(client::Cause::settings, *other_cluster_);
  }
  brokers_.clear();
  for (const auto& broker : response.brokers) {
    if (!is_node(broker)) continue;
    brokers_[broker.node_id] = {std::string(broker.host), static_cast<std::uint16_t>(broker.port)};
  }
  cluster_.set_brokers(brokers_);

  const auto& topic = response.topics.front();
  authorized_operations_ = topic.topic_authorized_operations;
  if (topic.error_code != 0 || topic.partitions.empty() || topic.topic_id.is_zero())
    return not_listed(topic.error_code);
  // Without a successor, a topic that is listed again was never deleted.
  if (!exists()) std::erase(former_ids_, topic.topic_id);
  if (std::ranges::count(former_ids_, topic.topic_id) != 0) {
    return client::fail(client::Cause::unreachable, "a broker still lists the deleted topic");
  }
  missing_since_.reset();
  if (!id_.is_zero() && topic.topic_id != id_) {
    forget(sdk::text("the topic ", name_, " was deleted and created again (its id was ",
                     id_.to_string(), " and is ", topic.topic_id.to_string(), ")"));
  }
  if (topic.partitions.size() < shards_) return wrong_count(topic.partitions.size(), shards_);
  id_ = topic.topic_id;
  leaders_.resize(std::max(leaders_.size(), topic.partitions.size()));
  replicas_ = topic.partitions.front().replica_nodes.size();
  for (const auto& partition : topic.partitions) {
    const auto index = static_cast<std::size_t>(partition.partition_index);
    replicas_ = std::min(replicas_, partition.replica_nodes.size());
    // A broker whose view lags must not take a partition back to an earlier leader.
    if (index >= leaders_.size() || partition.leader_epoch < leaders_[index].epoch) continue;
    leaders_[index] = {partition.leader_id, partition.leader_epoch};
  }
  return {};
}

client::Result<void> StateTopic::not_listed(std::int16_t error_code) {
  const protocol::Error error{error_code};
  if (error == protocol::Error::topic_authorization_failed) {
    return client::fail(client::Cause::settings,
                        lack_of("CREATE, READ, WRITE, DELETE, DESCRIBE_CONFIGS", name_));
  }
  if (error == protocol::Error::unknown_topic_or_partition) {
    if (id_.is_zero()) return {};
    if (!missing_since_) missing_since_ = Clock::now();
    if (Clock::now() - *missing_since_ >= deletion_delay) {
      forget("the topic " + name_ + " was deleted");
      return {};
    }
  }
  const bool passes = error_code == 0 || protocol::retriable(error);
  return client::fail(
      passes ? client::Cause::unreachable : client::Cause::settings,
      sdk::text("the upstream does not list the topic ", name_, ": ", error_text(error_code)));
}

void StateTopic::forget(const std::string& why) {
  former_ids_.push_back(std::exchange(id_, {}));
  leaders_.clear();
  created_ = false;
  if (events_.deleted) events_.deleted(why);
}

}  // namespace muster::kafka_store
