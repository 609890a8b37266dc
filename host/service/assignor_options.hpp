// The options table of one assignor instance. [any]
//
// Its declarations and host-wide values never change, because a reload that changes them creates
// another instance. A group's values are copied when a run starts. The table returns that copy to
// the thread of the run, and to any other thread that asks for the group meanwhile.
#pragma once

#include "config/options.hpp"
#include "runtime/assignors/assignor.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

namespace muster::host {

class AssignorOptions : public std::enable_shared_from_this<AssignorOptions> {
 public:
  // `stored` holds the groups' overrides and must outlive all calls.
  AssignorOptions(std::shared_ptr<const Options> declared, const Options& stored,
                  const std::string& definition, const muster_export& exported);

  [[nodiscard]] const muster_options& table() const { return table_; }
  [[nodiscard]] bool empty() const { return options_.empty() && co_partitioned_ == nullptr; }
  // Differs whenever a host-wide value that the assignor depends on does.
  // It contains secrets.
  [[nodiscard]] std::string fingerprint() const;
  // Whether both hide the same options. Another plugin can make one secret.
  [[nodiscard]] bool hides_like(const AssignorOptions& other) const;

  [[nodiscard]] std::shared_ptr<const PinnedOptions> pin(std::string_view group);
  // Values to validate, which other threads do not see.
  [[nodiscard]] std::shared_ptr<const PinnedOptions> propose(std::string_view group,
                                                             const Overrides& overrides);
  // As Assignor::propose_options. Without `tables`, the group has those in force.
  [[nodiscard]] ProposedOptions propose_for_run(std::string_view group, const RunOptions& values,
                                                const GroupTables* tables = nullptr);

 private:
  struct Values {
    std::vector<OptionValue> by_handle;
    std::string text;         // see PinnedOptions::text
    std::string key;          // identifies all the values
    std::uint32_t flags = 0;  // see PinnedOptions::flags
    bool joins_topics = false;
  };
  class Pin;

  [[nodiscard]] std::shared_ptr<const Values> evaluate(const Overrides& overrides) const;
  const Values& values_for(std::string_view group);
  static const OptionValue& read(void* self, std::int32_t handle, muster_str group);

  std::shared_ptr<const Options> declared_;
  const Options& stored_;
  std::string definition_;
  const muster_export& exported_;
  std::vector<const OptionInfo*> options_;      // by handle: all that the plugin declares
  const OptionInfo* co_partitioned_ = nullptr;  // the host's option for any partition assignor
  std::shared_ptr<const Values> host_wide_;
  muster_options table_{};

  std::mutex mutex_;  // guards running_ and retained_
  std::multimap<std::string_view, std::shared_ptr<const Values>> running_;  // by group
  // What other threads have read, by key. There is no telling how long they use a string.
  std::map<std::string, std::shared_ptr<const Values>> retained_;
};

}  // namespace muster::host
