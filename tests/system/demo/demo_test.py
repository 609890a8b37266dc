"""Runs the demo as a user would, and its workloads as a test would."""

import json
import os
import re
import signal
import subprocess
import tempfile
import unittest
import urllib.error
import urllib.request
from pathlib import Path

from support.host import MUSTER
from support.wait import wait_for
from system.admin.admin_host import Host
from system.demo.workloads import GROUPS, HERE, HOST_CONFIG, Workloads, exit_without_java


class Demo:
    """demo.sh in a process group of its own, as in a terminal."""

    def __init__(self, test, *workloads):
        self.temporary = Path(test.enterContext(tempfile.TemporaryDirectory()))
        self.process = test.enterContext(
            subprocess.Popen(
                [HERE / "demo.sh", *workloads],
                stdout=subprocess.PIPE,
                stderr=subprocess.STDOUT,
                text=True,
                env=os.environ | {"TMPDIR": str(self.temporary)},
                process_group=0,
                preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL),
            )
        )
        test.addCleanup(self.process.terminate)
        self.output = ""
        for line in self.process.stdout:
            self.output += line
            if line.startswith("Ctrl-C"):
                break

    def printed(self, label):
        found = re.search(rf"^  {label} +(.+)$", self.output, re.MULTILINE)
        assert found, f"the demo has not printed '{label}':\n{self.output}"
        return found[1]

    def muster(self, *words):
        return json.loads(subprocess.check_output([MUSTER, *words, "--json", "--server", self.printed("Bootstrap")]))

    def children(self):
        return subprocess.check_output(["pgrep", "-P", str(self.process.pid)], text=True).split()


def status_of(url, token=None):
    request = urllib.request.Request(url, headers={"Authorization": f"Bearer {token}"} if token else {})
    try:
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request) as response:
            return response.status
    except urllib.error.HTTPError as error:
        return error.code


class DemoTest(unittest.TestCase):
    def test_every_group_appears_and_ctrl_c_leaves_nothing(self):
        demo = Demo(self)
        groups = {group["id"]: group for group in demo.muster("group", "list")}
        self.assertEqual(
            {name: groups[group]["type"] for name, group in GROUPS.items()},
            {
                "consumer": "consumer",
                "classic": "classic",
                "stuck": "consumer",
                "empty": "consumer",
                "share": "share",
                "streams": "streams",
            },
        )
        self.assertEqual(groups[GROUPS["stuck"]]["state"], "Reconciling")
        self.assertEqual(groups[GROUPS["empty"]]["state"], "Empty")
        offsets = demo.muster("group", "describe", GROUPS["consumer"])["offsets"]
        lags = sorted(row["lag"] or 0 for row in offsets)
        self.assertGreater(lags[-1], 10 * lags[len(lags) // 2])
        self.assertGreater(demo.muster("topic", "describe", "dlq.emails")["partitions"][0]["end"], 0)

        console = demo.printed("Console")
        plugins = console.replace("/console/", "/api/v1/plugins")
        self.assertEqual(status_of(plugins), 401)
        self.assertEqual(status_of(plugins, demo.printed("Admin token")), 200)
        self.assertEqual(status_of(console), 200)
        wait_for("a visitor", lambda: len(demo.muster("group", "describe", GROUPS["consumer"])["members"]) == 5)

        second = Demo(self, "empty")
        self.assertNotEqual(second.printed("Console"), console)
        self.assertEqual([group["id"] for group in second.muster("group", "list")], [GROUPS["empty"]])

        for each in demo, second:
            children = each.children()
            self.assertGreaterEqual(len(children), 2)
            os.killpg(each.process.pid, signal.SIGINT)
            self.assertEqual(each.process.wait(60), 0)
            self.assertEqual([pid for pid in children if Path("/proc", pid).exists()], [])
            self.assertEqual(list(each.temporary.iterdir()), [])

    def test_an_unknown_workload_is_named(self):
        demo = Demo(self, "stream")
        self.assertEqual(demo.process.wait(60), 1)
        self.assertIn("unknown workload 'stream'", demo.output)
        self.assertEqual(list(demo.temporary.iterdir()), [])

    def test_the_streams_visitor_warms_up_and_takes_over(self):
        with Host(arguments=[str(HOST_CONFIG)]) as host, Workloads(host.bootstrap, "streams") as workloads:

            def visitor():
                members = json.loads(host.command("group", "describe", GROUPS["streams"], "--json").stdout)["members"]
                return next((each["tasks"] for each in members if each["client_id"].startswith("analytics-3")), {})

            workloads.join("streams")
            wait_for("a warm-up task", lambda: visitor().get("warmup"))
            wait_for("the end of the warm-up", lambda: (tasks := visitor())["active"] and not tasks["warmup"], 180)
            self.assertNotIn("has caught up, because", host.log())
            workloads.leave("streams")


if __name__ == "__main__":
    exit_without_java()
    unittest.main()
