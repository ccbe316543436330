"""tallyd's child processes, and the broker connection that follows the leader."""

import json
import os
import re
import shutil
import signal
import time

import fix_test
from external_rig import KEY
from service_rig import ServiceTest
from setup_support import Shell, await_status
from support import ROOT, ProgramTest, children_of, contents, free_port, main
from tallystick.client import Client
from tallystick.drills.exchange import ENTRY_PRICE, STOP_PRICE, Exchange
from tallystick.drills.inputs import FILES, INIT_OPTIONS, served

SIGNED = "--by ada --reason test"
STRATEGY = """
strategy: s
universe: [main]
timeframes: {anchor: 1s}
rules: {main: {long: "close > sma(close, 300) / 2", stop_loss_ratio: 0.1}}
"""


class SingleNode(ServiceTest):
    def test_a_restart_with_known_missing_cash_allows_entries_and_logs_no_failed_connection(self):
        self.configure("{broker: broker.yaml}")
        self.start_single()
        self.subscribe()
        self.broker.cash -= 120
        self.eventually(lambda: self.attempt("reconcile").returncode == 6)
        self.lose("a")
        self.boot("a")
        self.await_broker()
        self.eventually(lambda: json.loads(self.do("risk show --json"))["armed"])
        self.buy()
        self.assertNotIn(b"cannot connect", contents(self.folder / "a/log/node.log"))

    def test_configured_child_processes_start_restart_and_stop_with_the_node(self):
        port, closed = free_port(), free_port()
        feed = re.sub(r"data-\w+\.binance\.vision", "127.0.0.1", (ROOT / "cfg/feeds/binance.yaml").read_text())
        self.write("feed.yaml", feed.replace("443", str(closed)))
        self.write("notify.yaml", "destinations: [{name: file, command: [tee, -a, alerts.txt]}]")
        self.configure("{broker: broker.yaml, feeds: {f: feed.yaml}, console: true, notifier: notify.yaml}", f"""
console: {{listen: '127.0.0.1:{port}', names: []}}
feeds: [{{feed: f, tape: tape, begin: now, latenessMs: 0, products: [{{product: SPY, seenAs: X, bars: 1m, from: venue}}]}}]
""")
        self.install("a", "feed.yaml", "notify.yaml")
        self.start_single()
        self.await_broker()
        self.eventually(lambda: f"http://127.0.0.1:{port}".encode() in contents(self.folder / "background.log"))
        self.eventually(lambda: contents(self.folder / "a/alerts.txt") and (self.folder / "a/tape").exists())
        self.assertTrue(self.status()["live"])
        self.assertIn("paper account", self.attempt(f"broker approve {SIGNED}").stderr)
        for child in children_of(self.nodes["a"]):
            os.kill(child, signal.SIGKILL)
        self.eventually(lambda: all(row["pid"] and row["restarts"] for row in self.ask("health")["processes"]))
        tree = {row["name"]: row["restarts"] for row in json.loads(self.do("tree --json"))["tree"] if row["level"] == "process"}
        self.assertEqual(tree, dict.fromkeys(("broker", "console", "feed.f", "notifier"), 1))
        children = set(children_of(self.nodes["a"]))
        broker = self.processes("broker")["tallyd"]["pid"]
        self.edit("a/broker.yaml", "pollMs: 300", "pollMs: 400")
        self.do("config apply --yes")
        self.eventually(lambda: self.processes("broker")["tallyd"]["pid"] not in (0, broker))
        self.await_broker()
        self.assertEqual(children - set(children_of(self.nodes["a"])), {broker})
        children = children_of(self.nodes["a"])
        self.lose("a")
        self.eventually(lambda: not any(contents(f"/proc/{child}/cmdline") for child in children))

    def test_real_money_needs_a_dry_run_and_an_approval_and_a_restore_needs_a_confirmation(self):
        port = free_port()
        self.use_real_money()
        self.configure("{broker: broker.yaml}", f"console: {{listen: '127.0.0.1:{port}', names: []}}")
        self.install("a", "profile.yaml", "broker.yaml", "adapter.py")
        self.boot("a")
        self.assertIn("keys.yaml", self.attempt(f"broker approve {SIGNED}").stderr)
        self.install("a")
        self.subscribe()
        self.signal("long")
        self.await_event("order.rejected", "DRY_RUN")
        self.assertEqual(self.broker.orders, [])
        self.write("password", "correct horse battery staple")
        self.do("user add ada --role operator --password-file password")
        client = Client("demo", f"http://127.0.0.1:{port}", self.do("user token ada --description test").strip())
        self.assertTrue(client.post("broker/mode", {"live": True, "reason": "test"})["changed"])
        self.await_broker()
        self.reconcile()
        self.signal("flat")
        self.buy()
        for original, copy in ("ab", "bc"):  # the second backup contains the first confirmation
            self.do(f"backup --to {original}.backup")
            self.lose(original)
            self.tally("restore", "--from", f"{original}.backup", "--data", copy)
            self.assertEqual(list((self.folder / copy).rglob("keys.yaml")), [])
            self.install(copy)
            self.boot(copy)
            self.eventually(lambda: self.problems("CONFIRMATION_NEEDED"))
            self.assertEqual(self.processes("broker")["tallyd"]["pid"], 0)
            self.do(f"broker confirm {SIGNED}")
            self.await_broker()
            self.assertTrue(self.status()["live"])
        self.reconcile()
        self.signal("flat")
        self.fill()
        self.await_fills()
        self.buy()  # the same keys only delay an entry
        self.assertTrue(self.problems("KEYS_NOT_REPLACED"))
        self.assertTrue(client.post("broker/confirmation", {"reason": "wiped", "gone": True})["changed"])
        self.eventually(lambda: not self.problems("KEYS_NOT_REPLACED"))
        self.do(f"broker dry-run {SIGNED}")
        self.await_event("system.alert", "LIVE_REVOKED")
        self.await_broker()
        self.assertFalse(self.status()["live"])

    def restore_beside_the_original(self) -> None:
        self.configure("{broker: broker.yaml}")
        self.start_single()
        self.subscribe()
        self.do("backup --to saved")
        self.tally("restore", "--from", "saved", "--data", "b")
        self.install("b")
        self.write("b/keys.yaml", f"# typed again\nkey:  '{KEY}'\n")
        self.boot("b")
        self.eventually(lambda: self.problems("CONFIRMATION_NEEDED"))

    def send_entry_to(self, name: str) -> None:
        self.start("tally", *f"signal send --source s --product SPY --direction long --stop 0.1 --data {name}".split())

    def test_a_restore_with_the_same_keys_asks_a_person_and_lets_the_original_buy_first(self) -> None:
        self.restore_beside_the_original()
        self.assertNotIn(KEY, json.dumps(self.events("system.venue")))
        shell = Shell(self)
        shell.enter(f"tally broker confirm {SIGNED} --data b")
        shell.answer(("gone for good", "no"))
        shell.expect_exit(1)
        self.assertIn("both will trade", self.attempt(f"broker confirm {SIGNED}").stderr)
        self.eventually(lambda: self.problems("KEYS_NOT_REPLACED"))
        self.reconcile()
        self.eventually(lambda: self.ask("prices").get("prices"))
        self.send_entry_to("a")
        self.eventually(self.working)
        self.send_entry_to("b")
        self.eventually(lambda: self.events("order.placement") or self.events("order.rejected"))
        self.fill()
        self.eventually(lambda: self.events("order.rejected"))
        self.assertEqual(len(self.broker.orders), 1)
        self.write("b/keys.yaml", f"key: {KEY}\nsecret: new\n")
        self.eventually(lambda: not self.problems("KEYS_NOT_REPLACED"))

    def test_a_second_copy_holds_the_account_until_an_operator_confirms_and_assigns_its_trade(self) -> None:
        self.restore_beside_the_original()
        self.do(f"broker confirm --gone {SIGNED}")
        self.reconcile()
        self.send_entry_to("a")
        self.eventually(self.working)
        self.attempt("reconcile")
        self.await_event("system.alert", "SECOND_COPY")
        self.fill()
        self.lose("a")
        self.assertIn("second copy", self.attempt("drift list").stdout)
        self.do(f"broker confirm {SIGNED}")
        self.await_event("system.alert", "SECOND_COPY_GONE")
        [fill] = self.eventually(lambda: re.findall(r"Fill (\d+):", self.attempt("drift list").stdout))
        self.signal("long")
        self.do(f"drift resolve {fill} --source s --reason copy")
        self.reconcile()
        self.signal("flat")
        self.assertEqual((self.fill()["side"], len(self.broker.orders)), ("sell", 2))

    def test_going_live_keeps_groups_and_the_service(self):
        self.write("s.yaml", STRATEGY)
        self.configure("{broker: simulated, syntheticBars: 1s}", "strategies: [{file: s.yaml, bind: {main: SPY}}]")
        self.install("a", "s.yaml")
        (self.folder / "s.yaml").unlink()
        self.start_single()
        self.do("investor deposit ann 5000")
        self.do("group add pool --investor ann --source best --products SPY --capital 1000 --slots 1")
        self.assertEqual(json.loads(self.do("broker go-live --config broker.yaml --to b --json"))["groups"], ["pool"])
        self.lose("a")
        self.boot("b")
        self.await_broker()
        self.do("investor deposit ann 5000")
        self.do("group change pool --capital 5000")
        self.assertIn("tallyd runs the broker process", self.attempt("broker check").stdout)

    def test_the_broker_process_follows_a_renamed_venue(self):
        self.edit("broker.yaml", "venue: example\n", "")
        self.configure("{broker: broker.yaml}")
        self.start_single()
        self.await_broker()
        self.edit("a/profile.yaml", "venue: example", "venue: renamed")
        self.do("config apply --yes")
        self.eventually(lambda: (status := self.status()).get("connected") and status["venue"] == "renamed")

    def test_a_contradictory_section_is_refused(self):
        for service, remedy in {"{broker: broker.yaml, syntheticBars: 1s}": "broker: simulated",
                                "{broker: simulated, syntheticBars: 7s}": "divide an hour",
                                "{feeds: {f: feed.yaml}}": "`feeds` list"}.items():
            self.configure(service)
            self.assertIn(remedy, self.run_tally("investor", "deposit", "ann", 1, "--profile", "profile.yaml").stderr)


