// Reading fills from brokers' statements.
#include "files/lots/fill_file.hpp"
#include "tests/support/catch.hpp"
#include "tests/lib/tables/written_file.hpp"

using namespace tally;

namespace {

// Returns one string per trade, such as "2024-01-02T14:30:00Z AAPL buy 10 185.64 fee 1 USD x1".
std::vector<std::string> fills_in(const std::string& text, TableOptions options = {}, std::string* note = nullptr) {
  const WrittenFile file(text);
  options.say = [&](const std::string& sentence) {
    if (note) *note = sentence;
  };
  FillFile fills(file.path(), false, options);
  std::vector<std::string> all;
  for (Trade trade; fills.next(trade);)
    all.push_back(exact_iso_time(trade.at) + ' ' + trade.key.symbol + (trade.side == Side::buy ? " buy " : " sell ") +
                  trade.quantity.text() + ' ' + trade.price.text() + " fee " + trade.fee.text() + ' ' + trade.currency + " x" +
                  trade.multiplier.text());
  return all;
}

using Fills = std::vector<std::string>;

}  // namespace

TEST_CASE("An Interactive Brokers Flex statement has negative fees, closed lots to skip, and rows ordered by symbol") {
  std::string note;
  CHECK(
      fills_in(
          "\"ClientAccountID\",\"CurrencyPrimary\",\"Symbol\",\"DateTime\",\"Buy/"
          "Sell\",\"Quantity\",\"TradePrice\",\"IBCommission\","
          "\"IBCommissionCurrency\",\"Multiplier\",\"TradeID\",\"LevelOfDetail\"\n"
          "\"U1\",\"USD\",\"MSFT\",\"20240103;093000\",\"SELL\",\"-5\",\"370.5\",\"-1.00\",\"USD\",\"1\",\"7\",\"EXECUTION\"\n"
          "\"U1\",\"USD\",\"MSFT\",\"20240103;093000\",\"SELL\",\"-5\",\"370.5\",\"-1.00\",\"USD\",\"1\",\"\",\"CLOSED_LOT\"\n"
          "\"U1\",\"USD\",\"SPY C470\",\"20240102;143000\",\"BUY\",\"2\",\"1.5\",\"0.25\",\"USD\",\"100\",\"6\",\"EXECUTION\"\n",
          {}, &note) == Fills{"2024-01-02T14:30:00Z SPY C470 buy 2 1.5 fee -0.25 USD x100",
                              "2024-01-03T09:30:00Z MSFT sell 5 370.5 fee 1.00 USD x1"});
  CHECK(note.find("negative fees treated as costs") != std::string::npos);
}

TEST_CASE("In an Interactive Brokers activity statement, the sign gives the side and the proceeds give the multiplier") {
  CHECK(fills_in("Statement,Header,Field Name,Field Value\nStatement,Data,Title,Activity Statement\n"
                 "Trades,Header,DataDiscriminator,Asset Category,Currency,Symbol,Date/Time,Quantity,T. Price,C. "
                 "Price,Proceeds,Comm/Fee,Basis,Realized P/L,MTM P/L,Code\n"
                 "Trades,Data,Order,Stocks,USD,AAPL,\"2024-01-02, 14:30:00\",\"1,000\",185.64,186,-185640,-5,185645,0,360,O\n"
                 "Trades,SubTotal,,Stocks,USD,AAPL,,1000,,,-185640,-5,185645,0,360,\n"
                 "Trades,Data,Order,Equity and Index Options,USD,SPY 19JAN24 470 C,\"2024-01-02, "
                 "14:31:00\",-2,1.5,1.4,300,-1.3,-298.7,0,20,O\n"
                 "Trades,Total,,,USD,,,,,,-185340,-6.3,,,,\n"
                 "Fees,Header,Subtitle,Currency,Date,Description,Amount\nFees,Data,Other Fees,USD,2024-01-03,Data,-4.5\n") ==
        Fills{"2024-01-02T14:30:00Z AAPL buy 1000 185.64 fee 5 USD x1",
              "2024-01-02T14:31:00Z SPY 19JAN24 470 C sell 2 1.5 fee 1.3 USD x100"});
}

