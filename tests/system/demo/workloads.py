"""Runs the demo's workloads from a test. README.md describes them."""

import subprocess
import sys
import tempfile
from pathlib import Path

from support.host import CHECKOUT

HERE = Path(__file__).resolve().parent
HOST_CONFIG = HERE / "host.toml"
GROUPS = {
    "consumer": "order-processing",
    "classic": "billing",
    "stuck": "search-indexer",
    "empty": "nightly-report",
    "share": "email-delivery",
    "streams": "clickstream-analytics",
}
SKIPPED = 77


def exit_without_java() -> None:
    """Ends the test as skipped if the Java toolchain is missing."""
    why = subprocess.check_output(["bash", "-c", '. "$0"; missing_java', CHECKOUT / "tests/clients/jvm.sh"], text=True)
    if why:
        sys.exit(subprocess.call([CHECKOUT / "tests/skip.sh", why.strip()]))


class Workloads:
    """The named workloads, or all. The constructor returns when each group is in its typical state."""

    def __init__(self, bootstrap: str, *names: str) -> None:
        self._log = tempfile.TemporaryFile("w+")
        self._process = subprocess.Popen(
            [str(HERE / "workloads.sh"), "--manual", bootstrap, *names],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=self._log,
            text=True,
        )
        self._expect("ready")

    def join(self, name: str) -> None:
        """Starts the workload's visitor. It joins the group shortly after this returns."""
        self._command(f"join {name}")

    def leave(self, name: str) -> None:
        self._command(f"leave {name}")

    def close(self) -> None:
        """Lets all members leave. Raises an error if a client has failed."""
        self._process.communicate()
        if self._process.returncode != 0:
            raise self._failure("")
        self._log.close()

    def __enter__(self) -> Workloads:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def _command(self, line: str) -> None:
        assert self._process.stdin
        print(line, file=self._process.stdin, flush=True)
        self._expect("done")

    def _expect(self, wanted: str) -> None:
        assert self._process.stdout
        output = ""
        for line in self._process.stdout:
            if line.strip() == wanted:
                return
            output += line
        if self._process.wait() == SKIPPED:
            print(output, end="")
            sys.exit(SKIPPED)
        raise self._failure(output)

    def _failure(self, output: str) -> RuntimeError:
        self._log.seek(0)
        log = "".join(self._log.readlines()[-40:])
        return RuntimeError(f"the workloads ended with status {self._process.returncode}:\n{output}{log}")
