#include "app/backtest/record.hpp"

#include <algorithm>

#include "actors/capital.hpp"
#include "actors/host/backtest/engine.hpp"
#include "actors/simulated_exchange/open_bar.hpp"
#include "strategy/statistics/ratio.hpp"
#include "app/backtest/price_costs.hpp"
#include "app/backtest/trading_day.hpp"
#include "files/time_text.hpp"
#include "messages/money_text.hpp"

namespace tally::backtest {
namespace {

constexpr std::size_t heaviest_max = 20;

// A quantity of a currency pair is an amount of its base currency.
Money cash_of(Quantity quantity) { return notional(Price::whole(1), quantity, 1); }

// A fee by quantity, the last one taking what rounding left.
class FeeParts {
 public:
  FeeParts(Money fee, const std::vector<Quantity>& parts) : left_(fee) {
    for (const Quantity part : parts) whole_ += abs(part);
  }
  Money next(Quantity part) {
    if (whole_ == Quantity{}) return {};
    const Money share = part == Quantity{} ? Money{} : Money::from_units(left_.units() / whole_.units() * abs(part).units());
    const Money taken = abs(part) == whole_ ? left_ : share;
    left_ -= taken;
    whole_ -= abs(part);
    return taken;
  }

 private:
  Money left_;
  Quantity whole_;
};

}  // namespace

void Markers::add(const Marker& marker) {
  if (marker.trip % stride == 0) kept.push_back(marker);
  while (kept.size() > kept_max) {
    stride *= 2;
    std::erase_if(kept, [this](const Marker& old) { return old.trip % stride != 0; });
  }
}

Recorder::Recorder(const Config& config, Listeners listeners, BarOf bar_of, QuotesOf quotes_of, RateOf rate_of)
    : config_(config), listeners_(std::move(listeners)), bar_of_(std::move(bar_of)), quotes_of_(std::move(quotes_of)),
      rate_of_(std::move(rate_of)), account_(config.profile.account.account.symbol()), trips_(config.bars.size()),
      first_(config.bars.size()), gaps_(config.bars.size(), bars::SessionGaps(config.timeframe_ns)), benchmark_(config),
      prices_(config.bars.size()), markers_(config.bars.size()) {
  for (const AddSubscription& add : config.subscriptions) source_of_[add.subscription] = add.source;
  for (const AddGroup& group : config.groups)
    for (const ProductId member : group.products) source_of_[member_of_group(group.group, member)] = group.source;
  for (std::size_t i = 0; i < config.bars.size(); ++i) series_of_[config.bars[i].product] = i;
  for (const InvestorChoice& choice : config.investors) {
    initial_ += choice.deposit;
    investors_[choice.investor].deposit = choice.deposit;
  }
}

void Recorder::entry(Symbol shard, const Entry& entry) {
  happened_.events += entry.events.size();
  if (shard != account_) {
    if (shard == strategies_shard())
      for (const Event& event : entry.events) take_word(event.body);
    else
      note_opening(entry);
    return;
  }
  bool denies = false;
  for (const Event& event : entry.events)
    visit_message(
        [&]<class M>(const M& body) {
          denies |= Denials::concerns<M>;
          if constexpr (std::same_as<M, FillSplit>)
            take(body);
          else if constexpr (std::same_as<M, InternalNettingSettled>)
            take(body, entry.at);
          else if constexpr (std::same_as<M, VenueFactReported>)
            take(body);
          else if constexpr (std::same_as<M, CashAttributed> || std::same_as<M, PositionsConverted> ||
                             std::same_as<M, PositionsSettled>) {
            if (liquidations_.empty()) take(body);  // the account's books still have the liquidated positions
          } else if constexpr (std::same_as<M, InvestorLedgerUpdated>) {
            investors_[body.investor].cash += body.amount;
            cash_ += body.amount;
          } else if constexpr (std::same_as<M, SignalReceived>)
            ++happened_.signals;
          else if constexpr (std::same_as<M, OrderCommanded>)
            ++happened_.orders;
          else if constexpr (std::same_as<M, RiskRejected>)
            ++happened_.risk_rejections;
          else if constexpr (std::same_as<M, OrderRejected>)
            ++happened_.venue_rejections;
          else if constexpr (std::same_as<M, IntentReleased>)
            ++happened_.releases;
          else if constexpr (std::same_as<M, AlertTriggered>)
            ++happened_.alerts;
        },
        event.body);
  if (denies) denials_.fold(entry);
}

// Of a strategy, or of a role that trades contracts.
void Recorder::take_word(const Message& word) {
  if (const auto* rejected = std::get_if<InstrumentRejected>(&word)) rolls_.take(*rejected);
  const auto* intent = std::get_if<StrategyIntent>(&word);
  if (!intent) return;
  if (intent->direction.value != 0)
    stop_ratios_[pair_of(intent->strategy, intent->product)] =
        static_cast<double>(intent->stop_loss_ratio.value_or(Ratio{}).units()) / 1e9;
  const auto is_its = [&](const ProductDefined& contract) { return contract.product == intent->product; };
  if (std::ranges::any_of(config_.contracts, is_its)) rolls_.take(*intent);
  else ++happened_.intents;
}

void Recorder::expect_signal(const SendSignal& signal) {
  ++happened_.intents;
  if (signal.direction.value != 0)
    stop_ratios_[pair_of(signal.source, signal.product)] =
        static_cast<double>(signal.stop_loss_ratio.value_or(Ratio{}).units()) / 1e9;
}

void Recorder::take(const FillSplit& split) {
  ++happened_.fills;
  const ProductId product = split.batch.product;
  Held& its_held = held(product);
  const ProductDefined& defined = *its_held.product;
  add_rows(defined, split.rows);
  const Money paid = notional(split.price, split.quantity, multiplier_of(split));
  (defined.currency.empty() ? cash_ : other_.cash[defined.currency]) -= paid + split.fee;
  fees_ += in_account(split.fee, defined.currency);
  last_fill_ = split.at;
  add_costs(split);
  if (!defined.base_currency.empty()) return void(other_.cash[defined.base_currency] += cash_of(split.quantity));
  turnover_ += in_account(abs(paid), defined.currency);
  its_held.position += split.quantity;
  for (const SourceQuantity& part : split.sources) {
    Money fee;
    for (const SplitRow& row : split.rows)
      if (source_of(row.intent.subscription) == part.source) fee += row.fee;
    if (!rolls_.all().empty()) rolls_.take(part.source, product, split.at, part.quantity, fee, costs_of(split, part.quantity));
    if (part.quantity == Quantity{}) continue;
    Book& its = traded(part.source, product, {part.quantity, split.price, multiplier_of(split), split.execution, split.at},
                       split.order.text());
    its.trade.fee.value = fee;
    book(its);
  }
}

SignalSourceId Recorder::source_of(SubscriptionId subscription) const {
  const auto found = source_of_.find(subscription);
  return found == source_of_.end() ? SignalSourceId() : found->second;
}

// An opening is an entry of its own, in which the bar's quotes come first.
void Recorder::note_opening(const Entry& of_venue) {
  const auto* opened = of_venue.events.empty() ? nullptr : std::get_if<BarOpened>(&of_venue.events.back().body);
  if (!opened || config_.profile.venue.fills == FillModel::same_close) return;
  const auto* quotes = std::get_if<BarQuoted>(&of_venue.events.front().body);
  openings_[opened->product] = {matching::bar_opened_by(*opened), quotes ? std::optional(*quotes) : std::nullopt};
}

// Of a recorded book nobody knows where the market would have stood.
std::optional<PriceCosts> Recorder::costs_of(const FillSplit& split, Quantity quantity) const {
  const ProductId id = split.batch.product;
  const Held& held = held_.at(id);
  const BarObserved* bar = bar_of_ && !held.in_book ? bar_of_(id) : nullptr;
  if (!bar) return std::nullopt;
  if (const auto found = openings_.find(id); found != openings_.end()) {
    const auto& [opened, quotes] = found->second;
    if (bar->closed_at < opened.closed_at && opened.opened_at <= split.at)
      return price_costs_of(config_.profile.venue, *held.product, matching::with_open_held(opened, split.at), split.price,
                            quantity, split.at, quotes ? &*quotes : nullptr);
  }
  return price_costs_of(config_.profile.venue, *held.product, *bar, split.price, quantity, split.at,
                        quotes_of_ ? quotes_of_(id) : nullptr);
}

void Recorder::add_costs(const FillSplit& split) {
  const auto costs = costs_of(split, split.quantity);
  costs_known_ = costs_known_ && costs;
  if (!costs) return;
  const std::string& currency = held(split.batch.product).product->currency;
  spread_ += in_account(costs->spread, currency);
  slippage_ += in_account(costs->slippage, currency);
}

void Recorder::take(const InternalNettingSettled& cross, Time at) {
  ++happened_.crosses;
  const ProductId product = cross.batch.product;
  const ProductDefined& defined = *held(product).product;
  add_rows(defined, cross.rows);
  if (!defined.base_currency.empty()) return;
  for (const SourceQuantity& part : cross.sources)
    if (part.quantity != Quantity{})  // a strategy whose subscriptions crossed each other alone has traded nothing
      book(traded(part.source, product, {part.quantity, cross.mid, multiplier_of(cross), cross.execution, at}));
}

// Nobody ordered it, and the account holds it as nobody's: here everyone's part is closed at its price, which is what they lost.
void Recorder::take(const VenueFactReported& closed) {
  if (closed.quantity == Quantity{}) return;
  ++happened_.liquidations;
  const ProductDefined& defined = product(closed.product);
  if (!defined.base_currency.empty()) return;  // foreign cash stays, and is valued at its rate
  const Multiplier multiplier = multiplier_of(defined);
  const Money fee = -closed.amount;
  if (liquidations_.empty() || liquidations_.back().at != closed.at) liquidations_.push_back({closed.at, {}, {}});
  std::string& what = liquidations_.back().what;
  what += (what.empty() ? "" : ", ") + std::string(closed.quantity > Quantity{} ? "bought " : "sold ") + abs(closed.quantity).text() +
          ' ' + std::string(closed.product.text()) + " at " + closed.price.text();
  const Money paid = notional(closed.price, closed.quantity, multiplier);
  (defined.currency.empty() ? cash_ : other_.cash[defined.currency]) -= paid + fee;
  fees_ += in_account(fee, defined.currency);
  turnover_ += in_account(abs(paid), defined.currency);
  held(closed.product).position += closed.quantity;
  last_fill_ = closed.at;
  liquidations_.back().left = value_of(cash_, other_, {});  // the last of them leaves nothing but cash

  std::vector<Quantity> parts;
  for (const auto& [name, investor] : investors_)
    if (const auto held = investor.position.find(closed.product); held != investor.position.end()) parts.push_back(held->second);
  FeeParts of_investors(fee, parts);
  for (auto& [name, investor] : investors_) {
    const auto held = investor.position.find(closed.product);
    if (held == investor.position.end()) continue;
    const Money part = of_investors.next(held->second);
    (defined.currency.empty() ? investor.cash : investor.other.cash[defined.currency]) +=
        notional(closed.price, held->second, multiplier) - part;
    investor.fees += in_account(part, defined.currency);
    held->second = {};
  }

  std::map<std::string, Book*> open;  // by strategy
  for (auto& [names, book] : books_)
    if (book.trade.key.symbol == closed.product.text() && book.lots.total().position.value != Quantity{})
      open.emplace(book.trade.key.strategy, &book);
  parts.clear();
  for (const auto& [strategy, its] : open) parts.push_back(its->lots.total().position.value);
  FeeParts of_strategies(fee, parts);
  for (const auto& [strategy, its] : open) {
    const Quantity position = its->lots.total().position.value;
    traded(SignalSourceId(strategy), closed.product, {-position, closed.price, multiplier, closed.execution, closed.at});
    its->trade.fee.value = of_strategies.next(position);
    book(*its);
  }
}

std::vector<TradingStop> Recorder::stops() const {
  std::vector<TradingStop> stops = denials_.stops();
  if (!liquidations_.empty())  // the account's books still value the liquidated positions, so later loss halts mean nothing
    std::erase_if(stops, [&](const TradingStop& stop) { return stop.at > liquidations_.front().at && stop.by.empty(); });
  for (const Liquidation& one : liquidations_)
    stops.push_back({one.at, RuleId("LIQUIDATED"),
                     "Equity fell below the liquidation threshold, so the venue " + one.what + ". Remaining equity: " +
                         money_text(one.left, config_.profile.account.minimum_unit) + '.',
                     {}, {}, {}});
  std::ranges::stable_sort(stops, {}, &TradingStop::at);
  return stops;
}

void Recorder::add_foreign_rows(const ProductDefined& product, const std::vector<SplitRow>& rows) {
  for (const SplitRow& row : rows) {
    InvestorResult& investor = investors_[row.investor];
    (product.currency.empty() ? investor.cash : investor.other.cash[product.currency]) += row.cash + row.residual;
    investor.fees += in_account(row.fee, product.currency);
    if (product.base_currency.empty()) investor.position[product.product] += row.quantity;
    else investor.other.cash[product.base_currency] += cash_of(row.quantity);
  }
}

void Recorder::add_rows(const ProductDefined& defined, const std::vector<SplitRow>& rows) {
  if (!defined.currency.empty() || !defined.base_currency.empty()) return add_foreign_rows(defined, rows);
  const ProductId product = defined.product;
  for (const SplitRow& row : rows) {
    Share& share = shares_[pair_of(row.investor, product)];
    if (!share.investor) {
      share.investor = &investors_[row.investor];
      share.position = &share.investor->position[product];
    }
    share.investor->cash += row.cash + row.residual;
    share.investor->fees += row.fee;
    *share.position += row.quantity;
  }
}

Recorder::Held& Recorder::held(ProductId id) {
  Held& held = held_[id];
  if (!held.product) {
    held.product = &product(id);
    held.in_book = std::ranges::any_of(config_.books, [&](const BookSource& book) { return book.product == id; });
  }
  return held;
}

Recorder::Book& Recorder::book_of(SignalSourceId source, ProductId product, Multiplier multiplier) {
  const auto [found, first] = books_.try_emplace(pair_of(source, product));
  Book& book = found->second;
  Trade& trade = book.trade;
  if (first) {
    book.names = found->first;
    trade.key = {std::string(account_.text()), std::string(source.text()), std::string(product.text())};
    book.product = &this->product(product);
    trade.currency = book.product->currency.empty() ? config_.profile.account.currency : book.product->currency;
    if (const auto series = series_of_.find(product); series != series_of_.end()) {
      book.series = series->second;
      book.trips = &trips_.of(trade.key, multiplier, book.series, book.product->currency);
      books_with_trips_.push_back(&book);
    }
  }
  return book;
}

Recorder::Book& Recorder::traded(SignalSourceId source, ProductId product, const LotFill& part, std::string_view order) {
  Book& book = book_of(source, product, part.multiplier);
  Trade& trade = book.trade;
  trade.id = part.execution;
  trade.order = order;
  trade.fill = part.execution.text();
  trade.at = part.at;
  trade.side = part.quantity > Quantity{} ? Side::buy : Side::sell;
  trade.quantity.value = abs(part.quantity);
  trade.price.value = part.price;
  trade.fee.value = {};
  trade.multiplier = part.multiplier;
  return book;
}

void Recorder::book(Book& book) {
  const Trade& trade = book.trade;
  if (listeners_.trade) listeners_.trade(trade);
  const Quantity before = book.position;
  book.position += trade.side == Side::buy ? trade.quantity.value : -trade.quantity.value;
  const Booked& booked = book.lots.book(trade, ++booked_);
  if (listeners_.segment)
    for (const Segment& segment : booked.segments) listeners_.segment(trade, segment);
  if (!book.trips) return;
  const auto stop = stop_ratios_.find(book.names);
  trips_.add(*book.trips, trade, stop == stop_ratios_.end() ? 0 : stop->second, rate_of(book.product->currency));
  if (listeners_.detail == Detail::report) mark_trade(book, before);
}

void Recorder::mark_trade(Book& book, Quantity before) {
  const Quantity flat;
  const bool is_long = book.position > flat, is_short = book.position < flat;
  if (is_long == (before > flat) && is_short == (before < flat)) return;
  Markers& markers = markers_[book.series];
  const std::int64_t at = book.trade.at.ns;
  const double price = number_of(book.trade.price.value);
  if (before != flat) markers.add({at, price, Marker::Kind::exit, book.trip});
  if (book.position == flat) return;
  book.trip = markers.trips++;
  markers.add({at, price, is_long ? Marker::Kind::long_entry : Marker::Kind::short_entry, book.trip});
}

StopBreaches Recorder::stop_breaches() const {
  StopBreaches all = stop_breaches_;
  for (const OpenTrip& open : open_trips()) all.add(open.trip, true);
  return all;
}

std::map<std::pair<std::string, std::string>, BookResult> Recorder::books() const {
  std::map<std::pair<std::string, std::string>, BookResult> all;
  for (const auto& [names, book] : books_)
    all.try_emplace({book.trade.key.strategy, book.trade.key.symbol}, BookResult{book.lots.total(), book.meter});
  return all;
}

std::vector<OpenLot> Recorder::open_lots() const {
  std::map<std::uint64_t, OpenLot> by_number;
  for (const auto& [names, book] : books_) book.lots.list_open(book.trade.key, by_number);
  std::vector<OpenLot> all;
  for (auto& [number, lot] : by_number) all.push_back(std::move(lot));
  return all;
}

void Recorder::look_for_gaps(const MarketChunk& chunk, const strategy::Closes& closes, Time until) {
  for (std::uint32_t series = 0; series < gaps_.size(); ++series) {
    const strategy::Closes::Series* const its = closes.of(series);
    if (!its) continue;
    const auto count = static_cast<std::size_t>(std::ranges::upper_bound(its->closed_at, until.ns) - its->closed_at.begin());
    const std::size_t together = its->seamless ? count : 1;
    for (std::size_t i = 0; i < count; i += together)
      gaps_[series].see(chunk.bars[its->place(i)].opened_at.ns, its->closed_at[i + together - 1], together);
  }
}

void Recorder::pass(const MarketChunk& chunk, const strategy::Closes& closes, Time until) {
  for (std::uint32_t series = 0; series < first_.size(); ++series)
    if (const strategy::Closes::Series* its = first_[series] ? nullptr : closes.of(series); its && its->closed_at[0] <= until.ns)
      first_[series] = chunk.bars[its->place(0)].open;
  trips_.pass(chunk.bars, closes, until, [this](const RoundTrip& trip) {
    books_with_trips_[trip.book]->meter.add(trip);
    trades_.add(trip);
    stop_breaches_.add(trip, false);
    if (listeners_.detail == Detail::report) weigh(trip);
    if (listeners_.trip) listeners_.trip(trip);
  });
}

void Recorder::weigh(const RoundTrip& trip) {
  const auto heavier = [](const RoundTrip& a, const RoundTrip& b) {
    if (a.rate == b.rate) return abs(a.net()) > abs(b.net());
    return number_of(abs(a.net())) * a.rate > number_of(abs(b.net())) * b.rate;
  };
  if (heaviest_.size() == heaviest_max && !heavier(trip, heaviest_.back())) return;
  heaviest_.insert(std::ranges::upper_bound(heaviest_, trip, heavier), trip);
  if (heaviest_.size() > heaviest_max) heaviest_.pop_back();
}

Conduct Recorder::conduct(Time began, Time now, const Mark& mark) const {
  Conduct conduct;
  if (initial_ > Money{}) conduct.earned = statistics::ratio_of(equity(mark) - initial_, initial_);
  conduct.buy_and_hold = benchmark_.total_return(first_, mark);
  if (now > began) conduct.time_in_market = static_cast<double>(trips_.held_ns(now)) / static_cast<double>(now - began);
  conduct.mean_exposure = exposure_.mean();
  conduct.largest_exposure = exposure_.largest();
  conduct.fees = number_of(fees_);
  conduct.spread = costs_known_ ? number_of(spread_) : Conduct::none;
  conduct.slippage = costs_known_ ? number_of(slippage_) : Conduct::none;
  if (!no_statistics_.empty()) conduct.ruin = drawdown_report();
  return conduct;
}

void Recorder::price(std::size_t series, Time at, Price close) { prices_[series].add(at.ns, number_of(close)); }

Money Recorder::in_account(Money amount, const std::string& currency) const {
  return currency.empty() ? amount : in_account_currency(amount, rate_of_(currency));
}

double Recorder::rate_of(const std::string& currency) const { return currency.empty() ? 1 : number_of(rate_of_(currency)); }

// `positions`: market values by currency. Each currency is added up first and converted once.
Money Recorder::value_of(Money cash, const OtherBalances& other, std::map<std::string, Money> positions) const {
  for (const auto* balances : {&other.cash, &other.owed})
    for (const auto& [currency, amount] : *balances) positions[currency] += amount;
  for (const auto& [currency, amount] : positions) cash += in_account(amount, currency);
  return cash;
}

Money Recorder::worth(const InvestorResult& investor, const Mark& mark) const {
  std::map<std::string, Money> positions;
  for (const auto& [id, quantity] : investor.position)
    positions[product(id).currency] += notional(mark(id), quantity, multiplier_of(product(id)));
  return value_of(investor.cash, investor.other, std::move(positions));
}

Money Recorder::equity(const Mark& mark) const {
  if (!other_.cash.empty() || !other_.owed.empty()) return equity_in_currencies(mark);
  Money equity = cash_;
  for (const auto& [id, held] : held_) {
    if (held.position == Quantity{}) continue;
    if (!held.product->currency.empty()) return equity_in_currencies(mark);
    equity += notional(mark(id), held.position, multiplier_of(*held.product));
  }
  return equity;
}

Money Recorder::equity_in_currencies(const Mark& mark) const {
  Money equity = cash_;
  std::map<std::string, Money> foreign;
  for (const auto& [id, held] : held_) {
    if (held.position == Quantity{}) continue;
    const ProductDefined& product = *held.product;
    (product.currency.empty() ? equity : foreign[product.currency]) += notional(mark(id), held.position, multiplier_of(product));
  }
  return value_of(equity, other_, std::move(foreign));
}

// Samples that are a day or more apart are taken at UTC boundaries, which may lie on a later day than the bars that they follow.
void Recorder::advance_sample_day() {
  if (config_.equity_every_ns < ns_per_day || !bar_of_) return;
  const BarSource* previous = nullptr;
  Time previous_close;
  for (const BarSource& source : config_.bars) {
    const BarObserved* bar = source.of == BarsOf::contract ? nullptr : bar_of_(source.product);
    if (!bar || (previous && bar->closed_at == previous_close && have_same_trading_days(source, *previous))) continue;
    sample_day_ = std::max(sample_day_.value_or(INT64_MIN), trading_day_of(config_, source, bar->closed_at));
    previous = &source;
    previous_close = bar->closed_at;
  }
}

Money Recorder::gross_exposure(const Mark& mark) const {
  Money gross;
  for (const auto& [id, held] : held_)
    if (held.position != Quantity{})
      gross += in_account(abs(notional(mark(id), held.position, multiplier_of(*held.product))), held.product->currency);
  return gross;
}

void Recorder::add_to_curves(Time at, Money equity) {
  const double number = number_of(equity);
  curve_.add(at.ns, number);
  peak_equity_ = std::max({peak_equity_, number_of(initial_), number});
  if (peak_equity_ > 0) drawdowns_.add(at.ns, number / peak_equity_ - 1);
}

void Recorder::sample(Time at, const Mark& mark) {
  advance_sample_day();
  const Money now = equity(mark);
  if (listeners_.detail >= Detail::statistics) exposure_.add(gross_exposure(mark), now);
  if (listeners_.detail == Detail::report) add_to_curves(at, now);
  if (listeners_.equity)
    listeners_.equity(at, now, other_.cash.empty() ? cash_ : value_of(cash_, {other_.cash, {}}, {}), sample_day_);
  if (!equity_) {
    EquityTerms terms = config_.statistics;
    terms.midnight_ends_day = true;
    terms.daily_drawdowns = listeners_.detail == Detail::report;
    equity_.emplace(terms, initial_);
    no_statistics_.clear();
  }
  if (now <= Money{} && no_statistics_.empty())
    no_statistics_ = "equity was zero or negative at " + exact_iso_time(at) + ", so returns are undefined";
  equity_->add(at, {now, 0}, sample_day_);
}

std::optional<EquityReport> Recorder::drawdown_report() const {
  if (!equity_ || initial_ <= Money{}) return std::nullopt;
  return equity_->report();
}

std::optional<EquityReport> Recorder::equity_report() const {
  if (!no_statistics_.empty()) return std::nullopt;
  return equity_->report();
}

const ProductDefined& Recorder::product(ProductId id) const {
  if (const ProductDefined* known = config_.product(id)) return *known;
  throw std::logic_error("the backtest received a fill for an undefined product. This is a bug. Please report it.");
}

}  // namespace tally::backtest
