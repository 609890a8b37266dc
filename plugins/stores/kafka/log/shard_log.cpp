#include "log/shard_log.hpp"

#include <algorithm>
#include <cassert>
#include <deque>

#include <muster/sdk/text.hpp>

#include "log/claim_task.hpp"
#include "log/compression.hpp"

namespace muster::kafka_store {
namespace {

constexpr std::chrono::milliseconds delete_records_pause{5'000};
// A retriable failure of DeleteRecords is worth a warning at this attempt.
constexpr int delete_records_patience = 6;
// One low end offset can be a stale response. So many in a row, without a write, cannot.
constexpr int low_ends_for_truncation = 10;

// The text comes from the topic, so it is cut and made safe for a log line.
std::string printable_claimant(protocol::Bytes claimant) {
  std::string text(protocol::as_text(claimant).substr(0, 200));
  std::ranges::replace_if(text, [](unsigned char c) { return c < 0x20 || c > 0x7E; }, '?');
  return text;
}

std::string deletion_below(std::int64_t start) {
  return sdk::text("retention or a user has deleted the records below offset ", start);
}

}  // namespace

EncodedCommit EncodedCommit::of(std::uint64_t sequence, const sdk::Records& records) {
  std::uint64_t size = 0;
  for (const sdk::Record record : records) {
    size += record.key.size() + (record.value ? record.value->size() : 0);
  }
  if (size > max_commit_bytes) return {.too_large = true};
  protocol::Buffer bytes;
  {
    protocol::Writer out(bytes);
    out.reserve(size + 2 * records.size() + max_entry_overhead);
    write_run_start(out, sequence, static_cast<std::uint32_t>(records.size()));
    for (const sdk::Record record : records) write_run_entry(out, record.key, record.value);
  }
  return {.bytes = std::move(bytes)};
}

// The invariant: every offset from the owner's claim to below `next_` is known to hold no other
// claim. A write expects `next_`, so it can count only while nobody else has claimed the shard.
// One operation on the partition is in flight at a time, apart from DeleteRecords.
class ShardLog::Owner final : public ClaimTask {
 public:
  using ClaimTask::ClaimTask;

  void abandon() {
    end();
    fail_queue(given_up());
  }

  void commit(std::uint64_t epoch, EncodedCommit commit, CommitCallback done) {
    if (!owned_at(epoch)) return done(MUSTER_FENCED);
    Job job{.committed = std::move(done), .queued = partition->now()};
    if (failed_) {
      job.refusal = MUSTER_UNAVAILABLE;
    } else if (commit.too_large || commit.bytes.size() > max_runs_bytes()) {
      job.refusal = MUSTER_INVALID_ARGUMENT;
      failed_ = true;
      if (!commit.too_large) warn_of_size("refused a change", commit.bytes.size());
    } else {
      job.runs = std::move(commit.bytes);
    }
    queue_.push_back(std::move(job));
    advance();
  }

  void load(std::uint64_t epoch, StateCallback done) {
    if (!owned_at(epoch)) {
      return done(std::unexpected(Loss{
          LossCause::claimed, sdk::text("this host does not own the shard at epoch ", epoch)}));
    }
    failed_ = false;
    queue_.push_back({.loaded = std::move(done)});
    advance();
  }

  void observe_end(std::int64_t offset, LogEvents::Duration age) {
    if (epoch() == 0) return;
    const Time asked = partition->now() - age;
    if (offset == next_) report_unchallenged(asked);
    if (busy_) return;
    if (offset < next_) {
      if (++low_ends_ >= low_ends_for_truncation) fail(truncated(offset));
      return;
    }
    busy_ = true;
    check(offset, [this, offset, asked] {
      report_unchallenged(asked);
      move_to(offset);
      note_progress();
      resume();
    });
  }

  // A later owner's trim looks the same at first. By the second report, its claim has been read. If
  // the deletion has passed `next_`, the next write or check ends this log.
  void observe_start(std::int64_t offset) {
    if (epoch() == 0) return;
    const bool is_harmed = offset > (trim_ && is_repairing_ ? trim_->floor : state_.floor);
    if (!std::exchange(seemed_harmed_, is_harmed) || !is_harmed || offset > next_) return;
    repair(deletion_below(offset));
  }

