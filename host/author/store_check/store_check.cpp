#include "author/store_check/store_check.hpp"

#include "author/store_check/checks.hpp"
#include "runtime/bytes.hpp"

#include <base/temporary_directory.hpp>

#include <algorithm>
#include <array>
#include <random>

namespace muster::host::store_check {
namespace {

struct Check {
  const char* name;
  void (*run)(const Trial&);
  bool basic = false;  // If it fails, the later checks would only repeat its failure.
};

constexpr std::array all_checks{
    Check{"create", check_create, true},
    Check{"open", check_open, true},
    Check{"commit", check_commit, true},
    Check{"owner", check_owner},
    Check{"latest-value", check_latest_value},
    Check{"tombstones", check_tombstones},
    Check{"empty-values", check_empty_values},
    Check{"binary-data", check_binary_data},
    Check{"sequences", check_sequences},
    Check{"isolation", check_isolation},
    Check{"copies", check_copies},
    Check{"commit-order", check_commit_order},
    Check{"load-barrier", check_load_barrier},
    Check{"concurrency", check_concurrency},
    Check{"done-once", check_done_once},
    Check{"reentrancy", check_reentrancy},
    Check{"destroy", check_destroy},
    Check{"full-batch", check_full_batch},
    Check{"failed-commit", check_failed_commit},
    Check{"restart", check_restart},
    Check{"epochs", check_epochs},
    Check{"fencing", check_fencing},
    Check{"shard-count", check_shard_count},
    Check{"kill-durability", check_kill_durability},
    Check{"kill-atomicity", check_kill_atomicity},
    Check{"model", check_model},
};

// A store that keeps its spaces outside the data folder declares this list option. An instance
// that is created with it deletes those spaces.
constexpr std::string_view discard_option = "store.check.discard";

bool declares_discard(const LoadedStore& plugin) {
  const muster_options* const options = plugin.options->table_for(plugin.exported.definition);
  return options->find(options->self, to_abi(discard_option)) >= 0;
}

Result run_check(const Check& check, const Request& request, Run& run) {
  using std::chrono::steady_clock;
  const auto start = steady_clock::now();
  Conclusion conclusion;
  try {
    const base::TemporaryDirectory folder("muster-check");
    check.run({request, folder.path(), run.new_space(), run});
  } catch (const Conclusion& early) {
    conclusion = early;
  }
  return {check.name, conclusion.verdict, conclusion.reason,
          std::chrono::duration_cast<std::chrono::milliseconds>(steady_clock::now() - start)};
}

std::vector<Result> run_checks(const Request& request, bool discards) {
  std::vector<Result> results;
  std::string blocked;
  Run run;
  for (const Check& check : all_checks) {
    if (!request.only.empty() && std::ranges::count(request.only, std::string(check.name)) == 0)
      continue;
    if (!blocked.empty()) {
      results.push_back({check.name, Verdict::not_applicable, blocked, {}});
      continue;
    }
    const Result& result = results.emplace_back(run_check(check, request, run));
    if (check.basic && result.verdict == Verdict::failed) {
      blocked = "not run, because the check '" + result.name + "' failed";
    }
  }
  if (!discards) return results;
  Request last = request;
  std::string spaces;
  for (const std::string& space : run.spaces) spaces += (spaces.empty() ? "" : ",") + space;
  last.options.emplace_back(discard_option, spaces);
  results.push_back(run_check({"clean-up", check_create}, last, run));
  return results;
}

}  // namespace

// The name does not come from the seed, because a remote store may have the spaces of other runs.
std::string Run::new_space() {
  std::random_device device;
  return spaces.emplace_back("check-" + std::to_string(device()) + "-" + std::to_string(device()));
}

void Trial::run(const std::function<void(StoreDriver&)>& part) const {
  const Conclusion conclusion = run_in_child(request.patience, [&] {
    // It is static and never freed, because a faulty store may call it until the process ends.
    static auto* const store = new StoreDriver(request, folder);
    store->create();
    part(*store);
    store->destroy();
  });
  if (conclusion.verdict != Verdict::passed) throw Conclusion(conclusion);
}

std::expected<std::vector<Result>, std::string> check_store(const Request& request) {
  for (const std::string& name : request.only) {
    if (std::ranges::none_of(all_checks, [&](const Check& check) { return name == check.name; })) {
      return std::unexpected("there is no store check named '" + name + "'");
    }
  }
  try {
    const Shared<bool> discards;
    const Conclusion loaded =
        run_in_child(request.patience, [&] { *discards = declares_discard(LoadedStore(request)); });
    if (loaded.verdict != Verdict::passed) return std::unexpected(loaded.reason);
    return run_checks(request, *discards);
  } catch (const std::system_error& error) {
    return std::unexpected(std::string("cannot run the store checks: ") + error.what());
  }
}

}  // namespace muster::host::store_check
