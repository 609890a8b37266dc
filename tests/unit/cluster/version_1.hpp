// One message of each type of link version 1. Later versions have only added to them, so these
// bytes never change.
#pragma once

#include <array>
#include <string_view>

namespace muster::testing {

using std::string_view_literals::operator""sv;

inline constexpr std::array link_version_1{
    // Hello: versions 1 to 1, deployment, from, to, lane.
    "\1\0\1\0\1\5prod\2x\2y\1"sv,
    // Status: one entry of space, shard, epoch and whether it is active.
    "\2\2\7groups\0\0\0\3\0\0\0\0\0\0\0\7\1"sv,
    // Request: number, generation, space, shard, API, version, connection, deadline, node,
    // principal, a null client id, client host, listener, an empty key, body.
    "\3\0\0\0\0\0\0\0\1\0\0\0\0\0\0\0\2\7groups\0\0\0\3\0\4\0\5\0\0\0\0\0\0\0\6\0\0\0\7"
    "\377\377\377\377\7User:u\0\5/::1\4SSL\1\5body"sv,
    // Response: number, kind, body.
    "\4\0\0\0\0\0\0\0\1\0\3ok"sv,
    // Client gone and close client: connection.
    "\5\0\0\0\0\0\0\0\6"sv,
    "\6\0\0\0\0\0\0\0\6"sv,
};

}  // namespace muster::testing
