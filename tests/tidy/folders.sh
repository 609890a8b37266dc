#!/bin/bash
# Checks the folder rules of STYLE.md in the current directory. Reads the tree's files from standard input.
set -u
files=$(cat)

top_level() {
  grep / <<<"$files" | grep -vE '^(\.ci|\.github|cmake|config|docs|host|plugins|protocol|sdk|tests)/' |
    sed 's/$/:1: is in no top-level folder of the layout/'
}

# Plugins are outside the folders named common, and the libraries that they share are inside.
plugins() {
  local list
  grep -E '^plugins/.+/CMakeLists\.txt$' <<<"$files" | while read -r list; do
    if [[ $list == */common/* ]]; then
      ! grep -q muster_add_plugin "$list" || echo "$list:1: a plugin among the shared libraries"
    else
      grep -q muster_add_plugin "$list" || echo "$list:1: a library among the plugins; move it into common/"
    fi
  done
}

# One line for each include from a folder of host/ into one beside it: FOLDER OTHER FILE:LINE
host_includes() {
  # shellcheck disable=SC2016  # These are awk's fields.
  grep -E '^host/.*\.[ch]pp$' <<<"$files" | xargs -r awk -F'"' '/^#include "/ {
    n = split(FILENAME, from, "/"); m = split("host/" $2, to, "/"); parent = ""
    for (i = 1; i < n && i < m && from[i] == to[i]; i++) parent = parent from[i] "/"
    if (i < n && i < m) print parent from[i], parent to[i], FILENAME ":" FNR
  }'
}

host() {
  local includes cycle
  includes=$(host_includes)
  awk '$1 !~ /^host\/(admin|author|cli)/ && $2 ~ /^host\/(admin|author|cli)$/ {
    print $3 ": the server may not include " $2 }' <<<"$includes"
  cycle=$(cut -d' ' -f1,2 <<<"$includes" | tsort 2>&1 >/dev/null | grep -o 'host/.*' | sort -u | xargs)
  [ -z "$cycle" ] || echo "host:1: these folders include each other: $cycle"
}

! { top_level; plugins; host; } | grep .
