"""What `./dev full` and `./dev soak` run, in a scratch repository whose tests are small scripts."""

import os
import re
import signal
import subprocess
import unittest

from support.host import CHECKOUT
from support.wait import wait_for
from tidy import dev_test


class Runner(dev_test.Dev):
    def setUp(self):
        super().setUp()
        self.tree.copy(
            "tests/runner/sanitized.txt",
            *(
                f"tests/runner/{file.name}"
                for file in (CHECKOUT / "tests/runner").glob("*.py")
                if not file.stem.endswith("_test")
            ),
        )
        self.tree.write("tests/CMakeLists.txt", "")
        with (self.tree.root / "cmake/packages.sh").open("a") as file:
            file.write(
                f"cmake() {{ mkdir -p build/$2/bin ~/$2; cp -r ~/$2 build; cp {os.environ['MUSTER_BUILD']}/bin/measure build/$2/bin; }}\n"
            )

    def register(self, labels, preset="release", folder="one", arguments=""):
        """Each test notes that it ran, and then does what `behave` has set."""
        build, root = self.home / preset, self.tree.root / "build/full"
        (build / "tests" / folder).mkdir(parents=True)
        with (build / "CTestTestfile.cmake").open("a") as file:
            file.write(f"subdirs(tests/{folder})\n")
        self.tree.write(f"tests/{folder}/CMakeLists.txt", str(labels))
        for name in labels:
            self.tree.write(f"tests/{folder}/{name}_test.sh", f"echo {name} >>~/ran; . ~/{name}\n")
            with (build / "tests" / folder / "CTestTestfile.cmake").open("a") as file:
                file.write(
                    f"add_test({name} /bin/sh {root}/tests/{folder}/{name}_test.sh {arguments})\n"
                    f'set_tests_properties({name} PROPERTIES LABELS "{labels[name]}" SKIP_RETURN_CODE 77)\n'
                )
        self.behave(**dict.fromkeys(labels, ""))

    def behave(self, **scripts):
        for name, script in scripts.items():
            (self.home / name).write_text(script)

    def ran(self, words, status=0):
        (self.home / "ran").write_text("")
        self.said = self.dev(words, status)
        return " ".join(sorted((self.home / "ran").read_text().split()))

    def after_editing(self, file, text="true\n"):
        path = self.tree.root / file
        self.tree.write(file, (path.read_text() if path.exists() else "") + text)
        return self.ran("full x")


