"""An ACL that names a host, with a second Muster as the upstream."""

import subprocess
import tempfile
import unittest
from pathlib import Path

from support.host import Host
from support.kafka_codes import ALL, ALLOW, DENY, GROUP, GROUP_AUTHORIZATION_FAILED, PREFIXED, READ, TOPIC
from support.wait import wait_for
from world import World, acl, error_codes

COMMON = {"bind.store": "memory", "listener.security": "SASL_PLAINTEXT", "super.users": "User:admin"}


class HostAcls(unittest.TestCase):
    authorization = "acls"

    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        for name, text in ("users", "admin=admin-secret"), ("password", "admin-secret"):
            (self.folder / name).touch(0o600)
            (self.folder / name).write_text(text)
        settings = COMMON | {"authorizer.class.name": "standard", "sasl.users.file": self.folder / "users"}
        self.upstream = self.enterContext(Host(self.folder, settings, name="upstream").start())

    def gateway(self, name, more=None):
        login = {
            "upstream.security.protocol": "SASL_PLAINTEXT",
            "upstream.sasl.mechanism": "PLAIN",
            "upstream.sasl.username": "admin",
            "upstream.sasl.password.file": self.folder / "password",
            "upstream.authorization": self.authorization,
        }
        return Host(self.folder, COMMON | login | (more or {}), ["--upstream", self.upstream.bootstrap], name=name)

    def test_it_refuses_its_principal_and_the_next_start_unless_overridden(self):
        first = self.enterContext(self.gateway("first").start())
        world = World(first.bootstrap, None)
        world.create_users(["alice", "bob", "probe"])
        rights = [
            acl("User:" + world.name(user), (GROUP, PREFIXED, world.prefix), ALL, ALLOW) for user in ("alice", "bob")
        ]
        with_host = acl("User:" + world.name("alice"), (TOPIC, PREFIXED, "t"), READ, DENY) | {
            "Host": "10.0.0.1",
            "HostFilter": "10.0.0.1",
        }

        def describe(user):
            request = {"Groups": [world.name("group")]}
            return set(error_codes(world.connection(user).call("DescribeGroups", request, 5)))

        def await_refused_principals(count):
            line = f"\nmuster_gateway_acl_refused_principals {count}\n"
            wait_for("the refusal", lambda: line in first.http("GET", "/metrics").text)

        world.set_acls([*rights, with_host])
        await_refused_principals(1)
        self.assertEqual(describe("alice"), {GROUP_AUTHORIZATION_FAILED})
        self.assertNotIn(30, describe("bob"))
        self.assertTrue(world.connection("bob").call("Metadata", {"Topics": []})["Brokers"])
        with self.assertRaises(ConnectionError):
            world.connections.pop("alice").call("Metadata", {"Topics": []})

        second = subprocess.run(self.gateway("second").words, capture_output=True, text=True, timeout=60)
        self.assertNotEqual(second.returncode, 0)
        self.assertRegex(second.stderr, "from 10.0.0.1 .* set upstream.acls.allow.hosts=true")
        with self.gateway("third", {"upstream.acls.allow.hosts": "true"}).start() as third:
            self.assertRegex(third.bootstrap, r"^127\.0\.0\.1:\d+$")

        world.set_acls(rights)
        await_refused_principals(0)
        self.assertNotIn(30, describe("alice"))
        self.assertTrue(world.connection("alice").call("Metadata", {"Topics": []})["Brokers"])


class HostAclsWhenAsking(HostAcls):
    authorization = "ask"


if __name__ == "__main__":
    unittest.main(warnings="ignore")