  // Its writes count only at their expected offsets, so they cannot cover an unread claim.
  void repair(std::string_view harm) {
    if (epoch() == 0 || !settings.repairs) return;
    start_repair(harm);
    advance();
  }

  void interrupt(const Loss& loss) { fail(loss); }
  std::optional<StateCopy> take_copy() { return std::exchange(copy_, std::nullopt); }
  [[nodiscard]] bool is_repairing() const { return is_repairing_ && !ended(); }

  void release() {
    releasing_ = true;
    advance();
  }

  [[nodiscard]] std::uint64_t epoch() const { return ended() ? 0 : epoch_; }
  [[nodiscard]] LogSizes sizes() const {
    if (epoch() == 0) return {};
    return {state_.map->size(), state_.map->bytes(), state_.log_bytes, state_.last_write};
  }

 private:
  // A commit or a load.
  struct Job {
    CommitCallback committed{};
    StateCallback loaded{};
    protocol::Buffer runs{};
    muster_code refusal = MUSTER_OK;
    Time queued{};

    [[nodiscard]] bool needs_write() const { return committed && refusal == MUSTER_OK; }
  };

  // Entries that are added later, at any position, are above the floor without being rewritten.
  struct Trim {
    std::int64_t floor = 0;
    std::uint64_t log_bytes_below = 0;
    std::size_t position = 0;  // in the map, of the next entry to rewrite
    std::size_t end = 0;
  };

  // What the write in flight changes if it counts.
  struct Write {
    std::size_t commits = 0;  // at the front of the queue
    std::size_t trim_position = 0;
    std::int64_t floor = 0;
    std::uint64_t bytes = 0;
    std::uint64_t saved_bytes = 0;  // by compression
    Time sent{};
  };

  [[nodiscard]] bool owned_at(std::uint64_t epoch) const {
    return epoch != 0 && epoch == this->epoch() && !releasing_;
  }

  [[nodiscard]] std::uint64_t max_runs_bytes() const {
    return partition->max_write_bytes() - write_header_room;
  }

  void warn_of_size(std::string_view what, std::uint64_t bytes) const {
    if (!events_.warning) return;
    events_.warning(sdk::text(what, " of ", bytes, " bytes, since the topic takes writes of ",
                              partition->max_write_bytes(), " bytes; raise its max.message.bytes"));
  }

  [[nodiscard]] Loss truncated(std::int64_t end) const {
    return {LossCause::corrupt,
            sdk::text("the log continues at offset ", end, ", but had reached offset ", next_,
                      ": Kafka has lost records, or the topic was created again")};
  }

  void report_unchallenged(Time at) const {
    if (events_.unchallenged) events_.unchallenged(at);
  }

  // A release counts only if nobody else has claimed the shard between its author and this owner.
  void note_release(const Release& release) const {
    if (release.next <= predecessor_.claim || std::cmp_greater_equal(release.next, epoch_)) return;
    if (events_.relieved) events_.relieved(partition->now() + release.earlier_leases);
  }

  void start_repair(std::string_view harm) {
    is_repairing_ = must_trim_ = true;
    seemed_harmed_ = false;
    if (events_.repairing) events_.repairing(harm);
  }

  void gain(Resumption resumed, std::int64_t claim, Time began) override {
    copy_.reset();
    state_ = std::move(resumed.state);
    state_.writers.insert(settings.claimant);
    next_ = claim + 1;
    epoch_ = static_cast<std::uint64_t>(next_);
    if (!resumed.harm.empty()) start_repair(resumed.harm);
    // The last owner may have stopped between raising the floor and deleting.
    delete_below(state_.floor, 1);
    report_unchallenged(began);
    if (!resumed.harm.empty()) predecessor_.claim = claim;  // the log may have lost claims
    if (predecessor_.release) note_release(*predecessor_.release);
    if (events_.gained) events_.gained(epoch_, partition->now() - taking_since_);
    resume();
  }

