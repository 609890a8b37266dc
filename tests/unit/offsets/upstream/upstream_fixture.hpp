// The built upstream-offsets plugin in front of a model of Kafka's group coordinator. A test
// decides when each call takes effect and whether its reply arrives. The group "g" has members, and
// the metadata has the topics orders (id 1) and payments (id 2).
#pragma once

#include <gmock/gmock.h>

#include <functional>
#include <list>
#include <map>
#include <set>
#include <string>
#include <vector>

#include <muster/abi/selection.h>
#include <muster/protocol/messages/consumer_group_describe_request.hpp>
#include <muster/protocol/messages/delete_groups_request.hpp>
#include <muster/protocol/messages/describe_groups_request.hpp>
#include <muster/protocol/messages/describe_share_group_offsets_request.hpp>
#include <muster/protocol/messages/list_groups_request.hpp>
#include <muster/protocol/messages/offset_delete_request.hpp>
#include <muster/protocol/messages/share_group_describe_request.hpp>
#include <muster/protocol/messages/streams_group_describe_request.hpp>
#include <muster/protocol/messages/txn_offset_commit_request.hpp>

#include "unit/offsets/offsets_rig.hpp"

namespace muster::upstream_offsets {

using offsets::Buffer;
using offsets::Decoded;
using offsets::Error;
using offsets::FakeOwner;
using offsets::RequestSpec;
using offsets::spec_of;
using offsets::topic_id;
using Partition = std::pair<std::string, std::int32_t>;
using Errors = std::vector<Error>;
using Apis = std::vector<std::string>;

// Kafka's rules for a group with at most one static member.
class ModelCoordinator {
 public:
  struct Group {
    std::string member;
    std::string protocol;
    std::int32_t generation = 0;
    bool is_synced = false;
    bool has_direct_members = false;
    std::string type = "classic";  // A group of another type reads orders and payments.
    Buffer assignment;
    std::optional<std::set<std::string>> subscription;  // as of the last rebalance, if readable
    std::map<Partition, std::int64_t> offsets;
    std::set<Partition> unstable;
  };

  Buffer serve(const testing::Call& call);

  std::map<std::string, Group, std::less<>> groups;
  std::map<protocol::Uuid, std::string> topics;
  Error commit_error = Error::none;  // for every partition, in place of the commit
  bool has_only_classic_groups = false;
  std::function<void(const Partition&, std::int64_t offset, bool as_member)> on_commit;

 private:
  template <class Response, class Request>
  Buffer commit(const testing::Call& call);
  Buffer join(const testing::Call& call);
  Buffer sync(const testing::Call& call);
  template <class Response, class Request>
  Buffer describe(const testing::Call& call, std::string_view type);
  Buffer describe_share_offsets(const testing::Call& call);
  Buffer leave(const testing::Call& call);
  Buffer fetch(const testing::Call& call);
  Buffer administer(const testing::Call& call);
  Error check(std::string_view group, std::string_view member, std::int32_t generation);

  int members_ = 0;
};

struct Flight {
  testing::Call call;
  std::optional<Buffer> reply;  // set once the call has taken effect
  bool is_awaited = true;       // false after a timeout or a reload
};

class UpstreamFixture : public testing::ProtocolRig {
 public:
  using Flights = std::list<Flight>;

  explicit UpstreamFixture(testing::Door door = testing::Door::built,
                           const muster_selection_v1* selection = nullptr);
  ~UpstreamFixture();

  // Each returns the id under which `responses` gets the response. A spec with a key is not routed.
  std::uint64_t send(RequestSpec spec);
  std::uint64_t commit(const Partition& partition, std::int64_t offset,
                       std::string_view group = "g");
  std::uint64_t transact(const Partition& partition, std::int64_t offset, std::int16_t version = 5);
  std::uint64_t fetch(const Partition& partition, std::string_view group = "g");

  Error may_join(const std::string& group = "g");

  // Sends the request, and lets all calls complete.
  template <class Response, class Message>
  Decoded<Response> ask(const Message& message, std::int16_t version) {
    const std::uint64_t id = send(spec_of(message, version));
    settle();
    return {responses.at(id), version};
  }

  // Of the response to `commit`, `transact` or any other commit, for each partition.
  Errors commit_errors(std::uint64_t id);
  // Of the response to `fetch`: the offset, and the group's or the partition's error.
  std::pair<std::int64_t, Error> fetched(std::uint64_t id);

  void execute(Flights::iterator flight);
  void reply(Flights::iterator flight);              // executes it first if necessary
  void time_out(Flights::iterator flight);           // It may still take effect afterwards.
  void fail(Flights::iterator flight, Error error);  // The call has no effect.
  void settle();                                     // replies to all awaited calls, oldest first
  void pass(std::int64_t ms);                        // fires timers and deadlines
  void run_for(std::int64_t seconds);                // passes and settles each second
  void restart();
  // Commits offset 1 for orders-0, so that the placeholder of "g" is ready.
  void make_ready();

  [[nodiscard]] Apis awaited() const;
  Flights::iterator first_awaited();
  double metric(const std::string& name) { return host.metrics.at("muster_upstream_" + name); }

  FakeOwner owner{"consumer"};
  ModelCoordinator upstream;
  Flights flights;
  Buffer steering;  // the GroupSteering of every group
  std::map<std::uint64_t, Buffer> responses;
  std::map<std::uint64_t, std::int64_t> parked;  // deadlines

 private:
  void absorb(const testing::Outcome& outcome);
  void deliver(const Flight& flight, Error error);

  std::map<std::uint64_t, std::pair<std::int16_t, std::int16_t>> asked_;  // API and version
};

protocol::OffsetCommitRequest commit_request(std::string_view group,
                                             const std::vector<Partition>& partitions,
                                             std::int64_t offset);
protocol::OffsetFetchRequest fetch_request(std::string_view group,
                                           const std::vector<Partition>& partitions);

inline const Partition orders0{"orders", 0};
inline const Partition orders1{"orders", 1};
inline const Partition payments0{"payments", 0};

}  // namespace muster::upstream_offsets
