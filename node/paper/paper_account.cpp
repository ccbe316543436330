#include "node/paper/paper_account.hpp"

#include <algorithm>

#include "actors/treasury/treasury.hpp"
#include "actors/treasury/valuation.hpp"
#include "market/lots/conversion.hpp"
#include "node/core/command_intake.hpp"
#include "node/core/shard_names.hpp"

namespace tally {
namespace {

constexpr const char* paper_producer = "paper";

constexpr std::size_t paper_facts_max = 1'024;

// Whether a fact means the same for any position. The others are costs of the live account's own positions.
bool applies_per_share(const AccountFact& fact) {
  if (fact.kind == FactKind::dividend || fact.kind == FactKind::return_of_capital) return fact.per_unit.has_value();
  if (fact.kind == FactKind::funding) return fact.per_unit || fact.rate;
  return fact.kind >= FactKind::split && !fact.quantity;
}

// A limit that is not set denies; these bind nothing.
RiskLimits no_cap() {
  RiskLimits limits;
  limits.position_max = limits.order_quantity_max = Quantity::whole(1'000'000'000);
  limits.order_notional_max = limits.gross_notional_max = limits.daily_loss_max = Money::whole(1'000'000'000'000'000);
  limits.leverage_max = Ratio::whole(1'000'000'000);
  limits.drawdown_max = Ratio::whole(1);   // there is no more to lose
  limits.open_positions_max = 1'000'000'000;
  limits.mark_age_ms_max = 3'650ll * 86'400'000;
  return limits;
}

}  // namespace

PaperAccount::PaperAccount(SignalSourceId strategy, const PaperSettings& settings, VenueId venue)
    : account_("paper:" + std::string(strategy.text())), strategy_(strategy), settings_(settings), venue_(venue),
      pair_(account_.symbol(), venue_shard_of(venue),
            {[this](const Message& input, std::vector<Message>& captured) { capture(input, captured); },
             [this](Symbol shard, const Entry& entry) {
               if (shard == account_.symbol()) hear(entry);
             },
             [this](ProductId product) {
               const auto it = state_.bars.find(product);
               return it == state_.bars.end() ? nullptr : &it->second;
             }}) {}

PaperAccount::PaperAccount(SignalSourceId strategy, const PaperSettings& settings, const Market& market, Time now)
    : PaperAccount(strategy, settings, market.venue.venue) {
  state_.minimum_unit = market.account.minimum_unit;
  const ShardStarted started{paper_producer, paper_producer, now, 0, market.rules};
  define(market.venue_started.value_or(started), now);
  define(market.venue, now);
  if (market.venue_models) define(*market.venue_models, now);
  AccountConfigured account = market.account;
  account.account = account_;
  account.venue = market.venue.venue;
  account.reconcile_every_ms = 0;
  account.interest.clear();
  account.awaits_postings = false;
  pair_.submit(account, now, paper_producer);
  for (const auto& [id, product] : market.products) define(product, now);
  pair_.submit(started, now, paper_producer);  // sets the rules, and compares with the venue, which arms openings
  pair_.submit(ChangeLimits{next_key(), OperatorId(paper_producer), no_cap()}, now, paper_producer);
}

PaperAccount::PaperAccount(SignalSourceId strategy, const PaperSettings& settings, Known known)
    : PaperAccount(strategy, settings, known.venue) {
  for (const MarkCaptured& mark : known.marks) view_.set(mark);
  for (const MidPriceCaptured& top : known.tops) view_.set(top);
  state_ = std::move(known.state);
  for (const auto& [id, product] : state_.products) view_.define(product);
  pair_.know(known.pair);
}

PaperAccount::Known PaperAccount::known() {
  std::vector<MidPriceCaptured> tops;
  for (const auto& [product, bar] : state_.bars)
    if (auto top = view_.top(product)) tops.push_back(std::move(*top));
  return {venue_, view_.marks(), std::move(tops), state_, pair_.known()};
}

void PaperAccount::define(const VenueConfigured& venue, Time now) {
  state_.half_spread_ticks = venue.half_spread_ticks;
  pair_.configure_venue(venue, now);
}

void PaperAccount::define(const ProductDefined& product, Time now) {
  ProductDefined one = product;
  one.netting_window_ms = 0;   // there is nobody to net with
  state_.products[one.product] = one;
  view_.define(one);
  pair_.configure_venue(one, now);
  pair_.submit(one, now, paper_producer);
}

void PaperAccount::adopt_rules(std::uint16_t rules, Time now) {
  take_deadlines(now + 1);
  pair_.submit(ShardStarted{paper_producer, paper_producer, now, 0, rules}, now, paper_producer);
}

void PaperAccount::take_deadlines(Time before) {
  for (auto deadline = pair_.next_deadline(); deadline && deadline->at < before; deadline = pair_.next_deadline())
    pair_.take(*deadline);
}

void PaperAccount::show(const BarObserved& bar) {
  const auto product = state_.products.find(bar.product);
  if (product == state_.products.end()) return;
  const auto last = state_.bars.find(bar.product);
  if (last != state_.bars.end() && last->second.closed_at >= bar.closed_at) return;
  take_deadlines(bar.closed_at);
  state_.bars[bar.product] = bar;
  view_.show(bar, Price::from_units(product->second.tick.units() * state_.half_spread_ticks), "paper:bar-close");
  take_deadlines(bar.closed_at + 1);
  if (pair_.needs_bars(bar.product)) pair_.show(bar);
}

void PaperAccount::signal(const SignalReceived& signal, Time now) {
  if (!state_.products.contains(signal.product)) return;
  take_deadlines(now + 1);
  if (!state_.opened.contains(signal.product)) open(signal.product, now);
  SendSignal same;
  same.key = signal.key;
  same.source = signal.source;
  same.product = signal.product;
  same.direction = signal.direction;
  same.stop_loss_ratio = signal.stop_loss_ratio;
  same.window = signal.window;
  pair_.submit(same, now, paper_producer);
}

void PaperAccount::open(ProductId product, Time now) {
  state_.opened.insert(product);
  const InvestorId investor(paper_producer);
  Message deposit = DepositFunds{next_key(), investor, settings_.capital};
  write_minimum_unit(deposit, state_.minimum_unit);
  pair_.submit(std::move(deposit), now, paper_producer);
  AddSubscription add;
  add.key = next_key();
  add.subscription = SubscriptionId(std::string(product.text()));
  add.investor = investor;
  add.source = strategy_;
  add.product = product;
  add.capital = settings_.capital;
  add.terms.risk_fraction = settings_.risk_fraction;
  add.terms.leverage_max = settings_.leverage_max;
  add.terms.stop_required = false;
  Message subscription = std::move(add);
  write_minimum_unit(subscription, state_.minimum_unit);
  pair_.submit(std::move(subscription), now, paper_producer);
}

void PaperAccount::follow(const FactRecorded& live, Time now) {
  take_deadlines(now + 1);
  const OperatorId by(paper_producer);
  if (live.status == FactStatus::reversed) {
    if (const auto known = state_.facts.extract(live.number))
      pair_.submit(ReverseFact{next_key(), by, known.mapped(), "reversed in the live account"}, now, paper_producer);
    return;
  }
  AccountFact fact = *live.fact;
  if (!applies_per_share(fact) || (live.status == FactStatus::confirmed && !state_.facts.contains(live.number))) return;
  fact.broker_amount = fact.broker_tax = fact.broker_fee = std::nullopt;
  fact.broker_position.reset();
  recorded_fact_ = 0;
  pair_.submit(BookFact{next_key(), by, std::move(fact)}, now, paper_producer);
  if (recorded_fact_ != 0) state_.facts[live.number] = recorded_fact_;
  if (state_.facts.size() > paper_facts_max) state_.facts.erase(state_.facts.begin());
}

void PaperAccount::hear(const Entry& entry) {
  for (const Event& event : entry.events) {
    if (const auto* paid = std::get_if<InvestorLedgerUpdated>(&event.body); paid && paid->reason == LedgerReason::deposit)
      state_.paid_in += paid->amount;
    if (const auto* fill = std::get_if<FillSplit>(&event.body)) {
      match(fill->batch.product, {fill->quantity, fill->price, multiplier_of(*fill), fill->execution, fill->at}, fill->order);
      const auto rate = view_.rate(fill->batch.product);
      state_.fees += rate ? in_account_currency(fill->fee, rate->price) : fill->fee;
      ++state_.fills;
    }
    if (const auto* recorded = std::get_if<FactRecorded>(&event.body)) recorded_fact_ = recorded->number;
    if (const auto* converted = std::get_if<PositionsConverted>(&event.body)) convert(*converted);
    if (const auto* settled = std::get_if<PositionsSettled>(&event.body))
      for (const SettledRow& row : settled->rows)
        if (row.quantity != Quantity{} && row.subscription.text() == settled->product.text())
          match(settled->product, settlement_fill(*settled, row), {});
  }
}

void PaperAccount::match(ProductId product, const LotFill& fill, const ClientOrderId& order) {
  Lots& lots = state_.lots[product];   // one subscription a product: its lots are the strategy's
  const std::vector<TradeMatch> matches = matches_of(lots, fill);
  take(lots, fill);
  const auto is_open = [&](const ExecutionId& lot) { return std::ranges::find(lots, lot, &Lot::execution) != lots.end(); };
  for (const TradeMatch& closed : matches) {
    closed_.push_back({++state_.closings, product, closed, state_.orders[closed.opening], order});
    if (!is_open(closed.opening)) state_.orders.erase(closed.opening);
  }
  if (is_open(fill.execution)) state_.orders[fill.execution] = order;
}

// Delivered shares count in the equity, but are no trade of the strategy.
void PaperAccount::convert(const PositionsConverted& converted) {
  const auto multiplier = [this](ProductId product) {
    const auto defined = state_.products.find(product);
    return defined == state_.products.end() ? Multiplier(1) : multiplier_of(defined->second);
  };
  for (const ConvertedRow& row : converted.rows)
    if (row.subscription.text() == converted.product.text())
      convert_lots(state_.lots[converted.product], converted, row, multiplier(converted.product), multiplier(converted.into));
}

// The treasury's own price is newer than the last bar only if a split has converted it since.
Money PaperAccount::equity() const {
  TreasuryState books = pair_.account().state<Treasury>(account_.text());
  for (auto& [product, market] : books.markets) {
    const auto bar = state_.bars.find(product);
    if (bar != state_.bars.end() && bar->second.closed_at > market.marked_at) market.price = bar->second.close;
    if (auto rate = view_.rate(product)) books.rates[market.terms.currency] = *std::move(rate);
  }
  return books.accounts.empty() ? Money{} : equity_of(books, 0);
}

IdempotencyKey PaperAccount::next_key() { return IdempotencyKey("paper-" + std::to_string(++state_.keys)); }

}  // namespace tally
