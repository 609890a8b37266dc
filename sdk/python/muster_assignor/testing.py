"""Runs an assignor on a group that a test describes. It works with pytest and with unittest.

    group = Group(MyAssignor, topics={"orders": 6}, members=["a", "b"])
    assert group.assign().counts == {"a": 3, "b": 3}
    group.join("c", rack="east")
    assert group.assign().moves == 2

Each run goes through `muster assign`, so it has the real stock assignors and the host's checks of the result.
"""

from __future__ import annotations

import base64
import copy
import inspect
import json
import os
import shutil
import subprocess
import sys
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ._assignors import Assignor
from ._options import option_text

__all__ = ["AssignorFailed", "Group", "Result"]


class AssignorFailed(AssertionError):
    """The assignor did not load, refused its options, failed, or gave an invalid result."""


@dataclass(frozen=True)
class Result:
    assigned: dict[str, dict[str, list[int]]]
    """By member, its partitions by topic, or its active tasks by subtopology."""
    standby: dict[str, dict[str, list[int]]]
    warmup: dict[str, dict[str, list[int]]]
    moves: int
    """The partitions or active tasks whose owner changed, including those that had none."""
    unassigned: int
    log: str
    """What the assignor logged and printed."""
    memo: bytes = b""
    """What it gave to `remember`."""
    reasons: dict[str, str] = field(default_factory=dict)
    """What it gave to `explain`, by partition or task, such as `orders-3` or `0_3`."""

    @property
    def counts(self) -> dict[str, int]:
        """By member, the number of its partitions or active tasks."""
        return {member: sum(map(len, held.values())) for member, held in self.assigned.items()}


class Group:
    """A group whose attributes a test may change between runs."""

    def __init__(
        self,
        assignor: type[Assignor] | str | os.PathLike[str],
        *,
        members: Iterable[str | Mapping[str, Any]],
        options: Mapping[str, object] | None = None,
        now_ms: int = 1_700_000_000_000,
        memo: bytes = b"",
        **keys: object,
    ) -> None:
        """`assignor` is a class or the path of a script.

        A member is an id, or a dict with the keys of a member in the input file of `muster assign`. `keys` are that
        file's other keys: `topics` or `subtopologies`, `num_standby_replicas` and so on.
        """
        self.now_ms, self.options, self.keys = now_ms, dict(options or {}), copy.deepcopy(keys)
        self.memo = memo
        self.members: dict[str, dict[str, Any]] = {}
        for member in members:
            described = {"id": member} if isinstance(member, str) else copy.deepcopy(dict(member))
            self._add(described["id"], described)
        if isinstance(assignor, type):
            self._plugin = ["--plugin", os.path.abspath(inspect.getfile(assignor)), "--class", assignor.__name__]
            self.keys["type"] = assignor._kind
        else:
            self._plugin = ["--plugin", os.path.abspath(assignor)]

    def join(self, member: str, **keys: object) -> None:
        """Adds a member that has joined at `now_ms`."""
        self._add(member, {"id": member, "joined_ms": self.now_ms, **keys})

    def leave(self, member: str) -> None:
        del self.members[member]

    def assign(self) -> Result:
        """Runs the assignor, and makes its result the current assignment and memo. Raises AssignorFailed."""
        group = {**self.keys, "now_ms": self.now_ms, "members": list(self.members.values())}
        if self.memo:
            group["memo"] = base64.b64encode(self.memo).decode()
        sets = [word for name, value in self.options.items() for word in ("--set", f"{name}={option_text(value)}")]
        ran = subprocess.run(
            [
                _find_muster(),
                "assign",
                *self._plugin,
                "--interpreter",
                sys.executable,
                *sets,
                "--deadline-ms",
                "60000",
                "--input",
                "-",
                "--json",
            ],
            input=json.dumps(group),
            capture_output=True,
            encoding="utf-8",
            errors="replace",
            check=False,
        )
        if ran.returncode == _USAGE_STATUS:
            raise ValueError(ran.stderr.strip())
        if ran.returncode != 0:
            raise AssignorFailed(ran.stderr.strip())
        report = json.loads(ran.stdout)["assignors"][0]["groups"][0]
        roles = ("assigned", "standby", "warmup")
        for member in report["members"]:
            self.members[member["id"]].update({role: copy.deepcopy(member[role]) for role in roles if role in member})
        held = {role: {member["id"]: member.get(role, {}) for member in report["members"]} for role in roles}
        self.memo = base64.b64decode(report["memo"])
        return Result(
            **held,
            moves=report["runs"][0]["move_count"],
            unassigned=report["runs"][-1]["unassigned"],
            log=ran.stderr,
            memo=self.memo,
            reasons={_unit_name(reason): reason["text"] for reason in report["runs"][0]["reasons"]},
        )

    def _add(self, member: str, described: dict[str, Any]) -> None:
        if member in self.members:
            raise ValueError(f"the group already has the member {member!r}")
        self.members[member] = described


_USAGE_STATUS = 2


def _unit_name(unit: Mapping[str, Any]) -> str:
    return f"{unit['topic']}-{unit['partition']}" if "topic" in unit else f"{unit['subtopology']}_{unit['partition']}"


def _find_muster() -> str:
    """Returns $MUSTER, or the program with which this package was installed or built, or the one in PATH."""
    folders = Path(__file__).absolute().parents
    beside = [folders[up] / "bin/muster" for up in (4, 6) if len(folders) > up and folders[2].name == "bridge"]
    found = os.environ.get("MUSTER") or next((str(path) for path in beside if path.is_file()), shutil.which("muster"))
    if not found:
        raise FileNotFoundError("cannot find the program muster; add it to PATH, or set MUSTER to its path")
    return found
