"""A network namespace for each machine, all joined by a router that can drop or reject their packets.

The router is the namespace of this process, so the test itself always reaches every machine.
"""

import os
import subprocess
from collections.abc import Iterable
from pathlib import Path

from support.wait import wait_for

CUTS = ("silent", "outbound", "inbound", "resets")


def ip(commands: Iterable[str], inside: Iterable[str] = ()) -> None:
    subprocess.run([*inside, "ip", "-batch", "-"], input="\n".join(commands), text=True, check=True)


class Machine:
    """Has the addresses 10.0.SUBNET.11 and up. `inside` is the prefix of a command that runs there."""

    def __init__(self, subnet: int, count: int = 1) -> None:
        self.subnet = subnet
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
        # The check of a packet's way back would turn a one-way cut into a full one, and drop the resets.
        for devices in ("all", "default"):
            Path(f"/proc/sys/net/ipv4/conf/{devices}/rp_filter").write_text("0")
        ip(["link set lo up"])
        self._rules: set[str] = set()
        self._reset_tables: dict[str, int] = {}

    def cut(self, address: str, others: Iterable[str], how: str = "silent") -> None:
        """Cuts the links between `address` and `others`, in place of any earlier cut."""
        self.cut_links([(address, other) for other in others], how)

    def cut_links(self, links: Iterable[tuple[str, str]], how: str = "silent") -> None:
        """`how` is one of CUTS. An outbound cut drops only the packets from a link's first address to its second."""
        rules = {
            f"pref 2 from {source} to {target} {f'lookup {self._reset_table(target)}' if how == 'resets' else 'blackhole'}"
            for a, b in links
            for source, target in [(a, b)] * (how != "inbound") + [(b, a)] * (how != "outbound")
        }
        ip(
            [
                *(f"rule add {rule}" for rule in rules - self._rules),
                *(f"rule del {rule}" for rule in self._rules - rules),
            ]
        )
        self._rules = rules

    def heal(self) -> None:
        self.cut_links([])

    def _reset_table(self, address: str) -> int:
        """Returns a routing table that leads to another machine with this address, on which nothing listens."""
        if address not in self._reset_tables:
            number = self._reset_tables[address] = 100 + len(self._reset_tables)
            machine = Machine(number)
            ip([f"address add {address}/32 dev lo"], machine.inside)
            ip(
                [
                    f"route add default via {machine.address} table {number}",
                    f"rule add pref 1 iif veth{number} lookup main",
                ]
            )
        return self._reset_tables[address]
