"""Real Kafka and the hosts of one deployment behind a balancer, all with TLS, SCRAM and an authorizer.

    with ExitStack() as cleanup:
        deployment = SecuredDeployment(cleanup, work, first_port, "3.9.1", fronted=True)
        deployment.start_hosts({"upstream.groups": "in-*"})
        deployment.start_balancer()
        Consumer({**deployment.librdkafka, "group.id": "in-1"})

Node 1 is the only broker of a plain gateway. With `fronted`, node 2 advertises the balancer and holds __consumer_offsets.
"""

import os
import socket
import subprocess
from collections.abc import Sequence
from contextlib import ExitStack, closing, suppress
from pathlib import Path

from support.host import CHECKOUT, MUSTER, Host, Settings
from support.kafka_cluster import KafkaCluster
from support.kafka_wire import SCRAM_ITERATIONS, Connection, Message, salted_password, trusting
from support.wait import TIMEOUT_S, wait_for

DATA_NODE, FRONTED_NODE = 1, 2
SHARDS = 4
# Each has the password NAME-secret. All but bob are super users.
USERS = ("muster", "alice", "bob")
USER, PASSWORD, MECHANISM = "alice", "alice-secret", "SCRAM-SHA-256"
LOGIN_MODULE = "org.apache.kafka.common.security.scram.ScramLoginModule required"
LISTENERS = "PLAINTEXT://127.0.0.1:{port},CONTROLLER://127.0.0.1:{controller_port},SASL_SSL://127.0.0.1:{spare_port}"


