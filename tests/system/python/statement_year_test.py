"""A broker's statement for a year, imported into an account with three investors."""

import calendar
import json
import shutil
from decimal import Decimal

from accounts import AccountTest, date
from support import main

PRODUCTS = "".join(f"  - {{product: {name}, lot: 1, tick: 0.01, multiplier: 1}}\n" for name in "ABC")
DIVIDEND = "A(US01) CASH DIVIDEND USD 1 PER SHARE"
START = -1460  # 2022-03-01
MONTHS = [(2022 + (month > 12), (month - 1) % 12 + 1) for month in range(4, 17)]


def flex(rows, first="20260301", last="20260331", cash=None):
    lines = "".join(f'<CashTransaction currency="USD" type="{kind}" dateTime="{day}" description="{text}" amount="{amount}"/>\n'
                    for day, kind, text, amount, _ in rows if first <= day <= last)
    report = f'<CashReport><CashReportCurrency currency="USD" endingCash="{cash}"/></CashReport>' if cash else ""
    return (f'<FlexQueryResponse><FlexStatements><FlexStatement accountId="U1" fromDate="{first}" toDate="{last}">{report}'
            f"<CashTransactions>\n{lines}</CashTransactions></FlexStatement></FlexStatements></FlexQueryResponse>")


def year_of_rows():
    """The statement's cash rows, each with its owners' weights. Ann is long A, Bob is short B, and Cy holds the bond C."""
    ann, bob, cy, equal = (1, 0, 0), (0, 1, 0), (0, 0, 1), (1, 1, 1)
    rows = [("20220402", "Other Fees", "SNAPSHOT FEE", "-9", equal)] * 2 + [
        ("20220404", "Other Fees", "SNAPSHOT FEE", "-9", equal),
        ("20220410", "Commission Adjustments", "Refund (B, -100, 2022-03-02)", "0.37", bob),
        ("20220411", "Bond Interest Paid", "PURCHASE ACCRUED INT C", "-12.5", cy),
        ("20220615", "Dividends", DIVIDEND, "100", ann), ("20220615", "Withholding Tax", DIVIDEND + " - US TAX", "-15", ann),
        ("20220615", "Other Fees", DIVIDEND + " - FEE", "-2", ann),
        ("20230210", "Withholding Tax", DIVIDEND + " - US TAX", "5", ann),
        ("20220915", "Bond Interest Received", "BOND COUPON PAYMENT (C - A BOND)", "250", cy)]
    for (year, month), following in zip(MONTHS, MONTHS[1:]):
        day, period = "{}{:02}03".format(*following), f"FOR {calendar.month_abbr[month].upper()}-{year}"
        rows += [(day, "Broker Interest Paid", f"USD BORROW FEES {period}", "-3.01", bob),
                 (day, "Broker Interest Received", f"USD CREDIT INT {period}", "2.6", (9, 10, 7))]
        if month % 6 == 0:
            rows += [(day, "Withholding Tax", f"WITHHOLDING @ 20% ON CREDIT INT {period}", "-0.52", (9, 10, 7)),
                     (day, "Broker Interest Received", f"USD IBKR MANAGED SECURITIES (SYEP) INTEREST {period}", "8", (1, 0, 3))]
    return rows


