"""`tally backtest --data`: a backtest with an account's subscriptions, limits and broker terms."""

import csv
import json
from decimal import Decimal
from unittest import mock

from support import ProgramTest, contents, main
from tallystick.drills.exchange import Exchange
from tallystick.drills.inputs import served
from tallystick.rehearsal.adapter import Connection


class AccountBacktest(ProgramTest):
    def init(self, *options):
        self.write("s.yaml", "{strategy: s, universe: [main], timeframes: {anchor: 1d},"
                   " rules: {main: {long: close > open, exit: close < open}}}")
        self.tally("init", "--yes", "--no-console", "--product=AAA", "--strategy=s.yaml", "--capital=all", *options)

    def prices(self, *days):
        """Each day is its open and its close. The first is 2024-01-01."""
        self.write("AAA.csv", "date,open,high,low,close,volume\n" + "".join(
            f"2024-01-{number:02},{day[0]},{max(day)},{min(day)},{day[1]},1000000\n" for number, day in enumerate(days, 1)))

    def backtest(self, *options):
        return json.loads(self.tally("backtest", "--data=data", "--bars=AAA.csv", "--out=out", "--overwrite", "--json", *options))

    def buys(self, column):
        rows = csv.DictReader((self.folder / "out/trades.csv").read_text().splitlines())
        return [Decimal(row[column]) for row in rows if row["side"] == "buy"]

    def files(self):
        return {file: contents(file) for file in (self.folder / "data").rglob("*") if file.is_file()}

    def test_the_result_is_the_same_for_a_new_a_running_and_a_stopped_account(self):
        self.init()
        self.prices((99, 100), (100, 110), (110, 120))
        before = self.files()
        new = self.backtest()["account_terms"]
        self.assertEqual(self.files(), before)
        self.assertGreater(Decimal(new["with"]["earned"]), 19_000)
        node = self.start_node("data")
        self.assertEqual(self.backtest()["account_terms"], new)
        self.kill(node)
        self.assertEqual(self.backtest()["account_terms"], new)
        self.assertEqual(json.loads(self.tally("backtest", "--config=out/config.yaml", "--json"))["account_terms"], new)

    def test_a_limit_costs_the_same_whether_it_was_set_or_edited(self):
        self.init()
        self.prices((99, 100), (100, 110), (110, 120))
        run_id = self.backtest()["run_id"]
        self.tally("risk", "set", "grossNotionalFractionMax=0.5")
        limited = self.backtest()
        self.assertNotEqual(limited["run_id"], run_id)
        self.assertEqual(limited["account_terms"]["cost"], limited["account_terms"]["without"]["earned"])
        self.tally("risk", "set", "grossNotionalFractionMax=2")
        profile = self.folder / "data/profile.yaml"
        profile.write_text(profile.read_text().replace("grossNotionalFractionMax: 2", "grossNotionalFractionMax: 0.4"))
        self.assertEqual(self.backtest()["account_terms"], limited["account_terms"])

    def test_an_operator_resumes_a_drawdown_halt_and_makes_the_missed_entry(self):
        self.init()
        self.prices((99, 100), (100, 75), (75, 76), (76, 77), (77, 78), (78, 79), (79, 80))
        self.assertIn("--resume-after", " ".join(self.backtest()["warnings"]))
        self.assertEqual(self.buys("price"), [Decimal("100.01")])
        for delay, price in (("0", "76.01"), ("3d", "78.01")):
            self.backtest("--resume-after", delay)
            self.assertEqual(self.buys("price")[1:], [Decimal(price)])

    def test_the_brokers_terms_apply_without_its_keys(self):
        instrument = Connection.instrument
        with served(Exchange("deadline"), self.folder), mock.patch.object(
                Connection, "instrument", lambda *args: {**instrument(*args), "fee_rate": "0.01", "min_notional": "10"}):
            self.init("--broker=mock.yaml")
        (self.folder / "data/broker.key").unlink()
        self.prices((99, 100), (110, 111), (111, 112))
        self.backtest()
        self.assertEqual(self.buys("qty"), [895])  # 100,000 / (110 x (1 + the fee + the reserve of 0.5 %))
        terms = self.folder / "data/broker-terms.yaml"
        terms.write_text(terms.read_text().replace("notionalMin: 10,", "notionalMin: 200000,"))
        self.backtest()
        self.assertEqual(self.buys("qty"), [])

    def test_outside_signals_need_a_file_and_contradictory_inputs_are_refused(self):
        self.init()
        self.prices((99, 100), (100, 110), (110, 120))
        self.tally("investor", "deposit", "bob", 1000)
        self.tally("subscription", "add", "bob-1", "--investor=bob", "--source=tips", "--product=AAA", "--capital=1000",
                   "--risk=1", "--leverage=1", "--stop-required=false")
        self.assertIn("--signals tips=FILE", " ".join(self.backtest()["warnings"]))
        self.write("tips.csv", "ts_utc,product,direction\n2024-01-03T00:00:00Z,AAA,long\n")
        self.backtest("--signals=tips=tips.csv", "--signal-stamp=end")
        self.assertEqual(len(self.buys("price")), 2)
        self.write("fee.yaml", (self.folder / "out/config.yaml").read_text() + "broker: {products: [{product: AAA, feeRate: 1}]}")
        self.write("hours.csv", "time,open,high,low,close,volume\n2024-01-02T10:00Z,1,1,1,1,1\n2024-01-02T11:00Z,1,1,1,1,1\n")
        for options, code, text in (("--data=data", 2, "--bars is missing"), ("--data=none --bars=AAA.csv", 5, "no account"),
                                    ("--data=data --bars=AAA.csv --risk=1", 2, "--risk cannot be combined"),
                                    ("--data=data --bars=AAA.csv --strategy=trend", 2, "Omit --strategy"),
                                    ("--data=data --bars=AAA.csv --resume-after=soon", 2, "--resume-after"),
                                    ("--data=data --bars=AAA=hours.csv", 2, "runs on 1d bars"),
                                    ("--config=fee.yaml", 2, "below 1"), ("--config=fee.yaml --files-below=.", 2, "not allowed")):
            ended = self.run_tally("backtest", *options.split())
            self.assertIn(text, ended.stderr)
            self.assertEqual(ended.returncode, code, ended.stderr)


if __name__ == "__main__":
    main()
