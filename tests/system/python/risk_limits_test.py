"""Limits that follow the equity, loss halts and price jumps, in a backtest and in a live account."""

import csv
import json
from decimal import Decimal
from unittest import mock

from live_marks_test import DailyAccount
from support import ProgramTest, main
from tallystick.rehearsal.adapter import Connection


class Backtest(ProgramTest):
    def test_an_entry_waits_for_the_end_of_a_losing_day_and_trades_after_the_weekend(self):
        closes = {5: [100, 100, 95, 95, 99, 99, 99], 8: [101, 101, 101]}
        rows = [f"2024-01-0{day}T{14 + hour}:00:00Z,{price},{price},{price},{price},1000000\n"
                for day, prices in closes.items() for hour, price in enumerate(prices)]
        self.write("x.csv", "time,open,high,low,close,volume\n" + "".join(rows))
        self.write("s.yaml", "strategy: s\nuniverse: [main]\ntimeframes: {anchor: 1h}\n"
                             "rules: {main: {long: close > 98, exit: close < 96}}\n")
        self.tally("backtest", "--bars", "X=x.csv", "--strategy", "s.yaml", "--tick", "0.01", "--write-config", "c.yaml")
        plain = (self.folder / "c.yaml").read_text().replace("markAgeMsMax: 31536000000", "markAgeMsMax: 120000")

        def entries(fraction, ends):
            limits = f"dailyLossMax: none\n  dailyLossFractionMax: {fraction}\n  dailyLossHaltEnds: {ends}"
            self.write("c.yaml", plain.replace("dailyLossMax: 1000000000000000", limits))
            self.tally("backtest", "--config", "c.yaml", "--out", "run", "--overwrite")
            with open(self.folder / "run/trades.csv") as file:
                return [row["ts_utc"][8:13] for row in csv.DictReader(file) if row["side"].lower() == "buy"]

        self.assertEqual(entries("0.06", "true"), ["05T15", "05T19"])
        self.assertEqual(entries("0.03", "true"), ["05T15", "08T14"])
        self.assertEqual(entries("0.03", "false"), ["05T15"])
        with self.assertRaisesRegex(AssertionError, "0.03 means 3%"):
            entries("3", "true")


class Live(DailyAccount):
    def risk(self):
        return json.loads(self.command("risk", "show", "--json"))

    def quoting(self, price, time):
        return mock.patch.object(Connection, "on_quote", return_value={"price": price, "time": f"2024-01-{time}:00:01Z"})

    def test_loss_pauses_and_bad_price_blocks_clear_automatically_but_a_drawdown_halt_needs_a_reset(self):
        self.command("risk", "set", "dailyLossMax=none", "dailyLossFractionMax=0.001", "dailyLossHaltEnds=true")
        self.signal("ann", "long")
        self.until(lambda: self.broker.fills)
        with self.quoting("95", "29T16"):
            self.go_to(0, 16)
            self.await_problems()
            self.signal("bob", "long")
            self.await_problems()
            self.assertIn("paused until 00:00 UTC", self.command("risk", "show"))
        self.assertEqual(len(self.broker.fills), 1)
        self.go_to(1, 15)
        self.until(lambda: len(self.broker.fills) == 2)

        with self.quoting("1020", "30T16"):
            self.go_to(1, 16)
            self.await_problems()
            self.signal("ann", "long")  # it fetches the quote
            self.await_problems("PRICE_UNCONFIRMED")
        self.await_problems()
        self.assertLess(Decimal(self.risk()["peak"]), 201000)

        self.command("risk", "set", "drawdownMax=0.005")
        with self.quoting("90", "30T17"):
            self.go_to(1, 17)
            self.await_problems()
            self.signal("ann", "long")
            self.await_problems("TRADING_HALTED")
            resume = ("risk", "resume", "--yes", "--reason", "reviewed")
            self.assertEqual(self.run_tally(*resume, "--data", "node").returncode, 3)
            for _ in range(2):
                self.assertIn("peak equity is reset", self.command(*resume, "--reset-peak", "--key", "once"))
            self.await_problems()


if __name__ == "__main__":
    main()
