# shellcheck shell=bash
# The system packages that ./dev needs, and how it installs them. Debian's compilers and language runtimes are too old,
# so ./dev only checks those.

# A package is written NAME or NAME>=VERSION. Of several that are joined by |, the first that apt has is taken.
build_packages=(libc6-dev ninja-build ccache mold git 'libboost-dev>=1.81|libboost1.81-dev' libtomlplusplus-dev
  libspdlog-dev libfmt-dev libcli11-dev prometheus-cpp-dev librocksdb-dev libxxhash-dev libre2-dev libgtest-dev
  libgmock-dev libbenchmark-dev zlib1g-dev libsnappy-dev liblz4-dev libzstd-dev nlohmann-json3-dev libssl-dev
  'libboost-url-dev|libboost-url1.81-dev' libutfcpp-dev)
[ "$(uname -m)" != x86_64 ] || build_packages+=(libjemalloc-dev)
# shellcheck disable=SC2034  # Used by ./dev.
clang_packages=(clang-22 libclang-rt-22-dev clang-format-22)

has() { command -v "$1" >/dev/null; }

# has_version LOWEST COMMAND...: whether the first version number that the command prints is at least LOWEST.
has_version() {
  local output
  output=$("${@:2}" 2>/dev/null) && [[ $output =~ [0-9]+(\.[0-9]+)* ]] &&
    printf '%s\n' "$1" "${BASH_REMATCH[0]}" | sort --version-sort --check=quiet
}

as_root() { if [ "$(id -u)" = 0 ]; then "$@"; else sudo "$@"; fi; }

# Whether the active conda environment provides the compiler, and so the libraries too.
builds_with_conda() { [ -n "${CONDA_PREFIX:-}" ] && [ -x "$CONDA_PREFIX/bin/c++" ]; }

# Whether the compiler is the one that Muster is checked with.
builds_with_gcc_16() { [ "$("${CXX:-c++}" -dumpversion | cut -d. -f1)" = 16 ]; }

name_requirements() {
  cat >&2 <<'H'
dev: Muster needs GCC 16 or Clang 22, CMake 4.4 or later ones, Ninja and the development files of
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
# CMake also checks the compiler's version.
install_for_build() {
  local missing=()
  builds_with_conda || install "${build_packages[@]}" || echo "dev: trying to build with what is installed" >&2
  has "${CXX:-c++}" || missing+=("the compiler ${CXX:-c++}")
  has_version 4.4 cmake --version || missing+=("CMake 4.4 or later")
  has ninja || missing+=(Ninja)
  [ ${#missing[@]} != 0 ] || return 0
  printf 'dev: cannot find %s\n' "${missing[@]}" >&2
  name_requirements
  return 1
}

# Beside GCC 16, Clang compiles the tests.
install_test_compiler() {
  install_for_build
  builds_with_conda || ! builds_with_gcc_16 || install clang-22 || echo "dev: GCC compiles the tests, which takes longer" >&2
}

# The lint needs rustfmt and Clippy.
# shellcheck disable=SC2030  # The change of PATH is meant to be local.
has_rust() (
  PATH=$PATH:$HOME/.cargo/bin
  has_version 1.100 cargo -V && { cargo fmt --version && cargo clippy -V; } >/dev/null 2>&1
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

# name_missing_toolchains [go]: names each language of the tests that is missing or too old.
name_missing_toolchains() {
  local missing=()
  has_version 3.14 python3 -c 'import ensurepip, platform, venv; print(platform.python_version())' ||
    missing+=("Python 3.14 or later with venv")
  has_version 25 javac -version || missing+=("JDK 25 or later")
  has_version 3.10 mvn --batch-mode --quiet --version || missing+=("Maven 3.10 or later")
  { has_version 26 node --version && has npm; } || missing+=("Node.js 26 or later with npm")
  has_rust || missing+=("Rust 1.100 or later with rustfmt and Clippy")
  [ "${1:-}" != go ] || has_version 1.27 go version || missing+=("Go 1.27 or later")
  [ ${#missing[@]} = 0 ] || printf 'dev: install %s; the tests and the lint that need it cannot run\n' "${missing[@]}" >&2
}

# install_for_tests [go]: tools of the client and ABI tests. A test whose toolchain is missing
# is skipped, which is a failure with CI=true.
install_for_tests() {
  local want=()
  has dpkg-shlibdeps || want+=(dpkg-dev)
  has make || want+=(make)
  has openssl || want+=(openssl)
  has curl || want+=(curl)
  has shellcheck || want+=(shellcheck)
  has file || want+=(file)
  has chromium || has chromium-browser || want+=('chromium|chromium-browser')
  has abidiff || want+=(abigail-tools)
  [ ${#want[@]} = 0 ] || install ca-certificates "${want[@]}" ||
    echo "dev: the tests that need the missing packages cannot run" >&2
  unpack_prometheus || echo "dev: the tests that need Prometheus cannot run" >&2
  name_missing_toolchains "$@"
}
