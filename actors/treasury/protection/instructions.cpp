// Validates and applies changes to the account's standing instructions: protective stops and the margin close-out.
#include "actors/treasury/protection/instructions.hpp"

#include "actors/rules/denial.hpp"
#include "actors/treasury/command_gate.hpp"
#include "actors/treasury/bookings/reversal.hpp"

namespace tally {
namespace {

constexpr std::size_t stop_instructions_max = 1'000;
constexpr Ratio stop_multiple_max = Ratio::whole(100);

std::string instruction_title(const SetInstructions& command) {
  std::string text;
  const auto add = [&text](const std::string& part) { text.append(text.empty() ? "" : ", ").append(part); };
  for (const StopSetting& stop : command.stops)
    add("stop of " + std::string(stop.source.text()) + ' ' + (stop.multiple == Ratio{} ? "off" : "at " + stop.multiple.text()));
  if (command.close_out) add(*command.close_out ? "close-out on" : "close-out off");
  if (command.close_out_level) add("close-out level " + command.close_out_level->text());
  if (command.warning_level) add("warning level " + command.warning_level->text());
  return "a change of the standing instructions (" + text + ')';
}

bool weakens_protection(const StandingInstructions& before, const StandingInstructions& after) {
  if (before.close_out.enabled && (!after.close_out.enabled || after.close_out.level < before.close_out.level)) return true;
  return std::ranges::any_of(before.stops, [&](const StopInstruction& stop) {
    const StopInstruction* kept = after.stop_of(stop.source);
    return !kept || kept->multiple > stop.multiple;
  });
}

}  // namespace

StandingInstructions with_change(StandingInstructions instructions, const SetInstructions& command) {
  std::vector<StopInstruction>& stops = instructions.stops;
  for (const StopSetting& setting : command.stops) {
    auto place = std::ranges::lower_bound(stops, setting.source, {}, &StopInstruction::source);
    if (place != stops.end() && place->source == setting.source) {
      if (place->multiple == setting.multiple) continue;
      place = stops.erase(place);
    }
    if (setting.multiple != Ratio{}) stops.insert(place, {setting.source, setting.multiple, command.by});
  }
  CloseOutInstruction& close_out = instructions.close_out;
  const CloseOutInstruction before = close_out;
  close_out.enabled = command.close_out.value_or(before.enabled);
  close_out.level = command.close_out_level.value_or(before.level);
  if (close_out != before) close_out.by = close_out.enabled ? command.by : OperatorId{};
  close_out.warning_level = command.warning_level.value_or(before.warning_level);
  return instructions;
}

std::optional<SetInstructions> instruction_change(const StandingInstructions& from, const StandingInstructions& to) {
  SetInstructions change;
  for (const StopInstruction& stop : to.stops)
    if (const StopInstruction* old = from.stop_of(stop.source); !old || old->multiple != stop.multiple)
      change.stops.push_back({stop.source, stop.multiple});
  for (const StopInstruction& stop : from.stops)
    if (!to.stop_of(stop.source)) change.stops.push_back({stop.source, {}});
  if (from.close_out.enabled != to.close_out.enabled) change.close_out = to.close_out.enabled;
  if (from.close_out.level != to.close_out.level) change.close_out_level = to.close_out.level;
  if (from.close_out.warning_level != to.close_out.warning_level) change.warning_level = to.close_out.warning_level;
  if (change.stops.empty() && !change.close_out && !change.close_out_level && !change.warning_level) return std::nullopt;
  return change;
}

std::string instruction_error(const StandingInstructions& instructions) {
  if (instructions.stops.size() > stop_instructions_max) return "at most 1,000 sources can have a protective stop";
  for (const StopInstruction& stop : instructions.stops) {
    if (stop.source.empty()) return "a protective stop requires a signal source";
    if (stop.multiple < Ratio{} || stop.multiple > stop_multiple_max)
      return "the stop multiple of " + std::string(stop.source.text()) + " must be above 0 and at most 100";
  }
  // The levels must be below 1, because an entry at the leverage limit starts with equity equal to its margin requirement.
  const CloseOutInstruction& close_out = instructions.close_out;
  if (close_out.level <= Ratio{} || close_out.level > close_out.warning_level || close_out.warning_level >= Ratio::whole(1))
    return "the close-out level (" + close_out.level.text() + ") must be above 0 and at most the warning level (" +
           close_out.warning_level.text() + "), which must be below 1. Write 50 % as 0.5";
  return "";
}

std::uint32_t instruction_digest(const SetInstructions& command) {
  return static_cast<std::uint32_t>(fingerprint_of(instruction_title(command)));
}

std::string apply_instructions(const TreasuryState& state, const SetInstructions& command, Out<Treasury::Events>& out) {
  InstructionsApplied applied{
      state.instructions.applied + 1, with_change(state.instructions.in_force, command), {}, command.key, command.by,
      instruction_digest(command)};
  if (std::string error = instruction_error(applied.instructions); !error.empty()) {
    deny(command.key, Code::INSTRUCTION_OUT_OF_RANGE, error, out);
    return error;
  }
  if (applied.instructions.stops != state.instructions.in_force.stops) {
    if (!state.stopped.empty()) {
      const FactRefusal refusal = stopped_entity_refusal(*state.stopped.begin());
      out(CommandDenied{command.key, refusal.rule, refusal.reason});
      return refusal.reason;
    }
    for (const auto& [product, market] : state.markets)
      if (!market.terms.product.empty()) applied.products.push_back(product);
  }
  out(std::move(applied));
  return "";
}

void send_stop_instructions(const TreasuryState& state, ProductId product, Out<Treasury::Events>& out) {
  const InstructionRegister& current = state.instructions;
  if (!current.in_force.stops.empty()) out(InstructionsApplied{current.applied + 1, current.in_force, {product}});
}

void Treasury::decide(const State& state, const SetInstructions& command, const Moment& moment, Out<Events>& out) {
  TreasuryDraft draft(state, moment, out);
  const IdempotencyStatus standing = standing_in(state.bookings.keys, command.key, instruction_digest(command));
  if (!passes_command_checks(TreasuryCommand::setting, standing, command.key, command.by, draft)) return;

  const StandingInstructions after = with_change(state.instructions.in_force, command);
  if (!state.second_approval || !weakens_protection(state.instructions.in_force, after) || !instruction_error(after).empty())
    return void(apply_instructions(state, command, out));
  BookingHeld held{command.key, command.by, instruction_title(command), {}, moment.now};
  held.instructions = command;
  hold_booking(state, std::move(held), draft);
}

void Treasury::evolve(State& state, const InstructionsApplied& applied) {
  state.instructions.applied = applied.number;
  state.instructions.in_force = applied.instructions;
  if (!applied.instructions.close_out.enabled) state.instructions.warned.clear();
  const std::uint64_t key = fingerprint_of(applied.key.text());
  if (!applied.key.empty() && !state.bookings.keys.find(key)) state.bookings.keys.add(key, applied.digest);
}

}  // namespace tally
