#!/bin/bash
# Holds tidy.sh itself: a tree with one offence of each kind, and what must be said about it; nothing about the rest.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
tree=$(mktemp -d)
trap 'rm -rf "$tree"' EXIT
cd "$tree"

# put FILE: writes it from standard input below a first line that says what it is.
put() {
  mkdir -p "$(dirname "$1")"
  { echo "// A fixture."; cat; } >"$1"
}

put host/net/loads.cpp <<<'#include <boost/asio/post.hpp>
#include <boost/dll/shared_library.hpp>'
put host/runtime/knows.cpp <<<'constexpr int key = ConsumerGroupHeartbeat;
// share.version is no business of this file'
put host/config/group_configs.cpp <<<'// consumer groups have options'
put host/runtime/api_kinds.cpp <<<'// consumer groups have heartbeats'
put host/net/keys.cpp <<<'bool joins = key == 11;
bool other = request.api_key != 0;
constexpr std::int16_t produce_key = 0;
constexpr std::int16_t apis_with_records[] = {1, 78};
constexpr muster_api_claim claim{18, 0, 5};
call.api_key = 3;
std::int16_t api_key = 0;  // key == 11
constexpr std::int16_t last_with_one_key = 3;
bool fetches = key >= 0 && key == protocol::api::fetch;'
put host/config/ids.cpp <<<'auto id = "org.muster.store.kafka";
auto reserved_prefix = "org.muster.";'
put host/runtime/near.hpp <<<'#pragma once'
put host/runtime/uses.cpp <<<'#include "near.hpp"
#include "host/runtime/near.hpp"
#include "plugins/groups/consumer/group.hpp"
#include <muster/abi/plugin.h>
#include <muster/sdk/plugin.hpp>
#include <unistd.h>'
put plugins/groups/streams/tasks.hpp <<<'#pragma once'
put plugins/groups/consumer/group.hpp <<<'#pragma once'
put plugins/groups/consumer/deep/join.cpp <<<'#include "group.hpp"
#include "plugins/groups/streams/tasks.hpp"
#include "../../streams/tasks.hpp"
#include "host/runtime/near.hpp"
#include <muster/sdk/plugin.hpp>
#include <patterns/pattern.hpp>
#include <spdlog/spdlog.h>
#include <vector>'
put protocol/src/codec.cpp <<<'#include <zlib.h>'
put sdk/include/muster/abi/types.h <<<'#ifndef MUSTER_ABI_TYPES_H
#include <stdint.h>
#include <string>'
put host/cli/twice.hpp <<<'#include <string>'
put host/cli/names.cpp <<<'struct ConnectionManager {};
// a helper in words is fine, "utils" in a text too
const char* text = "helper";'
put host/cli/text_utils.cpp </dev/null
put host/cli/open.cpp <<<'// TODO: this
auto name = "/tmp/XXXXXX";'
put host/net/upward.cpp <<<'#include "cli/twice.hpp"'
put host/admin/api/routes.hpp <<<'#pragma once
#include "admin/http/server.hpp"'
put host/admin/http/server.hpp <<<'#pragma once
#include "admin/api/routes.hpp"
#include "runtime/near.hpp"'
put scripts/run.txt </dev/null
put plugins/codecs/CMakeLists.txt <<<'muster_plugin_library(codecs)'
put plugins/common/store/CMakeLists.txt <<<'muster_add_plugin(store)'
mkdir -p plugins/offsets
echo 'int x;' >plugins/offsets/bare.cpp

"$here/tidy.sh" "$tree" >found.txt 2>&1 && { echo "tidy.sh found nothing"; exit 1; }
sort found.txt | diff - <(sort <<'W'
host:1: these folders include each other: host/admin/api host/admin/http
host/net/upward.cpp:2: the server may not include host/cli
scripts/run.txt:1: is in no top-level folder of the layout
plugins/codecs/CMakeLists.txt:1: a library among the plugins; move it into common/
plugins/common/store/CMakeLists.txt:1: a plugin among the shared libraries
host/cli/text_utils.cpp:1: 'helper', 'manager' or 'utils' in a file's name
host/cli/names.cpp:2: 'Manager' in a name says nothing; say what it does
host/cli/open.cpp:2: an open end: finish it, or name it in docs/compatibility.md
host/cli/twice.hpp:1: nothing keeps it from being included twice
host/config/ids.cpp:2: 'org.muster.store.kafka': the host names no plugin; see config/rebind.toml
host/config/group_configs.cpp:2: 'consumer groups': the host knows no group type
host/net/keys.cpp:2: an API key as a number; use protocol::api or runtime/api_kinds.hpp
host/net/keys.cpp:3: an API key as a number; use protocol::api or runtime/api_kinds.hpp
host/net/keys.cpp:4: an API key as a number; use protocol::api or runtime/api_kinds.hpp
host/net/keys.cpp:5: an API key as a number; use protocol::api or runtime/api_kinds.hpp
host/net/keys.cpp:6: an API key as a number; use protocol::api or runtime/api_kinds.hpp
host/net/keys.cpp:7: an API key as a number; use protocol::api or runtime/api_kinds.hpp
host/net/loads.cpp:3: may not include boost/dll/shared_library.hpp here
host/runtime/knows.cpp:2: 'ConsumerGroup': the host knows no group type
host/runtime/knows.cpp:3: 'share.version': the host knows no group type
host/runtime/uses.cpp:4: may not include plugins/groups/consumer/group.hpp here
host/runtime/uses.cpp:6: may not include muster/sdk/plugin.hpp here
plugins/groups/consumer/deep/join.cpp:3: may not include plugins/groups/streams/tasks.hpp here
plugins/groups/consumer/deep/join.cpp:4: may not include ../../streams/tasks.hpp here
plugins/groups/consumer/deep/join.cpp:5: may not include host/runtime/near.hpp here
plugins/groups/consumer/deep/join.cpp:8: may not include spdlog/spdlog.h here
plugins/offsets/bare.cpp:1: starts without a comment that says what it is
protocol/src/codec.cpp:2: may not include zlib.h here
sdk/include/muster/abi/types.h:4: may not include string here
W
) && echo "tidy.sh says what it should"
