#!/usr/bin/env python3
"""Draws each SVG picture in docs/images whose files in docs/images/sources have changed. With --check, it names them and fails."""

import hashlib
import re
import subprocess
import sys
from pathlib import Path

SOURCES = Path(__file__).resolve().parents[3] / "docs/images/sources"
COMMANDS = {".puml": ["plantuml", "-tsvg", "-nometadata", "-failfast2", "-pipe"], ".gnuplot": ["gnuplot"]}


def stamp_of(source: Path) -> str:
    """A checksum of the source, and of the files beside it that it names."""
    text = source.read_text()
    inputs = [source, *(file for file in sorted(SOURCES.iterdir()) if file.name in text)]
    checksum = hashlib.sha256(b"".join(file.read_bytes() for file in inputs)).hexdigest()[:16]
    return f"<!-- Drawn by ./dev docs from sources/{source.name} ({checksum}) -->\n"


def main() -> None:
    stale = {
        source: picture
        for source in sorted(SOURCES.iterdir())
        if source.suffix in COMMANDS
        for picture in [SOURCES.parent / f"{source.stem}.svg"]
        if not picture.exists() or not picture.read_text().endswith(stamp_of(source))
    }
    if "--check" in sys.argv and stale:
        sys.exit(f"run ./dev docs to draw {', '.join(picture.name for picture in stale.values())}")
    for source, picture in stale.items():
        svg = subprocess.check_output(COMMANDS[source.suffix], input=source.read_text(), cwd=SOURCES, text=True)
        # PlantUML's comments describe the machine. Few readers have its font, whose widths are Arial's.
        svg = re.sub(r"(?s)<!--.*?-->", "", svg).replace('"Liberation Sans"', '"Arial, sans-serif"')
        picture.write_text(svg.rstrip() + "\n" + stamp_of(source))


if __name__ == "__main__":
    main()
