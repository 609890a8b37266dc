#!/bin/bash
# Kills a host again and again under the load of clients: crash.sh BUILD KILLS [SCENARIO [SEED]]; SCENARIO: crash or share-crash.
# The scenario live-swap reloads the host KILLS times instead.
# The host gets a data folder and a port of its own. Ends as kit.sh does; where it fails, the folder stays.
# CRASH_HOST: the program to kill, with its arguments, one a line, instead of Muster (../peers/kafka/host.sh).
# CRASH_SOURCES: a folder of Java files outside the kit; SCENARIO is then the class to run.
set -u
here=$(cd "$(dirname "$0")" && pwd)
build=$1 kills=$2 scenario=${3:-crash} seed=${4:-$RANDOM}
work=$(mktemp -d)

# Below the ports that connections get by themselves: a client that asks for a port nobody listens on may meet itself.
# The lock keeps other crash tests off the port while the host is down.
. "$here/jvm.sh"
mkdir -p "$cache_root/ports"
port=
for candidate in $(shuf -i 20000-20199); do
  exec 7>"$cache_root/ports/$candidate"
  if flock -n 7 && ! (: >"/dev/tcp/127.0.0.1/$candidate") 2>/dev/null; then
    port=$candidate
    break
  fi
done
[ -n "$port" ] || { echo "FAIL $scenario: no free port from 20000 to 20199"; exit 1; }

end() {
  [ ! -f "$work/pid" ] || kill -9 "$(cat "$work/pid")" 2>/dev/null
}
trap end EXIT
export CRASH_COMMAND=${CRASH_HOST:-$build/bin/muster$'\n'serve$'\n'$here/../../config/embedded.toml$'\n'--set$'\n'group.initial.rebalance.delay.ms=0}
export CRASH_WORK=$work CRASH_KILLS=$kills CRASH_SEED=$seed KIT_TIMEOUT=$((180 + kills * 20))
if [ -n "${CRASH_SOURCES:-}" ]; then
  "$here/run-java.sh" "$CRASH_SOURCES" "$scenario" "127.0.0.1:$port"
else
  "$here/kit.sh" "127.0.0.1:$port" "$scenario"
fi
status=$?
end
if [ $status = 0 ] || [ $status = 77 ]; then
  rm -rf "$work"
else
  grep -svE ' info |^(listening|admin) on ' "$work/host.log" | tail -n 40 | sed 's/^/  muster: /'
  echo "FAIL $scenario: seed $seed; the host's folder is $work"
fi
exit $status