TEST_CASE("Binance's trades: amounts with their coins, newest first, a fee in the coin that was bought") {
  const std::string head = "\"Date(UTC)\",\"Pair\",\"Side\",\"Price\",\"Executed\",\"Amount\",\"Fee\"\n";
  CHECK(fills_in(head + "\"2024-01-02 14:31:00\",\"BTCUSDT\",\"SELL\",\"43,000.5\",\"0.5BTC\",\"21500.25USDT\",\"21.5USDT\"\n"
                        "\"2024-01-02 14:30:00\",\"BTCUSDT\",\"BUY\",\"43000\",\"0.5BTC\",\"21500USDT\",\"0.0005BTC\"\n") ==
        Fills{"2024-01-02T14:30:00Z BTCUSDT buy 0.4995 43000 fee 21.5000 USDT x1",
              "2024-01-02T14:31:00Z BTCUSDT sell 0.5 43000.5 fee 21.5 USDT x1"});
  const std::string other = head + "2024-01-02 14:30:00,BTCUSDT,BUY,43000,0.5BTC,21500USDT,0.01BNB\n";
  CHECK_THROWS_WITH(fills_in(other), ContainsSubstring("--columns fee=none"));
  CHECK(fills_in(other, {"fee=none", "", "", "", nullptr}) == Fills{"2024-01-02T14:30:00Z BTCUSDT buy 0.5 43000 fee 0 USDT x1"});
}

TEST_CASE("Coinbase's fills and transaction report are read, without the rows that are not trades") {
  CHECK(fills_in("portfolio,trade id,product,side,created at,size,size unit,price,fee,total,price/fee/total unit\n"
                 "default,17,BTC-USD,BUY,2024-01-02T14:30:00.123Z,0.01,BTC,43000,2.15,-432.15,USD\n") ==
        Fills{"2024-01-02T14:30:00.123Z BTC-USD buy 0.01 43000 fee 2.15 USD x1"});
  std::string note;
  CHECK(fills_in("You can use this report for your taxes\n\nTransactions\nUser,Ann,1\n"
                 "ID,Timestamp,Transaction Type,Asset,Quantity Transacted,Price Currency,Price at Transaction,Subtotal,Total "
                 "(inclusive of fees and/or spread),Fees and/or Spread,Notes\n"
                 "a3,2024-01-04 10:00:00 UTC,Deposit,USD,2.2,USD,$1,$2.2,$2.2,$0,x\n"
                 "a2,2024-01-03 10:00:00 UTC,Advanced Trade Sell,BTC,-0.01,USD,\"$43,500\",$435,$433,$2,x\n"
                 "a1,2024-01-02 10:00:00 UTC,Buy,BTC,0.01,USD,\"$43,000\",$430,$432,$2,x\n",
                 {}, &note) ==
        Fills{"2024-01-02T10:00:00Z BTC buy 0.01 43000 fee 2 USD x1", "2024-01-03T10:00:00Z BTC sell 0.01 43500 fee 2 USD x1"});
  CHECK(note.find("1 row of type Deposit skipped") != std::string::npos);
}

TEST_CASE("Alpaca's activities: no fees, long ids, shares sold short") {
  std::string note;
  CHECK(fills_in("activity_type,cum_qty,id,leaves_qty,order_id,order_status,price,qty,side,symbol,transaction_time,type\n"
                 "FILL,5,20240102143000123::2d7be4ff-d1f3-43e9-856a-0f5cf5c5088e,0,o1,filled,185.64,5,sell_short,AAPL,2024-01-"
                 "02T14:30:00.123456Z,fill\n"
                 "DIV,,20240103000000000::45ca031b,,,,,,,AAPL,2024-01-03T00:00:00Z,\n",
                 {}, &note) == Fills{"2024-01-02T14:30:00.123456Z AAPL sell 5 185.64 fee 0 USD x1"});
  CHECK(note.find("no fees found") != std::string::npos);
}

TEST_CASE("Fills of the standard format are sorted, with a note, if those of one book are out of order") {
  const std::string head = "trade_id,ts_utc,symbol,side,qty,price,fee,currency,multiplier\n";
  const std::string february = "2,2024-02-01T10:00:00Z,A,sell,1,6,0,USD,1\n",
                    january = "1,2024-01-02T10:00:00Z,A,buy,1,5,0,USD,1\n";
  CHECK(fills_in(head + january + february).size() == 2);
  std::string note;
  CHECK(fills_in(head + february + january, {}, &note) == fills_in(head + january + february));
  CHECK_THAT(note, ContainsSubstring("rows sorted by time"));
  CHECK_THAT(fills_in(head + february + "3,2024-01-02T10:00:00Z,B,buy,1,5,0,USD,1\n")[0], ContainsSubstring(" A sell "));
}

TEST_CASE("Without a side column, the sign of the quantity is the side") {
  const Fills expected{"2024-01-02T10:00:00Z A buy 3 5 fee 0 USD x1", "2024-01-03T10:00:00Z A sell 2 6 fee 0 USD x1"};
  CHECK(fills_in("ts_utc,symbol,qty,price,fee,currency,trade_id\n"
                 "2024-01-02T10:00:00Z,A,3,5,0,USD,1\n2024-01-03T10:00:00Z,A,-2,6,0,USD,2\n") == expected);
  CHECK(fills_in("Time,Ticker,Shares,Price\n2024-01-02 10:00,A,3,5\n2024-01-03 10:00,A,-2,6\n") == expected);
}

