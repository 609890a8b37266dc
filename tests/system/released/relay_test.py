"""relay_test.py RELEASE: reads the relay mark and the placeholders in what write_gateway.py made a release write."""

import subprocess
import sys
import tarfile
import tempfile
import unittest
from pathlib import Path

from support.host import Host, command_line
from support.wait import TIMEOUT_S, wait_for
from system.released.gateway import SETTINGS, gateway_host, upstream_host

RELEASE = Path(__file__).parent / sys.argv.pop(1)


class ReleasedRelay(unittest.TestCase):
    def setUp(self):
        self.work = Path(self.enterContext(tempfile.TemporaryDirectory()))
        with tarfile.open(RELEASE / "gateway.tar.xz") as archive:
            archive.extractall(self.work)
        self.upstream = self.enterContext(upstream_host(self.work).start())
        self.upstream.await_ready()
        self.arguments = ["--upstream", self.upstream.bootstrap]

    def test_the_mark_stops_a_new_host_without_upstream_groups(self):
        with Host(self.work, SETTINGS | {"upstream.groups": None}, self.arguments) as host:
            host.spawn()
            self.assertEqual(host.wait(), 3)
            self.assertRegex(host.log(), "upstream.groups was removed.*upstream.takeover.enable")

    def test_a_placeholder_keeps_its_protocol_name(self):
        def placeholder():
            (group,) = self.upstream.connect().call("DescribeGroups", {"Groups": ["in-large"]})["Groups"]
            return group["ProtocolData"], *(member["MemberId"] for member in group["Members"])

        name, member = placeholder()
        export = command_line(["state", "export", "state", "--data-dir", "GATEWAY", *self.arguments], SETTINGS)
        subprocess.run(export, cwd=self.work, check=True, timeout=TIMEOUT_S)
        self.assertRegex((self.work / "state").read_bytes(), f"(?s){member}.{{6}}{name}".encode())
        with gateway_host(self.upstream).start() as host:
            host.await_ready()
            wait_for("the placeholder", lambda: host.metric('muster_upstream_placeholders{state="ready"}'))
            # A static member gets a new id when it joins again, but it stays the only one.
            name_now, _ = placeholder()
            self.assertEqual((name, name_now), ("muster-released", "muster-released"))


if __name__ == "__main__":
    unittest.main()
