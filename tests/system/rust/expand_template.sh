#!/bin/bash
# expand_template.sh KIND FOLDER [SDK]: writes the Rust project `my-KIND` as `muster plugin new` does.
# The linter has no muster executable to call. SDK is the dependency's source, by default this checkout.
set -euo pipefail
root=$(cd "$(dirname "$0")/../../.." && pwd)
kind=$1 folder=$2 sdk=${3:-"path = \"$root/sdk/rust\""}
for part in common "$kind"; do
  find "$root/sdk/templates/rust/$part" -type f -printf '%P\n' | while read -r file; do
    text=$(<"$root/sdk/templates/rust/$part/$file")
    text=${text//@NAME@/my-$kind}
    text=${text//@SNAKE@/my_$kind}
    text=${text//@ID@/org.example.my-$kind}
    text=${text//@KIND@/$kind}
    text=${text//@OPTION@/group.$kind.assignors}
    mkdir -p "$(dirname "$folder/$file")"
    printf '%s\n' "${text//@CARGO_SDK@/"$sdk"}" >"$folder/${file%.in}"
  done
done
