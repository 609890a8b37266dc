"""Measures each part with both builds, and names what grew. See regress.sh."""

import os
import shutil
import sys
import tempfile
from concurrent.futures import ProcessPoolExecutor
from pathlib import Path

from bench.comparison import refuse, released_muster, selected
from bench.regress.measures import PARTS, Figures, Run
from support.host import MUSTER

TOLERANCE = 0.10


def measure(part: str, build: str, muster: Path) -> Figures:
    with tempfile.TemporaryDirectory() as work:
        profiles = Path(os.environ.get("BENCH_PROFILES") or work)
        profiles.mkdir(parents=True, exist_ok=True)
        figures = PARTS[part](Run(muster, Path(work), profiles / f"{part}.{build}"))
    assert all(value > 0 for value in figures.values()), f"nothing was measured for {muster}: {figures}"
    return figures


def main() -> int:
    parts = selected(PARTS)
    if not shutil.which("valgrind"):
        refuse("regress.sh needs valgrind; install it")
    release, grown = released_muster(), []
    print(f"muster is {MUSTER}\nrelease is {release}\n{'':40}{'muster':>10}{'release':>10}{'change':>9}", flush=True)
    with ProcessPoolExecutor(2) as pool:
        for part in parts:
            now, before = pool.map(measure, (part, part), ("muster", "release"), (MUSTER, release))
            for name, value in now.items():
                change = value / before[name] - 1
                print(f"{name:40}{value:10,.0f}{before[name]:10,.0f}{change:+9.1%}", flush=True)
                if change > TOLERANCE:
                    grown.append(name)
    print(
        f"FAIL grew by more than {TOLERANCE:.0%}: {', '.join(grown)}"
        if grown
        else f"none of these grew by more than {TOLERANCE:.0%}"
    )
    return 1 if grown else 0


if __name__ == "__main__":
    sys.exit(main())
