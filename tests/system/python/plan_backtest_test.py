"""Backtests of plans, compared with a separate calculation and with a node."""

import datetime
import math
from decimal import Decimal
from typing import Any, Optional

import pandas

from accounts import AccountTest
from backtests import BacktestTest, weekdays
from strategy_loop_test import TREND, Console, new
from support import TALLY, main
import tallystick

DAYS = weekdays(300)
WEIGHTS = {"A": 0.6, "C": 0.4}  # C is also a name for a close
CLOSES = {"A": [round(100 + day / 5 + 15 * math.sin(day / 17), 2) for day in range(len(DAYS))],
          "C": [round(50 + 6 * math.cos(day / 29), 2) for day in range(len(DAYS))]}
EXACT = "--fee-rate 0 --lot 0.000001 --tick 0.000000001"


def calculated(payment: float, months: Optional[int]) -> tuple[list[float], list[float]]:
    """The daily equity of 10,000 after the first close, and the growth of one unit. A payment comes with each later rebalance."""
    equities, growth, shares, equity, units = [], [], {}, 10_000.0, 10_000.0
    for i, day in enumerate(DAYS[1:], 1):
        if is_due := i > 1 and months and day[:7] != DAYS[i - 1][:7] and (int(day[5:7]) - 1) % months == 0:
            units *= 1 + payment / equity
            equity += payment
        if is_due or i == 1:
            shares = {name: weight * equity / CLOSES[name][i - 1] for name, weight in WEIGHTS.items()}
        equity = sum(count * CLOSES[name][i] for name, count in shares.items())
        equities.append(equity)
        growth.append(equity / units)
    return equities, growth


class PlanTest(BacktestTest):
    def setUp(self) -> None:
        super().setUp()
        self.write("plan.yaml", "parts: [{product: A, weight: 0.6}, {product: C, weight: 0.4}]\n")
        self.closes(**CLOSES, X=CLOSES["A"], V=CLOSES["C"])

    def closes(self, **columns: list[Any]) -> None:
        rows = [("Date", *columns), *zip(DAYS, *columns.values())]
        self.write("closes.csv", "".join(",".join(map(str, row)) + "\n" for row in rows))

    def plan(self, options: str, bars: str = "closes.csv") -> Any:
        return self.backtest(*f"--plan plan.yaml --capital 10000 --bars {bars} {options}".split())


