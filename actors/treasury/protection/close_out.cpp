// Margin close-out per investor. The broker sees only the pooled account, so the treasury itself warns and liquidates an investor
// whose equity no longer covers their short or leveraged positions. A price jump may be an error or a stock split, so it causes
// no close-out until it is confirmed.
#include "actors/treasury/protection/close_out.hpp"

#include "actors/rules/price_jump.hpp"
#include "actors/rules/proportion.hpp"
#include "actors/treasury/fees/price_doubt.hpp"
#include "actors/treasury/valuation.hpp"
#include "actors/rules/wording.hpp"
#include "messages/codes.hpp"

namespace tally {
namespace {

// The largest price move between two margin checks. It is well below any jump factor, so a gradual move never looks like a jump.
constexpr Ratio unchecked_move_max = Ratio::from_units(100'000'000);
// Hysteresis: a warning clears this far above its level, so that a price near the level does not repeat it.
constexpr Ratio margin_recovery = Ratio::from_units(50'000'000);
// A gap is a move below the jump factor that may still be a split, such as 6 for 5.
constexpr Ratio split_gap_factor = Ratio::from_units(1'150'000'000);
constexpr Ratio split_gap_tolerance = Ratio::from_units(1'100'000'000);
constexpr std::int64_t split_gap_wait_ns = 60 * ns_per_s;

// A long position is leveraged if its market value exceeds its subscription's equity. With a leverage limit of 1, only an import,
// a delivery or costs cause that, and it matters only if other investors lend the cash. A long option is paid in full.
bool needs_margin(const Stake& stake, Ratio leverage, const InvestorAccount& account) {
  if (stake.position <= Quantity{}) return stake.position < Quantity{};
  const bool is_option = stake.contract && stake.contract->kind != ContractKind::future;
  return (stake.margin && !is_option) ||
         ((leverage > Ratio::whole(1) || account.cash < Money{}) && equity(stake, Price{}) < Money{});
}

// Most gaps are real price moves, so the wait for a reconciliation is short. The wait continues only while the broker's position
// differs from the books by a ratio that offsets the gap, as it would after a split.
bool gap_may_be_split(const TreasuryState& state, ProductId product, const HeldMarket& market, const DoubtedPrice& gap) {
  if (state.jumps.contains(product) && market.priced_at - gap.at < split_gap_wait_ns) return true;
  Quantity difference, booked;
  for (const auto& [number, drift] : state.drifts)
    if (drift.kind == DriftKind::position && drift.product == product) difference += drift.quantity;
  if (difference == Quantity{}) return false;
  for (const auto& [subscription, holder] : market.holders) booked += holder.position;
  if (sign(booked + difference) != sign(booked)) return false;
  const Money before = notional(gap.trusted, abs(booked)),
              after = notional(market.price.value_or(gap.price), abs(booked + difference));
  return std::max(before, after) < scaled(std::min(before, after), split_gap_tolerance, Ratio::whole(1), Rounding::up);
}

const DoubtedPrice* unconfirmed_price_of(const TreasuryState& state, ProductId product, const HeldMarket& market) {
  const auto found = state.instructions.doubts.find(product);
  if (found == state.instructions.doubts.end()) return nullptr;
  const DoubtedPrice& doubt = found->second;
  if (!doubt.is_jump) return market.price == doubt.price && market.priced_at < doubt.at ? &doubt : nullptr;
  if (market.confirmed_at >= doubt.at) return nullptr;
  if (!is_price_jump(doubt.trusted, doubt.price, state.price_jump_factor))
    return gap_may_be_split(state, product, market, doubt) ? &doubt : nullptr;
  const auto may_be_the_split = [product](const auto& drift) {
    return drift.second.kind == DriftKind::position && drift.second.product == product;
  };
  const bool confirmed =
      market.priced_at > doubt.at && !state.jumps.contains(product) && std::ranges::none_of(state.drifts, may_be_the_split);
  return confirmed ? nullptr : &doubt;
}

struct MarginValuation {
  InvestorMargin margin;
  Money gross{};  // absolute value of all holdings that depend on a price or an FX rate
  bool has_unconfirmed_price = false;
  bool has_rates = false;
};

// A holding without a price or an FX rate is valued at zero, as in equity_of().
MarginValuation value_margin(const TreasuryState& state, InvestorIndex investor, bool counts_jumps) {
  const InvestorAccount& account = state.accounts[investor];
  MarginValuation valued{{account.investor, equity_of(state, investor)}};
  for (const SubscriptionId subscription : account.subscriptions) {
    const SubscriptionBook& book = state.book_of(subscription);
    const Stake stake = stake_of(state, book);
    if (stake.foreign && (stake.position != Quantity{} || stake.foreign->net() != Money{})) {
      valued.has_rates = true;
      valued.gross += converted(stake, abs(stake.foreign->net()));
    }
    if (stake.position == Quantity{}) continue;
    const HeldMarket& market = state.markets.at(book.product);
    if (!market.price) continue;
    Price price = *market.price;
    if (const DoubtedPrice* doubt = unconfirmed_price_of(state, book.product, market)) {
      valued.has_unconfirmed_price = true;
      if (doubt->is_jump) valued.margin.doubted = book.product;
      if (!doubt->is_jump || !counts_jumps) price = doubt->trusted;
      valued.margin.equity += equity(stake, price) - equity(stake, *market.price);
    }
    const Price exposure = exposure_price(stake.contract, price, stake.position < Quantity{});
    const Money size = converted(stake, abs(notional(exposure, stake.position, stake.multiplier)));
    valued.gross += size;
    const auto frozen = state.instructions.entry_leverage.find(subscription);
    const Ratio leverage = frozen == state.instructions.entry_leverage.end() ? book.leverage_max : frozen->second;
    if (!needs_margin(stake, leverage, account)) continue;
    valued.margin.requirement += scaled(size, Ratio::whole(1), std::max(leverage, Ratio::whole(1)), Rounding::up);
    if (!state.instructions.closing.contains(subscription)) valued.margin.subscriptions.push_back(subscription);
  }
  return valued;
}

Money equity_above(const InvestorMargin& margin, Ratio level) {
  return margin.equity - scaled(margin.requirement, level, Ratio::whole(1), Rounding::up);
}

// Returns the relative price move that cannot use up `distance`. A move by the fraction f changes the equity by at most f x
// gross, and a threshold by less than 2 f x requirement. If FX rates move too, (1 + f)^2 - 1 < 3 f replaces f.
Ratio safe_price_move(const MarginValuation& valued, Money distance) {
  const Money exposed = valued.gross + valued.margin.requirement + valued.margin.requirement;
  if (valued.has_unconfirmed_price || exposed == Money{}) return {};
  const Money one = Money::from_units(Ratio::whole(1).units() / (valued.has_rates ? 3 : 1));
  const Money room = proportion_of(one, std::min(distance, exposed).units(), exposed.units());
  return std::min(Ratio::from_units(static_cast<std::int64_t>(room.units())), unchecked_move_max);
}

MarginStatus recorded_margin_status(const TreasuryState& state, InvestorId investor) {
  const auto warned = state.instructions.warned.find(investor);
  return warned == state.instructions.warned.end() ? MarginStatus::sufficient : warned->second;
}

std::optional<InvestorMargin> assess_margin(const TreasuryState& state, InvestorIndex investor) try {
  MarginValuation valued = value_margin(state, investor, true);
  InvestorMargin& margin = valued.margin;
  const bool warned = state.instructions.warned.contains(margin.investor);
  if (margin.subscriptions.empty()) return warned ? std::optional(margin) : std::nullopt;

  const CloseOutInstruction& levels = state.instructions.in_force.close_out;
  const Money to_close_out = equity_above(margin, levels.level);
  const Money to_warning = equity_above(margin, levels.warning_level + (warned ? margin_recovery : Ratio{}));
  if (to_warning < Money{}) margin.status = MarginStatus::low;
  if (to_close_out < Money{}) {
    const bool confirmed = equity_above(value_margin(state, investor, false).margin, levels.level) < Money{};
    margin.status = confirmed ? MarginStatus::closed_out : MarginStatus::awaits_price;
  }
  margin.room = safe_price_move(valued, std::min(abs(to_close_out), abs(to_warning)));
  return std::move(margin);
} catch (const DecimalError&) {  // the risk authority reports a market value that overflows
  return std::nullopt;
}

}  // namespace

std::vector<InvestorMargin> investor_margins(const TreasuryState& state) {
  std::vector<bool> needs_check(state.accounts.size());
  for (const auto& [investor, status] : state.instructions.warned) needs_check[state.account_index.at(investor)] = true;
  for (const auto& [product, market] : state.markets) {
    if (market.open == 0) continue;
    for (const auto& [subscription, holder] : market.holders) {
      if (holder.position == Quantity{}) continue;
      if (holder.position < Quantity{} || market.terms.margin || state.accounts[holder.investor].cash < Money{} ||
          state.subscriptions[holder.book].leverage_max > Ratio::whole(1) ||
          state.instructions.entry_leverage.contains(subscription))
        needs_check[holder.investor] = true;
    }
  }
  std::vector<InvestorMargin> margins;
  for (InvestorIndex investor = 0; investor < needs_check.size(); ++investor)
    if (needs_check[investor] && !state.opening.contains(state.accounts[investor].investor))
      if (auto margin = assess_margin(state, investor)) margins.push_back(*std::move(margin));
  return margins;
}

std::string margin_text(const InvestorMargin& margin, const CloseOutInstruction& instruction) {
  const auto amount_at = [&](Ratio level) { return recorded_money_text(margin.equity - equity_above(margin, level)); };
  const std::string figures = "The equity of " + std::string(margin.investor.text()) + " is " +
                              recorded_money_text(margin.equity) + ", against a margin requirement of " +
                              recorded_money_text(margin.requirement) + ". ";
  if (!instruction.enabled) return figures + "The close-out is off, so other investors would bear a loss beyond that equity.";
  if (margin.status == MarginStatus::closed_out)
    return figures + "By the standing instruction of " + std::string(instruction.by.text()) +
           ", the short, leveraged and margined positions are closed, and their subscriptions are deactivated.";
  if (margin.status == MarginStatus::awaits_price)
    return figures + "The close-out waits, because the jump in the price of " + std::string(margin.doubted.text()) +
           " may be an error or a stock split.";
  return figures + "The positions are closed out below " + amount_at(instruction.level) + '.';
}

MarginWatch margin_watch(const TreasuryState& state) {
  MarginWatch watch;
  if (!state.instructions.in_force.close_out.enabled) return watch;
  for (const InvestorMargin& margin : investor_margins(state)) {
    watch.due = watch.due || margin.status != recorded_margin_status(state, margin.investor);
    watch.room = std::min(watch.room.value_or(margin.room), margin.room);
  }
  return watch;
}

void review_margins(const TreasuryState& state, const Moment& moment, Out<Treasury::Events>& out) {
  const CloseOutInstruction& instruction = state.instructions.in_force.close_out;
  if (!instruction.enabled) return;
  std::uint64_t number = state.instructions.margin_updates;
  for (const InvestorMargin& margin : investor_margins(state)) {
    if (margin.status == recorded_margin_status(state, margin.investor)) continue;
    const IdempotencyKey key(std::string(close_out_key_prefix) + std::to_string(++number));
    MarginUpdated updated{key, margin.investor, margin.status, margin.equity, margin.requirement, moment.now};
    const bool closes = margin.status == MarginStatus::closed_out, waits = margin.status == MarginStatus::awaits_price;
    if (closes) {
      updated.by = instruction.by;
      updated.subscriptions = margin.subscriptions;
      std::ranges::sort(updated.subscriptions);
    }
    out(std::move(updated));
    if (margin.status == MarginStatus::sufficient) continue;
    const RuleId rule(closes ? Code::CLOSED_OUT : waits ? Code::CLOSE_OUT_WAITING : Code::EQUITY_LOW);
    out(AlertTriggered{rule, closes || waits ? Severity::critical : Severity::warning, std::string(margin.investor.text()),
                       margin_text(margin, instruction), moment.now});
  }
}

void track_price_for_margin(TreasuryState& state, ProductId product, const HeldMarket& market, Price price, Time at) {
  InstructionRegister& margin_state = state.instructions;
  if (!margin_state.live_clock && !margin_state.in_force.close_out.enabled) return;
  if (!market.price || market.open == 0) return void(margin_state.doubts.erase(product));
  const DoubtedPrice* open = unconfirmed_price_of(state, product, market);
  const Price trusted = open ? open->trusted : *market.price;
  const Time newest = open ? std::max(open->at, market.priced_at) : market.priced_at;
  const bool has_jumped = open && open->is_jump;
  // Option prices jump routinely.
  const bool is_option = market.terms.contract && market.terms.contract->kind != ContractKind::future;
  const bool is_jump = is_price_jump(trusted, price, state.price_jump_factor);
  const bool is_gap =
      margin_state.in_force.close_out.enabled && !market.terms.contract && is_price_jump(trusted, price, split_gap_factor);
  if (at < newest && !has_jumped) {
    margin_state.doubts[product] = {trusted, price, newest, false};
  } else if (!margin_state.live_clock || is_option || !(is_jump || is_gap)) {
    margin_state.doubts.erase(product);
  } else if (!has_jumped || is_price_jump(open->price, price, state.price_jump_factor) ||
             is_jump != is_price_jump(trusted, open->price, state.price_jump_factor)) {
    margin_state.doubts[product] = {trusted, price, at, true};
    if (is_jump) return;
    BrokerDoubt& awaited = state.jumps.try_emplace(product, BrokerDoubt{at, 0}).first->second;
    if (awaited.request != needs_operator_confirmation) awaited.request = 0;
  }
}

void track_terms_for_margin(TreasuryState& state, const SubscriptionBook& book, const SubscriptionTerms& terms) {
  if (terms.active) state.instructions.closing.erase(book.subscription);
  if (terms.leverage_max != book.leverage_max && stake_of(state, book).position != Quantity{})
    state.instructions.entry_leverage.try_emplace(book.subscription, book.leverage_max);
}

void Treasury::evolve(State& state, const MarginUpdated& updated) {
  InstructionRegister& margin_state = state.instructions;
  ++margin_state.margin_updates;
  margin_state.closing.insert(updated.subscriptions.begin(), updated.subscriptions.end());
  if (updated.status == MarginStatus::low || updated.status == MarginStatus::awaits_price)
    margin_state.warned[updated.investor] = updated.status;
  else
    margin_state.warned.erase(updated.investor);
}

}  // namespace tally
