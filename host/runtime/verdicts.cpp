#include "runtime/verdicts.hpp"

#include <algorithm>
#include <cassert>

namespace muster::host {
namespace {

constexpr std::size_t login_digits = 10;
constexpr std::size_t logged_name_bytes = 256;
// A right that was just granted should work as soon as it does without Muster.
constexpr std::int64_t denial_ms = 1000;
constexpr std::int64_t refresh_percent = 72;
constexpr std::int64_t fetching_refresh_ms = 1000;
constexpr std::int64_t refresh_retry_ms = 1000;
constexpr std::int64_t in_use_ms = 60'000;
// However full the host is, a connection keeps so many verdicts with names up to this long.
constexpr std::size_t guaranteed_verdicts = 8;
constexpr std::size_t guaranteed_name_bytes = 256;

std::string_view connection_in(std::string_view handle) {
  return handle.substr(0, handle.rfind('#'));
}

bool is_refreshed(const Question& question) {
  return question.operation == read_operation || question.operation == write_operation;
}

bool is_known(std::uint8_t verdict) {
  return verdict == MUSTER_ALLOWED || verdict == MUSTER_DENIED;
}

// A list of groups asks for this right, and without it for DESCRIBE on each group.
constexpr Permission listing_right{describe_operation, cluster_acl, cluster_name};

std::size_t bytes_kept_for(const Question& question) {
  constexpr std::size_t node_bytes = 128;
  return node_bytes + question.resource.size();
}

std::string describe_right(std::int32_t operation, std::int32_t acl, std::string_view resource) {
  return "operation " + std::to_string(operation) + " on '" +
         std::string(resource.substr(0, logged_name_bytes)) + "' of resource type " +
         std::to_string(acl);
}

}  // namespace

std::string make_handle(std::string_view connection) {
  return MUSTER_HANDLE_PREFIX + std::string(connection) + '#' + std::string(login_digits, '0');
}

void renew_handle(std::string& handle) {
  for (auto digit = handle.rbegin(); *digit != '#' && ++*digit > '9'; ++digit) *digit = '0';
}

// Holds the lock of a stripe, and runs the tasks once it has released it.
class Verdicts::Visit {
 public:
  explicit Visit(Stripe& its_stripe) : stripe(its_stripe), lock_(its_stripe.mutex) {}
  Visit(Verdicts& verdicts, std::string_view handle)
      : Visit(verdicts.stripe_of(connection_in(handle))) {
    const auto found = stripe.clients.find(connection_in(handle));
    if (found == stripe.clients.end()) return;
    connection = found->first;
    client = &found->second;
    // A plugin may still hold the handle of an earlier login, which was the same user's.
    if (const auto login = handle.substr(connection.size()); login > client->login) {
      client->login = login;
      client->is_batch_outdated = true;
      verdicts.forget(*client, INT64_MAX);
    }
  }
  Visit(const Visit&) = delete;
  Visit& operator=(const Visit&) = delete;
  ~Visit() {
    lock_.unlock();
    for (Task& task : tasks) task();
  }

  Stripe& stripe;
  std::string_view connection;
  Client* client = nullptr;  // null if the connection is unknown
  std::vector<Task> tasks;