class Plans(PlanTest):
    def test_equity_and_returns_equal_a_separate_calculation(self) -> None:
        for options, payment, months in (("", 0, None), ("--rebalance year", 0, 12),
                                         ("--deposit 500/month --rebalance month", 500, 1),
                                         ("--withdraw 900/quarter --rebalance quarter", -900, 3)):
            with self.subTest(options):
                figures, (equities, growth) = self.plan(f"{EXACT} {options}")["statistics"], calculated(payment, months)
                for row, equity in zip(self.rows("equity.csv"), equities, strict=True):
                    self.assertAlmostEqual(float(row["equity"]), equity, delta=0.05, msg=row)
                drawdown = min(value / max(1, *growth[:i + 1]) - 1 for i, value in enumerate(growth))
                self.assertAlmostEqual(figures["total_return"], growth[-1] - 1, 5)
                self.assertAlmostEqual(figures["max_drawdown_daily_close"], drawdown, 5)
                self.assertAlmostEqual(figures["buy_and_hold_return"], calculated(0, None)[1][-1] - 1, 5)
                flows = [(DAYS[1], 10_000.0), *((row["ts_utc"][:10], float(row["amount"])) for row in self.rows("payments.csv"))]
                self.assertEqual(figures["net_deposits"], sum(amount for _, amount in flows))
                rate, date = figures["annual_money_weighted_return"], datetime.date.fromisoformat
                compounded = sum(amount * (1 + rate) ** (((date(DAYS[-1]) - date(day)).days + 1) / 365) for day, amount in flows)
                self.assertAlmostEqual(compounded, equities[-1], delta=0.05)

    def test_the_saved_configuration_and_python_give_the_same_result(self) -> None:
        equity = self.plan("--deposit 500/month --management-fee 0.01")["final_equity"]
        self.assertIn(equity, self.tally("backtest", "--config", "out/config.yaml", "--no-fast-path", "--json"))
        frame = pandas.DataFrame(CLOSES, pandas.to_datetime(DAYS))
        result = tallystick.backtest(plan=pandas.Series(WEIGHTS), bars=frame, tally=TALLY,
                                     options={"capital": 10000, "deposit": "500/month", "management_fee": 0.01})
        self.assertEqual((result.run["final_equity"], list(result.payments["amount"])), (equity, [500] * 13))
        self.assertEqual(list(result.weights.iloc[0].round(1)), [0.6, 0.4, 0])
        for text in ("Equity and net deposits", "Weights", "Money-weighted return", "Turnover"):
            self.assertIn(text, result.report_html)

    def test_python_reads_a_young_products_month_ends_as_the_command_does(self) -> None:
        frame = pandas.DataFrame({"A": range(100, 113), "C": [None] * 10 + [50, 55, 60]},
                                 pandas.period_range("2022-12", periods=13, freq="M").end_time.normalize())
        frame.to_csv(self.folder / "closes.csv", index_label="Date")
        result = tallystick.backtest(plan=WEIGHTS, bars=frame, tally=TALLY, options={"capital": 10000})
        self.assertEqual(result.run["final_equity"], self.plan("")["final_equity"])

    def test_the_run_ends_when_the_money_runs_out(self) -> None:
        self.closes(A=[100] * 300, C=[50] * 300)
        result = self.plan("--withdraw 3000/month --rebalance month --management-fee 0.01")
        self.assertRegex(result["notices"][0], r"ran out on 2024-05-01, when a withdrawal paid 9\d\d\.\d\d of 3,000.00")
        self.assertEqual((result["complete"], result["held"], result["last_bar_closed"][:10]), (True, {}, "2024-05-02"))
        self.assertAlmostEqual(result["statistics"]["total_return"], 0, delta=0.01)

    def test_only_a_chosen_limit_stops_the_purchases(self) -> None:
        self.closes(A=[100] * 23 + [30] * 60, C=[50] * 23 + [15] * 60)
        config = ("backtest: t\ntimeframe: 1d\nplan: plan.yaml\ndeposit: 900/month\nrebalance: month\n"
                  "products: [{product: A, tick: 0.01, lot: 1}, {product: C, tick: 0.01, lot: 1}]\n"
                  "bars: [{product: A, file: closes.csv}, {product: C, file: closes.csv}]\n"
                  "investors: [{investor: ann, deposit: 10000}]\n")
        self.write("run.yaml", config)
        result = self.backtest()
        self.assertEqual((result["denials"], result["last_fill"][:10]), ([], "2024-04-01"))
        self.write("run.yaml", config + "limits: {drawdownMax: 0.2}\n")
        self.assertRegex(self.backtest()["notices"][0], "a risk limit .* stopped purchases first on 2024-03-01")

    def test_a_late_product_is_cash_until_its_first_bar(self) -> None:
        self.closes(A=[100] * 60, C=[""] * 30 + [50] * 30)
        result = self.plan(f"{EXACT} --deposit 1000/month")
        self.assertIn(f"--from {DAYS[31]}", " ".join(result["warnings"]))
        self.assertEqual([round(float(row["cash"]), 3) for row in self.rows("weights.csv")], [0.4] * 30 + [0] * 29)

    def test_a_holiday_delays_a_withdrawal_and_its_rebalance(self) -> None:
        self.closes(A=[100] * 10 + [130] * 13 + [""] + [130] * 10, C=[50] * 34)
        result = self.plan(f"{EXACT} --withdraw 100/month --rebalance month")
        self.assertEqual((result["denials"], {name: round(count, 1) for name, count in result["held"].items()}),
                         ([], {"A": 54, "C": Decimal("93.6")}))

    def test_a_split_and_a_dividend_on_the_day_of_a_deposit_change_no_return(self) -> None:
        self.closes(A=[100] * 23 + [25] * 9, C=[50] * 23 + [48] * 9)
        self.write("facts.csv", "date,product,kind,amount,new,old\n2024-02-01,A,split,,4,1\n2024-02-01,C,dividend,2,,\n")
        result = self.plan(f"{EXACT} --facts facts.csv --deposit 2000/month --rebalance month")
        self.assertEqual({name: round(count, 2) for name, count in result["held"].items()}, {"A": 288, "C": 100})
        self.assertAlmostEqual(result["statistics"]["total_return"], 0, 6)

    def test_a_dividend_is_reinvested_on_its_pay_date_only_on_request(self) -> None:
        self.closes(A=[100] * 10 + [90] * 20, C=[50] * 30)
        self.write("facts.csv", f"date,product,kind,amount,pay_date\n{DAYS[10]},A,dividend,10,{DAYS[20]}\n")
        for option, shares, day in ("", 60, DAYS[1]), ("--reinvest", Decimal("66.67"), DAYS[20]):
            result = self.plan(f"{EXACT} --facts facts.csv {option}")
            self.assertEqual({name: round(count, 2) for name, count in result["held"].items()}, {"A": shares, "C": 80})
            self.assertEqual(result["last_fill"][:10], day)

    def test_a_plan_mixes_held_products_strategies_and_rotations(self) -> None:
        self.write("trend.yaml", TREND)
        self.write("best.yaml", "strategy: best\nuniverse: [x, v]\ntimeframes: {anchor: 1d}\nindicators: {rise: roc(5)}\n"
                                "rules: {'*': {long: rank(rise) <= 1, exit: rank(rise) > 1}}\n")
        self.write("plan.yaml", "parts: [{product: A, weight: 0.5}, {source: trend, product: A, weight: 0.2},\n"
                                "        {source: best, products: [X, V], slots: 1, weight: 0.3}]\n")
        self.assertEqual(self.plan(f"{EXACT} --deposit 500/month --rebalance month")["denials"], [])
        self.assertEqual({row["strategy"] for row in self.rows("trades.csv")}, {"tally:hold", "trend", "best"})
        for before, day, row in zip(DAYS[1:], DAYS[2:], self.rows("weights.csv")[1:]):
            if before[:7] != day[:7]:
                self.assertIn(round(float(row["A"]), 3), (0.5, 0.7), day)
                self.assertAlmostEqual(float(row["X"]) + float(row["V"]), 0.3, 3, day)

    def test_errors_name_their_remedy(self) -> None:
        self.write("desk.yaml", "parts: [{source: desk, product: A, weight: 1}]\n")
        for options, remedy in {"--plan plan.yaml --deposit 500": "Write it as 500/month",
                                "--plan plan.yaml --withdraw 0.001/year": "multiple of 0.01",
                                "--plan plan.yaml --rebalance week": "month, quarter, year",
                                "--plan plan.yaml --slots 2": "Set 'slots' in the plan's parts",
                                "--plan plan.yaml --strategy trend": "omit --strategy",
                                "--plan plan.yaml --config x.yaml": "Set 'plan' in the file",
                                "--plan desk.yaml": "--signals desk=FILE",
                                "--plan sixty_forty": "--bars SPY=FILE --bars AGG=FILE",
                                "--plan nothing": "cannot find file",
                                "--strategy trend --reinvest": "Add --plan",
                                "--strategy trend --deposit 500/month": "Add --plan"}.items():
            self.assertIn(remedy, self.refusal("--bars", "A=closes.csv", "--bars", "C=closes.csv", *options.split()))


