// Rereads the certificates and secrets of the listeners, the broker and the store, for a reload or
// because their files have changed. One call at a time.
#pragma once

#include "service/deployment.hpp"
#include "service/file_watch.hpp"

namespace muster::host {

class CredentialRenewal {
 public:
  static constexpr std::int64_t poll_ms = 2000;

  struct Parts {
    const HostConfig& config;
    const Options& options;
    Instances& instances;
    Listeners& listeners;
    Deployment& deployment;
    Log& log;
    Metrics& metrics;
  };

  // Construct it before the files are first read.
  explicit CredentialRenewal(Parts parts);

  // Returns what has changed. After an error, the listeners keep what they have.
  [[nodiscard]] std::expected<std::vector<std::string>, std::string> apply(
      std::vector<std::string>& warnings);
  // Call it every `poll_ms`. It applies changed files, and logs the result.
  void poll();
  // Exports Credentials::expiries. Call it once the listeners are open; `apply` repeats it.
  void show_expiries();

 private:
  struct ExpirySeries {
    std::int32_t handle = -1;
    std::int64_t expiry_s = 0;
  };

  Parts parts_;
  Gauge& renewal_failed_;
  FileWatch files_;
  std::map<std::string, ExpirySeries> expiry_series_;  // by labels
};

}  // namespace muster::host
