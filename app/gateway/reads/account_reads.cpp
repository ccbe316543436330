// Account-wide API reads: the summary, risk limits and halts, open alerts, and reconciliation breaks (drifts).
#include "actors/risk_authority/exposure.hpp"
#include "actors/risk_authority/risk_authority.hpp"
#include "actors/risk_authority/scopes.hpp"
#include "actors/transfers/transfers.hpp"
#include "actors/treasury/payouts/cash_doubt.hpp"
#include "actors/treasury/treasury.hpp"
#include "app/gateway/reads/alert_summary.hpp"
#include "app/gateway/reads/read.hpp"
#include "app/gateway/reads/notice_writers.hpp"
#include "node/core/health.hpp"
#include "node/core/risk_text.hpp"
#include "node/views/former_investors.hpp"
#include "node/views/risk_usage.hpp"

namespace tally {
namespace {

struct HaltRow {
  std::string scope;  // "the account", "source crossing"
  RuleId rule;        // the rule that caused the halt
  std::string by;     // the operator, or empty for an automatic halt
  std::string reason;
};
BOOST_DESCRIBE_STRUCT(HaltRow, (), (scope, rule, by, reason))

struct Overview {
  AccountId account;
  std::string currency;
  Money worth;  // total equity
  Money deposits;
  Money withdrawals;
  Money result;                 // total P&L
  std::uint32_t investors = 0;  // without those who have left
  Money cash;
  std::uint32_t working_orders = 0;
  std::uint32_t open_positions = 0;  // the number of products with a position
  std::uint32_t open_drifts = 0;
  std::uint32_t stopped_entities = 0;
  bool armed = false;   // a reconciliation has allowed entries since the last start
  bool halted = false;  // new entries are halted for the account or a part of it
  std::vector<HaltRow> halts;
  bool conservation_holds = false;  // the investors' books add up to the account's equity
  Money difference;                 // the amount by which they do not
  std::optional<Time> prices_at;    // the time of the newest price
  std::optional<summarized::AlertRow> last_alert;
  Money shortfall;     // owed by investors whose equity is negative
  Money cash_missing;  // at the broker
  std::optional<InvestorId> guarantor;
  std::uint32_t open_alerts = 0;  // critical ones that nobody has acknowledged
  std::uint32_t open_transfers = 0;
  std::vector<CurrencyAmount> foreign_cash;
  std::optional<Time> reconciled_at;  // when the last reconciliation completed
  Money suspense;                     // held back for an unexplained cash difference
  std::uint32_t open_orders = 0;      // `working_orders` and the resting stops
};
BOOST_DESCRIBE_STRUCT(Overview, (),
                      (account, currency, worth, deposits, withdrawals, result, investors, cash, working_orders, open_positions,
                       open_drifts, stopped_entities, armed, halted, halts, conservation_holds, difference, prices_at, last_alert,
                       shortfall, cash_missing, guarantor, open_alerts, open_transfers, foreign_cash, reconciled_at, suspense,
                       open_orders))

// The unacknowledged critical alerts of one rule and subject.
struct OpenAlertRow : AlertSummary {
  RuleId rule;
  std::string subject;
  std::string text;  // the text of the newest alert
  Time at;
  std::uint64_t count = 0;
};
BOOST_DESCRIBE_STRUCT(OpenAlertRow, (AlertSummary), (rule, subject, text, at, count))

struct LimitRow {
  std::string name;
  std::string value;
};
BOOST_DESCRIBE_STRUCT(LimitRow, (), (name, value))

struct ProductRiskRow {
  ProductId product;
  Quantity position;
  Quantity drift;
  Price mark;
  Money value;  // signed
};
BOOST_DESCRIBE_STRUCT(ProductRiskRow, (), (product, position, drift, mark, value))

struct RiskRow {
  bool armed = false;
  std::vector<HaltRow> halts;
  std::vector<std::string> switched_off;     // disabled strategies
  std::optional<std::uint64_t> rearm_waits;  // the confirmation number of a pending request to resume trading
  std::uint64_t limits_version = 0;
  std::vector<LimitRow> limits;
  Money cash;
  Money equity;
  Money peak;       // the highest equity
  Money day_start;  // equity when the day began
  Money exposed;    // the largest exposure that pending orders can lead to, at mark prices
  std::uint32_t open_positions = 0;
  std::uint32_t pending_positions = 0;
  std::vector<ProductRiskRow> products;
  RiskUsage usage;
};
BOOST_DESCRIBE_STRUCT(RiskRow, (),
                      (armed, halts, switched_off, rearm_waits, limits_version, limits, cash, equity, peak, day_start, exposed,
                       open_positions, pending_positions, products, usage))

struct DriftRow {
  std::uint64_t drift = 0;
  DriftKind kind = DriftKind::position;
  bool open = true;
  ProductId product;
  Quantity expected;
  Quantity reported;
  Quantity difference;
  std::optional<Money> amount;  // set only for a cash drift
  std::string currency;
  Time first_seen;
  std::string cause;
  std::string playbook;  // the recommended steps for the operator
  std::string resolution;
  std::string reason;
};
BOOST_DESCRIBE_STRUCT(DriftRow, (),
                      (drift, kind, open, product, expected, reported, difference, amount, currency, first_seen, cause, playbook,
                       resolution, reason))

struct PlaceRow {
  Offset offset = 0;
  Time at;
};
BOOST_DESCRIBE_STRUCT(PlaceRow, (), (offset, at))

struct SpanRow {
  PlaceRow first;
  PlaceRow last;
};
BOOST_DESCRIBE_STRUCT(SpanRow, (), (first, last))

std::vector<HaltRow> halts_of(const RiskState& state) {
  std::vector<HaltRow> rows;
  for (const auto& [rule, halt] : state.halts) rows.push_back({"the account", rule, std::string(halt.by.text()), halt.reason});
  for (const auto& [scope, halt] : state.scoped_halts)
    rows.push_back({text_of(scope), RuleId("OPERATOR"), std::string(halt.by.text()), halt.reason});
  return rows;
}

Keyed<Overview> overview(QueryContext& query) {
  const AccountStatement& all = query.account.statement();
  const RiskState& risk = query.account.states().state<RiskAuthority>(query.account.account());
  Overview row;
  row.account = all.account;
  row.currency = all.currency;
  row.worth = all.totals.equity;
  row.deposits = all.totals.deposits;
  row.withdrawals = all.totals.withdrawals;
  row.result = all.totals.result;
  for (const InvestorStatement& one : all.investors)
    if (!is_former_investor(query.account.states().state<Treasury>(query.account.account()), one.investor)) ++row.investors;
  row.cash = all.conservation.account_cash;
  query.account.orders().for_each([&](const OrderView& order) {
    row.working_orders += is_working(order) ? 1 : 0;
    row.open_orders += is_open(order) ? 1 : 0;
  });
  for (const PositionCheck& check : all.conservation.positions) row.open_positions += check.account == Quantity{} ? 0 : 1;
  row.open_drifts = static_cast<std::uint32_t>(all.drifts.size());
  row.stopped_entities = static_cast<std::uint32_t>(query.account.states().core().stopped.size());
  row.armed = risk.armed;
  row.halts = halts_of(risk);
  row.halted = !row.halts.empty();
  row.conservation_holds = all.conservation.holds;
  row.shortfall = all.shortfall;
  row.cash_missing = all.cash_missing;
  row.guarantor = all.guarantor;
  row.open_alerts = static_cast<std::uint32_t>(query.account.happenings().open_alerts().groups().size());
  row.open_transfers = static_cast<std::uint32_t>(query.account.states().state<Transfers>(query.account.account()).open.size());
  for (const ForeignCashCheck& cash : all.conservation.currencies) row.foreign_cash.push_back({cash.currency, cash.account});
  row.difference = all.conservation.difference;
  for (const auto& [product, mark] : query.account.books().marks)
    if (!row.prices_at || *row.prices_at < mark.at) row.prices_at = mark.at;
  row.reconciled_at = query.account.happenings().reconciled_at();
  row.suspense = suspense_of(query.account.states().state<Treasury>(query.account.account()));
  if (const auto& alert = query.account.happenings().last_alert())
    row.last_alert = summarized_alert(notice_writer(query), *alert);
  return {{"", std::move(row)}};
}

Keyed<RiskRow> risk(QueryContext& query) {
  const RiskState state =
      risk_at_marks(query.account.states().state<RiskAuthority>(query.account.account()), query.account.books());
  RiskRow row;
  row.usage = risk_usage(state);
  row.armed = state.armed;
  row.halts = halts_of(state);
  for (const SignalSourceId strategy : state.switched_off) row.switched_off.emplace_back(strategy.text());
  if (state.rearm_pending) row.rearm_waits = state.rearm_count;
  row.limits_version = state.limits_version;
  for (const auto& [name, value] : limits_as_text(state.limits, state.equity_limits, state.picker_key))
    row.limits.push_back({name, value});
  row.cash = state.cash;
  row.equity = equity(state);
  row.peak = state.peak;
  row.day_start = state.day_start;
  row.exposed = state.totals.exposed;
  row.open_positions = static_cast<std::uint32_t>(state.totals.open);
  row.pending_positions = static_cast<std::uint32_t>(state.totals.pending);
  for (const auto& [product, one] : state.products)
    row.products.push_back({product, one.position, one.drift, one.mark, market_value(one, one.position)});
  return {{"", std::move(row)}};
}

Keyed<OpenAlertRow> unacknowledged_alerts(QueryContext& query) {
  Keyed<OpenAlertRow> rows;
  const NoticeWriter writer = notice_writer(query);
  // Add NO_LEADER from the node's health, because the journal cannot record anything without a leader.
  const AccountHealth* health = query.now && query.health ? query.health->find(query.account.account().text()) : nullptr;
  if (health && health->leader.empty())
    rows.push_back(
        {std::string(text_of(Code::NO_LEADER)),
         {alert_summary(writer, Code::NO_LEADER, no_leader_text(*health)), Code::NO_LEADER, health->account,
          no_leader_text(*health), health->leader_lost_at != 0 ? Time{health->leader_lost_at} : query.account.at(), 1}});
  for (const auto& [key, group] : query.account.happenings().open_alerts().groups()) {
    const AlertTriggered& alert = group.newest;
    rows.push_back(
        {key.first + ' ' + key.second,
         {alert_summary(writer, alert.rule, alert.text), alert.rule, alert.subject, alert.text, alert.at, group.count}});
  }
  return rows;
}

Keyed<DriftRow> drifts(QueryContext& query) {
  Keyed<DriftRow> rows;
  for (const auto& [number, drift] : query.account.books().drifts) {
    DriftRow row{number,
                 drift.kind,
                 !drift.resolution,
                 drift.product,
                 drift.expected,
                 drift.reported,
                 drift.difference,
                 {},
                 drift.currency,
                 drift.first_seen,
                 drift.cause,
                 drift.playbook,
                 "",
                 drift.reason};
    if (drift.kind == DriftKind::cash) row.amount = drift.amount;
    if (drift.resolution) row.resolution = std::string(shape::enumerator_name(*drift.resolution));
    rows.emplace_back(std::to_string(number), std::move(row));
  }
  return rows;
}

Keyed<SpanRow> span(QueryContext& query) {
  return {{"", {{1, query.account.first_at()}, {query.account.offset(), query.account.at()}}}};
}

}  // namespace

std::vector<Read> account_reads() {
  return {
      read_of<Overview>("", "Account summary: equity, P&L, cash, open orders and halts", Visibility::operators_and_auditors,
                        false, overview)
          .with_prices(),
      read_of<RiskRow>("risk", "Risk limits, current exposure and halts", Visibility::operators_and_auditors, false, risk)
          .with_prices(),
      read_of<OpenAlertRow>("alerts/open", "Critical alerts that nobody has acknowledged", Visibility::operators_and_auditors,
                            true, unacknowledged_alerts)
          .with_default_limit(),
      read_of<DriftRow>("drifts", "Reconciliation breaks (drifts) and their resolutions", Visibility::operators_and_auditors,
                        true, drifts),
      read_of<SpanRow>("span", "Offset and time of the first and last journal entries", Visibility::by_investors_and_providers,
                       false, span),
  };
}

}  // namespace tally
