// Tables of deposits as treasurers keep them and as banks export them. The samples follow real layouts, with invented rows.
#include "files/lots/deposit_file.hpp"

#include <boost/algorithm/string.hpp>

#include "tests/lib/files/report_files.hpp"
#include "tests/support/catch.hpp"

using namespace tally;

namespace {

PayerMatch club_payer(const std::string& payer) {
  for (const char* name : {"ann", "bob"})
    if (boost::icontains(payer, name) && !boost::icontains(payer, "from")) return {InvestorId(name)};
  return payer == "Stranger" ? PayerMatch{InvestorId{}} : PayerMatch{{}, "who is '" + payer + "'?"};
}

// The deposits and then the skipped lines, or the questions, or the error.
std::string deposits_in_file(const std::filesystem::path& file, const std::string& columns, const std::string& currency) try {
  TableOptions options;
  options.columns = columns;
  const DepositFile read = read_deposit_file(file, options, {Zone("UTC"), currency}, club_payer);
  std::string text;
  for (const auto& [payer, row] : read.rows)
    text += std::string(row.investor.text()) + ' ' + row.amount.text() + ' ' + row.date.substr(5) + "; ";
  for (const SkippedRow& row : read.reading.skipped) text += "skips " + std::to_string(row.line) + "; ";
  return boost::trim_right_copy_if(text, boost::is_any_of("; "));
} catch (const UnclearTable& unclear) {
  std::string text = "asks";
  for (const TableQuestion& question : unclear.questions) text += ' ' + question.name + '=' + boost::join(question.choices, "|");
  return text;
} catch (const InputError& error) {
  return error.cause;
}

// Each row gets the date as its first cell.
std::string deposits_in_rows(const std::string& table, const std::string& columns = "") {
  const TemporaryDirectory directory;
  write_text(directory.path() / "table", "Date," + boost::replace_all_copy(table, "\n", "\n2026-03-02,"));
  return boost::erase_all_copy(deposits_in_file(directory.path() / "table", columns, "USD"), " 03-02");
}

using DepositCases = std::vector<std::pair<const char*, const char*>>;

void check_deposit_cases(const DepositCases& cases) {
  for (const auto& [table, outcome] : cases) {
    CAPTURE(table);
    CHECK(deposits_in_rows(table) == outcome);
  }
}

}  // namespace

TEST_CASE("A bank's export gives its incoming payments, and lists every other row") {
  const std::string oldest_first = "ann 1200 03-02; bob 150.5 03-16; ", newest_first = "bob 150.5 03-16; ann 1200 03-02; ";
  for (const auto& [bank, currency, outcome] : std::vector<std::tuple<std::string, std::string, std::string>>{
           {"sparkasse", "EUR", newest_first + "skips 2; skips 3"},
           {"dkb", "EUR", newest_first + "skips 6; skips 7"},
           {"ing", "EUR", newest_first + "skips 9"},
           {"deutsche_bank", "EUR", newest_first + "skips 8; skips 11"},
           {"starling", "GBP", oldest_first + "skips 2; skips 5; skips 6"},
           {"monzo", "GBP", oldest_first + "skips 4"},
           {"lloyds", "GBP", newest_first + "skips 2"},
           {"chase", "USD", newest_first + "skips 2"},
           {"revolut", "EUR", oldest_first + "skips 4; skips 5"},
       }) {
    CAPTURE(bank);
    const auto file = std::filesystem::path(TALLY_SOURCE_DIR) / "tests/lib/files/bank_exports" / (bank + ".csv");
    CHECK(deposits_in_file(file, "", currency) == outcome);
  }
}

