#!/bin/bash
# run.sh [TEST...]: runs chart_test.py, or alerts_test.py for the TEST "alerts".
# Programs that are not on the PATH come from conda-forge, through micromamba.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
tools=${MUSTER_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/muster}/kubernetes
PATH=$PATH:$tools/bin:/usr/sbin
if ! type helm kube-apiserver etcd >/dev/null 2>&1; then
  command -v micromamba >/dev/null || exec "$here/../../../skip.sh" "no helm, kube-apiserver and etcd, and no micromamba to install them"
  micromamba create --yes --quiet --prefix "$tools" --channel conda-forge kubernetes-helm kubernetes-server etcd
fi
[ "${1:-}" != alerts ] || exec "$here/../../admin/run.sh" "${MUSTER_BUILD:-build/release}" "$here/alerts_test.py"
command -v haproxy >/dev/null || exec "$here/../../../skip.sh" "no haproxy"
exec "$here/../../../support/python.sh" "$here/chart_test.py" -v "$@"
