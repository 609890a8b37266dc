// The latest offset of each record key, in a fixed amount of memory. One thread at a time.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <memory>

#include <muster/protocol/types.hpp>

namespace muster::embedded {

// Compaction treats keys with equal digests as equal.
using KeyDigest = std::array<std::uint32_t, 4>;
using HashSecret = std::array<std::uint8_t, 16>;

// Computes 128-bit SipHash digests. Without the secret, a producer cannot construct two keys with
// the same digest, nor keys that crowd one part of the map. Throws if OpenSSL fails.
class KeyHasher {
 public:
  explicit KeyHasher(const HashSecret& secret);
  ~KeyHasher();
  KeyHasher(const KeyHasher&) = delete;
  KeyHasher& operator=(const KeyHasher&) = delete;

  void add(protocol::Bytes piece);
  // Returns the digest of the pieces since the last call.
  KeyDigest finish();

 private:
  struct Context;

  HashSecret secret_;
  std::unique_ptr<Context> context_;
};

class KeyMap {
 public:
  // Takes at most `max_bytes`, and less if `expected_keys` need less. Throws std::bad_alloc.
  KeyMap(std::size_t max_bytes, double load_factor, std::int64_t expected_keys);

  // Offsets must ascend. Returns false and changes nothing if there is no room for another key, or
  // if the offset is 2^32 - 1 or more beyond the first one. The first call always succeeds.
  bool put(const KeyDigest& key, std::int64_t offset);
  // Returns -1 for an unknown key.
  [[nodiscard]] std::int64_t latest(const KeyDigest& key) const;

 private:
  struct Slot {
    KeyDigest key;
    std::uint32_t distance;  // from `base_`; 0 in a free slot
  };
  struct Free {
    void operator()(Slot* slots) const { std::free(slots); }
  };

  // The slot that holds the key, or the free one in which it belongs.
  [[nodiscard]] Slot& slot_of(const KeyDigest& key) const;

  std::size_t slot_count_;
  std::size_t capacity_;  // less than `slot_count_`, so that every search ends
  std::size_t size_ = 0;
  std::int64_t base_ = 0;
  std::unique_ptr<Slot[], Free> slots_;
};

}  // namespace muster::embedded
