"""Quotes, market hours, closing marks and the status of a live account with daily bars and the default limits."""

import json
import os
import re
import shutil
from collections import defaultdict
from contextlib import ExitStack
from decimal import Decimal
from types import SimpleNamespace
from unittest import mock

from support import ROOT, TALLY, ProgramTest, main
from tallystick.rehearsal.adapter import Connection, MockAdapter
from tallystick.rehearsal.broker import BrokerError, BrokerRules, Fill, MockBroker
from tallystick.rehearsal.clock import DAY, HOUR, SECOND, ShiftedClock, from_iso
from tallystick.rehearsal.plan import Bar, Product
from tallystick.rehearsal.stack import Stack

MONDAY = from_iso("2024-01-29T00:00:00Z")  # day 0. January ends with day 2
STRATEGY = ("strategy: trend\nuniverse: [main]\ntimeframes: {anchor: 1d}\n"
            "rules: {main: {long: close > 1000, exit: close < 1, stop_loss_ratio: 0.1}}\n")


def stock_market():
    """On weekday n, SPY trades at 100 + 2n and closes one higher."""
    bars = [Bar(MONDAY + day * DAY, *(Decimal(100 + 2 * day + more) for more in (0, 1, 0, 1)), Decimal(10**6))
            for day in range(-7, 14) if day % 7 < 5]
    costs = defaultdict(int)
    return SimpleNamespace(
        bars={"SPY": bars}, bar_length=DAY, timeframe="1d", start=MONDAY, end=MONDAY + 14 * DAY, currency="USD", steps=[MONDAY],
        facts=[{"kind": "split", "product": "SPY", "effective_at": MONDAY + 10 * DAY, "new_shares": 11, "old_shares": 10}],
        products={"SPY": Product(Decimal(1), Decimal("0.01"), Decimal(1))}, strategies=[],
        backtest={"venue": costs}, profile={"account": {}, "venue": {}, "storage": {}})


def backdated_fill(name, order, price, fee, time, *rest):
    return Fill(name, order, price, fee, time - 5 * SECOND, *rest)


class DailyAccount(ProgramTest):
    strategy = STRATEGY

    def setUp(self):
        super().setUp()
        adapter = MockAdapter()
        self.broker = MockBroker(stock_market(), ShiftedClock(self.folder / "clock", MONDAY + 15 * HOUR), adapter.rules)
        self.stack = Stack(TALLY.parent, self.folder, self.broker, adapter, self.enterContext(ExitStack()))
        self.enterContext(mock.patch.dict(os.environ, self.stack.environment))
        address = json.loads((self.folder / "broker.yaml").read_text())["listen"]
        profile = re.sub(r"(?ms)^products:.*?(?=^\w)", "products: [{product: SPY, lot: 1, tick: 0.01, multiplier: 1}]\n",
                         (ROOT / "cfg/default.yaml").read_text())
        for old, new in [("account: demo", "account: rehearsal"), ("clock: bars", "clock: live"), ("Mb: 512", "Mb: 16"),
                         ("venue: paper", f"venue: mock\n  address: {address}")]:
            profile = profile.replace(old, new)
        strategy = self.write("trend.yaml", self.strategy)
        self.write("profile.yaml", f"{profile}strategies: [{{file: {strategy}, bind: {{main: SPY}}}}]\n")
        self.stack.start()
        for name in ("ann", "bob"):
            self.command("investor", "deposit", name, 100000)
            self.broker.cash += 100000
            self.command("subscription", "add", name, "--investor", name, "--source", name, "--product", "SPY",
                         "--capital", 50000, "--risk", "0.02", "--leverage", 1)
        self.await_problems()

    def command(self, *arguments):
        return self.tally(*arguments, "--data", "node")

    def signal(self, source, direction):
        self.command("signal", "send", "--source", source, "--product", "SPY", "--direction", direction, "--stop", "0.1")

    def go_to(self, day, hour, publish=True):
        self.broker.advance_to(MONDAY + day * DAY + hour * HOUR + SECOND)
        if publish:
            self.broker.publish("SPY")

    def until(self, condition):
        """Waits for a condition while advancing the shifted clock, which barely moves by itself."""
        def tick():
            self.broker.advance_to(self.broker.clock.now() + SECOND)
            self.stack.settle()
            return condition()
        return self.eventually(tick)

    def await_problems(self, *codes):
        def shown(since=self.broker.clock.now()):
            status = self.stack.request("health")["accounts"][0]["hosted"]
            return status["checked_at"] > since and tuple(problem["code"] for problem in status["problems"]) == codes
        self.until(shown)


