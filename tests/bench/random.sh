#!/bin/bash
# random.sh [--seed N] [--seeds N]: how often `lag-aware` is clearly better or worse than `uniform` on 3,000 seeds of the simulated
# workload `random`, in this build and in 0.4.0. Exits with 1 if a target is missed. BENCH_RELEASE can name 0.4.0's `muster`.
set -eu
exec "$(dirname "$0")/../support/python.sh" -m bench.workloads.random_seeds "$@"
