// API reads for facts (corporate actions, and payments that are not trades), fees, transfers, closed periods and groups.
//
// An investor gets only their own rows, without the names of other investors.
#include <algorithm>
#include <ranges>

#include "actors/transfers/transfer_steps.hpp"
#include "actors/treasury/treasury.hpp"
#include "app/gateway/reads/read.hpp"
#include "app/gateway/reads/notice_writers.hpp"
#include "app/gateway/reads/reader_text.hpp"
#include "app/gateway/reads/requested_plan.hpp"
#include "node/client/accounting_answers.hpp"
#include "node/views/accounting_rows.hpp"
#include "node/views/paper_payer.hpp"
#include "node/views/plan_rows.hpp"
#include "node/views/plan_weights.hpp"
#include "node/views/position_mismatches.hpp"
#include "node/views/protection.hpp"
#include "node/views/recent_bookings.hpp"
#include "node/views/statements/supplement.hpp"

namespace tally {
namespace {

struct FactListRow {
  std::uint64_t number = 0;
  FactStatus status = FactStatus::booked;
  AccountFact fact;
  std::string details;  // the fact's figures in words
  OperatorId by;
  Time at;  // the time of the last status change
};
BOOST_DESCRIBE_STRUCT(FactListRow, (), (number, status, fact, details, by, at))

// OpenAPI has published the rows under these names.
namespace published {
struct FeeBalance : FeeBalanceLine {};
BOOST_DESCRIBE_STRUCT(FeeBalance, (FeeBalanceLine), ())

struct PositionMismatch : tally::PositionMismatch {
  std::string summary;  // the reason for a person
};
BOOST_DESCRIBE_STRUCT(PositionMismatch, (tally::PositionMismatch), (summary))
}  // namespace published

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
  std::string supplement_period{};  // for a later payout to a closed investor, the period of the supplementary statement
  std::optional<Time> booked_at{};  // the time of the same payment in `payments`, while its booking can be undone
  // If set, the deposit can be funded by this investor's WithdrawFunds to this payee.
  std::optional<InvestorId> paper_payer{};
  std::optional<std::string> paper_payee{};
};
BOOST_DESCRIBE_STRUCT(TransferRow, (),
                      (number, kind, status, open, awaits_approval, investor, amount, payee, reference, description, requested_by,
                       requested_at, approval_reason, approved_by, expires_at, note, supplement_period, booked_at, paper_payer,
                       paper_payee))

struct ClosedPeriodRow {
  std::string period;
  Time from;
  Time to;
  std::string root;
  std::string note;
  Time closed_at;
};
BOOST_DESCRIBE_STRUCT(ClosedPeriodRow, (), (period, from, to, root, note, closed_at))

bool passes_investor_filter(const std::optional<std::string>& filter, InvestorId investor) {
  return !filter || *filter == investor.text();
}

std::string joined_key(std::string_view first, std::string_view second, std::string_view third = {}) {
  return std::string(first).append(" ").append(second).append(" ").append(third);
}

Keyed<FactListRow> listed_facts(QueryContext& query) {
  Keyed<FactListRow> rows;
  const auto facts = fact_listings(query.account.books(), {query.parameters.text("product"), query.parameters.text("status")});
  for (const FactListing& row : std::views::reverse(facts))
    rows.push_back(
        {std::to_string(row.number), {row.number, row.status, row.fact, fact_details_text(row.fact), row.by, row.recorded_at}});
  return rows;
}

Keyed<RecentBooking> listed_reversible(QueryContext& query) {
  Keyed<RecentBooking> rows;
  const TreasuryState& treasury = query.account.states().state<Treasury>(query.account.account());
  const NoticeWriter writer = notice_writer(query);
  for (RecentBooking& row :
       recent_bookings(treasury, query.parameters.given("kind").value_or(""), query.investor().value_or(""))) {
    row.title = writer.named(row.title);
    rows.emplace_back(joined_key(shape::enumerator_name(row.kind), std::to_string(row.number)), row);
  }
  return rows;
}

// An empty filter selects all investors, so an investor login that has no investor assigned must be refused.
std::string investor_filter(const QueryContext& query) {
  const auto investor = query.investor();
  if (investor && investor->empty()) throw NotFound("your login belongs to no investor. Ask an operator to assign one");
  return investor.value_or("");
}

// Lists all fee terms, or only those that apply to the selected investor.
Keyed<FeeTerms> listed_fee_terms(QueryContext& query) {
  Keyed<FeeTerms> rows;
  const std::string investor = investor_filter(query);
  const std::vector<FeeTerms> all = fee_list(query.account.states(), query.account.account(), investor).terms;
  for (FeeTerms terms : investor.empty() ? all : applying_fee_terms(all, investor)) {
    if (!query.sees_all()) terms.recipient = {};
    const std::string_view kind = shape::enumerator_name(terms.kind), source = terms.source.text();
    rows.emplace_back(investor.empty() ? joined_key(terms.investor.text(), kind, source) : joined_key(kind, source), terms);
  }
  return rows;
}

Keyed<published::FeeBalance> listed_fee_balances(QueryContext& query) {
  Keyed<published::FeeBalance> rows;
  for (FeeBalanceLine fee : fee_list(query.account.states(), query.account.account(), investor_filter(query)).balances) {
    if (!query.sees_all()) fee.recipient = {};
    rows.emplace_back(joined_key(fee.investor.text(), shape::enumerator_name(fee.kind), fee.source.text()),
                      published::FeeBalance{fee});
  }
  return rows;
}

Keyed<ProtectionView> shown_protection(QueryContext& query) {
  const std::string investor = investor_filter(query);
  return {{"", protection_view(query.account.states(), query.account.books(),
                               investor.empty() ? InvestorId{} : InvestorId(investor))}};
}

Keyed<ProviderShare> shown_provider_share(QueryContext& query) {
  return {{"", provider_share_of(query.account.states(), query.account.books(), query.source().value_or(""))}};
}

TransferRow transfer_row_of(const Transfer& transfer, const NoticeWriter& writer) {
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
          writer.named(description),
          transfer.requested_by,
          transfer.requested_at,
          transfer.approval_reason,
          transfer.approved_by,
          transfer.expires_at,
          transfer.note};
}

