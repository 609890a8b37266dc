#include "plugins/isolation/supervised_child.hpp"

#include "plugins/isolation/service_client.hpp"
#include "plugins/isolation/service_server.hpp"
#include "runtime/assignors/assignor.hpp"
#include "runtime/assignors/base_assignor.hpp"
#include "runtime/bytes.hpp"
#include "runtime/time_slice.hpp"

#include <base/subprocess.hpp>
#include <base/survival.hpp>

#include <sys/socket.h>

#include <atomic>
#include <bit>
#include <csignal>
#include <cstdlib>
#include <exception>
#include <future>
#include <thread>

namespace muster::host::isolation {
namespace {

// How often memory is sampled during a command and between commands.
constexpr std::chrono::milliseconds busy_tick{10};
constexpr std::chrono::milliseconds idle_tick{250};
// See muster/abi/loader.h.
constexpr std::chrono::milliseconds time_for_stack{1500};
constexpr std::int64_t bytes_per_mb = 1 << 20;

std::pair<base::Descriptor, base::Descriptor> socket_pair() {
  std::array<int, 2> ends{};
  checked(::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()), "socketpair");
  return {base::Descriptor(ends[0]), base::Descriptor(ends[1])};
}

Fault missed_deadline(const std::string& verb, std::chrono::milliseconds deadline) {
  return {process_timed_out, "the assignor process did not " + verb + " within " +
                                 std::to_string(deadline.count()) + " ms and was killed"};
}

std::atomic<int> unreaped_children{0};

}  // namespace

void await_children() {
  const auto until = SteadyClock::now() + std::chrono::seconds(1);
  while (unreaped_children > 0 && SteadyClock::now() < until) {
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
  }
}

// What the supervisor thread shares with the calling threads.
class SupervisedChild::Supervisor {
 public:
  Supervisor(const ChildSpec& spec, base::Descriptor background)
      : services_(spec.host, spec.options),
        background_(std::move(background)),
        memory_mb_(spec.settings.memory_mb) {}

  ChildProcess& process() { return process_; }

  // Runs on the thread that has spawned the process, until that is reaped.
  void run(const OnTick& on_tick) {
    auto next_tick = SteadyClock::now();
    const auto keep_waiting = [&](bool) {
      if (SteadyClock::now() < next_tick) return true;
      next_tick = SteadyClock::now() + idle_tick;
      on_tick(nullptr);
      return enforce_memory_limit() && !process_.ended();
    };
    const Patience patience{idle_tick, keep_waiting};
    std::expected<void, ChannelError> served;
    const bool is_sound = base::survive("the supervision of an assignor process", [&] {
      while (served) {
        const auto call = background_.receive(patience);
        served = call ? serve(background_, *call, patience) : std::unexpected(call.error());
      }
    });
    const Fault end = fail(is_sound ? served.error() : ChannelError::malformed).error();
    process_.reap();
    on_tick(&end);
  }

  std::expected<void, ChannelError> serve(Channel& channel, const Message& call,
                                          const Patience& patience) {
    const auto response = services_.serve(call);
    if (!response) return std::unexpected(ChannelError::malformed);
    if (response->empty()) return {};
    return channel.send(Kind::response, *response, patience);
  }

  // Returns false if it has killed the process.
  bool enforce_memory_limit() {
    if (process_.group().memory_bytes() / bytes_per_mb < memory_mb_) return true;
    process_.kill({process_out_of_memory, "the assignor process exceeded its memory limit of " +
                                              std::to_string(memory_mb_) + " MB and was killed"});
    return false;
  }

  // Ends the process because one of its channels is unusable.
  std::unexpected<Fault> fail(ChannelError error) {
    if (error == ChannelError::closed) return std::unexpected(process_.await_end());
    return std::unexpected(process_.kill(
        error == ChannelError::malformed
            ? Fault{process_died, "the assignor process sent a malformed message and was killed"}
            : Fault{process_timed_out, "the assignor process stopped responding and was killed"}));
  }

