// Splits an Interactive Brokers statement (activity CSV, Flex CSV or Flex XML) into its sections, and defines the row accessors
// that the section readers share. Strings with spaces list alternative names, and * matches any suffix.
#include <algorithm>
#include <set>

#include "files/statements/ibkr.hpp"
#include "files/statements/ibkr_totals.hpp"
#include "files/statements/xml_elements.hpp"
#include "files/tables/column_names.hpp"
#include "files/tables/row_cells.hpp"

namespace tally {
namespace {

bool is_among(std::string_view names, std::string_view key) { return index_in_name_list(names, key) != std::string_view::npos; }

constexpr std::string_view ibkr_cash_sections =
    "dividends paymentinlieuofdividends withholdingtax interest brokerinterestpaid brokerinterestreceived bondinterestpaid "
    "bondinterestreceived fees otherfees advisorfees commissionadjustments salestax depositswithdrawals cashtransaction";

class IbkrCollector {
 public:
  explicit IbkrCollector(std::string format) { statement_.format = std::move(format); }

  // Returns false for a section that is not needed. `section` is the key of an activity section or of a Flex element.
  bool declare(const std::string& section) {
    statement_.has_trades |= is_among("trades trade tradeconfirm tradeconfirms", section);
    statement_.has_cash_facts |= is_among(ibkr_cash_sections, section) || section == "cashtransactions";
    if (is_among("openpositions openposition", section) && !statement_.positions) statement_.positions.emplace();
    return list_of(section) != nullptr || is_among(ibkr_cash_sections, section);
  }

  void add(const std::string& section, ExportRow row) {
    if (is_among("statement accountinformation", section)) read_field(row);
    if (!declare(section) || row.text("currency currencyprimary").starts_with("Total")) return;
    if (row.text("assetcategory subtitle").starts_with("Total")) return;
    if (std::vector<ExportRow>* list = list_of(section))
      list->push_back(std::move(row));
    else
      sections_.cash.push_back({section == "cashtransaction" ? name_key(row.required("type")) : section, std::move(row)});
  }

  void extend_period(const ExportRow& row, std::string_view first, std::string_view last) {
    if (first.empty() || last.empty()) return;
    const Time from = row.parse_time(first);
    const Time to = row.source().start_of_day(row.source().day_of_time(row.parse_time(last)) + 1);
    statement_.from = std::min(statement_.from.value_or(from), from);
    statement_.to = std::max(statement_.to.value_or(to), to);
  }

  BrokerStatement& statement() { return statement_; }

  void forget_positions(const std::string& account) {
    std::erase_if(sections_.positions, [&](const ExportRow& row) { return ibkr_account(row) == account; });
  }

  BrokerStatement finish() {
    statement_.fifo = true;
    for (const ExportRow& row : grants_)
      statement_.unread.push_back({row.line(), "stock grant of " + row.text("quantity") + ' ' + row.text("symbol")});
    read_ibkr_trades(sections_, statement_);
    read_ibkr_balances(sections_, statement_);
    verify_ibkr_ending_cash(sections_, statement_);
    read_ibkr_actions(sections_, statement_);
    read_ibkr_cash(sections_, statement_);
    check_realized_summary(sections_, statement_);
    return std::move(statement_);
  }

 private:
  std::vector<ExportRow>* list_of(const std::string& section) {
    if (is_among("trades trade tradeconfirm", section)) return &sections_.trades;
    if (is_among("transfers transfer", section)) return &sections_.transfers;
    if (is_among("corporateactions corporateaction", section)) return &sections_.actions;
    if (is_among("changeindividendaccrual* opendividendaccrual*", section)) return &sections_.accruals;
    if (is_among("openpositions openposition longopenpositions shortopenpositions", section)) return &sections_.positions;
    if (is_among("cashreport cashreportcurrency", section)) return &sections_.balances;
    if (is_among("financialinstrumentinformation securityinfo", section)) return &sections_.instruments;
    if (is_among("marktomarketperformancesummary mtmperformancesummaryunderlying", section)) return &sections_.opening;
    if (section == "realizedunrealizedperformancesummary") return &sections_.performance;
    if (is_among("grantactivity stockgrantactivity", section)) return &grants_;
    return nullptr;
  }

  void read_field(const ExportRow& row) {
    const std::string name = row.text("fieldname"), value = row.text("fieldvalue");
    if (name == "Base Currency") sections_.base_currency = value;
    if (name.empty() && !row.text("currency").empty()) sections_.base_currency = row.text("currency");
    if (name != "Period") return;
    const std::size_t dash = value.find(" - ");
    extend_period(row, value.substr(0, dash), dash == std::string::npos ? value : value.substr(dash + 3));
  }

