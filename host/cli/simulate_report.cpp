#include "cli/simulate_report.hpp"

#include "cli/assign_report.hpp"
#include "cli/text_table.hpp"

#include <base/ascii.hpp>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <ostream>

namespace muster::host {
namespace {

using SimulateJson = nlohmann::ordered_json;
using simulation::Score;

struct ScoreFigure {
  const char* label;
  const char* key;
  const char* unit;
  int decimals;
  double (*of)(const Score&);
};

constexpr std::array score_figures{
    ScoreFigure{"worst wait", "worst_wait_s", " s", 0,
                [](const Score& score) { return score.worst_wait_s; }},
    ScoreFigure{"mean wait", "mean_wait_s", " s", 1,
                [](const Score& score) { return score.mean_wait_s; }},
    ScoreFigure{"final wait", "final_wait_s", " s", 0,
                [](const Score& score) { return score.final_wait_s; }},
    ScoreFigure{"moves", "move_count", "", 0,
                [](const Score& score) { return static_cast<double>(score.move_count); }},
    ScoreFigure{"repeated", "repeated_count", "", 0,
                [](const Score& score) { return static_cast<double>(score.repeated_count); }},
};

// An assignor that has failed has no figures, not even of the seeds that it has finished.
std::optional<double> median_of(const SimulateReport& report, const SimulateReport::Entry& entry,
                                const ScoreFigure& figure) {
  if (entry.scores.size() != report.seeds) return std::nullopt;
  std::vector<double> values(entry.scores.size());
  std::ranges::transform(entry.scores, values.begin(), figure.of);
  std::ranges::sort(values);
  return (values[(values.size() - 1) / 2] + values[values.size() / 2]) / 2;
}

std::string fixed_text(double value, int decimals) {
  std::array<char, 64> text{};
  return {text.data(),
          std::to_chars(text.begin(), text.end(), value, std::chars_format::fixed, decimals).ptr};
}

std::string figure_text(const SimulateReport& report, const SimulateReport::Entry& entry,
                        const ScoreFigure& figure) {
  const auto median = median_of(report, entry, figure);
  if (!median) return entry.fault ? "failed" : "-";
  return fixed_text(*median, figure.decimals) + figure.unit;
}

std::string seeds_text(const SimulateReport& report) {
  const std::string first = std::to_string(report.first_seed);
  return std::to_string(report.seconds) + " s, " +
         (report.seeds == 1 ? "seed " + first
                            : "medians of seeds " + first + " to " +
                                  std::to_string(report.first_seed + report.seeds - 1));
}

void print_scorecard(const SimulateReport& report, offline::GroupType type, std::ostream& out) {
  const auto first = std::ranges::find(report.cases, type, &SimulateReport::Case::type);
  const bool has_two = first->entries.size() == 2;
  out << to_string(type) << " groups, " << seeds_text(report) << ": "
      << printable(first->entries[0].title)
      << (has_two ? ", with " + printable(first->entries[1].title) + " in brackets" : "") << "\n\n";
  std::vector<Column> columns{{"WORKLOAD"}};
  for (const ScoreFigure& figure : score_figures) {
    columns.push_back({base::upper_case(figure.label), Align::right});
    if (has_two) columns.push_back({""});
  }
  TextTable table(std::move(columns));
  for (const SimulateReport::Case& its : report.cases) {
    if (its.type != type) continue;
    std::vector<std::string> cells{its.name};
    for (const ScoreFigure& figure : score_figures) {
      cells.push_back(figure_text(report, its.entries[0], figure));
      if (has_two) cells.push_back("(" + figure_text(report, its.entries[1], figure) + ")");
    }
    table.add(std::move(cells));
  }
  table.print(out);
}

// Draws the first seed's lag, with one character for each of its samples.
void print_lag_chart(const SimulateReport& report, const SimulateReport::Case& its,
                     std::ostream& out) {
  constexpr std::size_t height = 8;
  constexpr std::array marks{'o', 'x'};
  double highest = 1;
  for (const SimulateReport::Entry& entry : its.entries) {
    if (entry.scores.empty()) return;
    highest = std::max(highest, std::ranges::max(entry.scores[0].lags));
  }
  const std::size_t width = its.entries[0].scores[0].lags.size();
  std::vector<std::string> rows(height, std::string(width, ' '));
  out << "\nlag in records" << (report.seeds == 1 ? "" : " with the first seed");
  for (std::size_t side = 0; side < its.entries.size(); ++side) {
    out << (side == 0 ? ": " : ", ") << marks.at(side) << " " << printable(its.entries[side].title);
    for (std::size_t column = 0; column < width; ++column) {
      const double part = its.entries[side].scores[0].lags[column] / highest;
      char& cell = rows[static_cast<std::size_t>(std::lround((1 - part) * (height - 1)))][column];
      cell = cell == ' ' ? marks.at(side) : '*';
    }
  }
  out << (its.entries.size() == 2 ? ", * both\n" : "\n");
  const std::string top = fixed_text(highest, 0);
  for (std::size_t row = 0; row < height; ++row) {
    const std::string label = row == 0 ? top : row + 1 == height ? "0" : "";
    rows[row].erase(rows[row].find_last_not_of(' ') + 1);
    out << std::string(top.size() - label.size(), ' ') << label << " |" << rows[row] << "\n";
  }
  const std::string end = std::to_string(report.seconds) + " s";
  out << std::string(top.size() + 2, ' ') << "0"
      << std::string(std::max(width, end.size() + 2) - end.size() - 1, ' ') << end << "\n";
}

void print_timed_moves(const SimulateReport& report, const SimulateReport::Case& its,
                       const SimulateReport::Entry& entry, std::ostream& out) {
  constexpr std::size_t most = 8;
  if (entry.scores.empty()) return;
  const Score& score = entry.scores[0];
  const std::string whose =
      " of " + printable(entry.title) + (report.seeds == 1 ? "" : " with the first seed");
  const std::size_t shown = std::min(score.moves.size(), most);
  if (shown != 0) {
    const bool has_tasks = its.type == offline::GroupType::streams;
    TextTable table(
        {{"TIME", Align::right}, {has_tasks ? "TASK" : "PARTITION"}, {"FROM"}, {"TO"}, {"REASON"}});
    for (const auto& [at_ms, move, reason] : std::span(score.moves).first(shown)) {
      table.add({simulated_time_text(at_ms), unit_text(its.type, move.topic, move.partition),
                 move.from, move.to, or_dash(reason)});
    }
    out << "\nmoves" << whose << "\n";
    table.print(out);
  }
  if (std::cmp_less(shown, score.move_count)) {
    out << "and " << score.move_count - static_cast<std::int64_t>(shown)
        << " more; --json lists them\n";
  }
  if (score.pending_count == 0) return;
  out << "\nmoves" << whose << " that have not finished: " << score.pending_count << "\n";
}

void print_case(const SimulateReport& report, const SimulateReport::Case& its, std::ostream& out) {
  const bool is_named = !its.description.empty();
  out << (is_named ? "workload" : to_string(its.type) + " group") << " '" << printable(its.name)
      << "', " << seeds_text(report) << (is_named ? ": " + its.description : "") << "\n";
  if (!its.assumptions.empty()) out << "\nThe file does not say, so this assumes that:\n";
  for (const std::string& assumption : its.assumptions) {
    out << "- " << printable(assumption) << "\n";
  }
  print_case_results(report, its, out);
}

// Rounds to thousandths, and writes a whole number as an integer.
SimulateJson figure_json(double value) {
  if (value == std::floor(value) && value < 1e18) return static_cast<std::int64_t>(value);
  return std::round(value * 1000) / 1000;
}

SimulateJson timed_moves_json(const std::vector<simulation::TimedMove>& moves,
                              offline::GroupType type) {
  SimulateJson all = SimulateJson::array();
  for (const auto& [at_ms, move, reason] : moves) {
    SimulateJson& json = all.emplace_back();
    json["at_s"] = figure_json(static_cast<double>(at_ms) / 1000);
    json[type == offline::GroupType::streams ? "subtopology" : "topic"] = move.topic;
    json["partition"] = move.partition;
    json["from"] = move.from;
    json["to"] = move.to;
    json["reason"] = reason.empty() ? SimulateJson() : SimulateJson(reason);
  }
  return all;
}

SimulateJson score_json(const Score& score, std::uint64_t seed, offline::GroupType type) {
  SimulateJson json{{"seed", seed}};
  for (const ScoreFigure& figure : score_figures) json[figure.key] = figure_json(figure.of(score));
  json["sample_s"] = score.sample_seconds;
  for (const double wait : score.waits_s) json["waits_s"].push_back(figure_json(wait));
  for (const double lag : score.lags) json["lags"].push_back(figure_json(lag));
  json["moves"] = timed_moves_json(score.moves, type);
  json["pending_count"] = score.pending_count;
  json["pending_moves"] = timed_moves_json(score.pending_moves, type);
  json["counts"] = score.counts;
  return json;
}

SimulateJson entry_json(const SimulateReport& report, const SimulateReport::Entry& entry,
                        offline::GroupType type) {
  SimulateJson json{{"name", entry.name}, {"library", entry.library}, {"failure", nullptr}};
  if (entry.fault) {
    json["failure"] = {{"check", to_string(entry.fault->fault.check)},
                       {"reason", entry.fault->fault.text},
                       {"seed", report.first_seed + entry.scores.size()},
                       {"at_s", figure_json(static_cast<double>(entry.fault->at_ms) / 1000)}};
  }
  for (const ScoreFigure& figure : score_figures) {
    const auto median = median_of(report, entry, figure);
    json[figure.key] = median ? figure_json(*median) : SimulateJson();
  }
  SimulateJson& seeds = json["seeds"] = SimulateJson::array();
  for (const Score& score : entry.scores) {
    seeds.push_back(score_json(score, report.first_seed + seeds.size(), type));
  }
  return json;
}

}  // namespace

std::string simulated_time_text(std::int64_t at_ms) {
  return fixed_text(static_cast<double>(at_ms) / 1000, at_ms % 1000 == 0 ? 0 : 1) + " s";
}

void print_case_results(const SimulateReport& report, const SimulateReport::Case& its,
                        std::ostream& out) {
  std::vector<Column> columns{{""}};
  for (const SimulateReport::Entry& entry : its.entries) {
    columns.push_back({printable(entry.title), Align::right});
  }
  TextTable table(std::move(columns));
  for (const ScoreFigure& figure : score_figures) {
    std::vector<std::string> cells{figure.label};
    for (const SimulateReport::Entry& entry : its.entries) {
      cells.push_back(figure_text(report, entry, figure));
    }
    table.add(std::move(cells));
  }
  out << "\n";
  table.print(out);
  print_lag_chart(report, its, out);
  for (const SimulateReport::Entry& entry : its.entries) print_timed_moves(report, its, entry, out);
}

void print_simulate_text(const SimulateReport& report, std::ostream& out) {
  if (report.cases.size() == 1) return print_case(report, report.cases[0], out);
  const char* separator = "";
  for (const auto type : {offline::GroupType::consumer, offline::GroupType::streams}) {
    if (std::ranges::count(report.cases, type, &SimulateReport::Case::type) == 0) continue;
    out << std::exchange(separator, "\n");
    print_scorecard(report, type, out);
  }
}

void print_simulate_json(const SimulateReport& report, std::ostream& out) {
  SimulateJson all{{"seconds", report.seconds}};
  for (const SimulateReport::Case& its : report.cases) {
    SimulateJson json{
        {"name", its.name}, {"type", to_string(its.type)}, {"assumptions", its.assumptions}};
    for (const SimulateReport::Entry& entry : its.entries) {
      json["assignors"].push_back(entry_json(report, entry, its.type));
    }
    all["workloads"].push_back(std::move(json));
  }
  print_json(all, out);
}

}  // namespace muster::host
