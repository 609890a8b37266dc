// libFuzzer target: whatever is asked of a shard of share groups, and whatever became of its
// records, it answers, breaks none of a plugin's promises, and loads again as it was.
#include <muster/protocol/codec.hpp>
#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/alter_share_group_offsets_request.hpp>
#include <muster/protocol/messages/describe_share_group_offsets_request.hpp>
#include <muster/protocol/messages/share_group_heartbeat_request.hpp>
#include <muster/protocol/messages/write_share_group_state_request.hpp>
#include <muster/sdk/text.hpp>

#include "choices.hpp"
#include "unit/share/fetching/share_rig.hpp"

namespace muster::share {
namespace {

class ShareStory {
 public:
  explicit ShareStory(testing::Choices choices) : choices_(choices) {
    rig_.set("assignor.wait.ms", "0");
    rig_.set("share.coordinator.snapshot.update.records.per.snapshot", sdk::text(below(4)));
    rig_.open();
    rig_.broker.letters.add("dlq.g", 1, {.max_message_bytes = 2000});
    // A state may be written that owes millions of letters: the topic takes only so many batches.
    rig_.broker.letters.errors.resize(40, 0);
    rig_.broker.letters.errors.resize(4000, code(protocol::Error::invalid_record));
    rig_.topic("a", 2, below(2) - 1);
    rig_.produce("a:0", 3, 4);
  }

  void tell() {
    while (!choices_.empty() && is_loaded_) step();
    if (!is_spoiled_) rig_.reload();
  }

 private:
  std::int32_t below(std::uint8_t end) { return choices_.below(end); }
  std::string member() { return sdk::text('m', below(2)); }
  std::string partition() { return sdk::text("a:", below(5) / 2); }
  // Small as a rule, else at an edge of its range.
  template <class Number>
  Number number() {
    using Limits = std::numeric_limits<Number>;
    constexpr Number edges[] = {-1, -2, Limits::min(), Limits::max() - 1, Limits::max()};
    return below(8) == 0 ? edges[below(5)] : static_cast<Number>(below(16));
  }

