// Keeps the values of secret options out of text (docs/decisions/secret-options.md).
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace muster::base {

inline constexpr std::string_view hidden_value = "[hidden]";
// A list whose name ends like this is secret without a declaration.
inline constexpr std::string_view configs_suffix = ".configs";

// Finds secrets in free text, and also their parts, such as the password of a JAAS line.
class SecretFilter {
 public:
  void add(std::string_view secret);
  // Sets the element of `hidden` for each byte of `text` that belongs to a secret.
  void mark(std::string_view text, std::vector<bool>& hidden) const;
  [[nodiscard]] std::string hide(std::string_view text) const;
  [[nodiscard]] std::size_t bytes() const { return bytes_; }

 private:
  void add_part(std::string_view part);

  std::set<std::string, std::less<>> parts_;
  std::size_t bytes_ = 0;
};

// [any] Records that a plugin may get this value. Values of groups are forgotten after some
// megabytes of newer ones, so each use repeats the call.
void remember_secret(std::string_view plugin, std::string_view secret, bool of_group);
// [any] Returns a plugin's error or log line without its secrets. `plugin` may be PLUGIN/EXPORT.
[[nodiscard]] std::string hide_secrets(std::string_view plugin, std::string_view text);

// These handle muster_assignor_info.options. If `shown` hides a value of `plain`, the sealed text
// ends with a digest of `plain`, which may be stored but must not be shown.
[[nodiscard]] std::string sealed_options(std::string shown, std::string_view plain);
// Either text may be sealed.
[[nodiscard]] bool same_options(std::string_view a, std::string_view b);
// `stored` may date from before an option was secret, so what `current` hides is hidden in it too.
[[nodiscard]] std::string shown_options(std::string_view stored, std::string_view current);
// Overwrites the digests of the sealed texts in a record.
void blank_digests(std::span<std::uint8_t> record);

}  // namespace muster::base
