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

# become_user: changes to an empty home directory, and sets $as_user to the command that runs another in a clean
# environment, with $user_path as its PATH. In place of root, that command runs it as `nobody`.
become_user() {
  mkdir home
  as_user=()
  user_path=/usr/local/bin:/usr/bin:/bin
  if [ "$(id -u)" = 0 ]; then
    chown nobody: home
    "$checkout/tests/support/public_python.sh" "$work/python"
    user_path=$work/python:$user_path
    as_user=(setpriv --reuid nobody --regid "$(id -g nobody)" --clear-groups)
  else
    user_path=$user_path:$PATH
  fi
  as_user+=(env -i "HOME=$work/home" "PATH=$user_path")
  cd home
  [ "$("${as_user[@]}" id -u)" != 0 ] || fail "still running as root"
}

# step COMMAND...: shows the command, and runs it as that user.
step() {
  echo "\$ $*"
  "${as_user[@]}" "$@"
}
