"""The scenario `year` and its ledger export."""

import csv
import json
import re
import shutil
import subprocess
import unittest
from decimal import Decimal

from support import ProgramTest, main


class Year(ProgramTest):
    def setUp(self):
        super().setUp()
        self.lines = json.loads(self.tally("scenario", "run", "year", "--json", "--ledger", "year.journal"))["lines"]

    def hledger(self, *arguments):
        finished = subprocess.run(["hledger", "-f", self.folder / "year.journal", *arguments], capture_output=True, text=True)
        self.assertEqual(finished.returncode, 0, finished.stderr)
        return finished.stdout

    def test_all_checks_of_the_simulated_year_pass(self):
        checks = [line for line in self.lines if line["kind"] == "then"]
        self.assertGreaterEqual(len(checks), 30)
        self.assertEqual([line["text"] for line in checks if not line["holds"]], [])

    @unittest.skipUnless(shutil.which("hledger"), "needs hledger")
    def test_hledger_balances_the_export_and_finds_the_cash_of_the_broker(self):
        self.hledger("check")
        [balance] = [found[1] for line in self.lines if (found := re.search(r"broker's balance of (\S+) USD", line["text"]))]
        report = self.hledger("balance", "^Assets", "^Liabilities", "not:Position", "cur:USD", "-O", "csv")
        total = list(csv.reader(report.splitlines()))[-1]
        self.assertEqual(Decimal(total[1].replace("USD", "").strip()), Decimal(balance))


if __name__ == "__main__":
    main()
