#!/bin/bash
# lint.sh [--no-cache] [FILE]...: lints the files, or all that were added after the first release.
# Run by `./dev lint`. Without --no-cache, only files that changed since they passed are linted.
set -euo pipefail
cd "$(dirname "$0")/../.."
first_release=7fe69bc
python_tools=(ruff==0.12.0 mypy==1.16.1)
cache=${MUSTER_CACHE:-$HOME/.cache/muster}/lint
use_cache=yes
if [ "${1:-}" = --no-cache ]; then use_cache=no; shift; fi
settings=$(cat .clang-tidy .clang-format tests/tidy/{lint.sh,checkstyle.xml} | sha256sum)

# Git reports a moved file as renamed, not as added.
new_files() {
  git diff --name-only --find-renames -l0 --diff-filter=A $first_release -- &&
    git ls-files --others --exclude-standard
}

# Spares a machine with an empty cache the files that passed at the commit named in lint-passed.txt.
changed_files() {
  local passed
  passed=$(cat tests/tidy/lint-passed.txt)
  if [ $use_cache = yes ] && git diff --quiet "$passed" -- .clang-tidy .clang-format tests/tidy/checkstyle.xml; then
    sort | comm -12 - <({ git diff --name-only "$passed" --; git ls-files --others --exclude-standard; } | sort)
  else
    cat
  fi
}

lint_c() {
  local options=() folder
  for folder in sdk/include sdk/testing/include protocol/include build/release/protocol/generated tests; do
    options+=("--extra-arg=-I$PWD/$folder")
  done
  # The path analysis takes minutes on GoogleTest's macros.
  case $1 in tests/*) options+=('--checks=-clang-analyzer-*') ;; esac
  case $1 in *.h) options+=('--checks=-modernize-*') ;; esac
  clang-format-19 --dry-run -Werror "$1" &&
    clang-tidy-19 -p build/clang --quiet --use-color=0 --header-filter='^$' "${options[@]}" "$1"
}

lint_python() {
  "$cache/python/bin/ruff" check --quiet --no-cache "$1" || return 1
  case $1 in *_test.py) ;; *) "$cache/python/bin/mypy" --strict --cache-dir "$cache/mypy" "$1" ;; esac
}

# Clippy checks a whole crate, so this finds the file's crate. A template is expanded into one.
lint_rust() {
  local crate kind
  case $1 in
    sdk/templates/rust/*)
      kind=$(cut -d/ -f4 <<<"$1")
      crate=build/lint-rust/${1//\//-}
      tests/rust/expand_template.sh "${kind/common/consumer}" "$crate" || return 1
      ;;
    *)
      crate=$(dirname "$1")
      until [ -f "$crate/Cargo.toml" ] || [ "$crate" = . ] || [ "$crate" = / ]; do crate=$(dirname "$crate"); done
      ;;
  esac
  PATH=$PATH:$HOME/.cargo/bin
  cargo fmt --check --manifest-path "$crate/Cargo.toml" &&
    cargo clippy --quiet --offline --all-targets --manifest-path "$crate/Cargo.toml" \
      --target-dir build/lint-rust/target -- -D warnings
}

lint() {
  case $1 in
    *.c | *.cpp | *.h | *.hpp) lint_c "$1" ;;
    *.sh) shellcheck --external-sources --source-path=SCRIPTDIR "$1" ;;
    *.py) lint_python "$1" ;;
    *.java) checkstyle -c tests/tidy/checkstyle.xml "$1" ;;
    *.rs | *.rs.in) lint_rust "$1" ;;
    *.go | *.js | *.mjs | *.ts) echo "add a linter for this language to tests/tidy/lint.sh"; return 1 ;;
  esac
}

lint_if_changed() {
  local stamp output
  stamp=$cache/passed/$(cat - "$1" <<<"$settings $1" | sha256sum | cut -c1-64)
  if [ $use_cache = yes ] && [ -e "$stamp" ]; then return 0; fi
  output=$(lint "$1" 2>&1) || { printf '%s\nlint: %s failed\n' "$output" "$1"; return 1; }
  touch "$stamp"
}

if [ $# -gt 0 ]; then files=$(ls -d -- "$@"); else files=$(new_files | changed_files); fi
mkdir -p "$cache/passed"
[ -x "$cache/python/bin/pip" ] || python3 -m venv "$cache/python"
"$cache/python/bin/pip" install --quiet --disable-pip-version-check "${python_tools[@]}"
export cache use_cache settings
export -f lint_c lint_python lint_rust lint lint_if_changed
# shellcheck disable=SC2016  # The inner shell expands $1.
xargs -d '\n' -P "$(nproc)" -n 1 bash -c 'lint_if_changed "$1"' lint <<<"$files"
echo "lint: no findings in $(wc -l <<<"$files") files"
