#include <algorithm>
#include <pugixml.hpp>

#include "files/statements/ibkr.hpp"
#include "files/tables/column_names.hpp"
#include "files/tables/row_cells.hpp"

namespace tally {
namespace {

bool is_among(std::string_view names, std::string_view key) { return place_among(names, key) != std::string_view::npos; }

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

  BrokerStatement finish() {
    read_positions();
    read_balances();
    read_ibkr_trades(sections_, statement_);
    read_ibkr_actions(sections_, statement_);
    read_ibkr_cash(sections_, statement_);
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

  // A Flex query with daily breakout repeats positions and balances. Only those of the last day count.
  static std::vector<ExportRow> newest_rows(std::vector<ExportRow> rows) {
    const auto date = [](const ExportRow& row) {
      return row.text("reportdate todate").empty() ? Time{} : row.time("reportdate todate");
    };
    Time newest;
    for (const ExportRow& row : rows) newest = std::max(newest, date(row));
    std::erase_if(rows, [&](const ExportRow& row) { return date(row) != newest; });
    return rows;
  }

  void read_positions() {
    const auto is_lot = [](const ExportRow& row) { return name_key(row.text("datadiscriminator levelofdetail")) == "lot"; };
    const bool only_lots = std::ranges::all_of(sections_.positions, is_lot);
    for (const ExportRow& row : newest_rows(sections_.positions)) {
      if (is_lot(row) && !only_lots) continue;
      if (!statement_.positions) statement_.positions.emplace();
      const auto mark = row.amount_if("closeprice markprice");
      statement_.positions->push_back({ibkr_account(row), ibkr_symbol(row),
                                       nearest_written_quantity(row.amount("quantity position")).value,
                                       mark ? std::optional(nearest_written_price(*mark).value) : std::nullopt});
    }
  }

  // The summary in the base currency is a balance only if the account has no other currency.
  void read_balances() {
    std::vector<ImportedCash> summaries;
    for (const ExportRow& row : newest_rows(sections_.balances)) {
      const auto ending = row.amount_if(row.text("currencysummary") == "Ending Cash" ? "total" : "endingcash");
      if (!ending) continue;
      const std::string currency = ibkr_currency(row);
      if (name_key(currency).starts_with("base"))
        summaries.push_back({ibkr_account(row), sections_.base_currency, ending->value});
      else
        statement_.cash.push_back({ibkr_account(row), currency, ending->value});
    }
    if (statement_.cash.empty()) statement_.cash = std::move(summaries);
  }

  IbkrSections sections_;
  BrokerStatement statement_;
};

std::optional<BrokerStatement> read_activity_statement(const ExportSource& source, const std::vector<ExportLine>& lines) {
  IbkrCollector collector("Interactive Brokers activity statement");
  std::map<std::string, ExportHeader> headers;
  bool known = false;
  for (const ExportLine& line : lines) {
    if (line.cells.size() < 3) continue;
    const std::string section = name_key(line.cells[0]);
    ExportLine rest{line.number, {line.cells.begin() + 2, line.cells.end()}};
    if (line.cells[1] == "Header") {
      headers[section] = export_header(rest.cells);
      known |= collector.declare(section);
    } else if (const auto header = headers.find(section); line.cells[1] == "Data" && header != headers.end()) {
      const bool cut_off = &line == &lines.back() && rest.cells.size() + 1 < header->second->size();
      ExportRow row(source, header->second, std::move(rest));
      if (cut_off && collector.declare(section))
        row.fail(InputProblem::wrong_width, "the last row is incomplete. Download the statement again");
      collector.add(section, std::move(row));
    }
  }
  return known ? std::optional(collector.finish()) : std::nullopt;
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

std::optional<BrokerStatement> read_flex_csv(const ExportSource& source, const std::vector<ExportLine>& lines) {
  IbkrCollector collector("Interactive Brokers Flex statement");
  ExportHeader header;
  std::string section;
  bool known = false;
  for (ExportLine line : lines) {
    const std::string first = line.cells[0];
    if (first == "BOF" && line.cells.size() > 5) collector.extend_period({source, header, line}, line.cells[4], line.cells[5]);
    if (is_among("BOF BOA BOS EOS EOA EOF MSG", first)) continue;
    if ((first == "HEADER" || first == "DATA") && line.cells.size() > 2)
      line.cells.erase(line.cells.begin(), line.cells.begin() + 2);
    const ExportHeader names = export_header(line.cells);
    if (has_column(names, "clientaccountid currencyprimary ibcommission") ||
        (header && has_column(names, "symbol conid assetclass fromcurrency reportdate"))) {
      header = names;
      section = flex_section(header);
      known |= collector.declare(section);
    } else if (header && !section.empty()) {
      const bool complete = line.cells.size() >= header->size();
      ExportRow row(source, header, std::move(line));
      if (!complete) row.fail(InputProblem::wrong_width, "the row has fewer cells than its header. Download the statement again");
      collector.extend_period(row, row.text("fromdate"), row.text("todate"));
      collector.add(section, std::move(row));
    }
  }
  return known ? std::optional(collector.finish()) : std::nullopt;
}

// Turns XML elements into rows, in document order.
class FlexElementRows {
 public:
  FlexElementRows(const ExportSource& source, const std::string& text) : source_(source), text_(text) {}

  std::size_t line_at(std::ptrdiff_t offset) {
    const auto end = std::clamp<std::ptrdiff_t>(offset, counted_, std::ssize(text_));
    line_ += static_cast<std::size_t>(std::count(text_.begin() + counted_, text_.begin() + end, '\n'));
    counted_ = end;
    return line_;
  }

  ExportRow row_of(const pugi::xml_node& element) {
    std::vector<std::string> names;
    ExportLine line{line_at(element.offset_debug()), {}};
    for (const pugi::xml_attribute& attribute : element.attributes()) {
      names.emplace_back(attribute.name());
      line.cells.emplace_back(trimmed(attribute.value()));
    }
    if (!header_ || names != names_) header_ = export_header(names);
    names_ = std::move(names);
    return {source_, header_, std::move(line)};
  }

 private:
  const ExportSource& source_;
  const std::string& text_;
  std::ptrdiff_t counted_ = 0;
  std::size_t line_ = 1;
  std::vector<std::string> names_;
  ExportHeader header_;
};

}  // namespace

std::optional<BrokerStatement> read_ibkr_csv(const ExportSource& source, const std::vector<ExportLine>& lines) {
  if (auto statement = read_activity_statement(source, lines)) return statement;
  return read_flex_csv(source, lines);
}

std::optional<BrokerStatement> read_ibkr_xml(const ExportSource& source, const std::string& text) {
  if (text.find("<Flex") == std::string::npos) return std::nullopt;
  pugi::xml_document document;
  FlexElementRows rows(source, text);
  if (const auto parsed = document.load_buffer(text.data(), text.size(), pugi::parse_default, pugi::encoding_utf8); !parsed)
    throw InputError(InputProblem::unreadable, source.file, rows.line_at(parsed.offset),
                     std::string("the XML is not valid (") + parsed.description() + "). Download the statement again");
  const auto statements = document.child("FlexQueryResponse").child("FlexStatements").children("FlexStatement");
  if (statements.begin() == statements.end())
    throw InputError(InputProblem::no_header, source.file, 0, "the XML has no FlexStatement element. Run the Flex query again");
  IbkrCollector collector("Interactive Brokers Flex statement");
  for (const pugi::xml_node& statement : statements) {
    const ExportRow period = rows.row_of(statement);
    collector.extend_period(period, period.text("fromdate"), period.text("todate"));
    for (const pugi::xml_node& section : statement.children()) {
      if (std::string_view(section.name()) == "AccountInformation") collector.add("accountinformation", rows.row_of(section));
      collector.declare(name_key(section.name()));
      for (const pugi::xml_node& element : section.children())
        if (const std::string name = name_key(element.name()); element.first_attribute() && collector.declare(name))
          collector.add(name, rows.row_of(element));
    }
  }
  return collector.finish();
}

std::string ibkr_account(const ExportRow& row) { return row.text("accountid clientaccountid account"); }

std::string ibkr_currency(const ExportRow& row) {
  const std::string currency = row.text("currency currencyprimary");
  return currency.empty() ? "USD" : currency;
}

std::string ibkr_symbol(const ExportRow& row) {
  const bool only_isins = has_column(row.header(), "isin") && !has_column(row.header(), "symbol description conid");
  if (only_isins && row.text("isin").empty()) return "FX." + ibkr_currency(row);  // a currency pair has no ISIN
  return row.required("symbol isin description conid");
}

Time ibkr_time(const ExportRow& row) {
  if (row.text("datetime").empty() && !row.text("tradetime").empty())
    return row.parse_time(row.required("tradedate"), row.text("tradetime"));
  return row.time("datetime tradedate date settledate reportdate");
}

bool has_ibkr_code(const ExportRow& row, std::string_view code) {
  const std::string codes = ';' + row.text("code notes notescodes") + ';' + row.text("opencloseindicator") + ';';
  return codes.find(';' + std::string(code) + ';') != std::string::npos;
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
