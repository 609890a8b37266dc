// Refuses a host without upstream.groups if its deployment has run with that option, because the
// host would take over the groups that were relayed. See docs/gateway-internals.md.
//
// A host with the option leaves a file in its data directory and, if the store is shared, the relay
// mark in each shard that it loads. A host without it looks for the file, and reads one shard
// before it joins the others. If that shard cannot be read in time, the first one that it loads
// decides.
//
// The operator waives the refusal with upstream.takeover.enable, or by deleting the file. A second
// file tells a directory in which that was done from a new one. Such a host deletes the marks.
//
// Threads: [control], except for `judge_shard`.
#pragma once

#include "plugins/registry.hpp"
#include "service/data_folder.hpp"

#include <atomic>
#include <cstdint>
#include <expected>
#include <filesystem>
#include <functional>
#include <string>
#include <thread>

namespace muster::host {

class RelayGuard {
 public:
  // `on_refused` is called at most once, by `judge_shard`.
  RelayGuard(const HostConfig& config, const Composition& composition,
             std::function<void(std::string why)> on_refused);

  // Fails if the host must not start, and changes nothing. Unless it `is_patient`, it waits only a
  // few seconds for the store. Call it once, before any shard loads.
  [[nodiscard]] std::expected<void, std::string> check(bool is_patient);
  // After `check`, for a host that is to serve: updates the files. The error is only a warning.
  [[nodiscard]] std::expected<void, std::string> remember(DataFolder& data_folder) const;
  // [any] As SpaceContext::judge_relay_mark.
  [[nodiscard]] std::expected<bool, std::string> judge_shard(bool is_marked);
  // Waits for a read of the store that `check` has abandoned.
  void stop() { reader_ = {}; }

 private:
  enum class Stance : std::uint8_t {
    undecided,
    selective,
    waived,
    // The store had no mark at the start. One that appears later is from a rolling restart that
    // adds the option, which must not end the hosts that are still waiting for their turn.
    cleared,
    refused,
  };

  [[nodiscard]] Stance read_store(const std::stop_token& stop) const;

  const HostConfig& config_;
  const Composition& composition_;
  const std::function<void(std::string)> on_refused_;
  std::atomic<Stance> stance_{Stance::undecided};
  std::jthread reader_;
};

}  // namespace muster::host
