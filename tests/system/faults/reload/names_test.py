"""The host, its admin API, its reloads and the offline commands agree on which assignor a name means."""

import json
import os
import subprocess
import unittest

from support.host import MUSTER
from support.wait import TIMEOUT_S, wait_for
from system.faults.reload.deployments import ALL_TO_FIRST, FAULTS, command, configuration, script
from system.faults.reload.live_groups_test import OneHost


class Names(OneHost):
    def write(self, name, text):
        (path := self.work / name).parent.mkdir(exist_ok=True)
        path.write_text(text)
        return path

    def get(self, route):
        return json.loads(self.host.http("GET", f"/api/v1/{route}").text)

    def build_of(self, group):
        return json.loads(command(self.host, "group", "describe", group, "--json"))["assignor_build"]

    def assign(self, base, *flags):
        """Runs a script `balanced.py` that starts from `base`, without a host."""
        own = self.write("balanced.py", script(kind="Streams", base=base))
        return subprocess.run(
            [MUSTER, "assign", "--plugin", own, "--input", "-", *flags],
            input='{"subtopologies": {"0": 2}, "members": 2}',
            capture_output=True,
            text=True,
            timeout=TIMEOUT_S,
            check=False,
        )

    def test_the_admin_api_credits_the_script_that_runs_and_knows_what_a_group_may_choose(self):
        own = self.write("balanced.py", script(kind="Streams", base="sticky"))
        self.serve(script(), [own], streams=["balanced", "sticky"])
        self.join("app", expected="balanced", kind="Streams")
        listed = {one["name"]: one for one in self.get("assignors?type=streams")}
        self.assertEqual(listed["balanced"]["plugin"], "balanced")
        self.assertTrue(listed["task-balance/balanced"]["built_in"])
        self.assertEqual({name for name, one in listed.items() if one["selectable"]}, {"balanced", "sticky"})
        users = wait_for("the census", lambda: [one["name"] for one in self.get("plugins") if one.get("assignors")])
        self.assertEqual(users, ["balanced"])

    def test_a_script_has_the_bare_name_of_any_built_in_assignor(self):
        own = self.write("weighted.py", script(base="weighted"))
        self.serve(script(), [own], consumer=["weighted", "uniform"])
        self.join("g", expected="weighted")
        self.assertRegex(self.build_of("g"), "^weighted-2/weighted@")

    def test_a_default_means_the_built_in_assignor(self):
        own = self.write("sticky.py", script(FAULTS["misspelt"], kind="Streams"))
        self.serve(script(), [own])
        self.join("app", expected="sticky/sticky", kind="Streams")
        self.assertNotIn("fallback", self.host.log())

    def test_the_last_fallback_is_the_built_in_assignor(self):
        own = self.write("uniform.py", script(FAULTS["misspelt"]))
        self.serve(script(), [own], consumer=["uniform"])
        self.join("g", expected="uniform/uniform")

    def test_a_swap_to_a_plugin_selects_its_assignor_and_not_a_namesake(self):
        other = self.write("next/mine.py", script(ALL_TO_FIRST))
        self.serve(script(), [other])
        self.join("g")
        swap = [MUSTER, "group", "rebalance", "g", "--assignor", other, "--config", self.config]
        located = os.environ | {"MUSTER_HOST_DATA_DIR": str(self.host.data_dir)}
        subprocess.run(swap, env=located, timeout=TIMEOUT_S, check=True)
        self.assertRegex(self.build_of("g"), "^mine-2/mine@")

    def test_a_reload_keeps_the_namesake_that_members_ask_for(self):
        other = self.write("next/mine.py", script(ALL_TO_FIRST))
        self.serve(script(), [other], consumer=["uniform", "mine/mine", "mine-2/mine"])
        self.join("g", assignor="mine-2/mine")
        self.config.write_text(configuration([self.mine, other], consumer=["uniform", "mine/mine"]))
        self.assertIn("ask for the assignor mine-2/mine", self.unchanged_by())

    def test_a_reload_tries_the_entry_that_a_request_counts_for(self):
        own = self.write("range.py", script())
        self.serve(script(), [own], consumer=["uniform", "range-2/range", "range/range"])
        self.join("g", expected="range", assignor="range")
        own.write_text(script(FAULTS["misspelt"]))
        self.assertIn("group 'g', assignor range-2/range", self.unchanged_by())

    def test_a_base_has_the_same_name_without_a_host(self):
        done = self.assign("task-balance/balanced", "--assignor", "balanced/balanced")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertEqual(self.assign("balanced").returncode, 0)
        self.assertIn("'balanced/balanced' cannot start from itself", self.assign("balanced/balanced").stderr)
        self.assertIn("unknown assignor 'sticky/lag-aware'", self.assign("sticky/lag-aware").stderr)
        done = self.assign("sticky", "--assignor", "task-balance/balanced")
        self.assertIn("exports no streams assignor", done.stderr)


if __name__ == "__main__":
    unittest.main()
