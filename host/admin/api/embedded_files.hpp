// The files that embed_files.cmake builds into the binary.
#pragma once

#include <span>
#include <string_view>

namespace muster::host {

struct EmbeddedFile {
  std::string_view path;  // relative to host/
  std::string_view type;  // for Content-Type
  std::string_view etag;
  std::string_view bytes;
};

[[nodiscard]] std::span<const EmbeddedFile> embedded_files();

}  // namespace muster::host
