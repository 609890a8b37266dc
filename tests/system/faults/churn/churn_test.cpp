// A live host on which everything changes at once. Under a sanitizer, any finding fails the host.
#include <gmock/gmock.h>

#include <thread>

#include "actor.hpp"
#include "served.hpp"
#include "topics.hpp"

namespace muster::sockets::churn {
namespace {

using ::testing::HasSubstr;

// Every periodic job at 50 ms. The refresh of regular expressions cannot go below 10 s.
std::vector<std::string> hurried_settings(const ScratchFolder& folder) {
  std::vector<std::string> settings{"host.data_dir=" + folder.path().string(),
                                    "host.threads=4",
                                    "offsets.topic.num.partitions=3",
                                    "internal.topics.mirror=true",
                                    "errors.deadletterqueue.auto.create.topics.enable=true",
                                    "group.consumer.regex.refresh.interval.ms=10000",
                                    "group.share.min.record.lock.duration.ms=1000"};
  for (const std::string option :
       {"log.retention.check.interval", "offsets.retention.check.interval",
        "producer.id.expiration", "group.initial.rebalance.delay", "group.min.session.timeout",
        "group.streams.initial.rebalance.delay", "group.streams.min.task.offset.interval",
        "group.streams.task.offset.interval", "group.share.initialize.retry.interval"}) {
    settings.push_back(option + ".ms=50");
  }
  for (const std::string type : {"group.consumer.", "group.streams.", "group.share."}) {
    for (const char* setting :
         {"min.heartbeat.interval.ms=50", "heartbeat.interval.ms=50", "assignment.interval.ms=50",
          "min.session.timeout.ms=300", "session.timeout.ms=300"}) {
      settings.push_back(type + setting);
    }
  }
  return settings;
}

void play(const std::stop_token& stop, void (*episode)(Actor&), std::uint16_t port,
          std::mt19937 random, Tally* tally) {
  while (!stop.stop_requested()) {
    Actor actor{Client(port), random, *tally};
    ASSERT_NO_THROW(episode(actor));
    std::this_thread::sleep_for(std::chrono::milliseconds(actor.below(20)));
  }
}

// Runs for CHURN_SECONDS, and on a slow machine until every operation has succeeded once.
void churn(const Served& host, unsigned seed) {
  Tally tally;
  std::vector<std::jthread> actors;
  for (const auto episode : {consumer_member, classic_member, streams_member, share_member,
                             change_topics, change_configs, produce_and_fetch, administer_groups}) {
    for (int twin = 0; twin < 2; ++twin)
      actors.emplace_back(play, episode, host.port(), std::mt19937(++seed), &tally);
  }
  const auto end = std::chrono::steady_clock::now() + std::chrono::seconds(CHURN_SECONDS);
  for (;;) {
    std::this_thread::sleep_for(std::chrono::milliseconds(50));
    ASSERT_THAT(host.get("/metrics"), HasSubstr("200 OK"));
    ASSERT_THAT(host.get("/api/v1/groups/streams"), HasSubstr("HTTP/1.1"));
    const auto now = std::chrono::steady_clock::now();
    const auto missing = tally.never_succeeded();
    if (now > end && missing.empty()) return;
    ASSERT_TRUE(now < end + 2 * patience)
        << "never succeeded: " << ::testing::PrintToString(missing);
  }
}

TEST(Churn, TheHostServesWhileEverythingChangesAndLoadsWhatThatLeft) {
  const ScratchFolder folder;
  for (const unsigned seed : {100U, 200U}) {
    const Served host(hurried_settings(folder));
    Client client(host.port());
    find_loaded_coordinator(client, "mixed");
    ASSERT_NO_FATAL_FAILURE(churn(host, seed));
    EXPECT_THAT(host.get("/readyz"), HasSubstr("200 OK"));
    EXPECT_FALSE(host.log().contains("callback failed"));
  }
}

}  // namespace
}  // namespace muster::sockets::churn
