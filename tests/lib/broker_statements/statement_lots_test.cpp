// Statements of each supported broker, booked into lots.
#include <fstream>

#include "files/lots/book_files.hpp"
#include "tests/lib/broker_statements/statement_texts.hpp"
#include "tests/support/catch.hpp"
#include "tests/support/temporary_directory.hpp"

using namespace tally;

namespace {

// "SYMBOL position realized fees currency; " for each book, then the fees in other assets and the rows that were not booked.
std::string books_of_statement(const std::string& text) {
  const TemporaryDirectory directory;
  std::ofstream(directory.path() / "statement") << text;
  std::string books, unread;
  TableOptions options;
  options.say = [&](const std::string& note) { unread += note.find("not booked") == std::string::npos ? "" : note; };
  const BookFilesReport report = write_book_files(directory.path() / "statement", directory.path() / "out", false, options);
  for (const auto& [key, total] : report.rollups)
    books += key.symbol + ' ' + total.position.value.text() + ' ' + total.realized.value.text() + ' ' + total.fees.value.text() +
             ' ' + total.currency + "; ";
  for (const auto& [asset, amount] : report.other_fees) books += amount.text() + ' ' + asset;
  return books + unread;
}

// `amounts` is "quantity,price,proceeds,commission,basis,code".
std::string activity_trade(const std::string& category, const std::string& day, const std::string& amounts) {
  return "Trades,Data,Order," + category + ",USD,A,\"2023-01-" + day + ", 10:30:00\"," + amounts + '\n';
}

std::string activity_action(const std::string& terms, const std::string& leg, const std::string& amounts) {
  return "Corporate Actions,Data,Stocks,USD,\"2023-01-20, 20:25:00\",\"A(US01) " + terms + " (" + leg + ", A INC, US01)\"," +
         amounts + '\n';
}

}  // namespace

TEST_CASE("An activity statement is booked at its own proceeds") {
  CHECK(books_of_statement(activity_year) == "ACME 150 100 2 USD; ");
  const std::string& head = activity_trades_header;
  const auto round_trip = [&](const char* category, const char* first, const char* second) {
    return books_of_statement(head + activity_trade(category, "17", first) + activity_trade(category, "20", second));
  };
  CHECK(round_trip("Bonds", "10000,98.5,-9850,-1,0,O", "-10000,99.5,9950,-1,0,C") == "A 0 100 2 USD; ");
  CHECK(round_trip("Futures", "1,21000,-2100,-1,0,O", "-1,22000,2200,-1,0,C") == "A 0 100 2 USD; ");
  CHECK(round_trip("Equity and Index Options", "-2,1.5,300,-1,0,O", "2,0,0,0,0,C;Ep") == "A 0 300 1 USD; ");
  CHECK(round_trip("Stocks", "3,33.3333,-100,-1,0,O", "-3,40,120,-1,0,C") == "A 0 20 2 USD; ");
  CHECK(round_trip("Stocks", "3,50,-150,-1,0,O", "-3,50,150,1,0,Ca").empty());
  CHECK(books_of_statement(head + activity_trade("Stocks", "17", "-10,50,500,-1,-420,C")) == "A 0 80 1 USD; ");
  CHECK(books_of_statement(
            "Trades,Header,DataDiscriminator,Asset Category,Currency,Symbol,Date/Time,Quantity,T. Price,Comm in EUR\n"
            "Trades,Data,Order,Forex,JPY,EUR.JPY,\"2023-01-18, 10:30:00\",-5000,140,-2\n") == "EUR.JPY -5000 0 280 JPY; ");
}

TEST_CASE("Corporate actions convert or close lots, and an unknown one is refused") {
  const auto after = [](const std::string& actions) {
    return books_of_statement(activity_trades_header + activity_trade("Stocks", "17", "100,10,-1000,0,0,O") +
                              activity_actions_header + actions);
  };
  CHECK(after(activity_action("Split 1 for 5", "A", "20,0") + activity_action("Split 1 for 5", "A.OLD", "-100,0")) ==
        "A 20 0 0 USD; ");
  CHECK(after(activity_action("Stock Dividend US01 1 for 10", "A", "10,0")) == "A 110 0 0 USD; ");
  CHECK(after(activity_action("Merged WITH US02 1 for 2", "B", "50,0") +
              activity_action("Merged WITH US02 1 for 2", "A", "-100,0")) == "A 0 0 0 USD; B 50 0 0 USD; ");
  CHECK(after(activity_action("Spinoff  1 for 4", "B", "25,0")) == "A 100 0 0 USD; B 25 0 0 USD; ");
  CHECK(after(activity_action("Merged(Acquisition) FOR USD 12 PER SHARE", "A", "-100,1200")) == "A 0 200 0 USD; ");
  CHECK(after(activity_action("Delisted", "A", "-100,0")) == "A 0 -1000 0 USD; ");
  CHECK_THROWS_WITH(after(activity_action("Novelty", "A", "7,0")), ContainsSubstring("nothing was booked"));
}

