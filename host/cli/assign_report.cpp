#include "cli/assign_report.hpp"

#include "admin/operations/group_json.hpp"
#include "cli/group_report.hpp"
#include "cli/text_table.hpp"

#include <client/sasl.hpp>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <ostream>
#include <ranges>

namespace muster::host {
namespace {

using AssignJson = nlohmann::ordered_json;

std::string moves_text(std::int64_t count) {
  return std::to_string(count) + (count == 1 ? " move" : " moves");
}

std::string moves_and_balance_text(const auto& of) {
  const auto [fewest, most] = of.balance;
  return moves_text(of.move_count) + ", " + std::to_string(fewest) +
         (fewest == most ? "" : " to " + std::to_string(most)) + " per member, ";
}

std::string run_text(const AssignReport::Run& run) {
  std::string text = moves_and_balance_text(run);
  if (run.unassigned != 0) text += std::to_string(run.unassigned) + " unassigned, ";
  if (run.coverage.standbys != 0 || run.coverage.standbys_wanted != 0) {
    text += std::to_string(run.coverage.standbys) + " of " +
            std::to_string(run.coverage.standbys_wanted) + " standbys, ";
  }
  if (run.leader_rack_percent) {
    text += std::to_string(*run.leader_rack_percent) + " % in the leader's rack, ";
  }
  return text + milliseconds_text(run.elapsed_us);
}

std::string first_step_text(const std::optional<offline::FirstStep>& step) {
  if (!step) return "the same";
  return moves_and_balance_text(*step) + std::to_string(step->waiting) + " to warm up";
}

// Prints one group, with a column for each assignor.
class AssignmentTables {
 public:
  AssignmentTables(std::span<const AssignReport> reports, std::size_t index)
      : reports_(reports), index_(index), longest_(&reports[0].groups[index]) {
    for (const AssignReport& report : reports) {
      const AssignReport::Group& group = report.groups[index];
      if (group.runs.size() > longest_->runs.size()) longest_ = &group;
    }
  }

  void print(std::ostream& out) const {
    if (longest_->runs.empty()) return;
    out << (index_ == 0 ? "" : "\n") << to_string(reports_[0].type) << " group '"
        << printable(longest_->id) << "'\n\n";
    print_runs(out);
    out << "\n";
    print_members(out);
    if (reports_.size() == 1 && longest_->runs.size() == 1) print_first_moves(out);
    for (const AssignReport& report : reports_) print_reasons(report, out);
  }

 private:
  [[nodiscard]] TextTable table_with(const char* first_title) const {
    std::vector<Column> columns{{first_title}};
    for (const AssignReport& report : reports_) columns.push_back({printable(report.title)});
    return TextTable(std::move(columns));
  }

  // The cell of an assignor that has failed before `runs` runs says so.
  template <class Cell>
  void add_row(TextTable& table, std::string label, std::size_t runs, const Cell& cell) const {
    std::vector<std::string> cells{std::move(label)};
    for (const AssignReport& report : reports_) {
      const AssignReport::Group& group = report.groups[index_];
      cells.push_back(group.runs.size() < runs ? "(failed)" : cell(group));
    }
    table.add(std::move(cells));
  }

  void add_peak(TextTable& table, const char* label, std::size_t run,
                base::Peak base::Busiest::* peak) const {
    const auto knows = [&](const AssignReport& report) {
      const auto& own = report.groups[index_].runs;
      return run < own.size() && (own[run].busiest.*peak).is_known();
    };
    if (std::ranges::none_of(reports_, knows)) return;
    add_row(table, label, run + 1, [&](const AssignReport::Group& group) {
      return base::peak_text(group.runs[run].busiest.*peak,
                             peak == &base::Busiest::rate ? "/s" : "");
    });
  }

  // Whether the run starts from an assignment.
  static bool is_preview(const AssignReport::Run& run) {
    return std::ranges::any_of(run.topics.worst,
                               [](const auto& topic) { return topic.before.most > 0; });
  }

  // Each assignor's worst topics in the first run, if the group has several.
  void add_topics(TextTable& table) const {
    constexpr std::size_t most_rows = 5;
    std::vector<std::string> names;
    for (const AssignReport& report : reports_) {
      const auto& own = report.groups[index_].runs;
      if (own.empty() || own.front().topics.count < 2 || !is_preview(own.front())) continue;
      for (const auto& topic : own.front().topics.worst | std::views::take(most_rows)) {
        if (std::ranges::count(names, topic.name) == 0) names.push_back(topic.name);
      }
    }
    for (const std::string& name : names) {
      add_row(table, (has_tasks() ? "  sub-topology " : "  topic ") + name, 1,
              [&](const AssignReport::Group& group) -> std::string {
                const auto& worst = group.runs.front().topics.worst;
                const auto topic = std::ranges::find(worst, name, &base::TopicBalance::name);
                if (topic == worst.end()) return "-";
                if (!topic->rate_percent.is_known()) return base::per_member_text(*topic);
                return base::per_member_text(*topic) + ", rate " +
                       base::peak_text(topic->rate_percent, "%");
              });
    }
  }

