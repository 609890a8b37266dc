"""Takes the place of the kubelet and kube-proxy: a pod becomes a process with a loopback address of its own, and its
volumes become directories. Neither the image nor the pod's security context is used."""

import base64
import http.client
import itertools
import os
import re
import shutil
import socket
import subprocess
from collections.abc import Iterator, Mapping
from contextlib import ExitStack, closing
from pathlib import Path

from support.host import CHECKOUT, MUSTER
from support.proxy import Proxy
from support.wait import TIMEOUT_S, wait_for
from system.packaging.helm.api_server import Object

_hosts = itertools.count(1)


def new_address() -> str:
    return f"127.{1 + (os.getpid() >> 8) % 254}.{os.getpid() & 255}.{next(_hosts)}"


def image_environment() -> dict[str, str]:
    lines = re.findall(r"^ENV (.*)", (CHECKOUT / "config/deploy/Dockerfile").read_text(), re.MULTILINE)
    return dict(word.split("=", 1) for line in lines for word in line.split())


class Pod:
    """`objects` has the namespace's ConfigMaps and Secrets by name, and `claims` the directories of persistent volumes."""

    def __init__(self, spec: Object, root: Path, objects: Mapping[str, Object], claims: Mapping[str, Path]) -> None:
        (self.container,) = spec["containers"]
        self.ip, self.root = new_address(), root
        volumes = {volume["name"]: volume for volume in spec["volumes"]}
        for mount in self.container["volumeMounts"]:
            # A StatefulSet's claim templates are volumes too.
            volume = volumes.get(mount["name"], {"persistentVolumeClaim": {"claimName": mount["name"]}})
            self._mount(volume, root / mount["mountPath"][1:], objects, claims)
        self.environment = image_environment() | {"TMPDIR": "/tmp"}
        for variable in self.container.get("env", []):
            text = (
                variable["value"]
                if "value" in variable
                else {"status.podIP": self.ip}[variable["valueFrom"]["fieldRef"]["fieldPath"]]
            )
            self.environment[variable["name"]] = re.sub(r"\$\((\w+)\)", lambda match: self.environment[match[1]], text)
        self.environment = {name: self._localize(text) for name, text in self.environment.items()}
        with (root / "log").open("wb") as log:
            self.process = subprocess.Popen(
                [MUSTER, *map(self._localize, self.container["args"])],
                env=self.environment,
                cwd=root,
                stdout=log,
                stderr=log,
            )

    def _localize(self, text: str) -> str:
        mounts = "|".join(re.escape(mount["mountPath"]) for mount in self.container["volumeMounts"])
        return re.sub(rf'(^|")({mounts})(?=/|$)', rf"\1{self.root}\2", text).replace("0.0.0.0", self.ip)

    def _mount(self, volume: Object, folder: Path, objects: Mapping[str, Object], claims: Mapping[str, Path]) -> None:
        folder.parent.mkdir(parents=True, exist_ok=True)
        if "persistentVolumeClaim" in volume:
            folder.symlink_to(claims[volume["persistentVolumeClaim"]["claimName"]])
            return
        folder.mkdir()
        if "configMap" in volume:
            for name, text in objects[volume["configMap"]["name"]]["data"].items():
                (folder / name).write_text(self._localize(text))
        if "secret" in volume:
            for name, text in objects[volume["secret"]["secretName"]]["data"].items():
                (folder / name).write_bytes(base64.b64decode(text))
                (folder / name).chmod(volume["secret"]["defaultMode"])

    def port(self, port: str | int) -> int:
        return (
            port
            if isinstance(port, int)
            else int(next(each for each in self.container["ports"] if each["name"] == port)["containerPort"])
        )

    def get(self, port: str | int, path: str, headers: Mapping[str, str] | None = None) -> tuple[int, str]:
        """The status is 0 if nothing listens."""
        try:
            with closing(http.client.HTTPConnection(self.ip, self.port(port), timeout=TIMEOUT_S)) as connection:
                connection.request("GET", path, headers=dict(headers or {}))
                response = connection.getresponse()
                return response.status, response.read().decode()
        except ConnectionError:
            return 0, ""

    def passes(self, probe: str) -> bool:
        assert self.process.poll() is None, self.log()
        target = self.container[probe]["httpGet"]
        return self.get(target["port"], target["path"])[0] == 200

    def await_probes(self) -> None:
        wait_for("the probes", lambda: all(map(self.passes, ("startupProbe", "readinessProbe", "livenessProbe"))))

    def log(self) -> str:
        return (self.root / "log").read_text(errors="replace")

    def delete(self) -> None:
        if self.process.returncode is None:
            self.process.terminate()
            assert self.process.wait(TIMEOUT_S) == 0, self.log()
            shutil.rmtree(self.root)


class ServicePort(Proxy):
    """Passes each connection to the next of `pods`, after `header`. The ports of one service share `turns`."""

    def __init__(self, spec: Object, ip: str, pods: list[Pod], turns: Iterator[int], header: bytes) -> None:
        self._target, self._pods, self._turns, self._header = spec["targetPort"], pods, turns, header
        super().__init__(listener=socket.create_server((ip, spec["port"])))

    def connect(self) -> socket.socket:
        pod = self._pods[next(self._turns) % len(self._pods)]
        server = socket.create_connection((pod.ip, pod.port(self._target)))
        server.sendall(self._header)
        return server


def start_service(spec: Object, ip: str, pods: list[Pod], cleanup: ExitStack, header: bytes) -> None:
    turns = itertools.count()
    for port in spec["ports"]:
        cleanup.callback(ServicePort(port, ip, pods, turns, header).close)
