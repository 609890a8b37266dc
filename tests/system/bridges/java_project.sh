# shellcheck shell=bash
# What journey.sh and the benchmark need to know about a Java project. Each function takes the project's name.
# shellcheck disable=SC2154 # The caller sets checkout and as_user.
# shellcheck source=tests/clients/jvm.sh
. "$checkout/tests/clients/jvm.sh"
[ -z "$(missing_java)" ] || { "$checkout/tests/skip.sh" "$(missing_java)"; exit; }

plugin_of() { echo "$1/target/$1.jar"; }
build_project() {
  local options=${jvm_flags[*]}
  # Java ignores HOME, and the account `nobody` has no home directory.
  [ "$("${as_user[@]}" id -un)" != nobody ] || options+=" -Duser.home=$PWD"
  step env "MAVEN_OPTS=$options" mvn --quiet --batch-mode -f "$1" package
}
# Makes the assignor give everything to the member whose client id starts with client0, which its test does not expect.
edit_project() {
  sed -i 's/!"true".equals(m.tags().get("drain"))/m.clientId().startsWith("client0")/' "$1"/src/main/java/org/example/*.java
  rm -r "$1/src/test" "$1/target/test-classes"
}
