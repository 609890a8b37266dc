#!/bin/bash
# journey.sh MUSTER python|java: for each kind, `muster plugin new`, a build if the language has one, and `muster serve`
# lead to real clients that follow the new assignor. An edit and a reload then reassign their groups.
# Started as root, it runs Muster as `nobody`. LANGUAGE_project.sh has what differs between the languages.
[ $# = 2 ] || { sed -n 2,4p "$0" >&2; exit 2; }
muster=$(realpath "$1") language=$2
# shellcheck source=tests/system/authoring/common.sh
. "$(dirname "$0")/../authoring/common.sh"
become_user
# shellcheck source=tests/system/bridges/python_project.sh
. "$checkout/tests/system/bridges/${language}_project.sh"

kinds=(consumer share streams) arguments=()
for kind in "${kinds[@]}"; do
  step "$muster" plugin new "my-$kind" --lang "$language" --kind "$kind"
  build_project "my-$kind"
  arguments+=(--plugin "$(plugin_of "my-$kind")"
    --set "group.$kind.min.heartbeat.interval.ms=200" --set "group.$kind.heartbeat.interval.ms=200")
done
launch_host host "${as_user[@]}" "$muster" serve "${arguments[@]}" "${free_ports[@]}" --data-dir data

edit_and_reload() {
  for kind in "${kinds[@]}"; do
    edit_project "my-$kind"
    build_project "my-$kind"
  done
  step "$muster" reload --data-dir data
}
# The clients run this program once they have all read.
{ echo '#!/bin/bash -e'; declare -p as_user checkout kinds muster work "${!jvm_@}"; declare -f; echo edit_and_reload; } >"$work/edit"
chmod +x "$work/edit"
KIT_EDIT=$work/edit KIT_TIMEOUT=400 "$checkout/tests/clients/kit.sh" "${host_address[host]}" edited-assignor ||
  { status=$?; show_logs; exit $status; }
for kind in "${kinds[@]}"; do has_text "$work/host.log" "assignor=my-$kind"; done
! grep fallback "$work/host.log" || fail "an assignor failed"
stop_host host
echo "PASS journey $language"
