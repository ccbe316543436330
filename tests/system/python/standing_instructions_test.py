"""Tests of standing instructions (protective stops and margin close-out) in the profile, CLI, API, status and backtests."""

import csv
import json

import lifecycle_test
from setup_support import Terminal
from support import main


class Instructions(lifecycle_test.Fund):
    def hosted(self):
        return json.loads(self.run_tally("status", "--json", "--data", "data").stdout)["accounts"][0]["hosted"]

    def test_a_stop_is_shown_to_the_operator_and_to_its_owner_alone(self):
        self.open()
        self.bar("2026-03-02", SPY=100)
        self.invest("ann", 10000)
        self.invest("bob", 5000, "short")
        self.assertIn("(by maria)", self.run_line("protection stop ann-1 --multiple 0.1 --by maria"))
        self.bar(SPY=125)
        self.run_line("reconcile")
        line = "ann-1: 100 SPY, stop at 95, 24 % away, loss 500, 50 resting at the broker, 50 watched by the node"
        self.eventually(lambda: line in self.run_tally("status", "--data", "data").stdout)
        self.eventually(lambda: [(row["subject"], row["severity"]) for row in self.json("alert list --all")
                                 if row["rule"] == "EQUITY_LOW"] == [("bob", "info")])
        terminal = Terminal(self, "protection", "close-out", "--level=0.7", "--data=data")
        terminal.answer(("closes out bob at once", ""))
        terminal.expect("nothing was changed")
        self.serve("ada", "anna", "robert")
        self.assertIn('"level":"95"', self.ok("anna", "protection"))
        self.assertNotIn("bob", self.ok("anna", "protection"))
        self.assertNotIn("ann", self.ok("robert", "protection"))
        command = {"message": "SetInstructions", "by": "maria", "close_out": True}
        self.assertEqual([self.request(user, "commands", command)[0] for user in ("anna", "ada")], [403, 200])
        self.assertIn("Close-out (by ada)", self.run_line("statement bob"))

        self.run_line("entity fail netting_book/SPY --times 9")
        self.run_tally("signal", "send", "--source", "bob-2", "--product", "SPY", "--direction", "flat", "--data", "data")
        self.eventually(lambda: "ACTOR_STOPPED" in [row["code"] for row in self.hosted()["problems"]])
        refused = self.run_tally("protection", "stop", "ann-1", "--off", "--data", "data")
        self.assertIn("ENTITY_STOPPED", refused.stdout + refused.stderr)

    def test_protection_in_a_profile_names_its_operator_and_does_not_override_commands(self):
        self.open()
        self.serve("ada")
        profile = self.run_line("config show profile.yaml")

        def version():
            return json.loads(self.ok("ada", "config"))["version"]

        def apply(section):
            files = [{"name": "profile.yaml", "text": profile + section}]
            return self.request("ada", "config", {"base": version(), "files": files})[1]

        def in_force():
            instructions = self.json("protection show")["instructions"]
            return {row["source"]: row["by"] for row in instructions["stops"]}, instructions["close_out"]["enabled"]
        for keys, error in {"closeOut: true": "must name the operator", "by: ben, closeOut: true": "OPERATOR_MISMATCH",
                            "by: ada, closeOutLevel: 50": "as 0.5", "by: ada, stops: {a: 0}": "above 0"}.items():
            self.assertIn(error, apply(f"protection: {{{keys}}}"))
        apply("protection: {by: ada, stops: {a: 1, b: 1}, closeOut: true}")
        self.run_line("protection stop a --multiple 2 --by ben")
        self.ok("ada", "guarantor", {"base": version(), "investor": "ann"})  # it reloads the account
        self.assertEqual(self.json("protection show")["guarantor"], "ann")
        self.assertEqual(in_force(), ({"a": "ben", "b": "ada"}, True))
        self.run_line("transfer policy --approval-above 0")
        transfer = json.loads(apply("protection: {by: ada, stops: {a: 1}}"))["transfer"]
        self.assertTrue(in_force()[1])
        self.run_line(f"transfer approve {transfer} --by ben")
        self.eventually(lambda: self.request("ada", "config")[0] == 200 and version() == "4")
        self.assertEqual(in_force(), ({"a": "ben"}, False))

    def test_a_backtest_closes_out_only_if_it_is_configured(self):
        self.write("p.csv", "date,open,high,low,close,volume\n" + "".join(
            f"2024-01-{day:02}{f',{price}' * 4},1000000\n" for day, price in enumerate([100, 100, 120, 133, 134, 140, 190], 1)))
        self.write("s.yaml", "{strategy: s, universe: [a], timeframes: {anchor: 1d}, rules: {a: {short: close > 0}}}")
        config = {"backtest": "b", "timeframe": "1d", "bars": [{"product": "SPY", "file": "p.csv"}],
                  "strategies": [{"file": "s.yaml", "bind": {"a": "SPY"}}], "investors": [{"investor": "cy", "deposit": 20000}],
                  "subscriptions": [{"subscription": "cy", "investor": "cy", "source": "s", "product": "SPY", "capital": 20000,
                                     "riskFraction": 1, "leverageMax": 1, "lossMax": "none", "notionalMax": "none",
                                     "stopRequired": False, "active": True}]}

        def run(name, **protection):
            self.write("b.yaml", json.dumps({**config, "protection": protection}))
            return self.run_tally("backtest", "--config", "b.yaml", "--out", name)
        for name, on, exits in (("off", False, []), ("on", True, [(140, "close_out")])):
            finished = run(name, closeOut=on)
            self.assertEqual(finished.returncode, 0, finished.stderr)
            trades = list(csv.DictReader((self.folder / name / "trades.csv").read_text().splitlines()))
            self.assertEqual([(round(float(row["price"])), row["exit_reason"]) for row in trades[1:]], exits)
        self.assertIn("no subscription follows", run("typo", stops={"z": 1}).stderr)


if __name__ == "__main__":
    main()
