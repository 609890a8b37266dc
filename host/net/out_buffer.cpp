#include "net/out_buffer.hpp"

namespace muster::host {
namespace {

// A burst may grow the buffer; an idle connection must not keep that.
constexpr std::size_t kept_capacity = 4U << 10;

}  // namespace

std::size_t bytes_in_memory(const SharedParts& parts) {
  std::size_t total = 0;
  for (const muster_bytes& part : parts.parts()) {
    if (part.data != nullptr) total += part.size;
  }
  return total;
}

void OutBuffer::append(SharedParts parts) {
  shared_memory_bytes_ += bytes_in_memory(parts);
  shared_bytes_ += parts.size();
  shared_.push_back({bytes_.size(), std::move(parts)});
}

void OutBuffer::clear() {
  if (bytes_.capacity() > kept_capacity) {
    bytes_ = Buffer();  // {} would keep the capacity
  } else {
    bytes_.clear();
  }
  shared_.clear();
  shared_bytes_ = 0;
  shared_memory_bytes_ = 0;
}

}  // namespace muster::host
