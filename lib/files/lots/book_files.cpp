#include "files/lots/book_files.hpp"

#include <utility>

#include "files/csv_text.hpp"
#include "files/lots/fill_file.hpp"
#include "files/lots/fraction_text.hpp"
#include "files/lots/row_problems.hpp"
#include "files/lots/statement_books.hpp"
#include "files/staged_file.hpp"
#include "files/time_text.hpp"
#include "persistence/atomic_file.hpp"

namespace tally {
namespace {

using Cells = std::vector<std::string>;

void write(StagedFile& file, const Cells& owner, const Cells& cells) {
  std::string line;
  for (const Cells* part : {&owner, &cells})
    for (const std::string& cell : *part) line.append(csv_cell(cell)) += ',';
  line.pop_back();
  file.line(line);
}

std::string direction(Quantity quantity) { return quantity > Quantity{} ? "long" : "short"; }
std::string flag(bool value) { return value ? "1" : "0"; }

std::string list_of(const std::filesystem::path& file) {
  std::string name = file.filename().string();
  name.resize(std::min(name.find('.'), name.size()));
  if (name.ends_with("_trades")) name.resize(name.size() - 7);
  return name;
}

const Cells matches_head{"close_trade_id", "open_trade_id", "symbol", "direction", "qty", "open_price", "close_price",
                         "realized_pnl_gross", "currency", "open_fee_pro_rata", "close_fee_pro_rata",
                         "realized_pnl_net_of_pro_rata_fees"};
const Cells after_head{"trade_id", "symbol", "position_after", "closed_qty", "opened_qty", "realized_pnl_gross",
                       "cum_realized_gross_symbol", "cum_fees_symbol", "open_cost_basis_signed", "avg_open_price", "is_flip",
                       "flat_after"};
const Cells open_head{"symbol", "open_trade_id", "direction", "remaining_qty", "open_price", "open_ts_utc"};
const Cells rollup_head{"list", "symbol", "currency", "trades", "matches", "winning_matches", "losing_matches", "zero_matches",
                        "realized_gross", "fees", "realized_net", "final_position", "last_trade_price",
                        "unrealized_at_last_price"};

Cells match_cells(const Trade& trade, const Segment& segment) {
  return {std::string(segment.match.closing.text()), std::string(segment.match.opening.text()), trade.key.symbol,
          direction(segment.match.quantity), segment.quantity.text(), segment.opened.text(), segment.closed.text(),
          segment.realized.text(), trade.currency, share_text(segment.opening_fee), share_text(segment.closing_fee),
          net_text(segment.match.realized, segment.opening_fee, segment.closing_fee)};
}

Cells after_cells(const Trade& trade, const Booked& booked) {
  const Rollup& after = *booked.after;
  const bool flat = after.position.value == Quantity{};
  return {std::string(trade.id.text()), trade.key.symbol, after.position.text(), booked.closed.text(), booked.opened.text(),
          booked.realized.text(), after.realized.text(), after.fees.text(), after.cost.text(),
          flat ? "" : average_text(after.cost.value, after.position.value, after.multiplier), flag(booked.flip), flag(flat)};
}

Cells open_cells(const OpenLot& open) {
  return {open.key.symbol, std::string(open.lot.execution.text()), direction(open.lot.quantity), open.quantity.text(),
          open.price.text(), exact_iso_time(open.lot.opened_at)};
}

Cells rollup_cells(const std::string& list, const BookKey& key, const Rollup& total) {
  return {list, key.symbol, total.currency, std::to_string(total.trades), std::to_string(total.matches),
          std::to_string(total.winning), std::to_string(total.losing), std::to_string(total.zero), total.realized.text(),
          total.fees.text(), total.net().text(), total.position.text(), total.last_price.text(), total.unrealized().text()};
}

std::optional<Booked> book(TradeBooks& books, const FillFile& file, const Trade& trade) {
  try {
    return books.book(trade);
  } catch (const TradeRefused& refused) {
    file.fail(InputProblem::contradiction, refused.what());
  } catch (const DecimalError& error) {
    file.fail(InputProblem::out_of_range, std::string("amounts are too large to book: ") + error.what());
  }
}

// Tax lots are private. A directory that exists keeps the permissions that its owner gave it.
void create_output_directory(const std::filesystem::path& directory) {
  std::error_code unsupported;  // FAT and many network shares have no modes
  if (create_durable_directories(directory))
    std::filesystem::permissions(directory, std::filesystem::perms::owner_all, unsupported);
}

// The four output files. Nothing appears in the directory before commit().
class BookFileSet {
 public:
  BookFileSet(const std::filesystem::path& directory, const Cells& owner_columns,
              std::function<Cells(const BookKey&)> owner_cells)
      : owner_cells_(std::move(owner_cells)),
        matches_(directory / "matches.csv"),
        after_(directory / "after_each_trade.csv"),
        open_lots_(directory / "open_lots.csv"),
        rollup_(directory / "rollup.csv") {
    write(matches_, owner_columns, matches_head);
    write(after_, owner_columns, after_head);
    write(open_lots_, owner_columns, open_head);
    write(rollup_, owner_columns, rollup_head);
  }