class NewMachine(ProgramTest):
    def test_stop_losses_of_both_strategies_work_after_a_restore_from_backup_and_api_keys(self):
        exchange = Exchange("deadline")
        self.enterContext(served(exchange, self.folder))
        self.tally("init", "--yes", "--no-console", *INIT_OPTIONS)
        node = self.start_node("data")
        await_status(self)
        for product in ("AAA", "BBB"):
            exchange.move(ENTRY_PRICE, product)
        self.eventually(lambda: time.sleep(0.3) or len(self.events("order.fill")) == 2)
        self.tally("backup", "--to", "saved")
        self.kill(node)
        shutil.rmtree(self.folder / "data", ignore_errors=True)  # its children may still be writing
        for name in (*FILES, "mock.yaml"):
            (self.folder / name).unlink()

        self.tally("restore", "--from", "saved", "--data", "new")
        self.write("new/broker.key", FILES["keys.yaml"]).chmod(0o600)
        self.start_node("new")
        self.tally("broker", "confirm", *SIGNED.split(), "--data", "new")
        for product in ("AAA", "BBB"):
            exchange.move(STOP_PRICE, product)
        self.eventually(lambda: not any(exchange.positions.values()))
        self.eventually(lambda: "KEYS_NOT_REPLACED" in self.run_tally("status", "--json", "--data", "new").stdout)
        self.tally("broker", "confirm", "--gone", *SIGNED.split(), "--data", "new")
        await_status(self, data="new")


