// A period statement as one rectangular CSV table. Closed statements are sealed with these bytes: see statement_layout.
#include "files/csv_text.hpp"
#include "messages/money_text.hpp"
#include "node/views/statements/fee_steps.hpp"
#include "node/views/statements/period.hpp"
#include "node/views/statements/statement_tables.hpp"

namespace tally {
namespace {

// Text cells are escaped against formula injection when the row is written. The cells from `quantity` on are numbers.
struct StatementCsvRow {
  std::string_view section;
  std::string_view item;
  std::string_view description{};
  std::string time{};
  std::string_view subscription{};
  std::string_view product{};
  std::string_view currency{};
  std::string quantity{};
  std::string price{};
  std::string amount{};
  std::string commission{};
  std::string cost_basis{};
  std::string pnl{};
};

std::string plain_amount(Money amount, Money unit) {
  std::string text = money_text(amount, unit);
  std::erase(text, ',');
  return text;
}

// Keeps a spreadsheet from reading user-entered text such as "007" or "1/2" as a number or a date.
std::string kept_as_text(const std::string& text) {
  return !text.empty() && text[0] >= '0' && text[0] <= '9' ? "'" + text : text;
}

class StatementCsv {
 public:
  explicit StatementCsv(const PeriodStatement& statement) : statement_(statement), zone_(statement.time_zone) {}

  std::string text() && {
    add_heading();
    add_amount("summary", "opening_equity", "Opening equity", statement_.opening);
    for (const StatementLine& line : statement_.lines) add_amount("summary", line.key, line.label, line.amount);
    add_amount("summary", "closing_equity", "Closing equity", statement_.closing);
    for (const StatementLine& line : statement_.holdings) add_amount("holdings", line.key, line.label, line.amount);
    if (statement_.high_water_mark) add_amount("fee_terms", "high_water_mark", "High-water mark", *statement_.high_water_mark);
    add_fees();
    add_memo("held_back", "Held back for a shortfall", statement_.held_back);
    add_memo("reserve", "Reserved for unposted costs", statement_.reserve);
    add_memo("corrections", "Corrections of earlier periods", statement_.period_return.corrections - statement_.in_arrears);
    add_memo("in_arrears", "Interest and charges for days before this period", statement_.in_arrears);
    add_memo("booked_later", "Booked later and included in the returns", statement_.period_return.booked_later);
    add_returns("period", statement_.period_return);
    add_returns("year", statement_.year_return);
    add_returns("inception", statement_.inception_return);
    add_positions();
    add_activity();
    return std::move(text_);
  }

 private:
  void add(const StatementCsvRow& row) {
    for (const std::string_view cell :
         {row.section, row.item, row.description, std::string_view(row.time), row.subscription, row.product, row.currency})
      text_.append(inert_csv_cell(cell)) += ',';
    for (const std::string* cell : {&row.quantity, &row.price, &row.amount, &row.commission, &row.cost_basis})
      text_.append(*cell) += ',';
    text_.append(row.pnl) += '\n';
  }

  std::string amount_in(Money amount, const std::string& currency) const {
    return plain_amount(amount, display_unit(statement_, currency));
  }

  void add_amount(std::string_view section, std::string_view item, std::string_view label, Money amount, std::string time = {}) {
    add({.section = section,
         .item = item,
         .description = label,
         .time = std::move(time),
         .currency = statement_.currency,
         .amount = plain_amount(amount, statement_.minimum_unit)});
  }

