"""Signals from a file, groups and saved configurations in backtests."""

from decimal import Decimal

from backtests import FREE, TERMS, BacktestTest, weekdays
from support import main

DAYS = weekdays(60)


class SavedConfiguration(BacktestTest):
    def test_the_printed_command_repeats_the_run(self):
        self.prices("x.csv", [100 + (7 * n * n) % 23 for n in range(60)])
        self.strategy("long: close > 110, short: close <= 110, stop_loss_ratio: 0.05")
        printed = self.tally("backtest", "--bars", "X=x.csv", "--strategy", "s.yaml", "--from", DAYS[20], "--until", DAYS[40],
                             "--write-config", "my.yaml", "--out", "first")
        self.tally(*printed.splitlines()[-1].split("run: tally ")[1].split(), "--out", "second")
        self.assertEqual((self.folder / "second/trades.csv").read_text(), (self.folder / "first/trades.csv").read_text())


class SignalFiles(BacktestTest):
    def test_a_strategy_and_a_file_of_its_signals_trade_alike(self):
        closes = [100 + (7 * n * n) % 23 for n in range(60)]
        self.prices("x.csv", closes)
        self.strategy("long: close > 110, short: close <= 110, stop_loss_ratio: 0.05")
        expected = self.backtest("--bars", "X=x.csv", "--strategy", "s.yaml")

        def fills():
            return [[row[key] for key in ("ts_utc", "side", "qty", "price", "fee")] for row in self.rows("trades.csv")]
        expected_fills = fills()
        self.write("signals.csv", "date,direction,stop_loss_ratio\n" +
                   "".join(f"{day},{1 if close > 110 else -1},0.05\n" for day, close in zip(DAYS, closes)))
        result = self.backtest("--bars", "X=x.csv", "--signals", "signals.csv")
        self.assertGreater(len(expected_fills), 10)
        self.assertEqual((fills(), result["equity"]), (expected_fills, expected["equity"]))
        self.assertIn("not checked for look-ahead bias", (self.folder / "out/report.html").read_text())

    def test_an_exit_after_a_liquidation_is_not_retried(self):
        self.prices("x.csv", [100] * 5 + [300] * 25)
        self.write("signals.csv", f"date,direction\n{DAYS[1]},short\n{DAYS[10]},flat\n")
        result = self.backtest("--bars", "X=x.csv", "--signals", "signals.csv")
        self.assertEqual((result["happened"]["liquidations"], result["happened"]["signals"]), (1, 2))
        self.assertLess(result["happened"]["events"], 500)

    def test_a_signal_fills_at_the_next_open(self):
        self.prices("x.csv", range(100, 110))
        for time, day in [("2024-01-02T00:00:00Z", 1), ("2024-01-02T15:00:00Z", 2), ("2024-01-07T12:00:00Z", 5)]:
            with self.subTest(time=time):
                self.write("signals.csv", f"ts_utc,product,direction\n{time},X,long\n")
                self.backtest("--bars", "X=x.csv", "--signals", "signals.csv", "--signal-stamp", "end")
                self.assertEqual([row["ts_utc"][:10] for row in self.rows("trades.csv")], [DAYS[day]])

    def test_signals_that_may_have_their_bars_timestamps_are_refused_until_their_times_are_explained(self):
        hours = [f"{day}T{hour:02}:00:00Z" for day in DAYS[:5] for hour in range(9, 16)]
        closes = [f"{day}T{hour:02}:00:00Z" for day in DAYS[:5] for hour in range(10, 17)]
        events = [time.replace(":00:00", f":{7 * n % 59 + 1:02}:{n + 1:02}") for n, time in enumerate(hours)]
        self.write("x.csv", "time,open,high,low,close,volume\n" + "".join(f"{time},100,100,100,100,1000000\n" for time in hours))
        arguments = "--bars", "X=x.csv", "--bars", "Y=x.csv", "--signals", "signals.csv"
        for name, times, is_refused in (("all", hours, True), ("one", hours[3:4], True),
                                        ("most", hours[:9] + events[20:23], True),
                                        ("finer", sorted(hours + [time.replace(":00:", ":30:") for time in hours]), True),
                                        ("closes", closes, False), ("events", events, False), ("dates", DAYS[:4], False)):
            with self.subTest(name):
                self.write("signals.csv", f"ts_utc,product,direction\n{DAYS[0] if name == 'dates' else events[0]},X,1\n" +
                           "".join(f"{time},Y,{n % 2}\n" for n, time in enumerate(times)))
                if is_refused:
                    self.assertIn("--signal-stamp", self.refusal(*arguments))
                self.backtest(*arguments, *["--signal-stamp", "end"] * is_refused)

    def test_a_midnight_signal_timestamp_on_daily_bars_is_read_as_a_date(self):
        self.prices("x.csv", range(100, 110))
        for zone in ("", "+00:00", "-05:00", "+09:00"):
            with self.subTest(zone=zone):
                self.write("signals.csv", f"Date,direction\n2024-01-03 00:00:00{zone},1\n")
                self.backtest("--bars", "X=x.csv", "--signals", "signals.csv")
                self.assertEqual([row["ts_utc"] for row in self.rows("trades.csv")], ["2024-01-04T00:00:00Z"])

    def test_entries_with_an_invalid_stop_cause_a_warning(self):
        self.prices("x.csv", [100] * 5)
        self.strategy("long: close > 0, stop_loss_ratio: close")
        self.assertIn("withheld an entry at 5 bars", self.backtest("--bars", "X=x.csv", "--strategy", "s.yaml")["warnings"][0])

    def test_bad_rows_are_refused_with_their_line(self):
        self.prices("x.csv", [100] * 5)
        for rows, text in [("X,0.5,", "2: direction"), ("X,1,5", "2: stop_loss_ratio"), ("Y,1,", "2: there are no bars"),
                           (f"X,1,\n{DAYS[1]},X,-1,", "3: line 2 has another direction")]:
            with self.subTest(rows=rows):
                self.write("signals.csv", f"date,product,direction,stop_loss_ratio\n{DAYS[1]},{rows}\n")
                self.assertIn("signals.csv:" + text, self.refusal("--bars", "X=x.csv", "--signals", "signals.csv"))

    def test_an_untrusted_configuration_cannot_run_a_program(self):
        self.prices("x.csv", [100] * 5)
        self.write("p.py", "open('ran', 'w')\n")
        self.write("s.yaml", "strategy: s\nuniverse: [main]\ntimeframes: {anchor: 1d}\n"
                             "program: {run: [python3, p.py], files: [p.py], lookback: 2}\n")
        self.configure()
        self.assertIn("runs a program", self.refusal("--config", "run.yaml", "--files-below", "."))
        self.assertFalse((self.folder / "ran").exists())


