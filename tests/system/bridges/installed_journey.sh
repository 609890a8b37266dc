#!/bin/bash
# installed_journey.sh BUILD LANGUAGE: runs journey.sh on an installation of the build, without its SDK.
# shellcheck source=tests/system/authoring/common.sh
. "$(dirname "$0")/../authoring/common.sh"
install_muster "$1" prefix host plugins
chmod -R a+rX .
"$checkout/tests/system/bridges/journey.sh" prefix/bin/muster "$2"
