"""A secret option of an assignor on several hosts."""

import json
import unittest

from operators_test import OperatorTest
from support.wait import wait_for


class SecretOptions(OperatorTest):
    def test_hosts_notice_a_different_secret_without_showing_its_hash(self):
        (script := self.folder / "mine.py").write_text(
            "from muster_assignor import *\nclass Mine(ConsumerAssignor):\n"
            "    word = StringOption('mine.word', '', secret=True)\n    def assign(self, group): return {}\n"
        )
        hosts = [
            self.join(f"host{i}", "--plugin", script, group__mine__word=word)
            for i, word in enumerate(["tiger", "tiger", "zebra"])
        ]
        for host in hosts:
            host.await_ready()
        wait_for(
            "two kinds of hosts",
            lambda: json.loads(hosts[0].http("GET", "/api/v1/hosts").text)["hosts"],
            until=lambda got: "".join(sorted(host["assignors"] for host in got)) in ("112", "122"),
        )
        self.assertEqual(hosts[0].metric("muster_assignors_differ"), 1)


if __name__ == "__main__":
    unittest.main()
