// Writes off an investor's shortfall (negative equity) against the other investors, or undoes that. Each bears the share that was
// held back from their withdrawals, and the guarantor pays first.
#include "actors/treasury/payouts/write_off.hpp"

#include <algorithm>

#include "actors/rules/denial.hpp"
#include "actors/treasury/command_gate.hpp"
#include "actors/treasury/fees/delayed_fees.hpp"
#include "actors/treasury/facts/fact_booking.hpp"
#include "actors/treasury/bookings/reversal.hpp"
#include "actors/treasury/payouts/solvency.hpp"
#include "actors/rules/wording.hpp"

namespace tally {
namespace {

// The held-back shares cover all investors' shortfalls together, so they are scaled to this debtor's shortfall.
WriteOff write_off_of(const TreasuryState& state, InvestorId debtor, Time now) {
  const std::vector<InvestorSolvency> solvency = solvency_of(state, now);
  const Money shortfall = solvency[state.account_index.at(debtor)].shortfall();
  const auto since = state.shortfalls.since.find(debtor);
  WriteOff plan{since == state.shortfalls.since.end() ? now : since->second};
  accounting::Weights weights;
  Money guaranteed, held_back;
  for (InvestorIndex i = 0; i < solvency.size(); ++i) {
    const bool guarantees = state.accounts[i].investor == state.guarantor;
    if (guarantees) guaranteed = std::min(shortfall, solvency[i].shortfall_share);
    weights.push_back(guarantees ? 0 : solvency[i].shortfall_share.units());
    held_back += solvency[i].shortfall_share;
  }
  plan.amount = std::min(shortfall, held_back);
  const std::vector<Money> shares = accounting::shares_of(plan.amount - guaranteed, weights);
  for (InvestorIndex i = 0; i < shares.size(); ++i)
    if (shares[i] > Money{}) plan.shares[state.accounts[i].investor] = shares[i];
  if (guaranteed > Money{}) plan.shares[*state.guarantor] = guaranteed;
  return plan;
}

std::optional<FactRefusal> plan_write_off(const TreasuryState& state, const WriteOffShortfall& command, Time now,
                                          WriteOff& plan) {
  const std::string name(command.investor.text());
  if (command.reason.empty()) return FactRefusal{Code::REASON_MISSING, "a write-off needs a reason"};
  const auto index = state.account_index.find(command.investor);
  if (index == state.account_index.end())
    return FactRefusal{Code::UNKNOWN_INVESTOR, "there is no investor '" + name + "'. Check the name"};
  if (command.undo) {
    const auto last = state.shortfalls.last_write_offs.find(command.investor);
    if (last == state.shortfalls.last_write_offs.end())
      return FactRefusal{Code::UNKNOWN_BOOKING, name + " has no write-off to undo. Check the name"};
    plan = last->second;
    return std::nullopt;
  }
  plan = write_off_of(state, command.investor, now);
  if (plan.amount == Money{})
    return FactRefusal{Code::NO_SHORTFALL, name + " has no negative equity that other investors can bear. See `tally statement`"};
  const auto is_tradable = [&](const auto& held) { return abs(held.second) >= state.markets.at(held.first).terms.lot; };
  if (std::ranges::any_of(state.accounts[index->second].positions, is_tradable))
    return FactRefusal{Code::POSITIONS_OPEN,
                       name + " still has positions, so the loss is not final. Run `tally investor close " + name + "` first"};
  return check_valuation(state, index->second, now);
}

// The loss dates from the start of the shortfall, so the fees of the investors who bear it are restated from then.
void book_write_off(const WriteOffShortfall& command, const WriteOff& plan, TreasuryDraft& draft) {
  const Money amount = command.undo ? -plan.amount : plan.amount;
  std::vector<CashRow> rows{{command.investor, {}, {}, amount}};
  for (const auto& [investor, share] : plan.shares) {
    rows.push_back({investor, {}, {}, command.undo ? share : -share});
    draft.redated.push_back(
        {.at = plan.lost_at, .investor = investor, .unpaid = rows.back().cash, .cause = ChangeCause::cash_fact});
  }
  const TreasuryState& state = draft.state();
  draft(ShortfallWrittenOff{command.key, command.by, command.investor, amount, command.reason, draft.now()});
  emit_cash(state, 0, {FactKind::write_off, draft.now()}, accounting::row_differences({}, rows, state.minimum_unit), draft);
  draft.may_cause_shortfall = true;
  draft.review();
}

}  // namespace

std::uint32_t write_off_digest(InvestorId investor, bool undo) {
  return static_cast<std::uint32_t>(fingerprint_of((undo ? "recover " : "write off ") + std::string(investor.text())));
}

std::optional<FactRefusal> book_approved_write_off(const BookingHeld& held, TreasuryDraft& draft) {
  WriteOff plan;
  if (auto refused = plan_write_off(draft.state(), *held.write_off, draft.now(), plan)) return refused;
  if (plan.amount > held.amount + Money::from_units(held.amount.units() / 100))  // interest accrues while the request waits
    return FactRefusal{Code::APPROVAL_MISMATCH,
                       "the amount has grown to " + recorded_money_text(plan.amount) + ". Request the write-off again"};
  book_write_off(*held.write_off, plan, draft);
  return std::nullopt;
}

void Treasury::decide(const State& state, const WriteOffShortfall& command, const Moment& moment, Out<Events>& out) {
  TreasuryDraft draft(state, moment, out);
  const IdempotencyStatus standing =
      standing_in(state.bookings.keys, command.key, write_off_digest(command.investor, command.undo));
  if (!passes_command_checks(TreasuryCommand::other, standing, command.key, command.by, draft)) return;
  WriteOff plan;
  if (const auto refused = plan_write_off(state, command, moment.now, plan))
    return out(CommandDenied{command.key, refused->rule, refused->reason});
  if (!state.second_approval) return book_write_off(command, plan, draft);

  const std::string title = std::string(command.undo ? "the reversal of " : "") + "the write-off of " +
                            recorded_money_text(plan.amount) + " for " + std::string(command.investor.text()) +
                            " (reason: " + command.reason + ')';
  BookingHeld held{command.key, command.by, title, plan.amount, moment.now};
  held.write_off = command;
  hold_booking(state, std::move(held), draft);
}

// The credit is not a trading gain, so it raises the debtor's high-water mark.
void Treasury::evolve(State& state, const ShortfallWrittenOff& written) {
  ShortfallRegister& shortfalls = state.shortfalls;
  const bool undo = written.amount < Money{};
  if (const std::uint64_t key = fingerprint_of(written.key.text()); !state.bookings.keys.find(key))
    state.bookings.keys.add(key, write_off_digest(written.investor, undo));
  record_fee_flow(state.fees, {written.investor, FactKind::performance_fee, {}}, written.amount, true);
  shortfalls.debtor = written.investor;
  shortfalls.recoverable[written.investor] += written.amount;
  if (shortfalls.recoverable[written.investor] <= Money{}) shortfalls.recoverable.erase(written.investor);
  if (undo) return void(shortfalls.last_write_offs.erase(written.investor));
  const auto since = shortfalls.since.find(written.investor);
  shortfalls.last_write_offs[written.investor] = {since == shortfalls.since.end() ? written.at : since->second, written.amount};
}

void record_write_off(TreasuryState& state, const CashAttributed& cash) {
  const auto last = state.shortfalls.last_write_offs.find(state.shortfalls.debtor);
  if (last == state.shortfalls.last_write_offs.end()) return;  // the write-off is being undone
  for (const CashRow& row : cash.rows)
    if (row.investor != last->first) last->second.shares[row.investor] = -row.amount();
}

}  // namespace tally