class Groups(BacktestTest):
    def test_two_investors_enter_at_the_same_open(self):
        self.prices("x.csv", [100] * 6)
        self.write("signals.csv", f"date,direction\n{DAYS[1]},1\n")
        base = ("backtest: t\ntimeframe: 1d\nproducts: [{product: X, tick: 0.01, lot: 1}]\nbars: [{product: X, file: x.csv}]\n"
                "signals: [{source: a, file: signals.csv}, {source: b, file: signals.csv}]\n"
                "investors: [{investor: a, deposit: 1000}, {investor: b, deposit: 1000}]\n" + FREE)
        groups = "groups:\n" + "".join(
            f"  - {{group: {n}, investor: {n}, source: a, capital: 1000, slots: 1, {TERMS}}}\n" for n in "ab")
        subscriptions = "subscriptions:\n" + "".join(
            f"  - {{subscription: {n}, investor: {n}, source: {n}, product: X, capital: 1000, {TERMS}}}\n" for n in "ab")
        for more in (groups, subscriptions):
            with self.subTest(more=more):
                self.write("run.yaml", base + more)
                self.backtest()
                bought = sum(Decimal(row["qty"]) for row in self.rows("trades.csv") if row["ts_utc"][:10] == DAYS[2])
                self.assertEqual(bought, 20)

    def test_a_rotation_over_four_products_with_two_slots(self):
        closes = {"A": [55, 61, 58], "B": [21, 20, 23], "C": [99, 104, 103], "D": [10.2, 10.3, 11.4]}
        for name, prices in closes.items():
            self.prices(f"{name}.csv", [price for price in prices for _ in range(5)])
        steps = ["A,1 B,1", "C,1 B,0", "B,1 D,1 A,0 C,0"]
        self.write("signals.csv", "date,product,direction\n" +
                   "".join(f"{DAYS[5 * n]},{row}\n" for n, step in enumerate(steps) for row in step.split()))
        self.write("run.yaml", "backtest: t\ntimeframe: 1d\nproducts:\n" +
                   "".join(f"  - {{product: {name}, tick: 0.01, lot: 1}}\n" for name in closes) + "bars:\n" +
                   "".join(f"  - {{product: {name}, file: {name}.csv}}\n" for name in closes) +
                   "signals: [{source: mine, file: signals.csv}]\ninvestors: [{investor: ann, deposit: 30000}]\n"
                   f"groups: [{{group: g, investor: ann, source: mine, capital: 30000, slots: 2, {TERMS}}}]\n" + FREE)
        result = self.backtest()
        self.assertEqual((result["held"], result["equity"]), ({"B": 651, "D": 1314}, 29965))
        self.assertEqual(Decimal(self.rows("equity.csv")[-1]["cash"]), Decimal("12.4"))

    def test_one_rule_ranks_500_products(self):
        (self.folder / "prices").mkdir()
        for n in range(500):
            self.prices(f"prices/P{n}.csv", [100 + n * day / 100 for day in range(8)])
        self.write("s.yaml", f"strategy: s\nuniverse: [{', '.join(f'p{n}' for n in range(500))}]\ntimeframes: {{anchor: 1d}}\n"
                             "rules: {'*': {long: 'rank(close / close[2]) <= 3', stop_loss_ratio: 0.1}}\n")
        result = self.backtest("--bars", "prices", "--strategy", "s.yaml", "--slots", "3")
        self.assertEqual(set(result["held"]), {"P497", "P498", "P499"})
        self.assertGreater(result["statistics"]["largest_exposure"], 0.95)


if __name__ == "__main__":
    main()
