"""includes.py BUILD [FILE]...: runs the compile commands of these files, or all of the build, without generating code.

Without a unity build, that finds the missing includes that one hides, and shadowed names.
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
        result = subprocess.run(
            [*command, "-MD", "-MF", dependencies.name],
            cwd=entry["directory"],
            check=False,
            env={**os.environ, "CCACHE_DEPEND": "1"},
            stderr=subprocess.PIPE,
            text=True,
        )
    print(result.stderr, end="", flush=True)
    return result.returncode == 0


def main() -> int:
    entries = json.loads(Path(sys.argv[1], "compile_commands.json").read_text())
    wanted = {os.path.abspath(file) for file in sys.argv[2:]}
    sources = [entry for entry in entries if not wanted or entry["file"] in wanted]
    with ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        failed = [entry["file"] for entry, passed in zip(sources, pool.map(compiles, sources)) if not passed]
    print(f"includes: {len(failed)} of {len(sources)} files failed", *failed, sep="\n")
    return 1 if failed or not entries else 0


if __name__ == "__main__":
    sys.exit(main())
