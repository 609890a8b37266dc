#include "dead_letters/outbox.hpp"

namespace muster::share {

void Outbox::add(std::span<const DeadLetters> letters) {
  letters_.insert(letters_.end(), letters.begin(), letters.end());
}

void Outbox::drop(std::int64_t records) {
  while (records > 0 && !letters_.empty()) {
    DeadLetters& front = letters_.front();
    const std::int64_t count = count_of(front);
    if (count > records) {
      front.first_offset += records;
      return;
    }
    records -= count;
    letters_.pop_front();
  }
}

std::int64_t Outbox::record_count() const {
  std::int64_t records = 0;
  for (const DeadLetters& one : letters_) records += count_of(one);
  return records;
}

std::vector<DeadLetters> Outbox::first(std::int64_t records) const {
  std::vector<DeadLetters> out;
  for (auto one = letters_.begin(); one != letters_.end() && records > 0; ++one) {
    DeadLetters& part = out.emplace_back(*one);
    if (count_of(part) > records) part.last_offset = part.first_offset + records - 1;
    records -= count_of(part);
  }
  return out;
}

}  // namespace muster::share
