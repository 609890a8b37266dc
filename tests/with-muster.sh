#!/bin/bash
# Runs a command against a Muster of its own: with-muster.sh [--build DIR] [--config FILE] [--upstream LIST] [--log FILE] [--set NAME=VALUE]... COMMAND ARG...
# In ARG, {} stands for the server's HOST:PORT. The server gets any free port and an empty data folder, must outlive
# the command and end by SIGTERM with 0; its log is shown where something failed. Ends with the command's status.
# Classic groups have no initial rebalance delay unless --set gives one. --log keeps a copy of the server's log.
set -u
here=$(cd "$(dirname "$0")" && pwd)
build=$here/../build/release config=$here/../config/embedded.toml sets=() log_copy= upstream=()
while [ $# -gt 0 ]; do
  case $1 in
    --build) build=$2; shift 2 ;;
    --config) config=$2; shift 2 ;;
    --upstream) upstream=(--upstream "$2"); shift 2 ;;
    --log) log_copy=$2; shift 2 ;;
    --set) sets+=(--set "$2"); shift 2 ;;
    *) break ;;
  esac
done
[ $# -gt 0 ] || { sed -n 2p "$0" >&2; exit 2; }
[[ ${sets[*]} == *group.initial.rebalance.delay.ms=* ]] || sets+=(--set group.initial.rebalance.delay.ms=0)
. "$here/support/host.sh"
work=$(mktemp -d)
trap 'kill_hosts; [ -z "$log_copy" ] || cp "$work/muster.log" "$log_copy"; rm -rf "$work"' EXIT
launch_host muster "$build/bin/muster" serve "$config" "${free_ports[@]}" --set "host.data_dir=$work/data" "${upstream[@]}" "${sets[@]}"
"${@//\{\}/${host_address[muster]}}"
status=$?
[ $status = 0 ] || [ $status = 77 ] || show_logs
stop_host muster 20
[ $status != 77 ] || "$here/skip.sh" "$1 cannot run on this machine" || exit
exit $status
