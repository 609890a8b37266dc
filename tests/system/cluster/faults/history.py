"""The history of a run: one JSON object for each line, which README.md describes."""

import json
import time
from collections import defaultdict
from pathlib import Path
from typing import Any

Event = dict[str, Any]


class Failure(Exception):
    """The deployment has not done what the test demands."""


class LostState(Failure):
    """No host can read a shard."""


class History:
    """Follows the file, to which the clients and the test both append."""

    def __init__(self, path: Path) -> None:
        self.path = path
        self.events: list[Event] = []
        self._position = 0

    def record(self, kind: str, /, **fields: object) -> None:
        with self.path.open("a") as file:
            file.write(json.dumps({"type": kind, "time": time.monotonic(), **fields}) + "\n")

    def read(self) -> list[Event]:
        """Returns the events that are new, and adds them to `events`."""
        with self.path.open("rb") as file:
            file.seek(self._position)
            lines, end, _ = file.read().rpartition(b"\n")
        self._position += len(lines) + len(end)
        new = [json.loads(line) for line in lines.splitlines()]
        self.events += new
        return new


def confirmed(event: Event) -> tuple[str, dict[str, int]] | None:
    """Returns the group that this event shows at work, and the end offsets up to which it has got."""
    if event["type"] == "commit" and event["ok"]:
        return event["group"], event["offsets"]
    if event["type"] == "accepted" and event["ok"]:
        return "share", {partition: max(offsets) + 1 for partition, offsets in event["records"].items() if offsets}
    if event["type"] == "count":
        return "count", {event["key"]: event["value"]}
    return None


class Progress:
    """How far each workload has got."""

    GROUPS = ("consumer", "classic", "share", "count")

    def __init__(self, shards: int) -> None:
        self._reached: dict[str, dict[str, int]] = {group: defaultdict(int) for group in self.GROUPS}
        self._written = [0.0] * shards

    def add(self, event: Event) -> None:
        if work := confirmed(event):
            for partition, end in work[1].items():
                self._reached[work[0]][partition] = max(self._reached[work[0]][partition], end)
        elif event["type"] == "config" and event["ok"]:
            self._written[event["shard"]] = max(self._written[event["shard"]], event["start"])

    def stuck(self, since: float, ends: dict[str, int]) -> list[str]:
        """Names what has done no new work. `ends` are the end offsets of the events at the time `since`.

        A group must get past them in all partitions but one, which the producer leaves out during each fault.
        """
        names = [f"configs of shard {shard}" for shard, start in enumerate(self._written) if start < since]
        for group, reached in self._reached.items():
            behind = [partition for partition, end in sorted(ends.items()) if reached[partition] <= end + 2]
            if len(behind) > 1:
                names.append(f"group {group} in partitions {','.join(behind)}")
        return names


def longest_pauses(events: list[Event], start: float, end: float) -> dict[str, float]:
    """Returns for each group the longest time in which one of its partitions saw no confirmed work."""
    last: dict[tuple[str, str], float] = {}
    pauses = dict.fromkeys(Progress.GROUPS, 0.0)
    for event in events:
        if event["time"] <= end and (work := confirmed(event)):
            for partition in work[1]:
                if event["time"] > start:
                    pauses[work[0]] = max(pauses[work[0]], event["time"] - last.get((work[0], partition), start))
                last[work[0], partition] = event["time"]
    return pauses
