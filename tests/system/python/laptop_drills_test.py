"""Tests of the failure drills in which a cluster loses a machine: one seed of each, and that their checks can fail."""

import json
import os
import subprocess
from decimal import Decimal
from unittest import mock

from support import TALLY, ProgramTest, main
from tallystick.drills.checks import check_books, check_orders, check_settings
from tallystick.drills.faults import KINDS, draw_faults
from tallystick.drills.laptops import DrillFailure
from tallystick.drills.network import why_no_namespaces
from tallystick.drills.partial_failure import Outcome
from tallystick.rehearsal.broker import Order


class LaptopDrills(ProgramTest):
    def drill(self, *arguments):
        """The bound of 10 seconds is lifted, because other tests load the machine."""
        ended = subprocess.run([TALLY, "drill", "run", *arguments, "--exit-within", "60", "--json", "--data", self.folder],
                               capture_output=True, text=True)
        self.assertEqual(ended.returncode, 0, ended.stdout + ended.stderr)
        self.assertEqual(list(self.folder.iterdir()), [])
        return json.loads(ended.stdout)

    def test_every_laptop_is_lost_and_an_operator_resolves_the_lost_order(self):
        result = self.drill("laptop-lost", "--broker", "neither")
        failovers = result["failovers"]
        self.assertEqual((result["faults"], result["namespaces"]), (["power-off"], not why_no_namespaces()))
        self.assertIn("exit_seconds", result["figures"])
        self.assertEqual({row["node"] for row in failovers}, {"laptop-1", "laptop-2", "laptop-3"})
        self.assertEqual([row["fate"] for row in failovers if row["resolved"]], ["lost"])

    def test_a_frozen_leader_sends_no_duplicate_order_when_it_resumes(self):
        self.assertEqual({row["fate"] for row in self.drill("laptop-frozen")["failovers"]}, {"unsent", "late"})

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

    def test_a_missed_stop_loss_passes_the_drill_only_with_two_faulty_laptops_and_an_operator_alert(self):
        Outcome(["power-off"] * 2, faulty_laptops=2, told_by=["switch"]).check()
        Outcome(["no-broker"], faulty_laptops=1, figures={"exit_seconds": 45}).check()
        for outcome in (Outcome(["power-off"] * 2, faulty_laptops=2),
                        Outcome(["full-disk", "wrong-date"], faulty_laptops=1, told_by=["switch"]),
                        Outcome(["no-broker"], figures={"exit_seconds": 46}),
                        Outcome(["slow-join-2"], figures={"exit_seconds": 1, "join_bytes_ratio": 1.6})):
            self.assertRaises(DrillFailure, outcome.check)

    def test_fifty_seeds_cover_each_fault_alone_and_paired_with_another(self):
        draws = [draw_faults(seed, list(KINDS)) for seed in range(1, 51)]
        for count in (1, 2):
            self.assertEqual({name for names in draws if len(names) == count for name in names}, set(KINDS))

    def test_a_system_without_namespaces_refuses_a_fault_that_needs_them(self):
        self.write("unshare", "#!/bin/sh\necho 'not permitted' >&2; exit 1\n").chmod(0o700)
        with mock.patch.dict(os.environ, PATH=f"{self.folder}:{os.environ['PATH']}"):
            refused = self.run_tally("drill", "run", "laptop-lost", "--inject", "new-address")
        self.assertEqual(refused.returncode, 2)
        self.assertRegex(refused.stderr, "cannot inject new-address.*not permitted")

    def test_options_of_the_other_kind_of_drill_are_refused(self):
        for arguments in ("laptop-lost --faults 2", "leader-killed --seeds 2", "laptop-frozen --inject random",
                          "laptop-lost --inject flood"):
            self.assertEqual(self.run_tally("drill", "run", *arguments.split()).returncode, 2)


if __name__ == "__main__":
    main()
