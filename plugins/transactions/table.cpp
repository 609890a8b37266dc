#include "table.hpp"

#include <algorithm>
#include <utility>

#include <muster/protocol/reader.hpp>
#include <muster/protocol/writer.hpp>

#include "state_machine.hpp"

namespace muster::transactions {
namespace {

// A note's key is its type followed by an id or a token.
enum class Note : std::int8_t { completion, job };

template <class Write>
protocol::Buffer written(Write&& write) {
  protocol::Buffer bytes;
  {
    protocol::Writer out{bytes};
    write(out);
  }
  return bytes;
}

protocol::Buffer note_key(Note type, std::string_view id) {
  return written([&](protocol::Writer& out) {
    out.write_int8(static_cast<std::int8_t>(type));
    out.write_raw(protocol::as_bytes(id));
  });
}

protocol::Buffer job_key(std::uint64_t token) {
  return written([&](protocol::Writer& out) {
    out.write_int8(static_cast<std::int8_t>(Note::job));
    out.write_int64(static_cast<std::int64_t>(token));
  });
}

void write_job(const Job& job, protocol::Writer& out) {
  out.write_int8(static_cast<std::int8_t>(job.kind));
  out.write_int16(job.version);
  out.write_uint32(job.failures);
  out.write_string(job.id, true);
  out.write_raw(job.body);
}

Job read_job(protocol::Reader& in) {
  Job job;
  job.kind = static_cast<Job::Kind>(in.read_int8());
  job.version = in.read_int16();
  job.failures = in.read_uint32();
  job.id = in.read_string(true);
  const protocol::Bytes body = in.rest();
  job.body.assign(body.begin(), body.end());
  return job;
}

}  // namespace

// NOLINTNEXTLINE(bugprone-exception-escape): a host that has made a gauge can add to it
Table::~Table() {
  for (const auto& [id, transaction] : all_) count(transaction, -1);
}

const Transaction* Table::find(std::string_view id) const {
  const auto found = all_.find(id);
  return found == all_.end() ? nullptr : &found->second;
}

void Table::count(const Transaction& transaction, double by) const {
  gauges_[static_cast<std::size_t>(transaction.state)].add(by);
}

void Table::replay(const sdk::Replayed& replayed) {
  if (replayed.kind == sdk::Kind::note) return replay_note(replayed.key, replayed.value);
  replay_record(parse_key(replayed.key), replayed.value);
}

void Table::replay_record(std::string_view id, std::optional<sdk::Bytes> value) {
  std::optional<Transaction> next;
  if (value) next = parse_value(*value);
  if (const auto stale = unstored_.find(id); stale != unstored_.end()) unstored_.erase(stale);
  if (next) count(*next, 1);
  const auto found = all_.find(id);
  if (found == all_.end()) {
    if (next) all_.emplace(id, *std::move(next));
    return;
  }
  count(found->second, -1);
  if (next) {
    found->second = *std::move(next);
  } else {
    all_.erase(found);
  }
}

void Table::replay_note(sdk::Bytes key, std::optional<sdk::Bytes> value) {
  protocol::Reader name{key};
  protocol::Reader in{value.value_or(sdk::Bytes{})};
  const auto type = static_cast<Note>(name.read_int8());
  if (type == Note::job) {
    const auto token = static_cast<std::uint64_t>(name.read_int64());
    next_token_ = std::max(next_token_, token + 1);
    if (value) {
      jobs_[token] = read_job(in);
    } else {
      jobs_.erase(token);
    }
    return;
  }
  const auto found = all_.find(protocol::as_text(name.rest()));
  if (found == all_.end()) throw sdk::Failure(MUSTER_CORRUPT, "a note names an unknown id");
  Transaction& transaction = found->second;
  count(transaction, -1);
  unstored_[found->first] = std::exchange(transaction, completed(transaction, in.read_int64()));
  count(transaction, 1);
}

void Table::digest(sdk::Digest part, sdk::BytesSink& out) const {
  out.write(written([&](protocol::Writer& writer) {
    for (const auto& [id, transaction] : all_) {
      const auto stored = unstored_.find(id);
      const bool is_ahead = stored != unstored_.end();
      writer.write_string(id, true);
      if (part == sdk::Digest::durable) {
        writer.write_bytes(record_value(is_ahead ? stored->second : transaction, 1), true);
      } else {
        writer.write_int64(is_ahead ? transaction.updated_ms : -1);
      }
    }
    if (part == sdk::Digest::durable) return;
    for (const auto& [token, job] : jobs_) {
      writer.write_int64(static_cast<std::int64_t>(token));
      write_job(job, writer);
    }
  }));
}

void note_completion(std::string_view id, std::int64_t now_ms, sdk::Decision& out) {
  out.note(note_key(Note::completion, id),
           written([&](protocol::Writer& value) { value.write_int64(now_ms); }));
}

void note_job(std::uint64_t token, const Job& job, sdk::Decision& out) {
  out.note(job_key(token), written([&](protocol::Writer& value) { write_job(job, value); }));
}

void erase_job(std::uint64_t token, sdk::Decision& out) { out.erase_note(job_key(token)); }

}  // namespace muster::transactions
