// The view of protective stops and margin close-out at current prices, for each open position and investor.
#include "node/views/protection.hpp"

#include <spdlog/spdlog.h>

#include "actors/broker_session/resting_stops.hpp"
#include "actors/netting_book/protection.hpp"
#include "actors/risk_authority/risk_authority.hpp"
#include "actors/subscription/subscription.hpp"
#include "actors/treasury/protection/close_out.hpp"
#include "actors/treasury/valuation.hpp"
#include "node/views/account_books.hpp"

namespace tally {
namespace {

void add_stop_terms(PositionStop& row, const ProtectedPosition& stop, const Subscription::State& held, const Stake& stake) {
  row.level = stop.level;
  row.resting = stop.resting;
  row.watched = stop.watched;
  row.by = stop.by;
  row.triggered = stop.triggered;
  row.unrested_since = stop.unrested_since;
  row.note = stop.note;
  if (stop.level)
    row.loss = converted(stake, cost_basis(held.lots, held.multiplier) - notional(*stop.level, held.position, held.multiplier));
}

bool investors_may_owe(const TreasuryState& treasury, const RiskLimits& limits) {
  if (treasury.allows_short && limits.allow_short && !limits.sell_requires_long) return true;
  return std::ranges::any_of(treasury.subscriptions, [&](const SubscriptionBook& book) {
    return stake_of(treasury, book).margin || (treasury.allows_credit && book.leverage_max > Ratio::whole(1));
  });
}

void restrict_to_investor(ProtectionView& view, const TreasuryState& treasury, InvestorId investor) {
  const auto is_anothers = [investor](const auto& row) { return row.investor != investor; };
  std::erase_if(view.positions, is_anothers);
  std::erase_if(view.margins, is_anothers);
  std::set<SignalSourceId> followed;
  for (const SubscriptionBook& book : treasury.subscriptions)
    if (treasury.accounts[book.investor].investor == investor) followed.insert(book.source);
  std::erase_if(view.instructions.stops, [&](const StopInstruction& stop) { return !followed.contains(stop.source); });
  if (view.guarantor != investor) view.guarantor.reset();
}

}  // namespace

void PositionStop::set_price(Price newest) {
  price = newest;
  distance.reset();
  if (!level || price == Price{}) return;
  const Int128 units =
      (Int128{price.units()} - level->units()) * sign(quantity) * Ratio::whole(1).units() / abs(Int128{price.units()});
  distance = Ratio::from_units(static_cast<std::int64_t>(std::clamp<Int128>(units, -INT64_MAX, INT64_MAX)));
}

LoanKinds loans_awaiting_cover(ShardReading& reading, Symbol account) {
  const TreasuryState& treasury = reading.state<Treasury>(account);
  const LoanKinds uncovered = treasury.instructions.uncovered;
  return {uncovered.shorts && treasury.allows_short && reading.state<RiskAuthority>(account).limits.allow_short,
          uncovered.leverage && treasury.allows_credit};
}

std::vector<PositionStop> position_stops(ShardReading& reading, Symbol account, const std::vector<MarkCaptured>& marks) {
  const TreasuryState& treasury = reading.state<Treasury>(account);
  const BrokerSessionState& session = reading.state<BrokerSession>(account);
  std::vector<PositionStop> rows;
  for (const auto& [product, market] : treasury.markets) {
    if (market.open == 0) continue;
    std::map<SubscriptionId, ProtectedPosition> stops;
    for (const ProtectedPosition& stop : protected_positions(reading.state<NettingBook>(product.symbol())))
      stops.emplace(stop.subscription, stop);
    const auto mark = std::ranges::find(marks, product, &MarkCaptured::product);
    const bool is_newer = mark != marks.end() && mark->at > market.priced_at;
    for (const auto& [subscription, holder] : market.holders) {
      if (holder.position == Quantity{}) continue;
      const Subscription::State& state = reading.state<Subscription>(subscription.symbol());
      if (held(state) == Quantity{}) continue;
      PositionStop row{
          state.investor, subscription, state.source, product, state.position, {}, is_newer ? mark->at : market.priced_at};
      if (const auto stop = stops.find(subscription); stop != stops.end())
        add_stop_terms(row, stop->second, state, stake_of(treasury, treasury.subscriptions[holder.book]));
      else
        row.note = state.source == holding_source()                       ? "it is a held part"
                   : treasury.instructions.in_force.stop_of(state.source) ? "no signal with a stop ratio has opened it"
                                                                          : "its source has no stop instruction";
      if (row.level && row.watched != Quantity{} && resting_stops::keeps_lost_stop(session, product))
        row.note = "in addition, the lost node's stop rests at the broker until the fills are assigned";
      row.set_price(is_newer ? mark->price : market.price.value_or(Price{}));
      rows.push_back(std::move(row));
    }
  }
  return rows;
}

std::vector<MarginRow> margin_rows(ShardReading& reading, Symbol account, const std::vector<MarkCaptured>& marks) {
  if (investor_margins(reading.state<Treasury>(account)).empty()) return {};  // avoids copying the state
  TreasuryState treasury = reading.state<Treasury>(account);
  for (const MarkCaptured& mark : marks)
    if (mark.at > treasury.markets[mark.product].priced_at) Treasury::evolve(treasury, mark);
  const CloseOutInstruction& instruction = treasury.instructions.in_force.close_out;
  std::vector<MarginRow> rows;
  for (InvestorMargin margin : investor_margins(treasury)) {
    if (margin.subscriptions.empty()) continue;
    // A close-out counts only once it is in the journal.
    if (!instruction.enabled || margin.status == MarginStatus::closed_out)
      margin.status = std::min(margin.status, MarginStatus::low);
    rows.push_back({margin.investor, margin.equity, margin.requirement, margin.status, margin_text(margin, instruction)});
  }
  return rows;
}

ProtectionView protection_view(ShardReading& reading, const AccountBooks& books, InvestorId only) {
  const Symbol account = books.account.account.symbol();
  std::vector<MarkCaptured> marks;
  marks.reserve(books.marks.size());
  for (const auto& [product, mark] : books.marks) marks.push_back(mark);
  const TreasuryState& treasury = reading.state<Treasury>(account);
  const RiskLimits& limits = reading.state<RiskAuthority>(account).limits;
  const LoanKinds needs_cover = treasury.instructions.needs_cover;
  ProtectionView view{treasury.instructions.in_force,        position_stops(reading, account, marks),
                      margin_rows(reading, account, marks),  treasury.guarantor,
                      investors_may_owe(treasury, limits),   (!needs_cover.shorts && limits.allow_short) || !needs_cover.leverage,
                      loans_awaiting_cover(reading, account)};
  if (!only.empty()) restrict_to_investor(view, treasury, only);
  return view;
}

std::vector<std::string> instruction_sentences(const StandingInstructions& instructions) {
  std::vector<std::string> sentences;
  sentences.reserve(instructions.stops.size() + 1);
  for (const StopInstruction& stop : instructions.stops)
    sentences.push_back(
        fmt::format("Protective stop (by {}): positions of {} are closed at {} x the stop distance of their entry signal",
                    stop.by.text(), stop.source.text(), stop.multiple.text()));
  if (const CloseOutInstruction& close_out = instructions.close_out; close_out.enabled)
    sentences.push_back(
        fmt::format("Close-out (by {}): an investor's short, leveraged and margined positions are closed if their equity falls "
                    "below {} of the requirement",
                    close_out.by.text(), ratio_as_percent(close_out.level)));
  return sentences;
}

std::string ratio_as_percent(Ratio ratio) {
  constexpr double units_per_percent = 1e7;
  return fmt::format("{:.4g} %", static_cast<double>(ratio.units()) / units_per_percent);
}

}  // namespace tally
