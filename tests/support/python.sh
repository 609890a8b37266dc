#!/bin/bash
# Lets Python import the modules of tests/ by their path there, as in `from support.host import Host`.
# Run this file in place of python3, or source it before running another Python.
PYTHONPATH=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
export PYTHONPATH PYTHONDONTWRITEBYTECODE=1
[ "${BASH_SOURCE[0]}" != "$0" ] || exec python3 "$@"
