#!/bin/bash
# released.sh FOLDER BUILD deb|tarball: the plugin sources and config files of the last release, and the data of every release,
# work with that package in FOLDER. BUILD has the test programs. See ../released/README.md.
set -euo pipefail
packages=$(realpath "$1") build=$(realpath "$2")
tests=$(cd "$(dirname "$0")/../.." && pwd)
# shellcheck source=tests/support/host.sh
. "$tests/support/host.sh"
# shellcheck source=tests/clients/jvm.sh
. "$tests/clients/jvm.sh"
[ -z "$(missing_java)" ] || exec "$tests/skip.sh" "$(missing_java)"
"$tests/system/rust/cargo.sh" --version
PATH=$PATH:$HOME/.cargo/bin
last=37e0082f
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

deb=$("$tests/system/packaging/unpack.sh" "$packages" deb "$work")
tarball=$("$tests/system/packaging/unpack.sh" "$packages" tarball "$work")
bridge=lib/muster/plugins/bridge
# Both packages have the same SDK, so one build of a plugin stands for both.
for part in "$deb"/{include,share/cmake,share/muster_sdk,lib/cmake,lib/libmuster_protocol.a,"$bridge"/*.jar}; do
  diff -r "$part" "$tarball${part#"$deb"}"
done

# build_project SOURCE OUT: builds a folder as its release describes, but without optimisation, and runs its own tests.
build_project() {
  mkdir -p "$2"
  if [ -f "$1/CMakeLists.txt" ]; then
    cmake -G Ninja -S "$1" -B "$2" "-DCMAKE_PREFIX_PATH=$deb" -DCMAKE_UNITY_BUILD=ON
    cmake --build "$2" -j 1
    [ ! -f "$2/CTestTestfile.cmake" ] || ctest --test-dir "$2" --output-on-failure
    cp "$2"/plugins/*/*.so "$2/plugin.so"
    cp "$2"/plugins/*/plugin.toml "$2"
  elif [ -f "$1/Cargo.toml" ]; then
    for command in test build; do cargo $command --frozen --manifest-path "$1/Cargo.toml" --target-dir "$2"; done
    cp "$2"/debug/*.so "$2/plugin.so"
  else
    javac "${jvm_flags[@]/#/-J}" -cp "$deb/$bridge/muster-assignor.jar" -d "$2/classes" "$1/Capacity.java"
    jar "${jvm_flags[@]/#/-J}" --create --file "$2/capacity.jar" -C "$2/classes" .
  fi
}

# run_tests PROGRAM FILTER: GoogleTest itself passes if the filter matches nothing.
run_tests() {
  "$build/bin/$1" "--gtest_filter=$2" | tee result
  grep -q 'PASSED.* [1-9]' result || fail "$1 has no test $2"
}

# The tests take this folder for a build directory. It gets the rebuilt plugins, and the package's bin.
export MUSTER_BUILD=$work
plugins=$work/tests/system/released/$last
mkdir -p $last "$plugins"
git -C "$tests/.." archive $last config sdk plugins tests/abi | tar -x -C $last
# The Rust example names the crate by a relative path.
rm -rf $last/sdk/rust
ln -s "$deb/share/muster_sdk/rust" $last/sdk/rust
for source in "$last"/{sdk/examples/*,sdk/java/examples,plugins/groups/register,tests/abi/every_kind}; do
  build_project "$source" "$plugins/${source##*/}"
done
# The store is not a project of its own. This binary was built with the release's headers.
ln -s "$build/tests/system/released/$last/memory" "$plugins"
# marks_test.py takes the library that shifts the clock from there.
ln -s "$build/tests/system/faults" "$work/tests/system"

echo '{"topics": {"orders": 4}, "members": ["a", "b"]}' >group.json
prefix=${!3}
ln -sfn "$prefix/bin" bin
for file in "$last"/config/*.toml "$last"/config/deploy/muster.toml; do
  words=(check)
  # These need certificates and a cluster, and `config show` connects to nothing.
  [[ ! $file =~ /(gateway|cluster).toml ]] || words=(config show)
  bin/muster "${words[@]}" "$file" "${free_ports[@]}" --data-dir "$work/data" >/dev/null || fail "$file is refused"
done
# released_test runs the other native assignors.
for name in assignor-rust share-assignor-cpp; do
  bin/muster assign --plugin "$plugins/$name/plugin.so" --input group.json
done
bin/muster assign --plugin "$plugins/examples/capacity.jar" --class Capacity --input group.json
env -u MUSTER -C $last/sdk/python/examples "PYTHONPATH=$prefix/$bridge/python" python3 -m unittest examples_test
MUSTER_TEST_REGISTER_BUILD=$plugins/register run_tests register_live_test '*.ReadEveryRecord*'

# Each script runs on the releases that have its file.
for pair in steering:STEERED.state gateway:gateway.tar.xz marks:marks.tar.xz; do
  for file in "$tests"/system/released/*/"${pair#*:}"; do
    "$tests/support/python.sh" "$tests/system/released/${pair%:*}_test.py" "${file%/*}"
  done
done
"$tests/support/python.sh" "$tests/system/released/relay_test.py" $last
run_tests released_test '*'
run_tests state_test State.AFileOfVersion1IsImported
tar -C "$prefix" -xf "$tests/system/released/a4d2570/compacted.tar.xz"
"$tests/with-muster.sh" --build "$prefix" --set "host.data_dir=$prefix/data" --set log.cleaner.enable=false \
  "$tests/clients/kit.sh" {} compacted librdkafka
echo PASS
