// Totals over an account statement, by subscription, product, signal source and account. `virtual_capital` is equity,
// in_account() converts to the account's currency, and a drift is a reconciliation break.
#include "node/views/statement_sums.hpp"

#include "actors/rules/capital.hpp"
#include "actors/rules/proportion.hpp"

namespace tally {
namespace {

Money total_income_of(const SubscriptionStatement& line) {
  Money sum;
  for (const KindAmount& income : line.income) sum += income.amount;
  return sum;
}

Money total_of_kinds(const std::vector<KindAmount>& amounts, std::initializer_list<LineKind> kinds) {
  Money sum;
  for (const KindAmount& one : amounts)
    for (const LineKind kind : kinds)
      if (one.key == key_of(kind)) sum += one.amount;
  return sum;
}

Money fees_among(const std::vector<KindAmount>& amounts) {
  return -total_of_kinds(amounts, {LineKind::management_fee, LineKind::performance_fee, LineKind::provider_share});
}

void value_product_position(ProductPosition& row, const AccountBooks& books) {
  if (const auto product = books.products.find(row.product); product != books.products.end()) {
    row.multiplier = static_cast<std::uint64_t>(product->second.multiplier);
    row.contract_size = product->second.contract_size;
    row.currency = product->second.currency;
  }
  const auto mark = books.marks.find(row.product);
  if (mark == books.marks.end()) return;
  row.mark = mark->second.price;
  row.mark_at = mark->second.at;
  const Multiplier multiplier(static_cast<std::int64_t>(row.multiplier), row.contract_size);
  if (const Price rate = books.rate_of(row.currency); rate != Price{})
    row.value = in_account_currency(notional(mark->second.price, row.account, multiplier), rate);
}

}  // namespace

std::optional<Ratio> money_ratio(Money part, Money whole) {
  constexpr Int128 quotient_max = 1'000'000'000;
  if (whole <= Money{} || abs(part).units() / whole.units() >= quotient_max) return std::nullopt;
  const auto units = static_cast<std::int64_t>(proportion_of(abs(part), Ratio::whole(1).units(), whole.units()).units());
  return Ratio::from_units(part < Money{} ? -units : units);
}

std::optional<Money> net_pnl_of(const SubscriptionStatement& line) {
  if (!line.currency.empty() && !line.rate) return std::nullopt;
  return line.in_account(line.realized) + line.in_account(line.unrealized) - line.in_account(line.fees) + total_income_of(line);
}

Money investor_fees_of(const SubscriptionStatement& line) { return fees_among(line.income); }

Money investor_fees_of(const InvestorStatement& investor) { return fees_among(investor.income); }

Money pnl_before_fees_of(const SubscriptionStatement& line) {
  return line.result.value_or(total_income_of(line)) + investor_fees_of(line);
}

Money fee_income_of(const InvestorStatement& investor) {
  return total_of_kinds(investor.income,
                        {LineKind::management_fee_earned, LineKind::performance_fee_earned, LineKind::provider_share_earned});
}

std::vector<AllocationLine> allocation_by_product(const InvestorStatement& investor) {
  std::map<ProductId, Money> values;
  for (const SubscriptionStatement& line : investor.subscriptions)
    if (line.position != Quantity{}) values[line.product] += line.market_value;
  std::vector<AllocationLine> lines;
  Money rest = investor.virtual_capital;
  for (const auto& [product, value] : values) {
    lines.push_back({product, value, money_ratio(value, investor.virtual_capital)});
    rest -= value;
  }
  lines.push_back({{}, rest, money_ratio(rest, investor.virtual_capital)});
  return lines;
}

StatementTotals statement_totals(std::span<const InvestorStatement> investors) {
  StatementTotals totals;
  for (const InvestorStatement& investor : investors) {
    totals.equity += investor.virtual_capital;
    totals.deposits += investor.deposits;
    totals.withdrawals += investor.withdrawals;
    totals.result += investor.result;
  }
  return totals;
}

std::vector<SourcePnl> pnl_by_source(std::span<const InvestorStatement> investors) {
  std::map<SignalSourceId, SourcePnl> sums;
  for (const InvestorStatement& investor : investors)
    for (const SubscriptionStatement& line : investor.subscriptions) {
      SourcePnl& row = sums[line.source];
      row.source = line.source;
      ++row.subscriptions;
      row.open_positions += line.position == Quantity{} ? 0 : 1;
      row.equity += line.virtual_capital;
      row.realized += line.in_account(line.realized);
      row.unrealized += line.in_account(line.unrealized);
      row.fees += line.in_account(line.fees);
      row.income += total_income_of(line) + investor_fees_of(line);
      row.net += pnl_before_fees_of(line);
    }
  std::vector<SourcePnl> rows;
  for (const auto& [source, row] : sums) rows.push_back(row);
  return rows;
}

std::vector<ProductPosition> positions_by_product(const AccountStatement& statement, const AccountBooks& books,
                                                  bool broker_reports_positions) {
  std::map<ProductId, ProductPosition> products;
  for (const PositionCheck& check : statement.conservation.positions)
    products[check.product] = {check.product, check.subscriptions, check.account};
  for (const DriftView& drift : statement.drifts)
    if (drift.kind == DriftKind::position) products[drift.product].drift += drift.difference;
  for (const InvestorStatement& investor : statement.investors) {
    std::set<ProductId> held;
    for (const SubscriptionStatement& line : investor.subscriptions) {
      if (line.position == Quantity{}) continue;
      ProductPosition& row = products[line.product];
      row.unrealized += line.in_account(line.unrealized);
      if (held.insert(line.product).second) ++row.holders;
    }
  }
  std::vector<ProductPosition> rows;
  for (auto& [product, row] : products) {
    row.product = product;
    if (broker_reports_positions) row.broker = row.account + row.drift;
    row.differs = row.account + row.drift != row.subscriptions;
    value_product_position(row, books);
    rows.push_back(std::move(row));
  }
  return rows;
}

}  // namespace tally
