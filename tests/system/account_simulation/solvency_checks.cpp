// Account simulation checks that nobody can withdraw another investor's money. Each payout and each statement is compared with
// the model broker and with the oracle, an independent ledger. Unassigned drifts (reconciliation breaks) must be held back from
// payouts.
#include "tests/system/account_simulation/solvency_checks.hpp"

#include <algorithm>

namespace tally::account_simulation {
namespace {

// Shares of costs and shortfalls are rounded for each investor.
constexpr Money rounding_tolerance = Money::from_units(5 * one_cent.units());

}  // namespace

void SolvencyChecks::on_event(const Message& event) {
  track_hold_causes(event);
  if (const auto* transfer = get_if<InvestorLedgerUpdated>(&event)) {
    if (transfer->amount < Money{}) return check_payout(transfer->investor, transfer->key, -transfer->amount);
    last_query_before_booking_ = last_query_number_;
  }
  if (const auto* step = get_if<TransferUpdated>(&event); step && !step->by.empty() && step->transfer.is_recorded_deposit()) {
    books_unverified_ = true;
    last_query_before_booking_ = last_query_number_;
  }
  // After a setback, a new trade can seem as old as a forgotten order. Only a new reconciliation can tell, and payouts must wait.
  if (const auto* alert = get_if<AlertTriggered>(&event); alert && alert->rule == Code::CLOCK_SET_BACK) was_set_back_ = true;
  if (const auto* report = get_if<ReportMismatched>(&event); report && was_set_back_ && report->rule == Code::UNKNOWN_ORDER &&
                                                             !report->execution.empty() && report->quantity == Quantity{}) {
    books_unverified_ = true;
    last_query_before_booking_ = last_query_number_;
  }
  if (const auto* payout = get_if<PayoutRequested>(&event))
    last_query_before_payout_.try_emplace({payout->investor, payout->key}, last_query_number_);
  if (const auto* settled = get_if<WithdrawalSettled>(&event)) last_query_before_payout_.erase({settled->investor, settled->key});
  if (const auto* held = get_if<PayoutHeld>(&event); held && held->action == PayoutHoldAction::deny)
    last_query_before_payout_.erase({held->investor, held->key});
  if (std::holds_alternative<InvariantBroken>(event)) awaits_review_ = true;
  if (const auto* resumed = get_if<TradingRearmed>(&event); resumed && resumed->scope.kind == ScopeKind::account)
    awaits_review_ = false;
  if (const auto* split = get_if<FillSplit>(&event)) on_fill(*split);
  if (const auto* request = get_if<VenueStateRequested>(&event)) last_query_number_ = request->request;
  if (const auto* confirmed = get_if<ConfirmPrice>(&event)) jumps_.erase(confirmed->product);
  if (const auto* completed = get_if<ReconciliationCompleted>(&event)) {
    std::erase_if(jumps_, [&](const auto& jump) { return jump.second.last_query_number < completed->request; });
    last_completed_query_ = completed->request;
    cash_was_reconciled_ = cash_was_reconciled_ || completed->cash;
    if (completed->cash) cash_missing_ = false;
  }
  if (const auto* resolved = get_if<DriftResolved>(&event); resolved && resolved->resolution == DriftResolution::assigned) {
    books_unverified_ = true;
    last_query_before_booking_ = last_query_number_;
    if (resolved->kind == DriftKind::cash && resolved->product.empty()) cash_missing_ = false;
    if (resolved->kind == DriftKind::cash)
      std::erase_if(unassigned_, [&](const UnassignedShare& share) { return share.product == resolved->product; });
  }
  // If a position drift includes a trade whose price was never reported, only the broker's balance can show its P&L.
  if (const auto* drift = get_if<DriftDetected>(&event);
      drift && drift->kind == DriftKind::position && !drift->origin.value_or(DriftOrigin{}).cash)
    unpriced_drifts_.insert(drift->drift);
  if (const auto* resolved = get_if<DriftResolved>(&event); resolved && resolved->kind == DriftKind::position) {
    const bool unpriced = unpriced_drifts_.erase(resolved->drift) > 0 || is_reconciling_;
    if (unpriced && resolved->resolution == DriftResolution::explained_by_fills) books_unverified_ = true;
  }
  if (std::holds_alternative<VenueStateFolded>(event)) is_reconciling_ = true;
  if (const auto* alert = get_if<AlertTriggered>(&event); alert && alert->rule.text() == "CASH_MISSING") cash_alerted_ = true;
  if (const auto* alert = get_if<AlertTriggered>(&event); alert && alert->rule.text() == "NEGATIVE_EQUITY")
    negative_equity_alerts_[InvestorId(alert->subject)] = alert->severity;
  if (const auto* shortfall = get_if<ShortfallUpdated>(&event); shortfall && shortfall->amount == Money{})
    negative_equity_alerts_.erase(shortfall->investor);
}

// ---- costs that are known but not assigned

void SolvencyChecks::on_unassigned_payment(const VenueFactReported& fact) {
  if (fact.quantity != Quantity{} || oracle_.entity_has_stopped()) return;
  for (const auto& [subscription, amount] : oracle_.shares_of(fact))
    unassigned_.push_back({oracle_.subscriptions().at(subscription).investor, fact.product, false, amount, fact});
}

void SolvencyChecks::on_fill(const FillSplit& split) {
  // A late report of an earlier fill changes who held the product at the time of a cost.
  std::map<ExecutionId, VenueFactReported> later;
  for (const UnassignedShare& share : unassigned_)
    if (share.fact && share.product == split.batch.product && split.at < share.fact->at)
      later.emplace(share.fact->execution, *share.fact);
  std::erase_if(unassigned_, [&](const UnassignedShare& share) { return share.fact && later.contains(share.fact->execution); });
  for (const auto& [id, fact] : later) on_unassigned_payment(fact);

  const BrokerTrade& trade = *broker_.trade(split.execution);
  prices_[trade.report.product].insert(trade.report.last_price);
  if (trade.foreign_fee == Money{} || oracle_.entity_has_stopped()) return;
  for (const SplitRow& row : split.rows) {
    const Money traded = abs(market_value(trade.report.product, trade.report.last_price, row.quantity));
    unassigned_.push_back({row.investor, trade.report.product, true, -fraction_of(traded, 75, 100'000)});
  }
}

Money SolvencyChecks::equity_after_unassigned_costs(InvestorId investor) const {
  Money pending;
  for (const UnassignedShare& share : unassigned_)
    if (share.investor == investor) pending += share.amount;
  return oracle_.equity(investor) + std::min(pending, Money{});
}

// An operator's assignment or confirmation is taken on trust until the broker's balance has been compared with it.
Money SolvencyChecks::account_equity() const {
  Money books;
  for (const auto& [investor, book] : oracle_.investors()) books += oracle_.equity(investor);
  return books_unverified_ ? std::max(books, broker_.knowable_equity()) : broker_.knowable_equity();
}

// ---- amounts that may be held back

// The suspense is at most the distance from the broker's balance to the highest one that the books allow.
void SolvencyChecks::track_hold_causes(const Message& event) {
  if (const auto* state = get_if<VenueStateReported>(&event); state && state->cash) reported_cash_[state->request] = *state->cash;
  if (const auto* drift = get_if<DriftDetected>(&event); drift && drift->kind == DriftKind::position) {
    replaced_costs_[drift->drift] = drift->origin ? replaced_costs_[drift->origin->replaces] : Money{};
    const Quantity change = drift->difference - differences_[drift->origin ? drift->origin->replaces : 0];
    differences_[drift->drift] = drift->difference;
    if (drift->origin && drift->origin->replaces != 0 && !drift->origin->cash)  // the change may be a trade at any price
      replaced_costs_[drift->drift] += abs(market_value(drift->product, broker_.price(drift->product), change));
    replaced_costs_[drift->drift] = cost_max(*drift);
  }
  if (const auto* drift = get_if<DriftDetected>(&event); drift && drift->kind == DriftKind::cash) {
    const CashDrift before = cash_drifts_[drift->origin->replaces];
    const Money net = drift->amount - drift->origin->unexplained;
    cash_drifts_[drift->drift] = {net, before.costs + std::max(before.net - net, Money{})};
  }
  if (const auto* cleared = get_if<PayoutCleared>(&event)) {
    HoldCauses causes = hold_causes();
    for (const ProductMark& mark : cleared->marks)  // the payout's own sale may have set a worse mark than the broker's price
      for (const auto& [subscription, book] : oracle_.subscriptions()) {
        const auto value_at = [&, held = book.balances.position(mark.product)](Price price) {
          return market_value(mark.product, price, held);
        };
        causes.investors[book.investor].equity += std::min(value_at(mark.price) - value_at(broker_.price(mark.product)), Money{});
      }
    causes.check(cleared->investor, cleared->held_back);
  }
  const auto* completed = get_if<ReconciliationCompleted>(&event);
  if (!completed || !reported_cash_.contains(completed->request)) return;
  Money gap = oracle_.total().cash + transfers_.pending_payouts() - reported_cash_.at(completed->request);
  for (const auto& [number, drift] : oracle_.open_drifts()) {
    if (drift.kind == DriftKind::cash && drift.currency.empty()) gap += drift.amount - drift.origin->unexplained;
    if (drift.kind == DriftKind::position) gap += drift.origin->cash.value_or(Money{});
  }
  const bool is_new_difference = completed->cash && suspense_max_ - gap >= one_cent;  // a smaller change opens no new break
  suspense_max_ = std::max(gap, is_new_difference ? Money{} : suspense_max_);
}

Money SolvencyChecks::cost_max(const DriftDetected& drift) const {
  if (drift.kind == DriftKind::cash) {
    const CashDrift& sums = cash_drifts_.at(drift.drift);  // a product's income may belong to other holders than its costs
    const Money cost = drift.product.empty() ? std::max(-sums.net, Money{}) : sums.costs;
    return drift.currency.empty() ? cost : std::max(-drift.origin->cash.value_or(Money{}), Money{});
  }
  if (drift.kind != DriftKind::position) return {};
  const Money value = market_value(drift.product, broker_.price(drift.product), drift.difference);
  return drift.origin->cash ? std::max(-*drift.origin->cash - value, Money{}) : abs(value) + replaced_costs_.at(drift.drift);
}

HoldCauses SolvencyChecks::hold_causes() const {
  HoldCauses causes{.shared = suspense_max_};
  for (const auto& [investor, book] : oracle_.investors()) causes.investors[investor].equity = oracle_.equity(investor);
  for (const auto& [booking, amount] : transfers_.pending()) causes.investors[booking.first].own += std::max(amount, Money{});
  for (const auto& [number, drift] : oracle_.open_drifts()) {
    causes.shared += cost_max(drift);
    if (drift.kind != DriftKind::cash || drift.product.empty() || !drift.currency.empty()) continue;
    // Among several holders, it may be unclear who was owed a dividend or funding. Their whole equity is then held back.
    const auto has_held = [&](const auto& one) { return one.second.balances.positions.contains(drift.product); };
    if (std::ranges::count_if(oracle_.subscriptions(), has_held) < 2) continue;
    for (const auto& one : oracle_.subscriptions())
      if (HoldCauses::OfInvestor& holder = causes.investors[one.second.investor]; has_held(one))
        holder.own = std::max(holder.own, holder.equity);
  }
  return causes;
}

// ---- payouts

void SolvencyChecks::on_price_jump(ProductId product, Price before) {
  if (jumps_.erase(product) > 0) return;  // a second jump may undo the first before the account records either
  PriceJump& jump = jumps_[product] = {before, {}, last_query_number_};
  for (const auto& [investor, book] : oracle_.investors())
    if (oracle_.holds(investor, product)) jump.holders.insert(investor);
}

void SolvencyChecks::check_payout(InvestorId investor, const IdempotencyKey& key, Money amount) const {
  // The account may value a position at its last fill, which is a market price too.
  Money tolerance = rounding_tolerance;
  for (const auto& [subscription, book] : oracle_.subscriptions()) {
    const Price slippage = fraction_of(universe().definition(book.product).tick, ModelBroker::slippage_ticks_max, 1);
    tolerance += abs(market_value(book.product, slippage, book.balances.position(book.product)));
  }
  if (equity_after_unassigned_costs(investor) < -tolerance)
    violate("nobody is paid more than their own equity", investor, "was paid", amount, "and is left with",
            equity_after_unassigned_costs(investor));
  if (account_equity() < -tolerance)
    violate("nobody is paid more than the account's equity at the broker", investor, "was paid", amount, "which leaves",
            account_equity());
  if (cash_was_reconciled_ &&
      last_completed_query_ <= std::max(last_query_before_booking_, last_query_before_payout_.at({investor, key})))
    violate("a payout follows a reconciliation that began after its request and the last booking", investor, "was paid", amount);
  if (awaits_review_) violate("nobody is paid until a broken invariant is accepted", investor, "was paid", amount);
  if (cash_missing_) violate("nobody is paid while more than 1 % is missing", investor, "was paid", amount);
  for (const ProductDefined& definition : universe().products)
    if (oracle_.has_position_drift(definition.product) && oracle_.holds(investor, definition.product))
      violate("a holder is not paid while a position drift is open", investor, "holds", definition.product);
  for (const auto& [product, jump] : jumps_) {
    const auto [low, high] = std::minmax({jump.before, broker_.price(product)});
    if (high > fraction_of(low, 3, 1) && jump.holders.contains(investor) && oracle_.holds(investor, product))
      violate("a holder is not paid after an unconfirmed price jump", investor, "holds", product);
  }
}

void SolvencyChecks::check_cash_comparison(const ReconciliationCompleted& completed) {
  Money shortage = oracle_.total().cash - broker_.balances().cash;
  for (const auto& [number, drift] : oracle_.open_drifts()) {
    if (drift.kind == DriftKind::position) return;
    if (drift.kind == DriftKind::cash && drift.currency.empty() && drift.origin)
      shortage += drift.amount - drift.origin->unexplained;
  }
  books_unverified_ = false;
  shortage -= transfers_.pending_deposits();
  if (shortage < one_cent) return;
  if (completed.clean || !cash_alerted_) violate("missing cash fails the reconciliation", "the broker lacks", shortage);
  note_peak_equity();
  cash_missing_ = shortage > fraction_of(peak_equity_, 1, 100);
}

// The account measures a loss against its equity when it found the loss, at the prices that it had recorded.
void SolvencyChecks::note_peak_equity() {
  Money equity = oracle_.total().cash;
  for (const auto& [product, quantity] : oracle_.total().positions) {
    std::set<Price>& prices = prices_[product];
    prices.insert(broker_.price(product));
    equity += market_value(product, quantity > Quantity{} ? *prices.rbegin() : *prices.begin(), quantity);
  }
  peak_equity_ = std::max(peak_equity_, equity);
}

void SolvencyChecks::check_statement(const AccountStatement& statement) {
  is_reconciling_ = false;
  note_peak_equity();
  std::erase_if(unassigned_, [&](const UnassignedShare& share) {
    return std::ranges::none_of(oracle_.open_drifts(), [&](const auto& open) {
      const DriftDetected& drift = open.second;
      return drift.kind == DriftKind::cash && drift.product == share.product && drift.currency.empty() != share.in_other_asset;
    });
  });

  const HoldCauses causes = hold_causes();
  Money claims;
  for (const InvestorStatement& line : statement.investors) {
    const Money shortfall = std::max(-oracle_.equity(line.investor), Money{});
    if (line.shortfall != shortfall)
      violate("a shortfall appears on the statement", line.investor, "shows", line.shortfall, "instead of", shortfall);
    const auto alert = negative_equity_alerts_.find(line.investor);
    const bool is_alerted =
        alert != negative_equity_alerts_.end() && (alert->second == Severity::critical || shortfall < Money::whole(1));
    if (shortfall > Money{} && !is_alerted && !oracle_.input_was_quarantined())
      violate("negative equity raises an alert at once", line.investor, "owes", shortfall);

    if (line.withdrawal_hold.empty()) causes.check(line.investor, line.held_back);

    // The most that an immediate withdrawal could pay.
    const Money claim = line.withdrawal_hold.empty() ? std::max(line.virtual_capital - line.held_back, Money{}) : Money{};
    const Money withdrawable_max = std::max(claim, line.withdrawable);
    if (withdrawable_max > std::max(equity_after_unassigned_costs(line.investor), Money{}) + rounding_tolerance)
      violate("nobody could withdraw more than their own equity", line.investor, "could withdraw", withdrawable_max, "of",
              equity_after_unassigned_costs(line.investor));
    claims += withdrawable_max;
  }
  if (const Money equity = account_equity(); claims > std::max(equity, Money{}) + rounding_tolerance)
    violate("the sum that could be withdrawn is covered at the broker", "investors could withdraw", claims, "of", equity);
}

}  // namespace tally::account_simulation