  void add_heading() {
    add({"statement", "account", statement_.account.text()});
    add({"statement", "investor", statement_.investor.text()});
    add({"statement", "name", kept_as_text(statement_.name)});
    add({"statement", "period", statement_.period});
    add({"statement", "from", statement_.time_zone, local_time_text(statement_.from, zone_)});
    add({"statement", "to", statement_.time_zone, local_time_text(statement_.to, zone_)});
    add({"statement", "status", statement_status(statement_)});
    if (statement_.paper) add({"statement", "paper", paper_statement_notice});
    add({"statement", "note", kept_as_text(statement_.note)});
    add({"statement", "last_entry", std::to_string(statement_.last_entry)});
    add({"statement", "entry_hash", "sha256:" + statement_.entry_hash});
    if (!statement_.manager.empty()) add({"statement", "manager", kept_as_text(statement_.manager)});
    if (statement_.investor_closed_at)
      add({"statement", "investor_closed", "", local_time_text(*statement_.investor_closed_at, zone_)});
  }

  void add_memo(std::string_view item, std::string_view label, Money amount) {
    if (rounded_to_unit(amount, statement_.minimum_unit) != Money{}) add_amount("memo", item, label, amount);
  }

  void add_fees() {
    for (const StatementFee& fee : statement_.fees)
      add_amount("fee", key_of(line_of_row(fee.kind, {})),
                 fee_calculation_text(fee, statement_.minimum_unit, zone_) + " at " + fee_rate_text(fee) + " to " + fee.recipient,
                 fee.amount);
  }

  void add_returns(const std::string& span, const PeriodReturns& returns) {
    const auto add_rate = [&](const char* method, const std::optional<Ratio>& rate, std::string_view otherwise) {
      std::string percent = return_text(rate, "");
      std::erase_if(percent, [](char c) { return c == ',' || c == '%'; });
      add({.section = "returns", .item = span + method, .description = rate ? "percent" : otherwise, .amount = percent});
    };
    add_rate("_time_weighted", returns.time_weighted, "undefined");
    add_rate("_money_weighted", returns.money_weighted, "none");
    if (returns.money_weighted_annualized) add_rate("_money_weighted_annualized", returns.money_weighted_annualized, "");
  }

  void add_positions() {
    for (const StatementPosition& one : statement_.positions)
      add({"position", "open", "", local_time_text(one.mark_at, zone_), one.subscription.text(), one.product.text(), one.currency,
           one.quantity.text(), one.mark.text(), amount_in(one.value, statement_.currency), "", amount_in(one.cost, one.currency),
           amount_in(one.unrealized, statement_.currency)});
  }

  void add_activity() {
    for (const StatementTrade& one : statement_.trades)
      add({"trade", one.type, "", local_time_text(one.at, zone_), one.subscription.text(), one.product.text(), one.currency,
           one.quantity.text(), one.price.text(), amount_in(one.amount, one.currency), amount_in(-one.commission, one.currency),
           "", amount_in(one.realized, one.currency)});
    for (const StatementPosting& one : statement_.postings)
      add({"cash", one.key, one.label, local_time_text(one.at, zone_), "", one.product.text(), one.currency, "", "",
           amount_in(one.amount, one.currency)});
    for (const StatementCorrection& one : statement_.corrections)
      add({"correction", one.description, kept_as_text(one.reason), local_time_text(one.at, zone_)});
    for (const DayEquity& day : statement_.curve) add_amount("equity", "equity", "", day.equity, local_time_text(day.at, zone_));
  }

  const PeriodStatement& statement_;
  Zone zone_;
  std::string text_ =
      "section,item,description,time,subscription,product,currency,quantity,price,amount,commission,cost_basis,pnl\n";
};

}  // namespace

// A leading apostrophe makes the cell text. Some spreadsheets also split at semicolons, so those are quoted too.
std::string inert_csv_cell(std::string_view text) {
  const std::size_t first = text.find_first_not_of(' ');
  const bool formula =
      first != std::string_view::npos && std::string_view("=+-@\t\r").find(text[first]) != std::string_view::npos;
  const std::string cell = csv_cell((formula ? "'" : "") + std::string(text));
  return cell.find(';') == std::string::npos || cell.starts_with('"') ? cell : '"' + cell + '"';
}

std::string statement_csv(const PeriodStatement& statement) { return StatementCsv(statement).text(); }

}  // namespace tally
