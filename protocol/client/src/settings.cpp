#include <client/settings.hpp>

#include <base/ascii.hpp>
#include <client/secret.hpp>
#include <client/socket.hpp>

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <system_error>

namespace muster::client {

std::string_view name(SecurityProtocol protocol) {
  switch (protocol) {
    case SecurityProtocol::plaintext: return "PLAINTEXT";
    case SecurityProtocol::ssl: return "SSL";
    case SecurityProtocol::sasl_plaintext: return "SASL_PLAINTEXT";
    case SecurityProtocol::sasl_ssl: return "SASL_SSL";
  }
  return {};
}

std::optional<SecurityProtocol> parse_security_protocol(std::string_view text) {
  using enum SecurityProtocol;
  for (const SecurityProtocol each : {plaintext, ssl, sasl_plaintext, sasl_ssl}) {
    if (base::same_ignoring_case(text, name(each))) return each;
  }
  return std::nullopt;
}

Result<std::string> read_small_file(const std::string& path, std::string_view what) {
  constexpr std::size_t bytes_max = std::size_t{4} << 20;
  const auto refuse = [&](const std::string& why) {
    return fail(Cause::settings,
                "cannot read " + std::string(what) + " '" + quotable(what, path) + "': " + why);
  };
  const Descriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (file.get() < 0) return refuse(std::generic_category().message(errno));
  std::string bytes;
  std::array<char, 4096> block{};
  for (;;) {
    const ssize_t count = ::read(file.get(), block.data(), block.size());
    if (count == 0) return bytes;
    if (count < 0 && errno != EINTR) return refuse(std::generic_category().message(errno));
    if (count > 0) bytes.append(block.data(), static_cast<std::size_t>(count));
    if (bytes.size() > bytes_max) return refuse("it is larger than 4 MiB");
  }
}

Result<std::string> read_secret(const std::string& path) {
  auto secret = read_small_file(path, "secret file");
  if (!secret) return secret;
  while (secret->ends_with('\n') || secret->ends_with('\r')) secret->pop_back();
  // Windows editors may write a byte order mark.
  if (secret->starts_with("\xEF\xBB\xBF")) secret->erase(0, 3);
  const std::string file = "secret file '" + path + "' ";
  if (secret->empty()) return fail(Cause::settings, file + "is empty");
  if (secret->contains('\0')) {
    return fail(Cause::settings, file + "contains a NUL byte; save it as UTF-8 text");
  }
  if (secret->contains('\n') || secret->contains('\r')) {
    return fail(Cause::settings, file + "has more than one line; only line 1 may have text");
  }
  return secret;
}

}  // namespace muster::client
