"""Child processes and their sockets, and a test of whether their threads have work left."""

from __future__ import annotations

import json
import os
import random
import shutil
import signal
import socket
import subprocess
import threading
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Any, Iterator

from .plan import Json, RehearsalError

TIMEOUT_SECONDS = 120  # real time. It applies to operations that should finish at once


@contextmanager
def short_path(file: Path) -> Iterator[str]:
    """A name for the file that fits into the 108 bytes of a socket's address."""
    folder = os.open(file.parent, os.O_RDONLY)
    try:
        yield f"/proc/self/fd/{folder}/{file.name}"
    finally:
        os.close(folder)


def reserve_port() -> socket.socket:
    """A UDP socket that reserves a free TCP port below the kernel's own range, as in app/free_address.cpp."""
    for port in random.SystemRandom().sample(range(20000, 32000), 100):
        reservation = socket.socket(type=socket.SOCK_DGRAM)
        with suppress(OSError):
            reservation.bind(("127.0.0.1", port))
            socket.create_server(("127.0.0.1", port)).close()
            return reservation
        reservation.close()
    raise OSError("no free port between 20000 and 32000")


def killed_with_parent(command: list[str]) -> list[str]:
    """Wraps the command so that it is killed when its parent dies."""
    return ["setpriv", "--pdeathsig", "KILL", *command] if shutil.which("setpriv") else command


def arguments_of(pid: int) -> str:
    try:
        return Path(f"/proc/{pid}/cmdline").read_text(errors="replace").replace("\0", " ")
    except (FileNotFoundError, ProcessLookupError):
        return ""


def thread_ids(pid: int) -> list[str]:
    try:
        return os.listdir(f"/proc/{pid}/task")
    except (FileNotFoundError, ProcessLookupError):
        return []


class Threads:
    """Reads the state of this process's threads and its descendants' from /proc. The files stay open, for speed."""

    def __init__(self) -> None:
        self._files: dict[tuple[str, str], int] = {}

    def close(self) -> None:
        while self._files:
            os.close(self._files.popitem()[1])

    def descendants(self, pid: int) -> list[int]:
        children = [int(child) for thread in thread_ids(pid) for child in self._read(pid, thread, "children").split()]
        return children + [descendant for child in children for descendant in self.descendants(child)]

    def are_idle(self, pids: list[int]) -> bool:
        """A thread that waits for a core or for the disk is not idle, so the result does not depend on the machine's load."""
        caller = str(threading.get_native_id())
        return not any(self._read(pid, thread, "stat").rpartition(b") ")[2][:1] in (b"R", b"D")
                       for pid in pids for thread in thread_ids(pid) if thread != caller)

    def _read(self, pid: int, thread: str, name: str) -> bytes:
        try:
            if (thread, name) not in self._files:
                if len(self._files) >= 400:  # many belong to threads that have ended
                    self.close()
                self._files[thread, name] = os.open(f"/proc/{pid}/task/{thread}/{name}", os.O_RDONLY)
            return os.pread(self._files[thread, name], 1024, 0)
        except (FileNotFoundError, ProcessLookupError):
            return b""


class Program:
    """A process that can be killed, frozen and started again."""

    def __init__(self, command: list[str], log: Path, environment: dict[str, str], threads: Threads) -> None:
        self.command, self.log, self.environment, self.threads = command, log, environment, threads
        self.process: subprocess.Popen[bytes] | None = None
        self.frozen = False

    @property
    def running(self) -> bool:
        return self.process is not None and not self.frozen

    def start(self) -> None:
        with self.log.open("a") as log:
            self.process = subprocess.Popen(killed_with_parent(self.command), cwd=self.log.parent, env=self.environment,
                                            stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True)

    def require_alive(self) -> None:
        if self.process and self.process.poll() is not None:
            last_line = self.log.read_text(errors="replace").rstrip().rpartition("\n")[2]
            raise RehearsalError(f"the {self.log.stem} process ended with code {self.process.returncode}: {last_line}")

    def children(self) -> list[int]:
        return self.threads.descendants(self.process.pid) if self.process and self.process.poll() is None else []

    def children_with(self, argument: str) -> list[int]:
        return [pid for pid in self.children() if argument in arguments_of(pid)]

    def pids(self) -> list[int]:
        return [self.process.pid, *self.children()] if self.process and self.process.poll() is None else []

    def kill(self) -> None:
        send_signal(self.pids(), signal.SIGKILL)
        if self.process:
            self.process.wait()
        self.process, self.frozen = None, False

    def freeze(self, frozen: bool) -> None:
        self.frozen = frozen
        send_signal(self.pids(), signal.SIGSTOP if frozen else signal.SIGCONT)


def send_signal(pids: list[int], number: int) -> None:
    for pid in pids:
        with suppress(ProcessLookupError):
            os.kill(pid, number)


class ControlClient:
    """A connection to a node's control socket (docs/internals/formats/control-socket.md)."""

    def __init__(self, file: Path) -> None:
        self._file = file
        self._connect()

    def _connect(self) -> None:
        with socket.socket(socket.AF_UNIX) as connection, short_path(self._file) as path:
            connection.connect(path)
            connection.settimeout(TIMEOUT_SECONDS)
            self._stream = connection.makefile("rwb")

    def close(self) -> None:
        with suppress(OSError):
            self._stream.close()

    def _send(self, line: bytes) -> None:
        self._stream.write(line)
        self._stream.flush()

    def request(self, operation: str, **fields: Any) -> Json:
        line = json.dumps({"op": operation, **fields}).encode() + b"\n"
        try:
            try:
                self._send(line)
            except BrokenPipeError:  # the node has closed the idle connection, and has not received the request
                self.close()
                self._connect()
                self._send(line)
            response: Json = json.loads(self._stream.readline())
        except (OSError, ValueError) as error:
            raise RehearsalError(f"the node did not respond to the request '{operation}': {error}") from error
        if not response["ok"]:
            raise RehearsalError(f"the node refused the request '{operation}': {response['error']}")
        return response
