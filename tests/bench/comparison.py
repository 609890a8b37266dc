"""What the benchmarks that compare this build with a release have in common."""

import os
import sys
from collections.abc import Collection
from pathlib import Path
from typing import NoReturn

from support.host import built_release

LAST_RELEASE = "37e0082f"


def refuse(reason: str) -> NoReturn:
    print(reason, file=sys.stderr)
    sys.exit(2)


def selected(parts: Collection[str]) -> list[str]:
    """Returns the parts that the command line names, or all if it names none."""
    for word in sys.argv[1:]:
        if word not in parts:
            refuse(f"unknown part '{word}'; the parts are {', '.join(parts)}")
    return [part for part in parts if part in (sys.argv[1:] or parts)]


def released_muster() -> Path:
    """Returns BENCH_RELEASE, or else builds the last release."""
    path = Path(os.environ.get("BENCH_RELEASE") or built_release(LAST_RELEASE, "--optimized"))
    if not (path.is_file() and os.access(path, os.X_OK)):
        refuse(f"'{path}' is not an executable; BENCH_RELEASE must name a `muster`")
    return path.resolve()
