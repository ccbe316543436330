"""Pending entries, the list of mismatches and late entries, through the command line."""

import json
import re

from support import ROOT, ProgramTest, main

START = 1704153600
CONTRACT = "ES-2024-03-15"
PRODUCTS = [{"product": name, "lot": 1, "tick": 0.01, "multiplier": 1} for name in ("BTC-USD", "ES", CONTRACT)]


class PendingEntries(ProgramTest):
    def open_account(self, extra):
        profile = (ROOT / "cfg/default.yaml").read_text().replace("diskReserveMb: 512", "diskReserveMb: 16")
        profile = re.sub(r"(?ms)^products:.*?(?=^\w)", f"products: {json.dumps(PRODUCTS)}\n", profile)
        self.node = self.start_node("data", "--profile", self.write("profile.yaml", profile + extra))
        self.play(0)
        self.join("ann")

    def join(self, name, product="BTC-USD"):
        self.settled("investor", "deposit", name, 10000)
        self.settled("subscription", "add", name, "--investor", name, "--source", "tips", "--product", product,
                     "--capital", 10000, "--risk", 0.01, "--leverage", 1)

    def play(self, minute, product="BTC-USD"):
        bar = f"time,open,high,low,close,volume\n{START + 60 * minute},100,100,100,100,100000\n"
        self.settled("play", "--bars", f"{product}={self.write('bar.csv', bar)}")

    def signal_on_stale_price(self):
        self.play(10, "ES")
        return self.settled("signal", "send", "--source", "tips", "--product", "BTC-USD", "--direction", "long", "--stop", 0.1)

    def mismatches(self):
        rows = json.loads(self.settled("subscription", "mismatches", "--json"))["mismatches"]
        return [(row["subscription"], row["status"], row["rule"]) for row in rows]

    def test_an_external_signal_is_not_retried_by_default(self):
        self.open_account("")
        self.assertNotIn("pending", self.signal_on_stale_price())
        self.play(11)
        self.assertEqual(self.mismatches(), [("ann", "missed", "MARK_STALE")])

    def test_a_pending_entry_survives_a_crash(self):
        self.open_account("signals: {entryExpiryMs: 300000}\n")
        self.assertIn("is pending", self.signal_on_stale_price())
        self.kill(self.node)
        self.start_node("data", "--profile", "profile.yaml")
        self.assertEqual(self.mismatches(), [("ann", "pending", "MARK_STALE")])
        self.play(11)
        self.play(12)
        self.assertEqual(self.mismatches(), [])

    def test_a_command_reports_the_pending_entry_that_it_cancels(self):
        self.open_account("signals: {entryExpiryMs: 300000}\n")
        self.join("bob")
        self.join("cy")
        self.signal_on_stale_price()
        for name, command in (("ann", "investor withdraw ann 1000000 --immediate --as-typed"),
                              ("bob", "flatten --investor bob --yes"), ("cy", "halt --reason test")):
            self.assertEqual(re.findall(r"cancelled the pending entry of (\w+)", self.settled(*command.split())), [name])

    def test_an_expired_entry_and_a_new_investor_enter_late(self):
        self.open_account("signals: {entryExpiryMs: 300000}\n")
        self.signal_on_stale_price()
        self.play(20)
        self.join("bob")
        self.assertEqual(self.mismatches(), [("ann", "missed", "ENTRY_EXPIRED"), ("bob", "missed", "JOINED_LATE")])
        self.assertIn("ENTRY_EXPIRED", [alert["rule"] for alert in self.events("system.alert")])
        for minute, name in enumerate(("ann", "bob"), 21):
            self.assertIn("target position of 10 BTC-USD", self.settled("subscription", "enter", name))
            self.play(minute)
        self.assertEqual(self.settled("subscription", "mismatches"), "Every subscription follows its source.\n")
        self.assertIn("ALREADY_ENTERED", self.run_tally("subscription", "enter", "bob", "--data", "data").stderr)

    def test_a_late_entry_moves_a_new_subscription_to_the_contract_of_its_source(self):
        self.open_account("")
        self.play(1, CONTRACT)
        self.settled("signal", "send", "--source", "tips", "--product", CONTRACT, "--direction", "long", "--stop", 0.1)
        self.join("bob", "ES")
        self.assertEqual(self.mismatches(), [("bob", "missed", "JOINED_LATE")])
        self.assertIn(f"target position of 10 {CONTRACT}", self.settled("subscription", "enter", "bob"))


if __name__ == "__main__":
    main()
