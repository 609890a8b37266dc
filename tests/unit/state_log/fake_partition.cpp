#include "fake_partition.hpp"

#include <stdexcept>

#include <muster/protocol/record_batch.hpp>

namespace muster::kafka_store::fake {

std::int64_t Kafka::append(protocol::Buffer batch) {
  const std::int64_t offset = end;
  protocol::stamp(batch, offset, 0);
  end = protocol::RecordBatchView::first(batch).value().next_offset();
  batches.emplace(end - 1, std::move(batch));
  return offset;
}

std::expected<protocol::Buffer, PartitionError> Kafka::fetch(std::int64_t offset) const {
  if (offset < start || offset > end) {
    return std::unexpected(PartitionError{PartitionError::Kind::out_of_range, "out of range"});
  }
  protocol::Buffer out;
  for (auto at = batches.lower_bound(offset); at != batches.end() && out.size() < fetch_bytes;
       ++at) {
    const bool first = out.empty();
    out.insert(out.end(), at->second.begin(), at->second.end());
    if (!first && out.size() > fetch_bytes) out.resize(fetch_bytes);
  }
  return out;
}

void Kafka::delete_records(std::int64_t below) {
  if (below > end) return;
  start = std::max(start, below);
  batches.erase(batches.begin(), batches.lower_bound(start));
}

void Kafka::truncate(std::int64_t new_end) {
  batches.erase(batches.lower_bound(new_end), batches.end());
  end = new_end;
  start = std::min(start, end);
}

void Kafka::replace_topic() {
  truncate(0);
  ++origin.topic.bytes[0];
  origin.is_replacement = true;
}

void Kafka::after(Milliseconds delay, std::move_only_function<void()> task) {
  tasks.emplace(now + delay, std::move(task));
}

void Kafka::run_for(Milliseconds duration) {
  const auto until = now + duration;
  while (!tasks.empty() && tasks.begin()->first <= until) {
    auto task = tasks.extract(tasks.begin());
    now = task.key();
    task.mapped()();
  }
  now = until;
}

template <class Value, class Serve>
void Connection::call(Call call, const Serve& serve, Done<Value> done) {
  using Result = std::expected<Value, PartitionError>;
  const Fate chosen = fate(call);
  const auto result =
      std::make_shared<Result>(std::unexpected(PartitionError{.message = "request timed out"}));
  if (chosen.arrival) kafka_.after(*chosen.arrival, [result, serve] { *result = serve(); });
  kafka_.after(chosen.response, [result, error = chosen.error, done = std::move(done)]() mutable {
    if (error) return done(std::unexpected(*error));
    done(std::move(*result));
  });
}

void Connection::append(std::shared_ptr<const protocol::Buffer> batch, Done<std::int64_t> done) {
  call(Call::append, [&kafka = kafka_, batch] { return kafka.append(*batch); }, std::move(done));
}

void Connection::fetch(std::int64_t offset, Done<protocol::Bytes> done) {
  call<protocol::Buffer>(
      Call::fetch, [&kafka = kafka_, offset] { return kafka.fetch(offset); },
      [done = std::move(done)](const auto& fetched) mutable {
        if (!fetched) return done(std::unexpected(fetched.error()));
        done(protocol::Bytes(*fetched));
      });
}

void Connection::list_offset(Edge edge, Done<std::int64_t> done) {
  call(
      Call::list_offset,
      [&kafka = kafka_, edge] { return edge == Edge::start ? kafka.start : kafka.end; },
      std::move(done));
}

void Connection::delete_records(std::int64_t offset, Done<void> done) {
  call(
      Call::delete_records,
      [&kafka = kafka_, offset] {
        kafka.delete_records(offset);
        return std::expected<void, PartitionError>{};
      },
      std::move(done));
}

EncodedCommit encode(std::uint64_t sequence, const Changes& changes) {
  std::vector<muster_record> records;
  records.reserve(changes.size());
  for (const auto& [key, value] : changes) {
    records.push_back({sdk::to_bytes(sdk::as_bytes(key)),
                       value ? sdk::to_bytes(sdk::as_bytes(*value)) : muster_bytes{}});
  }
  return EncodedCommit::of(sequence, {records.data(), records.size()});
}

void apply_changes(State& state, std::uint64_t sequence, const Changes& changes) {
  for (const auto& [key, value] : changes) {
    if (value) {
      state[key] = {sequence, *value};
    } else {
      state.erase(key);
    }
    ++sequence;
  }
}

State to_state(const StateSnapshot& snapshot) {
  State state;
  std::uint64_t last = 0;
  snapshot.for_each([&](std::uint64_t sequence, sdk::Bytes key, sdk::Bytes value) {
    const bool fresh =
        state.try_emplace(std::string(sdk::as_text(key)), sequence, sdk::as_text(value)).second;
    if (!fresh || sequence < std::exchange(last, sequence)) {
      throw std::logic_error("a snapshot repeats a key or is out of order");
    }
  });
  return state;
}

std::expected<State, Loss> read_now(Kafka& kafka) {
  std::optional<std::expected<StateSnapshot, Loss>> result;
  read_state(std::make_shared<Connection>(kafka), {},
             [&](auto read) { result.emplace(std::move(read)); });
  while (!result) kafka.run_for(Milliseconds{1});
  if (!*result) return std::unexpected(result->error());
  return to_state(**result);
}

protocol::Buffer batch_with_value(protocol::Bytes value) {
  protocol::BatchBuilder builder({});
  builder.add({.value = value});
  protocol::Buffer batch;
  builder.finish(batch);
  return batch;
}

protocol::Buffer foreign_batch(std::size_t shape) {
  protocol::Buffer claim{0x89, 'M', 'S', 'T', 0, 1, 0};
  if (shape == 0) return batch_with_value(protocol::as_bytes("hello"));
  if (shape == 1) claim.back() = 1;  // a write without its header
  if (shape == 2) claim.back() = 7;  // an unknown kind
  protocol::BatchBuilder builder({.producer_id = shape == 3 ? 5 : -1, .control = shape == 4});
  protocol::NewRecord record{.value = claim};
  if (shape == 5) record.key = claim;
  if (shape == 6) record.value.reset();
  builder.add(record);
  if (shape == 7) builder.add(record);
  protocol::Buffer batch;
  builder.finish(batch, shape == 8 ? protocol::Compression::gzip : protocol::Compression::none,
                 builder.block());
  return batch;
}

}  // namespace muster::kafka_store::fake
