#include "cli/assign_command.hpp"

#include "admin/operations/failure.hpp"
#include "author/offline/group_file.hpp"
#include "author/offline/installed_assignors.hpp"
#include "cli/assign_report.hpp"
#include "cli/plugin_lookup.hpp"
#include "config/name_list.hpp"
#include "config/nearest_name.hpp"
#include "observe/valid_text.hpp"
#include "plugins/backtrace.hpp"

#include <base/export_name.hpp>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdio>
#include <ostream>

namespace muster::host {
namespace {

std::unexpected<Failure> assign_failure(ExitCode code, std::string why) {
  return std::unexpected(Failure{std::move(why), code});
}

// Stops reading once the text is over the limit of the format.
Outcome<std::string> read_input_file(const std::string& path) {
  const auto unreadable = [&] {
    return assign_failure(ExitCode::usage,
                          "cannot read " + path + ": " + std::generic_category().message(errno));
  };
  const auto close = [](std::FILE* opened) { std::fclose(opened); };
  const std::unique_ptr<std::FILE, decltype(close)> opened(
      path == "-" ? nullptr : std::fopen(path.c_str(), "rb"));
  std::FILE* const file = path == "-" ? stdin : opened.get();
  if (file == nullptr) return unreadable();
  std::string text;
  std::array<char, 65536> block{};
  while (std::feof(file) == 0 && text.size() <= offline::max_file_bytes) {
    const std::size_t size = std::fread(block.data(), 1, block.size(), file);
    if (std::ferror(file) != 0) return unreadable();
    text.append(block.data(), size);
  }
  return text;
}

// An empty name selects all assignors of the type. A full name must be one of this plugin's.
std::vector<const muster_export*> assignors_of(const offline::PluginFile& plugin, std::string name,
                                               offline::GroupType type) {
  if (name.contains('/')) {
    const auto meant = offline::InstalledAssignors(plugin.outline()).find(type, name);
    if (meant && meant->is_own) name = base::bare_name(meant->name);
  }
  std::vector<const muster_export*> found;
  for (const muster_export& exported : plugin.exports()) {
    if (offline::type_of_interface(exported.interface_id) != type) continue;
    if (name.empty() || name == exported.name) found.push_back(&exported);
  }
  return found;
}

Outcome<const muster_export*> select_assignor(const offline::PluginFile& plugin,
                                              const std::string& name, offline::GroupType type) {
  const auto found = assignors_of(plugin, name, type);
  if (found.size() == 1) return found.front();
  offline::Names names;
  offline::Names described;
  for (const muster_export& exported : plugin.exports()) {
    const auto own_type = offline::type_of_interface(exported.interface_id);
    if (!own_type) continue;
    if (own_type == type) names.emplace_back(exported.name);
    described.push_back(exported.name + (" (" + to_string(*own_type) + ")"));
  }
  const std::string kind = to_string(type) + " assignor";
  const std::string problem = !found.empty() ? "several " + kind + "s, so name one with --assignor"
                              : name.empty() ? "no " + kind + ", which the input needs"
                                             : "no " + kind + " '" + name + "'";
  const std::string choices = "its assignors are: " + listed(described);
  return assign_failure(
      ExitCode::usage,
      plugin.path.string() + " exports " + problem +
          (name.empty() ? "; " + choices : suggestion_and_choices(name, names, choices)));
}

// Whether `word` stands for a plugin, and is not the name of an installed assignor.
bool names_a_plugin(const std::string& word, const offline::InstalledAssignors& installed) {
  if (word.contains('/') && !is_full_name(word)) return true;
  using enum offline::GroupType;
  for (const offline::GroupType type : {consumer, share, streams}) {
    if (installed.find(type, word)) return false;
  }
  // A wrong full name is reported as an unknown assignor, unless it looks like a file in a folder.
  std::error_code ignored;
  if (word.contains('/')) return std::filesystem::exists(base::plugin_in(word), ignored);
  return look_up_plugin(word).has_value();
}

class AssignCommand {
 public:
  AssignCommand(const AssignOptions& options, const Streams& streams)
      : options_(options), streams_(streams) {}

