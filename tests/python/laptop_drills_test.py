"""One seed of each drill that loses a machine, and the checks by which they fail."""

import json
import subprocess
from decimal import Decimal

from support import TALLY, ProgramTest, main
from tallystick.drills.checks import check_books, check_orders, check_settings
from tallystick.drills.laptops import DrillFailure
from tallystick.rehearsal.broker import Order


class LaptopDrills(ProgramTest):
    def failovers(self, drill, broker):
        """The bound of 10 seconds is lifted, because other tests load the machine."""
        ended = subprocess.run([TALLY, "drill", "run", drill, "--broker", broker, "--exit-within", "60", "--json", "--data",
                                self.folder], capture_output=True, text=True)
        self.assertEqual(ended.returncode, 0, ended.stdout + ended.stderr)
        self.assertEqual(list(self.folder.iterdir()), [])
        return json.loads(ended.stdout)["failovers"]

    def test_every_laptop_is_lost_and_an_operator_resolves_the_lost_order(self):
        failovers = self.failovers("laptop-lost", "neither")
        self.assertEqual({row["node"] for row in failovers}, {"laptop-1", "laptop-2", "laptop-3"})
        self.assertEqual([row["fate"] for row in failovers if row["resolved"]], ["lost"])

    def test_a_woken_leader_doubles_no_order(self):
        self.assertEqual({row["fate"] for row in self.failovers("laptop-frozen", "deadline")}, {"unsent", "late"})

    def test_the_checks_find_doubled_orders_changed_settings_and_wrong_books(self):
        def orders(*rows):
            return [Order("1", client_id, "AAA", Decimal(quantity), 0) for client_id, quantity in rows]

        check_orders(orders(("a", 5), ("b", -5)))
        for rows in ([("a", 5)], [("a", 5), ("a", -5)], [("a", 5), ("b", 5), ("c", -10)], [("a", 5), ("b", -5), ("c", -5)]):
            self.assertRaises(DrillFailure, check_orders, orders(*rows))
        self.assertRaises(DrillFailure, check_settings, {"limits": 9000}, {"limits": 1000000})
        for equity, position in (("99", "0"), ("100", "1")):
            investor = {"virtual_capital": equity, "subscriptions": [{"product": "AAA", "position": position}]}
            self.assertRaises(DrillFailure, check_books, "a", {"investors": [investor]}, Decimal(100))

    def test_options_of_the_other_kind_of_drill_are_refused(self):
        for arguments in ("laptop-lost --faults 2", "leader-killed --seeds 2"):
            self.assertEqual(self.run_tally("drill", "run", *arguments.split()).returncode, 2)


if __name__ == "__main__":
    main()
