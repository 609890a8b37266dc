#!/bin/bash
# build.sh COMMIT: builds the host and the plugins of a release from Git history, once, and prints the executable's path.
# The build is kept in ${MUSTER_CACHE:-~/.cache/muster}/released.
set -euo pipefail
checkout=$(cd "$(dirname "$0")/../../.." && pwd)
folder=${MUSTER_CACHE:-$HOME/.cache/muster}/released/$1
mkdir -p "$folder"
# Tests that run at once may need the same release.
exec 9<"$folder"
flock 9
if [ ! -f "$folder/.built" ]; then
  git -C "$checkout" cat-file -e "$1^{commit}" 2>/dev/null ||
    { echo "FAIL the checkout lacks the commit $1; run git fetch --unshallow" >&2; exit 1; }
  git -C "$checkout" archive "$1" | tar -x -C "$folder"
  (cd "$folder" && cmake --preset release --log-level=NOTICE && ninja -C build/release -j "$(nproc)" muster plugins/all) >&2
  touch "$folder/.built"
fi
echo "$folder/build/release/bin/muster"
