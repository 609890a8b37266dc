#include <client/block.hpp>

#include <algorithm>
#include <bit>
#include <mutex>
#include <vector>

namespace muster::client {
namespace {

// The allocator reuses smaller blocks well enough.
constexpr std::size_t cached_block_bytes_min = std::size_t{16} << 10;
constexpr std::size_t cached_blocks_max = 256;

bool is_cached_size(std::size_t size) {
  return size >= cached_block_bytes_min && size <= cached_block_bytes_max;
}

class BlockCache {
 public:
  using Memory = std::unique_ptr<std::uint8_t[]>;

  // It is never destroyed, because a block may be freed while the process exits.
  static BlockCache& instance() {
    static auto& cache = *new BlockCache;
    return cache;
  }

  // Prefers the most recently used block, which may still be in the processor's cache.
  Memory take(std::size_t capacity) {
    const std::lock_guard lock(mutex_);
    const auto found = std::ranges::find(kept_.rbegin(), kept_.rend(), capacity, &Kept::capacity);
    if (found == kept_.rend()) return nullptr;
    Memory memory = std::move(found->memory);
    kept_.erase(std::next(found).base());
    bytes_ -= capacity;
    return memory;
  }

  void keep(Memory memory, std::size_t capacity) {
    const std::lock_guard lock(mutex_);
    while (kept_.size() == cached_blocks_max || bytes_ + capacity > cached_block_bytes_max) {
      bytes_ -= kept_.front().capacity;
      kept_.erase(kept_.begin());
    }
    kept_.push_back({std::move(memory), capacity});
    bytes_ += capacity;
  }

 private:
  struct Kept {
    Memory memory;
    std::size_t capacity;
  };

  BlockCache() { kept_.reserve(cached_blocks_max); }

  std::mutex mutex_;        // guards the members below
  std::vector<Kept> kept_;  // oldest first
  std::size_t bytes_ = 0;
};

}  // namespace

// Rounding up costs only address space, since pages that are never written are not resident.
Block::Block(std::size_t size) : size_(size) {
  const std::size_t capacity = is_cached_size(size) ? std::bit_ceil(size) : size;
  if (is_cached_size(size)) memory_ = BlockCache::instance().take(capacity);
  if (!memory_) memory_ = std::make_unique_for_overwrite<std::uint8_t[]>(capacity);
}

Block& Block::operator=(Block&& other) noexcept {
  Block previous(std::move(other));
  std::swap(memory_, previous.memory_);
  std::swap(size_, previous.size_);
  return *this;
}

Block::~Block() {
  if (is_cached_size(size_)) BlockCache::instance().keep(std::move(memory_), std::bit_ceil(size_));
}

}  // namespace muster::client
