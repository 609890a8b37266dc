"""Finds the files on which a test's result depends.

The product and the SHARED groups are inputs of every test. So are the files whose paths are in the test's command, and
those that they refer to by a path or an import. A group is a folder with a CMakeLists.txt, and its subfolders that have
none. Each group with such a file is an input as a whole, apart from its documentation and its files named *_test.*.
"""

import hashlib
import os
import re
import subprocess
from collections.abc import Iterable
from functools import cache
from pathlib import Path
from pathlib import PurePosixPath as File

from support.graph import reached

SHARED = ("tests", "tests/support", "tests/sockets", "tests/bad_plugins")
COMMENT = re.compile(r'^\s*(#\s|//|/?\*\s).*|\A"""(?s:.*?)"""', re.MULTILINE)


def is_page(file: File) -> bool:
    return file.parts[0] == "docs" or (file.suffix == ".md" and file.parts[0] != "sdk")


def is_product(file: File) -> bool:
    return file.parts[0] not in ("tests", "dev") and not file.parts[0].startswith(".") and not is_page(file)


class Inputs:
    """Of the files in the Git index of `root`, which must match its working tree."""

    def __init__(self, root: Path) -> None:
        self._root = root
        listed = subprocess.check_output(["git", "-C", root, "ls-files", "--stage", "-z"], text=True).split("\0")[:-1]
        self._versions = {File(line.split("\t", 1)[1]): line for line in listed}
        self._groups: dict[File, list[File]] = {
            file.parent: [] for file in self._versions if file.name == "CMakeLists.txt"
        }
        for file in self._versions:
            if file.parts[0] == "tests" and not is_page(file):
                self._group_of(file).append(file)
        self.whole_tree = self._digest(self._versions)
        self._product = self._digest(filter(is_product, self._versions))
        self._text = cache(lambda file: COMMENT.sub("", (root / file).read_text(errors="replace")))
        self._followed = {
            str(file) for file in self._versions if file.parts[0] in ("tests", "docs") or file == File("README.md")
        }
        self._named_in = cache(
            lambda file: (
                set()
                if is_page(file) or file.name == "CMakeLists.txt"
                else self._resolve(file.parent, self._text(file))
            )
        )
        self._digest_from = cache(lambda starts: self._digest(self._used_from(starts)))

    def of_test(self, folder: File, command: list[str]) -> str:
        """A digest of the inputs of a test that `folder` registers."""
        words = " ".join(command).replace(f"{self._root}/", "")
        starts = self._resolve(folder, words)
        if re.search(r"build/\w+/bin/(?!muster\b)", words):
            sources = [file for file in self._groups[folder] if file.suffix == ".cpp"]
            # A case of GoogleTest is in the files that name its suite.
            if case := re.search(r"--gtest_filter=(?:\w+/)?(\w+)(?:/\w+)?\.[\w/]+( |$)", words):
                sources = [file for file in sources if case[1] in self._text(file) or not file.stem.endswith("_test")]
            starts.update(sources)
        return self._product + self._digest_from(frozenset({folder / "CMakeLists.txt", *starts}))

    def _used_from(self, starts: frozenset[File]) -> set[File]:
        named = reached(starts, self._named_in)
        groups = [self._group_of(file) for file in named if file.parts[0] == "tests"] + [
            self._groups.get(File(name), []) for name in SHARED
        ]
        grouped = {file for group in groups for file in group}
        return named | {file for file in grouped if not file.stem.endswith("_test") and file.name != "CMakeLists.txt"}

    def _resolve(self, folder: File, text: str) -> set[File]:
        """The files that the paths and modules in a text can mean, seen from its folder, from tests/ or from the root."""
        paths = set(re.findall(r"(?<![\w$])[\w.][\w./-]*", re.sub(r"\$\w+", "", text)))
        for package, names in re.findall(r"from ([\w.]+) import (\([^)]*|.*)", text):
            paths.update(f"{package}.{name}" for name in re.findall(r"\w+", names))
        paths |= {path.replace(".", "/") + ".py" for path in paths if "/" not in path}
        found = {os.path.normpath(f"{base}/{path}") for path in paths for base in (folder, "tests", ".")}
        return {File(path) for path in found & self._followed}

    def _group_of(self, file: File) -> list[File]:
        return next(self._groups[folder] for folder in file.parents if folder in self._groups)

    def _digest(self, files: Iterable[File]) -> str:
        return hashlib.sha256("\n".join(sorted(self._versions[file] for file in files)).encode()).hexdigest()
