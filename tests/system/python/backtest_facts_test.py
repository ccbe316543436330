"""Tests of facts (dividends, splits and other corporate actions or payments), currencies and fees in backtests."""

import csv
import gzip
import unittest
from decimal import Decimal
from fractions import Fraction

from backtests import BacktestTest, weekdays
from support import SHARED, main

HEADER = "date,product,kind,new,old,amount,pay_date,to,rate,price\n"
DAYS = weekdays(300)


class Facts(BacktestTest):
    def hold(self, closes, facts, rules="long: close > 0", **configuration):
        """Backtests a position entered at the second open. Each fact is a day's index and the rest of its CSV row."""
        self.prices("x.csv", closes)
        self.strategy(rules)
        self.write("facts.csv", HEADER + "".join(f"{DAYS[day]},{row}{',' * (8 - row.count(','))}\n" for day, row in facts))
        self.configure("facts: facts.csv\n" + configuration.pop("more", ""), **configuration)
        return self.backtest()

    def test_a_dividend_belongs_to_those_who_held_before_the_ex_date(self):
        for rules, day, income in [("long: close > 0", 2, 200), ("long: close > 0", 1, 0), ("short: close > 0", 2, -200)]:
            with self.subTest(rules=rules, day=day):
                result = self.hold([100] * day + [98] * (8 - day), [(day, f"X,dividend,,,2,{DAYS[6]}")], rules)
                self.assertEqual(result["income"].get("dividend", 0), income)
                self.assertEqual({Decimal(row["equity"]) for row in self.rows("equity.csv")}, {10000})
                self.assertAlmostEqual(result["statistics"]["buy_and_hold_return"], 0)

    def test_tax_funding_and_charges_have_their_own_lines(self):
        result = self.hold([100] * 8, [(2, "X,dividend,,,1,,,0.15"), (3, "X,funding,,,,,,0.001"), (4, ",account_charge,,,-7")])
        self.assertEqual(result["income"], {"dividend": 100, "withholding_tax": -15, "funding": -10, "account_charge": -7})
        self.assertEqual((result["equity"], result["fees"]), (10068, "0"))
        self.assertIn("withholding tax", (self.folder / "out/report.html").read_text())

    def test_a_borrow_fee_goes_to_an_investor_who_has_since_covered(self):
        self.hold([100] * 3 + [99] * 5, [(2, "X,borrow_fee,,,-7")], "short: close == 100, flat: close == 99")
        self.write("facts.csv", f"{HEADER}{DAYS[6]},X,borrow_fee,,,-7,,,,\n")
        settings = (self.folder / "run.yaml").read_text()
        self.write("run.yaml", settings.replace("investors: [", "investors: [{investor: bob, deposit: 500}, "))
        self.assertEqual(self.backtest()["income"], {"borrow_fee": -7})

    def test_a_round_trip_continues_through_a_split(self):
        result = self.hold([100] * 5 + [50, 50, 55, 55, 55], [(5, "X,split,2,1"), (6, "X,dividend,,,0.5")],
                           "long: close == 100, flat: close == 55")
        [trip] = self.rows("round_trips.csv")
        self.assertEqual([Decimal(trip[key]) for key in ("max_qty", "realized_pnl_gross", "income", "realized_pnl_net",
                                                         "worst_moment_pnl_gross")], [200, 1000, 100, 1100, 0])
        self.assertEqual(sum(Decimal(row["realized_pnl_gross"]) for row in self.rows("matches.csv")), 1000)
        self.assertEqual(result["equity"], 11100)
        [note] = result["warnings"]
        self.assertIn("no adjusted close to check the dividends against", note)

    def test_an_order_placed_the_day_before_a_split_fills_in_post_split_shares(self):
        for day in (4, 5):  # a Friday and a Monday
            with self.subTest(day=day):
                result = self.hold([90] * (day - 1) + [100] + [50] * 4, [(day, "X,split,2,1")], "long: close == 100")
                self.assertEqual((result["held"], result["equity"]), ({"X": 200}, 10000))

    def test_a_reverse_split_pays_cash_for_the_fraction_and_liquidates_no_short(self):
        for rules, position in [("long: close > 0", 33), ("short: close > 0", -33)]:
            with self.subTest(rules=rules):
                result = self.hold([100] * 5 + [300] * 3, [(5, "X,split,1,3")], rules)
                self.assertEqual((result["held"], result["equity"], result["trading_stopped"]), ({"X": position}, 10000, []))

    def test_share_deliveries_and_settlements_do_not_change_equity(self):
        self.prices("y.csv", [40] * 8)
        other = {"products": ", {product: Y, tick: 0.01, lot: 1}", "bars": ", {product: Y, file: y.csv}"}
        for closes, fact, held, equity in [([100] * 4 + [80] * 4, "X,spin_off,1,2,,,Y,0.2,40", {"X": 100, "Y": 50}, 10000),
                                           ([100] * 4, "X,share_exchange,5,2,,,Y", {"Y": 250}, 10000),
                                           ([100] * 4, "X,cash_offer,,,120", {}, 12000)]:
            with self.subTest(fact=fact):
                result = self.hold(closes, [(4, fact)], **other)
                self.assertEqual((result["held"], result["equity"]), (held, equity))
                self.assertEqual({Decimal(row["equity"]) for row in self.rows("equity.csv")}, {10000, equity})

    def test_a_contract_is_settled_at_its_expiry(self):
        result = self.hold([100, 100, 110, 110, 500, 500], [], product=f", contract: {{kind: future, expires: {DAYS[3]}}}")
        self.assertEqual((result["held"], result["equity"]), ({}, 11000))

    def test_an_option_that_is_held_to_its_expiry_pays_or_delivers(self):
        """The call with strike 100 costs 2, and expires on Friday, 19 January."""
        self.write("chain.csv", "file_date,expiry,strike,right,open,high,low,close,volume,open_interest,"
                   "implied_volatility,delta,gamma,vega,theta,rho\n" +
                   "".join(f"{day},2024-01-19,100,C,2,2,2,2,900,900,0.2,0.5,0,0,0,0\n" for day in DAYS[1:15]))
        self.write("under.csv", "file_date,open,high,low,close,volume\n" +
                   "".join(f"{day},100,100,100,100,1\n" for day in DAYS[1:15]))
        self.strategy()
        for last, settlement, held, equity in [(90, "cash", {}, 9800), (110, "cash", {}, 10800),
                                               (110, "physical", {"X": 100}, 10800)]:
            with self.subTest(last=last, settlement=settlement):
                self.prices("x.csv", [100] * 14 + [last] * 5)
                self.configure()
                role = ("{underlying: X, right: call, rank: atm, expiry: monthly, chain: chain.csv, underlyingBars: under.csv, "
                        f"tick: 0.01, multiplier: 100, settlement: {settlement}}}")
                text = (self.folder / "run.yaml").read_text()
                self.write("run.yaml", text.replace("main: X", "main: " + role).replace("notionalMax: none", "notionalMax: 200"))
                result = self.backtest()
                self.assertEqual((result["held"], result["equity"]), (held, equity))

    def test_bad_rows_are_refused_with_their_line(self):
        self.hold([100] * 6, [])
        for row, text in [("X,split,0,1,,,,,", "not a positive integer"), ("X,split,,,,,,,", "ratio is missing"),
                          ("Z,dividend,,,1,,,,", "no bars of product 'Z'"), ("X,bonus,,,1,,,,", "'bonus' is not known"),
                          ("X,dividend,,,-1,,,,", "the account denied this fact")]:
            with self.subTest(row=row):
                self.write("facts.csv", f"{HEADER}{DAYS[3]},{row}\n")
                self.assertRegex(self.refusal("--config", "run.yaml"), r"facts.csv(:| line )2.*" + text)

    def test_sweeps_book_the_same_facts_as_single_runs(self):
        single = self.hold([100] * 5 + [50] * 5, [(5, "X,split,2,1"), (7, "X,dividend,,,1")])
        self.strategy("long: close > $least", "parameters: {least: {default: 1, min: 1, max: 9}}\n")
        self.tally("backtest", "--config", "run.yaml", "--sweep", "least=1:3:1", "--out", "out", "--overwrite")
        self.assertEqual([Decimal(row["final_equity"]) for row in self.rows("sweep.csv")], [single["equity"]] * 3)
        self.assertEqual(single["equity"], 10200)
        self.tally("backtest", "--config", "run.yaml", "--sweep", "least=1:3:1", "--walk-forward", "3d:8d",
                   "--statistic", "total_return", "--out", "out", "--overwrite")
        self.assertAlmostEqual(float(self.rows("walk_forward.csv")[0]["test_total_return"]), 0.02)

    def test_a_foreign_product_is_valued_at_the_rate(self):
        """Without conversion only the gain of 1,000 is exposed to the rate. With it, so is the price of 10,000."""
        self.prices("eur.csv", [2] * 5 + [2.2] * 3)
        for terms, equity in [("", 11100), (", autoConvert: true", 12100)]:
            with self.subTest(terms=terms):
                result = self.hold([100] * 5 + [110] * 3, [], product=", currency: EUR", terms=terms,
                                   products=", {product: EURUSD, tick: 0.0001, lot: 1, baseCurrency: EUR}",
                                   bars=", {product: EURUSD, file: eur.csv}")
                self.assertEqual((result["held"], result["equity"]), ({"X": 50}, equity))
                self.assertAlmostEqual(result["statistics"]["buy_and_hold_return"], 0.21)

    def test_results_are_net_of_fees_and_interest(self):
        result = self.hold([100] * 5 + [150] * 30, [], more="fees: {to: manager, performance: 0.2}\n")
        self.assertEqual((result["income"], result["equity"]), ({"performance_fee": -1000}, 14000))
        result = self.hold([100] * 5 + [150] * 6, [], more="fees: {to: manager, performance: 0.2, hurdle: 0.0365}\n")
        self.assertEqual(result["income"], {"performance_fee": -997})  # 15 days accrue a hurdle of 1 each
        result = self.hold([100] * 11, [], "long: close < 0", more="interest: [{creditRate: 0.036}]\n")
        self.assertEqual((result["income"], result["equity"]), ({"interest": 15}, 10015))

    def test_a_commission_has_a_minimum_and_a_cap(self):
        self.prices("x.csv", [100] * 4)
        self.strategy()
        for options, fees in [("--commission 0.005", "5"), ("--commission 0.005 --commission-min 7", "7"),
                              ("--commission 0.5 --commission-max 0.001", "100.01")]:
            with self.subTest(options=options):
                self.assertEqual(self.backtest("--bars", "X=x.csv", "--strategy", "s.yaml", *options.split())["fees"], fees)


