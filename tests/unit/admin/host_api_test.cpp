// The admin API's calls into its own host, and the routes about that host.
#include "admin/api/host_routes.hpp"
#include "admin/api/own_calls.hpp"
#include "admin/operations/assignor_census.hpp"

#include <muster/abi/partition_assignor.h>
#include <muster/protocol/messages/api_versions_response.hpp>
#include <muster/protocol/messages/list_groups_request.hpp>
#include <muster/protocol/messages/list_groups_response.hpp>

#include "observe/metrics.hpp"

#include <gmock/gmock.h>
#include <nlohmann/json.hpp>

#include <deque>
#include <future>

namespace muster::host::host_api_test {
namespace {

using protocol::ListGroupsRequest;
using protocol::ListGroupsResponse;
using ::testing::HasSubstr;

// A host that serves ListGroups, and a clock that a test sets.
class OwnCallsTest : public ::testing::Test, public Caller, public Clock {
 protected:
  enum class Mode : std::uint8_t { responds, closes, hangs };

  std::int64_t wall_ms() override { return now_ms_; }
  std::int64_t monotonic_ms() override { return now_ms_; }
  void close_connection(std::uint64_t /*connection*/) override {}
  void call(InternalCall call, ReplyTo to) override {
    const bool lists = call.api_key == ListGroupsRequest::api_key;
    const Mode mode = lists ? groups_mode_ : versions_mode_;
    if (!lists) ++versions_calls_;
    if (mode == Mode::closes) return to.deliver({AnswerKind::close, {}, {}});
    if (mode == Mode::hangs) return hung_.set_value(std::move(to));
    Buffer body;
    if (lists) {
      EXPECT_NE(std::this_thread::get_id(), test_thread_);
      protocol::encode(ListGroupsResponse{}, call.version, body);
    } else {
      protocol::ApiVersionsResponse response;
      response.api_keys.push_back({ListGroupsRequest::api_key, 0, newest_});
      protocol::encode(response, call.version, body);
    }
    to.body(body);
  }

  OwnCalls& start(std::chrono::milliseconds timeout = std::chrono::minutes(1)) {
    client::BrokerVersions own;
    own.apis[ListGroupsRequest::api_key] = {0, 5};
    calls_ = std::make_unique<OwnCalls>(*this, *this, own, timeout);
    return *calls_;
  }
  static Outcome<Reply<ListGroupsResponse>> list(OwnCalls& calls) {
    return calls.client().ask<ListGroupsResponse>(ListGroupsRequest{});
  }
  // A client does not wait long for the versions, and this machine may be slow.
  static void await_version(OwnCalls& calls, std::int16_t version) {
    while (calls.client().version_of<ListGroupsRequest>() != version) std::this_thread::yield();
  }

  const std::thread::id test_thread_ = std::this_thread::get_id();
  std::atomic<Mode> groups_mode_{Mode::responds};
  std::atomic<Mode> versions_mode_{Mode::responds};
  std::atomic<std::int16_t> newest_{4};
  std::atomic<int> versions_calls_{0};
  std::atomic<std::int64_t> now_ms_{0};
  std::promise<ReplyTo> hung_;
  std::unique_ptr<OwnCalls> calls_;
};

TEST_F(OwnCallsTest, VersionsFollowTheUpstreamAndAreAskedForOnceASecond) {
  OwnCalls& calls = start();
  await_version(calls, 4);
  newest_ = 3;
  EXPECT_EQ(calls.client().version_of<ListGroupsRequest>(), 4);
  now_ms_ = 1000;
  await_version(calls, 3);
  EXPECT_EQ(versions_calls_, 2);
}

TEST_F(OwnCallsTest, GroupsAreReadWhileTheUpstreamDoesNotRespond) {
  versions_mode_ = Mode::hangs;
  OwnCalls& calls = start();
  EXPECT_TRUE(list(calls));
  const ReplyTo late = hung_.get_future().get();
  now_ms_ = 5000;
  EXPECT_EQ(calls.client().version_of<ListGroupsRequest>(), 5);
  EXPECT_EQ(versions_calls_, 1);
  versions_mode_ = Mode::responds;
  late.deliver({AnswerKind::close, {}, {}});
  await_version(calls, 4);
}

TEST_F(OwnCallsTest, ACallWithoutAResponseTimesOut) {
  groups_mode_ = Mode::hangs;
  const auto reply = list(start(std::chrono::milliseconds(20)));
  ASSERT_FALSE(reply);
  EXPECT_EQ(reply.error().what, "ListGroups got no response within 20 ms");
  EXPECT_EQ(failure_response(reply.error()).status, HttpStatus::unavailable);
}

TEST_F(OwnCallsTest, ACallThatWouldCloseAConnectionFails) {
  groups_mode_ = Mode::closes;
  const auto reply = list(start());
  ASSERT_FALSE(reply);
  EXPECT_EQ(reply.error().code, ExitCode::unreachable);
}

TEST_F(OwnCallsTest, ClosingFailsACallInFlightWhoseResponseMayStillCome) {
  groups_mode_ = Mode::hangs;
  OwnCalls& calls = start();
  auto in_flight = std::async(std::launch::async, [&] { return list(calls); });
  const ReplyTo late = hung_.get_future().get();
  calls.close();
  for (const auto& reply : {in_flight.get(), list(calls)}) {
    ASSERT_FALSE(reply);
    EXPECT_EQ(reply.error().what, "the host is shutting down");
  }
  calls_.reset();
  late.body({});
}

TEST(FailureResponse, TheStatusFollowsTheCause) {
  using enum protocol::Error;
  for (const auto& [error, status] : {std::pair(group_id_not_found, HttpStatus::not_found),
                                      {unsupported_assignor, HttpStatus::bad_request},
                                      {coordinator_load_in_progress, HttpStatus::unavailable},
                                      {invalid_request, HttpStatus::conflict}}) {
    EXPECT_EQ(failure_response(kafka_failure("what", protocol::code(error))).status, status);
  }
  EXPECT_EQ(failure_response({"a\nb", ExitCode::usage}).body, "a\\x0ab\n");
}

class HostRoutes : public ::testing::Test {
 protected:
  HostRoutes() {
    HostFacts facts;
    facts.plugins = [this] { return plugins_; };
    facts.options = [this] {
      return std::shared_ptr<const Options>(Options::build(input_).value());
    };
    facts.assignors = [this] { return std::make_shared<const AssignorCensus>(census_); };
    add_host_routes(routes_, context_, facts);
  }

