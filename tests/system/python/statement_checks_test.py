"""Tests that `tally lots` reproduces the positions and P&L of a broker's statement, or refuses the file."""

import csv
import json
import os
import shutil

from activity_statement import action, activity, dividend, position, trade
from support import ProgramTest, main

BOUGHT = trade(3, 100, 100)
FLEX = "CurrencyPrimary,Symbol,TradeDate,Quantity,TradePrice,IBCommission\n"


def binance(*rows):
    return "Date(UTC),Pair,Side,Price,Executed,Amount,Fee\n" + "".join(
        f"2023-01-{day:02} 10:00:00,{base}{quote},{'BUY' if size > 0 else 'SELL'},{price},{abs(size)}{base},"
        f"{abs(size) * price}{quote},{fee}BNB\n" for day, (base, quote, size, price, fee) in enumerate(rows, 1))


def table(*rows):
    return "Date,Symbol,Action,Quantity,Price,Result\n" + "".join(f"2023-01-0{row[0]},A{row[1:]}\n" for row in rows)


def listed(*rows, more=""):
    return f"Date,Symbol,Action,Quantity,Price,Fees,Amount{more}\n" + "".join(
        f"2023-01-0{day},A,{row}\n" for day, row in enumerate(rows, 1))


def documented(column, *rows):
    return f"ts_utc,symbol,trade_id,qty,fee,currency,side,price,{column}\n" + "".join(
        f"2023-01-0{day}T10:00:00Z,A,t{day},1,0,USD,{row}\n" for day, row in enumerate(rows, 1))


def described(*rows):
    return listed(*rows, more=",Description")