class OnANode(PlanTest, AccountTest, Console):
    BARS = "--bars A=a.csv --bars C=c.csv"

    def setUp(self) -> None:
        super().setUp()
        for name, closes in CLOSES.items():
            dividends = [3 if day % 40 == 30 else 0 for day in range(92)]
            raw = [round(closes[day] - sum(dividends[:day + 1]), 2) for day in range(92)]
            self.prices(f"{name.lower()}.csv", raw, "Dividends", dividends)
        with open(self.profile("".join(f"  - {{product: {name}, lot: 1, tick: 0.01}}\n" for name in CLOSES))) as file:
            profile = file.read().replace("takerFee: 0 ", "takerFee: 0.0004 ").replace("halfSpreadTicks: 0", "halfSpreadTicks: 1")
        self.start_node("data", "--profile", self.write("profile.yaml", profile + "fees: {to: manager, management: 0.01}\n"))
        self.do("plan create main --file plan.yaml")

    def test_whole_shares_dividends_and_fees_equal_the_node(self) -> None:
        self.write("eve.csv", "date,open,high,low,close\n2023-12-31,100,100,100,100\n")
        self.do("play --bars A=eve.csv --timeframe 1d")  # the capital pays its fee from the first open
        self.do("investor deposit me 10000")
        self.do("investor plan me main")
        for month in range(1, 6):  # each of these months begins on a weekday
            self.do(f"play {self.BARS} --until 2024-0{month}-02")
            if month > 1:
                self.do(f"investor deposit me 500 --key {month} --another")
            if month in (1, 4):
                self.do("investor rebalance --plan main --yes")
        self.do(f"play {self.BARS}")
        held = {row["product"]: Decimal(row["position"]) for row in self.read("subscription list")}
        options = "--capital 10000 --deposit 500/month --rebalance quarter"
        result = self.backtest(*f"--data data --plan main {self.BARS} {options}".split())
        self.assertEqual((result["held"], result["equity"]), (held, self.equity()["me"]))
        self.assertEqual(set(result["income"]), {"dividend", "management_fee"})
        self.assertAlmostEqual(result["statistics"]["total_fees"],
                               float(Decimal(result["fees"]) - result["income"]["management_fee"]))

        at_open = self.backtest(*f"--plan plan.yaml {self.BARS} {options} --management-fee 0.01".split())
        self.assertEqual(at_open["held"], held)
        self.assertAlmostEqual(at_open["equity"], result["equity"], delta=0.1)  # each deposit pays the fee for one more day

        self.do(f"plan change main --file {self.write('other.yaml', 'parts: [{product: C, weight: 0.5}]')}")
        self.backtest(*f"--data data {self.BARS}".split())
        self.assertEqual([round(float(self.rows("weights.csv")[1][name]), 1) for name in CLOSES], [0, 0.5])

    def test_the_console_equals_the_command_line(self) -> None:
        self.serve("data")
        self.refuses("no such plan", "plans/backtest", plan="other")
        self.refuses("A has no price file", "plans/backtest", plan="main", recorded=False)
        for name in CLOSES:
            self.upload(name, (self.folder / f"{name.lower()}.csv").read_text())
        self.change("deployments", draft=new(TREND, "C"))
        self.write("plan.yaml", "parts: [{product: A, weight: 0.6}, {source: trend, product: C, weight: 0.4}]\n")
        self.do("plan change main --file plan.yaml")
        run = self.call("plans/backtest", plan="main", withdraw="500/month", rebalance="quarter", management_fee="0.01")
        expected = self.backtest(*f"--data data --plan main {self.BARS} --withdraw 500/month --rebalance quarter".split())
        self.assertEqual(self.result(run["id"])["final_equity"], expected["final_equity"])

    def test_the_console_keeps_uploaded_closes_as_closes(self) -> None:
        self.serve("data")
        for name in CLOSES:
            self.upload(name, (self.folder / "closes.csv").read_text(), symbol=name)
        expected = self.backtest(*"--data data --plan main --bars closes.csv --rebalance quarter".split())
        run = self.call("plans/backtest", plan="main", rebalance="quarter", management_fee="0.01")
        self.assertEqual(self.result(run["id"])["final_equity"], expected["final_equity"])


if __name__ == "__main__":
    main()
