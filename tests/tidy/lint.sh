#!/bin/bash
# lint.sh [--no-cache] [--dependents] [--record | FILE...]: lints the files, or all that were added after the first release.
# Run by `./dev lint`. Without --no-cache, only files that changed since they passed are linted.
# With --dependents, a file counts as changed if one of its headers has. With --record, a run that passes writes its
# commit to lint-passed.txt. With either, includes.py also compiles each changed source by itself, old or new.
# lint.sh --format-python [--check] formats the added Python files instead, for `./dev fmt`.
set -euo pipefail
cd "$(dirname "$0")/../.."
first_release=7fe69bc
python_tools=(ruff==0.17.8 mypy==2.5.0)
cache=${MUSTER_CACHE:-$HOME/.cache/muster}/lint
record=tests/tidy/lint-passed.txt
use_cache=yes records=no dependents=no
while [ $# -gt 0 ]; do
  case $1 in
    --no-cache) use_cache=no ;;
    --record) records=yes ;;
    --dependents) dependents=yes ;;
    *) break ;;
  esac
  shift
done

refuse() { echo "lint: $*" >&2; exit 1; }
git() { command git -c core.quotePath=false "$@"; }

# Git reports a moved file as renamed, not as added.
new_files() {
  git diff --name-only --find-renames -l0 --diff-filter=A $first_release -- &&
    git ls-files --others --exclude-standard
}

# A file that only moved, or names a header of this tree that moved, rarely has new findings.
# It is left to the run that records a commit.
edited_since() {
  if [ $dependents = yes ]; then
    git diff --name-only --no-renames "$1" -- | tests/support/python.sh tests/tidy/headers.py --dependents
  elif [ $records = yes ]; then
    git diff --name-only --no-renames "$1" --
  else
    git diff --find-renames -l0 --unified=0 --ignore-blank-lines --ignore-matching-lines='^#include "' "$1" -- |
      sed -n 's|\t$||; s|^+++ b/||p'
  fi
}

# record_of COMMIT: the text of lint-passed.txt. Its checksum reveals an edit by hand.
record_of() {
  echo "# Written by ./dev lint --record. Do not edit."
  echo "$1 $(sha256sum <<<"lint passed at $1" | cut -c1-16)"
}

# Spares a machine with an empty cache the files that passed at the recorded commit.
changed_files() {
  local passed
  passed=$(sed -n '$s/ .*//p' $record)
  [ "$(cat $record)" = "$(record_of "$passed")" ] ||
    refuse "$record was not written by a passing run; restore it from Git, or run ./dev lint --no-cache --record"
  if git diff --quiet --ignore-matching-lines='^#' "$passed" -- .clang-tidy .clang-format tests/tidy/checkstyle.xml; then
    sort | comm -12 - <({
      edited_since "$passed"
      git ls-files --others --exclude-standard
      git diff --quiet "$passed" -- .ruff.toml || git ls-files '*.py' '*.py.in'
    } | sort)
  else
    cat
  fi
}

# Prints HEAD, or fails if the working tree differs from it.
clean_commit() {
  [ -z "$(git status --porcelain --untracked-files=normal -- . ":!$record")" ] && git rev-parse HEAD
}

