"""The notifier, with real nodes and a receiver on loopback."""

import http.server
import json
import shutil
import threading
import time

from service_rig import ServiceTest
from setup_support import NO_PROTECTION, Terminal
from support import ROOT, ProgramTest, contents, free_port, main
from tallystick.drills.exchange import Exchange
from tallystick.drills.inputs import served


class Receiver(http.server.ThreadingHTTPServer):
    def __init__(self, test):
        super().__init__(("127.0.0.1", 0), Handler)
        self.status, self.refused, self.bodies, self.pings = 200, 0, [], 0
        self.priorities = []  # the path, body and X-Priority header of each accepted message
        self.response, self.forbidden = b"OK", None  # the body of its responses, and a word that it refuses
        self.address = f"127.0.0.1:{self.server_port}"
        threading.Thread(target=self.serve_forever, daemon=True).start()
        test.addCleanup(self.server_close)
        test.addCleanup(self.shutdown)

    def subjects(self, kind):
        return [alert["subject"] for body in self.bodies if body.get("kind") == kind for alert in body["alerts"]]

    def rules(self):
        return {alert["rule"] for body in self.bodies for alert in body["alerts"]}

    def count(self, kind):
        return sum(body.get("kind") == kind for body in self.bodies)


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.server.pings += 1
        self.send_response(self.server.status)
        self.end_headers()
        self.wfile.write(self.server.response)

    def do_POST(self):
        body, status = json.loads(self.rfile.read(int(self.headers["Content-Length"]))), self.server.status
        if self.server.forbidden and self.server.forbidden in json.dumps(body):
            status = 400
        if status == 200:
            self.server.bodies.append(body)
            self.server.priorities.append((self.path, body, self.headers["X-Priority"]))
        else:
            self.server.refused += 1
        self.send_response(status)
        self.end_headers()
        self.wfile.write(self.server.response)

    def log_message(self, *arguments):
        pass