TEST_CASE("A row whose type or status is not a deposit that has arrived is skipped") {
  check_deposit_cases({
      {"Member,Type,Amount\nAnn,Deposit,200\nBob,Withdrawal,800", "ann 200; skips 3"},
      {"Name,Amount,Debit/Credit\nAnn,200,C\nBob,800,D", "ann 200; skips 3"},
      {"Name,Betrag,Soll/Haben\nAnn,200,H\nBob,800,S", "ann 200; skips 3"},
      {"Name,Amount,Direction\nAnn,200,In\nBob,800,Out", "ann 200; skips 3"},
      {"Name,Amount\nAnn,200.00 CR\nShop,800.00 DR", "ann 200; skips 3"},
      {"Member,Amount,Status\nAnn,200,Completed\nBob,50,Failed\nBob,60,Not paid", "ann 200; skips 3; skips 4"},
      {"Member,Amount,Paid\nAnn,200,yes\nBob,50,no", "ann 200; skips 3"},
      {"Member,Amount,Paid\nAnn,200,1\nBob,50,0", "ann 200; skips 3"},
      {"Member,Amount,Refunded\nAnn,200,\nBob,50,yes", "ann 200; skips 3"},
      {"Member,Amount,What\nAnn,200,Savings\nBob,50,Withdrawal", "ann 200; skips 3"},
      {"Member,Amount,Type\nAnn,200,Deposit\nBob,5,Interest\nBob,50,Deposit refund", "ann 200; skips 3; skips 4"},
      {"Member,Amount,Flow\nAnn,200,In\nBob,50,Out", "ann 200; skips 3"},
      {"Member,Amount,Payment method\nAnn,200,Debit\nBob,50,Credit", "ann 200; bob 50"},
      {"Beguenstigter/Zahlungspflichtiger,Betrag\nAnn,200\nBob,-50", "ann 200; skips 3"},
      {"Member,Deposit,Withdrawal\nAnn,200,\nBob,,800", "ann 200; skips 3"},
      {"Name,Amount\nAnn,200\nStranger,9\nShop,-5\nBob,-7", "ann 200; skips 3; skips 4; skips 5"},
      {"Name,Umsatz, \nAnn,200,H\nBob,800,S", "ann 200; skips 3"},
      {"Name,Betrag\nAnn,\"50,-\"\nBob,\"100,--\"\nBob,\"1,50\"", "ann 50; bob 100; bob 1.5"},
      {"Description,Amount,Balance\nBeginning balance as of today,,5\nZelle payment from ANN Conf# a1,200,205",
       "ann 200; skips 2"},
      {"Buchungstext,Umsatz in USD\nAuftraggeber: Bob Buchungstext: for Ann,200", "bob 200"},
      {"Amount,Memo\n200,BOB   \tGIFT FOR ANN", "bob 200"},
      {"Member,Amount,Tier,Note\nAnn,200,S,\nBob,800,H,Withdrawal", "asks Withdrawal=read|skip"},
      {"Name,Amount,Balance due\nAnn,200,300\nAnn,100,200", "ann 200; ann 100"},
      {"Name,Amount,Dr/Cr Indicator\nAnn,200,C\nBob,800,D", "ann 200; skips 3"},
      {"Name,Amount,Member type,Membership status\nAnn,200,Founder,Full", "ann 200"},
      {"Member,Amount,Type\nAnn,200,Deposit\nBob,50,Standing order", "ann 200; bob 50"},
      {"Name,Amount,Balance\nAnn,200,250\nBob,50,50", "ann 200; bob 50"},
      {"Member,Amount,Payment type,State\nAnn,200,Direct debit,NY\nBob,50,Cash,CA", "ann 200; bob 50"},
  });
}

TEST_CASE("An unclear type or status is a question, and its answer decides") {
  check_deposit_cases({
      {"Member,Type,Amount\nAnn,Deposit,200\nBob,Transfer,800", "asks Transfer=read|skip"},
      {"Member,Type,Amount\nAnn,Loan,200\nBob,Deposit,-5", "asks Loan=read|skip"},
      {"Member,Type,Amount\nAnn,D,200\nBob,W,800", "asks D=read|skip W=read|skip"},
      {"Member,Status,Amount\nAnn,Paid,200\nBob,,800\nBob,In arrears,5", "asks (empty Status)=read|skip In arrears=read|skip"},
      {"Member,Amount,Note\nAnn,200,Withdrawal for a car", "asks Withdrawal for a car=read|skip"},
      {"Name,Type,Amount\nAnn,D,200\nBob,W,800\nBank,Fee,-5", "asks D=read|skip W=read|skip"},
      {"Name,D/W,Amount\nAnn,D,200\nBob,W,800", "asks D=read|skip W=read|skip"},
      {"Name,Amount,Details\nAnn,200,Savings\nBob,50,Debit", "asks Debit=read|skip"},
      {"Name,Amount,Action\nAnn,200,Buy\nBob,50,Sell", "asks Sell=read|skip"},
      {"Name,Amount,Note\nAnn,200,Cheque bounced", "asks Cheque bounced=read|skip"},
      {"Name,Amount,Date paid\nAnn,200,2026-03-02\nBob,50,", "asks (empty Date paid)=read|skip"},
      {"Name,Amount,Reference\nAnn,5,Refund", "asks Refund=read|skip"},
      {"Partner,Amount,Memo\nAnn,200,March", "asks investor=Memo|Partner"},
      {"Payee,Amount\nAnn,200", "asks investor=Payee"},
      {"Name,Amount\nZoe,200\nZoe,100\nMax,5", "asks Zoe= Max="},
  });
  const std::string table = "Member,Type,Amount\nAnn,D,200\nBob,W,800";
  CHECK(deposits_in_rows(table, "D=read,W=skip") == "ann 200; skips 3");
  CHECK(deposits_in_rows(table, "type=none") == "ann 200; bob 800");
}

