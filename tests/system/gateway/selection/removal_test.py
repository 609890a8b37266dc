"""A deployment whose upstream.groups is removed. Its hosts must not take over the relayed groups unasked."""

import struct
import unittest

from support.proxy import Proxy
from support.record_batch import crc32c
from support.wait import wait_for
from system.cluster.store.store_test import SHARDS, port_of
from system.gateway.selection.selection_test import SelectionTest

MARK = b"\x3f\xfd\xff\xff"  # the key of its record


class Removal(SelectionTest):
    """The deployment has run with upstream.groups, and each host has a new data directory unless it is called `host`."""

    def setUp(self):
        super().setUp()
        self.patterns = self.options["upstream.groups"]
        self.members = [self.join(self.admin, group) for group in self.outside]
        client = self.start().connect()
        for group in self.inside:
            self.store_timeout(client, "46000", group)
        self.options["upstream.groups"] = None

    def assert_refused(self, remedy="set upstream.takeover.enable=true", name="pod"):
        # A container that is started again finds what the refused one has left in its directory.
        for command in ("check", "serve", "serve"):
            result = self.run_muster(command, options={"host.data_dir": self.folder / name})
            self.assertEqual(result.returncode, 3, result.stdout)
            self.assertRegex(result.stdout, f"upstream.groups was removed.*set it again.*{remedy}")
            self.assertNotIn("joining the deployment", result.stdout)

    def assert_forgotten(self):
        """Stops the last host, once a write has followed whatever it did to each shard's mark."""
        client = self.host.connect()
        for group in self.inside:
            self.store_timeout(client, "47000", group)
        self.host.stop()
        self.options["upstream.takeover.enable"] = None
        self.assertEqual(self.run_muster("check").returncode, 0)
        self.start("later")

    def test_a_new_data_directory_is_refused_beside_a_running_host_and_alone(self):
        self.assert_refused()
        self.await_heartbeats(self.host.connect(), self.members)
        self.host.stop()
        self.assert_refused()
        self.options["upstream.groups"] = self.patterns
        self.await_heartbeats(self.start("pod").connect(), self.members)

    def test_hosts_that_start_while_the_upstream_is_down_end_before_they_serve(self):
        self.host.stop()
        proxy = Proxy()
        self.addCleanup(proxy.close)
        upstream, self.upstream = self.upstream, proxy.address
        hosts = [self.start(name, ready=False) for name in ("first", "second")]
        proxy.target_port = port_of(upstream)
        for host in hosts:
            self.assertEqual(host.wait(), 3)
            self.assertIn("upstream.groups was removed", host.log())
        self.assertTrue(all(map(self.is_upstream, self.members)))

    def test_the_takeover_option_is_needed_once_and_excludes_the_list(self):
        self.host.stop()
        self.options["upstream.takeover.enable"] = "true"
        self.assertIn("set only one of the two", self.refusal({"upstream.groups": "*"}))
        self.start("pod").stop()
        self.start()
        self.assertEqual(list(self.host.data_dir.glob("*/relays-groups")), [])
        self.assert_forgotten()

    def test_a_kept_data_directory_needs_only_its_file_deleted(self):
        self.host.stop()
        file = self.host.data_dir / "gateway/relays-groups"
        self.assert_refused(f"delete '{file}'", "host")
        file.unlink()
        self.start()
        self.assert_forgotten()

    def test_a_host_that_waits_for_its_turn_to_get_the_list_keeps_running(self):
        self.host.stop()
        self.options["upstream.takeover.enable"] = "true"
        self.start("waived")
        self.assert_forgotten()
        plain = self.host
        self.options["upstream.groups"] = self.patterns
        selective = self.start("selective")
        wait_for("a shard to move", lambda: selective.metric("muster_shards_active"))
        for group in self.inside:
            self.store_timeout(selective.connect(), "48000", group)
        selective.stop()
        wait_for("the shards to return", lambda: plain.metric("muster_shards_active") == SHARDS)

    def test_an_import_keeps_the_mark_and_an_export_lacks_it(self):
        self.host.stop()
        file = self.folder / "groups.state"
        for words in (["export", file], ["import", file, "--replace"]):
            result = self.run_muster("state", *words)
            self.assertEqual(result.returncode, 0, result.stdout)
        self.assertNotIn(MARK, file.read_bytes())
        self.assert_refused()

    def test_an_export_of_version_0_3_0_which_has_the_mark_is_imported(self):
        self.host.stop()
        parts = [b"MUSTERST" + struct.pack(">HqIBB", 1, 0, SHARDS, 1, 6) + b"groups"]
        parts += [struct.pack(">II", 4, 0) + MARK, bytes(4)] * SHARDS
        file = self.folder / "old.state"
        file.write_bytes(
            b"".join(part + crc32c(b"".join(parts[:end])).to_bytes(4) for end, part in enumerate(parts, 1))
        )
        result = self.run_muster("state", "import", file, "--replace")
        self.assertEqual(result.returncode, 0, result.stdout)
        self.assertNotIn("16381", result.stdout)
        self.assert_refused()


if __name__ == "__main__":
    unittest.main()
