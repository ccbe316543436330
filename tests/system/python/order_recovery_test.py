"""Orders in doubt, and a broker process whose data directory is lost or stale."""

import json
import os
import shutil
import signal
import time
from decimal import Decimal

from external_rig import ExternalTest
from support import free_port, main


class OrderRecovery(ExternalTest):
    def setUp(self):
        super().setUp()
        self.edit("broker.yaml", "pollMs: 20", "pollMs: 200\n  orderWindowMs: 3000")
        self.requests, self.intercept, route = [], lambda path, query: None, self.broker.route

        def recording_route(verb, path, query, key):
            self.requests.append((verb, path, query))
            return self.intercept(path, query) or route(verb, path, query, key)
        self.broker.route = recording_route

    def placements(self):
        return [query for verb, _, query in self.requests if verb == "POST"]

    def breaks(self):
        """All drifts found so far, except for the opening balance before its deposit was recorded."""
        return [event for event in self.events("system.drift") if "playbook" in event and event["amount"] != "10000"]

    def replace_record(self, copy=None):
        self.kill(self.host)
        shutil.rmtree(self.folder / "record")
        if copy:
            shutil.copytree(self.folder / copy, self.folder / "record")

    def test_fills_and_payments_during_an_outage_are_booked_once_with_their_rounding(self):
        self.start_account()
        self.buy()
        self.post("fee", "-2", amount="-2")
        self.await_clean_books()
        self.signal("flat")
        tag = self.eventually(self.working)[0]["tag"]
        self.broker.control("fill", client_id=tag, quantity="2", price="100.002")
        self.await_fills()
        self.replace_record()
        self.post("fee", "-0.35", amount="-0.35", order_id="1")
        for _ in range(9):
            self.broker.control("fill", client_id=tag, quantity="2", price="100.002")
        self.start_host()
        self.await_fills()
        self.await_clean_books()
        self.assertEqual((len(self.broker.orders), self.breaks(), self.events("order.mismatch")), (2, [], []))
        facts = {event["number"]: event["fact"] for event in self.events("pnl.fact") if "number" in event}
        self.assertEqual([fact["kind"] for fact in facts.values()], ["account_charge", "broker_fee"])
        self.assertEqual({event["fee"] for event in self.events("order.fill")[1:]}, {"0.024"})

    def test_a_position_reversal_enters_once_even_with_a_new_or_stale_broker_directory(self):
        self.start_account()
        self.buy()
        self.signal("short")
        self.await_event("order.accepted", self.eventually(self.working)[0]["tag"])
        self.kill(self.host)
        shutil.copytree(self.folder / "record", self.folder / "stale")
        self.replace_record()
        self.fill()
        self.start_host()
        entry = self.fill(5)
        self.await_fills()
        self.assertEqual(self.events("order.placement")[-1]["placement"]["client_id"], entry["tag"])
        self.replace_record("stale")
        self.fill(5)
        self.start_host()
        self.await_fills()
        self.fill()
        self.await_fills()
        self.await_clean_books()
        self.assertEqual((len(self.broker.orders), self.broker.stocks["SPY"]), (3, -Decimal(entry["size"])))
        self.assertEqual(self.breaks() + self.events("order.canceled"), [])

    def test_a_process_that_wakes_after_the_deadline_does_not_send_the_order(self):
        self.start_account()
        os.kill(self.host.pid, signal.SIGSTOP)
        self.start("tally", *"signal send --source s --product SPY --direction long --stop 0.1 --data data".split())
        deadline = self.eventually(lambda: self.events("order.placement"))[0]["placement"]["deadline"]
        self.eventually(lambda: time.time_ns() > deadline)
        os.kill(self.host.pid, signal.SIGCONT)
        self.eventually(lambda: self.events("order.rejected"))
        self.assertEqual(self.placements(), [])

    def test_a_pending_exit_waits_for_a_stock_split_that_occurred_during_the_outage(self):
        self.start_account()
        self.buy()
        self.intercept = lambda path, query: path == "/order" and (409, {"error": "closed"})
        self.signal("flat")
        self.await_event("order.rejected", "MARKET_CLOSED")
        self.kill(self.node_process)
        self.kill(self.host)
        self.broker.stocks["SPY"] /= 4
        self.post("split", symbol="SPY", new_shares="1", old_shares="4")
        retry_due = time.time() + 1
        self.start_host()
        self.eventually(lambda: time.time() > retry_due)
        self.intercept = lambda path, query: None
        self.start_node("data", "--profile", "profile.yaml")
        self.assertEqual(self.fill()["size"], "5")

    def lose_an_exit_and_move(self, late_orders, intercept=lambda path, query: None):
        """Loses an exit order, and moves to a new broker process that cannot know if the old one is alive. Returns the order."""
        self.edit("adapter.py", '"late_orders": "deadline"', f'"late_orders": {late_orders!r}')
        self.start_account()
        self.buy()
        self.requests.clear()
        self.intercept = lambda path, query: path in ("/order", "/orders") and (503, {"error": "busy"})
        self.signal("flat")
        [lost] = self.eventually(self.placements)
        self.kill(self.node_process)
        self.replace_record()
        self.intercept = intercept
        old, self.port = self.port, free_port()
        for name in ("broker.yaml", "profile.yaml"):
            self.edit(name, f":{old}", f":{self.port}")
        self.start_host()
        self.start_node("data", "--profile", "profile.yaml")
        return lost

    def test_with_order_deadlines_a_missing_order_expires_only_by_the_brokers_clock(self):
        account = {"time": "2020-01-01T00:00:00Z", "cash": "7999.8", "margin": None, "stocks": {"SPY": "20"}}
        lost = self.lose_an_exit_and_move("deadline", lambda path, query: path == "/account" and (200, account))
        deadline = self.events("order.placement")[-1]["placement"]["deadline"]
        self.eventually(lambda: time.time_ns() > deadline + 3e9)
        self.requests.clear()
        self.eventually(lambda: self.requests.count(("GET", "/orders", {"tag": lost["tag"]})) > 2)
        self.await_clean_books()  # the strategies of other products wait for this
        self.assertEqual(self.status()["stuck"], [])
        self.assertNotIn("STILL_IN_DOUBT", self.node("alert", "list"))
        self.assertNotIn(lost["tag"], json.dumps(self.events("order.rejected")))
        self.intercept = lambda path, query: None
        self.assertNotEqual(self.fill()["tag"], lost["tag"])
        self.assertEqual(self.broker.stocks["SPY"], 0)

    def test_with_unique_ids_a_missing_order_is_resent_with_the_same_id_and_survives_a_rejection(self):
        def refuse_the_first_repetition(path, query):
            return path == "/order" and len(self.placements()) == 2 and (400, {"error": "no"})
        lost = self.lose_an_exit_and_move("unique_id", refuse_the_first_repetition)
        self.fill()
        self.await_fills()
        self.assertEqual({placement["tag"] for placement in self.placements()}, {lost["tag"]})
        self.assertEqual((self.broker.stocks["SPY"], self.status()["stuck"]), (0, []))

    def test_without_deadlines_or_unique_ids_an_absent_order_waits_for_an_operator(self):
        lost = self.lose_an_exit_and_move(None)
        self.assertEqual(self.eventually(lambda: self.status().get("stuck"))[0]["product"], "SPY")
        self.await_clean_books()
        self.await_event("system.alert", "ORDER_UNKNOWN")
        self.assertEqual(self.placements(), [lost])
        self.kill(self.host)
        self.tally("broker", "resolve", lost["tag"], "--config", "broker.yaml", "--by", "ada", "--reason", "the laptop is off")
        self.start_host()
        self.fill()
        self.assertEqual(self.broker.stocks["SPY"], 0)

    def test_an_exit_is_retried_after_rejections_while_another_product_is_stuck(self):
        self.edit("broker.yaml", "products: [", "products: [{product: QQQ, symbol: QQQ, lot: 1, tick: 0.01, multiplier: 1}, ")
        self.edit("profile.yaml", "\nproducts:", "\nproducts:\n  - {product: QQQ, lot: 1, tick: 0.01, multiplier: 1}")
        self.edit("adapter.py", '"/trades", since', '"/trades", symbol=params.get("symbol"), since')
        self.edit("adapter.py", '{"tag": params["client_id"]}', '{"tag": params["client_id"], "symbol": params["symbol"]}')
        self.broker.stocks["QQQ"] = Decimal(0)
        self.start_account()
        self.buy()
        self.broker.cash += 5000
        self.node("investor", "deposit", "bob", 5000)
        self.node(*"subscription add bob --investor bob --source s --product QQQ --capital 5000 --risk 0.02 --leverage 1".split())
        refusals = [(409, {"error": "closed"}), (429, {"error": "slow down", "wait_ms": "1"})]

        def intercept(path, query):
            if path in ("/order", "/orders", "/trades") and query.get("symbol", "QQQ" if path == "/trades" else "") == "QQQ":
                return 503, {"error": "busy"}
            return path == "/order" and refusals and refusals.pop()
        self.intercept = intercept
        self.run_tally(*"signal send --source s --product QQQ --direction long --stop 0.1 --data data".split())
        self.signal("flat")
        self.fill()
        self.await_fills()
        self.assertRegex(json.dumps(self.events("order.rejected")), "RATE_LIMITED: slow down.*MARKET_CLOSED: closed")
        self.await_clean_books()
        self.assertEqual([row["product"] for row in self.status()["stuck"]], ["QQQ"])
        self.assertIn("QUERY_REFUSED fills of QQQ", (self.folder / "background.log").read_text())
        self.assertNotIn("BROKER_LOST", (self.folder / "background.log").read_text())


if __name__ == "__main__":
    main()
