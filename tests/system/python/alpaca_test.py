"""The Alpaca adapter with Alpaca's SDK against a mock: its own tests, conformance, a node, and a download.

TALLY_BROKER_KILLS sets the number of random kills.
"""

import datetime
import itertools
import json
import os
import re
import shlex
import shutil
import subprocess
from contextlib import closing
from decimal import Decimal
from unittest import mock

import console_api_test
from adapter_soak import Soak
from adapter_support import MockProcess, adapter_main, compiled, run_node_tests
from broker_rig import BrokerTest
from setup_support import Terminal
from stop_cases import StopTest
from support import ROOT, ProgramTest, contents
from tallystick.rehearsal.processes import ControlClient


class Alpaca(BrokerTest):
    def setUp(self):
        super().setUp()
        self.mock = MockProcess(self, "alpaca")
        started = self.mock("start", symbols=["SPY"], currency="USD", settings={})
        self.url, self.keys = started["settings"]["mockUrl"], started["credentials"]
        self.write("alpaca-keys.yaml", json.dumps(self.keys)).chmod(0o600)
        text = (ROOT / "cfg/brokers/alpaca.yaml").read_text() + f"    mockUrl: {self.url}\n"
        for old, new in {"venue: alpaca": "venue: test\ndiskReserveMb: 1", "127.0.0.1:4720": self.listen,
                         "pollMs: 2000": "pollMs: 50"}.items():
            text = text.replace(old, new)
        self.write("broker.yaml", text)
        self.bars = 0

    def show_price(self, price):
        self.bars += 1
        opened = datetime.datetime.now(datetime.timezone.utc) - datetime.timedelta(minutes=1)
        self.eventually(lambda: self.mock("bar", symbol="SPY", time=opened.isoformat(), close=price)["receivers"])

    def begin(self):
        self.start_broker("external")
        self.start_account("signals: {entryExpiryMs: 300000}\n")
        self.show_price("100")
        self.join("ann", 60000)
        self.join("bob", 40000)
        self.assert_reconciled()

    def assert_reconciled(self):
        result = self.reconcile()
        self.assertEqual((result["clean"], result["verified"], result["drifts"]), (True, True, []))

    def fill_next(self):
        order = self.eventually(lambda: [order for order in self.mock("books")["orders"] if order["status"] == "open"])[0]
        self.mock("fill", client_id=order["client_id"], quantity=order["quantity"], price="100")
        return order["side"], order["quantity"]

    def trade(self, name, direction):
        before = len(self.read("order list"))
        self.signal(name, direction)
        self.fill_next()
        self.eventually(lambda: [order["status"] for order in self.read("order list")[before:]][-1:] == ["filled"])

    def green_status(self, words):
        self.show_price("100")
        status = self.run_tally(*words)
        with open(self.folder / "background.log", "a") as log:
            log.write(status.stdout)
        return status.returncode == 0 and status.stdout

    def test_the_commands_of_the_page_on_live_trading_work(self):
        for name in ("paper-keys.yaml", "live-keys.yaml"):
            self.write(name, json.dumps(self.keys)).chmod(0o600)
        statuses = []
        for command in re.findall(r"(?m)^ *\$ (.*)", (ROOT / "docs/live-trading.md").read_text()):
            # A test must not install a service on this machine. default_account_test.py covers that command.
            program, *words = shlex.split(re.sub(r"tally service install(.*)", r"tallyd\1 &", command))
            if "real" in words:
                self.mock = MockProcess(self, "alpaca")  # the paper account may have an open order by now
                self.url = self.mock("start", symbols=["SPY"], currency="USD", settings={})["settings"]["mockUrl"]
                self.mock("go_live")
            if program == "tallyd":
                self.start(program, *words[:-1])
                self.eventually(lambda: "alpaca, connected" in self.run_tally("status", *words[:-1]).stdout)
            elif program != "tally":
                subprocess.run([program, *words], cwd=self.folder, check=True)
            elif words[0] == "status":
                statuses.append(self.eventually(lambda: self.green_status(words)).splitlines()[0].partition(", ")[2])
            else:
                self.tally(*words, *([f"--setting=mockUrl={self.url}", "--yes"] if words[0] == "init" else []))
        self.assertEqual(statuses, ["paper trading", "REAL MONEY"])
        self.eventually(lambda: "TRADING_HALTED" in self.run_tally("status", "--data", "live").stdout)
        self.assertRegex(self.tally("risk", "show"), r"drawdownMax +0.1\b")

    def test_the_adapter_translates_orders_facts_and_bars(self):
        self.assertRegex(run_node_tests(self, compiled("alpaca") / "test/adapter.test.js"), r"(?m)^ok 36 ")

    def test_init_offers_fractions_and_they_cannot_be_switched_off_while_one_is_held(self):
        self.assertIn("needs --broker alpaca", self.run_tally("init", "--fractional", "--yes").stderr)
        self.mock = MockProcess(self, "alpaca")
        url = self.mock("start", symbols=["SPY", "ODD"], currency="USD", settings={}, mishaps=False)["settings"]["mockUrl"]
        self.mock("not_fractionable", symbol="ODD")
        created = self.run_tally("init", "--broker=alpaca", "--keys=alpaca-keys.yaml", "--product=SPY,ODD", "--fractional",
                                 f"--setting=mockUrl={url}", "--no-console", "--yes")
        self.assertRegex(created.stderr, "short entries are denied.\nODD trades only in whole shares.\n")
        profile, broker = self.folder / "data/profile.yaml", self.folder / "data/broker.yaml"
        self.assertEqual(re.findall(r"lot: ([\d.]+)", profile.read_text()), ["0.000000001", "1"])
        self.start_node("data")
        self.eventually(lambda: self.run_tally("reconcile").returncode == 0)
        self.do("subscription add own --investor me --source own --product SPY --capital 5200 --risk 0.02 --leverage 1")
        self.do("signal send --source own --product SPY --direction long --stop 0.1")
        self.assertNotEqual(Decimal(self.fill_next()[1]) % 1, 0)
        self.eventually(lambda: self.read("order list")[-1]["status"] == "filled")
        broker.write_text(broker.read_text().replace("fractional: true", "fractional: false"))
        self.assertIn("the broker has lot 1", self.run_tally("config", "apply").stderr)
        profile.write_text(profile.read_text().replace("0.000000001", "1"))
        self.assertIn("not a multiple of the new lot size", self.run_tally("config", "apply").stderr)

    def test_a_take_over_names_the_other_holdings_and_books_the_entry_prices(self):
        self.mock = MockProcess(self, "alpaca")
        url = self.mock("start", symbols=["SPY", "ELSE"], currency="USD", settings={}, mishaps=False)["settings"]["mockUrl"]
        self.mock("hold", symbol="SPY", quantity="10", entry="61.25")
        self.mock("hold", symbol="ELSE", quantity="300", entry="50")
        created = self.run_tally("init", "--broker=alpaca", "--keys=alpaca-keys.yaml", "--product=SPY", "--opening-balances=all",
                                 f"--setting=mockUrl={url}", "--no-console", "--yes")
        self.assertIn("It also holds ELSE. ", created.stderr)
        self.assertIn(",SPY,10,61.25,", (self.folder / "data/opening-balances.csv").read_text())
        self.start_node("data")
        self.eventually(lambda: self.run_tally("reconcile").returncode == 0)

    def test_conformance(self):
        finished = subprocess.run(
            [os.environ["TALLY"], "broker", "conformance", "--config", "broker.yaml", "--kills",
             os.environ.get("TALLY_BROKER_KILLS", "3"), "--mock", f"node {compiled('alpaca') / 'mock/main.js'}"],
            cwd=self.folder, capture_output=True, text=True)
        self.assertEqual(finished.returncode, 0, finished.stdout + finished.stderr)
        self.assertNotIn("skipped", finished.stdout)

    def test_broker_check_passes_and_reports_wrong_keys_without_printing_them(self):
        self.assertIn("paper account", self.tally("broker", "check", "--config", "broker.yaml"))
        self.write("alpaca-keys.yaml", "keyId: wrongKeyId123\nsecret: wrongSecret456\n")
        finished = self.run_tally("broker", "check", "--config", "broker.yaml")
        self.assertNotEqual(finished.returncode, 0)
        self.assertIn("keys of a paper account", finished.stdout)
        self.assertNotRegex(finished.stdout + finished.stderr, "wrongKeyId|wrongSecret")

    def test_a_late_fee_is_charged_to_the_seller(self):
        self.begin()
        self.trade("bob", "long")
        self.trade("bob", "flat")
        self.trade("ann", "long")
        self.mock("fee", kind="REG", amount="0.25")
        self.assert_reconciled()
        self.assertEqual(self.equity(), {"ann": 60000, "bob": Decimal("39999.75")})

    def test_a_wire_fee_is_charged_to_its_investor(self):
        self.begin()
        self.do("investor deposit bob 5000")
        self.mock("post", activityType="CSD", netAmount="5000")
        self.mock("post", activityType="FEE", netAmount="-25", description="Wire fee")
        self.assert_reconciled()
        self.assertEqual(self.equity(), {"ann": 60000, "bob": 44975})

        self.mock("post", activityType="FEE", netAmount="-10", description="Outgoing wire fee")
        self.reconcile()
        self.assertEqual(self.equity(), {"ann": 60000, "bob": 44975})
        [drift] = self.eventually(lambda: self.reconcile() and self.read("drift list"))
        self.do(f"drift resolve {drift['drift']} --investor ann --reason wire")
        self.assert_reconciled()
        self.assertEqual(self.equity(), {"ann": 59990, "bob": 44975})

    def test_a_market_entry_that_expires_at_the_close_is_retried_unless_it_was_a_day_order(self):
        self.begin()
        self.do("subscription release bob 20000")
        entry = {"type": "market", "ticks": 0, "limit_ticks": 0, "patience_ms": 0, "gives_up": False, "time_in_force": "day"}
        terms = {"risk_fraction": "0.02", "leverage_max": "1", "stop_required": True, "active": True}
        with closing(ControlClient(self.folder / "data/node.sock")) as node:  # the command line has no market day order
            node.request("submit", producer="test", message={
                "message": "AddSubscription", "key": "day", "subscription": "day", "investor": "bob", "source": "day",
                "product": "SPY", "capital": "20000", "terms": terms, "entry": entry})

        def expire_entry(name):
            self.signal(name, "long")
            [order] = self.eventually(lambda: [order for order in self.mock("books")["orders"] if order["status"] == "open"])
            self.mock("expire", client_id=order["client_id"])
        expire_entry("day")
        self.eventually(lambda: "ORDER_EXPIRED" in json.dumps(self.read("subscription mismatches")))
        expire_entry("ann")
        self.assertEqual(self.fill_next(), ("buy", "120"))
        self.eventually(lambda: [row["position"] for row in self.read("subscription list")] == ["120", "0", "0"])

    def test_a_reversal_is_two_orders(self):
        self.begin()
        self.trade("ann", "long")
        self.signal("ann", "short")
        self.assertEqual([self.fill_next(), self.fill_next()], [("sell", "120"), ("sell", "120")])
        self.eventually(lambda: self.read("subscription list")[0]["position"] == "-120")
        self.assert_reconciled()
        self.assertEqual(self.mock("books")["positions"][0]["quantity"], "-120")
        for file in self.folder.rglob("*"):
            if file.is_file() and file.name != "alpaca-keys.yaml":
                self.assertNotIn(self.keys["secret"].encode(), contents(file), file)

    def test_downloaded_bars_can_be_backtested(self):
        self.tally("data", "download", "SPY", "--adapter", "alpaca", "--key-file", "alpaca-keys.yaml", "--setting",
                   f"mockUrl={self.url}", "--timeframe", "1h", "--from", "2025-01-06", "--until", "2025-04-07",
                   "--out", "SPY.csv")
        self.assertIn("SPY", self.tally("backtest", "--bars", "SPY=SPY.csv", "--strategy", "crossing"))
        self.assertEqual(len((self.folder / "SPY.csv").read_text().splitlines()), 1 + 13 * 5 * 7)


