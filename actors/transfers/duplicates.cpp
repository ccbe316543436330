// Finds a booked payment that a new one may repeat, and decides the commands that carry typed payments.
#include "actors/transfers/duplicates.hpp"

#include <algorithm>

#include "actors/rules/denial.hpp"
#include "actors/rules/keys/transfer_keys.hpp"
#include "actors/rules/wording.hpp"
#include "market/calendar/zone.hpp"

namespace tally {
namespace {

constexpr std::int64_t same_entry_ns = 3 * ns_per_day;
constexpr std::int64_t bank_delay_ns = 7 * ns_per_day;  // five working days

// The windows are days long, so the time zone does not matter. The treasury denies an invalid date.
std::optional<Time> value_time(const Payment& payment) try {
  constexpr std::int64_t day_max = 100'000;
  if (payment.date.empty()) return std::nullopt;
  return Time{std::clamp<std::int64_t>(day_of(payment.date), 0, day_max) * ns_per_day};
} catch (const ZoneError&) {
  return std::nullopt;
}

bool has_deposit(const TransfersState& state, InvestorId investor, const auto& matches) {
  const auto deposits = state.payments.deposits.find(investor);
  return deposits != state.payments.deposits.end() && std::ranges::any_of(deposits->second, matches);
}

// A confirmed payout does not count if that much cash is still missing. A waiting withdrawal is completed by its payment.
const Transfer* similar_payout(const TransfersState& state, const Payment& payment, Time at) {
  const Transfer* similar = nullptr;
  for (const auto* transfers : {&state.closed, &state.open})
    for (const auto& [number, payout] : *transfers) {
      if (payout.kind != TransferKind::withdrawal || payout.investor != payment.investor) continue;
      if (payout.status == TransferStatus::approved && payout.amount == payment.amount) return nullptr;
      if (payout.status < TransferStatus::collected || payout.status > TransferStatus::confirmed) continue;
      const std::int64_t age = at - payout.requested_at;  // it may have waited for its sales before the bank's delay
      const bool is_near =
          -bank_delay_ns < age && age < bank_delay_ns + same_entry_ns && state.payments.missing_cash < payment.amount;
      if (may_differ_by_fee(payout.amount, payment.amount) && (payout.is_open() || is_near)) similar = &payout;
    }
  return state.has_balance ? similar : nullptr;
}

std::optional<Resemblance> resemblance_of(const TransfersState& state, const Payment& payment, std::optional<Time> value_at,
                                          Time now) {
  if (payment.another || is_declared_separate(state, payment.investor, payment.key)) return std::nullopt;
  if (payment.kind == PaymentType::deposit) {
    const auto is_confirmed_twin = [&](const BookedDeposit& deposit) {
      return transfer_of_deposit_key(deposit.key) != 0 && may_differ_by_fee(deposit.amount, payment.amount) &&
             std::abs(value_at.value_or(now) - deposit.at) < (value_at ? bank_delay_ns : same_entry_ns);
    };
    if (has_deposit(state, payment.investor, is_confirmed_twin))
      return Resemblance{Code::DEPOSIT_DUPLICATE,
                         "an announced deposit of about this amount has just been confirmed, so this payment seems to be "
                         "credited already. If it is another payment, repeat the command with --another"};
  } else if (payment.kind == PaymentType::withdrawal) {
    if (const Transfer* payout = similar_payout(state, payment, value_at.value_or(now)))
      return Resemblance{Code::WITHDRAWAL_DUPLICATE,
                         "this payment seems to be in the books already, as transfer " + std::to_string(payout->number) +
                             " (see `tally transfer list --all`). If it is another payment, repeat the command with --another"};
  } else if (const Transfer* announced = state.find(payment.transfer);
             announced && announced->status == TransferStatus::announced) {
    Transfer arrived = *announced;
    if (payment.amount > Money{}) arrived.amount = payment.amount;
    if (may_be_recorded(state, *announced) || may_be_recorded(state, arrived))
      return Resemblance{Code::DEPOSIT_DUPLICATE, recorded_already_text(arrived)};
  }
  return std::nullopt;
}

// A row may have been recorded by hand, or from an earlier version of the table. It may also have been pasted twice.
bool repeats_recorded_deposit(const TransfersState& state, const Payment& row, const std::vector<Payment>& table) {
  const std::optional<Time> value_at = value_time(row);
  const auto is_copy = [&](const Payment& other) {
    return &other < &row && std::tie(other.investor, other.amount, other.date, other.reference) ==
                                std::tie(row.investor, row.amount, row.date, row.reference);
  };
  if (!row.another && std::ranges::any_of(table, is_copy)) return true;
  return !row.another && value_at && has_deposit(state, row.investor, [&](const BookedDeposit& deposit) {
    const bool was_recorded_late = deposit.value_at == deposit.at && deposit.at > *value_at;  // and without a date
    const std::int64_t window = was_recorded_late ? bank_delay_ns : same_entry_ns + ns_per_day;
    return deposit.amount == row.amount && std::abs(*value_at - deposit.value_at) < window &&
           std::ranges::count(table, deposit.key, &Payment::key) == 0;
  });
}

}  // namespace

std::optional<Payment> dated_payment(const AmendBooks& dated) {
  if (dated.number != 0 || (dated.kind != BookingKind::deposit && dated.kind != BookingKind::withdrawal)) return std::nullopt;
  const PaymentType kind = dated.kind == BookingKind::deposit ? PaymentType::deposit : PaymentType::withdrawal;
  return Payment{.key = dated.key, .investor = dated.investor, .amount = dated.amount, .date = dated.date, .kind = kind};
}

std::optional<Resemblance> earlier_payment(const TransfersState& state, const Payment& payment, Time now) {
  return is_booked_payment(state, payment) ? std::nullopt : resemblance_of(state, payment, value_time(payment), now);
}

std::optional<Resemblance> booked_since_request(const TransfersState& state, const Transfer& request, Time now) {
  const auto held = state.payments.held.find(request.key);
  if (held == state.payments.held.end() || request.kind != TransferKind::amendment) return std::nullopt;
  for (const Payment& payment : held->second) {
    const bool is_new_row = payment.key != request.key && !is_booked_payment(state, payment);
    if (earlier_payment(state, payment, now) || (is_new_row && repeats_recorded_deposit(state, payment, held->second)))
      return Resemblance{
          payment.kind == PaymentType::deposit ? Code::DEPOSIT_DUPLICATE : Code::WITHDRAWAL_DUPLICATE,
          "the payment of " + recorded_money_text(payment.amount) + " by " + std::string(payment.investor.text()) +
              " seems to be booked already. Cancel this request. If it is another payment, request it again as one"};
  }
  return std::nullopt;
}

bool is_booked_payment(const TransfersState& state, const Payment& payment) {
  return std::ranges::any_of(std::array{payment.key, another_payment_key(payment.key)}, [&](const IdempotencyKey& key) {
    return state.payments.booked.find(transfer_key_fingerprint(payment.investor, key)).has_value();
  });
}

bool is_declared_separate(const TransfersState& state, InvestorId investor, const IdempotencyKey& key) {
  return is_another_payment(key) || state.payments.separate.find(transfer_key_fingerprint(investor, key));
}

std::string recorded_already_text(const Transfer& announced) {
  return "a deposit of about " + recorded_money_text(announced.amount) + " by " + std::string(announced.investor.text()) +
         " is recorded already. If it is the same payment, run `tally transfer cancel " + std::to_string(announced.number) +
         "`. If it is another one, repeat the command with --another";
}

void note_booked_payment(PaymentHistory& history, const InvestorLedgerUpdated& booked) {
  if (const std::uint64_t key = transfer_key_fingerprint(booked.investor, booked.key); !history.booked.find(key))
    history.booked.add(key, 0);
  if (booked.reason != LedgerReason::deposit) return;
  std::vector<BookedDeposit>& deposits = history.deposits[booked.investor];
  const auto is_reversed = [&](const BookedDeposit& deposit) {
    return deposit.amount == -booked.amount && deposit.at == booked.reverses.value_or(deposit.at);
  };
  if (booked.amount > Money{})
    deposits.push_back({booked.key, booked.amount, booked.at, booked.value_at.value_or(booked.at)});
  else if (const auto found = std::find_if(deposits.rbegin(), deposits.rend(), is_reversed); found != deposits.rend())
    deposits.erase(std::next(found).base());
  if (deposits.size() > recent_deposits_max) deposits.erase(deposits.begin());
}

void warn_of_resemblance(const TransfersState& state, const InvestorLedgerUpdated& booked, Out<Transfers::Events>& out) {
  const bool is_deposit = booked.reason == LedgerReason::deposit;
  const Payment payment{.key = booked.key,
                        .investor = booked.investor,
                        .amount = abs(booked.amount),
                        .kind = is_deposit ? PaymentType::deposit : PaymentType::withdrawal};
  const auto earlier = resemblance_of(state, payment, booked.value_at, booked.at);
  if (!earlier) return;
  const std::string name(booked.investor.text());
  out(AlertTriggered{earlier->rule, Severity::warning, name,
                     (is_deposit ? "The deposit of " : "The withdrawal of ") + recorded_money_text(payment.amount) + " by " +
                         name +
                         " resembles a transfer that is booked already. If they are one payment, reverse one with `tally undo`.",
                     booked.at});
}

void Transfers::decide(const State& state, const DeclarePayment& command, const Moment& moment, Out<Events>& out) {
  const Payment& payment = command.payment;
  if (const auto earlier = command.origin == PaymentOrigin::person ? earlier_payment(state, payment, moment.now) : std::nullopt)
    return deny(command.key, earlier->rule, earlier->reason, out);
  const std::string date = payment.kind == PaymentType::deposit ? payment.date : "";
  if (!payment.another && !payment.keep_cash && date.empty()) return;
  if (payment.kind != PaymentType::confirmation)
    return out(PaymentDeclared{payment.key, payment.investor, payment.another, payment.keep_cash, date});
  const Transfer* transfer = state.find(payment.transfer);
  if (!transfer || !transfer->is_open() || transfer->kind != TransferKind::deposit) return;  // AdvanceTransfer handles these
  const IdempotencyKey key = transfer->is_recorded_deposit() ? transfer->key : deposit_key_of(transfer->number, false);
  out(PaymentDeclared{key, transfer->investor, payment.another, payment.keep_cash});
}

void Transfers::decide(const State& state, const RecordDeposits& command, const Moment& moment, Out<Events>& out) {
  if (command.rows.empty() || command.rows.size() > deposit_rows_max)
    return deny(command.key, Code::AMENDMENT_INVALID, "a table has from 1 to 1,000 deposits. Divide a longer one", out);
  DepositsChecked checked{command.key, command.by, {}};
  std::string repeated;
  for (const Payment& row : command.rows) {
    if (is_booked_payment(state, row)) continue;
    checked.rows.push_back(row);
    if (earlier_payment(state, row, moment.now) || repeats_recorded_deposit(state, row, command.rows))
      repeated += (repeated.empty() ? "" : ", ") + recorded_money_text(row.amount) + " by " + std::string(row.investor.text()) +
                  " on " + row.date;
  }
  if (!repeated.empty())
    return deny(command.key, Code::DEPOSIT_DUPLICATE,
                "these deposits seem to be credited already, or are listed twice: " + repeated +
                    ". Remove their rows. If they are other payments, repeat the command with --another",
                out);
  for (const Payment& row : checked.rows)
    if (row.another) out(PaymentDeclared{row.key, row.investor, true});
  if (!checked.rows.empty()) out(std::move(checked));
}

void Transfers::evolve(State& state, const BookingHeld& held) {
  if (!held.deposits.empty()) state.payments.held[held.key] = held.deposits;
  if (const auto payment = held.amendment ? dated_payment(*held.amendment) : std::nullopt)
    state.payments.held[held.key] = {*payment};
}

void Transfers::evolve(State& state, const PaymentDeclared& declared) {
  if (declared.another && !is_declared_separate(state, declared.investor, declared.key))
    state.payments.separate.add(transfer_key_fingerprint(declared.investor, declared.key), 0);
}

void Transfers::evolve(State& state, const ReconciliationCompleted& completed) {
  state.has_balance = true;
  if (completed.cash) state.payments.missing_cash = completed.cash->missing;
}

}  // namespace tally
