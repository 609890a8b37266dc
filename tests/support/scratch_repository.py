"""A Git repository for the tests of the build and of ./dev."""

import os
import shutil
import subprocess
from pathlib import Path

from support.host import CHECKOUT


class ScratchRepository:
    """Its commands see neither the user's Git settings nor Muster's cache."""

    def __init__(self, folder: Path) -> None:
        self.root = folder / "repository"
        self.root.mkdir()
        self.environment = {"PATH": os.environ["PATH"], "HOME": str(folder), "GIT_CONFIG_NOSYSTEM": "1"}
        self.write(".gitignore", "build/\n")
        self.run("git", "init")

    def run(self, *words: str, status: int = 0) -> str:
        """Returns the output of a command that must end with `status`."""
        ran = subprocess.run(
            words,
            cwd=self.root,
            env=self.environment,
            check=False,
            text=True,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
        )
        assert ran.returncode == status, f"{words} ended with {ran.returncode}:\n{ran.stdout}"
        return ran.stdout

    def write(self, name: str, text: str) -> None:
        (self.root / name).parent.mkdir(parents=True, exist_ok=True)
        (self.root / name).write_text(text)

    def copy(self, *names: str) -> None:
        """Takes these files from Muster's tree."""
        for name in names:
            self.write(name, (CHECKOUT / name).read_text())
            shutil.copymode(CHECKOUT / name, self.root / name)

    def commit(self) -> str:
        self.run("git", "add", "--all")
        self.run(
            "git", "-c", "user.name=test", "-c", "user.email=test@example.org", "commit", "--allow-empty", "-m", "step"
        )
        return self.run("git", "rev-parse", "HEAD").strip()
