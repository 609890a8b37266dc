"""A pause that lasts longer than the offsets' retention, which is at least a minute."""

import time
import unittest

from steered_groups import SteeringTest
from support.wait import wait_for
from system.admin.admin_host import group_path

RETENTION = {"offsets.retention.minutes": 1, "offsets.retention.check.interval.ms": 500}


class Retention(SteeringTest):
    def test_it_starts_when_the_pause_ends(self):
        paused = []
        for gateway in (False, True):
            self.start(gateway=gateway, settings=RETENTION)
            for protocol in ("consumer", "classic"):
                for stops_first in (False, True):
                    group = f"{protocol}-{stops_first}"
                    pair = self.pair(group, protocol)
                    if not stops_first:
                        self.run_ok("pause", group, "--wait")
                    for member in pair:
                        member.close()
                    if stops_first:
                        path = group_path(group)
                        wait_for(
                            "no member",
                            lambda path=path, gateway=gateway: (
                                (self.upstream if gateway else self.host).get(path)["state"] == "Empty"
                            ),
                        )
                        self.run_ok("pause", group)
                    paused.append((self.host, group))
        time.sleep(65)  # Nothing may ask for the offsets meanwhile.
        for self.host, group in paused:
            self.run_ok("resume", group)
        time.sleep(5)
        for self.host, group in paused:
            self.assertEqual(self.committed(group), [10] * 4, group)
        for self.host, group in paused:
            wait_for(
                f"{group} to expire",
                lambda group=group: "orders" not in self.host.command("group", "offsets", group).stdout,
                120,
                pause=1,
            )


if __name__ == "__main__":
    unittest.main()