Keyed<TransferRow> listed_transfers(QueryContext& query) {
  Keyed<TransferRow> rows;
  auto transfers =
      transfer_list(query.account.states(), query.account.account(), investor_filter(query), !query.parameters.flag("open"));
  // Sort by time, because automatic transfers have their own sequence of numbers.
  std::ranges::stable_sort(transfers, {}, &Transfer::requested_at);
  const TransfersState& state = query.account.states().state<Transfers>(query.account.account());
  std::map<std::uint64_t, Time> booked_at;
  for (const auto& [serial, booking] : query.account.states().state<Treasury>(query.account.account()).bookings.kept)
    booked_at[booking.transfer] = booking.at;
  for (const Transfer& transfer : std::views::reverse(transfers)) {
    if (!may_see_transfer(query.who, transfer)) continue;
    TransferRow row = transfer_row_of(redacted_for(query.who, transfer), notice_writer(query));
    if (booked_at.contains(transfer.number)) row.booked_at = booked_at.at(transfer.number);
    row.supplement_period = supplement_period(query.account.books(), state, transfer);
    if (query.sees_all())
      row.paper_payer = paper_payer(state, query.account.states().state<Treasury>(query.account.account()), transfer);
    if (row.paper_payer) row.paper_payee = paper_payee(transfer.investor);
    rows.emplace_back(std::to_string(transfer.number), std::move(row));
  }
  std::ranges::stable_partition(rows, [](const auto& row) { return row.second.open; });
  return rows;
}

Keyed<TransferPolicy> shown_policy(QueryContext& query) {
  TransferPolicy policy = query.account.states().state<Transfers>(query.account.account()).policy;
  if (!query.sees_all()) policy = {policy.enabled};
  return {{"", policy}};
}

Keyed<ClosedPeriodRow> listed_periods(QueryContext& query) {
  Keyed<ClosedPeriodRow> rows;
  for (const PeriodClosed& closed : closed_periods(query.account.books())) {
    const PeriodSeal& seal = closed.seal;
    rows.push_back({seal.period, {seal.period, seal.from, seal.to, seal.root, seal.note, closed.at}});
  }
  return rows;
}