  void step() {
    switch (below(20)) {
      case 0: return send_raw();
      case 1: return beat();
      case 2: return write_state();
      case 3: return ask_of_offsets();
      case 4: return change_log();
      case 5: return change_option();
      case 6: return rig_.disconnect(choices_.below(2));
      case 7: return rig_.pass(below(2) == 0 ? 10 : 31'000);
      case 8: return load_again();
      case 9: return rig_.produce(partition(), 1, 1 + below(6));
      case 10:
      case 11:
      case 12: return send(rig_.spec_of(of_session<Acknowledging>()));
      default: return fetch();
    }
  }

  void spoil(testing::Buffer& bytes) {
    const std::size_t at = choices_.byte();
    if (!bytes.empty()) bytes[at % bytes.size()] = choices_.byte();
  }

  // As far as the host would take it.
  void send(testing::RequestSpec spec) {
    if (below(8) == 0) spoil(spec.body);
    rig_.try_refuse(spec, 16);
    const testing::Routed routed = rig_.route(spec);
    if (routed.code != MUSTER_OK) return;
    for (const testing::RoutedPart& part : routed.parts) {
      testing::RequestSpec one = rig_.spec(spec.api_key, spec.version, part.key, spec.connection);
      one.body = part.body;
      if (rig_.decide_and_read(one).starts_with("error 12")) epochs_.clear();
    }
  }
  template <class Message>
  void send(const Message& message) {
    testing::RequestSpec spec = rig_.spec(Message::api_key, Message::max_version, "g", 1);
    protocol::encode(message, spec.version, spec.body);
    send(spec);
  }

  void send_raw() {
    const muster_api_claim& api = rig_.table()->apis[choices_.byte() % rig_.table()->api_count];
    testing::RequestSpec spec = rig_.spec(api.key, below(2) == 0 ? api.min : api.max, "g", 1);
    spec.body = choices_.buffer();
    send(spec);
  }

  template <class Request>
  Request of_session() {
    Request request;
    request.member = member();
    request.epoch = below(12) == 0 ? -1 : epochs_[request.member];
    epochs_[request.member] = request.epoch + 1;
    request.connection = choices_.below(2);
    request.renew = below(6) == 0;
    for (int left = request.epoch == 0 ? 0 : below(3); left > 0; --left) {
      const auto first = number<std::int64_t>();
      const auto last = std::max(first, number<std::int64_t>());
      const std::string of = partition();
      request.acks.push_back(sdk::text(of, ' ', first, '-', last, ' ', below(5)));
    }
    return request;
  }

  void fetch() {
    auto request = of_session<Fetching>();
    (below(8) == 0 ? request.forget : request.add).push_back(partition());
    for (std::int32_t* limit : {&request.max_wait_ms, &request.min_bytes, &request.max_bytes,
                                &request.max_records, &request.batch_size}) {
      if (below(3) == 0) *limit = number<std::int32_t>();
      if (request.renew) *limit = 0;
    }
    request.mode = static_cast<std::int8_t>(below(2));
    send(rig_.spec_of(request));
  }

  void beat() {
    const std::string id = member();
    protocol::ShareGroupHeartbeatRequest request;
    request.group_id = "g";
    request.member_id = id;
    request.member_epoch = below(4) - 1;
    request.subscribed_topic_names.emplace().emplace_back("a");
    send(request);
  }

  void write_state() {
    protocol::WriteShareGroupStateRequest request;
    request.group_id = "g";
    request.topics.emplace_back().topic_id = rig_.id_of("a");
    auto& state = request.topics[0].partitions.emplace_back();
    state.state_epoch = number<std::int32_t>();
    state.start_offset = number<std::int64_t>();
    state.delivery_complete_count = number<std::int32_t>();
    state.state_batches.push_back({number<std::int64_t>(), number<std::int64_t>(),
                                   static_cast<std::int8_t>(below(6)), number<std::int16_t>()});
    send(request);
  }

  void ask_of_offsets() {
    protocol::DescribeShareGroupOffsetsRequest describe;
    describe.groups.push_back({"g", std::nullopt});
    if (below(2) == 0) return send(describe);
    protocol::AlterShareGroupOffsetsRequest alter;
    alter.group_id = "g";
    alter.topics.push_back({"a", {{below(3), number<std::int64_t>()}}});
    send(alter);
  }

  void change_log() {
    FakeLog& log = rig_.broker.log("a", 0);
    switch (below(6)) {
      case 0: return rig_.remove_topic("a");
      case 1: rig_.remove_topic("a"); return rig_.topic("a", 2);
      case 2: return rig_.broker.compact("a", 0, below(16));
      case 3: log.start = std::min(log.start + below(6), log.end); return;
      case 4: log.error = static_cast<std::int16_t>(3 * below(3)); return;
      default:
        if (!rig_.broker.pending.empty()) rig_.lose_call(7);
    }
  }

  void change_option() {
    switch (below(5)) {
      case 0: return rig_.set("share.version", sdk::text(std::min(below(8), 2)));
      case 1: return rig_.set("share.delivery.count.limit", sdk::text(2 + below(4)), "g");
      case 2: return rig_.set("errors.deadletterqueue.copy.record.enable", "true", "g");
      case 3: return rig_.set("share.auto.offset.reset", "earliest", "g");
      default: return rig_.set("errors.deadletterqueue.topic.name", "dlq.g", "g");
    }
  }

  // What is stored may have been spoiled meanwhile: then it is refused, or worked with.
  void load_again() {
    rig_.close();
    rig_.parked.clear();
    rig_.broker.pending.clear();
    auto& stored = rig_.shard.stored;
    if (!stored.empty() && below(3) == 0) {
      is_spoiled_ = true;
      spoil(std::next(stored.begin(), choices_.byte() % std::ssize(stored))->second.second);
    }
    is_loaded_ = rig_.try_open() == MUSTER_OK;
    if (!is_loaded_ && !is_spoiled_) throw std::logic_error("the shard refuses its own records");
  }

  testing::Choices choices_;
  ShareRig rig_{Door::linked, false};
  std::map<std::string, std::int32_t> epochs_;  // of sessions, by member
  bool is_loaded_ = true;
  bool is_spoiled_ = false;
};

}  // namespace
}  // namespace muster::share

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  muster::share::ShareStory(muster::testing::Choices({data, size})).tell();
  return 0;
}
