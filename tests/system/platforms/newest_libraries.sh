#!/bin/bash
# Checks the syntax of the product with the compiler and the libraries of environment.yml.
set -euo pipefail
cd "$(dirname "$0")/../../.."
conda=$(command -v micromamba || command -v mamba || command -v conda) ||
  exec tests/skip.sh "no micromamba, mamba or conda"
prefix=${MUSTER_CACHE:-$HOME/.cache/muster}/conda
if ! cmp -s environment.yml "$prefix/environment.yml"; then
  rm -rf "$prefix"
  "$conda" env create --yes --quiet --prefix "$prefix" --file environment.yml
  cp environment.yml "$prefix"
fi
PATH=$prefix/bin:$PATH
unset CC CXX
cmake --preset release --fresh -B build/conda --log-level=NOTICE -DCMAKE_PREFIX_PATH="$prefix" \
  -DMUSTER_TESTS=OFF -DCMAKE_DISABLE_PRECOMPILE_HEADERS=ON
# Builds only the generated sources and headers.
ninja -C build/conda -t targets rule CUSTOM_COMMAND | grep '^[^/].*[.][ch]pp$' | xargs ninja -C build/conda --quiet
exec python3 -B tests/tidy/includes.py build/conda
