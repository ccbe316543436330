"""Creates accounts with `tally init` for rehearsals, which run the real programs against a mock broker on a fast clock.

It serves the seeded scenarios, and defines four one-year runs on real prices.
"""

import json
import subprocess
from decimal import Decimal
from typing import NamedTuple

from support import SHARED, TALLY
from tallystick.drills.exchange import RealClock
from tallystick.rehearsal.adapter import MockAdapter
from tallystick.rehearsal.broker import BrokerRules, MockBroker
from tallystick.rehearsal.plan import Plan, Product, RehearsalError, SizeLimits

DEPOSIT = 100_000
FULLY_INVESTED = ["--capital", DEPOSIT, "--risk", 1]
DAILY_BARS = SHARED / "data/bars_daily"


def tally(directory, *arguments):
    finished = subprocess.run([TALLY.resolve(), *map(str, arguments)], cwd=directory, capture_output=True, text=True)
    if finished.returncode:
        raise RehearsalError(finished.stderr)


def init_account(directory, plan, adapter, *options):
    """Creates an account in `directory`/data, using a temporary mock broker that lists the plan's products."""
    broker = MockBroker(plan, RealClock(), adapter.rules)
    broker.cash += DEPOSIT
    with adapter.serve(broker, directory) as external:
        (directory / "mock.yaml").write_text(json.dumps({"broker": "external", "venue": "mock", "external": {
            **external, "currency": plan.currency, "bars": plan.timeframe}}))
        tally(directory, "init", "--yes", "--broker", "mock.yaml", "--product", ",".join(plan.products), *options)


class Year(NamedTuple):
    """A one-year rehearsal on real prices, with a strategy that is long above the 20-day average."""
    year: int
    file: str
    init_options: list
    rules: BrokerRules = BrokerRules()
    lot: str = "1"
    fee_rate: str = "0"
    split: str = ""

    def create(self, product, directory):
        """Creates the account, and returns the options for `tally drill rehearse`."""
        (directory / "average.yaml").write_text(json.dumps({
            "strategy": "average", "universe": ["main"], "timeframes": {"anchor": "1d"},
            "rules": {"main": {"long": "close > sma(close, 20)", "exit": "close < sma(close, 20)"}}}))
        options = ["--bars", f"{product}={DAILY_BARS / self.file}", "--from", f"{self.year}-01-01", "--until",
                   f"{self.year + 1}-01-01"]
        if self.split:
            (directory / "facts.csv").write_text(f"date,product,kind,new,old\n{self.split}\n")
            options += ["--facts", "facts.csv", "--adjusted", "none"]
        tally(directory, "drill", "rehearse", *options, "--strategy", "average.yaml", "--fee-rate", self.fee_rate,
              "--prepare-only", "--out", "market")
        plan = Plan(directory / "market")
        plan.products[product] = Product(Decimal(self.lot), Decimal("0.01"), Decimal(1))
        init_account(directory, plan, MockAdapter(self.rules), "--strategy", "average.yaml", *self.init_options)
        return ["--data", "data", *options]


CASH_ACCOUNT = {"allows_short": False, "allows_credit": False}
YEARS = {
    "AAPL": Year(2020, "equity/AAPL.csv.gz", [], split="2020-08-31,AAPL,split,4,1"),
    "BTC": Year(2019, "crypto/BTC_binance_2017_2021.csv.gz", [], lot="0.00001", fee_rate="0.001",
                rules=BrokerRules(**CASH_ACCOUNT, sizes={"BTC": SizeLimits(min_notional=Decimal(5), max_quantity=Decimal(100))})),
    "QQQ": Year(2020, "equity/QQQ.csv.gz", FULLY_INVESTED),
    "SPY": Year(2018, "equity/SPY.csv.gz", FULLY_INVESTED, BrokerRules(**CASH_ACCOUNT)),
}
