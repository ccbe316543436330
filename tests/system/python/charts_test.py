"""Equity charts, price charts and P&L by source, through the HTTP API of a running console."""

import json
import math
from datetime import datetime, timedelta
from decimal import Decimal

import console_api_test
from statements_test import PRODUCTS, Account
from support import main

TWO_PRODUCTS = PRODUCTS + "  - {product: QQQ, lot: 1, tick: 0.01, multiplier: 1}\n"
STRATEGY = """strategy: trend
universe: [main]
timeframes: {anchor: 1m}
indicators:
  fast: sma(close, 3)
  slow: ema(close, 20)
  unused: sma(high, 2) - sma(low, 2)
rules:
  main: {long: "crosses_above(fast, slow)", exit: "crosses_below(fast, slow)", stop_loss_ratio: 0.5}
"""
START = datetime(2026, 3, 2)


def wave(minute):
    return Decimal(f"{100 + 10 * math.sin(minute / 15):.2f}")


def iso(minute):
    return f"{START + timedelta(minutes=minute):%Y-%m-%dT%H:%M:%SZ}"


class Charts(Account):
    serve, request = console_api_test.Api.serve, console_api_test.Api.request

    def response(self, user, path):
        """A chart has status 503 while it is being computed."""
        return self.eventually(lambda: (result := self.request(user, path))[0] != 503 and result)

    def get(self, user, path):
        status, text = self.response(user, path)
        self.assertEqual(status, 200, text)
        return json.loads(text)

    def write_wave(self, name, first, end):
        rows = (f"{iso(i)},{wave(i - 1)},{max(wave(i - 1), wave(i)) + 1},{min(wave(i - 1), wave(i)) - 1},{wave(i)},1000000\n"
                for i in range(first, end))
        return self.write(name, "time,open,high,low,close,volume\n" + "".join(rows))

    def play_wave(self, first, end):
        self.write_wave("wave.csv", first, end)
        self.play("--bars", "SPY=wave.csv")

    def test_the_charted_return_excludes_deposits_and_matches_the_statement(self):
        self.open(TWO_PRODUCTS)
        self.bar("2026-03-02", SPY=100, QQQ=50)
        self.invest("ann", 10000)
        self.serve("ada", "anna")
        path = "investors/ann/charts/equity"
        self.bar("2026-03-03", SPY=110, QQQ=45)  # the account's journal does not record this price
        last = self.get("anna", path)["points"][-1]
        self.assertEqual((last["equity"], last["net_deposits"], last["time_weighted"]), ("11000", "10000", "0.1"))

        self.do("investor", "deposit", "ann", 99000)
        self.bar("2026-03-05", SPY=121, QQQ=60)
        points = self.get("ada", path + "?benchmark=QQQ")["points"]
        self.assertEqual([point["at"] for point in points], sorted({point["at"] for point in points}))
        self.assertEqual([(point["equity"], point["time_weighted"], point["benchmark"]) for point in (points[0], points[-1])],
                         [("10000", "0", "0"), ("111100", "0.111", "0.2")])
        self.assertEqual({point["time_weighted"] for point in points}, {"0", "0.1", "0.111"})
        since = self.get("ada", path + "?benchmark=SPY&from=2026-03-04T00:00:00Z")["points"]
        self.assertEqual((since[0]["time_weighted"], since[-1]["time_weighted"], since[-1]["benchmark"]), ("0", "0.01", "0.1"))
        self.assertEqual(self.get("ada", path + "?to=2026-03-03T00:00:00Z")["points"][-1]["equity"], "10000")
        self.assertEqual(self.get("anna", "investors/ann/worth")["rows"][-1]["worth"], "111100")

        self.do("fact", "split", "SPY", "2:1", "--date", "2026-03-06")
        self.bar("2026-03-06", SPY=60.5)
        last = self.get("anna", path + "?benchmark=SPY")["points"][-1]
        self.assertEqual((last["equity"], last["benchmark"]), ("111100", "0.21"))

        self.do("fee", "set", "--performance", "0.2", "--to", "manager")
        self.bar("2026-03-07", SPY=65)
        self.do("investor", "deposit", "ann", 50000)
        self.do("investor", "withdraw", "ann", 20000)
        self.bar("2026-03-09", SPY=70)
        returns = self.get("ada", "returns/all")
        own, = (row["returns"] for row in returns["investors"] if row["investor"] == "ann")
        for chart, report in ((path, own), ("charts/equity", returns["account"])):
            last = self.get("ada", chart)["points"][-1]
            self.assertEqual(last["time_weighted"], report["time_weighted"])
            self.assertAlmostEqual(Decimal(last["equity"]), Decimal(report["closing"]), delta=Decimal("0.005"))

    def test_users_see_only_their_own_charts_and_bad_parameters_are_refused(self):
        self.open(TWO_PRODUCTS)
        self.bar("2026-03-02", SPY=100, QQQ=50)
        self.do("investor", "deposit", "bob", 5000)
        self.invest("ann", 10000)
        self.invest("bob", 5000, "short")
        self.do("subscription", "add", "copy", "--investor", "bob", "--source", "ann-1", "--product", "QQQ", "--capital", 2000,
                "--risk", 1, "--leverage", 1)
        self.trade("ann-1", "long", "QQQ")
        self.bar("2026-03-03", SPY=110, QQQ=51)
        self.serve("ada", "anna")

        def pnl(user):
            return {row["source"]: (row["subscriptions"], row["net"]) for row in self.get(user, "sources")["rows"]}
        self.assertEqual(self.get("ada", "charts/equity")["points"][0]["equity"], "15000")
        self.assertEqual(pnl("ada"), {"ann-1": (2, "1040"), "bob-2": (1, "-500")})
        self.assertEqual(pnl("anna"), {"ann-1": (1, "1000")})
        self.assertEqual(self.get("anna", "investors/ann/charts/equity")["benchmarks"], ["SPY"])
        self.assertEqual(self.get("anna", "charts/prices/SPY")["candles"][-1]["close"], "110")
        for user, path, status in [
                ("anna", "charts/equity", 403), ("anna", "investors/bob/charts/equity", 404), ("anna", "charts/prices/QQQ", 404),
                ("anna", "investors/ann/charts/equity?benchmark=QQQ", 404), ("anna", "charts/prices/SPY?strategy=trend", 403),
                ("anna", "sources?investor=bob", 404), ("ada", "investors/zoe/charts/equity", 404),
                ("ada", "charts/equity?from=yesterday", 400), ("ada", "charts/prices/SPY?timeframe=7m", 400),
                ("ada", "charts/equity?from=2026-03-03T00:00:00Z&to=2026-03-02T00:00:00Z", 400),
                ("ada", "charts/prices/SPY?candles=2001", 400), ("ada", "charts/prices/SPY?strategy=none", 404)]:
            self.assertEqual(self.response(user, path)[0], status, path)

        self.kill(self.node)
        self.assertTrue(self.get("anna", "investors/ann/charts/equity")["stale"])

    def test_candles_combine_bars_and_carry_the_indicators_that_the_strategy_read(self):
        strategy = self.write("trend.yaml", STRATEGY)
        profile = self.write_profile()
        profile.write_text(profile.read_text() + f"strategies:\n  - {{file: {strategy}, bind: {{main: SPY}}}}\n")
        self.start_node("data", "--profile", profile)
        self.play_wave(0, 97)
        self.serve("ada")
        path = "charts/prices/SPY?strategy=trend"
        self.assertEqual(self.get("ada", path + "&timeframe=1h")["candles"][-1]["volume"], "37000000")
        self.play_wave(97, 240)
        hours = self.get("ada", path + "&timeframe=1h")
        self.assertEqual((hours["indicators"], hours["earlier"], len(hours["candles"])), (["fast", "slow", "unused"], False, 4))
        second, closes = hours["candles"][1], [wave(i) for i in range(59, 120)]
        self.assertEqual((second["opened_at"], second["closed_at"]), (iso(60), iso(120)))
        self.assertEqual([Decimal(second[key]) for key in ("open", "high", "low", "close", "volume")],
                         [closes[0], max(closes) + 1, min(closes) - 1, closes[-1], 60000000])
        self.assertAlmostEqual(float(second["indicators"]["fast"]), float(sum(closes[-3:]) / 3))

        minutes = {candle["closed_at"]: candle["indicators"] for candle in self.get("ada", path + "&candles=500")["candles"]}
        self.assertEqual((len(minutes), minutes[iso(1)]), (240, {}))
        decision = self.eventually(lambda: self.get("ada", "strategies/trend")["row"]["fired"])[0]["decision"]
        read = {reading["name"]: float(reading["value"]) for reading in decision["evidence"]}
        for name in ("fast", "slow"):
            self.assertAlmostEqual(float(minutes[decision["closed_at"]][name]), read[name])

    def test_a_chart_includes_the_bars_of_the_warm_up(self):
        history = self.write_wave("past.csv", 0, 100)
        self.open()
        self.play_wave(100, 102)
        self.kill(self.node)
        profile = self.write_profile()
        setting = f"file: {self.write('trend.yaml', STRATEGY)}, bind: {{main: SPY}}, history: {{main: {history}}}"
        profile.write_text(profile.read_text() + f"strategies:\n  - {{{setting}}}\n")
        self.start_node("data", "--profile", profile)
        self.play_wave(102, 190)
        self.serve("ada")
        decision = self.eventually(lambda: self.get("ada", "strategies/trend")["row"]["fired"])[0]["decision"]
        path = "charts/prices/SPY?strategy=trend"
        minutes = {candle["closed_at"]: candle["indicators"] for candle in self.get("ada", path)["candles"]}
        self.assertEqual(list(minutes), [iso(minute) for minute in range(1, 191)])
        read = {reading["name"]: reading["value"] for reading in decision["evidence"]}
        self.assertEqual(minutes[decision["closed_at"]]["slow"], read["slow"])
        self.assertEqual(self.get("ada", path + "&timeframe=1h")["candles"][1]["volume"], "60000000")
        self.assertEqual(len(self.get("ada", f"{path}&to={iso(50)}")["candles"]), 50)

    def test_a_long_history_has_a_bounded_chart_and_every_candle_stays_reachable(self):
        self.open()
        self.bar("2023-03-01", SPY=100)
        self.invest("ann", 10000)
        self.play_wave(0, 10200)  # more than a series keeps
        self.serve("ada")
        for end in (10100, 50, 10150):
            chart = self.get("ada", f"charts/prices/SPY?candles=100&to={iso(end)}")
            self.assertEqual([candle["closed_at"] for candle in chart["candles"][-50:]], [iso(end - 49 + i) for i in range(50)])
            self.assertEqual(chart["earlier"], end > 100)
        self.get("ada", "charts/equity")
        self.bar("2026-06-01", SPY=120)
        points = self.get("ada", "charts/equity")["points"]
        self.assertLess(len(points), 1100)
        self.assertEqual((points[0]["equity"], points[-1]["time_weighted"]), ("10000", "0.2"))


if __name__ == "__main__":
    main()
