"""The outside reasons to stop a self-test: a signal, or a node of the cluster that runs on another machine."""

import signal
import socket

from .errors import BUSY, INTERRUPTED, Stopped

CONNECT_SECONDS = 2


class Guard:
    """A signal only sets a flag, so it can never separate an order from its response."""

    def __init__(self, peers: dict[str, str], unreachable_are_stopped: bool) -> None:
        self.peers, self.unreachable_are_stopped = peers, unreachable_are_stopped
        self.signal_name = ""
        self.cleaning_up = False
        for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
            signal.signal(number, self.note_signal)

    def note_signal(self, number: int, frame: object) -> None:
        self.signal_name = signal.Signals(number).name

    def check_signal(self) -> None:
        if self.signal_name and not self.cleaning_up:
            raise Stopped(INTERRUPTED, f"the self-test was interrupted by {self.signal_name}")

    def check_peers(self) -> None:
        """Only a refused connection proves that a node is stopped."""
        if self.cleaning_up:
            return
        for name, address in self.peers.items():
            host, _, port = address.rpartition(":")
            try:
                socket.create_connection((host.strip("[]"), int(port)), CONNECT_SECONDS).close()
            except ConnectionRefusedError:
                continue
            except OSError as error:
                if self.unreachable_are_stopped:
                    continue
                raise Stopped(BUSY, f"cannot tell whether node {name} at {address} is trading this account: {error}. "
                                    "If you know that it is stopped, pass --nodes-stopped")
            raise Stopped(BUSY, f"node {name} is running at {address}, and may trade this account. "
                                "Stop every node of the cluster for the duration of the self-test")
