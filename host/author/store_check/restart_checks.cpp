// Checks of what holds when a space is opened again: in a new process, after SIGKILL, or, for a
// store that keeps nothing, in the same instance.
#include "author/store_check/checks.hpp"

#include <algorithm>
#include <array>
#include <atomic>
#include <random>
#include <thread>

namespace muster::host::store_check {
namespace {

constexpr std::uint32_t restart_shards = 2;
constexpr const char* keeps_nothing = "the store keeps nothing across a restart";

// What one process of a check tells the next, for each shard.
using PerShard = std::array<std::atomic<std::uint64_t>, restart_shards>;

void expect_higher_epoch(const ShardModel& shard, std::uint64_t before, const std::string& when) {
  if (shard.epoch() > before) return;
  fail(when + ", shard " + std::to_string(shard.id().index) + " was gained with epoch " +
       std::to_string(shard.epoch()) + ", which is not above the earlier " +
       std::to_string(before));
}

// Opens the space in the next process of a check.
std::vector<ShardModel> open_next(StoreDriver& store, const Trial& trial, PerShard& epochs) {
  auto shards = open_shards(store, trial.space, restart_shards);
  for (const ShardModel& shard : shards) {
    expect_higher_epoch(shard, epochs[shard.id().index].exchange(shard.epoch()), "after a restart");
  }
  return shards;
}

bool has_data(const std::filesystem::path& folder) {
  return std::ranges::any_of(
      std::filesystem::recursive_directory_iterator(folder),
      [](const auto& entry) { return entry.is_regular_file() && entry.file_size() != 0; });
}

// Returns false for a store that shows no trace of an earlier process: no record, no shard count
// and no file. Any other store must keep everything.
bool is_durable(const Trial& trial) {
  if (trial.shared.durable) return *trial.shared.durable;
  const std::string records = trial.shared.new_space();
  const std::string count = trial.shared.new_space();
  trial.run([&](StoreDriver& store) {
    open_shards(store, records, 1).front().write({{"key", "value"}});
    store.open(count, 1);
  });
  const Shared<bool> found;
  trial.run([&](StoreDriver& store) {
    *found = !open_shards(store, records, 1).front().load().empty() ||
             store.try_open(count, 2).has_value() || has_data(trial.folder);
  });
  return trial.shared.durable.emplace(*found);
}

void require_durable(const Trial& trial) {
  if (!is_durable(trial)) throw Conclusion{Verdict::not_applicable, keeps_nothing};
}

// The host opens a space once in each instance. A store that keeps nothing can show a second epoch
// only if the same instance opens the space again, which it need not support.
void open_again(StoreDriver& store, const Trial& trial, bool durable) {
  if (durable) {
    store.destroy();
    store.create();
    store.open(trial.space, restart_shards);
  } else if (const auto refusal = store.try_open(trial.space, restart_shards)) {
    not_applicable(std::string(keeps_nothing) + ", and a second open returned " + *refusal);
  }
}

std::string batch_key(std::uint64_t number, int record) {
  return "batch-" + std::to_string(number) + "-" + std::to_string(record);
}

// Batch n of a shard. It overwrites and deletes records of the batch before it, and its last
// record is never changed again.
Batch chained_batch(std::uint32_t shard, std::uint64_t number) {
  Batch batch{{"batches", std::to_string(number + 1)}, {"empty", ""}};
  if (number != 0) batch.push_back({batch_key(number - 1, 0), std::nullopt});
  for (int record = 0; record < 4; ++record) {
    batch.push_back({batch_key(number, record), std::string(200, static_cast<char>('a' + shard))});
  }
  return batch;
}

Contents after_batches(std::uint32_t shard, std::uint64_t count) {
  Contents contents;
  for (std::uint64_t number = 0, sequence = 0; number < count; ++number) {
    const Batch batch = chained_batch(shard, number);
    apply_batch(contents, sequence, batch);
    sequence += batch.size();
  }
  return contents;
}

// The number of leading batches whose last record is there.
std::uint64_t count_batches(const Contents& contents) {
  std::uint64_t count = 0;
  while (contents.contains(batch_key(count, 3))) ++count;
  return count;
}

// Keeps commits in flight on every shard until the process is killed. `on_success` gets the shard
// and its number of batches, inside `done`.
[[noreturn]] void commit_for_ever(
    std::vector<ShardModel>& shards,
    const std::function<void(std::uint32_t, std::uint64_t)>& on_success) {
  std::array<std::uint64_t, restart_shards> counts{};
  for (ShardModel& shard : shards) counts[shard.id().index] = count_batches(shard.load());
  for (std::uint32_t index = 0;; index = (index + 1) % restart_shards) {
    const std::uint64_t number = counts[index]++;
    shards[index].begin(chained_batch(index, number), [&, index, number](muster_code code) {
      if (code == MUSTER_OK) on_success(index, number + 1);
    });
    shards[index].settle(4);
  }
}

}  // namespace

void check_restart(const Trial& trial) {
  require_durable(trial);
  constexpr std::uint64_t batches_per_process = 3;
  const Shared<PerShard> epochs;
  for (std::uint64_t process = 0; process < 3; ++process) {
    trial.run([&](StoreDriver& store) {
      for (ShardModel& shard : open_next(store, trial, *epochs)) {
        const std::uint32_t index = shard.id().index;
        const std::uint64_t count = process * batches_per_process;
        const auto same = check_contents(after_batches(index, count), shard.load());
        if (!same) {
          fail("after a clean restart, in shard " + std::to_string(index) + ", " + same.error());
        }
        for (std::uint64_t i = 0; i < batches_per_process; ++i) {
          shard.write(chained_batch(index, count + i));
        }
      }
    });
  }
}

void check_epochs(const Trial& trial) {
  const bool durable = is_durable(trial);
  trial.run([&](StoreDriver& store) {
    auto shards = open_shards(store, trial.space, restart_shards);
    // Nothing is committed, because an epoch must be stored even then.
    for (int round = 0; round < 2; ++round) {
      open_again(store, trial, durable);
      for (ShardModel& shard : shards) {
        const std::uint64_t before = shard.epoch();
        shard.load();
        expect_higher_epoch(shard, before, "when the space was opened again");
      }
    }
  });
}

void check_fencing(const Trial& trial) {
  const bool durable = is_durable(trial);
  trial.run([&](StoreDriver& store) {
    ShardModel shard = open_shards(store, trial.space, restart_shards).front();
    shard.write({{"key", "old owner"}});
    const std::uint64_t old_epoch = shard.epoch();
    open_again(store, trial, durable);
    if (store.epoch(shard.id()) <= old_epoch) {
      not_applicable("the epoch did not rise, so there is no older epoch to fence");
    }
    for (const std::string when :
         {"before the new owner loaded", "after the new owner committed"}) {
      const muster_code code = store.await(
          store.commit(shard.id(), old_epoch, shard.next_sequence(), {{"key", "fenced"}}));
      if (code != MUSTER_FENCED) {
        fail("a commit with an older epoch got " + code_name(code) + " instead of MUSTER_FENCED " +
             when);
      }
      shard.verify("after a fenced commit");
      shard.write({{"key", "new owner"}});
    }
  });
}

void check_shard_count(const Trial& trial) {
  const bool durable = is_durable(trial);
  trial.run([&](StoreDriver& store) {
    ShardModel shard = open_shards(store, trial.space, restart_shards).back();
    shard.write({{"key", "value"}});
    for (const std::uint32_t count : {restart_shards + 1, restart_shards - 1}) {
      if (durable) {
        store.destroy();
        store.create();
      }
      if (store.try_open(trial.space, count)) continue;
      fail("open accepted a shard count of " + std::to_string(count) +
           " for a space that was created with " + std::to_string(restart_shards));
    }
    open_again(store, trial, durable);
    shard.verify("after open refused another shard count");
  });
}

// The process is killed inside `done`, which is the earliest that the host could respond.
void check_kill_durability(const Trial& trial) {
  require_durable(trial);
  constexpr int kills = 3;
  std::mt19937_64 random(trial.request.seed);
  const Shared<PerShard> epochs;
  const Shared<PerShard> acknowledged;
  for (int round = 0; round <= kills; ++round) {
    std::mutex mutex;  // Guards remaining and acknowledged.
    std::uint64_t remaining = 1 + random() % 40;
    trial.run([&](StoreDriver& store) {
      auto shards = open_next(store, trial, *epochs);
      for (ShardModel& shard : shards) {
        const std::uint64_t wanted = (*acknowledged)[shard.id().index];
        const std::uint64_t found = count_batches(shard.load());
        if (found >= wanted) continue;
        fail("after SIGKILL, shard " + std::to_string(shard.id().index) + " has only the first " +
             std::to_string(found) + " of " + std::to_string(wanted) + " acknowledged batches");
      }
      if (round == kills) return;
      commit_for_ever(shards, [&](std::uint32_t index, std::uint64_t count) {
        const std::lock_guard lock(mutex);
        (*acknowledged)[index] = std::max<std::uint64_t>((*acknowledged)[index], count);
        if (--remaining == 0) kill_child();
      });
    });
  }
}

// Another thread kills the process, so that the store may be in the middle of a write.
void check_kill_atomicity(const Trial& trial) {
  require_durable(trial);
  constexpr int kills = 6;
  std::mt19937_64 random(trial.request.seed);
  const Shared<PerShard> epochs;
  for (int round = 0; round <= kills; ++round) {
    const std::chrono::microseconds delay(random() % 5000);
    trial.run([&](StoreDriver& store) {
      auto shards = open_next(store, trial, *epochs);
      for (ShardModel& shard : shards) {
        const std::uint32_t index = shard.id().index;
        const Contents& loaded = shard.load();
        const std::uint64_t count = count_batches(loaded);
        const auto same = check_contents(after_batches(index, count), loaded);
        if (same) continue;
        fail("after SIGKILL, shard " + std::to_string(index) + " is not in the state after " +
             std::to_string(count) + " whole batches: " + same.error());
      }
      if (round == kills) return;
      std::atomic_flag committing;
      const std::jthread killer([&] {
        committing.wait(false);
        std::this_thread::sleep_for(delay);
        kill_child();
      });
      commit_for_ever(shards, [&](std::uint32_t, std::uint64_t) {
        committing.test_and_set();
        committing.notify_one();
      });
    });
  }
}

}  // namespace muster::host::store_check
