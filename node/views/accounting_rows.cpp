// Accounting queries for the API and the command line: facts (corporate actions and non-trade payments), fees, transfers,
// subscription groups and closed periods.
#include "node/views/accounting_rows.hpp"

#include <algorithm>

#include "actors/investor/investor.hpp"
#include "actors/transfers/transfers.hpp"
#include "actors/treasury/treasury.hpp"

namespace tally {
namespace {

bool filter_selects(std::string_view filter, std::string_view value) { return filter.empty() || filter == value; }

GroupRow group_row_of(InvestorId investor, const Investor::State& state, GroupId name) {
  const Investor::Group& group = state.groups.at(name);
  GroupRow row{name, investor, group.source, group.slots, group.pool, {}, {}, group.same_open};
  for (const auto& [subscription, holding] : state.holdings) {
    if (holding.group != name) continue;
    if (holding.is_member_of(name)) row.products.push_back(holding.product);
    if (holding.stake.position == Quantity{}) continue;
    row.held.push_back(holding.product);
    row.positions.push_back(holding.stake.position);
  }
  return row;
}

}  // namespace

std::vector<FactListing> fact_listings(const AccountBooks& books, const FactSelection& selection) {
  std::vector<FactListing> rows;
  for (const auto& [number, recorded] : books.facts) {
    const AccountFact& fact = *recorded.fact;
    if (!filter_selects(selection.product, fact.product.text()) || (selection.kind && *selection.kind != fact.kind) ||
        !filter_selects(selection.status, shape::enumerator_name(recorded.status)))
      continue;
    const FactTotal& total = books.fact_totals.at(number);
    rows.push_back({number, recorded.status, fact, total.broker_cash, total.first_key, recorded.by, recorded.at});
  }
  return rows;
}

FeeList fee_list(ShardReading& states, Symbol account, std::string_view investor) {
  const TreasuryState& treasury = states.state<Treasury>(account);
  FeeList list;
  for (const auto& [scope, terms] : treasury.fees.terms)
    if (terms.investor.empty() || filter_selects(investor, terms.investor.text())) list.terms.push_back(terms);
  for (const auto& [payer, fees] : treasury.fees.balances)
    if (filter_selects(investor, payer.text()))
      for (const FeeLine& line : fees.lines)
        list.balances.push_back({line.balance, whole_units(line.balance.accrued, treasury.minimum_unit).whole});
  return list;
}

std::vector<FeeTerms> applying_fee_terms(const std::vector<FeeTerms>& terms, std::string_view investor) {
  std::map<std::pair<FactKind, SignalSourceId>, FeeTerms> by_fee;
  for (const FeeTerms& one : terms)
    if (!one.investor.empty() || !by_fee.contains({one.kind, one.source})) by_fee[{one.kind, one.source}] = one;
  std::vector<FeeTerms> applying;
  for (const auto& [fee, one] : by_fee)
    if (one.rate != Ratio{} && one.recipient.text() != investor) applying.push_back(one);
  return applying;
}

ProviderShare provider_share_of(ShardReading& states, const AccountBooks& books, std::string_view source) {
  ProviderShare share{std::string(source)};
  const auto is_own = [&](const auto& fee) { return fee.kind == FactKind::provider_share && fee.source.text() == source; };
  const FeeList fees = fee_list(states, books.account.account.symbol(), {});
  for (const FeeTerms& terms : fees.terms)
    if (is_own(terms) && terms.investor.empty()) share.rate = terms.rate;
  for (const FeeBalanceLine& balance : fees.balances) {
    if (!is_own(balance)) continue;
    share.due += balance.due;
    share.accrued += balance.accrued_booked;
  }
  for (const auto& [id, charged] : books.provider_shares)
    if (id.text() == source) share.earned = charged;
  share.paid = share.earned - share.due;
  return share;
}

std::vector<Transfer> transfer_list(ShardReading& states, Symbol account, std::string_view investor, bool with_closed) {
  const TransfersState& state = states.state<Transfers>(account);
  std::vector<Transfer> rows;
  const auto add = [&](const std::map<std::uint64_t, Transfer>& transfers) {
    for (const auto& [number, transfer] : transfers)
      if (filter_selects(investor, transfer.investor.text())) rows.push_back(transfer);
  };
  add(state.open);
  if (with_closed) add(state.closed);
  std::ranges::sort(rows, {}, &Transfer::number);
  return rows;
}

std::vector<GroupRow> group_list(ShardReading& states, std::string_view investor) {
  std::vector<GroupRow> rows;
  states.for_each<Investor>([&](Symbol key, const Investor::State& state) {
    if (!filter_selects(investor, key.text())) return;
    for (const auto& [name, group] : state.groups) rows.push_back(group_row_of(InvestorId(key), state, name));
  });
  return rows;
}

std::vector<PeriodClosed> closed_periods(const AccountBooks& books) {
  std::vector<PeriodClosed> periods;
  for (const ClosedPeriod& period : books.periods) periods.push_back(period.closed);
  return periods;
}

}  // namespace tally
