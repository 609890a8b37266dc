#!/usr/bin/env python3
"""Checks that relative inline links and their anchors resolve in Markdown files.

The links of the manual must also resolve once it is installed without the sources.
"""

import argparse
import os
import re
import sys
from collections import Counter
from collections.abc import Iterator
from pathlib import Path
from urllib.parse import unquote

INSTALLED = ("README.md", "CHANGELOG.md", "SECURITY.md", "LICENSE", "NOTICE", "docs")


def markdown_files(root: Path) -> Iterator[Path]:
    """Skips hidden directories, build trees and downloaded packages."""
    for directory, children, files in os.walk(root):
        children[:] = sorted(
            name
            for name in children
            if not name.startswith(".")
            and name not in ("build", "node_modules")
            and not Path(directory, name, "CMakeCache.txt").exists()
        )
        yield from (Path(directory, f) for f in sorted(files) if f.endswith(".md"))


def prose_lines(page: Path) -> Iterator[tuple[int, str]]:
    """Yields the numbered lines outside fenced code blocks."""
    fenced = False
    for number, line in enumerate(page.read_text("utf-8").splitlines(), 1):
        if line.lstrip().startswith("```"):
            fenced = not fenced
        elif not fenced:
            yield number, line


def anchors(page: Path) -> Iterator[str]:
    """Yields the anchor that GitHub gives each heading."""
    seen: Counter[str] = Counter()
    for _, line in prose_lines(page):
        if heading := re.match(r"#{1,6} +(.*)", line.rstrip()):
            slug = re.sub(r"[^\w -]", "", heading[1].lower()).replace(" ", "-")
            yield f"{slug}-{seen[slug]}" if seen[slug] else slug
            seen[slug] += 1


def is_installed(root: Path, path: Path) -> bool:
    return any(path.resolve().is_relative_to(root.resolve() / n) for n in INSTALLED)


def broken_links(root: Path, page: Path) -> Iterator[str]:
    for number, line in prose_lines(page):
        for link in re.findall(r"\]\(([^)\s]+)", re.sub(r"`[^`]*`", "", line)):
            if re.match(r"[a-z][a-z0-9+.-]*:", link):
                continue
            name, _, anchor = link.partition("#")
            target = page.parent / unquote(name) if name else page
            if not os.path.exists(target):
                yield f"{page}:{number}: no such file: {link}"
            elif is_installed(root, page) and not is_installed(root, target):
                yield f"{page}:{number}: not installed with the manual: {link}"
            elif anchor and target.suffix == ".md" and anchor not in anchors(target):
                yield f"{page}:{number}: no such heading: {link}"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("root", type=Path)
    root = parser.parse_args().root
    pages = list(markdown_files(root))
    if not pages:
        sys.exit(f"no Markdown files in {root}")
    if problems := [one for page in pages for one in broken_links(root, page)]:
        sys.exit("\n".join(problems))


if __name__ == "__main__":
    main()
