// Transactions and replacements in both logs: against a model, with crashes, and with damage.
#include "log_model.hpp"

#include <fcntl.h>
#include <gmock/gmock.h>
#include <unistd.h>

#include <list>
#include <random>
#include <thread>

#include <muster/protocol/crc32c.hpp>

#include "log/aborted_ranges.hpp"
#include "log/disk_storage.hpp"
#include "log/memory_log.hpp"
#include "log/producer_snapshot.hpp"
#include "support/scratch_folder.hpp"

namespace {

// Runs before each step that changes or syncs a directory. The step fails if it returns false.
thread_local std::function<bool()> before_step;

bool step_fails() {
  auto hook = std::exchange(before_step, nullptr);
  const bool fails = hook && !hook();
  before_step = std::move(hook);
  if (fails) errno = EIO;
  return fails;
}

}  // namespace

// A crash is a copy of the directory here, so the syncs themselves would only cost time.
extern "C" int fsync(int) { return step_fails() ? -1 : 0; }
extern "C" int fdatasync(int) { return 0; }
extern "C" int rename(const char* from, const char* to) noexcept {
  return step_fails() ? -1 : ::renameat(AT_FDCWD, from, AT_FDCWD, to);
}
extern "C" int remove(const char* path) noexcept {
  if (step_fails()) return -1;
  return ::unlink(path) == 0 ? 0 : errno == EISDIR ? ::rmdir(path) : -1;
}

namespace muster::embedded::test::log_model {

namespace fs = std::filesystem;
using muster::testing::ScratchFolder;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using enum BatchKind;

const protocol::Uuid topic = *protocol::Uuid::from_string("AQAAAAAAAAAAAAAAAAAAAQ");

fs::path partition_in(const fs::path& folder) {
  return folder / "segments" / topic.to_string() / "0";
}

OpenedLog open_in(const fs::path& folder, const std::string& boot = DiskStorage::this_boot(),
                  std::int64_t since_ms = 0) {
  const auto storage = value_or_throw(DiskStorage::open(folder, topic, boot));
  if (storage->topics()->empty()) value_or_throw(storage->apply({{{"t", topic, 1, {}}}, {}}));
  return value_or_throw(storage->open(topic, 0, since_ms));
}

// What a kill would leave. The copy counts only if the database's own threads left the files alone.
void copy_at_once(const fs::path& from, const fs::path& to) {
  const auto state = [&] {
    std::map<fs::path, std::uintmax_t> sizes;
    std::error_code gone;
    for (const auto& path : database::list(from)) sizes[path] = fs::file_size(path, gone);
    return sizes;
  };
  for (;;) {
    const auto before = state();
    std::error_code error;
    fs::remove_all(to);
    fs::copy(from, to, fs::copy_options::recursive, error);
    if (state() != before) continue;
    if (error) throw std::system_error(error);
    return;
  }
}

class LogFixture : public ::testing::Test {
 protected:
  void SetUp() override { reopen(); }

  void reopen(const std::string& boot = DiskStorage::this_boot()) {
    log_.reset();
    const OpenedLog opened = open_in(folder_.path(), boot);
    log_ = opened.log;
    EXPECT_EQ(opened.producers, model_.entries());
    expect_same(*log_, model_);
  }
  void kill() {
    const ScratchFolder left;
    copy_at_once(folder_.path(), left.path());
    log_.reset();
    copy_at_once(left.path(), folder_.path());
  }
  void append(BatchKind kind, std::int64_t producer = -1) {
    value_or_throw(model_.append(*log_, kind, producer, model_.offsets.end));
  }
  void close_segment() { value_or_throw(log_->close_segment(&model_)); }

