"""A simulated home network for failover drills: an isolated bridge, and a network namespace for each node ("laptop").

The mock broker and the alert receiver ("phone") listen on addresses of the bridge. Only a process started through isolated() may
build the network.
"""

from __future__ import annotations

import itertools
import os
import select
import socket
import subprocess
import threading
import time
from collections import deque
from contextlib import ExitStack, suppress
from pathlib import Path

from ..rehearsal.plan import RehearsalError

SUBNET = "192.168.50."
ROUTER, BROKER, PHONE = (SUBNET + host for host in "123")
ALL_PROTOCOLS, SOL_PACKET, PACKET_VNET_HDR = 3, 263, 15
IP_DESTINATION = slice(40, 44)  # in a frame that starts with the offload header
FRAMES_IN_FLIGHT_MAX = 2000


def run_tool(*command: str | Path, script: str = "") -> None:
    finished = subprocess.run(command, input=script, capture_output=True, text=True,
                              env={**os.environ, "PATH": os.environ.get("PATH", os.defpath) + ":/usr/sbin:/sbin"})
    if finished.returncode != 0:
        raise RehearsalError(f"{command[0]} failed: {finished.stderr.strip()}")


def isolated(*command: str) -> list[str]:
    return ["unshare", "--net", "--mount", *(["--map-root-user"] if os.geteuid() else []), *command]


def why_no_namespaces() -> str:
    """Returns why this system cannot create the simulated network and disks, or "" if it can."""
    try:
        run_tool(*isolated("sh", "-e"), script="""
            ip link add home type bridge; ip link add one type veth peer name two
            tc qdisc add dev one root tbf rate 1mbit burst 16k limit 16k
            unshare --uts nsenter --target $$ --net hostname laptop; mount -t tmpfs disk /tmp""")
    except (RehearsalError, OSError) as error:
        return str(error).partition("\n")[0]
    return ""


class Network:
    def __init__(self) -> None:
        if os.readlink("/proc/self/ns/net") == os.environ.get("DRILL_OUTER_NETWORK", os.readlink("/proc/self/ns/net")):
            raise RehearsalError("the drill's network needs a namespace of its own. Use `tally drill run`")
        self.leases = (f"{SUBNET}{host}" for host in itertools.count(100))
        # Set a fixed MAC address. Otherwise the bridge borrows one from a port, and changes it when that port is removed.
        run_tool("ip", "-batch", "-", script="link set lo up\nlink add home up address 02:50:50:50:50:50 type bridge\n" + "".join(
            f"address add {address}/24 dev home\n" for address in (ROUTER, BROKER, PHONE)))


class Link:
    """One laptop's namespaces and its connection to the bridge. `enter` is the prefix that runs a command there."""

    def __init__(self, network: Network, disk: Path, cleanup: ExitStack) -> None:
        self.network, self.name = network, disk.name
        self._delay, self._unreachable = 0.0, set[bytes]()
        self._is_relayed = False
        (disk / "hosts").write_text(f"127.0.0.1 localhost\n127.0.1.1 {self.name}\n")  # as on Debian
        # The namespaces last until this shell's input ends.
        shell = cleanup.enter_context(subprocess.Popen(
            ["unshare", "--net", "--mount", "--uts", "sh", "-ec",
             f"hostname {self.name}; mount --bind hosts /etc/hosts; echo ready; read -r _"],
            cwd=disk, stdin=subprocess.PIPE, stdout=subprocess.PIPE))
        if not shell.stdout or not shell.stdout.readline():
            raise RehearsalError(f"cannot create the namespaces of {self.name}")
        self.enter = ["nsenter", f"--target={shell.pid}", "--net", "--mount", "--uts"]
        run_tool("ip", *f"link add name {self.name} up master home type veth peer name wifi netns {shell.pid}".split())
        self.address = next(network.leases)
        self.connect()

    def connect(self, new_lease: bool = False) -> None:
        if new_lease:
            self.address = next(self.network.leases)
        run_tool(*self.enter, "ip", "-batch", "-", script="link set lo up\nlink set wifi up\n"
                 f"address replace {self.address}/24 dev wifi\nroute replace default via {ROUTER}\n")

    def disconnect(self) -> None:
        """Takes the interface down without closing connections, so the peers are not notified."""
        run_tool(*self.enter, "ip", "-batch", "-", script="link set wifi down\naddress flush dev wifi\n")

    def delay(self, seconds: float) -> None:
        """Adds this latency in each direction."""
        self._delay = seconds
        self._insert_relay()

    def drop_packets_to(self, *addresses: str) -> None:
        self._unreachable = set(map(socket.inet_aton, addresses))
        self._insert_relay()

    def limit_download(self, megabits: int) -> None:
        run_tool("tc", *f"qdisc replace dev {self.name} root tbf rate {megabits}mbit burst 16k latency 100ms".split())

    def downloaded_bytes(self) -> int:
        rows = (line.replace(":", " ").split() for line in Path("/proc/net/dev").read_text().splitlines())
        return next(int(row[9]) for row in rows if row[0] == self.name)

    def _insert_relay(self) -> None:
        """Puts this process between the laptop and the bridge, because many kernels lack netem and netfilter."""
        if self._is_relayed:
            return
        self._is_relayed, uplink = True, f"{self.name}-up"
        run_tool("ip", "-batch", "-",
                 script=f"link add name {self.name}-br up master home type veth peer name {uplink}\nlink set dev {uplink} up\n")
        ends = [socket.socket(socket.AF_PACKET, socket.SOCK_RAW | socket.SOCK_NONBLOCK) for _ in range(2)]
        # Turn off ARP, or these devices, which are not on the bridge, would respond for the router's addresses.
        run_tool("ip", "-batch", "-", script=f"link set dev {self.name} nomaster arp off\nlink set dev {uplink} arp off\n")
        for end, device in zip(ends, (self.name, uplink)):
            end.setsockopt(SOL_PACKET, PACKET_VNET_HDR, 1)  # keeps offloaded checksums and segments valid
            end.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4 << 20)
            end.bind((device, ALL_PROTOCOLS))
        for direction in (ends, ends[::-1]):
            threading.Thread(target=self._relay, args=direction, daemon=True).start()

    def _relay(self, source: socket.socket, target: socket.socket) -> None:
        in_flight: deque[tuple[float, bytes]] = deque(maxlen=FRAMES_IN_FLIGHT_MAX)
        while True:
            wait = in_flight[0][0] - time.monotonic() if in_flight else None
            with suppress(OSError):  # the frame is lost
                if wait is not None and wait <= 0:
                    target.send(in_flight.popleft()[1])
                elif select.select([source], [], [], wait)[0]:
                    frame = source.recv(70_000)
                    if frame[IP_DESTINATION] not in self._unreachable:
                        in_flight.append((time.monotonic() + self._delay, frame))
