"""image_test.py PACKAGE.deb: the Dockerfile's last stage without Docker, on a minimal Debian 12. It needs root and debootstrap.

The host runs as in a pod of the chart: as process 1 and user 65532, on a read-only root.
"""

import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from support.host import CHECKOUT, MUSTER, Host
from support.wait import wait_for
from system.bridges.faults import Consumer, descendants, is_running
from system.bridges.jars import compile_java, write_jar

STAGE = (CHECKOUT / "config/deploy/Dockerfile").read_text().rpartition("\nFROM ")[2].replace("\\\n", "")
ISOLATED = ["unshare", "--mount", "--pid", "--kill-child"]
BARE = ["env", "-i", "PATH=/usr/sbin:/usr/bin"]
AS_POD = """mount --bind -o ro "$0" "$0"; mount -t proc proc "$0/proc"; mount -t tmpfs tmp "$0/tmp"
exec chroot "$0" setpriv --reuid=65532 --regid=65532 --clear-groups --pdeathsig=KILL "$@"
"""


class Image(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.work = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.root = cls.work / "root"
        subprocess.run(
            [*ISOLATED, "debootstrap", "--variant=minbase", "bookworm", cls.root], check=True, stdout=subprocess.DEVNULL
        )
        shutil.rmtree(cls.root / "usr/share/man")  # as in the slim image
        shutil.copy("/etc/hosts", cls.root / "etc")
        shutil.copy(sys.argv[1], cls.root / "tmp")
        steps = [
            "unset TMPDIR JAVA_HOME",
            "mount -t proc proc /proc",
            *re.findall(r"^(?:ARG|RUN) (.*)", STAGE, re.MULTILINE),
        ]
        subprocess.run(
            [*ISOLATED, "chroot", cls.root, "sh", "-ec", "\n".join(steps)], check=True, stdout=subprocess.DEVNULL
        )

    def check_assigns(self, file):
        name = Path(file).stem
        host = Host(
            self.work,
            {"host.data_dir": "/tmp/data"},
            ["--plugin", f"/opt/{file}"],
            name=name,
            prefix=[*BARE, *ISOLATED, "sh", "-ec", AS_POD, str(self.root)],
        )
        host.words[host.words.index(str(MUSTER))] = "muster"
        self.addCleanup(host.kill)
        host.start().await_ready()
        client = host.connect()
        client.call("CreateTopics", {"Topics": [{"Name": "orders", "NumPartitions": 1, "ReplicationFactor": 1}]})
        first, child, *_ = wait_for(
            "no zombies", lambda: descendants(host.process.pid), until=lambda left: all(map(is_running, left))
        )
        os.killpg(child, signal.SIGKILL)
        wait_for(
            "no zombies",
            lambda: descendants(first),
            until=lambda left: child not in left and all(map(is_running, left)),
        )
        wait_for("an assignment", Consumer(client, "g").heartbeat)
        self.assertEqual(client.call("DescribeAssignor", {"GroupId": "g"}, 0)["Name"], name, host.log())
        os.kill(first, signal.SIGTERM)
        self.assertEqual(host.wait(), 0)

    def test_python(self):
        shutil.copy(CHECKOUT / "sdk/python/examples/canary.py", self.root / "opt")
        self.check_assigns("canary.py")

    def test_java(self):
        write_jar(
            self.root / "opt/capacity.jar",
            compile_java([CHECKOUT / "sdk/java/examples/Capacity.java"]),
            "Muster-Assignor: Capacity\n",
        )
        self.check_assigns("capacity.jar")


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    unittest.main(argv=sys.argv[:1], warnings="ignore")
