"""Tests of groups (subscriptions that share one pool of capital) with many products.

Idle products must change no result of a backtest, and a group holds up to 2,000 products.
"""

import csv
import datetime
import json
import os
import random

from support import ROOT, ProgramTest, main

DAYS = [day for day in (datetime.date(2024, 1, 2) + datetime.timedelta(i) for i in range(70)) if day.weekday() < 5]
FULLY_RECORDED = 24  # with more products, a backtest skips the idle ones
TERMS = {"riskFraction": 1, "leverageMax": 1, "lossMax": "none", "notionalMax": "none", "stopRequired": False, "active": True}
PROFILE = (ROOT / "cfg/backtests/account.yaml").read_text()
HEADER = "date,open,high,low,close,volume\n"
RESULTS = ("trades.csv", "equity.csv", "matches.csv", "round_trips.csv", "open_lots.csv")


class WideGroupsTest(ProgramTest):
    def write_market(self, draw, names):
        """Random walks with holidays, early ends, splits and dividends. At noon of one day, P0 is exchanged for NEW."""
        facts = f"date,product,kind,new,old,amount,to\n{DAYS[2]}T12:00:00Z,P0,share_exchange,1,1,,NEW\n"
        for name in names:
            rows, close, is_plain = HEADER, 100, name in ("P0", "NEW", "FX")
            count = 2 if name == "P0" else 50 if is_plain else draw.choice([25, 50, 50, 50, 50])
            for number, day in enumerate(DAYS[:count]):
                event = 1 if is_plain or number < 4 else draw.random()
                if event < 0.06:
                    continue
                if event < 0.07:
                    close /= 2
                    facts += f"{day},{name},split,2,1,,\n"
                elif event < 0.1:
                    facts += f"{day},{name},dividend,,,0.2,\n"
                first = close * draw.uniform(0.98, 1.02)
                close = first * draw.uniform(0.95, 1.05)
                rows += f"{day},{first:.2f},{max(first, close) + 1:.2f},{min(first, close) - 1:.2f},{close:.2f},1000\n"
            self.write(f"{name}.csv", rows)
        self.write("facts.csv", facts)

    def write_signals(self, draw, names):
        """The entry in P2 waits for the slot of P0, which is exchanged while a bar is open."""
        rows, held = [(DAYS[0], "P0", 1), (DAYS[0], "P1", 1), (DAYS[1], "P0", 0), (DAYS[1], "P2", 1)], ["P1", "P2"]
        for day in DAYS[4:]:
            if draw.random() < 0.5:
                chosen = draw.sample(names[1:], draw.randrange(4))
                rows += [(day, name, 0) for name in held if name not in chosen]
                rows += [(day, name, draw.choice([1, 1, 1, -1])) for name in chosen]
                held = chosen
        self.write("signals.csv", "date,product,direction\n" + "".join(f"{day},{name},{way}\n" for day, name, way in rows))

    def random_config(self, seed):
        draw = random.Random(seed)
        traded = [f"P{number}" for number in range(10)]
        names = ["NEW", "FX", *traded]
        draw.shuffle(names)
        self.write_market(draw, names)
        self.write_signals(draw, traded)
        profile = PROFILE.replace("maxOpenPositions: 3", "maxOpenPositions: 6")
        for old, new in (("windowMs: 0 ", "windowMs: 500 "), ("latencyMs: 0", "latencyMs: 50"),
                         ("participation: 0", "participation: 0.02"), ("fills: next_open", "fills: same_close")):
            self.assertIn(old, profile)
            if seed % 2 and draw.random() < 0.3:
                profile = profile.replace(old, new)
        self.write("account.yaml", profile)
        group = {"source": "s", "capital": 10000, **TERMS}
        config = {
            "backtest": "b", "profile": "account.yaml", "timeframe": "1d",
            "statistics": {"zone": "UTC", "days": "observed", "periodsPerYear": 252, "riskFree": 0},
            "products": [{"product": name, "tick": 0.01, "lot": 1} for name in names],
            "bars": [{"product": name, "file": f"{name}.csv", "adjusted": "none"} for name in names],
            "facts": [{"file": "facts.csv"}], "signals": [{"source": "s", "file": "signals.csv"}],
            "investors": [{"investor": name, "deposit": 12000} for name in ("ann", "bob")],
            "groups": [{"group": "a", "investor": "ann", "slots": draw.choice([2, 3]), "sameOpen": seed % 2 == 0, **group}],
            "limits": {"markAgeMsMax": draw.choice([60_000, 10**9]), "dailyLossMax": draw.choice([600, 10**6, 10**6])},
        }
        if draw.random() < 0.5:
            entry = {"type": "limit", "ticks": -150, "timeout": 3600, "giveUp": draw.random() < 0.5}
            config["groups"].append({"group": "b", "investor": "bob", "slots": 4, "entry": entry, **group})
        else:
            config["subscriptions"] = [{"subscription": "b", "investor": "bob", "product": "P2", **group}]
        if draw.random() < 0.5:
            config["fees"] = {"to": "manager", "management": 0.02, "performance": 0.2, "period": "month"}
            config["interest"] = [{"creditRate": 0.02, "debitRate": 0.05}]
        if seed % 3 == 2:
            config["currencies"] = {"JPY": {"rate": "FX", "inverted": True}}
            config["products"][names.index("P1")]["currency"] = "JPY"
        return config

    def backtest(self, config, products):
        """Adds products that nobody trades until there are that many. Returns the results and the number of events."""
        self.write("unused.csv", HEADER + "".join(f"{day},9,9,9,9,1\n" for day in DAYS[:3]))
        for name in (f"U{number}" for number in range(len(config["bars"]), products)):
            config["products"].append({"product": name, "tick": 0.01, "lot": 1})
            config["bars"].append({"product": name, "file": "unused.csv"})
        file = self.write("b.yaml", json.dumps(config))
        summary = json.loads(self.tally("backtest", "--config", file, "--out", "out", "--overwrite", "--json"))
        results = {name: (self.folder / "out" / name).read_text() for name in RESULTS}
        results.update({key: summary[key] for key in ("happened", "denials", "trading_stopped", "warnings")})
        results["investors"] = json.loads((self.folder / "out/report.json").read_text())["investors"]
        del summary["happened"]["bars"]
        return results, summary["happened"].pop("events")

    def same_results(self, config):
        expected, all_events = self.backtest(config, FULLY_RECORDED)
        results, events = self.backtest(config, FULLY_RECORDED + 1)
        for key, value in expected.items():
            self.assertEqual(results[key], value, key)
        self.assertLess(events, all_events)
        return results

    def test_the_daily_loss_is_checked_while_all_products_are_idle(self):
        config = self.random_config(0)
        config["limits"]["dailyLossMax"] = 600
        charges = "".join(f"{DAYS[5]}T{hour}:00:00Z,account_charge,-7{hour}\n" for hour in (10, 11))
        self.write("facts.csv", "date,kind,amount\n" + charges)
        self.write("signals.csv", f"date,product,direction\n{DAYS[-2]},NEW,1\n")
        self.assertEqual(len(self.same_results(config)["trading_stopped"]), 1)

    def test_skipping_idle_products_changes_no_result(self):
        fills = 0
        for seed in range(int(os.environ.get("TALLY_SEEDS", 10))):
            with self.subTest(seed=seed):
                fills += self.same_results(self.random_config(seed))["happened"]["fills"]
        self.assertGreater(fills, 50)

    def test_an_idle_product_costs_only_the_events_that_define_it(self):
        config = self.random_config(0)
        config["limits"]["dailyLossMax"] = 10**6  # a halt emits an event for each product
        _, few = self.backtest(config, 30)
        _, many = self.backtest(config, 60)
        self.assertEqual(many - few, 3 * 30)  # for the account, the venue and its member of the group

    def rotate(self, products, *options):
        """Holds the most expensive of three products, which changes every day."""
        self.write("best.yaml", 'strategy: best\nuniverse: [a, b, c]\ntimeframes: {anchor: 1d}\n'
                                'rules: {"*": {long: rank(close) <= 1, exit: rank(close) > 1}}\n')
        for shift, name in enumerate(products):
            rows = (f"{day},100,103,99,{100 + (number + shift) % 3},100000\n" for number, day in enumerate(DAYS[:8]))
            options += ("--bars", f"{name}={self.write(name + '.csv', HEADER + ''.join(rows))}")
        return self.run_tally("backtest", "--strategy", "best.yaml", "--slots", 1, "--json", "--out", "out", *options)

    def test_spread_cost_is_reported_for_same_open_fills(self):
        summary = json.loads(self.rotate("ABC", "--same-open").stdout)
        trades = list(csv.DictReader((self.folder / "out/trades.csv").read_text().splitlines()))
        self.assertGreater(len(trades), 8)
        self.assertAlmostEqual(float(summary["statistics"]["cost_of_spread"]),
                               0.01 * sum(abs(float(trade["qty"])) for trade in trades))

    def test_a_missing_or_renamed_product_affects_only_its_own_role(self):
        self.assertIn("has no product for a. Pass --bars", self.rotate("BC").stderr)
        self.assertEqual(self.rotate("BCZ").returncode, 0)
        configuration = json.loads((self.folder / "out/configuration.json").read_text())
        self.assertEqual(configuration["strategies"][0]["bind"], {"a": "Z", "b": "B", "c": "C"})

    def test_a_refusal_names_no_file_if_the_configuration_is_the_default(self):
        result = self.run_tally("backtest", "--bars", "SPY=generate", "--strategy", "crossing", "--slots", 2001, "--out", "out")
        self.assertEqual(result.returncode, 2)
        self.assertIn("tally: the account denied group 'me' (GROUP_OUT_OF_RANGE): slots must be between 1 and 2000",
                      result.stderr)

    def test_a_node_trades_a_group_of_2000_products_and_refuses_one_more(self):
        names = [f"S{number:04}" for number in range(2001)]
        products = "".join(f"  - {{product: {name}, lot: 1, tick: 0.01, multiplier: 1}}\n" for name in names)
        self.start_node("d", "--profile", self.write("account.yaml", PROFILE.replace("products:\n", "products:\n" + products)))
        self.eventually(lambda: self.run_tally("reconcile", "--data", "d").returncode == 0)
        self.tally("investor", "deposit", "ann", 10000, "--data", "d")
        self.tally("group", "add", "g", "--products", ",".join(names[1:]), "--slots", 2, "--investor", "ann", "--source", "s",
                   "--capital", 10000, "--stop-required", "false", "--data", "d")
        refused = self.run_tally("group", "change", "g", "--products", names[0], "--data", "d")
        self.assertIn("at most 2000 products, but this one would have 2001. Use fewer", refused.stdout + refused.stderr)
        self.write("bars.csv", HEADER + "".join(f"{day},100,101,99,100,1000\n" for day in DAYS[:4]))
        self.tally("play", "--bars", "S2000=bars.csv", "--count", 1, "--data", "d")
        self.tally("signal", "send", "--source", "s", "--product", "S2000", "--direction", "long", "--data", "d")
        self.tally("play", "--bars", "S2000=bars.csv", "--data", "d")
        fills = json.loads(self.tally("table", "exec_report_history", "--json", "--data", "d"))
        self.assertEqual([(fill["symbol"], int(fill["fillQty"])) for fill in fills], [("S2000", 50)])


if __name__ == "__main__":
    main()
