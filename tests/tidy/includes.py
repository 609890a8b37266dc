"""Compiles each source file by itself, without generating code. Run by `./dev full includes`.

A unity build hides missing includes and cannot warn of shadowed names.
With a build folder as its argument, it checks all compile commands of that folder instead.
"""

import json
import os
import shlex
import shutil
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

BUILD = Path(__file__).resolve().parents[2] / "build"


def compiles(entry: dict[str, str]) -> bool:
    """Runs a compile command. Headers that its own build has not generated come from the release preset."""
    command = shlex.split(entry["command"]) + ["-fsyntax-only", f"-I{BUILD}/release/protocol/generated"]
    if shutil.which("ccache"):
        command.insert(0, "ccache")
    # With a dependency file, ccache need not run the preprocessor a second time.
    with tempfile.NamedTemporaryFile() as dependencies:
        result = subprocess.run([*command, "-MD", "-MF", dependencies.name], cwd=entry["directory"], check=False,
                                env={**os.environ, "CCACHE_DEPEND": "1"}, stderr=subprocess.PIPE, text=True)
    print(result.stderr, end="", flush=True)
    return result.returncode == 0


def main() -> int:
    if len(sys.argv) > 1:
        sources = json.loads(Path(sys.argv[1], "compile_commands.json").read_text())
    else:
        entries = json.loads((BUILD / "dev/compile_commands.json").read_text())
        sources = [entry for entry in entries if not Path(entry["file"]).is_relative_to(BUILD)]
    with ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        failed = [entry["file"] for entry, passed in zip(sources, pool.map(compiles, sources)) if not passed]
    print(f"includes: {len(failed)} of {len(sources)} files failed", *failed, sep="\n")
    return 1 if failed or not sources else 0


if __name__ == "__main__":
    sys.exit(main())
