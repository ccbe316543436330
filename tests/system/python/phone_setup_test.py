"""The console's form for the phone and the dead man's switch. Scripts replace apprise and curl, so nothing is sent."""

from __future__ import annotations

import contextlib
import http.client
import json
import os
from typing import Any
from unittest import mock

from support import ROOT, ProgramTest, contents, free_port, main

PASSWORD = "correct horse battery staple"
OLD, NEW, WRONG = (f"{name}-s3cret-0123456789abcdef" for name in ("old", "new", "wrong"))
IBAN = "DE89370400440532013000"


class PhoneSetup(ProgramTest):
    def setUp(self) -> None:
        super().setUp()
        self.sent = self.write("sent", "")
        record = f'echo "$(cat "$2" - | tr "\\n" " ")" >> {self.sent}'
        self.write("apprise", f'#!/bin/sh\n! grep -q wrong "$2" && {record}\n').chmod(0o700)
        self.write("curl", f"#!/bin/sh\ncat >> {self.sent}; printf OK200\n").chmod(0o700)
        self.enterContext(mock.patch.dict(os.environ, PATH=f"{self.folder}:{os.environ['PATH']}"))
        self.start_node("data", "--profile", ROOT / "cfg/default.yaml")
        self.write("password", PASSWORD)
        self.do("user add ada --role operator --password-file password")
        self.port = free_port()
        self.start("tally", "console", "--listen", f"127.0.0.1:{self.port}", "--data", "data")
        self.headers = {"Origin": f"http://127.0.0.1:{self.port}", "Content-Type": "application/json"}
        self.eventually(lambda: self.call("/v1/login", name="ada", password=PASSWORD)[0] == 200)

    def do(self, command: str) -> str:
        return self.tally(*command.split(), "--data", "data")

    def call(self, path: str, **body: Any) -> tuple[int, Any]:
        with contextlib.suppress(ConnectionError), contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.port)) as link:
            link.request("POST" if body else "GET", path, json.dumps(body) if body else None, self.headers)
            response = link.getresponse()
            if cookie := response.headers["Set-Cookie"]:
                self.headers["Cookie"] = cookie.split(";")[0]
            return response.status, json.loads(response.read())
        return 0, {}

    def change(self, path: str, **body: Any) -> str:
        """Returns the outcome, or the reason of a refusal."""
        base = self.eventually(lambda: self.call("/v1/accounts/demo/config")[1].get("version"))
        status, result = self.call(f"/v1/accounts/demo/{path}", base=base, **body)
        self.assertNotIn("s3cret", json.dumps(result))
        return result["outcome" if status == 200 else "detail"]

    def set_up(self, service: str, secret: str, recipient: str = "") -> str:
        return self.change("notifier", service=service, secret=secret, recipient=recipient)

    def received(self, secret: str) -> str:
        return "\n".join(line for line in self.sent.read_text().splitlines() if secret in line)

    def test_only_a_logged_in_operator_sets_up_a_listed_service_that_works(self) -> None:
        for fields, reason in ((("ntfy", "short"), "20 to 64"), (("ntfy", f"localhost/{NEW}"), "20 to 64"),
                               (("ntfy", NEW, "1"), "no recipient"), (("telegram", NEW, "1"), "bot token"),
                               (("telegram", f"1:{NEW}", "@ada"), "chat ID"), (("pushover", "", NEW), "API token"),
                               (("pushover", NEW), "user key"), (("healthchecks", f"http://localhost/{NEW}"), "ping URL"),
                               (("command", NEW), "service"), (("ntfy", WRONG), "test failed")):
            self.assertIn(reason, self.set_up(*fields))
        self.assertEqual(set(self.call("/v1/accounts/demo/notifier")[1].values()), {False})
        self.assertEqual(self.set_up("pushover", OLD, OLD), "applied")
        self.eventually(lambda: "is running" in self.received(OLD))
        self.assertEqual(self.set_up("healthchecks", f"https://hc-ping.com/{NEW}"), "applied")
        self.assertEqual(set(self.call("/v1/accounts/demo/notifier")[1].values()), {True})
        secrets = sorted(file for file in (self.folder / "data").rglob("*") if file.is_file() and b"s3cret" in contents(file))
        self.assertEqual([(file.suffix, file.stat().st_mode & 0o777) for file in secrets], [(".key", 0o600)] * 2)

        secrets[0].write_text("another")
        self.assertIn("command line", self.set_up("pushover", OLD, OLD))
        secrets[0].unlink()  # as on another node
        self.assertEqual((self.set_up("pushover", OLD, OLD), secrets[0].exists()), ("unchanged", True))

        self.headers = {"Authorization": "Bearer " + self.do("user token ada --description test").strip()}
        self.assertIn("API token cannot", self.set_up("ntfy", NEW))
        edited = self.do("config show notify.yaml").replace("switch-healthchecks", "switch-other")
        self.assertIn("COMMAND_LINE_ONLY", self.change("config", files=[{"name": "notify.yaml", "text": edited}]))

    def test_a_new_phone_needs_the_second_approval_and_the_old_one_is_told_without_any_bank_details(self) -> None:
        self.assertEqual(self.set_up("ntfy", OLD), "applied")
        self.eventually(lambda: "is running" in self.received(OLD))
        self.do("investor deposit ann 1000")
        self.do("transfer policy --on --approval-above 10")
        self.assertEqual(self.change("payment-instructions", text=IBAN), "requested")
        self.do("transfer approve 2 --by bob")
        self.do(f"investor withdraw ann 100 --payee {IBAN}")
        self.eventually(lambda: IBAN in self.do("config show"))

        self.assertEqual(self.set_up("telegram", f"1:{NEW}", "-5"), "requested")
        self.assertRegex(self.received(OLD), "NOTIFIER_CHANGED.*ada.*second operator")
        self.assertIn("a new phone for alerts at telegram", self.do("transfer list"))
        self.eventually(lambda: all(f"Transfer {number}" in self.received(OLD) for number in (2, 3, 4)))
        self.assertNotIn("is running", self.received(NEW))
        self.do("transfer approve 4 --by bob")
        self.eventually(lambda: "is running" in self.received(NEW))
        self.do("halt")
        self.eventually(lambda: "TRADING_HALTED" in self.received(NEW))
        self.assertNotIn("TRADING_HALTED", self.received(OLD))
        self.assertNotIn(IBAN, self.sent.read_text())


if __name__ == "__main__":
    main()
