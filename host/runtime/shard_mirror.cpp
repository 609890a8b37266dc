// A batch as its owners want it shown: through their `mirror` slot, or as it is in the shard's own
// partition.
#include "runtime/guarded.hpp"
#include "runtime/shard.hpp"

namespace muster::host {
namespace {

struct Collector {
  std::vector<MirrorRecord>& out;

  static void record(void* self, muster_str topic, muster_str partition_key, muster_bytes key,
                     muster_bytes value) {
    MirrorRecord& made = static_cast<Collector*>(self)->out.emplace_back();
    made.topic = from_abi(topic);
    made.partition_key = from_abi(partition_key);
    made.key.assign(key.data, key.data + key.size);
    if (value.data != nullptr) made.value.emplace(value.data, value.data + value.size);
  }
};

}  // namespace

std::vector<MirrorRecord> Shard::mirrored() const {
  std::vector<MirrorRecord> shown;
  Collector collector{shown};
  const muster_mirror_sink sink{sizeof sink, &collector, &Collector::record};
  for (const muster_record& record : batch_) {
    const int owner = life_->owner_of(record.key);
    const Protocol& protocol = space_.protocols->at(static_cast<std::size_t>(owner));
    if (offers(protocol.table, &muster_group_protocol_v1::mirror)) {
      const muster_code code = guarded(site(protocol.name, "mirror"), nullptr, [&] {
        return protocol.table->mirror(protocol.self, record.key, record.value, &sink);
      });
      if (code != MUSTER_OK)
        space_.observer->misbehaved(protocol.name, "mirror", "the callback failed");
      continue;
    }
    MirrorRecord& made = shown.emplace_back();
    made.topic = space_.internal_topic;
    made.partition = index_;
    made.key.assign(record.key.data, record.key.data + record.key.size);
    if (record.value.data != nullptr) {
      made.value.emplace(record.value.data, record.value.data + record.value.size);
    }
  }
  return shown;
}

// Responses wait for the mirror as they wait for the store. An acknowledged commit is therefore in
// the topic even if the process ends next, and clients cannot outrun the mirror.
void Shard::mirror_stored() {
  while (mirrored_batch_ < queued_batch_) {
    Uncommitted& batch = uncommitted_[mirrored_batch_ - durable_batch_];
    if (!batch.is_done) return;
    ++mirrored_batch_;
    if (batch.mirrored.empty()) continue;
    batch.awaits_mirror = true;
    const auto done = [this, life = life_->number, number = mirrored_batch_](bool written) {
      enqueue(Lane::urgent, [this, life, number, written] {
        if (life_ && life_->number == life) mirror_done(number, written);
      });
    };
    space_.mirror->append(index_, std::move(batch.mirrored), done);
  }
}

void Shard::mirror_done(std::uint64_t batch, bool written) {
  uncommitted_[batch - durable_batch_ - 1].awaits_mirror = false;
  if (!written) {
    // The store has the batch, so the shard stays loaded. To clients this is a lost response.
    for (Held& held : std::exchange(held_, {})) {
      if (held.batch < batch || held.call || held.close_connection != 0) {
        held_.push_back(std::move(held));
      } else {
        refuse(held.answered.request, *held.answered.api, Error::coordinator_not_available,
               "cannot write to the internal topic (internal.topics.mirror)");
      }
    }
  }
  release_durable();
}

}  // namespace muster::host
