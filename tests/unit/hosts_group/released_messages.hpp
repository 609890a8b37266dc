// Messages of the hosts' group in version 1 of the format. Running hosts send these bytes, so they
// must never change.
#pragma once

#include <string_view>

namespace muster::testing {

using std::string_view_literals::operator""sv;

inline constexpr std::string_view released_metadata =
    "\0\1"       // version
    "\2a"        // id
    "\4h:1"      // address
    "\1"         // flags
    "\4n=3"      // requirements
    "\3\0\xff"   // details
    "\3"         // shards
    "\2"         // standing
    "\5"         // assignments
    "\xac\2"     // generation
    "\3\0\2"sv;  // owned

inline constexpr std::string_view released_table =
    "\0\1"      // version
    "\1\1"      // no refusal
    "\4n=3"     // requirements
    "\3\2x\2y"  // details
    "\4"        // three hosts
    "\x0c"
    "\2a\4h:1\0\3m1\0"  // length, id, address, flags, member id, index of the details
    "\x0c"
    "\2b\4h:2\1\3m2\1"  //
    "\x0c"
    "\2c\4h:3\0\3m3\0"  //
    "\4\4\0\1"sv;       // owners

inline constexpr std::string_view released_refusal = "\0\1\3no\2a\1\1\1\1"sv;

}  // namespace muster::testing
