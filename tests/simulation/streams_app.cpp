// What applications are like.
#include "streams_app.hpp"

#include <algorithm>

namespace muster::simulation {

using Topology = protocol::StreamsGroupHeartbeatRequest::Topology;

StreamsApp::StreamsApp(std::string group, std::size_t shape) : group_(std::move(group)) {
  if (shape == 0) {
    make_join();
  } else if (shape == 1) {
    make_copartitioned();
  } else if (shape == 2) {
    make_stateless();
  } else {
    make_renumbered();
    sends_epochs_ = shape == 3;
  }
}

void StreamsApp::make_join() {
  const std::string repartition = group_ + "-repartition";
  parts_[0] = {{"0", {"apples"}, false, repartition, {}, group_ + "-0-changelog"},
               {"1", {}, false, {}, repartition, group_ + "-1-changelog"},
               {"2", {"pears"}, false, {}, {}, {}}};
  parts_[1] = parts_[0];
  parts_[1].push_back({"3", {"plums"}, false, {}, {}, group_ + "-3-changelog"});
}

void StreamsApp::make_copartitioned() {
  parts_[0] = {{"0", {"apples", "pears"}, true, {}, {}, group_ + "-0-changelog"},
               {"1", {"plums"}, false, {}, {}, {}}};
  parts_[1] = parts_[0];
  parts_[1].push_back({"10", {"peaches"}, false, {}, {}, group_ + "-10-changelog"});
}

void StreamsApp::make_stateless() {
  parts_[0] = {{"0", {"apples"}, false, {}, {}, {}}, {"1", {"pears"}, false, {}, {}, {}}};
  parts_[1] = {parts_[0][0], {"2", {"plums", "peaches"}, false, {}, {}, {}}};
}

void StreamsApp::make_renumbered() {
  const std::string changelog = group_ + "-counts-changelog";
  parts_[0] = {{"0", {"apples"}, false, {}, {}, changelog}};
  parts_[1] = {{"0", {"pears"}, false, {}, {}, {}}, {"1", {"apples"}, false, {}, {}, changelog}};
}

void StreamsApp::roll() {
  if (accepted_ == newest_) ++newest_;
}

Topology StreamsApp::topology(std::int32_t epoch) const {
  Topology out;
  out.epoch = sent_epoch(epoch);
  for (const Part& part : parts(epoch)) {
    auto& to = out.subtopologies.emplace_back();
    to.subtopology_id = part.id;
    to.source_topics.assign(part.sources.begin(), part.sources.end());
    if (!part.sink.empty()) to.repartition_sink_topics = {part.sink};
    if (!part.repartition.empty())
      to.repartition_source_topics.emplace_back().name = part.repartition;
    if (!part.changelog.empty()) to.state_changelog_topics.emplace_back().name = part.changelog;
    if (part.are_copartitioned) to.copartition_groups.emplace_back().source_topics = {0, 1};
  }
  return out;
}

Partitions StreamsApp::inputs(const Task& task, std::int32_t epoch, const Topics& topics) const {
  Partitions out;
  const auto add = [&](const std::string& name) {
    const auto topic = topics.all().find(name);
    if (topic == topics.all().end()) return;
    if (task.second >= static_cast<std::int32_t>(topic->second.partitions)) return;
    out.emplace(topic->second.id, task.second);
  };
  for (const Part& part : parts(epoch)) {
    if (part.id != task.first) continue;
    for (const std::string& source : part.sources) add(source);
    add(part.repartition);
  }
  return out;
}

std::uint32_t StreamsApp::tasks_of(const Part& part, const Topics& topics) const {
  std::uint32_t count = 0;
  for (const std::string& source : part.sources) {
    count = std::max(count, topics.all().at(source).partitions);
  }
  for (const Part& other : parts(newest_)) {
    if (part.repartition.empty() || other.sink != part.repartition) continue;
    count = std::max(count, tasks_of(other, topics));
  }
  return count;
}

std::vector<std::string> StreamsApp::input_topics(const Task& task) const {
  const auto part = std::ranges::find(parts(newest_), task.first, &Part::id);
  if (part == parts(newest_).end()) return {};
  std::vector<std::string> names = part->sources;
  if (!part->repartition.empty()) names.push_back(part->repartition);
  return names;
}

std::optional<std::string> StreamsApp::stale_changelog(std::int32_t epoch) const {
  if (epoch < 2) return std::nullopt;
  for (const Part& part : parts(epoch)) {
    if (!part.changelog.empty() &&
        std::ranges::count(parts(epoch - 1), part.changelog, &Part::changelog) == 0) {
      return part.changelog;
    }
  }
  return std::nullopt;
}

bool StreamsApp::mend_sources(Topics& topics) const {
  bool has_mended = false;
  const auto put = [&](const std::string& name, std::uint32_t partitions) {
    topics.put(name, partitions);
    has_mended = true;
  };
  for (const Part& part : parts(newest_)) {
    std::uint32_t most = 1;
    for (const std::string& source : part.sources) {
      if (!topics.all().contains(source)) put(source, 2);
      most = std::max(most, topics.all().at(source).partitions);
    }
    for (const std::string& source : part.sources) {
      if (part.are_copartitioned && topics.all().at(source).partitions < most) put(source, most);
    }
  }
  return has_mended;
}

std::vector<std::string> StreamsApp::unfit_topics(const Topics& topics) const {
  std::vector<std::string> out;
  for (const Part& part : parts(newest_)) {
    for (const std::string& name : {part.repartition, part.changelog}) {
      const auto topic = topics.all().find(name);
      if (topic == topics.all().end()) continue;
      const bool is_stale = accepted_ < refused_ && name == stale_changelog(refused_);
      if (is_stale || topic->second.partitions != tasks_of(part, topics)) out.push_back(name);
    }
  }
  return out;
}

TaskSet StreamsApp::tasks(const Topics& topics) const {
  TaskSet out;
  for (const Part& part : parts(newest_)) {
    const auto count = static_cast<std::int32_t>(tasks_of(part, topics));
    for (std::int32_t i = 0; i < count; ++i) out.emplace(part.id, i);
  }
  return out;
}

TaskSet StreamsApp::stateful_tasks(const Topics& topics) const {
  TaskSet out = tasks(topics);
  for (const Part& part : parts(newest_)) {
    if (part.changelog.empty()) {
      std::erase_if(out, [&](const Task& task) { return task.first == part.id; });
    }
  }
  return out;
}

}  // namespace muster::simulation
