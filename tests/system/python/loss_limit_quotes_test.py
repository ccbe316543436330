"""Commands that check a subscription's loss limit use the current quote, although the account has only daily bars."""

from unittest import mock

from live_marks_test import DailyAccount
from support import main
from tallystick.rehearsal.adapter import Connection
from tallystick.rehearsal.broker import BrokerError


class LossLimitsBetweenBars(DailyAccount):
    """Ann is short 100 shares and Bob is long 100, from a price of 100. The last close is 101, and the quote is 102."""

    def setUp(self):
        super().setUp()
        self.signal("bob", "long")
        self.until(lambda: self.broker.positions["SPY"] == 100)
        self.signal("ann", "short")
        self.until(lambda: self.broker.positions["SPY"] == 0)
        self.go_to(1, 1)
        self.await_problems()

    def subscription(self, action, name, *arguments):
        result = self.run_tally("subscription", action, name, *arguments, "--data", "node")
        return result.stdout + result.stderr if result.returncode else "accepted"

    def assert_both_hold(self):
        self.await_problems()
        self.assertNotIn("LossLimitReached", [event["message"] for event in self.events("pnl.ledger", "node")])
        self.assertEqual(len(self.broker.orders), 2)

    def test_a_release_cannot_take_the_current_equity_below_the_limit(self):
        self.assertEqual(self.subscription("change", "ann", "--loss-limit", 49000), "accepted")
        self.go_to(1, 16)
        self.assertIn("LOSS_LIMIT_OUT_OF_RANGE", self.subscription("release", "ann", 850))
        self.assertEqual(self.subscription("release", "ann", 750), "accepted")
        self.assert_both_hold()

    def test_a_limit_above_the_current_equity_is_denied(self):
        self.go_to(1, 16)
        self.assertIn("LOSS_LIMIT_OUT_OF_RANGE", self.subscription("change", "ann", "--loss-limit", 49850))

    def test_a_new_limit_is_not_triggered_by_the_last_close(self):
        self.go_to(1, 16)
        self.command("statement", "bob")
        self.assertEqual(self.subscription("change", "bob", "--loss-limit", 50150), "accepted")
        self.assert_both_hold()

    def test_lowering_a_limit_does_not_trigger_the_old_one(self):
        self.assertEqual(self.subscription("change", "ann", "--loss-limit", 49850), "accepted")
        self.go_to(1, 16)
        self.assertEqual(self.subscription("change", "ann", "--loss-limit", 49000), "accepted")
        self.assert_both_hold()

    def test_a_release_without_a_limit_does_not_trigger_another_investors_limit(self):
        self.assertEqual(self.subscription("change", "ann", "--loss-limit", 49850), "accepted")
        self.go_to(1, 16)
        self.assertEqual(self.subscription("release", "bob", 100), "accepted")
        self.assert_both_hold()

    def test_an_old_quote_triggers_no_limit_when_the_new_one_fails(self):
        self.assertEqual(self.subscription("change", "ann", "--loss-limit", 49850), "accepted")
        self.go_to(1, 16)
        self.command("statement", "ann")
        self.go_to(1, 17)
        with mock.patch.object(Connection, "on_quote", side_effect=BrokerError("outage", "503")) as quote:
            self.assertEqual(self.subscription("change", "bob", "--loss-limit", 40000), "accepted")
            self.assertTrue(quote.called)
        self.assert_both_hold()

    def test_an_old_quote_triggers_no_limit_although_entries_may_use_it(self):
        self.command("risk", "set", "markAgeMsMax=864000000")
        self.test_an_old_quote_triggers_no_limit_when_the_new_one_fails()


if __name__ == "__main__":
    main()
