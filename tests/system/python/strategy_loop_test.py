"""Products, price files, drafts, backtests, deployments and rollbacks through the console's API."""

import base64
import gzip
import json
import math
from datetime import datetime, timedelta
from decimal import Decimal

import console_api_test
from service_rig import ServiceTest
from support import ProgramTest, free_port, main

PROFILE = """# first comment
account: {account: demo, currency: USD, reconcileEveryMs: 0}
venue: {takerFee: 0.001}
products:
  - product: SPY  # second comment
    lot: 1
    tick: 0.01

tradepicker: {maxOpenPositions: 5}
limits: {positionMax: 100000, orderQuantityMax: 100000, orderNotionalMax: 1000000, grossNotionalMax: 1000000,
         leverageMax: 2, drawdownMax: 0.5, dailyLossMax: 99000}
storage: {diskReserveMb: 1}
"""
TREND = """strategy: trend
universe: [main]
timeframes: {anchor: 1d}
rules:
  main:
    long: close > sma(close, 5)
    exit: close < sma(close, 5)
    stop_loss_ratio: 0.05
"""
SLOWER = TREND.replace(", 5)", ", 9)")
PROGRAM = "program: {run: [python3, mine.py], files: [mine.py], lookback: 1}\n"

# Ten days of history in two pages. The second one waits for the file `go`.
ADAPTER = """import json, os, sys, time
results = {
    "initialize": {"protocol": "1", "name": "test", "simulated": True, "allows_short": True, "allows_credit": True,
                   "client_id_max_length": "40", "order_types": ["market"], "time_in_force": ["gtc"]},
    "instruments": {"instruments": [{"symbol": name, "lot": "1", "tick": tick, "tradable": True}
                                    for name, tick in (("SPY", "0.01"), ("A/B", "0.25"))]},
    "account": {"balances": [], "positions": []}, "open_orders": {"orders": []}, "fills": {"fills": []},
    "facts": {"facts": []}, "history": {"bars": []}}
for request in map(json.loads, sys.stdin):
    result = results.get(request["method"], {})
    if request["method"] == "history" and request["params"]["from"].startswith("2024-01"):
        first = int(request["params"]["from"][8:10])
        result = {"bars": [{"time": f"2024-01-{day:02}T00:00:00Z", "volume": "1",
                            **dict.fromkeys(("open", "high", "low", "close"), str(100 + day))}
                           for day in range(first, first + 5)]}
        if first == 1:
            result["next"] = "2024-01-06T00:00:00Z"
        while first > 1 and not os.path.exists("../go") and os.path.exists("adapter.py"):
            time.sleep(0.05)
    print(json.dumps({"id": request["id"], "result": result}), flush=True)
"""


def prices(count=90, step=timedelta(days=1), stamp="%Y-%m-%d"):
    def close(i):
        return round(100 + 10 * math.sin(i / 4), 2)
    rows = (f"{datetime(2024, 1, 1) + i * step:{stamp}},{close(i - 1)},111,89,{close(i)},1000000\n" for i in range(count))
    return "time,open,high,low,close,volume\n" + "".join(rows)


def new(text=TREND, *products):
    return {"text": text, "bind": [{"role": "main", "products": products or ["SPY"]}]}


