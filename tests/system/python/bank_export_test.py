"""Tests of a bank's export on the command line: matching payers, the questions, and remembered answers."""

import json
import os
import subprocess
import zipfile
from pathlib import Path

from accounts import AccountTest
from setup_support import Terminal
from support import TALLY, main

WORKBOOK = Path(__file__).resolve().parents[2] / "lib/files/workbooks/club-libreoffice.xlsx"
BOOK = "investor deposit --file export.csv --yes"


class BankExport(AccountTest):
    def setUp(self) -> None:
        super().setUp()
        self.open_account()
        self.play(1, SPY=100)
        for name in "Ann Lee", "Bob Ray", "Jörg O'Weiß":
            self.settled("investor", "add", name, "1000")
        self.play(20, SPY=100)

    def export(self, *payers: str) -> None:
        rows = "".join(f'2026-03-02,"{payer}",{10 + place}\n' for place, payer in enumerate(payers))
        self.write("export.csv", "Date,Counterparty,Amount\n" + rows + "2026-03-03,BROKER LTD,-400\n")

    def matched(self, *payers: str) -> list[str]:
        self.export(*payers)
        return [row["investor"] for row in self.read(BOOK + " --dry-run")["rows"]]

    def test_order_case_accents_and_title_do_not_matter_but_a_similar_name_is_refused(self) -> None:
        self.assertEqual(self.matched("LEE, ANN", "MR BOB RAY", "OWEISS JOERG", "Dr. Jorg O Weiss"),
                         ["ann-lee", "bob-ray", "jorg-o-weis", "jorg-o-weis"])
        for payer in "A LEE", "ANNE LEE", "ANN LEE LTD", "MRS LEE", "BOB RAY JR", "ANN LEE AND BOB RAY":
            self.export(payer)
            self.fails(BOOK, 1, f"there is no investor '{payer}'")
        self.settled("investor", "add", "Lee Ann", "1000")
        self.export("LEE, ANN")
        self.fails(BOOK, 1, "several investors")
        self.settled("investor", "name", "bob-ray", "Mr Bob Rey")
        self.export("MRS BOB REY")
        self.fails(BOOK, 1, "there is no investor")

    def test_a_person_is_asked_once_and_the_answers_survive_a_restart(self) -> None:
        self.export("J AND A LEE", "TAX OFFICE", "J AND A LEE")
        terminal = Terminal(self, "investor", "deposit", "--file", "export.csv", "--data", "data")
        terminal.answer(("not a member", "Anne"), ("not a member", "Ann Lee"), ("not a member", "none"), ("Type yes", "yes"))
        terminal.expect("Booked.")
        self.restart()
        table = self.read(BOOK)
        self.assertEqual((table["booked"], self.equity()["ann-lee"]), (False, 1022))
        self.assertEqual([row["reason"] for row in table["reading"]["skipped"]],
                         ["the payer is not a member", "an outgoing payment"])
        self.assertEqual([row.get("investor") for row in self.read("investor payer")], ["ann-lee", None])
        self.check_books()

    def test_a_changed_answer_does_not_book_a_payment_twice(self) -> None:
        self.export("FAMILY")
        for investor in "ann-lee", "bob-ray":
            self.do(f"investor payer FAMILY {investor}")
            self.do(BOOK)
        self.assertEqual((self.equity()["ann-lee"], self.equity()["bob-ray"]), (1010, 1000))
        self.do("investor payer family --forget")
        self.fails(BOOK, 1, "there is no investor 'FAMILY'")

    def test_an_answer_covers_neither_an_id_nor_a_later_payment_of_its_former_investor(self) -> None:
        self.do("investor payer GRANNY bob-ray")
        self.do("investor payer GRANNY ann-lee")
        self.settled("investor", "payer", "Ann Lee", "bob-ray")
        self.assertEqual(self.matched("ann-lee", "ANN LEE"), ["ann-lee", "bob-ray"])
        self.play(21, SPY=100)
        for payer in "Bob Ray", "GRANNY":
            self.export(payer)
            self.do(BOOK)
        self.assertEqual((self.equity()["ann-lee"], self.equity()["bob-ray"]), (1010, 1010))

    def test_a_row_that_was_booked_without_its_german_reference_is_not_booked_again(self) -> None:
        for heading in "Unknown", "Verwendungszweck":
            self.write("export.csv", f"Date,Name,Amount,{heading}\n2026-03-02,Ann Lee,10,Beitrag\n")
            self.do(BOOK)
        self.assertEqual(self.equity()["ann-lee"], 1010)

    def test_a_moved_deposit_stays_booked_after_its_payers_answer_changes(self) -> None:
        self.export("FAMILY")
        self.do("investor payer FAMILY ann-lee")
        self.do(BOOK)
        self.do("undo deposit 4 --to bob-ray --reason mistaken --yes")
        for investor in "bob-ray", "jorg-o-weis":
            self.do(f"investor payer FAMILY {investor}")
            self.assertFalse(self.read(BOOK)["booked"])
        self.assertEqual([self.equity()[name] for name in ("ann-lee", "bob-ray", "jorg-o-weis")], [1000, 1010, 1000])

    def test_a_payer_who_joins_later_is_asked_about_again(self) -> None:
        self.settled("investor", "payer", "POE, DAN", "--not-a-member")
        self.assertEqual(self.matched("POE, DAN"), [])
        self.settled("investor", "add", "Dan Poe", "1000")
        self.fails(BOOK, 1, "was assigned before investor dan-poe")

    def test_an_invalid_answer_is_refused(self) -> None:
        self.fails("investor payer FAMILY", 2, "--not-a-member")
        self.fails("investor payer FAMILY --forget", 5, "no payer 'FAMILY'")
        self.fails("investor payer FAMILY nobody", 3, "UNKNOWN_INVESTOR")
        self.fails("investor payer " + "x" * 501 + " ann-lee", 3, "TEXT_INVALID")

    def test_a_person_chooses_the_sheet_and_the_column_and_a_script_names_them(self) -> None:
        self.fails(f"investor deposit --file {WORKBOOK} --yes", 1, "--sheet")
        self.assertEqual(self.read(f"investor deposit --file {WORKBOOK} --sheet March --yes")["total"], "1350.5")
        self.play(40, SPY=100)
        terminal = Terminal(self, "investor", "deposit", "--file", str(WORKBOOK), "--dry-run", "--data", "data")
        terminal.answer(("Type its number", "2"), ("Type its number", "net"))
        terminal.expect("add up to 97")

    def test_a_plan_prints_the_columns_and_the_weights_that_it_has_read(self) -> None:
        self.write("plan.csv", "Ticker,Provider,Weight,Target\nSPY,State Street,80,60\nCash,,20,40\n")
        self.assertRegex(self.do("plan create main --file plan.csv"), r"weight from 'Target'.*\n.*\n.*held.*SPY +0.6 ")
        self.signal("trend", "SPY", "flat")
        self.write("plan.csv", "Ticker,Provider,Weight\nSPY,trend,1\n")
        self.do("plan create other --file plan.csv")
        self.assertEqual(json.loads(self.do("plan show other --json"))["parts"][0]["source"], "trend")
        self.write("plan.csv", "Ticker,Provider,Weight\nSPY,trand,1\n")
        self.fails("plan create typo --file plan.csv", 4, "Did you mean trend?")

    def test_a_workbook_past_the_limit_is_refused_in_little_memory(self) -> None:
        file = self.write("large.xlsx", "")
        with zipfile.ZipFile(file, "w", zipfile.ZIP_DEFLATED) as archive, archive.open("xl/workbook.xml", "w") as part:
            for _ in range(65):
                part.write(b" " * (1 << 20))
        command = [TALLY, "plan", "create", "main", "--file", file, "--data", self.folder / "data"]
        with subprocess.Popen(command, stderr=subprocess.PIPE, text=True) as process:
            self.assertIn("more than 64 MiB", "".join(process.stderr or []))
            self.assertLess(os.wait4(process.pid, 0)[2].ru_maxrss, 200_000)


if __name__ == "__main__":
    main()
