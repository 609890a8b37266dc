"""The Helm chart, installed into a real API server. Hosts then start from the objects that the server has stored."""

import base64
import re
import shutil
import signal
import subprocess
import tempfile
import unittest
from contextlib import ExitStack, suppress
from pathlib import Path

from support.host import BUILD, CHECKOUT, MUSTER, Host
from support.kafka_codes import GROUP_CONFIG
from support.kafka_wire import Connection, trusting
from support.wait import wait_for
from system.packaging.helm.api_server import ApiServer
from system.packaging.helm.balancer import start_balancer
from system.packaging.helm.pods import Pod, new_address, start_service

CHART = CHECKOUT / "config/deploy/helm"
IMAGE = {"image": {"repository": "muster"}}
GATEWAY = {"upstream": {"bootstrapServers": ["kafka:9092"], "brokerIds": [1]}}
SEVERAL = {"hosts": 3, "clusterName": "test", "peer": {"tlsSecret": "peer"}}
IDS = ("runAsUser", "runAsGroup", "fsGroup")


class Chart(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.certificates = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.server = ApiServer(cls.certificates, cls.enterClassContext(ExitStack()))

    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.cleanup = self.enterContext(ExitStack())
        self.address = new_address()
        self.namespace = self.address.replace(".", "-")
        self.core, self.apps = (f"{group}/namespaces/{self.namespace}" for group in ("/api/v1", "/apis/apps/v1"))
        labels = {"pod-security.kubernetes.io/enforce": "restricted"}
        self.server.create("/api/v1/namespaces", {"metadata": {"name": self.namespace, "labels": labels}})
        self.claims = {name: self.folder / name for name in ("data", "assignors")}
        for folder in self.claims.values():
            folder.mkdir()
        self.pods = []
        self.secret("peer", {"tls.crt": "stranger.pem", "tls.key": "stranger.key", "ca.crt": "other-ca.pem"})

    def secret(self, name, files):
        data = {key: base64.b64encode((self.certificates / file).read_bytes()).decode() for key, file in files.items()}
        self.server.create(f"{self.core}/secrets", {"metadata": {"name": name}, "data": data})

    def install(self, values, header=b""):
        for words in (
            ["lint", "--strict", "--kube-version=1.27.0"],
            ["install", "test", "--namespace", self.namespace],
        ):
            result = self.server.helm(*words, CHART, values=IMAGE | values)
            self.assertEqual(result.returncode, 0, result.stdout)
        (self.workload,) = self.server.items(f"{self.apps}/deployments") + self.server.items(
            f"{self.apps}/statefulsets"
        )
        template = self.workload["spec"]["template"]
        claims = [each["metadata"]["name"] for each in self.workload["spec"].get("volumeClaimTemplates", [])]
        volumes = template["spec"]["volumes"] + [
            {"name": name, "persistentVolumeClaim": {"claimName": name}} for name in claims
        ]
        # Only a pod has to meet the namespace's security standard.
        self.server.create(
            f"{self.core}/pods", {"metadata": {"name": "admitted"}, "spec": template["spec"] | {"volumes": volumes}}
        )
        services = {each["metadata"]["name"]: each["spec"] for each in self.server.items(f"{self.core}/services")}
        self.budgets = [
            each["spec"]
            for each in self.server.items(f"/apis/policy/v1/namespaces/{self.namespace}/poddisruptionbudgets")
        ]
        for selector in [each["selector"] for each in services.values()] + [
            each["selector"]["matchLabels"] for each in self.budgets
        ]:
            self.assertLessEqual(selector.items(), template["metadata"]["labels"].items())
        self.ports = [each["port"] for each in services["test-muster"]["ports"]]
        start_service(services["test-muster"], self.address, self.pods, self.cleanup, header)
        for _ in range(self.workload["spec"]["replicas"]):
            self.add_pod()

    def add_pod(self):
        objects = {
            each["metadata"]["name"]: each
            for kind in ("configmaps", "secrets")
            for each in self.server.items(f"{self.core}/{kind}")
        }
        pod = Pod(
            self.workload["spec"]["template"]["spec"], Path(tempfile.mkdtemp(dir=self.folder)), objects, self.claims
        )
        self.cleanup.callback(pod.delete)
        pod.await_probes()
        self.pods.append(pod)

    def upstream(self, settings=None):
        return self.cleanup.enter_context(Host(self.folder, {"node.id": 1} | (settings or {}), name="upstream").start())

    def connect(self, port, name=None):
        client = Connection(f"{self.address}:{port}")
        if name:
            client.socket = trusting(self.certificates / "ca.pem").wrap_socket(client.socket, server_hostname=name)
        self.cleanup.callback(client.close)
        return client

    def store(self, client):
        resource = {
            "ResourceType": GROUP_CONFIG,
            "ResourceName": "g",
            "Configs": [{"Name": "consumer.session.timeout.ms", "Value": "46000"}],
        }
        wait_for(
            "the change",
            lambda: (
                client.call("IncrementalAlterConfigs", {"Resources": [resource]}, 1)["Responses"][0]["ErrorCode"] == 0
            ),
        )

    def assert_stored(self, client):
        resource = {
            "ResourceType": GROUP_CONFIG,
            "ResourceName": "g",
            "ConfigurationKeys": ["consumer.session.timeout.ms"],
        }
        configs = wait_for(
            "the config", lambda: client.call("DescribeConfigs", {"Resources": [resource]}, 4)["Results"][0]["Configs"]
        )
        self.assertEqual(configs[0]["Value"], "46000")

    def test_one_host_keeps_its_state_on_a_volume_and_loads_an_assignor_from_another(self):
        shutil.copy(BUILD / "bad_plugins/assign_misbehaves/assign_misbehaves.so", self.claims["assignors"] / "mine.so")
        self.install(
            {
                "assignors": {
                    "volume": {"persistentVolumeClaim": {"claimName": "assignors"}},
                    "plugins": [{"path": "mine.so", "isolation": "process", "memory_mb": 512}],
                },
                "options": {
                    "group.consumer.assignors": ["assign_misbehaves", "uniform"],
                    "socket.request.max.bytes": 50_000_000,
                },
                "groups": [{"match": ["billing-*"], "config": {"lag.stuck.timeout.ms": 30_000_000}}],
            }
        )
        self.assertEqual(self.budgets, [])
        client = self.connect(9092)
        self.assertEqual(client.call("Metadata", {}, 12)["Brokers"][0]["Host"], f"test-muster.{self.namespace}.svc")
        asked = {"ResourceType": 32, "ResourceName": "billing-eu", "ConfigurationKeys": ["lag.stuck.timeout.ms"]}
        described = client.call("DescribeConfigs", {"Resources": [asked]}, 4)
        self.assertEqual(described["Results"][0]["Configs"][0]["Value"], "30000000")
        join = {
            "GroupId": "h",
            "MemberId": "m",
            "RebalanceTimeoutMs": 10_000,
            "SubscribedTopicNames": ["t"],
            "TopicPartitions": [],
            "ServerAssignor": "assign_misbehaves",
        }
        wait_for("a coordinator", lambda: client.call("FindCoordinator", {"Key": "h"}, 3)["ErrorCode"] == 0)
        response = client.call("ConsumerGroupHeartbeat", join, 1)
        self.assertEqual(response["ErrorCode"], 0, f"{response}\n{self.pods[0].log()}")
        self.store(client)
        annotations = self.workload["spec"]["template"]["metadata"]["annotations"]
        self.assertIn("muster_shards_active", self.pods[0].get(int(annotations["prometheus.io/port"]), "/metrics")[1])
        self.pods.pop().delete()
        self.add_pod()
        self.assert_stored(self.connect(9092))

    def test_three_hosts_with_a_port_for_each_broker_keep_their_state_when_all_are_replaced(self):
        upstream = self.upstream()
        self.install(
            SEVERAL
            | {
                "upstream": {"bootstrapServers": [upstream.bootstrap], "brokerIds": [1]},
                "listener": {"host": self.address, "port": 19092},
                "options": {"offsets.topic.num.partitions": 6},
            }
        )
        self.assertEqual([budget["maxUnavailable"] for budget in self.budgets], [1])
        for pod in self.pods:
            wait_for("three hosts", lambda pod=pod: "\nmuster_hosts 3\n" in pod.get("admin", "/metrics")[1])
        (broker,) = self.connect(19092).call("Metadata", {}, 12)["Brokers"]
        self.assertEqual((broker["Host"], [19092, broker["Port"]]), (self.address, self.ports))
        self.store(self.connect(broker["Port"]))
        for _ in range(3):
            self.add_pod()
            self.pods.pop(0).delete()
        for _ in self.pods:
            self.assert_stored(self.connect(broker["Port"]))

    def test_haproxy_follows_the_pods_and_closes_the_connections_of_one_that_hangs(self):
        upstream = {"bootstrapServers": [self.upstream().bootstrap], "brokerIds": [1]}
        self.install(SEVERAL | {"hosts": 2, "upstream": upstream, "options": {"offsets.topic.num.partitions": 4}})
        services = self.server.items(f"{self.core}/services")
        (name,) = (each["metadata"]["name"] for each in services if each["spec"]["clusterIP"] == "None")
        self.address = new_address()
        service = f"{name}.{self.namespace}.svc.cluster.local"
        start_balancer(f"{self.address}:9092-9094", service, self.pods, self.folder, self.cleanup)

        def served(port):
            with suppress(OSError):
                client = self.connect(port)
                return client.call("Metadata", {}, 12) and client

        self.store(wait_for("a pod at the broker's port", lambda: served(9094)))
        for _ in range(2):
            self.add_pod()
            self.pods.pop(0).delete()
        self.pods.pop().delete()
        client = wait_for("the new pod", lambda: served(9092))
        self.assert_stored(client)
        self.pods[0].process.send_signal(signal.SIGSTOP)
        self.cleanup.callback(self.pods[0].process.send_signal, signal.SIGCONT)
        with suppress(ConnectionResetError):
            self.assertEqual(client.socket.recv(1), b"")

    def test_two_hosts_serve_one_port_with_logins_and_the_proxy_protocol(self):
        subprocess.run(
            [
                "openssl",
                "req",
                "-x509",
                "-newkey",
                "rsa:2048",
                "-noenc",
                "-subj",
                "/CN=kafka",
                "-CA",
                "ca.pem",
                "-CAkey",
                "ca.key",
                "-addext",
                "subjectAltName=DNS:*.kafka.test",
                "-keyout",
                "wild.key",
                "-out",
                "wild.pem",
            ],
            cwd=self.certificates,
            check=True,
            capture_output=True,
        )
        for name, text in {
            "users": "muster=muster-secret\nalice=alice-secret\n",
            "password": "muster-secret",
            "token": "t" * 32,
        }.items():
            (self.certificates / name).write_text(text)
        self.secret("tls", {"tls.crt": "wild.pem", "tls.key": "wild.key"})
        self.secret("login", {"password": "password"})
        self.secret("admin", {"token": "token"})
        upstream = self.upstream(
            {"listener.security": "SASL_PLAINTEXT", "sasl.users.file": self.certificates / "users"}
        )
        self.install(
            SEVERAL
            | {
                "hosts": 2,
                "upstream": {"bootstrapServers": [upstream.bootstrap], "securityProtocol": "SASL_PLAINTEXT"},
                "listener": {
                    "host": "bootstrap.kafka.test",
                    "port": 8443,
                    "security": "SASL_SSL",
                    "tlsSecret": "tls",
                    "nodeHosts": "b{node}.kafka.test",
                    "proxyProtocolFrom": ["127.0.0.0/8"],
                },
                "service": {"type": "LoadBalancer"},
                "admin": {"tokenSecret": "admin"},
                "secrets": ["login"],
                "options": {
                    "upstream.sasl.username": "muster",
                    "upstream.sasl.password.file": "/etc/muster/secrets/login/password",
                    "offsets.topic.num.partitions": 4,
                    "group.initial.rebalance.delay.ms": 0,
                },
            },
            header=b"PROXY TCP4 192.0.2.7 192.0.2.1 40000 8443\r\n",
        )
        self.assertEqual(self.ports, [8443])
        (broker,) = (
            self.connect(8443, "bootstrap.kafka.test").log_in_with_plain("alice").call("Metadata", {}, 12)["Brokers"]
        )
        self.assertEqual((broker["Host"], broker["Port"]), ("b1.kafka.test", 8443))
        client = self.connect(8443, broker["Host"]).log_in_with_plain("alice")
        join = {
            "GroupId": "g",
            "SessionTimeoutMs": 300_000,
            "RebalanceTimeoutMs": 300_000,
            "ProtocolType": "p",
            "Protocols": [{"Name": "p"}],
        }
        wait_for("the join", lambda: client.call("JoinGroup", join, 3)["ErrorCode"] == 0)
        self.assertEqual(
            client.call("DescribeGroups", {"Groups": ["g"]}, 5)["Groups"][0]["Members"][0]["ClientHost"], "/192.0.2.7"
        )
        self.assertEqual(self.pods[0].get("admin", "/metrics")[0], 401)
        self.assertEqual(self.pods[0].get("admin", "/metrics", {"Authorization": "Bearer " + "t" * 32})[0], 200)

    def test_a_host_gets_further_variables_and_volumes_and_an_image_by_its_digest(self):
        digest = "sha256:" + "0" * 64
        (self.claims["assignors"] / "token").write_text("t" * 32)
        self.install(
            {
                "image": {"repository": "muster", "digest": digest},
                "env": [{"name": "MUSTER_ADMIN_TOKEN_FILE", "value": "/srv/more/token"}],
                "volumes": [{"name": "more", "persistentVolumeClaim": {"claimName": "assignors"}}],
                "volumeMounts": [{"name": "more", "mountPath": "/srv/more"}],
            }
        )
        self.assertEqual(self.pods[0].container["image"], f"muster@{digest}")
        self.assertEqual(self.pods[0].get("admin", "/metrics")[0], 401)

    def test_a_pod_has_its_service_account_and_user(self):
        self.server.create(f"{self.core}/serviceaccounts", {"metadata": {"name": "kafka"}})
        self.install({"serviceAccountName": "kafka", "userId": 1000680000})
        pod = self.workload["spec"]["template"]["spec"]
        self.assertEqual(pod["serviceAccountName"], "kafka")
        self.assertEqual([pod["securityContext"][key] for key in IDS], [1000680000] * 3)

    def test_openshift_assigns_the_ids_unless_the_values_name_one(self):
        openshift = ["--api-versions=security.openshift.io/v1"]
        for flags, values, ids in [([], {}, ["65532"] * 3), (openshift, {}, []), (openshift, {"userId": 7}, ["7"] * 3)]:
            rendered = self.server.helm("template", CHART, *flags, values=IMAGE | values).stdout
            self.assertIn("runAsNonRoot: true", rendered)
            self.assertEqual(re.findall(rf"(?:{'|'.join(IDS)}): (.*)", rendered), ids)

    def test_another_chart_can_depend_on_it_with_a_condition(self):
        parent = self.folder / "shop"
        shutil.copytree(CHART, parent / "charts/muster")
        (parent / "Chart.yaml").write_text(
            "{apiVersion: v2, name: shop, version: 1.0.0,"
            " dependencies: [{name: muster, version: '*', condition: muster.enabled}]}"
        )
        for own in IMAGE | {"enabled": True}, {"enabled": False}:
            result = self.server.helm("template", parent, values={"global": {"region": "eu"}, "muster": own})
            self.assertEqual(result.returncode, 0, result.stdout)
            self.assertEqual("kind: StatefulSet" in result.stdout, own["enabled"])

    def test_the_service_monitor_sends_the_admin_token(self):
        values = IMAGE | {"metrics": {"serviceMonitor": {"enabled": True}}, "admin": {"tokenSecret": "admin"}}
        rendered = self.server.helm("template", CHART, values=values).stdout
        self.assertRegex(rendered, r'(?s)kind: ServiceMonitor.*credentials: \{name: "admin", key: token\}')
        self.assertNotIn("prometheus.io/scrape", rendered)

    def test_the_chart_has_the_version_of_the_program(self):
        version = re.search(r'^appVersion: "(.*)"', (CHART / "Chart.yaml").read_text(), re.MULTILINE)[1]
        self.assertIn(version, subprocess.check_output([MUSTER, "--version"], text=True).split())

    def test_each_mistake_is_refused_by_name(self):
        tls = {"security": "SSL", "tlsSecret": "tls"}
        for text, values in [
            ("set image.repository", {"image": {"repository": ""}}),
            ("digest", {"image": {"repository": "muster", "digest": "abc"}}),
            ("set image.digest", {"image": {"repository": "muster@sha256"}}),
            ("env", {"env": [{"name": "A", "value": 1}]}),
            ("env: A is given twice", {"env": [{"name": "A", "value": "x"}] * 2}),
            ("volumes: data is given twice", {"volumes": [{"name": "data", "emptyDir": {}}]}),
            ("volumeMounts: /tmp is given twice", {"volumeMounts": [{"name": "data", "mountPath": "/tmp/"}]}),
            ("add that to volumes", {"volumeMounts": [{"name": "more", "mountPath": "/more"}]}),
            ("add it to volumeMounts", {"volumes": [{"name": "more", "emptyDir": {}}]}),
            ("replicas", {"replicas": 3}),
            ("nodehosts", {"listener": {"nodehosts": "b{node}.test"}}),
            ("hosts", {"hosts": 0}),
            ("userId", {"userId": 0}),
            ("userId", {"userId": "muster"}),
            ("serviceAccountName", {"serviceAccountName": "Kafka Hosts"}),
            ("security", {"listener": {"security": "TLS"}}),
            ("bootstrapServers", {"upstream": {"bootstrapServers": ["kafka"], "brokerIds": [1]}}),
            ("nodeHosts", GATEWAY | {"listener": tls | {"nodeHosts": "*.kafka.test"}}),
            ("proxyProtocolFrom", {"listener": {"proxyProtocolFrom": ["balancer"]}}),
            ("options", {"options": {"group": {"max.size": 1}}}),
            ("need a clusterName", GATEWAY | {"hosts": 2}),
            ("peer.tlsSecret", GATEWAY | {"clusterName": "test"}),
            ("need upstream.bootstrapServers", SEVERAL),
            ("either upstream.brokerIds", {"upstream": {"bootstrapServers": ["kafka:9092"]}}),
            ("either upstream.brokerIds", GATEWAY | {"listener": tls | {"nodeHosts": "b{node}.test"}}),
            ("no port for broker 551", {"upstream": GATEWAY["upstream"] | {"brokerIds": [551]}}),
            ("need listener.security SSL", {"listener": {"nodeHosts": "b{node}.test"}}),
            ("set listener.tlsSecret", {"listener": {"security": "SSL"}}),
            ("both use SASL", GATEWAY | {"listener": {"security": "SASL_PLAINTEXT"}}),
            ("set admin.tokenSecret", {"listener": {"security": "SASL_PLAINTEXT"}}),
            ("set admin.tokenSecret", {"listener": tls | {"clientCaSecret": "ca"}}),
            ("set admin.tokenSecret", {"options": {"authorizer.class.name": "standard"}}),
            ("set admin.tokenSecret", GATEWAY | {"options": {"upstream.ssl.certificate.location": "/muster.pem"}}),
            ("set listener.host", {"service": {"type": "LoadBalancer"}}),
            ("assignors.volume", {"assignors": {"plugins": [{"path": "mine.so"}]}}),
            ("match", {"groups": [{"config": {"consumer.assignor.name": "range"}}]}),
            ("set clusterName in place", {"options": {"cluster.name": "test"}}),
            ("the Secret login", {"options": {"sasl.users.file": "/etc/muster/secrets/login/users"}}),
        ]:
            with self.subTest(values):
                result = self.server.helm("template", CHART, values=IMAGE | values)
                self.assertNotEqual(result.returncode, 0)
                self.assertIn(text, result.stdout)


if __name__ == "__main__":
    unittest.main()
