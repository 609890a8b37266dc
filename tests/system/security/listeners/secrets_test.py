"""Files with secrets as people type them, and what the host says about wrong settings."""

import json
import socket
import unittest

from fixture import SASL_AUTHENTICATE, HostTest, error_of, handshake
from support.host import MUSTER
from support.kafka_wire import frame

USERS = ("listener.security=SASL_PLAINTEXT", "sasl.users.file=users")
UPSTREAM = ("upstream.bootstrap.servers=127.0.0.1:1", "upstream.security.protocol=SASL_PLAINTEXT")
LOGIN = (*UPSTREAM, "listener.security=SASL_PLAINTEXT", "upstream.sasl.username=muster")
SECRET = "Zq7hunter2Zq7hunter2"


class Secrets(HostTest):
    def logs_in(self, user: bytes, password: bytes) -> bool:
        client = self.connect()
        client.ask(handshake())
        message = b"\0" + user + b"\0" + password
        return error_of(client.ask(frame(SASL_AUTHENTICATE, 0, len(message).to_bytes(4) + message))) == 0

    def test_a_doubtful_password_works_as_written_and_its_line_is_named(self) -> None:
        users = self.folder / "users"
        users.write_text("")
        self.serve("embedded", *USERS)
        for form in (
            '"%s"',
            "'%s'",
            "\u201c%s\u201d",
            "%s ",
            " %s",
            "%s\t",
            "%s # ops",
            "%s;",
            "%s\u00a0",
            "%s\rb=c",
            "${%s}",
        ):
            password = (form % SECRET).encode()
            users.write_bytes(b"# users\nadmin=" + password + b"\n")
            code, output = self.reload()
            self.assertEqual(code, 0, output)
            self.assertIn("warning: sasl.users.file 'users': line 2: the password has", output)
            self.assertTrue(self.logs_in(b"admin", password), form)
            self.assertNotIn(SECRET, output + self.host.log())
        self.assertIn("line 2: the password has", self.check("embedded", *USERS)[1])

    def test_a_reload_names_the_users_that_changed(self) -> None:
        users = self.folder / "users"
        users.write_text("same=one\nchanged=two\ngone=three\n")
        self.serve("embedded", *USERS, "log.level=warn")
        users.write_bytes(f"same=one\rchanged={SECRET}\rnew=four\r".encode())
        report = json.loads(self.run_muster([str(MUSTER), "reload", "--data-dir", "data", "--json"])[1])
        changes = ["changed the password of user 'changed'", "added user 'new'", "removed user 'gone'"]
        self.assertEqual(
            report,
            {
                "changes": changes,
                "need_restart": [],
                "warnings": [],
                "reassigned_groups": 0,
                "error": None,
                "live_groups": 0,
                "tried_groups": 0,
                "failed_groups": 0,
            },
        )
        self.assertTrue(self.logs_in(b"changed", SECRET.encode()))
        self.assertEqual(self.reload(), (0, "reloaded: nothing to apply\n"))

    def test_the_token_and_the_upstream_password_are_read_alike(self) -> None:
        (self.folder / "token").write_text(f"\ufeff\n {SECRET}\r\n")
        (self.folder / "password").write_text(SECRET)
        self.serve("embedded", *LOGIN, "upstream.sasl.password.file=password", "admin.token_file=token")
        self.assertIn("200 OK", self.http("GET /api/v1/plugins", f"Authorization: Bearer {SECRET}\r\n"))
        for name in ("token", "password"):
            (self.folder / name).write_text(f'"{SECRET}"\n')
        output = self.reload()[1]
        self.assertIn("'token' line 1: the token has quotes", output)
        self.assertIn("'password' line 1: the password has quotes", output)
        self.assertIn("replaced the contents of upstream.sasl.password.file", output)
        self.assertNotIn(SECRET, output + self.host.log())

    def test_no_message_quotes_a_secret(self) -> None:
        muster = str(MUSTER)
        attempts = [
            [muster, verb, "--set", *words]
            for verb in ("check", "serve")
            for words in (
                [f"upstream.sasl.password={SECRET}"],
                [f"upstream.sasl.pw={SECRET}"],
                [f"upstream.sasl.password:{SECRET}"],
                ["upstream.sasl.password", SECRET],
                ["node.id=1", f"--password={SECRET}"],
                ["node.id=1", "none.toml", "--token", SECRET],
                [f"listener.bind=me:{SECRET}@host:1"],
                [f"upstream.bootstrap.servers=me:{SECRET}@host:1"],
                [f"admin.key=-----BEGIN PRIVATE KEY-----{SECRET}"],
            )
        ]
        for sets in (
            (f"admin.token_file={self.folder}/{SECRET}",),
            (f"sasl.users.file=admin={SECRET}",),
            (*LOGIN, f"upstream.sasl.password.file={SECRET}"),
        ):
            attempts.append(self.command("check", "embedded", sets))
        lines = [
            f"pw = {SECRET}",
            f"pw = t{SECRET}",
            f'pw = "a"{SECRET}',
            f"{SECRET}==",
            "pw = 77777777777777777777777",
        ]
        for number, line in enumerate([*lines, f'pw = "a"\npw = "{SECRET}"']):
            (self.folder / f"{number}.toml").write_text(f"[options]\n{line}\n")
            attempts.append([muster, "check", f"{number}.toml"])
        (self.folder / "a.properties").write_text(f"{SECRET}\nnode.id=1 password={SECRET}\n")
        (self.folder / "b.properties").write_text(f"{SECRET}\nnum.partitions=0\n")
        (self.folder / "client").write_text(f"security.protocol=SSL sasl.password={SECRET}\n")
        attempts += [[muster, "check", name] for name in ("a.properties", "b.properties")]
        attempts.append([muster, "group", "list", "--server", "127.0.0.1:1", "--command-config", "client"])
        for words in attempts:
            code, output = self.run_muster(words)
            self.assertIn(code, (2, 3), output)
            self.assertNotRegex(output, "Zq7|7777|'Z'")
        for words in (
            [muster, "config", "show", "--json", "--set", f"admin.token_file={SECRET}"],
            [muster, "config", "show", "--set", f"admin.token_file={SECRET}"],
        ):
            output = self.run_muster(words)[1]
            self.assertIn("[hidden]", output)
            self.assertNotIn(SECRET, output)

    def test_serve_exits_as_check_does_unless_a_restart_may_help(self) -> None:
        (self.folder / "users").write_text("alice\n")
        (self.folder / "token").write_text("short")
        for sets in (
            USERS,
            UPSTREAM,
            ("admin.token_file=token",),
            ("listener.security=SSL", "listener.certificate=none.pem"),
            ("authorizer.class.name=standard", "super.users=admin"),
            ("peer.bind=127.0.0.1:0",),
            ("host.data_dir=token/data",),
        ):
            codes = [self.run_muster(self.command(verb, "embedded", sets))[0] for verb in ("check", "serve")]
            self.assertEqual(codes, [3, 3], sets)
        taken = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        bind = f"listener.bind=127.0.0.1:{taken.getsockname()[1]}"
        for passing in ((bind,), (bind, UPSTREAM[0], "host.data_dir=gateway")):
            self.assertEqual(self.run_muster(self.command("serve", "embedded", passing))[0], 1, passing)
        self.serve("embedded")
        self.assertEqual(self.run_muster(self.command("serve", "embedded", ()))[0], 1)


if __name__ == "__main__":
    unittest.main()