 private:
  std::unique_lock<std::mutex> lock_;
};

Verdicts::Stripe& Verdicts::stripe_of(std::string_view connection) {
  return stripes_[std::hash<std::string_view>{}(connection) % stripes_.size()];
}

void Verdicts::open(const muster_request& request, std::weak_ptr<VerdictSource> source) {
  const std::string_view handle = from_abi(request.principal);
  const std::string_view user = from_abi(request.claimed_principal).substr(0, logged_name_bytes);
  std::string client = std::string(user.empty() ? "a client" : user) + " at " +
                       std::string(from_abi(request.client_host));
  const Visit visit(stripe_of(connection_in(handle)));
  Client& opened = visit.stripe.clients[std::string(connection_in(handle))];
  // After a link was replaced, the batch that went through the former one is lost.
  for (Waiter& waiter : opened.waiters) waiter.batch = 0;
  opened.batch = 0;
  opened.was_gone = false;
  opened.source = std::move(source);
  opened.name = std::move(client);
}

bool Verdicts::allows(std::string_view handle, const Permission& wanted) {
  const std::int64_t now_ms = clock_.monotonic_ms();
  Inquiry* const inquiry = Inquiry::current != nullptr ? Inquiry::current->inquiry_ : nullptr;
  if (const Visit visit(*this, handle); visit.client != nullptr) {
    if (inquiry != nullptr && inquiry->expects_records_ &&
        !std::exchange(visit.client->fetches_records, true)) {
      forget(*visit.client, INT64_MAX);
    }
    const auto found = visit.client->kept.find(wanted);
    if (found != visit.client->kept.end()) {
      found->second.used_ms = now_ms;
      if (now_ms < found->second.end_ms) {
        // By this verdict the inquiry knows that it is for a list.
        if (inquiry != nullptr && wanted.acl == cluster_acl) {
          inquiry->known_[std::string(handle)].emplace(found->first, found->second.is_allowed);
        }
        return found->second.is_allowed;
      }
    }
  }
  if (inquiry != nullptr) {
    if (const auto own = inquiry->known_.find(handle); own != inquiry->known_.end()) {
      const auto found = own->second.find(wanted);
      if (found != own->second.end()) return found->second;
    }
  }
  Question question{wanted.operation, wanted.acl, std::string(wanted.resource)};
  if (Inquiry::current == nullptr) {
    if (log_.allows(now_ms)) {
      observer_.log(MUSTER_LOG_WARN,
                    "denied " + describe_right(wanted.operation, wanted.acl, wanted.resource) +
                        ", because a plugin asked in a callback that cannot wait for the upstream");
    }
    ask(handle, {{std::move(question)}}, [](const VerdictList&, std::uint32_t) {});
    return false;
  }
  if (inquiry == nullptr) return true;
  if (inquiry->failed_.contains(handle)) return false;
  inquiry->verdicts_ = this;
  base::is_plugin_muted = true;
  inquiry->misses_[std::string(handle)].insert(std::move(question));
  // One run collects all topics, and a client without other rights does not get that far.
  return wanted.acl == topic_acl;
}

void Verdicts::ask(std::string_view handle, Asking asking, VerdictsDone done) {
  if (asking.deadline_ms == 0) asking.deadline_ms = clock_.monotonic_ms() + longest_wait_ms;
  Visit visit(*this, handle);
  Waiter waiter{std::move(asking), std::move(done)};
  if (visit.client == nullptr) return release(visit, std::move(waiter), 0);
  visit.client->waiters.push_back(std::move(waiter));
  start_batch(visit);
}

void Verdicts::release(Visit& visit, Waiter waiter, std::uint32_t lifetime_ms) {
  waiter.verdicts.resize(waiter.asking.questions.size(), MUSTER_ASK);
  const auto unknown = std::ranges::find_if_not(waiter.verdicts, is_known);
  const bool is_connected = visit.client != nullptr && !visit.client->source.expired();
  if (unknown != waiter.verdicts.end() && is_connected && !waiter.asking.is_refresh &&
      log_.allows(clock_.monotonic_ms())) {
    const Question& first =
        waiter.asking.questions[static_cast<std::size_t>(unknown - waiter.verdicts.begin())];
    visit.tasks.emplace_back(
        [this, message = "the upstream gave no verdict on " +
                         describe_right(first.operation, first.acl, first.resource) + " for " +
                         visit.client->name] { observer_.log(MUSTER_LOG_WARN, message); });
  }
  visit.tasks.emplace_back([done = std::move(waiter.done), verdicts = std::move(waiter.verdicts),
                            lifetime_ms]() mutable { done(std::move(verdicts), lifetime_ms); });
}

void Verdicts::start_batch(Visit& visit) {
  Client& client = *visit.client;
  std::shared_ptr<VerdictSource> source = client.source.lock();
  const std::int64_t now_ms = clock_.monotonic_ms();
  Batch batch;
  bool is_refresh = true;
  if (source && client.batch == 0) {
    for (Waiter& waiter : std::exchange(client.waiters, {})) {
      waiter.verdicts.clear();
      for (const Question& question : waiter.asking.questions) {
        const auto kept = waiter.asking.wants_new ? client.kept.end() : client.kept.find(question);
        const bool is_kept = kept != client.kept.end() && now_ms < kept->second.end_ms;
        waiter.verdicts.push_back(is_kept ? kept->second.is_allowed : MUSTER_ASK);
        if (!is_kept) batch.emplace(question, MUSTER_ASK);
      }
      if (std::ranges::all_of(waiter.verdicts, is_known)) {
        release(visit, std::move(waiter), 0);
        continue;
      }
      is_refresh = is_refresh && waiter.asking.is_refresh;
      waiter.batch = visit.stripe.last_batch + 1;
      client.waiters.push_back(std::move(waiter));
    }
  }
  if (!source) {
    for (Waiter& waiter : std::exchange(client.waiters, {})) release(visit, std::move(waiter), 0);
    return;
  }
  // The source's last owner may be this one, so it must be released without the lock.
  if (batch.empty()) return (void)visit.tasks.emplace_back([released = std::move(source)] {});
  client.batch = ++visit.stripe.last_batch;
  client.is_batch_outdated = false;
  if (is_refresh) ++counters_.refreshes;
  std::vector<Question> questions;
  questions.reserve(batch.size());
  for (const auto& [question, verdict] : batch) questions.push_back(question);
  auto done = [this, connection = std::string(visit.connection), number = client.batch, now_ms,
               asked = std::move(batch)](const VerdictList& verdicts,
                                         std::uint32_t lifetime_ms) mutable {
    if (verdicts.size() == asked.size()) {
      auto given = verdicts.begin();
      for (auto& [question, verdict] : asked) verdict = *given++;
    }
    Visit later(*this, connection);
    finish_batch(later, number, asked, now_ms, lifetime_ms);
  };
  visit.tasks.emplace_back(
      [to = std::move(source), all = std::move(questions), is_refresh,
       then = std::move(done)]() mutable { to->ask(std::move(all), is_refresh, std::move(then)); });
}

void Verdicts::finish_batch(Visit& visit, std::uint64_t number, const Batch& batch,
                            std::int64_t asked_ms, std::uint32_t lifetime_ms) {
  if (visit.client == nullptr || visit.client->batch != number) return;
  Client& client = *visit.client;
  client.batch = 0;
  std::int64_t kept_ms = lifetime_ms;
  std::int64_t refresh_ms = kept_ms * refresh_percent / 100;
  if (client.fetches_records) {
    kept_ms = std::min(kept_ms, fetching_lifetime_ms);
    refresh_ms = std::min(refresh_ms, fetching_refresh_ms);
  }
  for (const auto& [question, verdict] : batch) {
    if (!is_known(verdict) || client.is_batch_outdated) continue;
    Kept kept{verdict == MUSTER_ALLOWED, INT64_MAX, asked_ms + kept_ms};
    if (!kept.is_allowed) kept.end_ms = std::min(kept.end_ms, asked_ms + denial_ms);
    if (kept.is_allowed && is_refreshed(question)) kept.refresh_ms = asked_ms + refresh_ms;
    keep(client, question, kept);
  }
  for (Waiter& waiter : std::exchange(client.waiters, {})) {
    if (waiter.batch != number) {
      client.waiters.push_back(std::move(waiter));
      continue;
    }
    for (std::size_t i = 0; i < waiter.verdicts.size(); ++i) {
      if (!is_known(waiter.verdicts[i])) waiter.verdicts[i] = batch.at(waiter.asking.questions[i]);
    }
    release(visit, std::move(waiter), lifetime_ms);
  }
  if (!client.waiters.empty()) start_batch(visit);
}

void Verdicts::keep(Client& client, const Question& question, Kept kept) {
  if (const auto found = client.kept.find(question); found != client.kept.end()) {
    kept.used_ms = found->second.used_ms;  // a refresh is no use
    found->second = kept;
  } else {
    // Half of a connection's share is reserved for the verdicts that its steady requests need.
    const std::size_t most = most_per_connection / (is_refreshed(question) ? 1 : 2);
    const bool is_guaranteed = client.kept.size() < guaranteed_verdicts &&
                               question.resource.size() <= guaranteed_name_bytes;
    if (!is_guaranteed && (client.kept.size() >= most || counters_.bytes >= most_bytes)) return;
    client.kept.emplace(question, kept);
    counters_.bytes += bytes_kept_for(question);
  }
  client.due_ms = std::min({client.due_ms, kept.refresh_ms, kept.end_ms});
}

void Verdicts::forget(Client& client, std::int64_t ended_by_ms) {
  std::erase_if(client.kept, [&](const auto& one) {
    if (one.second.end_ms > ended_by_ms) return false;
    counters_.bytes -= bytes_kept_for(one.first);
    return true;
  });
}

void Verdicts::tend(Visit& visit, std::int64_t now_ms) {
  Client& client = *visit.client;
  if (now_ms >= client.due_ms) {
    forget(client, now_ms);
    client.due_ms = INT64_MAX;
    // All go together once one is due, so that a connection is probed once in each period.
    Asking refresh{{}, true, true, now_ms + longest_wait_ms};
    bool is_due = false;
    for (const auto& [question, kept] : client.kept) {
      const bool is_wanted = kept.refresh_ms != INT64_MAX && now_ms - kept.used_ms < in_use_ms;
      if (is_wanted) refresh.questions.push_back(question);
      is_due = is_due || (is_wanted && now_ms >= kept.refresh_ms);
      const std::int64_t next_ms =
          kept.refresh_ms > now_ms ? kept.refresh_ms : now_ms + refresh_retry_ms;
      client.due_ms = std::min({client.due_ms, next_ms, kept.end_ms});
    }
    if (is_due && client.batch == 0) {
      client.waiters.push_back({std::move(refresh), [](const VerdictList&, std::uint32_t) {}});
    }
  }
  if (client.waiters.empty()) return;
  for (Waiter& waiter : std::exchange(client.waiters, {})) {
    now_ms < waiter.asking.deadline_ms ? client.waiters.push_back(std::move(waiter))
                                       : release(visit, std::move(waiter), 0);
  }
  start_batch(visit);
}

void Verdicts::tick() {
  for (Stripe& stripe : stripes_) {
    Visit visit(stripe);
    const std::int64_t now_ms = clock_.monotonic_ms();
    for (auto at = stripe.clients.begin(); at != stripe.clients.end();) {
      visit.connection = at->first;
      visit.client = &at->second;
      tend(visit, now_ms);
      // The verdicts outlast their source by a tick, for the requests that it sent last.
      if (!at->second.source.expired() || !std::exchange(at->second.was_gone, true)) {
        ++at;
        continue;
      }
      start_batch(visit);
      forget(at->second, INT64_MAX);
      at = stripe.clients.erase(at);
    }
  }
}

void Inquiry::settle(Inquiry inquiry, std::move_only_function<void(Inquiry)> done) {
  assert(inquiry.has_misses());
  ++inquiry.verdicts_->counters_.waits;
  ++inquiry.runs_;
  inquiry.start(inquiry.verdicts_->clock_.monotonic_ms());
  ask_next(std::move(inquiry), std::move(done));
}

void Inquiry::ask_next(Inquiry inquiry, std::move_only_function<void(Inquiry)> done) {
  if (!inquiry.has_misses()) return done(std::move(inquiry));
  Verdicts& verdicts = *inquiry.verdicts_;
  const std::string handle = inquiry.misses_.begin()->first;
  const auto& missed = inquiry.misses_.begin()->second;
  Verdicts::Asking asking{{missed.begin(), missed.end()}, false, false, inquiry.deadline_ms_};
  const bool may_ask =
      inquiry.runs_ < most_runs && verdicts.clock_.monotonic_ms() < inquiry.deadline_ms_;
  auto take = [self = std::move(inquiry), then = std::move(done)](
                  const VerdictList& given, std::uint32_t lifetime_ms) mutable {
    const auto asked = self.misses_.extract(self.misses_.begin());
    auto& known = self.known_[asked.key()];
    // Only a response of the upstream has a lifetime. If that leaves a group undecided, a list
    // omits the group instead of failing for all.
    const bool omits_groups = lifetime_ms != 0 && (known.contains(listing_right) ||
                                                   asked.mapped().contains(listing_right));
    auto verdict = given.begin();
    for (const Question& question : asked.mapped()) {
      const std::uint8_t one = verdict != given.end() ? *verdict++ : MUSTER_ASK;
      if (is_known(one) ||
          (omits_groups && question.acl == group_acl && question.operation == describe_operation)) {
        known.emplace(question, one == MUSTER_ALLOWED);
      } else if (self.failed_.insert(asked.key()).second) {
        ++self.verdicts_->counters_.failures;
      }
    }
    ask_next(std::move(self), std::move(then));
  };
  if (!may_ask) return take({}, 0);
  verdicts.ask(handle, std::move(asking), std::move(take));
}

}  // namespace muster::host