class PriceColumns(BacktestTest):
    def test_each_corporate_action_is_booked_once(self):
        """A dividend of 2 per old share on day 3, and a 2-for-1 split on day 5."""
        raw, halved = [100] * 3 + [98] * 2 + [49] * 2, [50] * 3 + [49] * 4

        def actions(dividend, none=0):
            return [f"{dividend if i == 3 else 0},{2.0 if i == 5 else none}" for i in range(7)]
        adjusted = [48.9951171875] * 7
        forms = [("raw, adjusted close", raw, "Adj Close", ["49.000000"] * 7, 200, 200),
                 ("raw, both columns", raw, "divCash,splitFactor", actions(2, 1), 200, 200),
                 ("Yahoo's download", halved, "Adj Close", ["49.000000"] * 7, 200, 200),
                 ("yfinance, unadjusted", halved, "Adj Close,Dividends,Stock Splits", [f"49,{a}" for a in actions(1)], 200, 200),
                 ("yfinance, adjusted", adjusted, "Dividends,Stock Splits", actions(1), 204, 0),
                 ("Adj Close repeats Close", adjusted, "Adj Close,Dividends,Stock Splits",
                  [f"{adjusted[0]},{a}" for a in actions(1)], 204, 0)]
        self.strategy()
        for name, closes, columns, cells, position, dividends in forms:
            with self.subTest(name):
                self.prices("x.csv", closes, columns, cells)
                self.configure()
                result = self.backtest()
                self.assertEqual((result["held"], result["income"].get("dividend", 0)), ({"X": position}, dividends))
                self.assertAlmostEqual(result["equity"], 10000, delta=2)
                self.assertIn("--adjusted", result["warnings"][0])

    def test_a_listed_split_is_not_applied_to_adjusted_prices(self):
        self.prices("x.csv", [50] * 3 + [49] * 4)
        self.write("facts.csv", f"date,product,kind,ratio,amount\n{DAYS[3]},X,dividend,,2\n{DAYS[5]},X,split,2:1,\n")
        self.strategy()
        self.configure()
        result = self.backtest("--facts", "facts.csv")
        self.assertEqual((result["held"], result["equity"]), ({"X": 200}, 10000))
        self.assertEqual(self.backtest("--facts", "facts.csv", "--adjusted", "none")["held"], {"X": 400})

    def test_an_unlisted_split_is_not_traded_until_the_user_says_that_the_move_is_real(self):
        self.strategy()
        self.configure()
        for after, split in [(25.5, "4-for-1"), (49, "2-for-1"), (1010, "1-for-10")]:
            with self.subTest(split):
                self.prices("x.csv", [100] * 4 + [after] * 3)
                self.assertRegex(self.refusal("--config", "run.yaml"), f"{DAYS[4]}, .* {split} split.*--facts.*--adjusted")
                self.assertEqual(self.backtest("--adjusted", "none")["equity"], 100 * after)

    def test_a_crash_and_a_squeeze_are_traded(self):
        self.strategy()
        self.configure()
        for after, columns in [(53, ()), (200, ()), (50, ("Stock Splits", [0] * 7))]:
            with self.subTest(after):
                self.prices("x.csv", [100] * 4 + [after] * 3, *columns)
                self.assertEqual(self.backtest()["equity"], 100 * after)


