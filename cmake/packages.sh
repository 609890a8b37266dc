# shellcheck shell=bash
# The system packages that ./dev needs, and how it installs them.

build_packages=(g++ cmake ninja-build ccache mold pkg-config git libboost1.81-dev libtomlplusplus-dev libspdlog-dev
  libfmt-dev libcli11-dev prometheus-cpp-dev librocksdb-dev libxxhash-dev libre2-dev libgtest-dev
  libgmock-dev libbenchmark-dev zlib1g-dev libsnappy-dev liblz4-dev libzstd-dev nlohmann-json3-dev libssl-dev)
# shellcheck disable=SC2034  # Used by ./dev.
clang_packages=(clang-19 libclang-rt-19-dev clang-tidy-19 clang-format-19)

has() { command -v "$1" >/dev/null; }

as_root() { if [ "$(id -u)" = 0 ]; then "$@"; else sudo "$@"; fi; }

name_requirements() {
  cat >&2 <<'H'
dev: Muster needs GCC 12 or Clang 19 or later, CMake 3.25, Ninja, pkg-config and the development files of
  Boost 1.81 or later, toml++, spdlog, fmt, CLI11, prometheus-cpp, RocksDB, xxHash, RE2, nlohmann-json,
  OpenSSL 3, zlib, Snappy, LZ4, Zstandard and GoogleTest. Optional: jemalloc, ccache, mold, Google Benchmark.
H
}

# install PACKAGE...: installs the missing ones with apt, through sudo if the user is not root.
# Does nothing on a system without dpkg.
install() {
  local package installed missing=() apt=(as_root env DEBIAN_FRONTEND=noninteractive apt-get -qq)
  has dpkg-query || return 0
  # dpkg-query fails if it does not know one of the packages, but still reports the others.
  installed=$(dpkg-query -W -f=' ${Package}=${db:Status-Status}' "$@" 2>/dev/null || true)
  for package; do
    [[ $installed == *" $package=installed"* ]] || missing+=("$package")
  done
  [ ${#missing[@]} -gt 0 ] || return 0
  if [ "$(id -u)" = 0 ] || has sudo; then
    echo "dev: installing ${missing[*]}"
    "${apt[@]}" update &&
      "${apt[@]}" install -y --no-install-recommends -o Dpkg::Use-Pty=0 "${missing[@]}" >/dev/null &&
      return 0
  fi
  echo "dev: cannot install packages; as root, run: apt-get install --no-install-recommends ${missing[*]}" >&2
  return 1
}

install_for_build() {
  if ! has dpkg-query && [ ! -d build ]; then name_requirements; fi
  # Another distribution may have the libraries under other names, so CMake has the last word.
  install "${build_packages[@]}" || has cmake
  install libjemalloc-dev ||
    echo "dev: building with glibc's allocator; commits and joins take more CPU" >&2
}

# The Rust crate is of edition 2024, which needs Rust 1.85. Lint needs rustfmt and Clippy.
# shellcheck disable=SC2030  # The change of PATH is meant to be local.
has_rust() (
  PATH=$PATH:$HOME/.cargo/bin
  minor=$(cargo -V 2>/dev/null | cut -d. -f2)
  [ "${minor:-0}" -ge 85 ] && { cargo fmt --version && cargo clippy -V; } >/dev/null 2>&1
)

# Debian 12 has a recent Rust only under the names that its browsers are built with.
rust_packages() {
  if grep -qs '^12' /etc/debian_version; then
    printf '%s\n' rustc-web cargo-web rustfmt-web rust-web-clippy
  else
    printf '%s\n' rustc cargo rustfmt rust-clippy
  fi
}

# Puts Debian's Prometheus on the PATH. It is only unpacked, because installing it starts a service
# that listens on every interface.
# shellcheck disable=SC2031  # has_rust changes only its own PATH.
unpack_prometheus() {
  local folder=${MUSTER_CACHE:-$HOME/.cache/muster}/prometheus
  PATH=$PATH:$folder/usr/bin
  if has prometheus && has promtool; then return 0; fi
  has apt-get && mkdir -p "$folder" && (
    cd "$folder" || exit
    apt-get -qq download prometheus 2>/dev/null || { as_root apt-get -qq update && apt-get -qq download prometheus; } &&
      dpkg-deb --extract prometheus_*.deb . && rm prometheus_*.deb
  )
}

# install_for_tests [go]: toolchains of the client and ABI tests. A test whose toolchain is missing
# is skipped, which is a failure with CI=true.
install_for_tests() {
  local want=() javac
  javac=$({ javac -version 2>&1 || true; } | sed -n 's/^javac \([0-9]*\).*/\1/p')
  [ "${javac:-0}" -ge 17 ] || want+=(openjdk-17-jdk-headless)
  has mvn || want+=(maven)
  python3 -c 'import ensurepip, venv' 2>/dev/null || want+=(python3 python3-venv python3-pip)
  has node || want+=(nodejs)
  has npm || want+=(npm)
  has dpkg-shlibdeps || want+=(dpkg-dev)
  has openssl || want+=(openssl)
  has curl || want+=(curl)
  has shellcheck || want+=(shellcheck)
  has file || want+=(file)
  has chromium || has chromium-browser || want+=(chromium)
  has abidiff || want+=(abigail-tools)
  has_rust || mapfile -t -O ${#want[@]} want < <(rust_packages)
  [ "${1:-}" != go ] || has go || want+=(golang-go)
  [ ${#want[@]} = 0 ] || install ca-certificates "${want[@]}" ||
    echo "dev: the tests that need ${want[*]} cannot run" >&2
  unpack_prometheus || echo "dev: the tests that need Prometheus cannot run" >&2
}
