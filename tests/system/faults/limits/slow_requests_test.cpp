// Slow requests leave the I/O thread, in their order. The server has one I/O thread, and a broker
// that holds the requests of the client id "held" until the test releases them.
#include "client.hpp"
#include "net/request_stats.hpp"
#include "net/server.hpp"
#include "runtime/call_reply.hpp"
#include "support/error_text.hpp"

#include <gmock/gmock.h>
#include <muster/protocol/apis.hpp>
#include <muster/protocol/messages/list_offsets_request.hpp>
#include <muster/protocol/messages/produce_request.hpp>
#include <muster/protocol/record_batch.hpp>

#include <condition_variable>
#include <future>

namespace muster::host {
namespace {

namespace api = protocol::api;
using protocol::Compression;
using sockets::Client;
using ::testing::ElementsAre;

class QuietObserver : public NetObserver {
 public:
  void opened() override {}
  void closed() override {}
  void requests(std::uint64_t) override {}
  RequestTally& tally_of(const void* thread) override { return stats_.tally_of(thread); }
  void unread(int) override {}
  void closed_idle() override {}
  void closed_by_limit(std::string_view, std::string_view why) override { ADD_FAILURE() << why; }
  void accept_failed(std::string_view why) override { ADD_FAILURE() << why; }
  void refused_frame(std::string_view why) override { ADD_FAILURE() << why; }
  void refused_version(const RefusedVersion& refused) override { ADD_FAILURE() << refused.why; }
  void logged_in() override {}
  void refused_client(const RefusedClient&) override {}
  void named_no_node(std::string_view, std::string_view) override {}

 private:
  RequestStats stats_;
};

template <class Message>
Buffer body_of(const Message& message, std::int16_t version) {
  Buffer body;
  protocol::encode(message, version, body);
  return body;
}

// The last partition's batch is marked with `codec`.
Buffer produce(Compression codec, std::string_view client_id = "c", std::size_t partitions = 2,
               std::size_t value_bytes = 10) {
  const Buffer value(value_bytes);
  protocol::BatchBuilder builder{protocol::BatchOptions{}};
  builder.add({.timestamp = 1, .value = protocol::Bytes(value)});
  Buffer plain;
  Buffer last;
  builder.finish(plain);
  builder.finish(last, codec, builder.block());
  protocol::ProduceRequest request;
  auto& all = request.topic_data.emplace_back().partition_data;
  all.resize(partitions);
  for (auto& partition : all) partition.records = protocol::Bytes(plain);
  all.back().records = protocol::Bytes(last);
  return sockets::request_of({api::produce, 7, 1, false, client_id}, body_of(request, 7));
}

Buffer list_offsets(std::int64_t timestamp, std::string_view client_id) {
  protocol::ListOffsetsRequest request;
  request.topics.emplace_back().partitions.emplace_back().timestamp = timestamp;
  return sockets::request_of({api::list_offsets, 5, 1, false, client_id}, body_of(request, 5));
}

Buffer padded(std::int16_t key, std::size_t bytes = 0, std::string_view client_id = "c") {
  return sockets::request_of({key, 4, 1, false, client_id}, Buffer(bytes));
}

class SlowRequests : public ::testing::Test {
 protected:
  SlowRequests() {
    table_.struct_size = sizeof table_;
    table_.apis = claims_.data();
    table_.api_count = static_cast<std::uint32_t>(claims_.size());
    table_.handle = [](void* self, const muster_request* request, const muster_answer* answer) {
      static_cast<SlowRequests*>(self)->handle(*request, *answer);
    };
    table_.gone = [](void* self, std::uint64_t) { static_cast<SlowRequests*>(self)->note("gone"); };
    DispatcherParts parts;
    parts.broker = {"test", &table_, this};
    parts.request_ids = &ids_;
    dispatcher.emplace(std::move(parts));
    dispatcher->set_executor(pool);
    EXPECT_EQ(muster::testing::error_text(dispatcher->finish()), "");
    server.emplace(ServerParts{&pool, &*dispatcher, &observer_, &clock_, &ids_, {}, 100});
    port = server->bind({"127.0.0.1", 0}, {}).value().port;
    pool.start();
    server->accept();
  }
  void TearDown() override {
    release();
    pool.stop();
    server.reset();
  }

