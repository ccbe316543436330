// Builds the operator tasks for open transfers, and for the cash differences with the broker (drifts) that they may explain. Each
// task includes a suggested remedy.
#include "node/operations/cash_tasks.hpp"

#include <algorithm>
#include <chrono>
#include <ranges>

#include "actors/reconciliation/reconciliation.hpp"
#include "actors/rules/payments/small_balance.hpp"
#include "actors/transfers/transfers.hpp"
#include "actors/treasury/periods/calendar.hpp"
#include "actors/treasury/payouts/cash_doubt.hpp"
#include "actors/treasury/payouts/cash_proof.hpp"
#include "actors/treasury/legacy/legacy_cash_holds.hpp"
#include "actors/treasury/bookings/reversal.hpp"
#include "messages/money_text.hpp"
#include "node/operations/task_text.hpp"
#include "node/operations/transfer_phrase.hpp"
#include "node/views/paper_payer.hpp"
#include "node/operations/paper_returns.hpp"

namespace tally {
namespace {

constexpr std::size_t named_suspects_max = 3;
constexpr int transit_working_days = 5;
constexpr Int128 transfer_to_fee_ratio_min = 10;  // a likely bank fee is at most 1/10 of the transfer; affects only wording

using enum ActionKind;

struct CashView {
  const TreasuryState& treasury;
  const ReconciliationState& reconciliation;
  const TransfersState& transfers;
  const CashRange& range;  // shows which pending transfers the broker's balance appears to include (`moved`)
  Time now;

