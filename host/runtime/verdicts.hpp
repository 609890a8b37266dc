// The verdicts that the upstream gave about clients' rights (docs/decisions/asked-rights.md).
//
// `allowed` cannot wait, so a callback runs within an Inquiry. That notes each verdict that is
// missing. The caller then drops the result, has the inquiry settled, and runs the callback again.
#pragma once

#include "runtime/permissions.hpp"
#include "runtime/ports.hpp"

#include <base/log_throttle.hpp>
#include <base/muting.hpp>

#include <array>
#include <atomic>
#include <map>
#include <mutex>
#include <set>
#include <span>
#include <tuple>
#include <vector>

namespace muster::host {

// A Permission that owns its text.
struct Question {
  struct Less {
    using is_transparent = void;
    bool operator()(const auto& a, const auto& b) const {
      return std::tuple(a.operation, a.acl, std::string_view(a.resource)) <
             std::tuple(b.operation, b.acl, std::string_view(b.resource));
    }
  };

  std::int32_t operation = 0;
  std::int32_t acl = 0;
  std::string resource;
};

inline constexpr std::string_view no_verdict =
    "the upstream gave no verdict on the client's rights";

// One verdict for each question: MUSTER_ALLOWED, MUSTER_DENIED, or anything else for unknown.
using VerdictList = std::vector<std::uint8_t>;
using VerdictsDone = std::move_only_function<void(VerdictList verdicts, std::uint32_t lifetime_ms)>;

// Whoever can ask about one connection: the connection itself, or the link to its host.
class VerdictSource {
 public:
  virtual ~VerdictSource() = default;
  // [any] Calls `done` at most once, on any thread. No further call comes before that.
  virtual void ask(std::vector<Question> questions, bool is_refresh, VerdictsDone done) = 0;
};

// A handle is MUSTER_HANDLE_PREFIX, a text that no other connection has, '#', and the number of the
// connection's login. The number has a fixed width, so that a handle can be renewed in place.
[[nodiscard]] std::string make_handle(std::string_view connection);
void renew_handle(std::string& handle);
[[nodiscard]] inline bool is_handle(std::string_view principal) {
  return principal.starts_with(MUSTER_HANDLE_PREFIX);
}

// [any] No lock is held while a source or a `done` runs.
class Verdicts {
 public:
  static constexpr std::int64_t tick_ms = 250;
  static constexpr std::int64_t longest_wait_ms = 10'000;
  // A connection that fetches records gets them with the service principal's rights, so its
  // verdicts last this long at most. Whatever the broker allows, a revoked right then ends delivery
  // within 2 s.
  static constexpr std::int64_t fetching_lifetime_ms = 1'800;
  static constexpr std::size_t most_per_connection = 4096;
  static constexpr std::size_t most_bytes = std::size_t{64} << 20;

  struct Counters {
    std::atomic<std::uint64_t> waits{0};      // runs of a callback that had to be repeated
    std::atomic<std::uint64_t> refreshes{0};  // batches that nobody waited for
    std::atomic<std::uint64_t> failures{0};   // waits that ended with an unknown verdict
    std::atomic<std::size_t> bytes{0};
  };
  struct Asking {
    std::vector<Question> questions;
    // Whether kept verdicts will not do, as for another host, which would keep them for longer.
    bool wants_new = false;
    bool is_refresh = false;
    std::int64_t deadline_ms = 0;  // 0 stands for longest_wait_ms from now
  };

  Verdicts(Clock& clock, Observer& observer) : clock_(clock), observer_(observer) {}

  // Verdicts about the request's connection come from `source`, and end soon after it does. This
  // calls nobody, so the caller may hold a lock.
  void open(const muster_request& request, std::weak_ptr<VerdictSource> source);
  // As muster_authorize_v1.allowed. Without a verdict, the result is the current Inquiry's guess.
  [[nodiscard]] bool allows(std::string_view handle, const Permission& wanted);
  // Calls `done` once, by the deadline, and perhaps before it returns.
  void ask(std::string_view handle, Asking asking, VerdictsDone done);
  // Refreshes and expires verdicts, and ends overdue waits. Call it every `tick_ms`.
  void tick();
  [[nodiscard]] const Counters& counters() const { return counters_; }

