"""Finds and imports a script's own modules.

The first process that loads a version reads them from their folders, and tells the host which files to copy. Every later
process imports those copies, whatever has become of the originals.
"""

from __future__ import annotations

import ast
import linecache
import os
import re
import sys
from collections.abc import Iterator
from contextlib import suppress
from importlib import machinery, util
from itertools import islice
from types import CodeType, ModuleType

# Code with one of these words may load a module that no import statement names.
COMPUTED_IMPORT = re.compile(rb"importlib|__import__|__all__|pkgutil|pickle|sys\.path")
MOST_OTHER_FILES = 1000
MOST_SEARCHED_FOLDERS = 1000


class Modules:
    def __init__(self, script: str, copy: str, copies: dict[str, str] | None) -> None:
        """`copies` has the path of each file's copy, and is None in the first process."""
        self._script, self._folder = script, os.path.dirname(script)
        self._is_first = copies is None
        self._copies = {**(copies or {}), script: copy}
        self._real_folder = os.path.dirname(
            next(iter(self._copies))
        )  # where the links to the script led at the first load
        self._sources: dict[str, bytes] = {}
        self._not_found: set[str] = set()
        self._read(script)
        self.absent = frozenset(self._not_found)
        """The files that an import statement would have found, if they had existed at the first load."""
        self.listings: dict[str, set[str]] = {}
        """The names of the copied files in each folder, and of the folders that lead to some."""
        for path in self._copies:
            while os.path.basename(path):
                path, name = os.path.split(path)
                self.listings.setdefault(path, set()).add(name)
        sys.path_hooks.insert(0, self._finder_of)
        sys.path_importer_cache.pop(self._folder, None)
        self._initial_path = set(sys.path)
        # After the standard library, so that a script may be called random.py.
        place = next((i for i, folder in enumerate(sys.path) if folder.endswith("-packages")), len(sys.path))
        sys.path.insert(place, self._folder)

    def compile(self, path: str) -> CodeType:
        return compile(self._read(path), path, "exec", dont_inherit=True)

    def dependencies(self) -> list[str]:
        return sorted(set(self._sources) - {self._script})

    def other_files(self) -> list[str]:
        """The modules that a run might still import. They may be unrelated, so they are no part of the plugin's identity."""
        if not self._is_first or not any(map(COMPUTED_IMPORT.search, self._sources.values())):
            return []
        added = [os.path.abspath(folder) for folder in sys.path if folder not in self._initial_path]
        folders = [self._folder, *(folder for folder in added if not folder.endswith("-packages"))]
        return list(islice(modules_below(folders), MOST_OTHER_FILES))

    def _read(self, path: str) -> bytes:
        """Also reads the modules beside the script that this file imports, even if only within a function."""
        if path not in self._sources:
            with open(self._copies.get(path, path), "rb") as file:
                source = self._sources[path] = file.read()
            tree = compile(source, path, "exec", ast.PyCF_ONLY_AST, dont_inherit=True)
            # Stack traces quote these lines, and not those of a file that has changed since.
            linecache.cache[path] = (len(source), None, util.decode_source(source).splitlines(True), path)
            for imported in self._imported_files(tree, path):
                if os.path.isfile(imported) if self._is_first else imported in self._copies:
                    self._read(imported)
                else:
                    self._not_found.add(imported)
        return self._sources[path]

    def _imported_files(self, tree: ast.AST, path: str) -> Iterator[str]:
        for node in ast.walk(tree):
            start = self._folder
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

    def _finder_of(self, folder: str) -> Finder | CopyFinder:
        if not self._is_first:
            # A script that resolves its own path follows a link that may lead to another version by now.
            now = os.path.dirname(os.path.realpath(self._script))
            relative = os.path.relpath(folder, now)
            places = [folder, os.path.join(self._real_folder, relative)]
            if now != self._folder and not relative.startswith(".."):
                places.reverse()
            for place in map(os.path.abspath, places):
                if place in self.listings:
                    return CopyFinder(place, self)
        # This excludes other folders, and the site-packages of a virtual environment in this one.
        inner = os.path.relpath(folder, self._folder)
        if inner != "." and not all(part.isidentifier() for part in inner.split(os.sep)):
            raise ImportError(folder)
        return Finder(os.path.abspath(folder), self)


class Finder(machinery.FileFinder):
    """Has `modules` read each source file, and uses no cached bytecode."""

    def __init__(self, folder: str, modules: Modules) -> None:
        class Loader(machinery.SourceFileLoader):
            def get_code(self, fullname: str | None) -> CodeType:
                return modules.compile(self.path)

        super().__init__(
            folder, (Loader, machinery.SOURCE_SUFFIXES), (machinery.ExtensionFileLoader, machinery.EXTENSION_SUFFIXES)
        )
        self.loader = Loader


class CopyFinder:
    """Finds a folder's modules among the copies. What cannot have been copied, such as an extension, comes from the folder."""

    def __init__(self, folder: str, modules: Modules) -> None:
        self.path, self._modules, self._on_disk = folder, modules, Finder(folder, modules)

    def find_spec(self, fullname: str, target: ModuleType | None = None) -> machinery.ModuleSpec | None:
        place = os.path.join(self.path, fullname.rpartition(".")[2])
        for file in os.path.join(place, "__init__.py"), place + ".py":
            if os.path.basename(file) in self._modules.listings.get(os.path.dirname(file), ()):
                return util.spec_from_file_location(fullname, file, loader=self._on_disk.loader(fullname, file))
        found = self._on_disk.find_spec(fullname, target)
        if found and found.origin not in self._modules.absent:
            return found
        if place not in self._modules.listings:
            return None
        namespace = machinery.ModuleSpec(fullname, None)
        namespace.submodule_search_locations = [place]
        return namespace

    def invalidate_caches(self) -> None:
        self._on_disk.invalidate_caches()

    def iter_modules(self, prefix: str = "") -> Iterator[tuple[str, bool]]:
        """Tells pkgutil each module's name, and whether it is a package."""
        for name in sorted(self._modules.listings[self.path] - {"__init__.py"}):
            is_package = "__init__.py" in self._modules.listings.get(os.path.join(self.path, name), ())
            if is_package or name.endswith(".py"):
                yield prefix + name.removesuffix(".py"), is_package


def modules_below(roots: list[str]) -> Iterator[str]:
    """Yields the readable source files that could be imported from these folders, the nearest first."""
    folders = list(dict.fromkeys(roots))
    for folder in islice(folders, MOST_SEARCHED_FOLDERS):
        with suppress(OSError):
            for name in sorted(os.listdir(folder)):
                path = os.path.join(folder, name)
                if name.endswith(".py") and os.path.isfile(path) and os.access(path, os.R_OK):
                    yield path
                elif (
                    name.isidentifier() and os.path.isdir(path) and not os.path.exists(os.path.join(path, "pyvenv.cfg"))
                ):
                    folders.append(path)
