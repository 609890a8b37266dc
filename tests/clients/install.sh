# shellcheck shell=bash
# Source this file for the functions that install the kit's clients into $cache. $here must name its folder.
: "${here:?}"
# shellcheck source=tests/clients/jvm.sh
. "$here/jvm.sh"
cache=$cache_root/clients
mkdir -p "$cache/log"

# missing SCENARIO: why it cannot run on this machine; nothing where it can.
missing() {
  local v
  case $1 in
    server-assignment | compacted) { missing librdkafka; missing "${part:-}"; } | head -1 ;;
    librdkafka | kafka-python | follows | assignor-inputs | spread | late-metadata) python3 -c 'import ensurepip, venv' 2>/dev/null || echo "no Python 3 with venv and pip" ;;
    franz-go | sarama | kafka-go)
      v=$(go env GOVERSION 2>/dev/null | sed 's/^go//')
      [ -n "$v" ] || { echo "no Go (1.27 or newer is needed)"; return; }
      [ "$(printf '1.27\n%s\n' "$v" | sort -V | head -1)" = 1.27 ] || echo "Go $v is too old (1.27 or newer is needed)" ;;
    kafkajs | platformatic)
      command -v npm >/dev/null || { echo "no npm"; return; }
      v=$(node --version 2>/dev/null | sed 's/^v//; s/\..*//')
      [ "${v:-0}" -ge 26 ] || echo "no Node.js 26 or newer" ;;
    *) missing_java ;;
  esac
}

# ready NAME FOLDER COMMAND...: runs the command unless it last worked for these same files.
ready() {
  local name=$1 folder=$2 sum
  shift 2
  sum=$(cd "$here/$folder" && find . -type f -print0 | sort -z | xargs -0 sha256sum | sha256sum)
  exec 8>"$cache/$name.lock"
  flock 8
  if ! [ -f "$cache/$name.stamp" ] || [ "$(cat "$cache/$name.stamp")" != "$sum" ]; then
    if ! "$@" >"$cache/log/install-$name" 2>&1 8>&-; then
      tail -5 "$cache/log/install-$name" >&2
      echo "the client could not be installed: $(grep -m1 -i error "$cache/log/install-$name")" >&2
      exec 8>&-
      return 1
    fi
    echo "$sum" >"$cache/$name.stamp"
  fi
  exec 8>&-
}

install_java() {  # from nothing: Maven goes by file times, which say little about another clone's
  rm -rf "$cache/java/classes"
  with_maven mvn -q -B -Dstyle.color=never -f "$here/java/pom.xml" "-Dkit.out=$cache/java" package dependency:copy-dependencies \
    "-DoutputDirectory=$cache/java/libs"
}
install_py() {
  { [ -x "$cache/py/bin/python" ] || python3 -m venv "$cache/py"; } &&
    "$cache/py/bin/pip" install -q -r "$here/py/requirements.txt"
}
install_go() { (cd "$here/go" && go build -o "$cache/franz" .); }
install_node() {
  mkdir -p "$cache/node" && cp "$here"/node/*.mjs "$here/node/package.json" "$cache/node/" &&
    (cd "$cache/node" && npm install --silent --ignore-scripts --no-audit --no-fund)
}
