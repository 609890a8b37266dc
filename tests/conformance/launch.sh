#!/bin/bash
# Launcher for conform.sh: one Muster in the foreground, data under $CONF_DIR. The contract is in README.md.
# Environment: CONF_PORT CONF_PROPS CONF_FEATURES CONF_DIR, and MUSTER_BUILD (build/release of this tree), MUSTER_CONFIG
# (config/kafka-defaults.toml), TOPOLOGY_UPDATES (a value for streams.topology.updates), CONF_TIMERS (short or gather).
# Kafka's property names are Muster's option names; properties.tsv says which of them mean nothing here.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
muster=${MUSTER_BUILD:-$here/../../build/release}/bin/muster

declare -A wanted=([node.id]=0 [offsets.topic.num.partitions]=1 [group.initial.rebalance.delay.ms]=0 [internal.topics.mirror]=true)
[ -z "${TOPOLOGY_UPDATES:-}" ] || wanted[streams.topology.updates]=$TOPOLOGY_UPDATES
# Where the timers are not the subject, a Streams application need not wait for them. A test's own properties come later.
if [ "${CONF_TIMERS:-}" = short ]; then
  wanted+=([group.streams.initial.rebalance.delay.ms]=0 [group.streams.min.heartbeat.interval.ms]=200 [group.streams.heartbeat.interval.ms]=200)
fi

# Java's way of writing a property: NAME=VALUE, with backslashes before blanks, colons and equals signs in the name.
if [ -n "${CONF_PROPS:-}" ]; then
  while IFS= read -r line; do
    case $line in '#'* | '') continue ;; esac
    case $line in *\\*) ;; *) wanted[${line%%=*}]=${line#*=}; continue ;; esac
    name=$(sed -E 's/^(([^=\\]|\\.)*)=.*$/\1/; s/\\(.)/\1/g' <<<"$line")
    wanted[$name]=$(sed -E 's/^([^=\\]|\\.)*=//; s/\\(.)/\1/g' <<<"$line")
  done <"$CONF_PROPS"
fi
[ "${CONF_TIMERS:-}" != gather ] || wanted[group.initial.rebalance.delay.ms]=3000
for feature in ${CONF_FEATURES:-}; do
  wanted[features.${feature%%=*}]=${feature#*=}
done

mapfile -t rules < <(grep -vE '^(#|$)' "$here/properties.tsv")
sets=()
for name in "${!wanted[@]}"; do
  word=unknown
  for rule in "${rules[@]}"; do
    rest=${rule#*$'\t'}
    case $name in ${rest%%$'\t'*}) word=${rule%%$'\t'*}; break ;; esac
  done
  case $word in
    option) sets+=(--set "$name=${wanted[$name]}") ;;
    none) echo "launch.sh: dropped: $name=${wanted[$name]} (${rest#*$'\t'})" ;;
    *) echo "launch.sh: '$name' is not in properties.tsv: say whether it is an option or means nothing here" >&2; exit 2 ;;
  esac
done
exec "$muster" serve "${MUSTER_CONFIG:-$here/../../config/kafka-defaults.toml}" --set "listener.bind=127.0.0.1:$CONF_PORT" \
  --set admin.bind=127.0.0.1:0 --set "host.data_dir=$CONF_DIR/data" "${sets[@]}"
