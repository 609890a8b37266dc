# shellcheck shell=bash
# Sourced by the scripts that start a cluster with cluster.sh.

# Sets KAFKA_BASE to a block of 30 free ports below the ephemeral range, and holds a lock on it in descriptor 5.
reserve_ports() {
  local locks=${MUSTER_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/muster}/ports port
  mkdir -p "$locks"
  for ((KAFKA_BASE = 30000; KAFKA_BASE < 32000; KAFKA_BASE += 30)); do
    exec 5>"$locks/cluster-$KAFKA_BASE"
    flock -n 5 || continue
    for ((port = KAFKA_BASE; port < KAFKA_BASE + 30; ++port)); do
      ! (: <>"/dev/tcp/127.0.0.1/$port") 2>/dev/null || continue 2
    done
    return
  done
  echo "${0##*/}: no 30 free ports between 30000 and 32000" >&2
  exit 1
}
