"""An end-to-end test of three weeks of an investment plan, with crashes while deposits are being invested."""

import unittest

from rehearsal_accounts import DAILY_BARS
from rehearsal_plans import run_plan
from support import main


@unittest.skipUnless(DAILY_BARS.exists(), "needs ../shared/data")
class PlanWeeks(unittest.TestCase):
    def test_each_deposit_is_invested_once_despite_crashes(self) -> None:
        self.assertTrue(*run_plan(1, "weeks", has_crashes=True))


if __name__ == "__main__":
    main()
