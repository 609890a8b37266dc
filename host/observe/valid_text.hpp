// Turns arbitrary bytes into UTF-8 text for logs, terminals and metrics.
#pragma once

#include <ostream>
#include <streambuf>
#include <string>
#include <string_view>

namespace muster::host {

// Writes the bytes of control characters and of invalid UTF-8 as "\x1b".
[[nodiscard]] std::string printable(std::string_view text);

// As `printable`, but keeps line feeds and tabs, and valid JSON keeps its meaning.
[[nodiscard]] std::string printable_lines(std::string_view text);

// Writes each byte of invalid UTF-8, of a control character other than line feed and tab, and of
// U+FFFD itself as U+FFFD and two hex digits. Different inputs give different results.
[[nodiscard]] std::string distinct_text(std::string_view text);

// Passes each line through `printable_lines` to another stream. Not thread-safe.
class PrintableStream : private std::streambuf {
 public:
  explicit PrintableStream(std::ostream& target) : target_(target) {}
  ~PrintableStream() override { stream_.flush(); }

  std::ostream& stream() { return stream_; }

 private:
  int overflow(int byte) override;
  int sync() override;
  void write_line();

  std::ostream& target_;
  std::string line_;
  std::ostream stream_{this};
};

}  // namespace muster::host
