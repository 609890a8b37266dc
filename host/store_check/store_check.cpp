#include "store_check/store_check.hpp"

#include "config/temporary_directory.hpp"
#include "store_check/checks.hpp"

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

// It does not come from the seed, because a remote store still has the spaces of earlier runs.
std::string new_space_name() {
  std::random_device device;
  return "check-" + std::to_string(device()) + "-" + std::to_string(device());
}

Result run_check(const Check& check, const Request& request, std::optional<bool>& durable) {
  using std::chrono::steady_clock;
  const auto start = steady_clock::now();
  Conclusion conclusion;
  try {
    const TemporaryDirectory folder("muster-check");
    check.run({request, folder.path(), new_space_name(), durable});
  } catch (const Conclusion& early) {
    conclusion = early;
  }
  return {check.name, conclusion.verdict, conclusion.reason,
          std::chrono::duration_cast<std::chrono::milliseconds>(steady_clock::now() - start)};
}

std::vector<Result> run_checks(const Request& request) {
  std::vector<Result> results;
  std::string blocked;
  std::optional<bool> durable;
  for (const Check& check : all_checks) {
    if (!request.only.empty() && std::ranges::count(request.only, std::string(check.name)) == 0)
      continue;
    if (!blocked.empty()) {
      results.push_back({check.name, Verdict::not_applicable, blocked, {}});
      continue;
    }
    const Result& result = results.emplace_back(run_check(check, request, durable));
    if (check.basic && result.verdict == Verdict::failed) {
      blocked = "not run, because the check '" + result.name + "' failed";
    }
  }
  return results;
}

}  // namespace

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
    const Conclusion loaded =
        run_in_child(request.patience, [&] { const LoadedStore plugin(request); });
    if (loaded.verdict != Verdict::passed) return std::unexpected(loaded.reason);
    return run_checks(request);
  } catch (const std::system_error& error) {
    return std::unexpected(std::string("cannot run the store checks: ") + error.what());
  }
}

}  // namespace muster::host::store_check
