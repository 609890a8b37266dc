#!/bin/bash
# dependency.sh BUILD SOURCE: a project takes the crate from a read-only `installed` copy or a `git` URL,
# passes its tests and those of docs/rust.md, and loads. tests/system/authoring runs the templates of all kinds.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
root=$here/../../.. build=$1
"$here/cargo.sh" --version
work=$(mktemp -d)
trap 'chmod -R u+w "$work"; rm -rf "$work"' EXIT
export CARGO_TARGET_DIR=$work/target

case $2 in
  installed)
    cmake --install "$build" --component sdk --prefix "$work/prefix" >/dev/null
    chmod -R a-w "$work/prefix"
    sdk="path = \"$work/prefix/share/muster_sdk/rust\""
    ;;
  git)
    # Cargo reads every Cargo.toml of a repository. This one has them all, with uncommitted changes.
    mkdir -p "$work/repository/tests"
    cp -r "$root/sdk" "$work/repository"
    cp -r "$here" "$work/repository/tests"
    git -C "$work/repository" init --quiet
    git -C "$work/repository" add .
    git -C "$work/repository" -c user.name=test -c user.email=test@example.org commit --quiet --no-gpg-sign -m sdk
    export CARGO_HOME=$work/cargo
    sdk="git = \"file://$work/repository\""
    ;;
esac

# A project that names the first version of the crate must keep building.
"$here/expand_template.sh" consumer "$work/project" "$sdk, version = \"0.1\""
cd "$work/project"
mkdir tests
awk '/^```/ { inside = $0 == "```rust"; next } inside' "$root/docs/rust.md" >tests/manual.rs
grep -q '#\[test\]' tests/manual.rs
"$here/cargo.sh" test
"$here/cargo.sh" build --release
library=$CARGO_TARGET_DIR/release/libmy_consumer.so
cmake -D NM=nm -D "PLUGIN=$library" -P "$root/tests/abi/one_symbol.cmake"
"$build/bin/muster" check --plugin "$library"
grep -q NOASSERTION "$library"
