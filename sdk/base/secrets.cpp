#include <base/secrets.hpp>

#include <base/ascii.hpp>
#include <base/stable_hash.hpp>

#include <algorithm>
#include <map>
#include <mutex>
#include <shared_mutex>
#include <utility>

namespace muster::base {
namespace {

// Hiding a shorter part would garble line numbers and the like, and thereby reveal it.
constexpr std::size_t shortest_secret_part = 4;
constexpr std::size_t shortest_cut_secret = 8;
constexpr std::size_t recent_secret_bytes = std::size_t{4} << 20;
constexpr std::string_view digest_marker = "; #digest=";
constexpr std::size_t digest_digits = 16;

void for_each_field(std::string_view text, std::string_view separators, const auto& use) {
  while (!text.empty()) {
    const std::string_view field = text.substr(0, text.find_first_of(separators));
    use(field);
    text.remove_prefix(std::min(field.size() + 1, text.size()));
  }
}

std::string without_marked(std::string_view text, const std::vector<bool>& hidden) {
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (!hidden[i]) {
      out += text[i];
    } else if (i == 0 || !hidden[i - 1]) {
      out += hidden_value;
    }
  }
  return out;
}

struct KnownSecrets {
  struct OfPlugin {
    SecretFilter host_wide, recent, older;
  };
  std::shared_mutex mutex;  // guards by_plugin
  std::map<std::string, OfPlugin, std::less<>> by_plugin;
};

// It is never destroyed, because a plugin's thread may log during the exit.
KnownSecrets& known_secrets() {
  static auto* const known = new KnownSecrets;
  return *known;
}

bool is_sealed(std::string_view text) {
  return text.size() > digest_digits &&
         text.substr(0, text.size() - digest_digits).ends_with(digest_marker);
}

}  // namespace

void SecretFilter::add_part(std::string_view part) {
  constexpr std::size_t node_bytes = 64;
  part = trim(part);
  if (part.size() >= shortest_secret_part && parts_.emplace(part).second) {
    bytes_ += part.size() + node_bytes;
  }
}

// A plugin may quote one item or word, or escape the characters between words. The keys of
// KEY=VALUE stay readable.
void SecretFilter::add(std::string_view secret) {
  add_part(secret);
  for (const std::string_view separators : {",\n", " \t\r\n,;:@&\"'\\"}) {
    for_each_field(secret, separators, [&](std::string_view field) {
      const std::string_view value = field.substr(field.find('=') + 1);
      if (!trim(value, "=").empty()) return add_part(value);
      // Unless a quoted value follows, the sign is the padding of Base64.
      const auto end = static_cast<std::size_t>(field.data() - secret.data()) + field.size();
      if (secret.substr(end, 1).find_first_of("\"'") != 0) add_part(field);
    });
  }
  for (const std::string_view quote : {"\"", "'"}) {
    bool is_inside = false;
    for_each_field(secret, quote, [&](std::string_view field) {
      if (std::exchange(is_inside, !is_inside)) add_part(field);
    });
  }
}

void SecretFilter::mark(std::string_view text, std::vector<bool>& hidden) const {
  for (std::size_t at = 0; at < text.size() && !parts_.empty(); ++at) {
    std::string_view rest = text.substr(at);
    // A limit on the text's length may have cut a secret.
    const auto next = parts_.lower_bound(rest);
    bool found =
        rest.size() >= shortest_cut_secret && next != parts_.end() && next->starts_with(rest);
    // The longest part that starts `rest` also starts the last part that sorts before `rest`.
    while (!found && rest.size() >= shortest_secret_part) {
      auto part = parts_.upper_bound(rest);
      if (part == parts_.begin()) break;
      --part;
      rest = {rest.begin(), std::ranges::mismatch(rest, *part).in1};
      found = rest.size() == part->size();
    }
    if (found) std::fill_n(hidden.begin() + static_cast<std::ptrdiff_t>(at), rest.size(), true);
  }
}

std::string SecretFilter::hide(std::string_view text) const {
  std::vector<bool> hidden(text.size());
  mark(text, hidden);
  return without_marked(text, hidden);
}

void remember_secret(std::string_view plugin, std::string_view secret, bool of_group) {
  if (secret.empty()) return;
  KnownSecrets& known = known_secrets();
  const std::unique_lock lock(known.mutex);
  KnownSecrets::OfPlugin& own = known.by_plugin[std::string(plugin)];
  if (own.recent.bytes() > recent_secret_bytes) own.older = std::exchange(own.recent, {});
  (of_group ? own.recent : own.host_wide).add(secret);
}

std::string hide_secrets(std::string_view plugin, std::string_view text) {
  KnownSecrets& known = known_secrets();
  const std::shared_lock lock(known.mutex);
  const auto own = known.by_plugin.find(plugin.substr(0, plugin.find('/')));
  if (own == known.by_plugin.end()) return std::string(text);
  std::vector<bool> hidden(text.size());
  for (const auto* filter : {&own->second.host_wide, &own->second.recent, &own->second.older}) {
    filter->mark(text, hidden);
  }
  return without_marked(text, hidden);
}

std::string sealed_options(std::string shown, std::string_view plain) {
  if (shown != plain) shown.append(digest_marker).append(hex_number(stable_hash(plain)));
  return shown;
}

bool same_options(std::string_view a, std::string_view b) {
  const auto digest = [](std::string_view text) {
    return is_sealed(text) ? std::string(text.substr(text.size() - digest_digits))
                           : hex_number(stable_hash(text));
  };
  return a == b || ((is_sealed(a) || is_sealed(b)) && digest(a) == digest(b));
}

std::string shown_options(std::string_view stored, std::string_view current) {
  const bool is_current = is_sealed(current) && same_options(stored, current);
  std::string text = "; ";
  text += is_current ? current : stored;
  if (const std::size_t at = text.rfind(digest_marker); at != std::string::npos) {
    text.erase(at, digest_marker.size() + digest_digits);
  }
  // A value may contain the separator, so all that follows it is dropped.
  const auto hide_after = [&](const std::string& name) {
    const std::size_t at = text.find(name);
    if (at == std::string::npos) return;
    if (std::string_view(text).substr(at + name.size()).starts_with(hidden_value)) return;
    text.erase(at + name.size()).append(hidden_value);
  };
  if (stored != current && !is_current) hide_after(std::string(configs_suffix) + "=");
  for_each_field(current, ";", [&](std::string_view field) {
    if (!field.ends_with(hidden_value)) return;
    field.remove_suffix(hidden_value.size());
    hide_after(std::string("; ").append(trim(field)));
  });
  return text.erase(0, 2);
}

void blank_digests(std::span<std::uint8_t> record) {
  const std::string_view text(reinterpret_cast<const char*>(record.data()), record.size());
  for (std::size_t at = 0; (at = text.find(digest_marker, at)) != std::string_view::npos;) {
    at += digest_marker.size();
    std::ranges::fill(record.subspan(at, std::min(digest_digits, text.size() - at)),
                      std::uint8_t{'0'});
  }
}

}  // namespace muster::base