  PluginHealth& add_assignor(const std::string& plugin, LoadState state = LoadState::loaded,
                             Provider provider = Provider::user, const char* name = "fair") {
    PluginHealth& health = plugins_.emplace_back();
    health.status.definition = plugin;
    health.status.state = state;
    if (state != LoadState::loaded) return health;
    muster_export& exported = exports_.emplace_back();
    exported.interface_id = MUSTER_IFACE_PARTITION_ASSIGNOR;
    exported.name = name;
    input_.declarers.push_back({plugin, {&exported}, nullptr, provider});
    return health;
  }
  nlohmann::json get(std::string_view target) const {
    return nlohmann::json::parse(routes_.respond(HttpMethod::get, target).body);
  }

  Metrics metrics_;
  ApiContext context_{{}, metrics_, [] { return 1; }, {}};
  std::vector<PluginHealth> plugins_;
  std::deque<muster_export> exports_;
  OptionsInput input_;
  AssignorCensus census_;
  AdminRoutes routes_;
};

TEST_F(HostRoutes, PluginsShowTheirHealth) {
  add_assignor("well");
  PluginHealth& ill = add_assignor("ill", LoadState::refused);
  ill.status.why = "it failed 8 times";
  ill.faults = 8;
  ill.last_fault_ms = 5;
  ill.last_fault = "assign: \xff";
  ill.problem = "disk full";
  const auto list = get("/api/v1/plugins");
  EXPECT_FALSE(list[0].contains("last_fault"));
  EXPECT_THAT(list[0].dump(), HasSubstr(R"("problem":null,"state":"loaded")"));
  EXPECT_THAT(list[1].dump(), HasSubstr(R"("faults":8,)"));
  EXPECT_THAT(list[1].dump(), HasSubstr(R"("problem":"disk full","state":"refused")"));
  EXPECT_EQ(list[1]["why"].dump(), R"("it failed 8 times")");
  EXPECT_EQ(list[1]["last_fault"].dump(), "{\"at_ms\":5,\"why\":\"assign: \uFFFD\"}");
}

TEST_F(HostRoutes, EachLoadedAssignorIsListedByTheNameThatSelectsIt) {
  add_assignor("off", LoadState::disabled);
  add_assignor("one");
  add_assignor("two");
  const auto list = get("/api/v1/assignors?type=consumer");
  ASSERT_EQ(list.size(), 2U);
  EXPECT_THAT(list[0].dump(), HasSubstr(R"("name":"fair","plugin":"one")"));
  EXPECT_THAT(list[1].dump(), HasSubstr(R"("name":"two/fair","plugin":"two")"));
  EXPECT_EQ(get("/api/v1/assignors?type=share").dump(), "[]");
}

TEST_F(HostRoutes, GroupsCountForThePluginWhoseAssignorRuns) {
  add_assignor("stock", LoadState::loaded, Provider::built_in, "spread");
  add_assignor("mine", LoadState::loaded, Provider::user, "spread");
  census_.uses = {{"consumer", "spread", 3}, {"consumer", "stock/spread", 1}};
  const auto list = get("/api/v1/plugins");
  EXPECT_EQ(list[0].at("assignors").size(), 1U);
  EXPECT_EQ(list[0].at("assignors").at(0).at("groups").dump(), "1");
  EXPECT_EQ(list[1].at("assignors").at(0).at("groups").dump(), "3");
}

}  // namespace
}  // namespace muster::host::host_api_test
