#include "node/views/statement_text.hpp"

#include "files/table.hpp"
#include "files/time_text.hpp"
#include "messages/money_text.hpp"
#include "node/views/holdings_sum.hpp"
#include "node/views/protection.hpp"

namespace tally {
namespace {

std::string or_dash(const std::optional<Price>& price) { return price ? price->text() : "-"; }

std::string lower_case_label(std::string label) {
  if (label[1] >= 'a') label[0] = static_cast<char>(label[0] - 'A' + 'a');
  return label;
}

// For the lines that may be income or a cost.
std::string with_plus(const std::string& amount) { return amount.starts_with('-') ? amount : '+' + amount; }

// The amounts that lead from the subscriptions' equity to the investor's. They add up as printed.
std::string holdings_line(const InvestorStatement& investor, Money unit) {
  const HoldingsSum sum = holdings_sum(investor, unit);
  Money held;
  for (const SubscriptionAmounts& line : sum.subscriptions) held += line.equity;
  std::string text = "Holdings: " + money_text(held, unit) + " in subscriptions";
  const auto add = [&](Money amount, const char* label) {
    if (amount != Money{}) text += (amount < Money{} ? " - " : " + ") + money_text(abs(amount), unit) + ' ' + label;
  };
  add(sum.cash, "cash");
  add(sum.income.equity, "unpaid income");
  add(sum.fees.equity, "unpaid fees and costs");
  add(sum.rounding.equity, "rounding");
  return text + " = " + money_text(sum.total.equity, unit);
}

void print_investor(std::ostream& out, const InvestorStatement& investor, const std::string& currency, Money unit, bool bold) {
  const auto shown = [unit](Money amount) { return money_text(amount, unit); };
  out << '\n' << (bold ? "\x1b[1m" : "") << "Investor " << investor.investor.text() << (bold ? "\x1b[0m" : "")
      << (investor.name.empty() ? "" : ", " + investor.name) << '\n';
  Table lines({{"SUBSCRIPTION"},
               {"SOURCE"},
               {"PRODUCT"},
               {"POSITION", true},
               {"AVG PRICE", true},
               {"MARK", true},
               {"REALIZED P&L", true},
               {"UNREALIZED P&L", true},
               {"COMMISSIONS", true},
               {"CASH", true},
               {"EQUITY", true}});
  for (const SubscriptionStatement& line : investor.subscriptions) {
    const auto traded = [&](Money amount) {
      return line.currency.empty() ? shown(amount) : money_text(amount, std::min(unit, one_cent)) + ' ' + line.currency;
    };
    lines.row({std::string(line.subscription.text()), std::string(line.source.text()), std::string(line.product.text()),
               line.position.text(), or_dash(line.average_price), or_dash(line.mark), traded(line.realized),
               traded(line.unrealized), traded(-line.fees), shown(line.cash), shown(line.virtual_capital)});
  }
  if (!lines.empty()) lines.print(out, false);
  Table sums({{currency}, {"", true}});
  sums.row({"deposits", shown(investor.deposits)});
  sums.row({"withdrawals", shown(investor.withdrawals)});
  sums.row({"realized P&L", shown(investor.realized)});
  sums.row({"unrealized P&L", shown(investor.unrealized)});
  sums.row({"commissions", shown(-investor.fees)});
  for (const KindAmount& line : investor.income) sums.row({lower_case_label(line.label), with_plus(shown(line.amount))});
  if (!investor.foreign_cash.empty()) sums.row({"FX effect", with_plus(shown(investor.fx_effect))});
  sums.row({"net P&L", shown(investor.result)});
  sums.row({"equity", shown(investor.virtual_capital)});
  sums.row({"free cash", shown(investor.unallotted)});
  if (const Money pooled = std::min(investor.pooled, investor.unallotted); pooled > Money{})
    sums.row({"of which reserved for groups", shown(pooled)});
  for (const CurrencyAmount& cash : investor.foreign_cash)
    sums.row({"cash in " + cash.currency, money_text(cash.amount, std::min(unit, one_cent))});
  if (investor.receivable != Money{}) sums.row({"receivable", shown(investor.receivable)});
  if (investor.payable != Money{}) sums.row({"payable", shown(investor.payable)});
  if (investor.high_water_mark) sums.row({"high-water mark", shown(*investor.high_water_mark)});
  sums.row({"rounding buffer", investor.buffer.text()});   // a residual, so it is exact
  if (investor.shortfall > Money{}) sums.row({"shortfall (owed)", shown(investor.shortfall)});
  if (investor.shortfall_share > Money{}) sums.row({"held back for others' shortfall", shown(investor.shortfall_share)});
  if (investor.reserve > Money{}) sums.row({"reserve for unposted costs", shown(investor.reserve)});
  if (investor.unconfirmed_income > Money{}) sums.row({"held back as unconfirmed income", shown(investor.unconfirmed_income)});
  if (investor.pending_deposits > Money{}) sums.row({"deposits not at the broker yet", shown(investor.pending_deposits)});
  if (investor.suspense > Money{}) sums.row({"held back for a cash difference", shown(investor.suspense)});
  if (const Money costs = investor.held_for_costs - investor.pending_deposits - investor.suspense; costs > Money{})
    sums.row({"held back for costs and transfers", shown(costs)});
  if (investor.pending_withdrawal) sums.row({"pending withdrawal", shown(*investor.pending_withdrawal)});
  sums.row({"available to withdraw", shown(investor.withdrawable_without_sales)});
  if (const Money idle = investor.withdrawable_without_sales - investor.withdrawable; idle > Money{})
    sums.row({"of which needs --immediate", shown(idle)});
  sums.print(out, false);
  if (!lines.empty()) out << holdings_line(investor, unit) << '\n';
  if (!investor.foreign_cash.empty())
    out << "Foreign P&L and income are converted at the present rate. A period statement uses the rate of each day.\n";
  for (const SubscriptionStatement& line : investor.subscriptions)
    if (line.loss_limit)
      out << "Loss limit: " << line.subscription.text() << " is closed and withdrawn if its equity falls below "
          << shown(*line.loss_limit) << '\n';
  if (!investor.withdrawal_hold.empty())
    out << "Withdrawals are on hold (" << investor.withdrawal_hold << "): " << investor.withdrawal_hold_reason << '\n';
}

void print_solvency(std::ostream& out, const AccountStatement& statement) {
  const auto shown = [&](Money amount) { return money_text(amount, statement.minimum_unit) + ' ' + statement.currency; };
  if (statement.shortfall > Money{})
    out << "SHORTFALL: negative equity of " << shown(statement.shortfall) << " is held back from "
        << (statement.guarantor ? "the guarantor " + std::string(statement.guarantor->text()) + " first, then from " : "")
        << "the other investors\n";
  if (statement.cash_missing > Money{})
    out << "CASH MISSING: the broker's balance is " << shown(statement.cash_missing) << " lower than the books\n";
}

// The provider holds what it confirmed, and what is drift.
void print_conservation(std::ostream& out, const AccountStatement& statement) {
  const Conservation& check = statement.conservation;
  const std::string& currency = statement.currency;
  const Money unit = check.holds ? statement.minimum_unit : Money{};   // a break is shown exactly
  out << "\nConservation " << (check.holds ? "holds" : "IS BROKEN") << ": investor cash " << money_text(check.places, unit) << ' '
      << currency << ", account cash " << money_text(check.account_cash, unit) << ' ' << currency << ", difference "
      << money_text(check.difference, unit) << '\n';
  for (const ForeignCashCheck& cash : check.currencies) {
    const Money shown_to = std::min(unit, one_cent);
    out << "  " << cash.currency << " cash: subscriptions " << money_text(cash.subscriptions, shown_to) << ", account "
        << money_text(cash.account, shown_to) << (cash.subscriptions == cash.account ? "" : "  MISMATCH") << '\n';
  }
  for (const ProductPosition& position : statement.positions) {
    const Quantity drift = position.drift;
    out << "  " << position.product.text() << ": subscriptions " << position.subscriptions.text() << ", broker "
        << (position.account + drift).text() << (drift == Quantity{} ? "" : ", of which " + drift.text() + " is drift")
        << (position.broker ? "" : " (by its fills: it reports no positions)")
        << (position.subscriptions == position.account ? "" : "  MISMATCH") << '\n';
  }
}

void print_drift(std::ostream& out, const std::vector<DriftView>& drifts, const std::string& currency) {
  if (drifts.empty()) {
    out << "Drift: none open\n";
    return;
  }
  out << "Open drift (reconciliation breaks, not assigned to any investor):\n";
  for (const DriftView& drift : drifts)
    out << "  #" << drift.drift << ' ' << drift.product.text() << ' ' << shape::enumerator_name(drift.kind) << ' '
        << size_of(drift, currency) << " since " << iso_time(drift.first_seen) << ": " << drift.playbook << '\n';
}

}  // namespace

void print_statement(std::ostream& out, const AccountStatement& statement, const std::optional<InvestorId>& only, bool bold) {
  out << "Account " << statement.account.text()
      << (statement.at == Time{} ? " before the first price" : " at " + iso_time(statement.at)) << ", journal entry "
      << statement.offset << '\n';
  for (const InvestorStatement& investor : statement.investors)
    if (!only || *only == investor.investor) print_investor(out, investor, statement.currency, statement.minimum_unit, bold);
  for (const std::string& sentence : instruction_sentences(statement.instructions)) out << sentence << '\n';
  print_conservation(out, statement);
  print_solvency(out, statement);
  print_drift(out, statement.drifts, statement.currency);
}

}  // namespace tally
