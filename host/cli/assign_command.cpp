#include "cli/assign_command.hpp"

#include "author/offline/group_file.hpp"
#include "cli/assign_report.hpp"

#include <base/text_file.hpp>

#include <unistd.h>

#include <algorithm>
#include <ostream>

namespace muster::host {
namespace {

class AssignCommand {
 public:
  AssignCommand(const AssignOptions& options, const Streams& streams)
      : options_(options), streams_(streams) {}

  Outcome<std::vector<AssignReport>> run() {
    const auto first = NamedAssignor::first(options_);
    if (!first) return std::unexpected(first.error());
    // A group that states no type is a share group if only that suits the assignor.
    using enum offline::GroupType;
    auto ready = read_groups(!first->suits(consumer) && first->suits(share) ? share : consumer);
    if (ready) ready = add(first);
    if (ready && !options_.against.empty()) {
      ready = add(NamedAssignor::open("", options_.against, options_.against_keys, false));
    }
    if (ready) ready = configure();
    if (!ready) return std::unexpected(ready.error());
    std::vector<AssignReport> reports(subjects_.size());
    std::ranges::transform(subjects_, reports.begin(),
                           [&](const offline::Subject& subject) { return try_out(subject); });
    if (reports.size() == 2 && reports[0].name == reports[1].name) reports[1].title += " (against)";
    return reports;
  }

  // Of the assignor that the report with this index is about.
  [[nodiscard]] const offline::PluginFile& plugin(std::size_t index) const {
    return plugins_[index];
  }

 private:
  Outcome<void> add(const Outcome<NamedAssignor>& named) {
    if (!named) return std::unexpected(named.error());
    const auto located = named->locate(groups_.front().type);
    if (!located) return std::unexpected(located.error());
    plugins_.push_back(located->plugin);
    assignors_.push_back(*located);
    return {};
  }

  Outcome<void> read_groups(offline::GroupType default_type) {
    auto groups = read_input_groups(options_.input, default_type);
    if (!groups) return failure_with(ExitCode::usage, groups.error());
    groups_ = std::move(*groups);
    for (offline::Group& group : groups_) {
      group.steps.insert(group.steps.end(), options_.steps.begin(), options_.steps.end());
    }
    const auto possible = offline::check_steps(groups_, options_.repeat);
    if (!possible) return failure_with(ExitCode::usage, possible.error());
    return {};
  }

  Outcome<void> configure() {
    auto values = offline::read_sets(options_.sets, plugins_);
    if (!values) return failure_with(ExitCode::configuration, values.error());
    values->insert(groups_.front().options.begin(), groups_.front().options.end());
    note_undeclared(groups_.front().options, plugins_, streams_.err);
    for (const NamedAssignor::Located& assignor : assignors_) {
      auto subject = assignor.configure(*values, groups_[0].id, options_.deadline_ms);
      if (!subject) return std::unexpected(subject.error());
      subjects_.push_back(std::move(*subject));
    }
    return {};
  }

  [[nodiscard]] AssignReport try_out(const offline::Subject& subject) const {
    AssignReport report(subject, groups_);
    report.failure = offline::run_trial(
        subject, groups_, options_.repeat ? offline::Repeat::yes : offline::Repeat::no,
        [&](const offline::Call& call, const offline::Effect& effect,
            const offline::Returned& returned) { report.add(call, effect, returned); });
    // The smallest input on which a random choice shows can pass one round by chance.
    constexpr int rounds = 5;
    for (int round = 1; options_.repeat && round < rounds && !report.failure; ++round) {
      report.failure = offline::run_trial(subject, groups_, offline::Repeat::yes);
    }
    return report;
  }

  const AssignOptions& options_;
  const Streams& streams_;
  std::vector<offline::PluginFile> plugins_;
  std::vector<NamedAssignor::Located> assignors_;
  std::vector<offline::Group> groups_;
  std::vector<offline::Subject> subjects_;
};

}  // namespace

std::expected<std::vector<offline::Group>, std::string> read_input_groups(
    const std::string& path, offline::GroupType default_type) {
  constexpr std::size_t max_mib = offline::max_file_bytes >> 20U;
  const std::string name = path == "-" ? "standard input" : path;
  const auto text =
      path == "-" ? base::read_text(STDIN_FILENO, max_mib) : base::read_text_file(path, max_mib);
  if (!text) return std::unexpected("cannot read " + name + ": " + text.error());
  auto groups = offline::read_group_file(*text, default_type);
  if (!groups) groups.error().insert(0, name + ": ");
  return groups;
}

ExitCode assign_command(const AssignOptions& options, const Streams& streams) {
  AssignCommand command(options, streams);
  const auto reports = command.run();
  if (!reports) {
    streams.err << reports.error().what << "\n";
    return reports.error().code;
  }
  options.json ? print_assign_json(*reports, streams.out)
               : print_assign_text(*reports, streams.out);
  streams.out.flush();
  ExitCode code = ExitCode::ok;
  for (std::size_t i = 0; i < reports->size(); ++i) {
    const AssignReport& report = (*reports)[i];
    if (!report.failure) continue;
    const auto& [fault, call] = *report.failure;
    print_fault(report.title,
                "'" + call.event.text() + "' of group '" + call.input->group().id + "'", fault,
                command.plugin(i), i == 0, streams.err);
    code = ExitCode::failed;
  }
  return code;
}

}  // namespace muster::host
