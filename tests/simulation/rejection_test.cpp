// One of several hosts rejects a member only once it knows that it still owns the shard.
#include <muster/protocol/messages/offset_commit_request.hpp>

#include "hand_over_fixture.hpp"

namespace muster::simulation::hand_over_test {

// The member's epoch is one that only a later owner of the shard could have given it.
class Rejection : public HandOver {
 protected:
  Rejection() {
    start();
    member = join("a");
    host->store.is_cut = [this](std::uint32_t) { return is_cut; };
  }
  void share() { host->space().shard(0).leased(host->clock.now_ms + 12'000, INT64_MIN); }
  void send_later_beat(const std::string& id) {
    protocol::ConsumerGroupHeartbeatRequest message;
    message.group_id = "g";
    message.member_id = id;
    message.member_epoch = member->epoch + 1;
    send(later, message, 1);
  }
  Error told() const {
    return static_cast<Error>(
        protocol::decode<protocol::ConsumerGroupHeartbeatResponse>(later->response.value(), 1)
            .value()
            .error_code);
  }

  ClientPtr member;
  ClientPtr later = connect();
  bool is_cut = true;
};

TEST_F(Rejection, IsNotSentByADeposedOwner) {
  for (const std::string id : {"a", "b"}) {
    share();
    send_later_beat(id);
    EXPECT_FALSE(later->response) << id;
    host->store.lose(0, 0);
    host->settle();
    EXPECT_EQ(told(), Error::not_coordinator) << id;
    is_cut = false;
    host->store.regain(0);
    host->settle();
    is_cut = true;
  }
}

TEST_F(Rejection, IsSentOnceTheStoreHasConfirmedTheOwner) {
  share();
  EXPECT_EQ(beat(member), Error::none);
  send_later_beat("a");
  EXPECT_FALSE(later->response);
  is_cut = false;
  host->settle();
  EXPECT_EQ(told(), Error::fenced_member_epoch);
}

TEST_F(Rejection, OfACommitWaitsToo) {
  share();
  protocol::OffsetCommitRequest message;
  message.group_id = "g";
  message.member_id = "b";
  message.generation_id_or_member_epoch = member->epoch + 1;
  message.topics.emplace_back().name = "apples";
  message.topics.back().partitions.emplace_back();
  send(later, message, 9);
  EXPECT_FALSE(later->response);
  is_cut = false;
  host->settle();
  EXPECT_TRUE(later->response);
}

TEST_F(Rejection, NeedsNoWriteOnASingleHost) {
  send_later_beat("b");
  EXPECT_EQ(told(), Error::unknown_member_id);
}

}  // namespace muster::simulation::hand_over_test
