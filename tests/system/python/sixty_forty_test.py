"""A 60/40 plan on real prices, rebalanced at each year's last close."""

import csv
import gzip
import re
import unittest
from decimal import Decimal

from accounts import AccountTest
from rehearsal_accounts import DAILY_BARS
from support import main

WEIGHTS = {"SPY": Decimal("0.6"), "IBM": Decimal("0.4")}
YEARS = range(2000, 2021)  # without a stock split


def year_end_closes(product):
    with gzip.open(next(DAILY_BARS.rglob(f"{product}.csv.gz")), "rt") as file:
        return {int(row["date"][:4]): Decimal(row["close"]) for row in csv.DictReader(file)}


@unittest.skipUnless(DAILY_BARS.exists(), "needs ../shared/data")
class SixtyForty(AccountTest):
    def open_without_loss_limits(self):
        profile = self.profile(products="  - {product: IBM, lot: 1, tick: 0.01, multiplier: 1}\n")
        with open(profile) as file:
            text = file.read()
        for key, value in {"drawdownMax": 0.99, "dailyLossMax": 10**9}.items():
            text = re.sub(rf"(?m)^(  {key}:) \S+", rf"\1 {value}", text)
        self.node = self.start_node("data", "--profile", self.write("profile.yaml", text))

    def test_each_rebalance_ends_within_a_share_of_the_weights_and_keeps_the_equity(self):
        closes = {product: year_end_closes(product) for product in WEIGHTS}
        self.open_without_loss_limits()
        cash, shares = Decimal(100_000), dict.fromkeys(WEIGHTS, 0)
        for day, year in enumerate(YEARS, 1):
            prices = {product: closes[product][year] for product in WEIGHTS}
            self.play(day, **prices)
            if day == 1:
                for product in WEIGHTS:
                    self.signal("hold", product, "long")
                parts = ", ".join(f"{{source: hold, product: {name}, weight: {weight}}}" for name, weight in WEIGHTS.items())
                self.do(f"plan create main --file {self.write('plan.yaml', f'parts: [{parts}]')}")
                self.do(f"investor add ann {cash}")
            else:
                self.do("reconcile")
                for product in WEIGHTS:  # a year's move in one bar may look like a split
                    self.run_tally("price", "confirm", product, "--data", "data")
                self.do("investor rebalance --plan main --yes")
            self.do("reconcile")

            equity = cash + sum(shares[product] * prices[product] for product in WEIGHTS)
            shares = {product: self.positions()[f"ann-hold-{product}"] for product in WEIGHTS}
            cash = equity - sum(shares[product] * prices[product] for product in WEIGHTS)
            for product, weight in WEIGHTS.items():
                self.assertLess(abs(shares[product] * prices[product] - weight * equity), max(prices.values()), year)
            self.assertTrue(0 <= cash < max(prices.values()), (year, cash))
            self.assertEqual(self.equity(), {"ann": equity}, year)
        self.check_books()


if __name__ == "__main__":
    main()
