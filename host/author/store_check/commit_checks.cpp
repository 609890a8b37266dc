// Checks of commits that overlap, fail or are large.
#include "author/store_check/checks.hpp"

#include <algorithm>
#include <atomic>
#include <thread>

namespace muster::host::store_check {
namespace {

// A check holds about five copies of a batch in memory.
constexpr std::uint64_t largest_checked_batch = std::uint64_t{64} << 20;
// How long a check waits for a call that must not come.
constexpr std::chrono::milliseconds quiet_period{100};

Batch numbered_batch(std::uint64_t number) {
  return {{"last", std::to_string(number)}, {"key-" + std::to_string(number % 10), "x"}};
}

// Records of `record_bytes` each, but for the last, whose keys and values add up to `bytes`.
Batch batch_of_size(std::uint64_t bytes, std::uint64_t record_bytes) {
  Batch batch;
  while (bytes != 0) {
    const std::uint64_t size = bytes < 2 * record_bytes ? bytes : record_bytes;
    std::string key = ("k" + std::to_string(batch.size())).substr(0, size);
    std::string value(size - key.size(), static_cast<char>('a' + batch.size() % 26));
    batch.push_back({std::move(key), std::move(value)});
    bytes -= size;
  }
  return batch;
}

}  // namespace

void check_copies(const Trial& trial) {
  trial.run([&](StoreDriver& store) {
    ShardModel shard = open_shards(store, trial.space, 1).front();
    for (int i = 0; i < 20; ++i) {
      Commit& commit = shard.begin({{"key-" + std::to_string(i), "value"}});
      std::ranges::fill(commit.batch.front().key, '#');
      std::ranges::fill(commit.batch.front().value.value(), '#');
      commit.records.front().value.size = 0;
    }
    shard.verify("after the caller overwrote its records when commit returned");
  });
}

void check_commit_order(const Trial& trial) {
  trial.run([&](StoreDriver& store) {
    ShardModel shard = open_shards(store, trial.space, 1).front();
    for (const std::uint64_t count : {2U, 10U, 300U}) {
      for (std::uint64_t i = 0; i < count; ++i) shard.begin(numbered_batch(i));
      shard.verify("after " + std::to_string(count) + " commits in flight");
    }
  });
}

// A store may finish the commits in flight before it loads, or fail them.
void check_load_barrier(const Trial& trial) {
  trial.run([&](StoreDriver& store) {
    ShardModel shard = open_shards(store, trial.space, 1).front();
    std::vector<const Commit*> commits(100);
    for (std::size_t i = 0; i < commits.size(); ++i) {
      commits[i] = &shard.begin({{"key-" + std::to_string(i), "x"}});
    }
    const Contents loaded = shard.load();
    for (const Commit* commit : commits) {
      if (store.await(*commit) != MUSTER_OK || loaded.contains(commit->batch.front().key)) continue;
      fail(commit->name + " succeeded, but a load that started after it did not return its record");
    }
    shard.verify("in a second load after a load with commits in flight");
  });
}

void check_concurrency(const Trial& trial) {
  trial.run([&](StoreDriver& store) {
    auto shards = open_shards(store, trial.space, 4);
    std::vector<std::jthread> threads;
    threads.reserve(shards.size());
    for (ShardModel& shard : shards) {
      threads.emplace_back([&shard] {
        for (std::uint64_t i = 1; i <= 200; ++i) {
          shard.begin(numbered_batch(i));
          shard.settle(i % 8);
          if (i % 50 == 0) shard.verify("while other threads used other shards");
        }
      });
    }
  });
}

void check_done_once(const Trial& trial) {
  trial.run([&](StoreDriver& store) {
    ShardModel shard = open_shards(store, trial.space, 1).front();
    for (std::uint64_t i = 0; i < 50; ++i) shard.begin(numbered_batch(i));
    shard.write({{"unknown", std::nullopt}});
    std::this_thread::sleep_for(quiet_period);
  });
}

// The host runs a shard's queued events inside a `done` that comes after `commit` has returned.
void check_reentrancy(const Trial& trial) {
  trial.run([&](StoreDriver& store) {
    ShardModel shard = open_shards(store, trial.space, 1).front();
    for (std::uint64_t i = 0; i < 10; ++i) {
      std::atomic_flag other_came_first;
      const Commit& commit = shard.begin(numbered_batch(i), [&](muster_code) {
        if (other_came_first.test_and_set()) shard.begin({{"from-done", "x"}});
      });
      other_came_first.test_and_set();
      store.await(commit);
      shard.settle();
    }
    shard.verify("after commits from within done");
  });
}

void check_destroy(const Trial& trial) {
  trial.run([&](StoreDriver& store) {
    ShardModel shard = open_shards(store, trial.space, 1).front();
    for (std::uint64_t i = 0; i < 100; ++i) shard.begin(numbered_batch(i));
    store.destroy();
    std::this_thread::sleep_for(quiet_period);
  });
}

void check_full_batch(const Trial& trial) {
  trial.run([&](StoreDriver& store) {
    const std::uint64_t bytes = std::min(store.max_batch_bytes(), largest_checked_batch);
    const std::string when = "after a batch of " + std::to_string(bytes) + " bytes in ";
    auto shards = open_shards(store, trial.space, 2);
    shards[0].write(batch_of_size(bytes, bytes));
    shards[0].verify(when + "one record");
    shards[1].write(batch_of_size(bytes, 1024));
    shards[1].verify(when + "records of 1 KiB");
    if (bytes == store.max_batch_bytes()) return;
    not_applicable("batches of 64 MiB passed, but max_batch_bytes is larger and was not tried");
  });
}

// The host never exceeds max_batch_bytes, but the ABI has no other way to make a commit fail.
void check_failed_commit(const Trial& trial) {
  trial.run([&](StoreDriver& store) {
    if (store.max_batch_bytes() > largest_checked_batch) {
      not_applicable("max_batch_bytes is above 64 MiB, so no commit could be made to fail");
    }
    auto shards = open_shards(store, trial.space, 2);
    ShardModel& shard = shards[0];
    shard.write({{"before", "1"}});
    const auto commit = [&](std::uint64_t offset, Batch batch) -> const Commit& {
      return store.commit(shard.id(), shard.epoch(), shard.next_sequence() + offset,
                          std::move(batch));
    };
    const Commit& oversized =
        commit(0, {{"small", "2"}, {"large", std::string(store.max_batch_bytes(), 'x')}});
    const Commit& in_flight = commit(2, {{"in-flight", "3"}});
    if (store.await(oversized) == MUSTER_OK) {
      not_applicable(
          "the store accepts more than max_batch_bytes, so no commit could be made to fail");
    }
    const bool in_flight_succeeded = store.await(in_flight) == MUSTER_OK;
    const Commit& later = commit(3, {{"later", "4"}});
    if (in_flight_succeeded || store.await(later) == MUSTER_OK) {
      fail("a commit succeeded after an earlier one had failed, before the shard was loaded again");
    }
    shards[1].write({{"other-shard", "5"}});
    shard.verify("after failed commits");
    shard.write({{"after", "6"}});
    shard.verify("after the load that followed a failed commit");
  });
}

}  // namespace muster::host::store_check