  // Adds what `edit` leaves of each batch. Returns the model as it will be after the commit.
  LogModel fill(Replacement& replacement, LogOffsets range,
                const std::function<void(ModelBatch&)>& edit) const {
    LogModel after = model_;
    for (auto at = model_.batches.lower_bound(range.start);
         at != model_.batches.lower_bound(range.end); ++at) {
      const std::int64_t last = at->first;
      ModelBatch& batch = after.batches.at(last);
      edit(batch);
      if (!batch.bytes.empty()) {
        value_or_throw(replacement.add(batch.bytes));
        continue;
      }
      std::erase_if(after.aborted,
                    [&](const AbortedRange& one) { return one.last_offset == last; });
      batch.bytes = batch_without_records(last, 1);
      if (last + 1 != range.end) after.batches.erase(last);
    }
    return after;
  }
  void remove_batches(LogOffsets range, const std::vector<std::int64_t>& last_offsets) {
    const auto replacement = value_or_throw(log_->replace(range));
    model_ = fill(*replacement, range, [&](ModelBatch& batch) {
      if (std::ranges::count(last_offsets, batch.view().last_offset()) > 0) batch.bytes.clear();
    });
    ASSERT_TRUE(value_or_throw(replacement->commit()));
  }
  std::vector<fs::path> files(const char* extension) const {
    auto all = database::list(partition_in(folder_.path()));
    std::erase_if(all, [&](const fs::path& path) { return path.extension() != extension; });
    return all;
  }

  ScratchFolder folder_;
  LogModel model_;
  std::shared_ptr<PartitionLog> log_;
};

// Even seeds run on disk, odd ones in memory.
class RandomHistory : public LogFixture, public ::testing::WithParamInterface<int> {
 protected:
  bool on_disk() const { return GetParam() % 2 == 0; }
  std::int64_t below(std::int64_t bound) {
    return static_cast<std::int64_t>(random_() % static_cast<std::uint64_t>(bound));
  }

