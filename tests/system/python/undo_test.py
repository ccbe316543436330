"""`tally undo`, previews and `fee set`, through the command line and the API of a running node."""

import json
import os
import pty
import shlex
import subprocess

import console_api_test
from statements_test import Account
from support import TALLY, main


class Undo(Account):
    serve, request, ok, read = (getattr(console_api_test.Api, name) for name in ("serve", "request", "ok", "read"))

    def setUp(self):
        super().setUp()
        self.open()
        self.bar("2026-03-27", SPY=100)

    def cli(self, command):
        return self.do(*shlex.split(command))

    def in_terminal(self, command, answer):
        ours, theirs = pty.openpty()
        self.addCleanup(os.close, ours)
        self.addCleanup(os.close, theirs)
        os.write(ours, answer.encode() + b"\n")
        finished = subprocess.run([TALLY, *shlex.split(command), "--data", "data"], cwd=self.folder, stdin=theirs, stdout=theirs,
                                  stderr=theirs, timeout=120)
        os.write(theirs, b"END")
        printed = b""
        while not printed.endswith(b"END"):
            printed += os.read(ours, 4096)
        return finished.returncode, printed.decode()

    def test_a_deposit_to_the_wrong_investor_leaves_no_fee_and_no_return(self):
        self.cli("fee set --performance 0.2 --to manager --period year")
        self.invest("ann", 10000)
        self.bar("2026-03-28", SPY=80)
        self.cli("investor deposit ann 9000")
        self.bar("2026-03-29", SPY=90)
        self.assertRegex(self.cli("undo --investor ann"), r"deposit +2 .* booked +9,000.00 by ann")
        self.assertIn("--reason is required", self.refused("undo", "deposit", "2"))
        self.assertIn("Reversed deposit 2", self.cli("undo deposit 2 --dry-run"))
        self.cli("undo deposit 2 --reason 'from Bob' --key once")
        self.assertIn("already processed", self.cli("undo deposit 2 --reason 'from Bob' --key once"))
        self.bar("2026-03-30", SPY=100)
        self.cli("fee charge")
        self.assertEqual(self.summary("ann", "2026-03"), {"deposits": 10000, "closing_equity": 10000})
        self.assertAlmostEqual(float(self.returns("2026-03")["ann"]["time_weighted"]), 0)

    def equity(self):
        return {row["investor"]: round(float(row["virtual_capital"]), 2)
                for row in json.loads(self.cli("statement --json"))["investors"]}

    def test_value_dates_move_interest_and_fees_and_a_sent_withdrawal_is_not_paid_twice(self):
        self.invest("ann", 10000)
        self.cli("investor deposit cy 10000")
        self.bar("2026-03-31", SPY=120)
        self.bar("2026-04-02", SPY=100)
        self.cli("fact interest 30 --from 2026-03-28 --date 2026-04-01")
        for expected in ("value date 2026-03-27", "already processed"):
            self.assertIn(expected, self.cli("investor deposit bob 30000 --date 2026-03-27 --key once"))
        self.cli("investor withdraw bob 10000 --date 2026-03-27")
        self.cli("fee set --performance 0.2 --investor ann --to manager --date 2026-03-28")
        self.assertIn("not a valid date", self.refused("investor", "deposit", "bob", "5", "--date", "March"))
        self.cli("transfer policy --approval-above 1000")
        self.cli("investor withdraw cy 500")
        self.cli("transfer sent 2")
        self.assertIn("--to", self.refused("undo", "withdrawal", "2", "--reason", "Bob's"))
        self.serve("ada")
        self.ok("ada", "reversals", {"kind": "withdrawal", "number": 2, "reason": "Bob's", "to": "bob"})
        self.assertEqual(self.equity(), {"ann": 9600, "bob": 20020, "cy": 9510, "manager": 400})
        self.cli("transfer approve 3 --by otto")
        self.assertEqual(self.equity(), {"ann": 9600, "bob": 19520, "cy": 10010, "manager": 400})
        self.assertRegex(self.cli("transfer confirm 2"), "500.00 by bob")
        self.assertIn("has been sent", self.refused("undo", "withdrawal", "3", "--reason", "again"))
        self.assertEqual(self.summary("bob", "2026")["closing_equity"], 19520)
        self.cli("replay --verify")

    def test_the_fees_since_a_new_investors_value_date_count_in_their_return(self):
        self.cli("fee set --management 0.0365 --to manager --period year")
        self.bar("2026-03-31")
        self.cli("investor deposit bob 10000 --date 2026-03-28")
        self.bar()
        self.assertAlmostEqual(float(self.returns("2026")["bob"]["time_weighted"]), -0.0003)

    def test_an_opening_cost_is_corrected_after_a_split_and_a_sale(self):
        self.write("opening.csv", "investor,product,quantity,cost,date\nann,SPY,100,30,2020-01-02\nann,SPY,50,60,2021-01-04\n")
        self.cli("investor import opening.csv --yes")
        self.bar("2026-03-28")
        self.cli("fact split SPY 2:1")
        self.bar("2026-03-29", SPY=50)
        self.cli("fact cash-offer SPY 50 --quantity 80")
        correct = "investor correct ann --product SPY --cost 40 --reason mistyped"
        self.assertIn("1 is 100 SPY of 2020-01-02", self.refused(*correct.split()))
        self.cli(correct + " --lot 1")
        self.assertEqual([row["gain"] for row in self.rows("gains", "--year", 2026)], ["2400"])
        self.assertEqual(self.summary("ann", "2026")["unrealized_pnl"], 120 * 30 + 100 * 20)
        self.assertEqual(self.equity(), {"ann": 15000})

    def test_a_late_split_and_a_reversed_dividend_do_not_distort_the_scoreboard(self):
        self.invest("ann", 10000)
        self.bar("2026-03-28", SPY=50)
        self.bar("2026-03-30")
        self.cli("fact split SPY 2:1 --date 2026-03-28")
        self.cli("fact dividend SPY 9 --date 2026-03-30")
        self.bar("2026-03-31")
        self.cli("undo fact 2 --reason mistaken")
        self.bar("2026-04-02")
        score, = json.loads(self.cli("scoreboard --json"))
        self.assertEqual((int(score["fills"]), float(score["totalReturn"]), float(score["maxDrawdown"])), (1, 0, 0))

    def test_a_closed_statement_stays_and_the_next_shows_the_correction(self):
        self.invest("ann", 10000)
        self.cli("investor deposit ann 500")
        self.cli("investor withdraw ann 200")
        self.cli("fact cash-offer SPY 54")
        self.bar("2026-04-02")
        self.cli("period close 2026-03")
        sealed = self.cli("statement ann --period 2026-03 --format csv")
        self.cli("undo fact 1 --reason 'wrong product'")
        self.cli("undo withdrawal 1 --reason 'not wanted'")
        self.bar("2026-04-03")
        self.assertEqual(self.cli("statement ann --period 2026-03 --format csv"), sealed)
        self.assertEqual(self.summary("ann", "2026-04"),
                         {"opening_equity": 5700, "withdrawals": 200, "realized_pnl": 4600, "closing_equity": 10500})
        self.assertAlmostEqual(float(self.returns("2026")["ann"]["time_weighted"]), 0)
        self.assertEqual(self.rows("gains", "ann", "--year", 2026), [])
        self.cli("reconcile")

    def test_mistakes_undone_after_a_fee_period_give_the_same_figures_as_no_mistakes(self):
        self.cli("fee set --management 0.0365 --performance 0.2 --to manager")
        for investor in ("ann", "bob", "cy"):
            self.invest(investor, 10005)
            self.cli(f"investor deposit {investor} 95")
        self.bar("2026-03-28", SPY=120)
        self.cli("investor deposit ann 90000")
        self.cli("investor withdraw bob 90")
        self.cli("fact dividend SPY 20 --pay-date 2026-04-30")
        self.bar("2026-03-30")
        self.bar("2026-04-03", SPY=105)
        for booking in ("fact 1", "deposit 7", "withdrawal 1"):
            self.cli(f"undo {booking} --reason mistyped")
        march = 1.01 + 4 * 1.21
        march += 0.2 * (2000 - march)
        april = 2 * (12100 - march) / 10000
        for month, growth in (("2026-03", (12100 - march) / 10100), ("2026-04", (10600 - march - april) / (12100 - march))):
            self.assertAlmostEqual(float(self.returns(month)["cy"]["time_weighted"]), growth - 1, delta=0.0002)
        for investor in ("ann", "bob", "cy"):
            self.assertAlmostEqual(float(self.summary(investor, "2026")["closing_equity"]), 10600 - march - april, delta=0.03)
            self.assertNotRegex(self.cli(f"statement {investor}"), r"free cash +-")

    def test_a_mistyped_split_needs_confirmation_in_a_terminal_a_script_and_the_api(self):
        self.invest("ann", 5700)
        self.bar("2026-03-30", SPY=10)
        wrong = "fact split SPY 1:10 --date 2026-03-30"
        code, printed = self.in_terminal(wrong, "no")
        self.assertEqual(code, 1)
        self.assertRegex(printed, "(?s)position 57 -> 5,.*went from 100 to 10.*not confirmed")
        self.serve("ada", "aud")
        body = {"fact": {"kind": "split", "product": "SPY", "new_shares": 1, "old_shares": 10}, "date": "2026-03-30"}
        self.assertIn("went from 100 to 10", self.ok("ada", "facts/preview", body))
        self.assertEqual(self.request("ada", "facts", body)[0], 422)
        self.assertIn("went from 100 to 10", self.refused(*wrong.split()))
        self.cli(wrong + " --as-typed")
        self.bar("2026-04-01")
        self.cli("period close 2026-03 --allow-stale")
        sealed = self.cli("statement ann --period 2026-03 --format csv")
        self.assertEqual(self.read("aud", "reversible")[0]["title"], "split of SPY")
        reversal = {"kind": "fact", "number": 1, "reason": "mistyped"}
        self.assertIn("position 5 -> 57", self.ok("ada", "reversals/preview", reversal))
        self.assertEqual(self.request("aud", "reversals", reversal)[0], 403)
        self.ok("ada", "reversals", reversal)
        code, printed = self.in_terminal("fact split SPY 10:1 --date 2026-03-30", "yes")
        self.assertEqual((code, "Warning" in printed), (0, False), printed)
        self.bar("2026-04-02")
        self.assertEqual(self.cli("statement ann --period 2026-03 --format csv"), sealed)
        self.assertEqual(self.summary("ann", "2026"), {"deposits": 5700, "closing_equity": 5700})
        self.assertAlmostEqual(float(self.returns("2026-04")["ann"]["time_weighted"]), 0)

    def test_the_preview_of_a_reversal_that_needs_approval_shows_its_result(self):
        self.invest("ann", 1000)
        self.cli("fact delisting SPY")
        self.cli("transfer policy --approval-above 100")
        self.assertRegex(self.cli("undo fact 1 --dry-run"), "(?s)needs a second operator.*position 0 -> 10")
        self.assertRegex(self.cli("undo"), r"fact +1 .* booked")

    def test_an_import_is_undone_and_repeated(self):
        def import_shares(quantity):
            self.write("opening.csv", f"investor,cash,product,quantity,cost,date\nann,1000,SPY,{quantity},40,2021-02-01\n")
            self.cli("investor import opening.csv --yes --allow-difference")

        import_shares(300)
        self.bar("2026-03-28", SPY=110)
        self.assertIn("Reversed opening 1: 31,000.00 by ann", self.cli("undo opening 1 --reason 'one zero too many'"))
        import_shares(30)
        self.bar("2026-03-29")
        self.assertEqual([(row["subscription"], row["position"]) for row in json.loads(self.cli("subscription list --json"))],
                         [("ann.SPY", "30")])
        self.assertEqual(self.summary("ann", "2026-03")["closing_equity"], 4300)
        self.assertAlmostEqual(float(self.returns("2026-03")["ann"]["time_weighted"]), 0)
        self.cli("statement")

    def test_fee_set_leaves_omitted_terms_unchanged(self):
        self.cli("investor deposit ann 100")
        self.assertIn("--to is required", self.refused("fee", "set", "--performance", "0.2"))
        self.cli("fee set --performance 0.2 --to manager --period year")
        self.cli("fee set --performance 0.15")
        self.cli("fee set --period quarter --investor ann")
        terms = json.loads(self.cli("fee list --json"))["terms"]
        self.assertEqual([(one["rate"], one["recipient"], one["period_months"]) for one in terms],
                         [("0.15", "manager", 12), ("0.15", "manager", 3)])


if __name__ == "__main__":
    main()
