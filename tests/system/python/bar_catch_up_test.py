"""Missed bars, history and quotes through a real broker process. With the argument `adapter`, this file is its adapter."""

import json
import socket
import sys
import time
from datetime import datetime, timezone
from pathlib import Path

from support import VERSION, ProgramTest, free_port, main

HOUR = 3600
SYMBOLS = [f"P{number}" for number in range(30)]


def iso(seconds):
    return datetime.fromtimestamp(seconds, timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ")


def bar(opened, price="100"):
    return {"time": iso(opened), "volume": "1", **dict.fromkeys(("open", "high", "low", "close"), price)}


def history(params, market):
    start, end = (datetime.fromisoformat(params[key]).timestamp() for key in ("from", "to"))
    opens = [at for at in range(market["first"], market["end"], HOUR) if start <= at < end]
    page = {"bars": [bar(at, "50" if params.get("adjusted") else "100") for at in opens[:50]]}
    return {**page, "next": iso(opens[50])} if opens[50:] else page


def adapter():
    """Publishes only the first bar. It refuses some history requests, and all of those for the symbol `delisted`."""
    market = json.loads(Path("market.json").read_text())
    results = {
        "initialize": {"protocol": "1", "name": "hourly", "simulated": True, "allows_short": True, "allows_credit": True,
                       "client_id_max_length": "40", "order_types": ["market"], "time_in_force": ["gtc"], "quotes": True,
                       "adjusted_history": True},
        "instruments": {"instruments": [{"symbol": name, "lot": "1", "tick": "0.01", "tradable": True} for name in SYMBOLS]},
        "account": {"balances": [], "positions": []}, "open_orders": {"orders": []}, "fills": {"fills": []},
        "facts": {"facts": []}, "quote": {"price": "101.5", "time": iso(time.time())}}
    failures = {7: {"code": "unavailable"}, 20: {"code": "rate_limited", "retry_after_ms": "100"}}
    pages = 0
    for request in map(json.loads, sys.stdin):
        response = {"result": results.get(request["method"], {})}
        if request["method"] == "connect":
            for symbol in SYMBOLS:
                print(json.dumps({"event": "bar", "data": {"symbol": symbol, **bar(market["first"])}}))
        if request["method"] == "history":
            pages += 1
            error = {"code": "rejected"} if request["params"]["symbol"] == market["delisted"] else failures.get(pages)
            response = {"error": {**error, "message": "refused"}} if error else {"result": history(request["params"], market)}
        print(json.dumps({"id": request["id"], **response}), flush=True)


class BarCatchUp(ProgramTest):
    def setUp(self):
        super().setUp()
        self.port = free_port()
        self.first = (int(time.time()) // HOUR - 121) * HOUR
        self.write("broker.yaml", json.dumps({
            "broker": "external", "venue": "hourly", "account": "demo", "listen": f"127.0.0.1:{self.port}",
            "dataDirectory": "record", "diskReserveMb": 1,
            "products": [{"product": name, "symbol": name, "lot": 1, "tick": 0.01, "multiplier": 1} for name in SYMBOLS],
            "external": {"command": [sys.executable, "-B", str(Path(__file__).resolve()), "adapter"], "currency": "USD",
                         "bars": "1h", "barWaitMs": 200, "pollMs": 200}}))

    def start_broker(self, hours, delisted=None):
        self.end = self.first + hours * HOUR
        self.write("market.json", json.dumps({"first": self.first, "end": self.end, "delisted": delisted}))
        (self.folder / "record/address").unlink(missing_ok=True)
        process = self.start("tally", "broker", "external", "--config", "broker.yaml")
        self.eventually((self.folder / "record/address").exists)
        return process

    def ask(self, **request):
        with socket.create_connection(("127.0.0.1", self.port)) as venue, venue.makefile() as lines:
            venue.sendall(json.dumps(request).encode() + b"\n")
            return json.loads(lines.readline())

    def session(self, **options):
        """The lines after the welcome, up to the present end of the journal."""
        login = {"op": "login", "release": VERSION, "account": "demo", "node": "test", "term": 1,
                 "cancel_on_disconnect": False}
        with socket.create_connection(("127.0.0.1", self.port)) as venue, venue.makefile() as lines:
            venue.sendall(json.dumps({**login, **options}).encode() + b'\n{"op": "ping"}\n')
            received = []
            while (line := json.loads(lines.readline()))["op"] != "pong":
                received.append(line)
        return received[[line["op"] for line in received].index("welcome"):]

    def caught_up(self):
        progress = [line for line in self.session() if line["op"] == "bar_progress"][-1]
        done = progress["phase"] == "live" and progress["closed_through"] == self.end * 10**9
        return done and self.ask(op="ping")["number"] >= progress["offset"] and progress

    def test_thirty_products_catch_up_on_five_days_without_a_live_bar(self):
        broker = self.start_broker(1)
        self.eventually(self.caught_up)
        self.kill(broker)
        self.start_broker(121, delisted="P3")
        self.assertEqual([stuck["product"] for stuck in self.eventually(self.caught_up)["stuck"]], ["P3"])
        lines = self.session(after=1)
        steps = [(line["bars"][0]["closed_at"] // 10**9, len(line["bars"])) for line in lines if line["op"] == "bars"]
        self.assertEqual(steps[-120:], [(self.first + hour * HOUR, 29) for hour in range(2, 122)])
        self.assertIn("BARS_STUCK P3", (self.folder / "background.log").read_text())

    def test_history_and_quotes_reach_the_account(self):
        self.start_broker(121)
        self.eventually(self.caught_up)
        query = {"op": "history", "product": "P1", "interval": "", "from": 0, "to": self.end * 10**9, "adjusted": True}
        page = self.ask(**query)
        self.assertEqual((page["status"], page["adjusted"], page["next"]), ("ok", True, (self.first + 50 * HOUR) * 10**9))
        self.assertEqual([(row["product"], row["close"]) for row in page["bars"]], [("P1", "50")] * 50)
        self.assertEqual(self.ask(**{**query, "interval": "1mo"})["status"], "unsupported")
        self.assertEqual(self.ask(op="quote", product="P1")["price"], "101.5")
        self.assertIn("does not list OTHER", self.ask(op="quote", product="OTHER")["error"])


if __name__ == "__main__":
    if sys.argv[1:] == ["adapter"]:
        adapter()
    else:
        main()
