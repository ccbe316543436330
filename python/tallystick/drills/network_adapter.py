"""The broker adapter process of a failover drill. It forwards requests to the mock broker over TCP and, like ccxt, gives up on a
request after 10 seconds.

Arguments: the broker's host and port, and the response to `initialize`, which must not use the network.
"""

from __future__ import annotations

import json
import socket
import sys
import threading
from contextlib import suppress
from queue import Empty, Queue

TIMEOUT_SECONDS = 10
output_lock = threading.Lock()


def emit(message: object) -> None:
    with output_lock:
        print(json.dumps(message), flush=True)


class Session:
    def __init__(self, address: tuple[str, int]) -> None:
        self.stream = socket.create_connection(address, TIMEOUT_SECONDS)
        self.stream.settimeout(None)
        self.stream.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.is_open = True
        self._waiting: dict[str, Queue[object]] = {}
        self.stream.sendall(b'{"id": "stream", "method": "connect"}\n')
        threading.Thread(target=self._read, daemon=True).start()

    def call(self, identifier: str, line: bytes) -> object:
        response = self._waiting[identifier] = Queue()
        try:
            self.stream.sendall(line)
            return response.get(timeout=TIMEOUT_SECONDS)
        except (OSError, Empty):
            self.close()
            return {"id": identifier, "error": {"code": "unknown", "message": "the request timed out"}}
        finally:
            del self._waiting[identifier]

    def close(self) -> None:
        self.is_open = False
        with suppress(OSError):
            self.stream.shutdown(socket.SHUT_RDWR)

    def _read(self) -> None:
        with suppress(OSError, ValueError), self.stream.makefile("rb") as lines:
            for message in map(json.loads, lines):
                if "event" in message:
                    emit(message)
                elif response := self._waiting.get(message["id"]):
                    response.put(message)
        self.close()


class Client:
    """Forwards requests to the mock broker. It never reports `disconnected`, so the host must detect an outage itself."""

    def __init__(self, host: str, port: str, capabilities: str) -> None:
        self._address, self._capabilities = (host, int(port)), json.loads(capabilities)
        self._session: Session | None = None
        self._lock = threading.Lock()

    def respond(self, line: bytes) -> None:
        request = json.loads(line)
        if request["method"] == "initialize":
            return emit({"id": request["id"], "result": self._capabilities})
        try:
            session = self._open_session()
        except OSError as error:
            return emit({"id": request["id"], "error": {"code": "unavailable", "message": f"no connection: {error}"}})
        emit(session.call(request["id"], line))

    def _open_session(self) -> Session:
        if self._session and self._session.is_open:
            return self._session
        session = Session(self._address)  # outside the lock, so that timeouts do not add up
        with self._lock:
            if self._session and self._session.is_open:
                session.close()
            else:
                self._session = session
            return self._session


if __name__ == "__main__":
    client = Client(*sys.argv[1:])
    for request_line in sys.stdin.buffer:
        threading.Thread(target=client.respond, args=[request_line], daemon=True).start()