  void resume() {
    busy_ = false;
    advance();
  }

  // Finishes the jobs at the front that need no write, and then starts a write if there is work.
  void advance() {
    if (in_callbacks_) return;
    in_callbacks_ = true;
    while (!queue_.empty() && !queue_.front().needs_write()) {
      Job job = pop();
      if (job.committed) job.committed(job.refusal);
      if (job.loaded) job.loaded(StateSnapshot(state_.map));
    }
    in_callbacks_ = false;
    if (ended()) return;
    if (releasing_ && queue_.empty()) {
      if (epoch_ == 0) return fail(given_up());
      if (!std::exchange(is_retired_, true) && events_.retired) events_.retired();
    }
    if (busy_) return;
    const StateMap& map = *state_.map;
    const std::uint64_t rewritten_bytes = map.bytes() + max_entry_overhead * map.size();
    const std::uint64_t allowed = std::max(2 * rewritten_bytes, untrimmed_bytes_);
    const bool wants_trim = state_.log_bytes > allowed + settings.trim_slack_bytes;
    if (std::exchange(must_trim_, false) || (!trim_ && wants_trim)) {
      trim_ = Trim{.floor = next_, .log_bytes_below = state_.log_bytes, .end = map.positions()};
      untrimmed_bytes_ = 0;
    }
    if (trim_) give_up_impossible_trim();
    if (is_retired_ && !is_repairing_) return check_before_release();
    if (is_retired_ && is_repairing_ && !trim_) return fail(given_up());
    if (trim_ || !queue_.empty()) send();
  }

  // A successor's trim also moves the start, but then the check finds its claim.
  void check_before_release() {
    busy_ = true;
    list_offset(Partition::Edge::start, [this](std::int64_t start) {
      list_offset(Partition::Edge::end, [this, start](std::int64_t until) {
        if (until < next_) return fail(truncated(until));
        check(until, [this, start, until] {
          if (start <= state_.floor || !settings.repairs) return fail(given_up());
          move_to(until);
          start_repair(deletion_below(start));
          resume();
        });
      });
    });
  }

  static std::uint64_t rewritten_size(const std::optional<StateEntry>& entry) {
    return entry ? entry->key.size() + entry->value->size() + max_entry_overhead : 0;
  }

  // An entry may date from before the topic's limit was lowered. That costs only disk space.
  void give_up_impossible_trim() {
    if (trim_->position == trim_->end) return;
    const std::uint64_t size = rewritten_size(state_.map->at(trim_->position));
    if (size <= max_runs_bytes()) return;
    trim_.reset();
    untrimmed_bytes_ = state_.log_bytes;
    warn_of_size("the partition keeps growing: a trim cannot copy an entry", size);
  }

  Job pop() {
    Job job = std::move(queue_.front());
    queue_.pop_front();
    return job;
  }

  // The map holds only what has counted, so a trim's entries go before the commits of their write.
  void send() {
    Write write{.floor = state_.floor, .sent = partition->now()};
    protocol::Buffer runs;
    if (trim_) {
      write.trim_position = rewrite_entries(runs);
      if (write.trim_position == trim_->end) write.floor = trim_->floor;
    }
    for (const Job& job : queue_) {
      const std::uint64_t limit =
          write.commits == 0 ? max_runs_bytes() : std::min(max_runs_bytes(), settings.write_bytes);
      if (!job.needs_write() || (!runs.empty() && runs.size() + job.runs.size() > limit)) break;
      runs.insert(runs.end(), job.runs.begin(), job.runs.end());
      ++write.commits;
    }
    protocol::Buffer compressed;
    if (settings.compresses && state_.log_bytes >= settings.compress_from_bytes) {
      compressed = compress(runs);
      write.saved_bytes = runs.size() - std::min(runs.size(), compressed.size());
    }
    const WriteHeader header{next_, state_.last_write, write.floor};
    const auto batch = std::make_shared<const protocol::Buffer>(
        write.saved_bytes > 0 ? encode_compressed_write(header, compressed)
                              : encode_write(header, runs));
    write.bytes = batch->size();
    busy_ = true;
    append(batch, [this, write](std::int64_t offset) { appended(write, offset); });
  }

