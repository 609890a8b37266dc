#!/bin/bash
# journey.sh MUSTER cpp|c|rust [GIT_URL]: at most five commands lead from `muster plugin new` to real
# clients that follow the new assignor. Started as root, it runs Muster and the builds as `nobody`,
# who must be able to read the installation and the repository.
[ $# -ge 2 ] || { sed -n 2,4p "$0" >&2; exit 2; }
muster=$(realpath "$1") language=$2 url=${3:-}
. "$(dirname "$0")/common.sh"
[ "$language" != rust ] || "$checkout/tests/system/rust/cargo.sh" --version

become_user
if [ "$language" = rust ]; then
  toolchain=$(rustc --print sysroot)
  # A toolchain in root's home directory is copied to a place that the user can read.
  if ! "${as_user[@]}" test -x "$toolchain/bin/cargo"; then
    mkdir "$work/toolchain"
    cp -al "$toolchain"/{bin,lib} "$work/toolchain" 2>/dev/null || cp -an "$toolchain"/{bin,lib} "$work/toolchain"
    toolchain=$work/toolchain
  fi
  as_user+=("PATH=$toolchain/bin:$user_path")
fi
# Git reads another user's repository only if it is told to.
if [[ $url == file://* ]]; then
  printf '[safe]\n\tdirectory = "%s"\n' "${url#file://}" "${url#file://}/.git" >.gitconfig
fi

step "$muster" plugin new first-try --lang "$language" ${url:+--git "$url"}
if [ "$language" = rust ]; then
  step cargo build --release --manifest-path first-try/Cargo.toml
  library=first-try/target/release/libfirst_try.so
else
  step cmake -S first-try -B first-try/build
  step cmake --build first-try/build
  library=first-try/build/plugins/first_try/first_try.so
fi

echo "\$ muster serve --plugin $library"
launch_host host "${as_user[@]}" "$muster" serve --plugin "$library" "${free_ports[@]}" \
  --set group.consumer.min.heartbeat.interval.ms=200 --set group.consumer.heartbeat.interval.ms=200
"$checkout/tests/clients/kit.sh" "${host_address[host]}" follows first-try || { status=$?; show_logs; exit $status; }
has_text "$work/host.log" "assignor=first-try"
! grep fallback "$work/host.log" || fail "the assignor failed"
stop_host host
echo "PASS journey $language"
