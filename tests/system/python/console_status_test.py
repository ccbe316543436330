"""The console's status, /readyz, the outage alerts, the supervision tree and Stop, with real nodes."""

import base64
import contextlib
import http.client
import json
import os
import socket
import socketserver
import threading
import time

from support import ROOT, ProgramTest, free_port, main

ACCOUNT = "/v1/accounts/demo"
USERS = {"ada": ["operator"], "ann": ["investor", "--of", "ann"], "bob": ["investor", "--of", "bob"],
         "desk": ["provider", "--of", "desk"]}


def fetch(port, path, token=None, body=None):
    """Returns the status, the body and the headers. The status is 0 if nothing listens."""
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=60)) as connection:
        try:
            connection.request("GET" if body is None else "POST", path, None if body is None else json.dumps(body),
                               {"Authorization": "Bearer " + token} if token else {})
            response = connection.getresponse()
            text = response.read().decode()
        except OSError:
            return 0, "", {}
    return response.status, json.loads(text) if "json" in response.headers["Content-Type"] else text, response.headers


class StatusStream:
    """Collects the status messages of a WebSocket that watches nothing."""

    def __init__(self, port, token):
        self.statuses = []
        self.socket = socket.create_connection(("127.0.0.1", port))
        self.socket.sendall((f"GET /v1/stream HTTP/1.1\r\nHost: 127.0.0.1\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
                             f"Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: {base64.b64encode(os.urandom(16)).decode()}\r\n"
                             f"Authorization: Bearer {token}\r\n\r\n").encode())
        threading.Thread(target=self.read, daemon=True).start()

    def read(self):
        with contextlib.suppress(OSError), self.socket, self.socket.makefile("rb") as stream:
            while stream.readline().strip():
                pass
            while len(head := stream.read(2)) == 2:
                payload = stream.read(head[1] if head[1] < 126 else int.from_bytes(stream.read(2), "big"))
                if head[0] == 0x89:
                    self.socket.sendall(b"\x8a\x80\0\0\0\0")  # a pong
                elif payload.startswith(b'{"status"'):
                    self.statuses.append(json.loads(payload)["status"])

    def codes(self):
        return [problem["code"] for status in self.statuses[-1:] for problem in status["accounts"][0]["problems"]]


class BrokerProcess(socketserver.StreamRequestHandler):
    """Speaks the venue protocol. It stays up while its connection to the broker, `server.connected`, is down."""

    def send(self, **line):
        self.wfile.write(json.dumps(line).encode() + b"\n")

    def handle(self):
        with contextlib.suppress(ConnectionError):
            for request in map(json.loads, self.rfile):
                if request["op"] == "login":
                    self.send(op="welcome", session=1, venue="venue/paper", end=0, simulated=True)
                elif request["op"] == "ping":
                    self.send(op="pong", number=0)
                elif request["op"] == "standing":
                    status = {"connected": self.server.connected, "why": "logged out by broker.test", "notes": [], "live": True,
                              "catch_up": {"step": "", "done": 0, "total": 0}, "stuck": [], "low_margin": "",
                              "nightly_pause_ms": 0, "fact_delay_ms": 0}
                    self.send(op="audited", audit=status)
                elif request["op"] == "send":
                    self.send(op="taken", number=request["number"], accepted=True, refusal="")


class StallingProxy(socketserver.StreamRequestHandler):
    """Forwards control requests to the node, but holds `strategies` until `server.release` is set."""

    def handle(self):
        with contextlib.suppress(OSError), socket.socket(socket.AF_UNIX) as node:
            node.connect(self.server.node)
            with node.makefile("rb") as responses:
                for line in self.rfile:
                    if json.loads(line)["op"] == "strategies":
                        self.server.stalled.set()
                        self.server.release.wait()
                    node.sendall(line)
                    self.wfile.write(responses.readline())