  // The first `count` events at the broker, once they have happened.
  std::vector<std::string> await_events(std::size_t count) {
    std::unique_lock lock(mutex_);
    EXPECT_TRUE(
        changed_.wait_for(lock, sockets::patience, [&] { return events_.size() >= count; }));
    return events_;
  }
  void release() {
    const std::lock_guard lock(mutex_);
    is_released_ = true;
    changed_.notify_all();
  }
  // Where the broker has handled the request.
  static std::string ask(const Client& client, const Buffer& frame) {
    EXPECT_TRUE(client.send(frame));
    return response(client);
  }
  static std::string response(const Client& client) {
    const auto frame = client.receive();
    return frame ? std::string(frame->begin() + 4, frame->end()) : "closed";
  }

 private:
  void note(std::string event) {
    const std::lock_guard lock(mutex_);
    events_.push_back(std::move(event));
    changed_.notify_all();
  }
  void handle(const muster_request& request, const muster_answer& answer) {
    const std::string client_id(from_abi(request.client_id));
    note(client_id);
    if (client_id == "held") {
      std::unique_lock lock(mutex_);
      changed_.wait(lock, [this] { return is_released_; });
      events_.push_back("released " + std::string(from_abi(request.client_id)));
    }
    const std::string_view where = pool.is_worker() ? "worker" : "I/O thread";
    answer.body(answer.self, to_abi(Bytes(protocol::as_bytes(where))));
  }

  std::vector<muster_api_claim> claims_{{api::produce, 3, 13, 9, MUSTER_SCOPE_BROKER, 0},
                                        {api::fetch, 4, 11, 12, MUSTER_SCOPE_BROKER, 0},
                                        {api::list_offsets, 1, 5, 6, MUSTER_SCOPE_BROKER, 0},
                                        {api::metadata, 0, 8, 9, MUSTER_SCOPE_BROKER, 0}};
  muster_broker_v1 table_{};
  std::atomic<std::uint64_t> ids_{0};
  SystemClock clock_;
  QuietObserver observer_;
  std::mutex mutex_;  // guards the next two members
  std::vector<std::string> events_;
  bool is_released_ = false;
  std::condition_variable changed_;

