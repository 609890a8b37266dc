// Members follow changing targets step by step as they do in Kafka 4.4.0.
#include <gmock/gmock.h>

#include <map>

#include "assignment/reconcile.hpp"
#include "membership/group.hpp"
#include "notation.hpp"
#include "vectors.hpp"

namespace muster::streams {
namespace {

// One line of a story at a time; the group is as Kafka's was.
class Story {
 public:
  // What Muster makes of a heartbeat; nothing for other lines. `expected`: what Kafka did.
  std::optional<std::string> go_on(std::string_view line, std::string& expected) {
    const std::string_view what = take_word(line);
    if (what == "target") {
      target_epoch_ = std::stoi(std::string(take_word(line)));
      const std::string member(take_word(line));
      targets_[member] = tasks(line.substr(1, line.size() - 2));
      return std::nullopt;
    }
    const std::string member(take_word(line));
    if (what == "beat") return beat(member, line, expected);
    if (what == "join" || what == "process") {
      MemberMetadata metadata;
      metadata.process_id = line;
      group_.put_metadata(member, metadata);
    } else if (what == "leave") {
      group_.drop_member(member);
    } else if (what == "unknown") {
      CurrentAssignment current = group_.find_member(member)->current;
      current.state = MemberState::unknown;
      group_.put_current(member, std::move(current));
    } else {
      throw std::logic_error("what is " + std::string(what));
    }
    return std::nullopt;
  }

 private:
  std::string beat(const std::string& member, std::string_view line, std::string& expected) {
    const std::size_t equals = line.find(" = ");
    expected = line.substr(equals + 3);
    const std::string_view said = line.substr(0, equals);
    std::optional<TasksByRole> owned;
    if (said != "-") owned = tasks(said.substr(1, said.size() - 2));
    const Member& of = *group_.find_member(member);
    const auto next = reconcile({of.current, of.metadata->process_id, target_epoch_,
                                 targets_.at(member), owned ? &*owned : nullptr, group_.owners()});
    if (!next) return "fenced";
    group_.put_current(member, *next);
    return to_text(*next);
  }

  Group group_;
  std::map<std::string, TasksByRole> targets_;
  std::int32_t target_epoch_ = 0;
};

TEST(StreamsReconciliationOfKafka, IsTheSameStepByStep) {
  std::optional<Story> story;
  std::string name;
  int beats = 0;
  for (const std::string& line : vector_lines("steps.txt.gz")) {
    if (line.starts_with("story")) {
      story.emplace();
      name = line;
      continue;
    }
    std::string expected;
    const auto step = story->go_on(line, expected);
    if (!step) continue;
    ++beats;
    ASSERT_EQ(*step, expected) << name << ": " << line;
  }
  EXPECT_EQ(beats, 19629);
}

}  // namespace
}  // namespace muster::streams
