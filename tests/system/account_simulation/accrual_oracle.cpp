// An independent model of daily interest, borrow fees and lending income, against which the accounting simulation checks the
// account's bookings. Rates use a 360-day year. A "posting" is the broker's actual charge or credit for a period.
#include "tests/system/account_simulation/accrual_oracle.hpp"

#include <algorithm>
#include <cmath>

#include "market/calendar/civil_day.hpp"

namespace tally::account_simulation {
namespace {

using HolderAmounts = std::map<std::pair<InvestorId, SubscriptionId>, long double>;

long double sum_of_holders(const HolderAmounts& amounts) {
  long double sum = 0;
  for (const auto& [holder, amount] : amounts) sum += amount;
  return sum;
}

long double to_whole_cents(long double amount) { return std::round(amount * (100 + 1e-13L)) / 100; }

// Divides `amount` pro rata among the holders whose weight has the sign of the total, and adds the parts to `shares`.
void share_by_net_side(long double amount, const HolderAmounts& weights, HolderAmounts& shares) {
  const long double net = sum_of_holders(weights);
  long double side = 0;
  for (const auto& [holder, weight] : weights) side += weight * net > 0 ? weight : 0;
  for (const auto& [holder, weight] : weights)
    if (weight * net > 0) shares[holder] += amount * weight / side;
}

HolderAmounts interest_of_day(const HolderAmounts& balances, const InterestTerms& terms) {
  const long double net = sum_of_holders(balances),
                    rate = as_long_double(net < -1e-9L ? terms.debit_rate : terms.credit_rate) / 360;
  HolderAmounts amounts;
  for (const auto& [holder, balance] : balances) amounts[holder] = balance * rate;
  const long double paid = to_whole_cents(rate * (net < 0 ? net : std::max(net - as_long_double(terms.threshold), 0.0L)));
  share_by_net_side(paid - net * rate, balances, amounts);
  return amounts;
}

// The fee is charged on the net short position's collateral: 102 % of the price, rounded up to a whole unit.
HolderAmounts borrow_fee_of_day(const HolderAmounts& positions, Price price, Ratio rate) {
  const long double collateral = std::ceil(as_long_double(price) * 1.02L - 1e-12L) * std::min(sum_of_holders(positions), 0.0L);
  HolderAmounts amounts;
  share_by_net_side(to_whole_cents(collateral * as_long_double(rate) / 360), positions, amounts);
  return amounts;
}

bool is_debit_day(const HolderAmounts& day) { return sum_of_holders(day) < -0.005L; }

}  // namespace

std::vector<InterestTerms> AccrualOracle::interest_terms() {
  return {{"", Ratio::parse("0.04"), Ratio::parse("0.065"), Money::whole(10'000)}, {euro, {}, Ratio::parse("0.05")}};
}

std::optional<Ratio> AccrualOracle::borrow_rate(ProductId product) {
  return product == acme || product == euro_share ? std::optional(Ratio::parse("0.12")) : std::nullopt;
}

// Accrued interest and fees move cash when they are booked, and a dividend on its pay date.
void AccrualOracle::on_event(const Message& event, Time at) {
  if (const auto* recorded = get_if<FactRecorded>(&event)) pay_dates_[recorded->number] = recorded->fact->pay_at;
  for_each_ledger_change(event, [&](const LedgerChange& change) {
    const Holder holder{change.investor, change.subscription};
    const std::string currency(change.currency);
    Time value_at = change.effective_at;
    if (change.row && pay_dates_[change.fact]) value_at = std::max(value_at, std::min(*pay_dates_[change.fact], at));
    const bool accrues = has_rates_ && is_accrual(change);
    if (value_at == Time{} || accrues || (change.row && change.fact == 0)) value_at = at;
    changes_.insert(
        {value_at, {holder, change.product, currency, change.base_currency.empty() ? change.quantity : Quantity{}, change.cash}});
    if (!change.base_currency.empty()) changes_.insert({value_at, {holder, {}, euro, {}, Money::parse(change.quantity.text())}});
    for (auto& [fact, booked] : period_amounts_)
      if (fact.kind == change.kind && fact.product == change.product && fact.effective_at == change.effective_at)
        booked[holder] += as_long_double(change.cash + change.unpaid);
    if (accrues) booked_[{change.product, currency}][holder] += as_long_double(change.cash + change.unpaid);
    cached_amounts_.reset();
  });
}

void AccrualOracle::end_day(Time midnight) {
  for (const ProductDefined& product : accounting_universe().products)
    closing_prices_[midnight][product.product] = broker_.price(product.product);
  cached_amounts_.reset();
}

void AccrualOracle::for_each_day(const std::function<void(Time, DayBooks&)>& visit) const {
  const auto owner_of = [](const Holder& holder, const std::string& currency) {
    return currency.empty() ? Holder{holder.first, {}} : holder;
  };
  std::map<std::string, Amounts> cash;
  std::map<ProductId, Amounts> positions;
  auto next = changes_.begin();
  for (const auto& [end, prices] : closing_prices_) {
    for (; next != changes_.end() && next->first < end; ++next) {
      const Change& change = next->second;
      cash[change.currency][owner_of(change.holder, change.currency)] += as_long_double(change.cash);
      if (change.quantity != Quantity{}) positions[change.product][change.holder] += as_long_double(change.quantity);
    }
    DayBooks day{cash, positions};
    for (const auto& [product, held] : positions) {
      const ProductDefined& terms = accounting_universe().definition(product);
      const long double unit_value = as_long_double(traded_value(product, prices.at(product), Quantity::whole(1)));
      for (const auto& [holder, position] : held)
        if (terms.margin || (position < 0 && !terms.contract))
          day.balances[terms.currency][owner_of(holder, terms.currency)] += position * unit_value;
    }
    visit(end, day);
  }
}

std::map<AccrualOracle::AccrualKey, AccrualOracle::AmountsByDay> AccrualOracle::daily_amounts() const {
  std::map<AccrualKey, AmountsByDay> all;
  if (!has_rates_) return all;
  for_each_day([&](Time end, DayBooks& day) {
    for (const auto& [product, held] : day.positions)
      if (const auto rate = borrow_rate(product))
        all[{product, accounting_universe().definition(product).currency}][end] =
            borrow_fee_of_day(held, closing_prices_.at(end).at(product), *rate);
    for (const InterestTerms& terms : interest_terms())
      all[{{}, terms.currency}][end] = interest_of_day(day.balances[terms.currency], terms);
  });
  return all;
}

// Each day is weighted by the account's net balance or market value, if that has the same sign as the amount. The holders with
// that sign share the day's weight.
AccrualOracle::Amounts AccrualOracle::shares_of(const AccountFact& fact) const {
  const long double amount = as_long_double(*fact.broker_amount);
  Amounts weights, shares;
  for_each_day([&](Time end, DayBooks& day) {
    if (end <= *fact.period_from || end > fact.effective_at) return;
    const Amounts& held = fact.product.empty() ? day.balances[fact.currency] : day.positions[fact.product];
    const long double net =
        sum_of_holders(held) * (fact.product.empty() ? 1 : as_long_double(closing_prices_.at(end).at(fact.product)));
    if (net * amount > 1e-6L) share_by_net_side(std::abs(net), held, weights);
  });
  share_by_net_side(amount, weights, shares);
  return shares;
}

bool AccrualOracle::expect_period_amount(const AccountFact& fact) {
  if (shares_of(fact).empty()) return false;
  period_amounts_.push_back({fact});
  return true;
}

// The difference between a posted debit or credit and its accruals counts on the last day of the period. A posting with only one
// line replaces the accruals of all days.
const std::map<AccrualOracle::AccrualKey, AccrualOracle::AmountsByDay>& AccrualOracle::posted_amounts() const {
  if (cached_amounts_) return *cached_amounts_;
  std::map<AccrualKey, AmountsByDay>& all = cached_amounts_.emplace(daily_amounts());
  for (const Posting& posting : postings_) {
    AmountsByDay& days = all[posting.accrual_key];
    std::map<bool, Amounts> sides;
    for (auto day = days.upper_bound(posting.from); day != days.upper_bound(posting.to); ++day)
      for (const auto& [holder, amount] : day->second)
        sides[posting.amounts.size() == 1 ? posting.amounts.begin()->first : is_debit_day(day->second)][holder] += amount;
    for (const auto& [is_debit, amount] : posting.amounts) {
      const long double accrued = sum_of_holders(sides[is_debit]);
      if (std::abs(accrued) < 1e-9L)  // a correction has left no net side, so both sides share the posting
        for (auto& [holder, weight] : sides[is_debit]) weight = std::abs(weight);
      share_by_net_side(amount - accrued, sides[is_debit], days[posting.to]);
    }
  }
  return all;
}

std::vector<AccountFact> AccrualOracle::post(const AccrualKey& accrual_key, std::int64_t percent) {
  if (closing_prices_.empty()) return {};
  Posting posting{accrual_key, closing_prices_.begin()->first + -ns_per_day, {}};
  for (const Posting& earlier : postings_)
    if (earlier.accrual_key == accrual_key) posting.from = earlier.to;
  const AmountsByDay days = daily_amounts()[accrual_key];
  for (auto close = closing_prices_.upper_bound(posting.from); close != closing_prices_.end(); ++close) {
    posting.to = close->first;
    if (const auto day = days.find(posting.to); day != days.end() && std::abs(sum_of_holders(day->second)) > 0.005L)
      posting.amounts[is_debit_day(day->second)] += sum_of_holders(day->second);
    if (civil_day(posting.to.ns / ns_per_day).day == 1) break;
  }
  std::vector<AccountFact> lines;
  for (auto& [is_debit, amount] : posting.amounts) {
    AccountFact& line = lines.emplace_back(AccountFact{accrual_key.first.empty() ? FactKind::interest : FactKind::borrow_fee,
                                                       posting.to,
                                                       accrual_key.first,
                                                       accrual_key.second,
                                                       {},
                                                       posting.from});
    line.broker_amount = fraction_of(one_cent, std::llround(amount * static_cast<long double>(percent)), 1);
    amount = as_long_double(*line.broker_amount);
  }
  if (posting.to != Time{}) postings_.push_back(posting);
  cached_amounts_.reset();
  return lines;
}

void AccrualOracle::check() const {
  std::map<AccrualKey, Amounts> errors = booked_;
  for (const auto& [accrual_key, days] : posted_amounts())
    for (const auto& [end, day] : days)
      for (const auto& [holder, amount] : day) errors[accrual_key][holder] -= amount;
  for (const auto& [accrual_key, amounts] : errors)
    for (const auto& [holder, error] : amounts)
      if (std::abs(error) > 1e-6L)
        violate("interest and borrow fees follow each day's balances", holder.first, holder.second, "has", std::to_string(error),
                "too much in", accrual_key.first, accrual_key.second);
  for (auto [fact, surplus] : period_amounts_) {
    const Amounts shares = shares_of(fact);
    // If a correction has left no balance of the amount's sign, the earlier shares stay.
    if (shares.empty()) surplus = {{{}, sum_of_holders(surplus) - as_long_double(*fact.broker_amount)}};
    for (const auto& [holder, share] : shares) surplus[holder] -= share;
    for (const auto& [holder, error] : surplus)
      if (std::abs(error) > 1e-6L)
        violate("an amount without a rate is shared by each day's balances", holder.first, holder.second, "has",
                std::to_string(error), "too much of the", boost::describe::enum_to_string(fact.kind, "?"), fact.product);
  }
}

long double AccrualOracle::expected(InvestorId investor, Time until, long double euro_rate) const {
  long double sum = 0;
  for (const auto& [accrual_key, days] : posted_amounts())
    for (auto day = days.begin(); day != days.end() && day->first <= until; ++day)
      for (const auto& [holder, amount] : day->second)
        if (holder.first == investor) sum += amount * (accrual_key.second.empty() ? 1 : euro_rate);
  return sum;
}

long double AccrualOracle::booked(InvestorId investor, long double euro_rate) const {
  long double sum = 0;
  for (const auto& [accrual_key, amounts] : booked_)
    for (const auto& [holder, amount] : amounts)
      if (holder.first == investor) sum += amount * (accrual_key.second.empty() ? 1 : euro_rate);
  return sum;
}

}  // namespace tally::account_simulation
