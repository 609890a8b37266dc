#!/bin/bash
# Cross-builds Muster for arm64 into build/arm64, and runs it under qemu-user. It needs Debian on x86-64, and the
# test programs of build/release.
set -euo pipefail
cd "$(dirname "$0")/../../.."
# shellcheck source=cmake/packages.sh
. cmake/packages.sh
install g++-aarch64-linux-gnu qemu-user
export ARM64_ROOT=${MUSTER_CACHE:-$HOME/.cache/muster}/arm64
build=$PWD/build/arm64

# The arm64 libraries are only unpacked, because some of their packages conflict with those of x86-64.
unpack_libraries() (
  state=$(mktemp -d)
  trap 'rm -rf "$state"' EXIT
  mkdir -p "$state"/{lists,archives}/partial "$ARM64_ROOT"
  touch "$state/status"
  cat >"$state/config" <<CONFIG
APT::Architecture arm64;
APT::Architectures { arm64; };
APT::Sandbox::User $(id -un);
Dir::State::lists "$state/lists";
Dir::State::status "$state/status";
Dir::Cache "$state";
CONFIG
  export APT_CONFIG=$state/config
  apt-get -qq update
  mapfile -t libraries < <(printf '%s\n' libc6-dev "${build_packages[@]}" | grep -- -dev)
  choose offered_versions "${libraries[@]}"
  apt-get -qq install --download-only --no-install-recommends "${chosen[@]}"
  for package in "$state"/archives/*.deb; do dpkg-deb --extract "$package" "$ARM64_ROOT"; done
  find "$ARM64_ROOT" -lname '/*' -printf '%l\n%p\n' | while read -r target && read -r link; do ln -sfn "$ARM64_ROOT$target" "$link"; done
  [ -e "$ARM64_ROOT/lib" ] || ln -s usr/lib "$ARM64_ROOT/lib"
  touch "$ARM64_ROOT/unpacked"
)
[ -f "$ARM64_ROOT/unpacked" ] || unpack_libraries

cmake --preset release -B "$build" --log-level=NOTICE --toolchain "$PWD/tests/system/platforms/arm64.cmake"
ninja -C "$build" -j "${CMAKE_BUILD_PARALLEL_LEVEL:-$(nproc)}" muster plugins/all protocol_test
qemu=(qemu-aarch64 -L "$ARM64_ROOT")
"${qemu[@]}" "$build/bin/protocol_test" --gtest_brief=1

# To the tests, this folder is a build whose host is the emulated one.
export MUSTER_BUILD=$build/emulated
mkdir -p "$MUSTER_BUILD/bin"
printf '#!/bin/sh\nexec %s "$@"\n' "${qemu[*]@Q} ${build@Q}/bin/muster" >"$MUSTER_BUILD/bin/muster"
chmod +x "$MUSTER_BUILD/bin/muster"
# x86-64 wrote the data of all releases.
build/release/bin/released_test --gtest_filter='*Whole*'
tests/support/python.sh tests/system/released/gateway_test.py 19a6d954
tests/with-muster.sh --build "$MUSTER_BUILD" tests/clients/kit.sh {} librdkafka
echo "PASS arm64"
