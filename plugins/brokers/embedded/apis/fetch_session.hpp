// What a fetch session (KIP-227) remembers of its partitions, so that a client names only those it
// asks for otherwise than before, and hears only of those of which there is news. Kafka's rules:
// what is news, and that a partition which gave records goes behind the others. Any thread.
#pragma once

#include <cstdint>
#include <list>
#include <mutex>
#include <string>
#include <unordered_map>

#include <muster/protocol/messages/fetch_request.hpp>
#include <muster/sdk/broker.hpp>

#include "apis/fetch_plan.hpp"

namespace muster::embedded {

class FetchSession {
 public:
  // Of a full fetch that is about to be answered with these reads.
  FetchSession(std::int32_t id, const FetchPlan& plan, const FetchReads& reads);

  struct Next {
    Error refusal = Error::none;
    FetchPlan plan;              // of all its partitions
    std::size_t partitions = 0;  // none: there is no session any more
  };
  // The next request. Ones that come twice, late, or by names after ids are refused and change
  // nothing.
  Next next(const Core& core, const sdk::Request& request, protocol::FetchRequest body);

  // Marks what the answer to the plan of `next` leaves out; the session's epoch was passed by
  // another request meanwhile: invalid_fetch_session_epoch, and all is left out.
  Error tell(const FetchPlan& plan, FetchReads& reads);

  std::int32_t id() const { return id_; }

 private:
  struct Key {
    protocol::Uuid topic_id;
    std::string topic;  // empty where topics are named by id
    std::int32_t index = 0;
    friend bool operator==(const Key&, const Key&) = default;
  };
  struct KeyHash {
    std::size_t operator()(const Key& key) const;
  };
  struct Remembered {
    Key key;
    protocol::FetchRequest::FetchPartition asked;
    PartitionOffsets told;
  };
  using Partitions = std::list<Remembered>;

  void update(const protocol::FetchRequest& body);
  // The partitions in their order, as a request would name them. Its names are views of them.
  std::vector<protocol::FetchRequest::FetchTopic> topics() const;
  static bool is_news(Remembered& partition, const PartitionRead& read);

  const std::int32_t id_;
  const bool by_ids_;
  std::mutex mutex_;
  std::int32_t epoch_ = 1;  // of the next request; guarded by mutex_, as is the rest
  Partitions partitions_;
  std::unordered_map<Key, Partitions::iterator, KeyHash> by_key_;
};

}  // namespace muster::embedded