  // Writes the trim's next entries to `runs`, and returns the position after them.
  std::size_t rewrite_entries(protocol::Buffer& runs) const {
    protocol::Writer out(runs);
    std::size_t position = trim_->position;
    for (; position < trim_->end && out.position() < settings.trim_step_bytes; ++position) {
      const auto entry = state_.map->at(position);
      if (!entry) continue;
      if (out.position() + rewritten_size(entry) > max_runs_bytes()) break;
      write_run_start(out, entry->sequence, 1);
      write_run_entry(out, entry->key, entry->value);
    }
    return position;
  }

  void appended(const Write& write, std::int64_t offset) {
    if (offset < next_) return fail(truncated(offset));
    if (offset == next_ || !settings.expected_offset_rule) {
      counted(write, offset);
      move_to(offset + 1);
      return resume();
    }
    // If no earlier copy of the write has counted, its commits are still queued and go out anew.
    check(
        offset + 1,
        [this, offset] {
          move_to(offset + 1);
          resume();
        },
        write);
  }

  void move_to(std::int64_t offset) {
    next_ = offset;
    low_ends_ = 0;
  }

  // Reads the records from `next_` to below `until`, and runs `done` if the shard is still owned.
  // A write that counts at `next_` is a copy of `sent`.
  void check(std::int64_t until, Step done, std::optional<Write> sent = std::nullopt) {
    const auto visit = [this, sent](const LogRecord& record) -> std::expected<void, Loss> {
      if (ended()) return {};
      if (record.kind == LogRecord::Kind::release) note_release(record.release);
      if (record.kind == LogRecord::Kind::claim) {
        return std::unexpected(
            Loss{LossCause::claimed, sdk::text("'", printable_claimant(record.body),
                                               "' claimed the shard at offset ", record.offset)});
      }
      if (record.kind != LogRecord::Kind::write || record.header.expected_offset != record.offset) {
        state_.log_bytes += record.batch_bytes;
      } else if (sent && record.offset == next_) {
        counted(*sent, record.offset);
      } else {
        return std::unexpected(
            Loss{LossCause::claimed,
                 sdk::text("another producer wrote state at offset ", record.offset)});
      }
      return {};
    };
    scan({.from = next_,
          .until = until,
          .visit = visit,
          .done = std::move(done),
          .deleted = [this](std::int64_t) { fail_as_overtaken(); }});
  }

  void counted(const Write& write, std::int64_t offset) {
    note_progress();
    if (write.commits > 0 && state_.map->pinned()) {
      state_.map = std::make_shared<StateMap>(*state_.map);
    }
    std::vector<Job> jobs;
    jobs.reserve(write.commits);
    while (jobs.size() < write.commits) {
      jobs.push_back(pop());
      [[maybe_unused]] const bool well_formed = apply_runs(jobs.back().runs, *state_.map);
      assert(well_formed);
    }
    state_.last_write = offset;
    state_.log_bytes += write.bytes + write.saved_bytes;
    const bool trimmed = write.floor != state_.floor;
    if (trimmed) {
      state_.floor = write.floor;
      state_.floors.insert(write.floor);
      state_.log_bytes -= trim_->log_bytes_below;
      trim_.reset();
      delete_below(state_.floor, 1);
    } else if (trim_) {
      trim_->position = write.trim_position;
    }
    const bool repaired = trimmed && !must_trim_ && std::exchange(is_repairing_, false);

    report_unchallenged(write.sent);
    if (events_.wrote) events_.wrote(write.bytes);
    if (repaired && !ended() && events_.repaired) events_.repaired();
    if (trimmed && !ended() && events_.trimmed) events_.trimmed();
    const Time now = partition->now();
    in_callbacks_ = true;
    for (Job& job : jobs) {
      if (!ended() && events_.committed) events_.committed(now - job.queued);
      job.committed(MUSTER_OK);
    }
    in_callbacks_ = false;
  }

