#include "compare.hpp"

#include <algorithm>
#include <istream>
#include <ostream>
#include <stdexcept>

namespace muster::differential {
namespace {

// In the order of the numbers.
struct ByNumber {
  bool operator()(const std::string& a, const std::string& b) const {
    return a.size() != b.size() ? a.size() < b.size() : a < b;
  }
};
using Scripts = std::map<std::string, std::vector<const Entry*>, ByNumber>;

Scripts by_seed(const Transcript& transcript) {
  Scripts scripts;
  for (const Entry& entry : transcript) scripts[entry.seed].push_back(&entry);
  return scripts;
}

// Who has which tasks, and what follows from it at once.
bool is_of_tasks(const Difference& difference) {
  static const std::regex tasks(
      "(.*[.])?(active|standby|warmup)_tasks|partitions_by_user_endpoint[.]one");
  return std::ranges::all_of(fields_of(difference), [](const std::string& field) {
    return std::regex_match(field, tasks);
  });
}

// The rest of a script's entries.
struct Rest {
  const std::vector<const Entry*>& entries;
  std::size_t from;

  // Of its descriptions, in order, what holds however ties are broken.
  std::vector<std::pair<std::string, std::vector<Field>>> shapes() const {
    std::vector<std::pair<std::string, std::vector<Field>>> all;
    for (std::size_t i = from; i < entries.size(); ++i) {
      std::vector<Field> shape;
      for (const Field& field : entries[i]->answer) {
        const bool is_of_first = all.empty() && field.name == "shape.active.moves";
        if (field.name == "error_code" || field.name.ends_with(".balance") ||
            field.name.ends_with(".cover") || is_of_first) {
          shape.push_back(field);
        }
      }
      // A description's number within its step is how long the group took to settle.
      const std::string step = entries[i]->step.substr(0, entries[i]->step.find('.'));
      if (entries[i]->asked.ends_with("describe")) all.emplace_back(step, std::move(shape));
    }
    return all;
  }
};

bool are_alike_but_for_ties(const Rest& first, const Rest& second) {
  return first.shapes() == second.shapes();
}

// A rejected request leaves the group as if it had not been sent.
bool was_rejected(const Entry& entry) {
  return !entry.answer.empty() && entry.answer[0].name == "error_code" &&
         entry.answer[0].value != "0";
}

class Comparer {
 public:
  Comparer(const std::vector<Excuse>& excuses, Ties ties, Comparison& result)
      : excuses_(excuses), ties_(ties), result_(result) {}

  void scripts(const std::vector<const Entry*>& first, const std::vector<const Entry*>& second) {
    ++result_.scripts;
    for (std::size_t i = 0; i < std::max(first.size(), second.size()); ++i) {
      ++result_.entries;
      if (i < first.size() && i < second.size() && are_alike(*first[i], *second[i])) continue;
      Difference difference;
      if (i < first.size()) difference.first = *first[i];
      if (i < second.size()) difference.second = *second[i];
      const bool is_tie = ties_ == Ties::may_differ && is_of_tasks(difference) &&
                          are_alike_but_for_ties({first, i}, {second, i});
      (is_tie ? result_.ties : result_.differences).push_back(std::move(difference));
      return;
    }
  }

 private:
  bool are_alike(const Entry& first, const Entry& second) {
    if (first == second) return true;
    if (first.step != second.step || first.asked != second.asked) return false;
    if (was_rejected(first) && second.answer.size() == 1 && second.answer[0].name == "not_sent") {
      ++result_.excused[second.answer[0].value];
      return true;
    }
    if (first.answer.size() != second.answer.size()) return false;
    std::map<std::string, int> excused;
    for (std::size_t i = 0; i < first.answer.size(); ++i) {
      if (first.answer[i] == second.answer[i]) continue;
      if (first.answer[i].name != second.answer[i].name) return false;
      const Excuse* excuse = excuse_of(first.answer[i], second.answer[i]);
      if (excuse == nullptr) return false;
      ++excused[excuse->name];
    }
    for (const auto& [name, times] : excused) result_.excused[name] += times;
    return true;
  }

  const Excuse* excuse_of(const Field& first, const Field& second) const {
    for (const Excuse& excuse : excuses_) {
      if (std::regex_match(first.name, excuse.field) &&
          std::regex_match(first.value, excuse.first) &&
          std::regex_match(second.value, excuse.second)) {
        return &excuse;
      }
    }
    return nullptr;
  }

  const std::vector<Excuse>& excuses_;
  Ties ties_;
  Comparison& result_;
};

void write_one(std::ostream& out, const char* which, const std::optional<Entry>& entry) {
  if (entry) {
    out << which << ' ';
    write(out, *entry);
  } else {
    out << which << " has ended\n";
  }
}

}  // namespace

std::vector<Excuse> read_excuses(std::istream& in) {
  std::vector<Excuse> excuses;
  std::string line;
  while (std::getline(in, line)) {
    if (line.empty() || line.front() == '#') continue;
    std::vector<std::string> cells(1);
    for (const char c : line) {
      if (c == '\t') {
        cells.emplace_back();
      } else {
        cells.back() += c;
      }
    }
    if (cells.size() != 5 || cells[4].empty()) {
      throw std::runtime_error("an excuse has four cells and a reason: " + line);
    }
    excuses.push_back({cells[0], std::regex(cells[1]), std::regex(cells[2]), std::regex(cells[3])});
  }
  return excuses;
}

Comparison compare(const Transcript& first, const Transcript& second,
                   const std::vector<Excuse>& excuses, Ties ties) {
  Comparison result;
  Comparer comparer(excuses, ties, result);
  Scripts firsts = by_seed(first);
  Scripts seconds = by_seed(second);
  for (const auto& [seed, entries] : seconds) firsts.try_emplace(seed);
  for (const auto& [seed, entries] : firsts) comparer.scripts(entries, seconds[seed]);
  return result;
}

std::vector<std::string> fields_of(const Difference& difference) {
  if (!difference.first || !difference.second) return {"end"};
  const Entry& first = *difference.first;
  const Entry& second = *difference.second;
  if (first.asked != second.asked || first.step != second.step) return {"asked"};
  std::vector<std::string> names;
  const auto add = [&](const std::vector<Field>& fields, const std::vector<Field>& others) {
    for (const Field& field : fields) {
      if (std::ranges::find(others, field) == others.end() &&
          std::ranges::find(names, field.name) == names.end()) {
        names.push_back(field.name);
      }
    }
  };
  add(first.answer, second.answer);
  add(second.answer, first.answer);
  return names;
}

void write(std::ostream& out, const Difference& difference) {
  write_one(out, "first: ", difference.first);
  write_one(out, "second:", difference.second);
  if (!difference.first || !difference.second) return;
  const auto& first = difference.first->answer;
  const auto& second = difference.second->answer;
  for (std::size_t i = 0; i < std::max(first.size(), second.size()); ++i) {
    if (i < first.size() && i < second.size() && first[i] == second[i]) continue;
    const auto text = [i](const std::vector<Field>& fields) {
      return i < fields.size() ? fields[i].name + " = " + fields[i].value : "nothing";
    };
    out << "differs: " << text(first) << "  |  " << text(second) << '\n';
  }
}

}  // namespace muster::differential
