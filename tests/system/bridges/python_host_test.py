"""A host with a Python assignor that misbehaves, is edited, or is broken."""

import os
import shutil
import sys
import unittest
from unittest import mock

from support.wait import wait_for
from system.bridges import faults

FAULTY = """
import os, time
from muster_assignor import ConsumerAssignor, IntOption

class Faulty(ConsumerAssignor):
    leaves_unassigned = True
    shift = IntOption("faulty.shift", 0, min=0)

    def validate(self):
        if self.shift == 13:
            raise ValueError("faulty.shift is unlucky")

    def assign(self, group):
        print("assigning", group.id)
        kept = []
        while group.id == "leaks":
            kept.append(b"x" * 5_000_000)
            time.sleep(0.01)
        while group.id.startswith("hangs"):
            time.sleep(1)
        if group.id == "exits":
            os._exit(3)
        if group.id == "throws":
            raise RuntimeError("on purpose")
        from policy.choice import PARTITION
        return {group.partitions[PARTITION + self.shift]: group.members[0]}
"""
# Every module's N adds to the partition that is assigned.
IMPORTS_IN_EVERY_WAY = """
import importlib, pathlib, pkgutil, sys
sys.path.append(str(pathlib.Path(__file__).resolve().parent / "vendored"))
import eager, rules
from muster_assignor import ConsumerAssignor

class Faulty(ConsumerAssignor):
    leaves_unassigned = True

    def assign(self, group):
        import package, library
        from namespace import lazy
        try:
            from override import N
        except ImportError:
            N = 0
        (found,) = [importlib.import_module(info.name) for info in pkgutil.iter_modules(rules.__path__, "rules.")]
        return {group.partitions[N + eager.N + package.N + library.N + lazy.N + found.N]: group.members[0]}
"""


class PythonHost(faults.Faults):
    trace_text = 'faulty.py", line 24, in assign'
    hang_text = 'faulty.py", line 20 in assign'

    def write_faulty(self):
        (self.work / "policy").mkdir()
        self.module, self.script = self.work / "policy/choice.py", self.work / "faulty.py"
        self.module.write_text("PARTITION = 0\n")
        self.script.write_text(FAULTY)
        return self.script

    def reload(self, host):
        return self.muster("reload", "--data-dir", host.data_dir)

    def test_a_host_that_inherits_orphans_reaps_them_and_still_learns_how_its_children_ended(self):
        as_subreaper = "import ctypes, os, sys; assert ctypes.CDLL(None).prctl(36, 1, 0, 0, 0) == 0; os.execv(sys.argv[1], sys.argv[1:])"
        with self.serving(self.write_faulty(), prefix=[sys.executable, "-c", as_subreaper]) as host:
            replaced = set(faults.descendants(host.process.pid))
            self.assertGreaterEqual(len(replaced), 2)
            self.script.write_text(FAULTY + "\nos.system('setsid sleep 0.1 &')\n")
            self.assertEqual(self.reload(host).returncode, 0)
            self.join(host, "exits", list(range(faults.PARTITIONS)))
            self.assertIn("exited with status 3", host.log())
            wait_for(
                "no zombies",
                lambda: faults.descendants(host.process.pid),
                until=lambda left: replaced.isdisjoint(left) and all(map(faults.is_running, left)),
            )

    def test_an_edited_module_takes_effect_at_the_reload(self):
        with self.serving(self.write_faulty()) as host:
            self.join(host, "first", [0])
            self.module.write_text("PARTITION = 1\n")
            self.join(host, "second", [0])
            self.assertEqual(self.reload(host).returncode, 0)
            wait_for(
                "the reassignment",
                lambda: self.muster("group", "history", "first", "--server", host.bootstrap).stdout,
                until=lambda history: "assignor-change" in history,
            )
            self.join(host, "third", [1])

    def test_a_new_interpreter_runs_the_loaded_version_however_its_files_were_edited(self):
        def write_release(name, number, *added):
            modules = "eager", "package/inner", "vendored/library", "namespace/lazy", "rules/found", *added
            files = {"faulty": IMPORTS_IN_EVERY_WAY, "package/__init__": "from .inner import N", "rules/__init__": ""}
            for file, text in (files | dict.fromkeys(modules, f"N = {number}")).items():
                path = self.work / name / f"{file}.py"
                path.parent.mkdir(parents=True, exist_ok=True)
                path.write_text(text)

        def check(group):
            faults.kill_runtimes(host)
            self.join(host, group, [0])

        write_release("one", 0)
        current = self.work / "current"
        current.symlink_to("one")
        with self.serving(current / "faulty.py") as host:
            write_release("one", "(", "override", "rules/added")
            self.assertIn("SyntaxError", self.reload(host).stdout)
            check("overwritten")
            write_release("two", 1)
            current.unlink()
            current.symlink_to("two")
            check("flipped")
            shutil.rmtree(self.work / "one")
            current.unlink()
            check("deleted")
            self.assertNotIn("fallback", host.log())

    def test_an_edited_data_file_applies_at_the_reload_and_moves_no_group(self):
        script, data = self.write_faulty(), self.work / "partition.txt"
        self.module.write_text(f"PARTITION = int(open({str(data)!r}).read())")
        data.write_text("0")
        with self.serving(script) as host:
            first = self.join(host, "first", [0])
            epoch = first.epoch
            data.write_text("1")
            self.assertEqual(self.reload(host).returncode, 0)
            self.join(host, "second", [1])
            self.assertEqual((first.heartbeat(), first.epoch), ([0], epoch))

    def test_a_broken_script_is_named_at_check_and_reload_and_the_old_one_serves_on(self):
        with self.serving(self.write_faulty()) as host:
            for text, message in (
                ("x = 1\ndef f(:\n", "faulty.py:2: SyntaxError"),
                ("import no_such_module\n", "faulty.py:1: ModuleNotFoundError: No module named 'no_such_module'"),
            ):
                self.script.write_text(text)
                for refused in self.muster("check", "muster.toml"), self.reload(host):
                    self.assertNotEqual(refused.returncode, 0)
                    self.assertIn(message, refused.stdout)
            self.join(host, "after", [0])

    def test_an_old_python_is_refused_with_both_versions(self):
        (self.work / "muster.toml").write_text(f'[[plugin]]\npath = "{self.write_faulty()}"\n')
        (self.work / "sitecustomize.py").write_text("import sys; sys.version_info, sys.version = (3, 11, 2), '3.11.2'")
        with mock.patch.dict(os.environ, PYTHONPATH=str(self.work)):
            refused = self.muster("check", "muster.toml")
        self.assertNotEqual(refused.returncode, 0)
        self.assertIn("Muster requires Python 3.14 or later, but this is 3.11.2", refused.stdout)

    def test_a_group_config_overrides_the_host_option_and_is_validated(self):
        with self.serving(self.write_faulty()) as host:
            config = self.work / "muster.toml"
            config.write_text(config.read_text().replace("[options]\n", "[options]\ngroup.faulty.shift = 1\n"))
            self.assertEqual(self.reload(host).returncode, 0)
            configure = ("group", "config", "own", "--server", host.bootstrap, "--set")
            self.assertIn("faulty.shift is unlucky", self.muster(*configure, "faulty.shift=13").stdout)
            self.assertEqual(self.muster(*configure, "faulty.shift=2").returncode, 0)
            self.join(host, "own", [2])
            self.join(host, "other", [1])


if __name__ == "__main__":
    unittest.main()