lint_c() {
  local options=() folder
  for folder in sdk/include sdk/testing/include protocol/include build/release/protocol/generated tests; do
    options+=("--extra-arg=-I$PWD/$folder")
  done
  # clang-tidy does not read the configuration file that tells Clang which GCC's library to use.
  options+=("--extra-arg=--gcc-install-dir=$(dirname "$(clang++-22 -print-file-name=crtbegin.o)")")
  # The path analysis takes minutes on GoogleTest's macros.
  case $1 in tests/*) options+=('--checks=-clang-analyzer-*') ;; esac
  case $1 in *.h) options+=('--checks=-modernize-*') ;; esac
  clang-format-22 --dry-run -Werror "$1" &&
    clang-tidy-22 -p build/clang --quiet --use-color=0 --header-filter='^$' "${options[@]}" "$1"
}

install_python_tools() {
  [ -x "$cache/python/bin/pip" ] || python3 -m venv "$cache/python"
  "$cache/python/bin/pip" install --quiet --disable-pip-version-check "${python_tools[@]}"
}

lint_python() {
  "$cache/python/bin/ruff" format --quiet --no-cache --diff "$1" || return 1
  "$cache/python/bin/ruff" check --quiet --no-cache "$1" || return 1
  case $1 in *_test.py) ;; *) MYPYPATH=tests:sdk/python "$cache/python/bin/mypy" --strict --cache-dir "$cache/mypy" "$1" ;; esac
}

lint_python_template() {
  local expanded=build/lint-python/${1//[\/@.-]/_}.py
  mkdir -p build/lint-python
  sed 's/@CAMEL@/Mine/g' "$1" >"$expanded" && lint_python "$expanded"
}

# Clippy checks a whole crate, so this finds the file's crate. A template is expanded into one.
lint_rust() {
  local crate kind
  case $1 in
    sdk/templates/rust/*)
      kind=$(cut -d/ -f4 <<<"$1")
      crate=build/lint-rust/${1//\//-}
      tests/system/rust/expand_template.sh "${kind/common/consumer}" "$crate" || return 1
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

lint_go() { gofmt -d "$1" | diff /dev/null - && go vet -C "$(dirname "$1")" .; }
lint_shell() { shellcheck --external-sources --source-path=SCRIPTDIR "$1"; }
lint_java() { checkstyle -c tests/tidy/checkstyle.xml "$1"; }
lint_unknown() { echo "add a linter for this language to tests/tidy/lint.sh"; return 1; }

# A result holds until the file, its headers, its language's function or that function's settings change.
lint_if_changed() {
  local linter settings='' stamp output
  case $1 in
    *.c | *.cpp | *.h | *.hpp) linter=lint_c settings=$(cat .clang-tidy .clang-format && tests/support/python.sh tests/tidy/headers.py "$1") ;;
    *.sh) linter=lint_shell ;;
    *.py) linter=lint_python settings=$python_versions$(cat .ruff.toml) ;;
    *.py.in) linter=lint_python_template settings=$python_versions$(cat .ruff.toml) ;;
    *.java) linter=lint_java settings=$(cat tests/tidy/checkstyle.xml) ;;
    *.rs | *.rs.in) linter=lint_rust ;;
    host/admin/console/* | tests/system/trial/members/*.mjs | tests/clients/node/steered.mjs | tests/tidy/eslint.config.mjs | tests/tidy/*.ts) return 0 ;; # These are checked together, below.
    *.go) linter=lint_go ;;
    *.js | *.mjs | *.ts) linter=lint_unknown ;;
    *) return 0 ;;
  esac
  stamp=$cache/passed/$({ declare -f $linter; echo "$settings $1"; cat "$1"; } | sha256sum | cut -c1-64)
  if [ $use_cache = yes ] && [ -e "$stamp" ]; then return 0; fi
  output=$($linter "$1" 2>&1) || { rm -f "$stamp"; printf '%s\nlint: %s failed\n' "$output" "$1"; return 1; }
  touch "$stamp"
}

if [ "${1:-}" = --format-python ]; then
  install_python_tools
  new_files | grep '\.py$' | xargs -d '\n' "$cache/python/bin/ruff" format --quiet --no-cache "${@:2}"
  exit
fi
if [ $records = yes ]; then
  [ $# = 0 ] || refuse "--record covers all new files, so it takes no file names"
  commit=$(clean_commit) || refuse "--record needs a clean working tree; commit your changes first"
fi
if [ $# -gt 0 ]; then candidates=$(ls -d -- "$@"); else candidates=$(new_files); fi
files=$candidates
if [ $# = 0 ] && [ $use_cache = yes ]; then files=$(changed_files <<<"$candidates"); fi
mkdir -p "$cache/passed"
if grep -qE '\.py(\.in)?$' <<<"$files"; then
  install_python_tools
fi
export cache use_cache python_versions=${python_tools[*]}
export -f lint_c lint_python lint_python_template lint_rust lint_go lint_shell lint_java lint_unknown lint_if_changed
status=0
# shellcheck disable=SC2016  # The inner shell expands $1.
xargs -d '\n' -P "${DEV_JOBS:-$(nproc)}" -n 1 bash -c 'lint_if_changed "$1"' lint <<<"$files" || status=1
if grep -qE '^(host/admin/(console|api/openapi)|tests/system/trial/members/.*\.mjs|tests/clients/node/steered|tests/tidy/(eslint|lint_console))' <<<"$files"; then
  tests/tidy/lint_console.sh || { echo "lint: the JavaScript files failed"; status=1; }
fi
if [ $dependents = yes ] || [ $records = yes ]; then
  sources=$(git ls-files '*.c' '*.cpp')
  [ $use_cache = no ] || sources=$(changed_files <<<"$sources")
  [ -z "$sources" ] || xargs -d '\n' python3 -B tests/tidy/includes.py build/dev <<<"$sources" || status=1
fi
[ $status = 0 ] || exit 1
echo "lint: no findings in $(grep -c . <<<"$files") files"
trusted=$(grep -cvxFf <(echo "$files") <<<"$candidates" || true)
[ "$trusted" = 0 ] || echo "lint: $trusted more passed at the commit in $record; ./dev lint --no-cache checks them again"
if [ $records = yes ]; then
  [ "$(clean_commit)" = "$commit" ] || refuse "the tree changed during the run, so nothing is recorded"
  record_of "$commit" >$record
  echo "lint: recorded $commit; commit $record"
fi
