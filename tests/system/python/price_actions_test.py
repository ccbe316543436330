"""Whether prices include their dividends and splits, and the checks against the adjusted close."""

import random
import re

from backtests import BacktestTest, weekdays
from support import main

DAYS = weekdays(120)
RAW = [6] * 3 + [5.8] * 4


class PriceActions(BacktestTest):
    def setUp(self):
        super().setUp()
        self.strategy()
        self.configure()

    def file(self, closes, **columns):
        """A column is a list, or a dict by row with zeros elsewhere."""
        cells = [",".join(str(one.get(i, 0) if isinstance(one, dict) else one[i]) for one in columns.values())
                 for i in range(len(closes))]
        self.prices("x.csv", closes, ",".join(columns), cells if columns else None)

    def facts(self, text):
        return "--facts", self.write("facts.csv", text)

    def mismatch(self, pattern, *options):
        finished = self.run_tally("backtest", "--config", "run.yaml", "--out", "refused", *options)
        self.assertEqual(finished.returncode, 2, finished.stderr)
        self.assertRegex(finished.stderr, pattern)
        self.assertFalse((self.folder / "refused").exists())
        return [advice.split() for advice in re.findall(r"--columns [\w=,]+\w|--adjusted \w+", finished.stderr.splitlines()[-1])]

    def assert_level(self, *options):
        result = self.backtest(*options)
        self.assertTrue(result["held"])
        self.assertAlmostEqual(result["equity"], 10000, delta=1)
        return result

    def test_a_dividend_that_differs_from_the_adjusted_close_is_refused_until_the_user_chooses(self):
        for listed, equity in [(0.5, 10500), (0, 9667)]:
            self.file(RAW, Adj_Close=[5.8] * 7, Dividends={3: listed})
            column, adjusted = self.mismatch(f"x.csv line 5: the dividend is {listed}, but the adjusted close implies 0.2")
            self.assertAlmostEqual(self.backtest(*column)["equity"], equity, delta=1)
            self.assert_level(*adjusted)
        self.assertIn("overrides this check", self.backtest("--adjusted", "none")["warnings"][0])
        self.assert_level("--from", DAYS[4])

    def test_pence_or_pounds_is_inferred_from_the_prices(self):
        for closes, adjusted, listed in [(RAW, [5.8] * 7, 20), ([600] * 3 + [580] * 4, [580] * 7, 0.2),
                                         ([600] * 3 + [580] * 4, [599.8] * 3 + [580] * 4, 20)]:
            with self.subTest(adjusted=adjusted, listed=listed):
                self.file(closes, Adj_Close=adjusted, Dividends={3: listed})
                self.assertIn("pence", self.assert_level()["warnings"][0])

    def test_a_dividend_that_the_adjusted_close_still_lacks_is_in_pence_like_the_others(self):
        self.file(RAW + [5.6] * 2, Adj_Close=[5.8] * 7 + [5.6] * 2, Dividends={3: 20, 7: 20})
        self.assert_level()

    def test_pence_without_an_adjusted_close_need_an_option(self):
        self.file(RAW, Dividends={3: 20})
        result = self.assert_level(*self.mismatch("20 per share is paid out, but the price goes from 6 to 5.8")[0])
        self.assertIn("no adjusted close to check", result["warnings"][0])
        self.configure("account: {currency: GBP}\n")
        self.file([600] * 3 + [580] * 4)
        facts = self.facts(f"Ex-Date,Amount\n{DAYS[3]},20p\n")
        self.assertEqual(self.assert_level(*facts, *self.mismatch("in pence", *facts)[0])["held"], {"X": 1666})

    def test_rounded_and_high_prices_get_their_dividends_once(self):
        for level, decimals in [(50, 2), (8000, 0)]:
            for raw in (True, False):
                draw, price, closes, dividends = random.Random(1), level, [], {}
                for day in range(120):
                    price *= 1 + draw.gauss(0, 0.005)
                    if day % 15 == 14:
                        dividends[day] = round(price * 0.015, 2)
                        price -= dividends[day] if raw else 0
                    closes.append(round(price, decimals))
                with self.subTest(level=level, raw=raw):
                    self.file(closes, Dividends=dividends, Stock_Splits={})
                    self.assertEqual("dividend" in self.backtest()["income"], raw)

    def test_a_repeated_dividend_is_refused_even_if_the_adjusted_close_agrees(self):
        adjusted = [5.6] * 4 + [5.8] * 3
        self.file(RAW, Adj_Close=adjusted, Dividends={3: 0.2, 4: 0.2})
        corrected, both, _ = self.mismatch("line 6: the dividend of 0.2 seems to repeat that of 0.2 at x.csv line 5")
        self.assertAlmostEqual(self.backtest(*both)["equity"], 10333, delta=1)
        self.file(RAW, Adj_Close=adjusted, Dividends={3: 0.2})
        self.assert_level(*corrected)

    def test_weekly_dividends_are_not_repeats(self):
        self.file([100] * 15, divCash={3: 0.1, 8: 0.1, 13: 0.1})
        self.assertEqual(self.backtest()["income"], {"dividend": 30})

    def test_a_switch_between_pence_and_pounds_is_refused(self):
        for before, after in [(5, 510), (500, 5)]:
            self.file([before] * 4 + [after] * 3)
            override, = self.mismatch(f"x.csv line 6: X jumps from {before} to {after} .* pence and pounds")
            self.assertIn("pence and pounds", self.backtest(*override)["warnings"][0])
        self.assert_level(*self.facts(f"date,product,kind,new,old\n{DAYS[4]},X,split,100,1\n"))

    def test_an_adjustment_inferred_without_an_adjusted_close_is_reported_as_a_guess(self):
        for closes, effect in [(RAW, "counted twice"), ([6] * 7, "missing")]:
            self.file(closes, Dividends={3: 0.2})
            self.assertRegex(self.assert_level()["warnings"][0], f"is a guess .* {effect}")
        self.file(RAW, Adj_Close=[5.8] * 7, Dividends={3: 0.2})
        self.assertNotIn("guess", self.assert_level()["warnings"][0])

    def test_inconclusive_prices_are_refused(self):
        self.file([100, 103, 99, 98, 101, 97, 100], Dividends={3: 2})
        self.assertEqual(self.backtest(*self.mismatch("does not show whether")[0])["income"], {})

    def test_the_price_adjustment_is_inferred_separately_for_each_corporate_action(self):
        self.file([100] * 6 + [25] * 3, Stock_Splits={3: 2, 6: 4})
        self.assertEqual(self.assert_level()["held"], {"X": 400})
        self.file([100] * 6 + [95] * 3, Dividends={3: 4, 6: 5})
        self.assertEqual(self.assert_level()["income"], {"dividend": 500})

    def test_an_inverted_or_misdated_split_is_refused(self):
        for splits, text in [({4: 0.5}, "implies a price of 200"), ({2: 2}, "from 100 to 50 at x.csv line 6")]:
            self.file([100] * 4 + [50] * 3, Stock_Splits=splits)
            self.mismatch(text)

    def test_a_capital_gain_is_booked_once(self):
        for dividend in (1, 5):
            self.file([100] * 3 + [95] * 3, Adj_Close=[95] * 6, Dividends={3: dividend}, Capital_Gains={3: 4})
            self.assert_level()

    def test_a_spin_off_is_booked_once_and_triggers_no_trailing_stop(self):
        self.prices("y.csv", [20] * 9)
        self.strategy(more="exits: {trail: 0.1}\n")
        self.configure(products=", {product: Y, tick: 0.01, lot: 1}", bars=", {product: Y, file: y.csv}")
        spin_off = f"date,product,kind,to,new,old\n{DAYS[4]},X,spin_off,Y,1,1\n"
        for last, held in [(72.01, {"X": 100, "Y": 100}), (72, {"Y": 100})]:
            self.file([100] * 4 + [80] * 2 + [last] * 3, Adj_Close=[80] * 6 + [last] * 3)
            self.assertEqual(self.backtest(*self.facts(spin_off))["held"], held)
        self.file([20] * 9)
        self.assertEqual(self.assert_level(*self.facts(spin_off + f"{DAYS[4]},X,split,,1,2\n"))["held"], {"X": 250, "Y": 250})

    def test_a_small_difference_prints_a_note_with_its_size(self):
        self.file(RAW, Adj_Close=[5.8] * 7, Dividends={3: 0.2}, Stock_Splits={})
        text = (self.folder / "x.csv").read_text()
        self.write("x.csv", text.replace("5.8,5.8,5.8,5.8,1000,5.8,0,", "5.8,5.79,5.7,5.8,1000,5.8,0,", 1))
        self.assertIn("1 row widened by up to 1 %", str(self.assert_level()["warnings"]))
        self.file([100] * 3 + [99] * 4, Adj_Close=[99.2] * 3 + [99] * 4, Dividends={3: 1})
        self.assertIn("0.2 % of the price", self.assert_level()["warnings"][0])

    def test_dividends_in_another_currency_are_taken_from_the_adjusted_close(self):
        self.file([100] * 3 + [96] * 12 + [92] * 3, Adj_Close=[92] * 18, Dividends={3: 5, 15: 5.2})
        self.assertIn("another currency", self.assert_level()["warnings"][0])

    def test_adjusted_prices_that_fall_by_chance_get_no_dividend(self):
        raw = [100 + day * 7 % 11 / 9 for day in range(20)]
        self.file([round(price, 2) * (1 - 1.5 / round(raw[-1], 2)) for price in raw] + [97, 97.1], Dividends={20: 1.5})
        self.assertEqual(self.backtest()["income"], {})

    def test_all_problems_of_all_files_are_listed_in_one_run(self):
        self.file([100] * 3 + [96] * 12 + [92] * 3, Adj_Close=[92] * 18, Dividends={3: 1, 15: 9})
        self.prices("a.csv", [5, 5, "oops", 5, "bad", 5])
        problems = self.refusal("--bars", "a.csv", "--bars", "x.csv", "--strategy", "s.yaml")
        self.assertEqual(re.findall(r"(\w)\.csv line (\d+)", problems), [("a", "4"), ("a", "6"), ("x", "5"), ("x", "17")])

    def test_an_unreadable_file_hides_no_other_problem(self):
        self.file([100] * 3 + [96] * 12 + [92] * 3, Adj_Close=[92] * 18, Dividends={3: 1, 15: 9})
        self.prices("a.csv", [5, 5, 5, "oops", 5, 5, 5])
        text = (self.folder / "a.csv").read_text()
        self.write("b.csv", text.replace("Open", "Opne"))
        self.write("c.csv", "")
        self.write("d.csv", text.replace(DAYS[1], "2024-13-01").replace(DAYS[5], "2024-01-32"))
        self.prices("e.csv", [5])
        for names, options, code, expected in (("abcdex", [], 1, "a5 b c d3 d5 d7 e x5 x17"), ("ec", [], 2, "e c"),
                                               ("ad", ["--bad-bars=skip"], 1, "d3 d7")):
            finished = self.run_tally("backtest", *(f"--bars={name}.csv" for name in names), "--strategy", "s.yaml", *options)
            listed = " ".join(map("".join, re.findall(r"(\w)\.csv(?: line (\d+))?", finished.stderr)))
            self.assertEqual((finished.returncode, listed), (code, expected), finished.stderr)
        self.write("x.csv", (self.folder / "d.csv").read_text())
        self.configure(products=", {product: B, tick: 1, lot: 1}", bars=", {product: B, file: b.csv}")
        self.assertEqual(re.findall(r"(\w)\.csv", self.refusal("--config", "run.yaml")), list("xxxb"))

    def test_hourly_bars_with_extended_hours_keep_their_times(self):
        clocks = [f"{hour:02}:{minute}" for hours, minute in ((range(4, 10), "00"), (range(9, 16), "30"), (range(16, 20), "00"))
                  for hour in hours]
        self.write("x.csv", "Datetime,Open,High,Low,Close,Volume\n" + "".join(
            f"{day} {clock}:00-05:00{f',{100 + row}' * 4},9999\n" for day in DAYS[:2] for row, clock in enumerate(clocks)))
        self.write("s.yaml", "strategy: s\nuniverse: [main]\ntimeframes: {anchor: 1h}\n"
                             "rules: {main: {long: close == 105, flat: close == 112}}\n")
        self.assertIn("4 rows cut short", str(self.backtest("--bars", "x.csv", "--strategy", "s.yaml")["warnings"]))
        self.assertEqual(re.findall(r"T(\d\d:\d\d)", str(self.rows("trades.csv"))), ["14:30", "21:00"] * 2)


if __name__ == "__main__":
    main()
