#include "service/read_token.hpp"

#include <base/ascii.hpp>

#include <unistd.h>

#include <array>
#include <cerrno>
#include <system_error>

namespace muster::host {

base::FileResult ensure_read_token(const std::filesystem::path& file) {
  using std::filesystem::perms;
  std::error_code error;
  if (const auto status = std::filesystem::status(file, error); is_regular_file(status)) {
    if ((status.permissions() & (perms::group_all | perms::others_all)) == perms::none) return {};
    std::filesystem::permissions(file, perms::owner_read | perms::owner_write, error);
    if (!error) return {};
    return std::unexpected("cannot set permissions 0600 on " + file.string() + ": " +
                           error.message());
  }
  std::array<std::uint8_t, 32> random{};
  if (::getentropy(random.data(), random.size()) != 0) {
    return std::unexpected("cannot get random bytes: " + std::generic_category().message(errno));
  }
  base::PendingFile pending(file);
  if (auto created = pending.create(base::PendingFile::Place::any_directory); !created)
    return created;
  for (const std::uint8_t byte : random) pending.stream() << base::hex_byte(byte);
  pending.stream() << '\n';
  return pending.publish();
}

}  // namespace muster::host
