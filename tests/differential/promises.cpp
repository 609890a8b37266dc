#include "promises.hpp"

#include <map>
#include <set>
#include <sstream>
#include <string_view>

namespace muster::differential {
namespace {

constexpr std::string_view unknown_server_error = "-1";
constexpr std::string_view no_such_group = "69";

// "[0_0 0_1]"
std::set<std::string> items_of(const std::string& list, bool& has_twice) {
  std::istringstream words(list.substr(1, list.size() - 2));
  std::set<std::string> items;
  for (std::string word; words >> word;) has_twice |= !items.insert(word).second;
  return items;
}

std::string value_of(const Entry& entry, std::string_view field) {
  for (const Field& one : entry.answer) {
    if (one.name == field) return one.value;
  }
  return {};
}

// A description of a group.
class Description {
 public:
  explicit Description(const Entry& entry) : entry_(entry) {}

  std::string broken() const {
    std::set<std::string> running;
    bool has_twice = false;
    for (const Field& field : entry_.answer) {
      if (!field.name.ends_with(".assignment.active_tasks")) continue;
      for (const std::string& task : items_of(field.value, has_twice)) {
        has_twice |= !running.insert(task).second;
      }
    }
    if (has_twice) return "a task is active twice";
    return value_of(entry_, "group_state") == "Stable" ? broken_of_stable() : std::string();
  }

 private:
  std::string broken_of_stable() const {
    const std::string epoch = value_of(entry_, "group_epoch");
    if (value_of(entry_, "assignment_epoch") != epoch) return "stable without an assignment";
    for (const Field& field : entry_.answer) {
      const std::size_t dot = field.name.find('.');
      if (!field.name.starts_with("member-") || dot == std::string::npos) continue;
      const std::string member = field.name.substr(0, dot);
      const std::string_view what = std::string_view(field.name).substr(dot + 1);
      if (what == "member_epoch" && field.value != epoch) return member + " is behind";
      if (!what.starts_with("assignment.")) continue;
      if (field.value != value_of(entry_, member + ".target_" + std::string(what))) {
        return member + " has not what it is to have";
      }
    }
    return {};
  }

  const Entry& entry_;
};

std::string broken_by(const Entry& entry) {
  if (entry.asked == "settle") return "the group does not settle";
  // What is no topology at all is answered so, as in Kafka.
  const bool has_topology = entry.asked.find(" topology=") != std::string::npos;
  if (value_of(entry, "error_code") == unknown_server_error && !has_topology) {
    return "an error of the server";
  }
  return entry.asked.ends_with("describe") ? Description(entry).broken() : std::string();
}

}  // namespace

std::string broken_promise(const Transcript& script) {
  for (const Entry& entry : script) {
    const std::string broken = broken_by(entry);
    if (broken.empty()) continue;
    return "seed " + entry.seed + " step " + entry.step + " " + entry.asked + ": " + broken;
  }
  if (script.empty() || value_of(script.back(), "error_code") != no_such_group) {
    return "the group is not gone in the end";
  }
  return {};
}

}  // namespace muster::differential
