#!/bin/bash
# Cross-builds Muster for arm64 into build/arm64, and runs it under qemu-user. It needs Debian on x86-64 with
# Linux 6.7 or later, and the test programs of build/release.
set -euo pipefail
cd "$(dirname "$0")/../../.."
# shellcheck source=cmake/packages.sh
. cmake/packages.sh
has_version 16 aarch64-linux-gnu-g++ -dumpversion || { echo "FAIL put an aarch64-linux-gnu-g++ of GCC 16 or later on the PATH"; exit 1; }
install qemu-user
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
  mapfile -t libraries < <(printf '%s\n' "${build_packages[@]}" | grep -- -dev)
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

# The host runs itself as a child process, so the kernel must know the emulator. It does in these namespaces only.
export MUSTER_BUILD=$build QEMU_LD_PREFIX=$ARM64_ROOT
unshare --map-root-user --mount bash -ex <<'TESTS'
mount -t binfmt_misc none /proc/sys/fs/binfmt_misc
echo ":arm64:M:16:\x02\x00\xb7\x00:\xfe\xff\xff\xff:$(command -v qemu-aarch64):" >/proc/sys/fs/binfmt_misc/register
"$MUSTER_BUILD/bin/protocol_test" --gtest_brief=1
# x86-64 wrote the data of all releases.
build/release/bin/released_test --gtest_filter='*Whole*' --gtest_brief=1 </dev/null
for release in 19a6d954 6584f446 37e0082f; do tests/support/python.sh tests/system/released/gateway_test.py $release </dev/null; done
tests/with-muster.sh --build "$MUSTER_BUILD" tests/clients/kit.sh {} librdkafka </dev/null
TESTS
echo "PASS arm64"
