// The share group "g" on the topic "a", with keyed records and with consumers that keep track of
// their sessions. A consumer's name is one letter. Tests only.
#pragma once

#include <muster/protocol/messages/steer_group_request.hpp>
#include <muster/protocol/steering.hpp>

#include <cstdint>
#include <map>
#include <string>

#include "keyed_batch.hpp"
#include "share_rig.hpp"

namespace muster::share {

class QueueFixture : public ShareRig {
 public:
  explicit QueueFixture(std::uint32_t partitions = 1, std::int64_t cache_bytes = 256 << 20);

  void configure(const std::string& option, const std::string& value);
  // Appends the batch to the log. A read that waits sees it with the next serve().
  FakeLog::Batch& append(const KeyedBatch& batch, std::int32_t partition = 0);

  // Fetches all partitions, after joining and opening a session if necessary.
  std::string poll(char member, Fetching what = {});
  // The response to the consumer's latest poll, or "waits".
  std::string polled(char member) { return answer(consumers[member].fetch); }
  std::string settle(char member, const Acks& acks);
  void close_session(char member);
  void cut_connection(char member);
  void leave(char member);
  // These do what `muster group skip --offset` and `muster group remove-member` do.
  void skip(std::int64_t offset, std::int32_t partition = 0);
  void remove(char member);
  // Loads the shard again, which loses all sessions, calls and offloads.
  void restart();
  // The report's `share_partitions`.
  std::string report();

  struct Consumer {
    bool is_member = false;
    std::int32_t epoch = 0;   // of its next request; 0 without a session
    std::uint64_t fetch = 0;  // the token of its latest poll
  };
  std::map<char, Consumer> consumers;
  std::int32_t node = MUSTER_NO_NODE;  // of all sessions

 private:
  void steer(protocol::SteerAction action, protocol::SteerGroupRequest message);
  void add_record(const protocol::Buffer& key, const protocol::Buffer& value);

  Names partitions_;
};

}  // namespace muster::share
