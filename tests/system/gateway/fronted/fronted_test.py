"""Muster as coordinator only: node 2 holds __consumer_offsets and advertises Muster, and node 1 holds the records.

Both brokers have a further listener, NAMED, on which node 2 advertises a name that selects it by SNI.
"""

import json
import os
import re
import subprocess
import tempfile
import threading
import unittest
from contextlib import ExitStack, closing
from pathlib import Path

from confluent_kafka import Consumer, Producer, ShareConsumer, TopicPartition

from support.host import Host, command_line
from support.kafka_codes import GROUP_CONFIG
from support.secured_deployment import DATA_NODE, FRONTED_NODE, LISTENERS, LOGIN_MODULE, SecuredDeployment
from support.wait import TIMEOUT_S, wait_for
from system.trial.servers import reserve_ports

VERSION = os.environ["KAFKA_VERSION"]
# The brokers do not need the preloaded resolver.
RESOLVING = dict(os.environ)
del os.environ["LD_PRELOAD"]
OPTED_IN = {"upstream.groups": "in-*", "upstream.metadata.interval.ms": 500, "group.initial.rebalance.delay.ms": 0}
REFUSED = 3
UNFRONTED = r"__consumer_offsets has replicas on brokers that are not fronted \(1\)"


class Reader(threading.Thread):
    """A member that commits what it reads, and keeps its group metadata of each assignment."""

    def __init__(self, settings, topic):
        super().__init__()
        self.group = settings["group.id"]
        self.consumer = Consumer(
            {
                "auto.offset.reset": "earliest",
                "auto.commit.interval.ms": 300,
                "log_level": 0,
                "reconnect.backoff.max.ms": 500,
                **settings,
            }
        )
        self.offsets, self.assignments, self.stopped = [], [], threading.Event()
        self.consumer.subscribe(
            [topic], on_assign=lambda consumer, _: self.assignments.append(consumer.consumer_group_metadata())
        )
        self.start()

    def run(self):
        with closing(self.consumer):
            while not self.stopped.is_set():
                self.offsets += [record.error() or record.offset() for record in self.consumer.consume(100, 0.2)]

    def close(self):
        self.stopped.set()
        self.join()


