#!/usr/bin/env python3
"""Checks that backtests of plans equal bt on every day, without costs.

Plans of SPY, IBM and QQQ from 2012 to 2020 have fractional shares and no dividends. Plans of SPY from 2011 to 2020 reinvest its
dividends, and bt gets total-return prices. tools/bench/README.md derives their bound. It all takes two minutes.
Install bt with: micromamba create -p PEERS/bt -c conda-forge bt=1.1.3
"""
import argparse
import csv
import gzip
import json
import os
import subprocess
import sys
import tempfile
from bisect import bisect_left
from datetime import date, timedelta
from pathlib import Path
from typing import Any, Callable, Iterator, NamedTuple

from whole_commands import ROOT, python_of

WEIGHTS = {"SPY": 0.5, "IBM": 0.3, "QQQ": 0.2}
CASES = {"held": (0, ""), "rebalanced each year": (0, "year"), "savings plan": (500, "month"), "withdrawals": (-500, "month")}
TOLERANCE = 1e-5  # of the equity. Tallystick moves whole cents
CENT = 0.01

Peer = Callable[[dict[str, Any]], Any]


class IncomeCase(NamedTuple):
    payment: int
    lot: float
    pay_delay: int  # in days after the ex-date
    needs_reinvest: bool  # whether it must exceed the bound without --reinvest. A deposit also invests idle dividends


INCOME_CASES = {"savings plan, fractions, paid at once": IncomeCase(500, 1e-6, 0, True),
                "savings plan, whole shares, paid late": IncomeCase(500, 1, 42, False),
                "held, whole shares, paid late": IncomeCase(0, 1, 42, True)}


def bt_peer(peers: Path) -> Callable[[dict[str, Any]], Any]:
    peer = subprocess.Popen([python_of(peers, "bt"), "-W", "ignore", ROOT / "tools/bench/peers/bt_from_csv.py"],
                            stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)

    def run(case: dict[str, Any]) -> Any:
        assert peer.stdin and peer.stdout
        print(json.dumps(case), file=peer.stdin, flush=True)
        return json.loads(peer.stdout.readline())
    return run


def write_closes(file: Path, closes: dict[str, dict[str, str]]) -> None:
    """One column for each product, on the first product's days.

    bt trades at the first close of a period, so Tallystick gets a folder of bars that also open at that price.
    """
    file.with_suffix("").mkdir()
    for product, column in closes.items():
        (file.with_suffix("") / f"{product}.csv").write_text(
            "date,open,high,low,close\n" + "".join(f"{day}{4 * f',{close}'}\n" for day, close in column.items()))
    with file.open("w") as out:
        print("date", *closes, sep=",", file=out)
        for day in next(iter(closes.values())):
            print(day, *(column[day] for column in closes.values()), sep=",", file=out)


def plan_arguments(case: dict[str, Any]) -> list[str]:
    """Writes the plan of a case of peers/bt_from_csv.py, and returns the options that test it."""
    plan, payment = Path(case["closes"]).with_suffix(".yaml"), case["payment"]
    plan.write_text(json.dumps({"parts": [{"product": name, "weight": weight} for name, weight in case["weights"].items()]}))
    return [f"--plan={plan}", f"--bars={plan.with_suffix('')}", f"--capital={case['capital']}",
            *([f"--{'deposit' if payment > 0 else 'withdraw'}={abs(payment)}/month"] if payment else []),
            *([f"--rebalance={case['rebalance']}"] if case["rebalance"] else [])]


def read_closes(file: Path, first_year: str = "2012") -> dict[str, str]:
    with gzip.open(file, "rt") as rows:
        return {row["date"]: row["close"] for row in csv.DictReader(rows) if first_year <= row["date"] < "2021"}


def read_dividends(factors: Path, days: list[str]) -> dict[str, float]:
    """SPY's dividends by ex-date. A row of the factor file has the day before one."""
    with factors.open() as lines:
        rows = [row for row in csv.DictReader(lines) if row["symbol"] == "SPY"]
    return {days[days.index(row["date"]) + 1]:
            round(float(row["reference_price"]) * (1 - float(row["price_factor"]) / float(later["price_factor"])), 4)
            for row, later in zip(rows, rows[1:]) if row["date"] in days[:-1]}


def total_return_prices(closes: dict[str, float], dividends: dict[str, float]) -> Iterator[float]:
    """Each dividend is reinvested at the close of its ex-date."""
    shares = 1.0
    for day, close in closes.items():
        shares *= 1 + dividends.get(day, 0) / close
        yield shares * close


def pay_date(ex_date: str, case: IncomeCase) -> str:
    return str(date.fromisoformat(ex_date) + timedelta(case.pay_delay))


def income_bounds(case: IncomeCase, closes: dict[str, float], dividends: dict[str, float], theirs: list[float]) -> list[float]:
    """The largest possible difference from bt on each day. It uses none of Tallystick's results.

    Shares earn the total return, and cash earns nothing. An amount that is idle from day a to day b therefore changes the equity
    on day t by amount * |1 / index[a] - 1 / index[b]| * index[t]. A dividend is idle until it is paid. After each purchase, less
    than one lot and a cent stay idle until the next. A reinvestment is sized at the close before its pay date, so that day's
    price change also leaves a part of it idle, or overdrawn.
    """
    days, prices, index = list(closes), list(closes.values()), list(total_return_prices(closes, dividends))
    paid_on = {day: bisect_left(days, pay_date(day, case)) for day in dividends}
    deposits = [t for t in range(1, len(days)) if case.payment and days[t][:7] != days[t - 1][:7]]
    purchases = sorted({0, *deposits, *paid_on.values(), len(days)})
    idle = [(case.lot * prices[a] + CENT, a, b) for a, b in zip(purchases, purchases[1:]) if a < len(days)]
    bounds: list[float] = []
    rounding = 0.0
    for t, day in enumerate(days):
        if day in dividends:
            amount, paid = (theirs[t - 1] + bounds[-1]) / prices[t - 1] * dividends[day], paid_on[day]
            idle.append((amount, t, paid))
            if paid < len(days):
                change = abs(prices[paid] / prices[paid - 1] - 1)
                idle.append(((amount + case.lot * prices[paid - 1]) * change, paid, purchases[purchases.index(paid) + 1]))
            rounding += CENT / index[t]
        missed = sum(amount * abs(1 / index[a] - 1 / index[min(b, t)]) for amount, a, b in idle if a < t)
        bounds.append((missed + rounding) * index[t] + CENT)
    return bounds


