"""A live account names the reason why it does not trade, and raises no false alarm."""

import json
import os
import time
from contextlib import ExitStack
from datetime import date, timedelta
from unittest import mock

from external_rig import ExternalTest
from support import TALLY, ProgramTest, main
from tallystick.rehearsal.adapter import MockAdapter
from tallystick.rehearsal.broker import BrokerError, MockBroker
from tallystick.rehearsal.clock import DAY, HOUR, SECOND, ShiftedClock
from tallystick.rehearsal.plan import Plan
from tallystick.rehearsal.run import open_account
from tallystick.rehearsal.stack import Stack


class OldAdapterTest(ProgramTest):
    """The adapter queues orders and reports no hours. The account starts on a Friday, whose close is a breakout."""

    def setUp(self):
        super().setUp()
        days = [date(2024, 1, 1) + timedelta(day) for day in range(31) if day % 7 < 5]
        self.write("prices.csv", "date,open,high,low,close,volume\n" + "".join(
            f"{day},100,{close},100,{close},1000\n" for day in days for close in [104 if day.day >= 26 else 100]))
        self.tally("drill", "rehearse", "--bars", "ABC=prices.csv", "--strategy", "breakout", "--param", "channel=5",
                   "--from", "2024-01-26", "--prepare-only", "--out", "out")
        self.plan, adapter = Plan(self.folder / "out"), MockAdapter(features=frozenset())
        self.broker = MockBroker(self.plan, ShiftedClock(self.folder / "clock", self.plan.start + SECOND), adapter.rules)
        cleanup = ExitStack()
        self.addCleanup(cleanup.close)
        self.stack = Stack(TALLY.resolve().parent, self.folder, self.broker, adapter, cleanup)

    def await_health(self, condition):
        def holds():
            began = self.broker.clock.now()
            self.broker.advance_to(began + 2 * SECOND)
            self.stack.settle()
            health = self.stack.request("health")["accounts"][0]["hosted"]
            return health["checked_at"] > began and condition(health)
        self.eventually(holds)

    def await_problems(self, *codes):
        self.await_health(lambda health: tuple(problem["code"] for problem in health["problems"]) == codes)

    def close_friday(self):
        open_account(self.stack)
        self.broker.advance_to(self.plan.start + DAY)
        self.broker.publish("ABC")

    def test_market_data_counts_as_stalled_on_a_monday_but_not_on_a_weekend(self):
        self.close_friday()
        self.await_health(lambda _: self.broker.orders)
        for day in (1, 3):
            self.broker.advance_to(self.plan.start + day * DAY + HOUR)
            self.await_problems()
        self.broker.advance_to(self.plan.start + 4 * DAY + HOUR)
        self.await_problems("STRATEGY_STALLED", "PRICES_STALE", "ENTRY_DELAYED")
        self.assertFalse(self.broker.fills)

    def test_the_status_quotes_a_rejection_and_names_a_mistyped_source(self):
        with mock.patch.object(MockBroker, "place", side_effect=BrokerError("rejected", "no buying power")):
            self.close_friday()
            self.await_health(lambda health: "rejected: no buying power" in json.dumps(health["mismatches"]))
        self.await_problems("ENTRY_MISSED")
        state = self.stack.request("state", shard="rehearsal", entity="subscription/me-1")  # the investor may read this state
        self.assertNotIn("buying power", json.dumps(state))
        self.stack.operate("subscription", "accept", "me-1")
        self.stack.submit({**self.plan.commands[0], "key": "typo", "subscription": "typo", "source": "braekout", "capital": "0"})
        self.await_problems("SUBSCRIPTION_IDLE")
        self.stack.operate("subscription", "change", "typo", "--active", "false")
        self.await_problems()

    def test_the_broker_check_reports_whether_the_history_suffices(self):
        profile = json.loads((self.folder / "profile.yaml").read_text())
        for channel, row in ((5, "good.*enough history"), (50, r"warning.*only 19 of 5\d bars")):
            profile["strategies"][0]["parameters"]["channel"] = channel
            self.write("profile.yaml", json.dumps(profile))
            with mock.patch.dict(os.environ, self.stack.environment):
                output = self.run_tally("broker", "check", "--config", "broker.yaml", "--profile", "profile.yaml").stdout
            self.assertRegex("".join(line for line in output.splitlines() if "warm-up of breakout" in line), row, output)


class RealTradesTest(ExternalTest):
    def test_an_account_with_real_trades_refuses_a_simulated_venue_and_a_shifted_clock_even_in_a_rehearsal(self):
        self.edit("adapter.py", '"simulated": True', '"simulated": False')
        self.start_account()
        self.buy()
        self.write("paper.yaml", (self.folder / "profile.yaml").read_text().replace(f"  address: 127.0.0.1:{self.port}", ""))
        self.assertIn("REAL_MONEY", self.run_tally("config", "apply", "paper.yaml", "--data", "data").stderr)
        self.kill(self.node_process)
        self.kill(self.host)
        self.edit("adapter.py", '"simulated": False', '"simulated": True')
        self.start_host()
        self.write("data/shifted-clock", "")
        with mock.patch.dict(os.environ, TALLY_CLOCK_FILE=str(ShiftedClock(self.folder / "clock", time.time_ns()).file)):
            node = self.start("tallyd", "--data", "data", "--profile", "profile.yaml")
        self.assertGreater(node.wait(60), 0)
        self.assertRegex((self.folder / "background.log").read_text(), "SHIFTED_CLOCK.*this account has real trades")


if __name__ == "__main__":
    main()
