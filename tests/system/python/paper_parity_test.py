"""A paper node makes the fills of a backtest, with an embedded venue and with a venue process."""

import csv
import datetime
import json
import time

from support import ROOT, ProgramTest, main

OHLC = "open,high,low,close,volume"
ROTATION = "{'*': {long: rank(roc(1)) <= 1, exit: rank(roc(1)) > 1}}"
FOLLOW = "{a: {long: roc(1) > 0, exit: roc(1) < 0}}"
TERMS = "riskFraction: 1, leverageMax: 1, lossMax: none, notionalMax: none, stopRequired: false, active: true"
SAME_CLOSE = [("fills: next_open", "fills: same_close")]
DAYS = [day for day in (datetime.date(2024, 1, 2) + datetime.timedelta(i) for i in range(30)) if day.weekday() < 5]


def bar(first, last=None, volume=1000000):
    last = last or first
    return f"{first},{max(first, last) + 1},{min(first, last) - 1},{last},{volume}"


class PaperParityTest(ProgramTest):
    def prepare(self, rules, prices, columns=OHLC, settings=(), investors=("ann",), group=None, facts="", anchor="1d", limit=0):
        """`group` is None for a subscription to A, and otherwise the group's same-open option. A bar of None is missing."""
        self.products, self.investors, self.group, self.facts = list(prices), investors, group, facts
        self.limit = limit  # the limit offset of entry orders, in ticks
        for name, rows in prices.items():
            self.write(f"{name}.csv", f"date,{columns}\n" + "".join(f"{day},{row}\n" for day, row in zip(DAYS, rows) if row))
        self.write("facts.csv", "date,product,kind,to,new,old\n" + facts)
        roles = ", ".join(prices).lower()
        self.write("s.yaml", f"strategy: s\nuniverse: [{roles}]\ntimeframes: {{anchor: {anchor}}}\nrules: {rules}\n")
        self.strategies = f"strategies: [{{file: s.yaml, bind: {json.dumps({name.lower(): name for name in prices})}}}]\n"
        text = (ROOT / "cfg/backtests/account.yaml").read_text()
        products = "".join(f"  - {{product: {name}, lot: 1, tick: 0.01, multiplier: 1}}\n" for name in prices)
        for old, new in (("products:\n", "products:\n" + products), ("takerFee: 0.0004", "takerFee: 0"), *settings):
            self.assertIn(old, text)
            text = text.replace(old, new)
        self.profile = text

    def backtest(self):
        self.write("account.yaml", self.profile)
        text = "backtest: b\nprofile: account.yaml\ntimeframe: 1d\n" + self.strategies
        text += "statistics: {zone: UTC, days: observed, periodsPerYear: 252, riskFree: 0}\n"
        text += f"bars: {json.dumps([{'product': name, 'file': name + '.csv'} for name in self.products])}\n"
        text += f"investors: {json.dumps([{'investor': name, 'deposit': 10000} for name in self.investors])}\n"
        text += "subscriptions:\n" if self.group is None else "groups:\n"
        for name in self.investors:
            own = "product: A, subscription" if self.group is None else f"slots: 1, sameOpen: {self.group}, group"
            if self.limit:
                own = f"entry: {{type: limit, ticks: {self.limit}, patienceMs: 86400000, giveUp: true}}, {own}"
            text += f"  - {{{own}: {name}, investor: {name}, source: s, capital: 10000, {TERMS}}}\n"
        facts = ["--facts", "facts.csv"] if self.facts else []
        self.tally("backtest", "--config", self.write("b.yaml", text), "--out", "out", "--overwrite", *facts)
        fills = {}
        with open(self.folder / "out/trades.csv") as file:
            for row in csv.DictReader(file):
                key = (row["ts_utc"][8:10], row["side"], row["symbol"], row["price"])
                fills[key] = fills.get(key, 0) + int(row["qty"])
        return [f"{day} {side} {quantity} {name} {float(price):g}" for (day, side, name, price), quantity in fills.items()]

    def paper(self, data, fill_count=0):
        profile = self.profile
        if data == "remote":
            self.start("tally", "venue", "run", "--data", "venue", "--profile", "account.yaml")
            self.eventually((self.folder / "venue/address").exists)
            profile = profile.replace("  seed: 1\n", f"  seed: 1\n  address: {(self.folder / 'venue/address').read_text()}\n")
        self.start_node(data, "--profile", self.write(data + ".yaml", profile + self.strategies))
        self.eventually(lambda: self.run_tally("reconcile", "--data", data).returncode == 0)
        for name in self.investors:
            self.tally("investor", "deposit", name, 10000, "--data", data)
            terms = ["--investor", name, "--source", "s", "--capital", 10000, "--risk", 1, "--leverage", 1,
                     "--stop-required", "false", "--data", data]
            if self.limit:
                terms += ["--enter", "limit", f"--enter-ticks={self.limit}", "--timeout", 86400, "--give-up", "true"]
            if self.group is None:
                self.tally("subscription", "add", name, "--product", "A", *terms)
            else:
                self.tally("group", "add", name, "--products", ",".join(self.products), "--slots", 1, "--same-open", *terms)
            if self.group is False:
                self.tally("group", "change", name, "--no-same-open", "--data", data)
        play = ["venue", "bars", "--data", "venue"] if data == "remote" else ["play", "--data", data]
        play += [f"--bars={name}={name}.csv" for name in self.products]
        if self.facts:
            self.tally(*play, "--count", 1)
            self.tally("fact", "import", "facts.csv", "--book", "--data", data)
        self.tally(*play)
        if data == "remote":  # `venue bars` does not wait for a trade at the last bar's close
            self.eventually(lambda: len(self.fills(data)) >= fill_count)
        return self.fills(data)

    def fills(self, data):
        rows = json.loads(self.tally("table", "exec_report_history", "--json", "--data", data))
        return [f"{time.gmtime(row['ts'] // 10**9).tm_mday:02} {row['side'].lower()} {row['fillQty']} {row['symbol']} "
                f"{float(row['fillPrice']):g}" for row in rows]

    def check(self, *expected):
        self.assertEqual(self.backtest(), list(expected))
        for data in ("embedded", "remote"):
            with self.subTest(data):
                self.assertEqual(self.paper(data, len(expected)), list(expected))

    def test_quote_bars_trade_at_the_ask_and_the_bid(self):
        columns = ",".join(f"{side}_{field}" for side in ("bid", "ask") for field in ("open", "high", "low", "close"))
        self.prepare(FOLLOW, {"A": [",".join([str(mid - 1)] * 4 + [str(mid + 1)] * 4) for mid in (99, 100, 98, 97)]}, columns)
        self.check("04 buy 100 A 99", "05 sell 100 A 96")

    def test_a_bars_close_cannot_trigger_a_loss_limit_if_the_position_exited_at_its_open(self):
        bars = [bar(99), bar(100), bar(100, 99), bar(99, 80), bar(81), bar(82)]
        self.prepare(FOLLOW, {"A": bars}, settings=[("drawdownMax: 0.5", "drawdownMax: 0.1")])
        self.check("04 buy 100 A 100.01", "05 sell 100 A 98.99", "09 buy 122 A 82.01")

    def test_a_netting_window_does_not_delay_fills_and_a_split_adjusts_the_open_order(self):
        bars = [bar(99), bar(100), bar(101), bar(100), bar(49), bar(48)]
        self.prepare(FOLLOW, {"A": bars}, settings=[("windowMs: 0 ", "windowMs: 500 ")], facts="2024-01-08,A,split,,2,1\n")
        self.check("04 buy 100 A 101.01", "08 sell 200 A 48.99")

    def test_a_week_is_evaluated_before_mondays_split_and_open(self):
        self.prepare(FOLLOW, {"A": [bar(99)] * 4 + [bar(100)] * 5 + [bar(51, 52), bar(53)]}, anchor="1w",
                     settings=[("markAgeMsMax: ", "markAgeMsMax: 120000 # ")], facts="2024-01-15,A,split,,2,1\n")
        self.check("15 buy 200 A 51.01")

    def test_a_fill_at_the_close_precedes_the_split_of_that_instant(self):
        bars, expected = [bar(99), bar(100), bar(49)], ["04 buy 100 A 100.01", "05 sell 200 A 48.99"]
        self.prepare(FOLLOW, {"A": bars}, settings=SAME_CLOSE, facts="2024-01-04,A,split,,2,1\n", limit=5)
        self.check(*expected)
        self.prepare(FOLLOW, {"A": [f"{row},{ratio}" for row, ratio in zip(bars, (1, 1, 2))]}, OHLC + ",split", SAME_CLOSE)
        self.assertEqual(self.paper("column"), expected)

    def test_an_order_replaced_after_a_split_does_not_fill_at_the_pre_split_close(self):
        self.prepare("{a: {short: roc(1) > 0}}", {"A": [bar(99), bar(100), bar(50)]}, settings=SAME_CLOSE,
                     facts="2024-01-04,A,split,,2,1\n", limit=-20)
        self.check("04 sell 200 A 50.2")

    def rotation(self, **options):
        self.prepare(ROTATION, {"A": [bar(99), bar(100), bar(99, 98), bar(110, 120), bar(125, 130), bar(131)],
                                "B": [bar(50), bar(50), bar(50), bar(55, 52), bar(51, 50), bar(50)]}, **options)

    def test_a_same_open_group_sizes_and_fills_its_purchase_at_the_open_of_its_sale(self):
        settings = [("windowMs: 0 ", "windowMs: 500 "), ("latencyMs: 0", "latencyMs: 50"),
                    ("drawdownMax: 0.5", "drawdownMax: 0.08")]
        self.rotation(group=True, investors=("ann", "bob"), settings=settings)
        self.check("04 buy 200 A 99.01", "05 sell 200 A 109.99", "05 buy 402 B 55.01",
                   "08 sell 402 B 50.99", "08 buy 164 A 125.01")

    def test_a_group_without_same_open_buys_one_bar_after_its_sale(self):
        self.prepare(ROTATION, {"A": [bar(99), bar(100), bar(99), bar(98), bar(97)], "B": [bar(50)] * 5}, group=False)
        self.check("04 buy 100 A 99.01", "05 sell 100 A 97.99", "08 buy 197 B 50.01")

    def test_a_same_open_purchase_does_not_depend_on_the_rest_of_its_bar(self):
        for close in (40, 70):
            self.prepare(ROTATION, {"A": [bar(99), bar(100), bar(99, 98), bar(110, 2 * close)],
                                    "B": [bar(50)] * 3 + [bar(55, close)]}, group=True)
            self.assertEqual(self.backtest()[2:], ["05 buy 201 B 55.01"])

    def test_fills_at_a_bars_open_count_against_its_volume_limit(self):
        falling = [bar(price, volume=600) for price in (98, 97, 96)]
        self.prepare(ROTATION, {"A": [bar(99), bar(100), bar(99)] + falling, "B": [bar(50)] * 6}, group=True,
                     settings=[("participation: 0 ", "participation: 0.1 ")])
        self.assertEqual(self.backtest()[1:], ["05 sell 60 A 97.99", "08 sell 40 A 96.99", "08 buy 197 B 50.01"])

    def test_a_rotation_continues_after_a_long_holiday(self):
        self.prepare(ROTATION, {"A": [bar(99), bar(100), bar(101)] + [None] * 4 + [bar(100)],
                                "B": [bar(price) for price in (50, 50, 50, 52, 54, 56, 58, 60)]}, group=True)
        self.check("04 buy 100 A 101.01", "11 sell 100 A 99.99", "11 buy 164 B 60.01")

    def test_a_rotation_sells_the_shares_of_a_merger_and_goes_on(self):
        self.prepare(ROTATION, {"A": [bar(99), bar(100), bar(101)], "B": [bar(50)] * 6, "C": [bar(50)] * 6}, group=True,
                     facts="2024-01-05,A,share_exchange,C,2,1\n")
        self.check("04 buy 100 A 101.01", "05 sell 200 C 49.99", "08 buy 197 B 50.01")

    def test_a_position_whose_prices_end_is_reported(self):
        self.prepare(ROTATION, {"A": [bar(99), bar(100), bar(101)], "B": [bar(50)] * 20}, group=True)
        self.backtest()
        self.assertIn("The position in A cannot be closed", (self.folder / "out/run.json").read_text())


if __name__ == "__main__":
    main()