TEST_CASE("An unreadable statement is refused with its real cause") {
  CHECK_THROWS_WITH(fills_in("Time,Ticker,Pieces,Price\n2024-01-02 10:00,A,3,5\n"), ContainsSubstring("column 'qty' is missing"));
  CHECK_THROWS_WITH(fills_in("Time,Ticker,Pieces,Price\n2024-01-02 10:00,A,3,5\n"), ContainsSubstring("--columns qty=NAME"));
  CHECK_THROWS_WITH(fills_in("<Statement type=\"AF\">\n</Statement>\n"), ContainsSubstring("is XML"));
}

TEST_CASE("A statement with a cancelled trade is refused") {
  CHECK_THROWS_WITH(
      fills_in("Symbol,DateTime,Buy/Sell,Quantity,TradePrice,IBCommission\nAAPL,20240102;143000,BUY (Ca.),-5,185,1\n"),
      ContainsSubstring("Remove cancelled trades"));
}

TEST_CASE("If all fees are negative they are read as costs, with either decimal separator") {
  const std::string rows = "Date;Symbol;Side;Quantity;Price;Fee;ID\n2024-01-02 10:00:00;A;Kauf;10;5,25;-1,50;1\n";
  CHECK(fills_in(rows) == Fills{"2024-01-02T10:00:00Z A buy 10 5.25 fee 1.50 USD x1"});
}

TEST_CASE("A side column is recognized by its values, and without one all trades are read as buys with a note") {
  const std::string rows =
      "Date,Symbol,Retning,Quantity,Price,Fee\n2024-01-02 10:00:00,A,Buy,10,5.25,1\n2024-01-02 12:00:00,A,Sell,10,6.25,1\n";
  std::string note;
  CHECK(fills_in(rows, {}, &note) ==
        Fills{"2024-01-02T10:00:00Z A buy 10 5.25 fee 1 USD x1", "2024-01-02T12:00:00Z A sell 10 6.25 fee 1 USD x1"});
  CHECK(note.find("side read from column Retning") != std::string::npos);
  CHECK(fills_in("Date,Symbol,Quantity,Price,Fee\n2024-01-02 10:00:00,A,10,5.25,1\n", {}, &note).size() == 1);
  CHECK(note.find("all rows are treated as buys") != std::string::npos);
  CHECK(fills_in("Date,Symbol,Quantity,Price,Fee\n2024-01-02 10:00:00,A,-10,5.25,1\n") ==
        Fills{"2024-01-02T10:00:00Z A sell 10 5.25 fee 1 USD x1"});
}

TEST_CASE("The number 33.500 is ambiguous in a file whose dates contain points") {
  const std::string head = "Datum;Symbol;Art;Menge;Preis;ID\n", row = "02.01.2024 10:00:00;NK;Kauf;1;33.500;1\n";
  CHECK_THROWS_WITH(fills_in(head + row), ContainsSubstring("decimal=comma"));
  CHECK(fills_in(head + row, {"decimal=comma", "", "", "", nullptr}).front().find(" 33500 ") != std::string::npos);
  CHECK(fills_in(head + row + "02.01.2024 12:00:00;NK;Kauf;1;33.25;2\n").front().find(" 33.500 ") != std::string::npos);
  CHECK(fills_in(head + "2024-01-02 10:00:00;NK;Kauf;1;33.500;1\n").front().find(" 33.500 ") != std::string::npos);
}

TEST_CASE("Neither a coin, an exchange nor a kind of product is taken for a side") {
  const std::string head = "Date,Symbol,Coin,Klasse,Marked,Retning,Quantity,Price,Fee\n";
  const std::string buy = "2024-01-02 10:00:00,BTC,BTC,Stock,STO,B,1,5,1\n",
                    sell = "2024-01-02 12:00:00,BTC,BTC,Stock,STO,S,1,6,1\n";
  CHECK(fills_in(head + buy + sell) ==
        Fills{"2024-01-02T10:00:00Z BTC buy 1 5 fee 1 USD x1", "2024-01-02T12:00:00Z BTC sell 1 6 fee 1 USD x1"});
  CHECK_THROWS_WITH(fills_in("Date,Symbol,Side,Quantity,Price,Fee\n2024-01-02 10:00:00,A,Stock Split,9,5,0\n"),
                    ContainsSubstring("'Stock Split' of 9 A is not a trade"));
  CHECK(fills_in("Date,Symbol,Side,Quantity,Price,Fee\n2024-01-03 10:00:00,A,STO,1,5,1\n") ==
        Fills{"2024-01-03T10:00:00Z A sell 1 5 fee 1 USD x1"});
}