  void print_runs(std::ostream& out) const {
    TextTable table = table_with("STEP");
    const std::size_t runs = longest_->runs.size();
    for (std::size_t i = 0; i < runs; ++i) {
      add_row(table, longest_->runs[i].event.text(), i + 1,
              [i](const AssignReport::Group& group) { return run_text(group.runs[i]); });
      add_peak(table, "  busiest lag", i, &base::Busiest::lag);
      add_peak(table, "  busiest rate", i, &base::Busiest::rate);
      if (i == 0) add_topics(table);
      const auto waits = [&](const AssignReport& report) {
        const auto& own = report.groups[index_].runs;
        return i < own.size() && own[i].first_step.has_value();
      };
      if (std::ranges::none_of(reports_, waits)) continue;
      add_row(table, "  at first", i + 1, [i](const AssignReport::Group& group) {
        return first_step_text(group.runs[i].first_step);
      });
    }
    if (runs > 1) {
      add_row(table, "total", runs,
              [](const AssignReport::Group& group) { return moves_text(group.move_count()); });
    }
    table.print(out);
    const AssignReport::Run& first = longest_->runs.front();
    if (const auto text = base::assumption_of(first.busiest, first.topics.count); !text.empty())
      out << "the busiest member's lag and rate assume that " << text << "\n";
    for (const AssignReport& report : reports_) {
      const auto& own = report.groups[index_].runs;
      if (own.empty() || !is_preview(own.front())) continue;
      const std::string warning = base::piling_warning(own.front().topics, has_tasks());
      if (!warning.empty()) out << "warning: " << printable(report.title + ": " + warning) << "\n";
    }
  }

  void print_members(std::ostream& out) const {
    TextTable table = table_with("MEMBER");
    for (std::size_t m = 0; m < longest_->members.size(); ++m) {
      add_row(table, longest_->members[m], longest_->runs.size(),
              [&](const AssignReport::Group& group) {
                const auto& [assigned, standby, warmup] = group.holdings[m];
                return has_tasks() ? tasks_text({assigned, standby, warmup}) : text_of(assigned);
              });
    }
    table.print(out);
  }

  // The moves of a group without an assignment would only repeat the members' table.
  void print_first_moves(std::ostream& out) const {
    const auto& moves = longest_->first_moves;
    if (std::ranges::all_of(moves, &std::string::empty, &offline::Move::from)) return;
    std::map<std::vector<std::string>, PartitionsByTopic> pairs;
    for (const auto& [topic, partition, from, to] : moves) {
      pairs[{from.empty() ? "-" : from, to.empty() ? "-" : to}][topic].push_back(partition);
    }
    TextTable table({{"FROM"}, {"TO"}, {has_tasks() ? "TASKS" : "PARTITIONS"}});
    for (const auto& [members, moved] : pairs) table.add({members[0], members[1], text_of(moved)});
    out << "\n";
    table.print(out);
  }

  void print_reasons(const AssignReport& report, std::ostream& out) const {
    constexpr std::size_t most = 20;
    TextTable table({{"STEP"},
                     {has_tasks() ? "TASK" : "PARTITION"},
                     {reports_.size() == 1 ? "REASON" : "REASON OF " + printable(report.title)}});
    std::size_t count = 0;
    for (const AssignReport::Run& run : report.groups[index_].runs) {
      for (const auto& [topic, partition, reason] : run.reasons) {
        if (++count > most) continue;
        table.add({run.event.text(), unit_text(report.type, topic, partition), reason});
      }
    }
    if (count == 0) return;
    out << "\n";
    table.print(out);
    if (count > most) out << "and " << count - most << " more, which --json shows\n";
  }

  [[nodiscard]] bool has_tasks() const { return reports_[0].type == offline::GroupType::streams; }

