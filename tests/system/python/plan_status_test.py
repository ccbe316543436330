"""Tests of the operator tasks and traces for deposits and rebalances. Each task's remedy (its suggested command) is run."""

import json
import re
import shlex
from typing import Any

import lifecycle_test
from support import main


class PlanStatus(lifecycle_test.Fund):
    def setUp(self) -> None:
        super().setUp()
        self.open()
        self.bar("2026-03-02", SPY=100)
        self.invest("ann", 10000)

    def act(self, *lines: str) -> None:
        for line in lines:
            self.run_line(line)
        self.bar()

    def tasks(self, *expected: str) -> list[dict[str, Any]]:
        """Each of `expected` is a severity, a code and a subject."""
        hosted = json.loads(self.run_tally("status", "--json", "--data", "data").stdout)["accounts"][0]["hosted"]
        rows = hosted["problems"] + hosted.get("tasks", [])
        self.assertEqual([f"{row['severity']} {row['code']} {row['subject']}" for row in rows], list(expected), rows)
        return rows

    def follow(self, expected: str, *choices: int) -> str:
        """Runs these commands of the only task's remedy, which must end it. Returns the task's text."""
        task, = self.tasks(expected)
        for choice in choices:
            finished = self.run_tally(*shlex.split(re.findall("`tally ([^`]*)`", task["remedy"])[choice]))
            self.assertEqual(finished.returncode, 0, finished.stderr)
        self.bar()
        self.tasks()
        return task["text"]

    def assert_lists_sale(self, line: str, sale: str) -> None:
        """The node releases idle cash just after the command. An answer before that says to wait, so it is requested again."""
        def answer() -> str:
            text = self.run_line(f"{line} --key {line.split()[0]}")
            return "" if "Wait until their idle cash is released" in text else text
        self.assertIn(sale, self.eventually(answer))

    def position(self, investor: str) -> int:
        return sum(int(row["position"]) for row in self.investors()[investor]["subscriptions"])

    def set_plan(self, action: str, weight: float, *options: str) -> None:
        part = {"source": "ann-1", "product": "SPY", "weight": weight, "risk": 1, "leverage": 1}
        self.do("plan", action, "main", "--file", self.write("plan.json", json.dumps({"parts": [part]})), *options)

    def test_a_top_up_without_a_plan_is_a_task_until_it_is_invested_or_kept(self) -> None:
        self.act("investor deposit ann 700 --keep-cash", "investor deposit bob 500", "investor deposit bob 600")
        self.tasks()
        self.act("investor deposit ann 9000", "subscription allot ann-1 1000")
        self.assertIn("8,000.00 USD", self.follow("info DEPOSIT_IDLE ann", 0, 1))
        self.assertEqual(self.position("ann"), 190)
        for amount in (300, 400):
            self.act(f"investor deposit ann {amount}")
            self.assertIn(f"{amount}.00 USD", self.follow("info DEPOSIT_IDLE ann", -1))

    def test_a_leaver_who_stays_is_to_be_rebalanced_and_not_paid(self) -> None:
        self.set_plan("create", 1)
        self.act("investor add bob 10000", "investor close bob --yes", "undo withdrawal 1 --reason stays")
        self.tasks("info LEAVER_TO_PAY bob")
        self.act("investor plan bob main")
        self.assertIn("follows a plan again", self.follow("info PLAN_DIFFERS bob", 0))
        self.assertGreater(self.position("bob"), 95)

    def test_cash_from_before_the_plan_is_reported_as_idle_but_the_planned_cash_weight_is_not(self) -> None:
        self.set_plan("create", 0.8)
        self.act("investor add bob 10000", "investor add cy 5000 --no-plan", "investor plan cy main")
        self.assertIn("4,000.00 USD", self.follow("info DEPOSIT_IDLE cy", 0))
        self.bar(SPY=99)
        self.tasks()
        self.set_plan("change", 0.5)
        self.assertIn("bob, cy", self.follow("info PLAN_DIFFERS main", 0))

    def test_a_significant_fee_that_cash_cannot_cover_becomes_an_operator_task(self) -> None:
        self.run_line("fee set --performance 0.2 --to manager")
        self.bar(SPY="100.04")
        self.run_line("fee charge")
        self.tasks()
        self.bar(SPY=110)
        self.run_line("fee charge")
        self.assertIn("200.00 USD", self.follow("info FEES_UNPAID ann", 0))
        self.assertEqual(self.position("ann"), 98)
        self.bar(SPY=120)
        self.run_line("fee charge")
        self.assertIn("`tally fee collect ann", self.tasks("info FEES_UNPAID ann")[0]["remedy"])
        self.run_line("investor deposit ann 500 --keep-cash")
        self.tasks()

    def test_a_refused_purchase_is_a_warning_and_a_small_amount_is_not(self) -> None:
        self.set_plan("create", 1)
        self.act("investor add bob 50")
        self.tasks()
        self.act("investor deposit bob 19950")
        self.tasks()
        for choice in (0, 1):
            self.act("risk set orderNotionalMax=500", f"investor deposit bob {1000 + choice}")
            self.assertIn("the entry failed", self.refused("subscription", "enter", "bob-ann-1-SPY"))
            self.run_line("risk set orderNotionalMax=50000")
            self.follow("warning RESIZE_REFUSED bob-ann-1-SPY", choice)
            self.assertEqual(self.position("bob"), 210)

    def test_waiting_for_a_signal_or_staying_flat_after_a_stop_creates_no_operator_task(self) -> None:
        self.set_plan("create", 1, "--wait-for-signal")
        self.act("investor add bob 1000", "protection stop ann-1 --multiple 0.02")
        self.tasks()
        self.act("investor rebalance bob --yes")
        self.set_plan("change", 1)
        self.bar(SPY="98.9")
        self.act("investor add cy 1000", "investor deposit bob 2000")
        self.assertEqual((self.position("bob"), self.position("cy")), (0, 0))
        self.tasks()

    def test_status_lists_the_sale_needed_after_a_deposit_is_reversed(self) -> None:
        self.set_plan("create", 1)
        self.act("investor add bob 10000")
        self.act("investor deposit bob 3050")
        sale = "`tally investor rebalance bob`, which at the last prices sells 30 SPY"
        self.assert_lists_sale("undo deposit 3 --reason typo", sale)
        self.assertIn("3,000.00 USD", self.follow("warning CASH_OVERDRAWN bob", 0))
        self.assertEqual(self.position("bob"), 100)
        self.act("transfer policy --on", "transfer announce bob 2000")
        number = self.json("transfer list")[0]["number"]
        self.act(f"transfer confirm {number}")
        self.assert_lists_sale(f"transfer reverse {number} --reason returned", "sells 20 SPY")
        self.follow("warning CASH_OVERDRAWN bob", 0)

    def test_even_a_small_payout_that_is_moved_to_a_follower_lists_their_sale(self) -> None:
        self.set_plan("create", 1)
        self.act("investor add bob 50000", "investor deposit ann 200 --keep-cash")
        self.act("investor withdraw ann 200")
        sale = "`tally investor rebalance bob`, which at the last prices sells 2 SPY"
        self.assert_lists_sale("undo withdrawal 1 --to bob --reason typo", sale)
        self.tasks("info CASH_OVERDRAWN bob")
        self.bar("2026-03-05")
        self.run_line("undo withdrawal 2 --date 2026-03-03 --reason typo")
        self.follow("info CASH_OVERDRAWN bob", 0)
        self.assertEqual(self.position("bob"), 498)

    def test_an_overdraft_is_reported_even_without_a_plan_or_a_known_reversal(self) -> None:
        self.set_plan("create", 1)
        self.act("investor add bob 10000", "investor deposit bob 3000")
        self.act("undo deposit 3 --reason typo", "investor plan bob --none")
        self.follow("warning CASH_OVERDRAWN bob", 0)
        self.act("fact charge 300 --investor ann")
        self.assertNotIn("deposit", self.follow("warning CASH_OVERDRAWN ann", 0))

    def test_a_withdrawal_that_paid_less_is_listed_for_a_week(self) -> None:
        self.act("fact dividend SPY 5 --pay-date 2026-04-01")
        self.run_line("investor withdraw ann 9900 --immediate")
        self.bar(SPY=96)
        others = ["info MONEY_TO_SEND 1000001", "info POSITIONS_DIFFER ann-1"]
        self.assertRegex(self.tasks(*others, "info WITHDRAWAL_INCOMPLETE ann")[-1]["text"], "paid 9,?600")
        self.bar("2026-03-10")
        self.tasks(*others)

    def test_a_flattened_position_is_not_called_a_cancelled_entry(self) -> None:
        self.run_tally("flatten", "--subscription", "ann-1", "--yes", "--data", "data")  # the sale needs the next bar
        self.bar()
        self.assertNotIn("cancelled the entry", self.run_line("status"))
        self.assertRegex(self.run_line("status"), "ann-1.*(manual exit|flattened)")

    def test_a_plan_warns_if_another_investor_already_uses_its_subscription_name(self) -> None:
        self.set_plan("create", 1)
        self.act("investor deposit cy 1000",
                 "subscription add bob-ann-1-SPY --investor cy --source cy --product SPY --capital 1000 --risk 1 --leverage 1")
        self.assertIn("another investor has this name", self.run_line("investor add bob 10000"))
        self.bar()
        self.follow("warning RESIZE_REFUSED bob", 0, 1, 2, 3)
        self.act("investor deposit bob 1000")
        self.assertEqual((self.position("bob"), self.position("cy")), (110, 0))

    def test_an_allotment_to_an_open_position_names_the_next_step(self) -> None:
        self.act("investor deposit ann 1000")
        allotted = self.run_tally("subscription", "allot", "ann-1", "1000", "--data", "data")
        self.assertIn("`tally subscription enter ann-1`", allotted.stderr)
        self.assertNotIn("subscription enter", allotted.stdout)

    def test_a_trace_names_the_deposit_or_the_operator_and_no_other_investor(self) -> None:
        self.set_plan("create", 1)
        self.act("investor plan ann main", "investor add bob 7000", "investor deposit ann 2500")
        for weight in (0.5, 1):
            self.set_plan("change", weight)
            self.act("investor rebalance --plan main --yes --by maria")
        self.serve("ada", "anna")
        for number, cause in enumerate(["a signal", "the deposit of 2500", "a rebalance", "a rebalance"], 1):
            traces = [self.run_line(f"trace ann-1#{number}"),
                      *(self.ok(user, f"intents/ann-1/{number}") for user in ("ada", "anna"))]
            for trace in traces:
                self.assertIn("caused by " + cause, trace)
            self.assertEqual(["instruction of maria" in trace for trace in traces], [number > 2, number > 2, False])
        for path in ("investors/ann/timeline", "actors/investor/ann/history", "actors/subscription/ann-1/history"):
            seen = self.ok("anna", path)
            self.assertIn("Resize", seen)
            self.assertNotRegex(seen, "bob|InvestmentDue|ResizeDue")


if __name__ == "__main__":
    main()
