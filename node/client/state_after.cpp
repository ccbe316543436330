// Summarizes a command's effect for the user, such as "bea has 20,000.00 USD". The summary is built from the command's cascade,
// which is the list of journal entries that it caused.
#include "node/client/state_after.hpp"

#include <algorithm>

#include "actors/risk_authority/scopes.hpp"
#include "messages/money_text.hpp"
#include "messages/never_refused.hpp"
#include "messages/shape.hpp"
#include "node/client/accounting_answers.hpp"
#include "node/operations/plan_tasks.hpp"
#include "node/core/failure.hpp"
#include "node/core/risk_text.hpp"
#include "node/views/protection.hpp"
#include "node/views/statement.hpp"

namespace tally {
namespace {

using Lines = std::vector<std::string>;

constexpr Offset entries_read_max = 100'000;  // about half a second of reading
constexpr std::size_t lines_max = 8;

std::string name(const auto& id) { return std::string(id.text()); }

Phrase subscription_terms_sentence(const SubscriptionUpdated& updated) {
  Phrase text = phrase("{} follows {} on {} with risk fraction {}, maximum leverage {}", updated.subscription, updated.source,
                       updated.product, updated.terms.risk_fraction, updated.terms.leverage_max);
  if (updated.source == holding_source()) text = either(text, phrase("{} is held", updated.subscription));
  if (updated.terms.loss_max) text += ", risk amount for sizing capped at " + money_for_people(*updated.terms.loss_max);
  if (updated.terms.notional_max) text += ", maximum notional " + money_for_people(*updated.terms.notional_max);
  if (updated.loss_limit) text += ", loss limit at an equity of " + money_for_people(updated.loss_limit->level);
  if (updated.auto_convert) text += ", converting currency before each entry and after each exit";
  return text + (updated.terms.active ? "" : " (inactive: opens no new positions)");
}

std::string received_signal_sentence(const SignalReceived& received) {
  const char* direction_name = received.direction.value > 0 ? "long" : received.direction.value < 0 ? "short" : "flat";
  const std::size_t count = received.subscriptions.size();
  return name(received.source) + " signals " + direction_name + " on " + name(received.product) + ": " +
         (count == 0 ? "no subscription follows it"
                     : std::to_string(count) + (count == 1 ? " subscription follows it" : " subscriptions follow it"));
}

Phrase changed_limits_sentence(const LimitsChanged& updated, bool budgets) {
  std::string text;
  if (budgets) {
    for (const SourceBudget& budget : updated.budgets)
      text += (text.empty() ? ": " : ", ") + name(budget.source) + ' ' + budget.weight.text();
    return std::string("Budgets are ") + (updated.budgets_on ? "on" : "off") + text;
  }
  for (const auto& [limit, value] : limits_as_text(updated.limits, updated.equity_limits, updated.picker_key))
    text.append("\n  ").append(limit).append(" ").append(value);
  return either("Limits are now:" + text, "The limits are changed");
}

// A visitor that describes an event in one sentence. It returns an empty string for events that are only side effects.
struct Sentence {
  const Message& command;