  std::vector<ExportRow> grants_;
  IbkrSections sections_;
  BrokerStatement statement_;
};

std::optional<BrokerStatement> read_activity_statement(ExportSource& source, const std::vector<RaggedRow>& lines) {
  IbkrCollector collector("Interactive Brokers activity statement");
  const auto is_known = [&](const RaggedRow& line) { return line[1] == "Header" && collector.declare(name_key(line[0])); };
  if (std::ranges::none_of(lines, is_known)) return std::nullopt;
  source.decide_formats(lines);
  std::map<std::string, ExportHeader> headers;
  ActivityTotals totals;
  for (const RaggedRow& line : lines) {
    const std::string section = name_key(line[0]);
    const bool needed = collector.declare(section);
    if (line[1] == "Header") {
      totals = {};
      headers[section] = export_header(line.without_first(2).cells());
      continue;
    }
    ExportRow row(source, headers[section], line.without_first(2));
    if (!row.header() && needed) row.fail(InputProblem::no_header, "the section has no header row. Download the statement again");
    if (!row.header()) continue;
    if (line[1] == "SubTotal" && section == "trades") totals.check_trades(row, collector.statement());
    if (line[1] != "Data") continue;
    if (needed && &line == &lines.back() && line.size() <= row.header()->size())
      row.fail(InputProblem::wrong_width, "the last row is incomplete. Download the statement again");
    if (section == "trades") totals.add_trade(row);
    if (is_among(ibkr_cash_sections, section)) totals.add_cash_row_or_check_total(section, row, collector.statement());
    collector.add(section, std::move(row));
  }
  return collector.finish();
}

// A Flex CSV need not name its sections, so they are recognized by their columns.
std::string flex_section(const ExportHeader& header) {
  const auto has = [&](std::string_view names) { return has_column(header, names); };
  if (has("activitycode totalcommission commisionsandtax commissionsandtax priormtmpnl taxdescription")) return {};
  if (has("exdate") && has("paydate") && !has("amount")) return "changeindividendaccrual";
  if (has("endingcash")) return "cashreportcurrency";
  if (has("direction") && has("quantity")) return "transfer";
  if (has("tradeprice") || (has("price") && has("buysell"))) return "trade";
  if (has("markprice positionvalue costbasismoney") && has("quantity position")) return "openposition";
  if (has("quantity") && has("description actiondescription") && has("proceeds value")) return "corporateaction";
  if (has("type") && has("amount")) return "cashtransaction";
  return has("multiplier") && has("symbol") && !has("quantity") ? "securityinfo" : "";
}

std::optional<BrokerStatement> read_flex_csv(ExportSource& source, const std::vector<RaggedRow>& lines) {
  IbkrCollector collector("Interactive Brokers Flex statement");
  ExportHeader header;
  std::string section;
  static constexpr std::string_view flex_columns = "clientaccountid currencyprimary ibcommission";
  const auto is_header = [](const RaggedRow& line) { return has_column(export_header(line.cells()), flex_columns); };
  if (std::ranges::none_of(lines, is_header)) return std::nullopt;
  source.decide_formats(lines);
  bool has_needed_section = false;
  for (RaggedRow line : lines) {
    if (line[0] == "BOF") collector.extend_period({source, header, line}, line[4], line[5]);
    if (is_among("BOF BOA BOS EOS EOA EOF MSG", line[0])) continue;
    if (line[0] == "HEADER" || line[0] == "DATA") line = line.without_first(2);
    const ExportHeader names = export_header(line.cells());
    if (has_column(names, flex_columns) || (header && has_column(names, "symbol conid assetclass fromcurrency reportdate"))) {
      header = names;
      section = flex_section(header);
      has_needed_section |= collector.declare(section);
    } else if (header && !section.empty()) {
      ExportRow row(source, header, std::move(line));
      row.require_width();
      collector.extend_period(row, row.text("fromdate"), row.text("todate"));
      collector.add(section, std::move(row));
    }
  }
  return has_needed_section ? std::optional(collector.finish()) : std::nullopt;
}

// Turns XML elements into rows. Elements with the same attributes share their header.
class FlexElementRows {
 public:
  ExportRow row_of(const XmlElements& element, const ExportSource& source) {
    RaggedRow names;
    RaggedRow values = element.attributes(names);
    evidence_.add(values);
    ++count_;
    if (!header_ || !names.repeats(names_)) {
      ExportHeader& cached = headers_[names.cells()];
      if (!cached) cached = export_header(names.cells());
      header_ = cached;
      names_ = std::move(names);
    }
    ExportRow row(source, header_, std::move(values));
    if (headers_.size() > headers_max)
      row.fail(InputProblem::unreadable,
               "the elements have more than 1,000 different sets of attributes. Run the Flex query again");
    return row;
  }

  std::size_t count() const { return count_; }
  const FormatEvidence& evidence() const { return evidence_; }

 private:
  static constexpr std::size_t headers_max = 1'000;

