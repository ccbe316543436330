"""Backtests of plans with so many products that their journals omit the prices which no decision reads."""

import json
import math
import re
from decimal import Decimal
from itertools import accumulate
from typing import Any

from backtests import BacktestTest, weekdays
from support import main

DAYS = weekdays(130)
NAMES = [f"P{n:02}" for n in range(30)]


def price(product: int, day: int) -> str:
    """P01 splits two for one on day 40, and P02 has a holiday on the first of March."""
    if (product, DAYS[day]) == (2, "2024-03-01"):
        return ""
    return f"{(100 + abs(day - 65) / 4 + 10 * math.sin(day / (5 + product))) / (2 if product == 1 and day >= 40 else 1):.2f}"


class LargePlan(BacktestTest):
    def setUp(self) -> None:
        super().setUp()
        rows = [["Date", *NAMES], *([day, *(price(n, i) for n in range(len(NAMES)))] for i, day in enumerate(DAYS))]
        self.write("closes.csv", "".join(",".join(row) + "\n" for row in rows))
        self.write("plan.yaml", json.dumps({"parts": [{"product": name, "weight": 0.033} for name in NAMES]}))
        self.write("facts.csv", "date,product,kind,amount,new,old,pay_date\n"
                                f"{DAYS[40]},P01,split,,2,1,\n{DAYS[50]},P03,dividend,4,,,{DAYS[60]}\n")

    def plan(self, options: str = "") -> Any:
        return self.backtest(*f"--plan plan.yaml --bars closes.csv --facts facts.csv --capital 300000 {options}".split())

    def with_drawdown_limit(self, limit: str) -> Any:
        """Repeats the last run."""
        config = (self.folder / "out/config.yaml").read_text()
        self.assertIn("drawdownMax: 1\n", config)
        self.write("out/limited.yaml", config.replace("drawdownMax: 1\n", f"drawdownMax: {limit}\n"))
        return json.loads(self.tally("backtest", "--config", "out/limited.yaml", "--out", "limited", "--overwrite", "--json"))

    def test_omitted_prices_change_no_trade_and_no_balance(self) -> None:
        for options in ("", "--deposit 9000/month --reinvest --lot 0.001", "--withdraw 20000/month --rebalance month",
                        "--deposit 9000/month --rebalance quarter --management-fee 0.02 --performance-fee 0.2"):
            with self.subTest(options):
                sparse, full = self.plan(options), self.with_drawdown_limit("0.99")
                for name in "trades.csv", "equity.csv", "open_lots.csv", "payments.csv":
                    self.assertEqual((self.folder / "out" / name).read_text(), (self.folder / "limited" / name).read_text(), name)
                self.assertGreater(full["happened"]["events"] - sparse["happened"]["events"], len(DAYS) * len(NAMES))

    def test_a_limit_sees_the_prices_between_two_commands(self) -> None:
        self.plan()
        self.with_drawdown_limit("0.002")
        equity = [(row["ts_utc"][:10], Decimal(row["equity"])) for row in self.rows("equity.csv")]
        peaks = accumulate((value for _, value in equity), max)
        breach = next(day for (day, value), peak in zip(equity, peaks) if value < Decimal("0.998") * peak)
        self.tally("journal", "import", "--data", "imported", "limited/journal")
        self.assertRegex(self.tally("journal", "tail", "--data", "imported", "--count", "9999"), f"{breach}T.*TradingHalted")

    def test_the_journal_replays_and_has_the_prices_of_month_ends_and_of_the_last_day(self) -> None:
        result = self.plan()
        self.tally("journal", "import", "--data", "imported", "out/journal")
        self.tally("replay", "--verify", "--data", "imported")
        equity = {row["ts_utc"][:10]: Decimal(row["equity"]) for row in self.rows("equity.csv")}
        month, latest = (json.loads(self.tally("statement", "me", "--data", "imported", "--json", *options))
                         for options in (["--period", "2024-04"], []))
        self.assertEqual(round(Decimal(month["closing"]), 2), round(equity["2024-04-30"], 2))
        self.assertEqual(Decimal(latest["investors"][0]["virtual_capital"]), result["equity"])

    def test_the_journal_of_many_investors_replays_although_another_thread_encodes_it(self) -> None:
        self.plan()
        investors = json.dumps([{"investor": f"i{n}", "deposit": 100_000 + n} for n in range(30)])
        config = (self.folder / "out/config.yaml").read_text()
        self.write("out/many.yaml", re.sub(r"(?m)^investors:.*\n( .*\n)*", f"investors: {investors}\n", config))
        result = json.loads(self.tally("backtest", "--config", "out/many.yaml", "--out", "many", "--json"))
        self.assertEqual(result["initial_equity"], "3000435")
        self.tally("journal", "import", "--data", "imported", "many/journal")
        self.tally("replay", "--verify", "--data", "imported")


if __name__ == "__main__":
    main()