class StatusTest(ProgramTest):
    def profile(self, *replacements):
        text = (ROOT / "cfg/default.yaml").read_text()
        for old, new in replacements:
            self.assertIn(old, text)
            text = text.replace(old, new, 1)
        return self.write("profile.yaml", text)

    def add_users(self, data, *names):
        self.write("password", "correct horse battery staple")
        self.tokens = {}
        for name in names:
            self.tally("user", "add", name, "--role", *USERS[name], "--password-file", "password", "--data", data)
            self.tokens[name] = self.tally("user", "token", name, "--description", "test", "--data", data).strip()

    def start_console(self, data):
        port = free_port()
        self.start("tally", "console", "--listen", f"127.0.0.1:{port}", "--data", data)
        return port

    def serve(self, server):
        server.daemon_threads = True
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        return server

    def subscribe(self, investor, data="data"):
        self.tally("investor", "deposit", investor, 10000, "--data", data)
        self.tally("subscription", "add", f"{investor}-btc", "--investor", investor, "--source", "desk", "--product", "BTC-USD",
                   "--capital", 10000, "--risk", "0.01", "--leverage", 1, "--data", data)

    def call(self, user, path, body=None):
        return fetch(self.port, path, self.tokens[user], body)

    def problems(self, user):
        return {problem["code"]: problem["text"] for problem in self.call(user, "/v1/status")[1]["accounts"][0]["problems"]}

    def await_probe(self, port, text):
        self.eventually(lambda: fetch(port, "/readyz")[:2] == (200 if text == "ok" else 503, text + "\n"))

    def alerts(self, *options, data="data"):
        return {row["rule"]: row for row in json.loads(self.tally("alert", "list", *options, "--json", "--data", data))}

    def tree(self, user):
        status, body, _ = self.call(user, ACCOUNT + "/tree")
        return body["rows"] if status == 200 else []

    def test_the_console_shows_a_failover_a_lost_quorum_and_the_recovery(self):
        venue, addresses = f"127.0.0.1:{free_port()}", {name: f"127.0.0.1:{free_port()}" for name in "abc"}
        profile = self.profile(("\n  venue: paper\n", f"\n  venue: paper\n  address: {venue}\n"))
        self.start("tally", "venue", "run", "--data", "venue", "--listen", venue, "--profile", profile)
        self.tally("cluster", "init", "--data", "a", "--name", "a", "--listen", addresses["a"], "--profile", profile)
        for name in "bc":
            self.tally("cluster", "join", "--data", name, "--name", name, "--listen", addresses[name], "--via", addresses["a"])
        metrics = {name: free_port() for name in "abc"}
        nodes = {name: self.start_node(name, "--metrics", f"127.0.0.1:{metrics[name]}") for name in "abc"}

        def all_vote():
            groups = json.loads(self.tally("cluster", "status", "--json", "--data", "c"))["groups"]
            voting = all([member["duty"] for member in group["members"]] == ["voter"] * 3 for group in groups)
            return voting and next((group["leader"] for group in groups if group["shard"] == "demo"), "")
        first = self.eventually(all_vote)
        here, other = (name for name in "abc" if name != first)
        self.subscribe("ann", here)
        self.tally("entity", "fail", "investor/ann", "--data", here)
        self.add_users(here, "ada", "ann")
        self.port, other_console = self.start_console(here), self.start_console(other)
        self.await_probe(self.port, "ok")
        self.await_probe(metrics[here], "ok")
        stream = StatusStream(self.port, self.tokens["ann"])
        self.eventually(lambda: f"http://127.0.0.1:{other_console}/" in str(stream.statuses[-1:]))

        for count in range(1, 11):  # the standby shows each acknowledged deposit, or says that it cannot
            self.tally("investor", "deposit", "ann", 1, "--data", first)
            status, body, headers = self.call("ann", ACCOUNT + "/investors/ann/statement")
            self.assertEqual(headers["Tally-Node"], here)
            self.assertTrue(status == 503 or body.get("stale") or body["row"]["deposits"] == str(10000 + count), body)

        def host_of_actor():
            return next((row["id"].split("/")[1] for row in self.tree("ann") if row["entity"] == "subscription/ann-btc"), None)
        lost = self.eventually(host_of_actor)
        lost = other if lost == here else lost  # a loaded machine can have moved the leadership
        self.kill(nodes[lost])
        self.eventually(lambda: host_of_actor() not in (None, lost) and self.tree("ann")[0]["state"] == "degraded")
        self.eventually(lambda: self.tree("ann")[0]["restarts"] == "1")
        self.assertRegex(self.tally("tree", "--data", here), r"investor/ann +\w+ +1 ")
        self.eventually(lambda: self.call("ann", ACCOUNT + "/span")[2].get("Tally-Leader") not in (None, "", lost))

        last = next(name for name in "abc" if name not in (here, lost))
        self.kill(nodes[last])
        self.await_probe(self.port, "not ready: NO_LEADER")
        self.await_probe(metrics[here], "not ready: NO_LEADER")
        self.eventually(lambda: stream.codes()[:1] == ["NO_LEADER"])
        self.assertFalse(stream.statuses[-1]["accounts"][0]["current"])
        self.assertEqual(fetch(self.port, "/healthz")[0], 200)
        self.assertTrue(self.eventually(lambda: self.call("ann", ACCOUNT + "/investors/ann/statement")[1].get("stale")))
        self.assertIn("cannot confirm", self.call("ann", ACCOUNT + "/investors/ann/returns/all")[1]["detail"])
        for path in ("investors/ann/returns/all?at=1", "investors/ann/charts/equity?at=1", "bookings?fact=1"):
            self.assertEqual(self.call("ann", f"{ACCOUNT}/{path}")[0], 400, path)
        self.assertEqual(self.call("ada", ACCOUNT + "/alerts/open")[1]["rows"][0]["rule"], "NO_LEADER")
        self.assertEqual({row["state"] for row in self.call("ada", ACCOUNT + "/actors")[1]["rows"]}, {"unknown"})
        self.assertIn("A majority", self.alerts(data=here)["NO_LEADER"]["text"])
        self.start("tally", "notify", "run", "--data", here, "--config", self.write("notify.yaml", json.dumps(
            {"downSeconds": 1, "destinations": [{"name": "file", "command": ["sh", "-c", "cat >> notified"]}]})))
        self.eventually(lambda: (self.folder / "notified").exists() and "no leader" in (self.folder / "notified").read_text())
        self.eventually(lambda: stream.statuses[-1]["accounts"][0]["age_ms"] > 7500)
        shown = self.run_tally("tree", "--data", here)
        self.assertNotEqual(shown.returncode, 0)
        self.assertRegex(shown.stdout, rf"(?s)no leader.*node {last} +unreachable")

        self.start_node(last)
        self.await_probe(self.port, "ok")
        self.eventually(lambda: "has a leader again" in self.alerts("--all", data=here).get("NO_LEADER", {}).get("text", ""))

    def test_a_disconnected_broker_and_stale_prices_are_shown_and_raise_alerts(self):
        broker = self.serve(socketserver.ThreadingTCPServer(("127.0.0.1", 0), BrokerProcess))
        broker.connected, metrics = True, free_port()
        self.start_node("data", "--profile", self.profile(
            ("\n  venue: paper\n", f"\n  venue: paper\n  address: 127.0.0.1:{broker.server_address[1]}\n"),
            ("clock: bars", "clock: live"), ("export: none", "export: metrics"), ("127.0.0.1:9464", f"127.0.0.1:{metrics}")))
        self.add_users("data", "ada", "ann")
        self.port = self.start_console("data")
        self.await_probe(self.port, "ok")
        self.assertNotIn("PRICES_STALE", self.problems("ada"))  # nobody trades a product yet
        self.assertEqual(fetch(self.port, "/readyz?account=other")[0], 503)

        self.subscribe("ann")
        broker.connected = False
        self.await_probe(self.port, "not ready: BROKER_DISCONNECTED")
        self.await_probe(metrics, "not ready: BROKER_DISCONNECTED")
        self.eventually(lambda: {"BROKER_DISCONNECTED", "PRICES_STALE"} <= set(self.problems("ann")))
        self.assertRegex(str(self.problems("ada")), "broker.test.*BTC-USD")
        self.assertNotRegex(str(self.problems("ann")), "broker.test|BTC-USD")
        self.eventually(lambda: "BROKER_DISCONNECTED" in self.alerts() and "PRICES_STALE" in self.alerts("--all"))

        broker.connected = True
        self.await_probe(self.port, "ok")
        self.eventually(lambda: "BROKER_RECONNECTED" in self.alerts("--all"))
        self.assertEqual(self.alerts("--all")["BROKER_DISCONNECTED"]["count"], 1)

    def test_prices_are_stale_only_while_they_are_older_than_the_limit(self):
        self.start_node("data", "--profile", self.profile(("clock: bars", "clock: live")))
        self.subscribe("ann")
        self.add_users("data", "ada")
        self.port = self.start_console("data")
        self.await_probe(self.port, "ok")
        self.play(int(time.time()) - 600)
        self.eventually(lambda: "prices_at" in self.call("ada", "/v1/status")[1]["accounts"][0])
        self.eventually(lambda: "PRICES_STALE" in self.problems("ada"))
        self.play(int(time.time()) - 2)
        self.eventually(lambda: "PRICES_STALE" not in self.problems("ada"))

    def play(self, start):
        """Shows the node two one-second bars. Unlike `tally play`, this also works on a live clock."""
        with socket.socket(socket.AF_UNIX) as control:
            control.connect(str(self.folder / "data/node.sock"))
            with control.makefile() as responses:
                for second in (start, start + 1):
                    bar = {"message": "BarObserved", "product": "BTC-USD", "volume": "100000", "opened_at": second * 10**9,
                           "closed_at": (second + 1) * 10**9, **dict.fromkeys(("open", "high", "low", "close"), "100")}
                    control.sendall(json.dumps({"op": "show", "source": "test", "bars": [bar]}).encode() + b"\n")
                    self.assertIn('"ok":true', responses.readline())

    def test_an_investor_can_see_and_close_only_their_own_positions(self):
        node = self.start_node("data", "--profile", ROOT / "cfg/default.yaml")
        for investor in ("ann", "bob"):
            self.subscribe(investor)
        self.play(1_700_000_000)
        self.settled("signal", "send", "--product", "BTC-USD", "--direction", "long", "--source", "desk", "--stop", "0.1")
        self.play(1_700_000_010)
        self.add_users("data", *USERS)
        self.port = self.start_console("data")
        self.await_probe(self.port, "ok")

        self.assertEqual({row["entity"] for row in self.tree("ann")}, {"", "investor/ann", "subscription/ann-btc"})
        shown = json.loads(self.tally("tree", "--json", "--data", "data"))["tree"]
        self.assertEqual([row["id"] for row in self.tree("ada")], [row["id"] for row in shown if "/venue/" not in row["id"]])

        halt = {"scope": {"kind": "investor", "name": "bob"}, "reason": "KYC"}
        self.assertEqual(self.call("ada", ACCOUNT + "/stop", halt)[0], 200)
        self.eventually(lambda: "TRADING_HALTED" in self.problems("bob"))
        self.assertIn("KYC", self.problems("ada")["TRADING_HALTED"])
        self.assertNotIn("KYC", str(self.problems("bob")))
        self.assertEqual((self.problems("ann"), self.problems("desk")), ({}, {}))
        self.assertEqual(self.alerts("--all")["TRADING_HALTED"]["subject"], "bob")

        close = ACCOUNT + "/subscriptions/ann-btc/close"
        self.assertEqual([self.call(user, close, {"confirm": True})[0] for user in ("bob", "desk")], [404, 404])
        self.assertEqual(self.call("ann", close, {"confirm": False})[0], 400)
        self.assertEqual([row["subscription"] for row in self.call("ann", close, {"confirm": True})[1]["positions"]], ["ann-btc"])
        self.play(1_700_000_020)
        positions = [json.loads(self.tally("entity", "show", f"subscription/{name}-btc", "--json", "--data", "data"))["position"]
                     for name in ("ann", "bob")]
        self.assertEqual(positions, ["0", "10"])

        self.kill(node)
        self.await_probe(self.port, "not ready: NODE_UNREACHABLE")
        self.assertIn("NODE_UNREACHABLE", self.problems("desk"))

    def test_the_stop_endpoint_responds_while_stalled_reads_block_all_other_workers(self):
        self.start_node("data", "--profile", ROOT / "cfg/default.yaml")
        self.add_users("data", "ada")
        real = (self.folder / "data/node.sock").rename(self.folder / "real.sock")
        proxy = socketserver.ThreadingUnixStreamServer(str(self.folder / "data/node.sock"), StallingProxy)
        proxy.node, proxy.stalled, proxy.release = str(real), threading.Event(), threading.Event()
        self.serve(proxy)
        self.addCleanup(proxy.release.set)
        self.port = self.start_console("data")
        self.await_probe(self.port, "ok")
        readers = [threading.Thread(target=self.call, args=("ada", ACCOUNT + "/strategies"), daemon=True) for _ in range(12)]
        for reader in readers:
            reader.start()
        self.eventually(proxy.stalled.is_set)
        self.assertEqual(self.call("ada", ACCOUNT + "/stop", {})[0], 200)
        self.assertTrue(all(reader.is_alive() for reader in readers))
        self.assertIn("TRADING_HALTED", self.alerts("--all"))


if __name__ == "__main__":
    main()
