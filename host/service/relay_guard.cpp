#include "service/relay_guard.hpp"

#include "config/group_patterns.hpp"
#include "runtime/import_mark.hpp"
#include "service/state/offline_store.hpp"
#include "service/storage.hpp"

#include <base/durable_file.hpp>
#include <base/survival.hpp>
#include <base/temporary_directory.hpp>

#include <algorithm>
#include <chrono>
#include <future>

namespace muster::host {
namespace {

// Both are in the broker's directory.
constexpr const char* relays_file = "relays-groups";
constexpr const char* has_relayed_file = "has-relayed";

// A start must not wait long for one partition of the state topic.
constexpr std::chrono::seconds relay_mark_patience{5};
constexpr std::uint32_t relay_mark_shards = 3;  // how many are tried if the first are damaged

std::string removal_refusal(const std::string& waiver) {
  return "upstream.groups was removed, so Muster would take over the groups that it has relayed; "
         "set it again, where '*' opts in all groups, or " +
         waiver + " if no group of the upstream connects through Muster";
}

std::string stored_removal_refusal() {
  return removal_refusal("set " + std::string(takeover_option) + "=true");
}

}  // namespace

RelayGuard::RelayGuard(const HostConfig& config, const Composition& composition,
                       std::function<void(std::string)> on_refused)
    : config_(config), composition_(composition), on_refused_(std::move(on_refused)) {}

std::expected<void, std::string> RelayGuard::check(bool is_patient) {
  const bool takes_over = composition_.options->boolean(takeover_option);
  if (group_patterns(*composition_.options)) {
    stance_ = Stance::selective;
    if (!takes_over) return {};
    return std::unexpected(std::string(takeover_option) +
                           " would let a later removal of upstream.groups go unnoticed; set only "
                           "one of the two");
  }
  std::error_code unreadable;
  const std::filesystem::path folder =
      config_.data_dir / composition_.registry->bound_broker().definition;
  if (!takes_over && std::filesystem::exists(folder / relays_file, unreadable)) {
    const std::filesystem::path file = std::filesystem::absolute(folder / relays_file, unreadable);
    return std::unexpected(removal_refusal("delete '" + file.lexically_normal().string() + "'"));
  }
  if (takes_over || std::filesystem::exists(folder / has_relayed_file, unreadable)) {
    stance_ = Stance::waived;
    return {};
  }
  if (shared_store_of(*composition_.registry) == nullptr) return {};

  std::promise<Stance> promise;
  std::future<Stance> found = promise.get_future();
  reader_ = std::jthread([this, result = std::move(promise)](const std::stop_token& stop) mutable {
    Stance stance = Stance::undecided;
    base::survive("the search for the relay mark", [&] { stance = read_store(stop); });
    result.set_value(stance);
  });
  if (is_patient || found.wait_for(relay_mark_patience) == std::future_status::ready) {
    stance_ = found.get();
  }
  reader_.request_stop();
  if (stance_ == Stance::refused) return std::unexpected(stored_removal_refusal());
  return {};
}

// It has an instance of the store to itself, since the host may open its own meanwhile. The host
// reports whatever is wrong with the store.
RelayGuard::Stance RelayGuard::read_store(const std::stop_token& stop) const {
  const base::TemporaryDirectory scratch("muster-relay-mark");
  DataFolder folder(scratch.path());
  state::OfflineStore store(config_, composition_, folder, true);
  if (!store.create()) return Stance::undecided;
  for (std::uint32_t shard = 0; shard < std::min(config_.shard_count, relay_mark_shards); ++shard) {
    bool is_marked = false;
    const auto look = [&](std::string_view key, std::string_view) {
      is_marked |= key == relay_mark_key;
      return state::Result<>();
    };
    if (store.read_shared({"groups", shard}, look)) {
      return is_marked ? Stance::refused : Stance::cleared;
    }
    if (!store.found_damage() || stop.stop_requested()) break;
  }
  return Stance::undecided;
}

std::expected<void, std::string> RelayGuard::remember(DataFolder& data_folder) const {
  const std::string& broker = composition_.registry->bound_broker().definition;
  if (stance_ == Stance::waived) {
    const std::filesystem::path file = config_.data_dir / broker / relays_file;
    std::error_code error;
    std::filesystem::remove(file, error);
    if (error) return std::unexpected("cannot remove " + file.string() + ": " + error.message());
  }
  if (stance_ != Stance::selective) return {};
  const auto folder = data_folder.folder_of(broker);
  base::FileResult written = folder ? base::replace_file(*folder / relays_file, "")
                                    : base::FileResult(std::unexpect, folder.error());
  // In this order, since the second file without the first is a waiver.
  if (written) written = base::replace_file(*folder / has_relayed_file, "");
  if (written) return {};
  return std::unexpected("the data directory does not record that upstream.groups is set: " +
                         written.error());
}

std::expected<bool, std::string> RelayGuard::judge_shard(bool is_marked) {
  Stance stance = Stance::undecided;
  const Stance first = is_marked ? Stance::refused : Stance::cleared;
  if (stance_.compare_exchange_strong(stance, first)) {
    stance = first;
    if (is_marked) on_refused_(stored_removal_refusal());
  }
  if (stance == Stance::refused) return std::unexpected("this host lacks upstream.groups");
  return stance == Stance::cleared ? is_marked : stance == Stance::selective;
}

}  // namespace muster::host
