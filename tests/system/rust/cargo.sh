#!/bin/bash
# cargo.sh ARG...: runs cargo, or reports a skip (tests/skip.sh) if it is missing or too old for the crate.
here=$(dirname "$0")
needed=$(sed -n 's/^rust-version = "\(.*\)"$/\1/p' "$here/../../../sdk/rust/Cargo.toml")
PATH=$PATH:$HOME/.cargo/bin
found=$(cargo --version 2>/dev/null | cut -d' ' -f2)
printf '%s\n' "$needed" "${found:-0}" | sort --version-sort --check=quiet ||
  exec "$here/../../skip.sh" "cargo $needed or later is needed, found ${found:-none}; Debian 12 has it as cargo-web"
exec cargo "$@"
