"""The one way in which Python tests run `muster serve`. MUSTER_BUILD names the build directory.

with Host(folder, {"log.level": "debug"}).start() as host:
    host.connect().call("Metadata", {"Topics": []})
"""

import http.client
import os
import re
import signal
import subprocess
from collections.abc import Iterator, Mapping, Sequence
from contextlib import ExitStack, closing, contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Self

from support.kafka_wire import Connection
from support.wait import TIMEOUT_S, wait_for

CHECKOUT = Path(__file__).resolve().parents[2]
BUILD = Path(os.environ.get("MUSTER_BUILD", CHECKOUT / "build/release")).resolve()
MUSTER = BUILD / "bin/muster"
SANITIZER_REPORT = "runtime error: |Sanitizer: "

Settings = Mapping[str, object]


def command_line(arguments: Sequence[object], settings: Settings) -> list[str]:
    """`muster ARGUMENTS` on free loopback ports, with a --set for each setting. A setting of None is left out."""
    options = {"listener.bind": "127.0.0.1:0", "admin.bind": "127.0.0.1:0", **settings}
    sets = [word for name, value in options.items() if value is not None for word in ("--set", f"{name}={value}")]
    return [str(MUSTER), *map(str, arguments), *sets]


def built_release(commit: str, *flags: str) -> str:
    """Returns the path of a release's `muster`. Building it takes minutes, so a test requires the ctest fixture release-COMMIT."""
    return subprocess.check_output([CHECKOUT / "tests/system/released/build.sh", commit, *flags], text=True).strip()


@dataclass
class Response:
    status: int
    headers: http.client.HTTPMessage
    body: bytes

    @property
    def text(self) -> str:
        return self.body.decode()


class Host:
    """A host that runs in the directory `work`, with the data directory NAME and the log NAME.log. Both outlast a restart.

    `arguments` go to `muster serve` as they are: a config file or --upstream. `prefix` is a command that runs it.
    """

    process: subprocess.Popen[bytes]
    bootstrap: str
    port: int
    admin: str

    def __init__(
        self,
        work: Path,
        settings: Settings | None = None,
        arguments: Sequence[object] = (),
        *,
        name: str = "host",
        prefix: Sequence[str] = (),
    ) -> None:
        self.work, self.name, self.data_dir = work, name, work / name
        self.words = [
            *prefix,
            *command_line(["serve", *arguments], {"host.data_dir": self.data_dir, **(settings or {})}),
        ]
        self._log = work / f"{name}.log"
        self._cleanup = ExitStack()

    def spawn(self) -> None:
        with self._log.open("ab") as log:
            self.process = subprocess.Popen(self.words, cwd=self.work, stdout=log, stderr=log)

    def start(self) -> Self:
        """Returns when the host listens, and sets `bootstrap`, `port` and `admin`. It may not be ready yet."""
        earlier = len(self.log()) if self._log.exists() else 0

        def announcement() -> list[tuple[str, str, str]]:
            assert self.process.poll() is None, f"{self.name} ended during its start:\n{self.log()[earlier:]}"
            return re.findall(r"^listening on (\S+:(\d+))\nadmin on (\S+)\n", self.log()[earlier:], re.MULTILINE)

        self.spawn()
        try:
            self.bootstrap, port, self.admin = wait_for(f"{self.name} to listen", announcement, pause=0.02)[0]
        except BaseException:
            self.kill()
            raise
        self.port = int(port)
        return self

    def await_ready(self) -> None:
        wait_for(f"{self.name} to be ready", lambda: self.http("GET", "/readyz"), until=lambda got: got.status == 200)

    def wait(self) -> int:
        """Returns the status of a host that is about to end."""
        return self.process.wait(TIMEOUT_S)

    def stop(self) -> None:
        """The host must still run, and must exit with 0 after SIGTERM."""
        assert self.process.poll() is None, f"{self.name} ended during the test:\n{self.log()[-6000:]}"
        self.process.terminate()
        assert self.wait() == 0, f"{self.name} failed to stop:\n{self.log()[-6000:]}"

    def kill(self) -> None:
        self.process.kill()
        self.process.wait()

    @contextmanager
    def paused(self) -> Iterator[None]:
        self.process.send_signal(signal.SIGSTOP)
        try:
            # Its threads may still serve a request until the last of them has stopped.
            os.waitid(os.P_PID, self.process.pid, os.WSTOPPED)
            yield
        finally:
            self.process.send_signal(signal.SIGCONT)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, failure: object, *_: object) -> None:
        """Stops the host, unless the test has stopped, killed or awaited it."""
        if failure is not None:
            print(self.log()[-6000:])
        with self._cleanup:
            self._cleanup.callback(self.kill)
            if self.process.returncode is None:
                self.stop()
            assert not re.search(SANITIZER_REPORT, self.log()), self.log()

    def log(self) -> str:
        return self._log.read_text(errors="replace")

    def await_log(self, text: str) -> None:
        wait_for(f"'{text}' in the log of {self.name}", self.log, until=lambda log: text in log)

    def authorization(self) -> dict[str, str]:
        """Returns the header with the token that a host with logins makes, or nothing if it has made none."""
        file = self.data_dir / "admin-read.token"
        return {"Authorization": f"Bearer {file.read_text().strip()}"} if file.is_file() else {}

    def http(
        self, method: str, target: str, headers: Mapping[str, str] | None = None, seconds: float = TIMEOUT_S
    ) -> Response:
        """Sends `target` to the admin listener as it is, with `authorization`. Returns the response whatever its status."""
        with closing(http.client.HTTPConnection(self.admin, timeout=seconds)) as connection:
            connection.request(method, target, headers={**self.authorization(), **(headers or {})})
            response = connection.getresponse()
            return Response(response.status, response.headers, response.read())

    def metric(self, name: str) -> float:
        """Returns the sum of the series with this name, whatever their labels."""
        return sum(
            map(float, re.findall(rf"^{name}(?:{{.*}})? (\S+)$", self.http("GET", "/metrics").text, re.MULTILINE))
        )

    def command(self, *words: str, timeout: float = TIMEOUT_S) -> subprocess.CompletedProcess[str]:
        """Runs `muster WORDS` against this host."""
        return subprocess.run(
            [MUSTER, *words, "--bootstrap-server", self.bootstrap],
            capture_output=True,
            text=True,
            timeout=timeout,
            check=False,
        )

    def succeed(self, *words: str) -> None:
        done = self.command(*words)
        assert done.returncode == 0, done.stderr

    def connect(self) -> Connection:
        """Returns a connection for requests that no client library sends. It is closed with the host."""
        return self._cleanup.enter_context(closing(Connection(self.bootstrap))).negotiate()
