// API reads for investors, statements, subscriptions, positions and prices.
#include <algorithm>

#include "actors/subscription/subscription.hpp"
#include "actors/treasury/plans/plans.hpp"
#include "actors/treasury/treasury.hpp"
#include "app/gateway/reads/read.hpp"
#include "app/gateway/reads/notice_writers.hpp"
#include "app/gateway/reads/reader_text.hpp"
#include "node/views/former_investors.hpp"
#include "node/views/holdings_sum.hpp"
#include "node/views/plan_rows.hpp"
#include "node/views/position_mismatches.hpp"

namespace tally {
namespace {

std::string text(const auto& name) { return std::string(name.text()); }

struct InvestorRow {
  InvestorId investor;
  Money deposits;
  Money withdrawals;
  Money unallotted;
  Money buffer;
  Money realized;
  Money unrealized;
  Money fees;
  Money virtual_capital;
  Money withdrawable;
  Money result;  // total P&L
  std::uint32_t subscriptions = 0;
  std::string name{};  // the display name
  Money income{};      // the sum of all income, other costs and the manager's fees
  Money receivable{};
  Money payable{};
  Money other_pnl{};  // `income` and the FX effect, so that result == realized + unrealized - fees + other_pnl
  Money fee_income{};
  PlanId plan{};
  bool differs_from_plan = false;
  Money invested{};                       // the gross market value of the positions
  std::optional<Ratio> invested_share{};  // `invested` as a fraction of equity, if there is any equity
  Money awaiting_investment{};            // deposits that the plan has still to invest
  bool closed = false;                    // the investor has left
};
BOOST_DESCRIBE_STRUCT(InvestorRow, (),
                      (investor, deposits, withdrawals, unallotted, buffer, realized, unrealized, fees, virtual_capital,
                       withdrawable, result, subscriptions, name, income, receivable, payable, other_pnl, fee_income, plan,
                       differs_from_plan, invested, invested_share, awaiting_investment, closed))

struct StatementRow : InvestorStatement {
  std::string currency;
  HoldingsSum holdings;
  ProductHoldings by_product;
};
BOOST_DESCRIBE_STRUCT(StatementRow, (InvestorStatement), (currency, holdings, by_product))

// The last signal that a subscription received.
struct HeardRow {
  IdempotencyKey key;
  Direction direction;
  std::optional<Ratio> stop_loss_ratio;
  Price price;
  Time at;
  bool by_operator = false;
};
BOOST_DESCRIBE_STRUCT(HeardRow, (), (key, direction, stop_loss_ratio, price, at, by_operator))

struct LotRow {
  Quantity quantity;
  Price price;
  Time opened_at;
  Money cost;  // the signed cost basis, in the product's currency
};
BOOST_DESCRIBE_STRUCT(LotRow, (), (quantity, price, opened_at, cost))

// A subscription with its terms, its position, and its last signal and intent.
struct HoldingRow {
  SubscriptionId subscription;
  InvestorId investor;
  SignalSourceId source;
  ProductId product;
  Quantity position;
  Ratio risk_fraction;
  Ratio leverage_max;
  std::optional<Money> loss_max;
  std::optional<Money> notional_max;
  bool stop_required = true;
  bool active = true;
  std::optional<HeardRow> heard;
  std::optional<IntentRow> intent;
  std::vector<LotRow> lots;
  std::string actor_state;          // "running" or "stopped"
  std::optional<EntryTerms> entry;  // the order terms for entries. Market orders if unset.
  Money multiplier;                 // currency units per price point and unit of quantity
  std::optional<GroupId> group;
  bool auto_convert = false;
  std::string reason;  // explains the position in sentences. Empty if no reason is recorded.
  bool needs_attention = false;
};
BOOST_DESCRIBE_STRUCT(HoldingRow, (),
                      (subscription, investor, source, product, position, risk_fraction, leverage_max, loss_max, notional_max,
                       stop_required, active, heard, intent, lots, actor_state, entry, multiplier, group, auto_convert, reason,
                       needs_attention))

struct PositionRow : ProductPosition {};
BOOST_DESCRIBE_STRUCT(PositionRow, (ProductPosition), ())

struct PriceRow {
  ProductId product;
  Price price;
  std::string source;
  Time at;
};
BOOST_DESCRIBE_STRUCT(PriceRow, (), (product, price, source, at))

void add_investment(InvestorRow& row, const InvestorStatement& statement, AccountMirror& mirror) {
  for (const SubscriptionStatement& one : statement.subscriptions) row.invested += abs(one.market_value);
  if (row.virtual_capital >= one_cent) {
    const Int128 share = row.invested.units() / (row.virtual_capital.units() / Ratio::whole(1).units());
    row.invested_share = Ratio::from_units(static_cast<std::int64_t>(std::min<Int128>(share, INT64_MAX)));
  }
  const PlanRegister& plans = mirror.states().state<Treasury>(mirror.account()).plans;
  if (!plans.followers.contains(row.investor)) return;
  row.plan = plans.followers.at(row.investor).plan;
  row.differs_from_plan = differs_from_plan(mirror.states(), mirror.account(), row.investor, mirror.books().marks);
}

Keyed<InvestorRow> investors(QueryContext& query) {
  Keyed<InvestorRow> rows;
  std::map<InvestorId, Money> awaiting;
  const TreasuryState& treasury = query.account.states().state<Treasury>(query.account.account());
  for (const WaitingInvestment& waiting : treasury.plans.waiting) awaiting[waiting.investor] += waiting.deposit();
  const auto selected_investor = query.investor();
  for (const InvestorStatement& one : query.account.statement().investors) {
    if (selected_investor && *selected_investor != one.investor.text()) continue;
    Money income;
    for (const KindAmount& line : one.income) income += line.amount;
    rows.push_back(
        {text(one.investor),
         {one.investor, one.deposits, one.withdrawals, one.unallotted, one.buffer, one.realized, one.unrealized, one.fees,
          one.virtual_capital, one.withdrawable, one.result, static_cast<std::uint32_t>(one.subscriptions.size()), one.name,
          income, one.receivable, one.payable, income + one.fx_effect, one.fee_income}});
    rows.back().second.awaiting_investment = awaiting[one.investor];
    rows.back().second.closed = is_former_investor(treasury, one.investor);
    add_investment(rows.back().second, one, query.account);
  }
  return rows;
}

Keyed<StatementRow> statement(QueryContext& query) {
  const AccountStatement& all = query.account.statement();
  const std::string investor = *query.investor();
  const auto one = std::ranges::find(all.investors, investor, [](const InvestorStatement& row) { return row.investor.text(); });
  if (one == all.investors.end())
    throw NotFound("investor '" + investor + "' not found. An investor exists from their first deposit on");
  const InvestmentPlan* plan = plan_of(query.account.states().state<Treasury>(query.account.account()), one->investor);
  StatementRow row{*one, all.currency, holdings_sum(*one, all.minimum_unit), holdings_by_product(*one, plan, all.minimum_unit)};
  if (!row.withdrawal_hold.empty())
    row.withdrawal_hold_reason = notice_writer(query).named(
        without_command_advice(redacted_reason(query.who, RuleId(row.withdrawal_hold), row.withdrawal_hold_reason)));
  return {{"", std::move(row)}};
}

HoldingRow holding_of(SubscriptionId id, const Subscription::State& state) {
  HoldingRow row;
  row.subscription = id;
  row.investor = state.investor;
  row.source = state.source;
  row.product = state.product;
  row.position = state.position;
  row.risk_fraction = state.terms.risk_fraction;
  row.leverage_max = state.terms.leverage_max;
  row.loss_max = state.terms.loss_max;
  row.notional_max = state.terms.notional_max;
  row.stop_required = state.terms.stop_required;
  row.active = state.terms.active;
  row.entry = state.entry;
  if (state.heard)
    row.heard = {state.heard->key,   state.heard->direction, state.heard->stop_loss_ratio,
                 state.heard->price, state.heard->at,        state.heard->by_operator};
  row.multiplier = Money::parse(state.multiplier.text());
  if (state.slot) row.group = state.slot->group;
  row.auto_convert = state.auto_convert;
  for (const Lot& lot : state.lots)
    row.lots.push_back(
        {lot.quantity, lot.price, lot.opened_at, notional(lot.price, lot.quantity, state.multiplier) + lot.cost_rest});
  return row;
}

Keyed<HoldingRow> subscriptions(QueryContext& query) {
  Keyed<HoldingRow> rows;
  const auto selected_investor = query.investor();
  const auto source = query.source();
  const SourceDirections sources(query.account.states());
  query.account.states().for_each<Subscription>([&](Symbol key, const Subscription::State& state) {
    if (state.investor.empty() || (selected_investor && *selected_investor != state.investor.text()) ||
        (source && *source != state.source.text()))
      return;
    HoldingRow& row = rows.emplace_back(text(key), holding_of(SubscriptionId(key), state)).second;
    const PositionReason reason = position_reason(row.subscription, state, sources);
    if (!reason.text.empty()) row.reason = without_command_advice(reason.text) + '.';
    row.needs_attention = reason.needs_attention;
  });
  const auto& intents = query.account.happenings().last_intents();
  for (auto& [key, row] : rows)
    if (const auto last = intents.find(row.subscription); last != intents.end())
      row.intent = redacted_for(query.who, last->second);
  const auto& stopped = query.account.states().core().stopped;
  for (auto& [key, row] : rows)
    row.actor_state = stopped.contains({EntityKind::subscription, row.subscription.symbol()}) ? "stopped" : "running";
  return rows;
}

Keyed<PositionRow> positions(QueryContext& query) {
  Keyed<PositionRow> rows;
  for (const ProductPosition& row : query.account.statement().positions) rows.emplace_back(text(row.product), PositionRow{row});
  return rows;
}

bool may_see_subscription(const Principal& who, const Subscription::State& state) {
  return may_see(who, {Role::investor, state.investor.text()}) || may_see(who, {Role::provider, state.source.text()});
}

Keyed<PriceRow> prices(QueryContext& query) {
  std::set<ProductId> visible_products;  // investors and providers see only the prices of their own products
  if (!query.sees_all())
    query.account.states().for_each<Subscription>([&](Symbol, const Subscription::State& state) {
      if (may_see_subscription(query.who, state)) visible_products.insert(state.product);
    });
  Keyed<PriceRow> rows;
  for (const auto& [product, mark] : query.account.books().marks)
    if (query.sees_all() || visible_products.contains(product))
      rows.push_back({text(product), {product, mark.price, mark.source, mark.at}});
  return rows;
}

}  // namespace

std::vector<Read> money_reads() {
  const Parameter investor{"investor", "Filter by investor"};
  const Parameter source{"source", "Filter by signal source"};
  return {
      read_of<InvestorRow>("investors", "Equity, P&L and cash of each investor", Visibility::by_investors, true, investors)
          .with_prices(),
      read_of<StatementRow>("investors/{investor}/statement",
                            "An investor's statement: equity, P&L and positions by subscription", Visibility::by_investors, false,
                            statement)
          .with_prices(),
      read_of<HoldingRow>("subscriptions", "Subscriptions with their terms, position, last signal and last intent",
                          Visibility::by_investors, true, subscriptions, {investor, source}),
      read_of<PositionRow>("positions", "Positions by product: of the subscriptions, in the books and at the broker",
                           Visibility::operators_and_auditors, true, positions)
          .with_prices(),
      read_of<PriceRow>("prices", "Mark price of each product", Visibility::by_investors_and_providers, true, prices)
          .with_prices(),
  };
}

}  // namespace tally