  std::string display_amount(Money amount) const { return task_amount(treasury, amount); }
  std::string command_argument(Money amount) const { return task_argument(treasury, amount); }
  bool is_outdated() const { return reconciliation.request && awaited_cash_check(treasury, 0); }
  bool was_compared() const { return reconciliation.pending.has_balance; }  // a position drift delays the first comparison
  bool may_hide_loss() const { return suspense_of(treasury) > missing_cash(treasury); }
};

Phrase pending_text(const CashView& cash, const PendingTransfer& transfer) {
  const Phrase payment = phrase("{} of {} by {}", transfer.kind == PendingKind::payout ? "withdrawal" : "deposit",
                                money_text(transfer.amount, cash.treasury.minimum_unit), transfer.investor);
  return either(phrase("transfer {} (a {})", transfer.number, payment), "the " + payment);
}

// An action that the console offers, although the text does not recommend it.
Phrase button(ActionKind kind, const auto&... arguments) {
  Phrase offered;
  offered.actions = mention(kind, arguments...).actions;
  return offered;
}

Phrase otherwise_see(const char* section) { return in_terminal(phrase(" Otherwise see docs/operations.md#{}.", section)); }

// A transfer is overdue after transit_working_days, or after account.cashTransitMs if that is configured.
bool is_overdue(const CashView& cash, Time recorded) {
  if (cash.reconciliation.transit_ms != default_cash_transit_ms)
    return (cash.now - recorded) / ns_per_ms >= cash.reconciliation.transit_ms;
  for (int days = 0; days < transit_working_days;) {
    recorded = recorded + ns_per_day;
    days += std::chrono::weekday(std::chrono::sys_days(std::chrono::days(recorded.ns / ns_per_day))).iso_encoding() <= 5 ? 1 : 0;
  }
  return cash.now >= recorded;
}

// Returns the transfer whose bank fee may explain a low balance. Null unless exactly one transfer has been posted.
const PendingTransfer* transfer_with_fee(const CashView& cash) {
  std::vector<const PendingTransfer*> moved;
  for (const PendingTransfer& transfer : cash.range.pending)
    if (transfer.moved && cash.range.match == BalanceMatch::none) moved.push_back(&transfer);
  for (const PendingTransfer& transfer : cash.range.confirmed) moved.push_back(&transfer);
  const Money fee = -cash.range.residual;
  const bool is_likely = moved.size() == 1 && fee >= cash.treasury.minimum_unit &&
                         fee.units() <= moved[0]->amount.units() / transfer_to_fee_ratio_min;
  return is_likely && !awaited_cash_check(cash.treasury, 0) ? moved[0] : nullptr;
}

Phrase fee_remedy(const CashView& cash, const PendingTransfer& transfer) {
  const Money fee = -cash.range.residual;
  const Phrase step = transfer.kind == PendingKind::announcement && cash.transfers.open.contains(transfer.number)
                          ? suggest(CONFIRM_AMOUNT, transfer.number, cash.command_argument(transfer.amount - fee))
                          : suggest(BOOK_CHARGE, cash.command_argument(fee), transfer.investor);
  return phrase("If the bank took a fee of {} for {}, {}.{}", cash.display_amount(fee), pending_text(cash, transfer), step,
                cash.treasury.leavers.contains(transfer.investor)
                    ? " The closed investor then owes it. To bear it yourself, name your own investor instead."
                    : "");
}

// `undo` is preferred because it also reverses interest and fees, but it requires the money to be uninvested.
Phrase deposit_reversal_step(const CashView& cash, std::uint64_t transfer, const char* reason = "did not arrive") {
  for (const auto& [serial, booking] : std::views::reverse(cash.treasury.bookings.kept))
    if (booking.transfer == transfer && !check_booking_reversal(cash.treasury, booking.id))
      return suggest(UNDO, "deposit", booking.id.number, reason);
  return suggest(REVERSE_TRANSFER, transfer, reason);
}

std::string ambiguous_balance_text(const CashView& cash) {
  std::string text = " The broker's balance does not show whether it has moved.";
  if (!cash.may_hide_loss()) return text;
  return text + " Up to " + cash.display_amount(suspense_of(cash.treasury)) +
         " may be missing, and is held back from all investors together.";
}

// The step that gives a paper account's payout to another investor. It is empty for real money, or if there is nobody else.
Phrase paper_payout_step(const CashView& cash, const Transfer& payout) {
  if (!cash.transfers.is_paper || cash.treasury.restore.active) return "";
  for (const auto& [number, deposit] : cash.transfers.open)
    if (can_offset(payout, deposit))
      return phrase("{}. That pays the pending deposit of {}.", offset_step(payout, deposit), deposit.investor);
  const auto receiver = first_investor_with(cash.treasury, Money{}, payout.investor);
  if (!receiver) return "";
  return "give it to another investor: " + paper_return_step(cash.treasury, *receiver, payout.amount) +
         ". This task then names the last step.";
}

// Advises against sending a payout that is no longer covered, for example because income was reversed after it was booked.
Phrase sending_remedy(const CashView& cash, const Transfer& payout) {
  const TreasuryState& treasury = cash.treasury;
  const auto index = treasury.account_index.find(payout.investor);
  const Phrase sent = suggest(MARK_SENT, payout.number) + ".";
  if (treasury.proof.awaits_review)
    return "Do not order the payment until you have checked the books. If you already have, " + sent;
  const bool is_uncovered = index != treasury.account_index.end() && treasury.insolvent.contains(index->second) &&
                            !treasury.shortfalls.small.contains(payout.investor);
  const bool is_unused_funding = cash.transfers.is_paper && payout.payee.starts_with(paper_payee_prefix);
  if (is_uncovered || is_unused_funding)
    for (const auto& [serial, booking] : std::views::reverse(treasury.bookings.kept)) {
      if (booking.transfer != payout.number) continue;
      if (is_unused_funding)
        return "No pending deposit has this amount, so nothing was funded." +
               in_terminal(phrase(" Give it back with {}.", mention(UNDO, "withdrawal", booking.id.number, "not funded")));
      return phrase("The investor's equity is negative now{} you have not ordered the payment, {}. Otherwise {}",
                    either(". If", ", so if"), suggest(UNDO, "withdrawal", booking.id.number, "not covered"), sent);
    }
  if (const Phrase step = paper_payout_step(cash, payout); !step.empty())
    return "If you cannot withdraw paper money at the broker, " + step + " Otherwise order the payment, and " + sent;
  return "Order the payment at your broker, unless you already have." + in_terminal(" Then " + sent);
}

// A plan would otherwise wait for days, without a word, for money that a paper account cannot receive.
void add_paper_deposit_task(const CashView& cash, const Transfer& deposit, TaskList& tasks) {
  if (!cash.treasury.plans.followers.contains(deposit.investor)) return;
  const auto pays_it = [&](const auto& open) { return can_offset(open.second, deposit); };
  if (!cash.transfers.is_paper || std::ranges::any_of(cash.transfers.open, pays_it)) return;  // the payout's task has the step
  if (const auto payer = paper_payer(cash.transfers, cash.treasury, deposit))
    tasks.add(problem_of(Code::INVESTMENT_DELAYED, Severity::info,
                         transfer_subject(deposit) + " is not invested until the paper account shows it.",
                         std::string(deposit.investor.text()), paper_funding_advice(deposit, *payer)));
}

// `compared` is this transfer's row in the last cash reconciliation, or null.
void add_transfer_task(const CashView& cash, const Transfer& transfer, const PendingTransfer* compared,
                       const PendingTransfer* fee_candidate, TaskList& tasks) {
  const std::string number = std::to_string(transfer.number);
  const Phrase name = transfer_subject(transfer);
  if (transfer.awaits_approval())
    return tasks.add(
        Code::APPROVAL_PENDING, number, name + " waits for a second operator.",
        in_terminal(phrase("Run {}{}.", mention(APPROVE_TRANSFER, number),
                           transfer.status == TransferStatus::requested ? " or " + mention(REJECT_TRANSFER, number) : "")));
  if (transfer.status == TransferStatus::approved) return;
  const bool is_ambiguous = compared && cash.range.match != BalanceMatch::one && cash.was_compared();
  if (transfer.status == TransferStatus::collected)
    return tasks.add(Code::MONEY_TO_SEND, number,
                     name + " is not marked as sent yet." + (is_ambiguous ? ambiguous_balance_text(cash) : ""),
                     sending_remedy(cash, transfer));

  const bool has_arrived = compared && compared->moved && !is_ambiguous;
  if (compared && !compared->moved) add_paper_deposit_task(cash, transfer, tasks);
  const auto sent = cash.transfers.sent_at.find(transfer.number);
  const bool is_sent_payout = sent != cash.transfers.sent_at.end();
  const Time since = is_sent_payout ? sent->second : transfer.requested_at;
  const bool posts_by_itself = !is_ambiguous && (transfer.is_recorded_deposit() || (is_sent_payout && cash.was_compared()));
  if (posts_by_itself && !is_overdue(cash, since)) return;
  if (tasks.is_full(Code::TRANSFER_OPEN)) return tasks.add(Code::TRANSFER_OPEN, number, "", "");  // counted, but not listed
  Phrase text = name + " is not confirmed yet.";
  Phrase remedy = phrase("When the broker shows it, {}.", suggest(CONFIRM_TRANSFER, number));
  if (has_arrived) text += " The broker's balance has risen by that amount.";
  if (is_ambiguous) text += ambiguous_balance_text(cash);
  const bool is_announced = transfer.status == TransferStatus::announced;
  const bool is_late = transfer.kind == TransferKind::deposit && !has_arrived && is_overdue(cash, transfer.requested_at);
  const auto cancel_step = [&] {
    return is_announced ? suggest(CANCEL_TRANSFER, number) : deposit_reversal_step(cash, transfer.number);
  };
  const bool may_be_duplicate = is_announced && !has_arrived && may_be_recorded(cash.transfers, transfer);
  if (fee_candidate && is_ambiguous && (compared == fee_candidate || fee_candidate == cash.range.confirmed.data())) {
    remedy = phrase("{} Otherwise, when the broker shows {}, {}.", fee_remedy(cash, *fee_candidate),
                    compared == fee_candidate ? "it" : either("transfer " + number, "this payment"),
                    suggest(CONFIRM_TRANSFER, number));
  } else if (may_be_duplicate) {
    text = name + " resembles a deposit that is recorded already.";
    remedy = phrase("If both are one payment, {}. Otherwise, when the broker shows it, {}.", cancel_step(),
                    suggest(CONFIRM_ANOTHER, number));
  } else if (transfer.is_recorded_deposit() && !is_ambiguous) {
    text = phrase("{} has not arrived since {}.", name, local_date_text(cash.treasury, transfer.requested_at));
    remedy = "Ask the investor." + button(CONFIRM_TRANSFER, number);
  } else if (posts_by_itself) {
    text = phrase("{} was sent on {}, but the broker's balance does not show it.", name, local_date_text(cash.treasury, since));
  }
  if (transfer.is_recorded_deposit() && is_ambiguous)
    remedy += phrase(" If you recorded a wrong amount, {}, and record it again.",
                     deposit_reversal_step(cash, transfer.number, "wrong amount"));
  if (is_late || (is_announced && is_ambiguous)) remedy += phrase(" If it will not arrive, {}.", cancel_step());
  if (is_ambiguous && cash.range.match == BalanceMatch::none && cash.treasury.drifts.empty() && compared != fee_candidate)
    remedy += phrase(" Also book what only the broker's statement lists{}.", in_terminal(" (see docs/operations.md#cash-drift)"));
  if (is_announced) remedy += button(CANCEL_TRANSFER, number);
  HealthProblem task = problem_of(Code::TRANSFER_OPEN, std::move(text), number, std::move(remedy));
  task.is_early = !has_arrived && !is_ambiguous && !may_be_duplicate && !is_overdue(cash, since);
  tasks.add(std::move(task));
}

// Returns the only investor's name. With several, or after a restore, it returns a placeholder for the operator to fill in.
std::string sole_investor(const TreasuryState& treasury) {
  std::vector<InvestorId> present;
  for (const InvestorAccount& account : treasury.accounts)
    if (treasury.accounts.size() == 1 || !account.positions.empty() || !account.foreign.empty() ||
        abs(account.cash) >= treasury.minimum_unit)
      present.push_back(account.investor);
  return std::string(present.size() == 1 && !treasury.restore.active ? present.front().text() : "INVESTOR");
}

// A surplus may be the first deposit of somebody who is not in the books yet.
std::string investor_of_drift(const TreasuryState& treasury, const UnassignedDrift& drift) {
  return drift.product.empty() && drift.amount >= small_balance_limit(treasury.minimum_unit) ? "INVESTOR"
                                                                                             : sole_investor(treasury);
}

// Whether a subscription may have held more than dust of the drift's product when the drift arose.
bool may_have_had_holders(const TreasuryState& treasury, const UnassignedDrift& drift) {
  const auto market = treasury.markets.find(drift.product);
  return market != treasury.markets.end() && std::ranges::any_of(market->second.holders, [&](const auto& line) {
           const ProductHolder& holder = line.second;
           const bool has_only_dust =
               holder.position > Quantity{} && std::max(holder.position, holder.peak) < market->second.terms.lot;
           return holder.held_since(drift.origin.first_at) && !has_only_dust;
         });
}

// Returns the option of `tally drift resolve` that names the owner of a cash drift. Only a subscription can take a fraction of
// the minimum unit.
std::string cash_drift_owner(const TreasuryState& treasury, const UnassignedDrift& drift) {
  const std::string investor = investor_of_drift(treasury, drift);
  if (whole_units(drift.amount, treasury.minimum_unit).residual == Money{}) return "--investor " + investor;
  const auto market = treasury.markets.find(drift.product);
  for (const InvestorAccount& account : treasury.accounts) {
    if (account.investor.text() != investor) continue;
    for (const SubscriptionId name : account.subscriptions)
      if (account.subscriptions.size() == 1 || (market != treasury.markets.end() && market->second.holders.contains(name)))
        return "--assign " + std::string(name.text());
  }
  return "--assign SUBSCRIPTION";
}

// The state does not show whether the drift came from a manual trade that has no owner, for which `--pro-rata` is denied. So
// that case is left to the operator.
Phrase cash_drift_assignment(const TreasuryState& treasury, std::uint64_t number, const UnassignedDrift& drift) {
  const auto assign_to = [&](const std::string& owner) {
    return suggest(ASSIGN_DRIFT, number, owner, "booked by the broker") + ".";
  };
  const std::string owner = cash_drift_owner(treasury, drift);
  if (treasury.restore.active || !may_have_had_holders(treasury, drift)) return assign_to(owner);
  return phrase("{} If all of it came from a manual trade that you reversed at the broker, {}.", assign_to("--pro-rata"),
                either("replace `--pro-rata` with `" + owner + '`', "assign it to the owner of that trade"));
}

Phrase backdated_withdrawal(const CashView& cash, const Phrase& investor, Money amount, const UnassignedDrift& drift) {
  return mention(RECORD_WITHDRAWAL, investor, cash.command_argument(amount),
                 local_date_text(cash.treasury, drift.origin.last_at));
}

// The remedy if the missing cash may be a withdrawal that was sent before it was booked. Otherwise it is empty.
Phrase unbooked_withdrawal_remedy(const CashView& cash, const UnassignedDrift& drift) {
  const auto matches_drift = [&](Money amount) { return may_differ_by_fee(-drift.origin.unexplained, amount); };
  const auto completion = [&](InvestorId investor, Money amount, bool awaits_sales) {
    return phrase("If you have already sent the waiting withdrawal of {}, {}{}{}. That completes it.{}",
                  cash.display_amount(amount), awaits_sales ? "wait for its sales, and then " : "", in_terminal("run "),
                  backdated_withdrawal(cash, investor, amount, drift), otherwise_see("missing-cash"));
  };
  for (const auto& [investor, payout] : cash.treasury.payouts)
    if (matches_drift(payout.request.amount)) return completion(investor, payout.request.amount, !payout.due);
  for (const auto& [number, transfer] : cash.transfers.open)
    if (transfer.kind == TransferKind::withdrawal && transfer.status == TransferStatus::requested &&
        matches_drift(transfer.amount))
      return completion(transfer.investor, transfer.amount, false);
  for (const PendingTransfer& transfer : cash.range.pending)
    if (transfer.kind == PendingKind::payout && matches_drift(transfer.amount))
      return phrase("If the broker shows {}, {}.{}", pending_text(cash, transfer), suggest(CONFIRM_TRANSFER, transfer.number),
                    otherwise_see("missing-cash"));
  return "";
}

// Returns the remedy if the difference equals the amount of a transfer that was assumed to be posted. Otherwise it is empty.
Phrase unposted_transfer_remedy(const CashView& cash, const UnassignedDrift& drift) {
  const std::vector<PendingTransfer>& suspects = cash.range.suspects;
  Phrase remedy;
  for (std::size_t i = suspects.size(); i-- > suspects.size() - std::min(suspects.size(), named_suspects_max);)
    remedy += phrase("{}If the broker does not show {}, or the bank has returned it, {}.", remedy.empty() ? "" : " ",
                     pending_text(cash, suspects[i]),
                     suspects[i].kind == PendingKind::payout
                         ? "make sure that the payment is ordered"
                         : "and it will not arrive, " + deposit_reversal_step(cash, suspects[i].number));
  return remedy.empty() ? "" : remedy + otherwise_see(drift.amount < Money{} ? "missing-cash" : "cash-drift");
}

// The remedy if a transfer may explain the difference from the broker's balance. Otherwise it is empty.
Phrase transfer_remedy(const CashView& cash, const UnassignedDrift& drift) {
  if (cash.is_outdated())
    return phrase("The books have changed since this was found{}{} before you book anything else.", either(". Run ", ", so "),
                  mention(RECONCILE));
  if (const Transfer* funding = unreturned_funding(cash.transfers, drift.origin.unexplained))
    return phrase("A paper deposit was undone after {} had funded it. To give the money back, {}.", funding->investor,
                  paper_return_step(cash.treasury, funding->investor, funding->amount));
  if (Phrase remedy = unbooked_withdrawal_remedy(cash, drift); !remedy.empty()) return remedy;
  if (Phrase remedy = unposted_transfer_remedy(cash, drift); !remedy.empty()) return remedy;
  if (const PendingTransfer* transfer = transfer_with_fee(cash))
    return fee_remedy(cash, *transfer) + otherwise_see("missing-cash");
  if (cash.range.match != BalanceMatch::none || cash.range.pending.empty()) return "";
  const auto moved = std::ranges::find(cash.range.pending, true, &PendingTransfer::moved);
  const PendingTransfer& first = moved == cash.range.pending.end() ? cash.range.pending.front() : *moved;
  return phrase("{}If the broker shows {}, {}. Then book what only the broker's statement lists{}.",
                in_terminal("The exact amount depends on the pending transfers. "), pending_text(cash, first),
                suggest(CONFIRM_TRANSFER, first.number), in_terminal(" (see docs/operations.md#cash-drift)"));
}

Phrase cash_drift_remedy(const CashView& cash, std::uint64_t number, const UnassignedDrift& drift) {
  const auto is_related_position_drift = [&](const auto& other) {
    return other.second.kind == DriftKind::position && other.second.product == drift.product;
  };
  if (std::ranges::any_of(cash.treasury.drifts, is_related_position_drift))
    return "Assign the product's position first, because this may be that trade's fee.";
  const bool is_outflow = drift.amount < Money{};
  const char* const fact = is_outflow ? "a charge" : "income";
  Phrase remedy = either(phrase("Reverse a wrong booking with {}. Book {} with `tally fact`", mention(SEE_BOOKINGS), fact),
                         phrase("Undo a wrong booking, or book {} or a payment that is missing", fact));
  if (!drift.currency.empty())
    return remedy + ". Otherwise " +
           either("assign it as `tally drift resolve --help` describes.", cash_drift_assignment(cash.treasury, number, drift));
  const std::string investor = investor_of_drift(cash.treasury, drift);
  // The broker has reported this payment, so booking it by hand would count it twice.
  if (drift.origin.unexplained == Money{} && drift.product.empty())
    return "Find its owner in the broker's statement, and " + cash_drift_assignment(cash.treasury, number, drift);
  if (drift.origin.unexplained != Money{}) {
    const CashCheck& check = cash.treasury.cash_check;
    if (!cash.treasury.proof.doubt && check.deposits + check.withdrawals > Money{})  // an earlier release recorded the check
      return phrase("This may be a transfer in transit, so do not assign it. When the broker shows it, {}.", suggest(RECONCILE));
    if (Phrase specific = transfer_remedy(cash, drift); !specific.empty())
      return specific + button(ASSIGN_DRIFT, number, cash_drift_owner(cash.treasury, drift), "booked by the broker");
    if (!cash.range.confirmed.empty())
      remedy = "If the broker does not show a transfer that you have confirmed, wait for it, and assign nothing. " + remedy;
    if (!cash.range.pending.empty())  // a transfer may have been posted before it was recorded
      remedy = "First confirm each pending transfer that the broker shows. " + remedy;
    remedy += in_terminal(is_outflow
                              ? ", and an unrecorded withdrawal with " + backdated_withdrawal(cash, investor, drift.amount, drift)
                              : ", and an unrecorded deposit with " +
                                    mention(RECORD_DEPOSIT, investor, cash.command_argument(drift.amount)));
  }
  return remedy + ". Otherwise " + cash_drift_assignment(cash.treasury, number, drift);
}

void add_unknown_pnl_task(const std::string& number, const UnassignedDrift& drift, TaskList& tasks) {
  tasks.add(
      Code::CASH_UNASSIGNED, number,
      phrase(
          "A trade without a price offset the broker's own trade in {}. Their P&L is unknown, so the possible loss is held back.",
          drift.product),
      phrase("Find the P&L in the broker's statement. Unless it is already in the books, book it {} (a gain is negative). Then "
             "{}, which assigns the reported cash difference of {}.",
             either("with " + mention(BOOK_CHARGE, "AMOUNT", "INVESTOR"), "as a charge"),
             suggest(ASSIGN_DRIFT, number, "--investor INVESTOR", "booked"), drift.amount));
}

// Reports cash that may be missing, unless the tasks of the pending transfers do that.
void add_possible_loss_task(const CashView& cash, Phrase remedy, TaskList& tasks) {
  const TreasuryState& treasury = cash.treasury;
  if (const Money hidden = hidden_deficit(treasury); hidden > Money{})
    tasks.add(Code::CASH_MISSING, treasury.currency,
              "Up to " + cash.display_amount(hidden) + " may be missing behind the transfers in transit.",
              phrase("Confirm each transfer that the broker shows, and {}.", suggest(RECONCILE)));
  else if (const auto since = treasury.proof.doubt ? treasury.proof.doubt->unexplained_since : std::nullopt;
           since && cash.may_hide_loss() && is_overdue(cash, *since))
    tasks.add(problem_of(Code::CASH_MISSING, Severity::warning,
                         "The pending transfers have not explained the broker's balance since " +
                             local_date_text(treasury, *since) + ". Up to " + cash.display_amount(suspense_of(treasury)) +
                             " may be missing.",
                         treasury.currency, "Compare the broker's statement with the open transfers, and follow their tasks."));
  else if (cash.may_hide_loss() && (cash.range.pending.empty() || !cash.was_compared()))
    tasks.add(problem_of(Code::CASH_MISSING, Severity::info,  // a balance within the expected range is no warning at first
                         "Up to " + cash.display_amount(suspense_of(treasury)) + " may be missing at the broker.",
                         treasury.currency, std::move(remedy)));
}

void add_missing_cash_task(const CashView& cash, Phrase remedy, TaskList& tasks) {
  const TreasuryState& treasury = cash.treasury;
  const Money missing = missing_cash(treasury);
  if (missing == Money{}) return add_possible_loss_task(cash, std::move(remedy), tasks);
  const bool blocks_payouts = missing_cash_stops_payouts(treasury), is_exact = cash.range.match != BalanceMatch::none;
  tasks.add(problem_of(Code::CASH_MISSING, blocks_payouts ? Severity::critical : Severity::warning,
                       (is_exact ? "" : "At least ") + cash.display_amount(missing) + " is missing at the broker" +
                           (blocks_payouts ? ", so no withdrawal is paid." : ". It is held back, and withdrawals continue."),
                       treasury.currency, std::move(remedy)));
}

void add_difference_tasks(const CashView& cash, TaskList& tasks) {
  const TreasuryState& treasury = cash.treasury;
  Phrase missing_remedy = offer("", RECONCILE);
  for (const auto& [number, drift] : treasury.drifts) {
    const bool is_missing = drift.currency.empty() && drift.origin.unexplained < Money{} && missing_cash(treasury) > Money{};
    if (drift.kind == DriftKind::position)
      missing_remedy = phrase("The exact amount is known when the position drifts are resolved{}.",
                              in_terminal(phrase(" (see {})", mention(SEE_DRIFTS))));
    else if (drift.quantity != Quantity{})
      add_unknown_pnl_task(std::to_string(number), drift, tasks);
    else if (is_missing)
      missing_remedy = cash_drift_remedy(cash, number, drift);
    else
      tasks.add(Code::CASH_UNASSIGNED, std::to_string(number),
                "A cash difference of " + drift.amount.text() + ' ' +
                    (drift.currency.empty() ? treasury.currency : drift.currency) +
                    " with the broker belongs to no investor yet.",
                cash_drift_remedy(cash, number, drift));
  }
  add_missing_cash_task(cash, std::move(missing_remedy), tasks);
}

}  // namespace

std::optional<Time> start_of_balance_difference(const TreasuryState& treasury) {
  if (treasury.proof.doubt && !treasury.proof.doubt->range.suspects.empty()) return std::nullopt;  // a returned transfer
  std::optional<Time> oldest;
  for (const auto& [number, drift] : treasury.drifts) {
    if (drift.kind == DriftKind::position || drift.origin.unexplained != drift.amount) return std::nullopt;
    oldest = std::min(oldest.value_or(drift.origin.first_at), drift.origin.first_at);
  }
  return oldest;
}

void await_late_payments(std::vector<HealthProblem>& tasks) {
  for (HealthProblem& task : tasks) {
    if (task.is_critical() || (task.code != Code::CASH_UNASSIGNED && task.code != Code::CASH_MISSING)) continue;
    task.severity = "info";
    task.set_remedy(phrase(
        "If it is a dividend, interest or a fee, book nothing, because the broker reports these late. For anything else: {}",
        task.remedy_phrase()));
  }
}

void add_cash_tasks(ShardReading& reading, Symbol account, Time now, TaskList& tasks) {
  static const CashRange empty_range;
  const TreasuryState& treasury = reading.state<Treasury>(account);
  const CashView cash{treasury, reading.state<Reconciliation>(account), reading.state<Transfers>(account),
                      treasury.proof.doubt ? treasury.proof.doubt->range : empty_range, now};
  add_difference_tasks(cash, tasks);
  add_overdraft_tasks(reading, account, now, tasks);
  std::map<std::uint64_t, const PendingTransfer*> compared;
  for (const PendingTransfer& transfer : cash.range.pending) compared[transfer.number] = &transfer;
  // Only one task mentions the fee.
  const PendingTransfer* fee_candidate = missing_cash(treasury) == Money{} ? transfer_with_fee(cash) : nullptr;
  for (const auto& [number, transfer] : cash.transfers.open)
    add_transfer_task(cash, transfer, compared[number], fee_candidate, tasks);
}

}  // namespace tally
