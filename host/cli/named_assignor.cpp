#include "cli/named_assignor.hpp"

#include "cli/plugin_lookup.hpp"
#include "config/name_list.hpp"
#include "config/nearest_name.hpp"
#include "observe/valid_text.hpp"
#include "plugins/backtrace.hpp"

#include <base/export_name.hpp>

#include <algorithm>
#include <ostream>

namespace muster::host {
namespace {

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
  return failure_with(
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

}  // namespace

Outcome<NamedAssignor> NamedAssignor::first(const AssignorFlags& flags) {
  if (flags.library.empty() && flags.assignor.empty()) {
    return failure_with(ExitCode::usage,
                        "name a library with --plugin, or an installed assignor with --assignor");
  }
  return open(flags.library, flags.assignor, flags.loader_keys, flags.in_process);
}

Outcome<NamedAssignor> NamedAssignor::open(const std::string& library, const std::string& name,
                                           const LoaderKeys& keys, bool in_process) {
  NamedAssignor named;
  named.name_ = name;
  named.keys_ = keys;
  named.in_process_ = in_process;
  if (library.empty() && !names_a_plugin(name, named.installed_)) return named;
  const auto choice = look_up_export(library.empty() ? name : library);
  if (!choice) return failure_with(ExitCode::plugin, choice.error());
  auto plugin = open_plugin(choice->library, keys, in_process);
  if (!plugin) return failure_with(ExitCode::plugin, plugin.error());
  named.plugin_ = std::move(*plugin);
  if (library.empty() || name.empty()) named.name_ = choice->export_name;
  return named;
}

bool NamedAssignor::suits(offline::GroupType type) const {
  return plugin_ ? !assignors_of(*plugin_, name_, type).empty()
                 : installed_.find(type, name_).has_value();
}

Outcome<NamedAssignor::Located> NamedAssignor::locate(offline::GroupType type) const {
  if (!plugin_) {
    const auto found = installed_.find(type, name_);
    if (!found) return failure_with(ExitCode::usage, found.error());
    const auto named = open(found->library.string(), std::string(base::bare_name(found->name)),
                            keys_, in_process_);
    if (!named) return std::unexpected(named.error());
    return named->locate(type);
  }
  const auto exported = select_assignor(*plugin_, name_, type);
  if (!exported) return std::unexpected(exported.error());
  return Located{*plugin_, *exported};
}

Outcome<offline::Subject> NamedAssignor::Located::configure(const offline::OptionTexts& values,
                                                            const std::string& group_id,
                                                            std::uint32_t deadline_ms) const {
  auto subject = offline::Subject::configure(plugin, *exported, values, group_id);
  if (!subject) return failure_with(ExitCode::configuration, subject.error());
  subject->deadline = std::chrono::milliseconds(deadline_ms);
  subject->shows_log = true;
  return std::move(*subject);
}

// An exported group has the options of its own assignor, which need not be one of these.
void note_undeclared(const offline::OptionTexts& options,
                     std::span<const offline::PluginFile> plugins, std::ostream& err) {
  for (const auto& option : options) {
    const auto declares = [&](const auto& plugin) {
      return plugin.options().contains(option.first);
    };
    if (std::ranges::any_of(plugins, declares)) continue;
    err << "note: ignored the option '" << printable(option.first)
        << "' of the input, which the assignor does not declare\n";
  }
}

void print_fault(const std::string& title, const std::string& place, const offline::Fault& fault,
                 const offline::PluginFile& plugin, bool is_first, std::ostream& err) {
  err << printable("assignor '" + title + "' failed the " + to_string(fault.check) + " check at " +
                   place + ": " + fault.text);
  if (fault.crash_record) {
    err << backtrace_suffix(*fault.crash_record, plugin.copy->path());
    if (is_first) err << "\n" << debugging_advice;
  }
  err << "\n";
}

}  // namespace muster::host
