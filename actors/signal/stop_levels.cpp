// The protective stop levels of a product's entry signals. An Opening is the record of an entry signal: its direction, stop ratio
// and price. It is kept even if the source has no stop instruction, so that a later instruction can protect the open positions.
// For each source, `first` is the signal that began the position, and `latest` is the newest one.
#include "actors/signal/signal.hpp"
#include "actors/rules/stop_level.hpp"

namespace tally {
namespace {

StopTerms stop_terms_of(const Signal::Opening& opening, const StopInstruction& instruction) {
  StopTerms terms{opening.direction, opening.ratio, instruction.multiple, instruction.by};
  terms.decided_at = terms.opened_at = opening.decided_at;
  set_stop_level(terms, opening.mark, opening.mark_at);
  if (!terms.level) return terms;
  terms.spun_off = opening.spun_off;
  *terms.level -= opening.spun_off;
  return terms;
}

void convert_opening(Signal::Opening& opening, const PositionsConverted& converted) {
  if (opening.mark_at > converted.effective_at) return;
  if (converted.kind == FactKind::split) {
    for (Price* price : {&opening.mark, &opening.spun_off})
      *price = price_after_split(*price, converted.new_shares, converted.old_shares);
    return;
  }
  StopTerms terms{.level = opening.mark - opening.spun_off, .priced_at = opening.mark_at, .spun_off = opening.spun_off};
  convert_stop_level(terms, converted);
  opening.spun_off = opening.mark - *terms.level;
}

Signal::Opening entry_record_of(const Signal::State& state, const SignalReceived& signal) {
  Signal::Opening opening{signal.direction, signal.stop_loss_ratio, signal.mark, signal.mark_at,
                          signal.window ? signal.window->from : signal.received_at};
  if (!state.priced || state.priced->source != signal.source || state.priced->key != signal.key) return opening;
  opening.mark = state.priced->price;
  opening.mark_at = state.priced->at;
  for (const PositionsConverted& converted : state.conversions) convert_opening(opening, converted);
  return opening;
}

Signal::Opening opening_by(const LostEntryMatched& entry) {
  return {entry.signal->direction, entry.signal->stop_loss_ratio, entry.price, entry.traded_at, entry.traded_at};
}

}  // namespace

void apply_stop_level(const Signal::State& state, const SignalReceived& signal, std::optional<SubscriptionId> late_entrant,
                      Out<Signal::Events>& out) {
  const auto instruction = std::ranges::find(state.stops, signal.source, &StopInstruction::source);
  if (instruction == state.stops.end() || signal.direction.value == 0) return;
  Signal::Opening opening = entry_record_of(state, signal);
  if (const auto source_entries = state.openings.find(signal.source); late_entrant && source_entries != state.openings.end()) {
    const Time decided_at = opening.decided_at;
    opening = source_entries->second.first;
    opening.decided_at = decided_at;
  }
  out(StopLevelSet{signal.product, state.stop_levels + 1, signal.source, stop_terms_of(opening, *instruction), true,
                   late_entrant ? std::vector{*late_entrant} : signal.subscriptions});
}

std::optional<StopTerms> present_stop_terms(const Signal::State& state, SignalSourceId source) {
  const auto instruction = std::ranges::find(state.stops, source, &StopInstruction::source);
  const auto source_entries = state.openings.find(source);
  if (instruction == state.stops.end() || source_entries == state.openings.end()) return std::nullopt;
  return stop_terms_of(source_entries->second.first, *instruction);
}

// A signal that is newer than its entry was sent again after the restore, at that day's price.
void match_stop(const Signal::State& state, LostEntryMatched& entry) {
  const auto found = state.openings.find(entry.signal->source);
  if (found == state.openings.end()) return;
  const Signal::Openings& known = found->second;
  entry.stopped = known.stopped && known.ended_at >= entry.traded_at;
  entry.opens = !entry.stopped && entry.price != Price{} &&
                (known.first.decided_at > entry.traded_at || (known.ended_at != Time{} && known.ended_at < entry.traded_at));
  const auto instruction = std::ranges::find(state.stops, entry.signal->source, &StopInstruction::source);
  if (instruction != state.stops.end()) entry.stop = stop_terms_of(entry.opens ? opening_by(entry) : known.first, *instruction);
}

void Signal::evolve(State& state, const LostEntryMatched& entry) {
  if (entry.opens) state.openings[entry.signal->source] = {opening_by(entry), opening_by(entry)};
}

void Signal::evolve(State& state, const LostExitCompleted& exit) {
  const auto found = state.openings.find(exit.source);
  if (found != state.openings.end() && found->second.first.decided_at <= exit.traded_at) found->second.ended_at = exit.traded_at;
}

void record_opening(Signal::State& state, const SignalReceived& signal) {
  if (!state.directions.contains(signal.source)) {
    state.openings.erase(signal.source);
    return;
  }
  Signal::Openings& source_entries = state.openings[signal.source];
  source_entries.latest = entry_record_of(state, signal);
  if (std::exchange(source_entries.stopped, false) || source_entries.first.direction != signal.direction)
    source_entries = {source_entries.latest, source_entries.latest};
}

void convert_openings(Signal::State& state, const PositionsConverted& converted) {
  for (auto& [source, source_entries] : state.openings)
    for (Signal::Opening* opening : {&source_entries.first, &source_entries.latest}) convert_opening(*opening, converted);
  if (converted.kind != FactKind::split && converted.kind != FactKind::spin_off) return;
  if (state.conversions.size() == Signal::conversions_max) state.conversions.erase(state.conversions.begin());
  state.conversions.emplace_back(converted).rows.clear();
}

// A flat source gets terms without a direction, so that the book tracks its subscriptions before they trade.
void Signal::decide(const State& state, const InstructionsApplied& applied, const Moment& moment, Out<Events>& out) {
  std::uint64_t number = state.stop_levels;
  const StandingInstructions before{state.previous_stops};
  for (const auto& [source, subscriptions] : state.subscribers) {
    const StopInstruction* old_instruction = before.stop_of(source);
    const StopInstruction* new_instruction = applied.instructions.stop_of(source);
    if (old_instruction && new_instruction ? *old_instruction == *new_instruction : old_instruction == new_instruction) continue;
    StopLevelSet set{ProductId(moment.self), ++number, source};
    const auto source_entries = state.openings.find(source);
    if (new_instruction)
      set.terms =
          stop_terms_of(source_entries == state.openings.end() ? Opening{} : source_entries->second.first, *new_instruction);
    set.subscriptions.assign(subscriptions.begin(), subscriptions.end());
    out(std::move(set));
  }
}

void Signal::evolve(State& state, const InstructionsApplied& applied) {
  state.previous_stops = std::exchange(state.stops, applied.instructions.stops);
}

void Signal::evolve(State& state, const StopTriggered& stop) {
  const auto found = state.openings.find(stop.source);
  if (found == state.openings.end() || found->second.first.direction != stop.direction) return;
  Openings& source_entries = found->second;
  source_entries.stopped = source_entries.latest.decided_at <= stop.at;
  source_entries.ended_at = source_entries.stopped ? stop.at : Time{};
  if (!source_entries.stopped) source_entries.first = source_entries.latest;
}

}  // namespace tally
