"""Every recipe of the strategy reference, as it is written there, and the warnings about exits that cannot act."""

import csv
import itertools
import random
import re
from datetime import datetime, timedelta

from statements_test import PRODUCTS, Account
from support import ROOT, main

START = datetime(2001, 1, 22)  # a Monday
SESSION = 'calendar: {open: "09:30", close: "16:00"}'
RISE_AND_FALL = [*range(100, 161), *range(159, 129, -1)]


def documented_recipes():
    """The settings of each recipe in the strategy reference, by the recipe's goal."""
    section = (ROOT / "docs/reference/strategy-language.md").read_text().split("\n## Recipes\n")[1].split("\n## ")[0]
    rows = [line.split("|") for line in section.splitlines() if line.startswith("|")][2:]
    return {row[1].strip(): re.findall("`(.*?)`", row[2]) for row in rows}


def continuous(minutes, closes):
    return [(START + timedelta(minutes=minutes * i), close) for i, close in enumerate(closes)]


def sessions(days, hours_behind_utc=0):
    return [(START + timedelta(days=day, hours=hours_behind_utc, minutes=minute), 100)
            for day in range(days) for minute in range(570, 960, 15)]


def random_walk(seed):
    draws = random.Random(seed)
    return itertools.accumulate(range(5000), lambda price, _: price * draws.gauss(1, 0.01), initial=100)


def dip(level):
    """An hour of minute bars in which the RSI falls below 30 and recovers."""
    return [level - 0.1 * i for i in range(30)] + [level - 3 + 0.1 * i for i in range(30)]


# For each goal: the timeframes, the rules that the recipe leaves open, the bars, and the bar and side of each fill.
OUTCOMES = {
    "Channel breakout": ("{anchor: 1d}", [], continuous(1440, [100] * 25 + [*range(101, 121), *range(119, 105, -1)]),
                         [(26, "buy"), (51, "sell")]),
    # The ATR is about 1.25 at the entry of 126, so the stop trails by 3 %. The entry rule stays true.
    "Chandelier exit": ("{anchor: 1d}", ["long: close > 125"], continuous(1440, RISE_AND_FALL), [(27, "buy"), (66, "sell")]),
    "Flat before the close": ("{anchor: 15m}", ["long: close > 0"], sessions(2, 5),
                              [(1, "buy"), (25, "sell"), (27, "buy"), (51, "sell")]),
    "Mean reversion": ("{anchor: 1d}", [], continuous(1440, [100, 101] * 12 + [95, 96, 97, 102, 102]),
                       [(25, "buy"), (28, "sell")]),
    # Only the second dip is above the hourly average.
    "Higher-timeframe filter": ("{anchor: 1m, coarser: [1h]}", [],
                                continuous(1, [100] * 3060 + dip(100) + [110] * 60 + dip(110)[:30] + [112] * 3),
                                [(3211, "buy")]),
    "At most six new positions an hour": ("{anchor: 1m}", ["long: close > 100", "exit: close <= 100"],
                                          continuous(1, [101, 100] * 32),
                                          [(i + 1, "sell" if i % 2 else "buy") for i in (*range(12), 60, 61, 62)]),
}


class Recipes(Account):
    def prepare(self, timeframes, settings, bars):
        zones = [line for line in settings if line.startswith("zone:")]
        timeframes = ", ".join([timeframes[:-1], *zones]) + "}"
        top = [line for line in settings if line.startswith(("calendar:", "rate_limit:"))]
        self.write("s.yaml", f"strategy: s\nuniverse: [main]\ntimeframes: {timeframes}\n" + "".join(f"{line}\n" for line in top)
                   + "rules:\n  main:\n" + "".join(f"    {line}\n" for line in settings if line not in top + zones))
        self.write_bars("bars.csv", bars)

    def write_bars(self, name, bars):
        self.write(name, "ts_utc,open,high,low,close,volume\n" + "".join(
            f"{at.isoformat()}Z,{close:.2f},{close + 0.25:.2f},{close - 0.25:.2f},{close:.2f},1000000\n" for at, close in bars))

    def backtest(self, *arguments):
        finished = self.run_tally("backtest", *arguments, "--out", "out", "--overwrite")
        self.assertEqual(finished.returncode, 0, finished.stderr)
        return " ".join((finished.stdout + finished.stderr).split())

    def test_every_recipe_has_its_expected_outcome(self):
        recipes = documented_recipes()
        self.assertEqual(sorted(recipes), sorted(OUTCOMES))
        for goal, (timeframes, rules, bars, expected) in OUTCOMES.items():
            with self.subTest(goal):
                self.prepare(timeframes, rules + recipes[goal], bars)
                output = self.backtest("--bars", "SPY=bars.csv", "--strategy", "s.yaml", "--risk", 1, "--tick", "0.01")
                self.assertNotRegex(output, "overrules|overnight")
                fills = list(csv.DictReader((self.folder / "out/trades.csv").read_text().splitlines()))
                opens = [at.isoformat() for at, _ in bars]
                indices = [sum(at <= fill["ts_utc"][:19] for at in opens) - 1 for fill in fills]
                self.assertEqual(list(zip(indices, (fill["side"] for fill in fills))), expected)

    def test_the_bundled_strategies_get_no_warning(self):
        for file in sorted((ROOT / "cfg/strategies").glob("*.yaml")):
            text = file.read_text()
            if "\nrules:" not in text:
                continue
            with self.subTest(file.name):
                roles = re.findall(r"\w+", text.split("universe:")[1].splitlines()[0])
                bars = []
                for role in roles:
                    self.write_bars(role + ".csv", continuous(1440 if "anchor: 1d" in text else 1, random_walk(role)))
                    bars += ["--bars", f"{role}={role}.csv"]
                finished = self.run_tally("strategy", "run", file, *bars)
                self.assertEqual((finished.returncode, finished.stderr), (0, ""))
                self.assertGreater(len(finished.stdout.splitlines()), 2)

    def assert_warns(self, code, phrase):
        self.assertIn(phrase, self.backtest("--bars", "SPY=bars.csv", "--strategy", "s.yaml", "--risk", 1, "--tick", "0.01"))
        self.assertIn(phrase, self.run_tally("strategy", "run", "s.yaml", "--bars", "main=bars.csv").stderr)
        self.open(PRODUCTS + "strategies: [{file: s.yaml, bind: {main: SPY}}]\n")
        self.play("--bars", "SPY=bars.csv")
        alerts = self.eventually(lambda: [alert for alert in self.events("system.alert") if alert.get("rule") == code])
        self.assertEqual([(alert["severity"], phrase in alert["text"]) for alert in alerts], [("warning", True)])

    def test_an_overruled_stop_is_reported(self):
        self.prepare("{anchor: 1d}", ["long: close > 125", "exit: close < highest - 3 * atr(22)"],
                     continuous(1440, RISE_AND_FALL))
        self.assert_warns("EXIT_OVERRULED", "a true 'long' rule overrules 'exit'")

    def test_an_exit_at_the_closing_bell_is_reported_before_the_first_night(self):
        self.prepare("{anchor: 15m}", ["long: close > 0", "flat: minutes_to_close <= 10", SESSION], sessions(1)[:8])
        self.assert_warns("EXIT_AFTER_CLOSE", "before the close at 16:00")


if __name__ == "__main__":
    main()