 private:
  friend class Inquiry;
  struct Kept {
    bool is_allowed = false;
    std::int64_t refresh_ms = 0;
    std::int64_t end_ms = 0;
    std::int64_t used_ms = INT64_MIN / 2;
  };
  struct Waiter {
    Asking asking;
    VerdictsDone done;
    VerdictList verdicts{};
    std::uint64_t batch = 0;  // that it waits for, or 0 if it is queued
  };
  struct Client {
    std::weak_ptr<VerdictSource> source;
    std::string name;
    std::string login;  // the newest that was seen
    std::map<Question, Kept, Question::Less> kept;
    std::vector<Waiter> waiters;
    std::uint64_t batch = 0;  // in flight, or 0
    bool is_batch_outdated = false;
    std::int64_t due_ms = INT64_MAX;  // when a verdict next needs attention
    bool was_gone = false;
    bool fetches_records = false;
  };
  struct Stripe {
    std::mutex mutex;  // guards the rest
    std::map<std::string, Client, std::less<>> clients;
    std::uint64_t last_batch = 0;
  };
  class Visit;
  using Batch = std::map<Question, std::uint8_t, Question::Less>;

  Stripe& stripe_of(std::string_view connection);
  void start_batch(Visit& visit);
  void finish_batch(Visit& visit, std::uint64_t number, const Batch& batch, std::int64_t asked_ms,
                    std::uint32_t lifetime_ms);
  void keep(Client& client, const Question& question, Kept kept);
  void tend(Visit& visit, std::int64_t now_ms);
  void forget(Client& client, std::int64_t ended_by_ms);
  void release(Visit& visit, Waiter waiter, std::uint32_t lifetime_ms);

  Clock& clock_;
  Observer& observer_;
  std::array<Stripe, 32> stripes_;
  Counters counters_;
  base::LogThrottle log_{3, 10'000};
};

// The verdicts that one request, reply or offload has needed so far. It keeps them however old they
// get, so that its runs converge. One thread at a time.
class Inquiry {
 public:
  static constexpr int most_runs = 6;

  // While it exists, Verdicts::allows on this thread works for the inquiry. Without one, every
  // missing verdict allows: that suits `refuse`, whose error must stay retriable.
  class Scope {
   public:
    explicit Scope(Inquiry* inquiry) : inquiry_(inquiry), outer_(std::exchange(current, this)) {}
    ~Scope() {
      current = outer_;
      base::is_plugin_muted = false;
    }
    Scope(const Scope&) = delete;
    Scope& operator=(const Scope&) = delete;

   private:
    friend class Verdicts;
    Inquiry* inquiry_;
    const Scope* outer_;
  };

  auto run(const auto& callback) {
    const Scope scope(this);
    return callback();
  }
  // Says that the response may carry records. From then on the connection's verdicts are
  // short-lived, also in the callbacks that complete a parked request.
  void expect_records() { expects_records_ = true; }
  [[nodiscard]] bool has_misses() const { return !misses_.empty(); }
  // The handles about which a verdict did not come. Further runs deny them what is not known.
  [[nodiscard]] const std::set<std::string, std::less<>>& failed() const { return failed_; }
  // Starts the time limit, which otherwise starts with the first `settle`.
  void start(std::int64_t now_ms) {
    if (deadline_ms_ == 0) deadline_ms_ = now_ms + Verdicts::longest_wait_ms;
  }
  // Requires misses. Asks for them, and passes the inquiry to `done` on any thread.
  static void settle(Inquiry inquiry, std::move_only_function<void(Inquiry)> done);

 private:
  friend class Verdicts;
  static void ask_next(Inquiry inquiry, std::move_only_function<void(Inquiry)> done);

  static inline thread_local const Scope* current = nullptr;

  Verdicts* verdicts_ = nullptr;
  std::map<std::string, std::map<Question, bool, Question::Less>, std::less<>> known_;
  std::map<std::string, std::set<Question, Question::Less>, std::less<>> misses_;
  std::set<std::string, std::less<>> failed_;
  std::int64_t deadline_ms_ = 0;
  int runs_ = 0;
  bool expects_records_ = false;
};

}  // namespace muster::host
