# The rules of STYLE.md that a line-by-line reading can hold. Called by tidy.sh with all C and C++ files, relative to the root.
# Variables: third_party (file), allowed_group_words (regular expression of host files). Prints FILE:LINE: what; exit 1 if any.

BEGIN {
  while ((getline row < third_party) > 0)
    if (row !~ /^#/ && split(row, part, " ") >= 2) { ++rows; owner[rows] = part[1]; header[rows] = part[2] }
  for (i = 1; i < ARGC; i++) exists[ARGV[i]] = 1
  # Names that belong to one group type: its APIs, its records, its feature.
  group_words = "consumer[ _.-]?groups?|streams[ _.-]?groups?|share[ _.-]?groups?|classic[ _.-]?groups?" \
    "|join[ _]?group|sync[ _]?group|leave[ _]?group|describe[ _]?groups|list[ _]?groups|delete[ _]?groups" \
    "|offset[ _]?commit|offset[ _]?fetch|offset[ _]?delete|share[ _]?fetch|share[ _]?acknowledge" \
    "|(group|share|streams|transaction)[.]version"
  # An API key that is compared with a number, set to one or claimed by one. A member may start as 0.
  bare_key = "[^a-z_](api_)?key_? [=!]= [0-9]|api_key_? = [1-9]|muster_api_claim[ a-z_=]*[{][0-9]" \
    "|int16_t [a-z_]*(apis[a-z_]*|keys)[[][]] = [{][0-9]"
}

function report(line, what) {
  print FILENAME ":" line ": " what
  ++found
}

# A constant such as last_with_one_key is a version.
function has_bare_key(code) {
  return code ~ bare_key || (code ~ /constexpr std::int16_t [a-z_]*key = [0-9]/ && code !~ /_with_/)
}

FNR == 1 {
  end_of_file()
  file = FILENAME
  is_header = file ~ /\.(h|hpp)$/
  in_comment = in_raw = once = 0
  own_header = file
  sub(/^.*\//, "", own_header)
  sub(/\.(c|cpp)$/, ".h", own_header)
  # What a .cpp with a header of its own is, its header says; what a test is, its tests' names say.
  if ($0 !~ /^(\/\/|\/\*)/ && !($0 ~ /^#include/ && index($0, own_header)) && file !~ /_test\.cpp$/)
    report(1, "starts without a comment that says what it is")
}

{
  if (/^ *#pragma once/ || (file ~ /\.h$/ && /^#ifndef [A-Z_0-9]+_H_?$/)) once = 1
  if (/(^|[^A-Za-z])(TODO|FIXME|XXX)([^A-Za-z]|$)/) report(FNR, "an open end: finish it, or name it in docs/compatibility.md")
  if (/\/(home|root|Users|mnt)\//) report(FNR, "a path of one machine")
  if (file ~ /^host\// && file !~ allowed_group_words && match(tolower($0), group_words))
    report(FNR, "'" substr($0, RSTART, RLENGTH) "': the host knows no group type")
  if (file ~ /^host\// && match($0, /org\.muster\.[a-z][a-z.-]*/))
    report(FNR, "'" substr($0, RSTART, RLENGTH) "': the host names no plugin; see config/rebind.toml")
  if (/^ *# *include/) { include_line(); next }
  code = strip($0)
  if (file ~ /^host\// && file != "host/config/muster_apis.hpp" && has_bare_key(code))
    report(FNR, "an API key as a number; use protocol::api or runtime/api_kinds.hpp")
  if (match(tolower(code), /(helper|manager|utils)/))
    report(FNR, "'" substr(code, RSTART, RLENGTH) "' in a name says nothing; say what it does")
}

END {
  end_of_file()
  exit found > 0
}

function end_of_file() {
  if (file == "") return
  if (is_header && !once) { print file ":1: nothing keeps it from being included twice"; ++found }
}

# --- code without comments and literals

function strip(line,    at, delimiter) {
  if (in_raw) {
    at = index(line, raw_end)
    if (!at) return ""
    line = substr(line, at + length(raw_end))
    in_raw = 0
  }
  if (in_comment) {
    at = index(line, "*/")
    if (!at) return ""
    line = substr(line, at + 2)
    in_comment = 0
  }
  if (match(line, /R"[^( ]*\(/)) {
    delimiter = substr(line, RSTART + 2, RLENGTH - 3)
    raw_end = ")" delimiter "\""
    at = index(substr(line, RSTART), raw_end)
    if (at) return strip(substr(line, 1, RSTART - 1) "\"\"" substr(line, RSTART + at - 1 + length(raw_end)))
    in_raw = 1
    line = substr(line, 1, RSTART - 1)
  }
  gsub(/"([^"\\]|\\.)*"/, "\"\"", line)
  gsub(/'([^'\\]|\\.)'/, "0", line)
  sub(/\/\/.*/, "", line)
  while (match(line, /\/\*([^*]|\*+[^*\/])*\*+\//)) line = substr(line, 1, RSTART - 1) " " substr(line, RSTART + RLENGTH)
  at = index(line, "/*")
  if (at) { in_comment = 1; line = substr(line, 1, at - 1) }
  return line
}

# --- who may include what

function include_line(    name, quoted) {
  name = $0
  sub(/^ *# *include *[<"]/, "", name)
  sub(/[>"].*$/, "", name)
  quoted = $0 ~ /include *"/
  if (name ~ /^(muster\/abi|muster\/sdk|muster\/protocol|muster\/testing)\// && quoted) quoted = 0
  if (!may_include(name, quoted)) report(FNR, "may not include " name " here")
}

function standard(name) {
  return name ~ /^[a-z_0-9]+$/ || name ~ /^(stddef|stdint|string|stdio|stdlib|errno|math|limits|assert)\.h$/ ||
    name ~ /^([a-z]+intrin|arm_acle)\.h$/
}

function posix(name) { return name ~ /^(sys\/[a-z]+|unistd|fcntl|signal|dlfcn|poll|spawn|pthread|sched|link|elf|execinfo|malloc)\.h$/ }

function third(name,    i) {
  for (i = 1; i <= rows; i++) if (file ~ owner[i] && name ~ header[i]) return 1
  return 0
}

# room: the folder whose own headers a file may name in quotes.
function own(name, room,    base) {
  base = file
  sub(/[^\/]*$/, "", base)
  if (name ~ /\.\./) return 0
  return (base name) in exists || (room name) in exists || (name in exists && index(name, room) == 1)
}

function may_include(name, quoted,    room) {
  if (file ~ /^sdk\/include\/muster\/abi\//)
    return quoted ? own(name, "sdk/include/muster/abi/") : name ~ /^(stddef|stdint)\.h$/ || name ~ /^muster\/abi\//
  if (file ~ /^sdk\/include\//) return quoted ? 0 : standard(name) || name ~ /^muster\/(abi|sdk)\//
  if (file ~ /^sdk\//) return quoted ? own(name, "sdk/") : standard(name) || name ~ /^muster\/(abi|sdk|testing)\// || third(name)
  room = file ~ /^protocol\/client\// ? "protocol/client/" : "protocol/"
  if (file ~ /^protocol\//) return quoted ? own(name, room) : standard(name) || name ~ /^muster\/protocol\// || third(name)
  if (file ~ /^plugins\/offsets\/upstream\// && quoted && own(name, "plugins/offsets/upstream/")) return 1  # a plugin of its own
  if (file ~ /^plugins\//) {
    room = file
    if (file ~ /^plugins\/assignors\/common\//) match(room, /^plugins\/[^\/]+\/[^\/]+\/[^\/]+\//)
    else if (file ~ /^plugins\/(groups|assignors|stores|brokers|common)\//) match(room, /^plugins\/[^\/]+\/[^\/]+\//)
    else match(room, /^plugins\/[^\/]+\//)
    room = substr(room, 1, RLENGTH)
    return quoted ? own(name, room) : standard(name) || name ~ /^muster\/(abi|sdk|protocol)\// || third(name)
  }
  if (file ~ /^host\//) {
    if (quoted && own(name, "host/")) return 1
    return standard(name) || posix(name) || name ~ /^muster\/(abi|protocol)\// || third(name)
  }
  return 1
}
