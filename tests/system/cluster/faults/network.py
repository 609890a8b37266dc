"""A network namespace for each machine, all joined by a router that can drop their packets.

The router is the namespace of this process, so the test itself always reaches every machine.
"""

import os
import subprocess
from collections.abc import Iterable
from pathlib import Path

from support.wait import wait_for


def ip(commands: Iterable[str], inside: Iterable[str] = ()) -> None:
    subprocess.run([*inside, "ip", "-batch", "-"], input="\n".join(commands), text=True, check=True)


class Machine:
    """Has the addresses 10.0.SUBNET.11 and up. `inside` is the prefix of a command that runs there."""

    def __init__(self, subnet: int, count: int = 1) -> None:
        self.addresses = [f"10.0.{subnet}.{11 + n}" for n in range(count)]
        self.address = self.addresses[0]
        self._holder = subprocess.Popen(["unshare", "--net", "sleep", "infinity"])
        namespace = f"/proc/{self._holder.pid}/ns/net"
        wait_for("the new namespace", lambda: os.readlink(namespace) != os.readlink("/proc/self/ns/net"))
        self.inside = ["nsenter", f"--net={namespace}"]
        link, router = f"veth{subnet}", f"10.0.{subnet}.1"
        ip(
            [
                f"link add name {link} type veth peer name eth0 netns {self._holder.pid}",
                f"address add {router}/24 dev {link}",
                f"link set {link} up",
            ]
        )
        ip(
            [
                *(f"address add {address}/24 dev eth0" for address in self.addresses),
                "link set lo up",
                "link set eth0 up",
                f"route add default via {router}",
            ],
            self.inside,
        )


class Router:
    def __init__(self) -> None:
        if subprocess.check_output(["ip", "-oneline", "link", "show", "up"]):
            raise SystemExit("start the test with run.sh, which gives it a network of its own")
        Path("/proc/sys/net/ipv4/ip_forward").write_text("1")
        ip(["link set lo up"])
        self._rules: set[str] = set()

    def cut(self, address: str, others: Iterable[str]) -> None:
        """Silently drops the packets between `address` and `others`, in place of any earlier cut."""
        rules = {f"from {a} to {b} blackhole" for other in others for a, b in [(address, other), (other, address)]}
        ip(
            [
                *(f"rule add {rule}" for rule in rules - self._rules),
                *(f"rule del {rule}" for rule in self._rules - rules),
            ]
        )
        self._rules = rules

    def heal(self) -> None:
        self.cut("", [])
