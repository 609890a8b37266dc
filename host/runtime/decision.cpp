#include "runtime/decision.hpp"

namespace muster::host {
namespace {

// One large answer must not stay with its shard for good.
constexpr std::size_t arena_kept_bytes = 64 << 10;

// Nor must the timers of a load, which has one for each member.
template <class Item>
void clear_and_limit(std::vector<Item>& items) {
  items.clear();
  if (items.capacity() > arena_kept_bytes / sizeof(Item)) items.shrink_to_fit();
}

}  // namespace

void Decision::clear() {
  reply = Reply::nothing;
  body = {};
  shared = {};
  clear_and_limit(entries);
  completions.clear();
  parks.clear();
  clear_and_limit(timers);
  offloads.clear();
  calls.clear();
  closes.clear();
  record_bytes = 0;
  records = 0;
  clear_and_limit(arena_);
}

Decision::Piece Decision::keep(Bytes bytes) {
  const Piece piece{arena_.size(), bytes.size()};
  arena_.insert(arena_.end(), bytes.begin(), bytes.end());
  return piece;
}

Decision::Piece Decision::keep(std::string_view text) {
  return keep(Bytes(reinterpret_cast<const std::uint8_t*>(text.data()), text.size()));
}

void Decision::add_entry(std::uint32_t plugin, bool note, muster_bytes key, muster_bytes value) {
  if (!note) {
    record_bytes += key.size + value.size;
    ++records;
  }
  if (max_record_bytes != 0 && record_bytes > max_record_bytes) return;
  const Piece kept_key = keep(from_abi(key));
  const Piece kept_value = keep(from_abi(value));
  entries.push_back({plugin, note, value.data == nullptr, kept_key, kept_value});
}

void Decision::respond(Bytes bytes) {
  body = keep(bytes);
  reply = Reply::body;
}

void Decision::respond(SharedParts parts) {
  shared = std::move(parts);
  reply = Reply::shared;
}

namespace {

DecisionPort& port(void* self) { return *static_cast<DecisionPort*>(self); }

void set_answers(muster_decision& table) {
  table.respond = [](void* self, muster_bytes body) {
    port(self).decision().respond(from_abi(body));
  };
  table.respond_shared = [](void* self, const muster_bytes* parts, std::uint32_t count,
                            muster_release release, void* owner) {
    port(self).decision().respond(SharedParts(parts, count, release, owner));
  };
  table.no_response = [](void* self) { port(self).decision().reply = Decision::Reply::none; };
  table.hand_on = [](void* self) { port(self).decision().reply = Decision::Reply::handed_on; };
  table.close_connection = [](void* self, std::uint64_t connection) {
    port(self).decision().closes.push_back(connection);
  };
  table.park = [](void* self, std::uint64_t token, std::uint32_t deadline_ms) {
    Decision& decision = port(self).decision();
    if (decision.reply == Decision::Reply::nothing) decision.reply = Decision::Reply::parked;
    decision.parks.push_back({port(self).plugin(), token, deadline_ms});
  };
  table.complete = [](void* self, std::uint64_t token, muster_bytes body) {
    Decision& decision = port(self).decision();
    const Decision::Piece kept = decision.keep(from_abi(body));
    decision.completions.push_back({port(self).plugin(), token, kept, false, {}});
  };
  table.complete_shared = [](void* self, std::uint64_t token, const muster_bytes* parts,
                             std::uint32_t count, muster_release release, void* owner) {
    port(self).decision().completions.push_back(
        {port(self).plugin(), token, {}, true, SharedParts(parts, count, release, owner)});
  };
}

void set_effects(muster_decision& table) {
  table.record = [](void* self, muster_bytes key, muster_bytes value) {
    port(self).decision().add_entry(port(self).plugin(), false, key, value);
  };
  table.note = [](void* self, muster_bytes key, muster_bytes value) {
    port(self).decision().add_entry(port(self).plugin(), true, key, value);
  };
  table.timer = [](void* self, muster_str key, std::uint32_t after_ms) {
    Decision& decision = port(self).decision();
    decision.timers.push_back({port(self).plugin(), decision.keep(from_abi(key)), after_ms, false});
  };
  table.cancel = [](void* self, muster_str key) {
    Decision& decision = port(self).decision();
    decision.timers.push_back({port(self).plugin(), decision.keep(from_abi(key)), 0, true});
  };
  table.offload = [](void* self, muster_str key, std::uint64_t epoch, muster_str kind) {
    Decision& decision = port(self).decision();
    const Decision::Piece kept = decision.keep(from_abi(key));
    decision.offloads.push_back({port(self).plugin(), kept, epoch, decision.keep(from_abi(kind))});
  };
  table.call = [](void* self, std::uint64_t token, std::int32_t as_host, std::int16_t api_key,
                  std::int16_t version, muster_bytes body) {
    Decision& decision = port(self).decision();
    decision.calls.push_back({port(self).plugin(), token, as_host != 0, api_key, version,
                              decision.keep(from_abi(body))});
  };
  table.call_broker = [](void* self, std::uint64_t token, std::int32_t node, std::int16_t api_key,
                         std::int16_t version, muster_bytes body) {
    Decision& decision = port(self).decision();
    decision.calls.push_back({port(self).plugin(), token, true, api_key, version,
                              decision.keep(from_abi(body)), true, node});
  };
  table.call_client_id = [](void* self, muster_str client_id) {
    Decision& decision = port(self).decision();
    if (!decision.calls.empty())
      decision.calls.back().client_id = decision.keep(from_abi(client_id));
  };
}

}  // namespace

DecisionPort::DecisionPort(Decision& decision, std::uint32_t plugin)
    : decision_(decision), plugin_(plugin) {
  table_.struct_size = sizeof table_;
  table_.self = this;
  set_answers(table_);
  set_effects(table_);
}

}  // namespace muster::host
