#!/bin/bash
# autoscale.sh [SCENARIO [SEED]]: runs the rule of muster_group_members_needed in a simulated closed loop with Kubernetes' autoscaler,
# beside KEDA's lag rule and an oracle. With a seed, it lists that run's changes. Exits with 1 if a target is missed.
set -eu
build=${MUSTER_BUILD:-$(dirname "$0")/../../build/release}
exec "$build/bin/autoscale_bench" "$build/plugins" "$@"
