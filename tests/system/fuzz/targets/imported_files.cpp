// Fuzz targets for the files that a user imports.
#include <algorithm>

#include "files/facts/fact_file.hpp"
#include "files/lots/deposit_file.hpp"
#include "files/lots/opening_file.hpp"
#include "files/lots/statement_books.hpp"
#include "files/signals/signal_file.hpp"
#include "files/tables/input_error.hpp"
#include "tests/system/fuzz/inputs.hpp"
#include "tests/system/fuzz/laws.hpp"
#include "tests/system/fuzz/targets.hpp"

namespace tally::fuzz {
namespace {

// The time zone is chosen by the input's length. An option inside the input would make it unreadable for the real commands.
TableOptions import_options(std::string_view input) {
  TableOptions options;
  options.file_zone = input.size() % 2 == 0 ? "" : "America/New_York";
  options.say = [](const std::string&) {};
  return options;
}

template <class Row, class TimeOf>
void expect_time_order(const std::vector<Row>& rows, TimeOf time_of_row) {
  expect(std::ranges::is_sorted(rows, {}, time_of_row), "the rows are in time order");
}

}  // namespace

bool check_broker_statement(std::string_view input) {
  const InMemoryFile file(input);
  std::optional<BrokerStatement> statement;
  if (!accepts<InputError>([&] { statement = read_broker_statement(file.path(), import_options(input)); }) || !statement)
    return false;
  expect_time_order(statement->trades, [](const ImportedTrade& one) { return one.trade.at; });
  expect_time_order(statement->actions, &ImportedAction::at);
  expect_time_order(statement->facts, [](const ImportedFact& one) { return one.fact.effective_at; });
  for (const ImportedAction& action : statement->actions)
    expect(action.new_shares > 0 && action.old_shares > 0, "the ratio of a corporate action is positive");
  return accepts<InputError>([&] {
    TradeBooks books;
    book_statement(*statement, "statement", books, [&](const Trade& trade) { books.book(trade); });
  });
}

bool check_facts(std::string_view input) {
  const InMemoryFile file(input);
  return accepts<TextFileError>([&] {
    const std::vector<FactRow> rows = read_fact_file(file.path(), import_options(input));
    expect_time_order(rows, [](const FactRow& row) { return row.fact.effective_at; });
    for (const FactRow& row : rows) {
      expect(row.fact.new_shares >= 0 && row.fact.old_shares >= 0, "the ratio of a fact is not negative");
      expect(!row.day || std::abs(row.fact.effective_at.ns / ns_per_day - *row.day) <= 2, "a fact takes effect near its date");
    }
  });
}

bool check_signals(std::string_view input) {
  const InMemoryFile file(input);
  return accepts<InputError>([&] {
    const std::vector<SignalFileRow> rows = read_signal_file(file.path(), import_options(input), ProductId("SPY"));
    expect_time_order(rows, [](const SignalFileRow& row) { return std::pair(row.at, row.direction.value != 0); });
    for (const SignalFileRow& row : rows) {
      expect(!row.product.empty() && std::abs(row.direction.value) <= 1, "a signal has a product and a direction");
      expect(!row.day || row.at.ns / ns_per_day >= *row.day, "a signal is not sent before its date");
      if (const auto stop = row.stop_loss_ratio)
        expect(row.direction.value != 0 && *stop > Ratio{} && *stop <= Ratio::whole(1), "only an entry has a stop, of up to 1");
    }
  });
}

bool check_opening_balances(std::string_view input) {
  const InMemoryFile file(input);
  return accepts<InputError>([&] {
    for (const OpeningRow& row : read_opening_file(file.path(), import_options(input), {Zone("Asia/Tokyo"), "USD"}).rows) {
      expect(!row.investor.empty(), "a balance has an investor");
      expect(!row.total_cost || (!row.product.empty() && row.cost == Price{}), "only a lot has a cost, and in one form");
    }
  });
}

bool check_deposits(std::string_view input) {
  const InMemoryFile file(input);
  const auto anyone = [](const std::string&) { return PayerMatch{InvestorId("ann")}; };
  const char* const currency = input.find("GBP") == std::string_view::npos ? "EUR" : "GBP";
  return accepts<InputError>([&] {
    for (const DepositRow& row : read_deposit_file(file.path(), import_options(input), {Zone("UTC"), currency}, anyone).rows)
      expect(row.payment.amount > Money{} && !row.payer.empty(), "a deposit has a payer and an amount above zero");
  });
}

}  // namespace tally::fuzz
