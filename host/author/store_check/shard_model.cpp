#include "author/store_check/shard_model.hpp"

#include <algorithm>

namespace muster::host::store_check {

void apply_batch(Contents& contents, std::uint64_t sequence, const Batch& batch) {
  for (const auto& [key, value] : batch) {
    if (value) {
      contents[key] = {sequence, *value};
    } else {
      contents.erase(key);
    }
    ++sequence;
  }
}

std::expected<void, std::string> check_contents(const Contents& expected, const Contents& loaded) {
  for (const auto& [key, wanted] : expected) {
    const auto found = loaded.find(key);
    if (found == loaded.end()) return std::unexpected("load did not return key " + printable(key));
    const Stored& got = found->second;
    if (got.value != wanted.value) {
      const auto at = std::ranges::mismatch(got.value, wanted.value).in1 - got.value.begin();
      return std::unexpected("load returned value " + printable(got.value) + " for key " +
                             printable(key) + " instead of " + printable(wanted.value) +
                             "; they differ at byte " + std::to_string(at));
    }
    if (got.sequence != wanted.sequence) {
      return std::unexpected("load returned sequence " + std::to_string(got.sequence) +
                             " for key " + printable(key) + " instead of " +
                             std::to_string(wanted.sequence));
    }
  }
  for (const auto& [key, got] : loaded) {
    if (expected.contains(key)) continue;
    return std::unexpected("load returned key " + printable(key) + " with value " +
                           printable(got.value) + ", which the shard should not have");
  }
  return {};
}

const Contents& ShardModel::load() {
  epoch_ = store_.epoch(id_);
  contents_ = store_.load(id_, epoch_);
  in_flight_.clear();
  next_sequence_ = 0;
  for (const auto& [key, stored] : contents_) {
    next_sequence_ = std::max(next_sequence_, stored.sequence + 1);
  }
  return contents_;
}

void ShardModel::verify(const std::string& when) {
  settle();
  const Contents expected = std::exchange(contents_, {});
  const auto same = check_contents(expected, load());
  if (!same) fail(when + ", in shard " + std::to_string(id_.index) + ", " + same.error());
}

Commit& ShardModel::begin(Batch batch, std::function<void(muster_code)> on_done) {
  const std::uint64_t sequence = std::exchange(next_sequence_, next_sequence_ + batch.size());
  apply_batch(contents_, sequence, batch);
  Commit& commit = store_.commit(id_, epoch_, sequence, std::move(batch), std::move(on_done));
  in_flight_.push_back(&commit);
  return commit;
}

void ShardModel::settle(std::size_t in_flight) {
  for (; in_flight_.size() > in_flight; in_flight_.pop_front()) {
    const muster_code code = store_.await(*in_flight_.front());
    if (code != MUSTER_OK) fail(in_flight_.front()->name + " failed with " + code_name(code));
  }
}

void ShardModel::write(Batch batch) {
  begin(std::move(batch));
  settle();
}

std::vector<ShardModel> open_shards(StoreDriver& store, const std::string& space,
                                    std::uint32_t count) {
  store.open(space, count);
  std::vector<ShardModel> shards;
  shards.reserve(count);
  for (std::uint32_t index = 0; index < count; ++index) {
    shards.emplace_back(store, ShardId{space, index}).load();
  }
  return shards;
}

}  // namespace muster::host::store_check
