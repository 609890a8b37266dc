// Keeps secrets out of messages, and spots the slips that people make in files with secrets. Pure,
// except that a path is looked up.
#pragma once

#include <string>
#include <string_view>

namespace muster::client {

// Whether a setting's name or its value suggests a secret. The value of a setting for a secret's
// file counts unless it looks like a path, because people put the secret itself there.
[[nodiscard]] bool may_be_secret(std::string_view name, std::string_view value);

// Returns `value`, or "[hidden]" if it may be a secret. `name` may be empty.
[[nodiscard]] std::string quotable(std::string_view name, std::string_view value);

// Returns what a name or secret that was read from a file has that its author probably did not mean
// as a part of it, such as "quotes around it". Empty if there is nothing.
[[nodiscard]] std::string_view stray_text(std::string_view text);

}  // namespace muster::client
