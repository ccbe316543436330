// The tables and footnotes of a period statement. Each file format has a source file of its own.
#include "node/views/statements/statement_tables.hpp"

#include "messages/money_text.hpp"
#include "node/views/statements/fee_steps.hpp"
#include "node/views/statements/period.hpp"

namespace tally {
namespace {

constexpr std::string_view section_titles[] = {"Deposits and withdrawals", "Trading", "Income", "Costs", "Fees", "Other"};

std::string grouped_quantity(Quantity quantity) { return with_thousands_separators(quantity.text()); }

// Exact, with at least two decimals.
std::string statement_price(Price price) {
  std::string text = price.text();
  if (text.find('.') == std::string::npos) text += '.';
  while (text.size() - text.find('.') < 3) text += '0';
  return with_thousands_separators(std::move(text));
}

StatementTable summary_table(const PeriodStatement& statement) {
  const auto shown = [&](Money amount) { return money_text(amount, statement.minimum_unit); };
  StatementTable table{"Change in equity", {{""}, {statement.currency, true}}, {}};
  table.rows.push_back({{"Opening equity", shown(statement.opening)}, StatementRowStyle::total});
  std::optional<LineSection> section;
  for (const StatementLine& line : statement.lines) {
    if (section != line.section)
      table.rows.push_back(
          {{std::string(section_titles[static_cast<std::size_t>(line.section)]), ""}, StatementRowStyle::heading});
    section = line.section;
    table.rows.push_back({{line.label, shown(line.amount)}});
  }
  table.rows.push_back({{"Closing equity", shown(statement.closing)}, StatementRowStyle::total});
  return table;
}

StatementTable holdings_table(const PeriodStatement& statement) {
  StatementTable table{"Holdings", {{""}, {statement.currency, true}}, {}};
  for (const StatementLine& line : statement.holdings)
    table.rows.push_back({{line.label, money_text(line.amount, statement.minimum_unit)}});
  table.rows.push_back({{"Closing equity", money_text(statement.closing, statement.minimum_unit)}, StatementRowStyle::total});
  if (statement.reserve > Money{})
    table.rows.push_back({{"Of which reserved for unposted costs", money_text(statement.reserve, statement.minimum_unit)}});
  if (statement.held_back > Money{})
    table.rows.push_back({{"Of which held back for a shortfall", money_text(statement.held_back, statement.minimum_unit)}});
  return table;
}

StatementTable returns_table(const PeriodStatement& statement) {
  StatementTable table{"Returns, net of fees", {{""}, {"Time-weighted", true}, {"Money-weighted", true}}, {}};
  const auto add = [&](const char* label, const PeriodReturns& returns) {
    table.rows.push_back({{label, time_weighted_text(returns), money_weighted_text(returns)}});
  };
  add("This period", statement.period_return);
  add("Year to date", statement.year_return);
  add("Since inception", statement.inception_return);
  return table;
}

StatementTable positions_table(const PeriodStatement& statement, const Zone& zone) {
  const auto shown = [&](Money amount) { return money_text(amount, statement.minimum_unit); };
  StatementTable table{"Open positions",
                       {{"Product"},
                        {"Subscription"},
                        {"Quantity", true},
                        {"Mark", true},
                        {"Marked at"},
                        {"Ccy"},
                        {"Cost basis", true},
                        {"Value " + statement.currency, true},
                        {"Unrealized " + statement.currency, true}},
                       {}};
  Money value, unrealized;
  for (const StatementPosition& one : statement.positions) {
    table.rows.push_back(
        {{std::string(one.product.text()), std::string(one.subscription.text()), grouped_quantity(one.quantity),
          statement_price(one.mark), local_time_text(one.mark_at, zone), one.currency,
          money_text(one.cost, display_unit(statement, one.currency)), shown(one.value), shown(one.unrealized)}});
    value += rounded_to_unit(one.value, statement.minimum_unit);
    unrealized += rounded_to_unit(one.unrealized, statement.minimum_unit);
  }
  if (table.rows.size() > 1)
    table.rows.push_back({{"Total", "", "", "", "", "", "", shown(value), shown(unrealized)}, StatementRowStyle::total});
  return table;
}

StatementTable trades_table(const PeriodStatement& statement, const Zone& zone) {
  StatementTable table{"Trades",
                       {{"Time"},
                        {"Product"},
                        {"Subscription"},
                        {"Type"},
                        {"Quantity", true},
                        {"Price", true},
                        {"Ccy"},
                        {"Amount", true},
                        {"Commission", true},
                        {"Realized", true}},
                       {}};
  for (const StatementTrade& one : statement.trades) {
    const Money unit = display_unit(statement, one.currency);
    table.rows.push_back({{local_time_text(one.at, zone), std::string(one.product.text()), std::string(one.subscription.text()),
                           one.type, grouped_quantity(one.quantity), statement_price(one.price), one.currency,
                           money_text(one.amount, unit), money_text(-one.commission, unit), money_text(one.realized, unit)}});
  }
  return table;
}

StatementTable postings_table(const PeriodStatement& statement, const Zone& zone) {
  StatementTable table{"Cash activity", {{"Date"}, {"Description"}, {"Product"}, {"Ccy"}, {"Amount", true}}, {}};
  for (const StatementPosting& one : statement.postings)
    table.rows.push_back(
        {{zone.date(one.at.ns), one.at < statement.from ? one.label + " (booked late)" : one.label,
          std::string(one.product.text()), one.currency, money_text(one.amount, display_unit(statement, one.currency))}});
  return table;
}

StatementTable fees_table(const PeriodStatement& statement, const Zone& zone) {
  StatementTable table{"Fee calculation", {{"Fee"}, {"Paid to"}, {"Rate", true}, {"Basis"}, {statement.currency, true}}, {}};
  for (const StatementFee& fee : statement.fees) {
    std::string label(title_of(line_of_row(fee.kind, {})).label);
    if (!fee.source.empty()) label += " (" + std::string(fee.source.text()) + ')';
    table.rows.push_back({{label, fee.recipient, fee_rate_text(fee), fee_calculation_text(fee, statement.minimum_unit, zone),
                           money_text(fee.amount, statement.minimum_unit)}});
  }
  return table;
}

StatementTable corrections_table(const PeriodStatement& statement, const Zone& zone) {
  StatementTable table{"Corrections", {{"Date"}, {"Correction"}, {"Reason"}}, {}};
  for (const StatementCorrection& one : statement.corrections)
    table.rows.push_back({{zone.date(one.at.ns), one.description, one.reason}});
  return table;
}

std::vector<std::string> statement_footnotes(const PeriodStatement& statement, const Zone& zone) {
  std::vector<std::string> notes;
  const auto add_amount = [&](const char* before, Money amount, const char* after) {
    if (rounded_to_unit(amount, statement.minimum_unit) != Money{})
      notes.push_back(before + money_text(amount, statement.minimum_unit) + ' ' + statement.currency + after);
  };
  if (statement.investor_closed_at)
    notes.push_back("Final statement: your account was closed on " + zone.date(statement.investor_closed_at->ns) +
                    ". Any remaining equity and later income are still yours.");
  for (const LaterPayout& payout : statement.later_payouts)
    notes.push_back("Supplement: a further payout of " + money_text(payout.amount, statement.minimum_unit) + ' ' +
                    statement.currency + " was booked on " + zone.date(payout.at.ns) + '.');
  add_amount("A reserve of ", statement.reserve,
             " covers borrow fees and interest that the broker has not posted yet. The unused part remains yours.");
  add_amount("Another investor's equity is negative. Until that is covered, ", statement.held_back,
             " of your equity cannot be withdrawn, and may be lost.");
  add_amount("Interest and charges for days before this period, after fees: ", statement.in_arrears,
             ". They are left out of this period's returns.");
  add_amount("Corrections of earlier periods: ", statement.period_return.corrections - statement.in_arrears,
             ". They are left out of this period's returns.");
  add_amount("The returns include ", statement.period_return.booked_later,
             " that was booked after this period, and appears in a later statement.");
  if (statement.closing < Money{})
    notes.push_back("Equity is negative. The deficit of " + money_text(-statement.closing, statement.minimum_unit) + ' ' +
                    statement.currency + " is owed to the account.");
  if (statement.high_water_mark)
    notes.push_back("High-water mark for the performance fee: " + money_text(*statement.high_water_mark, statement.minimum_unit) +
                    ' ' + statement.currency + '.');
  notes.push_back("Times are in " + statement.time_zone +
                  ". An internal cross is a trade with another investor of this account, at the mid price.");
  if (statement.days_closed && !statement.closed)
    notes.emplace_back(
        "Every day of this period is closed. This summary has no proof of its own, and a late booking can still change its "
        "returns.");
  else if (statement_status(statement) != "final")
    notes.emplace_back(statement.closed ? "This period is closed. Anything that is booked later appears in a later statement."
                                        : "This statement is provisional. It can change until its period is closed.");
  notes.push_back("Last journal entry: " + std::to_string(statement.last_entry) + ", SHA-256 " + statement.entry_hash);
  return notes;
}

}  // namespace

StatementTables statement_tables(const PeriodStatement& statement) {
  const Zone zone(statement.time_zone);
  StatementTables tables{zone.date(statement.from.ns) + " to " + zone.date(std::max(statement.from.ns, statement.to.ns - 1)),
                         summary_table(statement),
                         holdings_table(statement),
                         returns_table(statement),
                         {positions_table(statement, zone), trades_table(statement, zone), postings_table(statement, zone)},
                         statement_footnotes(statement, zone)};
  if (!statement.fees.empty()) tables.details.insert(tables.details.begin(), fees_table(statement, zone));
  if (!statement.corrections.empty()) tables.details.push_back(corrections_table(statement, zone));
  return tables;
}

std::string statement_status(const PeriodStatement& statement) {
  if (!statement.closed && statement.investor_closed_at && statement.layout >= 3) return "final";
  return statement.closed || statement.days_closed ? "closed" : "provisional";
}

std::string return_text(const std::optional<Ratio>& rate, std::string_view otherwise) {
  if (!rate) return std::string(otherwise);
  return money_text(Money::from_units(Int128{rate->units()} * 100'000'000'000)) + '%';
}

std::string time_weighted_text(const PeriodReturns& returns) { return return_text(returns.time_weighted, "undefined"); }

std::string money_weighted_text(const PeriodReturns& returns) {
  if (returns.money_weighted_annualized) return return_text(returns.money_weighted_annualized, "") + " p.a.";
  return return_text(returns.money_weighted, "none");
}

Money display_unit(const PeriodStatement& statement, const std::string& currency) {
  return currency == statement.currency ? statement.minimum_unit : std::min(statement.minimum_unit, one_cent);
}

std::string statement_file(const PeriodStatement& statement, StatementFormat format) {
  if (format == StatementFormat::csv) return statement_csv(statement);
  return format == StatementFormat::html ? statement_html(statement) : statement_plain_text(statement);
}

}  // namespace tally
