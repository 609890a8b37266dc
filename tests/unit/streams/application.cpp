#include "application.hpp"

#include <muster/protocol/errors.hpp>

#include <set>
#include <utility>

#include "notation.hpp"

namespace muster::streams {

void Application::SetUp() {
  for (const char* topic : {"in", "other", "log"}) rig.topic(topic, 2);
}

Answer Application::start(const Beat& join, Offsets on_disk) {
  instances[join.member].join = join.with_timeout(20'000);
  instances[join.member].offsets = std::move(on_disk);
  return beat(join.member);
}

Answer Application::beat(const std::string& id) {
  using protocol::Error;
  Instance& self = instances.at(id);
  Beat request = self.epoch == 0 ? self.join : beats(id, self.epoch).owns(self.tasks);
  request.instance = self.join.instance;
  request.version = self.join.version;
  request.shutdown = self.join.shutdown;
  request.endpoint_epoch = self.endpoint_epoch;
  if (self.has_news && request.version >= 1) {
    request.offsets = self.offsets;
    request.end_offsets = self.ends;
  }
  Answer answer = rig.beat(request);
  for (rig.list_offsets(logs); !rig.runs.empty(); rig.list_offsets(logs)) rig.finish();

  const auto error = static_cast<Error>(answer.error);
  self.last = answer;
  self.has_news = error != Error::none;
  if (error == Error::none) {
    self.epoch = answer.epoch;
    self.endpoint_epoch = answer.endpoint_epoch;
    self.tasks = answer.tasks.value_or(self.tasks);
    self.endpoints = answer.endpoints.value_or(self.endpoints);
  } else if (error == Error::unknown_member_id) {
    EXPECT_EQ(std::exchange(self.tasks, ""), "") << id << " has lost its tasks";
    self.epoch = 0;
  } else if (error != Error::coordinator_load_in_progress) {
    instances.erase(id);
  }
  check_readers();
  return answer;
}

void Application::check_readers() {
  std::set<std::pair<std::string, std::int32_t>> read;
  for (const auto& [id, one] : instances) {
    for (const TaskId& task : tasks(one.tasks).active) {
      for (const auto& topic :
           index_by_id(*one.join.topology).at(task.subtopology)->source_topics) {
        EXPECT_TRUE(read.emplace(topic, task.partition).second) << topic << " has two readers";
      }
    }
  }
}

void Application::report(const std::string& id, Offsets offsets, Offsets ends) {
  Instance& self = instances.at(id);
  self.offsets = std::move(offsets);
  self.ends = std::move(ends);
  self.has_news = true;
  beat(id);
}

void Application::stop(const std::string& id) {
  const auto instance = instances.extract(id).mapped().join.instance;
  EXPECT_EQ(rig.beat(instance ? beats(id, -2).with_instance(*instance) : leaves(id)).error, 0);
}

std::string Application::run(int seconds) {
  for (int i = 0; i < seconds; ++i) {
    rig.pass(1000);
    for (auto next = instances.begin(); next != instances.end();) beat(std::string(next++->first));
  }
  std::string out;
  for (const auto& [id, one] : instances)
    out += (out.empty() ? "" : "; ") + id + ": " + (one.tasks.empty() ? "-" : one.tasks);
  return out;
}

}  // namespace muster::streams
