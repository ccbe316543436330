// The treasury's handlers for closing an accounting period and for setting an investor's display name. A period's seal holds the
// hashes that commit to its statements.
#include "actors/treasury/periods/periods.hpp"

#include <algorithm>

#include "actors/rules/denial.hpp"
#include "actors/treasury/command_gate.hpp"
#include "actors/treasury/display_text.hpp"
#include "actors/treasury/periods/seal_check.hpp"
#include "actors/treasury/treasury.hpp"
#include "messages/hex.hpp"

namespace tally {
namespace {

constexpr std::size_t period_label_bytes_max = 64;

bool is_digest_text(const std::string& text) { return text.size() == 64 && from_hex(text); }

bool is_well_formed(const ClosePeriod& command) {
  const PeriodSeal& seal = command.seal;
  return !seal.period.empty() && is_display_text(seal.period, period_label_bytes_max) &&
         is_display_text(seal.time_zone, period_label_bytes_max) && seal.from < seal.to &&
         seal.last_entry <= command.read_through && is_digest_text(seal.root) && is_digest_text(seal.entry_hash) &&
         is_digest_text(command.secret) && command.prices.size() <= valuation_prices_max;
}

std::uint32_t seal_content_digest(const PeriodSeal& seal) { return static_cast<std::uint32_t>(fingerprint_of(seal.root)); }

std::uint32_t display_name_digest(InvestorId investor, const std::string& name) {
  return static_cast<std::uint32_t>(fingerprint_of(std::string(investor.text()) + ' ' + name));
}

// The manager can be named before having a balance, because statements print the name before any fee is earned.
bool is_manager(const TreasuryState& state, InvestorId name) {
  const auto receives = [name](const auto& terms) { return terms.second.recipient == name; };
  return name.text() == "manager" || std::ranges::any_of(state.fees.terms, receives);
}

}  // namespace

void Treasury::decide(const State& state, const ClosePeriod& command, const Moment& moment, Out<Events>& out) {
  const PeriodRegister& periods = state.periods;
  const PeriodSeal& seal = command.seal;
  TreasuryDraft draft(state, moment, out);
  const IdempotencyStatus standing = standing_in(periods.keys, command.key, seal_content_digest(seal));
  if (!passes_command_checks(TreasuryCommand::other, standing, command.key, command.by, draft)) return;
  const SealCheck check = command.check ? *command.check : SealCheck{};
  const std::string remark = seal_remark(state, check, seal.to);
  if (!is_well_formed(command))
    return deny(command.key, Code::PERIOD_INVALID, "the period's seal is malformed. Create it with `tally period close`", out);
  if (!is_display_text(seal.note, period_note_bytes_max + (remark.empty() ? 0 : remark.size() + 1)))
    return deny(command.key, Code::TEXT_INVALID, display_text_rule("the note", period_note_bytes_max), out);
  if (moment.now < seal.to)
    return deny(command.key, Code::PERIOD_NOT_ENDED, "the period " + seal.period + " has not ended yet", out);
  if (!periods.last_period.empty() && seal.from != periods.closed_until)
    return deny(command.key, Code::PERIOD_OUT_OF_ORDER,
                "the last closed period is " + periods.last_period + ". Only the period that follows it can be closed", out);
  if (!state.waiting.ends.empty() && *state.waiting.ends.begin() <= seal.to)
    return deny(command.key, Code::CLOSING_MARKS_PENDING,
                "the period's last interest and fees wait for their closing marks. Retry when the node has caught up with the "
                "broker (see `tally status`)",
                out);
  if (const auto refused = check_seal(state, check)) return out(CommandDenied{command.key, refused->rule, refused->reason});
  if (!seal.note.ends_with(remark))
    return deny(command.key, Code::RECONCILIATION_PENDING,
                "a break changed while the statements were computed. Close the period again", out);
  for (const auto& [product, jump] : state.jumps)
    if (jump.at <= seal.to)
      return deny(
          command.key, Code::PRICE_JUMP,
          "a jump in the price of " + std::string(product.text()) + " may be a stock split. Book the split or confirm the price",
          out);

  out(PeriodClosed{command.key, command.by, seal, moment.now});
  // The notifier sends this alert to every investor.
  out(AlertTriggered{
      Code::PERIOD_CLOSED, Severity::info, seal.period,
      "The period " + seal.period + " is closed. Its root hash is " + seal.root + (remark.empty() ? "" : ". " + remark),
      moment.now});
}

void Treasury::decide(const State& state, const NameInvestor& command, const Moment& moment, Out<Events>& out) {
  TreasuryDraft draft(state, moment, out);
  const IdempotencyStatus standing =
      standing_in(state.periods.keys, command.key, display_name_digest(command.investor, command.name));
  if (!passes_command_checks(TreasuryCommand::setting, standing, command.key, command.by, draft)) return;
  if (!state.account_index.contains(command.investor) && !is_manager(state, command.investor))
    return deny(command.key, Code::UNKNOWN_INVESTOR,
                "there is no investor '" + std::string(command.investor.text()) + "'. Record their first deposit first", out);
  if (!is_display_text(command.name, display_name_bytes_max))
    return deny(command.key, Code::TEXT_INVALID, display_text_rule("a display name", display_name_bytes_max), out);

  out(InvestorNamed{command.key, command.by, command.investor, command.name, moment.now});
}

void Treasury::evolve(State& state, const PeriodClosed& closed) {
  state.periods.last_period = closed.seal.period;
  state.periods.closed_until = closed.seal.to;
  state.periods.keys.add(fingerprint_of(closed.key.text()), seal_content_digest(closed.seal));
}

void Treasury::evolve(State& state, const InvestorNamed& named) {
  state.periods.keys.add(fingerprint_of(named.key.text()), display_name_digest(named.investor, named.name));
}

}  // namespace tally
