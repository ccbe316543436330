// Reads a table of investor, amount, date and reference, as a spreadsheet saves it.
#include "files/lots/deposit_file.hpp"

#include "files/lots/investor_table.hpp"
#include "files/lots/row_problems.hpp"

namespace tally {
namespace {

constexpr KnownColumn deposit_columns[] = {
    {"investor", "investorid investorname name fullname member client customer payer sender owner"},
    {"amount", "amount* deposit depositamount credit payment paid sum value", true},
    {"date", "valuedate bookingdate paymentdate depositdate transactiondate received day"},
    {"reference", "ref paymentreference bankreference transactionid note notes memo description comment purpose"},
    {"currency", "ccy curr"},
};
constexpr std::string_view deposit_required_columns[] = {"investor amount date"};
const TableKind deposit_table{"deposits", deposit_columns, deposit_required_columns, false, "date"};

class DepositReader : InvestorTable {
 public:
  DepositReader(const std::filesystem::path& file, const TableOptions& options, const OpeningAccount& account)
      : InvestorTable(file, deposit_table, options, account) {}

  std::vector<Payment> read() && {
    table_.allow_short_rows(table_.required_column("investor"));
    RowProblems problems;
    problems.read_rows([this] { return read_next_row(); });
    problems.throw_if_any();
    if (rows_.empty()) table_.fail(InputProblem::no_value, "the table has no deposit. Add one row for each");
    if (rows_.size() > deposit_rows_max)
      table_.fail(InputProblem::out_of_range, "the table has more than " + std::to_string(deposit_rows_max) + " rows. Divide it");
    return std::move(rows_);
  }

 private:
  bool read_next_row() try {
    if (!table_.next()) return false;
    if (!text("investor").empty() || !text("amount").empty()) rows_.push_back(read_row());
    return rows_.size() <= deposit_rows_max;
  } catch (const NameError& error) {
    table_.fail(InputProblem::no_value, error.what());
  } catch (const DecimalError& error) {
    table_.fail(InputProblem::no_number, error.what());
  }

  Payment read_row() {
    const InvestorId investor = investor_id();
    const Money amount = number<Money>("amount", account_.currency).value_or(Money{});
    if (amount <= Money{})
      table_.fail(InputProblem::no_value,
                  "a deposit needs an amount above zero. Record a withdrawal by itself, and remove this row");
    if (const std::string currency = text("currency"); !currency.empty()) check_currency("amount", currency, account_.currency);
    if (text("date").empty()) table_.fail(InputProblem::no_time, "a deposit needs the date of its arrival, such as 2026-03-01");
    return {{}, investor, amount, date_text(table_.day_of(table_.required_column("date"))), text("reference")};
  }

  std::vector<Payment> rows_;
};

}  // namespace

std::vector<Payment> read_deposit_file(const std::filesystem::path& file, const TableOptions& options,
                                       const OpeningAccount& account) {
  return DepositReader(file, options, account).read();
}

}  // namespace tally
