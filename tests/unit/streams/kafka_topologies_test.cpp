// Topologies come out as in Kafka 4.4.0: counts, tasks, topics to create, problems and their words.
#include <gmock/gmock.h>

#include <map>

#include "shapes.hpp"
#include "topology/configured_topology.hpp"
#include "vectors.hpp"

namespace muster::streams {
namespace kafka_topologies_test {

using Counts = std::map<std::string, std::int32_t, std::less<>>;

std::int32_t number(std::string_view text) { return std::stoi(std::string(text)); }

std::vector<std::string> list(std::string_view text) {
  return text == "-" ? std::vector<std::string>{} : split(text, ',');
}

std::vector<std::int16_t> places(const std::string& text) {
  std::vector<std::int16_t> out;
  if (text == "-") return out;
  for (const std::string& place : split(text, '.')) {
    out.push_back(static_cast<std::int16_t>(number(place)));
  }
  return out;
}

Subtopology to_subtopology(std::string_view line) {
  Shape shape{std::string(take_word(line))};
  shape.reads(list(take_word(line)));
  for (const std::string& topic : list(take_word(line))) {
    const auto parts = split(topic, '=');
    shape.reads_repartition(parts[0], number(parts[1]));
  }
  for (const std::string& topic : list(take_word(line))) shape.writes(topic);
  for (const std::string& topic : list(take_word(line))) shape.keeps(topic);
  for (const std::string& group : list(take_word(line))) {
    const auto parts = split(group, '/');
    shape.joins(places(parts[0]), places(parts[1]));
  }
  return shape;
}

struct Case {
  std::string name;
  Topology topology;
  Counts existing;
  std::vector<std::string> outcome;
};

std::vector<Case> read_cases() {
  std::vector<Case> cases;
  for (const std::string& text : vector_lines("topologies.txt.gz")) {
    std::string_view line = text;
    const std::string_view what = take_word(line);
    if (what == "topology") {
      cases.push_back({text, {}, {}, {}});
    } else if (what == "subtopology") {
      cases.back().topology.subtopologies.push_back(to_subtopology(line));
    } else if (what == "exists") {
      for (const std::string& topic : split(line, ' ')) {
        const auto parts = split(topic, '=');
        cases.back().existing[parts[0]] = number(parts[1]);
      }
    } else {
      cases.back().outcome.push_back(text);
    }
  }
  return cases;
}

std::vector<std::string> outcome_of(const Case& of) {
  const auto existing = [&](std::string_view topic) -> std::optional<std::int32_t> {
    const auto found = of.existing.find(topic);
    if (found == of.existing.end()) return std::nullopt;
    return found->second;
  };
  const auto configured = configure(of.topology, existing, TopologyUpdates::kafka);
  if (!configured) return {"refused " + configured.error().message.value_or("?")};
  std::string tasks = "tasks";
  for (const ConfiguredSubtopology& subtopology : configured->subtopologies) {
    tasks += ' ' + subtopology.id + '=' + std::to_string(subtopology.number_of_tasks);
  }
  std::string create = "create";
  for (const InternalTopic& topic : configured->topics_to_create) {
    create += ' ' + topic.name + '=' + std::to_string(topic.partitions);
  }
  if (!configured->problem) return {tasks, create, "ready"};
  return {tasks, create,
          "problem " + std::to_string(static_cast<int>(configured->problem->code)) + ' ' +
              configured->problem->detail};
}

TEST(StreamsConfiguredTopologyOfKafka, IsTheSame) {
  const std::vector<Case> cases = read_cases();
  EXPECT_EQ(cases.size(), 3000U);
  int wrong = 0;
  for (const Case& one : cases) {
    if (wrong == 10) break;
    const auto outcome = outcome_of(one);
    if (outcome != one.outcome) ++wrong;
    EXPECT_EQ(outcome, one.outcome) << one.name;
  }
}

}  // namespace kafka_topologies_test
}  // namespace muster::streams