class StatementChecksTest(ProgramTest):
    def lots(self, text, *options):
        shutil.rmtree(self.folder / "out", ignore_errors=True)
        self.write("s.csv", text)
        return self.run_tally("lots", "--fills", "s.csv", "--out", "out", "--json", *options)

    def books(self, text, *options, **expected):
        """Expects each book's position and realized P&L, and returns the notes."""
        done = self.lots(text, *options)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertEqual({row["symbol"]: (float(row["final_position"]), float(row["realized_gross"]))
                          for row in json.loads(done.stdout)["rollup"]}, expected)
        return done.stderr

    def refused(self, text, reason):
        done = self.lots(text)
        self.assertEqual(done.returncode, 2, done.stdout)
        self.assertIn(reason, done.stderr)
        self.assertEqual(list(self.folder.glob("out/*")), [])

    def column(self, file, name):
        return [float(row[name]) for row in csv.DictReader((self.folder / "out" / file).read_text().splitlines())]

    def test_earlier_shares_are_sold_first_at_the_brokers_cost(self):
        self.books(activity(trade(3, 100, 100, fee=1), trade(4, -200, 110, 15001, fee=1)), A=(0, 7000))
        self.books(activity(BOUGHT, trade(4, -60, 110, 3000), position(140, 12800)), A=(140, 3600))
        self.assertEqual(self.column("open_lots.csv", "open_price"), [70, 100])
        self.assertEqual(self.column("after_each_trade.csv", "open_cost_basis_signed"), [15800, 12800])
        self.books(activity(BOUGHT, action(4, "Split 2 for 1", "A", 150), trade(5, -300, 60, 12000)), A=(0, 6000))
        self.books(activity(trade(4, 10, 90, -1000)), A=(0, 100))

    def test_each_disagreement_names_its_row_and_both_figures(self):
        wrong = activity(BOUGHT, trade(4, -100, 110, 5000))
        self.refused(wrong, "s.csv:6: the realized P&L of A is 6000 in the file, but its rows give 1000")
        self.books(wrong, "--ignore-mismatches", A=(0, 1000))
        for rows, reason in [
                ([position(90, 9000)], "closing position in A is 90 in the file, but its rows give 100"),
                ([position(150, 10000)], "the closing position is 150, and the rows give 100"),
                (["Mark-to-Market Performance Summary,Data,Stocks,A,0,150"], "is 150 in the file, but its rows give 100"),
                (["Realized & Unrealized Performance Summary,Data,Stocks,A,70"], "is 70 in the file, but its rows give 0"),
                (["Trades,SubTotal,,Stocks,USD,A,,120,,-12000"], "is 120 in the file, but its rows give 100"),
                ([dividend(9, 1, 100), "Dividends,Data,Total,,,130"], "is 130 in the file, but its rows give 100"),
                ([action(4, "Split 2 for 1", "A", 50)], "is 150 in the file, but its rows give 200"),
                ([action(4, "Spinoff 1 for 4", "B", 20)], "is 20 in the file, but its rows give 25"),
                ([action(4, "Novelty", "A", 7)], "s.csv:7: not booked")]:
            with self.subTest(rows):
                self.refused(activity(BOUGHT, *rows), reason)

    def test_a_sale_with_another_lot_matching_method_prints_a_note(self):
        notes = self.books(activity(BOUGHT, trade(4, 100, 105), trade(5, -100, 110, 10500, code=";LI")), A=(100, 1000))
        self.assertIn("another cost method", notes)

    def test_a_stock_dividend_may_have_a_long_ratio_and_be_rounded(self):
        self.books(activity(BOUGHT, action(4, "Stock Dividend US01 416666667 for 10000000000", "A", 4)), A=(104, 0))

    def test_a_tender_sells_only_the_accepted_shares(self):
        tender, result = "Tendered to US03 1 FOR 1", "Merged(Voluntary Offer Allocation) FOR USD 120 PER SHARE"
        self.books(activity(BOUGHT, action(4, tender, "A", -70), action(4, tender, "A.TEN", 70),
                            action(9, result, "A.TEN", -70, 4800, realized=800, of="A.TEN"),
                            action(9, result, "A", 30, of="A.TEN"), position(60, 6000)), A=(60, 800))

    def test_mergers_follow_the_brokers_realized_gain(self):
        terms = "Cash and Stock Merger (Acquisition) US02 1 FOR 2 AND USD 30"
        for realized in 0, 2000, 3000:
            self.books(activity(BOUGHT, action(4, terms, "A", -100, 3000, realized=realized), action(4, terms, "B", 50),
                                trade(5, -50, 180, 7000 + realized, "B")), A=(0, realized), B=(0, 2000 - realized))

    def test_old_and_new_shares_can_be_sold_on_the_day_of_a_merger(self):
        terms = "Merged(Acquisition) WITH US02 1 FOR 2"
        for time in "", ", 20:25:00":
            self.books(activity(BOUGHT, trade(4, -40, 110, 4000), trade(4, -30, 220, 6000, "B"),
                                action(4, terms, "A", -60, time=time), action(4, terms, "B", 30, time=time)),
                       A=(0, 400), B=(0, 600))

    def test_spin_offs_and_rights_keep_the_total_cost(self):
        spun = [BOUGHT, action(4, "Spinoff 1 for 4", "B", 25, value=2000)]
        self.books(activity(*spun), A=(100, 0), B=(25, 0))
        self.assertEqual(self.column("open_lots.csv", "open_price"), [80, 80])
        self.books(activity(*spun, trade(5, -5, 80, 300, "B")), A=(100, 0), B=(20, 100))
        self.assertEqual(self.column("open_lots.csv", "open_price"), [85, 60])
        self.books(activity(BOUGHT, action(4, "Subscribable Rights Issue 1 for 1", "R", 100),
                            action(6, "Subscribes to (US01)", "R", -80, -1600, of="R"),
                            action(6, "Subscribes to (US01)", "A", 20, of="R"), action(9, "Delisted", "R", -20, of="R")),
                   A=(120, 0), R=(0, 0))
        self.assertEqual(self.column("open_lots.csv", "open_price"), [100, 80])

    def test_a_coin_traded_against_several_quote_currencies_is_one_holding(self):
        bought = ("ETH", "USDT", 2, 2000, 0)
        self.assertIn("no totals to check", self.books(binance(bought, ("ETH", "USDC", -2, 3000, 0)), ETHUSDT=(0, 2000)))
        self.books(binance(bought, ("ETH", "BTC", -1, 0.1, 0), ("BTC", "USDT", -0.1, 25000, 0)), ETHUSDT=(1, 0), BTCUSDT=(0, 500))
        self.books(binance(("BNB", "USDT", 1, 300, 0), ("ETH", "USDT", 2, 2000, 0.25)), BNBUSDT=(0.75, 0), ETHUSDT=(2, 0))
        in_euros = ("ETH", "EUR", -2, 2000, 0)
        self.books(binance(bought, in_euros, ("EUR", "USDT", 8, 1.25, 0)), ETHUSDT=(0, 1000), EURUSDT=(8, 0))
        self.refused(binance(bought, in_euros), "needs a rate between EUR and USDT")
        self.refused(binance(bought, ("ETH", "USDT", -3, 2000, 0)), "no cost basis for 1 ETHUSDT")
        self.refused("UTC_Time,Operation,Coin,Change\n2023-01-02 10:00:00,Deposit,SOL,3\n", "no cost basis for 3 SOL")

    def test_a_table_of_fills_loses_no_row_that_changes_a_position(self):
        bought = "1,YOU BOUGHT A INC,10,1000,"
        for split in ["2,Stock Split,90,,"], ["2,Stock split close,10,1000,", "2,Stock split open,100,100,"]:
            self.books(table(bought, *split, "3,Dividend,100,1,", "4,Reinvest Shares,1,100,", "5,Sell,101,120,2020"), A=(0, 2020))
        self.refused(table(bought, "2,Sell,10,1100,700"), "is 700 in the file, but its rows give 1000")
        for row in "2,Journaled Shares,5,,", "2,Stock Split,,,", "2,Reverse Split,1,,", "2,Sell,5,,":
            self.refused(table(bought, row), "s.csv:3: not booked")

    def test_formats_are_detected_per_file_and_the_suggested_options_work(self):
        text = FLEX + "USD,A,01/10/2023,10,10.5,0\nUSD,A,02/01/2023,10,20.5,0\nUSD,A,06/14/2023,-10,30.5,0\n"
        for form in text, text.replace("\n", "\r"), text.replace(",", ";").replace(".", ","):
            self.books(form, A=(10, 200))
        self.refused(text.replace("/14/", "/04/"), "--time month-first")
        self.books(text.replace("/14/", "/04/"), "--time", "month-first", A=(10, 200))
        self.refused(text.replace(".", ","), "more cells than its header")
        tabs = text.replace(",", "\t").replace(".5", ",500")
        self.refused(tabs, "--columns decimal=comma")
        self.assertIn("Flex statement", self.books(tabs, "--columns", "decimal=comma", A=(10, 200)))

    def test_xml_is_streamed_up_to_a_stated_size(self):
        start = "<FlexQueryResponse><FlexStatements><FlexStatement><Trades><!-- <Trade> it's unused -->"
        row = "<Trade symbol='A' description='a > b' tradeDate='20230103' quantity='2' tradePrice='5'/>"
        end = "</Trades></FlexStatement></FlexStatements></FlexQueryResponse>"
        self.assertIn("32 MiB read", self.books(start + f"<!--{' ' * 100_000}-->" * 340 + row + end, A=(2, 0)))
        os.truncate(self.folder / "s.csv", 257 << 20)
        self.assertIn("limit of 256 MiB", self.run_tally("lots", "--fills", "s.csv", "--out", "out").stderr)
        self.refused(start + row, "it ends within Trades")

    def test_each_row_is_checked_against_its_cash_amount(self):
        bought = "Buy,2,2.00,1.30,-401.30"
        self.assertIn("multiplier 100", self.books(listed(bought, "Sell,2,3.00,1.30,598.70"), A=(0, 200)))
        self.assertIn("off by 0.04 USD", self.books(listed(bought, "Sell,2,3.00,1.30,598.66"), A=(0, 200)))
        self.books(listed("Buy,1000,98,,-980", "Sell,1000,99,,990"), A=(0, 10))
        self.refused(listed(bought, "STC,2,3.00,,900"), "is 900, but its price and quantity give 600")
        self.refused(listed("Buy,2,2.00,,#REF!,USD", more=",Currency"), "Amount is not a number")
        self.refused(listed("Buy,two,2,,-4", bought, "Buy,2,x,,-4"), "\nline 4: ")
        self.refused(listed(bought, "Cancel Buy,2,2.00,,401.30"), "Cancel Buy")
        self.refused(listed(bought, "Buy,2,2.00,,400"), "sign of the opposite side")
        self.books(listed(bought, "Sell,2,3.00,,900"), "--columns", "total=none", A=(0, 2))

    def test_a_mistyped_price_is_not_mistaken_for_a_multiplier_or_a_fee(self):
        sold = "Sell,10,120,1,1199"
        for price in 10, 1, 50, 10000:
            self.refused(listed(f"Buy,10,{price},1,-1001"), "s.csv:2: the amount")
        self.refused(listed("Buy,10,50,1,-1001").replace(",A,", ",BILL,"), "s.csv:2: the amount")
        self.books(listed("Buy,10,100,1,-1001.5," + "1" * 24, more=",Tax lot"), A=(10, 0))
        typo = listed("Buy,10,10,1,-1001", sold)
        self.assertNotIn("s.csv:3", self.books(typo, "--ignore-mismatches", A=(0, 1100)))
        self.refused(listed("Buy,10,10,1,-1000").replace("Amount", "Proceeds"), "add a column `multiplier`")
        self.refused(listed("Buy,10,100,1,-1001", "Sell,10,124,1,1199"), "s.csv:3: the amount")
        self.assertIn("P&L (line 2)", self.books(listed("Buy,10,100,1,-1016,15", sold + ",", more=",Stamp duty"), A=(0, 200)))
        self.assertIn("shows (line 2)", self.books(listed("Buy,2,2,,-400,CALL A INC", more=",Description"), A=(2, 0)))
        self.assertIn("shows (lines 2, 3)", self.books(listed("Buy,1,20,,-200", "Sell,1,21,,210"), A=(0, 10)))

    def test_foreign_cash_and_currency_conversions_are_not_reported_as_mismatches(self):
        self.books(listed("Buy,10,20,,160,1.25", "Sell,10,30,,250,1.2", more=",Exchange rate"), A=(0, 100))
        text = listed("Buy,10,20,,-161,USD", "Sell,10,30,,250,USD", more=",Currency")
        self.assertIn("not checked", self.books(text + "2023-01-05,EUR.USD,Forex Trade Component,90,1.1,,-0.2,USD\n", A=(0, 100)))

    def test_orders_count_only_as_far_as_they_were_executed(self):
        self.books(listed("Buy,10,20,,,Filled", "Buy,5,19,,,Cancelled", more=",Status"), A=(10, 0))
        self.books(listed("Buy,10,20,,,Cancelled,4", more=",Status,Filled"), A=(4, 0))
        self.refused(listed("Buy,10,20,,,Partially filled", more=",Status"), "filled in part")
        for text in (listed("Buy,10,20,,,Open", "Buy,5,19,,,Cancelled", more=",Status"),
                     "Date(UTC),Pair,Type,Order Price,Order Amount,AvgTrading Price,Filled,Total,status\n"
                     "2023-01-03 10:00:00,ETHUSDT,BUY,5,1,0,0,0,Canceled\n",
                     '<FlexQueryResponse><FlexStatements><FlexStatement accountId="U1"><Trades><Order symbol="A" quantity="1"/>'
                     "</Trades></FlexStatement></FlexStatements></FlexQueryResponse>"):
            self.refused(text, "orders but no executions")

    def test_an_order_needs_a_status_that_shows_an_execution(self):
        def orders(*statuses):
            return listed(*(f"Buy,10,20,,,{status}" for status in statuses), "Deposit,,,,50,Approved", more=",Status")

        self.books(orders("Filled", "Untriggered", "Held", "Filled at $20"), A=(20, 0))
        self.assertIn("Open treated as executed", self.books(orders("Open", "Closed", "Settled", ""), A=(40, 0)))
        self.refused(orders("Untriggered"), "orders but no executions")
        for statuses in ["Filled", "Cancled"], ["Filled", ""]:
            self.refused(orders(*statuses), "--columns status=none")
        self.books(orders("Filled", "Fine"), "--columns", "status=none", A=(20, 0))
        self.refused(orders("Filled", "Void"), "cancels a trade")
        self.refused(listed("Buy,10,20,,,Busted,10", more=",Status,Filled"), "cancels a trade")
        self.books(listed("Buy,4,20,,,partially_filled,FILL", more=",order_status,activity_type"), A=(4, 0))
        for status in "Cancelled", "Rejected", "Busted":
            self.refused(documented("status", f"buy,5,{status}"), f"status '{status}'")
        self.books(documented("status", "buy,5,partially_filled", "buy,5,filled"), A=(2, 0))
        self.books(documented("order_status", "buy,5,Cancelled"), A=(1, 0))  # the rest of the order

    def test_a_trade_with_a_harmless_status_is_booked_with_a_note(self):
        for column, first, second in [("Trade Status", "Settled", "Pending"), ("Transaction Status", "Settled", "Accepted"),
                                      ("Trade Status", "New", "New"), ("Status", "Settled", "Pending"), ("state", "OK", "NY"),
                                      ("Order ID,Trade Status", "1,Open", "2,Closed"), ("ord_status", "1", "2"),
                                      ("Status", "Reconciled", "Reconciled"), ("Status", "Held", "Sold")]:
            for text in (listed(f"Buy,1,5,,,{first}", f"Sell,1,6,,,{second}", more="," + column),
                         documented(column, f"buy,5,{first}", f"sell,6,{second}")):
                with self.subTest(text):
                    self.assertIn("treated as executed", self.books(text, A=(0, 1)))
        self.books(documented("status", "buy,5,NEW", "buy,5,reconciled", "sell,6,pending"), A=(1, 1))
        self.books(listed("Buy,1,5,,,Settled", "Buy,1,5,,,Cancelled", more=",Trade Status"), A=(1, 0))
        self.books(listed("Buy,1,5,,,Filled", "Buy,1,5,,,Pending", more=",Status"), A=(1, 0))

    def test_an_amount_of_zero_is_checked(self):
        self.refused(listed("Buy,10,90,,0"), "is 0, but its price and quantity give 900")
        self.refused(listed("Buy,10,20,,-161,USD", "Buy,10,20,,0,USD", more=",Currency"), "s.csv:3: the amount")
        self.assertIn("3 rows not checked", self.books(listed("Buy,1,2,,", "Reinvest,1,2,,0", "Sell,1,2,2,0"), A=(1, 0)))
        self.books(listed("Buy,1,4800,,0,50", more=",Multiplier"), A=(1, 0))

    def test_contracts_under_one_symbol_get_separate_books(self):
        for form, expiry in [("A 3/15/2024 {right} ${strike}.00", "03/15/2024"), ("A 15MAR24 {strike} {right[0]}", "15MAR24"),
                             ("{right} S&P 500 ETF ${strike} EXP 03/15/24", "03/15/24"),
                             ("Bought 1 A Mar 15 2024 {strike}.0 {right} @ {price}", "MAR 15 2024"),
                             ("A240315{right[0]}00{strike}000", "240315")]:
            rows = [f"{side},1,{price},,{price * 100}," + form.format(right=right, strike=strike, price=price)
                    for side, price, right, strike in [("BTO", 5, "Call", 190), ("BTO", 1, "Put", 170), ("STC", 2, "Put", 170)]]
            with self.subTest(form):
                self.books(described(*rows, "Buy,10,180,,1800,A Inc"), A=(10, 0),
                           **{f"A {expiry} 190 Call": (1, 0), f"A {expiry} 170 Put": (0, 100)})
        self.books(listed("Buy,1,5,,-500,2024-03-15,470,Call", "Sell,1,2,,200,2024-03-15,480.0,C", "Buy,1,460,,-460,,0,",
                          more=",Expiry,Strike,Put/Call"),
                   A=(1, 0), **{"A 2024-03-15 470 Call": (1, 0), "A 2024-03-15 480 Call": (-1, 0)})
        self.books(listed("Buy,1,70,,,Mar 24", "Sell,1,71,,,June 24", more=",Contract Month"),
                   **{"A MAR 24": (1, 0), "A JUN 24": (-1, 0)})
        self.books(described("Buy,1,70,,,AH4", "Sell,1,71,,,AM4"), **{"A H4": (1, 0), "A M4": (-1, 0)})

    def test_different_contracts_are_never_matched(self):
        for text in (listed("Buy,1,5,,,470", "Sell,1,6,,,480", more=",Strike"),
                     listed("Buy,1,5,,,Stock", "Sell,1,6,,,Option", more=",Asset Type"),
                     described("Buy,1,5,,,A 3/15/2024 Call $190", "Sell,1,6,,,A 2024-03-15 Put $190"),
                     documented("expiry", "buy,5,2024-03", "sell,6,2024-06")):
            with self.subTest(text):
                self.refused(text, "Give each contract its own symbol")
                self.books(text, "--columns", "contract=none", A=(0, 1))

    def test_an_order_expiry_is_not_mistaken_for_a_contract_expiry(self):
        for column, first, second in [("Order ID,Expiry", "1,2024-03-02", "2,2024-03-03"),
                                      ("Order Type,Expiration", "Limit,2024-03-02", "Market,"),
                                      ("TIF,Expiry", "GTD,2024-03-15", "GTD,2024-03-18"),
                                      ("Expiration", "2023-01-01", "2023-01-02")]:
            with self.subTest(column):
                self.books(listed(f"Buy,1,5,,,{first}", f"Sell,1,6,,,{second}", more="," + column), A=(0, 1))
        self.books(listed("Buy,1,5,,,50,2024-03-15", "Sell,1,6,,,50,2024-06-21", more=",Multiplier,Expiry"),
                   **{"A 2024-03-15": (1, 0), "A 2024-06-21": (-1, 0)})

    def test_unclear_contracts_are_noted(self):
        call = "A 3/15/2024 Call $190"
        for first, second in [(call, ""), (call, "A 2024-03-15 Call $190"), ("Hedge for A 3/15/2024 Call $5.50", "A Inc"),
                              ("CALL A", "PUT A"), ("Bought 01/02/2024", "Sold 01/03/2024"), ("", "Sold 1 A stop put at 109"),
                              ("FUTURE PLC S Date 04/01/24", "FUTURE PLC S Date 05/01/24")]:
            with self.subTest(first=first, second=second):
                text = listed(f"Buy,1,5,,,50,{first}", f"Sell,1,6,,,50,{second}", more=",Multiplier,Description")
                self.assertIn("contract may differ (line 3", self.books(text, A=(0, 50)))
        months = described("Buy,1,70,,-70000,Crude Mar 24", "Sell,1,71,,71000,Crude Jun 24")
        self.assertIn("contract may differ", self.books(months, A=(0, 1000)))
        self.books(months, "--columns", "symbol=Description", **{"Crude Mar 24": (1, 0), "Crude Jun 24": (-1, 0)})

    def test_a_flat_position_moves_to_the_next_contract_despite_duplicate_fills(self):
        lines = documented("expiry", "buy,5,202403", "sell,6,202403", "buy,7,202406").splitlines(keepends=True)
        for rows in lines, lines[:2] + lines[1:]:
            self.books("".join(rows), A=(1, 1))

    def test_one_product_may_have_several_descriptions(self):
        for text in ("NASDAQ 100 COVERED CALL ETF", "Savings plan March 2024", "ASSIGNED PUTS AS OF 03-15-24", "Margin call",
                     "Assignment of 1 A 3/15/2024 Put $20", "A INC CL C REC 03/15/24", "Bought 10 A @ 20 on 1/1/2023"):
            with self.subTest(text):
                self.books(described(f"Buy,10,20,,-200,{text}", "Sell,10,30,,300,A Inc"), A=(0, 100))
        self.books(described("Buy,2,5,,-1000,Bought 2 A 3/15/24 Call 190.00 @ 5", "Sell,1,6,,600,A 03/15/24 190C"), A=(1, 100))

    def test_a_small_difference_in_realized_pnl_is_a_note(self):
        self.assertIn("differs by 0.25", self.books(activity(BOUGHT, trade(4, -100, 110, 10000.25)), A=(0, 1000)))
        self.refused(activity(BOUGHT, trade(4, -100, 110, 10002)), "is 998 in the file")


if __name__ == "__main__":
    main()
