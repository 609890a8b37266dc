#!/bin/bash
# new.sh BUILD: `muster plugin new` refuses what would not work, and finds its SDK at any prefix.
. "$(dirname "$0")/common.sh"
build=$1
muster=$build/bin/muster

# refused STATUS MESSAGE ARG...
refused() {
  local status=0
  "$muster" plugin new "${@:3}" 2>"$work/error" || status=$?
  [ "$status" = "$1" ] || fail "plugin new ${*:3} ended with $status, not $1"
  has_text "$work/error" "$2"
}

mkdir projects
cd projects
refused 2 "NAME is empty" ""
for name in MyAssignor 2fast a/b ../up "a b" a--b a- ü "$(printf 'a%.0s' {1..65})"; do
  refused 2 "is not a valid name" "$name"
done
refused 2 "is a Rust keyword" match --lang rust
refused 2 "is reserved by CMake" test
refused 2 "is reserved by Muster" muster-sdk
refused 2 "would name its type Host" host
refused 2 "would name its type None" none --lang python
refused 1 "cannot find the Python package" mine --lang python --sdk "$work"
refused 2 "would name its type Member" member --lang java
refused 1 "cannot find the Java API" mine --lang java --sdk "$work"
refused 2 "omit --git" mine --lang java --git "$work"
refused 2 "{cpp,c,rust,python,java}" mine --lang go
refused 2 "{consumer,share,streams,store,protocol}" mine --kind classic
refused 2 "is in C++" mine --kind store --lang rust
refused 2 "the name of a built-in plugin" memory --kind store
refused 2 "would name its type Shard" shard --kind protocol
refused 2 "--rev requires --git" mine --rev v1
refused 1 "neither a directory nor a URL" mine --git git@example.org:muster.git
refused 1 "a semicolon or a control character" mine --git "file:///a;b"
refused 1 "cannot find the SDK" mine --sdk "$work"
assignors=$(sed -n '/^interface = .*assignor/{n;s/^name = "\(.*\)"/\1/p}' "$build"/plugins/*/plugin.toml)
[ -n "$assignors" ] || fail "found no built-in assignor"
# These three give way to a plugin of that name, which an earlier release allowed.
for name in $assignors; do [[ $name =~ ^(spread|balanced|pooled)$ ]] || refused 2 "the name of a built-in assignor" "$name"; done
[ -z "$(ls -A)" ] || fail "a refused command wrote $(ls -A)"
(cd "$work" && "$muster" plugin new pooled >/dev/null) || fail "plugin new refuses the name pooled"

mkdir full empty
echo mine | tee full/CMakeLists.txt >file
ln -s nowhere link
for name in full file link; do refused 1 "exists and is not an empty directory" $name; done
[ "$(cat full/* file)" = $'mine\nmine' ] || fail "a file was overwritten"
"$muster" plugin new empty >/dev/null
has_text empty/assignor.cpp "class Empty"

"$muster" plugin new pinned --lang rust --git . --rev v1 >/dev/null
has_text pinned/Cargo.toml "git = \"file://$(pwd -P)\", rev = \"v1\""

# The installation is moved, and the program is called through a link.
install_muster "$build" "$work/prefix" host
muster=$work/prefix/bin/muster
refused 1 "install muster-sdk" mine
install_muster "$build" "$work/prefix" sdk
moved="$work/the @NAME@ prefix"
mv "$work/prefix" "$moved"
ln -s "$moved/bin/muster" "$work/muster"
"$work/muster" plugin new class --lang c >/dev/null
cmake -S class -B class/build >/dev/null
cmake --build class/build >/dev/null
has_text class/build/CMakeCache.txt "muster_sdk_DIR:PATH=$moved/"
"$work/muster" plugin new crab --lang rust >/dev/null
has_text crab/Cargo.toml "path = \"$moved/share/muster_sdk/rust\""

has_text class/build/plugins/class/plugin.toml 'license = "NOASSERTION"'
for manifest in "$build"/plugins/*/plugin.toml; do has_text "$manifest" 'license = "Apache-2.0"'; done