  void add(const Trade& trade, const std::optional<Booked>& booked, BookFilesReport& report) {
    if (!booked) {
      ++report.repeats;
      return;
    }
    ++report.trades;
    report.matches += booked->segments.size();
    const Cells owner = owner_cells_(trade.key);
    for (const Segment& segment : booked->segments) write(matches_, owner, match_cells(trade, segment));
    write(after_, owner, after_cells(trade, *booked));
  }

  void commit(const TradeBooks& books, BookFilesReport& report) {
    for (const OpenLot& open : books.open_lots()) {
      ++report.open_lots;
      write(open_lots_, owner_cells_(open.key), open_cells(open));
    }
    report.rollups = books.rollups();
    for (const auto& [key, total] : report.rollups) write(rollup_, owner_cells_(key), rollup_cells(report.list, key, total));
    for (StagedFile* whole : {&matches_, &after_, &open_lots_, &rollup_}) whole->finish();
    for (StagedFile* whole : {&matches_, &after_, &open_lots_, &rollup_}) whole->commit();
  }

 private:
  std::function<Cells(const BookKey&)> owner_cells_;
  StagedFile matches_, after_, open_lots_, rollup_;
};

struct StatementOutput {
  const std::filesystem::path& directory;
  Cells owner_columns;
  std::function<Cells(const BookKey&)> owner_cells;
  bool ignore_mismatches = false;
};

void write_statement_books(BrokerStatement& statement, const std::filesystem::path& file, const TableOptions& options,
                           const StatementOutput& output, BookFilesReport& report) {
  for (const ImportedTrade& imported : statement.trades)
    if (!imported.fee_asset.empty()) report.other_fees[imported.fee_asset] += imported.asset_fee;
  create_output_directory(output.directory);
  BookFileSet files(output.directory, output.owner_columns, output.owner_cells);
  TradeBooks books;
  book_statement(statement, file.string(), books, [&](const Trade& trade) { files.add(trade, books.book(trade), report); });
  report_notes(statement, file, options);
  if (!is_consistent(statement) && !output.ignore_mismatches)
    throw InputError(InputProblem::contradiction, file.string(), 0, inconsistent_statement_text);
  report.checked = statement.checked;
  report.mismatches = statement.mismatches.size() + statement.unread.size();
  files.commit(books, report);
}

}  // namespace

BookFilesReport write_book_files(const std::filesystem::path& fills, const std::filesystem::path& directory, bool negative_prices,
                                 const TableOptions& words, bool ignore_mismatches) {
  BookFilesReport report;
  report.list = list_of(fills);
  if (auto statement = read_broker_statement(fills, words)) {
    bool by_account = statement->positions && !statement->positions->empty() && !statement->positions->front().account.empty();
    for (const ImportedTrade& imported : statement->trades) {
      if (const auto why = impossible_trade(imported.trade, negative_prices))
        throw InputError(InputProblem::out_of_range, fills.string(), imported.line, *why);
      by_account |= !imported.trade.key.account.empty();
    }
    const auto owner = [&](const BookKey& key) { return by_account ? Cells{key.account} : Cells{}; };
    write_statement_books(*statement, fills, words,
                          {directory, by_account ? Cells{"account_id"} : Cells{}, owner, ignore_mismatches}, report);
    return report;
  }
  FillFile file(fills, negative_prices, words);
  report.unread_columns = file.unread_columns();
  if (file.is_statement()) {
    BrokerStatement statement = file.read_all();
    const auto owner = [&](const BookKey& key) { return file.owner_cells(key); };
    write_statement_books(statement, fills, words, {directory, file.owner_columns(), owner, ignore_mismatches}, report);
    return report;
  }
  create_output_directory(directory);
  BookFileSet files(directory, file.owner_columns(), [&](const BookKey& key) { return file.owner_cells(key); });
  TradeBooks books;
  RowProblems problems;
  Trade trade;
  bool books_are_valid = true;  // after a failure, later rows are only read
  problems.read_rows([&] {
    const bool books_row = std::exchange(books_are_valid, false);
    if (!file.next(trade)) return false;
    if (books_row) files.add(trade, book(books, file, trade), report);
    books_are_valid = books_row;
    return true;
  });
  problems.throw_if_any();
  files.commit(books, report);
  return report;
}

}  // namespace tally
