// Previews, cost estimates and result messages for commands on investment plans (target allocations that investors follow).
#include "node/client/plan_answers.hpp"

#include <algorithm>

#include "actors/broker_session/broker_session.hpp"
#include "actors/investor/investor.hpp"
#include "actors/signal/signal.hpp"
#include "actors/simulated_exchange/order_costs.hpp"
#include "actors/subscription/resize.hpp"
#include "actors/subscription/subscription.hpp"
#include "actors/treasury/plans/plans.hpp"
#include "messages/never_refused.hpp"
#include "node/client/cascade_events.hpp"
#include "node/config/profile.hpp"
#include "node/operations/cover_task.hpp"
#include "actors/treasury/order_conditions.hpp"
#include "node/core/failure.hpp"
#include "node/views/plan_notes.hpp"
#include "node/views/plan_rows.hpp"
#include "node/views/position_mismatches.hpp"
#include "node/views/statements/reports.hpp"

namespace tally {
namespace {

// Estimates the commission from the broker's fee rate, or else from the average rate of the product's earlier fills.
std::optional<Money> cost_at_broker(ShardReading& reading, const HeldMarket& market, const PreviewedOrder& order) {
  const auto& quote = reading.state<Signal>(order.product.symbol()).quote;
  if (const auto rate = quote && quote->fee_rate ? quote->fee_rate : market.orders.commission.rate)
    return scaled(abs(order.value), *rate, Ratio::whole(1), Rounding::up);
  Money traded, fees;
  for (const auto& [name, holder] : market.holders) {
    traded += reading.state<Subscription>(name.symbol()).traded_notional;
    fees += reading.state<Subscription>(name.symbol()).traded_fees;
  }
  const Int128 notional_per_ratio_unit = traded.units() / Ratio::whole(1).units();
  if (notional_per_ratio_unit <= 0 || fees < Money{}) return std::nullopt;
  return scaled(abs(order.value), Ratio::from_units(static_cast<std::int64_t>(fees.units() / notional_per_ratio_unit)),
                Ratio::whole(1), Rounding::up);
}

// Estimates the sum of the commission, half the spread and the slippage.
Money cost_at_simulated_exchange(const VenueConfigured& venue, const TreasuryState& treasury, const PreviewedOrder& order,
                                 Price price) {
  const ProductDefined& terms = treasury.markets.at(order.product).terms;
  const Price ticks = Price::from_units(terms.tick.units() * (venue.half_spread_ticks + venue.slippage_ticks));
  const Money cost = matching::OrderCosts(venue, terms).charge(price, abs(order.quantity), false) +
                     notional(ticks, abs(order.quantity), multiplier_of(terms));
  return (terms.currency.empty() ? cost : in_account_currency(cost, rate_of(treasury, terms.currency))) +
         scaled(abs(order.value), venue.slippage, Ratio::whole(1), Rounding::up);
}

std::string as_next_sentence(const std::string& text) { return text.empty() ? "" : ". " + text; }

// The products of the plan's held parts that somebody has closed. A deposit does not buy them again.
std::vector<std::string> closed_held_products(ShardReading& reading, InvestorId investor) {
  std::vector<std::string> products;
  for (const auto& [name, holding] : reading.state<Investor>(investor.symbol()).holdings) {
    if (!holding.plan || holding.plan->retired) continue;
    const Subscription::State& state = reading.state<Subscription>(name.symbol());
    if (is_flat_holding(state) && wishes::is_flat_by_choice(state)) products.emplace_back(state.product.text());
  }
  return products;
}

// The sales are sized after the payout, so they can begin after the command has returned.
std::string later_sales_sentence(ShardReading& reading, const TreasuryState& treasury, const WithdrawFunds& withdrawal) {
  const InvestmentPlan* plan = plan_of(treasury, withdrawal.investor);
  if (!plan) return "";
  const auto has_position = [](const auto& holding) { return holding.second.stake.position != Quantity{}; };
  if (std::ranges::none_of(reading.state<Investor>(withdrawal.investor.symbol()).holdings, has_position)) return "";
  return "Sales follow the payout if it leaves the positions more than two percentage points from the weights of the plan " +
         std::string(plan->name.text()) + ". The investor bears their cost";
}

// A visitor that describes a plan event to the operator. It returns an empty string if the event needs no mention.
struct PlanSentence {
  ShardReading& reading;
  Symbol account;
  bool adds_investor = false;
  const TreasuryState& treasury = reading.state<Treasury>(account);

  Phrase operator()(const PlanSet& set) const {
    const std::string name(set.plan.name.text()), cash = as_next_sentence(plan_cash_note(set.plan));
    if (set.action == PlanAction::remove) return "Removed the plan " + name;
    if (set.action == PlanAction::create)
      return "Created the plan " + name + cash +
             in_terminal(". Investors join it with `tally investor add` or `tally investor plan`");
    std::vector<Phrase> differing;
    for (const auto& [investor, follower] : treasury.plans.followers)
      if (follower.plan == set.plan.name && differs_from_plan(reading, account, investor)) differing.emplace_back(investor);
    const Phrase next = differing.empty()
                            ? ""
                            : phrase(". These investors differ from it until you {}: {}",
                                     suggest(ActionKind::REBALANCE_PLAN, name), abridged(differing, abridged_names_max));
    return phrase("Changed the plan {}{}{}", name, either(cash + ". Nothing was traded", ", and traded nothing"), next);
  }