class Fronted(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cleanup = cls.enterClassContext(ExitStack())
        work, port = Path(cleanup.enter_context(tempfile.TemporaryDirectory())), reserve_ports(cleanup)
        brokers = {
            "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL_SSL:SASL_SSL,NAMED:SASL_SSL",
            "listener.name.named.scram-sha-256.sasl.jaas.config": f"{LOGIN_MODULE};",
        }
        for node, usual, named in (
            (1, port + 20, f"localhost:{port + 23}"),
            (2, port + 33, f"b2.muster.test:{port + 25}"),
        ):
            brokers[f"{node}:listeners"] = f"{LISTENERS},NAMED://127.0.0.1:{port + 22 + node}"
            brokers[f"{node}:advertised.listeners"] = (
                f"PLAINTEXT://127.0.0.1:{{port}},SASL_SSL://localhost:{usual},NAMED://{named}"
            )
        cls.cluster = SecuredDeployment(cleanup, work, port, VERSION, fronted=True, brokers=brokers)
        cls.by_name = {
            "upstream.bootstrap.servers": f"localhost:{port + 23}",
            "upstream.fronted": f"2=localhost:{port + 24}",
            "listener.bind": f"127.0.0.1:{port + 25}",
            "listener.advertised": f"bootstrap.muster.test:{port + 25}",
            "listener.node_hosts": "b{node}.muster.test",
            "listener.certificate": work / "certificates/wildcard.pem",
            "listener.key": work / "certificates/wildcard.key",
            "cluster.name": "named",
        }

    def setUp(self):
        self.topic, self.records = f"t{os.urandom(4).hex()}", 0
        self.cluster.create_topic(self.topic, 1)
        self.producer = Producer(self.cluster.librdkafka | {"log_level": 0})
        self.addCleanup(delattr, self, "producer")

    def start_balancer(self, routes=None):
        balancer = self.enterContext(self.cluster.start_balancer(routes))
        self.addCleanup(balancer.kill)
        return balancer

    def deploy(self):
        """The hosts form their group and load their state while nothing listens at the fronted address."""
        self.cluster.start_hosts(OPTED_IN)
        for host in self.cluster.hosts:
            self.enterContext(host)
        return self.start_balancer()

    def read(self, prefix, settings=None):
        settings = {**self.cluster.librdkafka, "group.id": f"{prefix}-{self.topic}", **(settings or {})}
        return self.enterContext(closing(Reader(settings, self.topic)))

    def committed(self, group):
        node = self.cluster.call("FindCoordinator", {"CoordinatorKeys": [group]})["Coordinators"][0]["NodeId"]
        topics = self.cluster.call("OffsetFetch", {"Groups": [{"GroupId": group}]}, max(node, 1))["Groups"][0]["Topics"]
        return topics[0]["Partitions"][0]["CommittedOffset"] if topics else None

    def pass_records(self, *readers):
        for _ in range(10):
            self.producer.produce(self.topic, bytes(1000))
        self.assertEqual(self.producer.flush(TIMEOUT_S), 0)
        self.records += 10
        wait_for(
            "the commits",
            lambda: [self.committed(reader.group) for reader in readers],
            2 * TIMEOUT_S,
            until=lambda offsets: set(offsets) <= {self.records},
            pause=0.5,
        )

    def muster(self, *words):
        done = self.cluster.command(*words)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    def side(self, reader):
        return json.loads(self.muster("group", "describe", reader.group, "--json"))["side"]

    def upstream_protocol(self, group):
        return self.cluster.call("DescribeGroups", {"Groups": [group]}, FRONTED_NODE)["Groups"][0]["ProtocolData"]

    def series(self, pattern):
        texts = [host.http("GET", "/metrics").text for host in self.cluster.hosts]
        return sum(float(value) for text in texts for value in re.findall(rf"^{pattern} (\S+)$", text, re.MULTILINE))

    def requests(self, apis):
        return self.series(f'muster_api_requests_total{{api="(?:{apis})"}}')

    def await_alerts(self, hosts):
        wait_for(
            "the alert's metric",
            lambda: self.series('muster_gateway_obstacles{kind="coordinators".*}') == hosts,
            pause=0.3,
        )

    def offline(self, *words, options=None):
        settings = {
            **self.cluster.host_settings(0),
            **OPTED_IN,
            "host.data_dir": self.cluster.work / "offline",
            **(options or {}),
        }
        return subprocess.run(
            command_line(words, settings),
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            env=RESOLVING,
            timeout=2 * TIMEOUT_S,
        )

    def check(self, status, pattern, options=None):
        done = self.offline("check", options=options)
        with self.subTest(pattern):
            self.assertEqual(done.returncode, status, done.stdout)
            self.assertRegex(done.stdout, pattern)
        return done.stdout

    def read_as_share_group(self):
        group = f"in-share-{self.topic}"
        config = {
            "ResourceType": GROUP_CONFIG,
            "ResourceName": group,
            "Configs": [{"Name": "share.auto.offset.reset", "Value": "earliest"}],
        }
        node = self.cluster.connect(f"localhost:{self.cluster.node_port}")
        self.assertEqual(node.call("IncrementalAlterConfigs", {"Resources": [config]})["Responses"][0]["ErrorCode"], 0)
        with ShareConsumer({**self.cluster.librdkafka, "group.id": group}) as consumer:
            consumer.subscribe([self.topic])
            self.assertEqual(wait_for("shared records", lambda: list(consumer.poll(0.2)))[0].offset(), 0)

    def test_groups_work_through_a_cold_start_and_no_record_reaches_muster(self):
        self.deploy()
        readers = [self.read("out"), self.read("in"), self.read("in-new", {"group.protocol": "consumer"})]
        self.pass_records(*readers)
        self.assertEqual([self.side(reader) for reader in readers], ["upstream", "muster", "muster"])
        for address in (self.cluster.muster, f"localhost:{self.cluster.node_port}"):
            brokers = self.cluster.connect(address).call("Metadata", {"Topics": []})["Brokers"]
            self.assertEqual(
                {broker["NodeId"]: broker["Port"] for broker in brokers},
                {1: self.cluster.port + 20, 2: self.cluster.node_port},
            )
        writer = Producer({**self.cluster.librdkafka, "transactional.id": self.topic})
        writer.init_transactions(TIMEOUT_S)
        for reader in readers:
            writer.begin_transaction()
            writer.send_offsets_to_transaction([TopicPartition(self.topic, 0, 7)], reader.assignments[-1], TIMEOUT_S)
            writer.commit_transaction(TIMEOUT_S)
            wait_for("the transaction's offset", lambda group=reader.group: self.committed(group) == 7, pause=0.2)
        del writer
        if VERSION >= "4":
            self.read_as_share_group()
        self.assertGreater(self.requests("OffsetCommit"), 0)
        self.assertEqual(self.requests("Produce|Fetch|ShareFetch"), 0)

        for host in self.cluster.hosts:
            host.kill()
        self.pass_records()
        for host in self.cluster.hosts:
            host.start()
        self.cluster.await_ready()
        self.pass_records(*readers)
        self.assertEqual([reader.offsets for reader in readers], [list(range(self.records))] * 3)
        self.assertEqual(self.requests("Produce|Fetch|ShareFetch"), 0)

    def test_switching_on_and_off_rebalances_no_group(self):
        self.addCleanup(self.cluster.reassign, "__consumer_offsets", [FRONTED_NODE])
        self.cluster.reassign("__consumer_offsets", [DATA_NODE])
        readers = relayed, opted_in = self.read("out"), self.read("in")
        if VERSION >= "4":
            readers += tuple(self.read(prefix, {"group.protocol": "consumer"}) for prefix in ("out-848", "in-848"))
        self.pass_records(*readers)
        self.check(0, UNFRONTED)
        self.deploy()

        # Its leader is fronted now, but a follower is not.
        self.cluster.reassign("__consumer_offsets", [FRONTED_NODE])
        self.cluster.reassign("__consumer_offsets", [FRONTED_NODE, DATA_NODE])
        self.await_alerts(2)
        newcomer = self.read("in-new")
        self.pass_records(newcomer, *readers)
        self.assertEqual(self.upstream_protocol(newcomer.group), "range")
        refusal = self.cluster.command("group", "move", opted_in.group, "--to", "muster", "--assume-earliest")
        self.assertNotEqual(refusal.returncode, 0)
        self.assertRegex(refusal.stderr, UNFRONTED)

        self.cluster.reassign("__consumer_offsets", [FRONTED_NODE])
        self.await_alerts(0)
        self.pass_records(*readers)
        self.assertEqual([len(reader.assignments) for reader in readers], [1] * len(readers))
        for side in ("muster", "upstream"):
            self.muster("group", "move", opted_in.group, "--to", side, "--wait", "--assume-earliest")
            self.pass_records(*readers)
            self.assertEqual(self.side(opted_in), side)

        before = len(opted_in.assignments)
        self.cluster.reassign("__consumer_offsets", [DATA_NODE])
        self.pass_records(*readers)
        for host in self.cluster.hosts:
            host.stop()
        self.pass_records(*readers)
        self.assertEqual([len(reader.assignments) for reader in readers], [1, before, 1, 1][: len(readers)])
        self.assertEqual(relayed.offsets, list(range(self.records)))

    def test_the_emergency_exit_needs_no_host(self):
        balancer = self.deploy()
        relayed, coordinated = self.read("out"), self.read("in")
        protocols = ["classic", "consumer"] if VERSION >= "4" else ["classic"]
        stopping = [self.read(f"in-{protocol}", {"group.protocol": protocol}) for protocol in protocols]
        self.pass_records(relayed, coordinated, *stopping)
        self.assertEqual(self.side(coordinated), "muster")
        for process in (*self.cluster.hosts, balancer):
            process.kill()
        balancer.wait()
        released = self.offline("group", "release", "--all")
        self.assertEqual(released.returncode, 0, released.stdout)
        self.assertIn(coordinated.group, released.stdout)
        self.start_balancer({self.cluster.node_port: [self.cluster.port + 21]})
        for reader in stopping:
            reader.close()
        restarted = [self.read(f"in-{protocol}", {"group.protocol": protocol}) for protocol in protocols]
        self.pass_records(relayed, coordinated, *restarted)
        self.check(REFUSED, "fronted broker 2 advertises .*, which leads to a broker")
        for reader in restarted:
            self.assertEqual(reader.offsets, list(range(10, self.records)))
        self.assertEqual(relayed.offsets, list(range(self.records)))
        self.assertEqual(set(coordinated.offsets), set(range(self.records)))

    def test_a_name_selects_the_fronted_node(self):
        self.check(
            REFUSED,
            "lacks the name b2.muster.test",
            self.by_name | {"listener.certificate": self.cluster.certificate, "listener.key": self.cluster.key},
        )
        self.check(
            REFUSED,
            "Muster's address for it is node2.muster.test",
            self.by_name | {"listener.node_hosts": "node{node}.muster.test"},
        )
        settings = self.cluster.host_settings(0) | OPTED_IN | self.by_name
        self.cluster.hosts = [self.enterContext(Host(self.cluster.work, settings, name="named").start())]
        self.cluster.await_ready()
        self.assertNotIn("does not respond", self.check(0, "at most a single host runs", self.by_name))
        named = {"bootstrap.servers": self.by_name["upstream.bootstrap.servers"]}
        self.pass_records(self.read("out", named), self.read("in", named))
        self.assertEqual(
            (self.upstream_protocol(f"in-{self.topic}"), self.requests("Produce|Fetch")), ("muster-named", 0)
        )

    def test_mistakes_are_named_while_no_host_runs(self):
        cluster = self.cluster
        real, fronted = cluster.real_address(FRONTED_NODE), f"localhost:{cluster.node_port}"
        output = self.check(0, "where Muster does not respond")
        self.assertRegex(output, "(?s)also has the listener NAMED.*at most a single host runs")
        self.assertNotRegex(output, "replicas on|listener (PLAINTEXT|CONTROLLER)")
        for value, finding in (
            (real, "expected NODE=HOST:PORT"),
            (f"2x={real}", "expected NODE"),
            (f"{2**31}={real}", "expected NODE"),
            ("2=localhost", "expected HOST:PORT"),
            (f"2={real},2={fronted}", "node 2 is listed twice"),
            (f"2={cluster.direct}", "is another broker's"),
            (f"2=127.0.0.1:{cluster.port + 20}", "is another broker's"),
            (f"2={fronted}", "leads to Muster"),
            (self.by_name["upstream.fronted"], "belongs to another listener"),
            (f"1={cluster.direct},2={real}", f"broker 1 advertises {cluster.direct}, but Muster's address for it is"),
        ):
            self.check(REFUSED, finding, {"upstream.fronted": value})
        self.check(
            0,
            "node 7, which is down or does not exist",
            {"upstream.fronted": f"2={real},7=localhost:{cluster.port + 27}"},
        )
        self.check(REFUSED, "requires upstream.groups", {"upstream.groups": None})
        self.assertIn("requires upstream.groups", self.offline("serve", options={"upstream.groups": None}).stdout)
        self.check(
            REFUSED,
            "lacks the name localhost",
            {
                "listener.certificate": cluster.certificates / "wrong-name.pem",
                "listener.key": cluster.certificates / "wrong-name.key",
            },
        )
        self.check(
            REFUSED,
            "the same security",
            {"listener.security": "SASL_PLAINTEXT", "listener.certificate": None, "listener.key": None},
        )
        plain = dict.fromkeys(cluster.host_settings(0)) | {
            "listener.bind": "127.0.0.1:0",
            "admin.bind": "127.0.0.1:0",
            "upstream.bootstrap.servers": cluster.kafka.addresses[0],
            "upstream.fronted": f"2={cluster.kafka.addresses[1]}",
        }
        self.check(REFUSED, "PLAINTEXT of broker 2 is the inter-broker listener", plain)
        (cluster.work / "bob.password").write_text("bob-secret")
        self.check(
            REFUSED,
            "(?s)sees no __consumer_offsets.*cannot tell whether that is this node",
            {"upstream.sasl.username": "bob", "upstream.sasl.password.file": cluster.work / "bob.password"},
        )
        for topic in (self.topic, "__transaction_state"):
            self.addCleanup(cluster.reassign, topic, [DATA_NODE])
            cluster.reassign(topic, [DATA_NODE, FRONTED_NODE])
        self.check(0, f"(?s)__transaction_state has replicas on fronted.*{self.topic}: topics have replicas on fronted")

    def test_mistakes_are_named_while_the_hosts_run(self):
        cluster, balancer = self.cluster, self.deploy()
        self.assertNotRegex(self.check(0, ": good"), "single host|does not respond")
        for value in (f"2={cluster.muster}", None):
            self.check(REFUSED, "another Muster gateway; .*upstream.fronted", {"upstream.fronted": value})
        for server, cause in (
            (cluster.direct, "is a data broker"),
            (f"localhost:{cluster.node_port}", "stands for broker 2"),
        ):
            for words in (
                ["list"],
                ["describe", "in-g"],
                ["config", "in-g", "--set", "consumer.session.timeout.ms=50000"],
            ):
                done = cluster.command("group", *words, server=server)
                self.assertEqual(done.returncode, 1)
                self.assertRegex(done.stderr, f"{cause}.*--server {cluster.muster}")
            self.assertIn(self.topic, cluster.command("topic", "list", server=server).stdout)
        self.assertIn("50000", self.muster("group", "config", "in-g", "--set", "consumer.session.timeout.ms=50000"))
        balancer.kill()
        balancer.wait()
        self.start_balancer({cluster.node_port: [cluster.hosts[0].port]})
        self.check(REFUSED, "where Muster does not front that node")
        for host in cluster.hosts:
            host.stop()
        exported = self.offline("state", "export", cluster.work / "backup")
        self.assertEqual(exported.returncode, 0, exported.stdout)

    def test_a_host_does_not_relay_to_itself(self):
        own = f"localhost:{self.cluster.routes[self.cluster.node_port][0]}"
        alone = {name: None for name in self.cluster.host_settings(0) if name.startswith(("peer.", "cluster."))}
        settings = self.cluster.host_settings(0) | OPTED_IN | alone
        self.check(0, "at most a single host runs", alone)
        host = self.enterContext(
            Host(self.cluster.work, settings | {"upstream.fronted": f"2={own}"}, name="loop").start()
        )
        host.await_log("another Muster gateway")
        with self.assertRaises(OSError):
            self.cluster.connect(own)
        self.assertLess(host.metric("muster_requests_total"), 200)


if __name__ == "__main__":
    unittest.main()
