// Formats the results of accounting commands for users. A fact is a corporate action or a payment that is not a trade, such as a
// dividend. A command's cascade is the list of journal entries that it caused.
#include "node/operations/answers/accounting_answers.hpp"

#include <algorithm>

#include "actors/transfers/transfer_steps.hpp"
#include "actors/treasury/bookings/booking_folds.hpp"
#include "files/time_text.hpp"
#include "messages/money_text.hpp"
#include "messages/shape.hpp"
#include "node/operations/answers/state_after.hpp"
#include "node/config/read_accounting.hpp"

namespace tally {
namespace {

using AnswerLines = std::vector<std::string>;

constexpr std::size_t answer_rows_max = 20;

std::string id_text(const auto& id) { return std::string(id.text()); }

std::string fact_share_line(const FactShare& share, const std::string& currency) {
  std::string text = "  " + (share.subscription.empty() ? id_text(share.investor) : id_text(share.subscription)) + ':';
  if (share.position != Quantity{} || share.position_change != Quantity{}) text += " position " + share.position.text();
  if (share.position_change != Quantity{}) text += " -> " + (share.position + share.position_change).text();
  if (share.delivered != Quantity{}) text += ", " + share.delivered.text() + " delivered to " + id_text(share.receiver);
  if (share.amount == Money{} && share.unpaid == Money{}) return text;
  text += (text.ends_with(':') ? " " : ", ") + allocated_amount_text(share.amount) + (currency.empty() ? "" : ' ' + currency);
  if (share.tax != Money{}) text += " after tax of " + allocated_amount_text(-share.tax);
  if (share.fee != Money{}) text += " after a fee of " + allocated_amount_text(share.fee);
  if (share.unpaid == share.amount) text += share.unpaid > Money{} ? " (receivable)" : " (payable)";
  return text;
}

void add_fact_lines(const FactRecorded& recorded, const CommandAnswer& answer, AnswerLines& lines) {
  const AccountFact& fact = *recorded.fact;
  const std::string number = std::to_string(recorded.number), details = fact_details_text(fact);
  lines.push_back("Fact " + number + " is " + std::string(shape::enumerator_name(recorded.status)) + ": " +
                  fact_kind_text(fact.kind) + (fact.product.empty() ? "" : " of " + id_text(fact.product)) + ", effective " +
                  fact_time_text(fact.effective_at) + (details.empty() ? "" : " (" + details + ')'));
  if (recorded.status == FactStatus::scheduled)
    return lines.push_back("It is booked when the account's clock reaches that time. It is now " + iso_time(recorded.at));
  FactShares shares;
  for (const EntryPtr& entry : answer.cascade)
    for (const Event& event : entry->events)
      if (fact_number_of(event.body) == recorded.number) shares.take(event.body);
  std::vector<FactShare> rows = shares.rows();
  std::erase_if(rows, [](const FactShare& share) {
    return share.position == Quantity{} && share.position_change == Quantity{} && share.amount == Money{};
  });
  if (rows.empty() && recorded.status == FactStatus::booked && fact.kind != FactKind::ticker_change)
    lines.emplace_back("Nobody held a position at that time, so nothing was allocated");
  if (!rows.empty() && recorded.status != FactStatus::booked) lines.emplace_back("Changes:");
  for (std::size_t i = 0; i < rows.size() && i < answer_rows_max; ++i)
    lines.push_back(fact_share_line(rows[i], shares.currency()));
  if (rows.size() > answer_rows_max)
    lines.push_back("  and " + std::to_string(rows.size() - answer_rows_max) + " more (see tally fact show " + number + ')');
  if (shares.broker_cash() != Money{})
    lines.push_back("The account's cash changes by " + money_for_people(shares.broker_cash()) +
                    (shares.currency().empty() ? "" : ' ' + shares.currency()));
}

void add_charged_fees(const FeesAssessed& assessed, AnswerLines& lines) {
  std::size_t count = 0;
  for (const FeeBalance& fee : assessed.rows) {
    if (fee.charged == Money{} || ++count > answer_rows_max) continue;
    if (fee.charged < Money{}) {
      lines.push_back(id_text(fee.recipient) + " refunds a " + fact_kind_text(fee.kind) + " of " +
                      money_for_people(-fee.charged) + " to " + id_text(fee.investor));
      continue;
    }
    lines.push_back(id_text(fee.investor) + " is charged a " + fact_kind_text(fee.kind) + " of " + money_for_people(fee.charged) +
                    " for " + id_text(fee.recipient) +
                    (fee.due > Money{} ? " (" + money_for_people(fee.due) + " stays payable until cash is free)" : ""));
  }
  if (count > answer_rows_max) lines.push_back("and " + std::to_string(count - answer_rows_max) + " more (see tally fee list)");
  if (count == 0 && assessed.occasion == FeeOccasion::command) lines.emplace_back("No fee has accrued, so nothing was charged");
}

void add_transfer_lines(const Transfer& transfer, AnswerLines& lines) {
  if (transfer.command.policy && transfer.status == TransferStatus::approved)
    return lines.push_back("The transfer policy is now: " + policy_text(transfer.command.policy->policy));
  std::string text = "Transfer " + std::to_string(transfer.number) + ", " + transfer_text(transfer) + ", is " +
                     std::string(shape::enumerator_name(transfer.status));
  if (transfer.is_open() && transfer.awaits_approval())
    text += " and needs a second operator, because " + transfer.approval_reason;
  if (transfer.status == TransferStatus::failed) text += ": " + transfer.note;
  lines.push_back(std::move(text));
  if (transfer.expires_at)
    lines.push_back("Nothing is done until it is approved. The request expires at " + iso_time(*transfer.expires_at));
  if (const std::string next = transfer_next_step(transfer); !next.empty()) lines.push_back("Next step: " + next);
}

void add_reversal_lines(const BookingReversed& reversed, AnswerLines& lines) {
  if (reversed.booking.kind == BookingKind::fact) return;
  lines.push_back("Reversed " + booking_name(reversed.booking) + ": " + reversed.title);
  if (reversed.drift) lines.emplace_back("The drift is open again under a new number. See tally drift list");
  if (reversed.drift && reversed.drift->kind == DriftKind::position)
    lines.emplace_back("If you have assigned this trade's fee as a cash drift, undo that too. tally undo lists it");
  if (reversed.booking.kind == BookingKind::fee)
    lines.emplace_back("The fees have accrued again, and are charged when their period next ends");
}

std::string group_line(const GroupUpdated& group) {
  std::string text = "Group " + id_text(group.group) + " of " + id_text(group.investor) + " follows " + id_text(group.source) +
                     " with " + std::to_string(group.slots) + (group.slots == 1 ? " slot" : " slots");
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
  if (!transfer.is_open() || transfer.status == TransferStatus::approved) return "";
  const char* const verb = transfer.awaits_approval()                     ? "approve "
                           : transfer.status == TransferStatus::collected ? "sent "
                                                                          : "confirm ";
  return "tally transfer " + (verb + std::to_string(transfer.number));
}

std::vector<std::string> accounting_lines(const Message& command, const CommandAnswer& answer) {
  AnswerLines lines;
  std::map<std::uint64_t, const FactRecorded*> facts;  // the last record of each
  std::map<std::uint64_t, const Transfer*> transfers;
  std::set<std::uint64_t> allocated;
  const bool is_fact = std::holds_alternative<BookFact>(command) || std::holds_alternative<ReverseFact>(command);
  for (const EntryPtr& entry : answer.cascade)
    for (const Event& event : entry->events) {
      const Message& body = event.body;
      if (const auto* recorded = std::get_if<FactRecorded>(&body)) facts[recorded->number] = recorded;
      if (const auto* allocation = std::get_if<FactAllocated>(&body)) allocated.insert(allocation->fact);
      if (const auto* updated = std::get_if<TransferUpdated>(&body)) transfers[updated->transfer.number] = &updated->transfer;
      if (const auto* assessed = std::get_if<FeesAssessed>(&body)) add_charged_fees(*assessed, lines);
      if (const auto* reversed = std::get_if<BookingReversed>(&body)) add_reversal_lines(*reversed, lines);
      if (const auto* amended = std::get_if<BooksAmended>(&body)) lines.push_back("Booked " + amended->title);
      if (const auto* group = std::get_if<GroupUpdated>(&body)) lines.push_back(group_line(*group));
      if (const auto* set = std::get_if<FeeTermsSet>(&body))
        for (const FeeTerms& terms : set->terms)
          lines.push_back((set->value_at ? "From that date on: " : "From now on: ") + fee_terms_text(terms));
    }
  for (const auto& [number, recorded] : facts) add_fact_lines(*recorded, answer, lines);
  for (const std::uint64_t number : allocated)
    if (!facts.contains(number))
      lines.push_back("Fact " + std::to_string(number) + " depends on this, and was allocated again (see tally fact show " +
                      std::to_string(number) + ')');
  std::erase_if(transfers, [&](const auto& line) {  // a plain deposit or withdrawal needs no mention of its transfer
    return line.second->is_automatic() && line.second->reference.empty() && !std::holds_alternative<AdvanceTransfer>(command);
  });
  for (const auto& [number, transfer] : transfers) add_transfer_lines(*transfer, lines);
  if (!is_fact) return lines;
  if (facts.empty() && transfers.empty())
    lines.emplace_back("This is already recorded, so nothing was changed. See tally fact list");
  for (const EntryPtr& entry : answer.cascade)
    for (const Event& event : entry->events)
      if (const auto* alert = std::get_if<AlertTriggered>(&event.body))
        lines.push_back("Alert " + id_text(alert->rule) + ": " + alert->text);
  return lines;
}

}  // namespace tally
