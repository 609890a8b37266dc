"""marks_test.py RELEASE: reads what write_marks.py made a release write."""

import sys
import tarfile
import tempfile
import time
import unittest
from pathlib import Path

from support.host import BUILD
from support.kafka_codes import COORDINATOR_LOAD_IN_PROGRESS, UNRELEASED_INSTANCE_ID
from system.faults.reload.deployments import join
from system.released.gateway import gateway_host, group, upstream_host
from system.released.marks import join_as_instance, quiet_host

RELEASE = Path(__file__).parent / sys.argv.pop(1)
SHIFTED_CLOCK = BUILD / "tests/system/faults/clocks/libshifted_clock.so"


class ReleasedMarks(unittest.TestCase):
    def setUp(self):
        self.work = Path(self.enterContext(tempfile.TemporaryDirectory()))
        with tarfile.open(RELEASE / "marks.tar.xz") as archive:
            archive.extractall(self.work)

    def test_a_start_offset_is_no_commit_and_a_resume_starts_at_the_remembered_end(self):
        def committed():
            return [row["committed"] for row in group(host, "offsets", "quiet")["offsets"] if row["topic"] == "quiet"]

        with quiet_host(self.work).start() as host:
            host.await_ready()
            self.assertEqual(committed(), [0, None])
            # A topic is watched once the members have committed in it.
            self.assertRegex(host.command("group", "describe", "quiet").stdout, r"\nquiet +0 .*not watched")
            group(host, "resume", "quiet", "--assume-latest")
            self.assertEqual(committed(), [0, 2])

    def test_a_restore_is_new_for_ten_minutes_from_its_stored_time(self):
        restored_s = int((self.work / "RESTORED_AT").read_text())
        for minutes, error in (1, COORDINATOR_LOAD_IN_PROGRESS), (11, UNRELEASED_INSTANCE_ID):
            shift = self.work / f"shift-{minutes}"
            shift.symlink_to(str(restored_s + 60 * minutes - int(time.time())))
            with quiet_host(self.work, ["env", f"LD_PRELOAD={SHIFTED_CLOCK}", f"CLOCK_SHIFT={shift}"]).start() as host:
                host.await_ready()
                self.assertEqual(len(group(host, "describe", "quiet")["members"]), 1)
                self.assertEqual(join_as_instance(host.connect(), "second")["ErrorCode"], error)

    def test_the_order_of_move_all_keeps_a_new_group_upstream(self):
        with upstream_host(self.work).start() as upstream:
            upstream.await_ready()
            with gateway_host(upstream).start() as host:
                host.await_ready()
                join(host.connect(), "in-new")
                self.assertEqual([member["id"] for member in group(upstream, "describe", "in-new")["members"]], ["a"])
                self.assertIn("move --all", group(host, "describe", "in-new")["side_reason"])


if __name__ == "__main__":
    unittest.main()
