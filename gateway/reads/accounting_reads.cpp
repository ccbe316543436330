// Reads for facts, fees, transfers, closed periods and groups.
//
// An investor gets only their own rows, without the names of other investors.
#include <algorithm>
#include <ranges>

#include "actors/investor/investor.hpp"
#include "actors/transfers/transfer_steps.hpp"
#include "actors/treasury/treasury.hpp"
#include "gateway/reads/read.hpp"
#include "gateway/reads/reader_text.hpp"
#include "node/answers/accounting_answers.hpp"
#include "node/views/position_mismatches.hpp"
#include "node/views/recent_bookings.hpp"

namespace tally {
namespace {

struct FactListRow {
  std::uint64_t number = 0;
  FactStatus status = FactStatus::booked;
  AccountFact fact;
  std::string details;  // the fact's figures in words
  OperatorId by;
  Time at;  // of its newest status
};
BOOST_DESCRIBE_STRUCT(FactListRow, (), (number, status, fact, details, by, at))

struct TransferRow {
  std::uint64_t number = 0;
  TransferKind kind = TransferKind::deposit;
  TransferStatus status = TransferStatus::announced;
  bool open = false;
  bool awaits_approval = false;
  InvestorId investor;
  Money amount;
  std::string payee;
  std::string reference;
  std::string description;  // everything that a second operator approves
  OperatorId requested_by;
  Time requested_at;
  std::string approval_reason;
  OperatorId approved_by;
  std::optional<Time> expires_at;
  std::string note;
};
BOOST_DESCRIBE_STRUCT(TransferRow, (),
                      (number, kind, status, open, awaits_approval, investor, amount, payee, reference, description, requested_by,
                       requested_at, approval_reason, approved_by, expires_at, note))

struct ClosedPeriodRow {
  std::string period;
  Time from;
  Time to;
  std::string root;
  std::string note;
  Time closed_at;
};
BOOST_DESCRIBE_STRUCT(ClosedPeriodRow, (), (period, from, to, root, note, closed_at))

struct GroupRow {
  GroupId group;
  InvestorId investor;
  SignalSourceId source;
  std::int64_t slots = 1;
  Money pool;  // its part of the investor's free cash
  std::vector<ProductId> products;
  std::vector<ProductId> held;
  bool same_open = false;
};
BOOST_DESCRIBE_STRUCT(GroupRow, (), (group, investor, source, slots, pool, products, held, same_open))

bool passes(const std::optional<std::string>& filter, InvestorId investor) { return !filter || *filter == investor.text(); }

std::string joined_key(std::string_view first, std::string_view second, std::string_view third = {}) {
  return std::string(first).append(" ").append(second).append(" ").append(third);
}

Keyed<FactListRow> listed_facts(QueryContext& query) {
  Keyed<FactListRow> rows;
  const auto product = query.named.given("product"), status = query.named.given("status");
  for (const auto& [number, recorded] : std::views::reverse(query.account.books().facts)) {
    if ((product && *product != recorded.fact->product.text()) || (status && *status != shape::enumerator_name(recorded.status)))
      continue;
    rows.push_back({std::to_string(number),
                    {number, recorded.status, *recorded.fact, fact_details_text(*recorded.fact), recorded.by, recorded.at}});
  }
  return rows;
}

Keyed<RecentBooking> listed_reversible(QueryContext& query) {
  Keyed<RecentBooking> rows;
  const TreasuryState& treasury = query.account.states().state<Treasury>(query.account.account());
  for (const RecentBooking& row :
       recent_bookings(treasury, query.named.given("kind").value_or(""), query.investor().value_or("")))
    rows.emplace_back(joined_key(shape::enumerator_name(row.kind), std::to_string(row.number)), row);
  return rows;
}

const FeeRegister& fee_register_of(QueryContext& query) {
  return query.account.states().state<Treasury>(query.account.account()).fees;
}

// For one investor, these are the terms that apply to them.
Keyed<FeeTerms> listed_fee_terms(QueryContext& query) {
  Keyed<FeeTerms> rows;
  const auto investor = query.investor();
  const FeeRegister& fees = fee_register_of(query);
  std::map<std::pair<FactKind, SignalSourceId>, FeeTerms> applying;
  for (const auto& [scope, terms] : fees.terms) {
    if (!investor)
      rows.emplace_back(joined_key(scope.investor.text(), shape::enumerator_name(scope.kind), scope.source.text()), terms);
    else if (scope.investor.empty())
      applying.try_emplace({scope.kind, scope.source}, terms);
    else if (passes(investor, scope.investor))
      applying[{scope.kind, scope.source}] = terms;
  }
  for (auto& [fee, terms] : applying) {
    if (terms.rate == Ratio{} || passes(investor, terms.recipient)) continue;
    if (!query.sees_all()) terms.recipient = {};
    rows.emplace_back(joined_key(shape::enumerator_name(fee.first), fee.second.text()), terms);
  }
  return rows;
}

Keyed<FeeBalance> listed_fee_balances(QueryContext& query) {
  Keyed<FeeBalance> rows;
  const auto only = query.investor();
  for (const auto& [investor, fees] : fee_register_of(query).balances) {
    if (!passes(only, investor)) continue;
    for (const FeeLine& line : fees.lines) {
      const FeeBalance& fee = line.balance;
      rows.emplace_back(joined_key(investor.text(), shape::enumerator_name(fee.kind), fee.source.text()), fee);
      if (!query.sees_all()) rows.back().second.recipient = {};
    }
  }
  return rows;
}

TransferRow transfer_row_of(const Transfer& transfer) {
  std::string description = transfer_text(transfer);
  if (transfer.command.fees) {
    description.clear();
    for (const FeeTerms& terms : transfer.command.fees->terms)
      description += (description.empty() ? "" : "; ") + fee_terms_text(terms);
  }
  return {transfer.number,
          transfer.kind,
          transfer.status,
          transfer.is_open(),
          transfer.is_open() && transfer.awaits_approval(),
          transfer.investor,
          transfer.amount,
          transfer.payee,
          transfer.reference,
          description,
          transfer.requested_by,
          transfer.requested_at,
          transfer.approval_reason,
          transfer.approved_by,
          transfer.expires_at,
          transfer.note};
}

Keyed<TransferRow> listed_transfers(QueryContext& query) {
  Keyed<TransferRow> rows;
  const auto investor = query.investor();
  const TransfersState& state = query.account.states().state<Transfers>(query.account.account());
  const auto add = [&](const std::map<std::uint64_t, Transfer>& transfers) {
    for (const auto& [number, transfer] : std::views::reverse(transfers))
      if (passes(investor, transfer.investor) && may_see_transfer(query.who, transfer))
        rows.emplace_back(std::to_string(number), transfer_row_of(for_reader(query.who, transfer)));
  };
  add(state.open);
  if (!query.named.flag("open")) add(state.closed);
  return rows;
}

Keyed<TransferPolicy> shown_policy(QueryContext& query) {
  TransferPolicy policy = query.account.states().state<Transfers>(query.account.account()).policy;
  if (!query.sees_all()) policy = {policy.enabled};
  return {{"", policy}};
}

Keyed<ClosedPeriodRow> listed_periods(QueryContext& query) {
  Keyed<ClosedPeriodRow> rows;
  for (const ClosedPeriod& period : query.account.books().periods) {
    const PeriodSeal& seal = period.closed.seal;
    rows.push_back({seal.period, {seal.period, seal.from, seal.to, seal.root, seal.note, period.closed.at}});
  }
  return rows;
}

GroupRow group_row_of(InvestorId investor, const Investor::State& state, GroupId name) {
  const Investor::Group& group = state.groups.at(name);
  GroupRow row{name, investor, group.source, group.slots, group.pool, {}, {}, group.same_open};
  for (const auto& [subscription, holding] : state.holdings) {
    if (holding.group != name) continue;
    if (holding.is_member_of(name)) row.products.push_back(holding.product);
    if (holding.stake.position != Quantity{}) row.held.push_back(holding.product);
  }
  return row;
}

Keyed<GroupRow> listed_groups(QueryContext& query) {
  Keyed<GroupRow> rows;
  const auto only = query.investor();
  query.account.states().for_each<Investor>([&](Symbol key, const Investor::State& state) {
    if (!passes(only, InvestorId(key))) return;
    for (const auto& [name, group] : state.groups)
      rows.emplace_back(joined_key(key.text(), name.text()), group_row_of(InvestorId(key), state, name));
  });
  return rows;
}

Keyed<PositionMismatch> listed_mismatches(QueryContext& query) {
  Keyed<PositionMismatch> rows;
  const auto only = query.investor();
  for (const PositionMismatch& row : position_mismatches(query.account.states(), sees_everything(query.who)))
    if (passes(only, row.investor)) rows.emplace_back(row.subscription.text(), row);
  return rows;
}

}  // namespace

std::vector<Read> accounting_reads() {
  const Parameter investor{"investor", "Filter by investor"};
  constexpr Visibility own = Visibility::by_investors;
  return {
      read_of<FactListRow>("facts", "Dividends, splits, charges and other facts, newest first", Visibility::by_nobody_else, true,
                           listed_facts,
                           {{"product", "Filter by product"}, {"status", "scheduled, booked, confirmed or reversed"}})
          .limited(),
      read_of<RecentBooking>("reversible", "Recent bookings that an operator can name in a reversal, newest first",
                             Visibility::by_nobody_else, true, listed_reversible,
                             {{"kind", "deposit, withdrawal, fact, drift, fee or opening"}, investor})
          .limited(),
      read_of<FeeTerms>("fees/terms", "Fee terms; for one investor, those that apply", own, true, listed_fee_terms, {investor}),
      read_of<FeeBalance>("fees/balances", "Accrued and unpaid fees, and high-water marks", own, true, listed_fee_balances,
                          {investor}),
      read_of<TransferRow>("transfers", "Deposits, withdrawals and changes that need approval, open ones first", own, true,
                           listed_transfers, {investor, {"open", "If true, return only open transfers"}})
          .limited(),
      read_of<TransferPolicy>("transfers/policy", "Whether transfers are workflows, and when a second operator must approve", own,
                              false, shown_policy),
      read_of<ClosedPeriodRow>("periods", "Closed statement periods and their root hashes", own, true, listed_periods),
      read_of<GroupRow>("groups", "Rotation groups with their slots and pools", own, true, listed_groups, {investor}),
      read_of<PositionMismatch>("mismatches", "Subscriptions whose position differs from their source's direction", own, true,
                                listed_mismatches, {investor}),
  };
}

}  // namespace tally
