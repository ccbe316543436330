"""Files as vendors deliver them. If one is refused, the test follows the advice of the refusal."""

import bz2
import gzip
import lzma
import re
import shutil
import subprocess

from accounts import AccountTest, date
from backtests import BacktestTest
from support import main

BARS = "date,open,high,low,close\n2024-01-02,5,7,4,6\n2024-01-03,6,9,5,8\n"


class FactLists(BacktestTest):
    def setUp(self):
        super().setUp()
        self.strategy()
        self.configure()
        self.prices("x.csv", [100] * 3 + [98] * 2 + [49] * 2)

    def test_lists_of_dividends_and_splits_give_the_same_result(self):
        for dividends, splits in [
                ("Date,Dividends\n2024-01-04 00:00:00-05:00,1\n", "Date,Stock Splits\n2024-01-08 09:30:00-05:00,2.0\n"),
                ("Ex/EFF Date,Type,Cash Amount,Record Date,Payment Date\n01/04/2024,Cash,$2.00,01/15/2024,N/A\n",
                 "Date,Stock Splits\n2024-01-08,2.000000/1.000000\n"),
                ("cash_amount,currency,dividend_type,ex_dividend_date,frequency,ticker\n1.5,USD,CD,2024-01-04,4,X\n"
                 "0.5,USD,SC,2024-01-04,0,X\n1.5,USD,CD,2024-01-04,4,X\n",
                 "execution_date,split_from,split_to\n2024-01-08,1,2\n"),
                ("Date;Dividend\r01/16/2024 as of 01/04/2024;2,00\rDividends Total;2,00\n", "date,ratio\n2024-01-08,2 for 1\n")]:
            with self.subTest(dividends):
                result = self.backtest("--facts", self.write("d.csv", dividends), "--facts", self.write("s.csv", splits))
                self.assertEqual((result["held"], result["income"]), ({"X": 200}, {"dividend": 200}))

    def test_ambiguous_corporate_action_lists_are_refused(self):
        for text, error in [("Date,Dividend\n2024-01-04,2\nTotal,5\n", "the total is 5, but the rows add up to 2"),
                            ("Date,Type,Dividend\n2024-01-04,Stock,2\n", "not a known type of cash dividend"),
                            ("Date,Dividend\n13/01/2024,2\n01/14/2024,2\n", "some dates have the day first"),
                            ("date,amount\n2024-01-04,2\n", "'kind' is missing")]:
            self.assertIn(error, self.refusal("--config", "run.yaml", "--facts", self.write("f.csv", text)))

    def test_the_suggested_parsing_options_also_apply_to_a_corporate_actions_file(self):
        self.prices("x.csv", [100.5] * 3 + [98.5] * 2)
        self.write("f.csv", "Date\tSymbol\tDividend\n04/01/2024\tX.US\t2,000\n")
        for command in (["--config", "run.yaml"], ["--bars", "X=x.csv", "--strategy", "s.yaml"]):
            for _ in range(2):
                command += re.search(r"Pass (\S+) (\S+)", self.refusal(*command, "--facts", "f.csv")).groups()
            self.assertIn("--facts PRODUCT=FILE", self.refusal(*command, "--facts", "f.csv"))
            result = self.backtest(*command[2 * ("--config" in command):], "--facts", "X=f.csv")
            self.assertEqual(result["income"], {"dividend": 2 * result["held"]["X"]})

    def test_funding_with_a_slightly_late_timestamp_is_booked_on_the_hour(self):
        """The entry at the open of 2 January pays nothing for that midnight."""
        self.prices("x.csv", [100] * 7)
        for text in ("calc_time,funding_interval_hours,last_funding_rate\n1704153600007,8,0.002\n1704240000003,8,0.001\n",
                     '[{"symbol": "XUSDT", "fundingTime": 1704240000003, "fundingRate": "0.00100000000004", "markPrice": ""}]',
                     "Time,Contracts,Funding Rate\n2024-01-03 00:00:00,XUSDT Perpetual,0.1000%\n"):
            self.write("f.csv", text)
            self.assertEqual(self.backtest("--facts", "X=f.csv")["income"], {"funding": -10})

    def test_file_names_of_yahoo_name_their_products(self):
        for name in ("^GSPC.csv", "EURUSD=X.csv"):
            self.prices(name, [100] * 5)
        self.write("signals.csv", "date,product,direction\n2024-01-01,^GSPC,1\n2024-01-01,EURUSD=X,1\n")
        result = self.backtest("--bars", "^GSPC.csv", "--bars", "EURUSD=X.csv", "--signals", "signals.csv",
                               "--facts", self.write("^GSPC_dividends.csv", "Date,Dividend\n2024-01-04,1\n"))
        self.assertEqual(set(result["held"]), {"GSPC", "EURUSD-X"})
        self.assertEqual(result["income"], {"dividend": result["held"]["GSPC"]})


class Formats(BacktestTest):
    def read(self, content):
        (self.folder / "FILE").write_bytes(content)
        return self.run_tally("indicators", "--bars", "FILE", "--spec", "sma(2)")

    def test_a_refusal_names_the_format_and_its_command_converts_the_file(self):
        expected = self.read(BARS.encode()).stdout
        self.assertIn("2024-01-03", expected)
        self.assertEqual(self.read(BARS.encode("utf-32")).stdout, expected)
        rows = BARS[BARS.index("\n"):]
        for name, content in [("SHIFT_JIS", ("日付,始値,高値,安値,終値" + rows).encode("shift_jis")),
                              ("GB18030", ("日期,开盘,最高,最低,收盘" + rows).encode("gbk")),
                              ("WINDOWS-1251", ("Дата,Открытие,Максимум,Минимум,Закрытие" + rows).encode("cp1251")),
                              ("xz", lzma.compress(BARS.encode())), ("bzip2", bz2.compress(BARS.encode()))]:
            with self.subTest(name):
                error = self.read(content).stderr
                self.assertIn(f" {name}.", error)
                command = error.split("`")[1]
                if shutil.which(command.split()[0]):
                    subprocess.run(command, shell=True, cwd=self.folder, check=True)
                    self.assertEqual(self.read((self.folder / "new.csv").read_bytes()).stdout, expected)
        self.assertIn("is a Feather file", self.read(gzip.compress(b"ARROW1\0\0")).stderr)

    def test_an_ambiguous_date_format_is_detected_after_thousands_of_rows_dated_january_first(self):
        rows = [f"01/01/2024 {n // 3600:02}:{n // 60 % 60:02}:{n % 60:02}" for n in range(2500)] + ["01/02/2024 00:00:00"]
        text = "time,open,high,low,close\n" + "".join(f"{row},5,7,4,6\n" for row in rows)
        self.assertIn("'01/02/2024 00:00:00' is an ambiguous date", self.read(text.encode()).stderr)


class Imports(AccountTest):
    def test_an_import_accepts_a_vendors_list_and_limits_the_number_of_rows(self):
        self.open_account()
        self.play(1, SPY=100)
        self.hold("ann", "SPY", 10000)
        self.play(3, SPY=100)
        self.write("d.csv", f"Date,Dividends\n{date(3)},0.5\n")
        self.fails("fact import d.csv", 3, "PRODUCT=d.csv")
        self.assertEqual(self.read("fact import SPY=d.csv --book")["facts"][0]["broker_cash"], "50")
        self.write("many.csv", "date,kind,amount\n" + f"{date(3)},charge,-1\n" * 10001)
        self.fails("fact import many.csv", 2, "at most 10000")


if __name__ == "__main__":
    main()
