// OffsetCommit: what passes the checks is written. [shard]
#include <algorithm>

#include "commit_check.hpp"
#include "records.hpp"
#include "shard_view.hpp"

namespace muster::offsets {

namespace {

using protocol::OffsetCommitRequest;
using Wanted = CommitCheck::Wanted;

void write_offsets(const ShardView& view, const OffsetCommitRequest& message,
                   const std::vector<Wanted>& all, sdk::Decision& out) {
  const std::int64_t now_ms = view.shard.now_ms();
  // Versions 2-4 may say how long. Wraps as Java's long does: the value is the client's.
  const std::int64_t retention_ms = message.retention_time_ms;
  const auto expire_ms = static_cast<std::int64_t>(static_cast<std::uint64_t>(now_ms) +
                                                   static_cast<std::uint64_t>(retention_ms));
  OffsetEmitter emitter(out);
  int written = 0;
  std::vector<Wanted> sorted;
  if (all.size() > max_unsorted_partitions) {
    sorted = all;
    // Stable, because the last commit of a repeated partition wins.
    std::ranges::stable_sort(sorted, {}, [](const Wanted& wanted) {
      return std::pair(wanted.topic->name, wanted.partition->partition_index);
    });
  }
  for (const Wanted& wanted : sorted.empty() ? all : sorted) {
    if (wanted.error != 0) continue;
    ++written;
    OffsetValue value;
    value.offset = wanted.partition->committed_offset;
    value.leader_epoch = wanted.partition->committed_leader_epoch;
    value.metadata = wanted.partition->committed_metadata.value_or(std::string_view{});
    value.commit_ms = now_ms;
    value.expire_ms = retention_ms == -1 ? -1 : expire_ms;
    value.topic_id = wanted.topic->topic_id;
    const OffsetPlace place{message.group_id, wanted.topic->name,
                            wanted.partition->partition_index};
    emitter.emit(place, value);
    supersede(view.offsets.transactions.pending, place, latest_rank, out);
  }
  if (written != 0) view.protocol.commits.add(written);
}

}  // namespace

void commit_offsets(const ShardView& view, const sdk::Request& request,
                    OffsetCommitRequest& message, sdk::Decision& out) {
  const Caller caller = view.caller(request);
  const CommitRules rules{static_cast<std::size_t>(view.protocol.metadata_max_bytes()),
                          view.offsets.knows(message.group_id)};
  CommitCheck check{caller, rules, message};
  check.guard(view.notices.resets);
  write_offsets(view, message, check.wanted(), out);
  if (check.accepts_without_member() && !SteeringNotices::is_tool(request)) {
    view.notices.committed_without_member(message.group_id, caller, out);
  }
  respond(std::move(check).response(), request, out);
}

}  // namespace muster::offsets
