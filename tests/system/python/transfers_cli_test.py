"""Deposits, withdrawals and second approvals through the command line."""

from accounts import AccountTest
from support import main


class TransfersTest(AccountTest):
    def statuses(self):
        return {row["number"]: row["status"] for row in self.read("transfer list --all") if row["kind"] != "policy"}

    def test_a_deposit_that_resembles_a_confirmed_one_needs_a_flag(self):
        self.open_account()
        self.play(1, SPY=100)
        self.do("transfer policy --on")
        self.do("transfer announce ann 5000")
        self.do("transfer confirm 2")
        self.play(2, SPY=100)
        for options in "", " --date 2026-03-02":
            self.fails("investor deposit ann 5000" + options, 3, "DEPOSIT_DUPLICATE")
            self.do("investor deposit ann 5000 --another" + options)
        self.assertEqual(self.equity(), {"ann": 15000})

    def test_a_deposit_and_a_withdrawal_pass_through_their_states(self):
        self.open_account(more="transfers: {approvalAbove: 1000}\n")
        self.play(1, SPY=100)
        self.assertIn("tally transfer confirm 2", self.do("transfer announce ann 5000"))
        self.assertEqual(self.equity(), {})
        self.assertIn("ann has 5,000.00", self.do("transfer confirm 2"))
        request = "investor withdraw ann 2000 --by ada --key first"
        self.assertIn("needs a second operator", self.do(request))
        self.restart()
        self.assertIn("already processed", self.do(request))
        self.fails("transfer approve 3 --by ada", 3, "SAME_OPERATOR")
        self.fails("transfer approve 3 --by olga --amount 200", 3, "APPROVAL_MISMATCH")
        self.assertEqual(self.equity(), {"ann": 5000})
        self.assertIn("ann has 3,000.00", self.do("transfer approve 3 --by olga"))
        self.assertIn("is collected", self.do(request))
        self.do("transfer sent 3")
        self.do("transfer confirm 3")
        self.do("investor withdraw ann 1 --by ada")
        self.play(2, SPY=100)
        self.assertEqual(self.statuses(), {2: "confirmed", 3: "confirmed", 4: "expired"})
        self.check_books()

    def test_editing_the_profile_does_not_remove_the_approval_limit(self):
        self.profile(more="transfers: {approvalAbove: 1000}\n")
        self.do("investor deposit ann 5000 --profile profile.yaml")
        self.profile(more="transfers: {enabled: false}\n")
        self.do("reconcile --profile profile.yaml")
        self.assertEqual(self.read("transfer policy")["approval_above"], "1000")
        self.do("transfer approve 2")
        self.assertIn("paid 2,000.00", self.do("investor withdraw ann 2000"))


if __name__ == "__main__":
    main()
