// A shard of the streams protocol with a host run by hand: heartbeats in and out, assignors and
// the creation of topics when the test says so. Tests only.
#pragma once

#include <muster/protocol/messages/create_topics_request.hpp>

#include <deque>
#include <map>
#include <string>
#include <vector>

#include "beat.hpp"
#include "support/door.hpp"
#include "support/group_fixture.hpp"
#include "task_run.hpp"

namespace muster::streams {

using muster::testing::Door;

using Answers = std::vector<Answer>;
using Lines = std::vector<std::string>;

class StreamsRig : public testing::GroupFixture<Beat, Answer, TaskRun> {
 public:
  // Without the delay of a first assignment and without an interval between assignments, unless
  // the test sets them before it opens the rig.
  explicit StreamsRig(Door door, bool opened = true);
  ~StreamsRig() override;

  std::deque<testing::Call> calls;    // CreateTopics
  std::deque<testing::Call> lookups;  // ListOffsets

  // A topic with this many partitions, told to the shard at once.
  void topic(std::string_view name, std::uint32_t partitions);

  testing::RequestSpec spec_of(const Beat& beat) override;
  template <class Request>
  testing::RequestSpec spec_of_request(const Request& request, std::int16_t version,
                                       std::string_view group);
  // A heartbeat and the run of the assignor it asked for.
  Answer beat(const Beat& beat);
  template <class Response>
  Response answer_to(const testing::RequestSpec& spec);

  // Ends the oldest run. Returns the answers of the heartbeats that waited for it.
  Answers finish(const AssignTasks& assign = evenly);

  // The topics of the oldest call: "a=3 b=3". With an error they are not created.
  std::string wanted_topics() const;
  void create_topics();
  void fail_topics(std::int16_t error, std::string_view message = {});
  void fail_growth(std::string_view topic, std::int16_t error);
  void lose_call(std::int16_t kafka_error);
  // Responds to all lookups with each topic's start and end, and with an error for other topics.
  void list_offsets(const std::map<std::string_view, std::pair<std::int64_t, std::int64_t>>& logs);

  // What the newest slot stored: types of records, "-17" is a tombstone.
  [[nodiscard]] std::string stored() const;
  // What OffsetCommit asks the owner of group "g".
  std::int16_t commit(std::string_view member, std::int32_t epoch, std::string_view topic,
                      std::int32_t partition);
  // What DeleteGroups asks the owner of a group.
  std::int16_t remove_group(std::string_view group = "g");
  // What /api/v1/groups/ID shows of it beyond its state.
  std::string report(std::string_view group = "g");

 private:
  void collect() override;
  Answer parse(const testing::Buffer& body, std::int16_t version) const override;
  void reply(std::int16_t kafka_error, const testing::Buffer& body);

  std::uint64_t next_id_ = 1;
};

template <class Request>
testing::RequestSpec StreamsRig::spec_of_request(const Request& request, std::int16_t version,
                                                 std::string_view group) {
  testing::RequestSpec spec;
  spec.api_key = Request::api_key;
  spec.version = version;
  protocol::encode(request, version, spec.body);
  spec.id = next_id_++;
  spec.key = group;
  return spec;
}

template <class Response>
Response StreamsRig::answer_to(const testing::RequestSpec& spec) {
  ask(spec);
  if (!last.response) throw std::logic_error("it was not answered");
  auto response = protocol::decode<Response>(*last.response, spec.version);
  if (!response) throw std::logic_error("an answer that cannot be read");
  return *response;
}

}  // namespace muster::streams

extern template class muster::testing::GroupFixture<muster::streams::Beat, muster::streams::Answer,
                                                    muster::streams::TaskRun>;
