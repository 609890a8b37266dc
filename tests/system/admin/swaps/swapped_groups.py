"""What the tests of swaps share."""

import json
import shutil
import signal
import subprocess
import tempfile
import unittest
from pathlib import Path
from typing import Any

from support.host import MUSTER
from support.wait import wait_for


def load_policies(test: unittest.TestCase, *classes: str) -> list[str]:
    """Returns the arguments for a host with these classes of policies.py. A copy of that lies beside the config file."""
    config = Path(test.enterContext(tempfile.TemporaryDirectory()), "muster.toml")
    shutil.copy(Path(__file__).with_name("policies.py"), config.parent)
    tables = [f'[[plugin]]\nname = "{name.lower()}"\npath = "policies.py"\nclass = "{name}"\n' for name in classes]
    config.write_text("".join(tables))
    return [str(config)]


class Watch:
    """`muster group rebalance --watch --json`, running in the background."""

    def __init__(self, server: str, group: str, assignor: str, *flags: str) -> None:
        self._folder = tempfile.TemporaryDirectory()
        self._out, self._log = Path(self._folder.name, "out"), Path(self._folder.name, "log")
        words = [str(MUSTER), "group", "rebalance", group, "--assignor", assignor, "--json", "--server", server]
        with self._out.open("w") as out, self._log.open("w") as log:
            # A shell starts its background jobs with SIGINT ignored, which children inherit.
            self.process = subprocess.Popen(["env", "--default-signal=INT", *words, *flags], stdout=out, stderr=log)

    def close(self) -> None:
        self.process.kill()
        self.process.wait()
        self._folder.cleanup()

    def log(self) -> str:
        return self._log.read_text()

    def await_log(self, text: str) -> None:
        wait_for(text, self.log, 300, until=lambda log: text in log or self.process.poll() is not None)
        assert text in self.log(), self.log()

    def await_swap(self) -> None:
        self.await_log(" AFTER      LAG")

    def interrupt(self) -> None:
        self.process.send_signal(signal.SIGINT)

    def expect(self, outcome: str, why: str = "") -> Any:
        """Waits for the end, and returns the JSON."""
        status = self.process.wait(800)
        assert self._out.read_text(), self.log()
        result = json.loads(self._out.read_text())
        assert (result["outcome"], status) == (outcome, 0 if outcome == "kept" else 1), self.log()
        assert why in (result["why"] or ""), self.log()
        return result
