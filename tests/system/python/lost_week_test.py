"""An end-to-end test of a restore that loses a week. TALLY_TURN selects whether the broker process's directory survives."""

import os
import unittest

from rehearsal_restore import run_lost_week
from support import main


class LostWeek(unittest.TestCase):
    def test_the_printed_steps_give_each_investor_the_figures_of_the_lost_node(self) -> None:
        self.assertTrue(*run_lost_week(1 + int(os.environ.get("TALLY_TURN", "0")) % 2))


if __name__ == "__main__":
    main()
