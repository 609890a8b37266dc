"""Kubernetes' API server and etcd on loopback. There is no controller and no kubelet, so no pod ever runs."""

import http.client
import json
import os
import ssl
import subprocess
from contextlib import ExitStack, closing
from pathlib import Path
from typing import Any

from support.host import CHECKOUT
from support.kafka_wire import trusting
from support.ports import reserved_port
from support.wait import TIMEOUT_S, wait_for

Object = dict[str, Any]


class ApiServer:
    def __init__(self, folder: Path, cleanup: ExitStack) -> None:
        subprocess.run([CHECKOUT / "tests/system/security/certificates.sh", folder], check=True)
        self.folder, self.token = folder, os.urandom(16).hex()
        self.tls: ssl.SSLContext = trusting(folder / "ca.pem")
        self.port, etcd_port, peer_port = (cleanup.enter_context(reserved_port()) for _ in range(3))
        etcd, peer = f"http://127.0.0.1:{etcd_port}", f"http://127.0.0.1:{peer_port}"
        (folder / "tokens").write_text(f"{self.token},admin,admin,system:masters\n")
        (folder / "kubeconfig").write_text(
            json.dumps(
                {
                    "current-context": "test",
                    "clusters": [
                        {
                            "name": "test",
                            "cluster": {"server": f"https://127.0.0.1:{self.port}", "certificate-authority": "ca.pem"},
                        }
                    ],
                    "users": [{"name": "test", "user": {"token": self.token}}],
                    "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test"}}],
                }
            )
        )
        self._run(
            cleanup,
            "etcd",
            "--data-dir=etcd",
            f"--listen-client-urls={etcd}",
            f"--advertise-client-urls={etcd}",
            f"--listen-peer-urls={peer}",
            f"--initial-advertise-peer-urls={peer}",
            f"--initial-cluster=default={peer}",
        )
        server = self._run(
            cleanup,
            "kube-apiserver",
            f"--etcd-servers={etcd}",
            "--bind-address=127.0.0.1",
            "--advertise-address=127.0.0.1",
            f"--secure-port={self.port}",
            "--endpoint-reconciler-type=none",
            "--service-cluster-ip-range=10.96.0.0/24",
            "--tls-cert-file=server.pem",
            "--tls-private-key-file=server.key",
            "--token-auth-file=tokens",
            "--authorization-mode=RBAC",
            "--service-account-issuer=test",
            "--service-account-key-file=alice.pem",
            "--service-account-signing-key-file=alice.key",
            "--disable-admission-plugins=ServiceAccount",
        )

        def is_ready() -> bool:
            assert server.poll() is None, (folder / "kube-apiserver.log").read_text()[-4000:]
            try:
                return self._send("GET", "/readyz", None)[0] == 200
            except OSError:
                return False

        wait_for("the API server", is_ready)

    def _run(self, cleanup: ExitStack, *command: str) -> subprocess.Popen[bytes]:
        with (self.folder / f"{command[0]}.log").open("wb") as log:
            process = cleanup.enter_context(subprocess.Popen(command, cwd=self.folder, stdout=log, stderr=log))
        cleanup.callback(process.kill)
        return process

    def _send(self, method: str, path: str, body: Object | None) -> tuple[int, bytes]:
        with closing(
            http.client.HTTPSConnection("127.0.0.1", self.port, timeout=TIMEOUT_S, context=self.tls)
        ) as connection:
            headers = {"Authorization": f"Bearer {self.token}", "Content-Type": "application/json"}
            connection.request(method, path, None if body is None else json.dumps(body), headers)
            response = connection.getresponse()
            return response.status, response.read()

    def create(self, path: str, body: Object) -> None:
        status, text = self._send("POST", f"{path}?fieldValidation=Strict", body)
        assert status == 201, text

    def items(self, path: str) -> list[Object]:
        status, text = self._send("GET", path, None)
        assert status == 200, text
        return list(json.loads(text)["items"])

    def helm(self, *words: object, values: Object) -> subprocess.CompletedProcess[str]:
        """Runs Helm with none of the user's own settings."""
        environment = {
            "PATH": os.environ["PATH"],
            "HOME": str(self.folder),
            "KUBECONFIG": str(self.folder / "kubeconfig"),
        }
        return subprocess.run(
            ["helm", *map(str, words), "--values=-"],
            input=json.dumps(values),
            env=environment,
            text=True,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            timeout=TIMEOUT_S,
            check=False,
        )
