"""Secret options, and two builds of an assignor that declare their options differently."""

import json
import subprocess
import tempfile
import unittest
from pathlib import Path

import faults
from support.host import MUSTER, Host
from support.kafka_codes import BROKER_CONFIG, GROUP_CONFIG
from support.wait import TIMEOUT_S, wait_for

# Every secret of these tests contains it. No name or value looks like a secret by itself.
MARK = "zq7x"
TALKER = """
    word = StringOption("mine.word", "{default}"{secret})
    configs = ListOption("mine.configs", [])
    pin = IntOption("mine.pin", 0{secret})
    count = IntOption("mine.count", 1)

    def validate(self):
        if "refused" in self.word:
            raise ValueError(f"cannot use {{self.word!r}}")

    def assign(self, group):
        print("assigning with", self.word, [pair.split('"')[-2:] for pair in self.configs])
        if "fails" in self.word + str(self.configs):
            raise RuntimeError(f"no login with {{self.word}} {{self.configs}}")
        return {{p: group.members[0] for p in group.partitions if p.number < self.count + ("more" in self.word)}}
"""
SECRET_TALKER = TALKER.format(default=f"default{MARK}", secret=", secret=True")
PLAIN_TALKER = TALKER.format(default="", secret="")
COUNTER = """
    def assign(self, group):
        return {p: group.members[0] for p in group.partitions if p.number < self.count}
"""


class OptionsTest(unittest.TestCase):
    def setUp(self):
        self.work = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def configure(self, options="", **builds):
        text = f"[options]\n{options}\n"
        for name, body in builds.items():
            (self.work / name).mkdir(exist_ok=True)
            (self.work / name / "mine.py").write_text(
                f"from muster_assignor import *\nclass Mine(ConsumerAssignor):\n    leaves_unassigned = True\n{body}"
            )
            text += f'[[plugin]]\nname = "{name}"\npath = "{name}/mine.py"\n'
        (self.work / "muster.toml").write_text(text)

    def serve(self, settings=None):
        self.host = Host(self.work, settings, ["muster.toml"])
        self.enterContext(self.host.start()).await_ready()
        self.client = self.host.connect()
        self.client.call("CreateTopics", {"Topics": [{"Name": "orders", "NumPartitions": 4, "ReplicationFactor": 1}]})

    def muster(self, *words, fails=False):
        done = subprocess.run(
            [MUSTER, *words],
            cwd=self.work,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            timeout=TIMEOUT_S,
            check=False,
        )
        self.assertEqual(done.returncode != 0, fails, done.stdout)
        self.assertNotIn(MARK, done.stdout)
        return done.stdout

    def ask(self, *words, fails=False):
        return self.muster(*words, "--data-dir", self.host.data_dir, fails=fails)

    def set(self, *settings, fails=False):
        return self.ask("group", "config", "g", *(word for one in settings for word in ("--set", one)), fails=fails)

    def preview(self, *words):
        return json.loads(self.ask("group", "rebalance", "g", "--dry-run", "--json", *words))["members"][0]["after"]

    def join(self, count):
        self.member = faults.Consumer(self.client, "g")
        self.await_count(count)

    def await_count(self, count):
        wait_for(f"{count} partitions", self.member.heartbeat, until=lambda got: len(got) == count)

    def epoch(self):
        return self.client.call("ConsumerGroupDescribe", {"GroupIds": ["g"]})["Groups"][0]["GroupEpoch"]

    def configs(self, kind=GROUP_CONFIG, name="g"):
        resource = {"ResourceType": kind, "ResourceName": name, "ConfigurationKeys": None}
        response = self.client.call("DescribeConfigs", {"Resources": [resource], "IncludeSynonyms": True})
        self.assertNotIn(MARK, str(response))
        return {config["Name"]: config for config in response["Results"][0]["Configs"]}

    def assert_nothing_shows_a_secret(self):
        texts = [
            self.ask("group", verb, "g", *form)
            for verb in ("describe", "config", "history")
            for form in ([], ["--json"])
        ]
        texts += [self.ask("group", "export", "g"), self.host.http("GET", "/metrics").text, self.host.log()]
        for route in (
            "status",
            "hosts",
            "plugins",
            "assignors",
            "groups",
            "groups/g",
            "groups/g/history",
            "groups/g/configs",
        ):
            response = self.host.http("GET", f"/api/v1/{route}")
            self.assertEqual(response.status, 200, route)
            texts.append(response.text)
        for text in texts:
            self.assertNotRegex(text, f"{MARK}|#digest")


