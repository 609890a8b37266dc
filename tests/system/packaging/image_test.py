"""image_test.py FOLDER-OF-PACKAGES: the Dockerfile's last stage without Docker, on a minimal Debian 12. It needs root, debootstrap and micromamba.

Assignors run as in a pod of the chart, where the host is process 1 and user 65532, on a read-only root.
in_image.sh does the rest as under `docker run`.
"""

import json
import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from support.host import CHECKOUT, MUSTER, Host, built_release
from support.wait import wait_for
from system.bridges.faults import Consumer, descendants, is_running
from system.bridges.jars import compile_java, write_jar

STAGE = (CHECKOUT / "config/deploy/Dockerfile").read_text().rpartition("\nFROM ")[2].replace("\\\n", "")
ISOLATED = ["unshare", "--mount", "--pid", "--kill-child"]
BARE = ["env", "-i", "PATH=/usr/sbin:/usr/bin"]
AS_POD = """mount --bind -o ro "$0" "$0"; mount -t proc proc "$0/proc"; mount -t tmpfs tmp "$0/tmp"
exec chroot "$0" setpriv --reuid=65532 --regid=65532 --clear-groups --pdeathsig=KILL "$@"
"""
AS_CONTAINER = """ip link set lo up; mount -t proc proc "$0/proc"; mount --bind "$1" "$0/var/lib/muster"
mount --bind -o ro "$2" "$0/etc/muster"; mount --bind -o ro "$3" "$0/src"; root=$0; shift 3
exec chroot "$root" "$@"
"""
COMPOSE = CHECKOUT / "config/deploy/compose"


def instruction(word):
    (text,) = re.findall(rf"^{word} (.*)", STAGE, re.MULTILINE)
    return text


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
        (package,) = Path(sys.argv[1]).glob("muster_*.deb")
        shutil.copy(package, cls.root / "tmp")
        micromamba = shutil.which("micromamba")
        assert micromamba, "this test needs micromamba"
        shutil.copy(micromamba, cls.root / "tmp")
        # Downloads in the image trust what this machine trusts.
        shutil.copytree("/usr/local/share/ca-certificates", cls.root / "usr/local/share/ca-certificates")
        with (cls.root / "etc/hosts").open("a") as hosts:
            hosts.write("\n127.0.0.2 muster\n")  # the service's name under Compose
        (cls.root / "src").mkdir()
        wheels = ["--python-version=3.15", "--no-deps", "--dest", cls.root / "opt/wheels"]
        requirements = CHECKOUT / "tests/clients/py/requirements.txt"
        subprocess.run([sys.executable, "-m", "pip", "download", "-q", *wheels, "-r", requirements], check=True)
        steps = [
            "unset TMPDIR JAVA_HOME",
            "mount -t proc proc /proc",
            *re.findall(r"^(?:ARG|RUN) (.*)", STAGE, re.MULTILINE),
        ]
        subprocess.run(
            [*ISOLATED, "chroot", cls.root, "sh", "-ec", "\n".join(steps)], check=True, stdout=subprocess.DEVNULL
        )

    def new_volume(self):
        return Path(self.enterContext(tempfile.TemporaryDirectory()))

    def run_part(self, part, volume, config=None, user=None):
        group = 0 if user else instruction("USER")
        user = user or instruction("USER")
        owner = (self.root / "var/lib/muster").stat()
        subprocess.run(["chown", "-R", f"{owner.st_uid}:{owner.st_gid}", volume], check=True)
        volume.chmod(owner.st_mode)
        mounts = [self.root, volume, config or self.root / "etc/muster", CHECKOUT]
        inside = [
            "setpriv",
            f"--reuid={user}",
            f"--regid={group}",
            "--clear-groups",
            "env",
            "-C",
            instruction("WORKDIR"),
        ]
        script = ["/src/tests/system/packaging/in_image.sh", part, *json.loads(instruction("CMD"))]
        container = [*BARE, *instruction("ENV").split(), *ISOLATED, "--net", "sh", "-ec", AS_CONTAINER, *mounts]
        subprocess.run([*container, *inside, *script], check=True)

    def test_the_quick_start(self):
        self.run_part("quick-start", self.new_volume())

    def test_the_quick_start_as_a_user_that_the_image_does_not_know(self):
        self.run_part("quick-start", self.new_volume(), user=1000680000)

    def test_the_python_tutorial(self):
        self.run_part("tutorial", self.new_volume())

    def test_a_volume_of_0_4_0_opens_in_either_place(self):
        released = built_release("37e0082f")
        for place in ".", "data":
            volume = self.new_volume()
            host = Host(self.work, {"host.data_dir": volume / place}, name="released")
            host.words[0] = released
            with host.start():
                host.await_ready()
                client = host.connect()
                client.call(
                    "CreateTopics", {"Topics": [{"Name": "orders", "NumPartitions": 1, "ReplicationFactor": 1}]}
                )
                subprocess.run(["kcat", "-b", host.bootstrap, "-P", "-t", "orders"], input=b"kept", check=True)
                config = ["readers", "--set", "consumer.session.timeout.ms=50000", "--server", host.bootstrap]
                subprocess.run([released, "group", "config", *config], check=True)
            self.run_part("old-volume", volume)

    def test_compose(self):
        model = subprocess.check_output(["docker-compose", "config"], cwd=COMPOSE, text=True)
        self.assertIn(f"{COMPOSE}/mounted", model)
        self.run_part("compose", self.new_volume(), COMPOSE / "mounted")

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