class AlpacaStops(StopTest):
    serve, request, ok = (getattr(console_api_test.Api, name) for name in ("serve", "request", "ok"))

    def do(self, *words):
        return super().do(" ".join(words))

    def open_at_alpaca(self):
        self.open_stops_account("alpaca", "SPY", "USD", "lot: 1, tick: 0.01")

    def test_a_stop_order_is_replaced_after_a_stock_split_and_fills_while_the_node_is_down(self):
        self.start_ten_days_ago()
        self.open_at_alpaca()
        stop = self.enter("long")
        held = self.positions()
        self.shut_down()
        self.pass_hours(240)
        self.mock("split", symbol="SPY", new_rate="2", old_rate="1")
        self.mock("replace", client_id=stop["client_id"])
        self.fill(self.open_orders()[0], "44")
        self.boot(new_record=True)
        self.assert_flat_after(orders=3)
        self.assertEqual(self.equity(), {"ann": 60000 - 12 * held["ann"], "bob": 40000 - 12 * held["bob"]})

    def test_an_expired_stop_order_is_renewed_and_an_orphaned_stop_is_cancelled_after_a_restore(self):
        self.open_at_alpaca()
        self.mock("stops_hold_shares", hold=False)
        first = self.enter("short")
        self.do("backup --to saved")
        self.mock("expire", client_id=first["client_id"])
        orphan = self.await_stop()
        self.shut_down()
        shutil.rmtree(self.folder / "data")
        self.do("restore --from saved")
        self.boot()
        self.do("broker confirm --by ada --reason test")
        self.await_stop(orphan)
        self.send("flat")
        self.fill_market_order()
        self.assert_flat_after(orders=5)

    def lose_an_entry(self):
        """Returns the entry's number in the list of lost fills, its positions and its stop."""
        self.open_at_alpaca()
        # The mock dates fills 1.3 s before its clock. A lost fill counts as later than the backup's last reconciliation, and the
        # one of the set-up may have begun before the deposits.
        self.await_clean_books()
        self.do("backup --to saved")
        stop = self.enter("long")
        held = self.positions()
        self.shut_down()
        shutil.rmtree(self.folder / "data")
        self.do("restore --from saved")
        self.boot()
        self.do("broker confirm --by ada --reason test")
        [entry] = self.wait(self.listed_fills)
        return entry, held, stop

    def listed_fills(self):
        self.run_tally("reconcile", "--data", "data")
        return re.findall(r"Fill (\d+):", self.run_tally("drift", "list", "--data", "data").stdout)

    def test_a_lost_entry_whose_stop_ends_during_the_hold_raises_an_alert_until_it_is_protected(self):
        _, _, stop = self.lose_an_entry()
        self.mock("expire", client_id=stop["client_id"])
        self.listed_fills()
        self.await_alert("STOP_NOT_RESTING")
        self.send("long")
        self.do("drift assign --yes")
        self.await_stop(stop)
        self.await_alert("STOP_RESTORED")

    def test_the_lost_nodes_stop_protects_a_lost_entry_and_its_fill_is_listed(self):
        def status_with_resting_stops():
            status = " ".join(self.run_tally("status", "--data", "data").stdout.split())
            return "stops in X keep resting" in status and status
        entry, held, stop = self.lose_an_entry()
        self.assertNotIn("STOP_NOT_RESTING", self.wait(status_with_resting_stops))
        self.assertEqual(self.open_orders(), [stop])
        self.fill(stop, "89")
        [sale] = self.wait(lambda: self.listed_fills()[1:])
        self.send("long")
        self.serve("ada")
        table = json.loads(self.ok("ada", "lost-fills/preview", {"choices": [{"fill": sale, "later": True}]}))["fills"]
        self.assertEqual([(row["fill"], row["basis"]) for row in table], [(entry, "entry"), (sale, "none")])
        for assigned in (1, 0):  # the repetition changes nothing
            result = self.ok("ada", "lost-fills", {"fills": [{"fill": entry, "shares": table[0]["shares"]}]})
            self.assertEqual(json.loads(result)["assigned"], assigned)
        self.wait(lambda: self.positions() == held)
        terminal = Terminal(self, "drift", "assign", "--data", "data")
        terminal.answer(("FILL=later: ", f"{sale}=bob"), ("bob held only", f"{sale}=s"), ("edited", "yes"))
        terminal.expect("Assigned 1 of 1 fills")
        self.wait(lambda: not any(self.positions().values()))
        self.await_clean_books()
        self.await_alert("RESTORE_COMPLETED")
        self.assertEqual(self.equity(), {"ann": 60000 - 11 * held["ann"], "bob": 40000 - 11 * held["bob"]})
        self.assertEqual(len(self.mock("books")["orders"]), 2)
        self.do("replay --verify")

    def test_a_hard_to_borrow_stock_can_be_exited_and_its_stop_is_monitored_by_the_node(self):
        self.open_at_alpaca()
        self.enter("long")
        self.mock("hard_to_borrow", symbol="SPY")
        self.send("flat")
        self.fill_market_order()
        self.assert_flat_after(orders=3)
        self.send("long")
        self.fill_market_order()
        self.wait(lambda: "the node watches the level" in self.run_tally("status", "--data", "data").stdout)
        refusals = [alert["severity"] for alert in self.events("system.alert") if alert.get("rule") == "STOP_REFUSED"]
        self.assertEqual(refusals, ["warning"])

        def is_refusal_current():
            [account] = json.loads(self.run_tally("status", "--json", "--data", "data").stdout)["accounts"]
            return any(cause["rule"] == "STOP_REFUSED" for cause in account["hosted"]["alert_causes"])

        self.assertTrue(is_refusal_current())
        self.mock("hard_to_borrow", symbol="SPY", hard=False)
        self.await_stop()
        self.wait(lambda: not is_refusal_current())


