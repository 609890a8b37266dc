"""A host on a disk that can lose power. watched_disk.cpp notes what its syncs have made durable."""

import os
import shutil
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from random import Random

from support.host import BUILD, Host, Settings

LIBRARY = BUILD / "tests/system/faults/power/libwatched_disk.so"
SYNCING_OFF = {"log.flush.interval.messages": 2**63 - 1}


class Machine(Host):
    def __init__(self, work: Path, settings: Settings | None = None) -> None:
        self._disk = work / "disk"
        self._journal = self._disk / "journal"
        (self._disk / "pins").mkdir(parents=True)
        self._journal.touch()
        self._boots = 0
        self._reboot()
        prefix = ["env", f"LD_PRELOAD={LIBRARY}", f"WATCHED_DISK={self._disk}"]
        super().__init__(work, {"offsets.topic.num.partitions": 2, **(settings or {})}, prefix=prefix)

    def _reboot(self) -> None:
        self._boots += 1
        (self._disk / "boot").write_text(f"boot-{self._boots}\n")

    def simulate_syncs(self, seconds: float) -> None:
        """From now on each sync takes this long, and does not reach the real disk."""
        (self._disk / "next").symlink_to(str(int(seconds * 1e6)))
        (self._disk / "next").replace(self._disk / "delay")

    @contextmanager
    def segment_syncs(self, behaviour: str) -> Iterator[None]:
        """Meanwhile they "fail" or "hold"."""
        (self._disk / behaviour).touch()
        try:
            yield
        finally:
            (self._disk / behaviour).unlink()

    def segment_sync_count(self) -> int:
        """Counts the syncs of the logs' files, without those of directories."""
        return sum(line[0] == "f" and "/segments/" in line for line in self._journal.read_text().splitlines())

    def cut_power(self, random: Random | None = None) -> None:
        """Kills the host, and discards what it has not synced: all of it, or with `random` a part.

        Any file can lose its tail. Among the segments, a new file or directory can also vanish.
        """
        self.kill()
        sizes: dict[int, int] = {}
        names: dict[int, list[str]] = {}
        for line in self._journal.read_text().split("\n")[:-1]:
            kind, inode, *rest = line.split()
            if kind == "f":
                sizes[int(inode)] = int(rest[0])
            else:
                names[int(inode)] = rest
        for path in sorted(self.data_dir.rglob("*")):
            if not path.exists():
                continue
            status = path.stat()
            is_new = "segments" in path.parts and path.name not in names.get(path.parent.stat().st_ino, [])
            if is_new and (random is None or random.random() < 0.3):
                (shutil.rmtree if path.is_dir() else os.unlink)(path)
            elif path.is_file():
                synced = min(sizes.get(status.st_ino, 0), status.st_size)
                choices = [synced, status.st_size, random.randint(synced, status.st_size)] if random else []
                os.truncate(path, random.choice(choices) if random else synced)
        self._note_all_as_durable()
        self._reboot()

    def _note_all_as_durable(self) -> None:
        shutil.rmtree(self._disk / "pins")
        (self._disk / "pins").mkdir()
        with self._journal.open("w") as journal:
            for path in self.data_dir.rglob("*"):
                status = path.stat()
                if path.is_dir():
                    print("d", status.st_ino, *(entry.name for entry in path.iterdir()), file=journal)
                elif path.is_file():
                    os.link(path, self._disk / "pins" / str(status.st_ino))
                    print("f", status.st_ino, status.st_size, file=journal)
