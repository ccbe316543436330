"""The adapter's process, with one request at a time."""

from __future__ import annotations

import json
import os
import select
import signal
import subprocess
import tempfile
import time
from contextlib import suppress
from typing import Any

from .errors import FAILED, AdapterError, Stopped

Json = dict[str, Any]
LINE_BYTES_MAX = 128 << 20  # a recorded response may list every market of an exchange
LOG_BYTES_READ = 1 << 16


class Link:
    def __init__(self, setup: Json) -> None:
        self.setup = setup
        self.calls: list[Json] = []  # each with its response and its HTTP exchanges
        self.process: subprocess.Popen[bytes] | None = None

    def start(self) -> None:
        """The adapter gets a session of its own, because it must survive Ctrl-C for the cleanup."""
        self.kill()
        self.unread = bytearray()
        self.log = tempfile.TemporaryFile("a+b")
        try:
            self.process = subprocess.Popen(
                self.setup["command"], cwd=self.setup["directory"], stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                stderr=self.log, env=dict(entry.split("=", 1) for entry in self.setup["environment"]), start_new_session=True)
        except OSError as error:
            raise Stopped(FAILED, f"cannot start the adapter: {error}. Run `tally broker check`")

    def kill(self) -> None:
        process, self.process = self.process, None
        if process:
            with suppress(OSError), process, self.log:
                os.killpg(process.pid, signal.SIGKILL)

    def call(self, method: str, **params: Any) -> Json:
        call = self.exchange(method, {name: value for name, value in params.items() if value is not None})
        if error := call.get("error"):
            raise AdapterError(error["code"], error.get("message") or "", error.get("reason") or "",
                               float(error.get("retry_after_ms") or 0) / 1000)
        return dict(call["result"])

    def exchange(self, method: str, params: Json) -> Json:
        """If the adapter does not respond, it is killed, so that it cannot send an order later."""
        assert self.process and self.process.stdin
        call: Json = {"method": method, "params": params, "started": str(int(time.time() * 1000)), "http": []}
        self.calls.append(call)
        request = {"id": str(len(self.calls)), "method": method, "params": params}
        deadline = time.monotonic() + self.setup["timeout_ms"] / 1000
        try:
            self.process.stdin.write(json.dumps(request).encode() + b"\n")
            self.process.stdin.flush()
            while (line := self.read_line(deadline)).get("id") != request["id"]:
                if line.get("event") == "http":
                    call["http"].append(line["data"])
        except (OSError, ValueError) as error:
            self.log.seek(max(0, self.log.seek(0, os.SEEK_END) - LOG_BYTES_READ))
            messages = self.log.read().decode(errors="replace").strip().splitlines()
            self.kill()
            raise Stopped(FAILED, f"the adapter failed during `{method}`: {error}"
                          + (f". Its last message was: {messages[-1]}" if messages else ""))
        call.update({name: line[name] for name in ("result", "error") if line.get(name) is not None})
        return call

    def read_line(self, deadline: float) -> Json:
        assert self.process and self.process.stdout
        while b"\n" not in self.unread:
            remaining = deadline - time.monotonic()
            if remaining <= 0 or not select.select([self.process.stdout], [], [], remaining)[0]:
                raise OSError("it did not respond within `timeoutMs`")
            if not (received := os.read(self.process.stdout.fileno(), 1 << 20)):
                raise OSError("it exited")
            self.unread += received
            if len(self.unread) > LINE_BYTES_MAX:
                raise ValueError("it wrote a line that is too long")
        line, _, self.unread = self.unread.partition(b"\n")
        with suppress(ValueError):
            if isinstance(parsed := json.loads(line or "{}"), dict):
                return parsed
        raise ValueError("it wrote a line that is not a JSON object")
