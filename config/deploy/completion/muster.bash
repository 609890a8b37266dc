# shellcheck shell=bash
# Bash completion for muster. Where muster offers nothing, Bash completes file names.
_muster() {
  mapfile -t COMPREPLY < <("${1/#\~/$HOME}" --complete "${COMP_WORDS[@]:1:COMP_CWORD}" 2>/dev/null)
}
complete -o default -F _muster muster