class Secrets(OptionsTest):
    def test_no_output_has_a_secret_and_a_change_still_reassigns(self):
        self.configure(f"""group.mine.configs = ['login=Module user="me" word="file{MARK}";']""", mine=SECRET_TALKER)
        self.serve(
            {"group.mine.word": f"flag{MARK}", "internal.topics.mirror": "true", "offsets.topic.num.partitions": 1}
        )
        self.set("consumer.assignor.name=mine")
        self.join(1)
        self.set(f"mine.word=more{MARK}")
        self.await_count(2)
        self.assertIn("mine.configs=[hidden]; mine.word=[hidden]\n", self.ask("group", "describe", "g"))
        self.assertIn("lacks the secret option mine.word", self.ask("group", "export", "g"))
        self.assertIn("assigning with [hidden]", self.host.log())
        node = str(self.client.call("Metadata", {"Topics": []})["Brokers"][0]["NodeId"])
        for config in (self.configs()["mine.word"], self.configs(BROKER_CONFIG, node)["group.mine.configs"]):
            self.assertEqual((config["Value"], config["IsSensitive"]), (None, True))
        self.assertEqual(json.loads(self.ask("cluster", "status", "--json"))["hosts"][0]["assignors"], "1")
        self.assertEqual(self.preview("--set", f"mine.word=tried{MARK}"), 1)
        self.assertIn(
            "mine.word=[hidden]", self.ask("group", "rebalance", "--all", "--dry-run", "--set", f"mine.word=all{MARK}")
        )
        self.assertIn("cannot use '[hidden]", self.set(f"mine.word=refused\\{MARK}  b{MARK}", fails=True))
        self.assertIn("Not a number", self.set(f"mine.pin={MARK}", fails=True))
        self.assert_nothing_shows_a_secret()

        wanted = {"Topic": "__consumer_offsets", "Partitions": [{"Partition": 0, "PartitionMaxBytes": 1 << 20}]}
        mirror = str(self.client.call("Fetch", {"Topics": [wanted]}, 12))
        self.assertIn("consumer.assignor.name", mirror)
        self.assertNotRegex(mirror, MARK + "|#digest=(?!0{16})")

        self.set("consumer.assignor.on.failure=fallback")
        self.set(f"mine.word=fails{MARK}")
        self.await_count(4)
        self.assertIn("no login with [hidden]", self.ask("group", "history", "g"))
        self.assert_nothing_shows_a_secret()

    def test_a_secret_outlasts_its_placeholder_and_its_plugin(self):
        self.configure(mine=SECRET_TALKER)
        (self.work / "token").write_text(token := "a-token-of-sufficient-length")
        self.serve({"admin.token_file": "token", "log.level": "debug"})
        self.set("consumer.assignor.name=mine")
        self.join(1)
        for value, is_valid in (f"refused{MARK}", False), (f"more{MARK}", True):
            response = self.host.http(
                "POST",
                f"/api/v1/groups/g/set-config?name=mine.word&value={value}",
                {"Authorization": f"Bearer {token}"},
            )
            self.assertEqual((response.status == 200, MARK in response.text), (is_valid, False), response.text)
        self.await_count(2)
        shown = {"consumer.assignor.name": "mine", "mine.word": "[hidden]", "mine.pin": "[hidden]"}
        self.set(*map("=".join, shown.items()))
        resource = {
            "ResourceType": GROUP_CONFIG,
            "ResourceName": "g",
            "Configs": [{"Name": n, "Value": v} for n, v in shown.items()],
        }
        self.assertEqual(self.client.call("AlterConfigs", {"Resources": [resource]})["Responses"][0]["ErrorCode"], 0)
        self.assertEqual(self.preview("--set", "mine.word=[hidden]"), 2)
        self.assertIn("give the whole value", self.set("mine.configs=[hidden],a=b", fails=True))

        self.configure(f'group.mine.word = "new{MARK}"', mine=SECRET_TALKER)
        for flags in ["--dry-run"], []:
            self.assertIn("group.mine.word = [hidden]", self.ask("reload", *flags))
        self.host.stop()
        self.configure()
        self.muster("state", "export", "backup", "muster.toml", "--set", f"host.data_dir={self.host.data_dir}")
        self.assertIn(f"more{MARK}".encode(), (self.work / "backup").read_bytes())
        self.serve()
        self.ask("group", "config", "g", "--delete", "mine.word")
        self.assert_nothing_shows_a_secret()

    def test_a_group_can_edit_its_own_secret_list_but_not_copy_the_hosts(self):
        def errors():
            append, subtract = 2, 3
            return [
                self.client.call(
                    "IncrementalAlterConfigs",
                    {
                        "Resources": [
                            {
                                "ResourceType": GROUP_CONFIG,
                                "ResourceName": "g",
                                "Configs": [
                                    {"Name": "mine.configs", "ConfigOperation": operation, "Value": "server=other"}
                                ],
                            }
                        ]
                    },
                )["Responses"][0]["ErrorMessage"]
                for operation in (append, subtract)
            ]

        self.configure(f'group.mine.configs = ["a={MARK}"]', mine=SECRET_TALKER)
        self.serve()
        self.set("consumer.assignor.name=mine")
        for error in errors():
            self.assertIn("would copy the host's secret", error)
        self.set("mine.configs=a=own")
        self.assertEqual(errors(), [None, None])

    def test_the_commands_without_a_host_hide_secrets(self):
        self.configure(f'group.mine.configs = ["a={MARK}"]', mine=SECRET_TALKER)
        self.assertIn(
            "[hidden]", self.muster("config", "show", "muster.toml", "--json", "--set", f"group.mine.word={MARK}")
        )
        self.assertIn(
            "Not a number", self.muster("check", "muster.toml", "--set", f"group.mine.pin={MARK}", fails=True)
        )
        self.assertIn(
            "cannot use", self.muster("check", "muster.toml", "--set", f"group.mine.word=refused{MARK}", fails=True)
        )
        self.assertIn("mine.word (string, group, secret)", self.muster("plugin", "options", "mine/mine.py"))
        (self.work / "group.json").write_text('{"topics": {"orders": 4}, "members": ["a"]}')
        for command in (["assign", "--input", "group.json", "--plugin"], ["plugin", "check"]):
            self.assertIn(
                "no login with [hidden]",
                self.muster(*command, "mine/mine.py", "--set", f"mine.word=fails{MARK}", fails=True),
            )

    def store(self, name, value):
        resource = {"ResourceType": GROUP_CONFIG, "ResourceName": "g", "Configs": [{"Name": name, "Value": value}]}
        self.assertEqual(
            self.client.call("IncrementalAlterConfigs", {"Resources": [resource]})["Responses"][0]["ErrorCode"], 0
        )

    def test_what_was_stored_before_an_option_became_secret_is_hidden(self):
        assignors = 'group.consumer.assignors = ["mine", "uniform"]\ngroup.consumer.assignor.on.failure = "fallback"'
        self.configure(assignors, mine=PLAIN_TALKER)
        self.serve()
        self.join(1)
        self.store("mine.word", f"fails{MARK}")
        self.await_count(4)
        self.store("mine.word", f"one{MARK}")
        self.await_count(1)
        self.host.stop()
        (self.work / "host.log").unlink()
        self.configure(assignors, mine=SECRET_TALKER)
        self.serve()
        self.assertIn("no login with", self.ask("group", "history", "g"))
        self.assert_nothing_shows_a_secret()
        self.assertEqual(self.preview(), 1)

    def test_one_build_makes_an_option_secret_for_both(self):
        self.configure(old=PLAIN_TALKER)
        self.serve({"log.level": "error"})
        self.set("consumer.assignor.name=old/mine")
        self.join(1)
        self.store("mine.word", f"more{MARK}")
        self.await_count(2)
        epoch = self.epoch()
        self.configure(old=PLAIN_TALKER, new=SECRET_TALKER)
        self.ask("reload")
        self.assert_nothing_shows_a_secret()
        self.assertEqual((self.preview(), self.epoch()), (2, epoch))
        self.assertIn("cannot use '[hidden]'", self.set(f"mine.word=refused{MARK}", fails=True))


