// While the mirror is off, logs once how to turn it on when a client fetches an internal topic.
// Any thread.
#pragma once

#include "runtime/metadata.hpp"
#include "runtime/ports.hpp"

#include <muster/abi/request.h>

#include <array>
#include <atomic>
#include <string>

namespace muster::host {

class MirrorHint {
 public:
  MirrorHint(std::string topic, Observer& observer)
      : topic_(std::move(topic)), observer_(observer) {}

  void metadata_changed(const MetadataSnapshot& snapshot);
  void inspect(const muster_request& request);

 private:
  [[nodiscard]] bool names_topic(const muster_request& fetch) const;

  const std::string topic_;
  Observer& observer_;
  // A half is zero until the topic exists. A torn read only defers the hint to a later fetch.
  std::array<std::atomic<std::uint64_t>, 2> topic_id_{};
  std::atomic<bool> logged_{false};
};

}  // namespace muster::host
