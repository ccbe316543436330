"""The status reports positions that differ from their targets, and its printed remedies resolve the problems."""

import json
import shlex
from decimal import Decimal
from unittest import mock

import live_marks_test
from support import main
from tallystick.rehearsal.adapter import Connection
from tallystick.rehearsal.broker import BrokerError, MockBroker
from tallystick.rehearsal.clock import SECOND


class Remedies(live_marks_test.DailyAccount):
    def problem(self, code):
        hosted = json.loads(self.run_tally("status", "--json", "--data", "node").stdout)["accounts"][0]["hosted"]
        return next(row for row in hosted["problems"] if row["code"] == code)

    def run_remedy(self, code, choice=0):
        return self.run_tally(*shlex.split(self.problem(code)["commands"][choice])[1:])

    def positions_held(self):
        return [row["position"] for row in json.loads(self.command("subscription", "list", "--json"))]

    def alerts(self, rule):
        return [(row["subject"], row["severity"]) for row in json.loads(self.command("alert", "list", "--all", "--json"))
                if row["rule"] == rule]

    def test_status_reports_a_missed_entry_once_until_it_is_entered_late_or_accepted(self):
        self.command("subscription", "add", "bob-2", "--investor", "bob", "--source", "ann", "--product", "SPY",
                     "--capital", 50000, "--risk", "0.02", "--leverage", 1)
        self.command("risk", "set", "grossNotionalMax=5000")
        self.signal("ann", "long")
        self.await_problems("ENTRY_MISSED")
        self.assertRegex(self.problem("ENTRY_MISSED")["text"], "ann, bob-2.*GROSS_NOTIONAL_EXCEEDED.*limit is 5,000")
        self.assertEqual(self.alerts("ENTRY_MISSED"), [("ann SPY", "warning")])
        self.assertEqual(self.run_remedy("ENTRY_MISSED", 1).returncode, 3)
        self.assertEqual(self.run_remedy("ENTRY_MISSED").returncode, 0)
        self.await_problems()
        for code, *options in ((2, "--source", "ann"), (5, "--source", "ann", "--product", "SPY")):
            self.assertEqual(self.run_tally("subscription", "enter", *options, "--data", "node").returncode, code)

        self.command("risk", "set", "grossNotionalMax=50000")
        with mock.patch.object(MockBroker, "place", side_effect=BrokerError("rejected", "account restricted")):
            rejected = self.run_tally("subscription", "enter", "ann", "--data", "node")
        self.assertEqual((rejected.returncode, "account restricted" in rejected.stderr), (3, True))
        self.await_problems("ENTRY_MISSED")
        self.assertEqual((self.run_remedy("ENTRY_MISSED").returncode, self.broker.positions["SPY"]), (0, 100))

        self.command("halt", "--investor", "bob")
        self.assertIn("bob", self.problem("TRADING_HALTED")["text"])  # at once, not with the next periodic check
        self.signal("bob", "long")
        self.await_problems("TRADING_HALTED")
        self.assertEqual(self.run_remedy("TRADING_HALTED").returncode, 0)
        self.await_problems()

    def test_an_overdue_exit_cannot_be_dismissed_and_clears_when_the_manual_trade_is_assigned(self):
        for name, total in (("ann", 100), ("bob", 200)):
            self.signal(name, "long")
            self.until(lambda: self.broker.positions["SPY"] == total)
        with mock.patch.object(MockBroker, "place", side_effect=BrokerError("rejected", "account restricted")):
            self.signal("ann", "flat")
            self.await_problems("PRODUCT_STUCK")
            self.broker.advance_to(self.broker.clock.now() + 300 * SECOND)
            self.until(lambda: self.alerts("EXIT_OVERDUE") == [("ann SPY", "critical")])
            self.assertIn("EXIT_INCOMPLETE", self.run_tally("subscription", "accept", "ann", "--data", "node").stderr)
            self.broker.trade_by_hand("SPY", Decimal(-110))
            self.await_problems("EXIT_HELD", "EXIT_OVERDUE", "DRIFT_OPEN")
            self.assertEqual(self.run_remedy("EXIT_OVERDUE").returncode, 0)
        self.broker.advance_to(self.broker.clock.now() + 70 * SECOND)
        self.until(lambda: self.positions_held() == ["0", "100"])  # Ann has bought the excess back
        self.await_problems()
        self.broker.trade_by_hand("SPY", Decimal(-20))
        self.await_problems("DRIFT_OPEN")
        self.assertEqual(self.run_remedy("DRIFT_OPEN").returncode, 0)
        self.await_problems("ENTRY_MISSED")
        self.assertIn("holds 80 of 100", self.problem("ENTRY_MISSED")["text"])
        self.assertEqual((self.run_remedy("ENTRY_MISSED").returncode, self.positions_held()), (0, ["0", "100"]))

    def test_no_command_books_a_sale_that_was_not_reported_or_guesses_its_owner(self):
        for name, direction, total in (("ann", "long", 100), ("bob", "long", 200), ("ann", "flat", 100)):
            self.signal(name, direction)
            self.until(lambda: self.broker.positions["SPY"] == total)
        self.broker.trade_by_hand("SPY", Decimal(-20))
        self.await_problems("DRIFT_OPEN")
        self.assertEqual(self.problem("DRIFT_OPEN")["commands"], [])  # it may be a late fill of Ann's exit
        self.broker.trade_by_hand("SPY", Decimal(20))
        self.until(lambda: "DRIFT_OPEN" not in self.run_tally("status", "--data", "node").stdout)
        self.broker.positions["SPY"] = Decimal(0)
        self.run_tally("reconcile", "--data", "node")
        self.signal("bob", "flat")
        self.await_problems("EXIT_HELD", "DRIFT_OPEN")
        self.assertEqual(self.problem("EXIT_HELD")["commands"], [])
        self.assertRegex(self.problem("EXIT_HELD")["remedy"], "no such trade.*fact split.*transfer.*--assign bob --price PRICE")

    def test_no_command_gives_a_purchase_to_the_holders(self):
        for name, total in (("ann", 100), ("bob", 200)):
            self.signal(name, "long")
            self.until(lambda: self.broker.positions["SPY"] == total)
        self.command("subscription", "change", "bob", "--active", "false")
        self.signal("bob", "flat")
        self.until(lambda: self.broker.positions["SPY"] == 100)
        self.broker.trade_by_hand("SPY", Decimal(20))
        self.await_problems("DRIFT_OPEN")
        self.assertEqual(self.problem("DRIFT_OPEN")["commands"], [])

    def test_an_entry_is_missed_if_it_is_signalled_before_a_manual_exit_is_assigned(self):
        self.signal("ann", "long")
        self.until(lambda: self.broker.fills)
        self.broker.trade_by_hand("SPY", Decimal(-100))
        self.await_problems("DRIFT_OPEN")
        self.signal("ann", "flat")
        self.await_problems("EXIT_HELD", "DRIFT_OPEN")
        self.signal("ann", "long")
        self.assertEqual(self.run_remedy("DRIFT_OPEN").returncode, 0)
        self.await_problems("ENTRY_MISSED")

    def test_a_partial_entry_names_the_rejection_and_a_forbidden_short_gets_no_late_entry(self):
        place = MockBroker.place

        def place_up_to_85(broker, client_id, product, quantity, *rest):
            if quantity > 85:
                raise BrokerError("insufficient_funds", "no buying power")
            return place(broker, client_id, product, quantity, *rest)
        self.command("risk", "set", "allowShort=false")
        self.signal("bob", "short")
        with mock.patch.object(MockBroker, "place", place_up_to_85):
            self.signal("ann", "long")
            self.await_problems("ENTRY_MISSED")
        self.assertRegex(self.problem("ENTRY_MISSED")["text"], "INSUFFICIENT_FUNDS.* of 100")
        self.assertRegex(self.run_tally("status", "--data", "node").stdout, "position of bob.*\n *-> See ")
        self.assertEqual((self.run_remedy("ENTRY_MISSED", 1).returncode, self.broker.positions["SPY"]), (0, 100))

    def test_status_reports_an_expiring_api_key_until_it_is_replaced(self):
        account = Connection.on_account
        for expiry, *codes in (("2024-02-05T00:00:00Z", "KEY_EXPIRING"), ("2024-04-05T00:00:00Z",)):
            with mock.patch.object(Connection, "on_account", lambda *request: {**account(*request), "key_expires": expiry}):
                self.command("reconcile")
                self.await_problems(*codes)


if __name__ == "__main__":
    main()
