#!/bin/bash
# streams-workloads.sh [SECONDS]: how long the records of Kafka Streams applications wait under `balanced` and `lag-aware`, in
# one run of SECONDS (480). Exits with 1 unless `lag-aware` does as well with unequal sub-topologies, which allows 10 s or 15% more,
# and halves the worst wait with a slow instance.
set -eu
HISTORIES="costs.lag-aware slow.lag-aware" exec "$(dirname "$0")/waits/run.sh" StreamsWorkloads "${1:-480}"
