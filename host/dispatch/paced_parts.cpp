#include "dispatch/paced_parts.hpp"

#include <algorithm>

namespace muster::host {

void PacedParts::start_round() {
  const std::size_t end = executor_ == nullptr ? count_ : std::min(count_, next_ + round_size);
  pending_ = end - next_ + 1;
  for (; next_ < end; ++next_) start_({shared_from_this(), next_}, response_bytes_);
  count_down();
}

void PacedParts::deliver(std::uint64_t slot, Answer answer) {
  response_bytes_ += answer.body.size() + answer.shared.size();
  sink_->deliver(slot, std::move(answer));
  count_down();
}

void PacedParts::count_down() {
  if (--pending_ != 0 || next_ == count_) return;
  executor_->post_slow(SlowLane::small, [self = shared_from_this()] { self->start_round(); });
}

}  // namespace muster::host