class StatementYear(AccountTest):
    def book(self, text, code=0):
        done = self.run_tally("reconcile", "--book", "--statement", self.write("s.xml", text), "--json", "--data", "data")
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return json.loads(done.stdout)

    def book_period(self, first, last):
        rows = year_of_rows()
        report = self.book(flex(rows, first, last, 270000 + sum(Decimal(row[3]) for row in rows if row[0] <= last)))
        self.assertEqual([(row["item"], row["difference"]) for row in report["amounts"]], [("cash", "0")])
        return report["booked"]

    def test_cash_agrees_whether_the_year_is_imported_whole_by_month_or_twice(self):
        self.open_account(products=PRODUCTS)
        self.play(START, A=100, B=100, C=100)
        for holder in ("ann", "A", 10000), ("bob", "B", -10000), ("cy", "C", 30000):
            self.hold(*holder)
        self.play(START + 430, A=100, B=100, C=100)
        self.kill(self.node)
        shutil.copytree(self.folder / "data", self.folder / "copy", ignore=shutil.ignore_patterns("*.sock"))
        self.node = self.start_node("data")
        count = self.book_period("20220401", "20230430")
        self.assertEqual(self.book_period("20220401", "20230430"), 0)
        whole = self.equity()
        for place, name in enumerate(("ann", "bob", "cy")):
            expected = 100000 + sum(Decimal(row[3]) * row[4][place] / sum(row[4]) for row in year_of_rows())
            self.assertAlmostEqual(whole[name], expected, delta=0.02)  # the weights leave out the income's own interest

        self.kill(self.node)
        shutil.rmtree(self.folder / "data")
        (self.folder / "copy").rename(self.folder / "data")
        self.node = self.start_node("data")
        self.assertEqual(sum(self.book_period(f"{year}{month:02}01", f"{year}{month:02}{calendar.monthrange(year, month)[1]}")
                             for year, month in MONTHS), count)
        self.assertEqual(self.book_period("20220401", "20230430"), 0)
        for name, equity in self.equity().items():
            self.assertAlmostEqual(equity, whole[name], places=6)
        self.check_books()

    def test_a_dividend_may_be_paid_in_another_currency_than_its_share(self):
        self.open_account(products=PRODUCTS.replace("A, ", "A, currency: EUR, ") +
                          "  - {product: EURUSD, lot: 1, tick: 0.0001, multiplier: 1, baseCurrency: EUR}\n",
                          more="currencies: {EUR: {rate: EURUSD}}\n")
        self.play(1, A=50, B=100, EURUSD=2)
        self.hold("ann", "A", 10000)
        self.hold("bob", "B", 10000)
        self.play(9, A=50, B=100, EURUSD=2)
        in_dollars = flex([("20260305", "Dividends", DIVIDEND, 100, ()), ("20260305", "Other Fees", DIVIDEND + " - FEE", -2, ())])
        self.assertEqual([self.book(in_dollars)["booked"] for _ in range(2)], [2, 0])
        self.fails(f"fact dividend A 0.5 --date {date(5)}", 3, "FACT_CONFLICT")
        in_euros = f"fact dividend B 1 --broker-amount 100 --currency EUR --date {date(5)}"
        self.fails(in_euros, 3, "which bob cannot hold")
        self.do("subscription add euros --investor bob --source none --product A --capital 0 --risk 1 --leverage 1")
        self.do(in_euros)
        self.assertEqual(self.equity(), {"ann": 100098, "bob": 100200})
        for number in 3, 2:
            self.do(f"fact reverse {number} --reason wrong")
        self.assertEqual(self.equity(), {"ann": 99998, "bob": 100000})
        self.check_books()

    def test_a_wire_fee_is_charged_to_its_investor_or_by_the_printed_command(self):
        self.open_account()
        self.play(1, SPY=100)
        for command in "deposit ann 1000", "deposit bob 1000", "withdraw bob 100":
            self.do(f"investor {command}")
        self.play(9, SPY=100)
        text = flex([("20260305", "Other Fees", f"{name} FEE", amount, ())
                     for name, amount in (("WITHDRAWAL", -50), ("DEPOSIT", -7), ("DEPOSIT", -7), ("WIRE", 3))])
        notes = [row["note"] for row in self.book(text, 6)["facts"] if row["status"] == "unknown_owner"]
        self.assertEqual(self.equity(), {"ann": 1000, "bob": 850})
        for note in notes:
            self.do(note.split("`")[1].removeprefix("tally ").replace("INVESTOR", "ann"))
        self.assertEqual(self.book(text)["booked"], 0)
        self.assertEqual(self.equity(), {"ann": 989, "bob": 850})

    def test_rows_that_do_not_add_up_to_the_ending_cash_are_booked_only_on_request(self):
        self.open_account()
        self.play(1, SPY=100)
        self.do("investor deposit ann 1000")
        self.play(9, SPY=100)

        def statement(start, end, *fees):
            text = flex([("20260305", "Other Fees", f"FEE {fee}", -fee, ()) for fee in fees], cash=end)
            return text.replace("endingCash", f'startingCash="{start}" endingCash')

        report = self.book(statement(1000, 992, 8, 100), 6)
        self.assertIn("ending cash in USD is 992 in the file, but its rows give 892", report["mismatches"][0]["text"])
        self.assertEqual(self.equity(), {"ann": 1000})
        self.assertEqual(self.book(statement(0, 992, 8))["booked"], 1)  # only the books have the deposit
        self.write("s.xml", statement(1000, 992, 8, 100))
        self.fails("reconcile --book --statement s.xml", 6, "do not add up to its ending cash")
        self.fails("reconcile --book --statement s.xml --ignore-mismatches", 6, "between the books")
        self.assertEqual(self.equity(), {"ann": 892})

    def test_an_import_renews_an_expired_approval_request_and_reports_pending_or_reversed_rows(self):
        self.open_account()
        self.play(1, SPY=100)
        self.do("investor deposit ann 1000")
        self.do("transfer policy --approval-above 500 --by ada")
        self.play(3, SPY=100)
        self.write("facts.csv", f"date,kind,amount\n{date(3)},account_charge,-600\n")

        def outcome():
            return self.read("fact import facts.csv --book --by ada")["facts"][0]["outcome"]

        def approve():
            request, = self.read("transfer list")
            self.do(f"transfer approve {request['number']} --by ben")

        self.assertEqual([outcome(), outcome()], ["approval", "waiting"])
        self.play(9, SPY=100)
        self.assertEqual(outcome(), "approval")
        approve()
        self.assertEqual((outcome(), self.equity()), ("known", {"ann": 400}))
        self.do("fact reverse 1 --reason wrong --by ada")
        approve()
        self.assertEqual((outcome(), self.equity()), ("reversed", {"ann": 1000}))
        statement = flex([("20260308", "Other Fees", "CUSTODY", -700, ())])
        self.assertIn("second operator", self.book(statement, 3)["facts"][0]["note"])
        self.book(statement, 3)
        approve()
        self.assertEqual((self.book(statement)["booked"], self.equity()), (0, {"ann": 300}))


if __name__ == "__main__":
    main()
