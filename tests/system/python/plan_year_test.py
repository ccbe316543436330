"""An end-to-end test of a year of two investment plans with monthly payments, dividends and fees."""

import unittest

from rehearsal_accounts import DAILY_BARS
from rehearsal_plans import run_plan
from support import main


@unittest.skipUnless(DAILY_BARS.exists(), "needs ../shared/data")
class PlanYear(unittest.TestCase):
    def test_each_outcome_is_within_its_bound_and_the_books_equal_the_ledger(self) -> None:
        self.assertTrue(*run_plan(2, "year"))


if __name__ == "__main__":
    main()
