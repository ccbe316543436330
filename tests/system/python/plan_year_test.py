"""An end-to-end test of a year of an investment plan with monthly payments, against an independent calculation."""

import unittest

from rehearsal_accounts import DAILY_BARS
from rehearsal_plans import run_plan
from support import main


@unittest.skipUnless(DAILY_BARS.exists(), "needs ../shared/data")
class PlanYear(unittest.TestCase):
    def test_positions_fees_and_equity_equal_a_separate_calculation(self) -> None:
        self.assertTrue(*run_plan(2, "year"))


if __name__ == "__main__":
    main()