def backtest(tally: Path, case: dict[str, Any], *options: str) -> tuple[list[float], dict[str, float]]:
    """Returns the daily equity and the statistics."""
    out = Path(case["closes"]).with_name("run")
    printed = subprocess.run([tally, "backtest", *plan_arguments(case), "--fee-rate=0", "--tick=0.000000001", *options, "--json",
                              "--overwrite", f"--out={out}"], check=True, capture_output=True).stdout
    with open(out / "equity.csv") as rows:
        return [float(row["equity"]) for row in csv.DictReader(rows)], json.loads(printed)["statistics"]


def compare_plans(tally: Path, peer: Peer, prices: Path, folder: Path) -> bool:
    print(f"{'':22} {'Tallystick':>12} {'bt':>12} {'largest difference':>19}")
    closes, is_equal = folder / "closes.csv", True
    write_closes(closes, {product: read_closes(prices / f"{product}.csv.gz") for product in WEIGHTS})
    for title, (payment, rebalance) in CASES.items():
        case = {"closes": str(closes), "weights": WEIGHTS, "capital": 100_000, "payment": payment, "rebalance": rebalance,
                "whole_shares": False}
        (ours, statistics), theirs = backtest(tally, case, "--lot=0.000001"), peer(case)
        difference = max(abs(one - other) for one, other in zip(ours, theirs["equity"], strict=True))
        print(f"{title:22} {ours[-1]:12.2f} {theirs['equity'][-1]:12.2f} {difference:19.2f}", flush=True)
        is_equal &= difference < TOLERANCE * ours[-1]
        if not payment:  # bt's returns count a payment as invested since the previous close
            for figure in ("total_return", "max_drawdown_daily_close"):
                is_equal &= abs(statistics[figure] - theirs[figure]) < TOLERANCE
    return is_equal


def compare_reinvestment(tally: Path, peer: Peer, prices: Path, factors: Path, folder: Path) -> bool:
    """The plan has one product, because with more, a dividend buys the most underweight part instead of its payer."""
    print(f"\n{'':50} {'Tallystick':>12} {'bt':>12} {'final bound':>12} {'days beyond it':>15}")
    closes = {day: float(close) for day, close in read_closes(prices / "SPY.csv.gz", "2011").items()}
    dividends, is_right = read_dividends(factors, list(closes)), True
    write_closes(folder / "raw.csv", {"SPY": {day: str(close) for day, close in closes.items()}})
    write_closes(folder / "total.csv", {"SPY": dict(zip(closes, map(str, total_return_prices(closes, dividends))))})
    for title, income in INCOME_CASES.items():
        (folder / "facts.csv").write_text("date,product,kind,amount,pay_date\n" + "".join(
            f"{day},SPY,dividend,{amount},{pay_date(day, income)}\n" for day, amount in dividends.items()))
        case = {"closes": str(folder / "raw.csv"), "weights": {"SPY": 1}, "capital": 50_000, "payment": income.payment,
                "rebalance": "", "whole_shares": False}
        theirs = peer({**case, "closes": str(folder / "total.csv"), "rebalance": "month"})["equity"]  # this invests its deposits
        bounds = income_bounds(income, closes, dividends, theirs)
        for options in [["--reinvest"]] + [[]] * income.needs_reinvest:
            ours, _ = backtest(tally, case, f"--lot={income.lot:f}", f"--facts={folder}/facts.csv", *options)
            beyond = sum(abs(one - other) > bound for one, other, bound in zip(ours, theirs, bounds, strict=True))
            print(f"{title if options else '  without --reinvest':50} {ours[-1]:12.2f} {theirs[-1]:12.2f} {bounds[-1]:12.2f} "
                  f"{beyond:15}", flush=True)
            is_right &= beyond == 0 if options else beyond > 0
    return is_right


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("prices", type=Path, help="a directory with SPY.csv.gz, IBM.csv.gz and QQQ.csv.gz")
    parser.add_argument("--factors", type=Path, help="the dividends (default: PRICES/../../reference/equity_factor_files.csv)")
    parser.add_argument("--tally", type=Path, default=ROOT / "build/release/tally")
    parser.add_argument("--peers", type=Path, default=Path(os.environ.get("TALLY_PEERS", "/tmp/tally-peers")))
    options = parser.parse_args()
    peer, factors = bt_peer(options.peers), options.factors or options.prices / "../../reference/equity_factor_files.csv"
    with tempfile.TemporaryDirectory() as name:
        is_equal = compare_plans(options.tally, peer, options.prices, Path(name))
        is_equal &= compare_reinvestment(options.tally, peer, options.prices, factors, Path(name))
    sys.exit(0 if is_equal else "The results differ.")


if __name__ == "__main__":
    main()
