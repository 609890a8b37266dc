"""Starts `muster serve` with the scripted broker, and speaks Kafka's framing to it."""

import os
import signal
import socket
import ssl
import struct
import subprocess
import tempfile
import time
import unittest
from collections.abc import Callable
from pathlib import Path

BUILD = Path(os.environ["BUILD_DIR"])
PATIENCE = 30.0
METADATA, SASL_HANDSHAKE, API_VERSIONS, SASL_AUTHENTICATE = 3, 17, 18, 36


def frame(key: int, version: int, body: bytes = b"") -> bytes:
    # The header ends with a null client id. Only the tests of refusals send flexible versions.
    return struct.pack(">ihhih", 10 + len(body), key, version, 7, -1) + body


def handshake(mechanism: bytes = b"PLAIN", version: int = 1) -> bytes:
    return frame(SASL_HANDSHAKE, version, struct.pack(">h", len(mechanism)) + mechanism)


def authenticate(command: str) -> bytes:
    return frame(SASL_AUTHENTICATE, 0, struct.pack(">i", len(command)) + command.encode())


def error_of(response: bytes | None) -> int | None:
    return None if response is None else int.from_bytes(response[:2])


class Client:
    def __init__(self, connection: socket.socket) -> None:
        self.socket = connection

    def _read(self, size: int) -> bytes | None:
        data = bytearray()
        while len(data) < size:
            try:
                part = self.socket.recv(size - len(data))
            except (ConnectionResetError, ssl.SSLError):
                return None
            if not part:
                return None
            data += part
        return bytes(data)

    def receive(self) -> bytes | None:
        """Returns the next response's body, or None if the connection was closed."""
        size = self._read(4)
        response = None if size is None else self._read(int.from_bytes(size))
        return None if response is None else response[4:]

    def ask(self, request: bytes) -> bytes | None:
        try:
            self.socket.sendall(request)
        except (ConnectionError, ssl.SSLError):
            return None
        return self.receive()

    def tell(self, command: str) -> str | None:
        response = self.ask(frame(METADATA, 0, command.encode()))
        return None if response is None else response.decode()

    def log_in(self, principal: str, lifetime_ms: int = 0) -> int | None:
        """Returns the first error code, or 0."""
        return error_of(self.ask(handshake())) or error_of(self.ask(authenticate(f"grant {principal} {lifetime_ms}")))


class HostTest(unittest.TestCase):
    """Runs each test in a directory of its own, which holds the files of certificates.sh."""

    process: subprocess.Popen[str]
    port: int
    admin_port: int

    def setUp(self) -> None:
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def make_certificates(self) -> None:
        subprocess.run([Path(__file__).parent.parent / "certificates.sh", self.folder], check=True)

    def command(self, verb: str, broker: str, sets: tuple[str, ...]) -> list[str]:
        config = self.folder / "muster.toml"
        config.write_text(
            f"""[[plugin]]
            name = "scripted"
            path = "{BUILD}/scripted_broker/scripted_broker.so"
            [[plugin]]
            name = "store"
            path = "{BUILD}/plugins/memory/memory.so"
            [bind]
            store = "store"
            broker = "scripted/{broker}"
            """
            if broker != "embedded"
            else ""
        )
        words = [str(BUILD / "bin/muster"), verb, str(config)]
        for item in ("listener.bind=127.0.0.1:0", "admin.bind=127.0.0.1:0", *sets):
            words += ["--set", item]
        return words

    def run_muster(self, words: list[str]) -> tuple[int, str]:
        done = subprocess.run(words, cwd=self.folder, capture_output=True, text=True, timeout=PATIENCE, check=False)
        return done.returncode, done.stdout + done.stderr

    def check(self, broker: str, *sets: str) -> tuple[int, str]:
        return self.run_muster(self.command("check", broker, sets))

    def reload(self) -> tuple[int, str]:
        return self.run_muster([str(BUILD / "bin/muster"), "reload", "--data-dir", "data"])

    def serve(self, broker: str, *sets: str) -> None:
        with (self.folder / "log").open("w") as log:
            self.process = subprocess.Popen(
                self.command("serve", broker, sets),
                cwd=self.folder,
                stdout=subprocess.PIPE,
                stderr=log,
                text=True,
            )
        self.addCleanup(self.stop)
        assert self.process.stdout is not None
        lines = [self.process.stdout.readline() for _ in range(2)]
        self.assertTrue(all(lines), self.log())
        self.port, self.admin_port = (int(line.rpartition(":")[2]) for line in lines)

    def stop(self) -> None:
        with self.process:
            self.process.send_signal(signal.SIGTERM)
            try:
                self.assertEqual(self.process.wait(PATIENCE), 0, self.log())
            finally:
                self.process.kill()

    def log(self) -> str:
        return (self.folder / "log").read_text()

    def await_that(self, condition: Callable[[], object]) -> None:
        deadline = time.monotonic() + PATIENCE
        while not condition():
            self.assertLess(time.monotonic(), deadline, self.log())
            time.sleep(0.02)

    def await_log(self, text: str) -> None:
        self.await_that(lambda: text in self.log())

    def tls(self, ca: str = "ca", certificate: str = "") -> ssl.SSLContext:
        context = ssl.create_default_context(cafile=self.folder / f"{ca}.pem")
        context.verify_flags &= ~ssl.VERIFY_X509_STRICT
        if certificate:
            name = self.folder / certificate
            context.load_cert_chain(f"{name}.pem", f"{name}.key")
        return context

    def connect(self, port: int = 0, tls: ssl.SSLContext | None = None) -> Client:
        connection = socket.create_connection(("127.0.0.1", port or self.port), PATIENCE)
        if tls is not None:
            connection = tls.wrap_socket(connection, server_hostname="localhost")
        return Client(self.enterContext(connection))

    def connect_locally(self) -> Client:
        connection = self.enterContext(socket.socket(socket.AF_UNIX))
        connection.settimeout(PATIENCE)
        connection.connect(str(self.folder / "data/muster.sock"))
        return Client(connection)

    def http(self, line: str, header: str = "", tls: ssl.SSLContext | None = None) -> str:
        connection = self.connect(self.admin_port, tls).socket
        connection.sendall(f"{line} HTTP/1.1\r\n{header}Connection: close\r\n\r\n".encode())
        with connection.makefile("rb") as response:
            return response.read().decode()

    def metric(self, name: str) -> float:
        return float(self.http("GET /metrics").split(f"\n{name} ")[1].split()[0])