Keyed<GroupRow> listed_groups(QueryContext& query) {
  Keyed<GroupRow> rows;
  for (const GroupRow& row : group_list(query.account.states(), investor_filter(query)))
    rows.emplace_back(joined_key(row.investor.text(), row.group.text()), row);
  return rows;
}

Keyed<published::PositionMismatch> listed_mismatches(QueryContext& query) {
  Keyed<published::PositionMismatch> rows;
  const auto only = query.investor();
  const NoticeWriter writer = notice_writer(query);
  for (const PositionMismatch& row : position_mismatches(query.account.states(), sees_everything(query.who)))
    if (passes_investor_filter(only, row.investor))
      rows.push_back({std::string(row.subscription.text()), {row, writer.text(row.reason)}});
  return rows;
}

Keyed<PlanRow> listed_plans(QueryContext& query) {
  Keyed<PlanRow> rows;
  for (const PlanRow& row :
       plan_rows(query.account.states(), query.account.account(), query.investor(), query.account.books().marks))
    rows.emplace_back(row.name.text(), row);
  return rows;
}

Keyed<PlanWeights> shown_plan_weights(QueryContext& query) {
  return {{"", plan_weights(query.account.states(), query.account.statement(), requested_plan(query))}};
}

Keyed<SuggestedTerms> listed_suggested_terms(QueryContext& query) {
  Keyed<SuggestedTerms> rows;
  for (const auto& [source, row] : suggested_terms(query.account.states())) rows.emplace_back(source.text(), row);
  return rows;
}

}  // namespace

std::vector<Read> accounting_reads() {
  const Parameter investor{"investor", "Filter by investor"};
  constexpr Visibility own = Visibility::by_investors;
  return {
      read_of<FactListRow>("facts", "Dividends, splits, charges and other facts, newest first",
                           Visibility::operators_and_auditors, true, listed_facts,
                           {{"product", "Filter by product"}, {"status", "scheduled, booked, confirmed or reversed"}})
          .with_default_limit(),
      read_of<RecentBooking>("reversible", "Recent bookings that an operator can name in a reversal, newest first",
                             Visibility::operators_and_auditors, true, listed_reversible,
                             {{"kind", "deposit, withdrawal, fact, drift, fee or opening"}, investor})
          .with_default_limit(),
      read_of<PlanRow>("plans", "Plans with their parts and investors", own, true, listed_plans, {investor}),
      read_of<PlanWeights>("plans/{plan}/weights", "The actual weights and the idle cash of a plan, and of each of its investors",
                           Visibility::operators_and_auditors, false, shown_plan_weights)
          .with_prices(),
      read_of<SuggestedTerms>("suggested-terms", "The most common sizing terms of each source's followers",
                              Visibility::operators_and_auditors, true, listed_suggested_terms),
      read_of<FeeTerms>("fees/terms", "Fee terms; for one investor, those that apply", own, true, listed_fee_terms, {investor}),
      read_of<published::FeeBalance>("fees/balances", "Accrued and unpaid fees, and high-water marks", own, true,
                                     listed_fee_balances, {investor}),
      read_of<ProviderShare>("sources/{source}/share", "A signal provider's share of the gains: earned, paid and accrued",
                             Visibility::by_providers, false, shown_provider_share)
          .refreshed_every(1'000),
      read_of<TransferRow>("transfers", "Deposits, withdrawals and changes that need approval, open ones first", own, true,
                           listed_transfers, {investor, {"open", "If true, return only open transfers"}})
          .with_default_limit(),
      read_of<TransferPolicy>("transfers/policy", "Whether transfers are workflows, and when a second operator must approve", own,
                              false, shown_policy),
      read_of<ClosedPeriodRow>("periods", "Closed statement periods and their root hashes", own, true, listed_periods),
      read_of<ProtectionView>("protection", "Standing instructions, each open position's stop, and margin requirements", own,
                              false, shown_protection, {investor})
          .with_prices(),
      read_of<GroupRow>("groups", "Rotation groups with their slots and pools", own, true, listed_groups, {investor}),
      read_of<published::PositionMismatch>("mismatches", "Subscriptions whose position differs from their source's direction",
                                           own, true, listed_mismatches, {investor}),
  };
}

}  // namespace tally
