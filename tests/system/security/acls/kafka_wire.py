"""A Kafka connection that sends any version of any API, as dictionaries, from the JSON schemas."""
import base64
import hashlib
import hmac
import io
import json
import os
import socket
import ssl
import struct
from pathlib import Path
from typing import Any

Message = dict[str, Any]

HERE = Path(__file__).resolve().parent
NUMBERS = {'bool': '?', 'int8': 'b', 'int16': 'h', 'uint16': 'H', 'int32': 'i', 'int64': 'q',
           'float64': 'd'}
BLOBS = ('string', 'bytes', 'records')
SCRAM_ITERATIONS = 4096


def load_schemas() -> dict[str, Message]:
    paths = (HERE / '../../../../protocol/schemas').glob('*/*.json')
    schemas = [json.loads(path.read_text()) for path in paths]
    schemas += json.loads((HERE / 'register_schemas.json').read_text())
    return {schema['name']: schema for schema in schemas}


SCHEMAS = load_schemas()


def covers(versions: str, version: int) -> bool:
    if versions == 'none':
        return False
    if versions.endswith('+'):
        return version >= int(versions[:-1])
    first, _, last = versions.partition('-')
    return int(first) <= version <= int(last or first)


def api_key(api: str) -> int:
    return int(SCHEMAS[api + 'Request']['apiKey'])


def varint(value: int) -> bytes:
    return bytes([value]) if value < 0x80 else bytes([value & 0x7f | 0x80]) + varint(value >> 7)


def read_varint(source: io.BytesIO) -> int:
    byte = source.read(1)[0]
    return byte if byte < 0x80 else byte & 0x7f | read_varint(source) << 7


def skip_tags(source: io.BytesIO) -> None:
    for _ in range(read_varint(source)):
        read_varint(source)
        source.read(read_varint(source))


class Codec:
    """One version of one message. Tagged fields are neither written nor read."""

    def __init__(self, name: str, version: int) -> None:
        self.schema = SCHEMAS[name]
        self.version = version
        self.flexible = covers(self.schema['flexibleVersions'], version)
        self.common = {common['name']: common for common in self.schema.get('commonStructs', [])}

    def fields(self, owner: Message, kind: str) -> list[Message]:
        return [field for field in self.common.get(kind, owner)['fields']
                if covers(field['versions'], self.version) and 'tag' not in field]

    def is_nullable(self, field: Message) -> bool:
        return covers(field.get('nullableVersions', 'none'), self.version)

    def default(self, field: Message) -> Any:
        kind, text = field['type'], field.get('default', '')
        if self.is_nullable(field):
            return None
        if kind == 'bool':
            return text in ('true', True)
        if kind in NUMBERS:
            return int(str(text or 0), 0)
        return bytes(16) if kind == 'uuid' else b'' if kind in BLOBS else {}

    def encode(self, message: Message) -> bytes:
        """A missing field is null where that is allowed. Keys of other versions are ignored."""
        return self.write(self.schema, '', message)

    def write(self, field: Message, kind: str, value: Any) -> bytes:
        if kind in NUMBERS:
            return struct.pack('>' + NUMBERS[kind], value)
        if kind == 'uuid':
            return bytes(value)
        if kind in BLOBS or kind.startswith('[]'):
            value = value.encode() if isinstance(value, str) else value
            size = -1 if value is None else len(value)
            head = (varint(size + 1) if self.flexible
                    else struct.pack('>h' if kind == 'string' else '>i', size))
            if kind in BLOBS:
                return head + bytes(value or b'')
            return head + b''.join(self.write(field, kind[2:], one) for one in value or [])
        if value is None:
            return b'\xff'
        out = b'\x01' if kind == field['type'] and self.is_nullable(field) else b''
        for one in self.fields(field, kind):
            given = value[one['name']] if one['name'] in value else self.default(one)
            out += self.write(one, one['type'], given)
        return out + b'\0' * self.flexible

    def decode(self, source: io.BytesIO) -> Message:
        message: Message = self.read(self.schema, '', source)
        if source.read():
            raise ValueError(f'{self.schema["name"]} v{self.version} has trailing bytes')
        return message

    def read(self, field: Message, kind: str, source: io.BytesIO) -> Any:
        if kind in NUMBERS:
            form = '>' + NUMBERS[kind]
            return struct.unpack(form, source.read(struct.calcsize(form)))[0]
        if kind == 'uuid':
            return source.read(16)
        if kind in BLOBS or kind.startswith('[]'):
            size = (read_varint(source) - 1 if self.flexible
                    else self.read(field, 'int16' if kind == 'string' else 'int32', source))
            if size < 0:
                return None
            if kind in BLOBS:
                return source.read(size).decode() if kind == 'string' else source.read(size)
            return [self.read(field, kind[2:], source) for _ in range(size)]
        if kind == field['type'] and self.is_nullable(field) and source.read(1) == b'\xff':
            return None
        out = {one['name']: self.read(one, one['type'], source) for one in self.fields(field, kind)}
        if self.flexible:
            skip_tags(source)
        return out


