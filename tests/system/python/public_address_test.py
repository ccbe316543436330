"""The public address, with real Caddy on loopback and its local authority, and the rest of a remote user's setup."""

import http.client
import json
import os
import re
import shutil
import signal
import ssl
import subprocess
import unittest

from service_rig import ServiceTest
from support import ProgramTest, contents, free_port, main

PASSWORD = "correct horse battery staple"


def https(port, authority, path, body=None, client="127.0.0.1", **headers):
    """One attempt. Returns the status, the body and the session cookie."""
    try:
        connection = http.client.HTTPSConnection("localhost", port, timeout=90, source_address=(client, 0),
                                                 context=ssl.create_default_context(cafile=authority))
        headers = {"Origin": f"https://localhost:{port}", **headers}
        connection.request("GET" if body is None else "POST", path, body and json.dumps(body, indent=1), headers)
        response = connection.getresponse()
        result = response.status, response.read().decode(), response.headers.get("Set-Cookie", "").split(";")[0]
        connection.close()
        return result
    except OSError as error:
        return 0, str(error), ""


@unittest.skipUnless(shutil.which("caddy"), "caddy is not installed")
class BehindCaddy(ServiceTest):
    def start_caddy(self):
        self.public = free_port()
        text = self.do(f"proxy localhost:{self.public} --path Caddyfile")
        for line in "admin off", "skip_install_trust", "tls internal", "bind 127.0.0.1":
            self.assertIn(line, text)
        self.write("Caddyfile", text)
        with open(self.folder / "caddy.log", "w") as log:
            caddy = subprocess.Popen([shutil.which("caddy"), "run"], cwd=self.folder, env={"HOME": self.folder}, stderr=log)
        self.addCleanup(self.kill, caddy)
        self.eventually(lambda: self.visit("/readyz?for=proxy")[0] == 200)

    def visit(self, *request, **options):
        return https(self.public, self.folder / ".local/share/caddy/pki/authorities/local/root.crt", *request, **options)

    def webhook(self, position):
        alert = {"token": self.token, "product": "SPY", "market_position": position, "stop_loss_ratio": 0.1}
        return self.visit("/v1/hooks/demo", alert)[0]

    def begin(self):
        self.configure("{broker: broker.yaml, console: true}")
        self.start_cluster()
        self.subscribe()
        self.do("user add pat --role provider --of s --no-password")
        self.token = self.do("user token pat --description charts").strip()
        self.start_caddy()
        if self.await_broker() != "a":
            self.eventually(lambda: self.attempt("cluster transfer --to a").returncode == 0)
            self.await_broker()
        self.reconcile()
        self.eventually(lambda: self.ask("prices").get("prices"))
        self.assertEqual(self.webhook("long"), 200)
        self.fill()
        self.await_fills()

    def log_in(self):
        for link in re.findall(r"#first=(\w+)", (self.folder / "background.log").read_text()):
            self.assertIn("through a proxy", self.visit("/v1/first", {"token": link, "name": "ada", "password": PASSWORD})[1])
        origin, link = self.do("user invite ada --role operator").strip().split("/#link=")
        self.assertEqual(origin, f"https://localhost:{self.public}")
        self.assertEqual(self.visit("/v1/link/password", {"link": link, "password": PASSWORD})[0], 200)
        _, me, cookie = self.visit("/v1/login", {"name": "ada", "password": PASSWORD}, "127.0.0.7",
                                   **{"X-Forwarded-For": "192.0.2.1"})
        self.assertEqual(json.loads(me)["public_origin"], origin)
        for node in "bc":
            self.eventually(lambda: b"logged in from 127.0.0.7" in contents(self.folder / node / "console/users.log"))
        return cookie

    def test_an_exit_that_is_sent_once_during_a_failover_trades_once(self):
        self.begin()
        cookie = self.log_in()
        for pid in [self.nodes["a"].pid, self.processes("console")["a"]["pid"]]:  # Caddy prefers this console
            os.kill(pid, signal.SIGKILL)
        self.assertEqual(self.webhook("flat"), 200)
        self.assertEqual([self.visit(path, Cookie=cookie)[0] for path in ("/", "/v1/me")], [200, 200])
        self.fill()
        self.await_fills()
        self.reconcile()
        self.assertEqual((len(self.broker.orders), self.broker.stocks["SPY"]), (2, 0))
        deliveries = json.loads(self.visit("/v1/accounts/demo/deliveries", Cookie=cookie)[1])["rows"]
        self.assertEqual([row["direction"] for row in deliveries if row["outcome"] != "duplicate"], [0, 1])
        self.assertNotIn(self.token.encode(), contents(self.folder / "caddy.log"))

        for node in "bc":
            self.write(f"{node}/keys.yaml", "key: refused-by-the-broker\n")
        self.eventually(lambda: "BROKER_DISCONNECTED" in self.visit("/readyz")[1] and self.visit("/readyz?for=proxy")[0] == 200)

        self.lose("b")
        self.eventually(lambda: "NO_LEADER" in self.visit("/v1/status", Cookie=cookie)[1])
        self.assertEqual(self.do("proxy --path Caddyfile"), (self.folder / "Caddyfile").read_text())
        self.do("proxy --renew")
        self.eventually(lambda: b"unknown authority" in contents(self.folder / "caddy.log"))
        self.assertIn(self.visit("/")[0], (502, 503))


