// Runs an assignor in a child process or in this one, and has the host's own checks judge each
// result.
#pragma once

#include "author/offline/group_view.hpp"
#include "author/offline/plugin_file.hpp"
#include "runtime/assignors/run_output.hpp"

#include <chrono>
#include <optional>

namespace muster::host {
class Options;
}

namespace muster::host::offline {

// What an assignor must do: return MUSTER_OK in time, with a valid result, and always the same one.
enum class Check : std::uint8_t { completion, validity, determinism };
[[nodiscard]] std::string to_string(Check check);

struct Fault {
  Check check = Check::completion;
  std::string text;
  bool timed_out = false;
  std::optional<std::string> crash_record = {};  // for backtrace_lines, if the process died
};

// An assignor with its options.
struct Subject {
  // Ignores the `values` that the plugin does not declare. The error is for one that the host, or
  // the assignor's validate_options for `group_id`, refuses.
  [[nodiscard]] static std::expected<Subject, std::string> configure(const PluginFile& plugin,
                                                                     const muster_export& exported,
                                                                     const OptionTexts& values,
                                                                     const std::string& group_id);

  [[nodiscard]] GroupType type() const { return *type_of_interface(exported->interface_id); }

  PluginFile plugin;
  const muster_export* exported = nullptr;
  std::shared_ptr<Options> options = nullptr;
  OptionTexts group_options = {};
  std::chrono::milliseconds deadline{30'000};
  bool shows_log = false;  // on standard error
};

struct Returned {
  Placement placement;
  std::int64_t elapsed_us = 0;  // as the host measures it, with the exchange between the processes
  Memos memos = {};
  std::vector<Reason> reasons = {};
};

// What the first run for `group` gets.
[[nodiscard]] Memos first_memos(const Group& group);

// One instance of the assignor. It starts with the first call. Do not use it after a fault, or
// beside another one.
class Runner {
 public:
  explicit Runner(const Subject& subject);
  ~Runner();
  Runner(const Runner&) = delete;
  Runner& operator=(const Runner&) = delete;

  // `joins_topics` is the group config consumer.assignor.co.partitioned.
  [[nodiscard]] std::expected<Returned, Fault> run(const GroupView& view, const Memos& memos,
                                                   bool joins_topics = false);
  // The assignor's MUSTER_ASSIGNOR_... flags.
  [[nodiscard]] std::uint32_t flags() const;
  [[nodiscard]] std::expected<void, std::string> validate_options(const std::string& group_id);

 private:
  class Services;

  std::expected<void, std::string> prepare(const std::string& group_id);

  const Subject& subject_;
  std::unique_ptr<Services> services_;
  std::optional<std::string> crash_record_;
  Assignor assignor_;
};

}  // namespace muster::host::offline
