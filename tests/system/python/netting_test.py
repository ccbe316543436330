"""Opposite signals of one close are netted, at the price at which each side would trade alone."""

import json
import sys
import time

from backtests import TERMS, BacktestTest, weekdays
from service_rig import PROFILE
from support import ROOT, main

DAYS = weekdays(7)
# Friday closes at 102, and Monday opens at 90.
BARS = "date,open,high,low,close,volume\n" + "".join(
    f"{day},{first},{max(first, last)},{min(first, last)},{last},100000\n"
    for day, (first, last) in zip(DAYS, [(100, 100)] * 4 + [(100, 102), (90, 91), (91, 91)]))
SIDES = {"bull": "long", "bear": "short"}
STRATEGIES = "strategies: [{file: bull.yaml, bind: {main: SPY}}, {file: bear.yaml, bind: {main: SPY}}]\n"

# It signals from the bar time in the file `go`. The short side needs a tenth of a second for that.
PROGRAM = """
import json, os, sys, time
direction, sent = int(sys.argv[1]), json.loads(input())["state"] or ""
print('{"op": "ready", "runtime": "test"}', flush=True)
for line in sys.stdin:
    steps, signals = json.loads(line)["steps"], []
    for step in steps:
        if not sent and os.path.exists(GO) and step["at"] >= open(GO).read():
            time.sleep(0.1 * (direction < 0))
            signals.append({"at": step["at"], "role": "main", "direction": direction, "stop_loss_ratio": "1"})
            sent = "sent"
    print(json.dumps({"op": "result", "through": steps and steps[-1]["at"], "signals": signals, "state": sent}), flush=True)
"""


class NettingTest(BacktestTest):
    def setUp(self):
        super().setUp()
        self.write("spy.csv", BARS)
        for name, side in SIDES.items():
            self.write(f"{name}.yaml", f"strategy: {name}\nuniverse: [main]\ntimeframes: {{anchor: 1d}}\n"
                                       f"rules: {{main: {{{side}: close > 101}}}}\n")

    def backtest_trades(self, sources, more="", terms=TERMS):
        self.write("run.yaml", "backtest: t\ntimeframe: 1d\nproducts: [{product: SPY, tick: 0.01, lot: 1}]\n"
                   "bars: [{product: SPY, file: spy.csv}]\ninvestors: [{investor: ann, deposit: 20400}]\nsubscriptions:\n" +
                   "".join(f"  - {{subscription: {name}, investor: ann, source: {name}, product: SPY, capital: 10200, {terms}}}\n"
                           for name in SIDES) + sources + more)
        self.backtest()
        return sorted((row["ts_utc"][:10], row["side"], int(row["qty"]), float(row["price"]), float(row["fee"]))
                      for row in self.rows("trades.csv"))

    def start_account(self, profile):
        self.start_node("data", "--profile", self.write("profile.yaml", profile + STRATEGIES))
        self.eventually(lambda: self.run_tally("reconcile", "--data", "data").returncode == 0)
        self.tally("investor", "deposit", "ann", 20400, "--data", "data")
        for name in SIDES:
            self.tally("subscription", "add", name, "--investor", "ann", "--source", name, "--product", "SPY", "--capital", 10200,
                       "--risk", 1, "--leverage", 1, "--stop-required", "false", "--data", "data")

    def listed(self, noun):
        return json.loads(self.tally(noun, "list", "--json", "--data", "data"))

    def test_a_backtest_crosses_at_the_next_open(self):
        self.write("bear.csv", f"date,direction\n{DAYS[4]},short\n")
        with_file = "strategies: [{file: bull.yaml, bind: {main: SPY}}]\nsignals: [{source: bear, file: bear.csv}]\n"
        self.write("late.csv", "time,direction\n2024-01-06T00:00:01Z,short\n")  # a second after Friday's close
        for sources, more in [(STRATEGIES, ""), (with_file, ""), (STRATEGIES, "costs: {halfSpreadTicks: 0}\n"),
                              (STRATEGIES, "netting: {windowMs: 500}\n"), (STRATEGIES, "broker: {quotes: false}\n"),
                              (with_file.replace("bear.csv", "late.csv"), "netting: {windowMs: 2000}\n")]:
            with self.subTest(sources=sources, more=more):
                size = 99 if "quotes" in more else 100  # the broker's terms cap an entry by its cash
                self.assertEqual(self.backtest_trades(sources, more), [(DAYS[5], side, size, 90, 0) for side in ("buy", "sell")])

    def test_an_exit_is_netted_with_an_entry_that_waits_for_the_opening_quote(self):
        self.write("bear.yaml", "strategy: bear\nuniverse: [main]\ntimeframes: {anchor: 1d}\n"
                                "rules: {main: {long: close == 100, exit: close > 101}}\n")
        on_monday = [trade for trade in self.backtest_trades(STRATEGIES, "broker: {quotes: true}\n") if trade[0] == DAYS[5]]
        self.assertIn((DAYS[5], "buy", 100, 90, 0), on_monday)

    def test_a_paper_account_crosses_like_the_backtest(self):
        self.start_account((ROOT / "cfg/backtests/account.yaml").read_text())
        self.tally("play", "--bars", "SPY=spy.csv", "--data", "data")
        self.assertEqual([float(row["cash"]) for row in self.listed("subscription")], [10200 + 100 * 90, 10200 - 100 * 90])

    def test_live_programs_of_different_speed_send_no_order(self):
        self.write("s.py", f"GO = {str(self.folder / 'go')!r}" + PROGRAM)
        for name, direction in zip(SIDES, (1, -1)):
            self.write(f"{name}.yaml", f"strategy: {name}\nuniverse: [main]\ntimeframes: {{anchor: 1s}}\n"
                                       f"program: {{run: [{sys.executable}, s.py, '{direction}'], files: [s.py], lookback: 1}}\n")
        self.start_account(PROFILE + "service: {broker: simulated, syntheticBars: 1s}\n")
        self.write("go.new", time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + 2)))
        (self.folder / "go.new").rename(self.folder / "go")
        self.eventually(lambda: all(float(row["position"]) for row in self.listed("subscription")))
        self.assertEqual(self.listed("order"), [])


if __name__ == "__main__":
    main()
