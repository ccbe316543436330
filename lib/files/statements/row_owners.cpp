// Determines who bears a cash row of a broker's statement. A borrow fee is divided among the shorted products, a commission among
// its fills, and a transfer fee is charged to the investor who made the transfer. A "fact" is the booked record of such a
// payment.
#include "files/statements/row_owners.hpp"

#include <algorithm>
#include <cctype>

#include "files/time_text.hpp"

namespace tally {
namespace {

using PartWeights = std::map<std::string, Money>;  // by product or execution id

// Sums the end-of-day market values of a short position over the period.
Money short_value_days(const ComparedHistory& history, Time from, Time to, Multiplier multiplier) {
  Money sum;
  Quantity position;
  auto change = history.changes.begin();
  for (Time end = from + ns_per_day; end < to + ns_per_day / 2; end = end + ns_per_day) {
    for (; change != history.changes.end() && change->first < end; ++change) position += change->second;
    if (position >= Quantity{}) continue;
    auto mark = history.marks.upper_bound(end);
    if (mark != history.marks.begin()) --mark;
    sum += abs(notional(mark == history.marks.end() ? Price::whole(1) : mark->second, position, multiplier));
  }
  return sum;
}

// Weights for allocating a borrow fee. A product with a borrow rate is weighted by the fee that this rate implies. The other
// products share the remainder by market value.
PartWeights borrow_fee_weights(const AccountFact& fee, const ComparedBooks& books) {
  const Time from = fee.period_from.value_or(fee.effective_at + -31 * ns_per_day);
  PartWeights weights, unrated;
  Money unallocated = abs(*fee.broker_amount), unrated_value;
  for (const auto& [id, product] : books.products) {
    const auto history = books.histories.find(id);
    if (history == books.histories.end() || product.contract || product.margin) continue;
    if (books.currency_of({.effective_at = {}, .product = id}) != books.currency_of(fee)) continue;
    const Money value = short_value_days(history->second, from, fee.effective_at, multiplier_of(product));
    const std::string name(id.text());
    if (value == Money{}) continue;
    if (product.borrow_rate > Ratio{} && fee.broker_amount < Money{}) {
      weights[name] = prorated(value, *product.borrow_rate, Ratio::whole(353));  // 360 days, on a collateral of 102 %
      unallocated -= weights[name];
    } else {
      unrated[name] = value;
      unrated_value += value;
    }
  }
  for (const auto& [name, value] : unrated) weights[name] = prorated(std::max(unallocated, Money{}), value, unrated_value);
  return weights;
}

// Returns the fills that a row refers to, weighted by quantity. Matches by trade id if possible. Otherwise uses the day that the
// row names or, if it names none, the latest day with fills up to the row's date.
PartWeights referenced_fill_weights(const TradeHint& hint, const ComparedBooks& books, ComparedFact& row) {
  const auto history = books.histories.find(row.fact.product);
  if (history == books.histories.end()) return {};
  std::vector<ComparedFill> fills = history->second.fills;
  const auto narrow_if_any_match = [&](auto fits) {
    const bool found = std::ranges::any_of(fills, fits);
    if (found) std::erase_if(fills, std::not_fn(fits));
    return found;
  };
  if (!narrow_if_any_match([&](const ComparedFill& fill) { return fill.execution.text() == hint.id; })) {
    const Time end = hint.day.value_or(row.fact.effective_at) + ns_per_day;
    const auto days_back = [&](const ComparedFill& fill) { return (end - fill.at - 1) / ns_per_day; };
    if (!narrow_if_any_match([&](const ComparedFill& fill) { return fill.at < end && sign(fill.change) != -hint.side; }))
      return {};
    const ComparedFill last = std::ranges::max(fills, {}, &ComparedFill::at);
    if (hint.day && days_back(last) > 1) return {};  // the broker's day may begin on the evening before
    narrow_if_any_match([&](const ComparedFill& fill) { return days_back(fill) == days_back(last); });
    narrow_if_any_match([&](const ComparedFill& fill) { return fill.change == hint.quantity; });
    if (!hint.day) row.note = "the row names no fill, so the owners of the fills of " + iso_date(last.at) + " share it";
  }
  PartWeights weights;
  for (const ComparedFill& fill : fills)
    weights[std::string(fill.execution.text())] += notional(Price::whole(1), abs(fill.change));
  return weights;
}

// Returns the amounts of the statement's transfers that are nearest in time to `fee`.
std::vector<Money> nearest_transfer_amounts(const ImportedFact& fee, const BrokerStatement& statement) {
  std::map<std::int64_t, std::vector<Money>> by_distance;
  for (const ImportedCashTransfer& transfer : statement.cash_transfers) {
    const std::int64_t distance = std::abs(transfer.at - paid_time_of(fee.fact));
    if (transfer.account == fee.account && sign(transfer.amount) != -*fee.transfer_direction && distance <= fact_dates_apart_max)
      by_distance[distance].push_back(transfer.currency == fee.fact.currency ? transfer.amount
                                                                             : Money{});  // zero matches nothing
  }
  return by_distance.empty() ? std::vector<Money>() : by_distance.begin()->second;
}

// Builds the command that books the fee manually. The reference distinguishes equal fees. It comes from the file, so it is
// omitted if it contains shell metacharacters.
std::string charge_command(const AccountFact& fee, const ComparedBooks& books) {
  const auto is_shell_safe = [](const std::string& text) {
    return !text.empty() && std::ranges::all_of(text, [](unsigned char c) {
      return std::isalnum(c) != 0 || c == ':' || c == '-' || c == '_' || c == '.';
    });
  };
  return "tally fact charge " + (-*fee.broker_amount).text() + " --date " + exact_iso_time(paid_time_of(fee)) +
         (fee.currency != books.currency && is_shell_safe(fee.currency) ? " --currency " + fee.currency : "") +
         (is_shell_safe(fee.reference) ? " --reference " + fee.reference : "") + " --investor INVESTOR";
}

void find_fee_investor(const ImportedFact& imported, const BrokerStatement& statement, const ComparedBooks& books,
                       ComparedFact& row) {
  const TransferFee fee{*row.fact.broker_amount, paid_time_of(row.fact), *imported.transfer_direction,
                        nearest_transfer_amounts(imported, statement)};
  // Without any withdrawal, no investor can have caused a withdrawal fee, so it is an ordinary account charge.
  const auto is_withdrawal = [](const auto& transfer) { return transfer.amount < Money{}; };
  if (*imported.transfer_direction < 0 && std::ranges::none_of(books.transfers, is_withdrawal) &&
      std::ranges::none_of(statement.cash_transfers, is_withdrawal))
    return;
  const TransferFeeOwner owner =
      books.currency_of(row.fact) == books.currency ? transfer_fee_owner(fee, books.transfers) : TransferFeeOwner{};
  std::string names;
  for (const InvestorId investor : owner.candidates) names += (names.empty() ? "" : " or ") + std::string(investor.text());
  row.fact.investor = owner.investor;
  if (owner.has_paid) {
    row.status = FactComparison::booked;
    row.note = "the booked transfer of " + names + " includes this fee";
  } else if (owner.investor) {
    row.note = "a fee for a transfer of " + names;
  } else {
    row.status = FactComparison::unknown_owner;
    row.note = "name the investor whose transfer caused this fee" + (names.empty() ? "" : " (perhaps " + names + ')') + ": `" +
               charge_command(row.fact, books) + '`';
  }
}

}  // namespace

bool has_row_parts(const ImportedFact& imported) {
  return imported.trade || (imported.fact.kind == FactKind::borrow_fee && imported.symbol.empty());
}

void find_row_owners(const ImportedFact& imported, const BrokerStatement& statement, const ComparedBooks& books,
                     ComparedFact& row) {
  const auto mark_owner_unknown = [&](const std::string& why) {
    row.status = FactComparison::unknown_owner;
    row.note = why + " '" + imported.description + "'. Book its amount on that date with `tally fact`, then run this again";
  };
  if (imported.owner_unknown) return mark_owner_unknown("the statement does not show who owns");
  if (imported.transfer_direction) return find_fee_investor(imported, statement, books, row);
  if (!has_row_parts(imported)) return;
  PartWeights weights =
      imported.trade ? referenced_fill_weights(*imported.trade, books, row) : borrow_fee_weights(row.fact, books);
  const std::string prefix = row.fact.reference + std::string(row_part_mark);
  Money unallocated = *row.fact.broker_amount, total;
  for (const RegisteredFact& booking : books.facts) {  // skip parts that an interrupted import already booked
    if (booking.reversed || !booking.fact.reference.starts_with(prefix)) continue;
    weights.erase(booking.fact.reference.substr(prefix.size()));
    unallocated -= booking.fact.broker_amount.value_or(Money{});
  }
  for (const auto& [name, weight] : weights) total += weight;
  if (total == Money{})
    return mark_owner_unknown(imported.trade ? "the account has no fill for" : "the account had no short position for");
  if (!imported.trade && weights.size() > 1)
    row.note = "the row names no product, so it is divided by the short positions' daily values";
  for (const auto& [name, weight] : weights) {
    const Int128 unit = books.minimum_unit.units();
    const Money amount = weight == total
                             ? unallocated
                             : Money::from_units(prorated_units(prorated(unallocated, weight, total).units(), 1, unit) * unit);
    unallocated -= amount;
    total -= weight;
    const bool ends_accrual = !imported.trade && books.products.at(ProductId(name)).borrow_rate > Ratio{};
    if (amount == Money{} && !ends_accrual) continue;
    AccountFact& part = row.parts.emplace_back(row.fact);
    part.broker_amount = amount;
    part.reference = prefix + name;
    if (imported.trade)
      part.trade = ExecutionId(name);
    else
      part.product = ProductId(name);
  }
}

}  // namespace tally
