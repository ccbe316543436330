"""Strategy programs: the same signals as rules, in a backtest and on a node, and what happens when they misbehave."""

import csv
import datetime
import io
import json
import os
import random
import signal

from support import ROOT, SHARED, ProgramTest, children_of, contents, main

RECIPE = ROOT / "cfg/strategies/ma_cross_python.yaml"
RULES = """strategy: rules
universe: [main]
timeframes: {anchor: 1m}
rules:
  main: {long: "crosses_above(sma(10), sma(30))", short: "crosses_below(sma(10), sma(30))", stop_loss_ratio: 0.01}
"""


class StrategyProgramTest(ProgramTest):
    def strategy(self, body, name="mine", run=None):
        self.write(f"{name}.py", "import os, random, time\nfrom tallystick import *\ncalls = []\n"
                                 f"def decide(bars, parameters, state):\n    {body}\n")
        program = {"run": run or ["python3", "-m", "tallystick", f"{name}.py"], "files": [f"{name}.py"], "lookback": 3}
        return self.write(f"{name}.yaml", json.dumps(
            {"strategy": name, "universe": ["main"], "timeframes": {"anchor": "1m"}, "program": program}))

    def bars(self, first, until):
        walk, close, lines = random.Random(3), 10_000, ["time,open,high,low,close,volume"]
        for minute in range(until):
            prices = [close, close := close + walk.randint(-30, 30)]
            at = datetime.datetime(2024, 1, 2) + datetime.timedelta(minutes=minute)
            if minute >= first:
                lines.append(f"{at:%Y-%m-%dT%H:%M:%SZ},{prices[0] / 100},{max(prices) / 100},{min(prices) / 100},"
                             f"{close / 100},99999")
        return self.write(f"bars-{first}.csv", "\n".join(lines) + "\n")

    def intents(self, strategy, bars):
        rows = csv.DictReader(io.StringIO(self.tally("strategy", "run", strategy, "--bars", f"main={bars}")))
        return [(row["anchor_closed_at"], int(row["direction"])) for row in rows]

    def recorded_intents(self, strategy):
        def text(ns):
            return f"{datetime.datetime.fromtimestamp(ns // 10**9, datetime.timezone.utc):%Y-%m-%dT%H:%M:%SZ}"
        return [(text(body["anchor_closed_at"]), body["direction"]) for body in self.events("strategy.intent")
                if body.get("strategy") == strategy]

    def node_with(self, *strategies):
        listed = [{"file": str(file), "bind": {"main": "BTC-USD"}} for file in strategies]
        profile = self.write("profile.yaml", (ROOT / "cfg/default.yaml").read_text() + f"\nstrategies: {json.dumps(listed)}\n")
        return self.start_node("data", "--profile", profile)

    def play(self, first, until):
        self.tally("play", "--bars", f"BTC-USD={self.bars(first, until)}", "--data", "data")

    def test_the_python_example_emits_the_same_intents_as_the_rule_based_strategy_on_real_bars(self):
        if not SHARED.exists():
            self.skipTest("needs ../shared")
        rules = self.write("rules.yaml", RULES)
        for file, count in (("equity_us/SPY_ninjatrader_2011-01_trade.csv.gz", 545),
                            ("crypto/BTCUSD_coinbase_trade.csv.gz", 486)):
            intents = self.intents(RECIPE, SHARED / "data/bars_1m" / file)
            self.assertEqual(len(intents), count)
            self.assertEqual(intents, self.intents(rules, SHARED / "data/bars_1m" / file))

    def test_a_node_records_the_intents_of_a_backtest_although_the_program_and_the_node_are_killed(self):
        node = self.node_with(RECIPE)
        self.play(0, 300)
        children = [pid for pid in children_of(node) if b"ma_cross.py" in contents(f"/proc/{pid}/cmdline")]
        self.assertEqual(len(children), 1)
        os.kill(children[0], signal.SIGKILL)
        self.play(300, 400)
        self.kill(node)
        self.start_node("data")
        self.play(400, 600)
        expected = self.intents(RECIPE, self.bars(0, 600))
        self.assertGreater(len(expected), 10)
        self.eventually(lambda: len(self.recorded_intents("ma-cross")) >= len(expected))
        self.assertEqual(self.recorded_intents("ma-cross"), expected)

    def test_a_failing_program_raises_an_alert_and_no_order_while_another_strategy_runs(self):
        rules = self.write("rules.yaml", RULES)
        self.node_with(self.strategy("return long(stop=1 / 0)"), rules)
        self.play(0, 200)
        alert = self.eventually(lambda: [body for body in self.events("system.alert") if "ZeroDivisionError" in body["text"]])
        self.assertEqual(alert[0]["severity"], "critical")
        self.assertEqual(self.recorded_intents("mine"), [])
        self.assertEqual(self.recorded_intents("rules"), self.intents(rules, self.bars(0, 200)))

    def test_a_backtest_ends_with_the_cause_of_a_failure(self):
        for body, run, cause in (("return {'other': long(stop=0.1)}", None, "not in the strategy's universe"),
                                 ("return 1", None, "Return a dict"),
                                 ("os._exit(0)", None, "ended with exit 0"),
                                 ("while True: print('x' * 1000)", None, "too much output"),
                                 ("time.sleep(600)", None, "more than 10 s"),
                                 ("pass", ["echo", "hello"], "expected one JSON line"),
                                 ("pass", ["no-such-program"], "cannot find the program")):
            with self.subTest(body):
                failed = self.run_tally("backtest", "--bars", "BTC-USD=generate:50", "--strategy", self.strategy(body, run=run))
                self.assertNotEqual(failed.returncode, 0)
                self.assertIn(cause, failed.stderr)

    def test_the_check_detects_programs_that_are_not_deterministic(self):
        for body, cause in (("return long(stop=0.1) if random.random() < 0.5 else flat()", "a second run"),
                            ("return long(stop=0.1) if time.time() > 0 else flat()", "reads the clock"),
                            ("calls.append(1); return flat(calls=len(calls))", "a run with a restart")):
            with self.subTest(body):
                checked = self.run_tally("strategy", "check", self.strategy(body))
                self.assertEqual(checked.returncode, 6)
                self.assertIn(cause, checked.stdout + checked.stderr)
        self.tally("strategy", "check", self.strategy(
            "state['n'] = state.get('n', 0) + random.Random(bars.seed).random(); return flat(n=state['n'])"))

    def test_a_program_does_not_see_a_stock_split_as_a_price_crash(self):
        strategy = self.strategy("return short(stop=0.1) if bars['main'].close[-1] < 0.9 * bars['main'].close[0] else None")
        for ratio, intents in ((2, 0), (0, 1)):
            rows = [f"2024-01-02T00:0{minute}:00Z,{price},{price},{price},{price},100,{ratio if minute == 4 else 0}"
                    for minute, price in enumerate((100, 100, 100, 100, 50, 50))]
            bars = self.write("split.csv", "\n".join(["time,open,high,low,close,volume,Stock Splits", *rows]) + "\n")
            self.assertEqual(len(self.intents(strategy, bars)), intents)

    def test_programs_get_no_secrets_and_untrusted_configurations_cannot_run_programs(self):
        os.environ["TALLY_TOKEN"] = "secret"
        self.addCleanup(os.environ.pop, "TALLY_TOKEN")
        strategy = self.strategy("open('ran', 'w').write(os.environ.get('TALLY_TOKEN', 'nothing'))")
        self.tally("backtest", "--bars", "BTC-USD=generate:50", "--strategy", strategy, "--write-config", "run.yaml")
        self.assertEqual((self.folder / "ran").read_text(), "nothing")
        (self.folder / "ran").unlink()
        refused = self.run_tally("backtest", "--config", "run.yaml", "--files-below", self.folder, "--files-below", ROOT)
        self.assertEqual(refused.returncode, 2)
        self.assertIn("program", refused.stderr)
        self.assertFalse((self.folder / "ran").exists())


if __name__ == "__main__":
    main()
