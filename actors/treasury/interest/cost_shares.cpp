// Allocates interest, borrow fees and account charges among investors, by their end-of-day balances over the billing period. A
// "fact" is such a payment or a corporate action, and a "posting" is the broker's report of the actual amount.
#include "actors/treasury/interest/cost_shares.hpp"

#include <algorithm>

#include "actors/treasury/books.hpp"
#include "actors/treasury/periods/calendar.hpp"
#include "actors/treasury/facts/fact_booking.hpp"
#include "actors/treasury/facts/lending.hpp"

namespace tally {
namespace {

constexpr std::int64_t period_days_max = 3'660;

Time period_day_end(const CostPeriod& period, std::uint32_t day) {
  return period.from + static_cast<std::int64_t>(Int128{period.to - period.from} * (day + 1) / period.days);
}

// Returns the time of the previous period's posting. Nearby postings are skipped, because a broker may post several lines for one
// period on one day, and its debit and credit interest some days apart.
std::optional<Time> previous_posting(const TreasuryState& state, const AccountFact& fact) {
  std::optional<Time> previous;
  find_fact(state.facts, fact.product, [&](const FactRecord& record) {
    const AccountFact& other = record.fact;
    const bool same_side = (other.broker_amount > Money{}) == (fact.broker_amount > Money{});
    const bool is_earlier = other.effective_at + (same_side ? ns_per_day / 2 : 20 * ns_per_day) <= fact.effective_at;
    if (other.kind == fact.kind && other.currency == fact.currency && !other.investor && is_earlier)
      previous = std::max(previous.value_or(other.effective_at), other.effective_at);
    return false;
  });
  return previous;
}

// `at` less the length of the previous calendar month.
Time month_before(const TreasuryState& state, Time at) {
  const std::int64_t month = month_number(state, at) - 1;
  std::int64_t days = 0;
  for (std::int64_t days_back = 0; days_back <= 62; ++days_back)
    days += month_number(state, at + -days_back * ns_per_day) == month ? 1 : 0;
  return at + -days * ns_per_day;
}

// Accruals start on the first day with a non-zero amount. A backdated change may give earlier days of that month an amount too.
Time first_unposted_day(const TreasuryState& state, const AccountFact& fact, Time first_accrued) {
  Time posted{INT64_MIN};
  find_fact(state.facts, fact.product, [&](const FactRecord& record) {
    const AccountFact& other = record.fact;
    if (other.kind == fact.kind && other.currency == fact.currency && !other.investor &&
        other.effective_at < first_accrued + ns_per_day)
      posted = std::max({posted, other.effective_at, record.period ? record.period->to : posted});
    return false;
  });
  constexpr std::int64_t half_day = ns_per_day / 2;
  const std::int64_t month = month_number(state, first_accrued + half_day);
  Time from = first_accrued;
  while (from > posted && month_number(state, from + -half_day) == month) from = from + -ns_per_day;
  return from;
}

// The days whose accruals a posting replaces.
std::optional<std::pair<Time, Time>> accrued_days(const TreasuryState& state, const AccountFact& fact) {
  if (const auto existing = state.facts.records.find(same_fact(state.facts, fact)); existing != state.facts.records.end()) {
    const FactRecord& record = existing->second;
    return record.accrued ? std::optional(std::pair(*record.fact.period_from, record.fact.effective_at)) : std::nullopt;
  }
  const auto open = state.facts.accruals.find({fact.kind, fact.product, fact.currency});
  if (state.facts.accrued.began || open == state.facts.accruals.end() || open->second.from >= fact.effective_at || !state.day_end)
    return std::nullopt;
  const Time next = state.waiting.ends.empty() ? *state.day_end : *state.waiting.ends.begin();
  return std::pair(open->second.from, std::max(open->second.from, next + -ns_per_day));
}

// A price that was adjusted by a corporate action that has since been reversed. The accruals of the days in [first_day,
// restored_day) used it, unless a newer price had arrived.
struct MistakenPrice {
  PeriodMark mark{};
  std::uint32_t first_day = 0;
  std::uint32_t restored_day = 0;
};

// The reversal is identified as the first backdated change to the fact's positions that carries the fact's date.
std::vector<MistakenPrice> mistaken_prices(const TreasuryState& state, const CostPeriod& period) {
  std::vector<MistakenPrice> prices;
  for (const auto& [serial, booking] : state.bookings.kept) {
    if (!booking.reversed_by || booking.id.kind != BookingKind::fact || booking.marks.empty()) continue;
    const auto record = state.facts.records.find(booking.id.number);
    if (record == state.facts.records.end()) continue;
    const std::uint32_t dated = period_day_of(period, record->second.fact.effective_at),
                        first = period_day_of(period, booking.at);
    std::uint32_t restored = UINT32_MAX;
    for (const PeriodChange& change : period.changes)
      if (change.day == dated && change.booked_day > first && change.quantity != Quantity{} &&
          booking.rows.contains({change.investor, change.subscription}))
        restored = std::min(restored, change.booked_day);
    for (const auto& [product, mark] : booking.marks)
      if (restored != UINT32_MAX && mark.price_after && mark.price_after != mark.price)
        prices.push_back({{product, mark.priced_after, *mark.price_after}, first, restored});
  }
  return prices;
}

// Visits the books at the end of each day. `first_day` selects whether a change counts from its effective day or its booking day.
// A product without a recorded mark is valued at its current price.
void for_each_period_day(const TreasuryState& state, const CostPeriod& period, std::uint32_t PeriodChange::*first_day,
                         const VisitDay& visit) {
  TreasuryState books = empty_books(state);
  std::vector<PeriodChange> changes = period.changes;
  std::ranges::stable_sort(changes, {}, first_day);
  auto change = changes.begin();
  auto mark = period.marks.begin();
  std::map<ProductId, PeriodMark> marks;
  const auto mistakes = first_day == &PeriodChange::booked_day ? mistaken_prices(state, period) : std::vector<MistakenPrice>();
  for (std::uint32_t day = 0; day < period.days; ++day) {
    const Time end = period_day_end(period, day);
    for (; change != changes.end() && (*change).*first_day <= day; ++change) book_period_change(state, *change, books);
    for (; mark != period.marks.end() && mark->at <= end; ++mark) {
      marks[mark->product] = *mark;
      if (mark->rate != Price{}) books.rates[books.markets[mark->product].terms.currency].price = mark->rate;
    }
    for (const auto& [product, newest] : marks) {
      books.markets[product].price = split_adjusted_price_at(state, newest, end);
      books.markets[product].priced_at = newest.at;
    }
    for (const MistakenPrice& mistake : mistakes)
      if (const auto newest = marks.find(mistake.mark.product);
          mistake.first_day <= day && day < mistake.restored_day && newest != marks.end() && newest->second.at <= mistake.mark.at)
        books.markets[newest->first].price = mistake.mark.price;
    visit(books, end);
  }
}

// Returns each holder's signed weight for one day: equity, interest-bearing balance or market value, depending on the fact's
// kind.
std::vector<FactHolder> day_balances(const TreasuryState& books, const AccountFact& fact) {
  if (fact.kind == FactKind::interest) return interest_balances(books, fact.currency);
  if (fact.kind == FactKind::lending_income) return lent_values(books, fact.product);
  std::vector<FactHolder> holders = present_holders(books, fact.product);
  for (FactHolder& holder : holders) {
    const HeldMarket& market = books.markets.at(fact.product);
    holder.weight = notional(market.price > Price{} ? *market.price : Price::whole(1), holder.position);
  }
  if (fact.kind == FactKind::account_charge)
    for (const auto& [investor, index] : books.account_index)
      holders.push_back({investor, {}, {}, std::max(equity_of(books, index), Money{})});
  return holders;
}

// Allocates the day's net balance among the holders whose balance has the sign `side`, if the net balance has that sign too.
void add_net_balance(const std::vector<FactHolder>& balances, int side, HolderWeights& weights) {
  Money net, gross;
  for (const FactHolder& holder : balances) {
    net += holder.weight;
    if (sign(holder.weight) == side) gross += holder.weight;
  }
  for (const FactHolder& holder : balances)
    if (sign(net) == side && sign(holder.weight) == side)
      weights[{holder.investor, holder.subscription}] += prorated(abs(net), abs(holder.weight), abs(gross));
}

}  // namespace

std::vector<FactHolder> weighted_holders(const HolderWeights& weights, std::int64_t divisor) {
  std::vector<FactHolder> holders;
  for (const auto& [holder, weight] : weights)
    if (weight != Money{}) holders.push_back({holder.first, holder.second, {}, Money::from_units(weight.units() / divisor)});
  return holders;
}

TreasuryState empty_books(const TreasuryState& state) {
  TreasuryState books;
  books.currency = state.currency;
  books.minimum_unit = state.minimum_unit;
  books.interest = state.interest;
  books.rates = state.rates;
  for (const auto& [product, market] : state.markets)
    books.markets[product] = {market.price, {}, market.multiplier, 0, {}, market.terms};
  return books;
}

void book_period_change(const TreasuryState& state, const PeriodChange& change, TreasuryState& books) {
  if (change.subscription.empty()) {
    InvestorAccount& account = books.accounts[open_account(books, change.investor)];
    account.cash += change.cash;
    account.unpaid += change.unpaid;
    return;
  }
  const SubscriptionIndex index = open_subscription(books, change.subscription, change.investor);
  book_unpaid(books, index, change.currency, change.unpaid, {});
  book_subscription_cash(books, index, change.currency, change.cash, {});
  ProductId& product = books.subscriptions[index].product;
  if (product.empty() && state.subscription_index.contains(change.subscription))
    product = state.book_of(change.subscription).product;
  if (change.quantity == Quantity{}) return;
  HolderLedger(books, change.product, {}, change.currency).book(change.subscription, change.investor, change.quantity, {});
  if (books.markets.at(change.product).holders.at(change.subscription).position != Quantity{}) product = change.product;
}

DailyBooks days_of(const TreasuryState& state, const CostPeriod& period) {
  return [&](const VisitDay& visit) { for_each_period_day(state, period, &PeriodChange::day, visit); };
}

int side_of_posting(const AccountFact& fact) {
  if (fact.kind != FactKind::interest) return fact.kind == FactKind::borrow_fee ? -1 : 1;
  if (fact.symbol == "credit" || fact.symbol == "debit") return fact.symbol == "credit" ? 1 : -1;
  return fact.broker_amount < Money{} ? -1 : 1;
}

bool is_period_cost(const AccountFact& fact) {
  return fact.kind == FactKind::borrow_fee ||
         (!fact.investor &&
          (fact.kind == FactKind::account_charge || fact.kind == FactKind::interest || fact.kind == FactKind::lending_income));
}

bool needs_historical_price(const AccountFact& fact) {
  return !fact.price && (fact.kind == FactKind::split || (fact.kind == FactKind::funding && fact.rate));
}

CostPeriod cost_period_of(const TreasuryState& state, const AccountFact& fact, bool includes_end) {
  CostPeriod period{fact.period_from.value_or(fact.effective_at), fact.effective_at + (includes_end ? 1 : 0)};
  if (const auto accrued = accrued_days(state, fact)) {
    period.from = first_unposted_day(state, fact, accrued->first);
    period.to = accrued->second;
  } else if (!fact.period_from && fact.kind != FactKind::account_charge) {
    period.assumed = true;
    period.from = previous_posting(state, fact).value_or(month_before(state, fact.effective_at));
  }
  period.days = static_cast<std::uint32_t>(
      std::clamp<std::int64_t>((period.to - period.from + ns_per_day / 2) / ns_per_day, 1, period_days_max));
  return period;
}

Time period_start(const TreasuryState& state, const AccountFact& fact, const CostPeriod& period) {
  return period.assumed ? std::max(period.from, previous_posting(state, fact).value_or(period.from)) : period.from;
}

std::uint32_t period_day_of(const CostPeriod& period, Time at) {
  if (at >= period.to) return period.days;
  if (at < period.from) return 0;
  const auto day = static_cast<std::uint32_t>(Int128{at - period.from} * period.days / (period.to - period.from));
  return at < period_day_end(period, day) ? day : day + 1;
}

void PeriodChangeSums::add(const accounting::DatedChange& change, Time booked_at) {
  const std::uint32_t day = period_day_of(period_, change.at);
  if (day == period_.days) return;
  // Only the delivered shares show for how long a spin-off has lowered the product's price.
  const bool concerns_product = fact_.product.empty() || change.product == fact_.product || change.kind == FactKind::spin_off;
  const bool by_positions = fact_.kind == FactKind::borrow_fee || fact_.kind == FactKind::lending_income;
  if (by_positions && (!concerns_product || change.quantity == Quantity{})) return;
  if (fact_.kind == FactKind::interest && change.currency != fact_.currency) return;
  // The reversal of a transfer corrects the accruals itself.
  const std::uint32_t booked = change.cause == ChangeCause::transfer ? day : std::max(day, period_day_of(period_, booked_at));
  const bool is_investor_level_cash = change.quantity == Quantity{} && change.currency.empty();
  const PeriodChange place{day,
                           booked,
                           change.investor,
                           is_investor_level_cash ? SubscriptionId{} : change.subscription,
                           change.quantity == Quantity{} ? ProductId{} : change.product,
                           change.currency};
  PeriodChange& sum =
      sums_.try_emplace({day, booked, place.investor, place.subscription, place.product, place.currency}, place).first->second;
  sum.quantity += change.quantity;
  if (!by_positions) sum.cash += change.cash;
  if (fact_.kind == FactKind::account_charge) sum.unpaid += change.unpaid;
}

std::vector<PeriodChange> PeriodChangeSums::changes() const {
  std::vector<PeriodChange> all;
  for (const auto& [place, sum] : sums_)
    if (sum.quantity != Quantity{} || sum.cash != Money{} || sum.unpaid != Money{}) all.push_back(sum);
  return all;
}

std::vector<FactHolder> period_holders(const TreasuryState& state, const AccountFact& fact, const CostPeriod& period) {
  const Time start = period_start(state, fact, period);
  return holders_of_days(fact, side_of_posting(fact), [&](const VisitDay& visit) {
    days_of(state, period)([&](const TreasuryState& books, Time end) {
      if (end > start || end == period.to) visit(books, end);
    });
  });
}

// Weights the holders by the account's net balance. The broker's settled balances may differ from the books, so the net balance
// may never have had the sign `side`. The gross balances with that sign are then used. If there were none either, the interest
// rate was negative or the amount is a refund.
std::vector<FactHolder> holders_of_days(const AccountFact& fact, int side, const DailyBooks& each_day) {
  const bool is_interest = fact.kind == FactKind::interest;
  HolderWeights net, gross, all;
  std::int64_t days = 0;
  each_day([&](const TreasuryState& books, Time) {
    ++days;
    const std::vector<FactHolder> balances = day_balances(books, fact);
    add_net_balance(balances, side, net);
    for (const FactHolder& holder : balances) {
      if (sign(holder.weight) == side) gross[{holder.investor, holder.subscription}] += abs(holder.weight);
      if (is_interest) all[{holder.investor, holder.subscription}] += holder.weight;
    }
  });
  if (is_interest && (fact.rate || gross.empty())) return weighted_holders(all, std::max<std::int64_t>(days, 1));
  return weighted_holders(net.empty() ? gross : net);
}

std::vector<FactHolder> missed_accruals(const TreasuryState& state, const AccountFact& fact, const CostPeriod& period,
                                        const VisitAccrual& visit) {
  const accounting::AllocationTerms terms = allocation_terms(state, fact);
  const auto rates = std::ranges::find_if(state.interest, [&](const InterestTerms& one) {
    return one.days_per_year > 0 && (one.currency == state.currency ? "" : one.currency) == fact.currency;
  });
  HolderWeights missed;
  for (const auto first_day : {&PeriodChange::day, &PeriodChange::booked_day})
    for_each_period_day(state, period, first_day, [&](const TreasuryState& books, Time end) {
      const std::vector<FactHolder> holders = day_balances(books, fact);
      std::vector<Money> amounts;
      if (fact.kind == FactKind::interest && rates != state.interest.end())
        amounts = accounting::daily_interest(holders, *rates, terms.unit);
      if (const auto market = books.markets.find(fact.product); market != books.markets.end() && market->second.terms.borrow_rate)
        amounts = accounting::daily_borrow_fee(holders, market->second.price.value_or(Price{}), *market->second.terms.borrow_rate,
                                               terms);
      for (std::size_t i = 0; i < amounts.size(); ++i) {
        const Money amount = first_day == &PeriodChange::day ? amounts[i] : -amounts[i];
        missed[{holders[i].investor, holders[i].subscription}] += amount;
        visit(end, holders[i], amount);
      }
    });
  return weighted_holders(missed);
}

// Adjusts the mark for the booked stock splits that took effect before `until`.
Price split_adjusted_price_at(const TreasuryState& state, const PeriodMark& mark, Time until) {
  Price price = mark.price;
  const auto listed = state.facts.by_product.find(mark.product);
  if (listed == state.facts.by_product.end()) return price;
  for (const std::uint64_t number : listed->second.numbers) {
    const FactRecord& record = state.facts.records.at(number);
    const AccountFact& fact = record.fact;
    if (is_booked(record) && fact.kind == FactKind::split && mark.at <= fact.effective_at && fact.effective_at < until)
      price = price_after_split(price, fact.new_shares, fact.old_shares);
  }
  return price;
}

}  // namespace tally
