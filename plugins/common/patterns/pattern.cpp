// Matches translated patterns with RE2.
#include <patterns/pattern.hpp>

#include <re2/re2.h>

namespace muster::patterns {

Pattern::Pattern(std::string_view pattern) {
  RE2::Options options;
  options.set_log_errors(false);
  // Leaves room for RE2's DFA beside the largest program. Without it, matching is far slower.
  options.set_max_mem(32 << 20);
  const auto translated = translate(pattern);
  if (translated) options.set_encoding(RE2::Options::EncodingLatin1);
  regex_ = std::make_unique<RE2>(translated ? *translated : std::string(pattern), options);
}

Pattern::~Pattern() = default;

bool Pattern::compiled() const { return regex_->ok(); }

bool Pattern::matches(std::string_view name) const {
  return RE2::FullMatch(re2::StringPiece(name.data(), name.size()), *regex_);
}

}  // namespace muster::patterns
