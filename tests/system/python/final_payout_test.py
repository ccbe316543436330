"""Tests of payouts, period closes (seals), reserves and write-offs, at a broker that reports its cash balance."""

import json
import shlex
import socketserver
import threading
from datetime import datetime

import lifecycle_test
from support import main


class DatedBroker(lifecycle_test.HoldingBroker):
    """Lets a test send bars to the node's session, and omit the balance."""

    def send(self, **line):
        if line["op"] == "welcome":
            self.server.session = self
        if self.server.cash is None:
            line.get("message", {}).pop("cash", None)
        super().send(**line)


class FinalPayouts(lifecycle_test.Fund):
    def setUp(self):
        super().setUp()
        self.broker = broker = socketserver.ThreadingTCPServer(("127.0.0.1", 0), DatedBroker)
        broker.daemon_threads, broker.cash, broker.spy, broker.session = True, "0", "0", None
        self.addCleanup(broker.server_close)
        self.addCleanup(broker.shutdown)
        threading.Thread(target=broker.serve_forever, daemon=True).start()
        self.open(replace=[("\nvenue:", f"\nvenue:\n  address: 127.0.0.1:{broker.server_address[1]}\n  #")])
        self.eventually(lambda: broker.session)
        self.run_line("reconcile")
        self.day("2026-03-02")
        self.book("investor deposit ann 100000", 100000)
        self.run_line("reconcile")

    def day(self, date):
        seconds = int(datetime.fromisoformat(date + "T12:00+00:00").timestamp())
        bar = {"message": "BarObserved", "product": "SPY", "opened_at": (seconds - 60) * 10**9, "closed_at": seconds * 10**9,
               **dict.fromkeys(("open", "high", "low", "close", "volume"), "100")}
        self.broker.session.send(op="bars", number=seconds, bars=[bar])
        self.eventually(lambda: self.json("time")["now"].startswith(date))

    def book(self, line, cash):
        self.broker.cash = str(int(self.broker.cash) + cash)
        self.run_line(line)

    def await_task(self, code):
        self.eventually(lambda: f'"{code}"' in self.run_tally("status", "--json", "--data", "data").stdout)

    def cash_tasks(self):
        status = json.loads(self.run_tally("status", "--json", "--data", "data").stdout)
        return [task for task in status["accounts"][0]["hosted"]["tasks"] if task["code"].startswith(("CASH", "TRANSFER"))]

    def follow(self, text):
        """Reconciles, runs the first command of the task that has this text, and expects that to end all tasks."""
        self.run_tally("reconcile", "--data", "data")
        task, = self.eventually(lambda: [task for task in self.cash_tasks() if text in task["text"] + task["remedy"]])
        self.tally(*shlex.split(task["remedy"].split("`")[1])[1:])
        self.run_line("reconcile")
        self.eventually(lambda: not any(task["severity"] != "info" or not task.get("is_alert") for task in self.cash_tasks()))

    def test_a_loss_masked_by_a_pending_deposit_is_held_back_and_reported_once_the_deposit_is_confirmed(self):
        self.book("investor deposit bob 20000", 20000 - 12000)
        self.assertIn("does not show which transfers", self.run_line("reconcile"))
        self.assertEqual(self.json("statement ann")["investors"][0]["suspense"], "10000")
        self.await_task("TRANSFER_OPEN")
        self.assertEqual([task["severity"] for task in self.cash_tasks() if "may be missing" in task["text"]], ["info"])
        self.day("2026-03-10")
        self.eventually(lambda: [task["severity"] for task in self.cash_tasks() if task["code"] == "CASH_MISSING"] == ["warning"])
        self.run_line("transfer confirm 1000002")
        self.await_task("CASH_MISSING")
        self.refused("reconcile")
        self.eventually(lambda: "12,000.00 USD is missing" in str(self.cash_tasks()))

    def test_suggested_commands_resolve_wire_fees_and_a_payout_sent_before_it_was_booked(self):
        self.book("investor deposit bob 10000", 9975)
        self.follow("fee of 25.00 USD for transfer 1000002")
        self.run_line("investor withdraw bob 1000")
        self.book("transfer sent 1000003", -1030)
        self.follow("fee of 30.00 USD for transfer 1000003")
        self.book("investor withdraw bob 5000", -5000)
        self.follow("already sent")
        self.assertEqual(self.equity(), {"ann": 100000, "bob": 3945})
        self.assertEqual(self.json("transfer list"), [])
        self.run_line("replay --verify")

    def test_a_pending_deposit_becomes_an_operator_task_after_five_working_days(self):
        self.run_line("investor deposit bob 700")
        self.day("2026-03-08")
        self.run_line("reconcile")
        self.assertEqual(self.cash_tasks(), [])
        self.day("2026-03-09")
        self.follow("has not arrived since 2026-03-02")
        self.assertEqual(self.equity().get("bob", 0), 0)

    def test_a_reversed_deposit_must_be_released_from_its_subscription(self):
        self.book("investor deposit bob 1500", 1500)
        self.run_line("subscription add bob --investor bob --source desk --product SPY --capital 1500 --risk 1 --leverage 1")
        self.run_line("reconcile")
        self.book("transfer reverse 1000002 --reason returned", -1500)
        self.await_task("CASH_OVERDRAWN")
        self.follow("use 1,500.00 USD of other investors")

    def test_a_second_payment_of_the_same_amount_needs_a_matching_broker_balance_or_a_flag(self):
        self.run_line("transfer policy --on")
        self.run_line("transfer announce ann 500")
        self.book("investor deposit ann 500", 500)
        self.assertIn("DEPOSIT_DUPLICATE", self.refused("transfer", "confirm", "2"))
        self.book("transfer confirm 2", 500)
        self.assertIn("DEPOSIT_DUPLICATE", self.refused("investor", "deposit", "ann", "500"))
        self.book("investor deposit ann 500 --key third", 500)
        self.run_line("investor deposit ann 500 --another")
        self.day("2026-03-20")
        self.assertIn("already processed", self.run_line("investor deposit ann 500 --key third"))
        self.assertEqual(self.equity(), {"ann": 102000})

    def test_status_asks_the_operator_for_the_unknown_pnl_of_a_liquidation(self):
        self.broker.cash = None
        self.broker.session.send(op="report", number=0, message={
            "message": "VenueFactReported", "execution": "x1", "account": "demo", "product": "SPY", "quantity": "-50",
            "price": "70", "amount": "0", "currency": "", "cause": "liquidation", "at": 0})
        self.eventually(lambda: "P&L is unknown" in self.run_tally("status", "--data", "data").stdout)
        self.run_line("fact charge 1500 --investor ann")
        self.run_line("drift resolve 2 --investor ann --reason booked")
        self.eventually(lambda: "CASH_UNASSIGNED" not in self.run_tally("status", "--data", "data").stdout)
        self.assertEqual(self.summary("ann", "2026")["closing_equity"], 98500)
        self.run_line("replay --verify")

    def test_status_never_suggests_assigning_a_deposit_that_is_in_transit(self):
        self.book("investor deposit bob 5000", -900)
        self.run_tally("reconcile", "--data", "data")
        self.eventually(lambda: "At least 900.00 USD is missing" in self.run_tally("status", "--data", "data").stdout)
        self.assertNotIn("drift resolve", self.run_tally("status", "--data", "data").stdout)

    def test_withdrawals_and_period_closes_detect_missing_cash_automatically(self):
        self.assertIn("paid 1,000.00", self.run_line("investor withdraw ann 1000"))
        self.day("2026-05-02")
        self.broker.cash = "39000"
        self.assertIn("CASH_MISSING", self.refused("period", "close", "2026-03"))
        self.run_line("period close 2026-03 --reason disputed")
        for form in ("text", "csv", "html"):
            self.assertRegex(self.run_line(f"statement ann --period 2026-03 --format {form}"),
                             "60,000.00 USD is missing.*disputed")
        self.broker.cash = "99000"
        self.serve("ada")
        self.assertEqual(json.loads(self.ok("ada", "periods", {"period": "2026-04"}))["seal"]["note"], "")
        self.broker.cash = "98000"
        self.assertIn("not paid yet (CASH_MISSING)", self.run_line("investor withdraw ann 1000"))
        self.await_task("WITHDRAWAL_WAITING")
        self.broker.cash = "99500"
        self.assertIn("but a cash difference is open", self.run_line("reconcile"))
        self.await_task("MONEY_TO_SEND")
        self.assertEqual([(row["amount"], row["status"]) for row in self.json("transfer list")], [("1000", "collected")])
        self.run_line("replay --verify")

    def test_a_debt_is_written_off_and_its_interest_is_reserved(self):
        self.book("investor deposit cy 1000", 1000)
        self.book("fact charge 37000 --investor cy", -37000)
        self.day("2026-03-12")
        self.assertIn("ann bears 36,000.00", self.run_line("investor write-off cy --reason gone"))
        self.assertEqual(self.summary("ann", "2026"), {"deposits": 100000, "write_offs": -36000, "closing_equity": 64000})
        self.book("investor deposit cy 40000", 40000)
        self.run_line("investor write-off cy --undo --reason paid")
        self.assertEqual(self.json("investor close cy --yes")["remaining"], "150")
        self.await_task("RESERVE_HELD")
        self.run_line("investor release-reserve cy")
        self.eventually(lambda: [row["amount"] for row in self.json("transfer list")] == ["3850", "150"])
        self.assertNotIn("LEAVER_TO_PAY", self.run_tally("status", "--json", "--data", "data").stdout)
        self.run_line("undo withdrawal 2 --reason wait")
        self.await_task("LEAVER_TO_PAY")
        self.assertEqual(self.json("investor close cy --yes")["paid"], "150")
        self.assertEqual(self.equity(), {"ann": 100000, "cy": 0})

    def test_status_names_the_debtor_whose_cost_reserve_delays_another_investors_final_payout(self):
        self.book("investor deposit bob 100000", 100000)
        self.book("investor deposit cy 1000", 1000)
        self.book("fact charge 37000 --investor cy", -37000)
        self.day("2026-03-12")
        self.run_line("investor write-off cy --reason gone")
        self.assertEqual(self.json("investor close bob --yes")["remaining"], "75")
        self.await_task("RESERVE_HELD")
        status = self.run_tally("status", "--data", "data").stdout
        self.assertIn("tally investor release-reserve cy", status)
        self.assertNotIn("LEAVER_TO_PAY", status)
        self.run_line("investor release-reserve cy")
        self.eventually(lambda: self.equity()["bob"] == 0)


class LiveClock(lifecycle_test.Fund):
    def test_a_manual_booking_is_reconciled_without_a_command(self):
        def await_text(text, shown=True):
            self.eventually(lambda: (text in self.run_tally("status", "--json", "--data", "data").stdout) == shown)

        broker = self.open_at_broker(cash="100000", spy="0")
        self.run_line("investor deposit ann 100000")
        self.eventually(lambda: self.run_tally("reconcile", "--data", "data").returncode == 0)
        await_text("CASH_UNASSIGNED", False)
        self.run_line("fact charge 500 --investor ann")
        await_text("Reverse a wrong booking")
        self.run_line("undo fact 1 --reason typo")
        await_text("CASH_UNASSIGNED", False)
        broker.cash = "99500"
        self.refused("reconcile")
        await_text("withdraw ann 500 --date 2")
        self.run_line(f"investor withdraw ann 500 --date {self.json('time')['now'][:10]}")
        await_text("is missing at the broker", False)
        self.run_line("investor deposit ann 700")
        self.assertIn("700.00 USD have not reached", self.run_line("reconcile"))


if __name__ == "__main__":
    main()