  Outcome<std::vector<AssignReport>> run() {
    if (options_.library.empty() && options_.assignor.empty()) {
      return assign_failure(
          ExitCode::usage,
          "name a library with --plugin, or an installed assignor with --assignor");
    }
    Outcome<void> ready;
    if (!options_.library.empty()) {
      ready = add_plugin(options_.library, options_.assignor);
    } else if (names_a_plugin(options_.assignor, installed_)) {
      ready = add_plugin(options_.assignor, "");
    }
    if (ready) ready = read_groups();
    if (ready && plugins_.empty()) ready = add_installed(options_.assignor);
    if (ready && !options_.against.empty()) {
      ready = names_a_plugin(options_.against, installed_) ? add_plugin(options_.against, "")
                                                           : add_installed(options_.against);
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
  Outcome<void> add_plugin(const std::string& word, const std::string& assignor) {
    const auto choice = look_up_export(word);
    if (!choice) return assign_failure(ExitCode::plugin, choice.error());
    auto plugin = plugins_.empty()
                      ? open_plugin(choice->library, options_.loader_keys, options_.in_process)
                      : offline::PluginFile::open(choice->library, options_.against_keys);
    if (!plugin) return assign_failure(ExitCode::plugin, plugin.error());
    plugins_.push_back(std::move(*plugin));
    names_.push_back(assignor.empty() ? choice->export_name : assignor);
    return {};
  }

  Outcome<void> add_installed(const std::string& assignor) {
    const auto found = installed_.find(groups_.front().type, assignor);
    if (!found) return assign_failure(ExitCode::usage, found.error());
    return add_plugin(found->library.string(), std::string(base::bare_name(found->name)));
  }

  // A group that states no type is a share group if only that suits the assignor.
  [[nodiscard]] offline::GroupType default_type() const {
    const auto suits = [&](offline::GroupType type) {
      return plugins_.empty() ? installed_.find(type, options_.assignor).has_value()
                              : !assignors_of(plugins_[0], names_[0], type).empty();
    };
    using enum offline::GroupType;
    return !suits(consumer) && suits(share) ? share : consumer;
  }

  Outcome<void> read_groups() {
    auto groups = read_input_groups(options_.input, default_type());
    if (!groups) return assign_failure(ExitCode::usage, groups.error());
    groups_ = std::move(*groups);
    for (offline::Group& group : groups_) {
      group.steps.insert(group.steps.end(), options_.steps.begin(), options_.steps.end());
    }
    const auto possible = offline::check_steps(groups_);
    if (!possible) return assign_failure(ExitCode::usage, possible.error());
    return {};
  }

  Outcome<void> configure() {
    auto values = offline::read_sets(options_.sets, plugins_);
    if (!values) return assign_failure(ExitCode::configuration, values.error());
    // An exported group has the options of its own assignor, which need not be one of these.
    for (const auto& option : groups_.front().options) {
      values->insert(option);
      const auto declares = [&](const auto& plugin) {
        return plugin.options().contains(option.first);
      };
      if (std::ranges::any_of(plugins_, declares)) continue;
      streams_.err << "note: ignored the option '" << printable(option.first)
                   << "' of the input, which the assignor does not declare\n";
    }
    for (std::size_t i = 0; i < plugins_.size(); ++i) {
      const auto exported = select_assignor(plugins_[i], names_[i], groups_.front().type);
      if (!exported) return std::unexpected(exported.error());
      auto subject = offline::Subject::configure(plugins_[i], **exported, *values, groups_[0].id);
      if (!subject) return assign_failure(ExitCode::configuration, subject.error());
      subject->deadline = std::chrono::milliseconds(options_.deadline_ms);
      subject->shows_log = true;
      subjects_.push_back(std::move(*subject));
    }
    return {};
  }

  [[nodiscard]] AssignReport try_out(const offline::Subject& subject) const {
    AssignReport report(subject, groups_);
    report.failure = offline::run_trial(
        subject, groups_, options_.repeat ? offline::Repeat::yes : offline::Repeat::no,
        [&](const offline::Call& call, const offline::Effect& effect, std::int64_t elapsed_us) {
          report.add(call, effect, elapsed_us);
        });
    // The smallest input on which a random choice shows can pass one round by chance.
    constexpr int rounds = 5;
    for (int round = 1; options_.repeat && round < rounds && !report.failure; ++round) {
      report.failure = offline::run_trial(subject, groups_, offline::Repeat::yes);
    }
    return report;
  }

  const AssignOptions& options_;
  const Streams& streams_;
  offline::InstalledAssignors installed_;
  std::vector<offline::PluginFile> plugins_;
  offline::Names names_;  // of the assignor in each plugin, or empty
  std::vector<offline::Group> groups_;
  std::vector<offline::Subject> subjects_;
};

}  // namespace

std::expected<std::vector<offline::Group>, std::string> read_input_groups(
    const std::string& path, offline::GroupType default_type) {
  const auto text = read_input_file(path);
  if (!text) return std::unexpected(text.error().what);
  auto groups = offline::read_group_file(*text, default_type);
  if (!groups) groups.error().insert(0, (path == "-" ? "standard input" : path) + ": ");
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
    streams.err << printable("assignor '" + report.title + "' failed the " +
                             to_string(fault.check) + " check at '" + call.event.text() +
                             "' of group '" + call.input->group().id + "': " + fault.text);
    if (fault.crash_record) {
      streams.err << backtrace_suffix(*fault.crash_record, command.plugin(i).copy->path());
      if (i == 0) streams.err << "\n" << debugging_advice;
    }
    streams.err << "\n";
    code = ExitCode::failed;
  }
  return code;
}

}  // namespace muster::host
