// What `muster assign` has seen of an assignor, and how it is printed.
#pragma once

#include "author/offline/coverage.hpp"
#include "author/offline/trial.hpp"

#include <iosfwd>

namespace muster::host {

struct AssignReport {
  struct Explained {
    std::string topic;  // or sub-topology
    std::int32_t partition = 0;
    std::string reason;
  };
  struct Run {
    offline::Event event;
    std::int64_t move_count = 0;
    std::pair<std::int32_t, std::int32_t> balance;  // the fewest and the most per member
    std::int32_t unassigned = 0;
    std::int64_t elapsed_us = 0;
    offline::Coverage coverage;
    std::optional<offline::FirstStep> first_step;
    base::Busiest busiest;
    std::optional<std::int32_t> leader_rack_percent;
    base::TopicBalances topics;
    std::vector<Explained> reasons = {};
  };
  // The names for the numbers and member indexes of one run.
  struct Legend {
    offline::Numbering numbering;
    offline::Names members;
  };
  struct Group {
    std::string id;
    std::vector<Run> runs = {};
    Legend first = {};
    std::vector<offline::UnitMove> first_moves = {};
    Legend last = {};
    offline::Placement placement = {};  // after the last run
    std::string memo = {};

    [[nodiscard]] std::int64_t move_count() const;
  };

  AssignReport() = default;
  AssignReport(const offline::Subject& subject, std::span<const offline::Group> inputs);
  void add(const offline::Call& call, const offline::Effect& effect,
           const offline::Returned& returned);

  std::string name;
  std::string title;  // differs from the name if both assignors have the same
  std::string library;
  offline::GroupType type = offline::GroupType::consumer;
  std::vector<Group> groups;
  std::optional<offline::Finding> failure;
};

// "orders-3", or the task "0_3"
[[nodiscard]] std::string unit_text(offline::GroupType type, const std::string& topic,
                                    std::int32_t partition);

// "0.25 ms"
[[nodiscard]] std::string milliseconds_text(std::int64_t microseconds);

// The reports are of the same groups.
void print_assign_text(std::span<const AssignReport> reports, std::ostream& out);
void print_assign_json(std::span<const AssignReport> reports, std::ostream& out);

}  // namespace muster::host