class Console:
    request = console_api_test.Api.request

    def serve(self, data, *options):
        self.write("password", "correct horse battery staple")
        self.tally("user", "add", "ada", "--role", "operator", "--password-file", "password", "--data", data)
        token = self.tally("user", "token", "ada", "--description", "test", "--data", data).strip()
        self.headers = {"ada": {"Authorization": "Bearer " + token}}
        self.base = f"http://127.0.0.1:{free_port()}/v1"
        self.start("tally", "console", "--listen", self.base.split("/")[2], "--data", data, *options)
        self.eventually(lambda: self.request("ada", "config")[0] == 200)

    def response(self, path, body):
        def attempt():
            status, text = self.request("ada", path, body or None)
            return json.loads(text).get("kind") != "again" and (status, json.loads(text))
        return self.eventually(attempt)

    def call(self, path, **body):
        status, result = self.response(path, body)
        self.assertEqual(status, 200, result)
        return result

    def change(self, path, **body):
        return self.call(path, base=self.call("config")["version"], **body)

    def refuses(self, cause, path, **body):
        before = self.call("config")["version"]
        status, problem = self.response(path, body)
        self.assertIn(status, (400, 404, 422, 503), problem)
        self.assertIn(cause, problem["detail"])
        self.assertEqual(self.call("config")["version"], before)

    def upload(self, product, content, **options):
        content = content.encode() if isinstance(content, str) else content
        return self.change(f"products/{product}/prices", base64=base64.b64encode(content).decode(), **options)

    def result(self, run):
        self.eventually(lambda: self.call("/runs/" + run)["run"]["state"] not in ("waiting", "running"))
        detail = self.call("/runs/" + run)
        self.assertEqual(detail["run"]["state"], "done", detail["run"]["outcome"])
        return detail["result"]

    def backtest(self, draft, **options):
        return self.result(self.call("drafts/backtest", draft=draft, **options)["draft"])


