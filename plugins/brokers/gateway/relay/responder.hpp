// Hands the upstream's responses to the host: it rewrites their addresses, and tells the Upstream
// what they reveal about brokers and topics.
//
// Threads: any.
#pragma once

#include "relay/addresses.hpp"
#include "relay/relay.hpp"

#include <atomic>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include <client/block.hpp>

namespace muster::gateway {

// The memory of a response that goes to the host without a copy. The host destroys it on any
// thread, possibly after the plugin's instance.
class LentResponse {
 public:
  LentResponse(client::Block frame, std::function<void()> released)
      : frame_(std::move(frame)), released_(std::move(released)) {}
  LentResponse(const LentResponse&) = delete;
  LentResponse& operator=(const LentResponse&) = delete;
  ~LentResponse() { released_(); }

  // `body` must lie in the frame.
  static void send(std::unique_ptr<LentResponse> lent, sdk::Bytes body, Splice splice,
                   sdk::Answer answer);

 private:
  client::Block frame_;
  protocol::Buffer replacement_;
  std::function<void()> released_;
};

using CreatedTopics = std::vector<std::pair<std::string, sdk::Uuid>>;
// The topics without an error in a CreateTopics response. The id is zero in old versions.
[[nodiscard]] CreatedTopics created_topics(std::int16_t version, sdk::Bytes body);

class Responder {
 public:
  Responder(const sdk::Host& host, Upstream& upstream, std::function<void()> acls_changed)
      : host_(host), upstream_(upstream), acls_changed_(std::move(acls_changed)) {}

  // The body is copied unless `lent` holds it. If it is malformed, this closes the client's
  // connection and returns false.
  bool respond(const Relay::Response& response, sdk::Answer answer,
               std::unique_ptr<LentResponse> lent = nullptr);

 private:
  struct Creation {
    CreatedTopics topics;
    protocol::Buffer body;
    sdk::Answer answer;
    int polls = 0;
  };

  void respond_to_creation(const Relay::Response& response, sdk::Answer answer);
  void await_topics(Creation creation);
  void look_for_new_topics(const Relay::Response& metadata);
  [[nodiscard]] bool host_has_topic(std::string_view name, const sdk::Uuid& id) const;

  sdk::Host host_;
  Upstream& upstream_;
  std::function<void()> acls_changed_;
  std::atomic<std::int64_t> next_topic_report_us_{0};
};

}  // namespace muster::gateway
