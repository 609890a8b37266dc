"""Collects the tests of several builds, and gives them to one ctest, which schedules them together."""

import json
import re
import subprocess
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from itertools import accumulate
from pathlib import Path, PurePosixPath
from typing import Any

from runner import costs
from runner.costs import Cost

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
WORK = ROOT / "build/runner"


@dataclass(frozen=True)
class Test:
    name: str  # It starts with the preset, unless that is release.
    tier: str  # full, soak, fixture or never
    labels: set[str]
    folder: PurePosixPath
    command: list[str]
    properties: dict[str, Any]
    only_computes: bool = False
    seed: int | None = None

    @property
    def title(self) -> str:
        return self.name if self.seed is None else f"{self.name}@{self.seed}"

    @property
    def is_slow(self) -> bool:
        return bool(self.labels & {"full", "soak"})

    @property
    def cost(self) -> Cost:
        guess = Cost(240, 200) if self.is_slow else Cost(5, 3) if "sanitizers" in self.labels else Cost(0, 0)
        return costs.read(costs.RECORDED).get(self.name, guess)

    @property
    def load(self) -> int:
        """The seconds of ctest's jobs that no other test can use."""
        return self.cost.wall * (costs.JOBS if self.properties.get("RUN_SERIAL") else self.cost.jobs)

    def is_in(self, area: str) -> bool:
        return area in self.labels or f"{self.name}.".startswith(f"{area}.")


def sanitized_tier(rules: list[list[str]], preset: str, words: list[str]) -> str:
    return next(
        (
            tier
            for presets, tier, pattern in rules
            if preset in presets.split(",") and any(re.fullmatch(pattern, word) for word in words)
        ),
        "never",
    )


def tests_of(preset: str) -> Iterator[Test]:
    build = ROOT / "build" / preset
    rules = [
        line.split() for line in (HERE / "sanitized.txt").read_text().splitlines() if line and not line.startswith("#")
    ]
    for test in json.loads(subprocess.check_output(["ctest", "--test-dir", build, "--show-only=json-v1"]))["tests"]:
        properties = {
            entry["name"]: entry["value"] for entry in test["properties"] if entry["name"] not in ("COST", "PROCESSORS")
        }
        name, labels = test["name"], set(properties.pop("LABELS", []))
        tier, only_computes = "soak" if "soak" in labels else "full", bool(labels & {"unit", "fuzz"})
        if preset == "release" and not labels & {"full", "soak"}:
            labels.add("test")
        elif preset != "release":
            tier = sanitized_tier(rules, preset, [name, *(f"label:{label}" for label in labels)])
            name, labels = f"{preset}.{name}", {"sanitizers"} | labels & {"fuzz", "full", "soak"}
            properties |= {
                key: [f"{preset}.{word}" for word in properties[key]]
                for key in properties
                if key.startswith("FIXTURES_")
            }
            properties |= {"TIMEOUT": max(900, properties.get("TIMEOUT", 0)), "DEPENDS": []}
        folder = PurePosixPath(properties["WORKING_DIRECTORY"]).relative_to(build)
        yield Test(
            name,
            "fixture" if "FIXTURES_SETUP" in properties else tier,
            labels,
            folder,
            test.get("command", ["not built"]),
            properties,
            only_computes,
        )


def quoted(value: object) -> str:
    return "[==[" + ";".join(map(str, value if isinstance(value, list) else [value])) + "]==]"


def fillers(tests: Sequence[Test]) -> set[str]:
    """The longest tests start first, and mostly wait. These busy ones run beside them, one after another, and do a sixth of the work."""
    busy = sorted((test for test in tests if test.only_computes), key=lambda test: -test.cost.cpu)
    budget = sum(test.cost.cpu for test in tests) / 6
    return {
        test.title
        for test, used in zip(busy, accumulate(test.cost.cpu for test in busy))
        if test.cost.cpu and used <= budget
    }


def run(chosen: Sequence[Test], everything: Sequence[Test]) -> Iterator[tuple[Test, bool]]:
    """Yields each test as it ends, and whether it has passed. A skipped test has not. The fixtures come from `everything`."""
    required = {fixture for test in chosen for fixture in test.properties.get("FIXTURES_REQUIRED", [])}
    tests = [*chosen, *(test for test in everything if required & set(test.properties.get("FIXTURES_SETUP", [])))]
    filling = fillers(tests)
    with (WORK / "CTestTestfile.cmake").open("w") as file:
        for settings in sorted((HERE.parent / "sanitizers").glob("*.options.cmake")):
            print("include(", quoted(settings), ")", file=file)
        for test in tests:
            words = [test.title, ROOT / "build/release/bin/measure", costs.MEASURED, test.name, *test.command]
            properties: dict[str, Any] = test.properties | {
                "COST": test.cost.wall,
                "PROCESSORS": min(test.cost.jobs, costs.JOBS_PER_CORE),
            }
            if "sanitizers" in test.labels:  # The cost may come from a machine that is twice as fast.
                properties["TIMEOUT"] = max(properties["TIMEOUT"], 3 * test.cost.wall)
            if test.title in filling:
                properties |= {
                    "COST": 10**6,
                    "PROCESSORS": 1,
                    "RESOURCE_LOCK": [*properties.get("RESOURCE_LOCK", []), "filler"],
                }
            print("add_test(", *map(quoted, words), ")", file=file)
            print(
                "set_tests_properties(",
                quoted(test.title),
                "PROPERTIES",
                *(f"{key} {quoted(value)}" for key, value in properties.items()),
                ")",
                file=file,
            )
    running = {test.title: test for test in tests}
    with subprocess.Popen(
        [HERE.parent / "ctest.sh", "--test-dir", WORK], stdout=subprocess.PIPE, text=True, errors="replace"
    ) as ctest:
        for line in ctest.stdout or ():
            print(line, end="", flush=True)
            # An interrupted ctest writes no report, so its output is the only record. A failed test's own output
            # follows its verdict, and may be that of another ctest.
            ended = re.match(rf" *\d+/{len(tests)} Test +#\d+: (.*?) \.+(   Passed|\*\*\*)", line)
            if ended and ended[1] in running:
                yield running.pop(ended[1]), ended[2] != "***"
