"""A mock web server for drills. It receives the operator's phone alerts and the pings to the dead man's switch."""

from __future__ import annotations

import json
import threading
import time
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from socketserver import ThreadingTCPServer

from ..rehearsal.plan import Json

REQUEST_SECONDS, SILENCE_SECONDS = 3, 30  # the switch's ping interval and timeout


def shorten_intervals(notifier_file: Path) -> None:
    text = notifier_file.read_text().replace("{urlFile:", f"{{intervalSeconds: {REQUEST_SECONDS}, urlFile:")
    notifier_file.write_text(text + "groupSeconds: 0\n")


class Phone(ThreadingTCPServer):
    daemon_threads = True

    def __init__(self, host: str) -> None:
        super().__init__((host, 0), Receiver)
        self.url = f"http://{host}:{self.server_address[1]}"
        self.notifications: list[Json] = []
        self.switch_requested_at = 0.0
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def setup_options(self, directory: Path) -> list[str]:
        """Writes the URL files, and returns the matching options for `tally init` and `tally cluster join`."""
        for name in ("phone", "switch"):
            (directory / f"{name}.url").touch(0o600)
            (directory / f"{name}.url").write_text(f"{self.url}/{name}\n")
        return ["--phone", "phone.url", "--dead-mans-switch", "switch.url"]

    def alerts(self, *severities: str) -> list[str]:
        """Returns the rule codes of the received alerts with these severities. Reminders are ignored."""
        rows = [row for message in list(self.notifications) if message["kind"] in ("alert", "node_down")
                for row in message["alerts"] or [{"rule": message["kind"], "severity": message["severity"]}]]
        return sorted({row["rule"] for row in rows if row["severity"] in severities})

    @property
    def switch_is_silent(self) -> bool:
        return time.monotonic() - self.switch_requested_at > SILENCE_SECONDS


class Receiver(BaseHTTPRequestHandler):
    server: Phone

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if self.path == "/switch":
            self.server.switch_requested_at = time.monotonic()
        else:
            self.server.notifications.append(json.loads(body))
        self.send_response_only(204)
        self.end_headers()

    do_GET = do_POST
