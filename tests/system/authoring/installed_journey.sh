#!/bin/bash
# installed_journey.sh BUILD LANGUAGE prefix|git: runs journey.sh on an installation of the build.
# With `git`, the SDK is not installed and comes from a local Git URL.
. "$(dirname "$0")/common.sh"
install_muster "$1" prefix host plugins
url=()
if [ "$3" = git ]; then
  commit_checkout repository
  url=("file://$work/repository")
else
  install_muster "$1" prefix sdk
fi
chmod -R a+rX .
"$checkout/tests/system/authoring/journey.sh" prefix/bin/muster "$2" "${url[@]}"
