"""`tally data download` through a scripted adapter, and the errors of `tally broker install`."""

import json
import os
import sys
from unittest import mock

from support import ROOT, ProgramTest, main

# Hourly bars from 2024-01-01, in pages of 100. The file `faults` maps the number of a history request to a misbehaviour.
ADAPTER = f"""#!{sys.executable}
import datetime, json, math, os, sys, time
START = datetime.datetime(2024, 1, 1, tzinfo=datetime.timezone.utc)
def hour(text): return max(0, math.ceil((datetime.datetime.fromisoformat(text) - START).total_seconds() / 3600))
def stamp(number): return (START + datetime.timedelta(hours=number)).strftime("%Y-%m-%dT%H:%M:%SZ")
def bar(number, base):
    first, last = (base + round(10 * math.sin(n / 30), 2) for n in (number, number + 1))
    prices = dict(open=first, high=max(first, last), low=min(first, last), close=last)
    return dict(time=stamp(number), volume="1000000", **{{name: "%.2f" % price for name, price in prices.items()}})
for request in map(json.loads, sys.stdin):
    params = request["params"]
    response = dict(result=dict(protocol="1", name="scripted", simulated=True, allows_short=False, allows_credit=False,
                                client_id_max_length="32", order_types=["market"], time_in_force=["gtc"]))
    if request["method"] == "history":
        with open("requests", "a+") as log:
            print(json.dumps([params["from"], time.monotonic()]), file=log)
            log.seek(0)
            fault = json.load(open("faults")).get(str(len(log.readlines())))
        first, end = hour(params["from"]), hour(params["to"])
        bars = [bar(n, 100 * len(params["symbol"])) for n in range(first, min(end, first + 100))]
        response = dict(result=dict(bars=bars, next=stamp(first + 100) if first + 100 < end else None))
        if params["symbol"].startswith("CRAWL"):
            later = datetime.datetime.fromisoformat(params["from"]) + datetime.timedelta(seconds=int(params["symbol"][5:]))
            response = dict(result=dict(bars=[], next=later.strftime("%Y-%m-%dT%H:%M:%SZ")))
        if fault == "exit":
            sys.exit(1)
        if fault == "kill":
            os.kill(os.getppid(), 9)
        if fault == "rate_limited":
            response = dict(error=dict(code=fault, message="429", retry_after_ms="700"))
        if params["symbol"] == "NONE":
            response = dict(error=dict(code="rejected", message="the exchange has no symbol NONE"))
    print(json.dumps(dict(id=request["id"], **response)), flush=True)
"""
FILE = "prices/scripted-1h/BTC-USDT.csv"


