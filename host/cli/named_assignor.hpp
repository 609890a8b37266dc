// The assignors that the command line of `muster assign` or `muster simulate` names.
#pragma once

#include "admin/operations/failure.hpp"
#include "author/offline/installed_assignors.hpp"
#include "author/offline/runner.hpp"

#include <iosfwd>

namespace muster::host {

struct AssignorFlags {
  std::string library;  // empty for an installed assignor
  std::string assignor;
  std::string against;
  LoaderKeys loader_keys;
  LoaderKeys against_keys;
  std::vector<std::string> sets;  // NAME=VALUE
  std::uint32_t deadline_ms = 30'000;
  bool in_process = false;  // only the first assignor
};

[[nodiscard]] inline std::unexpected<Failure> failure_with(ExitCode code, std::string why) {
  return std::unexpected(Failure{std::move(why), code});
}

// A name can stand for one assignor of each group type.
class NamedAssignor {
 public:
  struct Located {
    [[nodiscard]] Outcome<offline::Subject> configure(const offline::OptionTexts& values,
                                                      const std::string& group_id,
                                                      std::uint32_t deadline_ms) const;

    offline::PluginFile plugin;
    const muster_export* exported = nullptr;
  };

  // The one of --plugin and --assignor.
  [[nodiscard]] static Outcome<NamedAssignor> first(const AssignorFlags& flags);
  // Without a `library`, `name` is that of an installed assignor, or stands for a plugin.
  [[nodiscard]] static Outcome<NamedAssignor> open(const std::string& library,
                                                   const std::string& name, const LoaderKeys& keys,
                                                   bool in_process);

  [[nodiscard]] bool suits(offline::GroupType type) const;
  [[nodiscard]] Outcome<Located> locate(offline::GroupType type) const;

 private:
  offline::InstalledAssignors installed_;
  std::optional<offline::PluginFile> plugin_;  // An installed assignor's depends on the type.
  std::string name_;                           // empty for the plugin's only assignor
  LoaderKeys keys_;
  bool in_process_ = false;
};

// Prints a note for each of an input's options that none of the plugins declares.
void note_undeclared(const offline::OptionTexts& options,
                     std::span<const offline::PluginFile> plugins, std::ostream& err);

// `place` follows "at". Only the first assignor can run under a debugger.
void print_fault(const std::string& title, const std::string& place, const offline::Fault& fault,
                 const offline::PluginFile& plugin, bool is_first, std::ostream& err);

}  // namespace muster::host
