"""The fee of a manual trade, if the broker lists it apart from the fill. Ann and Bob both hold the product."""

import json
import os
import re
import shlex
import shutil
import time
from decimal import Decimal
from unittest import mock

from external_rig import ExternalTest
from support import main
from tallystick.rehearsal.clock import HOUR, ShiftedClock, to_iso


class ManualTradeFee(ExternalTest):
    def setUp(self):
        super().setUp()
        self.clock = ShiftedClock(self.folder / "clock", time.time_ns(), slowdown=1)
        self.enterContext(mock.patch.dict(os.environ, TALLY_CLOCK_FILE=str(self.clock.file)))
        for module in ("mock_broker", "external_rig"):
            self.enterContext(mock.patch(f"{module}.now", lambda: to_iso(self.clock.now())))
        self.start_account()
        with self.broker.lock:
            self.broker.cash += 10000
        self.node("investor", "deposit", "bob", 10000)
        self.node("subscription", "add", "bob", "--investor", "bob", "--source", "s", "--product", "SPY", "--capital", 10000,
                  "--risk", "0.02", "--leverage", 1)
        self.buy()
        with self.broker.lock:
            self.broker.place({"tag": "manual", "symbol": "SPY", "side": "sell", "size": "5"})
            self.fill()
        self.await_event("system.drift", "did not place")
        self.resolve("position", "--assign", "ann", "--price", "100")

    def open_drift(self, kind):
        self.run_tally("reconcile", "--data", "data")
        drifts = self.eventually(lambda: [row for row in json.loads(self.node("drift", "list", "--json")) if row["kind"] == kind])
        return drifts[0]["drift"]

    def resolve(self, kind, *how):
        self.node("drift", "resolve", self.open_drift(kind), *how, "--reason", "manual sale")

    def remedies(self):
        status = json.loads(self.run_tally("status", "--json", "--data", "data").stdout)
        return [task["remedy"] for task in status["accounts"][0]["hosted"].get("tasks", [])]

    def post_fee(self):
        self.post("fee", "-0.35", amount="-0.35", order_id="2")

    def resolve_fee(self):
        self.await_event("system.drift", "a fee of the order")
        self.resolve("cash", "--pro-rata")
        self.await_clean_books()

    def assert_charged(self, investor):
        rows = [event for event in self.events("system.drift") if event.get("subscription") and event.get("kind") == "cash"]
        self.assertEqual({row["subscription"] for row in rows}, {investor})
        self.assertEqual(sum(Decimal(row["amount"]) for row in rows), Decimal("-0.4"))  # with the commission in the fill

    def fail_over(self):
        self.kill(self.host)
        shutil.rmtree(self.folder / "record")
        self.start_host()

    def test_it_goes_to_the_trades_owner_after_a_restart_hours_later(self):
        self.resolve("cash", "--pro-rata")
        self.clock.jump_to(self.clock.now() + 6 * HOUR)
        self.await_clean_books()
        self.kill(self.host)
        self.start_host()
        self.await_clean_books()
        self.post_fee()
        self.resolve_fee()
        self.assert_charged("ann")

    def test_it_follows_a_corrected_assignment(self):
        self.post_fee()
        self.await_event("system.drift", "a fee of the order")
        assignment = next(event["drift"] for event in self.events("system.drift") if event.get("resolution") == "assigned")
        self.assertIn("undo that too", self.node("undo", "drift", assignment, "--reason", "it was Bob's"))
        denied = self.run_tally("drift", "resolve", self.open_drift("cash"), "--pro-rata", "--reason", "fee", "--data", "data")
        self.assertEqual(denied.returncode, 3)
        self.assertIn("Assign that trade first", denied.stdout + denied.stderr)
        self.resolve("position", "--assign", "bob", "--price", "100")
        self.resolve_fee()
        self.assert_charged("bob")

    def test_the_holders_do_not_pay_for_a_trade_that_was_reversed_at_the_broker(self):
        self.resolve("cash", "--pro-rata")
        for side in ("buy", "sell"):
            with self.broker.lock:
                self.broker.place({"tag": side, "symbol": "SPY", "side": side, "size": "20"})
                self.fill()
            self.await_event("system.drift", "20 SPY" if side == "buy" else ": -20 SPY")
            denied = self.run_tally("drift", "resolve", self.open_drift("cash"), "--pro-rata", "--reason", "x", "--data", "data")
            self.assertEqual(denied.returncode, 3)
            self.assertIn("--investor NAME", denied.stdout + denied.stderr)
        remedy, = self.eventually(lambda: [text for text in self.remedies() if "reversed at the broker" in text])
        command, replaced, owner = re.findall("`([^`]*)`", remedy)[-3:]
        self.tally(*shlex.split(command.replace(replaced, owner).replace("INVESTOR", "ann"))[1:])
        self.await_clean_books()

    def test_a_drift_is_not_booked_again_as_a_fact_after_a_failover(self):
        self.post_fee()
        self.resolve_fee()
        with self.broker.lock:
            self.broker.trades.pop()
        self.fail_over()
        self.await_clean_books()
        self.assertEqual(self.events("pnl.fact"), [])

    def test_a_fact_does_not_return_as_a_drift_after_a_failover(self):
        self.resolve("cash", "--pro-rata")
        with self.broker.lock:
            unlisted = self.broker.trades.pop()
        self.post_fee()
        self.await_event("pnl.fact", "-0.35")
        self.await_clean_books()
        with self.broker.lock:
            self.broker.trades.append(unlisted)
        self.fail_over()
        self.await_clean_books()
        self.assertNotIn("a fee of the order", json.dumps(self.events("system.drift")))


if __name__ == "__main__":
    main()
