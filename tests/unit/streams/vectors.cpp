// Reads what Kafka's classes did. Tests only.
#include "vectors.hpp"

#include <zlib.h>

#include <stdexcept>

#include "support/paths.hpp"

namespace muster::streams {
namespace {

std::string read_all(const std::string& file) {
  const gzFile in = gzopen(file.c_str(), "rb");
  if (in == nullptr) throw std::runtime_error("cannot open " + file);
  std::string text;
  std::string block(1 << 16, '\0');
  int got = 0;
  while ((got = gzread(in, block.data(), static_cast<unsigned>(block.size()))) > 0) {
    text.append(block, 0, static_cast<std::size_t>(got));
  }
  if (gzclose_r(in) != Z_OK || got < 0) throw std::runtime_error("cannot read " + file);
  return text;
}

}  // namespace

std::vector<std::string> vector_lines(const std::string& file) {
  std::string text = read_all(muster::testing::source_path("tests/vectors/streams/") + file);
  if (text.ends_with('\n')) text.pop_back();
  return split(text, '\n');
}

std::vector<std::string> split(std::string_view text, char separator) {
  std::vector<std::string> out;
  while (!text.empty()) {
    const std::size_t end = text.find(separator);
    out.emplace_back(text.substr(0, end));
    text = end == std::string_view::npos ? std::string_view{} : text.substr(end + 1);
  }
  return out;
}

std::string_view take_word(std::string_view& text) {
  const std::size_t end = text.find(' ');
  const std::string_view word = text.substr(0, end);
  text = end == std::string_view::npos ? std::string_view{} : text.substr(end + 1);
  return word;
}

}  // namespace muster::streams
