// Tracks price jumps in held products, which may be bad ticks or unbooked stock splits. A gain from a jump does not raise the
// peak equity until a later price agrees and a reconciliation has ruled out a split.
#include "actors/risk_authority/price_jumps.hpp"

#include <algorithm>

#include "actors/rules/capital.hpp"
#include "actors/rules/price_jump.hpp"
#include "actors/risk_authority/exposure.hpp"
#include "actors/risk_authority/trading_day.hpp"
#include "messages/codes.hpp"

namespace tally {
namespace {

constexpr std::string_view price_check_prefix = "price:";
constexpr std::int64_t price_check_pause_ns_min = 5 * ns_per_s, price_check_pause_ns_max = 300 * ns_per_s;

// Whether the product's price jumps need confirmation. Options are exempt, because large moves are normal for them.
bool jumps_need_confirmation(const RiskState& state, const ProductRisk& product) {
  const bool is_option = product.contract && product.contract->kind != ContractKind::future;
  return state.prices.live && !is_option && !product.is_pair();
}

bool is_exposed_to_jumps(const RiskState& state, const ProductRisk& product) {
  const auto holds = [&](const auto& source) { return product.is_position(source.second); };
  return product.is_position(product.position) || (state.prices.has_stops && std::ranges::any_of(product.sources, holds));
}

Money gain_of_jump(const ProductRisk& product, const UnconfirmedJump& jump) {
  const Money gain = notional(product.mark - jump.from, product.position, product.multiplier);
  return product.currency.empty() ? gain : in_account_currency(gain, product.rate);
}

// The confirmed gain counts for the day of the jump, not the day of the confirmation.
void confirm_jump(RiskState& state, ProductId product) {
  const UnconfirmedJump jump = state.jumps.at(product);
  state.jumps.erase(product);
  take_late_close(state, product, jump.to, jump.at);
}

void raise_confirmed_peak(RiskState& state) { state.peak = std::max(state.peak, equity_without_unconfirmed_gains(state)); }

}  // namespace

bool gains_by_jump(const RiskState& state, const ProductRisk& product, Price from, Price to) {
  return jumps_need_confirmation(state, product) && sign(product.position) == (to > from ? 1 : -1) &&
         is_price_jump(from, to, state.prices.jump_factor);
}

void check_new_mark(RiskState& state, ProductId product, Price price, Time at) {
  if (!state.prices.live || price == Price{}) return;
  const ProductRisk& product_risk = state.products[product];
  if (at < product_risk.mark_at) return;
  const auto existing = state.jumps.find(product);
  UnconfirmedJump jump =
      existing == state.jumps.end() ? UnconfirmedJump{product_risk.mark, product_risk.mark_at, price, at} : existing->second;
  if (!jumps_need_confirmation(state, product_risk) || !is_exposed_to_jumps(state, product_risk) ||
      !is_price_jump(jump.from, price, state.prices.jump_factor)) {
    state.jumps.erase(product);
    return;
  }
  if (is_price_jump(jump.to, price, state.prices.jump_factor)) jump = {jump.from, jump.from_at, price, at};
  if (at == jump.at) jump.broker_is_flat = product_risk.position == Quantity{} && !product_risk.contract;
  jump.price_agrees = jump.price_agrees || at > jump.at;
  state.jumps[product] = jump;
  if (jump.price_agrees && (jump.split_ruled_out || product_risk.contract)) confirm_jump(state, product);
}

void check_mark_against_fill(RiskState& state, ProductId product, Price price) {
  if (!state.prices.live) return;
  const ProductRisk& product_risk = state.products.at(product);
  if (product_risk.is_position(product_risk.position) && gains_by_jump(state, product_risk, price, product_risk.mark))
    state.jumps.try_emplace(product, UnconfirmedJump{price, product_risk.mark_at + -1, product_risk.mark, product_risk.mark_at});
}

void drop_jump_if_flat(RiskState& state, ProductId product) {
  if (!state.jumps.contains(product)) return;
  if (!is_exposed_to_jumps(state, state.products.at(product))) state.jumps.erase(product);
}

void convert_price_jump(RiskState& state, const PositionsConverted& split) {
  const auto found = state.jumps.find(split.product);
  if (found == state.jumps.end()) return;
  UnconfirmedJump& jump = found->second;
  if (jump.from_at <= split.effective_at) jump.from = price_after_split(jump.from, split.new_shares, split.old_shares);
  if (jump.at <= split.effective_at) jump.to = price_after_split(jump.to, split.new_shares, split.old_shares);
  if (!is_price_jump(jump.from, jump.to, state.prices.jump_factor)) state.jumps.erase(found);
}

void RiskAuthority::evolve(State& state, const VenueStateRequested&) {
  for (auto& [product, jump] : state.jumps) jump.broker_queried = true;
}

void RiskAuthority::evolve(State& state, const InstructionsApplied& applied) {
  state.prices.has_stops = !applied.instructions.stops.empty();
}

void RiskAuthority::evolve(State& state, const PriceConfirmed& confirmed) {
  if (const auto jump = state.jumps.find(confirmed.product); jump != state.jumps.end() && jump->second.broker_is_flat)
    confirm_jump(state, confirmed.product);
}

void RiskAuthority::decide(const State& state, const StopLevelCrossed& crossed, const Moment&, Out<Events>& out) {
  if (!state.jumps.contains(crossed.product)) out(StopCrossingConfirmed{crossed.product, crossed.price, crossed.at});
}

// A reconciliation rules out a stock split if the product has no drift and every difference is attributed to another product or
// to cash. An unattributed difference could be in this product.
void rule_out_splits(RiskState& state, const ReconciliationCompleted& completed) {
  if (state.jumps.empty()) return;
  std::uint64_t explained = completed.cash && completed.cash->missing > Money{} ? 1 : 0;
  for (const auto& [id, product] : state.products) explained += product.drift != Quantity{} ? 1 : 0;
  std::vector<ProductId> confirmed;
  for (auto& [product, jump] : state.jumps) {
    if (!jump.broker_queried || jump.broker_is_flat) continue;
    jump.split_ruled_out = completed.differences <= explained && state.products.at(product).drift == Quantity{};
    if (jump.split_ruled_out && jump.price_agrees) confirmed.push_back(product);
  }
  for (const ProductId product : confirmed) confirm_jump(state, product);
  if (!confirmed.empty()) raise_confirmed_peak(state);
}

Money equity_without_unconfirmed_gains(const RiskState& state) {
  Money sum = equity(state);
  for (const auto& [product, jump] : state.jumps) sum -= std::max(gain_of_jump(state.products.at(product), jump), Money{});
  return sum;
}

Money equity_before_jumps(const RiskState& state) {
  Money sum = equity(state);
  for (const auto& [product, jump] : state.jumps) sum -= gain_of_jump(state.products.at(product), jump);
  return sum;
}

Money loss_in_doubt(const RiskState& state) {
  if (state.jumps.empty() || !state.equity_limits.daily_loss_halt_ends) return {};
  return equity_before_jumps(state) - equity_without_unconfirmed_gains(state);
}

bool drawdown_confirmed(const RiskState& state) {
  return drawdown_exceeded(state) &&
         drawdown(state) - loss_in_doubt(state) > share_of(std::max(state.peak, Money{}), *state.limits.drawdown_max);
}

void report_price_jumps(const RiskState& state, const Moment& moment, Out<RiskAuthority::Events>& out) {
  for (const auto& [product, jump] : state.jumps) {
    const std::string name(product.text());
    if (!jump.reported_at)
      out(AlertTriggered{Code::PRICE_UNCONFIRMED, Severity::warning, name, price_jump_text(product, jump), moment.now});
    if (jump.price_agrees || jump.check_at > moment.now) continue;
    const std::int64_t age = moment.now - jump.reported_at.value_or(moment.now);
    out(DeadlineSet{{RiskAuthority::kind, moment.self},
                    std::string(price_check_prefix) + name,
                    moment.now + std::clamp(age, price_check_pause_ns_min, price_check_pause_ns_max)});
  }
}

ProductId product_of_price_check(std::string_view deadline) {
  return deadline.starts_with(price_check_prefix) ? ProductId(deadline.substr(price_check_prefix.size())) : ProductId{};
}

std::string price_jump_text(ProductId product, const UnconfirmedJump& jump) {
  return "The price of " + std::string(product.text()) + " jumped from " + jump.from.text() + " to " + jump.to.text() +
         (jump.broker_is_flat ? ". The positions cancel out at the broker, so their stops wait until you book a split or run "
                                "`tally price confirm " +
                                    std::string(product.text()) + "`."
                              : ". It is in doubt until a quote or the next bar agrees and a reconciliation rules out a split.");
}

}  // namespace tally
