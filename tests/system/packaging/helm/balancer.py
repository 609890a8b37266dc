"""HAProxy with config/haproxy-kubernetes.cfg, and a name server that takes the place of the cluster's DNS."""

import os
import socket
import socketserver
import struct
import subprocess
import threading
from contextlib import ExitStack
from pathlib import Path

from support.host import CHECKOUT
from system.packaging.helm.pods import Pod


def start_name_server(name: str, pods: list[Pod], cleanup: ExitStack) -> int:
    """Resolves `name` to the addresses that `pods` has at that time. Returns its UDP port on 127.0.0.1."""
    labels = b"".join(bytes([len(label)]) + label.encode() for label in name.split("."))
    a_question = labels + b"\0\0\1\0\1"

    class Handler(socketserver.DatagramRequestHandler):
        def handle(self) -> None:
            query = self.rfile.read()
            question = query[12 : query.index(0, 12) + 5]
            ips = [socket.inet_aton(pod.ip) for pod in pods if question == a_question]
            records = b"".join(struct.pack(">HHHIH4s", 0xC00C, 1, 1, 5, 4, ip) for ip in ips)
            self.wfile.write(query[:2] + struct.pack(">5H", 0x8180, 1, len(ips), 0, 0) + question + records)

    server = cleanup.enter_context(socketserver.UDPServer(("127.0.0.1", 0), Handler))
    threading.Thread(target=server.serve_forever).start()
    cleanup.callback(server.shutdown)
    return server.server_address[1]


def start_balancer(bind: str, service: str, pods: list[Pod], folder: Path, cleanup: ExitStack) -> None:
    shipped = (CHECKOUT / "config/haproxy-kubernetes.cfg").read_text()
    assert "parse-resolv-conf" in shipped
    port = start_name_server(service, pods, cleanup)
    file = folder / "haproxy.cfg"
    file.write_text(shipped.replace("parse-resolv-conf", f"nameserver test 127.0.0.1:{port}"))
    environment = os.environ | {"LB_BIND": bind, "LB_SERVICE": service}
    process = cleanup.enter_context(subprocess.Popen(["haproxy", "-q", "-db", "-f", file], env=environment))
    cleanup.callback(process.kill)
