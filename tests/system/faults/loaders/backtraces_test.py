"""What the commands and the host say about an assignor that crashes."""

import json
import os
import signal
import subprocess
import unittest

from workbench import FIXTURES, Workbench

CRASHER = FIXTURES / "libcrasher.so"
ASSIGN = ("assign", "--plugin", CRASHER, "--input", "group.json")
IN_ASSIGN = r"(?s)#0 stumble at \S*crasher\.c:\d+ .*#1 assign at \S*crasher\.c:\d+ "


class Backtraces(Workbench):
    def test_assign_shows_functions_and_lines_and_names_the_flag(self) -> None:
        self.environment["CRASH_IN"] = "assign"
        said = self.muster(*ASSIGN, code=1)
        self.assertRegex(said, IN_ASSIGN + ".*--in-process")
        self.assertNotIn("#2", said)

    def test_plugin_check_shows_them_too(self) -> None:
        self.environment["CRASH_IN"] = "assign"
        self.assertRegex(self.muster("plugin", "check", CRASHER, code=1), IN_ASSIGN + ".*--in-process")
        report = json.loads(self.muster("plugin", "check", CRASHER, "--json", code=1))
        self.assertRegex(" ".join(report["exports"][0]["backtrace"]), IN_ASSIGN)

    def test_a_crash_in_create_and_a_stack_overflow_have_backtraces(self) -> None:
        self.environment["CRASH_IN"] = "create"
        self.assertRegex(self.muster(*ASSIGN, code=4), r"(?s)#1 create at \S*crasher\.c:\d+.*--in-process")
        self.environment["CRASH_IN"] = "recursion"
        self.assertRegex(self.muster(*ASSIGN, code=1), r"#20 recurse at \S*crasher\.c:\d+")

    def test_without_addr2line_the_offsets_remain(self) -> None:
        self.environment |= {"CRASH_IN": "assign", "PATH": str(self.work)}
        self.assertRegex(self.muster(*ASSIGN, code=1), r"#0 \?\? \(libcrasher\.so\+0x[0-9a-f]+\)")

    def test_in_process_runs_the_assignor_in_the_command_itself(self) -> None:
        for words in (ASSIGN, ("plugin", "check", CRASHER)):
            with subprocess.Popen(
                [self.program, *map(str, words), "--in-process"],
                cwd=self.work,
                text=True,
                env=os.environ | self.environment,
                stdout=subprocess.DEVNULL,
                stderr=subprocess.PIPE,
            ) as command:
                self.assertEqual(set(command.communicate()[1].splitlines()), {f"ran in process {command.pid}"})
            self.assertEqual(command.returncode, 0)
        self.environment["CRASH_IN"] = "assign"
        self.assertIn("libcrasher.so", self.muster(*ASSIGN, "--in-process", code=-signal.SIGSEGV))

    def test_the_host_logs_the_backtrace_once(self) -> None:
        self.environment["CRASH_IN"] = "assign"
        self.serve("--plugin", CRASHER)
        for group in ("g", "h"):
            self.join(group)
            self.await_assignor(group, "uniform")
        self.host.await_log("#1 assign")
        self.assertRegex(self.host.log(), IN_ASSIGN)
        self.assertEqual(self.host.log().count("#0 stumble"), 1)


if __name__ == "__main__":
    unittest.main()