  void disconnect() {
    services_.close();
    background_.shut_down();
  }

 private:
  ChildProcess process_;
  ServiceServer services_;
  Channel background_;
  std::int64_t memory_mb_;
};

SupervisedChild::SupervisedChild(const ChildSpec& spec, OnTick on_tick) : settings_(spec.settings) {
  // The end of the host kills its children, which may not have finished `destroy` yet.
  [[maybe_unused]] static const int registered = std::atexit(await_children);
  auto [commands, child_commands] = socket_pair();
  auto [background, child_background] = socket_pair();
  commands_ = Channel(std::move(commands));
  supervisor_ = std::make_shared<Supervisor>(spec, std::move(background));

  std::vector fds{child_commands.get(), child_background.get(), view_.fd()};
  fds.resize(copies_fd - command_fd, base::null_device);
  std::string library = settings_.library;
  if (const std::string own_files = "/proc/self/fd/"; library.starts_with(own_files)) {
    fds[library_fd - command_fd] = std::stoi(settings_.library.filename());
    library = own_files + std::to_string(library_fd);
  }
  std::string first = encode(library, settings_.source != nullptr);
  if (settings_.source) {
    fds[source_fd - command_fd] = std::stoi(settings_.source->file->path().filename());
    for (const auto& copy : settings_.source->copies)
      fds.push_back(std::stoi(copy->path().filename()));
    first += encode_request(settings_.source->request);
  }
  if (spec.host != nullptr) {
    first += encode(spec.interface_id, spec.name, spec.host->version, offered_services(*spec.host));
  }

  // The exception travels as a value, so that only this thread owns it in the end. The thread
  // sanitizer cannot see how libstdc++ counts its owners.
  std::promise<std::exception_ptr> spawned;
  auto outcome = spawned.get_future();
  std::thread([&spec, fds, supervisor = supervisor_, spawned = std::move(spawned),
               on_tick = std::move(on_tick)]() mutable {
    std::exception_ptr failure;
    try {
      supervisor->process().spawn(spec.settings.executable, spec.name, fds);
    } catch (const std::exception&) {
      failure = std::current_exception();
    }
    if (failure) return spawned.set_value(std::move(failure));
    ++unreaped_children;
    spawned.set_value(nullptr);
    base::survive("the end of an assignor process", [&] { supervisor->run(on_tick); });
    --unreaped_children;
  }).detach();
  if (const std::exception_ptr failure = outcome.get()) std::rethrow_exception(failure);
  // Only a long list of dependencies has to wait for the child. await_start reports a failure.
  (void)commands_.send(spec.host == nullptr ? Kind::describe : Kind::create, first,
                       patience_until(SteadyClock::now() + settings_.time_to_start()));
}

SupervisedChild::~SupervisedChild() { supervisor_->disconnect(); }

std::optional<CallResult> SupervisedChild::await_start(std::chrono::milliseconds limit) {
  const auto begin = SteadyClock::now();
  auto result = await_done(begin + limit, nullptr);
  start_waited_ += SteadyClock::now() - begin;
  if (!result && start_waited_ >= settings_.time_to_start()) {
    return time_out("start", settings_.time_to_start());
  }
  started_ = result.has_value();
  if (!started_) return result;
  ProcessGroup& group = supervisor_->process().group();
  group.forget_members();
  initial_memory_bytes_ = group.memory_bytes();
  // A runtime that cannot even start within the limit is to fail here, and not in its first run.
  if (*result && !supervisor_->enforce_memory_limit()) return std::unexpected(*ended());
  return result;
}