  // A failure costs only disk space, so it does not end the ownership.
  void delete_below(std::int64_t floor, int attempt, bool warned = false) {
    if (floor != state_.floor || floor <= state_.start) return;
    partition->delete_records(
        floor, while_running([=, this](const auto& deleted) {
          if (deleted) {
            state_.start = std::max(state_.start, floor);
            return;
          }
          const bool warn = deleted.error().kind == PartitionError::Kind::refused ||
                            attempt >= delete_records_patience;
          partition->after(delete_records_pause, while_running([=, this] {
                             delete_below(floor, attempt + 1, warned || warn);
                           }));
          if (warn && !warned && events_.warning) {
            events_.warning(
                sdk::text("cannot delete the records below offset ", floor,
                          ", so the partition keeps growing: ", deleted.error().message));
          }
        }));
  }

  void on_failure(const Loss& loss) override {
    // An exception may have left half a write in the map.
    if (epoch_ != 0 && loss.cause != LossCause::internal) copy_ = StateCopy{state_, next_};
    // The event may destroy the log, and the jobs must still get this cause.
    auto jobs = std::exchange(queue_, {});
    const bool has_successor = is_retired_ && loss.cause == LossCause::claimed;
    if (events_.lost) events_.lost(has_successor ? given_up() : loss);
    queue_ = std::move(jobs);
    fail_queue(loss);
  }

  // Also frees the map, since a timer keeps this object for a while.
  void fail_queue(const Loss& loss) {
    state_.map.reset();
    copy_.reset();
    for (Job& job : std::exchange(queue_, {})) {
      if (job.committed) job.committed(loss.code());
      if (job.loaded) job.loaded(std::unexpected(loss));
    }
  }

  LogState state_;
  std::deque<Job> queue_;
  std::optional<Trim> trim_;
  std::uint64_t untrimmed_bytes_ = 0;  // the log's size when a trim was given up
  std::uint64_t epoch_ = 0;
  std::int64_t next_ = 0;
  int low_ends_ = 0;
  bool busy_ = true;  // the take, a write or a check is in flight
  bool in_callbacks_ = false;
  bool failed_ = false;  // a commit was refused, and no load has followed
  bool releasing_ = false;
  bool is_retired_ = false;     // it is releasing, and no commit is left
  bool seemed_harmed_ = false;  // at the last report of the start
  bool must_trim_ = false;      // from the beginning, even if a trim is in progress
  bool is_repairing_ = false;
};

ShardLog::ShardLog(std::shared_ptr<Partition> partition, LogSettings settings, LogEvents events,
                   std::optional<StateCopy> copy)
    : owner_(std::make_shared<Owner>(std::move(partition), std::move(settings), std::move(events),
                                     std::move(copy))) {
  owner_->take();
}

ShardLog::~ShardLog() { owner_->abandon(); }

// These work on a copy of the pointer, since a callback may destroy the log.
void ShardLog::commit(std::uint64_t epoch, EncodedCommit commit, CommitCallback done) {
  std::shared_ptr(owner_)->commit(epoch, std::move(commit), std::move(done));
}

void ShardLog::load(std::uint64_t epoch, StateCallback done) {
  std::shared_ptr(owner_)->load(epoch, std::move(done));
}

void ShardLog::observe_end(std::int64_t offset, LogEvents::Duration age) {
  std::shared_ptr(owner_)->observe_end(offset, age);
}

void ShardLog::observe_start(std::int64_t offset) {
  std::shared_ptr(owner_)->observe_start(offset);
}
void ShardLog::repair(std::string_view harm) { std::shared_ptr(owner_)->repair(harm); }
void ShardLog::interrupt(const Loss& loss) { std::shared_ptr(owner_)->interrupt(loss); }
std::optional<StateCopy> ShardLog::take_copy() { return owner_->take_copy(); }
bool ShardLog::is_repairing() const { return owner_->is_repairing(); }
void ShardLog::release() { std::shared_ptr(owner_)->release(); }
std::uint64_t ShardLog::epoch() const { return owner_->epoch(); }
LogSizes ShardLog::sizes() const { return owner_->sizes(); }

}  // namespace muster::kafka_store
