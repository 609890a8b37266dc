#include <base/text_file.hpp>

#include <base/descriptor.hpp>

#include <fcntl.h>
#include <unistd.h>
#include <utf8.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <system_error>

namespace muster::base {
namespace {

FileContents read_to_end(int descriptor, std::size_t max_mib) {
  std::string bytes;
  std::array<char, 16384> block{};
  while (bytes.size() <= max_mib << 20U) {
    const ssize_t count = ::read(descriptor, block.data(), block.size());
    if (count == 0) return bytes;
    if (count < 0 && errno != EINTR) return std::unexpected(std::generic_category().message(errno));
    if (count > 0) bytes.append(block.data(), static_cast<std::size_t>(count));
  }
  return std::unexpected("the file exceeds the limit of " + std::to_string(max_mib) + " MiB");
}

FileContents as_utf8_text(FileContents contents) {
  if (!contents) return contents;
  std::string& text = *contents;
  const auto bad = std::find(text.begin(), utf8::find_invalid(text.begin(), text.end()), '\0');
  if (bad != text.end()) {
    return std::unexpected("line " + std::to_string(1 + std::count(text.begin(), bad, '\n')) +
                           " is not UTF-8 text; save the file as UTF-8");
  }
  if (utf8::starts_with_bom(text.begin(), text.end())) text.erase(0, sizeof utf8::bom);
  return contents;
}

}  // namespace

FileContents read_text_file(const std::filesystem::path& file, std::size_t max_mib) {
  return as_utf8_text(read_binary_file(file, max_mib));
}

FileContents read_text(int descriptor, std::size_t max_mib) {
  return as_utf8_text(read_to_end(descriptor, max_mib));
}

FileContents read_binary_file(const std::filesystem::path& file, std::size_t max_mib) {
  const Descriptor opened(::open(file.c_str(), O_RDONLY | O_CLOEXEC));
  if (opened.get() < 0) return std::unexpected(std::generic_category().message(errno));
  return read_to_end(opened.get(), max_mib);
}

}  // namespace muster::base