class DownloadTest(ProgramTest):
    def setUp(self):
        super().setUp()
        (self.folder / "adapters/scripted").mkdir(parents=True)
        self.write("adapters/scripted/run", ADAPTER).chmod(0o755)
        self.enterContext(mock.patch.dict(os.environ, TALLY_ADAPTERS=str(self.folder / "adapters")))

    def download(self, arguments, faults=None):
        self.write("faults", json.dumps(faults or {}))
        self.write("requests", "")
        return self.run_tally("data", "download", "--adapter", "scripted", "--json", *arguments.split())

    def added(self, arguments, faults=None):
        finished = self.download(arguments, faults)
        self.assertEqual(finished.returncode, 0, finished.stderr)
        return [row["added"] for row in json.loads(finished.stdout)]

    def requests(self):
        return [json.loads(line) for line in (self.folder / "requests").read_text().splitlines()]

    def text(self, file=FILE):
        return (self.folder / file).read_text()

    def test_downloaded_bars_can_be_backtested_directly(self):
        self.assertEqual(self.added("BTC/USDT BRK.B --from 2024-01-01 --until 2024-02-01"), [744, 744])
        self.assertEqual(sorted(os.listdir(self.folder / "prices/scripted-1h")), ["BRK-B.csv", "BTC-USDT.csv"])
        result = json.loads(self.tally("backtest", "--bars", FILE, "--strategy", "crossing", "--json"))
        self.assertEqual(result["happened"]["bars"], 744)
        self.assertGreater(result["happened"]["fills"], 0)

    def test_a_killed_download_resumes_and_adds_both_earlier_and_later_bars(self):
        self.added("BTC/USDT --from 2024-01-01 --until 2024-03-01 --out whole.csv")
        self.assertEqual(self.download("BTC/USDT --from 2024-01-20 --until 2024-02-20", {3: "kill"}).returncode, -9)
        with open(self.folder / FILE, "a") as file:
            file.write("2024-01-28T08:00:00Z,80")
        self.assertEqual(self.added("BTC/USDT --from 2024-01-20 --until 2024-02-20"), [544])
        self.assertEqual(self.requests()[0][0], "2024-01-28T07:00:00Z")
        self.assertEqual(self.download("BTC/USDT --from 2024-01-01 --until 2024-02-20", {5: "kill"}).returncode, -9)
        self.assertLess(self.added("BTC/USDT --from 2024-01-01 --until 2024-03-01")[0], 19 * 24 + 10 * 24)
        self.assertEqual(self.text(), self.text("whole.csv"))
        self.assertEqual(os.listdir(self.folder / "prices/scripted-1h"), ["BTC-USDT.csv"])
        self.assertEqual(self.added("BTC/USDT --until 2024-03-01"), [0])

    def test_a_download_aborts_if_paging_makes_almost_no_progress(self):
        for seconds, cause, pages in ((1, "barely advances", 20), (3600, "barely advances", 500), (86400, "has no 1h bars", 31)):
            finished = self.download(f"CRAWL{seconds} --from 2024-01-01 --until 2024-02-01")
            self.assertNotEqual(finished.returncode, 0)
            self.assertIn(cause, finished.stderr)
            self.assertEqual(len(self.requests()), pages)

    def test_a_rate_limit_is_waited_out_and_a_crashed_adapter_is_restarted(self):
        self.assertEqual(self.added("BTC/USDT --from 2024-01-01 --until 2024-01-11", {2: "rate_limited", 4: "exit"}), [240])
        requests = self.requests()
        self.assertEqual(requests[1][0], requests[2][0])
        self.assertGreaterEqual(requests[2][1] - requests[1][1], 0.7)

    def test_missing_bars_at_the_start_of_the_range_are_reported(self):
        finished = self.download("BTC/USDT --from 2023-01-01 --until 2024-01-02")
        self.assertIn("no bars of BTC/USDT before 2024-01-01", finished.stderr)

    def test_bad_input_is_refused_and_changes_no_file(self):
        self.added("BTC/USDT --from 2024-01-01 --until 2024-01-03")
        before = self.text()
        self.write("notes.csv", "my own file\n")
        for arguments, code, text in [(f"ETH --until 2024-02-01 --out {FILE}", 6, "differs from the broker's"),
                                      ("ETH --out notes.csv", 2, "was not written by"),
                                      ("ETH BTC --out one.csv", 2, "must be a directory"),
                                      ("A/B A.B", 2, "two symbols"),
                                      ("ETH --timeframe hourly", 2, "not a timeframe"),
                                      ("ETH --from yesterday", 2, "not a date"),
                                      ("ETH --from 2024-02-01 --until 2024-01-01", 2, "earlier than --until"),
                                      ("ETH --from 2023-01-01 --until 2023-02-01", 5, "has no 1h bars"),
                                      ("NONE", 2, "no symbol NONE")]:
            finished = self.download(arguments)
            self.assertEqual(finished.returncode, code, arguments + finished.stderr)
            self.assertIn(text, finished.stderr)
        self.assertEqual((self.text(), self.text("notes.csv")), (before, "my own file\n"))
        self.assertEqual(os.listdir(self.folder / "prices/scripted-1h"), ["BTC-USDT.csv"])

    def test_a_failed_installation_names_its_cause_and_keeps_the_earlier_one(self):
        (self.folder / "adapters/ccxt").mkdir()
        self.write("adapters/ccxt/run", "earlier")
        self.write("npm", "#!/bin/sh\nexit 1\n").chmod(0o755)
        required = json.loads((ROOT / "adapters/ccxt/package.json").read_text())["engines"]["node"].lstrip(">=")
        for version, text in [("18.13.0", f"Node.js 18.13.0 is too old. Version {required}"),
                              ("25.9.0", "from nodejs.org"),
                              ("26.0.0", "npm could not download")]:
            self.write("node", f"#!/bin/sh\necho v{version}\n").chmod(0o755)
            with mock.patch.dict(os.environ, PATH=f"{self.folder}:{os.environ['PATH']}"):
                finished = self.run_tally("broker", "install", "ccxt")
            self.assertEqual(finished.returncode, 1)
            self.assertIn(text, finished.stderr)
        self.assertEqual(self.text("adapters/ccxt/run"), "earlier")
        self.assertEqual(sorted(os.listdir(self.folder / "adapters")), ["ccxt", "scripted"])


if __name__ == "__main__":
    main()
