"""Tests that bars fed to a node, by `tally play` or from a tape (recorded market data), trade as in a backtest."""

import csv
import json
import signal
from datetime import datetime, timedelta

from support import ROOT, ProgramTest, free_port, main

RULES = 'rules: {"*": {long: close > 100, exit: close < 40, stop_loss_ratio: 0.05}}\n'


class PlayedBars(ProgramTest):
    def prices(self, name, closes, hours=24, actions=None):
        """A close of None is a holiday. `actions` maps a row to its dividend and split."""
        text = "time,open,high,low,close,volume" + (",dividends,stock splits\n" if actions else "\n")
        for row, close in enumerate(closes):
            if close:
                opened = datetime(2024, 1, 1) + timedelta(hours=row * hours)
                text += f"{opened.isoformat()}Z,{close - 1},{close},{close - 1},{close},100000"
                text += f",{actions.get(row, '0,0')}\n" if actions else "\n"
        return ["--bars", f"{name}={self.write(name + '.csv', text)}"]

    def open(self, products, anchor="1d", more=""):
        roles = {product.lower(): product for product in products}
        self.write("s.yaml", f"strategy: s\nuniverse: [{', '.join(roles)}]\ntimeframes: {{anchor: {anchor}}}\n{RULES}")
        listed = "".join(f"  - {{product: {product}, lot: 1, tick: 0.01, multiplier: 1}}\n" for product in products)
        profile = (ROOT / "cfg/default.yaml").read_text().replace("\nproducts:\n", "\nproducts:\n" + listed)
        profile = profile.replace("diskReserveMb: 512", "diskReserveMb: 1").replace("EveryMs: 3600000", "EveryMs: 0")
        self.write("profile.yaml", f"{profile}strategies: [{{file: s.yaml, bind: {json.dumps(roles)}}}]\n{more}")
        self.start_node("data", "--profile", "profile.yaml")
        self.node("investor", "deposit", "ann", 100000)
        self.node("subscription", "add", "a", "--investor", "ann", "--source", "s", "--product", products[0], "--capital", 100000,
                  "--risk", "0.01", "--leverage", 1)

    def node(self, *arguments):
        return self.tally(*arguments, "--data", "data")

    def play(self, *arguments):
        return json.loads(self.node("play", *arguments, "--json"))

    def fills(self):
        rows = json.loads(self.node("table", "exec_report_history", "--json"))
        return [(float(row["fillQty"]), float(row["fillPrice"])) for row in rows]

    def backtest(self, bars):
        self.tally("backtest", *bars, "--strategy", "s.yaml", "--tick", "0.01", "--out", "out")
        rows = csv.DictReader((self.folder / "out/trades.csv").read_text().splitlines())
        return [(float(row["qty"]), float(row["price"])) for row in rows]

    def facts(self):
        return {event["number"]: event["fact"] for event in self.events("pnl.fact") if event["message"] == "FactRecorded"}

    def test_hourly_bars_fill_as_in_their_backtest(self):
        bars = self.prices("AAA", [98, 101, 104, 70, 50, 39, 38], hours=1)
        self.open(["AAA"], "1h")
        self.play(*bars)
        self.assertEqual(len(self.fills()), 2)
        self.assertEqual(self.fills(), self.backtest(bars))

    def test_a_split_and_a_dividend_are_booked_once(self):
        bars = self.prices("AAA", [98, 101, 104, 104, 52, 52, 52, 39, 38], actions={3: "1,0", 4: "0,2", 6: "0.5,0"})
        self.open(["AAA"])
        self.assertEqual(self.play(*bars, "--count", 4)["actions"], 1)
        self.write("facts.csv", "date,product,kind,amount\n2024-01-07,AAA,dividend,0.45\n")
        self.node("fact", "import", "facts.csv", "--book")
        self.assertEqual(self.play(*bars)["actions"], 1)
        self.assertEqual(self.play(*bars)["actions"], 0)
        self.assertEqual([fact.get("per_unit") for fact in self.facts().values()], ["1", "0.45", None])
        bought, sold = self.fills()
        self.assertEqual(sold[0], 2 * bought[0])
        self.assertEqual([bought, sold], self.backtest(bars))

    def test_a_holiday_of_one_product_does_not_delay_another(self):
        self.open(["AAA", "BBB"])
        self.play(*self.prices("AAA", [98, 98, 101, 104, 108]), *self.prices("BBB", [50, 50, None, 50, 50]))
        self.assertEqual([price for _, price in self.fills()], [103.01])

    def test_a_recorded_feed_completes_a_time_step_even_if_one_product_has_no_bar(self):
        followed = ", ".join(f"{{product: {name}, seenAs: {name}, bars: 1d, from: venue}}" for name in ("AAA", "BBB"))
        self.open(["AAA", "BBB"], more=f"feeds: [{{feed: f, tape: tape, begin: start, latenessMs: 0, products: [{followed}]}}]\n")
        self.tally("tape", "record", "--tape", "tape", "--reserve-mb", 1,
                   *self.prices("BBB", [50, 50, None, 50, 50]), *self.prices("AAA", [98, 98, 101, 104, 108]))
        self.assertEqual([price for _, price in self.eventually(self.fills)], [103.01])

    def test_a_followed_table_survives_a_venue_with_a_new_directory(self):
        address = f"127.0.0.1:{free_port()}"
        profile = (ROOT / "cfg/default.yaml").read_text().replace("diskReserveMb: 512", "diskReserveMb: 1")
        self.write("venue.yaml", profile)
        self.write("profile.yaml", profile.replace("  venue: paper", f"  venue: paper\n  address: {address}"))

        def start_venue(data, closes):
            venue = self.start("tally", "venue", "run", "--data", data, "--listen", address, "--profile", "venue.yaml")
            self.eventually((self.folder / data / "address").exists)
            self.tally("venue", "bars", "--data", data, *self.prices("SPY", closes, hours=1 / 60))
            return venue

        first = start_venue("first", [401, 402, 403, 404])
        self.start_node("data", "--profile", "profile.yaml")
        table = self.start("tally", "table", "price_1m_history", "--follow", "--json", "--data", "data")
        self.eventually(lambda: '"404"' in (self.folder / "background.log").read_text())
        table.send_signal(signal.SIGSTOP)  # the command ends if it finds no venue
        self.kill(first)
        start_venue("second", [None] * 4 + [407])
        table.send_signal(signal.SIGCONT)
        self.eventually(lambda: '"407"' in (self.folder / "background.log").read_text())

    def test_a_single_bar_lasts_a_minute_unless_a_timeframe_is_given(self):
        bars = self.prices("AAA", [98])
        self.open(["AAA"])
        self.play(*bars)
        self.assertRegex(self.node("time"), "2024-01-01.00:01")
        self.play(*bars, "--timeframe", "1d")
        self.assertRegex(self.node("time"), "2024-01-02.00:00")
        for option in ("--timeframe", "--adjusted"):
            refused = self.run_tally("play", *bars, option, "often", "--data", "data")
            self.assertEqual(refused.returncode, 2)
            self.assertIn(option, refused.stderr)


if __name__ == "__main__":
    main()
