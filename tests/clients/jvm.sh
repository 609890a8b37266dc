# shellcheck shell=bash
# Sourced by the client and conformance scripts that run Java.

cache_root=${MUSTER_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/muster}

# Test JVMs are short-lived and share few cores, so the optimizing compiler and GC threads cost more than they save.
# Verifying the classes takes over a quarter of a start.
jvm_flags=(-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-UsePerfData -XX:ReservedCodeCacheSize=160m
  -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote)

# missing_java: prints which part of the Java toolchain is missing, or nothing.
missing_java() {
  local version
  version=$(javac -version 2>&1 | sed -n 's/^javac \([0-9]*\).*/\1/p')
  if [ "${version:-0}" -lt 25 ]; then
    echo "no JDK 25 or newer"
  elif ! command -v mvn >/dev/null; then
    echo "no Maven"
  fi
}

# with_maven COMMAND...: runs a command that uses Maven, whose local repository is not safe for concurrent downloads.
with_maven() {
  mkdir -p "$cache_root"
  MAVEN_OPTS=${MAVEN_OPTS:-${jvm_flags[*]}} flock --close "$cache_root/maven.lock" "$@"
}
