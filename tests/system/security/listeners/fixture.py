"""Starts `muster serve` with the scripted broker, and sends it frames that no schema describes."""

import socket
import ssl
import struct
import subprocess
import tempfile
import unittest
from pathlib import Path

from support.host import BUILD, MUSTER, Host, command_line
from support.kafka_wire import frame, open_socket, read_frame, trusting
from support.wait import TIMEOUT_S

METADATA, SASL_HANDSHAKE, API_VERSIONS, SASL_AUTHENTICATE = 3, 17, 18, 36


def handshake(mechanism: bytes = b"PLAIN", version: int = 1) -> bytes:
    return frame(SASL_HANDSHAKE, version, struct.pack(">h", len(mechanism)) + mechanism)


def authenticate(command: str) -> bytes:
    return frame(SASL_AUTHENTICATE, 0, struct.pack(">i", len(command)) + command.encode())


def error_of(response: bytes | None) -> int | None:
    return None if response is None else int.from_bytes(response[:2])


def settings_of(sets: tuple[str, ...]) -> dict[str, str]:
    return dict(item.split("=", 1) for item in sets)


class Client:
    def __init__(self, connection: socket.socket) -> None:
        self.socket = connection

    def receive(self) -> bytes | None:
        """Returns the next response's body, or None if the connection was closed."""
        try:
            return read_frame(self.socket)[8:]
        except ConnectionError, ssl.SSLError:
            return None

    def ask(self, request: bytes) -> bytes | None:
        try:
            self.socket.sendall(request)
        except ConnectionError, ssl.SSLError:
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

    host: Host

    def setUp(self) -> None:
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def make_certificates(self) -> None:
        subprocess.run([Path(__file__).parent.parent / "certificates.sh", self.folder], check=True)

    def config(self, broker: str) -> Path:
        config = self.folder / "muster.toml"
        config.write_text(
            f"""defaults = false
            [[plugin]]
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
        return config

    def command(self, verb: str, broker: str, sets: tuple[str, ...]) -> list[str]:
        return command_line([verb, self.config(broker)], settings_of(sets))

    def run_muster(self, words: list[str]) -> tuple[int, str]:
        done = subprocess.run(words, cwd=self.folder, capture_output=True, text=True, timeout=TIMEOUT_S, check=False)
        return done.returncode, done.stdout + done.stderr

    def check(self, broker: str, *sets: str) -> tuple[int, str]:
        return self.run_muster(self.command("check", broker, sets))

    def reload(self) -> tuple[int, str]:
        return self.run_muster([str(MUSTER), "reload", "--data-dir", "data"])

    def serve(self, broker: str, *sets: str) -> None:
        self.host = self.enterContext(Host(self.folder, settings_of(sets), [self.config(broker)], name="data").start())

    def tls(self, ca: str = "ca", certificate: str = "") -> ssl.SSLContext:
        context = trusting(self.folder / f"{ca}.pem")
        if certificate:
            name = self.folder / certificate
            context.load_cert_chain(f"{name}.pem", f"{name}.key")
        return context

    def connect(self, port: int = 0, tls: ssl.SSLContext | None = None) -> Client:
        return Client(self.enterContext(open_socket(f"127.0.0.1:{port or self.host.port}", tls)))

    def connect_locally(self) -> Client:
        connection = self.enterContext(socket.socket(socket.AF_UNIX))
        connection.settimeout(TIMEOUT_S)
        connection.connect(str(self.folder / "data/muster.sock"))
        return Client(connection)

    def http(self, line: str, header: str = "", tls: ssl.SSLContext | None = None) -> str:
        connection = self.enterContext(open_socket(self.host.admin, tls))
        connection.sendall(f"{line} HTTP/1.1\r\n{header}Connection: close\r\n\r\n".encode())
        with connection.makefile("rb") as response:
            return response.read().decode()

    def metric(self, name: str) -> float:
        return float(self.host.http("GET", "/metrics").text.split(f"\n{name} ")[1].split()[0])
