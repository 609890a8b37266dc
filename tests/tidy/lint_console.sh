#!/bin/bash
# Checks host/admin/console as a whole, with ESLint and TypeScript, that its types fit openapi.yaml, and that its libraries are unmodified.
# Run by lint.sh. ESLint also checks the tests' member programs for Node.js.
set -euo pipefail
cd "$(dirname "$0")/../.."
tools=(eslint@10.17.0 @eslint/js@10.0.1 globals@17.16.0 typescript@7.1.2)
# It needs the API of TypeScript 5, so it is installed apart.
generator=openapi-typescript@7.13.0
vendor=host/admin/console/vendor
command -v npm >/dev/null || { echo "lint: the console's linters need nodejs and npm"; exit 1; }

# The libraries' packages provide their type declarations.
mapfile -t libraries < <(awk '!/^#/ { print $2 }' $vendor/packages.txt)
installed=${MUSTER_CACHE:-$HOME/.cache/muster}/lint/node-$(
  { echo "${tools[@]}" $generator; cat $vendor/packages.txt; } | sha256sum | cut -c1-12)
if [ ! -e "$installed/complete" ]; then
  mkdir -p "$installed"
  npm install --prefix "$installed" --silent --ignore-scripts --no-audit --no-fund "${tools[@]}" "${libraries[@]}"
  npm install --prefix "$installed/generator" --silent --ignore-scripts --no-audit --no-fund $generator
  $vendor/fetch.sh "$installed/vendor"
  touch "$installed/complete"
fi
diff -rq -x fetch.sh -x packages.txt "$installed/vendor" $vendor

# A copy below node_modules' folder finds the packages. In it, each library gives way to its declarations.
work=$(mktemp -d "$installed/work.XXXXXX")
trap 'rm -rf "$work"' EXIT
cp -r host/admin/console tests/system/trial/members tests/tidy/{eslint.config.mjs,lint_console_contract.ts} "$work"
cp tests/clients/node/steered.mjs "$work/members"
"$installed/generator/node_modules/.bin/openapi-typescript" host/admin/api/openapi.yaml >"$work/api.d.ts"
cd "$work"
echo 'export * from "@dagrejs/dagre";' >console/vendor/dagre/dagre.esm.d.ts
echo 'export { default } from "htm";' >console/vendor/htm/htm.module.d.ts
echo 'export * from "preact";' >console/vendor/preact/preact.d.mts
echo 'export { default } from "uplot";' >console/vendor/uplot/uPlot.esm.d.ts
mapfile -t sources < <(find console -name '*.js' ! -path 'console/vendor/*')
status=0
"$installed/node_modules/.bin/eslint" --max-warnings 0 . || status=1
"$installed/node_modules/.bin/tsc" --noEmit --allowJs --checkJs --strict --skipLibCheck --target es2022 \
  --module es2022 --moduleResolution bundler "${sources[@]}" lint_console_contract.ts || status=1
exit $status
