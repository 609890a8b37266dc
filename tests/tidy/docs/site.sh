#!/bin/bash
# site.sh build|serve [ARGUMENT]...: runs MkDocs on the manual. A broken link, or a page that the navigation lacks, fails the build.
set -euo pipefail
cd "$(dirname "$0")/../../.."
python=${MUSTER_CACHE:-$HOME/.cache/muster}/mkdocs
[ -x "$python/bin/pip" ] || python3 -m venv "$python"
"$python/bin/pip" install --quiet --disable-pip-version-check mkdocs==1.6.1 markdown==3.11.5 pymdown-extensions==14.1.1
"$python/bin/mkdocs" "$@"
[ "$1" = build ] || exit 0
# MkDocs is stricter than GitHub about what may stand in a list or follow a paragraph, and shows the rest as plain text.
! grep -rnE --include='*.html' '```|^ *\|---|^[-*] [A-Z*<]' build/site || { echo "site: MkDocs has not rendered the lines above" >&2; exit 1; }
