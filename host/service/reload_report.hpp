// What a reload did or would do, and its form as a response.
#pragma once

#include "runtime/answer.hpp"
#include "runtime/kafka_error.hpp"
#include "service/live_check.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace muster::host {

struct ReloadReport {
  Error error = Error::none;
  std::string why{};  // of the error
  std::vector<std::string> changes{};
  std::vector<std::string> need_restart{};
  std::vector<std::string> warnings{};
  std::optional<std::uint64_t> reassigned_groups{};  // nothing if it is unknown
  std::int64_t assignors = 0;                        // as `assignors_hash`
  std::int64_t ticket = 0;                           // of a staged configuration
  bool changes_assignors = false;                    // or options, or [[group]] tables
  bool is_dry_run = false;
  LiveCheck check{};
};

// `host` is the id that the request named.
void respond_to_reload(const ReplyTo& to, const ReloadReport& report, std::string_view host = {});

}  // namespace muster::host