TEST_CASE("A Flex statement has the same books as XML and in each layout of CSV") {
  const std::string xml =
      "<FlexQueryResponse><FlexStatements><FlexStatement><Trades>\n"
      "<Trade currency='GBP' symbol='A' multiplier='100' dateTime='20230117;103000' quantity='2' tradePrice='1.5' taxes='-2' "
      "ibCommission='-1'/>\n</Trades></FlexStatement></FlexStatements></FlexQueryResponse>";
  const std::string head = "CurrencyPrimary,Symbol,Multiplier,DateTime,Quantity,TradePrice,Taxes,IBCommission\n";
  const std::string row = "GBP,A,100,20230117;103000,2,1.5,-2,-1\n";
  const std::string cash = "CurrencyPrimary,Type,Date/Time,Amount\nGBP,Other Fees,20230118,-4\n";
  const std::vector<std::string> texts{xml, head + row + cash, "HEADER,TRNT," + head + "DATA,TRNT," + row,
                                       "BOF,U1,query,1,20230101,20231231\nBOS,TRNT\n" + head + row + "EOF,U1\n"};
  for (const std::string& text : texts) CHECK(books_of_statement(text) == "A 2 0 3 GBP; ");
  CHECK_THROWS_WITH(books_of_statement(xml.substr(0, 120)), ContainsSubstring("statement:2: the XML is not valid"));
  CHECK_THROWS_WITH(books_of_statement(head + "GBP,A,100,2023"), ContainsSubstring("statement:2: the row has fewer cells"));
  CHECK_THROWS_WITH(books_of_statement(head + "GBP,A,100,20230117,two,1.5,0,0"), ContainsSubstring("'two' is not a number"));
}

TEST_CASE("A Coinbase conversion is a sale and a purchase, and a transfer realizes nothing") {
  CHECK(books_of_statement("Timestamp,Transaction Type,Asset,Quantity Transacted,EUR Spot Price at Transaction,EUR Subtotal,"
                           "EUR Total (inclusive of fees),EUR Fees,Notes\n"
                           "2020-04-05T09:00:00Z,Send,BTC,0.1,20000,,,,\n"
                           "2020-03-05T09:00:00Z,Convert,BTC,0.2,10000,1990,2000,10,Converted 0.2 BTC to 8 ETH\n"
                           "2020-02-05T09:00:00Z,Buy,BTC,0.5,8000.00000000000123456789,4000,4020,20,\n") ==
        "BTC 0.2 400 30 EUR; ETH 8 0 0 EUR; ");
}

TEST_CASE("A Binance fee reduces the traded coin, or is listed in its own asset") {
  const std::string head = "Date(UTC),Pair,Side,Price,Executed,Amount,Fee\n";
  CHECK(books_of_statement(head + "2023-02-01 10:00:00,BTCUSDT,SELL,44000,0.999BTC,43956USDT,43.956USDT\n"
                                  "2023-01-02 10:00:00,BTCUSDT,BUY,40000,1BTC,40000USDT,0.001BTC\n") ==
        "BTCUSDT 0 3996 83.956 USDT; ");
  CHECK(books_of_statement(head + "23-01-02 10:00:00,1INCHUSDT,BUY,2,101INCH,20USDT,0.01BNB\n") ==
        "1INCHUSDT 10 0 0 USDT; 0.01 BNB");
  CHECK(books_of_statement("User_ID,UTC_Time,Account,Operation,Coin,Change,Remark\n"
                           "1,2023-01-02 10:00:00,Spot,Transaction Spend,USDT,-200,\n"
                           "1,2023-01-02 10:00:00,Spot,Transaction Buy,SOL,10,\n"
                           "1,2023-01-02 10:00:00,Spot,Transaction Fee,SOL,-0.01,\n") == "SOLUSDT 9.99 0 0.2 USDT; ");
}
