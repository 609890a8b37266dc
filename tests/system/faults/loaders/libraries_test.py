"""A library's children at a reload, and its workers when it hangs for many groups."""

import unittest

from support.host import BUILD
from support.wait import wait_for
from system.bridges.faults import descendants
from workbench import Workbench

NAME = "assign_misbehaves"


class Libraries(Workbench):
    def start(self, isolation="process"):
        self.write(
            "muster.toml",
            f"[[plugin]]\nname = 'bad'\npath = '{BUILD}/bad_plugins/{NAME}/{NAME}.so'\n"
            f"isolation = '{isolation}'\ndeadline_ms = 600000\n"
            f"[options]\ngroup.consumer.assignors = ['{NAME}', 'uniform']\nassignor.wait.ms = 1\n",
        )
        self.serve("muster.toml")

    def check_hangs(self, count):
        hanging = [f"hang-{number}" for number in range(count)]
        for group in [*hanging[:-8], "healthy", *hanging[-8:]]:
            self.join(group)
        wait_for("the healthy group's target", lambda: self.assigned(["healthy"]))
        self.await_assignor("healthy", NAME)
        # The runs that gave way are repeated, and count as no fault.
        (self.host.data_dir / "bad/cured").touch()
        wait_for("all targets", lambda: self.assigned(hanging), until=lambda assigned: assigned == count)
        self.assertNotRegex(self.host.log(), "fallback|failed")

    def assigned(self, groups):
        described = self.connection.call("ConsumerGroupDescribe", {"GroupIds": groups})["Groups"]
        return sum(bool(group["Members"][0]["TargetAssignment"]["TopicPartitions"]) for group in described)

    def test_hundreds_of_hanging_groups_do_not_hold_up_another(self):
        self.start()
        self.check_hangs(300)

    def test_hanging_groups_do_not_hold_up_another_without_isolation(self):
        self.start("none")
        self.check_hangs(30)

    def test_a_reload_replaces_the_child_of_an_unchanged_library_unless_no_second_one_starts(self):
        self.start()
        before = set(descendants(self.host.process.pid))
        self.ask("reload")
        wait_for(
            "a new child", lambda: descendants(self.host.process.pid), until=lambda now: now and before.isdisjoint(now)
        )
        (self.host.data_dir / "bad/broken").touch()
        self.assertRegex(self.ask("reload"), "keeps its running children: .*broken on purpose")
        self.join("g")
        wait_for("its target", lambda: self.assigned(["g"]))
        self.await_assignor("g", NAME)


if __name__ == "__main__":
    unittest.main()
