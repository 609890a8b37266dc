"""Runs a script, and finds its assignors and the modules beside it."""
from __future__ import annotations

import ast
import linecache
import os
import sys
from collections.abc import Iterator
from importlib import machinery, util
from types import CodeType, ModuleType

from ._assignors import Assignor, ConsumerAssignor, ShareAssignor, StreamsAssignor
from ._view import UsageError

KINDS = (ConsumerAssignor, ShareAssignor, StreamsAssignor)


class Script:
    """Each file is read once, at load, so that an edit has no effect until the host reloads the plugin."""

    def __init__(self, path: str, copy: str) -> None:
        self.path, self.folder = path, os.path.dirname(path)
        self.stem = os.path.splitext(os.path.basename(path))[0]
        self._sources: dict[str, bytes] = {}
        self._read(path, copy)
        self._serve_imports()
        # It is not "__main__", so that the script can have a block for running it by hand.
        self.module = sys.modules["__assignor__"] = ModuleType("__assignor__")
        self.module.__file__ = path
        exec(self._compile(path), vars(self.module))

    def dependencies(self) -> list[str]:
        return sorted(set(self._sources) - {self.path})

    def assignor_classes(self, class_name: str) -> list[type[Assignor]]:
        """Returns the class with that name, or else the most derived class of each kind."""
        found = {name: value for name, value in vars(self.module).items()
                 if isinstance(value, type) and issubclass(value, KINDS) and value not in KINDS}
        if class_name:
            if class_name not in found:
                raise UsageError(f"the script has no assignor class {class_name!r}; it has: {', '.join(found) or 'none'}")
            found = {class_name: found[class_name]}
        every = list(dict.fromkeys(found.values()))
        own = [cls for cls in every if cls.__module__ == self.module.__name__] or every
        chosen = [cls for cls in own if not any(other is not cls and issubclass(other, cls) for other in own)]
        if not chosen:
            raise UsageError("the script defines no subclass of ConsumerAssignor, ShareAssignor or StreamsAssignor")
        for kind in KINDS:
            same = [cls for cls in chosen if issubclass(cls, kind)]
            if len(same) > 1:
                raise UsageError(f"the script has several {kind._kind} assignors: {', '.join(cls.__name__ for cls in same)}; "
                                 "keep one, or name one with class in [[plugin]]")
            if same and same[0].assign is kind.assign:
                raise UsageError(f"the class {same[0].__name__} needs a method assign(self, group)")
        return list(chosen)

    def _compile(self, path: str) -> CodeType:
        return compile(self._read(path), path, "exec", dont_inherit=True)

    def _read(self, path: str, copy: str = "") -> bytes:
        """Also reads the modules beside the script that this file imports, even if only within a function."""
        if path not in self._sources:
            with open(copy or path, "rb") as file:
                source = self._sources[path] = file.read()
            tree = compile(source, path, "exec", ast.PyCF_ONLY_AST, dont_inherit=True)
            # Stack traces quote these lines, and not those of a file that has changed since.
            linecache.cache[path] = (len(source), None, util.decode_source(source).splitlines(True), path)
            for imported in self._imported_files(tree, path):
                if os.path.isfile(imported):
                    self._read(imported)
        return self._sources[path]

    def _imported_files(self, tree: ast.AST, path: str) -> Iterator[str]:
        for node in ast.walk(tree):
            start = self.folder
            if isinstance(node, ast.Import):
                names = [alias.name for alias in node.names]
            elif isinstance(node, ast.ImportFrom):
                names = [f"{node.module}.{alias.name}" if node.module else alias.name for alias in node.names]
                if node.level:
                    start = os.path.normpath(os.path.join(path, *[".."] * node.level))
            else:
                continue
            for name in names:
                place = start
                for part in name.split("."):
                    place = os.path.join(place, part)
                    yield from (place + ".py", os.path.join(place, "__init__.py"))

    def _serve_imports(self) -> None:
        script = self

        class Loader(machinery.SourceFileLoader):
            def get_code(self, fullname: str | None) -> CodeType:
                return script._compile(self.path)

        def finder_of(folder: str) -> machinery.FileFinder:
            # This excludes other folders, and the site-packages of a virtual environment in this one.
            inner = os.path.relpath(folder, self.folder)
            if inner != "." and not all(part.isidentifier() for part in inner.split(os.sep)):
                raise ImportError(folder)
            return machinery.FileFinder(folder, (Loader, machinery.SOURCE_SUFFIXES),
                                        (machinery.ExtensionFileLoader, machinery.EXTENSION_SUFFIXES))

        sys.path_hooks.insert(0, finder_of)
        sys.path_importer_cache.pop(self.folder, None)
        # After the standard library, so that a script may be called random.py.
        place = next((i for i, folder in enumerate(sys.path) if folder.endswith("-packages")), len(sys.path))
        sys.path.insert(place, self.folder)
