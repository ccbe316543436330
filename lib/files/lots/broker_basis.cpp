// Applies the cost basis from a broker's statement during a trade import. It supplies the cost of lots whose purchase is missing,
// and checks our realized P&L against the broker's stated figure.
#include "files/lots/broker_basis.hpp"

#include <algorithm>

namespace tally {
namespace {

constexpr Money basis_rounding = Money::from_units(10'000'000'000'000'000);  // 0.01
constexpr std::size_t differing_rows_max = 5;                                // reported per book

Money to_eight_decimals(Money amount) {
  constexpr Int128 step = 10'000'000'000;
  return Money::from_units(prorated_units(amount.units(), 1, step) * step);
}

// The proceeds of the closing part of a trade, net of its commission.
Money net_proceeds(const ImportedTrade& imported, Quantity closed) {
  return prorated(-imported.paid() - imported.trade.fee.value, abs(closed), imported.trade.quantity.value);
}

}  // namespace

Quantity matched_quantity(const std::vector<TradeMatch>& matches) {
  Quantity sum;
  for (const TradeMatch& match : matches) sum += match.quantity;
  return sum;
}

std::optional<Money> stated_basis(const ImportedTrade& imported, Quantity closed) {
  if (imported.closed_basis) return prorated(*imported.closed_basis, closed, imported.trade.quantity.value);
  if (imported.realized && imported.effect != TradeEffect::opens) return net_proceeds(imported, closed) - *imported.realized;
  return std::nullopt;
}

LotOrigin BrokerBasis::origin_of(const TradeMatch& match) const {
  const auto found = origins_.find(match.opening);
  return found == origins_.end() ? LotOrigin{} : found->second;
}

Money BrokerBasis::opening_fees(const std::vector<TradeMatch>& matches) const {
  Money fees;
  for (const TradeMatch& match : matches)
    if (const LotOrigin origin = origin_of(match); origin.fee != Money{} && origin.quantity != Quantity{})
      fees += prorated(origin.fee, abs(match.quantity), origin.quantity);
  return to_eight_decimals(fees);
}

void BrokerBasis::mark_estimated(const Lots& lots, Time opened_before) {
  for (const Lot& lot : lots)
    if (lot.opened_at < opened_before) origins_[lot.execution].cost = std::max(origins_[lot.execution].cost, LotCost::estimated);
}

void BrokerBasis::inherit(const BrokerBasis& from, const Lots& lots, Quantity after, Quantity before) {
  for (const Lot& lot : lots) {
    const auto found = from.origins_.find(lot.execution);
    if (found == from.origins_.end()) continue;
    LotOrigin origin = found->second;
    origin.quantity = prorated(origin.quantity, after, before);
    origins_[lot.execution] = origin;
  }
}

bool BrokerBasis::has_uncertain_cost(const std::vector<TradeMatch>& matches) const {
  return std::ranges::any_of(matches, [&](const TradeMatch& match) { return origin_of(match).cost >= LotCost::estimated; });
}

// Spreads the difference to the broker's `basis` over the matched lots with the least certain cost. Returns false and changes
// nothing if the resulting cost is implausible.
bool BrokerBasis::assign_cost_basis(Restatement& book, const std::vector<TradeMatch>& matches, Money basis,
                                    SourceCosts& costs) const {
  LotCost least_known = LotCost::estimated;
  for (const TradeMatch& match : matches) least_known = std::max(least_known, origin_of(match).cost);
  Money basis_gap = basis - opening_fees(matches), current_cost;
  Quantity unpriced_quantity;
  for (const TradeMatch& match : matches) {
    basis_gap -= match.cost;
    if (origin_of(match).cost != least_known) continue;
    unpriced_quantity += match.quantity;
    current_cost += match.cost;
  }
  if (sign(current_cost + basis_gap) == -sign(unpriced_quantity) && abs(current_cost + basis_gap) > basis_rounding) return false;
  // A zero cost for only some of the matched shares suggests a wrong quantity.
  if (least_known == LotCost::unknown && abs(current_cost + basis_gap) <= basis_rounding &&
      unpriced_quantity != matched_quantity(matches))
    return false;
  for (std::size_t i = 0; i < matches.size(); ++i) {
    const TradeMatch& match = matches[i];
    const LotOrigin origin = origin_of(match);
    if (origin.cost != least_known) continue;
    const Money added = prorated(basis_gap, match.quantity, unpriced_quantity);
    basis_gap -= added;
    unpriced_quantity -= match.quantity;
    Lot rest = book.lots[i];
    Money rest_cost = cost_basis(rest, book.multiplier) - match.cost;
    rest.quantity -= match.quantity;
    // An estimated cost is corrected for the whole lot. An unknown cost is not, because the lot may consist of many purchases.
    const Money rest_added =
        origin.cost == LotCost::estimated ? to_eight_decimals(prorated(added, rest.quantity, match.quantity)) : Money{};
    rest_cost += costs.is_applied && origin.source != 0 ? -added : rest_added;
    if (!costs.is_applied) costs.added[origin.source] += added + rest_added;
    book.lots[i].quantity = match.quantity;
    set_cost_basis(book.lots[i], match.cost + added, book.multiplier);
    if (rest.quantity == Quantity{}) continue;
    set_cost_basis(rest, rest_cost, book.multiplier);
    book.lots.insert(book.lots.begin() + static_cast<std::ptrdiff_t>(i) + 1, rest);
  }
  return true;
}

void BrokerBasis::note_unpriced(const std::vector<TradeMatch>& matches, SourceCosts& costs) const {
  for (const TradeMatch& match : matches)
    if (const LotOrigin origin = origin_of(match); origin.cost == LotCost::unknown) costs.unpriced.insert(origin.source);
}

void BrokerBasis::compare(const ImportedTrade& imported, const std::vector<TradeMatch>& matches, bool flat,
                          BrokerStatement& findings) {
  const Trade& trade = imported.trade;
  const Quantity closed = matched_quantity(matches);
  std::optional<Money> stated = imported.realized;
  if (!stated && imported.closed_basis) stated = net_proceeds(imported, closed) - *stated_basis(imported, closed);
  const std::string subject = "the realized P&L of " + trade.key.symbol;
  if (matches.empty()) {
    if (stated && abs(*stated) > abs(trade.fee.value) + basis_rounding) {
      findings.check(imported.line, subject, *stated, Money{});
      findings.mismatches.back().only_lot_history_missing = imported.effect != TradeEffect::opens;
    }
    return;
  }
  other_method_ = other_method_ || imported.other_method;
  const auto is_adjusted = [&](const TradeMatch& match) { return origin_of(match).cost == LotCost::other_method; };
  if (!stated) {
    pending_.complete = false;
  } else if (other_method_ || std::ranges::any_of(matches, is_adjusted)) {
    ++findings.notes["of " + trade.key.symbol + " not checked, because the broker uses another cost method"];
  } else {
    Money gross, rounding = trade.currency == "JPY" || trade.currency == "KRW" ? Money::whole(1) : basis_rounding;
    for (const TradeMatch& match : matches) {
      gross += match.realized;
      pending_.turnover += abs(match.cost);
      rounding += basis_rounding + Money::from_units(abs(match.cost).units() / 1'000'000);
    }
    const Money net = gross - opening_fees(matches) - prorated(trade.fee.value, abs(closed), trade.quantity.value);
    pending_.stated += *stated;
    pending_.net += net;
    pending_.gross += gross;
    pending_.rounding += rounding;
    pending_.subject = subject;
    ++pending_.rows;
    if (abs(*stated - net) > rounding && pending_.differing.size() < differing_rows_max)
      pending_.differing.push_back(figure_mismatch(imported.line, subject, *stated, to_eight_decimals(net)));
  }
  if (!flat) return;
  if (findings.fifo || pending_.complete) report(findings);
  pending_ = {};
  other_method_ = false;
}

void BrokerBasis::report(BrokerStatement& findings) {
  findings.checked += pending_.rows;
  const Money difference = std::min(abs(pending_.stated - pending_.net), abs(pending_.stated - pending_.gross));
  if (difference > pending_.rounding && !findings.accepts(pending_.subject, to_eight_decimals(difference), pending_.turnover))
    findings.mismatches.insert(findings.mismatches.end(), pending_.differing.begin(), pending_.differing.end());
}

}  // namespace tally