CallResult SupervisedChild::assign(AnyView view, ResultReader& results) {
  for (std::size_t size = 0; (size = view_.write(view, view_address_)) > view_.memory().size();) {
    view_.grow(std::bit_ceil(size));
    CallResult mapped = call(Kind::map, encode(view_.memory().size()));
    if (!mapped) return mapped;
    if (mapped->code != MUSTER_OK || !Decoder(mapped->text).read(view_address_)) {
      return std::unexpected(supervisor_->process().kill(
          {process_out_of_memory, "the assignor process cannot map its input"}));
    }
  }
  const RunScope* const run = RunScope::current();
  return call(Kind::assign, encode(run == nullptr ? MUSTER_RUN_DRY : abi_purpose(run->purpose())),
              &results);
}

CallResult SupervisedChild::validate(muster_str group) {
  return call(Kind::validate, encode(group));
}

std::optional<Fault> SupervisedChild::ended() const { return supervisor_->process().ended(); }

bool SupervisedChild::is_bloated() const {
  const std::int64_t now = supervisor_->process().group().memory_bytes();
  return (2 * now - initial_memory_bytes_) / bytes_per_mb >= settings_.memory_mb;
}

CallResult SupervisedChild::call(Kind kind, std::string_view body, ResultReader* results) {
  called_ = SteadyClock::now();
  const auto until = called_ + settings_.deadline;
  const auto sent = commands_.send(kind, body, patience_until(until));
  if (!sent) return supervisor_->fail(sent.error());
  if (auto result = await_done(until, results)) return std::move(*result);
  return time_out("return", settings_.deadline);
}

std::unexpected<Fault> SupervisedChild::time_out(const std::string& verb,
                                                 std::chrono::milliseconds deadline) {
  ChildProcess& process = supervisor_->process();
  Fault fault = missed_deadline(verb, deadline);
  if (!settings_.source) return std::unexpected(process.kill(std::move(fault)));
  started_ = false;  // The run no longer gives way to others.
  process.send_signal(SIGUSR1);
  (void)await_done(SteadyClock::now() + time_for_stack, nullptr);
  process.kill(fault);
  return std::unexpected(std::move(fault));
}

Patience SupervisedChild::patience_until(SteadyClock::time_point until) const {
  return {
      busy_tick, [this, until, sampled = SteadyClock::now()](bool quiet) mutable {
        const auto now = SteadyClock::now();
        if (now - sampled >= busy_tick) {
          sampled = now;
          if (!supervisor_->enforce_memory_limit()) return false;
        }
        if (started_ && TimeSlice::current != nullptr && TimeSlice::current->ends(now - called_)) {
          supervisor_->process().kill({process_unavailable, "the run gave way to other groups"});
          return false;
        }
        // What a process has logged just before it crashed is still read.
        return now < until && !(quiet && ended());
      }};
}

std::optional<CallResult> SupervisedChild::await_done(SteadyClock::time_point until,
                                                      ResultReader* results) {
  const Patience patience = patience_until(until);
  std::int64_t result_bytes = 0;
  for (;;) {
    const auto message = commands_.receive(patience);
    if (!message) {
      if (message.error() == ChannelError::gave_up && !ended()) return std::nullopt;
      return supervisor_->fail(message.error());
    }
    if (message->kind == Kind::done) {
      muster_code code = MUSTER_OK;
      muster_str text{};
      if (!Decoder(message->body).read(code, text, is_spent_)) break;
      if (!supervisor_->enforce_memory_limit()) return std::unexpected(*ended());
      return Completion{code, std::string(from_abi(text))};
    }
    if (message->kind == Kind::results) {
      // The host's sink keeps several times as much, and an endless loop must not exhaust the host.
      result_bytes += std::ssize(message->body);
      if (8 * result_bytes / bytes_per_mb >= settings_.memory_mb) {
        return std::unexpected(supervisor_->process().kill(
            {process_out_of_memory, "the assignment exceeds an eighth of the memory limit"}));
      }
      if (results == nullptr || !results->replay(message->body)) break;
    } else if (const auto served = supervisor_->serve(commands_, *message, patience); !served) {
      return supervisor_->fail(served.error());
    }
  }
  return supervisor_->fail(ChannelError::malformed);
}

}  // namespace muster::host::isolation
