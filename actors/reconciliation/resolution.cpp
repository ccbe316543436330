// An operator's resolution of a drift (reconciliation break): its validation, and the events that assign it.
#include <algorithm>

#include "actors/reconciliation/restore.hpp"
#include "actors/rules/capital.hpp"
#include "actors/rules/denial.hpp"
#include "actors/reconciliation/requests.hpp"
#include "actors/reconciliation/shares.hpp"
#include "actors/rules/proportion.hpp"
#include "actors/rules/wording.hpp"
#include "market/boundary/possible.hpp"
#include "messages/stop_order_id.hpp"

namespace tally {
namespace reconciling {
namespace {

// The amount of an assigned cash drift, in the account's currency. For another currency, the price is its exchange rate.
Money value_of(const OpenDrift& drift, const std::optional<Price>& price) {
  if (!price) return drift.amount;
  const Money value = scaled(abs(drift.amount), Ratio::from_units(price->units()), Ratio::whole(1), Rounding::down);
  return drift.amount < Money{} ? -value : value;
}

constexpr const char* drift_value_error = "At that price the value exceeds the largest supported amount. Check the price.";

// A drift in a currency that the account holds stays in that currency, which only a subscription can hold.
std::string foreign_cash_assignment_error(const ReconciliationState& state, const OpenDrift& drift, const ResolveDrift& command) {
  if (command.price) return "This drift is in " + drift.currency + ", which the account holds. Omit the price.";
  std::string remedy = "Assign a drift in " + drift.currency + " to a subscription that trades in " + drift.currency + ".";
  if (!command.subscription) return remedy;
  const auto assignee = state.subscriptions.find(*command.subscription);
  if (assignee == state.subscriptions.end()) return "There is no subscription of that name.";
  return currency_of(state, assignee->second.current_product) == drift.currency ? "" : remedy;
}

std::string cash_assignment_error(const ReconciliationState& state, const OpenDrift& drift, const ResolveDrift& command) {
  if (command.subscription && command.investor) return "Assign a cash drift to either a subscription or an investor, not both.";
  if (!command.subscription && !command.investor) return "Specify the subscription or investor to assign the cash drift to.";
  if (state.foreign.contains(drift.currency)) return foreign_cash_assignment_error(state, drift, command);
  if (drift.currency.empty() && command.price) return "This drift is in the account's currency. Omit the price.";
  if (!drift.currency.empty() && (!command.price || *command.price <= Price{}))
    return worded("This drift is in {}. Specify the price of one {} in the account's currency.", drift.currency, drift.currency);
  if (boundary::beyond_measure([&] { return value_of(drift, command.price); })) return drift_value_error;
  if (command.subscription && !state.subscriptions.contains(*command.subscription))
    return "There is no subscription of that name.";
  if (!command.investor) return "";
  if (!state.investors.contains(*command.investor)) return "There is no investor of that name.";
  const Money value = value_of(drift, command.price);
  return whole_units(value, state.minimum_unit).residual == Money{}
             ? ""
             : worded(
                   "{} is not a multiple of the currency's minimum unit. Assign it to a subscription, whose cash can hold "
                   "fractions of a unit.",
                   value.text());
}

// Returns the reason why the command cannot resolve the drift, or an empty string if it is valid.
std::string resolution_error(const ReconciliationState& state, const OpenDrift& drift, const ResolveDrift& command) {
  if (drift.kind == DriftKind::cash) return cash_assignment_error(state, drift, command);
  if (command.investor) return "Only a cash drift can be assigned to an investor. Assign a position to a subscription.";
  if (drift.kind == DriftKind::target_residual)
    return command.subscription || command.price
               ? "A target residual can only be acknowledged. Omit the subscription and the price."
               : "";
  if (!command.subscription || !command.price) return "Specify both a subscription and a price to assign a position drift.";
  const auto assignee = state.subscriptions.find(*command.subscription);
  if (assignee == state.subscriptions.end()) return "There is no subscription of that name.";
  const ProductId traded = assignee->second.current_product;
  const std::string& base_currency = state.positions.at(drift.product).base_currency;
  const bool holds_base = !base_currency.empty() && currency_of(state, traded) == base_currency;
  if (traded != drift.product && !holds_base) return "That subscription trades another product.";
  const ComparedPosition& position = state.positions.at(drift.product);
  if (*command.price < Price{} && !position.negative_prices) return "This product cannot have a negative price. Check the price.";
  const Quantity all = abs(position.ours) + abs(drift.difference);  // the price also values the existing position
  if (boundary::beyond_measure([&] { return notional(*command.price, all, position.multiplier); })) return drift_value_error;
  return "";
}

std::string shared_resolution_error(const ReconciliationState& state, const OpenDrift& drift, const ResolveDrift& command) {
  if (std::string why = misfit_of_shares(drift, command); !why.empty()) return why;
  for (const DriftShare& share : command.shares)
    if (const std::string why = resolution_error(state, part_of(drift, share), part_of(command, share)); !why.empty())
      return std::string(share.subscription.text()) + ": " + why;
  return "";
}

std::string transfer_doubt(const ReconciliationState& state, const OpenDrift& drift, const ResolveDrift& command) {
  if (drift.kind != DriftKind::cash || !drift.product.empty() || !drift.currency.empty() || !state.balance) return "";
  const auto assignee = state.subscriptions.find(command.subscription.value_or(SubscriptionId{}));
  return assignment_obstacle(
      state.pending, unexplained_in(drift),
      assignee == state.subscriptions.end() ? command.investor.value_or(InvestorId{}) : assignee->second.investor);
}

DriftResolved acknowledged(const NumberedDrift& drift, const ResolveDrift& command, Time now) {
  DriftResolved resolved = ended(drift, DriftResolution::acknowledged, command.reason, now);
  resolved.key = command.key;
  return resolved;
}

DriftResolved assigned(const ReconciliationState& state, const NumberedDrift& drift, const ResolveDrift& command, Time now) {
  DriftResolved resolved = ended(drift, DriftResolution::assigned, command.reason, now);
  resolved.key = command.key;
  resolved.subscription = command.subscription;
  resolved.investor = command.subscription ? state.subscriptions.at(*command.subscription).investor : command.investor;
  if (state.is_restoring() && drift.second.origin) resolved.traded_at = std::min(drift.second.origin->last_at, now);
  if (resolved.kind == DriftKind::cash) {
    resolved.price = command.price.value_or(Price{});
    resolved.amount = value_of(drift.second, command.price);
    if (state.foreign.contains(resolved.currency)) resolved.cash_currency = resolved.currency;
    return resolved;
  }
  resolved.price = *command.price;
  const ComparedPosition& position = state.positions.at(resolved.product);
  set_multiplier(resolved, position.multiplier);
  resolved.cash_currency = position.currency;
  resolved.base_currency = position.base_currency;
  return resolved;
}

void end_as_shared(const NumberedDrift& whole, const ResolveDrift& command, Time now, Output& out) {
  DriftResolved shared =
      ended(whole, DriftResolution::superseded, worded("Allocated to several subscriptions: {}", command.reason), now);
  shared.key = command.key;
  out(std::move(shared));
}

// Assigns every share in one journal entry, so that no share is ever seen as an open drift.
void assign_shares(const ReconciliationState& state, const NumberedDrift& whole, const ResolveDrift& command,
                   std::uint64_t& new_drifts, Time now, Output& out) {
  const auto& [number, drift] = whole;
  Quantity ours = drift.kind == DriftKind::position ? state.positions.at(drift.product).ours : Quantity{};
  std::optional<DriftOrigin> origin;
  if (drift.origin) origin = DriftOrigin{0, drift.origin->first_at, drift.origin->last_at, {}, {}, {}};
  for (const DriftShare& share : command.shares) {
    const OpenDrift part = part_of(drift, share);
    const std::uint64_t next = state.drift_count + ++new_drifts;
    out(DriftDetected{next, part.kind, part.product, ours, ours + part.difference, part.difference, playbook_of(part.kind), now,
                      part.amount, part.currency, "a share of drift " + std::to_string(number), origin});
    out(assigned(state, {next, part}, part_of(command, share), now));
    ours += part.difference;
  }
}

// If a position is assigned at a price other than the broker's, the difference becomes a cash drift. This is needed only if the
// broker reports no balance, which would otherwise reveal the difference.
void take_price_difference(const ReconciliationState& state, const OpenDrift& drift, const ResolveDrift& command, Time now,
                           Output& out) {
  if (drift.kind != DriftKind::position || !drift.origin || !drift.origin->cash || state.balance) return;
  const ComparedPosition& position = state.positions.at(drift.product);
  const Money difference = *drift.origin->cash + notional(*command.price, drift.difference, position.multiplier);
  if (abs(difference) < state.minimum_unit) return;
  std::uint64_t new_drifts = command.shares.size();
  add_to_cash_drift(state, drift.product, difference, position.currency,
                    "a position was assigned at another price than the broker reported", {drift.origin->first_at}, new_drifts,
                    now, out);
}

// ---- a fill that a restored journal has lost

OpenDrift drift_of_fill(const ReconciliationState& state, const LostFill& fill, Time now) {
  const Time at = fill.at == Time{} ? now : std::min(fill.at, now);
  const DriftOrigin origin{0, at, at, {}, trade_fact(state, fill.product, fill.quantity, fill.price, at).cash, {}};
  return {DriftKind::position, fill.product, fill.quantity, now, {}, {}, origin};
}

// Rewrites the command as shares at the fill's price. Returns the reason if it is invalid, or else an empty string.
std::string complete_fill_command(const ReconciliationState& state, const LostFill& fill, ResolveDrift& command, Time now) {
  if (std::exchange(command.price, fill.price).value_or(fill.price) != fill.price)
    return "This fill is booked at its own price of " + fill.price.text() + ". Omit the price.";
  if (command.investor && !command.subscription) {
    const auto can_own = [&](const auto& line) {
      return line.second.investor == command.investor && line.second.current_product == fill.product;
    };
    if (const auto count = std::ranges::count_if(state.subscriptions, can_own); count != 1)
      return std::string(command.investor->text()) +
             (count == 0 ? " has no subscription in this product. Check the name, or add the investor or the subscription first."
                         : " has several subscriptions in this product. Name one with --assign.");
    command.subscription = std::ranges::find_if(state.subscriptions, can_own)->first;
    command.investor.reset();
  }
  if (!is_shared(command) && !command.subscription) return "Name the fill's owners. `tally drift list` shows how.";
  if (!is_shared(command)) command.shares = {{*std::exchange(command.subscription, std::nullopt), fill.quantity, {}}};
  return shared_resolution_error(state, drift_of_fill(state, fill, now), command);
}

// As with any fill, the owners on the order's side pay the fee in proportion.
std::vector<DriftShare> fee_shares(const LostFill& fill, std::vector<DriftShare> shares) {
  std::erase_if(shares, [&](const DriftShare& share) { return sign(*share.quantity) != sign(fill.quantity); });
  Quantity quantity_left;
  for (const DriftShare& share : shares) quantity_left += abs(*share.quantity);
  Money fee_left = abs(fill.fee);
  for (DriftShare& share : shares) {
    const Quantity size = abs(*std::exchange(share.quantity, std::nullopt));
    const Money part = proportion_of(fee_left, size.units(), quantity_left.units());
    share.amount = fill.fee > Money{} ? -part : part;
    fee_left -= part;
    quantity_left -= size;
  }
  std::erase_if(shares, [](const DriftShare& share) { return share.amount == Money{}; });
  return shares;
}

bool is_last_fill_of_stop(const RestoreState& restore, const LostFill& fill) {
  const auto is_rest = [&](const LostFill& other) { return other.open && other.order == fill.order && &other != &fill; };
  return is_stop_id(fill.order.text()) && std::ranges::none_of(restore.fills, is_rest);
}

// The fill becomes a drift of its own. The shares of its fee and of its quantity are one booking, so one undo reverses both.
void assign_lost_fill(const ReconciliationState& state, const LostFill& fill, const ResolveDrift& command, Time now,
                      Output& out) {
  const OpenDrift trade = drift_of_fill(state, fill, now);
  const Quantity ours = state.positions.at(fill.product).ours;
  const NumberedDrift whole{state.drift_count + 1, trade};
  LostFillAssigned owned{whole.first, fill.number, fill.product, fill.quantity, fill.price, trade.origin->last_at};
  owned.ends_stop = is_last_fill_of_stop(*state.restore, fill);
  for (const DriftShare& share : command.shares) owned.owners.push_back(share.subscription);
  out(std::move(owned));
  out(DriftDetected{whole.first,
                    trade.kind,
                    fill.product,
                    ours,
                    ours + fill.quantity,
                    fill.quantity,
                    playbook_of(trade.kind),
                    now,
                    {},
                    {},
                    "lost fill " + std::to_string(fill.number),
                    trade.origin});
  end_as_shared(whole, command, now, out);
  const OpenDrift fee{DriftKind::cash, fill.product, {}, now, -fill.fee, currency_of(state, fill.product), trade.origin};
  ResolveDrift fee_command = command;
  fee_command.price.reset();
  fee_command.shares = fee_shares(fill, command.shares);
  std::uint64_t new_drifts = 1;
  assign_shares(state, {whole.first, fee}, fee_command, new_drifts, now, out);
  assign_shares(state, whole, command, new_drifts, now, out);
  move_lost_fill(state, fill, FillMove::to_owners, new_drifts, now, out);
}

void resolve_lost_fill(const ReconciliationState& state, const LostFill& fill, const ResolveDrift& command, bool approved,
                       const Moment& moment, Output& out) {
  // A whole table of fills can wait for approval together, so their order is checked only when they are booked.
  if (const LostFill* oldest = oldest_open_fill(state, fill.product); approved && oldest != &fill)
    return deny(command.key, Code::RESOLUTION_REFUSED,
                worded("Assign fill {} first, because it is an earlier trade in this product.", oldest->number), out);
  ResolveDrift completed = command;
  if (std::string why = complete_fill_command(state, fill, completed, moment.now); !why.empty())
    return deny(command.key, Code::RESOLUTION_REFUSED, std::move(why), out);
  if (!approved) return out(ApprovalRequested{command.key, command.by, {.drift = command}, moment.now});
  assign_lost_fill(state, fill, completed, moment.now, out);
  if (std::ranges::count(state.restore->fills, true, &LostFill::open) == 1) ask(state, "drift assigned", moment, out);
}

// ---- the command

void resolve(const ReconciliationState& state, const ResolveDrift& command, bool approved, const Moment& moment, Output& out) {
  const std::uint64_t* earlier_drift = state.answered.find({{}, command.key});
  const LostFill* fill = state.drifts.contains(command.drift) ? nullptr : lost_fill(state, command.drift);
  if (earlier_drift && *earlier_drift == (fill ? fill->drift : command.drift)) return;  // a retry changes nothing
  if (earlier_drift)
    return deny(command.key, Code::KEY_REUSED, "This idempotency key was already used to resolve another drift.", out);
  if (command.by.empty()) return deny(command.key, Code::OPERATOR_MISSING, "The command names no operator.", out);
  if (command.reason.empty()) return deny(command.key, Code::REASON_MISSING, "Specify a reason for resolving the drift.", out);
  if (fill && fill->open) return resolve_lost_fill(state, *fill, command, approved, moment, out);
  const auto drift = state.drifts.find(command.drift);
  if (drift == state.drifts.end())
    return deny(command.key, Code::DRIFT_UNKNOWN, worded("Drift {} is not open. It may already be resolved.", command.drift),
                out);
  if (std::string why = transfer_doubt(state, drift->second, command); !why.empty())
    return deny(command.key, Code::RESOLUTION_REFUSED, std::move(why), out);
  if (std::string why = (is_shared(command) ? shared_resolution_error : resolution_error)(state, drift->second, command);
      !why.empty())
    return deny(command.key, Code::RESOLUTION_REFUSED, std::move(why), out);

  if (drift->second.kind == DriftKind::target_residual) return out(acknowledged(*drift, command, moment.now));
  if (!approved) return out(ApprovalRequested{command.key, command.by, {.drift = command}, moment.now});
  if (std::uint64_t new_drifts = 0; is_shared(command)) {
    end_as_shared(*drift, command, moment.now, out);
    assign_shares(state, *drift, command, new_drifts, moment.now, out);
  } else {
    out(assigned(state, *drift, command, moment.now));
  }
  take_price_difference(state, drift->second, command, moment.now, out);
  const bool explains_cash = state.missing > Money{} && cash_drift_of(state, {}, {}) == &*drift;
  if (state.is_restoring() ||
      ((drift->second.kind == DriftKind::position || explains_cash) && awaits_comparison(state, drift->first)))
    ask(state, "drift assigned", moment, out);
}

}  // namespace
}  // namespace reconciling

void Reconciliation::decide(const State& state, const ResolveDrift& command, const Moment& moment, Out<Events>& out) {
  reconciling::resolve(state, command, !state.second_approval, moment, out);
}

void Reconciliation::decide(const State& state, const CommandApproved& approved, const Moment& moment, Out<Events>& out) {
  if (approved.command.drift) reconciling::resolve(state, *approved.command.drift, true, moment, out);
}

}  // namespace tally