  void append_any() {
    const std::int64_t id = below(6) - 1;
    const std::int64_t choice = below(5);
    const BatchKind kind = id < 2        ? plain
                           : choice == 0 ? commit
                           : choice == 1 ? abort
                                         : transactional;
    value_or_throw(model_.append(*log_, kind, id, below(1000), 5000 + below(30'000)));
  }

  void edit(ModelBatch& batch) {
    const auto view = batch.view();
    if (view.is_control()) {
      // A marker may go once an earlier replacement has removed its records.
      const AbortedRange all{view.producer_id(), 0, view.last_offset()};
      if (!model_.has_records(all)) batch.bytes.clear();
    } else if (const auto choice = below(4); choice < 2) {
      batch.bytes.clear();
    } else if (choice == 2) {
      // It keeps its header but no record, or grows.
      const bool grows = view.record_count() > 0 && below(2) == 0;
      batch.bytes.resize(grows ? batch.bytes.size() * 2 : protocol::batch_header_size);
      const auto put = [&](std::size_t at, std::size_t value) {
        for (std::size_t i = 0; i < 4; ++i)
          batch.bytes[at + i] = static_cast<std::uint8_t>(value >> (24 - 8 * i));
      };
      put(8, batch.bytes.size() - 12);
      if (!grows) put(57, 0);
      put(17, protocol::crc32c(protocol::Bytes(batch.bytes).subspan(21)));
    }
  }

  void replace_any(bool with_crashes) {
    auto closed = log_->segments().value();
    std::erase_if(closed, [&](const SegmentSummary& segment) {
      return !segment.closed || segment.offsets.end > model_.stable_offset();
    });
    if (closed.empty()) return;
    const auto first = closed.begin() + below(std::ssize(closed));
    const LogOffsets range{first->offsets.start, first[below(closed.end() - first)].offsets.end};
    const auto replacement = value_or_throw(log_->replace(range));
    ASSERT_NE(replacement, nullptr);
    const LogModel after = fill(*replacement, range, [&](ModelBatch& batch) { edit(batch); });
    if (below(8) == 0) return;
    std::list<ScratchFolder> crashes;
    if (with_crashes) {
      before_step = [&] {
        copy_at_once(folder_.path(), crashes.emplace_back().path());
        return true;
      };
    }
    const auto committed = replacement->commit();
    before_step = nullptr;
    ASSERT_TRUE(value_or_throw(committed));
    if (with_crashes) expect_old_then_new(crashes, after);
    model_ = after;
    const auto now = log_->segments().value();
    EXPECT_EQ(std::ranges::count(now, range, &SegmentSummary::offsets), 1);
  }

  void expect_old_then_new(const std::list<ScratchFolder>& crashes, const LogModel& after) {
    int pending = 0, renamed = 0;
    for (const ScratchFolder& crash : crashes) {
      const fs::path partition = partition_in(crash.path());
      const bool old =
          std::ranges::count(database::list(partition), fs::path(".pending"),
                             [](const fs::path& path) { return path.extension(); }) > 0;
      ++(old ? pending : renamed);
      const OpenedLog opened =
          open_in(crash.path(), below(2) == 0 ? "reboot" : DiskStorage::this_boot());
      expect_same(*opened.log, old ? model_ : after);
      EXPECT_EQ(opened.producers, model_.entries());
      EXPECT_THAT(list_segments(partition).leftovers, IsEmpty());
    }
    EXPECT_GE(pending, 4);
    EXPECT_GE(renamed, 3);
    ++crashed_;
  }

  std::mt19937_64 random_{static_cast<std::uint64_t>(GetParam())};
  int crashed_ = 0;
};

TEST_P(RandomHistory, MatchesTheModel) {
  if (!on_disk()) log_ = std::make_shared<MemoryLog>();
  for (int step = 0; !HasFailure() && (step < 250 || (on_disk() && crashed_ == 0)); ++step) {
    SCOPED_TRACE(step);
    const std::int64_t choice = below(100);
    const auto [start, end] = model_.offsets;
    if (choice < 70 || start == end) {
      append_any();
    } else if (choice < 76) {
      close_segment();
    } else if (choice < 90) {
      replace_any(on_disk() && step > 100 + 80 * crashed_);
    } else if (choice < 93) {
      const std::int64_t offset = below(6) == 0 ? end : start + below((end - start + 2) / 3);
      value_or_throw(log_->trim(offset, &model_));
      model_.trim(offset);
    } else if (choice < 96) {
      value_or_throw(log_->mark_cleaned(model_.cleaned_to = below(end)));
    } else if (on_disk()) {
      if (choice < 98) kill();
      reopen(choice % 2 == 0 ? DiskStorage::this_boot() : std::to_string(step));
    }
    if (model_.batches.empty()) continue;
    const std::int64_t from =
        model_.offsets.start + below(model_.offsets.end - model_.offsets.start);
    const auto bound = model_.batches.lower_bound(from + below(40));
    expect_same(*log_, model_, from,
                bound == model_.batches.end() ? model_.offsets.end : bound->first + 1, below(1100));
    EXPECT_EQ(log_->cleaned_to(), model_.cleaned_to);
  }
}

INSTANTIATE_TEST_SUITE_P(Few, RandomHistory, ::testing::Range(0, 2));
INSTANTIATE_TEST_SUITE_P(Many, RandomHistory, ::testing::Range(2, 40));

// Offsets 0 to 5 and 6 to 10 are closed segments. Producer 1 aborts at 6, and 2 commits at 9.
class StoredTransactions : public LogFixture {
 protected:
  void SetUp() override {
    reopen();
    append(transactional, 1);
    append(transactional, 2);
    append(plain, 3);
    close_segment();
    append(abort, 1);
    append(plain);
    append(commit, 2);
    append(abort, 2);
    close_segment();
    append(transactional, 1);
  }

  // Returns the findings of `muster data verify` or `repair`, one on each line.
  std::string check(bool repair) {
    log_.reset();
    std::string lines;
    muster_finding_sink sink{};
    sink.struct_size = sizeof sink;
    sink.self = &lines;
    sink.finding = [](void* self, std::int32_t kind, muster_str what) noexcept {
      if (kind != MUSTER_FINDING_NOTE)
        static_cast<std::string*>(self)->append(what.data, what.size) += '\n';
    };
    if (repair) {
      DiskStorage::repair(folder_.path(), topic, sdk::Findings(&sink));
    } else {
      DiskStorage::verify(folder_.path(), sdk::Findings(&sink));
    }
    return lines;
  }
  void with_database(const std::function<void(RocksDatabase&)>& use) {
    log_.reset();
    RocksDatabase database(folder_.path(), DiskStorage::this_boot());
    database.files().inspect();
    database.files().activate();
    use(database);
  }
  std::vector<AbortedRange> all_aborted() const { return log_->aborted(0, 100).value(); }
  static void flip(const fs::path& path, std::int64_t at) {
    database::File(path, database::File::Mode::write).write(at, protocol::as_bytes("?"));
  }

  const AbortedRange first_abort_{1, 0, 6, 2};
};

TEST_F(StoredTransactions, KeepAProducerWithAnOpenTransactionBeyondItsExpiry) {
  log_.reset();
  EXPECT_THAT(open_in(folder_.path(), "", 1000).producers, ElementsAre(model_.producers.at(1)));
}

TEST_F(StoredTransactions, RegainTheAbortsThatAPowerFailureTookFromTheDatabase) {
  const ScratchFolder earlier;
  copy_at_once(folder_.path(), earlier.path());
  append(abort, 1);
  for (int i = 0; i < 3; ++i) {
    close_segment();
    append(plain);
  }
  copy_at_once(folder_.path() / "segments", earlier.path() / "segments");
  log_.reset();
  copy_at_once(earlier.path(), folder_.path());
  reopen("reboot");
  EXPECT_EQ(all_aborted(), model_.aborted);
}

TEST_F(StoredTransactions, ForgetWhatAPowerFailureTookFromTheLog) {
  const LogModel before = model_;
  const auto size = fs::file_size(files(".log").back());
  append(abort, 1);
  close_segment();
  ASSERT_TRUE(log_->mark_cleaned(14));
  kill();
  fs::resize_file(files(".log").back(), size);
  model_ = before;
  reopen("reboot");
  append(commit, 1);
  reopen("reboot");
  EXPECT_THAT(all_aborted(), ElementsAre(first_abort_));
  EXPECT_EQ(log_->cleaned_to(), 13);
}

TEST_F(StoredTransactions, ForgetAnAbortWhoseMarkerCouldNotBeAppended) {
  close_segment();
  before_step = [] { return false; };
  const auto failed = model_.append(*log_, abort, 1, 0);
  before_step = nullptr;
  ASSERT_FALSE(failed);
  append(commit, 1);
  EXPECT_THAT(all_aborted(), ElementsAre(first_abort_));
}

TEST_F(StoredTransactions, DropAnAbortedRangeWithItsMarkerOrByATrim) {
  append(abort, 1);
  remove_batches({0, 6}, {1});
  EXPECT_EQ(all_aborted().size(), 2U);
  remove_batches({0, 11}, {6});
  EXPECT_THAT(all_aborted(), ElementsAre(AbortedRange{1, 11, 13, 14}));
  EXPECT_EQ(files(".log").size(), 2U);
  EXPECT_EQ(files(".producers").size(), 2U);
  ASSERT_TRUE(log_->trim(14));
  EXPECT_THAT(all_aborted(), IsEmpty());
}

TEST_F(StoredTransactions, KeepTheirProducersIfKilledAtAnyStepOfATrimThatEmptiesTheLog) {
  std::list<ScratchFolder> crashes;
  before_step = [&] {
    copy_at_once(folder_.path(), crashes.emplace_back().path());
    return true;
  };
  const auto trimmed = log_->trim(13, &model_);
  before_step = nullptr;
  ASSERT_TRUE(trimmed);
  model_.trim(13);
  EXPECT_GE(crashes.size(), 9U);
  for (const ScratchFolder& crash : crashes)
    EXPECT_EQ(open_in(crash.path(), "reboot").producers, model_.entries());
  EXPECT_THAT(files(".log"), IsEmpty());
  kill();
  reopen();
  EXPECT_EQ(check(true), "");
  reopen();
  log_.reset();
  EXPECT_THAT(open_in(folder_.path(), "", 1000).producers, ElementsAre(model_.producers.at(1)));
}

TEST_F(StoredTransactions, IgnoreTheProducersOfAnEarlierEmptying) {
  ASSERT_TRUE(log_->trim(13, &model_));
  append(commit, 1);
  ASSERT_TRUE(log_->trim(14));  // as release a4d2570 does
  log_.reset();
  EXPECT_THAT(open_in(folder_.path()).producers, IsEmpty());
}

TEST_F(StoredTransactions, ShowAConsumerNoEmptyBatchOfARepair) {
  fs::remove(files(".log").at(1));
  EXPECT_THAT(check(true), HasSubstr("offsets 7 to 8"));
  log_ = open_in(folder_.path()).log;
  EXPECT_GT(empty_batches_in(read_from(*log_, 0, 13)), 0);
  EXPECT_EQ(empty_batches_in(read_as_consumer(*log_, 0, 13)), 0);
}

TEST_F(StoredTransactions, RefuseAReplacementThatDoesNotFit) {
  for (const LogOffsets range : {LogOffsets{1, 6}, {0, 7}, {6, 13}, {6, 6}})
    EXPECT_EQ(log_->replace(range).value(), nullptr);
  const auto error_of = [&](const protocol::Buffer& batch) {
    return log_->replace({6, 11}).value()->add(batch).error().what;
  };
  EXPECT_THAT(error_of(model_.batches.at(5).bytes), HasSubstr("has room from 6 to 10"));
  EXPECT_THAT(error_of(batch_without_records(10, 2)), HasSubstr("has room from 6 to 10"));
  EXPECT_THAT(error_of(protocol::Buffer(70)), HasSubstr("corrupt"));
}

TEST_F(StoredTransactions, GiveUpAReplacementThatATrimHasOvertaken) {
  auto replacement = value_or_throw(log_->replace({0, 11}));
  ASSERT_TRUE(log_->trim(7));
  model_.trim(7);
  EXPECT_EQ(replacement->commit(), false);
  replacement.reset();
  EXPECT_THAT(files(".pending"), IsEmpty());
  reopen();
}

TEST_F(StoredTransactions, StayWholeIfAnyStepOfAReplacementFails) {
  const LogModel before = model_;
  const ScratchFolder pristine;
  copy_at_once(folder_.path(), pristine.path());
  int failing = 0;
  for (int steps = 1; failing < steps; ++failing) {
    log_.reset();
    copy_at_once(pristine.path(), folder_.path());
    model_ = before;
    reopen();
    auto replacement = value_or_throw(log_->replace({0, 11}));
    const LogModel after = fill(*replacement, {0, 11}, [](ModelBatch& batch) {
      if (!batch.view().is_transactional()) batch.bytes.clear();
    });
    steps = 0;
    before_step = [&] { return steps++ != failing; };
    const bool committed = replacement->commit().value_or(false);
    before_step = nullptr;
    replacement.reset();
    steps += committed ? 0 : 1;
    if (committed || log_->segments()->size() == 2) model_ = after;
    append(plain);
    expect_same(*log_, model_);
    reopen();
  }
  EXPECT_GE(failing, 8);
}

TEST_F(StoredTransactions, AreReadWholeBesideReplacementsAndAppends) {
  for (int i = 0; i < 10; ++i) append(plain);
  close_segment();
  const protocol::Buffer all = read_from(*log_, 0, 33);
  const auto held = log_->read({13, 33, 1 << 20}).value();
  const LogModel closed = model_;
  const std::jthread reader([&](const std::stop_token& stop) {
    while (!stop.stop_requested()) ASSERT_TRUE(read_from(*log_, 0, 33) == all);
  });
  std::jthread appender([&] {
    for (int i = 0; i < 100; ++i) append(plain);
  });
  for (int round = 0; round < 100; ++round) {
    const auto replacement = value_or_throw(log_->replace({0, 33}));
    for (const auto& [last, batch] : closed.batches) value_or_throw(replacement->add(batch.bytes));
    EXPECT_EQ(replacement->commit(), true);
  }
  appender.join();
  expect_same(*log_, model_);
  protocol::Buffer sent(static_cast<std::size_t>(held.at(0).size));
  EXPECT_EQ(::pread(held[0].file, sent.data(), sent.size(), held[0].offset), held[0].size);
  EXPECT_TRUE(sent == read_from(*log_, 13, 33));
}

TEST_F(StoredTransactions, RebuildTheIndexOfACleanedSegment) {
  remove_batches({0, 11}, {5, 8});
  const protocol::Buffer all = read_from(*log_, 0, 13);
  log_.reset();
  for (const fs::path& index : files(".index")) fs::remove(index);
  log_ = open_in(folder_.path()).log;
  EXPECT_TRUE(read_from(*log_, 0, 13) == all);
  EXPECT_EQ(log_->index(4, 1)->at(0).kind, abort);
  EXPECT_EQ(last_offset_of(log_->first_reaching(3, 0)), 6);
  EXPECT_EQ(check(false), "");
}

TEST_F(StoredTransactions, NameACleanedSegmentThatIsCutBetweenBatchesOrMissing) {
  remove_batches({0, 6}, {3});
  const fs::path cleaned = files(".log").front();
  fs::remove(files(".index").front());
  fs::resize_file(cleaned, model_.batches.at(1).bytes.size());
  EXPECT_THAT(check(false), HasSubstr(cleaned.string() + " is corrupt or truncated"));
  fs::remove(cleaned);
  EXPECT_THAT(check(false), HasSubstr("offsets 0 to 5 are unreadable"));
}

TEST_F(StoredTransactions, ARepairGivesUpNoGapAndRestoresADamagedMarker) {
  remove_batches({0, 11}, {5, 8});
  flip(files(".log").front(), 100);
  flip(files(".log").front(), std::ssize(read_from(*log_, 0, 4)) + 65);
  const std::string findings = check(true);
  EXPECT_THAT(findings, ::testing::EndsWith("at byte 0\noffsets 0 to 1 of t-0\n"));
  EXPECT_EQ(check(false), "");
  const OpenedLog opened = open_in(folder_.path());
  EXPECT_EQ(opened.producers, model_.entries());
  EXPECT_TRUE(read_from(*opened.log, 6, 7) == model_.batches.at(6).bytes);
  EXPECT_TRUE(read_from(*opened.log, 2, 4) == model_.batches.at(3).bytes);
}

TEST_F(StoredTransactions, ARepairKeepsATransactionAbortedWhoseMarkerIsLostWithItsSegment) {
  for (const char* extension : {".log", ".index"}) fs::remove(files(extension).at(1));
  EXPECT_THAT(check(true), HasSubstr("offsets 6 to 10 of t-0"));
  log_ = open_in(folder_.path()).log;
  EXPECT_THAT(all_aborted(), ElementsAre(first_abort_));
}

TEST_F(StoredTransactions, ARepairDerivesTheAbortedRangesAgain) {
  with_database([](RocksDatabase& database) {
    const AbortedRange wrong{2, 2, 9, 10};
    AbortedRanges(database, {topic, 0}, 13).assign({&wrong, 1});
  });
  EXPECT_EQ(check(false), "t-0: the database lacks 1 of its aborted transactions\n");
  check(true);
  EXPECT_EQ(check(false), "");
  reopen();
}

TEST_F(StoredTransactions, UpgradeFormat3AndRefuseALaterFormat) {
  with_database(
      [](RocksDatabase& database) { ASSERT_TRUE(database.put("format", to_value(3), true)); });
  reopen();
  with_database([](RocksDatabase& database) {
    EXPECT_EQ(database.get("format").value(), to_value(4));
    ASSERT_TRUE(database.put("format", to_value(6), true));
  });
  EXPECT_THAT(DiskStorage::open(folder_.path(), topic).error().what,
              HasSubstr("it has version 6, and this release reads 3 to 5"));
}

TEST_F(StoredTransactions, KeepTheirLeaderEpochsThroughCompactionAndRepair) {
  const auto leader_epoch = [&] {
    log_.reset();
    const OpenedLog opened = open_in(folder_.path(), "reboot");
    log_ = opened.log;
    return opened.leader_epoch;
  };
  kill();
  ASSERT_EQ(leader_epoch(), 1);
  close_segment();
  for (const std::int64_t at : {13, 14}) {
    const protocol::Buffer batch = batch_without_records(at, 1, 1);
    ASSERT_TRUE(log_->append({.batch = {{}, batch}, .range = {at, at, -1}, .leader_epoch = 1}));
  }
  close_segment();
  EXPECT_EQ(log_->end_of_epoch(0), 13);
  // The log ends the replacement with a batch of its own.
  ASSERT_EQ(log_->replace({13, 15}).value()->commit(), true);
  EXPECT_EQ(log_->end_of_epoch(0), 14);
  EXPECT_EQ(log_->end_of_epoch(1), 15);
  with_database(
      [](RocksDatabase& database) { EXPECT_EQ(database.get("format").value(), to_value(5)); });
  for (const fs::path& path : database::list(folder_.path())) {
    if (fs::is_regular_file(path)) fs::remove(path);
  }
  check(true);
  EXPECT_EQ(leader_epoch(), 1);
}

TEST(ProducerSnapshotOfFormat3, HasNoTransactions) {
  const std::vector<ProducerEntry> all{{4, 2, 77, 1, {{{0, 9, 100, 5}}}}};
  protocol::Buffer bytes = to_bytes(all);
  bytes[3] = '1';
  bytes.resize(4 + 140);
  const std::uint32_t sum = protocol::crc32c(bytes);
  for (const int shift : {24, 16, 8, 0}) bytes.push_back(static_cast<std::uint8_t>(sum >> shift));
  EXPECT_EQ(producer_snapshot(bytes), all);
}

}  // namespace muster::embedded::test::log_model