  Phrase operator()(const SubscriptionUpdated& updated) const {
    if (holds_one_of<AddGroup, ChangeGroup, BookFact>(command)) return "";
    const Phrase terms = subscription_terms_sentence(updated);
    return holds_one_of<AddSubscription, ChangeSubscription>(command) ? terms : as_detail(terms);
  }
  Phrase operator()(const AlertAcknowledged&) const { return "The alerts are acknowledged"; }
  Phrase operator()(const InvestorCeilingSet& set) const {
    Phrase text = phrase("{} may choose at most", set.investor);
    if (set.leverage_max) text += " leverage " + set.leverage_max->text() + (set.risk_fraction ? " and" : "");
    return set.risk_fraction ? text + " risk fraction " + set.risk_fraction->text() : text;
  }
  Phrase operator()(const WithdrawalCancelled& cancelled) const {
    return phrase("The withdrawal of {} is cancelled", cancelled.investor);
  }
  Phrase operator()(const PriceConfirmed& confirmed) const {
    return phrase("The price of {} is confirmed at {}", confirmed.product, confirmed.price);
  }
  Phrase operator()(const InstructionsApplied& applied) const {
    if (applied.key.empty()) return "";
    std::string text;
    for (const std::string& one : instruction_sentences(applied.instructions)) text.append(text.empty() ? "" : ". ").append(one);
    return text.empty() ? "No standing instruction is in force" : text;
  }
  Phrase operator()(const SignalReceived& received) const { return received_signal_sentence(received); }
  Phrase operator()(const LimitsChanged& updated) const {
    return changed_limits_sentence(updated, std::holds_alternative<ChangeBudgets>(command));
  }
  Phrase operator()(const IntentCreated& created) const {
    if (created.reason == IntentReason::conversion)
      return as_detail(phrase("{} {} {} {}", created.intent.subscription, created.close > Quantity{} ? "buys" : "sells",
                              abs(created.close), created.product));
    return as_detail(phrase("{} has a target position of {}{}", created.intent.subscription, created.target,
                            in_terminal(phrase(" {}", created.product))));
  }
  Phrase operator()(const OrderCommanded& order) const {
    return as_detail(phrase("Order created: {} {} {}{}", shape::enumerator_name(order.side), order.quantity, order.batch.product,
                            in_terminal(phrase(", order {}", order.order))));
  }
  Phrase operator()(const TradingHalted& halted) const {
    return "Entry orders are halted for " + text_of(halted.scope) + ": " + halted.reason;
  }
  Phrase operator()(const TradingRearmed& armed) const {
    return "Entry orders are resumed for " + text_of(armed.scope) +
           (armed.peak ? ". The peak equity is reset to " + money_for_people(*armed.peak) : "");
  }
  Phrase operator()(const DriftResolved& drift) const {
    const Phrase assignee = drift.subscription ? Phrase(*drift.subscription) : drift.investor ? Phrase(*drift.investor) : "";
    if (!assignee.empty() && drift.key.empty())  // one share of a drift that is divided among several owners
      return as_detail(phrase(
          "{} is assigned {}", assignee,
          drift.kind == DriftKind::cash ? money_for_people(drift.amount) : phrase("{} {}", drift.quantity, drift.product)));
    return phrase("{} is resolved{}", either(phrase("Drift {}", drift.drift), "The break"),
                  assignee.empty() ? "" : " and assigned to " + assignee);
  }
  Phrase operator()(const LostFillAssigned& fill) const {
    return phrase("Fill {} is booked at {} as drift {}", fill.fill, fill.price, fill.drift);
  }
  Phrase operator()(const FillCorrected& fill) const {
    return "Fill " + name(fill.execution) + " of " + name(fill.product) +
           (fill.price ? " is corrected to " + fill.price->text() + " from " + fill.was.text() : " is busted") +
           ". Account cash changed by " + money_for_people(fill.cash);
  }
  Phrase operator()(const EntityResumed& resumed) const { return either(text_of(resumed.entity), "The actor") + " is resumed"; }
  Phrase operator()(const InputQuarantined& quarantined) const {
    return phrase("Journal entry {} is quarantined: {} will not process it", quarantined.input,
                  either(text_of(quarantined.entity), "the actor"));
  }
  Phrase operator()(const auto&) const { return ""; }
};

// If a reversed deposit or a moved withdrawal overdraws an investor who follows a plan, describes the sales that are needed.
void add_overdraft_lines(const CommandAnswer& answer, NodeAccess& node, Lines& lines) {
  for (const EntryPtr& entry : answer.cascade)
    for (const Event& event : entry->events) {
      const auto* moved = get_if<InvestorLedgerUpdated>(&event.body);
      if (!moved || (moved->reason != LedgerReason::deposit && !moved->rebooked) || moved->amount >= Money{}) continue;
      try {
        const auto journal = node.journal();
        ShardReading reading(*journal, node.account());
        if (const auto task = plan_overdraft_task(reading, node.account(), moved->investor, entry->at))
          lines.push_back(task->text + ' ' + task->remedy);
      } catch (const Unreachable&) {  // the reversal is booked, and `tally status` lists the same task
        return;
      }
    }
}

Lines investor_balance_lines(InvestorId investor, const CommandAnswer& answer, NodeAccess& node, const Where& where) {
  Lines fallback{"Booked. To see the balance, run tally statement " + name(investor)};
  try {
    const auto journal = node.journal();
    const Offset end = journal->committed(node.account());
    const bool includes_result = answer.cascade.empty() || end >= answer.cascade.back()->offset;
    if (end > entries_read_max || !includes_result) return fallback;
    const AccountStatement statement = present_statement({journal, node.account(), node.venue(), /*running=*/true}, where);
    const auto found = std::ranges::find(statement.investors, investor, &InvestorStatement::investor);
    return found == statement.investors.end() ? Lines{}
                                              : Lines{money_sentence(*found, statement.currency, statement.minimum_unit)};
  } catch (const Unreachable&) {  // the node went down after responding, so the command is still booked
    return fallback;
  }
}

}  // namespace

std::string money_sentence(const InvestorStatement& investor, const std::string& currency) {
  return money_sentence(investor, currency, one_cent);
}

std::string money_sentence(const InvestorStatement& investor, const std::string& currency, Money unit) {
  std::string text = name(investor.investor) + " has " + money_text(investor.virtual_capital, unit) + ' ' + currency;
  if (investor.subscriptions.empty()) return text;
  for (std::size_t i = 0; i < investor.subscriptions.size() && i < lines_max; ++i) {
    const SubscriptionStatement& one = investor.subscriptions[i];
    text += (i == 0 ? ": " : ", ") + money_text(one.virtual_capital, unit) + " in " + name(one.subscription);
  }
  if (investor.subscriptions.size() > lines_max)
    text += " and the rest in " + std::to_string(investor.subscriptions.size() - lines_max) + " more";
  text += ", " + money_text(investor.unallotted, unit) + " in free cash";
  if (investor.receivable == Money{} && investor.payable == Money{}) return text;
  Money unpaid = investor.virtual_capital - investor.unallotted - investor.buffer;  // less what the subscriptions carry
  for (const SubscriptionStatement& one : investor.subscriptions) unpaid -= one.virtual_capital - one.buffer;
  if (unpaid == Money{}) return text;
  return text + (unpaid > Money{} ? ", plus " : ", less ") + money_text(abs(unpaid), unit) +
         (unpaid > Money{} ? " receivable" : " payable");
}

std::optional<InvestorId> whose_money(const Message& message) {
  if (const auto* deposit = get_if<DepositFunds>(&message)) return deposit->investor;
  if (const auto* joined = get_if<FollowPlan>(&message); joined && joined->deposit) return joined->investor;
  if (const auto* withdrawal = get_if<WithdrawFunds>(&message)) return withdrawal->investor;
  if (const auto* cancel = get_if<CancelWithdrawal>(&message)) return cancel->investor;
  if (const auto* added = get_if<AddSubscription>(&message)) return added->investor;
  if (const auto* allotted = get_if<AllotCapital>(&message)) return allotted->investor;
  if (const auto* released = get_if<ReleaseCapital>(&message)) return released->investor;
  return std::nullopt;
}

std::vector<Phrase> outcome_phrases(const Message& message, const CommandAnswer& answer) {
  std::vector<Phrase> lines;
  for (const EntryPtr& entry : answer.cascade)
    for (const Event& event : entry->events) {
      Phrase line = visit_message(Sentence{message}, event.body);
      if (!line.empty()) lines.push_back(std::move(line));
    }
  if (lines.size() > lines_max) {
    const std::size_t more = lines.size() - lines_max;
    lines.resize(lines_max);
    lines.push_back(as_detail(phrase("and {} more{}", more, in_terminal(" (use --json to see all)"))));
  }
  const std::vector<Phrase> accounting = accounting_lines(message, answer);
  lines.insert(lines.begin(), accounting.begin(), accounting.end());
  return lines;
}

std::vector<std::string> said_by(const Message& message, const CommandAnswer& answer) {
  return terminal_lines(outcome_phrases(message, answer));
}

std::vector<std::string> state_after(const Message& message, const CommandAnswer& answer, NodeAccess& node, const Where& where) {
  Lines lines = said_by(message, answer);
  std::optional<InvestorId> investor = whose_money(message);
  for (const EntryPtr& entry : answer.cascade)
    for (const Event& event : entry->events)
      if (const auto* moved = get_if<InvestorLedgerUpdated>(&event.body);
          moved && (moved->reverses || moved->value_at || std::holds_alternative<AdvanceTransfer>(message)))
        investor = moved->investor;
  if (investor)
    for (std::string& line : investor_balance_lines(*investor, answer, node, where)) lines.push_back(std::move(line));
  add_overdraft_lines(answer, node, lines);
  return lines;
}

}  // namespace tally
