// Creates a state topic within what the upstream's topic policy allows.
//
// A policy gives its reasons only as text, so what it allows is found with requests that only
// validate. The search takes the first accepted one of several reduced requests, and then adds each
// missing setting with the best value that is accepted.
#include <deque>

#include <muster/protocol/messages/create_topics_request.hpp>
#include <muster/protocol/messages/create_topics_response.hpp>

#include "topic/administration.hpp"
#include "topic/error_texts.hpp"

namespace muster::kafka_store::creation {
namespace {

using protocol::Error;

constexpr std::int16_t wanted_replicas = 3;
constexpr std::int16_t default_replicas = -1;

struct Draft {
  std::uint32_t partitions = 0;
  std::int16_t replicas = 0;
  TopicConfigs configs{};
};

struct Verdict {
  Error error = Error::none;
  std::string text;  // of the error
  TopicPlan plan;
};

Draft ideal(std::uint32_t partitions, std::int16_t replicas) {
  Draft draft{partitions, replicas};
  for (const TopicRule& rule : topic_rules(replicas == 1 ? 1 : wanted_replicas)) {
    draft.configs.emplace(rule.name, rule.values.front());
  }
  return draft;
}

// A policy may demand a setting as well as forbid one. The drafts with one partition come last, and
// only show whether the number of partitions is the obstacle.
std::deque<Draft> reduced_drafts(const Draft& refused) {
  std::deque<Draft> drafts;
  for (const std::uint32_t partitions : {refused.partitions, 1U}) {
    for (const std::int16_t replicas : {refused.replicas, default_replicas}) {
      const Draft whole = ideal(partitions, replicas);
      drafts.push_back(whole);
      for (const TopicRule& rule : topic_rules(wanted_replicas)) {
        drafts.emplace_back(whole).configs.erase(std::string(rule.name));
      }
      drafts.push_back({partitions, replicas});
    }
  }
  drafts.pop_front();
  return drafts;
}

bool is_refusal(Error error) {
  return error == Error::policy_violation || error == Error::invalid_config ||
         error == Error::invalid_replication_factor || error == Error::invalid_partitions;
}

Verdict read_verdict(const protocol::CreateTopicsResponse::CreatableTopicResult& result) {
  Verdict verdict{
      Error{result.error_code}, error_text(result.error_code, result.error_message), {}};
  verdict.plan.replicas = static_cast<std::size_t>(std::max<int>(result.replication_factor, 0));
  if (!result.configs) return verdict;
  for (const auto& config : *result.configs) {
    if (config.value) verdict.plan.configs.emplace(config.name, *config.value);
  }
  return verdict;
}

class Search : public std::enable_shared_from_this<Search> {
 public:
  Search(client::Cluster& cluster, std::int32_t node, std::string topic, Creation mode,
         TopicPlanned done)
      : cluster_(cluster),
        node_(node),
        topic_(std::move(topic)),
        mode_(mode),
        done_(std::move(done)) {}

  // The controller counts registered brokers, so a broker that is restarting does not cost a
  // replica, as it would if this counted the brokers in Metadata.
  void start(const Draft& draft) {
    send(draft, mode_, [this, draft](Verdict verdict) {
      if (verdict.error == Error::none) return done_(std::move(verdict.plan));
      if (verdict.error == Error::invalid_replication_factor && draft.replicas > 1) {
        return drop_replica(ideal(draft.partitions, static_cast<std::int16_t>(draft.replicas - 1)));
      }
      partitions_ = draft.partitions;
      refusal_ = std::move(verdict.text);
      drafts_ = reduced_drafts(draft);
      reduce();
    });
  }  // NOLINT(clang-analyzer-cplusplus.NewDeleteLeaks): it cannot follow a stored closure

 private:
  struct Addition {
    std::string name;
    std::string value;
  };

  // A topic keeps its replicas for good, and the brokers of a new cluster register one by one. The
  // number that the upstream wants for its own groups shows how many are to come.
  void drop_replica(const Draft& fewer) {
    read_offsets_replicas(cluster_, node_, [self = shared_from_this(), fewer](const auto& needed) {
      if (needed && *needed <= fewer.replicas) return self->start(fewer);
      const std::string why = needed ? sdk::text("its offsets.topic.replication.factor is ",
                                                 *needed, "; start the other brokers")
                                     : sdk::text(
                                           "its offsets.topic.replication.factor, which says "
                                           "whether more will join, is unknown: ",
                                           needed.error().what, "; correct that");
      self->done_(client::fail(
          needed ? client::Cause::unreachable : needed.error().cause,
          self->cannot_create(sdk::text("the upstream has fewer than ", fewer.replicas + 1,
                                        " brokers that are not cordoned, and ", why,
                                        ", or create the topic yourself"))));
    });
  }  // NOLINT(clang-analyzer-cplusplus.NewDeleteLeaks): it cannot follow a stored closure

  // `next` gets only acceptances and refusals. Any other outcome ends the search.
  void send(const Draft& draft, Creation mode, std::function<void(Verdict)> next) {
    using Request = protocol::CreateTopicsRequest;
    using Response = protocol::CreateTopicsResponse;
    const auto write = [topic = topic_, draft, mode](std::int16_t version, protocol::Buffer& out) {
      Request request{.timeout_ms = controller_timeout_ms,
                      .validate_only = mode == Creation::validate_only};
      auto& wanted = request.topics.emplace_back();
      wanted.name = topic;
      wanted.num_partitions = static_cast<std::int32_t>(draft.partitions);
      wanted.replication_factor = draft.replicas;
      for (const auto& [name, value] : draft.configs) wanted.configs.push_back({name, value});
      protocol::encode(request, version, out);
    };
    client::ask<Response>(cluster_, client::any_node, {Request::api_key, 5, 7, write},
                          [self = shared_from_this(), draft,
                           next = std::move(next)](const client::Result<Response>& response) {
                            if (!response) return self->done_(std::unexpected(response.error()));
                            if (response->topics.empty())
                              return self->done_(topic_left_out(Request::api_key));
                            Verdict verdict = read_verdict(response->topics.front());
                            if (verdict.error != Error::none && !is_refusal(verdict.error))
                              return self->stop(draft, verdict);
                            next(std::move(verdict));
                          });
  }

