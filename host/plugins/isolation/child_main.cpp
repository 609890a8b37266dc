// The main loop of a child: it executes the host's commands, one at a time.
#include "plugins/backtrace.hpp"
#include "plugins/isolation/isolation.hpp"
#include "plugins/isolation/payloads.hpp"
#include "plugins/isolation/service_client.hpp"
#include "plugins/isolation/shared_view.hpp"
#include "plugins/library.hpp"
#include "plugins/loader_call.hpp"
#include "runtime/assignors/view_arrays.hpp"
#include "runtime/guarded.hpp"

#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <fstream>

namespace muster::host {
namespace isolation {
namespace {

std::uint32_t assignable_count(const muster_partition_assignor_view& view) {
  return static_cast<std::uint32_t>(total_of(view.topic_first, view.topic_count));
}
std::uint32_t assignable_count(const muster_share_assignor_view& view) {
  return assignable_count(*view.group);
}
std::uint32_t assignable_count(const muster_task_assignor_view& view) {
  return static_cast<std::uint32_t>(total_of(view.task_first, view.subtopology_count));
}

void connect_sink(muster_partition_sink& sink, ResultWriter& to) {
  sink = {sizeof sink, &to, ResultWriter::take<0>};
}
void connect_sink(muster_task_sink& sink, ResultWriter& to) {
  sink = {sizeof sink, &to, ResultWriter::take<0>, ResultWriter::take<1>, ResultWriter::take<2>};
}

class CommandLoop {
 public:
  // Serves until the host closes the channel, then destroys the assignor.
  void run() {
    while (const auto command = commands_.receive()) {
      // Service calls reuse the channel's buffer.
      const std::string body(command->body);
      ErrorText error;
      error_ = error.sink();
      value_.clear();
      const muster_code code = guarded({}, error_, [&] { return execute(command->kind, body); });
      if (code != MUSTER_OK) value_ = error.text().substr(0, max_text_bytes);
      error_ = nullptr;
      std::fflush(stdout);
      if (!commands_.send(Kind::done, encode(code, value_, loader_call.is_last))) break;
    }
    if (self_ == nullptr) return;
    guarded({}, nullptr, [&] {
      std::visit([&](const auto& table) { table.destroy(self_); }, table_);
      return MUSTER_OK;
    });
  }

 private:
  muster_code execute(Kind kind, std::string_view body) {
    Decoder in(body);
    if (kind == Kind::describe || kind == Kind::create) return load(kind, in);
    if (kind == Kind::map) return map(in);
    begin_callback();
    loader_call.purpose = MUSTER_RUN_DRY;
    if (kind == Kind::assign) {
      in.read(loader_call.purpose);
      return std::visit([&](const auto& table) { return assign(table.assign); }, table_);
    }
    muster_str group{};
    in.read(group);
    return std::visit(
        [&](const auto& table) { return table.validate_options(self_, group, error_); }, table_);
  }

  muster_code load(Kind kind, Decoder& in) {
    muster_str file{};
    bool has_source = false;
    in.read(file, has_source);
    // The stack of a loader says nothing about its script.
    if (!has_source) record_crash_in(crash_fd);
    auto plugin = Library::descriptor_in(from_abi(file));
    LoadRequest found;
    if (LoadRequest request; plugin && has_source && decode_request(in, request)) {
      for (int i = 0; i < std::ssize(request.kept); ++i)
        ::fcntl(copies_fd + i, F_SETFD, FD_CLOEXEC);
      const std::string copy = std::to_string(source_fd);
      plugin = kind == Kind::describe ? run_loader(**plugin, request, copy, &found)
                                      : run_loader(**plugin, request, copy, nullptr, copies_fd);
    }
    if (!plugin) return refuse(plugin.error());
    if (kind == Kind::create) return create(**plugin, in);
    value_ = encode_dependencies(found.dependencies) + encode_dependencies(found.kept) +
             encode(encode_descriptor(**plugin));
    return MUSTER_OK;
  }

  muster_code create(const muster_plugin& plugin, Decoder& in) {
    muster_str interface_id{}, name{}, host_version{};
    std::uint32_t offered = 0;
    in.read(interface_id, name, host_version, offered);
    for (const muster_export& exported : std::span(plugin.exports, plugin.export_count)) {
      if (exported.interface_id != from_abi(interface_id) || exported.name != from_abi(name)) {
        continue;
      }
      table_ = table_of(exported).value();
      const ChildServices services = connect_services(commands_, from_abi(host_version), offered);
      try {
        self_ = std::visit(
            [&](const auto& table) {
              return table.create(services.host, services.options, error_);
            },
            table_);
      } catch (const std::exception& error) {
        return refuse(std::string("create threw an exception: ") + error.what());
      }
      return self_ == nullptr ? MUSTER_INTERNAL : MUSTER_OK;
    }
    return refuse("the library no longer exports this assignor");
  }

  muster_code map(Decoder& in) {
    std::size_t size = 0;
    in.read(size);
    view_.grow(size);
    value_ = encode(reinterpret_cast<std::uintptr_t>(view_.memory().data()));
    return MUSTER_OK;
  }

  template <class View, class Sink>
  muster_code assign(muster_code (*callback)(void*, const View*, const Sink*,
                                             const muster_error_sink*)) {
    const auto* const view = reinterpret_cast<const View*>(view_.memory().data());
    ResultWriter results(commands_, assignable_count(*view));
    Sink sink{};
    connect_sink(sink, results);
    const muster_code code = callback(self_, view, &sink, error_);
    results.flush();
    return code;
  }

  [[nodiscard]] muster_code refuse(std::string_view why) const {
    error_->error(error_->self, to_abi(why));
    return MUSTER_INVALID_ARGUMENT;
  }

  Channel commands_{base::Descriptor(command_fd), SIZE_MAX};
  SharedView view_{base::Descriptor(view_fd)};
  AssignorTable table_;
  void* self_ = nullptr;
  // Where the running command leaves its error message or its value.
  const muster_error_sink* error_ = nullptr;
  std::string value_;
};

// Makes the process end with the host. Returns false if no living host is its parent.
bool bind_to_host() {
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  ucred peer{};
  socklen_t size = sizeof peer;
  return ::getsockopt(command_fd, SOL_SOCKET, SO_PEERCRED, &peer, &size) == 0 &&
         peer.pid == ::getppid();
}

void prepare_process() {
  ::prctl(PR_SET_NAME, "muster-assignor");
  // A signal that is sent by process name, or to a whole service, is meant for the host.
  for (const int number : {SIGHUP, SIGINT, SIGTERM, SIGPIPE}) std::signal(number, SIG_IGN);
  for (const int fd : {command_fd, background_fd, view_fd, source_fd, crash_fd}) {
    ::fcntl(fd, F_SETFD, FD_CLOEXEC);
  }
  // If the machine runs out of memory, the kernel is to kill this process before the host.
  std::ofstream("/proc/self/oom_score_adj") << 1000;
}

}  // namespace
}  // namespace isolation

int run_isolated_child() {
  if (!isolation::bind_to_host()) {
    std::fprintf(stderr, "%s is only for processes that a running host starts\n",
                 isolated_child_flag);
    return EXIT_FAILURE;
  }
  isolation::prepare_process();
  isolation::CommandLoop loop;
  loop.run();
  // Static destructors are skipped, because threads of the plugin may still run.
  std::fflush(nullptr);
  std::_Exit(EXIT_SUCCESS);
}

}  // namespace muster::host
