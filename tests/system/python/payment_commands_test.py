"""Tests of investors' names, tables of deposits and payments' keys on the command line."""

import json

from accounts import AccountTest
from setup_support import Terminal
from support import main


class Payments(AccountTest):
    def setUp(self):
        super().setUp()
        self.open_account()
        self.play(1, SPY=100)
        for name in "Ann Roe", "Bob Lee":
            self.settled("investor", "add", name, "1000")
        self.play(9, SPY=100)

    def test_a_command_takes_an_id_or_a_unique_name(self):
        self.settled("investor", "deposit", "bob lee", "500")
        self.settled("investor", "withdraw", "Bob Lee", "100")
        self.assertEqual([(row["investor"], row["name"], row["equity"]) for row in self.read("investor list")],
                         [("ann-roe", "Ann Roe", "1000"), ("bob-lee", "Bob Lee", "1400")])
        self.assertEqual(json.loads(self.settled("statement", "Bob Lee", "--json"))["investors"][0]["investor"], "bob-lee")
        self.assertIn("bob-lee", self.settled("user", "add", "bob", "--role", "investor", "--of", "Bob Lee", "--no-password"))
        self.settled("investor", "name", "ann-roe", "Bob Lee")
        for name, text in ("Bob Lee", "ann-roe"), ("Bob Lea", "investor list"):
            refused = self.run_tally("investor", "deposit", name, "5", "--data", "data")
            self.assertEqual(refused.returncode, 2)
            self.assertIn(text, refused.stderr)

    def test_a_terminal_asks_before_it_creates_an_investor_and_a_script_is_refused(self):
        terminal = Terminal(self, "investor", "deposit", "bob", "5", "--data", "data")
        terminal.answer(("Create a new investor 'bob'?", ""))
        terminal.expect("Nothing was changed")
        self.fails("investor deposit bob 5", 3, "bob-lee")
        self.assertNotIn("bob", self.equity())
        terminal = Terminal(self, "investor", "deposit", "bob", "5", "--data", "data")
        terminal.answer(("Create a new investor 'bob'?", "y"))
        terminal.expect("retry safely")
        self.assertEqual(self.equity()["bob"], 5)

    def test_a_terminal_asks_before_it_withdraws_more_than_the_equity(self):
        terminal = Terminal(self, "investor", "withdraw", "bob-lee", "5000", "--immediate", "--data", "data")
        terminal.answer(("Continue as typed?", ""))
        terminal.expect("Nothing was changed")
        self.assertEqual(self.equity()["bob-lee"], 1000)

    def test_a_table_is_previewed_and_books_all_rows_once(self):
        table = "\ufeffName;Amount;Date;Reference\r\nAnn Roe;1.200,50;02.03.2026;March\r\nbob-lee;200,00;03.03.2026;\r\n;;;\r\n"
        for row, text in ("Bob Lea;5;03.03.2026;", "bob-lee"), ("bob-lee;-5;03.03.2026;", "above zero"), ("bob-lee;5;;", "date"):
            self.write("march.csv", table + row)
            self.fails("investor deposit --file march.csv --yes", 1, text)
        self.write("march.csv", table)
        self.assertIn("1,400.50", self.do("investor deposit --file march.csv --dry-run"))
        self.fails("investor deposit --file march.csv", 2, "--yes")
        self.assertEqual(self.equity(), {"ann-roe": 1000, "bob-lee": 1000})
        self.assertEqual([self.read("investor deposit --file march.csv --yes")["booked"] for _ in range(2)], [True, False])
        self.restart()
        self.write("more.csv", "investor,amount,date\nBob Lee,200,2026-03-03\nBob Lee,200,2026-03-09\n")
        self.assertEqual(self.read("investor deposit --file more.csv --yes")["total"], "200")
        self.assertEqual(self.equity(), {"ann-roe": 2200.5, "bob-lee": 1400})
        self.check_books()

    def test_several_transfers_take_one_command(self):
        self.do("transfer policy --on")
        for name in "ann-roe", "bob-lee":
            self.do(f"transfer announce {name} 300")
            self.do(f"investor withdraw {name} 100")
        self.fails("transfer confirm 2 4 --amount 290", 2, "--amount")
        self.do("transfer sent 3 5")
        for _ in range(2):
            self.do("transfer confirm 2 3 4 5 --key march")
        self.assertEqual(self.read("transfer list"), [])
        self.assertEqual(self.equity(), {"ann-roe": 1200, "bob-lee": 1200})

    def test_a_person_is_asked_about_a_similar_payment_and_a_script_with_a_key_is_warned(self):
        for line in "transfer policy --on", "transfer announce ann-roe 300", "transfer confirm 2":
            self.do(line)
        for answer, code in ("n", 3), ("y", 0):
            terminal = Terminal(self, "investor", "deposit", "ann-roe", "300", "--data", "data")
            terminal.answer(("Is this another one?", answer))
            self.assertEqual(terminal.process.wait(60), code)
        self.assertNotIn("DEPOSIT_DUPLICATE", self.do("alert list --all"))
        for flags in "", "--another", "--keep-cash":
            self.do(f"investor deposit ann-roe 300 --key transfer:7 {flags}")
        self.assertIn("DEPOSIT_DUPLICATE", self.do("alert list --all"))
        self.assertEqual(self.equity()["ann-roe"], 1900)


if __name__ == "__main__":
    main()
