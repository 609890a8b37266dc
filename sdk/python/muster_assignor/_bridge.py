"""The main loop of the process that runs a script for Muster. Muster's docs/bridge.md has the protocol."""

from __future__ import annotations

import faulthandler
import gc
import logging
import os
import re
import signal
import sys
import threading
import traceback
from typing import Any

from ._assignors import Assignor, flags_of
from ._fields import Fields, encode, encode_strings
from ._modules import Modules
from ._options import Option
from ._script import Script
from ._view import UsageError

PACKAGE = os.path.dirname(__file__)
LOG_ERROR = 3


class Connection:
    def __init__(self) -> None:
        # The script gets an empty standard input in place of the socket.
        self._reader, self._writer = open(os.dup(0), "rb"), open(os.dup(0), "wb")
        with open(os.devnull, "rb") as nothing:
            os.dup2(nothing.fileno(), 0)
        self._sending = threading.Lock()
        self._calling = threading.Lock()  # Keeps a call and its response together.

    def send(self, message: bytes) -> None:
        with self._sending:
            self._writer.write(len(message).to_bytes(4, "little") + message)
            self._writer.flush()

    def receive(self) -> Fields:
        size = self._reader.read(4)
        if not size:
            os._exit(0)  # sys.exit would wait for the script's threads.
        return Fields(self._reader.read(int.from_bytes(size, "little")))

    def call(self, message: bytes) -> Fields:
        with self._calling:
            self.send(message)
            return self.receive()

    def log(self, level: int, text: str) -> None:
        self.send(encode(type="log", level=level, text=text))


class HostLog(logging.Handler):
    def __init__(self, connection: Connection) -> None:
        super().__init__()
        self._connection, self._pid = connection, os.getpid()

    def emit(self, record: logging.LogRecord) -> None:
        try:
            if os.getpid() == self._pid:
                self._connection.log(min(max(record.levelno // 10 - 1, 0), LOG_ERROR), self.format(record))
            else:  # A forked process must not write to the socket.
                print(self.format(record), file=sys.stderr)
        except Exception:
            self.handleError(record)


def options_of(assignor: Assignor) -> dict[str, Option[Any]]:
    attributes = {name: getattr(type(assignor), name, None) for name in dir(type(assignor))}
    return {name: value for name, value in attributes.items() if isinstance(value, Option)}


class Bridge:
    def __init__(self, connection: Connection) -> None:
        self._connection = connection
        self._assignors: dict[str, Assignor] = {}
        self._folder = ""

    def serve(self, request: Fields) -> bytes:
        try:
            if request.text("type") == "load":
                return self._load(request)
            assignor, values = self._assignors[request.text("kind")], Fields(request.raw("options"))
            for attribute, option in options_of(assignor).items():
                setattr(assignor, attribute, option._parse(values.strings(option.name)))
            if request.text("type") == "assign":
                return assignor._run(request, self._connection.call)
            try:
                assignor.validate()
            except ValueError as refusal:
                return encode(error=" ".join(str(refusal).split()) or "the assignor refuses these options")
            return b""
        except BaseException as error:  # This includes the SystemExit of sys.exit.
            return encode(error=self._report(error))

    def _load(self, request: Fields) -> bytes:
        if request.text("classpath"):
            raise UsageError(
                "classpath is for jars; give a script its packages with a virtual environment's interpreter"
            )
        path = os.fsdecode(request.raw("path"))
        self._folder = os.path.dirname(path)
        paths = os.fsdecode(request.raw("copies")).split("\0")
        modules = Modules(
            path, request.text("copy"), dict(zip(paths[::2], paths[1::2])) if "copies" in request else None
        )
        script = Script(path, modules)
        name = script.stem.replace("_", "-")
        described = b"".join(self._add(cls(), name) for cls in script.assignor_classes(request.text("class")))
        gc.freeze()  # Collections during a run then skip all that the script has imported.
        declared = vars(script.module)
        return described + encode(
            id=str(declared.get("__plugin_id__", "python." + re.sub("[^A-Za-z0-9-]", "-", name))),
            version=str(declared.get("__version__", "0.0.0")),
            license=str(declared.get("__license__", "NOASSERTION")),
            dependencies=encode_strings([os.fsencode(file) for file in modules.dependencies()]),
            other_files=encode_strings([os.fsencode(file) for file in modules.other_files()]),
        )

    def _add(self, assignor: Assignor, default_name: str) -> bytes:
        self._assignors[assignor._kind] = assignor
        if not isinstance(assignor.name, str):
            raise UsageError(f"{type(assignor).__name__}.name must be a string")
        options = [
            encode(option=fields) for option in options_of(assignor).values() for fields in option._declarations()
        ]
        return encode(
            assignor=b"".join(options)
            + encode(
                kind=assignor._kind,
                name=assignor.name or default_name,
                flags=flags_of(assignor),
                validates=int(type(assignor).validate is not Assignor.validate),
            )
        )

    def _report(self, error: BaseException) -> str:
        """Logs the stack trace without this package's frames, and returns one line that names the place."""
        trace = traceback.TracebackException.from_exception(error)
        trace.stack[:] = [
            frame for frame in trace.stack if not frame.filename.startswith((PACKAGE + os.sep, "<frozen importlib"))
        ]
        places = [(frame.filename, frame.lineno) for frame in trace.stack]
        text = summary(error)
        if isinstance(error, SyntaxError) and error.filename:
            places.append((error.filename, error.lineno))
        if isinstance(error, ModuleNotFoundError):
            text += f" in {sys.executable}; install it there, or set interpreter in [[plugin]]"
        if places:
            self._connection.log(LOG_ERROR, "".join(trace.format()))
            own = [place for place in places if place[0].startswith(self._folder) and "-packages/" not in place[0]]
            file, line = (own or places)[-1]
            text = f"{os.path.basename(file)}:{line}: {text}"
        return " ".join(text.split())[:1000]


def summary(error: BaseException) -> str:
    if isinstance(error, UsageError):
        return str(error)
    message = error.msg if isinstance(error, SyntaxError) else str(error)
    return f"{type(error).__name__}: {message}" if message else type(error).__name__


def break_at_terminal(*_: object, **__: object) -> None:
    """Replaces `breakpoint()`, whose standard input and output are not the user's."""
    try:
        keys, screen = open("/dev/tty"), open("/dev/tty", "w")
    except OSError:
        logging.warning("ignored breakpoint(), because there is no terminal; use muster assign --in-process")
        return
    import pdb

    pdb.Pdb(stdin=keys, stdout=screen).set_trace(sys._getframe(1))


def main() -> None:
    connection = Connection()
    faulthandler.enable()
    faulthandler.register(signal.SIGQUIT)  # The loader sends it at the deadline.
    # SIGTERM is meant for the host. The script's own processes must obey it, because multiprocessing ends them with it.
    signal.signal(signal.SIGTERM, lambda *_: None)
    os.register_at_fork(after_in_child=lambda: signal.signal(signal.SIGTERM, signal.SIG_DFL))
    sys.breakpointhook = break_at_terminal
    # The host applies its own log level.
    logging.basicConfig(level=logging.DEBUG, format="%(message)s", handlers=[HostLog(connection)])
    bridge = Bridge(connection)
    while True:
        connection.send(encode(type="done") + bridge.serve(connection.receive()))
        gc.collect()  # A group's objects form cycles. Freeing them now spares a later run the pause.
