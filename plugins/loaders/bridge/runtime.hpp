// The process of a Python interpreter or a JVM, and the exchange of messages with it.
//
// A runtime serves one file for the rest of this process's life. Once it has loaded that file, its
// end also ends this process, in the same way, so that the host sees a crash.
#pragma once

#include "fields.hpp"

#include <muster/abi/loader.h>
#include <base/descriptor.hpp>
#include <base/subprocess.hpp>
#include <muster/sdk/host.hpp>

#include <sys/types.h>

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <thread>
#include <utility>
#include <vector>

namespace muster::bridge {

struct RuntimeCommand {
  std::string language;  // for messages
  std::string program;   // a path, or a name to look for in PATH
  std::vector<std::string> arguments;
  // Optional. Returns the level of a line of output, or nothing to drop it. It also gets the level
  // of the line's stream, and that of the previous line there.
  std::optional<std::int32_t> (*level_of)(std::string_view, std::int32_t, std::int32_t) = nullptr;
};

class Runtime {
 public:
  using BaseCall = std::function<FieldWriter(const Fields&)>;

  // Throws sdk::Failure if the program cannot be started.
  explicit Runtime(const RuntimeCommand& command);

  // Each returns the bytes of `done`, or throws sdk::Failure with its error.
  std::string load(const FieldWriter& request);
  std::string ask(const sdk::Host& host, muster_loader_call& call, const FieldWriter& request,
                  const BaseCall& on_base = {});

  // Sets where output goes between requests. Without a host, the last lines are kept for the next.
  void log_to(const std::optional<sdk::Host>& host);

 private:
  struct Output {
    std::int32_t level;
    base::Descriptor pipe;
    std::string partial_line;
    std::int32_t last_level;
  };

  // These return nothing, or false, if the runtime has ended or closed its socket.
  std::optional<std::string> exchange(const FieldWriter& request, const BaseCall& on_base);
  bool send(const FieldWriter& message);
  bool receive(char* into, std::size_t size);

  // Has the runtime print its threads' stacks, and logs them.
  void log_stacks();
  void read_output(bool with_partial_lines);
  void log(std::int32_t level, std::string_view lines);
  base::ChildEnd await_end();
  [[noreturn]] void end_process();

  std::string name_;
  decltype(RuntimeCommand::level_of) level_of_;
  pid_t pid_ = -1;
  base::Descriptor socket_;
  base::Descriptor lifeline_;
  std::mutex mutex_;  // Guards the socket and the next three members.
  std::array<Output, 2> outputs_;
  std::optional<sdk::Host> host_;
  std::deque<std::pair<std::int32_t, std::string>> kept_lines_;
  std::jthread watcher_;
};

}  // namespace muster::bridge
