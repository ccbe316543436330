// The entry point for reading a broker's statement. It detects the format (Interactive Brokers, Coinbase or Binance), normalizes
// the result and reports notes to the user. `facts` are corporate actions and payments that are not trades.
#include "files/statements/broker_statement.hpp"

#include <algorithm>
#include <array>
#include <set>
#include <utility>

#include "files/lots/fill_file.hpp"
#include "files/statements/export_rows.hpp"
#include "files/tables/file_bytes.hpp"
#include "files/tables/column_mapping.hpp"
#include "files/tables/utf8_text.hpp"

namespace tally {
namespace {

constexpr std::size_t export_probe_bytes = std::size_t{1} << 16;

// Checks the start of a file for keywords of the supported exports, so that other files are not read into memory.
bool may_be_export(std::string_view start) {
  const std::string key = name_key(start.substr(0, export_probe_bytes));
  return std::ranges::any_of(std::array{"flexstatement", "header", "clientaccountid", "currencyprimary", "ibcommission",
                                        "quantitytransacted", "dateutc", "timeutc", "utctime", "coinchange", "executedamountfee"},
                             [&](const char* word) { return key.find(word) != std::string::npos; });
}

// Returns the start of the file, or an empty string if the file cannot be an export.
std::string export_start(const std::filesystem::path& file, const TableOptions& options) {
  std::string text;
  try {
    if (!std::filesystem::is_regular_file(file)) return {};  // a pipe can be read only once
    Utf8Text input(open_table_bytes(file, options));
    for (std::string_view piece = input.more(); !piece.empty(); piece = input.more()) {
      text += piece;
      if (text.size() >= export_probe_bytes) return may_be_export(text) ? text : std::string();
    }
  } catch (const TextFileError&) {
    return {};  // FillFile reports the error later, with its line number
  }
  return text;
}

std::optional<BrokerStatement> read_export(const std::filesystem::path& file, const TableOptions& options) {
  const std::string start = export_start(file, options);
  if (start.empty()) return std::nullopt;
  ExportSource source{file.string(), {}, options};
  if (!options.file_zone.empty()) source.times.zone.emplace(options.file_zone);
  if (start.find("<Flex") != std::string::npos) return read_ibkr_xml(source);
  ExportProgress progress(file, options);
  std::vector<RaggedRow> lines;
  std::size_t bytes = 0;
  try {
    source.separator = read_ragged_rows(file, options, [&](RaggedRow row, std::size_t size) {
      lines.push_back(std::move(row));
      progress.update(lines.size(), bytes += size);
    });
  } catch (const TextFileError&) {
    if (may_be_export(start)) throw;
    return std::nullopt;
  }
  for (const auto reader : {read_ibkr_csv, read_coinbase, read_binance})
    if (auto statement = reader(source, lines)) return statement;
  return std::nullopt;
}

// A symbol may be listed in several currencies, but a lot book has a single currency. Further listings are therefore renamed to
// SYMBOL.CURRENCY.
void separate_listings(BrokerStatement& statement) {
  std::map<BookKey, std::string> currencies;
  std::set<std::string> renamed;
  for (ImportedTrade& imported : statement.trades) {
    Trade& trade = imported.trade;
    if (!imported.coin.empty() || currencies.try_emplace(trade.key, trade.currency).first->second == trade.currency) continue;
    trade.key.symbol += '.' + trade.currency;
    ++statement.notes["in a second currency booked as " + trade.key.symbol];
    renamed.insert(trade.key.symbol);
  }
  std::erase_if(statement.opening, [&](const ImportedPosition& one) {  // opening positions do not specify a currency
    return std::ranges::any_of(renamed, [&](const std::string& name) { return name.starts_with(one.symbol + '.'); });
  });
  if (!statement.positions) return;
  for (ImportedPosition& one : *statement.positions)
    if (renamed.contains(one.symbol + '.' + one.currency)) one.symbol += '.' + one.currency;
}

// Generates a reference for each cash row without an id. Rows with equal descriptions are numbered in order of amount, so every
// statement that covers the day yields the same references.
void identify_rows(BrokerStatement& statement) {
  constexpr std::size_t description_bytes_max = 110;
  std::map<std::pair<std::string, std::string>, std::multimap<Money, AccountFact*>> rows;
  for (ImportedFact& one : statement.facts)
    if (is_standalone_cash_kind(one.fact.kind) && one.fact.reference.empty())
      rows[{one.account, name_key(one.fact.currency + one.symbol + one.description).substr(0, description_bytes_max)}].emplace(
          *one.fact.broker_amount, &one.fact);
  for (const auto& [key, equal] : rows)
    for (std::size_t number = 0; const auto& [amount, fact] : equal)
      fact->reference = std::string(described_row_prefix) + key.second + ':' + std::to_string(++number);
}

void keep_symbol(BrokerStatement& statement, const std::string& symbol) {
  std::erase_if(statement.trades, [&](const ImportedTrade& one) { return one.trade.key.symbol != symbol; });
  std::erase_if(statement.actions, [&](const ImportedAction& one) { return one.symbol != symbol && one.into != symbol; });
  std::erase_if(statement.facts, [&](const ImportedFact& one) { return one.symbol != symbol; });
  std::erase_if(statement.opening, [&](const ImportedPosition& one) { return one.symbol != symbol; });
  if (statement.positions) std::erase_if(*statement.positions, [&](const ImportedPosition& one) { return one.symbol != symbol; });
}

}  // namespace

bool BrokerStatement::accepts(const std::string& subject, Money difference, Money turnover) {
  const auto share = [&](Int128 divisor) { return Money::from_units(abs(turnover).units() / divisor); };
  if (abs(difference) >= std::max(std::min(Money::whole(1), share(20)), share(20'000))) return false;
  accepted.push_back(subject + " differs by " + abs(difference).text() +
                     " from the file's figure, which is small enough to accept");
  return true;
}

std::optional<BrokerStatement> read_broker_statement(const std::filesystem::path& file, const TableOptions& options) {
  const ColumnMapping mapping(options.columns);
  if (!mapping.in_order.empty() || mapping.by_name.size() > (mapping.of("decimal") ? 1U : 0U)) return std::nullopt;
  std::optional<BrokerStatement> statement;
  try {
    statement = read_export(file, options);
  } catch (const InputError&) {
    throw;
  } catch (const TextFileError& error) {
    throw InputError(InputProblem::unreadable, file.string(), 0, error.what());
  } catch (const ZoneError& error) {
    throw InputError(InputProblem::no_time, file.string(), 0, error.what());
  } catch (const DecimalError& error) {
    throw InputError(InputProblem::out_of_range, file.string(), 0, std::string("an amount is too large: ") + error.what());
  } catch (const NameError& error) {
    throw InputError(InputProblem::no_value, file.string(), 0, std::string("a trade id is not valid: ") + error.what());
  }
  if (!statement) return std::nullopt;
  if (!options.symbol.empty()) keep_symbol(*statement, options.symbol);
  std::ranges::stable_sort(statement->trades, {}, [](const ImportedTrade& one) { return one.trade.at; });
  separate_listings(*statement);
  identify_rows(*statement);
  std::ranges::stable_sort(statement->actions, {}, &ImportedAction::at);
  std::ranges::stable_sort(statement->facts, {}, [](const ImportedFact& one) { return one.fact.effective_at; });
  return statement;
}

BrokerStatement read_statement_or_fills(const std::filesystem::path& file, const TableOptions& options) {
  if (auto statement = read_broker_statement(file, options)) return std::move(*statement);
  return FillFile(file, true, options).read_all();
}

void report_notes(const BrokerStatement& statement, const std::filesystem::path& file, const TableOptions& options) {
  if (!options.say) return;
  std::string text = file.filename().string() + ": " + statement.format;
  for (const auto& [note, rows] : statement.notes) text += "; " + std::to_string(rows) + (rows == 1 ? " row " : " rows ") + note;
  text += statement.checked == 0 ? "; the file has no totals to check against"
                                 : "; checked against " + std::to_string(statement.checked) + " of the file's own figures";
  options.say(text);
  for (const std::string& difference : statement.accepted) options.say(file.filename().string() + ": " + difference);
  for (const ImportedCash& cash : statement.cash)
    if (cash.unexplained != Money{})
      options.say(file.filename().string() + ':' + std::to_string(cash.line) + ": " + cash_mismatch(cash).text);
  for (const UnreadRow& row : statement.unread)
    options.say(file.filename().string() + ':' + std::to_string(row.line) + ": not booked: " + row.text);
  for (const StatementMismatch& row : statement.mismatches)
    options.say(file.filename().string() + ':' + std::to_string(row.line) + ": " + row.text);
}

}  // namespace tally
