# The two servers that are compared; sourced by the benchmarks beside it. After start_muster: $muster, its process, and $own,
# its port; after start_kafka: $kafka and $port. $work is a folder that goes with the script, as both servers do.
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
build=${MUSTER_BUILD:-$here/../../build/release}
port=${BENCH_PORT:-21192}
peer=$here/../peers/kafka/kafka.sh
. "$here/../support/host.sh"
work=$(mktemp -d)
muster= kafka= own=

stop_muster() {
  [ -z "$muster" ] || kill "$muster" 2>/dev/null || true
  [ -z "$muster" ] || wait "$muster" 2>/dev/null || true
  muster=
  unset 'host_pid[muster]'
}
stop_kafka() {
  [ -z "$kafka" ] || "$peer" stop "$port" >/dev/null 2>&1 || true
  kafka=
}
finish() {
  stop_muster
  kill_hosts
  stop_kafka
  rm -rf "$work"
}
trap finish EXIT

# muster_command FOLDER PORT: sets `command`, a server with Kafka's defaults, but for what the peer has set too.
# Like Kafka, it does not sync its log; syncs.sh measures what that costs.
# $executable names another `muster` than that of the build.
muster_command() {
  command=("${executable:-$build/bin/muster}" serve "$here/../../config/kafka-defaults.toml" --set "listener.bind=127.0.0.1:$2"
    --set admin.bind=127.0.0.1:0 --set "host.data_dir=$1" --set group.initial.rebalance.delay.ms=0
    --set log.flush.interval.messages=9223372036854775807)
}
# restart_muster [ARGUMENT]...: with what is stored, and a new log.
restart_muster() {
  rm -f "$work/muster.log"
  muster_command "$work/data" 0
  launch_host muster "${command[@]}" "$@"
  muster=${host_pid[muster]} own=${host_address[muster]##*:}
}
# start_muster [ARGUMENT]...: with nothing stored yet.
start_muster() {
  rm -rf "$work/data"
  restart_muster "$@"
}
# start_kafka [KEY=VALUE]...
start_kafka() {
  "$peer" start "$port" "$@" >/dev/null
  kafka=$(pgrep -f "kafka.Kafka .*-$port/server.properties" | head -1)
}
resident() { awk '/VmRSS/ {print $2 / 1024 " MB"}' "/proc/$1/status"; }
# figure JSON NAME
figure() { sed -n "s/.*\"$2\":\([0-9.]*\).*/\1/p" <<<"$1"; }
