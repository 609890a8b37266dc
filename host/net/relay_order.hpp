// Keeps a connection's requests for groups until it is known which coordinator takes them, and
// relays those of the upstream in the client's order. Other requests wait meanwhile: they could
// overtake a commit, or begin a login that the late request would break. Not thread-safe.
#pragma once

#include "dispatch/api_table.hpp"
#include "runtime/stored_request.hpp"

#include <muster/protocol/group_apis.hpp>

#include <algorithm>
#include <cstdint>
#include <list>
#include <utility>

namespace muster::host {

class RelayOrder {
 public:
  [[nodiscard]] static bool covers(const ApiEntry& api) {
    return api.protocols != nullptr && protocol::names_groups(api.claim.key);
  }
  [[nodiscard]] bool empty() const { return kept_.empty(); }

  // Whether a request of this API may start. If not, blocks() until no request is kept.
  [[nodiscard]] bool admits(const ApiEntry& api) {
    has_waiting_ = !empty() && !covers(api);
    return !has_waiting_;
  }
  [[nodiscard]] bool blocks() const { return has_waiting_ && !empty(); }

  void keep(std::uint64_t slot, const muster_request& request) {
    kept_.emplace_back(slot, request);
  }

  // Calls relay(slot, request) for each request whose turn has come. That may call this function
  // again, and returns false if its request waits for another answer.
  void answered(std::uint64_t slot, AnswerKind kind, auto relay) {
    const auto found = std::ranges::find(kept_, slot, &Kept::slot);
    if (found == kept_.end()) return;
    found->state = kind == AnswerKind::relay ? State::due : State::finished;
    if (std::exchange(is_relaying_, true)) return;
    while (!empty() && kept_.front().state != State::undecided) {
      Kept& first = kept_.front();
      if (std::exchange(first.state, State::undecided) == State::finished ||
          relay(first.slot, first.stored.request())) {
        kept_.pop_front();
      }
    }
    is_relaying_ = false;
  }

 private:
  enum class State : std::uint8_t { undecided, due, finished };
  struct Kept {
    Kept(std::uint64_t its_slot, const muster_request& request) : slot(its_slot), stored(request) {}

    std::uint64_t slot;
    StoredRequest stored;
    State state = State::undecided;
  };

  std::list<Kept> kept_;
  bool has_waiting_ = false;
  bool is_relaying_ = false;
};

}  // namespace muster::host
