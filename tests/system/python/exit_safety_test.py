"""An exit sells only its owner's position, although orders time out and somebody trades by hand."""

import re
import shlex
import time
from datetime import datetime

from external_rig import ExternalTest
from support import main

TIMEOUT = 504, {"error": "timed out"}


class ExitSafety(ExternalTest):
    def start_two_holders(self, **capabilities):
        """Ann follows the source `s`, and Bob follows `t`. Each holds 20 shares."""
        self.edit("broker.yaml", "pollMs: 20", "pollMs: 300\n  orderWindowMs: 3000")
        self.edit("adapter.py", '"late_orders": "deadline"', f"**{capabilities!r}")
        self.placed, self.refusal, self.lists_fills, route = [], None, True, self.broker.route

        def failing_route(verb, path, query, key):
            if verb == "POST":
                self.placed.append(query)
            if path == "/trades" and not self.lists_fills:
                return TIMEOUT
            return verb == "POST" and self.refusal or route(verb, path, query, key)
        self.broker.route = failing_route
        self.start_account()
        self.buy()
        self.node("investor", "deposit", "bob", 10000)
        self.broker.cash += 10000
        self.node(*"subscription add b --investor bob --source t --product SPY --capital 10000 --risk 0.02 --leverage 1".split())
        self.send("t", "long", "--stop", "0.1")
        self.fill()
        self.await_fills()

    def send(self, source, *direction):
        self.start("tally", "signal", "send", "--data", "data", "--source", source, "--product", "SPY", "--direction", *direction)

    def lose_order(self, *direction):
        self.placed, self.refusal = [], TIMEOUT
        self.send("s", *direction)
        lost = self.eventually(lambda: self.placed)[0]
        with self.broker.lock:
            self.refusal = None
        return lost

    def execute(self, tag, side, size, listed=True):
        with self.broker.lock:
            self.broker.place({"tag": tag, "symbol": "SPY", "side": side, "size": size})
            self.broker.control("fill", client_id=tag, quantity=size, price="100", late=not listed)
            if not listed:
                self.broker.orders[-1]["tag"] = "unlisted"

    def test_an_exit_is_resent_with_the_same_order_id_if_the_broker_deduplicates_ids(self):
        self.start_two_holders(late_orders="unique_id", grace_ms="600000")
        lost = self.lose_order("flat")
        self.assertEqual(self.fill()["tag"], lost["tag"])

    def test_an_exit_gets_a_new_id_only_after_the_grace_period_and_a_late_duplicate_fill_is_bought_back(self):
        self.start_two_holders(grace_ms="8000")
        lost = self.lose_order("flat")
        self.assertNotEqual(self.fill()["tag"], lost["tag"])
        self.assertGreater(time.time(), datetime.fromisoformat(lost["expires"]).timestamp() + 8)
        self.await_fills()
        self.execute(lost["tag"], "sell", "20")
        self.assertEqual(self.fill()["side"], "buy")
        self.await_event("system.alert", "ORDER_ARRIVED_LATE")
        self.assertEqual((self.broker.stocks["SPY"], self.events("order.mismatch")), (20, []))

    def test_an_exit_visible_only_in_the_brokers_position_stays_unconfirmed_but_blocks_no_other_exit(self):
        self.start_two_holders()
        lost = self.lose_order("flat")
        self.execute(lost["tag"], "sell", "20", listed=False)
        self.assertIn("position has moved by 20", self.eventually(lambda: self.status().get("stuck"))[0]["reason"])
        self.send("t", "flat")
        self.fill()
        self.broker.orders[2]["tag"] = lost["tag"]
        self.broker.control("release")
        self.await_fills()
        self.await_clean_books()
        self.assertEqual((len(self.placed), self.broker.stocks["SPY"]), (2, 0))

    def test_an_entry_that_is_no_longer_needed_ends_and_its_late_fill_goes_to_its_subscription(self):
        self.start_two_holders(late_orders="unique_id")
        self.send("s", "flat")
        self.fill()
        self.await_fills()
        lost = self.lose_order("long", "--stop", "0.1")
        self.refusal = TIMEOUT
        self.await_event("order.unknown", lost["tag"])
        self.send("s", "flat")
        self.await_event("order.canceled", lost["tag"])
        self.refusal = None
        self.execute(lost["tag"], "buy", lost["size"])
        self.fill()
        self.await_fills()
        self.assertEqual((self.broker.stocks["SPY"], self.events("order.mismatch")), (20, []))

    def test_a_manual_sale_during_an_outage_is_not_repeated_and_the_suggested_command_assigns_it(self):
        self.start_two_holders()
        self.refusal = 400, {"error": "no"}
        self.send("s", "flat")
        self.await_event("order.rejected", "VENUE_REJECTED")
        self.kill(self.node_process)
        self.kill(self.host)
        self.refusal = None
        self.execute("web", "sell", "15")
        self.start_host()
        self.start_node("data", "--profile", "profile.yaml")
        self.assertEqual(self.fill()["size"], "5")
        self.assertIn("EXIT_HELD", [alert["rule"] for alert in self.events("system.alert")])
        remedy = self.eventually(lambda: re.search(r"`tally (drift resolve[^`]*exit made[^`]*)`",
                                                   self.run_tally("status", "--data", "data", "--json").stdout))[1]
        self.tally(*shlex.split(remedy))
        self.send("t", "flat")
        self.fill()
        self.assertEqual(self.broker.stocks["SPY"], 0)

    def test_a_manual_sale_visible_only_in_the_brokers_position_is_not_repeated(self):
        self.start_two_holders()
        self.refusal = 400, {"error": "no"}
        self.send("s", "flat")
        self.await_event("order.rejected", "VENUE_REJECTED")
        self.execute("web", "sell", "15", listed=False)
        time.sleep(0.5)  # a retry may have been checked already
        self.refusal = None
        self.assertEqual(self.fill()["size"], "5")

    def test_if_fills_cannot_be_read_an_exit_is_delayed_and_then_sent_with_an_alert(self):
        self.start_two_holders()
        self.kill(self.host)
        self.lists_fills = False
        self.start_host()
        self.send("s", "flat")
        self.await_event("order.rejected", "latest trades")
        time.sleep(20)  # an exit waits for 30 s
        self.assertEqual(self.fill()["size"], "20")
        self.await_event("system.alert", "EXIT_UNCHECKED")


if __name__ == "__main__":
    main()