 protected:
  IoPool pool{1, 1, clock_};
  std::optional<Dispatcher> dispatcher;
  std::optional<Server> server;
  std::uint16_t port = 0;
};

TEST_F(SlowRequests, OrdinaryProduceAndFetchStayOnTheIoThread) {
  const Client client(port);
  EXPECT_EQ(ask(client, produce(Compression::none)), "I/O thread");
  EXPECT_EQ(ask(client, produce(Compression::none, "c", 1, 1'000'000)), "I/O thread");
  EXPECT_EQ(ask(client, padded(api::fetch, 1000)), "I/O thread");
}

TEST_F(SlowRequests, WhatDecompressesOrIsLargeRunsOnAWorker) {
  const Client client(port);
  for (const Compression codec :
       {Compression::gzip, Compression::snappy, Compression::lz4, Compression::zstd}) {
    EXPECT_EQ(ask(client, produce(codec)), "worker");
  }
  EXPECT_EQ(ask(client, list_offsets(5, "c")), "worker");
  EXPECT_EQ(ask(client, produce(Compression::none, "c", 2000)), "worker");
  EXPECT_EQ(ask(client, produce(Compression::none, "c", 3, 1'000'000)), "worker");
  EXPECT_EQ(ask(client, padded(api::fetch, large_request_bytes)), "worker");
  EXPECT_EQ(ask(client, padded(api::metadata)), "worker");
}

TEST_F(SlowRequests, AFetchThatMayContinueALargeSessionRunsOnAWorker) {
  const Client client(port);
  EXPECT_EQ(ask(client, padded(api::fetch, large_request_bytes)), "worker");
  EXPECT_EQ(ask(client, padded(api::fetch)), "worker");
}

TEST_F(SlowRequests, LaterRequestsOfTheConnectionWaitAndOtherClientsDoNot) {
  const Client slow(port);
  ASSERT_TRUE(slow.send(
      sockets::joined({produce(Compression::gzip, "held"), produce(Compression::none, "second"),
                       produce(Compression::zstd, "third")})));
  await_events(1);
  const Client other(port);
  EXPECT_EQ(ask(other, padded(api::fetch, 0, "other")), "I/O thread");
  release();
  EXPECT_EQ(response(slow), "worker");
  EXPECT_EQ(response(slow), "I/O thread");
  EXPECT_EQ(response(slow), "worker");
  EXPECT_THAT(await_events(5), ElementsAre("held", "other", "released held", "second", "third"));
}

TEST_F(SlowRequests, TheBrokerHearsOfAClosedConnectionAfterItsLastRequest) {
  const Client slow(port);
  ASSERT_TRUE(slow.send(padded(api::metadata, huge_request_bytes, "held")));
  await_events(1);
  server->close_connection(1);
  EXPECT_EQ(response(slow), "closed");
  const Client other(port);
  EXPECT_EQ(ask(other, padded(api::fetch, 0, "other")), "I/O thread");
  EXPECT_GE(server->receiving_bytes(), huge_request_bytes);
  release();
  EXPECT_THAT(await_events(4), ElementsAre("held", "other", "released held", "gone"));
}

TEST_F(SlowRequests, ADrainingServerStillRespondsToThem) {
  const Client slow(port);
  ASSERT_TRUE(slow.send(produce(Compression::gzip, "held")));
  await_events(1);
  server->drain();
  release();
  EXPECT_EQ(response(slow), "worker");
  EXPECT_EQ(response(slow), "closed");
}

TEST_F(SlowRequests, FullLanesDelayNoOtherKindOfWork) {
  struct Ordinary : Job {
    std::promise<void> ran;
    void run() override { ran.set_value(); }
  };
  std::vector<Client> held;
  for (const Buffer& frame : {produce(Compression::gzip, "held"), list_offsets(-3, "held"),
                              padded(api::metadata, large_request_bytes, "held"),
                              padded(api::metadata, huge_request_bytes, "held")}) {
    for (int i = 0; i < 5; ++i) ASSERT_TRUE(held.emplace_back(port).send(frame));
  }
  constexpr std::size_t running = 4 + 4 + 1;  // compressed, large and huge
  await_events(running);

  const Client other(port);
  EXPECT_EQ(ask(other, list_offsets(-1, "other")), "worker");
  const auto job = std::make_shared<Ordinary>();
  pool.run(job);
  EXPECT_EQ(job->ran.get_future().wait_for(sockets::patience), std::future_status::ready);
  const auto turn = std::make_shared<std::promise<void>>();
  pool.post_slow(SlowLane::shard, [turn] { turn->set_value(); });
  EXPECT_EQ(turn->get_future().wait_for(sockets::patience), std::future_status::ready);
  EXPECT_EQ(await_events(0).size(), running + 1);

  release();
  for (const Client& client : held) EXPECT_EQ(response(client), "worker");
}

TEST_F(SlowRequests, APluginsFetchRunsOnAWorker) {
  const auto where = std::make_shared<std::promise<std::string>>();
  const auto done = [where](const OwnedAnswer& answer) {
    where->set_value({answer.body.begin(), answer.body.end()});
  };
  dispatcher->call({api::fetch, 4, {}, {}, {}, {}}, {std::make_shared<CallReply>(done), 0});
  EXPECT_EQ(where->get_future().get(), "worker");
}

}  // namespace
}  // namespace muster::host
