"""A base class for tests of protective stops, from a real node to a bundled adapter's mock broker.

Two investors follow one signal source, with a stop distance of 10 %.
"""

import json
import os
import shutil
import time
from decimal import Decimal
from unittest import mock

from accounts import AccountTest
from adapter_support import MockProcess, compiled
from tallystick.rehearsal.clock import HOUR, ShiftedClock

PROFILE = """
account: {{account: demo, currency: {currency}, sharedShortfall: true}}
clock: live
venue: {{venue: mock}}
storage: {{diskReserveMb: 1}}
products: [{{product: X, multiplier: 1, {terms}}}]
tradepicker: {{maxOpenPositions: 3}}
limits: {{positionMax: 9000, orderQuantityMax: 9000, orderNotionalMax: 900000, grossNotionalMax: 900000, leverageMax: 2,
          drawdownMax: 0.9, dailyLossMax: 900000, markAgeMsMax: 864000000}}
signals: {{entryExpiryMs: 300000}}
service: {{broker: broker.yaml, barsMaxMb: 1}}
protection: {{by: ada, stops: {{s: 1}}}}
"""


class StopTest(AccountTest):
    clock = None

    def start_ten_days_ago(self):
        self.clock = ShiftedClock(self.folder / "clock", time.time_ns() - 240 * HOUR, slowdown=1)
        self.enterContext(mock.patch.dict(os.environ, TALLY_CLOCK_FILE=str(self.clock.file)))

    def pass_hours(self, hours):
        self.clock.jump_to(self.clock.now() + int(hours * HOUR))

    def open_stops_account(self, adapter, symbol, currency, terms, bars="1d", **settings):
        code, node = compiled(adapter), ["node"]
        if self.clock:
            node = ["env", f"TALLY_CLOCK_FILE={self.clock.file}", "node", "--import", str(code.parent / "kit/shifted_clock.js")]
        self.mock = MockProcess(self, adapter, node)
        started = self.mock("start", symbols=[symbol], currency=currency, settings=settings, mishaps=False)
        self.price = started["price"]
        self.write("keys.yaml", json.dumps(started["credentials"])).chmod(0o600)
        external = {"command": [*node, str(code / "src/main.js")], "currency": currency, "bars": bars, "pollMs": 200,
                    "keyFile": str(self.folder / "keys.yaml"), "timeoutMs": 120000, "orderWindowMs": 50000,
                    "settings": {**settings, **started["settings"]}}
        self.write("broker.yaml", f"broker: external\ndiskReserveMb: 1\nexternal: {json.dumps(external)}\n"
                   f"products: [{{product: X, symbol: '{symbol}', multiplier: 1, {terms.partition(', margin')[0]}}}]\n")
        self.write("profile.yaml", PROFILE.format(currency=currency, terms=terms))
        self.node = self.start_node("data", "--profile", "profile.yaml")
        cash = int(self.mock("books")["balances"][0]["amount"])
        for name, capital in (("ann", cash * 3 // 5), ("bob", cash * 2 // 5)):
            self.do(f"investor deposit {name} {capital}")
            self.do(f"subscription add {name} --investor {name} --source s --product X --capital {capital} --risk 0.02 "
                    "--leverage 1")
        self.await_clean_books()

    def do(self, command):
        return self.tally(*command.split(), "--data", "data")

    def wait(self, condition):
        """Polls slowly, for a condition that starts a process."""
        return self.eventually(lambda: condition() or time.sleep(0.4))

    def await_clean_books(self):
        self.wait(lambda: self.run_tally("reconcile", "--data", "data").returncode == 0)

    def await_alert(self, text):
        self.wait(lambda: text in json.dumps(self.events("system.alert")))

    def open_orders(self):
        return [order for order in self.mock("books")["orders"] if order["status"] == "open"]

    def fill(self, order, price=None, quantity=None, **more):
        self.mock("fill", client_id=order["client_id"], quantity=quantity or order["quantity"], price=price or self.price, **more)

    def fill_market_order(self):
        order = self.eventually(lambda: [order for order in self.open_orders() if order["type"] == "market"])[0]
        self.fill(order)
        return order

    def send(self, direction):
        self.do(f"signal send --source s --product X --direction {direction} --stop 0.1")

    def enter(self, direction):
        self.send(direction)
        self.fill_market_order()
        return self.await_stop()

    def await_stop(self, *earlier):
        """Returns the only open order, once it is a new stop for the whole position and the journal has its acceptance."""
        known = {order["client_id"] for order in earlier}
        self.eventually(lambda: [order for order in self.open_orders()
                                 if "stop_price" in order and order["client_id"] not in known])
        [stop] = self.open_orders()
        self.wait(lambda: stop["client_id"] in json.dumps(self.events("order.accepted")))
        self.assertEqual(Decimal(stop["quantity"]), abs(sum(self.positions().values())))
        return stop

    def shut_down(self):
        self.node.terminate()
        self.node.wait()

    def boot(self, new_record=False):
        """With `new_record`, the broker process starts with an empty data directory, as it does after a failover."""
        if new_record:
            shutil.rmtree(self.folder / "data/service/demo/broker")
        self.node = self.start_node("data")

    def assert_flat_after(self, orders):
        self.wait(lambda: not any(self.positions().values()))
        self.await_clean_books()
        books = self.mock("books")
        self.assertEqual((len(books["orders"]), self.open_orders(), books["positions"][0]["quantity"]), (orders, [], "0"))
        self.assertEqual(sum(self.equity().values()), Decimal(books["balances"][0]["amount"]))
        self.assertEqual([drift for drift in self.events("system.drift") if drift["kind"] != "cash"], [])
        self.assertEqual(self.mock("traffic")["repeated_cancels"], 0)
        self.do("replay --verify")
