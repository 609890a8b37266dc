# shellcheck shell=bash
# Functions that run the hosts of one deployment on loopback. Source this file after setting:
#   muster     the executable
#   upstream   the bootstrap list of a Kafka cluster, or of a Muster with the embedded broker
#   work       an empty directory; host N gets the data directory $work/N and the log $work/N.log
# The deployment's name is $deployment, which is unique unless it is set. It adds to the functions of tests/support/host.sh.
: "${muster:?}" "${upstream:?}" "${work:?}"
deployment=${deployment:-test-$$-$RANDOM}
# shellcheck source=tests/support/host.sh
. "$(dirname "${BASH_SOURCE[0]}")/../../support/host.sh"

# serve_host N [ARGUMENT]...: replaces the shell with host N. It has 6 shards and free ports unless
# the arguments, which go to `muster serve`, say otherwise.
serve_host() {
  exec "$muster" serve --upstream "$upstream" --set "cluster.name=$deployment" --set "host.data_dir=$work/$1" \
    "${free_ports[@]}" --set peer.bind=127.0.0.1:0 \
    --set offsets.topic.num.partitions=6 --set group.initial.rebalance.delay.ms=0 "${@:2}"
}

# start_host N [ARGUMENT]...: it may not be ready yet.
start_host() { launch_host "$1" serve_host "$@"; }

is_settled() {
  local n
  for n in "${!host_pid[@]}"; do
    is_ready "$n" && [ "$(metric "$n" muster_hosts)" = ${#host_pid[@]} ] &&
      [ "$(metric "$n" muster_peers_unreachable)" = 0 ] || return 1
  done
}

# Waits until the running hosts know each other and no other, and have loaded their shards.
await_settled() { wait_for 90 "the hosts to settle" is_settled; }