class Cluster(ServiceTest):
    def test_the_live_connection_moves_to_a_ready_node_and_any_node_resolves_an_order(self):
        self.use_real_money()
        self.edit("adapter.py", '"late_orders": "deadline"', '"late_orders": None')
        self.configure("{broker: broker.yaml}")
        self.start_cluster(ready="b")
        self.assertEqual(self.await_broker(), "b")
        self.do(f"broker approve {SIGNED}")
        self.await_event("system.alert", "LIVE_APPROVED")
        self.subscribe()
        self.buy()
        self.await_event("system.alert", "Node c: It is not ready")
        self.assertIn("NODE_NOT_READY", self.attempt("cluster transfer --to c").stderr)
        self.install("a")
        self.eventually(lambda: list(self.problems("NODE_NOT_READY")) == ["c"])

        lost, route = [], self.broker.route

        def swallow_orders(verb, path, query, key):
            if verb == "POST":
                lost.append(query["tag"])
            return (503, {"error": "busy"}) if lost else route(verb, path, query, key)
        self.broker.route = swallow_orders
        self.signal("flat")
        self.eventually(lambda: lost)
        self.lose("b")
        self.broker.route = route
        self.assertEqual(self.await_broker(), "a")
        self.eventually(lambda: self.status().get("stuck"))
        self.do(f"broker resolve {lost[0]} {SIGNED}")
        self.fill()
        self.await_fills()
        self.assertEqual((len(self.broker.orders), self.broker.stocks["SPY"]), (2, 0))

    def test_a_leader_that_loses_the_broker_hands_over_and_the_exit_is_sent(self):
        route, offline = self.broker.route, set()
        self.broker.route = lambda *request: (503, {"error": "offline"}) if request[3] in offline else route(*request[:3], KEY)
        self.configure("{broker: broker.yaml}")
        self.start_cluster(ready="")
        for name in "abc":
            self.write(f"{name}/keys.yaml", f"key: key-of-{name}\n").chmod(0o600)
        self.eventually(lambda: not self.problems("NODE_NOT_READY"))
        self.subscribe()
        self.buy()
        first = self.await_broker()
        offline.add(f"key-of-{first}")
        self.attempt("reconcile")
        self.eventually(lambda: self.status().get("connected") is False or self.ask("health")["accounts"][0]["leader"] != first)
        self.signal("flat")
        self.fill()
        self.assertNotEqual(self.await_broker(), first)
        self.assertEqual((len(self.broker.orders), self.broker.stocks["SPY"]), (2, 0))
        self.await_event("system.alert", f"Node {first}: It is not ready to trade demo: it cannot connect")
        self.install(first)
        self.eventually(lambda: first not in self.problems("NODE_NOT_READY"))

        second = self.await_broker()  # a standby that reaches the broker need not wait ten minutes
        offline.add(f"key-of-{second}")
        self.attempt("reconcile")
        self.eventually(lambda: time.sleep(0.5) or self.ask("health")["accounts"][0]["leader"] not in ("", second))

    def test_a_paper_account_keeps_its_position_and_its_open_order_on_synthetic_prices(self):
        self.write("s.yaml", STRATEGY.replace("strategy: s", "strategy: warm"))
        self.configure("{broker: simulated, syntheticBars: 1s}", "strategies: [{file: s.yaml, bind: {main: SPY}}]")
        self.start_cluster()
        self.subscribe()
        self.eventually(lambda: self.ask("health")["accounts"][0]["hosted"]["strategies"][0]["state"] == "running")
        self.signal("long")
        self.eventually(lambda: self.events("order.fill"))
        first = self.await_broker()
        began = self.eventually(lambda: self.archived(first))[0]
        self.do(f"cluster transfer --to {min(set('abc') - {first})}")
        second = self.await_broker()
        self.reconcile()
        self.signal("flat")
        self.eventually(lambda: len(self.events("order.accepted")) == 2)
        self.lose(second)
        self.eventually(lambda: len(self.events("order.fill")) == 2)
        self.do(f"cluster transfer --to {first}")
        self.await_broker()
        self.reconcile()
        self.assertEqual((len(self.events("order.fill")), self.events("system.drift")), (2, []))
        with open(self.folder / second / "service/demo/archive/1.index", "ab") as torn:
            torn.write(b"\xff" * 13)
        self.boot(second)
        newest = self.archived(first)[-1]
        self.eventually(lambda: all({began, newest} <= set(self.archived(name)) for name in "abc"))

    def archived(self, name):
        time.sleep(0.3)
        rows = [bar["ts"] for bar in json.loads(self.tally("table", "price_1m_history", "--json", "--data", name))]
        self.assertEqual(len(rows), len(set(rows)))
        return rows

    def test_a_new_leader_detects_a_missed_stop_in_its_recorded_market_data(self):
        self.write("s.yaml", STRATEGY.replace("sma(close, 300) / 2", "100").replace("0.1}", "0.1, exits: {stop: 0.05}}"))
        self.configure("{broker: simulated}", """
strategies: [{file: s.yaml, bind: {main: SPY}, entryExpiryBars: 30}]
feeds: [{feed: f, tape: tape, begin: now, latenessMs: 0, products: [{product: SPY, seenAs: SPY, bars: 1s, from: venue}]}]
""")

        def record(price):
            time.sleep(1)
            self.write("bar.csv", f"time,open,high,low,close,volume\n{int(time.time()) - 1}{f',{price}' * 4},100000\n")
            self.tally(*"tape record --tape tape --reserve-mb 1 --bars SPY=bar.csv --timeframe 1s".split())
        record(99)
        self.start_cluster()
        self.subscribe()
        self.eventually(lambda: record(101) or self.events("order.fill"))
        leader = self.await_broker()
        self.lose(leader)
        record(90)
        self.eventually(lambda: record(99) or len(self.events("order.fill")) == 2)
        self.assertEqual([bar["close"] for bar in self.history(self.await_broker())].count("90"), 1)
        self.assertNotIn("BARS_MISSED", json.dumps(self.events("system.alert")))

    def start_fix(self, reset):
        logons = []

        class Broker(fix_test.FixBroker):
            def respond(self, request):
                if request[35] == "A":
                    logons.append((request[34], request.get(141)))
                super().respond(request)

            def send(self, kind, fields):
                super().send(kind, fields | ({141: "Y"} if kind == "A" and logons[-1][1] else {}))
        venue = Broker(reports_positions=True)
        self.addCleanup(venue.server.close)
        self.write("broker.yaml", (ROOT / "cfg/brokers/fix.yaml").read_text())
        start, end = (time.strftime("%H:%M:%S", time.gmtime(time.time() + offset)) for offset in (-3600, 3600))
        for old, new in {"venue: fix": "venue: example", "22:05:00": start, '"22:00:00"': f'"{end}"',
                         "9443": str(venue.server.getsockname()[1]), "resetOnLogon: false": f"resetOnLogon: {reset}"}.items():
            self.edit("broker.yaml", old, new)
        self.configure("{broker: broker.yaml}")
        self.start_cluster()
        return logons

    def test_a_fix_session_fails_over_with_a_sequence_reset_and_restarts_without_a_reset(self):
        logons = self.start_fix("true")
        self.lose(self.await_broker())
        self.await_broker()
        self.assertEqual(logons[-1], ("1", "Y"))
        self.do(f"broker approve {SIGNED}")
        self.await_broker()
        self.assertIsNone(logons[-1][1])

    def test_a_fix_session_that_cannot_fail_over_stays_on_its_node_until_an_operator_moves_it(self):
        logons = self.start_fix("false")
        home = self.await_broker()
        self.eventually(lambda: all(f"stays on node {home}" in row["detail"] for row in self.processes("broker").values()))
        self.lose(home)
        self.await_event("system.alert", "CONFIRMATION_NEEDED")
        self.boot(home)
        self.assertEqual(self.await_broker(), home)
        self.assertEqual([number for number, _ in logons].count("1"), 1)
        self.lose(home)
        self.eventually(lambda: self.problems("CONFIRMATION_NEEDED"))
        self.do(f"broker confirm {SIGNED}")
        self.await_broker()
        self.do(f"broker repair --next-out 500 {SIGNED}")
        self.eventually(lambda: logons[-1] == ("500", None))


if __name__ == "__main__":
    main()
