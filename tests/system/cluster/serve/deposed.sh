#!/bin/bash
# deposed.sh MUSTER: a host that wakes while its leases last rejects no member that its successors have admitted.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
muster=$1 upstream=pending work=$(mktemp -d)
# shellcheck source=tests/system/cluster/hosts.sh
. "$here/../hosts.sh"
trap 'kill_hosts; rm -rf "$work"' EXIT

launch_host upstream "$muster" serve "$here/../../../../config/embedded.toml" "${free_ports[@]}" --set "host.data_dir=$work/upstream"
upstream=${host_address[upstream]} upstream_pid=${host_pid[upstream]}
unset 'host_pid[upstream]' # It is not one of the hosts that settle.
trap 'host_pid[upstream]=$upstream_pid; kill_hosts; rm -rf "$work"' EXIT

for n in 1 2 3; do start_host $n; done
await_settled
"$here/../../../support/python.sh" "$here/deposed_members.py" "${host_address[2]}" "${host_address[1]}" "${host_pid[1]}" "$upstream_pid"
