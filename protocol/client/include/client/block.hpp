// Uninitialized memory for one frame. Fresh memory costs a page fault for every 4 KiB, which is
// more than sending it, so a destroyed block goes to a cache that all threads share.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <utility>

namespace muster::client {

// The most that the cache holds. Each plugin library and the host have a cache of their own.
inline constexpr std::size_t cached_block_bytes_max = std::size_t{64} << 20;

class Block {
 public:
  Block() = default;
  explicit Block(std::size_t size);  // throws std::bad_alloc
  Block(Block&& other) noexcept
      : memory_(std::move(other.memory_)), size_(std::exchange(other.size_, 0)) {}
  Block& operator=(Block&& other) noexcept;
  ~Block();

  [[nodiscard]] std::uint8_t* data() const { return memory_.get(); }
  [[nodiscard]] std::size_t size() const { return size_; }
  [[nodiscard]] bool empty() const { return size_ == 0; }
  [[nodiscard]] std::span<std::uint8_t> bytes() const { return {data(), size_}; }

 private:
  std::unique_ptr<std::uint8_t[]> memory_;
  std::size_t size_ = 0;
};

}  // namespace muster::client
