#include "node/views/paper/paper_account.hpp"

#include <algorithm>

#include "actors/rules/accounting/dated_changes.hpp"
#include "actors/treasury/facts/fact_booking.hpp"
#include "actors/treasury/facts/fact_validation.hpp"
#include "actors/treasury/facts/payment_currency.hpp"
#include "actors/treasury/treasury.hpp"
#include "actors/treasury/valuation.hpp"
#include "node/account/admission/position_history.hpp"
#include "node/core/shard_names.hpp"

namespace tally {
namespace {

constexpr const char* paper_producer = "paper";

constexpr std::size_t paper_facts_max = 1'024;
constexpr std::size_t paper_moves_max = 8'192;  // of one product

// Whether a fact means the same for any position. The others are costs of the live account's own positions.
bool applies_per_share(const AccountFact& fact) {
  if (fact.kind == FactKind::dividend || fact.kind == FactKind::return_of_capital) return fact.per_unit.has_value();
  if (fact.kind == FactKind::funding) return fact.per_unit || fact.rate;
  return is_position_fact(fact.kind) && !fact.quantity;
}

// Adds up the older half of the moves, so that the position stays right.
void merge_old_moves(std::vector<PaperAccount::Move>& moves) {
  const auto kept = moves.begin() + paper_moves_max / 2;
  const Time until = std::prev(kept)->at;
  std::map<SubscriptionId, Quantity> sums;
  for (auto move = moves.begin(); move != kept; ++move) sums[move->subscription] += move->quantity;
  moves.erase(moves.begin(), kept);
  for (const auto& [subscription, sum] : sums) moves.insert(moves.begin(), {until, subscription, sum});
}

// The booked income that the day's prices still include. restate_paper_days() would neither add it to that day nor take it back.
Money income_after_marks(const TreasuryState& books, const PaperDay& day) {
  Money sum;
  for (const auto& [number, record] : books.facts.records) {
    const AccountFact& fact = record.fact;
    const auto mark = day.marks.find(fact.product);
    if (mark == day.marks.end() || mark->second.at > fact.effective_at) continue;
    if (!is_booked(record) || !is_cash_fact(fact.kind) || !applies_per_share(fact)) continue;
    const auto cash = accounting::allocate_cash(fact, *record.holders, false, record.paid, allocation_terms(books, fact));
    for (const CashRow& row : cash.rows)
      sum += accounting::past_value(mark->second, cash_currency(books, fact), row.amount(), {}, 1);
  }
  return sum;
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
  const ShardStarted started{paper_producer, paper_producer, now};
  define(market.venue_started.value_or(started), now);
  define(market.venue, now);
  if (market.venue_models) define(*market.venue_models, now);
  AccountConfigured account = market.account;
  account.account = account_;
  account.venue = market.venue.venue;
  account.reconcile_every_ms = 0;
  account.interest.clear();
  account.awaits_postings = false;
  account.needs_cover = {};
  pair_.submit(account, now, paper_producer);
  for (const auto& [id, product] : market.products) define(product, now);
  pair_.submit(started, now, paper_producer);  // compares with the venue, which arms openings
  pair_.submit(ChangeLimits{next_key(), OperatorId(paper_producer), no_cap()}, now, paper_producer);
}

PaperAccount::PaperAccount(SignalSourceId strategy, const PaperSettings& settings, Known known)
    : PaperAccount(strategy, settings, known.venue) {
  for (const MarkCaptured& mark : known.marks) view_.set(mark);
  for (const MidPriceCaptured& top : known.tops) view_.set(top);
  state_ = std::move(known.state);
  lots_.restore(state_.lots);
  for (const auto& [id, product] : state_.products) view_.define(product);
  pair_.know(known.pair);
}

PaperAccount::Known PaperAccount::known() {
  std::vector<MidPriceCaptured> tops;
  for (const auto& [product, bar] : state_.bars)
    if (auto top = view_.top(product)) tops.push_back(std::move(*top));
  state_.lots = lots_.state();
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
  command(same, now);
}

void PaperAccount::open(ProductId product, Time now) {
  state_.opened.insert(product);
  const InvestorId investor(paper_producer);
  command(DepositFunds{next_key(), investor, settings_.capital}, now);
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
  command(std::move(add), now);
}

void PaperAccount::command(Message message, Time now) {
  AdmissionContext context{.account = account_.symbol(), .now = now, .minimum_unit = state_.minimum_unit};
  // A fact of this instant may have been undated, and then includes the trades of this instant.
  if (const auto* booking = get_if<BookFact>(&message); booking && booking->fact->effective_at < now)
    context.positions = [this](ProductId product) { return history_of(product); };
  if (!admit(message, context)) pair_.submit(std::move(message), now, paper_producer);
}

PositionHistory PaperAccount::history_of(ProductId product) const {
  PositionHistory history;
  const auto moves = state_.moves.find(product);
  if (moves == state_.moves.end()) return history;
  for (const Move& move : moves->second) {
    history.owners.try_emplace(move.subscription, paper_producer);
    history.present[move.subscription] += move.quantity;
    history.changes.push_back({{move.at, 0}, {{move.subscription, move.quantity}}});
  }
  std::ranges::stable_sort(history.changes, std::greater{}, &PositionChange::when);
  return history;
}

void PaperAccount::follow(const FactRecorded& live, Time now) {
  take_deadlines(now + 1);
  const OperatorId by(paper_producer);
  if (live.status == FactStatus::reversed) {
    if (const auto known = state_.facts.extract(live.number))
      command(ReverseFact{next_key(), by, known.mapped(), "reversed in the live account"}, now);
    return;
  }
  AccountFact fact = *live.fact;
  if (!applies_per_share(fact) || (live.status == FactStatus::confirmed && !state_.facts.contains(live.number))) return;
  fact.broker_amount = fact.broker_tax = fact.broker_fee = std::nullopt;
  fact.broker_position.reset();
  recorded_fact_ = 0;
  command(BookFact{next_key(), by, std::move(fact)}, now);
  if (recorded_fact_ != 0) state_.facts[live.number] = recorded_fact_;
  if (state_.facts.size() > paper_facts_max) state_.facts.erase(state_.facts.begin());
}

void PaperAccount::hear(const Entry& entry) {
  for (const Event& event : entry.events) {
    if (const auto* paid = get_if<InvestorLedgerUpdated>(&event.body); paid && paid->reason == LedgerReason::deposit)
      state_.paid_in += paid->amount;
    if (const auto* fill = get_if<FillSplit>(&event.body)) {
      const auto rate = view_.rate(fill->batch.product);
      state_.fees += rate ? in_account_currency(fill->fee, rate->price) : fill->fee;
      ++state_.fills;
    }
    if (const auto* recorded = get_if<FactRecorded>(&event.body)) recorded_fact_ = recorded->number;
    lots_.fold(event.body, [&](const LedgerChange& change) { book(event.body, change, entry.at); });
  }
}

// Delivered shares count in the equity, but are no trade of the strategy.
void PaperAccount::book(const Message& event, const LedgerChange& change, Time now) {
  const auto* converted = get_if<PositionsConverted>(&event);
  if (change.fact != 0 && change.kind != FactKind::borrow_fee &&
      restate_paper_days(state_.days, converted ? converted->product : change.product, change))
    state_.restated = true;
  if (!change.moves_position()) return;
  std::vector<Move>& moves = state_.moves[change.product];
  if (moves.size() >= paper_moves_max) merge_old_moves(moves);
  moves.push_back({change.effective_at == Time{} ? now : change.effective_at, change.subscription, change.quantity});
  if (change.converted || change.subscription.text() != change.product.text()) return;
  const auto* fill = get_if<FillSplit>(&event);
  match(change, fill ? fill->order : ClientOrderId{});
}

void PaperAccount::match(const LedgerChange& trade, const ClientOrderId& order) {
  const Lots& lots = lots_.lots(trade.product, trade.subscription);
  const auto is_open = [&](const ExecutionId& lot) { return std::ranges::find(lots, lot, &Lot::execution) != lots.end(); };
  for (const TradeMatch& closed : trade.matches) {
    closed_.push_back({++state_.closings, trade.product, closed, state_.orders[closed.opening], order});
    if (!is_open(closed.opening)) state_.orders.erase(closed.opening);
  }
  if (is_open(trade.execution)) state_.orders[trade.execution] = order;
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

std::vector<PaperDay> PaperAccount::close_day(Time end, Money closing_equity) {
  std::vector<PaperDay> restated = std::exchange(state_.restated, false) ? state_.days : std::vector<PaperDay>();
  if (state_.days.size() == paper_days_max) state_.days.erase(state_.days.begin());
  PaperDay& day = state_.days.emplace_back(PaperDay{end, state_.paid_in, closing_equity});
  for (const auto& [product, moves] : state_.moves)
    if (const auto bar = state_.bars.find(product); bar != state_.bars.end())
      day.marks[product] = {product, bar->second.closed_at, bar->second.close, view_.rate(product).value_or(ExchangeRate{}).price};
  day.equity -= income_after_marks(pair_.account().state<Treasury>(account_.text()), day);
  state_.restated = day.equity != closing_equity;
  return restated;
}

IdempotencyKey PaperAccount::next_key() { return IdempotencyKey("paper-" + std::to_string(++state_.keys)); }

}  // namespace tally