TEST_CASE("The amount is the column that is plainly paid, or else a question") {
  check_deposit_cases({
      {"Member,Amount due,Paid\nAnn,200,150\nBob,200,", "ann 150; skips 3"},
      {"Member,Amount,Amount received\nAnn,200,150", "ann 150"},
      {"Member,Amount,Amount due,Balance\nAnn,150,200,50", "ann 150"},
      {"Mitglied,Soll,Ist\nAnn,200,150", "ann 150"},
      {"Member,Amount (EUR),Amount (USD)\nAnn,180,200", "ann 200"},
      {"Member,Deposit,Value\nAnn,200,5000", "ann 200"},
      {"Member,Amount,Payment\nAnn,200,cheque", "ann 200"},
      {"Member,Amount,Sum\nAnn,200,200", "ann 200"},
      {"Member,Gross,Net\nAnn,200,197", "asks amount=Gross|Net"},
      {"Member,Amount,Value\nAnn,200,5000", "asks amount=Amount|Value"},
      {"Member,Amount due\nAnn,200", "asks amount=Amount due"},
      {"Member,Amount due,Status\nAnn,200,Active", "asks amount=Amount due"},
  });
  CHECK(deposits_in_rows("Member,Gross,Net\nAnn,200,197", "amount=Net") == "ann 197");
}

TEST_CASE("A mistake in a table of deposits is reported with its cause") {
  std::string long_table = "Member,Amount";
  for (std::size_t row = 0; row <= deposit_rows_max; ++row) long_table += "\nAnn,1";
  for (const auto& [table, error] : DepositCases{
           {"Member,Note\nAnn,200", "asks amount=Date|Member|Note"},
           {"Who,Amount\nAnn,200", "asks investor=Date|Who|Amount"},
           {"Member,Amount\nAnn,200\nBob,-5", "a deposit needs an amount above zero"},
           {"Member,Amount\nAnn,200\nBob,", "a deposit needs an amount above zero"},
           {"Name,Amount,Balance\nAnn,200,200\nBob,,250", "a deposit needs an amount above zero"},
           {"Member,Paid\nAnn,200\nBob,#N/A", "a deposit needs an amount above zero"},
           {"Member,Amount\n,200", "the investor is missing"},
           {"Member,Credit,Debit\nAnn,200,5", "the row has money in and money out"},
           {"Member,Amount,Type\nAnn,200,Withdrawal", "the table has no deposit"},
           {"Member,Amount (EUR)\nAnn,200", "Amount (EUR): '200' does not seem to be in USD"},
           {"Member,Amount,Currency code\nAnn,200,EUR", "Amount: '200' does not seem to be in USD"},
           {"Name,Amount,Balance\nAnn,200,200\nBob,50,150", "the balance falls by 50"},
           {"Name,Amount,Balance\nBob,50,150\nAnn,200,200", "the balance falls by 50"},
           {long_table.c_str(), "the table has more than 1000 deposits"},
       })
    CHECK(deposits_in_rows(table).substr(0, std::string_view(error).size()) == error);
  CHECK(deposits_in_rows("Member,Amount\nAnn,200", "status=Paid").starts_with("column 'Paid' is missing"));

  const TemporaryDirectory directory;
  write_text(directory.path() / "table", "Our club\nName;Amount\nAnn;200\n");
  CHECK(deposits_in_file(directory.path() / "table", "", "USD") == "asks date=Name|Amount");
}
