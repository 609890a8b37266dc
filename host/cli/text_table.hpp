// Aligned columns for a terminal. Owner: host/cli. Pure.
#pragma once

#include "observe/valid_text.hpp"

#include <nlohmann/json_fwd.hpp>

#include <iosfwd>
#include <string>
#include <string_view>
#include <vector>

namespace muster::host {

enum class Align { left, right };

struct Column {
  std::string title;
  Align align = Align::left;
};

[[nodiscard]] inline std::string or_dash(const std::string& text) {
  return text.empty() ? "-" : text;
}

// What --json prints in place of tables.
void print_json(const nlohmann::ordered_json& json, std::ostream& out);

class TextTable {
 public:
  // A wider cell is printed in full and shifts the rest of its row, but pads no other row.
  static constexpr std::size_t widest_column = 120;

  explicit TextTable(std::vector<Column> columns) : columns_(std::move(columns)) {}

  void add(std::vector<std::string> cells);
  // Titles and rows, two spaces between columns, none at the end of a line.
  void print(std::ostream& out) const;

 private:
  std::vector<Column> columns_;
  std::vector<std::vector<std::string>> rows_;
};

}  // namespace muster::host
