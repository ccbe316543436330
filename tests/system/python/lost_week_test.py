"""An end-to-end test of a restore that loses a week. TALLY_TURN selects whether the broker process's directory survives."""

import unittest

from rehearsal_restore import run_lost_week
from support import in_turn, main


class LostWeek(unittest.TestCase):
    def test_the_printed_steps_give_each_investor_the_figures_of_the_lost_node(self) -> None:
        for seed in in_turn([1, 2], shares=2):
            with self.subTest(seed=seed):
                self.assertTrue(*run_lost_week(seed))


if __name__ == "__main__":
    main()