class SecuredDeployment:
    """Starts Kafka, takes 49 ports from `port`, and ends with `cleanup`. In `brokers`, "2:NAME" is a config of node 2 alone."""

    def __init__(
        self,
        cleanup: ExitStack,
        work: Path,
        port: int,
        version: str = "4.4.0",
        *,
        fronted: bool = False,
        brokers: Settings | None = None,
    ) -> None:
        self.work, self.port, self._cleanup = work, port, cleanup
        self.hosts: list[Host] = []
        self.certificates = work / "certificates"
        self.ca, self.certificate, self.key = (
            self.certificates / name for name in ("ca.pem", "server.pem", "server.key")
        )
        subprocess.run([CHECKOUT / "tests/system/security/certificates.sh", self.certificates], check=True)

        self.muster = f"localhost:{port + 30}"  # the balancer's bootstrap port
        self.direct = self.real_address(DATA_NODE)
        self.bootstrap = self.direct if fronted else self.muster  # for applications
        node_offset = 1 + (FRONTED_NODE if fronted else DATA_NODE)
        self.node_port = port + 30 + node_offset  # at the balancer
        self._host_ports = [port + 35, port + 40]
        self.routes = {
            port + 30 + offset: [first + offset for first in self._host_ports] for offset in (0, node_offset)
        }

        self.librdkafka = {
            "bootstrap.servers": self.bootstrap,
            "security.protocol": "SASL_SSL",
            "ssl.ca.location": str(self.ca),
            "sasl.mechanism": MECHANISM,
            "sasl.username": USER,
            "sasl.password": PASSWORD,
            "broker.address.family": "v4",
        }
        self.command_config = work / "client.properties"  # for Java clients too
        self.command_config.write_text(
            f"security.protocol=SASL_SSL\nssl.truststore.type=PEM\nssl.truststore.location={self.ca}\nsasl.mechanism={MECHANISM}\n"
            f'sasl.jaas.config={LOGIN_MODULE} username="{USER}" password="{PASSWORD}";\n'
        )
        (work / "muster.password").write_text("muster-secret\n")
        self.settings: dict[str, object] = {  # what all hosts have in common
            "upstream.bootstrap.servers": self.direct,
            "upstream.security.protocol": "SASL_SSL",
            "upstream.ssl.ca.location": self.ca,
            "upstream.sasl.mechanism": MECHANISM,
            "upstream.sasl.username": "muster",
            "upstream.sasl.password.file": work / "muster.password",
            "upstream.fronted": f"{FRONTED_NODE}={self.real_address(FRONTED_NODE)}" if fronted else None,
            "listener.advertised": self.muster,
            "listener.security": "SASL_SSL",
            "listener.certificate": self.certificate,
            "listener.key": self.key,
            "peer.certificate": self.certificates / "stranger.pem",
            "peer.key": self.certificates / "stranger.key",
            "peer.ca": self.certificates / "other-ca.pem",
            "cluster.name": "secured",
            "offsets.topic.num.partitions": SHARDS,
        }

        self.kafka = KafkaCluster(cleanup, port, 1 + fronted, {**self._broker_settings(), **(brokers or {})}, version)
        self._create_users()
        self.create_topic("__consumer_offsets", SHARDS, FRONTED_NODE if fronted else DATA_NODE, "compact")
        self.create_topic("__transaction_state", 1, DATA_NODE, "compact")

    def _broker_settings(self) -> Settings:
        advertised = "PLAINTEXT://127.0.0.1:{port},SASL_SSL://localhost:"
        return {
            "listeners": LISTENERS,
            "advertised.listeners": advertised + "{spare_port}",
            f"{FRONTED_NODE}:advertised.listeners": advertised + str(self.node_port),
            "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL_SSL:SASL_SSL",
            "sasl.enabled.mechanisms": MECHANISM,
            "listener.name.sasl_ssl.scram-sha-256.sasl.jaas.config": f"{LOGIN_MODULE};",
            "ssl.keystore.type": "PEM",
            "ssl.keystore.location": self.certificates / "server-store.pem",
            "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users": "User:ANONYMOUS;User:muster;User:alice",
            "default.replication.factor": 1,
            "offsets.topic.num.partitions": SHARDS,
            "transaction.state.log.num.partitions": 1,
            "share.coordinator.state.topic.num.partitions": 1,
        }

    def _create_users(self) -> None:
        salt = os.urandom(16)
        users = [
            {
                "Name": user,
                "Mechanism": 1,
                "Iterations": SCRAM_ITERATIONS,
                "Salt": salt,
                "SaltedPassword": salted_password(f"{user}-secret", salt),
            }
            for user in USERS
        ]
        results = self.call("AlterUserScramCredentials", {"Upsertions": users})["Results"]
        assert not any(result["ErrorCode"] for result in results), results

    def real_address(self, node: int) -> str:
        """Where the node's listener for clients listens."""
        return f"localhost:{self.port + 19 + node}"

    def call(self, api: str, request: Message, node: int = DATA_NODE) -> Message:
        """Asks as a super user on the plaintext inter-broker listener, at `kafka.addresses`, which never leads to Muster."""
        with closing(Connection(self.kafka.addresses[node - 1])) as broker:
            return broker.negotiate().call(api, request)

    def connect(self, address: str, user: str = USER) -> Connection:
        connection = self._cleanup.enter_context(closing(Connection(address, trusting(self.ca))))
        return connection.negotiate().log_in_with_scram(user, f"{user}-secret")

    def create_topic(self, name: str, partitions: int, node: int = DATA_NODE, policy: str = "delete") -> None:
        topic = {
            "Name": name,
            "NumPartitions": -1,
            "ReplicationFactor": -1,
            "Configs": [{"Name": "cleanup.policy", "Value": policy}],
            "Assignments": [{"PartitionIndex": index, "BrokerIds": [node]} for index in range(partitions)],
        }
        result = self.call("CreateTopics", {"Topics": [topic], "timeoutMs": 1000 * TIMEOUT_S})["Topics"][0]
        assert result["ErrorCode"] == 0, result
        self._await_replicas(name, [node])

    def reassign(self, topic: str, nodes: Sequence[int]) -> None:
        partitions = [
            {"PartitionIndex": index, "Replicas": nodes} for index in range(len(self._partitions(topic, DATA_NODE)))
        ]
        self.call("AlterPartitionReassignments", {"Topics": [{"Name": topic, "Partitions": partitions}]})
        self._await_replicas(topic, nodes)

    def _partitions(self, topic: str, node: int) -> list[Message]:
        return list(
            self.call("Metadata", {"Topics": [{"Name": topic}], "AllowAutoTopicCreation": False}, node)["Topics"][0][
                "Partitions"
            ]
        )

    def _await_replicas(self, topic: str, nodes: Sequence[int]) -> None:
        def is_placed(partitions: list[Message]) -> bool:
            return bool(partitions) and all(
                set(one["ReplicaNodes"]) == set(one["IsrNodes"]) == set(nodes) for one in partitions
            )

        wait_for(
            f"{topic} to be on {nodes}",
            lambda: all(is_placed(self._partitions(topic, node)) for node in self.kafka.nodes),
            pause=0.2,
        )

    def host_settings(self, index: int) -> dict[str, object]:
        return {
            **self.settings,
            "listener.bind": f"127.0.0.1:{self._host_ports[index]}",
            "peer.bind": f"127.0.0.1:{self.port + 45 + index}",
            "admin.bind": f"127.0.0.1:{self.port + 47 + index}",
        }

    def start_hosts(self, settings: Settings) -> None:
        """Replaces `hosts` with two new ones, and waits until they share the shards."""
        self.hosts = [
            Host(self.work, {**self.host_settings(index), **settings}, name=f"host{index + 1}") for index in range(2)
        ]
        for host in self.hosts:
            self._cleanup.callback(host.start().kill)
        self.await_ready()

    def await_ready(self) -> None:
        for host in self.hosts:
            host.await_ready()
        share = f'\nmuster_shards_active{{space="groups"}} {SHARDS // len(self.hosts)}\n'
        wait_for(
            "the hosts to share the shards",
            lambda: all(share in host.http("GET", "/metrics").text for host in self.hosts),
            pause=0.5,
        )

    def start_balancer(self, routes: dict[int, list[int]] | None = None) -> subprocess.Popen[bytes]:
        """Runs HAProxy, by default for `self.routes`. It skips a port that refuses a connection."""
        routes = routes or self.routes
        config = "defaults\n mode tcp\n timeout connect 10s\n timeout client 1h\n timeout server 1h\n retries 3\n option redispatch 1\n"
        for front, backs in routes.items():
            config += f"listen port{front}\n bind 127.0.0.1:{front}\n balance roundrobin\n"
            config += "".join(f" server port{back} 127.0.0.1:{back}\n" for back in backs)
        (self.work / "haproxy.cfg").write_text(config)
        balancer = self._cleanup.enter_context(
            subprocess.Popen(
                ["haproxy", "-db", "-f", self.work / "haproxy.cfg"], env={"PATH": os.environ["PATH"] + ":/usr/sbin"}
            )
        )
        self._cleanup.callback(balancer.kill)

        def listens(front: int) -> bool:
            with suppress(ConnectionError), socket.create_connection(("127.0.0.1", front)):
                return True
            return False

        wait_for("HAProxy to listen", lambda: all(map(listens, routes)))
        return balancer

    def command(self, *words: object, server: str | None = None) -> subprocess.CompletedProcess[str]:
        """Runs `muster WORDS`, by default through the balancer's bootstrap port."""
        return subprocess.run(
            [MUSTER, *map(str, words), "--server", server or self.muster, "--command-config", self.command_config],
            capture_output=True,
            text=True,
            check=False,
        )
