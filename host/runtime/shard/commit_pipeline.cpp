#include "runtime/shard/commit_pipeline.hpp"

#include <base/secrets.hpp>

#include <cassert>

#include "runtime/import_mark.hpp"

namespace muster::host {
namespace {

// A batch as its owners show it through their `mirror` callback. Without that, a record goes to the
// shard's own partition as it is.
std::vector<MirrorRecord> mirror_records(const Life& life, std::span<const muster_record> batch) {
  std::vector<MirrorRecord> shown;
  const auto add = [](void* self, muster_str topic, muster_str partition_key, muster_bytes key,
                      muster_bytes value) {
    MirrorRecord& made = static_cast<std::vector<MirrorRecord>*>(self)->emplace_back();
    made.topic = from_abi(topic);
    made.partition_key = from_abi(partition_key);
    made.key.assign(key.data, key.data + key.size);
    if (value.data != nullptr) made.value.emplace(value.data, value.data + value.size);
    if (made.value) base::blank_digests(*made.value);
  };
  const muster_mirror_sink sink{sizeof sink, &shown, add};
  for (const muster_record& record : batch) {
    if (History::claims(from_abi(record.key)) || is_mark(record.key, import_mark_key)) continue;
    const Protocol& protocol =
        life.space.protocols->at(static_cast<std::size_t>(life.owner_of(record.key)));
    if (!offers(protocol.table, &muster_group_protocol_v1::mirror)) {
      add(&shown, to_abi(life.space.internal_topic), {}, record.key, record.value);
      shown.back().partition = life.shard;
      continue;
    }
    const muster_code code = guarded(site(protocol.name, "mirror"), nullptr, [&] {
      return protocol.table->mirror(protocol.self, record.key, record.value, &sink);
    });
    if (code == MUSTER_OK) continue;
    life.space.observer->misbehaved(protocol.name, "mirror", "the callback failed");
  }
  return shown;
}

}  // namespace

// The store's result for one batch. `done` may come before commit returns, on this thread or
// another, or much later, and before an earlier batch's result has had its turn.
struct CommitPipeline::Commit {
  CommitPipeline& pipeline;
  std::uint64_t life;
  std::uint64_t batch;
  std::int64_t started_us;
  muster_code code = MUSTER_OK;
  std::atomic<bool> is_left{false};  // by `commit` or `commit_done`; the other one then owns it
};

muster_code CommitPipeline::commit(Life& life) {
  assert(life_ == 0 || life_ == life.number);
  life_ = life.number;
  const SpaceContext& space = shard_.space;
  records_.clear();
  for (const Decision::Entry& entry : life.decision.entries) {
    if (!entry.note) records_.push_back(life.decision.record(entry));
  }
  const std::uint64_t first = life.next_sequence;
  life.next_sequence += records_.size();
  uncommitted_bytes_ += life.decision.record_bytes;
  const std::int64_t now_us = space.clock->monotonic_us();
  uncommitted_.push_back({now_us / 1000, life.decision.record_bytes});
  if (space.mirror != nullptr) uncommitted_.back().mirrored = mirror_records(life, records_);

  auto* const shared = new Commit{*this, life_, ++queued_batch_, now_us};
  {
    const PluginCall running(site(space.store_name, "commit"));
    space.store->commit(space.store_self, to_abi(space.name), life.shard, life.epoch, first,
                        records_.data(), static_cast<std::uint32_t>(records_.size()), &commit_done,
                        shared);
  }
  if (shared->is_left.exchange(true)) {
    const std::unique_ptr<Commit> done(shared);
    committed(*done);
    if (uncommitted_.empty()) return done->code;  // Otherwise the batch waits for the mirror.
  }
  shard_.queue.set_stalled(uncommitted_bytes_ > space.limits.uncommitted_bytes ||
                           space.clock->monotonic_ms() - uncommitted_.front().started_ms >
                               space.limits.uncommitted_ms);
  return MUSTER_OK;
}

void CommitPipeline::commit_done(void* owner, muster_code code) {
  auto* const commit = static_cast<Commit*>(owner);
  commit->code = code;
  if (!commit->is_left.exchange(true)) return;
  SerialQueue& queue = commit->pipeline.shard_.queue;
  queue.push(ShardCore::Lane::urgent,
             [done = std::unique_ptr<Commit>(commit)] { done->pipeline.committed(*done); });
}

CommitPipeline::Uncommitted& CommitPipeline::uncommitted(std::uint64_t batch) {
  assert(batch > durable_batch_ && batch - durable_batch_ <= uncommitted_.size());
  return uncommitted_[batch - durable_batch_ - 1];
}

void CommitPipeline::committed(const Commit& commit) {
  const SpaceContext& space = shard_.space;
  const std::int64_t now_us = space.clock->monotonic_us();
  space.observer->batch_committed(commit.code, now_us - commit.started_us);
  space.pace->note_delay(now_us / 1000, (now_us - commit.started_us) / 1000);
  if (commit.life != life_) return;
  if (commit.code != MUSTER_OK) return shard_.fail(commit.code, "the store could not commit");
  uncommitted(commit.batch).is_done = true;
  if (space.mirror != nullptr) mirror_stored();
  release_durable();
}

// Responses wait for the mirror as they wait for the store. An acknowledged commit is therefore in
// the topic even if the process ends next, and clients cannot outrun the mirror.
void CommitPipeline::mirror_stored() {
  while (mirrored_batch_ < queued_batch_ && uncommitted(mirrored_batch_ + 1).is_done) {
    Uncommitted& batch = uncommitted(++mirrored_batch_);
    if (batch.mirrored.empty()) continue;
    batch.awaits_mirror = true;
    const auto done = [this, life = life_, number = mirrored_batch_](bool written) {
      shard_.queue.push(ShardCore::Lane::urgent, [this, life, number, written] {
        if (life != life_) return;
        uncommitted(number).awaits_mirror = false;
        // The store has the batch, so the shard stays loaded. To clients this is a lost response.
        if (!written) {
          refuse_held(number, Error::coordinator_not_available,
                      "cannot write to the internal topic (internal.topics.mirror)");
        }
        release_durable();
      });
    };
    shard_.space.mirror->append(shard_.index, std::move(batch.mirrored), done);
  }
}

void CommitPipeline::release_durable() {
  for (; !uncommitted_.empty(); uncommitted_.pop_front()) {
    const Uncommitted& batch = uncommitted_.front();
    if (!batch.is_done || batch.awaits_mirror) break;
    ++durable_batch_;
    uncommitted_bytes_ -= batch.bytes;
  }
  if (uncommitted_bytes_ <= shard_.space.limits.uncommitted_bytes / 2) {
    shard_.queue.set_stalled(false);
  }
  while (!held_.empty() && held_.front().first <= durable_batch_) {
    Output output = std::move(held_.front().second);
    held_.pop_front();
    release(std::move(output));
  }
}

void CommitPipeline::release(Output output) {
  if (auto* const response = std::get_if<Response>(&output)) {
    return response->request.pending.to.deliver(response->answer.release());
  }
  if (auto* const call = std::get_if<OutgoingCalls::Call>(&output)) {
    return calls_.send(std::move(*call));
  }
  shard_.space.caller->close_connection(std::get<Close>(output).connection);
}

void CommitPipeline::send(Output output) {
  if (durable()) return release(std::move(output));
  held_.emplace_back(queued_batch_, std::move(output));
}

void CommitPipeline::respond(ShardRequest request, Answer answer) {
  if (durable()) return request.pending.to.deliver(std::move(answer));
  request.pending.keep();
  send(Response{std::move(request), OwnedAnswer(std::move(answer))});
}

void CommitPipeline::refuse_held(std::uint64_t from_batch, Error error, std::string_view why) {
  for (auto& [batch, output] : std::exchange(held_, {})) {
    const auto* const response = std::get_if<Response>(&output);
    if (response != nullptr && batch >= from_batch) {
      shard_.refuse(response->request, error, why);
    } else {
      held_.emplace_back(batch, std::move(output));
    }
  }
}

void CommitPipeline::abort(Error error, std::string_view why) {
  refuse_held(0, error, why);
  held_.clear();
  uncommitted_.clear();
  life_ = queued_batch_ = durable_batch_ = mirrored_batch_ = uncommitted_bytes_ = 0;
  shard_.queue.set_stalled(false);
}

}  // namespace muster::host
