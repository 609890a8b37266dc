"""Files that a loader makes plugins of, in a host and in the commands. toy_loader.c describes the files."""

import os
import re
import shutil
import signal
import unittest
from pathlib import Path

from support.host import BUILD, MUSTER
from support.wait import wait_for
from workbench import FIXTURES, Workbench

MINE = "[[plugin]]\npath = 'mine.toy'\n"
DEFAULT = "[options]\ngroup.consumer.assignors = ['mine', 'uniform']\n"


def living_processes() -> dict[int, tuple[int, int]]:
    """The parent and the process group of each."""
    found = {}
    for stat in Path("/proc").glob("[0-9]*/stat"):
        try:
            state, parent, group = stat.read_text().rpartition(")")[2].split()[:3]
        except OSError:
            continue
        if state != "Z":
            found[int(stat.parent.name)] = (int(parent), int(group))
    return found


class Loaders(Workbench):
    def setUp(self) -> None:
        super().setUp()
        self.write(
            "plugins/toy/plugin.toml",
            "id = 'org.example.bad.toy'\n[[export]]\ninterface = 'muster.loader/1'\nname = 'toy'\n",
        )
        shutil.copy(FIXTURES / "libtoy_loader.so", self.work / "plugins/toy/toy.so")
        self.write("mine.toy", "name mine\nsays hello\n")
        self.configure(MINE + DEFAULT)

    def configure(self, text: str) -> None:
        self.write("muster.toml", f"[plugins]\nsearch_path = ['plugins', '{BUILD}/plugins']\n{text}")

    def install(self) -> None:
        """For the commands that look for plugins only beside their executable."""
        (self.work / "bin").mkdir()
        self.program = Path(shutil.copy(MUSTER, self.work / "bin"))

    def children(self) -> list[int]:
        return [pid for pid, (parent, _) in living_processes().items() if parent == self.host.process.pid]

    def kill_children(self) -> None:
        children = self.children()
        for child in children:
            os.kill(child, signal.SIGKILL)
        wait_for("the host to notice", lambda: self.host.log().count("between runs") >= len(children))

    def test_a_reload_swaps_changed_content_and_keeps_the_assignor_if_it_fails(self) -> None:
        self.serve("muster.toml")
        self.join("g")
        self.host.await_log("mine says hello to g")
        self.assertNotIn("replaced", self.ask("reload"))
        self.write("mine.toy", "fails here\n")
        self.assertIn("mine.toy: syntax error\n  here", self.ask("reload", code=3))
        self.kill_children()
        self.join("h")
        self.host.await_log("mine says hello to h")
        self.write("mine.toy", "name mine\nsays again\n")
        self.assertIn("2 groups will be reassigned", self.ask("reload"))
        self.host.await_log("mine says again to g")

    def test_a_loader_gets_three_purposes_and_an_outlook_is_dry(self) -> None:
        self.serve("muster.toml")
        self.join("g")
        self.await_assignor("g", "mine")
        self.assertIn("outlook   from nothing: moves", self.ask("group", "rebalance", "g", "--dry-run"))
        self.ask(
            "group", "config", "g", "--set", "consumer.assignor.name=uniform", "--set", "consumer.assignor.shadow=mine"
        )
        self.host.await_log("the purpose is 2")
        self.assertEqual(
            set(re.findall(r"the purpose is (\d+).*run=(\w+)", self.host.log())),
            {("0", "real"), ("1", "dry"), ("2", "shadow")},
        )

    def test_a_changed_dependency_that_the_loader_has_no_copy_of_fails_new_children_until_a_reload(self) -> None:
        module = self.write("module", "1")
        self.write("mine.toy", f"name mine\nsays hello\nneeds {module}\n")
        self.serve("muster.toml")
        self.write("module", "2")
        self.kill_children()
        self.join("g")
        fault = self.await_assignor("g", "uniform")["assignor_fault"]
        self.assertIn(f"{module} has changed since the plugin was loaded; run `muster reload`", fault)
        self.assertIn("(code changed)", self.ask("reload"))
        self.await_assignor("g", "mine")

    def test_paths_and_the_interpreter_restart_the_children_but_reassign_nothing(self) -> None:
        self.serve("muster.toml")
        self.join("g")
        self.await_assignor("g", "mine")
        shutil.move(self.work / "mine.toy", self.write("moved/mine.toy", ""))
        table = "[[plugin]]\npath = 'moved/mine.toy'\n"
        for keys, change in (("", "paths"), ("interpreter = 'venv/python'\n", "interpreter")):
            self.configure(table + keys + DEFAULT)
            self.assertRegex(self.ask("reload"), rf"(?s)\({change} changed\).*0 groups will be reassigned")
        self.join("h")
        self.host.await_log(f"to h with [] [{self.work}/venv/python]")

    def test_two_tables_name_one_file_with_different_classes(self) -> None:
        for name in ("lib/b.jar", "lib/a.jar", "lib/notes.txt", "x.jar"):
            self.write(name, "")
        self.configure(f"{MINE}class = 'one'\nclasspath = 'x.jar:lib/*'\n{MINE}class = 'two'\nclasspath = ['x.jar']\n")
        self.assertIn("assignor/1 two", self.muster("plugin", "describe", "mine-2", "--config", "muster.toml"))
        self.assertRegex(self.muster("plugin", "list", "--config", "muster.toml"), "mine-2 +loaded +org.muster.toy")
        self.assertIn('"class": "two"', self.muster("config", "show", "muster.toml", "--json"))
        self.serve("muster.toml", "--plugin", "mine-2")
        self.join("g")
        self.host.await_log(f"two says hello to g with [{self.work}/x.jar] []")
        self.ask("group", "rebalance", "g", "--assignor", "one")
        self.host.await_log(
            f"one says hello to g with [{self.work}/x.jar:{self.work}/lib/a.jar:{self.work}/lib/b.jar] []"
        )

    def test_a_loaded_class_has_the_bare_name_and_falls_back_to_the_built_in(self) -> None:
        self.configure("")
        self.serve("muster.toml", "--plugin", "mine.toy", "--class", "uniform")
        self.join("g")
        self.assertEqual(self.await_assignor("g", "uniform")["assignor_wanted"], "uniform")
        self.host.await_log("uniform says hello to g")
        for asked, shown in (("uniform/uniform",) * 2, ("mine/uniform", "uniform")):
            self.assertRegex(self.ask("group", "rebalance", "g", "--assignor", asked), rf"[ ']{shown}\b")
            self.await_assignor("g", shown)
        self.write("mine.toy", "says no\n")
        self.assertRegex(self.ask("reload", "--force"), "(?s)on 1 of 1 live groups.*1 group will be reassigned")
        self.assertEqual(self.await_assignor("g", "uniform/uniform")["assignor_wanted"], "uniform")

    def test_a_member_that_asks_for_a_shared_name_gets_the_loaded_class(self) -> None:
        self.configure("")
        self.serve("muster.toml", "--plugin", "mine.toy", "--class", "uniform")
        self.join("asks", ServerAssignor="uniform")
        self.await_assignor("asks", "uniform")
        self.host.await_log("uniform says hello to asks")

    def test_a_streams_group_can_name_only_the_namesake_that_is_listed(self) -> None:
        self.configure(MINE + "class = 'sticky'\n[options]\ngroup.streams.assignors = ['sticky']\n")
        self.serve("muster.toml")
        self.join("g")
        self.ask("group", "config", "g", "--set", "streams.assignor.name=mine/sticky")
        self.assertIn(
            "is not one of", self.ask("group", "config", "g", "--set", "streams.assignor.name=sticky/sticky", code=1)
        )

    def test_without_a_list_a_streams_group_can_name_a_namesake(self) -> None:
        self.configure(MINE + "class = 'sticky'\n")
        self.serve("muster.toml")
        self.join("g")
        self.ask("group", "config", "g", "--set", "streams.assignor.name=mine/sticky")
        self.assertRegex(self.ask("group", "config", "g"), r"streams\.assignor\.name +group +mine/sticky")

    def test_memory_of_a_further_process_counts(self) -> None:
        self.write("mine.toy", "name mine\nholds 100\n")
        self.serve("muster.toml")
        self.configure(MINE + "memory_mb = 64\n" + DEFAULT)
        # The limit may be reached during the reload or after it.
        self.host.process.send_signal(signal.SIGHUP)
        self.host.await_log("exceeded its memory limit of 64 MB")

    def test_further_processes_end_with_their_child_and_with_a_killed_host(self) -> None:
        self.write("mine.toy", "name mine\nholds 1\n")
        self.serve("muster.toml")
        first, second = self.children()
        for leader, victim in ((first, first), (second, self.host.process.pid)):

            def size(leader: int = leader) -> int:
                return sum(group == leader for _, group in living_processes().values())

            self.assertEqual(size(), 2)
            os.kill(victim, signal.SIGKILL)
            wait_for("the process group to end", size, until=lambda count: count == 0)
        self.host.wait()

    def test_check_names_each_mistake(self) -> None:
        self.write("mine.rb", "puts 1")
        for table, code, message in (
            ("path = 'mine.rb'", 4, "no loader for .rb files is on the plugin search path"),
            ("path = 'gone.toy'", 4, "gone.toy does not exist"),
            ("path = 'mine.toy'\nisolation = 'none'", 4, "always runs in a child process"),
            ("path = 'mine.toy'\nid = 'org.example.other'", 4, "declares id 'org.muster.toy'"),
            ("path = 'mine.toy'\nclasspath = 'gone.jar'", 4, "gone.jar does not exist"),
            ("path = 'mine.toy'\nclasspath = 'plugins/*'", 4, "plugins/* matches no jar"),
            ("path = 'mine.toy'\nclasspath = [1]", 3, "must be a string or a list of strings"),
            ("path = 'mine.toy'\nclas = 'x'", 3, "did you mean 'class'"),
            ("name = 'range'\ninterpreter = 'python3'", 4, "'interpreter' applies only to a script or jar"),
        ):
            with self.subTest(table):
                self.configure(f"[[plugin]]\n{table}\n")
                self.assertIn(message, self.muster("check", "muster.toml", code=code))
        self.assertIn("require --plugin", self.muster("check", "--class", "x", code=3))

    def test_the_authors_commands_take_the_keys_as_flags(self) -> None:
        self.install()
        assign = ("assign", "--input", "group.json", "--plugin", "mine.toy", "--class", "one")
        said = self.muster(*assign, "--against", "mine.toy", "--class", "two", "--interpreter", "lua")
        self.assertRegex(said, r"(?s)one says hello to \S+ with \[\] \[\].*two says hello to \S+ with \[\] \[lua\]")
        self.assertIn("one says hello", self.muster(*assign, "--in-process"))
        self.assertIn("assignor/1 one", self.muster("plugin", "describe", "mine.toy", "--class", "one"))
        self.write("mine.toy", "says no\n")
        said = self.muster("plugin", "check", "mine.toy", "--class", "one", "--classpath", "group.json", code=1)
        self.assertIn("muster assign --plugin mine.toy --class one --classpath group.json", said)


if __name__ == "__main__":
    unittest.main()
