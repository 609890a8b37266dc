// The words of statuses, and what is added to them once topics were to be created.
#include "membership/status.hpp"

#include <gmock/gmock.h>

namespace muster::streams {
namespace status_test {

using ::testing::ElementsAre;
using ::testing::IsEmpty;
using Names = std::vector<std::string_view>;
using Errors = std::vector<std::pair<std::string_view, std::string_view>>;

TEST(StreamsStatus, HasKafkasWords) {
  EXPECT_EQ(stale_topology(1, 2),
            (Status{StatusCode::stale_topology,
                    "The member's topology epoch 1 is behind the group's topology epoch 2."}));
  EXPECT_EQ(shutdown_application("m1"),
            (Status{StatusCode::shutdown_application,
                    "Streams group member m1 encountered a fatal error and requested a shutdown "
                    "for the entire application."}));
  EXPECT_EQ(delayed_by_initial_rebalance().detail,
            "Assignment delayed due to the configured initial rebalance delay.");
  EXPECT_EQ(delayed_by_assignment_interval(),
            (Status{StatusCode::assignment_delayed,
                    "Assignment delayed due to the configured assignment interval."}));
}

TEST(StreamsStatus, NamesTheClientTagsThatAMemberLacks) {
  EXPECT_EQ(missing_client_tags(Names{"zone", "rack", "cell"}, {{"rack", "r1"}}),
            (Status{StatusCode::missing_client_tags,
                    "Missing required client tags for rack-aware standby assignment: [zone, "
                    "cell]. Configure them via 'client.tag.<tagKey>' in your Streams config."}));
  EXPECT_EQ(missing_client_tags(Names{"zone"}, {{"zone", ""}}), std::nullopt);
  EXPECT_EQ(missing_client_tags(Names{}, {}), std::nullopt);
}

TEST(StreamsStatus, TopicsThatMayNotBeCreatedAreAddedToTheMissingOnes) {
  std::vector<Status> statuses{delayed_by_initial_rebalance(),
                               missing_internal_topics(Names{"c", "d"})};
  add_unauthorized(statuses, Names{"c", "d"});
  EXPECT_EQ(statuses[1].detail,
            "Internal topics are missing: c, d; Unauthorized to CREATE on topics c, d.");
}

TEST(StreamsStatus, TopicsThatMayNotBeCreatedAreToldAlone) {
  std::vector<Status> statuses;
  add_unauthorized(statuses, Names{"c"});
  EXPECT_THAT(statuses, ElementsAre(Status{StatusCode::missing_internal_topics,
                                           "Unauthorized to CREATE on topics c."}));
}

TEST(StreamsStatus, ErrorsOfCreationAreAddedUpToThree) {
  std::vector<Status> statuses{missing_internal_topics(Names{"a"})};
  add_creation_errors(statuses, Errors{{"a", "no"}, {"b", "nor"}, {"c", "never"}});
  EXPECT_EQ(statuses[0].detail,
            "Internal topics are missing: a; Creation failed: a (no), b (nor), c (never).");
  statuses = {missing_internal_topics(Names{"a"})};
  add_creation_errors(statuses, Errors{{"a", "1"}, {"b", "2"}, {"c", "3"}, {"d", "4"}, {"e", "5"}});
  EXPECT_EQ(statuses[0].detail,
            "Internal topics are missing: a; Creation failed: a (1), b (2), c (3) and 2 more.");
}

TEST(StreamsStatus, ErrorsOfCreationAreToldOnlyWhileTopicsAreMissing) {
  std::vector<Status> statuses;
  add_creation_errors(statuses, Errors{{"a", "no"}});
  EXPECT_THAT(statuses, IsEmpty());
  statuses = {missing_internal_topics(Names{"a"})};
  add_creation_errors(statuses, Errors{});
  EXPECT_EQ(statuses[0].detail, "Internal topics are missing: a");
}

}  // namespace status_test
}  // namespace muster::streams