  void stop(const Draft& draft, const Verdict& verdict) {
    if (verdict.error == Error::topic_already_exists) return done_(TopicPlan{});
    if (protocol::retriable(verdict.error)) {
      return done_(client::fail(client::Cause::unreachable, cannot_create(verdict.text)));
    }
    if (verdict.error != Error::topic_authorization_failed) return fail(verdict.text);
    std::string command =
        sdk::text("kafka-topics.sh --bootstrap-server BROKER --create --topic ", topic_,
                  " --partitions ", draft.partitions, " --replication-factor ", draft.replicas);
    for (const auto& [name, value] : draft.configs)
      command += sdk::text(" --config ", name, '=', value);
    done_(client::fail(
        client::Cause::settings,
        sdk::text(lack_of("CREATE", topic_), "; grant it, or create the topic with ", command)));
  }

  void reduce() {
    if (drafts_.empty()) {
      return fail(refusal_ + "; exempt the topic from that policy, or create it yourself");
    }
    send(drafts_.front(), Creation::validate_only, [this](Verdict verdict) {
      accepted_ = std::move(drafts_.front());
      drafts_.pop_front();
      if (verdict.error != Error::none) return reduce();
      if (accepted_.partitions != partitions_) {
        return fail(sdk::text(refusal_,
                              "; the upstream accepts it with one partition, but not with ",
                              partitions_, ", so lower offsets.topic.num.partitions"));
      }
      plan_ = std::move(verdict.plan);
      if (plan_.configs.empty()) {
        return fail(sdk::text(refusal_, "; to find other settings that are safe, ",
                              "the service principal needs DESCRIBE_CONFIGS on the topic"));
      }
      // The default number of replicas was not known before.
      if (const std::string in_sync = "min.insync.replicas";
          plan_.replicas == 1 && accepted_.configs.contains(in_sync)) {
        accepted_.configs[in_sync] = plan_.configs[in_sync] = "1";
      }
      list_additions();
      extend();
    });
  }

  // A size that the upstream's default exceeds is not worth setting.
  void list_additions() {
    for (const TopicRule& rule : topic_rules(plan_.replicas)) {
      const bool is_size = rule.name == "max.message.bytes";
      for (const std::string& value : rule.values) {
        if (is_size && config_number(plan_.configs, rule.name) > std::stoll(value)) break;
        additions_.push_back({std::string(rule.name), value});
      }
    }
  }

  void extend() {
    std::erase_if(additions_,
                  [&](const Addition& each) { return accepted_.configs.contains(each.name); });
    if (additions_.empty()) return finish();
    const Addition addition = std::move(additions_.front());
    additions_.pop_front();
    Draft draft = accepted_;
    draft.configs.emplace(addition.name, addition.value);
    send(draft, Creation::validate_only, [this, draft, addition](Verdict verdict) {
      if (verdict.error == Error::none) {
        accepted_ = draft;
        plan_ = std::move(verdict.plan);
      } else {
        refusals_[addition.name] =
            sdk::text(addition.name, '=', addition.value, " gets ", verdict.text, ", and ");
      }
      extend();
    });
  }  // NOLINT(clang-analyzer-cplusplus.NewDeleteLeaks): it cannot follow a stored closure

  void finish() {
    std::string dangers;
    for (const TopicRule& rule : topic_rules(plan_.replicas)) {
      if (rule.accepts(plan_.configs)) continue;
      dangers += sdk::text(refusals_[std::string(rule.name)], rule.danger(plan_.configs), "; ");
    }
    if (!dangers.empty()) return fail(dangers + "exempt the topic from that policy");
    if (mode_ == Creation::validate_only) return done_(plan_);
    send(accepted_, mode_, [this](const Verdict& verdict) {
      verdict.error == Error::none ? done_(plan_) : fail(verdict.text);
    });
  }

  [[nodiscard]] std::string cannot_create(std::string_view why) const {
    return sdk::text("cannot create the topic ", topic_, ": ", why);
  }
  void fail(std::string_view why) {
    done_(client::fail(client::Cause::settings, cannot_create(why)));
  }

  client::Cluster& cluster_;
  const std::int32_t node_;
  const std::string topic_;
  const Creation mode_;
  TopicPlanned done_;

  std::uint32_t partitions_ = 0;
  std::string refusal_;  // of the ideal topic
  std::deque<Draft> drafts_;
  Draft accepted_;
  TopicPlan plan_;  // what `accepted_` would give
  std::deque<Addition> additions_;
  std::map<std::string, std::string> refusals_;  // the latest one of each setting
};

}  // namespace
}  // namespace muster::kafka_store::creation

namespace muster::kafka_store {

void create_topic(client::Cluster& cluster, std::int32_t node, const std::string& topic,
                  std::uint32_t partitions, Creation mode, TopicPlanned done) {
  std::make_shared<creation::Search>(cluster, node, topic, mode, std::move(done))
      ->start(creation::ideal(partitions, creation::wanted_replicas));
}

}  // namespace muster::kafka_store
