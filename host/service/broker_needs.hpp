// What the host and the group protocols ask of the broker, and what the bound one lacks
// (docs/plugin-abi.md, "What a broker must offer"). Nothing here keeps a host from serving, because
// a broker may have a way that its table does not show, such as topics that were made by hand.
//
// Threads: [any].
#pragma once

#include "dispatch/coordinator_kinds.hpp"
#include "dispatch/dispatcher.hpp"
#include "observe/log.hpp"

#include <expected>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

namespace muster::host {

// One sentence for each API whose absence costs a feature of the bound protocols.
[[nodiscard]] std::vector<std::string> missing_features(const Broker& broker, const ApiTable& apis);

// Follows whether any group can work. It is the Caller of FindCoordinator, so that it learns of a
// coordinator's topic that was asked for and does not appear.
class BrokerNeeds final : public Caller {
 public:
  static constexpr std::int64_t tick_ms = 1000;
  static constexpr int ticks_for_creation = 3;

  // `groups` is the kind of coordinator that serves groups. All must outlive the last call.
  BrokerNeeds(const Broker& broker, Dispatcher& dispatcher, CoordinatorKind groups, Log& log);

  void metadata_changed(const MetadataSnapshot& snapshot);
  // Fails if no group can work now.
  [[nodiscard]] std::expected<void, std::string> check() const;
  // Logs a new problem. It also repeats a failed creation, since a host that is not ready may get
  // no further client. One caller at a time.
  void tick();

  void call(InternalCall call, ReplyTo to) override;
  void close_connection(std::uint64_t connection) override;

 private:
  Dispatcher& dispatcher_;
  Log& log_;
  const CoordinatorKind groups_;
  const std::string subject_;  // "the broker 'NAME' "
  const bool relays_;
  const bool lacks_metadata_api_;
  const bool lacks_creation_;
  std::expected<void, std::string> logged_;

  mutable std::mutex mutex_;  // guards the rest
  std::int64_t ticks_ = 0;
  bool has_reported_ = false;
  bool has_topic_ = false;
  std::optional<std::int64_t> ticks_waited_;  // set from a request for the topic until it appears
  int creations_in_flight_ = 0;
  std::string creation_result_ = "got no response";
};

}  // namespace muster::host
