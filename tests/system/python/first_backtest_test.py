"""A backtest without a configuration: its options, its summary, its warnings, and the data that it accepts."""

import csv
import json
import math
from datetime import date, timedelta

import pandas

from support import ProgramTest, main
import tallystick

PROGRAM = "from tallystick import long\ndef decide(bars, parameters, state):\n    return {r: long(%s) for r in bars.roles}\n"
HOLD = "long: close > 0, stop_loss_ratio: 0.05"


def weekdays(first, count):
    days = (date.fromisoformat(first) + timedelta(days=number) for number in range(2 * count))
    return [day for day in days if day.weekday() < 5][:count]


class FirstBacktest(ProgramTest):
    def prices(self, closes, first="2024-01-01"):
        rows = "".join(f"{day},{close:.2f},{close:.2f},{close:.2f},{close:.2f},1000000\n"
                       for day, close in zip(weekdays(first, len(closes)), closes))
        self.write("p.csv", "date,open,high,low,close,volume\n" + rows)

    def rules(self, rules, anchor="1d"):
        self.write("s.yaml", f"strategy: s\nuniverse: [main]\ntimeframes: {{anchor: {anchor}}}\nrules: {{main: {{{rules}}}}}\n")
        return "--strategy", "s.yaml"

    def backtest(self, *arguments):
        return self.tally("backtest", "--bars", "X=p.csv", "--out", "out", "--overwrite", *arguments)

    def rows(self, name):
        return list(csv.reader((self.folder / name).read_text().splitlines()))[1:]

    def fills(self):
        return [(row[0][:10], *row[5:8]) for row in self.rows("out/trades.csv")]

    def test_results_are_printed_first_and_the_saved_configuration_reproduces_the_run(self):
        self.prices([100] * 6)
        text = self.backtest(*self.rules(HOLD), "--capital", 50000, "--risk", "0.02", "--slippage", "0.001")
        self.assertRegex(text, r"\ABACKTEST s\s+initial equity +50,000.00 USD\nfinal equity")
        self.assertIn("Assumed: capital 50,000.00 USD, risk 2 % per trade, fee 0.04 %, spread 2 ticks, slippage 0.1 %.\n", text)
        self.assertRegex(text, r"40\.\d+ % at most, but buy-and-hold .*--risk")
        self.assertEqual(self.fills(), [("2024-01-02", "buy", "200", "100.11")])
        self.tally("backtest", "--config", "out/config.yaml", "--out", "again")
        self.assertEqual(self.rows("again/equity.csv"), self.rows("out/equity.csv"))
        self.assertNotIn("position size", self.backtest(*self.rules(HOLD), "--risk", 1))

    def test_an_invalid_option_is_named(self):
        self.prices([100] * 6)
        for option, value in ("--risk", 2), ("--capital", "10,000"), ("--slippage", 5), ("--lookback", 5):
            ended = self.run_tally("backtest", "--bars", "X=p.csv", "--strategy", "trend", option, value)
            self.assertEqual((ended.returncode, option in ended.stderr), (2, True), ended.stderr)

    def test_a_python_strategy_sizes_positions_like_a_rule_based_strategy_with_and_without_a_stop(self):
        self.prices([100] * 6)
        for rules, stop, quantity in (HOLD, "stop=parameters['stop']", "200"), ("long: close > 0", "", "1000"):
            self.backtest(*self.rules(rules))
            expected = self.fills()
            self.backtest("--strategy", self.write("x.py", PROGRAM % stop), "--lookback", 1, "--param", "stop=0.05")
            self.assertEqual((self.fills(), expected[0][2]), (expected, quantity))
        self.assertIn("lookback of 250 bars is longer than the data, which has 6", self.backtest("--strategy", "x.py"))

    def test_a_wide_default_spread_and_an_empty_stop_ratio_are_reported(self):
        self.prices([3] * 6)
        self.write("s.csv", "date,direction,stop_loss_ratio\n2024-01-01,1,0.05\n2024-01-02,0,\n2024-01-03,1,\n")
        text = self.backtest("--signals", "s.csv")
        self.assertIn("default spread of 0.02 is more than 0.5 %", text)
        self.assertIn("stop ratio is empty in 1 of 2 entries", text)
        self.assertNotIn("default spread", self.backtest("--signals", "s.csv", "--tick", "0.001"))

    def test_signals_in_a_pandas_series_act_after_their_bar_but_explicit_times_act_immediately(self):
        times = pandas.date_range("2024-01-02 10:00", periods=6, freq="h")
        bars = pandas.DataFrame({"open": [100, 100, 100, 110, 110, 110], "high": 110, "low": 100,
                                 "close": [100, 100, 110, 110, 110, 110], "volume": 10**6}, index=times)
        risen = bars.close > 100
        table = risen.astype(int).to_frame("direction")
        for signals, options, price in ((risen, {}, 110.01), (table, {}, 110.01), (table, {"signal_stamp": "open"}, 110.01),
                                        (table, {"signal_stamp": "end"}, 100.01)):
            self.assertEqual(list(tallystick.backtest(bars=bars, signals=signals, options=options).trades.price), [price])
        for signals in table.rename_axis("ts_utc"), table.shift(freq="h"):
            with self.assertRaisesRegex(tallystick.BacktestError, "signal_stamp"):
                tallystick.backtest(bars=bars, signals=signals)
        with self.assertRaisesRegex(TypeError, "Pass prices as bars="):
            tallystick.backtest(bars, signals=bars.iloc[:, 0] > 0)
        with self.assertRaisesRegex(ValueError, "row numbers"):
            tallystick.backtest(bars=bars, signals=bars.iloc[:, 0].reset_index(drop=True) > 0)
        both = tallystick.backtest(self.write("x.py", PROGRAM % ""), {"BTC-USD": bars, "ETH-USD": bars}, lookback=1)
        self.assertEqual(list(both.trades.symbol), ["BTC-USD", "ETH-USD"])

    def test_weekly_and_monthly_strategies_trade_at_the_first_open_of_the_next_period(self):
        self.prices(range(100, 190))
        for anchor, options, day in (("1w", [], "2024-01-22"), ("1mo", [], "2024-04-01"),
                                     ("1w", ["--from", "2024-02-03"], "2024-02-12")):
            self.backtest(*self.rules("long: close > sma(3)", anchor), *options)
            self.assertEqual([fill[:2] for fill in self.fills()], [(day, "buy")])
        self.assertIn("never finished their warm-up in 4 bars", self.backtest(*self.rules("long: close > sma(9)", "1mo")))

    def test_a_split_adjusts_the_earlier_days_of_its_weekly_bar(self):
        self.prices([100] * 7 + [50] * 13)
        self.write("f.csv", "date,product,kind,new,old\n2024-01-10,X,split,2,1\n")
        self.backtest(*self.rules("long: close == high, exit: close < high", "1w"), "--facts", "f.csv")
        self.assertEqual([fill[:2] for fill in self.fills()], [("2024-01-08", "buy")])

    def test_a_run_across_1970_equals_the_same_run_28_years_later(self):
        def run(year, rules, options):
            self.prices([(100 + 9 * math.sin(day / 3) + day) / (2 if day >= 30 else 1) for day in range(70)], f"{year}-11-03")
            self.write("f.csv", f"date,product,kind,new,old,amount\n{year}-11-10,X,dividend,,,1\n{year}-12-15,X,split,2,1,\n")
            summary = json.loads(self.backtest(*self.rules(rules), "--facts", "f.csv", "--json", *options))
            self.assertGreater(summary["happened"]["fills"], 5)
            figures = json.loads((self.folder / "out/statistics.json").read_text())
            return [*((fill[0][5:], fill[1:]) for fill in self.fills()), *(row[1:3] for row in self.rows("out/equity.csv")),
                    *((name, round(value, 6)) for name, value in figures.items() if isinstance(value, float))]

        fees = ["--management-fee=0.02", "--performance-fee=0.2"]
        for rules, options in (("long: close > sma(3), short: close < sma(3)", fees),
                               ("long: close > sma(3), exit: close < sma(3)", ["--slots", 1, "--same-open"]),
                               ("long: weekday == 3, exit: weekday == 1", [])):
            with self.subTest(rules):
                self.assertEqual(run(1997, rules, options), run(1969, rules, options))
        self.tally("journal", "import", "--data", "data", "out/journal")
        self.tally("replay", "--data", "data")


if __name__ == "__main__":
    main()
