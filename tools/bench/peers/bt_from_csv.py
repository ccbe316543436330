"""Runs plans in bt.

Each line of input is a JSON object with `closes` (a file), `weights`, `capital`, `payment` (monthly), `rebalance` and
`whole_shares`. Each line of output has the daily equity, the total return and the maximum drawdown.
"""
import json
import sys
from typing import Any

import bt  # type: ignore[import]
import pandas  # type: ignore[import]


def run(case: dict[str, Any]) -> dict[str, Any]:
    algos = bt.algos
    closes = pandas.read_csv(case["closes"], index_col=0, parse_dates=True)
    due = {"": algos.RunOnce, "month": algos.RunMonthly, "quarter": algos.RunQuarterly, "year": algos.RunYearly}
    payment = bt.AlgoStack(algos.RunMonthly(run_on_first_date=False), algos.CapitalFlow(case["payment"]))
    rebalance = bt.AlgoStack(due[case["rebalance"]](), algos.WeighSpecified(**case["weights"]), algos.Rebalance())
    test = bt.Backtest(bt.Strategy("plan", [algos.Or([payment, rebalance])]), closes, initial_capital=float(case["capital"]),
                       integer_positions=case["whole_shares"], progress_bar=False)
    test.run()
    return {"equity": list(test.strategy.values)[1:],
            "total_return": test.stats.total_return, "max_drawdown_daily_close": test.stats.max_drawdown}


for line in sys.stdin:
    print(json.dumps(run(json.loads(line))), flush=True)
