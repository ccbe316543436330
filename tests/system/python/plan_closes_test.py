"""Backtests of plans on files that have only closes."""

import datetime
import json
import math
from decimal import Decimal
from typing import Any, Sequence

from backtests import BacktestTest, weekdays
from support import main

EXACT = "--capital 10000 --fee-rate 0 --lot 0.000001 --tick 0.000000001"
MONTH_ENDS = [str(datetime.date(2020 + n // 12, n % 12 + 1, 1) - datetime.timedelta(1)) for n in range(37)]
OLD_DAYS = [str(datetime.date(2001, 1, 1) + datetime.timedelta(n // 5 * 7 + n % 5)) for n in range(4000)]


def wave(count: int, length: int) -> list[float]:
    return [round(100 + n + 20 * math.sin(n / length), 2) for n in range(count)]


class Closes(BacktestTest):
    def closes(self, days: Sequence[str], separator: str = ",", **columns: Sequence[Any]) -> None:
        rows = [("Date", *columns), *zip(days, *columns.values())]
        self.write("closes.csv", "".join(separator.join(map(str, row)) + "\n" for row in rows))

    def plan(self, products: str, options: str = "", bars: str = "closes.csv") -> Any:
        parts = [{"product": name, "weight": 1 / len(products)} for name in products]
        self.write("plan.yaml", json.dumps({"parts": parts}))
        return self.backtest(*f"--plan plan.yaml --bars {bars} {EXACT} {options}".split())

    def test_thirteen_month_ends_are_one_year(self) -> None:
        self.closes(MONTH_ENDS[12:25], A=[round(100 * 1.2 ** (n / 12), 6) for n in range(13)])
        result = self.plan("A")
        self.assertAlmostEqual(result["statistics"]["annual_return_compound"], 0.2, 6)
        self.assertEqual(result["first_bar_opened"][:10], "2021-01-01")
        self.assertEqual([warning.split("/")[-1] for warning in result["warnings"]],
                         ["With closes alone, the first row is only the start, and held products trade at the previous close.",
                          "closes.csv: monthly bars"])

    def test_closes_equal_bars_that_open_at_the_previous_close(self) -> None:
        for days in MONTH_ENDS, weekdays(300):
            columns = {"A": wave(len(days), 3), "B": wave(len(days), 7)}
            self.closes(days, ",", **columns)
            for name, prices in columns.items():
                self.write(f"{name}.csv", "date,open,high,low,close\n" + "".join(
                    f"{day},{a},{max(a, b)},{min(a, b)},{b}\n" for day, a, b in zip(days[1:], prices, prices[1:])))
            for options in "--rebalance year --deposit 500/month", f"--withdraw 90/quarter --from {days[14]}":
                with self.subTest(days=len(days), options=options):
                    of_bars, of_closes = ((self.plan("AB", options, bars)["statistics"], self.rows("trades.csv"))
                                          for bars in ("A.csv --bars B.csv", "closes.csv"))
                    self.assertEqual(of_closes, of_bars)

    def test_a_yearly_rebalance_trades_at_the_last_close_of_the_year(self) -> None:
        prices = wave(25, 3)
        self.closes(MONTH_ENDS[:25], A=prices, B=[50] * 25)
        self.plan("AB", "--rebalance year")
        trades = [row for row in self.rows("trades.csv") if row["symbol"] == "A"]
        self.assertEqual([(row["ts_utc"][:10], round(float(row["price"]), 2)) for row in trades],
                         [("2020-01-01", prices[0]), ("2021-01-01", prices[12])])

    def test_a_signal_is_not_filled_at_its_own_close(self) -> None:
        self.closes(weekdays(6), A=[100, 100, 110, 120, 130, 140])
        self.strategy("long: close > 105")
        self.write("plan.yaml", "parts: [{source: s, product: A, weight: 1}]\n")
        self.backtest(*f"--plan plan.yaml --bars closes.csv {EXACT}".split())
        self.assertEqual([round(Decimal(row["price"]), 2) for row in self.rows("trades.csv")], [120])

    def test_a_young_product_is_read_wherever_the_plan_lists_it(self) -> None:
        others = {f"X{n}": ["100.123456"] * len(OLD_DAYS) for n in range(4)}
        for days, age in (OLD_DAYS, 300), (OLD_DAYS, 2), (MONTH_ENDS, 3):
            young = [""] * (len(days) - age) + ["50.25"] * age
            for separator, decimal in ",.", ";,":
                self.closes(days, separator, **{name: [cell.replace(".", decimal) for cell in cells]
                                                for name, cells in {**others, "A": others["X0"], "Y": young}.items()})
                for products in "AY", "YA":
                    with self.subTest(rows=len(days), age=age, separator=separator, products=products):
                        self.assertAlmostEqual(float(self.plan(products)["held"]["Y"]), 5000 / 50.25, 2)

    def test_quoted_cells_are_read_and_an_error_names_its_line(self) -> None:
        text = '"Date","A","B"\n"2024-01-01",100,50\n\n"2024-01-02",100,50\n"2024-01-03",110,{}\n'
        self.write("closes.csv", text.format(60))
        self.assertAlmostEqual(self.plan("AB")["equity"], 11_500, 1)
        self.write("closes.csv", text.format("sixty"))
        self.assertIn("closes.csv line 5", self.refusal("--plan", "plan.yaml", "--bars", "closes.csv"))

    def test_the_summary_says_that_a_delisted_products_part_stays_cash(self) -> None:
        days = weekdays(70)
        self.closes(days, A=[100] * 70, B=[50] * 30 + [""] * 40)
        self.write("facts.csv", f"date,product,kind,price\n{days[30]},B,delisting,50\n")
        note = f"B was delisted on {days[30]}, so its weight stays cash"
        self.assertIn(note, " ".join(self.plan("AB", "--facts facts.csv --rebalance month --deposit 1000/month")["warnings"]))
        self.assertAlmostEqual(float(self.rows("weights.csv")[-1]["cash"]), 0.5, 3)
        self.assertNotIn(note, " ".join(self.plan("AB", f"--facts facts.csv --until {days[20]}")["warnings"]))


if __name__ == "__main__":
    main()