@unittest.skipUnless((SHARED / "data/golden_corporate_actions").exists(), "needs ../shared/data")
class RealData(BacktestTest):
    def list_facts(self, symbol):
        """A row of the factor file applies through its date, so the action takes effect on the next day with a bar."""
        with open(SHARED / "data/reference/equity_factor_files.csv") as file:
            factors = [row for row in csv.DictReader(file) if row["symbol"] == symbol]
        days = [row["date"] for row in self.golden(symbol)]
        text = "date,product,kind,new,old,amount\n"
        for row, later in zip(factors, factors[1:]):
            day = next((day for day in days if day > row["date"]), None)
            ratio = (Fraction(later["split_factor"]) / Fraction(row["split_factor"])).limit_denominator(10)
            paid = Decimal(row["reference_price"]) * (1 - Decimal(row["price_factor"]) / Decimal(later["price_factor"]))
            if day and ratio != 1:
                text += f"{day},{symbol},split,{ratio.numerator},{ratio.denominator},\n"
            if day and paid > 0:
                text += f"{day},{symbol},dividend,,,{paid:.2f}\n"
        self.write("facts.csv", text)

    @staticmethod
    def golden(symbol):
        with gzip.open(SHARED / "data/golden_corporate_actions/adjusted_close.csv.gz", "rt") as file:
            return [row for row in csv.DictReader(file) if row["symbol"] == symbol]

    def test_backtest_of_aapl_through_its_2014_corporate_actions(self):
        self.list_facts("AAPL")
        self.strategy("long: close > 0, stop_loss_ratio: 0.02")
        result = self.backtest("--bars", f"AAPL={SHARED}/data/bars_daily/equity/AAPL.csv.gz", "--strategy", "s.yaml",
                               "--tick", "0.01", "--facts", "facts.csv", "--from", "2014-01-01", "--until", "2015-01-01")
        self.assertEqual((result["equity"], result["held"]), (Decimal("120911.39164"), {"AAPL": 630}))
        self.assertEqual(result["income"], {"dividend": Decimal("1162.80")})

    def test_the_benchmark_matches_the_golden_total_return(self):
        self.strategy("long: close < 0")
        for symbol, first, last in [("SPY", "2010-01-04", "2019-12-31"), ("AAPL", "1998-01-02", "2021-03-31")]:
            rows = [row for row in self.golden(symbol) if first <= row["date"] <= last]
            expected = float(rows[-1]["total_return_adjusted_close"]) / float(rows[0]["total_return_adjusted_close"])
            self.list_facts(symbol)
            self.write("raw.csv", "date,close\n" + "".join(f"{row['date']},{row['raw_close']}\n" for row in rows))
            self.write("adjusted.csv", "date,close,adj close\n" + "".join(
                f"{row['date']},{row['raw_close']},{float(row['total_return_adjusted_close']):.9f}\n" for row in rows))
            for file, options in [("raw.csv", ["--facts", "facts.csv"]), ("adjusted.csv", [])]:
                with self.subTest(symbol=symbol, file=file):
                    result = self.backtest("--bars", f"{symbol}={file}", "--strategy", "s.yaml", *options)
                    self.assertAlmostEqual((1 + result["statistics"]["buy_and_hold_return"]) / expected, 1, delta=2e-4)


if __name__ == "__main__":
    main()
