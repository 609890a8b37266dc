"""The Kafka wire client of the Python tests. It sends any version of any API, as dictionaries, from the JSON schemas."""

import base64
import hashlib
import hmac
import io
import json
import os
import socket
import ssl
import struct
from collections import deque
from pathlib import Path
from typing import Any, Self

from support.wait import TIMEOUT_S

Message = dict[str, Any]

HERE = Path(__file__).resolve().parent
NUMBERS = {"bool": "?", "int8": "b", "int16": "h", "uint16": "H", "int32": "i", "int64": "q", "float64": "d"}
BLOBS = ("string", "bytes", "records")
SCRAM_ITERATIONS = 4096


def load_schemas() -> dict[str, Message]:
    paths = (HERE / "../../protocol/schemas").glob("*/*.json")
    schemas = [json.loads(path.read_text()) for path in paths]
    schemas += json.loads((HERE / "register_schemas.json").read_text())
    return {schema["name"]: schema for schema in schemas}


SCHEMAS = load_schemas()


def covers(versions: str, version: int) -> bool:
    if versions == "none":
        return False
    if versions.endswith("+"):
        return version >= int(versions[:-1])
    first, _, last = versions.partition("-")
    return int(first) <= version <= int(last or first)


def api_key(api: str) -> int:
    return int(SCHEMAS[api + "Request"]["apiKey"])


def errors_in(value: object) -> set[int]:
    """Returns the error codes at all levels of a response."""
    if isinstance(value, dict):
        return ({value.get("ErrorCode", 0)} | errors_in(list(value.values()))) - {0}
    return set().union(*map(errors_in, value)) if isinstance(value, list) else set()


def varint(value: int) -> bytes:
    return bytes([value]) if value < 0x80 else bytes([value & 0x7F | 0x80]) + varint(value >> 7)


def read_varint(source: io.BytesIO) -> int:
    byte = source.read(1)[0]
    return byte if byte < 0x80 else byte & 0x7F | read_varint(source) << 7


def skip_tags(source: io.BytesIO) -> None:
    for _ in range(read_varint(source)):
        read_varint(source)
        source.read(read_varint(source))


class Codec:
    """One version of one message. Tagged fields are neither written nor read."""

    def __init__(self, name: str, version: int) -> None:
        self.schema = SCHEMAS[name]
        self.version = version
        self.flexible = covers(self.schema["flexibleVersions"], version)
        self.common = {common["name"]: common for common in self.schema.get("commonStructs", [])}

    def fields(self, owner: Message, kind: str) -> list[Message]:
        return [
            field
            for field in self.common.get(kind, owner)["fields"]
            if covers(field["versions"], self.version) and "tag" not in field
        ]

    def is_nullable(self, field: Message) -> bool:
        return covers(field.get("nullableVersions", "none"), self.version)

    def default(self, field: Message) -> Any:
        kind, text = field["type"], field.get("default", "")
        if self.is_nullable(field):
            return None
        if kind == "bool":
            return text in ("true", True)
        if kind in NUMBERS:
            return int(str(text or 0), 0)
        return bytes(16) if kind == "uuid" else b"" if kind in BLOBS else {}

    def encode(self, message: Message) -> bytes:
        """A missing field is null where that is allowed. Keys of other versions are ignored."""
        return self.write(self.schema, "", message)

    def write(self, field: Message, kind: str, value: Any) -> bytes:
        if kind in NUMBERS:
            return struct.pack(">" + NUMBERS[kind], value)
        if kind == "uuid":
            return bytes(value)
        if kind in BLOBS or kind.startswith("[]"):
            value = value.encode() if isinstance(value, str) else value
            size = -1 if value is None else len(value)
            head = varint(size + 1) if self.flexible else struct.pack(">h" if kind == "string" else ">i", size)
            if kind in BLOBS:
                return head + bytes(value or b"")
            return head + b"".join(self.write(field, kind[2:], one) for one in value or [])
        if value is None:
            return b"\xff"
        out = b"\x01" if kind == field["type"] and self.is_nullable(field) else b""
        for one in self.fields(field, kind):
            given = value[one["name"]] if one["name"] in value else self.default(one)
            out += self.write(one, one["type"], given)
        return out + b"\0" * self.flexible

    def decode(self, source: io.BytesIO) -> Message:
        message: Message = self.read(self.schema, "", source)
        if source.read():
            raise ValueError(f"{self.schema['name']} v{self.version} has trailing bytes")
        return message

    def read(self, field: Message, kind: str, source: io.BytesIO) -> Any:
        if kind in NUMBERS:
            form = ">" + NUMBERS[kind]
            return struct.unpack(form, source.read(struct.calcsize(form)))[0]
        if kind == "uuid":
            return source.read(16)
        if kind in BLOBS or kind.startswith("[]"):
            size = (
                read_varint(source) - 1
                if self.flexible
                else self.read(field, "int16" if kind == "string" else "int32", source)
            )
            if size < 0:
                return None
            if kind in BLOBS:
                return source.read(size).decode() if kind == "string" else source.read(size)
            return [self.read(field, kind[2:], source) for _ in range(size)]
        if kind == field["type"] and self.is_nullable(field) and source.read(1) == b"\xff":
            return None
        out = {one["name"]: self.read(one, one["type"], source) for one in self.fields(field, kind)}
        if self.flexible:
            skip_tags(source)
        return out


