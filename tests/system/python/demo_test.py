"""The accounts that `tally demo` and `tally demo --year` leave for a new user."""

import json
import re
import subprocess
import sys

from support import ROOT, ProgramTest, main


class Demo(ProgramTest):
    def assert_nothing_to_do(self):
        def checked_status():
            status = json.loads(self.run_tally("status", "--json").stdout)
            hosted = status["accounts"][0]["hosted"]
            return hosted["checked_at"] and not hosted["problems"] and not status["problems"] and status
        status = self.eventually(checked_status)
        self.assertEqual(status["tasks"] + status["accounts"][0]["hosted"]["tasks"], [])
        self.assertIn("DEMO ACCOUNT", self.run_tally("status").stderr)

    def test_the_default_demo_leaves_no_task_and_is_not_replaced_under_its_node(self):
        self.tally("demo")
        self.start_node("data")
        refused = self.run_tally("demo", "--year")
        self.assertEqual(refused.returncode, 7)
        self.assertIn("Stop it first", refused.stderr)
        self.assert_nothing_to_do()

    def test_the_year_matches_the_quick_start_has_valid_seals_and_leaves_no_task(self):
        summary = self.tally("demo", "--year").split("\nCHECK")[0]
        weights = self.tally("plan", "show", "growth").split("\n\n")[1]
        for shown in summary, weights:
            self.assertIn(shown, (ROOT / "docs/quick-start.md").read_text())
        self.start_node("data")
        self.assert_nothing_to_do()
        self.eventually(lambda: "http://127.0.0.1" in (self.folder / "background.log").read_text())

        roots = dict(re.findall(r"^(2024-\d\d) .* (\w{64})$", self.tally("period", "list"), re.M))
        self.assertEqual(list(roots), [f"2024-{month:02}" for month in range(1, 12)])
        self.tally("period", "export", "2024-09", "--out", "sealed")
        subprocess.run([sys.executable, "verify_statement.py", "cid/2024-09.html", "cid/2024-09.proof.json", roots["2024-09"]],
                       cwd=self.folder / "sealed", check=True, capture_output=True)

        def fay():
            line = json.loads(self.tally("statement", "fay", "--json"))["investors"][0]
            return float(line["withdrawals"]), sum(float(part["position"]) for part in line["subscriptions"])

        withdrawn, shares = fay()
        self.tally("investor", "withdraw", "fay", 9000, "--immediate")
        self.eventually(lambda: fay()[0] == withdrawn + 9000)  # without any further price
        self.assertLess(fay()[1], shares)

    def test_a_year_of_other_prices_breaks_no_limit(self):
        note = json.loads(self.tally("demo", "--year", "--seed", 2, "--json"))
        self.assertEqual((note["sound"], note["happened"]["risk_rejections"], note["trading_stopped"]), (True, 0, []))

    def test_the_year_refuses_the_options_of_the_default_demo(self):
        for option in "--keep", "--bars SPY=spy.csv", "--bars-count 480", "--profile my.yaml":
            refused = self.run_tally("demo", "--year", *option.split())
            self.assertEqual(refused.returncode, 2)
            self.assertIn(option.split()[0], refused.stderr)
        self.assertFalse((self.folder / "data").exists())

    def test_the_year_names_a_missing_example_file(self):
        (self.folder / "cfg").mkdir()
        self.write("cfg/default.yaml", (ROOT / "cfg/default.yaml").read_text())
        self.assertIn("cfg/demo-year.yaml does not exist", self.run_tally("demo", "--year").stderr)


if __name__ == "__main__":
    main()
