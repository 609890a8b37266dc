// Assertions shared by the tests that send malformed requests to a group protocol.
#pragma once

#include <gtest/gtest.h>
#include <muster/testing/protocol_rig.hpp>

#include <cstdint>

namespace muster::testing {

// Sends requests to a protocol, checks every result, and counts what happened to them.
struct GarbageTally {
  int rejected = 0;  // `route` could not parse the body, so the host would close the connection
  int routed = 0;

  void feed(ProtocolRig& rig, RequestSpec spec, std::int16_t kafka_error) {
    SCOPED_TRACE(::testing::Message() << "API " << spec.api_key << " version " << spec.version
                                      << " body " << ::testing::PrintToString(spec.body));
    const Routed route = rig.route(spec);
    const auto [code, error_response] = rig.try_refuse(spec, kafka_error);
    EXPECT_EQ(code, error_response.empty() ? MUSTER_INVALID_ARGUMENT : MUSTER_OK);
    if (route.code != MUSTER_OK) {
      ++rejected;
      EXPECT_EQ(route.code, MUSTER_INVALID_ARGUMENT);
      expect_rejected(rig.decide(spec));
      return;
    }
    ++routed;
    for (const RoutedPart& part : route.parts) {
      spec.body = part.body;
      spec.key = part.key;
      expect_handled(rig.decide(spec));
    }
    // A client may send the same request again.
    if (!route.parts.empty()) expect_handled(rig.decide(spec));
  }

  // Fails if the generated requests exercised only one of the two paths.
  void expect_both_paths() const {
    EXPECT_GT(rejected, 0);
    EXPECT_GT(routed, 0);
  }

  static void expect_rejected(const Outcome& outcome) {
    EXPECT_EQ(outcome.code, MUSTER_INVALID_ARGUMENT) << outcome.error;
  }

  // The request was rejected as malformed, responded to, or parked.
  static void expect_handled(const Outcome& outcome) {
    if (outcome.code != MUSTER_OK) {
      expect_rejected(outcome);
    } else {
      EXPECT_NE(outcome.response.has_value(), !outcome.parks.empty());
    }
  }
};

}  // namespace muster::testing