class AlpacaFractions(StopTest):
    def open_with_fractions(self, **settings):
        self.open_stops_account("alpaca", "SPY", "USD", "lot: 0.000000001, tick: 0.01", fractional="true", **settings)

    def await_order(self, kind, quantity):
        return self.eventually(lambda: [order for order in self.open_orders()
                                        if (order["type"], order["quantity"]) == (kind, quantity)])[0]

    def buy(self, quantity):
        """Fills only this much of the investors' entry."""
        self.send("long")
        [order] = self.eventually(self.open_orders)
        self.fill(order, quantity=quantity)
        self.do("halt --reason test")
        self.wait(lambda: sum(self.positions().values()) == Decimal(quantity))

    def test_whole_shares_of_a_stop_rest_and_the_fraction_is_sold_after_it_fills(self):
        self.open_with_fractions()
        self.buy("10.4")
        stop = self.await_order("stop", "10")
        self.assertEqual(stop["time_in_force"], "gtc")
        self.wait(lambda: "no stop order for this quantity" in self.run_tally("status").stdout)
        self.shut_down()
        self.fill(stop, "90")
        self.boot()
        self.fill(self.await_order("market", "0.4"), "90")
        self.assert_flat_after(orders=3)
        self.assertAlmostEqual(self.equity()["ann"], Decimal("59937.6"), delta=Decimal("0.01"))

    def test_less_than_a_share_is_only_watched(self):
        self.open_with_fractions(bars="1m")
        self.buy("0.4")
        self.wait(lambda: "no stop order for this quantity" in self.run_tally("status").stdout)
        opened = datetime.datetime.now(datetime.timezone.utc) - datetime.timedelta(minutes=1)
        self.mock("bar", symbol="SPY", time=opened.isoformat(), close="89")
        self.fill(self.await_order("market", "0.4"), "90")
        self.assert_flat_after(orders=2)

    def test_a_remainder_below_a_dollar_is_dust(self):
        self.open_with_fractions()
        self.buy("10.004")
        self.fill(self.await_order("stop", "10"), "90")
        self.wait(lambda: "NOTIONAL_BELOW_MINIMUM" in self.do("journal tail --count 100 --json"))
        self.await_clean_books()
        self.assertEqual((sum(self.positions().values()), self.open_orders()), (Decimal("0.004"), []))

    def test_a_split_keeps_the_fraction(self):
        self.start_ten_days_ago()
        self.open_with_fractions()
        self.buy("10.4")
        self.await_order("stop", "10")
        self.shut_down()
        self.pass_hours(240)
        self.mock("split", symbol="SPY", new_rate="4", old_rate="3")
        self.boot()
        self.await_order("stop", "13")
        self.await_clean_books()
        self.assertEqual(sum(self.positions().values()), Decimal("13.866666666"))

    def split_while_off(self, held, **terms):
        self.start_ten_days_ago()
        self.open_with_fractions()
        self.buy(held)
        self.await_order("stop", "10")
        self.shut_down()
        self.pass_hours(240)
        self.mock("split", symbol="SPY", **terms)

    def test_a_split_takes_the_brokers_rounding_and_converts_the_stop_once(self):
        self.split_while_off("10.400000001", new_rate="3", old_rate="2", rounded="15.600000002")
        self.fill(self.await_order("stop", "15"), "60")
        self.mock("market", open=True)
        self.boot()
        self.fill(self.await_order("market", "0.600000002"), "60")
        self.assert_flat_after(orders=3)
        self.assertNotIn("the rest of the order was not placed", self.do("journal tail --count 1000 --json"))

    def test_a_split_that_pays_for_the_fraction_is_shared_in_proportion(self):
        self.split_while_off("10.4", new_rate="1", old_rate="3", rounded="3", cash="140")
        self.boot()
        self.wait(lambda: sum(self.positions().values()) == 3)
        self.await_clean_books()
        self.assertAlmostEqual(self.positions()["ann"], Decimal("1.8"), places=6)
        cost, in_lieu, value = 1040, 140, 300  # the mock's price stays at 100
        self.wait(lambda: self.equity()["ann"] < 59900)  # until the first quote, the mark is three times the last close
        self.assertAlmostEqual(self.equity()["ann"], 60000 + Decimal("0.6") * (in_lieu + value - cost), delta=Decimal("0.01"))
        self.do("replay --verify")

    def test_the_whole_shares_of_an_exit_are_sold_if_its_fraction_is_refused(self):
        self.open_with_fractions()
        self.buy("10.4")
        self.await_order("stop", "10")
        self.mock("fractional_trading", enabled=False)
        self.send("flat")
        self.fill(self.await_order("market", "10"))
        self.await_alert("FORCED_FLAT_UNFILLED")
        self.wait(lambda: "close the fraction at Alpaca" in self.do("order list --json"))
        self.assertAlmostEqual(self.positions()["ann"], Decimal("0.24"), places=6)
        self.await_clean_books()

    def test_a_short_signal_only_exits(self):
        self.open_with_fractions()
        self.do("signal send --source s --product X --direction long --stop 0.07")
        bought = self.fill_market_order()["quantity"]
        self.await_order("stop", bought[:bought.index(".")])
        self.send("short")
        self.fill(self.await_order("market", bought))
        self.assert_flat_after(orders=3)
        self.assertIn("SHORT_NOT_ALLOWED", self.do("subscription mismatches --json"))


