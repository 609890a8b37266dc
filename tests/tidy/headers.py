"""Follows the #include lines of this tree. One that no enclosing folder resolves stands for every path that ends with it.

headers.py FILE          prints the text of the headers that FILE includes, directly or not
headers.py --dependents  prints the files of its input, and those that include one of them, directly or not
"""

import os
import re
import subprocess
import sys
from collections import defaultdict
from collections.abc import Iterable
from pathlib import Path

from support.graph import reached

FILES = [
    file
    for file in subprocess.check_output(
        ["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard", "*.[ch]", "*.[ch]pp"], text=True
    ).split("\0")
    if os.path.isfile(file)
]
BY_NAME: dict[str, list[str]] = defaultdict(list)
for path in FILES:
    BY_NAME[os.path.basename(path)].append(path)


def included_by(file: str) -> Iterable[str]:
    for name in re.findall(
        r'^ *# *include ["<](.+?\.h(?:pp)?)[">]', Path(file).read_text(errors="replace"), re.MULTILINE
    ):
        namesakes = BY_NAME[os.path.basename(name)]
        nearby = [path for folder in Path(file).parents if (path := os.path.normpath(f"{folder}/{name}")) in namesakes]
        yield from nearby or (path for path in namesakes if path.endswith(f"/{name}"))


def main() -> None:
    if sys.argv[1] != "--dependents":
        sys.stdout.buffer.writelines(
            Path(header).read_bytes() for header in sorted(reached([sys.argv[1]], included_by))
        )
        return
    includers = defaultdict(list)
    for file in FILES:
        for header in included_by(file):
            includers[header].append(file)
    print(*sorted(reached(sys.stdin.read().splitlines(), includers.__getitem__)), sep="\n")


if __name__ == "__main__":
    main()