class PaperAccount(Console, ProgramTest):
    def setUp(self):
        super().setUp()
        self.start_node("data", "--profile", self.write("profile.yaml", PROFILE))
        self.serve("data")

    def do(self, command):
        return self.settled(*command.split())

    def play(self, until, hour=0):
        return self.result(self.call("playback", until=f"{until}T{hour:02}:00:00Z")["id"])["bars"]

    def comparison(self):
        return self.eventually(lambda: not (result := self.call("strategies/trend/comparison"))["updating"] and result)

    def test_products_and_price_files_are_validated_and_stored_in_the_configuration(self):
        self.headers["ada"]["Idempotency-Key"] = "once"
        for _ in range(2):
            self.assertEqual(self.call("products", base="1", product="QQQ", lot="1", tick="0.01")["version"], "2")
        del self.headers["ada"]["Idempotency-Key"]
        self.assertEqual(self.call("config")["profile"], PROFILE.replace("\n\n", "\n  - {product: QQQ, lot: 1, tick: 0.01}\n\n"))
        for cause, fields in (("already has", {"product": "QQQ"}), ("letters", {"product": "A/B"}), ("tick", {"tick": "0"}),
                              ("only in case", {"product": "spy"}), ("only in case", {"symbol": "Qqq"}),
                              ("lot", {"lot": "1, tick: 2"}), ("EUR", {"currency": "EUR"}), ("CONFIG_CHANGED", {"base": "1"})):
            self.refuses(cause, "products", **{"base": "2", "product": "IWM", "lot": "1", "tick": "1", **fields})
        edited = self.call("config")["profile"].replace("QQQ", "spy")
        self.refuses("only in case", "config", base="2", files=[{"name": "profile.yaml", "text": edited}])

        ambiguous = prices(12, stamp="%d/%m/%Y").replace("\n", ",0\n").replace("volume,0", "volume,Dividends")
        for cause, text, more in (("the file line 2", prices().replace(",111,", ",80,", 1), {}), ("the file", "", {}),
                                  ("missing", "x", {"position": 900000}), ("8 MiB", "x", {"position": 8 << 20})):
            self.refuses(cause, "products/QQQ/prices", base="2", base64=base64.b64encode(text.encode()).decode(), **more)
        self.assertEqual(self.upload("QQQ", ambiguous[:-2] + "0.5\n", time="day-first")["prices"]["last"], "2024-01-12T00:00:00Z")
        self.assertRegex(self.do("config show prices/QQQ.csv"), r"(?s),dividends\n.*\n2024-01-12,[^\n]*,0.5\n")

        large = gzip.compress(prices(24000, timedelta(hours=1), "%Y-%m-%dT%H:%M:%SZ").encode(), 0)
        self.assertGreater(len(large), 1 << 20)
        self.upload("QQQ", large[:700000], more=True)
        self.upload("QQQ", large[700000:], position=700000)
        stored = self.call("products")["products"][1]["prices"]
        self.assertEqual((stored["bars"], stored["timeframe"]), (24000, "1h"))
        self.assertGreater(self.backtest(new(TREND, "QQQ"), until="2024-03-01T00:00:00Z")["happened"]["fills"], 0)
        self.refuses("has bars of 1h", "drafts/backtest", draft=new(TREND.replace("1d", "1m"), "QQQ"))
        self.refuses("SPY has no price file", "drafts/backtest", draft=new())
        for number in range(6):
            self.headers["ada"]["Idempotency-Key"] = f"abandoned-{number}"
            self.upload("QQQ", "x", more=True)
        self.assertEqual(len(list((self.folder / "data/console/uploads").iterdir())), 4)

    def test_a_draft_is_checked_compared_deployed_and_rolled_back_alone(self):
        self.upload("SPY", prices())
        first = self.change("deployments", draft=new())["version"]
        outside = self.write("outside.csv", "date\n2024-01-01\n")
        for text, line, cause in ((TREND.replace("close <", "clsoe <"), 7, "Did you mean 'close'"),
                                  (TREND.replace("trend", "other"), 1, "create a new strategy"),
                                  (TREND + "x: y: z\n", 9, "invalid YAML"),
                                  (TREND.split("rules")[0] + PROGRAM, 4, "cannot add, change or remove a program"),
                                  (TREND + f"calendar: {{holidays: {outside}}}\n", 9, "not a file of the configuration")):
            draft = {"text": text, "replaces": "trend"}
            error, = self.call("drafts/check", **draft)["errors"]
            self.assertEqual(error["line"], line, error)
            self.refuses(cause, "drafts/backtest", draft=draft)
            self.refuses(cause, "deployments", base=first, draft=draft)
        self.refuses("already running", "deployments", base=first, draft=new())

        runs = self.call("drafts/backtest", draft={"text": SLOWER, "replaces": "trend"})
        self.write("spy.csv", prices())
        for name, text in (("draft", SLOWER), ("running", TREND)):
            self.write("test.yaml", f"""{{backtest: test, profile: profile.yaml, timeframe: 1d, from: 2024-01-09,
                bars: [{{product: SPY, file: spy.csv}}],
                strategies: [{{file: {self.write("s.yaml", text)}, bind: {{main: SPY}}}}],
                investors: [{{investor: me, deposit: 100000}}],
                subscriptions: [{{subscription: s, investor: me, source: trend, product: SPY, capital: 100000, riskFraction: 0.01,
                                 leverageMax: 1, lossMax: none, notionalMax: none, stopRequired: true, active: true}}]}}""")
            expected = json.loads(self.tally("backtest", "--config", "test.yaml", "--json"))
            self.assertGreater(expected["happened"]["fills"], 4)
            for key in ("first_bar_opened", "final_equity"):  # from the ninth bar on, both averages have a value
                self.assertEqual(self.result(runs[name])[key], expected[key])

        self.assertFalse(self.change("deployments", draft={"text": SLOWER, "replaces": "trend"})["reloads"])
        self.eventually(lambda: self.call("strategies/trend")["row"]["version"] == "2")
        self.change("products", product="QQQ", lot="1", tick="0.01")
        self.change("deployments", draft={**new(SLOWER, "SPY", "QQQ"), "replaces": "trend"}, warm_up=True)
        self.assertTrue(self.call("deployments")["strategies"][0]["warm_up"])
        self.change("config", files=[{"name": "profile.yaml", "text": self.call("config")["profile"].replace("99000", "777")}])
        self.change("deployments", rollback={"strategy": "trend", "version": first})
        self.assertEqual(self.call("deployments")["strategies"], self.call("deployments?version=" + first)["strategies"])
        self.assertEqual(self.call("strategies/trend")["row"]["text"], TREND)
        self.change("deployments", remove="trend")
        self.assertEqual(self.call("deployments")["strategies"], [])
        for kept in ("777", "QQQ", "first comment", "second comment"):
            self.assertIn(kept, self.call("config")["profile"])

    def test_live_trades_have_the_statistics_of_their_backtest_with_the_protective_stop(self):
        self.upload("SPY", prices())
        self.change("deployments", draft=new())
        self.play("2024-01-03")
        self.do("investor deposit ann 30000")
        self.do("subscription add ann --product SPY --investor ann --source trend --capital 30000 --risk 0.02 --leverage 1")
        self.do("protection stop trend --multiple 2")
        self.play("2024-03-05")
        self.assertEqual({row["exit_reason"] for row in self.call("sources/trend/trades")["rows"]}, {"signal", "stop"})
        live, tested = self.call("sources/trend/statistics")["row"], self.result(self.comparison()["run"])["statistics"]
        for name, statistic in (("trades", "trades"), ("win_rate", "trade_win_rate"), ("profit_factor", "trade_profit_factor")):
            self.assertAlmostEqual(float(live[name]), tested[statistic], msg=name)
        runs = self.call("drafts/backtest", draft={"text": SLOWER, "replaces": "trend"}, recorded=True)
        self.assertEqual({self.result(runs[name])["first_bar_opened"][:10] for name in ("draft", "running")}, {"2024-01-09"})

    def test_a_strategy_without_a_stop_invests_all_of_its_capital_by_default(self):
        self.upload("SPY", prices())
        draft = new(TREND.replace("    stop_loss_ratio: 0.05\n", ""))
        self.assertEqual(self.backtest(draft)["final_equity"], self.backtest(draft, risk_fraction="1")["final_equity"])
        self.change("deployments", draft=draft)
        sizing = self.eventually(lambda: self.call("strategies")["rows"][0].get("default_sizing"))
        self.assertEqual(sizing, {"risk_fraction": "1", "stop_required": False})

    def test_live_pnl_equals_the_backtest_until_a_halt_blocks_a_trade(self):
        self.change("products", product="QQQ", lot="1", tick="0.01")
        for product in ("SPY", "QQQ"):
            self.upload(product, prices())
        self.change("deployments", draft=new(TREND, "SPY", "QQQ"))
        self.assertEqual(self.play("2024-01-15"), 2 * 14)
        empty = self.call("playback", until="2024-01-10T00:00:00Z")["id"]
        self.result(empty)
        self.assertIn("Bars played: 0. The next bar closes at 2024-01-16", self.call("/runs/" + empty)["run"]["outcome"])
        self.refuses("already running", "drafts/backtest", draft=new(TREND.replace("trend", "Trend")))
        self.do("investor deposit ann 90000")
        terms = "--investor ann --source trend --capital 30000 --risk 0.02 --leverage 1"
        self.do(f"subscription add ann --product SPY {terms}")
        self.do(f"group add pool --products QQQ --slots 1 {terms}")
        self.assertIn("begins when", self.comparison()["problem"])
        self.play("2024-01-28")
        self.do("fact dividend SPY 0.5 --date 2024-01-29")
        self.play("2024-02-22")
        same = self.comparison()
        self.assertEqual(same["period"]["live"], same.get("backtest"), same)
        self.assertEqual((same["period"]["capital"], same["period"]["notes"], same["difference"]), ("60000", [], "0"))
        source, = self.call("sources")["rows"]
        self.assertGreater(Decimal(source["income"]), 0)
        self.assertEqual(same["backtest"]["pnl"], source["net"])
        self.refuses("POSITION_OPEN", "deployments", base=self.call("config")["version"], remove="trend")

        self.do("halt --reason test")
        self.play("2024-03-30")
        halted = self.comparison()
        self.assertLess(Decimal(halted["difference"]), -1000)
        self.assertEqual([run["id"] for run in self.call("/runs")["rows"] if run["kind"] == "backtest"], [halted["run"]])
        self.change("deployments", draft={"text": SLOWER, "replaces": "trend"})
        self.eventually(lambda: "begins when" in self.comparison()["problem"])

    def test_investor_fees_cause_no_difference_between_live_and_backtest_results(self) -> None:
        self.upload("SPY", prices())
        self.change("deployments", draft=new())
        self.play("2024-01-15")
        self.do("investor deposit ann 30000")
        self.do("subscription add ann --product SPY --investor ann --source trend --capital 30000 --risk 0.02 --leverage 1")
        self.play("2024-01-28")
        self.do("fee set --management 0.02 --to manager")  # after the entry, because fees reduce the size of the next one
        self.play("2024-02-02")
        result, (ann, manager) = self.comparison(), self.call("investors")["rows"]
        self.assertGreater(Decimal(manager["fee_income"]), 0)
        self.assertEqual(Decimal(result["period"]["live"]["pnl"]), Decimal(ann["result"]) + Decimal(manager["fee_income"]))
        self.assertEqual((result["difference"], result["period"]["notes"]), ("0", []))

    def test_live_and_backtest_both_end_at_the_last_complete_bar_and_warm_up_on_the_price_file(self):
        bars = prices(62, timedelta(hours=1), "%Y-%m-%dT%H:%M:%SZ").splitlines(True)
        self.upload("SPY", "".join(bars[:1] + bars[21:]))
        self.play("2024-01-01", 22)
        self.upload("SPY", "".join(bars))
        self.change("deployments", draft=new(TREND.replace("1d", "2h")), warm_up=True)
        self.do("investor deposit ann 30000")
        self.do("subscription add ann --product SPY --investor ann --source trend --capital 30000 --risk 0.02 --leverage 1")
        self.play("2024-01-03", 13)  # after a fall, whose prices the journal does not record
        result = self.comparison()
        self.assertEqual((result["period"]["from"], result["period"]["until"]), ("2024-01-02T00:00:00Z", "2024-01-03T12:00:00Z"))
        self.assertEqual(result["period"]["live"], result.get("backtest"), result)
        self.assertNotEqual(result["backtest"]["pnl"], self.call("sources")["rows"][0]["net"])