  Phrase operator()(const PlanFollowed& followed) const {
    const InvestorId investor = followed.investor;
    const std::string plan(followed.plan.name.text());
    if (followed.deposit > Money{} || adds_investor)
      return phrase("Added {}{}", investor, plan.empty() ? " without a plan. The deposit stays free cash" : "");
    if (plan.empty())
      return phrase("{} follows no plan. Their subscriptions continue, and new deposits stay free cash", investor);
    const std::string outside = outside_plan_note(reading, followed.plan, {investor});
    return phrase("{} follows the plan {} with new deposits{}{} {}", investor, plan, as_next_sentence(outside),
                  outside.empty() ? ". To apply it to their present money," : ". Then", suggest(ActionKind::REBALANCE, investor));
  }

  Phrase operator()(const CashKept& kept) const {
    return kept.deposit.empty() ? phrase("The uninvested deposits of {} stay free cash", kept.investor) : "";
  }

  Phrase operator()(const ReinvestmentChosen& chosen) const {
    const std::string plan = "plan " + std::string(chosen.plan.text());
    if (chosen.when == Reinvestment::never) return "The " + plan + " keeps dividends and interest as cash";
    if (chosen.when == Reinvestment::always) return "The " + plan + " reinvests dividends and interest as soon as they buy a lot";
    return "The idle income of the " + plan + " is invested where it buys a lot. A closed market or a halt delays the trades";
  }

  Phrase fee_sentence(const InvestmentDue& due) const {
    std::vector<Phrase> sellers;
    for (const InvestmentRow& row : due.rows)
      if (row.amount > Money{}) sellers.emplace_back(row.investor);
    if (due.rows.empty()) return "No fees can be collected now";
    if (sellers.empty()) return "Nothing needs to be sold for the fees";
    return phrase("Selling for the fees of {}. They are paid when the sales are filled", abridged(sellers, abridged_names_max));
  }

  Phrase operator()(const InvestmentDue& due) const {
    if (due.step == InvestmentStep::fee_sale) return fee_sentence(due);
    if (due.step != InvestmentStep::sale && due.step != InvestmentStep::pause) return "";
    std::vector<Phrase> names;
    for (const InvestmentRow& row : due.rows) names.emplace_back(row.investor);
    return phrase("Rebalancing {}. Any purchases follow when all sales have ended. {} shows any delay",
                  abridged(names, abridged_names_max), either("`tally status`", "The overview"));
  }

  Phrase operator()(const InvestorLedgerUpdated& moved) const {
    return moved.reason == LedgerReason::deposit && moved.amount > Money{} ? deposit_sentence(moved.investor, moved.key) : "";
  }

  Phrase operator()(const TransferUpdated& updated) const {
    const Transfer& transfer = updated.transfer;
    return transfer.is_recorded_deposit() && transfer.status == TransferStatus::confirmed
               ? deposit_sentence(transfer.investor, transfer.key)
               : "";
  }

