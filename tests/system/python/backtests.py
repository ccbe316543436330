"""Small backtests for the tests in Python: price files, a strategy that holds, and the results."""

import csv
import datetime
import json
from decimal import Decimal

from support import ProgramTest

TERMS = "riskFraction: 1, leverageMax: 1, lossMax: none, notionalMax: none, stopRequired: false, active: true"
FREE = "costs: {takerFee: 0, makerFee: 0, halfSpreadTicks: 0}\nlimits: {markAgeMsMax: 864000000}\n"


def weekdays(count):
    """The first weekdays from Monday, 1 January 2024."""
    return [str(datetime.date(2024, 1, 1) + datetime.timedelta(n // 5 * 7 + n % 5)) for n in range(count)]


class BacktestTest(ProgramTest):
    def prices(self, name, closes, columns="", cells=None):
        """A daily file whose bars have one price each. `cells` holds the further `columns` of each row."""
        rows = [f"{day},{p},{p},{p},{p},1000" + (f",{cells[i]}" if cells else "")
                for i, (day, p) in enumerate(zip(weekdays(len(closes)), closes))]
        self.write(name, "Date,Open,High,Low,Close,Volume" + (f",{columns}" if columns else "") + "\n" + "\n".join(rows) + "\n")

    def strategy(self, rules="long: close > 0", more=""):
        self.write("s.yaml", f"strategy: s\nuniverse: [main]\ntimeframes: {{anchor: 1d}}\nrules: {{main: {{{rules}}}}}\n{more}")

    def configure(self, more="", product="", bars="", products="", terms=""):
        """Ann follows s.yaml in X with 10,000, without costs."""
        self.write("run.yaml", "backtest: t\ntimeframe: 1d\n"
                   f"products: [{{product: X, tick: 0.01, lot: 1{product}}}{products}]\n"
                   f"bars: [{{product: X, file: x.csv}}{bars}]\nstrategies: [{{file: s.yaml, bind: {{main: X}}}}]\n"
                   "investors: [{investor: ann, deposit: 10000}]\n"
                   f"subscriptions: [{{subscription: a, investor: ann, source: s, product: X, capital: 10000, {TERMS}{terms}}}]\n"
                   + FREE + more)

    def backtest(self, *arguments):
        arguments = arguments if "--bars" in arguments else ("--config", "run.yaml", *arguments)
        result = json.loads(self.tally("backtest", *arguments, "--out", "out", "--overwrite", "--json"))
        result["equity"] = Decimal(result["final_equity"])
        result["income"] = {kind: Decimal(amount) for kind, amount in result["income"].items()}
        result["held"] = {row["product"]: Decimal(row["position"]) for row in result["open_positions"]}
        return result

    def rows(self, name):
        with open(self.folder / "out" / name) as file:
            return list(csv.DictReader(file))

    def refusal(self, *arguments):
        finished = self.run_tally("backtest", *arguments, "--out", "refused")
        self.assertIn(finished.returncode, (1, 2), finished.stdout + finished.stderr)
        self.assertFalse((self.folder / "refused").exists())
        return finished.stderr
