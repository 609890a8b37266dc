#!/bin/bash
# tutorial.sh MUSTER PAGE [EXCERPT]: runs the commands of PAGE and waits for the outputs that it shows.
# The Python code of the page EXCERPT must be the first script of PAGE, so that it is run too.
# So that tests can run side by side, it replaces port 9092 with a free one and /tmp with a scratch directory.
# With KAFKA_UPSTREAM, that replaces the page's Kafka at 127.0.0.1:19092. With OWN_NETWORK=1, the ports stay.
. "$(dirname "$0")/common.sh"
PATH=$(dirname "$1"):$PATH
python3 -c 'import ensurepip, venv' 2>/dev/null || "$checkout/tests/skip.sh" "there is no Python 3 with venv"
! grep -q '| kcat' "$checkout/$2" || command -v kcat >/dev/null || "$checkout/tests/skip.sh" "there is no kcat"
export PIP_CONSTRAINT=$checkout/tests/clients/py/requirements.txt
port=9092
if [ -z "${OWN_NETWORK:-}" ]; then
  port=$(python3 -c 'import socket; s = socket.socket(); s.bind(("127.0.0.1", 0)); print(s.getsockname()[1])')
  # A gateway also needs the ports after its own.
  [ -z "${KAFKA_BASE:-}" ] || port=$((KAFKA_BASE + 20))
  export MUSTER_LISTENER_BIND=127.0.0.1:$port MUSTER_ADMIN_BIND=127.0.0.1:0
  "$1" config show >settings
  has_text settings "127.0.0.1:$port"
fi
if grep -q KAFKA_HOME "$checkout/$2"; then
  # shellcheck source=tests/clients/jvm.sh
  . "$checkout/tests/clients/jvm.sh"
  [ -z "$(missing_java)" ] || "$checkout/tests/skip.sh" "$(missing_java)"
  KAFKA_HOME=$(dirname "$(with_maven "$checkout/tests/peers/kafka/kafka.sh" libs)")
  export KAFKA_HOME JAVA_TOOL_OPTIONS="-Xmx256m ${jvm_flags[*]} -Djava.io.tmpdir=$work"
fi

# The widths of columns count, unless the page's numbers vary.
if grep -qx '<!-- numbers vary -->' "$checkout/$2"; then spaces() { tr -s ' '; }; else spaces() { cat; }; fi

next_block() {
  echo "--- next block"
  start=$(wc -l <"$work/terminal")
  unset -f command_block
}
block_has_line() {
  grep -qE -- "$1" <(tail -n "+$((start + 1))" "$work/terminal" | spaces) && return
  if declare -F command_block >/dev/null; then sleep 1 && command_block; fi
  return 1
}
# expect_lines exact|any: whether numbers must match. Times and member ids never do.
expect_lines() {
  local line pattern
  while IFS= read -r line; do
    pattern=$(spaces <<<"$line" | sed -E 's/([0-9-]{10} )?[0-9]{2}:[0-9]{2}:[0-9]{2}/.../
      :id; s,(^| )[A-Za-z0-9+/_-]{22}( |$),\1...\2,; t id')
    pattern=$(sed 's/[][\.*^$+?(){}|]/\\&/g; s/\\\.\\\.\\\./.*/g; s/ \.\* / (.* )?/g; s/ \.\*$/.*/' <<<"$pattern")
    [ "$1" = exact ] || pattern=$(sed -E 's/[0-9]+(\\\.[0-9]+)?/[0-9.]+/g' <<<"$pattern")
    wait_for 60 "a line that matches '$pattern'" block_has_line "$pattern"
  done
}

# shellcheck disable=SC2016  # The backticks are Markdown.
if [ $# -gt 2 ]; then
  sed -n '/^```python$/,/^```$/p' "$checkout/$3" >excerpt
  has_text excerpt "def assign"
  sed -n '/^```python$/,/^```$/{p; /^```$/q}' "$checkout/$2" | diff - excerpt || fail "$3 and $2 show different scripts"
fi

sed "s/:9092/:$port/g; s/127.0.0.1:19092/${KAFKA_UPSTREAM:-&}/g; s|/tmp/|$work/|g" "$checkout/$2" |
  awk -f "$checkout/tests/system/authoring/tutorial.awk" >script
has_text script expect_lines
! grep -q '^muster reload' "$checkout/$2" || has_text script "muster reload"
exec 3>&1
trap 'cat "$work/terminal" >&3; clean_up' EXIT
# shellcheck disable=SC1091  # The script is generated.
. ./script >>"$work/terminal" 2>&1
