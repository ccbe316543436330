"""Writes the sample workbooks again. It needs python3-xlsxwriter and libreoffice-calc-nogui, which the tests do not."""

import datetime
import shutil
import subprocess
import tempfile
from pathlib import Path

import xlsxwriter  # type: ignore

HERE = Path(__file__).parent


def write_club(file: Path, counts_from_1904: bool) -> None:
    with xlsxwriter.Workbook(file, {"date_1904": counts_from_1904, "constant_memory": counts_from_1904}) as book:
        day, money, percent = (book.add_format({"num_format": code}) for code in ("dd/mm/yyyy", "#,##0", "0%"))
        book.add_worksheet("Notes").write("A1", "Riverside Investment Club")

        march = book.add_worksheet("March")
        march.write("B1", "Payments; March")
        march.write_row("B3", ["Date", "Member", "Amount", "Note"])
        march.write_datetime("B4", datetime.datetime(2026, 3, 2), day)
        march.write_rich_string("C4", "Ann ", book.add_format({"bold": True}), "Lee")
        march.write_formula("D4", "=12*100", money, 1200)
        march.write("E4", 'two\nlines, "quoted"')
        march.write_datetime("B5", datetime.datetime(2026, 3, 16), book.add_format({"num_format": 14}))
        march.write("C5", "Bob Ray")
        march.write("D5", 150.50000000000003, money)
        march.write("C6", "Total")
        march.write_formula("D6", "=SUM(D4:D5)", money, 1350.5)

        april = book.add_worksheet("April")
        april.write_row("A1", ["Date", "Member", "Gross", "Net"])
        april.write_row("A2", ["2026-04-01", "Ann Lee", 100, 97])

        weights = book.add_worksheet("Weights")
        weights.write_row("A1", ["Ticker", "Weight (%)", "Target (%)"])
        for row, (product, present, target) in enumerate([("SPY", 0.8, 0.6), ("AGG", 0.2, 0.4)], 1):
            weights.write(row, 0, product)
            weights.write_row(row, 1, [present, target], percent)

        bars = book.add_worksheet("Bars")
        bars.write_row("A1", ["time", "open", "high", "low", "close"])
        for row in 1, 2:
            bars.write_datetime(row, 0, datetime.datetime(2024, 1, 2, 14, 29 + row), book.add_format({"num_format": 22}))
            bars.write_row(row, 1, [1.1, 1.3, 1, 1.1 + 0.1])

        hidden = book.add_worksheet("Old")
        hidden.write_row("A1", ["Member", "Amount"])
        hidden.hide()


def main() -> None:
    write_club(HERE / "club-xlsxwriter.xlsx", False)
    write_club(HERE / "club-1904-inline.xlsx", True)
    with tempfile.TemporaryDirectory() as folder:
        profile = f"-env:UserInstallation=file://{folder}/profile"
        subprocess.run(["soffice", profile, "--convert-to", "xlsx", "--outdir", folder, HERE / "club-xlsxwriter.xlsx"],
                       check=True)
        shutil.copy(Path(folder) / "club-xlsxwriter.xlsx", HERE / "club-libreoffice.xlsx")


if __name__ == "__main__":
    main()
