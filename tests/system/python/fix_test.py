"""Reconciliation over FIX, with a node and a broker that does or does not report its positions."""

import json
import shutil
import socket
import threading
import time

from broker_rig import BrokerTest
from support import ROOT, main


class FixBroker:
    """Fills every order at 100. It starts its sequence numbers again when the client does."""

    def __init__(self, reports_positions, position=0):
        self.reports_positions, self.position, self.sides, self.sent = reports_positions, position, [], 0
        self.withholds, self.withheld = False, []  # fills that it sends only after the next logon
        self.server = socket.create_server(("127.0.0.1", 0))
        threading.Thread(target=self.serve, daemon=True).start()

    def serve(self):
        try:
            while True:
                with self.server.accept()[0] as self.connection:
                    self.converse()
        except OSError:
            pass

    def converse(self):
        unread, message = b"", {}
        try:
            while data := self.connection.recv(4096):
                *fields, unread = (unread + data).split(b"\x01")
                for tag, value in (field.decode().split("=", 1) for field in fields):
                    message[int(tag)] = value
                    if tag == "10":
                        self.respond(message)
                        message = {}
        except ConnectionError:
            pass

    def send(self, kind, fields):
        self.sent += 1
        header = {35: kind, 34: self.sent, 49: "BROKER", 56: "YOURS", 52: time.strftime("%Y%m%d-%H:%M:%S", time.gmtime())}
        body = "".join(f"{tag}={value}\x01" for tag, value in (header | fields).items())
        text = f"8=FIX.4.4\x019={len(body)}\x01{body}".encode()
        self.connection.sendall(text + f"10={sum(text) % 256:03}\x01".encode())

    def respond(self, request):
        kind = request[35]
        if kind == "A":
            self.sent = 0 if request[34] == "1" else self.sent
            self.send("A", {98: 0, 108: request[108]})
            while self.withheld:
                self.send("8", self.withheld.pop())
        elif kind == "1":
            self.send("0", {112: request[112]})
        elif kind == "5":
            self.send("5", {})
        elif kind == "D":
            self.sides.append(request[54])
            self.position += int(request[38]) * (1 if request[54] == "1" else -1)
            number = len(self.sides)
            fill = {37: number, 11: request[11], 17: number, 150: "F", 39: 2, 55: "SPY", 54: request[54], 32: request[38],
                    31: 100, 14: request[38], 151: 0}
            if self.withholds:
                self.withheld.append(fill)
            else:
                self.send("8", fill)
        elif kind == "AN" and self.reports_positions:
            self.send("AP", {710: request[710], 727: 1, 728: 0, 55: "SPY", 702: 1, 703: "TOT", 704: max(self.position, 0),
                             705: max(-self.position, 0)})
        elif kind != "0":
            self.send("j", {45: request[34], 372: kind, 380: 3})


class FixReconciliation(BrokerTest):
    def begin(self, **behaviour):
        self.venue = FixBroker(**behaviour)
        self.addCleanup(self.venue.server.close)
        text = (ROOT / "cfg/brokers/fix.yaml").read_text()
        start, end = (time.strftime("%H:%M:%S", time.gmtime(time.time() + offset)) for offset in (-3600, 3600))
        for old, new in {"venue: fix": "venue: test\ndiskReserveMb: 1", "127.0.0.1:4720": self.listen, "22:05:00": start,
                         '"22:00:00"': f'"{end}"', "9443": str(self.venue.server.getsockname()[1])}.items():
            text = text.replace(old, new)
        self.write("broker.yaml", text)
        self.start_broker("fix")
        self.start_account()

    def show_price(self):
        now = time.time_ns()
        bar = {"message": "BarObserved", "schema_version": 1, "product": "SPY", "volume": "1", "opened_at": now - 10**9,
               "closed_at": now} | dict.fromkeys(("open", "high", "low", "close"), "100")
        with socket.create_connection(self.listen.split(":")) as connection, connection.makefile("rw") as lines:
            print(json.dumps({"op": "show", "number": 1, "source": "test", "bars": [bar]}), file=lines, flush=True)
            self.assertTrue(json.loads(lines.readline())["accepted"])

    def close_after_losing_the_directory(self, reports_positions):
        self.begin(reports_positions=reports_positions)
        self.show_price()
        self.join("ann", 10000)
        self.assertEqual(self.reconcile()["verified"], reports_positions)
        self.signal("ann", "long")
        self.wait_for_orders("filled")
        self.kill(self.broker)
        shutil.rmtree(self.folder / "record")
        self.start_broker("fix")
        self.assertEqual(self.reconcile()["drifts"], [])
        self.signal("ann", "flat")
        self.wait_for_orders("filled", "filled")
        self.assertEqual(self.reconcile()["drifts"], [])
        self.signal("ann", "short")
        self.wait_for_orders("filled", "filled", "filled")
        self.assertEqual((self.venue.position, self.venue.sides), (-20, ["1", "2", "5"]))

    def test_an_exit_is_not_resent_if_its_fill_arrives_after_the_broker_directory_is_replaced(self):
        self.begin(reports_positions=True)
        self.show_price()
        self.join("ann", 10000)
        self.reconcile()
        self.signal("ann", "long")
        self.wait_for_orders("filled")
        self.venue.withholds = True
        self.signal("ann", "flat")
        self.eventually(lambda: self.venue.withheld)
        self.kill(self.broker)
        shutil.rmtree(self.folder / "record")
        self.start_broker("fix")
        self.wait_for_orders("filled", "filled")
        self.assertEqual((self.reconcile()["drifts"], self.venue.sides), ([], ["1", "2"]))

    def test_a_broker_position_missing_from_the_books_is_a_reconciliation_break(self):
        self.begin(reports_positions=True, position=100)
        self.assertEqual([drift["reported"] for drift in self.reconcile()["drifts"]], ["100"])

    def test_a_position_can_be_closed_after_the_adapter_has_lost_its_directory(self):
        self.close_after_losing_the_directory(reports_positions=True)

    def test_without_position_reports_a_position_can_be_closed_but_reconciliation_is_never_clean(self):
        self.close_after_losing_the_directory(reports_positions=False)
        output = self.do("reconcile")
        self.assertIn("Nothing was verified", output)
        self.assertIn("--statement", output)
        self.assertNotIn("clean", output)


if __name__ == "__main__":
    main()