class Builds(OptionsTest):
    OLD = (
        """
    count = IntOption("mine.count", 1, max=2)
    mode = IntOption("mine.mode", 0)
    moved = IntOption("mine.moved", 0, scope="host")
    gone = IntOption("mine.gone", 0)

    def validate(self):
        if self.mode == 7:
            raise ValueError("not seven")
"""
        + COUNTER
    )
    NEW = (
        """
    count = IntOption("mine.count", 3)
    mode = StringOption("mine.mode", "slow", one_of=["slow", "fast", "7"])
    moved = IntOption("mine.moved", 0, scope="group")
    added = IntOption("mine.added", 0)
"""
        + COUNTER
    )

    def test_each_build_reads_a_value_by_its_own_declaration(self):
        self.configure("mine.moved = 5", old=self.OLD)
        self.serve()
        self.set("consumer.assignor.name=old/mine", "mine.gone=1")
        self.join(1)
        self.configure("mine.moved = 5", old=self.OLD, new=self.NEW)
        self.assertIn("plugin 'new' ignores this value", self.ask("reload"))
        self.assertEqual((self.preview(), self.preview("--assignor", "new/mine")), (1, 3))
        self.assertEqual(self.preview("--assignor", "new/mine", "--set", "mine.count=4"), 4)
        self.assertIn("no more than 2 (plugin 'old')", self.set("mine.count=4", fails=True))
        self.assertEqual(self.configs()["mine.count"]["Value"], "1")

        self.set("consumer.assignor.name=new/mine", "mine.mode=fast", "mine.moved=1", "mine.added=1")
        self.await_count(3)
        self.assertEqual([self.configs()[name]["Value"] for name in ("mine.count", "mine.moved")], ["3", "1"])
        self.assertIn("must be one of", self.set("mine.mode=1", fails=True))
        self.set("mine.count=4", "mine.mode=7")
        self.await_count(4)

        self.assertIn("not seven", self.set("consumer.assignor.name=old/mine", fails=True))
        self.assertRegex(
            self.ask("group", "rebalance", "g", "--assignor", "old/mine", "--dry-run"), "would be refused: .*not seven"
        )
        self.set("consumer.assignor.name=old/mine", "mine.mode=1")
        self.await_count(1)
        self.assertIn("mine.count = 4: using the default: Value must be no more than 2 (plugin 'old')", self.host.log())
        self.configure('group.mine.mode = "neither"', old=self.OLD, new=self.NEW)
        self.assertIn("invalid value 'neither'", self.ask("reload", fails=True))


if __name__ == "__main__":
    unittest.main()
