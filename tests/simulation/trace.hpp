// What happened in a run, newest last, and what went wrong first. Tests only; one thread.
#pragma once

#include <cstdint>
#include <cstdio>
#include <deque>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>

namespace muster::simulation {

class Trace {
 public:
  static constexpr std::size_t kept_lines = 250;

  explicit Trace(std::function<std::int64_t()> now_ms) : now_ms_(std::move(now_ms)) {}

  void add(const std::string& what) {
    std::string line = std::to_string(now_ms_()) + " ms  " + what;
    hash_ = std::hash<std::string>{}(line) ^ (hash_ * 0x9E3779B97F4A7C15U);
    for (auto& [event, count] : watched) {
      if (line.find(event) != std::string::npos) ++count;
    }
    if (what.ends_with(" is upgraded to a consumer group")) upgrades_[what] = false;
    if (constexpr std::string_view run = "plugin: rebalanced group="; what.starts_with(run)) {
      const std::string group = what.substr(run.size(), what.find(' ', run.size()) - run.size());
      if (was_upgraded(group)) upgrades_[upgrade_of(group)] = true;
    }
    if (is_loud) std::printf("%s\n", line.c_str());
    lines_.push_back(std::move(line));
    if (lines_.size() > kept_lines) lines_.pop_front();
  }
  // For events that are too frequent for a line each.
  void count(const char* event, std::uint64_t times = 1) { counts[event] += times; }
  // Deep inside the runtime nothing may be thrown: the run ends before its next step.
  void violated(const std::string& what) {
    if (violation_.empty()) violation_ = what;
    add("VIOLATED: " + what);
  }

  const std::string& violation() const { return violation_; }
  bool was_upgraded(const std::string& group) const {
    return upgrades_.contains(upgrade_of(group));
  }
  // A static member that replaces a classic one upgrades the group without a run of the assignor.
  bool has_leaders_assignment(const std::string& group) const {
    return was_upgraded(group) && !upgrades_.at(upgrade_of(group));
  }
  // Equal for equal runs.
  std::uint64_t hash() const { return hash_; }
  std::string text() const {
    std::string out;
    for (const std::string& line : lines_) out += line + "\n";
    return out;
  }

  bool is_loud = false;
  std::map<std::string, int> watched;  // how often a line with this text was added
  std::map<std::string_view, std::uint64_t> counts;

 private:
  static std::string upgrade_of(const std::string& group) {
    return "plugin: group " + group + " is upgraded to a consumer group";
  }

  std::function<std::int64_t()> now_ms_;
  std::deque<std::string> lines_;
  std::map<std::string, bool> upgrades_;  // whether an assignor has run since
  std::string violation_;
  std::uint64_t hash_ = 0;
};

}  // namespace muster::simulation
