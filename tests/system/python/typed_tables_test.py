"""Tests of importing hand-typed tables of opening balances, and of how statements explain corrections."""

import json

from lifecycle_test import Fund
from support import main


class TypedTables(Fund):
    def setUp(self):
        super().setUp()
        self.open()
        self.bar("2026-03-02", SPY=200)

    def test_full_names_common_headers_and_extra_columns_are_read(self):
        result = json.loads(self.import_table(
            "Name,Cash (USD),Ticker,Shares,Avg Price,Cost Basis,Purchase Date,Email\n"
            'Ann Lee,"$1,000.50",spy,10,$120,1200,03/06/2024,a@example.org\nAnn Lee,-,SPY,10,1900,,25/06/2024,\n'
            "Bjørn O'Neil,500 USD,-,-,n/a,,n/a,\n", "--json", "--as-typed"))
        self.assertEqual(self.equity(), {"ann-lee": 5000.5, "bjorn-o-neil": 500})
        self.assertRegex(json.dumps(result["investors"][0]), "2024-06-03|1717372800")
        self.assertRegex(" ".join(result["questions"]),
                         "19,000.00, far from .* 'Email' is ignored$")
        self.assertIn("Bjørn O'Neil", self.run_line("statement bjorn-o-neil --period all"))

    def test_ambiguous_cells_are_refused(self):
        lot = "investor,product,quantity,cost,date,{}\nann,SPY,10,120,{},{}".format
        for text, cause in (("investor,cash\nann,35.000", "may mean 35 or 35000"),
                            ("investor,cash\nann,€500", "seem to be in USD"),
                            ("investor,cash\nann,n/a", "is not an amount"),
                            *((lot("cash", "2024-01-02", word), "is not an amount") for word in ("n/a", "#N/A", "NaN", "null")),
                            ('name,cash\nAnn Lee,1\n"Lee, Ann",1', "looks like 'Ann Lee'"),
                            (lot("csah", "2024-01-02", 5), "looks like 'cash'"), (lot("cash", "01/02/2024", 5), "--time"),
                            (lot("total_cost", "2024-01-02", 5), "the cost per unit gives 1200")):
            self.assertIn(cause, self.refused("investor", "import", self.write("opening.csv", text + "\n"), "--yes"))
        self.assertEqual(self.equity(), {})

    def test_one_run_lists_every_bad_row(self):
        for rows, causes in (("a,35.000\nb,5\nc,1,,,,,9\nd,n/a\ne,,QQQ,1,1,2024-01-02",
                              r"csv:2: .*35000.*\nline 4: 7 columns.*\nline 5: .*n/a.*\nline 6: .*'QQQ'"),
                             ("a,,QQQ,1,1,2024-01-02\nb,,SPY,1,1,2027-01-02\nc,-5",
                              r"'a'.*'QQQ'.*\n.*'b'.*future.*\n.*'c'.*-5"),
                             ("a,n/a\n" * 60, r"line 51: .*\nLater rows"),
                             ("".join(f"i{n},-5\n" for n in range(10, 40)), r"'i29'.*\nFurther problems")):
            table = self.write("opening.csv", f"investor,cash,product,quantity,cost,date\n{rows}\n")
            self.assertRegex(self.refused("investor", "import", table, "--yes"), causes)

    def test_a_statement_explains_its_corrections_and_names_its_status(self):
        for line in "investor deposit ann 1000", "investor deposit bob 1000", "investor deposit ann 9000":
            self.run_line(line)
        self.run_line("fact charge 5 --investor ann")
        self.bar("2026-03-05")
        self.run_line("undo fact 1 --reason waived --yes")
        self.run_line("undo deposit 3 --reason mistyped --yes")
        self.bar("2026-03-09")
        self.close("ann")
        for form in "text", "csv", "html":
            text = self.run_line(f"statement ann --period 2026-03 --format {form}")
            self.assertRegex(text, "(?si)final.*Paper account.*waived.*mistyped")
            self.assertNotRegex(text, "(?i)provisional|withdrawal of 9,000")
        self.assertIn("correction of -9,000.00", text)
        self.assertNotRegex(self.run_line("statement bob --period 2026-03"), "waived|mistyped|final")


if __name__ == "__main__":
    main()