  std::span<const AssignReport> reports_;
  std::size_t index_;
  const AssignReport::Group* longest_;  // the one with the most runs
};

AssignJson assigned_group_json(const AssignReport::Group& group, bool has_tasks) {
  const auto id_or_null = [](const std::string& id) {
    return id.empty() ? AssignJson() : AssignJson(id);
  };
  AssignJson runs = AssignJson::array();
  for (const AssignReport::Run& run : group.runs) {
    runs.push_back({{"step", to_string(run.event.change)},
                    {"member", id_or_null(run.event.member)},
                    {"move_count", run.move_count},
                    {"fewest", run.balance.first},
                    {"most", run.balance.second},
                    {"unassigned", run.unassigned},
                    {"busiest", busiest_json(run.busiest)},
                    {"leader_rack_percent", json_or_null(run.leader_rack_percent)},
                    {"elapsed_us", run.elapsed_us},
                    {"reasons", AssignJson::array()}});
    for (const auto& [topic, partition, reason] : run.reasons) {
      runs.back()["reasons"].push_back({{has_tasks ? "subtopology" : "topic", topic},
                                        {"partition", partition},
                                        {"text", reason}});
    }
    runs.back().update(topics_json(run.topics, run.busiest));
    if (!has_tasks) continue;
    runs.back()["standbys"] = run.coverage.standbys;
    runs.back()["standbys_wanted"] = run.coverage.standbys_wanted;
    runs.back()["first_step"] = nullptr;
    if (!run.first_step) continue;
    runs.back()["first_step"] = {{"move_count", run.first_step->move_count},
                                 {"fewest", run.first_step->balance.first},
                                 {"most", run.first_step->balance.second},
                                 {"waiting", run.first_step->waiting}};
  }
  AssignJson moves = AssignJson::array();
  for (const offline::Move& move : group.first_moves) {
    moves.push_back({{has_tasks ? "subtopology" : "topic", move.topic},
                     {"partition", move.partition},
                     {"from", id_or_null(move.from)},
                     {"to", id_or_null(move.to)}});
  }
  AssignJson members = AssignJson::array();
  for (std::size_t m = 0; m < group.members.size(); ++m) {
    members.push_back({{"id", group.members[m]}, {"assigned", group.holdings[m].assigned}});
    if (!has_tasks) continue;
    members.back()["standby"] = group.holdings[m].standby;
    members.back()["warmup"] = group.holdings[m].warmup;
  }
  return {{"id", group.id},     {"move_count", group.move_count()},
          {"runs", runs},       {"first_moves", moves},
          {"members", members}, {"memo", client::to_base64(group.memo)}};
}

}  // namespace

std::int64_t AssignReport::Group::move_count() const {
  std::int64_t count = 0;
  for (const Run& run : runs) count += run.move_count;
  return count;
}

AssignReport::AssignReport(const offline::Subject& subject, std::span<const offline::Group> inputs)
    : name(subject.exported->name),
      title(name),
      library(subject.plugin.path),
      type(subject.type()) {
  for (const offline::Group& input : inputs) groups.push_back({input.id});
}

void AssignReport::add(const offline::Call& call, const offline::Effect& effect,
                       const offline::Returned& returned) {
  Group& group = groups[call.group];
  if (group.runs.empty()) group.first_moves = effect.moves;
  const offline::Group& input = call.input->group();
  group.runs.push_back({call.event, std::ssize(effect.moves), effect.balance(), effect.unassigned,
                        returned.elapsed_us, coverage_of(input, effect),
                        first_step_of(input, effect), effect.busiest,
                        leader_rack_percent(input, effect), call.input->balances_of(effect)});
  for (const Reason& reason : returned.reasons) {
    const auto [topic, partition] = call.input->unit(reason.unit);
    group.runs.back().reasons.push_back({topic, partition, reason.text});
  }
  group.memo.assign(returned.memos.own().begin(), returned.memos.own().end());
  group.holdings = effect.holdings;
  group.members.clear();
  for (const offline::Member& one : input.members) group.members.push_back(one.id);
}

std::string unit_text(offline::GroupType type, const std::string& topic, std::int32_t partition) {
  return topic + (type == offline::GroupType::streams ? "_" : "-") + std::to_string(partition);
}

std::string milliseconds_text(std::int64_t microseconds) {
  const std::int64_t hundredths = (microseconds + 5) / 10;
  return std::to_string(hundredths / 100) + "." + std::to_string(100 + hundredths % 100).substr(1) +
         " ms";
}

void print_assign_text(std::span<const AssignReport> reports, std::ostream& out) {
  for (std::size_t i = 0; i < reports[0].groups.size(); ++i)
    AssignmentTables(reports, i).print(out);
}

void print_assign_json(std::span<const AssignReport> reports, std::ostream& out) {
  AssignJson assignors = AssignJson::array();
  for (const AssignReport& report : reports) {
    AssignJson json{{"name", report.name}, {"library", report.library}, {"failure", nullptr}};
    if (report.failure) {
      const auto& [fault, call] = *report.failure;
      json["failure"] = {{"check", to_string(fault.check)},
                         {"reason", fault.text},
                         {"group", call.input->group().id},
                         {"step", call.event.text()}};
    }
    for (const AssignReport::Group& group : report.groups) {
      json["groups"].push_back(
          assigned_group_json(group, report.type == offline::GroupType::streams));
    }
    assignors.push_back(std::move(json));
  }
  const AssignJson all{{"type", to_string(reports[0].type)}, {"assignors", assignors}};
  print_json(all, out);
}

}  // namespace muster::host
