// Regular expressions in the dialect of RE2/J 1.8, which Kafka uses, for matching ASCII names.
// docs/decisions/regular-expressions.md explains the design. Any thread.
#pragma once

#include <cstddef>
#include <expected>
#include <memory>
#include <string>
#include <string_view>

namespace re2 {
class RE2;
}

namespace muster::patterns {

inline constexpr std::size_t max_pattern_bytes = 32'767;  // The longest string in a record key.
inline constexpr std::size_t max_pattern_depth = 1'000;
// Characters, class ranges, groups and operators, with counted repetitions written out.
inline constexpr std::size_t max_pattern_elements = 100'000;

// Returns an equivalent pattern for RE2's Latin-1 mode. The error is RE2/J's description of the
// syntax error, or names the exceeded limit. It compiles nothing, so a request handler may call it.
[[nodiscard]] std::expected<std::string, std::string> translate(std::string_view pattern);

class Pattern {
 public:
  // Compiling can be slow, so use a worker thread. A pattern that `translate` rejects is read in
  // RE2's own dialect, because Muster 0.1.0 accepted and stored such patterns.
  explicit Pattern(std::string_view pattern);
  ~Pattern();

  [[nodiscard]] bool compiled() const;
  // Whether the whole name matches. False if the pattern did not compile.
  [[nodiscard]] bool matches(std::string_view name) const;

 private:
  std::unique_ptr<re2::RE2> regex_;
};

}  // namespace muster::patterns
