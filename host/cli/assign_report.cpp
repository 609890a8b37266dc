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
    for (std::size_t m = 0; m < longest_->last.members.size(); ++m) {
      add_row(table, longest_->last.members[m], longest_->runs.size(),
              [&](const AssignReport::Group& group) {
                const auto [assigned, standby, warmup] =
                    group.last.numbering.holdings_of(group.placement, m);
                return has_tasks() ? tasks_text({assigned, standby, warmup}) : text_of(assigned);
              });
    }
    table.print(out);
  }

  // The moves of a group without an assignment would only repeat the members' table.
  void print_first_moves(std::ostream& out) const {
    const auto& moves = longest_->first_moves;
    if (std::ranges::all_of(moves, [](const auto& move) { return move.from == MUSTER_NONE; }))
      return;
    const auto& [numbering, members] = longest_->first;
    const auto name_of = [&](std::uint32_t member) {
      return member == MUSTER_NONE ? std::string_view("-") : std::string_view(members[member]);
    };
    std::map<std::pair<std::string_view, std::string_view>, std::vector<std::uint32_t>> pairs;
    for (const auto [unit, from, to] : moves) pairs[{name_of(from), name_of(to)}].push_back(unit);
    TextTable table({{"FROM"}, {"TO"}, {has_tasks() ? "TASKS" : "PARTITIONS"}});
    for (const auto& [pair, moved] : pairs) {
      table.add(
          {std::string(pair.first), std::string(pair.second), text_of(numbering.units_of(moved))});
    }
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

// Prints what print_json would, piece by piece. As one document, a million moves take gigabytes.
class JsonPieces {
 public:
  explicit JsonPieces(std::ostream& out) : out_(out) {}

  // `key` is null for an item of a list, and for the whole.
  void put(const char* key, const AssignJson& value) {
    start(key);
    const std::string text = value.dump(2, ' ', false, AssignJson::error_handler_t::replace);
    for (std::size_t from = 0; from < text.size();) {
      const std::size_t end = std::min(text.find('\n', from), text.size());
      if (from != 0) new_line();
      out_ << std::string_view(text).substr(from, end - from);
      from = end + 1;
    }
  }
  void object(const char* key, const std::function<void()>& fill) { nest(key, "{}", fill); }
  void list(const char* key, const std::function<void()>& fill) { nest(key, "[]", fill); }

 private:
  void nest(const char* key, std::string_view brackets, const std::function<void()>& fill) {
    start(key);
    out_ << brackets.front();
    indent_ += "  ";
    is_empty_ = true;
    fill();
    indent_.resize(indent_.size() - 2);
    if (!std::exchange(is_empty_, false)) new_line();
    out_ << brackets.back();
  }
  void start(const char* key) {
    if (!std::exchange(is_empty_, false)) out_ << ',';
    if (!indent_.empty()) new_line();
    if (key != nullptr) out_ << '"' << key << "\": ";
  }
  void new_line() { out_ << '\n' << indent_; }

  std::ostream& out_;
  std::string indent_;
  bool is_empty_ = true;  // the innermost list or object
};

AssignJson assigned_run_json(const AssignReport::Run& run, bool has_tasks) {
  AssignJson json{{"step", to_string(run.event.change)},
                  {"member", json_or_null(run.event.member)},
                  {"move_count", run.move_count},
                  {"fewest", run.balance.first},
                  {"most", run.balance.second},
                  {"unassigned", run.unassigned},
                  {"busiest", busiest_json(run.busiest)},
                  {"leader_rack_percent", json_or_null(run.leader_rack_percent)},
                  {"elapsed_us", run.elapsed_us},
                  {"reasons", AssignJson::array()}};
  for (const auto& [topic, partition, reason] : run.reasons) {
    json["reasons"].push_back(
        {{has_tasks ? "subtopology" : "topic", topic}, {"partition", partition}, {"text", reason}});
  }
  json.update(topics_json(run.topics, run.busiest));
  if (!has_tasks) return json;
  json["standbys"] = run.coverage.standbys;
  json["standbys_wanted"] = run.coverage.standbys_wanted;
  json["first_step"] = nullptr;
  if (!run.first_step) return json;
  json["first_step"] = {{"move_count", run.first_step->move_count},
                        {"fewest", run.first_step->balance.first},
                        {"most", run.first_step->balance.second},
                        {"waiting", run.first_step->waiting}};
  return json;
}

void put_assigned_group(const AssignReport::Group& group, bool has_tasks, JsonPieces& json) {
  const auto id_or_null = [&](std::uint32_t member) {
    return member == MUSTER_NONE ? AssignJson() : AssignJson(group.first.members[member]);
  };
  json.put("id", group.id);
  json.put("move_count", group.move_count());
  json.list("runs", [&] {
    for (const AssignReport::Run& run : group.runs)
      json.put(nullptr, assigned_run_json(run, has_tasks));
  });
  json.list("first_moves", [&] {
    for (const offline::UnitMove& move : group.first_moves) {
      const auto [topic, partition] = group.first.numbering.unit(move.unit);
      json.put(nullptr, {{has_tasks ? "subtopology" : "topic", topic},
                         {"partition", partition},
                         {"from", id_or_null(move.from)},
                         {"to", id_or_null(move.to)}});
    }
  });
  json.list("members", [&] {
    for (std::size_t m = 0; m < group.last.members.size(); ++m) {
      const offline::Holdings holdings = group.last.numbering.holdings_of(group.placement, m);
      AssignJson member{{"id", group.last.members[m]}, {"assigned", holdings.assigned}};
      if (has_tasks) {
        member["standby"] = holdings.standby;
        member["warmup"] = holdings.warmup;
      }
      json.put(nullptr, member);
    }
  });
  json.put("memo", client::to_base64(group.memo));
}

void put_assignor(const AssignReport& report, JsonPieces& json) {
  json.put("name", report.name);
  json.put("library", report.library);
  AssignJson failure;
  if (report.failure) {
    const auto& [fault, call] = *report.failure;
    failure = {{"check", to_string(fault.check)},
               {"reason", fault.text},
               {"group", call.input->group().id},
               {"step", call.event.text()}};
  }
  json.put("failure", failure);
  const bool has_tasks = report.type == offline::GroupType::streams;
  json.list("groups", [&] {
    for (const AssignReport::Group& group : report.groups)
      json.object(nullptr, [&] { put_assigned_group(group, has_tasks, json); });
  });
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
  const offline::GroupView& view = *call.input;
  const offline::Group& input = view.group();
  group.last.numbering = view.numbering();
  group.last.members.resize(input.members.size());
  std::ranges::transform(input.members, group.last.members.begin(),
                         [](const offline::Member& one) -> const std::string& { return one.id; });
  group.placement = effect.placement;
  if (group.runs.empty()) {
    group.first = group.last;
    group.first_moves = effect.moves;
  }
  group.runs.push_back({call.event, std::ssize(effect.moves), effect.balance(), effect.unassigned,
                        returned.elapsed_us, coverage_of(input, effect),
                        first_step_of(view, effect), effect.busiest,
                        leader_rack_percent(view, effect), view.balances_of(effect)});
  for (const Reason& reason : returned.reasons) {
    const auto [topic, partition] = view.numbering().unit(reason.unit);
    group.runs.back().reasons.push_back({topic, partition, reason.text});
  }
  group.memo.assign(returned.memos.own().begin(), returned.memos.own().end());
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
  JsonPieces json(out);
  json.object(nullptr, [&] {
    json.put("type", to_string(reports[0].type));
    json.list("assignors", [&] {
      for (const AssignReport& report : reports)
        json.object(nullptr, [&] { put_assignor(report, json); });
    });
  });
  out << "\n";
}

}  // namespace muster::host