  std::string deposit_sentence(InvestorId investor, const IdempotencyKey& key) const {
    const InvestmentPlan* plan = plan_of(treasury, investor);
    if (!plan) return "";
    if (is_kept_deposit(treasury.plans, investor, key)) return "The deposit stays free cash until the next rebalance";
    const std::vector<std::string> closed = closed_held_products(reading, investor);
    const std::string stays_cash =
        " stays cash until a rebalance, because the position in " + abridged_names(closed) + " was closed";
    if (!closed.empty() && closed.size() >= plan->parts.size()) return "The deposit" + stays_cash;
    if (treasury.restore.active) return "The deposit pays for its lost purchases, or else is invested when the restore ends";
    const char* when = "now";
    if (has_open_rebalance(treasury, investor)) when = "after the rebalance that is under way";
    if (treasury.payouts.contains(investor)) when = "after the withdrawal that is under way";
    if (treasury.plans.unposted.contains({investor, key})) when = "after the broker shows it";
    const auto held_parts = std::ranges::count_if(plan->parts, &PlanPart::is_held);
    const char* delay = ". A closed market or a halt delays the trades";
    if (plan->waits_for_signal && held_parts < std::ssize(plan->parts))
      delay = held_parts == 0 ? ". Each part then waits for its next signal"
                              : ". Each part with a source then waits for its next signal";
    return (closed.empty() ? "" : "A share of the deposit" + stays_cash + ". ") + "The plan " + std::string(plan->name.text()) +
           (closed.empty() ? " invests the deposit " : " invests in its other parts ") + when + delay;
  }
};

std::string unusual_terms_sentence(ShardReading& reading, const AddSubscription& added) {
  const auto suggested = suggested_terms(reading, added.subscription);
  if (!suggested.contains(added.source)) return "";
  const SubscriptionTerms& usual = suggested.at(added.source).terms;
  if (usual.risk_fraction == added.terms.risk_fraction && usual.leverage_max == added.terms.leverage_max &&
      usual.stop_required == added.terms.stop_required)
    return "";
  return "Other followers of " + std::string(added.source.text()) + " size their positions differently, with risk fraction " +
         usual.risk_fraction.text() + ", maximum leverage " + usual.leverage_max.text() +
         (usual.stop_required ? " and a required stop" : " and no required stop");
}

Phrase idle_allotment_sentence(ShardReading& reading, SubscriptionId name) {
  const Subscription::State& state = reading.state<Subscription>(name.symbol());
  if (state.source == holding_source() && state.terms.active)
    return "A held part gets no signal. To invest the capital, " + suggest(ActionKind::ENTER, name);
  if (state.position == Quantity{} || !state.terms.active) return "";
  return "The capital stays cash until the next entry. To add it to the open position, " + suggest(ActionKind::ENTER, name);
}

}  // namespace

PlanPreview preview_plan_command(AccountDryRun& trial, const Where& where, const Message& command) {
  ShardReading& reading = trial.reading();
  PlanPreview preview = preview_plan(reading, trial.account(), command, trial.marks(), trial.now());
  const TreasuryState& treasury = reading.state<Treasury>(trial.account());
  if (!preview.fills.empty())
    for (const auto& [investor, gain] : gains_of_fills(trial.journal(), trial.account(), preview.fills))
      preview.gains.push_back({investor, whole_units(gain, treasury.minimum_unit).whole});
  std::optional<VenueConfigured> exchange;
  if (reading.state<BrokerSession>(trial.account()).sender.empty()) try {
      exchange = read_profile(profile_file(where.profile, data_directory(where).path, where.account)).venue;
    } catch (const std::runtime_error&) {
      return preview;  // a running node does not need the file, which somebody may be editing
    }
  Money total_cost;
  for (const PreviewedOrder& order : preview.orders) {
    const Price price = std::ranges::find(preview.trades, order.product, &PreviewedTrade::product)->price;
    const auto cost = exchange ? cost_at_simulated_exchange(*exchange, treasury, order, price)
                               : cost_at_broker(reading, treasury.markets.at(order.product), order);
    if (!cost) return preview;
    std::vector<FixedCosts> fixed;
    if (!exchange) add_fixed_costs(treasury, order.product, fixed);
    total_cost += fixed.empty() ? *cost : std::max(*cost, fixed.front().per_order);
  }
  preview.estimated_cost = -whole_units(-total_cost, treasury.minimum_unit).whole;
  return preview;
}

std::vector<PlanPart> parts_of_investor(AccountDryRun& trial, InvestorId investor) {
  const std::string name(investor.text());
  if (!trial.reading().state<Treasury>(trial.account()).account_index.contains(investor))
    throw NotFound("there is no investor '" + name + "'. `tally statement` lists them");
  std::vector<PlanPart> parts = plan_parts_from_portfolio(trial.reading(), trial.account(), investor, trial.marks());
  if (parts.empty())
    throw NotFound(name + " has no active subscription with capital to copy. Name another investor, or use a plan file");
  return parts;
}

bool may_concern_plans(const Message& command) {
  if (const auto* withdrawal = get_if<WithdrawFunds>(&command)) return withdrawal->immediate;
  return holds_one_of<SetPlan, FollowPlan, KeepCash, RebalanceInvestors, DepositFunds, AmendBooks, AdvanceTransfer,
                      AddSubscription, ChangeSubscription, AddGroup, AllotCapital, ReinvestIncome, CollectFees, SetInstructions>(
      command);
}

std::vector<Phrase> plan_sentences(ShardReading& reading, Symbol account, const Message& command, const CommandAnswer& answer) {
  using Described =
      events<PlanSet, PlanFollowed, CashKept, ReinvestmentChosen, InvestmentDue, InvestorLedgerUpdated, TransferUpdated>;
  std::vector<Phrase> lines;
  const auto* following = get_if<FollowPlan>(&command);
  const PlanSentence sentence{reading, account, following && following->deposit};
  for (const EntryPtr& entry : answer.cascade)
    for (const Event& event : entry->events)
      visit_one_of(Described{}, event.body, [&](const auto& body) { lines.push_back(sentence(body)); });
  if (const auto* added = get_if<AddSubscription>(&command)) lines.push_back(as_warning(unusual_terms_sentence(reading, *added)));
  if (const auto* allotted = get_if<AllotCapital>(&command))
    lines.push_back(idle_allotment_sentence(reading, allotted->subscription));
  if (const auto* withdrawal = get_if<WithdrawFunds>(&command))
    lines.push_back(as_detail(later_sales_sentence(reading, sentence.treasury, *withdrawal)));
  if (holds_one_of<SetPlan, ChangeSubscription>(command) || any_event(answer.cascade, is_a<VenuePermissionsApplied>))
    if (const auto task = cover_task(reading, account)) lines.push_back(as_warning(task->text + " " + task->remedy));
  std::erase_if(lines, [](const Phrase& line) { return line.empty(); });
  lines.erase(std::ranges::unique(lines).begin(), lines.end());
  return lines;
}

}  // namespace tally