class SoakTest(ProgramTest):
    def test_alpaca(self):
        soak = Soak(self, "alpaca", "SPY", "USD")
        soak.mock("accrue_fees")
        # Alpaca posts this fee once a day. Each posting is shared by all orders of its date, and the whole run has one date.
        posts = itertools.cycle([True] + [False] * 14)
        soak.run(capital=99000, end_day=lambda: next(posts) and soak.mock("accrue_fees"))

    def test_status_reports_an_outdated_adapter_until_it_is_updated(self):
        soak = Soak(self, "alpaca", "SPY", "USD")
        installed, copy = compiled("alpaca").parents[2], self.folder / "adapters/alpaca"
        shutil.copytree(installed, copy, ignore=shutil.ignore_patterns("node_modules"))
        (copy / "alpaca/node_modules").symlink_to(installed / "alpaca/node_modules")
        self.enterContext(mock.patch.dict(os.environ, TALLY_ADAPTERS=str(copy.parent)))
        soak.open_account(1000)
        (copy / "kit/decimal.ts").write_text("")
        (copy / "run").touch()
        soak.wait(lambda: "ADAPTER_OUTDATED" in soak.status().stdout, pause=1)
        self.assertIn("`tally broker install alpaca` on that machine", soak.status().stdout)
        shutil.copy(installed / "kit/decimal.ts", copy / "kit")
        (copy / "run").touch()
        soak.wait(soak.is_ready, pause=1)


if __name__ == "__main__":
    adapter_main("alpaca")
