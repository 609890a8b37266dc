# shellcheck shell=bash
# The system packages that ./dev needs, and how it installs them.

# A package is written NAME or NAME>=VERSION. Of several that are joined by |, the first that apt has is taken.
build_packages=(g++ cmake ninja-build ccache mold git 'libboost-dev>=1.81|libboost1.81-dev' libtomlplusplus-dev
  libspdlog-dev libfmt-dev libcli11-dev prometheus-cpp-dev librocksdb-dev libxxhash-dev libre2-dev libgtest-dev
  libgmock-dev libbenchmark-dev zlib1g-dev libsnappy-dev liblz4-dev libzstd-dev nlohmann-json3-dev libssl-dev
  'libboost-url-dev|libboost-url1.81-dev' libutfcpp-dev)
[ "$(uname -m)" != x86_64 ] || build_packages+=(libjemalloc-dev)
# shellcheck disable=SC2034  # Used by ./dev.
clang_packages=(clang-22 libclang-rt-22-dev clang-format-22)
# Debian 12 has a recent Rust only under the names that its browsers are built with.
rust_packages=('rustc>=1.85|rustc-web' 'cargo>=1.85|cargo-web' 'rustfmt>=1.85|rustfmt-web' 'rust-clippy>=1.85|rust-web-clippy')

has() { command -v "$1" >/dev/null; }

as_root() { if [ "$(id -u)" = 0 ]; then "$@"; else sudo "$@"; fi; }

# Whether the active conda environment provides the compiler, and so the libraries too.
builds_with_conda() { [ -n "${CONDA_PREFIX:-}" ] && [ -x "$CONDA_PREFIX/bin/c++" ]; }

# Whether the compiler is the one that Muster is checked with.
builds_with_gcc_16() { [ "$("${CXX:-c++}" -dumpversion | cut -d. -f1)" = 16 ]; }

name_requirements() {
  cat >&2 <<'H'
dev: Muster needs GCC 12 or Clang 19 or later, CMake 3.25, Ninja and the development files of
  Boost 1.81 or later with Boost.URL, toml++, spdlog, fmt, CLI11, prometheus-cpp, RocksDB, xxHash, RE2, nlohmann-json,
  utfcpp, OpenSSL 3, zlib, Snappy, LZ4, Zstandard and GoogleTest. Optional: jemalloc, ccache, mold, Google Benchmark.
  On any Linux, conda provides them without root: conda env create -f environment.yml && conda activate muster
H
}

# These two print "NAME VERSION" for each of the names that is installed, or that apt can install.
installed_versions() {
  # dpkg-query fails if it does not know one of the packages, but still reports the others.
  { dpkg-query -W -f='${db:Status-Status} ${Package} ${Version}\n' "$@" 2>/dev/null || true; } | sed -n 's/^installed //p'
}
offered_versions() {
  LC_ALL=C apt-cache policy "$@" | awk '/^[^ ]/ { sub(/:.*/, ""); name = $0 } /^  Candidate: [0-9]/ { print name, $2 }'
}

