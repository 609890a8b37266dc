"""Options, which an assignor declares as class attributes and reads from `self`:

    class Canary(ConsumerAssignor):
        percent = IntOption("canary.percent", 10, min=0, max=100, doc="The canaries' share of the partitions.")

With the scope "group", users set a group config of that name. With "host", they set a host option. With "both", the
host option `group.NAME` is the default of the group config `NAME`. Muster checks types, bounds and choices.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import ClassVar, Literal, overload

from ._fields import encode
from ._view import UsageError, shown

Scope = Literal["both", "group", "host"]
SECRET = 4  # MUSTER_OPTION_SECRET


def option_text(value: object) -> str:
    if isinstance(value, bool):
        return str(value).lower()
    return ",".join(value) if isinstance(value, (list, tuple)) else str(value)


class Option[V]:
    _type: ClassVar[int]  # MUSTER_OPTION_...
    _config_type: ClassVar[int]  # as in Kafka's DescribeConfigs
    _defaults: ClassVar[tuple[type, ...]]

    def __init__(
        self,
        name: str,
        default: V,
        *,
        doc: str = "",
        scope: Scope = "both",
        min: float | None = None,
        max: float | None = None,
        one_of: Sequence[str] = (),
        secret: bool = False,
    ) -> None:
        """`min` and `max` are for numbers, and `one_of` is for strings and lists. No output shows a `secret` value."""
        if scope not in ("both", "group", "host"):
            raise UsageError(f"the scope of option {name!r} must be 'both', 'group' or 'host', not {shown(scope)}")
        if not isinstance(default, self._defaults):
            raise UsageError(
                f"the default of option {name!r} must be of type {self._defaults[0].__name__}, not {shown(default)}"
            )
        if isinstance(one_of, str):
            raise UsageError(f"one_of of option {name!r} must be a list of strings")
        self.name, self._default, self._scope = name, option_text(default), scope
        self._rules = encode(
            type=self._type,
            config_type=self._config_type,
            doc=doc,
            one_of=",".join(one_of) or None,
            min=None if min is None else str(min),
            max=None if max is None else str(max),
            flags=SECRET if secret else 0,
        )

    @overload
    def __get__(self, assignor: None, owner: type) -> Option[V]: ...

    @overload
    def __get__(self, assignor: object, owner: type) -> V: ...

    def __get__(self, assignor: object, owner: type) -> Option[V] | V:
        """The bridge hides this descriptor behind an instance attribute that has the value for the current call."""
        if assignor is None:
            return self
        raise UsageError(f"option {self.name!r} has a value only during assign and validate")

    def _declarations(self) -> list[bytes]:
        if self._scope != "both":
            return [
                encode(name=self.name, scope=int(self._scope == "group"), default_value=self._default) + self._rules
            ]
        host_name = f"group.{self.name}"
        return [
            encode(name=host_name, default_value=self._default) + self._rules,
            encode(name=self.name, scope=1, default_of=host_name) + self._rules,
        ]

    def _parse(self, items: list[str]) -> V:
        raise NotImplementedError


class BoolOption(Option[bool]):
    _type, _config_type, _defaults = 0, 1, (bool,)

    def _parse(self, items: list[str]) -> bool:
        return items == ["true"]


class IntOption(Option[int]):
    _type, _config_type, _defaults = 1, 5, (int,)

    def _parse(self, items: list[str]) -> int:
        return int(items[0])


class FloatOption(Option[float]):
    _type, _config_type, _defaults = 2, 6, (float, int)

    def _parse(self, items: list[str]) -> float:
        return float(items[0])


class StringOption(Option[str]):
    _type, _config_type, _defaults = 3, 2, (str,)

    def _parse(self, items: list[str]) -> str:
        return items[0]


class ListOption(Option[Sequence[str]]):
    _type, _config_type, _defaults = 4, 7, (list, tuple)

    def _parse(self, items: list[str]) -> Sequence[str]:
        return items
