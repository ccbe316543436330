// Formats the results of accounting commands for users. A fact is a corporate action or a payment that is not a trade, such as a
// dividend. A command's cascade is the list of journal entries that it caused.
#include "node/client/accounting_answers.hpp"

#include <algorithm>

#include "actors/transfers/transfer_steps.hpp"
#include "actors/treasury/bookings/booking_folds.hpp"
#include "files/time_text.hpp"
#include "messages/money_text.hpp"
#include "messages/never_refused.hpp"
#include "messages/shape.hpp"
#include "node/client/state_after.hpp"
#include "node/config/read_accounting.hpp"
#include "node/operations/transfer_phrase.hpp"

namespace tally {
namespace {

using AnswerLines = std::vector<Phrase>;
using enum ActionKind;

constexpr std::size_t answer_rows_max = 20;

std::string id_text(const auto& id) { return std::string(id.text()); }

Phrase fact_share_line(const FactShare& share, const std::string& currency) {
  Phrase text = phrase("  {}:", share.subscription.empty() ? Phrase(share.investor) : Phrase(share.subscription));
  if (share.position != Quantity{} || share.position_change != Quantity{}) text += " position " + share.position.text();
  if (share.position_change != Quantity{}) text += phrase(" {} {}", either("->", "→"), share.position + share.position_change);
  if (share.delivered != Quantity{}) text += phrase(", {} delivered to {}", share.delivered, share.receiver);
  if (share.amount == Money{} && share.unpaid == Money{}) return text;
  text += (text.terminal.ends_with(':') ? " " : ", ") + allocated_amount_text(share.amount) +
          (currency.empty() ? "" : ' ' + currency);
  if (share.tax != Money{}) text += " after tax of " + allocated_amount_text(-share.tax);
  if (share.fee != Money{}) text += " after a fee of " + allocated_amount_text(share.fee);
  if (share.unpaid == share.amount) text += share.unpaid > Money{} ? " (receivable)" : " (payable)";
  return text;
}

void add_fact_lines(const FactRecorded& recorded, const CommandAnswer& answer, AnswerLines& lines) {
  const AccountFact& fact = *recorded.fact;
  const std::string number = std::to_string(recorded.number), details = fact_details_text(fact);
  const std::string title = fact_kind_text(fact.kind) + (fact.product.empty() ? "" : " of " + id_text(fact.product));
  const std::string_view status = shape::enumerator_name(recorded.status);
  lines.push_back(phrase("{}, effective {}{}",
                         either(phrase("Fact {} is {}: {}", number, status, title), phrase("The {} is {}", title, status)),
                         fact_time_text(fact.effective_at), details.empty() ? "" : " (" + details + ')'));
  if (recorded.status == FactStatus::scheduled)
    return lines.push_back(
        phrase("It is booked when the account's clock reaches that time. It is now {}", iso_time(recorded.at)));
  FactShares shares;
  for (const EntryPtr& entry : answer.cascade)
    for (const Event& event : entry->events)
      if (fact_number_of(event.body) == recorded.number) shares.take(event.body);
  std::vector<FactShare> rows = shares.rows();
  std::erase_if(rows, [](const FactShare& share) {
    return share.position == Quantity{} && share.position_change == Quantity{} && share.amount == Money{};
  });
  if (rows.empty() && recorded.status == FactStatus::booked && fact.kind != FactKind::ticker_change)
    lines.push_back(as_warning("Nobody held a position at that time, so nothing was allocated"));
  if (!rows.empty() && recorded.status != FactStatus::booked) lines.push_back(as_detail("Changes:"));
  for (std::size_t i = 0; i < rows.size() && i < answer_rows_max; ++i)
    lines.push_back(as_detail(fact_share_line(rows[i], shares.currency())));
  if (rows.size() > answer_rows_max)
    lines.push_back(as_detail(
        phrase("  and {} more{}", rows.size() - answer_rows_max, in_terminal(" (see tally fact show " + number + ')'))));
  if (shares.broker_cash() != Money{})
    lines.emplace_back("The account's cash changes by " + money_for_people(shares.broker_cash()) +
                       (shares.currency().empty() ? "" : ' ' + shares.currency()));
}

// The console summarizes them only if they are the command's purpose.
void add_charged_fees(const FeesAssessed& assessed, AnswerLines& lines) {
  std::size_t count = 0;
  Money total;
  for (const FeeBalance& fee : assessed.rows) {
    total += fee.charged;
    if (fee.charged == Money{} || ++count > answer_rows_max) continue;
    const std::string kind = fact_kind_text(fee.kind), amount = money_for_people(abs(fee.charged));
    lines.push_back(as_detail(
        fee.charged < Money{}
            ? phrase("{} refunds a {} of {} to {}", fee.recipient, kind, amount, fee.investor)
            : phrase("{} is charged a {} of {} for {}{}", fee.investor, kind, amount, fee.recipient,
                     fee.due > Money{} ? " (" + money_for_people(fee.due) + " stays payable until cash is free)" : "")));
  }
  if (count > answer_rows_max)
    lines.push_back(as_detail(phrase("and {} more{}", count - answer_rows_max, in_terminal(" (see tally fee list)"))));
  if (assessed.occasion != FeeOccasion::command) return;
  lines.push_back(count == 0 ? "No fee has accrued, so nothing was charged"
                             : either("", "Fees of " + money_for_people(total) + " are charged"));
}

// An investor could take "collected" for "paid".
std::string_view plain_status(const Transfer& transfer) {
  const bool is_deposit = transfer.kind == TransferKind::deposit;
  if (transfer.status == TransferStatus::collected) return "set aside, and waits to be sent";
  if (transfer.status == TransferStatus::sent && is_deposit) return "credited, but not yet seen at the broker";
  if (transfer.status == TransferStatus::approved && transfer.kind == TransferKind::withdrawal) return "under way";
  return shape::enumerator_name(transfer.status);
}

std::optional<ActionKind> next_action_of(const Transfer& transfer) {
  if (!transfer.is_open() || transfer.status == TransferStatus::approved) return std::nullopt;
  return transfer.awaits_approval()                     ? APPROVE_TRANSFER
         : transfer.status == TransferStatus::collected ? MARK_SENT
                                                        : CONFIRM_TRANSFER;
}

void add_transfer_lines(const Transfer& transfer, AnswerLines& lines) {
  if (transfer.command.policy && transfer.status == TransferStatus::approved)
    return lines.push_back(phrase("The transfer policy is now: {}", policy_text(transfer.command.policy->policy)));
  Phrase text =
      transfer_subject(transfer) + (transfer.status == TransferStatus::failed
                                        ? either(" is failed", " has failed")
                                        : " is " + either(shape::enumerator_name(transfer.status), plain_status(transfer)));
  if (transfer.is_open() && transfer.awaits_approval())
    text += " and needs a second operator, because " + transfer.approval_reason;
  if (transfer.status == TransferStatus::failed) text += ": " + transfer.note;
  lines.push_back(std::move(text));
  if (transfer.expires_at)
    lines.emplace_back("Nothing is done until it is approved. The request expires at " + iso_time(*transfer.expires_at));
  if (const auto next = next_action_of(transfer))
    lines.push_back(either("Next step: " + transfer_next_step(transfer), in_terminal(mention(*next, transfer.number))));
}

void add_reversal_lines(const BookingReversed& reversed, AnswerLines& lines) {
  const BookingKind kind = reversed.booking.kind;
  if (kind == BookingKind::fact) return;
  lines.push_back(either("Reversed " + booking_name(reversed.booking) + ": " + reversed.title,
                         phrase("The {} ({}) is undone", shape::enumerator_name(kind), reversed.title)));
  if (kind == BookingKind::withdrawal && reversed.rebooked_to.empty())
    lines.push_back(either("", phrase("The money stays cash until you {}", mention(REBALANCE, reversed.investor))));
  if (reversed.drift)
    lines.push_back(either("The drift is open again under a new number. See tally drift list", "The break is open again"));
  if (reversed.drift && reversed.drift->kind == DriftKind::position)
    lines.push_back(as_warning("If you have assigned this trade's fee as a cash drift, undo that too" +
                               in_terminal(". tally undo lists it")));
  if (kind == BookingKind::fee) lines.emplace_back("The fees have accrued again, and are charged when their period next ends");
}

Phrase group_line(const GroupUpdated& group) {
  Phrase text = phrase("Group {} of {} follows {} with {} {}", group.group, group.investor, group.source, group.slots,
                       group.slots == 1 ? "slot" : "slots");
  if (group.capital == Money{}) return text;
  return text + ". " + money_for_people(abs(group.capital)) + (group.capital > Money{} ? " was added to" : " was taken from") +
         " its pool";
}

}  // namespace

std::string fact_kind_text(FactKind kind) {
  if (kind == FactKind::spin_off) return "spin-off";
  std::string text(shape::enumerator_name(kind));
  std::ranges::replace(text, '_', ' ');
  return text;
}

std::string fact_time_text(Time time) { return time.ns % ns_per_day == 0 ? iso_date(time) : iso_time(time); }

std::string allocated_amount_text(Money amount) {
  constexpr Money smallest_shown = Money::from_units(10'000'000'000);
  return amount.units() % smallest_shown.units() == 0 ? money_for_people(amount) : '~' + money_text(amount, smallest_shown);
}

std::string fact_details_text(const AccountFact& fact) {
  std::string text;
  const auto add = [&](const std::string& part) { text += (text.empty() ? "" : ", ") + part; };
  if (fact.new_shares != 0 || fact.old_shares != 0)
    add(std::to_string(fact.new_shares) + " for " + std::to_string(fact.old_shares));
  if (!fact.into.empty()) add("into " + id_text(fact.into));
  if (!fact.symbol.empty()) add((fact.kind == FactKind::ticker_change ? "new symbol " : "") + fact.symbol);
  if (fact.per_unit) add(fact.per_unit->text() + (fact.per_old_share ? " per old share" : " per unit"));
  if (fact.quantity) add("quantity " + fact.quantity->text());
  if (fact.rate)
    add((fact.kind == FactKind::dividend   ? "tax rate "
         : fact.kind == FactKind::spin_off ? "cost share "
                                           : "rate ") +
        fact.rate->text());
  if (fact.price) {
    const bool of_underlying = fact.kind == FactKind::exercise || fact.kind == FactKind::assignment;
    add((of_underlying ? "underlying at " : "price ") + fact.price->text());
  }
  if (fact.period_from) add((fact.kind == FactKind::withholding_tax ? "ex-date " : "from ") + fact_time_text(*fact.period_from));
  if (fact.pay_at) add("pay date " + fact_time_text(*fact.pay_at));
  if (fact.investor) add("investor " + id_text(*fact.investor));
  if (fact.broker_amount) add("broker amount " + money_for_people(*fact.broker_amount));
  if (fact.broker_tax) add("broker tax " + money_for_people(*fact.broker_tax));
  if (fact.broker_fee) add("broker fee " + money_for_people(*fact.broker_fee));
  if (fact.broker_position) add("broker position " + fact.broker_position->text());
  if (!fact.currency.empty()) add("in " + fact.currency);
  return text;
}

std::string fee_terms_text(const FeeTerms& terms) {
  const std::string payer = terms.investor.empty() ? "all investors" : id_text(terms.investor);
  const std::string kind = fact_kind_text(terms.kind) + (terms.source.empty() ? "" : " on " + id_text(terms.source));
  if (terms.rate == Ratio{}) return "no " + kind + " for " + payer;
  const std::string hurdle =
      terms.hurdle_rate() == Ratio{}
          ? ""
          : " plus a hurdle of " + Ratio::from_units(terms.hurdle_rate().units() * 100).text() + " % a year";
  return kind + " of " + Ratio::from_units(terms.rate.units() * 100).text() +
         (terms.kind == FactKind::management_fee ? " % of equity a year" : " % of gains above the high-water mark") + hurdle +
         " for " + payer + ", paid to " + id_text(terms.recipient) + ", period: " + fee_period_name(terms.period_months);
}

std::string transfer_next_step(const Transfer& transfer) {
  const auto next = next_action_of(transfer);
  return next ? "tally " + phrase(row_of_action(*next).command, transfer.number).terminal : "";
}

std::vector<Phrase> accounting_lines(const Message& command, const CommandAnswer& answer) {
  AnswerLines lines;
  std::map<std::uint64_t, const FactRecorded*> facts;  // the last record of each
  std::map<std::uint64_t, const Transfer*> transfers;
  std::set<std::uint64_t> allocated;
  const bool is_fact = std::holds_alternative<BookFact>(command) || std::holds_alternative<ReverseFact>(command);
  for (const EntryPtr& entry : answer.cascade)
    for (const Event& event : entry->events) {
      const Message& body = event.body;
      if (const auto* recorded = get_if<FactRecorded>(&body)) facts[recorded->number] = recorded;
      if (const auto* allocation = get_if<FactAllocated>(&body)) allocated.insert(allocation->fact);
      if (const auto* updated = get_if<TransferUpdated>(&body)) transfers[updated->transfer.number] = &updated->transfer;
      if (const auto* assessed = get_if<FeesAssessed>(&body)) add_charged_fees(*assessed, lines);
      if (const auto* reversed = get_if<BookingReversed>(&body)) add_reversal_lines(*reversed, lines);
      if (const auto* amended = get_if<BooksAmended>(&body)) lines.emplace_back("Booked " + amended->title);
      if (const auto* group = get_if<GroupUpdated>(&body))
        lines.push_back(holds_one_of<AddGroup, ChangeGroup>(command) ? group_line(*group) : as_detail(group_line(*group)));
      if (const auto* set = get_if<FeeTermsSet>(&body))
        for (const FeeTerms& terms : set->terms)
          lines.emplace_back((set->value_at ? "From that date on: " : "From now on: ") + fee_terms_text(terms));
    }
  for (const auto& [number, recorded] : facts) add_fact_lines(*recorded, answer, lines);
  for (const std::uint64_t number : allocated)
    if (!facts.contains(number))
      lines.push_back(as_detail(phrase("Fact {} depends on this, and was allocated again{}", number,
                                       in_terminal(phrase(" (see tally fact show {})", number)))));
  std::erase_if(transfers, [&](const auto& line) {  // a plain deposit or withdrawal needs no mention of its transfer
    return line.second->is_automatic() && line.second->reference.empty() && !std::holds_alternative<AdvanceTransfer>(command);
  });
  for (const auto& [number, transfer] : transfers) {
    const bool is_said = !lines.empty() && transfer->status == TransferStatus::reversed;
    add_transfer_lines(*transfer, lines);
    if (is_said) lines.back().prominence = Prominence::detail;
  }
  if (!is_fact) return lines;
  if (facts.empty() && transfers.empty())
    lines.push_back("This is already recorded, so nothing was changed" + in_terminal(". See tally fact list"));
  for (const EntryPtr& entry : answer.cascade)
    for (const Event& event : entry->events)
      if (const auto* alert = get_if<AlertTriggered>(&event.body))
        lines.push_back(as_warning(in_terminal(phrase("Alert {}: ", alert->rule)) + alert->text));
  return lines;
}

}  // namespace tally
