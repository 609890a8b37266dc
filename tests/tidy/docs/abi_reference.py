#!/usr/bin/env python3
"""Checks that docs/abi-reference.md describes every function pointer of the ABI headers."""

import argparse
import re
import sys
from collections.abc import Iterator
from pathlib import Path

COLUMNS = ["Precondition", "Result", "Ownership", "Thread"]
POINTER = re.compile(r"\(\s*\*\s*(\w+)\s*\)\s*\(")

# A struct and its member, or a typedef and "". A parameter is named "member.parameter".
Function = tuple[str, str]


def declared(header: str) -> Iterator[Function]:
    """A member whose type is a typedef is covered by the typedef's entry."""
    code = re.sub(r"/\*.*?\*/|//[^\n]*", "", header, flags=re.DOTALL)
    struct = re.compile(r"struct\s+(\w+)\s*\{(.*?)\}", re.DOTALL)
    for name, body in struct.findall(code):
        for member in body.split(";"):
            if pointers := POINTER.findall(member):
                yield name, pointers[0]
                yield from ((name, f"{pointers[0]}.{one}") for one in pointers[1:])
    for name in POINTER.findall(struct.sub("", code)):
        yield name, ""


def entries(page: str) -> Iterator[tuple[str, str, dict[str, str]]]:
    """Yields the type, function name and cells of each row under a heading that names types."""
    types: list[str] = []
    columns: list[str] = []
    for line in page.splitlines():
        if line.startswith("#"):
            types = re.findall(r"`(\w+)`", line)
        elif line.startswith("|"):
            cells = [cell.strip() for cell in re.split(r"(?<!\\)\|", line)[1:-1]]
            if function := re.match(r"`([\w.]+)\(", cells[0]):
                row = dict(zip(columns, cells, strict=False))
                yield from ((name, function[1], row) for name in types)
            elif not cells[0].startswith("-"):
                columns = cells


def problems(headers: str, page: str) -> Iterator[str]:
    functions = set(declared(headers))
    missing = set(functions)
    for type_name, name, row in entries(page):
        function = (type_name, "" if (type_name, "") in functions else name)
        if function not in functions:
            yield f"{type_name}.{name} is not in the headers"
        elif function not in missing:
            yield f"{type_name}.{name} has two entries"
        missing.discard(function)
        for column in COLUMNS:
            if not re.search(r"\w", row.get(column, "")):
                yield f"{type_name}.{name} has no {column.lower()}"
    for function in sorted(missing):
        yield f"{'.'.join(filter(None, function))} has no entry"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("root", type=Path)
    root = parser.parse_args().root
    files = sorted(root.glob("sdk/include/muster/abi/*.h"))
    headers = "\n".join(file.read_text("utf-8") for file in files)
    page = root / "docs/abi-reference.md"
    if found := list(problems(headers, page.read_text("utf-8"))):
        sys.exit("\n".join(f"{page}: {problem}" for problem in found))


if __name__ == "__main__":
    main()
