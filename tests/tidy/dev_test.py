"""What ./dev trusts and what it runs again, in a scratch repository with nothing to install or compile."""
import os
import shutil
import signal
import subprocess
import tempfile
import unittest
from pathlib import Path

from support.scratch_repository import ScratchRepository
from support.wait import wait_for

RECORD = "tests/tidy/lint-passed.txt"
CLEAN, FINDING = '#!/bin/sh\necho "$1"\n', "#!/bin/sh\necho $1\n"


class Dev(unittest.TestCase):
    def setUp(self):
        self.home = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.tree = tree = ScratchRepository(self.home)
        tree.copy("dev", "tests/resume.sh", "tests/ctest.sh", "tests/tidy/lint.sh", "tests/sanitizers/left_out.txt",
                  ".clang-tidy", "CMakePresets.json", "STYLE.md")
        idle = "install", "install_for_build", "install_for_tests", "cmake", "ninja"
        tree.write("cmake/packages.sh", "builds_with_conda() { false; }\n" + "".join(f"{name}() {{ :; }}\n" for name in idle))
        tree.run("git", "tag", "7fe69bc", tree.commit())  # the name of the first release

    def dev(self, words, status=0):
        return self.tree.run("./dev", *words.split(), status=status)


class Lint(Dev):
    def record(self):
        return (self.tree.root / RECORD).read_text()

    def test_only_a_passing_run_on_a_commit_advances_the_record(self):
        self.tree.write("host/a.sh", CLEAN)
        self.assertIn("needs a clean working tree", self.dev("lint --record", 1))
        first = self.tree.commit()
        self.assertIn("takes no file names", self.dev("lint --record host/a.sh", 1))
        self.dev("lint --no-cache --record")
        self.tree.write("host/b.sh", FINDING)
        faulty = self.tree.commit()
        self.assertIn("host/b.sh failed", self.dev("lint --record", 1))
        self.assertIn(first, self.record())
        self.tree.write(RECORD, self.record().replace(first, faulty))
        self.assertIn("not written by a passing run", self.dev("lint", 1))
        self.tree.run("git", "checkout", RECORD)
        self.tree.write("host/b.sh", CLEAN)
        mended = self.tree.commit()
        self.dev("lint")
        self.assertEqual(self.tree.run("git", "status", "--porcelain"), "")
        self.dev("lint --record")
        self.assertIn(mended, self.record())

    def test_full_lint_finds_what_a_trusted_commit_and_the_cache_hide(self):
        self.tree.write("host/old.sh", FINDING)
        self.tree.commit()
        self.tree.run("env", "SHELLCHECK_OPTS=--exclude=SC2086", "./dev", "lint", "--no-cache", "--record")
        self.tree.commit()
        self.assertIn("host/old.sh failed", self.dev("full lint", 1))
        shutil.rmtree(self.home / ".cache")
        self.assertIn("1 more passed at the commit", self.dev("lint"))
        self.assertIn("lint: NOT PASSED", self.dev("full lint", 1))
        self.tree.write("host/old.sh", CLEAN)
        self.assertIn("no findings", self.dev("full lint"))
        self.assertRegex(self.dev("full lint"), "lint: passed earlier, not run again\n.*--again")


class Resume(Dev):
    def register(self, preset, labels):
        """Each test notes that it ran, and then does what `behave` has set."""
        self.tree.write(f"build/{preset}/CTestTestfile.cmake", "".join(
            f'add_test({name} sh -c "cd ../..; echo {name} >>build/ran; . build/{name}")\n'
            f'set_tests_properties({name} PROPERTIES LABELS "{labels[name]}" SKIP_RETURN_CODE 77)\n' for name in labels))
        self.behave(**dict.fromkeys(labels, ""))

    def behave(self, **scripts):
        for name, script in scripts.items():
            self.tree.write(f"build/{name}", script)

    def ran(self, words, status=0):
        self.tree.write("build/ran", "")
        self.said = self.dev(words, status)
        return " ".join(sorted((self.tree.root / "build/ran").read_text().split()))

    def test_only_what_has_not_passed_runs_again(self):
        self.register("release", {"quick": "x", "a": "full;x", "b": "full;y", "c": "full;y"})
        self.behave(b="exit 1", c="exit 77")
        self.assertEqual(self.ran("full x y", 1), "a b c")
        self.behave(b="")
        self.assertEqual(self.ran("full x y"), "b c")
        self.assertIn("NOT PASSED, 1 failed, skipped", self.said)
        self.tree.commit()
        self.assertEqual(self.ran("full x"), "")
        self.assertRegex(self.said, "x: passed; 1 of 1 tests passed earlier, not run again\n.*--again")
        self.behave(a="exit 1")
        self.assertEqual(self.ran("full x --again", 1), "a")
        self.assertEqual(self.ran("full x", 1), "a")

    def test_a_result_holds_for_one_source_and_one_environment(self):
        self.register("release", {"a": "soak"})
        self.behave(a="touch tests/new")
        self.assertIn("the source changed during the run", self.dev("soak loops"))
        self.behave(a="")
        (self.tree.root / "tests/new").unlink()
        self.assertEqual(self.ran("soak loops"), "a")
        self.tree.write("STYLE.md", "")
        self.assertEqual(self.ran("soak loops"), "a")
        self.tree.environment["CRASH_KILLS"] = "1"
        self.assertEqual(self.ran("soak loops"), "a")

    def test_a_killed_run_keeps_only_the_tests_that_ended(self):
        self.register("release", {"a": "soak", "b": "soak"})
        self.behave(b="while kill -0 $PPID && [ -s build/b ]; do sleep 0.1; done")
        with subprocess.Popen(["./dev", "soak", "loops"], cwd=self.tree.root, env=self.tree.environment | {"TMPDIR": str(self.home)},
                              stdout=subprocess.DEVNULL, start_new_session=True) as dev:
            try:
                wait_for("a pass", lambda: any("Passed" in log.read_text() for log in self.tree.root.glob("build/passed/*/*")), pause=0.02)
            finally:
                os.killpg(dev.pid, signal.SIGKILL)
        self.behave(b="")
        self.assertEqual(self.ran("soak loops"), "b")

    def test_the_sanitizers_take_the_faults_and_the_trial(self):
        for preset, words in ("asan", "full sanitizers"), ("tsan", "soak tsan"):
            self.register(preset, {"limits.memory_cap": "full;faults", "other": "full", "a": "unit", "b": "faults",
                                   "c": "full;faults", "trial.sanitized": "full;trial"})
            self.assertEqual(self.ran(words), "a b c trial.sanitized")


if __name__ == "__main__":
    unittest.main()