class NotifierTest(ProgramTest):
    def setUp(self):
        super().setUp()
        self.receiver = Receiver(self)

    def configure(self, *others, **settings):
        webhook = {"name": "hook", "webhook": f"http://{self.receiver.address}/secret"}
        return self.write("notify.yaml", json.dumps({"destinations": [webhook, *others], **settings}))

    def stop_entity(self, investor, data="data"):
        """Raises the critical alert ENTITY_STOPPED."""
        self.tally("investor", "deposit", investor, 100, "--data", data)
        self.tally("entity", "fail", f"investor/{investor}", "--times", 9, "--data", data)
        self.run_tally("investor", "deposit", investor, 1, "--data", data)

    def test_a_critical_alert_is_retried_and_repeated_until_it_is_acknowledged(self):
        node = self.start_node("data", "--profile", ROOT / "cfg/default.yaml")
        hanging = {"name": "hanging", "command": ["sleep", "60"]}
        config = self.configure(hanging, repeatSeconds=1, downSeconds=2)
        self.start("tally", "notify", "run", "--config", config, "--data", "data")
        self.eventually(lambda: self.receiver.count("heartbeat"))
        self.receiver.status = 500
        self.stop_entity("ann")
        self.eventually(lambda: self.receiver.refused)
        self.receiver.status = 200
        self.eventually(lambda: self.receiver.subjects("reminder"))
        self.assertEqual(self.receiver.subjects("alert"), ["investor/ann"])

        self.assertEqual(self.run_tally("alert", "ack", "ENTITY_STOPPED", "bob", "--data", "data").returncode, 5)
        self.tally("alert", "ack", "--all", "--data", "data")
        self.assertEqual(json.loads(self.tally("alert", "list", "--json", "--data", "data")), [])
        self.kill(node)
        self.eventually(lambda: self.receiver.count("node_down"))
        before = len(self.receiver.bodies)
        self.start_node("data")
        heartbeat = self.eventually(lambda: [body for body in self.receiver.bodies[before:] if body["kind"] == "heartbeat"])
        self.assertEqual(heartbeat[0]["open_critical"], 0)
        self.assertNotIn("secret", (self.folder / "background.log").read_text())

    def test_a_restored_node_sends_the_open_critical_alerts_of_its_backup_and_no_others(self):
        node = self.start_node("data", "--profile", ROOT / "cfg/default.yaml")
        run = ("tally", "notify", "run", "--config", self.configure(), "--data")
        notifier = self.start(*run, "data")
        self.eventually(lambda: self.receiver.count("heartbeat"))
        self.kill(notifier)  # its cursor stays behind
        self.stop_entity("ann")
        self.eventually(lambda: self.run_tally("alert", "ack", "ENTITY_STOPPED", "--data", "data").returncode == 0)
        self.stop_entity("bob")
        self.eventually(lambda: "investor/bob" in self.tally("alert", "list", "--data", "data"))
        self.tally("backup", "--to", "copy", "--data", "data")
        end = json.loads((self.folder / "copy/backup.json").read_text())["committed"]["demo"]
        self.kill(node)
        self.tally("restore", "--from", "copy", "--data", "new")
        self.start_node("new")
        self.stop_entity("cy", "new")
        self.start(*run, "new/.")
        self.eventually(lambda: "investor/cy" in self.receiver.subjects("alert"))
        self.eventually(lambda: "investor/bob" in self.receiver.subjects("reminder"))
        self.assertEqual([alert for body in self.receiver.bodies if body["kind"] == "alert" for alert in body["alerts"]
                          if alert["offset"] <= end], [])
        self.tally("halt", "--reason", "see `tally status`", "--data", "new")
        self.eventually(lambda: "TRADING_HALTED" in self.receiver.rules())
        self.assertRegex(str(self.receiver.bodies), "--data [^ `]*/new[ `]")

    def test_a_refused_alert_is_counted_and_blocks_no_other(self):
        self.start_node("data", "--profile", ROOT / "cfg/default.yaml")
        self.receiver.forbidden = "investor/ann"
        self.stop_entity("ann")
        self.stop_entity("bob")
        self.start("tally", "notify", "run", "--config", self.configure(), "--from", "start", "--data", "data")
        self.eventually(lambda: "investor/bob" in self.receiver.subjects("alert"))
        count = self.receiver.bodies[0]
        self.assertEqual((count["kind"], count["severity"], count["alerts"]), ("alert", "critical", []))
        self.assertIn("could not be delivered", count["text"])
        self.assertEqual(count.keys(), self.receiver.bodies[-1].keys())

    def test_a_request_that_the_monitoring_service_ignores_is_a_failure(self):
        self.write("url", f"http://{self.receiver.address}/t0ken").chmod(0o600)
        config = self.configure(deadMansSwitch={"urlFile": "url"})
        for response, failures in ((b"OK", 0), (b"", 0), (b'{"ok":true}', 0), (b"\0" * 2_000_000, 0), (b"OK (not found)", 2),
                                   (b"OK (rate limited)\n", 2), (b'{"ok": false, "msg": "t0ken"}', 1)):
            self.receiver.response = response
            tested = self.run_tally("notify", "test", "--config", config)
            self.assertEqual((tested.returncode, tested.stdout.count("failed: the service")), (min(failures, 1), failures))
            self.assertNotIn("t0ken", tested.stdout)
        self.receiver.response = b"OK (not found)"
        refused = self.run_tally("init", "--yes", "--dead-mans-switch", "url")
        self.assertEqual(refused.returncode, 1)
        self.assertIn("no check with this URL", refused.stderr)

    def test_a_failed_ping_of_the_dead_mans_switch_is_retried_within_the_rate_limit(self):
        self.start_node("data", "--profile", ROOT / "cfg/default.yaml")
        self.write("url", f"http://{self.receiver.address}/t0ken").chmod(0o600)
        self.receiver.response = b"OK (not found)"
        began = time.monotonic()
        self.start("tally", "notify", "run", "--config", self.configure(deadMansSwitch={"urlFile": "url"}), "--data", "data")
        self.eventually(lambda: self.receiver.pings > 1)
        self.assertGreater(time.monotonic() - began, 15)

    def test_an_undelivered_alert_survives_the_loss_of_the_leader_and_its_notifier(self):
        venue, addresses = f"127.0.0.1:{free_port()}", {name: f"127.0.0.1:{free_port()}" for name in "abc"}
        default = (ROOT / "cfg/default.yaml").read_text()
        profile = self.write("profile.yaml", default.replace("\n  venue: paper\n", f"\n  venue: paper\n  address: {venue}\n"))
        self.start("tally", "venue", "run", "--data", "venue", "--listen", venue, "--profile", profile)
        self.tally("cluster", "init", "--data", "a", "--name", "a", "--listen", addresses["a"], "--profile", profile)
        for name in "bc":
            self.tally("cluster", "join", "--data", name, "--name", name, "--listen", addresses[name], "--via", addresses["a"])
        nodes = {name: self.start_node(name) for name in "abc"}

        def leader():
            status = self.run_tally("cluster", "status", "--json", "--data", "c")
            groups = json.loads(status.stdout)["groups"] if status.returncode == 0 else []
            voting = all([member["duty"] for member in group["members"]] == ["voter"] * 3 for group in groups)
            return voting and next((group["leader"] for group in groups if group["shard"] == "demo"), "")
        first = self.eventually(leader)
        config = self.configure(onlyOnLeader=True)
        notifiers = {name: self.start("tally", "notify", "run", "--config", config, "--data", name) for name in "abc"}
        self.eventually(lambda: self.receiver.count("heartbeat"))
        self.receiver.status = 500
        self.stop_entity("ann", first)
        self.eventually(lambda: self.receiver.refused)
        self.kill(notifiers[first])
        self.kill(nodes[first])
        self.receiver.status = 200
        self.eventually(lambda: "investor/ann" in self.receiver.subjects("alert"))

    def test_an_investor_receives_only_their_own_alerts(self):
        self.start_node("data", "--profile", ROOT / "cfg/default.yaml")
        for name in ("ann", "bob"):
            self.tally("investor", "deposit", name, 10000, "--data", "data")
            self.tally("subscription", "add", f"{name}-btc", "--investor", name, "--source", "desk", "--product", "BTC-USD",
                       "--capital", 10000, "--risk", "0.01", "--leverage", 1, "--data", "data")
        for day, close in ((1, 100), (2, 100), (3, 80)):
            bars = self.write("bars.csv", "time,open,high,low,close,volume\n" + "".join(
                f"2024-01-0{day}T00:0{minute}:00Z,{close},{close},{close},{close},100000\n" for minute in range(2)))
            self.tally("play", "--bars", f"BTC-USD={bars}", "--data", "data")
            if day == 1:
                self.tally("signal", "send", "--product", "BTC-USD", "--direction", "long", "--source", "desk", "--stop", "0.1",
                           "--data", "data")
        config = self.configure({"name": "ann", "investor": "ann", "command": ["sh", "-c", "cat >> ann.txt"]})
        self.start("tally", "notify", "run", "--config", config, "--from", "start", "--data", "data")
        self.eventually(lambda: {"ann-btc", "bob-btc"} <= set(self.receiver.subjects("alert")))
        received = self.folder / "ann.txt"
        self.eventually(lambda: received.exists() and "STOP_LOSS_CROSSED ann-btc" in received.read_text())
        self.assertNotIn("bob", received.read_text())

    def test_apprise_forwards_a_notification(self):
        if not shutil.which("apprise"):
            self.skipTest("apprise is not installed")
        services = self.write("services.txt", f"json://{self.receiver.address}/\n")
        config = self.configure({"name": "phone", "command": ["apprise", "--config", str(services)]})
        self.tally("notify", "test", "--config", config)
        self.assertIn("This destination works.", self.receiver.bodies[1]["message"])

    def halt_with(self, is_ready, *destinations):
        self.start_node("data", "--profile", ROOT / "cfg/default.yaml")
        self.start("tally", "notify", "run", "--config", self.configure(*destinations), "--data", "data")
        self.eventually(is_ready)
        self.tally("halt")  # a warning in the journal, but critical in the status

    def test_only_a_critical_alert_reaches_ntfy_with_the_priority_that_wakes_a_phone(self):
        def priorities(is_critical):
            return {body.get("topic", path): priority for path, body, priority in self.receiver.priorities
                    if ("TRADING_HALTED" in str(body)) == is_critical}

        if not shutil.which("apprise"):
            self.skipTest("apprise is not installed")
        ntfy = f"ntfy://{self.receiver.address}"
        self.write("phone.key", f"# phones\n{ntfy}/text\n={ntfy}/low?priority=low\n{ntfy}/high?priority=high")
        self.write("phone.yml", f"urls:\n  - '{ntfy}/quoted'  # Ada\n  - {ntfy}/key:\n    - mode: private\n")
        arguments = (["--config", "phone.key"], ["--config=phone.yml"], [f"{ntfy}/argument"])
        self.halt_with(lambda: len(priorities(False)) == 7,
                       *({"name": f"phone{at}", "command": ["apprise", *words]} for at, words in enumerate(arguments)))
        self.eventually(lambda: len(priorities(True)) == 7)
        usual = dict.fromkeys(("text", "quoted", "key", "argument"))
        self.assertEqual(priorities(False), usual | {"low": "low", "high": "high", "/secret": None})
        self.assertEqual(priorities(True), dict.fromkeys(usual, "max") | {"low": "max", "high": "high", "/secret": "5"})
        self.stop_entity("ann")
        self.eventually(lambda: any("ENTITY_STOPPED" in str(body) and priority == "max"
                                    for _, body, priority in self.receiver.priorities))

    def test_each_phone_service_gets_its_own_setting_and_no_secret_becomes_an_argument(self):
        additions = {"pover://u@t0ken": "?priority=high", "pover://u@t0ken?priority=0": "&priority=high",
                     "pover://u@t0ken?priority=emergency": "", "NTFYS://host/t0ken?mode=private": "&priority=max",
                     "https://ntfy.sh/t0ken": "?priority=max", "tgram://1:t0ken/2": "",
                     "tgram://1:t0ken/2?silent=yes": "&silent=no", "json://host/t0ken": "", "urls: [ntfy://t0ken]": ""}
        usual = {"phone": "".join(f"{url}\n" for url in additions), "including": "include other.txt\nntfy://t0ken\n"}
        stub = self.write("apprise", '#!/bin/sh\n{ echo "$*"; cat "$2" -; } > $3.new && mv $3.new $3.sent\n')  # sends nothing
        stub.chmod(0o700)
        self.halt_with(lambda: len(list(self.folder.glob("*.sent"))) == 2,
                       *({"name": name, "command": [str(stub), "-c", str(self.write(name, text)), name]}
                         for name, text in usual.items()))
        for name, expected in (usual | {"phone": "".join(f"{url}{added}\n" for url, added in additions.items())}).items():
            sent = self.folder / f"{name}.sent"
            self.eventually(lambda: "TRADING_HALTED" in sent.read_text())
            arguments, configuration = sent.read_text().split("\n", 1)
            self.assertNotIn("t0ken", arguments)
            self.assertEqual(configuration[:len(expected)], expected)
            self.assertEqual((self.folder / name).read_text(), usual[name])

    def test_an_unusable_destination_is_explained(self):
        for destination, explanation in (({"name": "x"}, "either a webhook or a command"),
                                         ({"name": "x", "webhook": "file:///tmp/x"}, "begins with https://"),
                                         ({"name": "x", "command": ["no-such-program"]}, "was not found"),
                                         ({"name": "hook", "command": ["true"]}, "used by another destination")):
            refused = self.run_tally("notify", "test", "--config", self.configure(destination))
            self.assertEqual(refused.returncode, 2)
            self.assertIn(explanation, refused.stderr)
        failed = self.run_tally("notify", "test", "--command", "echo broken >&2; exit 3")
        self.assertEqual(failed.returncode, 1)
        self.assertIn("exit 3: broken", failed.stdout)
        for key in ("url", "urlFile"):
            config = self.configure(deadMansSwitch={key: f"http://{self.receiver.address}/t0ken"})
            refusal = self.run_tally("notify", "test", "--config", config).stderr
            self.assertIn("private file", refusal)
            self.assertNotIn("t0ken", refusal)

    def test_init_tests_phone_alerts_and_the_dead_mans_switch_and_keeps_their_urls_private(self):
        url = f"http://{self.receiver.address}/t0ken"
        self.assertIn("private file", self.run_tally("init", "--yes", "--phone", url).stderr)
        self.assertIn("tally notify setup", self.run_tally("notify", "test").stderr)
        self.enterContext(served(Exchange("deadline"), self.folder))
        terminal = Terminal(self, "init", "--broker=mock.yaml", "--money=paper", "--keys=keys.yaml", "--product=AAA",
                            "--strategy=rules.yaml", "--investor=me", "--deposit=100000", "--capital=all", "--risk=1",
                            "--no-console")
        terminal.answer(("Phone", f"http://127.0.0.1:{free_port()}/t0ken"))
        terminal.expect("FAILED")
        terminal.answer(("Phone", url.replace("http", "json") if shutil.which("apprise") else url), ("Dead man's switch", url))
        terminal.answer(*NO_PROTECTION)
        terminal.expect("Created the account")
        self.assertEqual((len(self.receiver.bodies), self.receiver.pings), (1, 1))
        self.assertRegex(self.tally("config", "show", "notify.yaml"), "(?s)switch.key.*phone.key")
        for options in ((), ("--config", "notify.yaml"), ("--config", "data/notify.yaml")):
            self.assertEqual(self.tally("notify", "test", *options).count("delivered"), 2)
        self.start_node("data")
        self.eventually(lambda: len(self.receiver.bodies) > 4 and self.receiver.pings > 4)
        self.assertNotIn("t0ken", terminal.screen)
        self.assertEqual(files_with_token(self.folder / "data"), {"phone.key": 0o600, "switch.key": 0o600})