# choose LOOKUP PACKAGE...: sets `chosen` to the names that LOOKUP has in a sufficient version, and `lacking`
# to the packages for which it has none.
choose() {
  local package choice name version names=()
  local -A versions=()
  chosen=() lacking=()
  for package in "${@:2}"; do
    for choice in ${package//|/ }; do names+=("${choice%>=*}"); done
  done
  while read -r name version; do versions[$name]=$version; done < <("$1" "${names[@]}")
  for package in "${@:2}"; do
    for choice in ${package//|/ }; do
      name=${choice%>=*}
      [ -n "${versions[$name]:-}" ] || continue
      [ "$name" = "$choice" ] || dpkg --compare-versions "${versions[$name]}" ge "${choice#*>=}" || continue
      chosen+=("$name")
      continue 2
    done
    lacking+=("$package")
  done
}

# install PACKAGE...: installs the missing ones with apt, through sudo if the user is not root. If apt lacks
# some, it installs the others and fails. Does nothing on a system without dpkg.
install() {
  local chosen lacking updated=yes apt=(as_root env DEBIAN_FRONTEND=noninteractive apt-get -qq)
  has dpkg-query || return 0
  choose installed_versions "$@"
  [ ${#lacking[@]} -gt 0 ] || return 0
  { [ "$(id -u)" = 0 ] || has sudo; } && "${apt[@]}" update || updated=no
  choose offered_versions "${lacking[@]}"
  [ ${#lacking[@]} = 0 ] || echo "dev: apt's package lists do not have ${lacking[*]}" >&2
  if [ ${#chosen[@]} -gt 0 ]; then
    echo "dev: installing ${chosen[*]}"
    if [ $updated = no ] || ! "${apt[@]}" install -y --no-install-recommends -o Dpkg::Use-Pty=0 "${chosen[@]}" >/dev/null; then
      echo "dev: cannot install packages; as root, run: apt-get update && apt-get install --no-install-recommends ${chosen[*]}" >&2
      return 1
    fi
  fi
  [ ${#lacking[@]} = 0 ]
}

# The libraries may be there without their packages, so after a failed installation CMake has the last word.
install_for_build() {
  builds_with_conda || install "${build_packages[@]}" || echo "dev: trying to build with what is installed" >&2
  if has cmake && has ninja && has "${CXX:-c++}"; then return 0; fi
  name_requirements
  return 1
}

# Beside GCC 12, Clang compiles the tests.
install_test_compiler() {
  install_for_build
  builds_with_conda || ! builds_with_gcc_16 || install clang-22 || echo "dev: GCC compiles the tests, which takes longer" >&2
}

# The Rust crate is of edition 2024, which needs Rust 1.85. Lint needs rustfmt and Clippy.
# shellcheck disable=SC2030  # The change of PATH is meant to be local.
has_rust() (
  PATH=$PATH:$HOME/.cargo/bin
  minor=$(cargo -V 2>/dev/null | cut -d. -f2)
  [ "${minor:-0}" -ge 85 ] && { cargo fmt --version && cargo clippy -V; } >/dev/null 2>&1
)

# Puts Debian's Prometheus on the PATH. It is only unpacked, because installing it starts a service
# that listens on every interface.
# shellcheck disable=SC2031  # has_rust changes only its own PATH.
unpack_prometheus() {
  local folder=${MUSTER_CACHE:-$HOME/.cache/muster}/prometheus
  PATH=$PATH:$folder/usr/bin
  if has prometheus && has promtool; then return 0; fi
  has apt-get && mkdir -p "$folder" && (
    cd "$folder" || exit
    # Some releases have promtool in a package of its own.
    download() { choose offered_versions prometheus promtool && [ ${#chosen[@]} -gt 0 ] && apt-get -qq download "${chosen[@]}"; }
    download 2>/dev/null || { as_root apt-get -qq update && download; } || exit
    for package in *.deb; do dpkg-deb --extract "$package" . && rm "$package" || exit; done
  )
}

has_go() { [[ $(GOTOOLCHAIN=local go env GOVERSION 2>/dev/null) =~ go1\.([0-9]+) ]] && [ "${BASH_REMATCH[1]}" -ge 26 ]; }

# Puts a recent Go on the PATH. Debian's is too old, but it can download one as a module, and verifies its checksum.
# shellcheck disable=SC2031  # has_rust changes only its own PATH.
fetch_go() {
  local version=1.27.3 cache=${MUSTER_CACHE:-$HOME/.cache/muster} folder module
  has_go && return 0
  folder=$cache/go-$version
  if [ ! -d "$folder" ]; then
    { has go || install ca-certificates golang-go; } && mkdir -p "$cache" || return 1
    echo "dev: downloading Go $version to $folder"
    module=golang.org/toolchain@v0.0.1-go$version.linux-$(go env GOARCH)
    (
      scratch=$(mktemp -d "$folder.XXXXXX") && trap 'rm -rf "$scratch"' EXIT && cd "$scratch" &&
        GOMODCACHE=$scratch GOFLAGS=-modcacherw GO111MODULE=on go mod download "$module" &&
        # A module has neither executable files nor a second go.mod.
        chmod -R u+w "$module" && chmod -R +x "$module/bin" "$module/pkg/tool" &&
        find "$module" -name _go.mod -execdir cp _go.mod go.mod \; && mv -T "$module" "$folder"
    ) || return 1
  fi
  unset GOROOT
  PATH=$folder/bin:$PATH
  has_go
}

# install_for_tests [go]: toolchains of the client and ABI tests. A test whose toolchain is missing
# is skipped, which is a failure with CI=true.
install_for_tests() {
  local want=() javac
  javac=$({ javac -version 2>&1 || true; } | sed -n 's/^javac \([0-9]*\).*/\1/p')
  [ "${javac:-0}" -ge 17 ] || want+=(default-jdk-headless)
  has mvn || want+=(maven)
  python3 -c 'import ensurepip, venv' 2>/dev/null || want+=(python3 python3-venv python3-pip)
  has node || want+=(nodejs)
  has npm || want+=(npm)
  has dpkg-shlibdeps || want+=(dpkg-dev)
  has openssl || want+=(openssl)
  has curl || want+=(curl)
  has shellcheck || want+=(shellcheck)
  has file || want+=(file)
  has chromium || has chromium-browser || want+=('chromium|chromium-browser')
  has abidiff || want+=(abigail-tools)
  has_rust || want+=("${rust_packages[@]}")
  [ ${#want[@]} = 0 ] || install ca-certificates "${want[@]}" ||
    echo "dev: the tests that need the missing packages cannot run" >&2
  unpack_prometheus || echo "dev: the tests that need Prometheus cannot run" >&2
  [ "${1:-}" != go ] || fetch_go || echo "dev: the tests and the lint that need Go 1.26 or later cannot run" >&2
}
