// The host's end of one child. One thread uses it at a time.
//
// The calling thread sends a command, serves the callback's service calls and enforces the deadline
// and the memory limit until the child is done. A supervisor thread spawns the process, serves the
// plugin's own threads, enforces the memory limit between commands and reaps the process.
// Destruction only closes the channels: the child then has a second to destroy the assignor.
#pragma once

#include "plugins/isolation/child_process.hpp"
#include "plugins/isolation/isolation.hpp"
#include "plugins/isolation/payloads.hpp"
#include "plugins/isolation/shared_view.hpp"

namespace muster::host::isolation {

// How the plugin ended a command: with MUSTER_OK and a value, or with an error message.
struct Completion {
  muster_code code = MUSTER_OK;
  std::string text;
};
using CallResult = std::expected<Completion, Fault>;

// What a child is started for. Without a host, it only describes the library.
struct ChildSpec {
  ProcessSettings settings;
  std::string interface_id;
  std::string name;
  const muster_host* host = nullptr;
  const muster_options* options = nullptr;
};

// Waits up to a second until all children, and with them their supervisor threads, have ended.
void await_children();

// `end` is null while the process runs.
using OnTick = std::function<void(const Fault* end)>;

// Failing system calls throw std::system_error. After a Fault, the process is dead.
class SupervisedChild {
 public:
  // Spawns the process. `spec` must outlive this object. The supervisor thread calls `on_tick`
  // periodically and when the process has ended, possibly after this object's destruction.
  SupervisedChild(const ChildSpec& spec, OnTick on_tick);
  SupervisedChild(const SupervisedChild&) = delete;
  SupervisedChild& operator=(const SupervisedChild&) = delete;
  ~SupervisedChild();

  // Waits for the descriptor or for `create`. Returns nothing if `limit` has passed, but the waits
  // do not yet add up to the start deadline.
  std::optional<CallResult> await_start(std::chrono::milliseconds limit);
  [[nodiscard]] bool started() const { return started_; }

  CallResult assign(AnyView view, ResultReader& results);
  CallResult validate(muster_str group);

  [[nodiscard]] std::optional<Fault> ended() const;
  // Whether the process retains over half of the memory that it had left after `create`.
  [[nodiscard]] bool is_bloated() const;
  // Whether its loader has asked for a new process.
  [[nodiscard]] bool is_spent() const { return is_spent_ != 0; }

 private:
  class Supervisor;

  CallResult call(Kind kind, std::string_view body, ResultReader* results = nullptr);
  // Returns nothing, and leaves the process running, if `until` passes.
  std::optional<CallResult> await_done(SteadyClock::time_point until, ResultReader* results);
  // Ends a process that has missed a deadline, once its loader has logged where it hangs.
  std::unexpected<Fault> time_out(const std::string& verb, std::chrono::milliseconds deadline);
  [[nodiscard]] Patience patience_until(SteadyClock::time_point until) const;

  const ProcessSettings& settings_;
  Channel commands_{base::Descriptor()};
  SharedView view_;
  std::uintptr_t view_address_ = 0;  // in the child
  std::shared_ptr<Supervisor> supervisor_;
  SteadyClock::duration start_waited_{0};
  SteadyClock::time_point called_;  // when the latest command was sent
  bool started_ = false;
  std::uint32_t is_spent_ = 0;
  std::int64_t initial_memory_bytes_ = 0;
};

}  // namespace muster::host::isolation
