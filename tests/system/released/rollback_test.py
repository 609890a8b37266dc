"""The way back that docs/upgrading.md describes: 0.4.0 opens what this build has written."""

import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from support.host import BUILD, MUSTER, built_release

HERE = Path(__file__).parent
OLD = Path(built_release("37e0082f"))


class Rollback(unittest.TestCase):
    def test_the_steering_gateway_and_marks_of_this_build_open_whole(self):
        work = Path(self.enterContext(tempfile.TemporaryDirectory()))
        subprocess.run([HERE / "capture.sh", "HEAD", MUSTER, work], check=True)
        # The release's build lacks the libraries that the tests preload.
        build = work / "build"
        build.mkdir()
        (build / "bin").symlink_to(OLD.parent)
        (build / "tests").symlink_to(BUILD / "tests")
        environment = os.environ | {"MUSTER_BUILD": str(build)}
        for test in "steering", "gateway", "marks", "relay":
            with self.subTest(test):
                subprocess.run([sys.executable, HERE / f"{test}_test.py", work], env=environment, check=True)


if __name__ == "__main__":
    unittest.main()