def salted_password(password: str, salt: bytes, iterations: int = SCRAM_ITERATIONS) -> bytes:
    return hashlib.pbkdf2_hmac("sha256", password.encode(), salt, iterations)


def frame(key: int, version: int, body: bytes = b"", correlation_id: int = 1, client_id: bytes = b"") -> bytes:
    """A request with its size. For a flexible version, `body` must begin with the header's tagged fields."""
    header = struct.pack(">hhih", key, version, correlation_id, len(client_id) or -1) + client_id
    return struct.pack(">i", len(header) + len(body)) + header + body


def read_frame(source: socket.socket) -> bytes:
    """Returns the next request or response with its size. A closed connection raises ConnectionError."""
    data = bytearray()
    while missing := (4 if len(data) < 4 else 4 + int.from_bytes(data[:4])) - len(data):
        if not (part := source.recv(missing)):
            raise ConnectionError("the peer closed the connection")
        data += part
    return bytes(data)


def trusting(ca: str | Path) -> ssl.SSLContext:
    """A TLS context for the certificates of certificates.sh."""
    context = ssl.create_default_context(cafile=ca)
    context.verify_flags &= ~ssl.VERIFY_X509_STRICT
    return context


def open_socket(address: str, tls: ssl.SSLContext | None = None) -> socket.socket:
    host, _, port = address.rpartition(":")
    plain = socket.create_connection((host, int(port)), TIMEOUT_S)
    plain.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    return tls.wrap_socket(plain, server_hostname="localhost") if tls else plain


class LoginError(Exception):
    """Its arguments are the error code and the message."""


class Connection:
    """Sends only what it is told to, and can pipeline requests. A closed connection raises ConnectionError."""

    client_id = b"test"

    def __init__(self, address: str, tls: ssl.SSLContext | None = None) -> None:
        self.socket = open_socket(address, tls)
        self.versions: dict[int, range] = {}
        self.sent = 0
        self._awaited: deque[tuple[str, int, int]] = deque()

    def close(self) -> None:
        self.socket.close()

    def negotiate(self) -> Self:
        """Reads the server's `versions`. From then on, a request without a version uses the newest."""
        self.versions = {
            api["ApiKey"]: range(api["MinVersion"], api["MaxVersion"] + 1)
            for api in self.call("ApiVersions", {}, 0)["ApiKeys"]
        }
        return self

    def send(self, api: str, request: Message, version: int | None = None) -> None:
        if version is None:
            version = self.versions[api_key(api)][-1]
        codec = Codec(api + "Request", version)
        self.sent += 1
        body = b"\0" * codec.flexible + codec.encode(request)
        self.socket.sendall(frame(api_key(api), version, body, self.sent, self.client_id))
        if request.get("Acks") != 0:
            self._awaited.append((api, version, self.sent))

    def receive(self) -> Message:
        source = io.BytesIO(read_frame(self.socket)[4:])
        api, version, correlation_id = self._awaited.popleft()
        assert int.from_bytes(source.read(4)) == correlation_id, f"the response to {api} is out of order"
        codec = Codec(api + "Response", version)
        if codec.flexible and api != "ApiVersions":
            skip_tags(source)
        return codec.decode(source)

    def call(self, api: str, request: Message, version: int | None = None) -> Message:
        self.send(api, request, version)
        return self.receive()

    def _sasl(self, api: str, request: Message, version: int) -> Message:
        response = self.call(api, request, version)
        if response["ErrorCode"] != 0:
            raise LoginError(response["ErrorCode"], response.get("ErrorMessage"))
        return response

    def log_in_with_plain(self, user: str) -> Self:
        """Every user of the tests has the password NAME-secret."""
        self._sasl("SaslHandshake", {"Mechanism": "PLAIN"}, 1)
        self._sasl("SaslAuthenticate", {"AuthBytes": f"\0{user}\0{user}-secret"}, 2)
        return self

    def log_in_with_scram(self, user: str, password: str | None, extensions: str = "") -> Self:
        """Without a password, the login is abandoned after its first step."""
        self._sasl("SaslHandshake", {"Mechanism": "SCRAM-SHA-256"}, 1)
        first = f"n={user.replace('=', '=3D').replace(',', '=2C')},r={os.urandom(12).hex()}{extensions}"
        challenge = self._sasl("SaslAuthenticate", {"AuthBytes": "n,," + first}, 2)["AuthBytes"].decode()
        if password is None:
            return self
        attributes = {part[0]: part[2:] for part in challenge.split(",")}
        final = f"c=biws,r={attributes['r']}"
        salted = salted_password(password, base64.b64decode(attributes["s"]), int(attributes["i"]))
        key = hmac.digest(salted, b"Client Key", "sha256")
        signature = hmac.digest(hashlib.sha256(key).digest(), f"{first},{challenge},{final}".encode(), "sha256")
        proof = base64.b64encode(bytes(a ^ b for a, b in zip(key, signature, strict=True))).decode()
        self._sasl("SaslAuthenticate", {"AuthBytes": f"{final},p={proof}"}, 2)
        return self
