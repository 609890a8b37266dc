#!/bin/bash
# panic.sh BUILD: a host survives an assignor that panics in its own process, and real consumers get
# the fallback's assignment. The assignor also reports the options and inputs that it received.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
build=$1
export CARGO_TARGET_DIR=$build/tests/system/rust/target
"$here/cargo.sh" build --locked --manifest-path "$here/panicking/Cargo.toml"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cat >"$work/muster.toml" <<END
[[plugin]]
path = "$CARGO_TARGET_DIR/debug/libpanicking.so"
isolation = "none"

[options]
group.consumer.assignors = ["panicking", "uniform"]
group.consumer.min.heartbeat.interval.ms = 500
group.consumer.heartbeat.interval.ms = 500
panicking.count = 7
END

# with-muster.sh fails unless the host outlives the clients and then ends with 0.
RUST_BACKTRACE=0 "$here/../../with-muster.sh" --build "$build" --config "$work/muster.toml" --log "$work/log" \
  "$here/../../clients/kit.sh" {} assignment 0,1/2,3
for expected in 'options are true 7 0.5 word x+y' \
  'using a fallback assignor.*panicked at src/lib.rs:[0-9:]* /127.0.0.1 has loads: true' \
  'destructor panicked at .*last words'; do
  grep -q "$expected" "$work/log" || { cat "$work/log"; echo "FAIL the log lacks: $expected"; exit 1; }
done
if grep '^thread .* panicked' "$work/log"; then echo "FAIL the log has Rust's own panic report"; exit 1; fi
