// Reads tests/vectors/streams/user_data.txt, for the unit test and the fuzzer's seeds.
#pragma once

#include <cstdint>
#include <fstream>
#include <stdexcept>
#include <string>
#include <vector>

#include "support/paths.hpp"

namespace muster::testing {

struct UserDataVector {
  std::string input;
  std::string meaning;

  [[nodiscard]] std::vector<std::uint8_t> bytes() const {
    std::vector<std::uint8_t> out;
    for (std::size_t at = 0; at < input.size(); at += 2) {
      out.push_back(static_cast<std::uint8_t>(std::stoi(input.substr(at, 2), nullptr, 16)));
    }
    return out;
  }
};

// Returns the lines of one kind, and throws if there are none.
inline std::vector<UserDataVector> user_data_vectors(const std::string& kind) {
  std::ifstream file(source_path("tests/vectors/streams/user_data.txt"));
  std::vector<UserDataVector> found;
  for (std::string word; file >> word;) {
    UserDataVector line;
    std::getline(file >> line.input >> std::ws, line.meaning);
    if (word == kind) found.push_back(line);
  }
  if (found.empty()) throw std::runtime_error("user_data.txt has no line of the kind " + kind);
  return found;
}

}  // namespace muster::testing
