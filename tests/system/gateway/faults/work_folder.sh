# shellcheck shell=bash
# Sourced by scripts whose Java test starts and kills Muster with CrashHost. Creates the test's folder, `work`, and
# ends a Muster that the test leaves behind.

work=$(mktemp -d)

# The pid file outlives Muster, so the process must still be the one that uses this folder.
end_muster() {
  local pid
  pid=$(cat "$work/pid" 2>/dev/null) && grep -qsaF "$work/data" "/proc/$pid/cmdline" || return 0
  kill -9 "$pid"
}
trap end_muster EXIT

show_muster_warnings() {
  grep -svE ' info |^(listening|admin) on ' "$work/host.log" | tail -n 40 | sed 's/^/  muster: /' || true
}