def salted_password(user: str, salt: bytes) -> bytes:
    """Every user's password is NAME-secret."""
    return hashlib.pbkdf2_hmac('sha256', f'{user}-secret'.encode(), salt, SCRAM_ITERATIONS)


class LoginError(Exception):
    pass


class Connection:
    """Logs in with SASL if there is a `user`, over TLS if `ca` names a file. A closed connection raises EOFError."""

    client_id = b'acls'

    def __init__(self, address: str, ca: str | None, user: str | None, scram: bool = True) -> None:
        host, _, port = address.rpartition(':')
        self.socket = socket.create_connection((host, int(port)), timeout=60)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        if ca:
            context = ssl.create_default_context(cafile=ca)
            self.socket = context.wrap_socket(self.socket, server_hostname=host)
        self.input = self.socket.makefile('rb')
        self.versions = {api['ApiKey']: range(api['MinVersion'], api['MaxVersion'] + 1)
                         for api in self.call('ApiVersions', {}, 0)['ApiKeys']}
        if user is None:
            return
        self.call('SaslHandshake', {'Mechanism': 'SCRAM-SHA-256' if scram else 'PLAIN'})
        if scram:
            self.log_in_with_scram(user)
        else:
            self.authenticate(f'\0{user}\0{user}-secret')

    def close(self) -> None:
        self.input.close()
        self.socket.close()

    def authenticate(self, text: str) -> str:
        response = self.call('SaslAuthenticate', {'AuthBytes': text})
        if response['ErrorCode'] != 0:
            raise LoginError(response['ErrorMessage'])
        return str(response['AuthBytes'].decode())

    def log_in_with_scram(self, user: str) -> None:
        first = f'n={user},r={os.urandom(12).hex()}'
        challenge = self.authenticate('n,,' + first)
        attributes = {part[0]: part[2:] for part in challenge.split(',')}
        final = f'c=biws,r={attributes["r"]}'
        salted = salted_password(user, base64.b64decode(attributes['s']))
        key = hmac.digest(salted, b'Client Key', 'sha256')
        signature = hmac.digest(hashlib.sha256(key).digest(),
                                f'{first},{challenge},{final}'.encode(), 'sha256')
        proof = bytes(a ^ b for a, b in zip(key, signature, strict=True))
        self.authenticate(f'{final},p={base64.b64encode(proof).decode()}')

    def call(self, api: str, request: Message, version: int | None = None) -> Message:
        """Uses the server's newest version unless one is given."""
        if version is None:
            version = self.versions[api_key(api)][-1]
        codec = Codec(api + 'Request', version)
        frame = struct.pack('>hhih', api_key(api), version, 1, len(self.client_id)) + self.client_id
        frame += b'\0' * codec.flexible + codec.encode(request)
        self.socket.sendall(struct.pack('>i', len(frame)) + frame)
        size = self.input.read(4)
        if not size:
            raise EOFError(f'the server closed the connection after {api} v{version}')
        source = io.BytesIO(self.input.read(int.from_bytes(size)))
        source.read(4)
        if codec.flexible and api != 'ApiVersions':
            skip_tags(source)
        return Codec(api + 'Response', version).decode(source)
