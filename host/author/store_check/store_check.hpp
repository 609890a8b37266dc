// Checks a store plugin against the contract of muster.store/1, for `muster plugin check`.
#pragma once

#include <chrono>
#include <cstdint>
#include <expected>
#include <filesystem>
#include <string>
#include <utility>
#include <vector>

namespace muster::host::store_check {

struct Request {
  std::filesystem::path library;
  std::string export_name;
  std::uint64_t seed = 1;
  std::vector<std::pair<std::string, std::string>> options;  // Names and values, as --set has them.
  // How long one callback, completion or `gained` event may take.
  std::chrono::milliseconds patience{5000};
  std::vector<std::string> only;  // The names of the checks to run. If it is empty, all run.
};

enum class Verdict { passed, failed, not_applicable };

struct Result {
  std::string name;  // Such as "fencing".
  Verdict verdict = Verdict::passed;
  std::string reason;  // Empty if the check passed.
  std::chrono::milliseconds elapsed{0};
};

// Returns one result for each check, in a fixed order. The error is for a request that cannot be
// run: a library that does not load, an unknown export or option, or no scratch folder.
//
// The library is loaded only in child processes, which are forked. The calling process must
// therefore have no other threads.
[[nodiscard]] std::expected<std::vector<Result>, std::string> check_store(const Request& request);

}  // namespace muster::host::store_check
