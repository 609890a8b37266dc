// How `muster group advise` prints its results.
#pragma once

#include "cli/advice/advice.hpp"

#include <iosfwd>

namespace muster::host {

struct AdviceReport {
  struct Skipped {
    std::string group;
    std::string reason;
  };

  std::int64_t sampled_ms = 0;
  std::vector<Advice> groups;  // the worst first
  std::vector<Skipped> skipped;
  std::vector<std::string> notes;
};

// With `in_detail`, each group also gets its members, assumptions, chart and next commands.
void print_advice_text(const AdviceReport& report, bool in_detail, std::ostream& out);
void print_advice_json(const AdviceReport& report, std::ostream& out);

}  // namespace muster::host
