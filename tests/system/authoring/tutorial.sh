#!/bin/bash
# tutorial.sh MUSTER PAGE [EXCERPT]: runs the commands of PAGE and waits for the outputs that it shows.
# The Python code of the page EXCERPT must be the first script of PAGE, so that it is run too.
# So that tests can run side by side, it replaces port 9092 with a free one and /tmp with a scratch directory.
. "$(dirname "$0")/common.sh"
PATH=$(dirname "$1"):$PATH
python3 -c 'import ensurepip, venv' 2>/dev/null || "$checkout/tests/skip.sh" "there is no Python 3 with venv"
port=$(python3 -c 'import socket; s = socket.socket(); s.bind(("127.0.0.1", 0)); print(s.getsockname()[1])')
export MUSTER_LISTENER_BIND=127.0.0.1:$port MUSTER_ADMIN_BIND=127.0.0.1:0
export PIP_CONSTRAINT=$checkout/tests/clients/py/requirements.txt
"$1" config show >settings
has_text settings "127.0.0.1:$port"

next_block() {
  echo "--- next block"
  start=$(wc -l <"$work/terminal")
}
block_has_line() { grep -qE -- "$1" <(tail -n "+$((start + 1))" "$work/terminal"); }
expect_lines() {
  local line pattern
  while IFS= read -r line; do
    pattern=$(sed 's/[][\.*^$+?(){}|]/\\&/g; s/\\\.\\\.\\\./.*/g; s/ \.\* / (.* )?/g; s/ \.\*$/.*/' <<<"$line")
    wait_for 60 "a line that matches '$pattern'" block_has_line "$pattern"
  done
}

# shellcheck disable=SC2016  # The backticks are Markdown.
if [ $# -gt 2 ]; then
  sed -n '/^```python$/,/^```$/p' "$checkout/$3" >excerpt
  has_text excerpt "def assign"
  sed -n '/^```python$/,/^```$/{p; /^```$/q}' "$checkout/$2" | diff - excerpt || fail "$3 and $2 show different scripts"
fi

sed "s/:9092/:$port/g; s|/tmp/|$work/|g" "$checkout/$2" |
  awk -f "$checkout/tests/system/authoring/tutorial.awk" >script
has_text script "muster reload"
exec 3>&1
trap 'cat "$work/terminal" >&3; clean_up' EXIT
# shellcheck disable=SC1091  # The script is generated.
. ./script >>"$work/terminal" 2>&1