class FirstAccount(ProgramTest):
    def setUp(self):
        super().setUp()
        self.tally("init", "--yes")

    def test_an_invitation_has_the_public_address_or_says_that_it_is_local(self):
        for arguments, cause in {"": "Pass a name", "http://fund.example": "https", "fund.example/x": "without a path",
                                 "fund.example --node b=10.0.0.1:1": "names no node", "fund.example --remove": "alone",
                                 "fund.example --node 10.0.0.1": "invalid address", "fund.example --path {x}": "brace"}.items():
            refused = self.run_tally("proxy", *arguments.split())
            self.assertEqual((refused.returncode, cause in refused.stderr), (2, True), refused.stderr)
        self.assertNotIn("tls internal", self.tally("proxy", "Fund.example"))
        invited = self.run_tally("user", "invite", "ada", "--role", "operator")
        self.assertRegex(invited.stdout, "^https://fund.example/#link=")
        self.assertNotIn("this machine", invited.stderr)
        self.tally("proxy", "--remove")
        self.assertIn("only on this machine", self.run_tally("user", "reset", "ada").stderr)

    def test_the_console_serves_a_custom_certificate_tests_the_notifier_and_warns_about_tokens(self):
        self.write("data/notify.yaml", "destinations:\n  - {name: log, command: [tee, -a, out/alerts.txt]}\n")
        (self.folder / "data/out").mkdir()
        setup = self.run_tally("notify", "setup")
        self.assertEqual((setup.returncode, re.findall("tally: .*", setup.stderr)), (0, []))

        subprocess.run("openssl req -x509 -newkey ed25519 -nodes -keyout own.key -out own.pem -subj /CN=localhost".split(),
                       cwd=self.folder / "data", check=True, capture_output=True)
        port = free_port()
        with open(self.folder / "data/profile.yaml", "a") as profile:
            profile.write(f"console: {{listen: '127.0.0.1:{port}', certificate: own.pem, certificateKey: own.key}}\n")
        self.tally("user", "add", "ada", "--role", "operator", "--password-file", self.write("password", PASSWORD))
        token = self.tally("user", "token", "ada", "--description", "script", "--expires", 13).strip()
        self.start_node("data")

        def test_notifier():
            status, body, _ = https(port, self.folder / "data/own.pem", "/v1/accounts/main/notifier/test", "",
                                    Authorization="Bearer " + token)
            return status == 200 and json.loads(body)["rows"]
        self.assertEqual(self.eventually(test_notifier), [{"destination": "log", "delivered": True, "error": ""}])
        self.assertIn(f"https://127.0.0.1:{port}/#link=", self.tally("user", "reset", "ada"))
        self.eventually(lambda: "TOKEN_EXPIRING" in self.tally("alert", "list", "--all"))
        (self.folder / "data/out").rename(self.folder / "moved")
        failed, = test_notifier()
        self.assertEqual((failed["delivered"], "alerts.txt" in failed["error"]), (False, False))
        self.tally("user", "reset", "ada", "--revoke-tokens")
        self.assertFalse(test_notifier())


if __name__ == "__main__":
    main()
