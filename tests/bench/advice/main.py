"""Runs the parts of advice.sh, each on a Kafka of its own."""

import json
import os
import sys
import tempfile
from contextlib import ExitStack
from pathlib import Path

from bench.advice import scale, verdicts
from bench.comparison import selected
from support.host import BUILD

PARTS = {"verdicts": verdicts.run, "scale": scale.run}


def main() -> int:
    port, results = int(os.environ.get("BENCH_PORT", "21192")), Path(os.environ.get("BENCH_RESULTS", BUILD))
    missed: list[str] = []
    for part in selected(PARTS):
        file = results / f"advice-{part}.json"

        def save(figures: object, file: Path = file) -> None:
            file.write_text(json.dumps(figures, indent=1))

        with tempfile.TemporaryDirectory() as work, ExitStack() as cleanup:
            missed += PARTS[part](cleanup, Path(work), port, save)
        print(f"{file} has the advice and the figures.\n")
    print("\n".join(f"FAIL {miss}" for miss in missed) or "All targets are met.")
    return 1 if missed else 0


if __name__ == "__main__":
    sys.exit(main())
