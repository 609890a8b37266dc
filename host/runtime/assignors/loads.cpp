#include "runtime/assignors/loads.hpp"

#include <muster/protocol/messages/describe_share_group_offsets_request.hpp>
#include <muster/protocol/messages/describe_share_group_offsets_response.hpp>
#include <muster/protocol/messages/list_offsets_request.hpp>
#include <muster/protocol/messages/list_offsets_response.hpp>
#include <muster/protocol/messages/offset_fetch_request.hpp>
#include <muster/protocol/messages/offset_fetch_response.hpp>
#include <muster/protocol/steering.hpp>

#include <algorithm>
#include <numeric>
#include <optional>
#include <ranges>
#include <utility>

#include "runtime/assignors/load_sum.hpp"
#include "runtime/assignors/run_memory.hpp"
#include "runtime/call_reply.hpp"
#include "runtime/kafka_error.hpp"
#include "runtime/lag.hpp"
#include "runtime/space.hpp"

namespace muster::host {
namespace {

constexpr std::int16_t list_offsets_version = 6;
constexpr std::int16_t offset_fetch_version = 7;
constexpr std::int16_t share_offsets_version = 0;  // Version 1 would also compute the lag.
constexpr std::int64_t quick_sample_ms = 200;
constexpr muster_load unknown_load{-1, -1, -1};
constexpr std::int64_t no_such_partition = OffsetSample::no_such_partition;

using TopicLoads = std::map<std::string_view, std::vector<muster_load>>;

TopicLoads unknown_loads(const std::vector<LoadSource>& sources) {
  TopicLoads topics;
  for (const LoadSource& source : sources) {
    for (const muster_str topic : source.topics) {
      auto& loads = topics[from_abi(topic)];
      if (loads.size() < source.partitions) loads.resize(source.partitions, unknown_load);
    }
  }
  return topics;
}

// Ignores a partition that the view does not have.
void set_offset(TopicLoads& topics, const PartitionOffset& at, std::int64_t muster_load::* field,
                std::int64_t unknown = -1) {
  const auto topic = topics.find(at.topic);
  const auto index = static_cast<std::size_t>(at.partition);
  if (topic == topics.end() || index >= topic->second.size()) return;
  topic->second[index].*field = at.error == 0 && at.offset >= 0 ? at.offset : unknown;
}

void read_end_offsets(Bytes body, TopicLoads& topics) {
  const auto response = protocol::decode<protocol::ListOffsetsResponse>(body, list_offsets_version);
  if (!response) return;
  for (const PartitionOffset& at : offsets_in(*response)) {
    const bool absent = at.error == code_of(Error::unknown_topic_or_partition);
    set_offset(topics, at, &muster_load::end_offset, absent ? no_such_partition : -1);
  }
}

template <class Response>
void read_group_offsets(Bytes body, std::int16_t version, TopicLoads& topics) {
  const auto response = protocol::decode<Response>(body, version);
  if (!response) return;
  for (const GroupOffsets& group : offsets_in(*response)) {
    for (const PartitionOffset& at : group.partitions) {
      if (protocol::is_start_offset(at.offset, at.metadata)) continue;
      set_offset(topics, at, &muster_load::committed_offset);
    }
  }
}

// By unit of the view: the values of its source partitions, joined. `of` gives a topic's values.
template <class Value>
std::vector<Value> by_unit(const OffsetSample& sample, const auto& of, const Value& unknown,
                           Value (*join)(const Value&, const Value&)) {
  std::vector<Value> all;
  for (const LoadSource& source : sample.sources) {
    std::vector<std::optional<Value>> sums(source.partitions);
    for (const muster_str topic : source.topics) {
      const std::vector<muster_load>& loads = sample.topics.at(from_abi(topic));
      const std::vector<Value>& terms = of.at(from_abi(topic));
      for (std::uint32_t p = 0; p < source.partitions; ++p) {
        if (loads[p].end_offset == no_such_partition) continue;
        sums[p] = sums[p] ? join(*sums[p], terms[p]) : terms[p];
      }
    }
    for (const auto& sum : sums) all.push_back(sum.value_or(unknown));
  }
  return all;
}

GroupMeter::Sample with_owners(const OffsetSample& sample) {
  GroupMeter::Sample all;
  for (const auto& [name, loads] : sample.topics) {
    std::vector<PartitionSample>& partitions = all[name];
    partitions.reserve(loads.size());
    for (const muster_load& load : loads) {
      partitions.push_back({load.committed_offset, load.end_offset});
    }
  }
  if (sample.owners.empty()) return all;
  auto owners = std::span(sample.owners);
  for (const LoadSource& source : sample.sources) {
    for (const muster_str topic : source.topics) {
      std::vector<PartitionSample>& partitions = all.at(from_abi(topic));
      for (std::uint32_t p = 0; p < source.partitions; ++p) partitions[p].owner = owners[p];
    }
    owners = owners.subspan(source.partitions);
  }
  return all;
}

}  // namespace

OffsetSample::OffsetSample(std::vector<LoadSource> its_sources)
    : sources(std::move(its_sources)), topics(unknown_loads(sources)) {}

ViewLoads view_loads(OffsetSample sample, ProduceRates& rates, GroupMeter* meter) {
  if (sample.has_end_offsets) {
    for (auto& [name, loads] : sample.topics) rates.sample(name, loads, sample.monotonic_ms);
  }
  ViewLoads view{by_unit(sample, sample.topics, unknown_load, sum_of_loads), {}};
  if (meter == nullptr) return view;
  meter->add(with_owners(sample), sample.monotonic_ms, sample.now_ms);
  std::map<std::string_view, std::vector<muster_progress>> progress;
  for (const auto& [name, meters] : meter->topics()) {
    std::vector<muster_progress>& own = progress[name];
    own.reserve(meters.size());
    for (const auto& [load, partition] : std::views::zip(sample.topics.at(name), meters)) {
      muster_progress& one = own.emplace_back(progress_of(partition));
      if (load.committed_offset < 0) one.commit_rate = -1;
      if (load.committed_offset < 0 || load.end_offset < 0) {
        one.age_ms = -1;
        one.flags = 0;
      }
    }
  }
  view.progress = by_unit(sample, progress, unknown_progress, joined_progress);
  return view;
}

void ProduceRates::Partition::sample(std::int64_t offset, std::int64_t now_ms) {
  const std::int64_t gap_ms = now_ms - sampled_ms;
  if (end_offset >= 0 && gap_ms < min_gap_ms) return;
  // A lower offset means that the topic was truncated or recreated.
  if (end_offset < 0 || offset < end_offset) {
    *this = {offset, now_ms};
    return;
  }
  const double produced = static_cast<double>(offset - end_offset);
  rate = (rate * static_cast<double>(weight_ms) + produced * 1000) /
         static_cast<double>(weight_ms + gap_ms);
  weight_ms = std::min(weight_ms + gap_ms, smoothing_ms);
  end_offset = offset;
  sampled_ms = now_ms;
}

void ProduceRates::sample(std::string_view topic, std::span<muster_load> partitions,
                          std::int64_t monotonic_ms) {
  const std::lock_guard lock(mutex_);
  forget_idle_topics(monotonic_ms);
  const std::size_t room = max_partitions - partition_count_;
  if (room == 0 && !topics_.contains(topic)) return;
  Topic& known = topics_[std::string(topic)];
  if (monotonic_ms - known.sampled_ms > stale_ms) known.since_ms = monotonic_ms;
  known.sampled_ms = std::max(known.sampled_ms, monotonic_ms);
  const std::size_t count = std::min(partitions.size(), known.partitions.size() + room);
  if (count > known.partitions.size()) {
    partition_count_ += count - known.partitions.size();
    known.partitions.resize(count);
    known.since_ms = monotonic_ms;
  }
  for (std::size_t p = 0; p < count; ++p) {
    if (partitions[p].end_offset < 0) continue;
    known.partitions[p].sample(partitions[p].end_offset, monotonic_ms);
    partitions[p].produce_rate = known.partitions[p].rate;
  }
}

bool ProduceRates::is_recent(std::string_view topic, std::size_t partitions,
                             std::int64_t monotonic_ms) {
  const std::lock_guard lock(mutex_);
  const auto found = topics_.find(topic);
  if (found == topics_.end()) return false;
  const Topic& known = found->second;
  return known.partitions.size() >= partitions && monotonic_ms - known.sampled_ms <= stale_ms &&
         monotonic_ms - known.since_ms >= window_ms;
}

void ProduceRates::start_window(std::string_view topic) {
  const std::lock_guard lock(mutex_);
  const auto found = topics_.find(topic);
  if (found == topics_.end() || found->second.since_ms != found->second.sampled_ms) return;
  for (Partition& partition : found->second.partitions) partition.weight_ms = 0;
}

void ProduceRates::forget_idle_topics(std::int64_t now_ms) {
  if (now_ms < next_sweep_ms_) return;
  next_sweep_ms_ = now_ms + retention_ms / 60;
  std::erase_if(topics_,
                [&](const auto& topic) { return now_ms - topic.second.sampled_ms > retention_ms; });
  partition_count_ = 0;
  for (const auto& [name, topic] : topics_) partition_count_ += topic.partitions.size();
}

LoadSampler::LoadSampler(const SpaceContext& space, const AssignorRun& view,
                         std::weak_ptr<void> owner, std::function<void()> ready)
    : space_(space),
      view_(view),
      sources_(view.load_sources()),
      paused_(view.progress()),
      owner_(std::move(owner)),
      ready_(std::move(ready)) {}

void LoadSampler::start(Goal goal) {
  goal_ = goal;
  const bool is_last = goal == Goal::loads || (goal == Goal::recent_rates && has_recent_rates());
  ask(is_last ? Step::last_sample : Step::first_sample);
}

void LoadSampler::on_due() {
  const std::lock_guard lock(mutex_);
  if (step_ == Step::first_sample || step_ == Step::last_sample) return end_sample();
  if (step_ == Step::window && space_.clock->monotonic_ms() >= due_ms_) ask(Step::last_sample);
}

bool LoadSampler::has_recent_rates() const {
  ProduceRates& rates = space_.assignors->produce_rates();
  const std::int64_t now_ms = space_.clock->monotonic_ms();
  for (const LoadSource& source : sources_) {
    for (const muster_str topic : source.topics) {
      if (!rates.is_recent(from_abi(topic), source.partitions, now_ms)) return false;
    }
  }
  return true;
}

void LoadSampler::ask(Step step) {
  step_ = step;
  responses_ = {};
  received_ = 0;
  sampled_ms_ = space_.clock->monotonic_ms();
  due_ms_ = sampled_ms_ + (goal_ == Goal::loads ? quick_sample_ms : ProduceRates::window_ms);
  // Posted, because one request comes back into this shard. A response that never comes must not
  // keep the owner, and with it the assignor, alive.
  space_.executor->post([this, owner = owner_, step] {
    for (const Part part : {committed_offsets, end_offsets}) {
      const auto asking = owner.lock();
      if (!asking || step_ != step) return;
      const auto done = [this, owner, step, part](OwnedAnswer answer) {
        if (const auto alive = owner.lock()) receive(step, part, std::move(answer));
      };
      space_.caller->call(request(part), {std::make_shared<CallReply>(done), 0});
    }
  });
}

InternalCall LoadSampler::request(Part part) const {
  if (part == end_offsets) {
    TopicPartitions asked;
    for (const auto& [name, partitions] : unknown_loads(sources_)) {
      auto& indexes = asked[std::string(name)];
      indexes.resize(partitions.size());
      std::iota(indexes.begin(), indexes.end(), 0);
    }
    return internal_call(log_offsets_request(asked, latest_timestamp), list_offsets_version);
  }
  const std::array group{view_.group_id()};
  return view_.interface_id() == MUSTER_IFACE_SHARE_ASSIGNOR
             ? internal_call(share_offsets_request(group), share_offsets_version)
             : internal_call(committed_offsets_request(group), offset_fetch_version);
}

void LoadSampler::receive(Step step, Part part, OwnedAnswer answer) {
  answer.join();
  const std::lock_guard lock(mutex_);
  if (step_ != step) return;
  responses_[part] = std::move(answer.body);
  if (part == end_offsets) sampled_ms_ = space_.clock->monotonic_ms();
  if (++received_ == responses_.size()) end_sample();
}

void LoadSampler::end_sample() {
  if (step_ == Step::first_sample) {
    ProduceRates& rates = space_.assignors->produce_rates();
    view_loads(sample(), rates, nullptr);
    for (const LoadSource& source : sources_) {
      for (const muster_str topic : source.topics) rates.start_window(from_abi(topic));
    }
    due_ms_ = space_.clock->monotonic_ms() + ProduceRates::window_ms;
  }
  const bool is_ready = step_ == Step::last_sample || goal_ == Goal::window_start;
  if (is_ready) ready_();  // first, because it sets the deadline that follows due_ms()
  step_ = is_ready ? Step::ready : Step::window;
}

ViewLoads LoadSampler::loads(RunMemory* memory) const {
  OffsetSample offsets = sample();
  ProduceRates& rates = space_.assignors->produce_rates();
  if (memory == nullptr) return view_loads(std::move(offsets), rates, nullptr);
  // An assignor can thus tell that this very run has found an advance.
  offsets.now_ms = view_.now_ms() != 0 ? view_.now_ms() : space_.clock->wall_ms();
  offsets.owners = view_.owners();
  ViewLoads all = memory->sample(offsets, rates);
  memory->search_standstills(*space_.caller);
  for (std::size_t unit = 0; paused_ != nullptr && unit < all.progress.size(); ++unit) {
    all.progress[unit].flags |= paused_[unit].flags & MUSTER_PROGRESS_PAUSED;
  }
  return all;
}

OffsetSample LoadSampler::sample() const {
  OffsetSample sample(sources_);
  const Bytes committed = responses_[committed_offsets];
  if (view_.interface_id() == MUSTER_IFACE_SHARE_ASSIGNOR) {
    read_group_offsets<protocol::DescribeShareGroupOffsetsResponse>(
        committed, share_offsets_version, sample.topics);
  } else {
    read_group_offsets<protocol::OffsetFetchResponse>(committed, offset_fetch_version,
                                                      sample.topics);
  }
  read_end_offsets(responses_[end_offsets], sample.topics);
  sample.monotonic_ms = sampled_ms_;
  sample.has_end_offsets = !responses_[end_offsets].empty();
  return sample;
}

}  // namespace muster::host
