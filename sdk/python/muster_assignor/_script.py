"""Runs a script, and finds its assignors."""

from __future__ import annotations

import os
import sys
from types import ModuleType

from ._assignors import Assignor, ConsumerAssignor, ShareAssignor, StreamsAssignor
from ._modules import Modules
from ._view import UsageError

KINDS = (ConsumerAssignor, ShareAssignor, StreamsAssignor)


class Script:
    def __init__(self, path: str, modules: Modules) -> None:
        self.stem = os.path.splitext(os.path.basename(path))[0]
        # It is not "__main__", so that the script can have a block for running it by hand.
        self.module = sys.modules["__assignor__"] = ModuleType("__assignor__")
        self.module.__file__ = path
        exec(modules.compile(path), vars(self.module))

    def assignor_classes(self, class_name: str) -> list[type[Assignor]]:
        """Returns the class with that name, or else the most derived class of each kind."""
        found = {
            name: value
            for name, value in vars(self.module).items()
            if isinstance(value, type) and issubclass(value, KINDS) and value not in KINDS
        }
        if class_name:
            if class_name not in found:
                raise UsageError(
                    f"the script has no assignor class {class_name!r}; it has: {', '.join(found) or 'none'}"
                )
            found = {class_name: found[class_name]}
        every = list(dict.fromkeys(found.values()))
        own = [cls for cls in every if cls.__module__ == self.module.__name__] or every
        chosen = [cls for cls in own if not any(other is not cls and issubclass(other, cls) for other in own)]
        if not chosen:
            raise UsageError("the script defines no subclass of ConsumerAssignor, ShareAssignor or StreamsAssignor")
        for kind in KINDS:
            same = [cls for cls in chosen if issubclass(cls, kind)]
            if len(same) > 1:
                raise UsageError(
                    f"the script has several {kind._kind} assignors: {', '.join(cls.__name__ for cls in same)}; "
                    "keep one, or name one with class in [[plugin]]"
                )
            if same and same[0].assign is kind.assign:
                raise UsageError(f"the class {same[0].__name__} needs a method assign(self, group)")
        return list(chosen)
