#!/bin/bash
# public_python.sh FOLDER: makes FOLDER/python3, a Python like this user's that `nobody` can run too.
set -euo pipefail
prefix=$(python3 -c 'import sys; print(sys.base_prefix)')
mkdir -p "$1"
# Other users cannot enter a home directory, where pyenv and conda install it.
if [[ $prefix = "$HOME"/* ]]; then
  tar -C "$prefix" -c --exclude={site-packages,test,__pycache__,'*.a'} bin lib | tar -C "$1" -x
  prefix=$1
fi
printf '#!/bin/sh\nLD_LIBRARY_PATH=%q exec %q "$@"\n' "$prefix/lib" "$prefix/bin/python3" >"$1/python3"
chmod -R a+rX "$1"
chmod a+x "$1/python3"
