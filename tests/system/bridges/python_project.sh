# shellcheck shell=bash
# What journey.sh and the benchmark need to know about a Python project. Each function takes the project's name.
plugin_of() { echo "$1/${1//-/_}.py"; }
build_project() { :; }
# Makes the assignor give everything to the member whose client id starts with client0.
edit_project() { sed -i 's/m.tags.get("drain") != "true"/m.client_id.startswith("client0")/' "$(plugin_of "$1")"; }
