// See key_map.hpp.
#include "compaction/key_map.hpp"

#include <openssl/evp.h>

#include <algorithm>
#include <limits>
#include <new>
#include <stdexcept>

namespace muster::embedded {
namespace {

void require_siphash(bool succeeded) {
  if (!succeeded) throw std::runtime_error("OpenSSL cannot compute SipHash");
}

}  // namespace

struct KeyHasher::Context {
  std::unique_ptr<EVP_MAC, decltype(&EVP_MAC_free)> algorithm{
      EVP_MAC_fetch(nullptr, "SIPHASH", nullptr), &EVP_MAC_free};
  std::unique_ptr<EVP_MAC_CTX, decltype(&EVP_MAC_CTX_free)> mac{
      algorithm ? EVP_MAC_CTX_new(algorithm.get()) : nullptr, &EVP_MAC_CTX_free};
};

KeyHasher::KeyHasher(const HashSecret& secret)
    : secret_(secret), context_(std::make_unique<Context>()) {
  require_siphash(context_->mac &&
                  EVP_MAC_init(context_->mac.get(), secret_.data(), secret_.size(), nullptr) == 1);
}

KeyHasher::~KeyHasher() = default;

void KeyHasher::add(protocol::Bytes piece) {
  require_siphash(EVP_MAC_update(context_->mac.get(), piece.data(), piece.size()) == 1);
}

KeyDigest KeyHasher::finish() {
  KeyDigest digest{};
  std::size_t size = 0;
  EVP_MAC_CTX* const mac = context_->mac.get();
  require_siphash(EVP_MAC_final(mac, reinterpret_cast<unsigned char*>(digest.data()), &size,
                                sizeof digest) == 1 &&
                  size == sizeof digest &&
                  EVP_MAC_init(mac, secret_.data(), secret_.size(), nullptr) == 1);
  return digest;
}

KeyMap::KeyMap(std::size_t max_bytes, double load_factor, std::int64_t expected_keys) {
  constexpr std::size_t fewest_slots = 2;
  const std::size_t most_slots = std::max(max_bytes / sizeof(Slot), fewest_slots);
  // Searches are faster in a map that is at most half full.
  const double wanted = static_cast<double>(expected_keys + 1) / std::min(load_factor, 0.5);
  slot_count_ = std::max(
      static_cast<std::size_t>(std::min(wanted, static_cast<double>(most_slots))), fewest_slots);
  capacity_ = std::clamp<std::size_t>(
      static_cast<std::size_t>(static_cast<double>(slot_count_) * load_factor), 1, slot_count_ - 1);
  // With calloc, pages that no key touches take no memory.
  slots_.reset(static_cast<Slot*>(std::calloc(slot_count_, sizeof(Slot))));
  if (!slots_) throw std::bad_alloc();
}

KeyMap::Slot& KeyMap::slot_of(const KeyDigest& key) const {
  std::size_t at = (std::uint64_t{key[0]} << 32 | key[1]) % slot_count_;
  while (slots_[at].distance != 0 && slots_[at].key != key) {
    if (++at == slot_count_) at = 0;
  }
  return slots_[at];
}

bool KeyMap::put(const KeyDigest& key, std::int64_t offset) {
  if (size_ == 0) base_ = offset - 1;
  if (offset - base_ > std::numeric_limits<std::uint32_t>::max()) return false;
  Slot& slot = slot_of(key);
  if (slot.distance == 0) {
    if (size_ == capacity_) return false;
    ++size_;
  }
  slot = {key, static_cast<std::uint32_t>(offset - base_)};
  return true;
}

std::int64_t KeyMap::latest(const KeyDigest& key) const {
  const Slot& slot = slot_of(key);
  return slot.distance == 0 ? -1 : base_ + slot.distance;
}

}  // namespace muster::embedded
