# shellcheck shell=bash
# What the scripts of this folder share. It changes to a scratch directory, $work, outside the checkout.
set -euo pipefail
checkout=$(cd "$(dirname "${BASH_SOURCE[0]}")/../../.." && pwd)
# shellcheck source=tests/support/host.sh
. "$checkout/tests/support/host.sh"
work=$(mktemp -d)
chmod 755 "$work"
cd "$work"
PATH=$PATH:$HOME/.cargo/bin

clean_up() {
  local job
  for job in $(jobs -p); do kill "$job" 2>/dev/null || true; done
  wait
  rm -rf "$work"
}
trap clean_up EXIT

# has_text FILE TEXT
has_text() { grep -qF -- "$2" "$1" || fail "$1 lacks '$2':"$'\n'"$(cat "$1")"; }

# install_muster BUILD PREFIX COMPONENT...
install_muster() {
  local component
  for component in "${@:3}"; do cmake --install "$1" --component "$component" --prefix "$2" >/dev/null; done
}

# commit_checkout FOLDER: makes a Git repository of the checkout's files, uncommitted changes included.
commit_checkout() {
  mkdir "$1"
  git -C "$checkout" ls-files -z --cached --others --exclude-standard |
    tar -C "$checkout" --null --ignore-failed-read -T - -c | tar -C "$1" -x
  git -C "$1" init --quiet --initial-branch main
  git -C "$1" config core.compression 0
  git -C "$1" config pack.window 0
  git -C "$1" add --all
  git -C "$1" -c user.name=test -c user.email=test@example.org commit --quiet --message snapshot
}
