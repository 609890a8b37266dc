"""`./dev full`: runs each test that has not passed with its present inputs."""

import hashlib
import json
import os
import re
from collections.abc import Sequence

from runner import plan
from runner.inputs import Inputs

RESULTS = plan.WORK / "results.txt"  # Lines of a key and `passed` or `open`, of which the last counts.
VARIABLES = re.compile(r"CC|CXX|[A-Z]+SAN_OPTIONS|GTEST_\w+|(MUSTER|TRIAL|CRASH|KAFKA|KIT|CONF|SCRIPTS)_\w+")


def key_of(test: plan.Test, inputs: Inputs) -> str:
    files = inputs.whole_tree if "tree" in test.labels else inputs.of_test(test.folder, test.command)
    variables = sorted(item for item in os.environ.items() if VARIABLES.fullmatch(item[0]))
    return hashlib.sha256(
        json.dumps([test.name, test.command, test.properties, files, variables]).encode()
    ).hexdigest()[:32]


def run(tests: Sequence[plan.Test], everything: Sequence[plan.Test], again: bool) -> list[str]:
    """Returns the names of the tests that have not passed."""
    inputs = Inputs(plan.ROOT)
    keys = {test.name: key_of(test, inputs) for test in tests}
    with RESULTS.open("a+", buffering=1) as results:
        results.seek(0)
        earlier = {key: verdict for key, _, verdict in (line.strip().partition(" ") for line in results)}
        chosen = [test for test in tests if again or earlier.get(keys[test.name]) != "passed"]
        waiting = {test.name for test in chosen}
        results.writelines(f"{keys[name]} open\n" for name in waiting)
        for test, has_passed in plan.run(chosen, everything) if chosen else ():
            if has_passed and test.name in waiting:
                waiting.remove(test.name)
                results.write(f"{keys[test.name]} passed\n")
    print(f"dev: {len(chosen) - len(waiting)} of {len(chosen)} tests passed")
    if len(chosen) < len(tests):
        print(f"dev: {len(tests) - len(chosen)} more passed earlier with the same inputs; --again repeats them")
    return sorted(waiting)