def files_with_token(folder):
    return {file.name: file.stat().st_mode & 0o777 for file in folder.rglob("*") if file.is_file() and b"t0ken" in contents(file)}


class SupervisedNotifier(ServiceTest):
    def setUp(self):
        super().setUp()
        self.phone = Receiver(self)

    def store_url(self, file, receiver):
        (self.folder / file).parent.mkdir(exist_ok=True)
        self.write(file, f"http://{receiver.address}/t0ken\n").chmod(0o600)

    def await_pings(self, count=2):
        wanted = self.phone.pings + count
        self.eventually(lambda: self.phone.pings >= wanted)

    def test_the_dead_mans_switch_is_pinged_only_while_exits_work_and_a_shutdown_is_announced(self):
        def tasks():
            return [task["code"] for task in self.ask("health")["accounts"][0]["hosted"]["tasks"]]
        self.use_real_money()
        self.configure("{broker: broker.yaml}")
        self.start_single()
        self.subscribe()
        self.eventually(lambda: "NO_NOTIFIER" in tasks())
        self.store_url("url", self.phone)
        self.do("notify setup --dead-mans-switch url")
        self.do("notify setup --phone url")
        self.write("a/notify.yaml", "destinations: [{name: phone, webhookFile: phone.key, severity: critical}]\n"
                                    "deadMansSwitch: {urlFile: switch.key, intervalSeconds: 1}")
        self.do("config apply")
        self.eventually(lambda: b"switch: DRY_RUN" in contents(self.folder / "a/log/demo.notifier.log"))
        self.assertEqual((self.phone.count("test"), self.phone.pings, "NO_NOTIFIER" in tasks()), (1, 2, False))
        self.reconcile()
        self.do("broker approve --by ada --reason ready")
        self.await_pings()
        self.reconcile()
        self.buy()
        self.do("halt")
        self.await_pings(4)
        self.phone.response = b"OK (not found)"
        self.eventually(lambda: "SWITCH_FAILING" in self.attempt("status --json").stdout)
        self.nodes["a"].terminate()
        self.assertEqual(self.nodes["a"].wait(), 0)
        self.assertEqual(["SPY" in body["text"] for body in self.phone.bodies if body["kind"] == "shutdown"], [True])
        self.assertEqual(set(files_with_token(self.folder / "a")), {"phone.key", "switch.key"})

    def test_alerts_are_delivered_despite_low_disk_space_or_another_unusable_destination(self):
        self.configure("{notifier: notify.yaml}")
        self.store_url("a/phone.key", self.phone)
        self.write("a/notify.yaml", "destinations: [{name: phone, webhookFile: phone.key}, {name: chat, webhookFile: absent}]")
        self.start_single()
        self.eventually(lambda: "ALERTS_UNDELIVERED" in self.phone.rules())
        self.nodes["a"].terminate()
        self.nodes["a"].wait()
        self.assertEqual(self.phone.count("shutdown"), 0)
        self.edit("a/profile.yaml", "diskReserveMb: 1", "diskReserveMb: 1000000000")
        self.boot("a")
        self.eventually(lambda: "DISK_LOW" in self.phone.rules())
        self.do("alert ack DISK_LOW")

    def test_a_standby_delivers_while_the_leader_cannot(self):
        self.write("notify.yaml", "{destinations: [{name: phone, webhookFile: phone.key}], heartbeatSeconds: 0}")
        self.configure("{broker: broker.yaml, notifier: notify.yaml}", "cluster: {spread: false}")
        self.start_cluster()
        leader = self.await_broker()
        self.eventually(lambda: len(self.problems("ALERTS_UNDELIVERED")) == 3)
        revoked = Receiver(self)
        revoked.status = 401
        for name in "abc":
            self.store_url(f"{name}/phone.key", revoked if name == leader else self.phone)

        def failures():
            time.sleep(0.5)
            return self.problems("ALERTS_UNDELIVERED")
        self.eventually(lambda: "HTTP status 401" in failures().get(leader, ""))
        self.do("halt")
        self.eventually(lambda: "TRADING_HALTED" in self.phone.rules())
        self.store_url(f"{leader}/phone.key", self.phone)
        self.eventually(lambda: not failures())


if __name__ == "__main__":
    main()
