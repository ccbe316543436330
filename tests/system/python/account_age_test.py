"""Tests of a long-running account: a slow booking must not delay a stop-loss, and the stored bars must stay within their size
limit.
"""

import json
import os
import time
from unittest import mock

from service_rig import ServiceTest
from support import main
from tallystick.rehearsal.clock import HOUR, ShiftedClock

STRATEGY = """
strategy: s
universe: [main]
timeframes: {anchor: 1s}
rules: {main: {long: "close > 99", stop_loss_ratio: 0.1, exits: {stop: 0.05}}}
"""
STRATEGIES = "strategies: [{file: s.yaml, bind: {main: SPY}, entryExpiryBars: 100}]"


class AccountAge(ServiceTest):
    def setUp(self):
        super().setUp()
        self.clock = ShiftedClock(self.folder / "clock", time.time_ns(), slowdown=1)
        self.enterContext(mock.patch.dict(os.environ, TALLY_CLOCK_FILE=str(self.clock.file)))

    def start_single(self):
        self.nodes["a"] = self.start_node("a", "--profile", "profile.yaml")  # a shifted clock needs a new directory
        self.install("a")

    def publish(self, price):
        """Adds the bars up to now."""
        with self.broker.lock:
            for second in range(int(self.first_bar.timestamp()) + len(self.broker.bars), int(time.time())):
                self.broker.bars.append({"time": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(second)), "volume": "1000",
                                         **dict.fromkeys(("open", "high", "low", "close"), str(price))})

    def worker_state(self, name):
        return next(row["state"] for row in self.ask("health")["workers"] if row["name"] == name)

    def test_a_stop_loss_reaches_the_broker_while_a_charge_is_being_booked(self):
        self.write("s.yaml", STRATEGY)
        self.configure("{broker: broker.yaml}", STRATEGIES)
        self.publish(99)
        self.start_single()
        self.subscribe()
        self.eventually(lambda: self.publish(100) or self.working())
        self.fill()
        self.await_fills()

        faults = self.write("clock.faults", "hang bookings\n")
        self.eventually(lambda: self.publish(100) or self.worker_state("bookings") == "silent")
        reported = self.status()["last_report"]
        self.post("fee", "-2", amount="-2")
        self.start("tally", "reconcile", "--data", "a")
        self.eventually(lambda: self.publish(100) or self.status()["last_report"] != reported)
        self.eventually(lambda: self.publish(90) or self.working())
        self.assertEqual(self.events("pnl.fact"), [])

        self.fill()
        faults.unlink()
        self.await_fills()
        self.await_event("pnl.fact", "account_charge")
        self.reconcile()

    def test_old_bars_are_removed_and_the_account_trades_on(self):
        self.write("s.yaml", STRATEGY.replace("strategy: s", "strategy: warm").replace("99", "sma(close, 300) * 2"))
        self.configure("{broker: simulated, syntheticBars: 1s, barsMaxMb: 1}", STRATEGIES)
        self.start_single()
        self.subscribe()
        self.signal("long")
        self.eventually(lambda: self.events("order.fill"))
        self.clock.jump_to(self.clock.now() + 2 * HOUR)

        service = self.folder / "a/service/demo"
        self.eventually((service / "broker.previous").exists)
        self.assertFalse((service / "archive/1.bars").exists())
        self.assertLess(sum(file.stat().st_size for file in (service / "archive").iterdir()), 550_000)
        self.await_broker()
        self.reconcile()
        self.eventually(lambda: self.ask("health")["accounts"][0]["hosted"]["strategies"][0]["state"] == "running")
        self.signal("flat")
        self.eventually(lambda: len(self.events("order.fill")) == 2)
        self.assertEqual(self.events("system.drift"), [])
        self.assertNotRegex(json.dumps(self.events("system.alert")), "critical|warning")

    def test_a_bound_of_zero_is_refused(self):
        self.configure("{broker: simulated, barsMaxMb: 0}")
        self.assertNotEqual(self.start("tallyd", "--data", "a", "--profile", "profile.yaml").wait(60), 0)
        self.assertIn("must be from 1 to", (self.folder / "background.log").read_text())


if __name__ == "__main__":
    main()
