#!/bin/bash
# unpacked.sh FOLDER deb|tarball PART: unpacks the packages in FOLDER. The part `contents` checks their files, and `rollout`
# a change of assignors. A language, `store` or `protocol` takes a plugin from `muster plugin new` to a real client.
set -euo pipefail
packages=$1 format=$2 part=$3
here=$(cd "$(dirname "$0")" && pwd)
root=$(mktemp -d)
trap 'rm -rf "$root"' EXIT
chmod 755 "$root"

fail() {
  echo "FAIL $*"
  exit 1
}

prefix=$("$here/unpack.sh" "$packages" "$format" "$root")
case $part in
  c | cpp | rust) "$here/../authoring/journey.sh" "$prefix/bin/muster" "$part" ;;
  python | java) "$here/../bridges/journey.sh" "$prefix/bin/muster" "$part" ;;
  store | protocol) "$here/../authoring/served_project.sh" "$prefix/bin/muster" "$part" ;;
  rollout) "$here/../admin/run.sh" "$prefix" "$here/rollout_test.py" ;;
  contents) ;;
  *) fail "unknown part '$part'" ;;
esac
[ "$part" = contents ] || exit 0

if [ "$format" = deb ]; then
  for file in etc/muster/muster.toml lib/systemd/system/muster.service; do
    [ -f "$root/$file" ] || fail "the package lacks /$file"
  done
  ! compgen -G "$prefix/lib/muster/runtime/*" | grep -vE '/(libgcc_s|libstdc\+\+)\.so' || fail "the package has copies of the system's libraries"
  [[ $(dpkg-deb --field "$packages"/muster_*.deb Depends) == *librocksdb* ]] || fail "the package does not depend on RocksDB"
  [ -z "$(dpkg-deb --field "$packages"/muster-sdk_*.deb Depends)" ] || fail "the SDK has dependencies"
  command -v lintian >/dev/null || exec "$here/../../skip.sh" "no lintian"
  lintian --fail-on error "$packages"/muster{,-sdk}_*.deb || fail "lintian finds errors"
else
  # The loader reports where it finds the libraries of the host and of its plugins.
  (cd "$root" && LD_DEBUG=libs LD_DEBUG_OUTPUT=$root/loader "$prefix/bin/muster" check)
  loaded=$(sed -n 's/.*calling init: //p' "$root"/loader.* | sort -u)
  [[ $loaded == *"/lib/muster/runtime/librocksdb"* ]] || fail "RocksDB is not loaded from the tarball: $loaded"
  ! grep -E '^(/usr)?/lib' <<<"$loaded" | grep -vE '/(ld-linux[^/]*|libc|libm|libdl|librt|libpthread|libgcc_s|libstdc\+\+)\.so' ||
    fail "these libraries come from the system"
fi

# A user's machine lacks the folder of a compiler that is not the system's.
! ldd "$prefix/bin/muster" | grep -E 'libgcc_s|libstdc\+\+' | grep -vE "=> ($prefix/|(/usr)?/lib)" ||
  fail "the C++ runtime comes from neither the package nor the system"
zgrep -q '^\.TH' "$prefix/share/man/man1/muster.1.gz" || fail "there is no man page"
python3 "$here/../../tidy/docs/links.py" "$prefix/share/doc/muster" || fail "the installed manual has broken links"

# shellcheck source=../../../config/deploy/completion/muster.bash
. "$prefix/share/bash-completion/completions/muster"
COMP_WORDS=(muster plugin ne) COMP_CWORD=2
_muster "$prefix/bin/muster"
[ "${COMPREPLY[*]}" = new ] || fail "'muster plugin ne' is completed to '${COMPREPLY[*]}'"
echo "PASS $format"
