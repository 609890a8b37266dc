"""Compiles the Java tests' classes, packs them into jars, and runs Muster's commands on those."""

import json
import os
import shutil
import subprocess
import sys
import tempfile
import unittest
import zipfile
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from support.host import BUILD, CHECKOUT, MUSTER, Host, Settings

FIXTURES = Path(__file__).parent / "java"
API = BUILD / "plugins/bridge/muster-assignor.jar"
EXAMPLES = CHECKOUT / "sdk/java/examples"
SMALL_GROUP = {"topics": {"orders": 4}, "members": ["a", "b"]}


def require_jdk() -> None:
    if shutil.which("javac") is None or not API.exists():
        sys.exit(subprocess.run([CHECKOUT / "tests/skip.sh", f"no JDK, or {API} is not built"], check=False).returncode)


def kafka_jars(*artifacts: str) -> list[Path]:
    """Kafka's unmodified jars."""
    folder = subprocess.check_output([CHECKOUT / "tests/peers/kafka/kafka.sh", "libs"], text=True).strip()
    return [next(Path(folder).glob(f"{artifact}-[0-9]*.jar")) for artifact in artifacts]


def libraries(*names: str) -> list[Path]:
    """Jars of java/pom.xml, each named as ARTIFACT-VERSION."""
    folder = subprocess.check_output([Path(__file__).parent / "java_libraries.sh"], text=True).strip()
    return [Path(folder, f"{name}.jar") for name in names]


def joined(paths: Sequence[Path]) -> str:
    return os.pathsep.join(map(str, paths))


def compile_java(sources: Sequence[Path], classpath: Sequence[Path] = ()) -> dict[str, bytes]:
    """Returns the class files by name. They are for Java 17, because jars that were built for Muster 0.4.0 must load."""
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run(
            [
                "javac",
                "-J-XX:TieredStopAtLevel=1",
                "-J-XX:+UseSerialGC",
                "--release",
                "17",
                "-proc:none",
                "-d",
                folder,
                "-cp",
                joined([API, *classpath]),
                *sources,
            ],
            check=True,
        )
        return {str(file.relative_to(folder)): file.read_bytes() for file in Path(folder).rglob("*.class")}


def write_jar(path: Path, entries: Mapping[str, bytes], manifest: str = "") -> Path:
    """Overwrites the file in place, as `cp` does. It is not compressed."""
    with zipfile.ZipFile(path, "w") as jar:
        jar.writestr("META-INF/MANIFEST.MF", f"Manifest-Version: 1.0\n{manifest}\n")
        for name, content in entries.items():
            jar.writestr(name, content)
    return path


class JarTest(unittest.TestCase):
    def setUp(self) -> None:
        self.work = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.log = ""

    def muster(self, *arguments: object, group: object = None, fails: bool = False) -> str:
        """Returns the standard output. `self.log` gets that and the standard error."""
        done = subprocess.run(
            [MUSTER, *map(str, arguments)],
            input=json.dumps(group),
            cwd=self.work,
            capture_output=True,
            text=True,
            check=False,
        )
        self.log = done.stdout + done.stderr
        self.assertEqual(done.returncode != 0, fails, self.log)
        return done.stdout

    def assign(self, group: object, *arguments: object) -> Any:
        """Returns the group's report."""
        out = self.muster(
            "assign", "--json", "--deadline-ms", 60000, "--input", "-", "--plugin", *arguments, group=group
        )
        return json.loads(out)["assignors"][0]["groups"][0]

    def assigned(self, group: object, *arguments: object) -> dict[str, object]:
        return {member["id"]: member["assigned"] for member in self.assign(group, *arguments)["members"]}

    @contextmanager
    def serving(self, *plugin: object, settings: Settings | None = None) -> Iterator[Host]:
        """Serves the plugin and the topic `orders`, which has four partitions."""
        with Host(self.work, settings, ["--plugin", *plugin]).start() as host:
            host.await_ready()
            host.connect().call(
                "CreateTopics", {"Topics": [{"Name": "orders", "NumPartitions": 4, "ReplicationFactor": 1}]}
            )
            yield host

    def refused(self, text: str, *arguments: object, group: object = None) -> None:
        self.muster(
            "assign",
            "--deadline-ms",
            60000,
            "--input",
            "-",
            "--plugin",
            *arguments,
            group=group or SMALL_GROUP,
            fails=True,
        )
        self.assertIn(text, self.log)
