// Joins the parts of a message. [pure]
#pragma once

#include <string>
#include <string_view>

namespace muster::base {

// Puts a semicolon between the two, unless one is empty.
inline void add_clause(std::string& text, std::string_view clause) {
  text.append(text.empty() || clause.empty() ? "" : "; ").append(clause);
}

}  // namespace muster::base