class LiveMarks(DailyAccount):
    def closes(self):
        return {(event["day_end"] - MONDAY) // DAY - 1: int(event["marks"][0]["price"])
                for event in self.events("md.bar", "node") if event["message"] == "ClosingMarksRecorded"}

    def equity(self):
        return Decimal(json.loads(self.command("statement", "ann", "--json"))["investors"][0]["virtual_capital"])

    def test_a_node_monitored_stop_triggers_between_bars_even_if_entries_may_use_old_prices(self):
        self.signal("bob", "long")
        self.until(lambda: self.broker.positions["SPY"] == 100)
        self.signal("ann", "short")
        self.until(lambda: self.broker.positions["SPY"] == 0)  # so no stop can rest
        self.command("protection", "stop", "ann", "--multiple", "0.15")  # between today's close and the next open
        self.command("risk", "set", "markAgeMsMax=864000000")
        self.go_to(1, 0)
        self.await_problems()
        self.assertEqual(self.broker.positions["SPY"], 0)
        self.go_to(1, 15)
        self.until(lambda: self.broker.positions["SPY"] == 100)

    def test_failing_quotes_for_a_node_monitored_stop_are_critical_before_the_next_bar_is_due(self):
        self.signal("bob", "long")
        self.until(lambda: self.broker.positions["SPY"] == 100)
        self.signal("ann", "short")
        self.until(lambda: self.broker.positions["SPY"] == 0)  # so no stop can rest
        self.command("protection", "stop", "ann", "--multiple", "2")

        def problems_after_a_pause():
            self.broker.advance_to(self.broker.clock.now() + 20 * SECOND)
            return [(row["code"], row["severity"]) for row in self.stack.request("health")["accounts"][0]["hosted"]["problems"]]

        def admit(broker, method, counts, admit=MockBroker.admit):
            if method == "quote":
                raise BrokerError("outage", "no market data")
            admit(broker, method, counts)

        with mock.patch.object(MockBroker, "admit", admit):
            self.until(lambda: problems_after_a_pause() == [("PRICES_STALE", "critical")])
        self.until(lambda: not problems_after_a_pause())

    def test_a_short_is_closed_at_market_if_its_resting_stop_does_not_fill(self):
        self.command("protection", "stop", "ann", "--multiple", "0.15")  # between today's close and the next open
        self.signal("ann", "short")
        self.until(self.broker.resting_stops)
        self.command("risk", "set", "markAgeMsMax=864000000")
        self.go_to(1, 0)
        self.await_problems()
        with mock.patch.object(MockBroker, "_trigger_price", return_value=None):
            self.go_to(1, 15)
            self.until(lambda: self.broker.positions["SPY"] == 0)
        self.assertEqual(self.broker.open_orders(), [])

    def test_an_after_hours_trade_beyond_a_stop_sells_nothing(self):
        self.command("protection", "stop", "ann", "--multiple", 1)
        self.signal("ann", "long")
        self.until(self.broker.resting_stops)
        with mock.patch.object(Connection, "on_quote", return_value={"price": "89", "time": "2024-01-29T21:30:00Z"}):
            self.go_to(0, 22, publish=False)
            self.until(lambda: self.equity() == 98900)
            self.signal("ann", "long")  # journals the quote
            later = self.broker.clock.now() + 40 * SECOND
            self.until(lambda: self.broker.clock.now() > later)
            self.await_problems()
        self.go_to(1, 15)
        self.await_problems()
        self.assertEqual((self.broker.positions["SPY"], len(self.broker.resting_stops())), (100, 1))

    def test_an_unconfirmed_price_beyond_a_resting_stop_is_a_critical_problem(self):
        self.command("protection", "stop", "ann", "--multiple", 1)
        self.signal("ann", "short")
        self.until(self.broker.resting_stops)
        with mock.patch.object(Connection, "on_quote", return_value={"price": "170", "time": "2024-01-29T16:00:01Z"}):
            self.go_to(0, 16)
            self.until(lambda: [(problem["code"], problem["severity"]) for problem in self.stack.request("health")[
                "accounts"][0]["hosted"]["problems"]].count(("PRICE_UNCONFIRMED", "critical")))
        self.assertEqual(len(self.broker.resting_stops()), 1)

    def test_entries_and_valuations_use_a_quote_while_the_market_is_open_and_the_close_while_it_is_closed(self):
        self.signal("ann", "long")
        self.until(lambda: self.broker.positions["SPY"] == 100)  # 10,000 at the quote of 100

        self.go_to(1, 16)
        self.await_problems()
        with mock.patch.object(Connection, "on_quote", side_effect=BrokerError("outage", "503")):
            self.assertIn("PRICE_UNKNOWN", self.run_tally("investor", "withdraw", "ann", 10, "--data", "node").stderr)
        self.until(lambda: self.equity() == 100200)

        self.go_to(5, 12)
        self.await_problems()
        with mock.patch.object(Connection, "on_quote", side_effect=BrokerError("outage", "503")):
            self.command("investor", "withdraw", "ann", 10)
            self.signal("bob", "long")
            self.until(self.broker.open_orders)
        self.assertEqual(self.broker.orders[-1].quantity, 10000 // 109)
        self.command("alert", "ack", "SIGNALS_MAY_BE_LOST", "ann")  # the node has slept since the entry
        self.assertIn("No problems", self.command("status"))

        self.go_to(7, 15)
        self.await_problems()
        self.go_to(8, 1, publish=False)
        self.await_problems("STRATEGY_STALLED", "PRICES_STALE")
        self.assertEqual(self.run_tally("status", "--data", "node").returncode, 6)
        self.until(lambda: "no bar of SPY" in self.command("alert", "list"))
        self.broker.publish("SPY")
        self.await_problems()

    def test_a_write_off_and_an_undo_request_quotes(self):
        self.signal("ann", "long")
        self.until(lambda: self.broker.positions["SPY"] == 100)
        for hour, command in [(16, ("investor", "write-off", "ann")), (17, ("undo", "deposit", 2))]:
            self.go_to(1, hour)
            self.await_problems()
            with mock.patch.object(Connection, "on_quote", autospec=True, side_effect=Connection.on_quote) as quote:
                self.run_tally(*command, "--reason", "test", "--data", "node")  # a denial needs the prices, too
                self.assertTrue(quote.called, command)

    def test_a_waiting_payout_values_an_assigned_trade_at_a_fresh_quote(self):
        self.hold()
        self.command("reconcile")
        self.go_to(1, 1)
        self.await_problems()  # the node must first receive the day's bar
        self.command("investor", "withdraw", "ann", 100100, "--immediate")  # its sale waits for the open
        self.broker.positions["SPY"] += 100  # a purchase that no investor has ordered
        self.broker.cash -= 10000
        self.until(lambda: self.run_tally("reconcile", "--data", "node") and "SPY" in self.command("drift", "list"))
        self.go_to(1, 16)
        self.until(lambda: self.broker.positions["SPY"] == 100)
        self.until(lambda: self.events("pnl.payout", "node")[-1].get("rule") == "DRIFT_OPEN")
        self.go_to(2, 16)  # the last close is 103, and the quote is 104
        self.command("statement", "ann")  # its quote makes the price look fresh
        earlier = len(self.events("pnl.payout", "node"))
        self.command("drift", "resolve", 1, "--assign", "ann", "--price", 100, "--reason", "test")
        cleared = self.until(lambda: [event for event in self.events("pnl.payout", "node")[earlier:] if event.get("marks")])
        self.assertEqual(int(cleared[0]["marks"][0]["price"]), 104)

    def test_a_month_that_ends_in_an_outage_is_valued_at_its_close_although_the_broker_directory_is_lost(self):
        self.command("fee", "set", "--performance", "0.2", "--to", "manager", "--period", "month")
        # The broker's clock is behind, so the fill seems to precede the fee terms, which knew only Friday's price.
        with mock.patch("tallystick.rehearsal.broker.Fill", backdated_fill):
            self.signal("ann", "long")
            self.until(lambda: self.broker.fills)
        self.go_to(1, 0)
        self.until(lambda: self.closes() == {0: 101})

        self.stack.kill()
        shutil.rmtree(self.stack.broker_directory)
        self.go_to(7, 16)
        self.stack.start()
        self.until(lambda: len(self.closes()) == 7)
        self.assertEqual(self.closes(), {0: 101, 1: 103, 2: 105, 3: 107, 4: 109, 5: 109, 6: 109})

        self.stack.broker_process.kill()
        self.command("period", "close", "2024-01", "--out", "statements")
        self.assertRegex(self.command("statement", "ann", "--period", "2024-01"), r"Closing equity +100,?400\.00")

    def hold(self):
        self.signal("ann", "long")
        self.until(lambda: self.broker.fills)

    def test_an_undated_split_that_the_price_does_not_show_needs_confirmation_and_raises_a_task(self):
        def status():
            return self.run_tally("status", "--data", "node").stdout

        self.hold()
        self.assertIn("POSSIBLE_TYPO: the split is dated now", self.run_tally(*"fact split SPY 10:1 --data node".split()).stderr)
        self.command("fact", "split", "SPY", "10:1", "--as-typed")
        self.go_to(0, 16)
        self.signal("bob", "long")  # journals the quote
        undo = self.until(lambda: re.search(r"(?s)contradicts its split.*tally (undo fact \d+)", status()))
        self.command(*undo[1].split(), "--reason", "mistyped")
        self.until(lambda: "contradicts" not in status())

    def test_a_deposit_after_a_night_off_shows_the_equity_at_the_present_price(self):
        self.hold()
        self.stack.kill()
        self.go_to(1, 16)
        self.stack.start()
        self.await_problems()
        # 100 shares have risen from 100 to 102.
        self.assertIn("ann has 100,300.00 USD", self.command("investor", "deposit", "ann", 100))

    def miss_days(self, *days):
        """The broker process runs on without the node."""
        self.stack.node.kill()
        for day in days:
            self.go_to(day, 1)
            self.until(lambda then=self.broker.clock.now() + 5 * SECOND: self.broker.clock.now() > then)

    def split_price(self):
        return self.until(lambda: [event["fact"]["price"] for event in self.events("pnl.fact", "node")
                                   if event["message"] == "FactRecorded" and event["status"] == "booked"])[0]

    def test_a_split_during_an_outage_is_priced_at_the_close_before_it(self):
        self.hold()
        self.stack.kill()
        self.go_to(10, 6)
        self.stack.start()
        self.assertEqual(self.split_price(), "119")

    def test_a_split_that_only_the_node_missed_is_priced_without_the_brokers_history(self):
        self.hold()
        self.miss_days(10, 11)
        with mock.patch.object(Connection, "on_history", side_effect=BrokerError("unsupported", "no history")):
            self.stack.start()
            self.assertEqual(self.split_price(), "119")

    def test_a_scheduled_split_during_an_outage_is_priced_at_the_close_before_it(self):
        self.hold()
        self.command("fact", "split", "SPY", "11:10", "--date", "2024-02-08")
        self.miss_days(10)
        self.stack.start()
        self.assertEqual(self.split_price(), "119")

    def test_a_split_booked_after_an_outage_and_a_price_jump_uses_the_pre_split_close(self):
        self.hold()
        self.stack.kill()
        self.go_to(3, 16)
        with mock.patch.object(Connection, "on_quote", return_value={"price": "53", "time": "2024-02-01T16:00:01Z"}):
            self.stack.start()
            self.until(lambda: len(self.closes()) == 3 and self.equity() < 96000)
            self.command("fact", "split", "SPY", "2:1", "--date", "2024-01-31")
        self.assertEqual(self.split_price(), "103")

    def test_a_split_whose_price_cannot_be_fetched_is_booked_with_an_alert(self):
        self.hold()
        self.stack.kill()
        self.go_to(10, 6)
        with mock.patch.object(Connection, "on_history", side_effect=BrokerError("outage", "503")):
            self.stack.start()
            self.assertEqual(self.split_price(), "100")
        self.assertIn("FACT_PRICE_UNKNOWN", self.command("alert", "list", "--all"))

    def test_an_adapter_without_optional_features_is_healthy_after_an_outage_and_on_a_weekend(self):
        self.stack.kill()
        self.stack.adapter.features, self.broker.rules = frozenset(), BrokerRules(queues_while_closed=False)
        for day, hour in [(7, 16), (13, 12)]:
            self.go_to(day, hour)
            self.stack.start()
            self.await_problems()
            self.stack.kill()

    def test_status_reports_the_position_of_a_renamed_strategy_until_it_is_closed(self):
        self.command("subscription", "add", "rules", "--investor", "ann", "--source", "trend", "--product", "SPY",
                     "--capital", 9000, "--risk", "0.02", "--leverage", 1)
        self.stack.node.kill()
        self.write("trend.yaml", STRATEGY.replace("trend", "renamed"))
        self.stack.start()
        self.await_problems()  # a strategy can be renamed only while nobody holds its position
        self.signal("trend", "long")
        self.until(lambda: self.broker.fills)
        self.await_problems("STRATEGY_MISSING")
        self.signal("trend", "flat")
        self.await_problems()

    def test_a_quote_that_jumps_is_used_only_after_a_reconciliation(self):
        self.signal("ann", "long")
        self.until(lambda: self.broker.fills)
        self.go_to(0, 16)
        self.await_problems()
        with mock.patch.object(Connection, "on_quote", return_value={"price": "50", "time": "2024-01-29T16:00:01Z"}):
            self.until(lambda: self.equity() == 95000)
        self.assertIn("price jump", [event.get("cause") for event in self.events("system.reconciliation", "node")])


class StrategyStops(DailyAccount):
    """The strategy goes short at Monday's close of 101. Tuesday opens at 102."""
    strategy = ("strategy: trend\nuniverse: [main]\ntimeframes: {anchor: 1d}\n"
                "rules: {main: {short: close > 100, stop_loss_ratio: 0.03}}\n")

    def setUp(self):
        super().setUp()
        self.command("subscription", "add", "short", "--investor", "ann", "--source", "trend", "--product", "SPY",
                     "--capital", 50000, "--risk", "0.02", "--leverage", 1)

    def test_the_stop_of_a_signal_delayed_by_an_outage_is_measured_from_the_signals_bar_close(self):
        self.command("protection", "stop", "trend", "--multiple", 2)
        self.stack.kill()
        self.go_to(1, 15)
        self.stack.start()
        [stop] = self.until(self.broker.resting_stops)
        self.assertEqual((self.broker.fills[0].price, stop.stop), (102, Decimal("107.06")))
        self.command("replay", "--verify")


if __name__ == "__main__":
    main()
