// Builds the history of equity and time-weighted returns by applying journal entries in order and sampling valuations. It keeps
// one book for the account (index 0), and one for each investor and signal source. Amounts that are booked late restate the
// earlier returns.
#include "node/views/statements/equity_history.hpp"

#include <algorithm>

#include "market/boundary/possible.hpp"
#include "node/storage/cached_fold.hpp"

namespace tally {
namespace {

constexpr std::size_t equity_read_count = 512;
constexpr Offset last_bar_search_entries = 64;
constexpr std::size_t first_prices_max = 64;

Time last_bar_time(BarTape* tape) {
  const Offset end = tape ? tape->end().value_or(0) : 0;
  Time last;
  if (end > 0)
    read_tape(*tape, end - std::min(end - 1, last_bar_search_entries), [&](const Entry& entry) {
      for (const Event& event : entry.events)
        if (const auto* bar = get_if<BarObserved>(&event.body)) last = std::max(last, bar->closed_at);
    });
  return last;
}

// Whether the event needs up-to-date prices. Using the last sample's prices would make the result depend on the cache, because a
// restored history has sampled at different times.
bool needs_valuation(const Event& event) {
  bool needs = std::holds_alternative<CapitalAllotted>(event.body) || std::holds_alternative<CapitalReleased>(event.body);
  for_each_ledger_change(event.body, [&needs](const LedgerChange& change) {
    needs = needs || (change.cause != ChangeCause::fill && change.cause != ChangeCause::cross);
  });
  return needs;
}

}  // namespace

EquityHistory::EquityHistory()
    : prices_(books_, {}, nullptr),
      lots_(LotMatching::subscription, [this](const LedgerChange& change) { apply_change(change); }),
      late_(books_, prices_, [this](InvestorId investor) { return &book_of(investor).period; }) {
  open_book();
}

bool EquityHistory::is_outdated(const ReportSource& source) {
  const Offset end = source.journal->committed(source.account);
  if (books_.offset == 0 || end < books_.offset) return end < books_.offset;
  ClockHistory newer = clock_history_;
  ValueDates dates = value_dates_;
  for_each_entry(*source.journal, source.account, clock_read_ + 1, end, [&](const Entry& entry) {
    newer.fold(entry);
    for (const Event& event : entry.events)
      if (const auto* moved = get_if<InvestorLedgerUpdated>(&event.body)) note_value_date(dates, *moved, entry.offset);
  });
  if (newer.corrections != clock_history_.corrections || dates != value_dates_) return true;
  clock_history_ = std::move(newer);
  clock_read_ = end;
  return false;
}

void EquityHistory::follow(const ReportSource& source, const std::atomic<bool>& cancelled) {
  prices_.read_from(source.bars.get());
  if (books_.offset == 0) {
    const AccountBooks index = account_books(*source.journal, source.account, {});
    clock_history_ = index.clock;
    value_dates_ = index.value_dates;
    closed_periods_ = index.periods;
    clock_read_ = index.offset;
    clock_ = BookingClock({}, {}, index.clock.corrections);
  }
  bool may_save = books_.offset == 0 && !source.journal_directory.empty() && !source.venue_down;
  if (may_save) resume(source);
  const auto position = [this] { return books_.offset + prices_.progress().tape_next; };
  const auto save_once = [&, resumed_at = position()] {
    if (std::exchange(may_save, false) && position() >= resumed_at + kept_fold::worth_keeping) save(source, {newest_report_slot});
  };
  const Offset end = source.journal->committed(source.account);
  if (books_.offset < end) prices_.read_closing_marks(*source.journal, source.account);
  newest_ = std::max({newest_, now_, last_bar_time(source.bars.get())});
  if (books_.offset < end)
    for (const EntryPtr& last : source.journal->read(source.account, end, 1))
      if (!boundary::is_future(last->at, last->recorded_at)) newest_ = std::max(newest_, last->at);
  while (books_.offset < end) {
    const auto entries =
        source.journal->read(source.account, books_.offset + 1, std::min<Offset>(equity_read_count, end - books_.offset));
    if (entries.empty() || cancelled) return;
    for (const EntryPtr& entry : entries) {
      if (entry->at <= newest_ && newest_ < entry->at + price_delay_ns) save_once();
      if (may_save && position() >= kept_fold::worth_keeping)
        save(source, checkpoint_slots(now_, BookingClock(clock_).advance(*entry), newest_));
      fold(*entry);
    }
  }
  save_once();
  if (now_ != Time{}) follow_bars(source.bars.get());
}

// All reads of bars, which may throw, happen before the first event is applied, so a failed call can be repeated.
void EquityHistory::fold(const Entry& entry) {
  if (provisional_prices_) {
    provisional_prices_.reset();
    samples_.erase_after(now_);
    sampled_through_ = now_;
  }
  const Time at = clock_.advance(entry);
  newest_ = std::max(newest_, at);
  if (started_at_ == Time{}) started_at_ = sampled_through_ = at;
  const auto value = [this](Time date, InvestorId investor) {
    sample_until(date);
    update_prices(prices_, date);
    late_.record_valuation_prices(date);
    for (Book* book : {&book_of(investor), &all_.front()}) book->period.add_valuation(date, books_.offset + 1, prices_);
    now_ = date + 1;
  };
  for_each_value_date(value_dates_, clock_read_, started_at_, now_, at, value);
  sample_until(at);
  if (std::ranges::any_of(entry.events, needs_valuation)) update_prices(prices_, at);
  for (auto window = accruing_.begin(); window != accruing_.end();)
    window = window->advance_to(entry) && samples_.find(window->day_end()) ? window + 1 : accruing_.erase(window);
  now_ = at;
  books_.offset = entry.offset;
  for (const Event& event : entry.events) fold(event.body);
  for (Book* book : assessed_flows_) book->period.revalue_flow(entry.offset, prices_);
  assessed_flows_.clear();
  for (Book* book : fee_recipients_) {
    if (book->period.new_fee_income != Money{}) compact_old_flows(*book);
    book->period.add_fee_flow(now_, entry.offset, prices_);
  }
  fee_recipients_.clear();
  if (corrected_time(clock_history_.corrections, entry) != entry.at) books_.date_prices_by(at);
  for (const auto& [index, since] : restated_) restate_growth(index, since);
  restated_.clear();
}

void EquityHistory::sample_until(Time at) {
  for (Time next = samples_.next_after(sampled_through_, newest_); next <= at; next = samples_.next_after(next, newest_)) {
    samples_.add(sample(prices_, next), newest_);
    const EquitySample* added = samples_.find(next);
    if (added && added->ends_day) accruing_.emplace_back(next, layout_at(closed_periods_, next));
    late_.record_valuation_prices(next, added && added->ends_month);
    sampled_through_ = next;
  }
}

void EquityHistory::fold(const Message& event) {
  if (const auto* product = get_if<ProductDefined>(&event); product && !books_.products.contains(product->product))
    products_.push_back(product->product);
  books_.fold(event);
  late_.begin(event, books_.offset);
  trades_.begin_event(event, books_);
  lots_.fold(event);
  late_.finish(all_.front().period);
  update_source_books(event);
  apply_day_end_accrual(event);
  if (const auto* flow = get_if<InvestorLedgerUpdated>(&event)) {
    late_.record_valuation_prices(now_);
    add_flow(book_of(flow->investor), *flow);
    add_flow(all_.front(), *flow);
  } else if (const auto* reached = get_if<PriceReached>(&event)) {
    books_.record({reached->product, reached->price, reached->source, reached->at, {}});
  } else if (const auto* assessed = get_if<FeesAssessed>(&event)) {
    for (const FeeBalance& row : assessed->rows)
      if (Book& book = book_of(row.investor); book.period.add_assessment(row, assessed->occasion, now_))
        assessed_flows_.push_back(&book);
  } else if (const auto* shortfall = get_if<ShortfallUpdated>(&event); shortfall && shortfall->amount > Money{}) {
    Book& book = book_of(shortfall->investor);
    compact_old_flows(book);
    late_.record_valuation_prices(now_);
    book.period.add_shortfall(now_, books_.offset, shortfall->amount);
  } else if (const auto* closed = get_if<InvestorClosed>(&event)) {
    book_of(closed->investor).period.close(*closed);
  } else if (const auto* version = get_if<StrategyVersionAdopted>(&event)) {
    strategies_[version->strategy] = *version;
  } else if (const auto* sealed = get_if<PeriodClosed>(&event)) {
    close_month(sealed->seal);
  } else if (std::holds_alternative<AccountConfigured>(event)) {
    samples_.set_zone(account_zone(books_));
  }
}

void EquityHistory::apply_change(const LedgerChange& change) {
  const Multiplier multiplier = lots_.multiplier(change.product);
  const std::vector<LateGain> gains = late_.apply_change(change, multiplier, book_of(change.investor).period);
  if (change.row && change.row->earned) fee_recipients_.push_back(&book_of(change.investor));
  if (book_of(change.investor).period.add_change(change, multiplier) != 0 && !books_.marks.contains(change.product))
    books_.record({change.product, change.price, "trade", change.at, {}});
  all_.front().period.portfolio.apply(change, {}, multiplier);
  apply_source_change(change, multiplier, gains);
  trades_.apply_change(change, books_);
}

void EquityHistory::add_flow(Book& book, const InvestorLedgerUpdated& flow) {
  compact_old_flows(book);
  book.period.add_flow(now_, books_.offset, flow, prices_);
  add_to_net_deposits(book, flow.amount);
}

void EquityHistory::add_to_net_deposits(Book& book, Money amount) const {
  book.net_deposits += amount;
  if (book.first_flow.amount == Money{}) {
    book.first_flow = book.period.flows.back();
    if (book.first_flow.role == FlowRole::totals_only) book.first_flow.equity -= amount;
    book.first_prices = product_prices(prices_, first_prices_max);
  } else if (now_ <= std::max(book.first_flow.at, started_at_)) {
    book.first_flow.amount += amount;  // the first point includes all deposits made at that time
  }
}

void EquityHistory::compact_old_flows(Book& book) const {
  std::vector<CashFlow>& flows = book.period.flows;
  for (; flows.size() >= open_flows_max; flows.erase(flows.begin())) book.chain.add(flows.front(), books_.account.minimum_unit);
}

void EquityHistory::open_book() {
  all_.emplace_back();
  subscribe_to_restatements(all_.size() - 1);
}

void EquityHistory::subscribe_to_restatements(std::size_t index) {
  all_[index].period.on_restated = [this, index](const EarningTime& earned, const ValueAt& change) {
    restate_samples(index, earned, change);
  };
}

void EquityHistory::restate_samples(std::size_t index, const EarningTime& earned, const ValueAt& change) {
  for (EquitySample& one : samples_.after(earned.from)) {
    if (index >= one.books.size()) continue;
    SampledEquity& book = one.books[index];
    if (earned.kind == EarningKind::fee && one.entry < earned.entry) {
      book.accrued_late += sampled_units(change(one.at));
      continue;
    }
    book.late += sampled_units(change(one.at));
    // Drop the estimated fee, because it may stem from the error that was just corrected.
    if (std::abs(book.late) >= std::abs(book.unassessed_fee)) book.unassessed_fee = 0;
  }
  Time& since = restated_.try_emplace(index, earned.from).first->second;
  since = std::min(since, earned.from);
}

// Recomputes the samples' returns. A sample precedes the cash flows of the same instant. A sample older than all retained flows
// keeps its return.
void EquityHistory::restate_growth(std::size_t index, Time since) {
  const std::vector<CashFlow>& flows = all_[index].period.flows;
  if (flows.empty()) return;
  const Money unit = books_.account.minimum_unit;
  GrowthChain chain = all_[index].chain;
  auto flow = flows.begin();
  for (EquitySample& one : samples_.after(std::max(since, flow->at))) {
    for (; flow != flows.end() && flow->at < one.at; ++flow) chain.add(*flow, unit);
    if (index >= one.books.size()) continue;
    SampledEquity& book = one.books[index];
    const Money net = Money::from_units(static_cast<Int128>(book.equity - book.unassessed_fee + book.late));
    book.growth = chain.growth(net, unit).value_or(NAN);
  }
}

EquityHistory::Book& EquityHistory::book_of(InvestorId investor) {
  const auto [index, added] = book_index_.try_emplace(investor, all_.size());
  if (added) open_book();
  return all_[index->second];
}

void EquityHistory::follow_bars(BarTape* tape) {
  if (!provisional_prices_) provisional_prices_.emplace(prices_);
  provisional_prices_->read_from(tape);
  while (true) {
    const Time next = samples_.next_after(std::max(sampled_through_, now_), newest_);
    const Time reached = provisional_prices_->bars_end(next);
    if (reached < next) {
      latest_ = sample(*provisional_prices_, std::max(now_, reached));
      return;
    }
    newest_ = std::max(newest_, next);
    samples_.add(sample(*provisional_prices_, next), newest_);
    sampled_through_ = next;
  }
}

void EquityHistory::update_prices(ValuationPrices& prices, Time at) const {
  for (const ValuationPrice& bar : prices.newer_bars(at, products_)) prices.apply(bar);
}

// Returns prices per original (pre-split) share, so that a split does not look like a loss.
std::vector<double> EquityHistory::product_prices(const ValuationPrices& prices, std::size_t count_max) const {
  std::vector<double> all(std::min(products_.size(), count_max));
  for (std::size_t i = 0; i < all.size(); ++i) {
    all[i] = static_cast<double>(prices.price(products_[i]).price.units());
    if (const auto splits = books_.splits.find(products_[i]); splits != books_.splits.end())
      for (const BookedSplit& split : splits->second)
        all[i] *= static_cast<double>(split.new_shares) / static_cast<double>(split.old_shares);
  }
  return all;
}

EquitySample EquityHistory::sample(ValuationPrices& prices, Time at) const {
  update_prices(prices, at);
  EquitySample sample{at, {}, product_prices(prices, products_.size()), books_.offset};
  sample.books.reserve(all_.size());
  const Money unit = books_.account.minimum_unit;
  for (const Book& book : all_) {
    GrowthChain chain = book.chain;
    for (const CashFlow& flow : book.period.flows) chain.add(flow, unit);
    const Money equity = book.period.portfolio.value(prices).equity();
    const Money net = book.period.performance_fee.rate == Ratio{} ? equity : book.period.net_equity(prices);
    sample.books.push_back({sampled_units(equity), sampled_units(book.net_deposits), chain.growth(net, unit).value_or(NAN),
                            sampled_units(equity - net)});
  }
  return sample;
}

std::optional<std::size_t> EquityHistory::index_of(const EquityQuery& query) const {
  const auto find = [](const auto& index, auto id) { return index.contains(id) ? std::optional(index.at(id)) : std::nullopt; };
  if (query.source) return find(source_index_, *query.source);
  if (!query.investor) return 0;
  return find(book_index_, *query.investor);
}

std::vector<EquityChartPoint> EquityHistory::points(const EquityQuery& query) const {
  if (!latest_ || !knows(query)) return {};
  const std::size_t index = *index_of(query);
  const CashFlow& first = all_[index].first_flow;
  const auto product =
      static_cast<std::size_t>(std::ranges::find(products_, query.benchmark.value_or(ProductId())) - products_.begin());
  const auto price_in = [&](const std::vector<double>& prices) { return product < prices.size() ? prices[product] : 0; };

  struct Valuation {
    Time at;
    SampledEquity book;
    double price = 0;
  };
  std::vector<Valuation> chosen;
  const auto add_valuation = [&](const Valuation& one) {
    if (query.to && one.at > *query.to) return;
    if (query.from && one.at <= *query.from) chosen.clear();
    chosen.push_back(one);
  };
  const auto add_sample = [&](const EquitySample& one) {
    if (index < one.books.size()) add_valuation({one.at, one.books[index], price_in(one.prices)});
  };
  const Time opened_at = std::max(first.at, started_at_);
  const double deposit = sampled_units(first.amount);
  if (deposit > 0)
    add_valuation({opened_at, {sampled_units(first.equity) + deposit, deposit, 1}, price_in(all_[index].first_prices)});
  for (const EquitySample& one : samples_.all())
    if (one.at > opened_at && one.at < latest_->at) add_sample(one);
  if (!chosen.empty() && chosen.back().at == latest_->at) chosen.pop_back();
  add_sample(*latest_);

  std::vector<EquityChartPoint> points;
  double first_growth = NAN, first_price = 0;
  const Money unit = books_.account.minimum_unit;
  for (const Valuation& one : chosen) {
    if (std::isnan(first_growth)) first_growth = one.book.growth;
    if (first_price <= 0) first_price = one.price;
    points.push_back({one.at, sampled_money(one.book.equity, unit), sampled_money(one.book.net_deposits, unit),
                      first_growth > 0 ? return_of_growth(one.book.growth / first_growth) : std::nullopt,
                      first_price > 0 ? return_of_growth(one.price / first_price) : std::nullopt});
  }
  return points;
}

}  // namespace tally