class BrokerCluster(Console, ServiceTest):
    def test_a_follower_loads_prices_from_the_broker_and_every_node_gets_them(self):
        self.configure("{broker: broker.yaml}")
        self.write("adapter.py", ADAPTER)
        self.write("broker.yaml", "broker: external\nexternal: {command: [python3, adapter.py], currency: USD, bars: 1d}\n")
        self.start_cluster()
        self.serve(max(set(self.nodes) - {self.await_broker()}))
        self.change("products", product="AB", symbol="A/B")
        self.assertEqual(self.call("products")["products"][1]["tick"], "0.25")

        path = "products/AB/history?timeframe=1d&from="
        page = self.call(path + "2024-01-01T00:00:00Z")
        self.eventually(lambda: "not responded yet" in self.request("ada", path + page["next_from"])[1])
        self.write("go", "")
        text = f"{page['header']}\n{page['csv']}{self.call(path + page['next_from'])['csv']}"
        self.assertEqual(self.upload("AB", text)["prices"]["bars"], 10)
        for node in self.nodes:
            unpacked = self.folder / node / "config/demo/current"
            self.eventually(lambda: [file.read_text() for file in unpacked.glob("**/AB.csv")] == [text])
        self.assertEqual(self.backtest(new(TREND, "AB"))["happened"]["fills"], 1)
        self.refuses("clock: bars", "playback", until="2024-01-05T00:00:00Z")


if __name__ == "__main__":
    main()
