#!/bin/bash
# build.sh COMMIT [--optimized]: builds the host and the plugins of a release from Git history, once, and prints the
# executable's path. The build is kept in ${MUSTER_CACHE:-~/.cache/muster}/released. Only a benchmark needs it optimised.
set -euo pipefail
checkout=$(cd "$(dirname "$0")/../../.." && pwd)
folder=${MUSTER_CACHE:-$HOME/.cache/muster}/released/$1
if [ "${2:-}" != --optimized ] && command -v clang++-22 >/dev/null; then
  # The override also replaces the levels that single targets set. ccache would not notice it.
  export CC=clang-22 CXX=clang++-22 CCC_OVERRIDE_OPTIONS='# O0 +-g0 +-w' CCACHE_DISABLE=1
  folder+=-unoptimized
fi
mkdir -p "$folder"
# Tests that run at once may need the same release.
exec 9<"$folder"
flock 9
if [ ! -f "$folder/.built" ]; then
  git -C "$checkout" cat-file -e "$1^{commit}" 2>/dev/null ||
    { echo "FAIL the checkout lacks the commit $1; run git fetch --unshallow" >&2; exit 1; }
  git -C "$checkout" archive "$1" | tar -x -C "$folder"
  (cd "$folder" && cmake --preset release --log-level=NOTICE && ninja -C build/release -j "${DEV_JOBS:-$(nproc)}" muster plugins/all) >&2
  touch "$folder/.built"
fi
echo "$folder/build/release/bin/muster"
