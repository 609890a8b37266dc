// The individual checks. store_check.cpp gives their names and their order.
#pragma once

#include "author/store_check/shard_model.hpp"

namespace muster::host::store_check {

// What the checks of one run share.
struct Run {
  // Returns the name of a new space, which is discarded at the end of the run.
  std::string new_space();

  std::optional<bool> durable;      // Set by the first check that needs to know.
  std::vector<std::string> spaces;  // Add to it outside Trial::run, which forks.
};

// The setting of one check. Its data folder and its space are new, so a store that keeps its state
// elsewhere, such as in a Kafka topic, starts empty too.
struct Trial {
  // Creates the store in a new process, runs `part` there and destroys the store. Throws the
  // Conclusion unless it passed, which ends the check.
  void run(const std::function<void(StoreDriver&)>& part) const;

  const Request& request;
  std::filesystem::path folder;
  std::string space;
  Run& shared;
};

// record_checks.cpp: what a store returns for what it was given.
void check_create(const Trial& trial);
void check_open(const Trial& trial);
void check_commit(const Trial& trial);
void check_owner(const Trial& trial);
void check_latest_value(const Trial& trial);
void check_tombstones(const Trial& trial);
void check_empty_values(const Trial& trial);
void check_binary_data(const Trial& trial);
void check_sequences(const Trial& trial);
void check_isolation(const Trial& trial);
void check_model(const Trial& trial);

// commit_checks.cpp: commits that overlap, fail or are large.
void check_copies(const Trial& trial);
void check_commit_order(const Trial& trial);
void check_load_barrier(const Trial& trial);
void check_concurrency(const Trial& trial);
void check_done_once(const Trial& trial);
void check_reentrancy(const Trial& trial);
void check_destroy(const Trial& trial);
void check_full_batch(const Trial& trial);
void check_failed_commit(const Trial& trial);

// restart_checks.cpp: what holds when a space is opened again.
void check_restart(const Trial& trial);
void check_epochs(const Trial& trial);
void check_fencing(const Trial& trial);
void check_shard_count(const Trial& trial);
void check_kill_durability(const Trial& trial);
void check_kill_atomicity(const Trial& trial);

}  // namespace muster::host::store_check