  FormatEvidence evidence_;
  std::map<std::vector<std::string>, ExportHeader> headers_;
  RaggedRow names_;
  ExportHeader header_;
  std::size_t count_ = 0;
};

}  // namespace

std::optional<BrokerStatement> read_ibkr_csv(ExportSource& source, const std::vector<RaggedRow>& lines) {
  if (auto statement = read_activity_statement(source, lines)) return statement;
  return read_flex_csv(source, lines);
}

std::optional<BrokerStatement> read_ibkr_xml(ExportSource& source) {
  ExportProgress progress(source.file, source.options);
  IbkrCollector collector("Interactive Brokers Flex statement");
  FlexElementRows rows;
  std::vector<ExportRow> periods;
  std::set<std::string> accounts;
  bool has_orders = false, has_executions = false;
  bool is_first_period = true;  // a query with daily breakout has one statement per account and day
  for (XmlElements element(source.file); element.next(); progress.update(rows.count(), element.bytes())) {
    constexpr std::size_t row_depth = 4;  // response, statements, statement, section, row
    const std::string name = name_key(element.name());
    if (name == "flexstatement")
      is_first_period = accounts.insert(ibkr_account(periods.emplace_back(rows.row_of(element, source)))).second;
    if (periods.empty() || (name.starts_with("mtmperformance") && !is_first_period)) continue;
    has_orders = has_orders || is_among("order symbolsummary", name);
    has_executions = has_executions || is_among("trade tradeconfirm", name);
    if (name == "openpositions") collector.forget_positions(ibkr_account(periods.back()));
    if (!collector.declare(name) && name != "accountinformation") continue;
    ExportRow row = rows.row_of(element, source);
    if (!row.header()->empty() && (element.depth() >= row_depth || !name.ends_with('s'))) collector.add(name, std::move(row));
  }
  if (periods.empty())
    throw InputError(InputProblem::no_header, source.file, 0, "the XML has no FlexStatement element. Run the Flex query again");
  if (has_orders && !has_executions) throw InputError(InputProblem::no_value, source.file, 0, orders_without_executions_text);
  source.decide_formats(rows.evidence());
  for (const ExportRow& period : periods) collector.extend_period(period, period.text("fromdate"), period.text("todate"));
  return collector.finish();
}

std::string current_ibkr_symbol(std::string symbol) {
  constexpr std::size_t stamp_digits = 14;
  if (symbol.ends_with(".OLD")) symbol.resize(symbol.size() - std::string_view(".OLD").size());
  if (symbol.size() > stamp_digits && symbol.find_first_not_of("0123456789") >= stamp_digits) symbol.erase(0, stamp_digits);
  return symbol;
}

std::string ibkr_account(const ExportRow& row) { return row.text("accountid clientaccountid account"); }

std::string ibkr_currency(const ExportRow& row) {
  const std::string currency = row.text("currency currencyprimary");
  return currency.empty() ? "USD" : currency;
}

std::string ibkr_symbol(const ExportRow& row) {
  const bool only_isins = has_column(row.header(), "isin") && !has_column(row.header(), "symbol description conid");
  if (only_isins && row.text("isin").empty()) return "FX." + ibkr_currency(row);  // a currency pair has no ISIN
  std::string symbol = row.required("symbol isin description conid");
  if (symbol.ends_with('%')) symbol = symbol.substr(0, symbol.rfind(' '));  // a bond's trade has its yield appended
  return current_ibkr_symbol(std::move(symbol));
}

Time ibkr_time(const ExportRow& row) {
  if (row.text("datetime").empty() && !row.text("tradetime").empty())
    return row.parse_time(row.required("tradedate"), row.text("tradetime"));
  return row.time("datetime tradedate date settledate reportdate");
}

bool is_ibkr_summary(const ExportRow& row) { return name_key(row.text("levelofdetail")) == "summary"; }

std::string ibkr_codes(const ExportRow& row) {
  return ';' + row.text("code notes notescodes") + ';' + row.text("opencloseindicator") + ';';
}

bool has_ibkr_code(const ExportRow& row, std::string_view code) {
  return ibkr_codes(row).find(';' + std::string(code) + ';') != std::string::npos;
}

std::string described_symbol(std::string_view description) {
  const std::size_t open = description.find('('), close = description.find(')');
  constexpr std::size_t symbol_length_max = 24;
  if (open > symbol_length_max || close == std::string_view::npos || close < open) return {};
  const std::string_view id = description.substr(open + 1, close - open - 1);
  if (id.find(' ') != std::string_view::npos || id.find_first_of("0123456789") == std::string_view::npos) return {};
  return std::string(trimmed(description.substr(0, open)));
}

std::string upper_case_text(std::string text) {
  for (char& letter : text)
    if (letter >= 'a' && letter <= 'z') letter = static_cast<char>(letter - 'a' + 'A');
  return text;
}

}  // namespace tally
