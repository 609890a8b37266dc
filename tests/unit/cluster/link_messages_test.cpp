// The bytes of a link between hosts.
#include "dispatch/cluster/link_messages.hpp"

#include "unit/cluster/version_1.hpp"

#include <muster/protocol/types.hpp>

#include <gtest/gtest.h>

namespace muster::host::link_messages_test {
namespace {

using protocol::as_bytes;
using protocol::as_text;
using testing::link_version_1;

TEST(LinkMessages, AreWrittenAsInVersion1) {
  muster_request request{};
  request.api_key = 4;
  request.version = 5;
  request.connection = 6;
  request.deadline_ms = 7;
  request.node = MUSTER_NO_NODE;
  request.principal = {"User:u", 6};
  request.client_host = {"/::1", 4};
  request.listener = {"SSL", 3};
  request.key = {"", 0};
  request.body = to_abi(Bytes(as_bytes("body")));
  const LinkMessage messages[] = {LinkHello{1, 1, "prod", "x", "y", LinkLane::records},
                                  LinkStatus{{{"groups", 3, 7, true}}},
                                  LinkRequest{1, 2, "groups", 3, request},
                                  LinkResponse{1, LinkResponse::Kind::body, as_bytes("ok")},
                                  LinkClientGone{6},
                                  LinkCloseClient{6}};
  for (std::size_t i = 0; i < link_version_1.size(); ++i) {
    EXPECT_EQ(as_text(encode_link_message(messages[i])), link_version_1.at(i));
  }
}

TEST(LinkMessages, FieldsOfALaterReleaseAreIgnored) {
  for (const std::string_view bytes : link_version_1) {
    const std::string longer =
        std::string(bytes) + std::string(9, '\0') + "more";  // after no claimed principal or timing
    const auto message = decode_link_message(as_bytes(longer));
    ASSERT_TRUE(message);
    EXPECT_EQ(as_text(encode_link_message(*message)), bytes);
  }
  EXPECT_EQ(decode_link_message(as_bytes("\177new")).value().index(), 0U);
}

TEST(LinkMessages, CarryTheClientsTimingAndWhoClosedItsConnection) {
  for (const ReplyTiming timing : {ReplyTiming{.hold_ms = 2900},
                                   {.is_settling = true},
                                   {.can_relay = true},
                                   {.is_patient = true},
                                   {.commits_in_order = true}}) {
    const Buffer timed = encode_link_message(LinkRequest{1, 2, "groups", 3, {}, timing});
    EXPECT_EQ(std::get<LinkRequest>(decode_link_message(timed).value()).timing, timing);
  }
  // The hold, the unused field, and whether the client settles.
  const Buffer settling = encode_link_message(LinkRequest{1, 2, "groups", 3, {}, {0x0102, true}});
  EXPECT_TRUE(as_text(settling).ends_with(std::string_view("\1\2\0\0\1", 5)));
  const Buffer gone = encode_link_message(LinkClientGone{6, ClosedBy::client});
  EXPECT_EQ(std::get<LinkClientGone>(decode_link_message(gone).value()).closed_by,
            ClosedBy::client);
  const Buffer release = encode_link_message(LinkRelease{6});
  EXPECT_EQ(std::get<LinkRelease>(decode_link_message(release).value()).connection, 6U);
}

TEST(LinkMessages, AreWrittenAsInVersion2) {
  using namespace std::string_view_literals;
  muster_request request{};
  request.claimed_principal = {"User:u", 6};
  const Buffer named = encode_link_message(LinkRequest{1, 2, "groups", 3, request});
  EXPECT_TRUE(as_text(named).ends_with("\7User:u"));
  const auto ask = "\7\0\0\0\0\0\0\0\6\2h\1\2\0\0\0\3\0\0\0\2\2t"sv;
  const auto verdicts = "\10\0\0\0\0\0\0\0\6\0\0\0\11\2\1"sv;
  EXPECT_EQ(as_text(encode_link_message(LinkAsk{6, "h", true, {{3, 2, "t"}}})), ask);
  EXPECT_EQ(as_text(encode_link_message(LinkVerdicts{6, 9, as_bytes("\1")})), verdicts);
  for (const std::string_view bytes : {as_text(named), ask, verdicts}) {
    EXPECT_EQ(as_text(encode_link_message(decode_link_message(as_bytes(bytes)).value())), bytes);
    EXPECT_FALSE(decode_link_message(as_bytes(bytes.substr(0, bytes.size() - 1))));
  }
}

TEST(LinkMessages, AreWrittenAsInVersion3) {
  using namespace std::string_view_literals;
  const auto can_relay = [](Bytes bytes) {
    return std::get<LinkRequest>(decode_link_message(bytes).value()).timing.can_relay;
  };
  const Buffer kept = encode_link_message(LinkRequest{1, 2, "groups", 3, {}, {.can_relay = true}});
  EXPECT_TRUE(as_text(kept).ends_with("\0\0\0\0\0\0\1"sv));
  EXPECT_TRUE(can_relay(kept));
  EXPECT_FALSE(can_relay(as_bytes(link_version_1[2])));
  const Buffer relay = encode_link_response(1, {AnswerKind::relay, {}, {}});
  EXPECT_EQ(as_text(relay), "\4\0\0\0\0\0\0\0\1\4\1"sv);
  EXPECT_TRUE(decode_link_message(relay));
}

TEST(LinkMessages, AReachIsWrittenAsByRelease040) {
  using namespace std::string_view_literals;
  const Reach reach{"a:1", {{2, true, "k:9"}}, {"b:1"}, false, true};
  const auto bytes = "\13\4a:1\2\0\0\0\2\1\4k:9\2\4b:1\0\1"sv;
  EXPECT_EQ(as_text(encode_link_message(reach)), bytes);
  EXPECT_EQ(std::get<Reach>(decode_link_message(as_bytes(bytes)).value()), reach);
  for (std::size_t size = 1; size < bytes.size(); ++size) {
    EXPECT_FALSE(decode_link_message(as_bytes(bytes.substr(0, size)))) << size;
  }
}

TEST(LinkMessages, TruncatedOnesAreMalformed) {
  for (const std::string_view bytes : link_version_1) {
    for (std::size_t size = 0; size < bytes.size(); ++size) {
      EXPECT_FALSE(decode_link_message(as_bytes(bytes.substr(0, size)))) << size;
    }
  }
}

TEST(LinkMessages, SharedPartsBecomeOneBody) {
  const muster_bytes parts[] = {to_abi(Bytes(as_bytes("o"))), to_abi(Bytes(as_bytes("k")))};
  const Answer answer{AnswerKind::shared, {}, SharedParts(parts, 2, nullptr, nullptr)};
  EXPECT_EQ(as_text(encode_link_response(1, answer)), link_version_1[3]);
}

}  // namespace
}  // namespace muster::host::link_messages_test
