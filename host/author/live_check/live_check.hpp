// Checks a group protocol or a broker in a real host, for `muster plugin check`. The host runs in
// forked children, so the calling process must have no other threads.
#pragma once

#include <chrono>
#include <expected>
#include <filesystem>
#include <string>
#include <utility>
#include <vector>

namespace muster::host::live_check {

struct Request {
  std::filesystem::path library;
  std::string export_name;
  std::vector<std::string> sets;       // NAME=VALUE
  std::filesystem::path requests;      // If it is empty, requests.json beside the library is tried.
  bool needs_upstream = false;         // A second host then stands for the Kafka cluster.
  std::chrono::milliseconds patience;  // for one request
};

struct Row {
  std::string name;
  std::string result;  // passed, failed, not_applicable, not_finished or not_checked
  std::string reason = {};
};

struct Report {
  std::vector<Row> checks;
  // The APIs of a protocol that got no request, or what a broker lacks for single features.
  std::vector<std::string> gaps = {};
};

// The error is for a file of requests that cannot be used. Both throw std::system_error if they
// get no process or no temporary directory.
[[nodiscard]] std::expected<Report, std::string> check_protocol(const Request& request);
[[nodiscard]] Report check_broker(const Request& request);

}  // namespace muster::host::live_check