class Full(Runner):
    def test_only_what_has_not_passed_runs_again(self):
        self.register({"quick": "x", "a": "full;x", "b": "full;y", "c": "full;y", "d": "soak;y"})
        self.behave(b="exit 1", c="exit 77")
        self.assertEqual(self.ran("full x y", 1), "a b c quick")
        self.behave(b="")
        self.assertEqual(self.ran("full x y", 1), "b c")
        self.assertRegex(self.said, "NOT PASSED: c\n.*FAILED on commit .* with uncommitted changes")
        commit = self.tree.commit()
        self.assertEqual(self.ran("full x"), "")
        self.assertRegex(self.said, f"2 more passed earlier.*--again.*\n.*passed on commit {commit[:8]},")
        self.behave(a="kill -SEGV $$")
        self.assertEqual(self.ran("full a --again", 1), "a")
        self.assertEqual(self.ran("full x", 1), "a")

    def test_the_output_of_a_failed_test_is_no_verdict(self):
        self.register({"a": "x"})
        self.behave(a="echo '1/1 Test #1: inner ......   Passed    0.01 sec'; exit 1")
        self.assertEqual(self.ran("full x", 1), "a")
        self.assertEqual(self.ran("full x", 1), "a")

    def test_a_mistyped_word_runs_nothing(self):
        self.register({"a": "x"})
        for words, error in {
            "full x gatway": "the name 'gatway'",
            "full x a.b": "the name 'a.b'",
            "full --agian": "no option '--agian'",
            "soak 30m": "not a number of minutes",
            "test clasic": "no folder 'clasic'",
        }.items():
            self.assertEqual(self.ran(words, 2), "")
            self.assertIn(error, self.said)

    def test_a_result_belongs_to_its_inputs(self):
        self.register({"a": "x", "b": "x", "scan": "x;tree"})
        self.register({"c": "x"}, folder="two")
        self.tree.write("docs/page.md", "")
        self.assertEqual(self.ran("full x"), "a b c scan")
        self.assertEqual(self.after_editing("docs/page.md"), "scan")
        self.assertEqual(self.after_editing("tests/one/a_test.sh", ": docs/page.md\n"), "a scan")
        self.assertEqual(self.after_editing("docs/page.md"), "a scan")
        self.assertEqual(self.after_editing("tests/one/helper.sh"), "a b scan")
        self.assertEqual(self.after_editing("tests/two/c_test.sh", ': "$here/../one/helper.sh"\n'), "c scan")
        self.assertEqual(self.after_editing("tests/one/helper.sh"), "a b c scan")
        self.assertEqual(self.after_editing("host/main.cpp"), "a b c scan")
        self.tree.environment["CRASH_KILLS"] = "1"
        self.assertEqual(self.ran("full x"), "a b c scan")

    def test_a_run_ignores_edits_and_a_killed_one_resumes(self):
        self.register({"a": "x", "b": "x"})
        self.behave(b="while [ -s ~/b ]; do sleep 0.1; done")
        results = self.tree.root / "build/full/build/runner/results.txt"
        with subprocess.Popen(
            ["./dev", "full", "x"],
            cwd=self.tree.root,
            env=self.tree.environment | {"TMPDIR": str(self.home)},
            stdout=subprocess.DEVNULL,
            start_new_session=True,
        ) as dev:
            try:
                wait_for("a pass", lambda: results.exists() and "passed" in results.read_text(), pause=0.02)
                self.tree.write("host/main.cpp", "")
                self.assertIn("another ./dev full", self.dev("full x", 1))
                self.assertFalse((self.tree.root / "build/full/host/main.cpp").exists())
            finally:
                os.killpg(dev.pid, signal.SIGKILL)
        (self.tree.root / "host/main.cpp").unlink()
        self.behave(b="")
        self.assertEqual(self.ran("full x"), "b")

    def test_an_interrupt_reaches_the_processes_of_a_test(self):
        self.register({"a": "x"})
        self.behave(a="sh -c 'trap \"touch ~/ended; exit\" INT; touch ~/began; while sleep 0.1; do :; done'; true")
        with subprocess.Popen(
            ["env", "--default-signal=INT", "./dev", "full", "x"],
            cwd=self.tree.root,
            stdout=subprocess.DEVNULL,
            env=self.tree.environment | {"TMPDIR": str(self.home)},
            start_new_session=True,
        ) as dev:
            wait_for("the test to begin", (self.home / "began").exists)
            os.killpg(dev.pid, signal.SIGINT)
        wait_for("the test to end", (self.home / "ended").exists)

    def test_the_sanitizers_take_the_faults_and_the_trial(self):
        self.register({"plain": "unit"})
        for preset, full, soak in (
            ("asan", "a b sockets.Drain.One", "faults.libraries sockets.Other.One trial.sanitized"),
            ("tsan", "a sockets.Drain.One trial.sanitized", "b faults.libraries sockets.Other.One"),
        ):
            self.register(
                {
                    "limits.memory_cap": "full;faults",
                    "other": "full",
                    "a": "unit",
                    "b": "faults",
                    "faults.libraries": "full;faults",
                    "trial.sanitized": "full;trial",
                    "sockets.Drain.One": "sockets",
                    "sockets.Other.One": "sockets",
                },
                preset,
            )
            self.assertEqual(self.ran(f"full {preset}"), full)
            self.assertEqual(self.ran(f"soak 5 {preset}"), soak)
        self.assertEqual(self.ran("full --again").split().count("a"), 2)

    def test_a_long_sanitized_test_gets_three_times_its_cost(self):
        self.register({"plain": "unit"})
        self.register({"long": "unit", "short": "unit"}, "asan")
        self.tree.write("tests/runner/costs.tsv", "asan.long\t541\t253\nasan.short\t9\t9\n")
        self.dev("full asan")
        plan = (self.tree.root / "build/full/build/runner/CTestTestfile.cmake").read_text()
        self.assertEqual(dict(re.findall(r"asan\.(\w+).*TIMEOUT \D+(\d+)", plan)), {"long": "1623", "short": "900"})

    def test_unit_tests_fill_in_beside_the_longest(self):
        self.register({"first": "full;x", "second": "full;x", "small": "unit;x", "large": "unit;x"})
        self.tree.write("tests/runner/costs.tsv", "first\t900\t30\nsecond\t800\t20\nlarge\t9\t9\nsmall\t5\t5\n")
        self.assertEqual(re.findall(r"Start +\d+: (\w+)", self.dev("full x")), ["large", "first", "second", "small"])

    def test_it_records_the_costs(self):
        self.register({"quick": "x", "slow": "full;x"})
        self.tree.write("tests/runner/costs.tsv", "gone\t9\t9\nasan.unbuilt\t7\t8\n")
        self.dev("full x --record")
        self.assertRegex(
            (self.tree.root / "tests/runner/costs.tsv").read_text(), r"^#.*\nasan.unbuilt\t7\t8\nslow\t\d+\t\d+\n$"
        )


class Soak(Runner):
    def test_a_failure_names_its_seed(self):
        self.register({"search": "soak;x"}, arguments="{seed}")
        self.tree.write("tests/runner/costs.tsv", "search\t2\t999\n")
        self.behave(search="echo $1 >~/seed; sleep 2; exit 1")
        self.dev("soak 0.06 x", 1)
        first = (self.home / "seed").read_text().strip()
        self.ran("soak 0.06 x", 1)
        second = (self.home / "seed").read_text().strip()
        self.assertNotEqual(first, second)
        self.assertTrue(re.search(f"NOT PASSED: search@{second}: .*search_test.sh {second}\n", self.said), self.said)

    def test_the_variants_take_turns(self):
        self.register({"a": "soak;x", "b": "soak;x", "long": "soak;y"})
        self.tree.write("tests/runner/costs.tsv", "a\t2\t999\nb\t2\t999\nlong\t60\t1\n")
        self.behave(a="sleep 2", b="sleep 2")
        self.assertEqual({self.ran("soak 0.06 x y"), self.ran("soak 0.06 x y")}, {"a", "b"})
        self.assertIn("no test fits", self.dev("soak 0.5 y", 1))

    def test_a_test_that_runs_alone_takes_the_whole_time(self):
        self.register({"a": "soak;x", "b": "soak;x"})
        with (self.home / "release/tests/one/CTestTestfile.cmake").open("a") as file:
            file.write("set_tests_properties(a b PROPERTIES RUN_SERIAL ON)\n")
        self.tree.write("tests/runner/costs.tsv", "a\t2\t0\nb\t2\t0\n")
        self.behave(a="sleep 2", b="sleep 2")
        self.assertIn(self.ran("soak 0.06 x"), ("a", "b"))


if __name__ == "__main__":
    unittest.main()
