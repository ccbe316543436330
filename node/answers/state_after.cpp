#include "node/answers/state_after.hpp"

#include <algorithm>

#include "actors/risk_authority/scopes.hpp"
#include "messages/shape.hpp"
#include "node/core/failure.hpp"
#include "node/core/risk_text.hpp"
#include "node/views/statement.hpp"

namespace tally {
namespace {

using Lines = std::vector<std::string>;

constexpr Offset entries_read_max = 100'000;  // half a second
constexpr std::size_t lines_max = 8;

std::string name(const auto& id) { return std::string(id.text()); }

std::string terms_of(const SubscriptionUpdated& now) {
  std::string text = name(now.subscription) + " follows " + name(now.source) + " on " + name(now.product) + ", with " +
                     now.terms.risk_fraction.text() + " of its capital at risk a trade and leverage up to " +
                     now.terms.leverage_max.text();
  if (now.terms.loss_max) text += ", at most " + money_for_people(*now.terms.loss_max) + " lost a trade";
  if (now.terms.notional_max) text += ", positions up to " + money_for_people(*now.terms.notional_max);
  return text + (now.terms.active ? "" : "; it opens nothing");
}

std::string signal_of(const SignalReceived& heard) {
  const char* way = heard.direction.value > 0 ? "long" : heard.direction.value < 0 ? "short" : "flat";
  const std::size_t count = heard.subscriptions.size();
  return name(heard.source) + " says " + way + " on " + name(heard.product) + "; " +
         (count == 0 ? "nobody follows it there"
                     : std::to_string(count) + (count == 1 ? " subscription follows it" : " subscriptions follow it"));
}

std::string limits_of(const LimitsChanged& now, bool budgets) {
  std::string text;
  if (budgets) {
    for (const SourceBudget& budget : now.budgets)
      text += (text.empty() ? ": " : ", ") + name(budget.source) + ' ' + budget.weight.text();
    return std::string("Budgets are ") + (now.budgets_on ? "on" : "off") + text;
  }
  for (const auto& [limit, value] : limits_as_text(now.limits, now.picker_key))
    text.append(text.empty() ? "" : ", ").append(limit).append(" ").append(value);
  return "Limits are now " + text;
}

// One sentence an event that a person asked for; empty for those that follow from it.
struct Sentence {
  const Message& asked;

  std::string operator()(const SubscriptionUpdated& now) const { return terms_of(now); }
  std::string operator()(const SignalReceived& heard) const { return signal_of(heard); }
  std::string operator()(const LimitsChanged& now) const { return limits_of(now, std::holds_alternative<ChangeBudgets>(asked)); }
  std::string operator()(const IntentCreated& wish) const {
    return name(wish.intent.subscription) + " wants to hold " + wish.target.text() + ' ' + name(wish.product);
  }
  std::string operator()(const OrderCommanded& order) const {
    return "ordered: " + std::string(shape::enumerator_name(order.side)) + ' ' + order.quantity.text() + ' ' +
           name(order.batch.product) + ", order " + name(order.order);
  }
  std::string operator()(const TradingHalted& halted) const {
    return "Openings of " + text_of(halted.scope) + " are halted: " + halted.reason;
  }
  std::string operator()(const TradingRearmed& armed) const { return "Openings of " + text_of(armed.scope) + " pass again"; }
  std::string operator()(const DriftResolved& drift) const {
    const std::string taker = drift.subscription ? name(*drift.subscription) : drift.investor ? name(*drift.investor) : "";
    if (!taker.empty() && drift.key.empty())  // a share
      return taker + " carries " +
             (drift.kind == DriftKind::cash ? money_for_people(drift.amount) : drift.quantity.text() + ' ' + name(drift.product));
    return "Drift " + std::to_string(drift.drift) + " is resolved" + (taker.empty() ? "" : ": " + taker + " carries it");
  }
  std::string operator()(const FillCorrected& fill) const {
    return "Fill " + name(fill.execution) + " of " + name(fill.product) +
           (fill.price ? " was at " + fill.price->text() + ", not " + fill.was.text() : " never was") +
           "; the account's cash changed by " + money_for_people(fill.cash);
  }
  std::string operator()(const EntityResumed& resumed) const { return text_of(resumed.entity) + " goes on"; }
  std::string operator()(const InputQuarantined& aside) const {
    return "Entry " + std::to_string(aside.input) + " is set aside: " + text_of(aside.entity) + " will never see it";
  }
  std::string operator()(const auto&) const { return ""; }
};

Lines money_of(InvestorId investor, const CommandAnswer& answer, NodeAccess& node) {
  Lines later{"booked; tally statement " + name(investor) + " shows what they have"};
  try {
    const auto journal = node.journal();
    const Offset end = journal->committed(node.account());
    const bool has_it = answer.cascade.empty() || end >= answer.cascade.back()->offset;
    if (end > entries_read_max || !has_it) return later;
    const AccountStatement all = account_statement(*journal, node.account(), node.venue());
    const auto found = std::ranges::find(all.investors, investor, &InvestorStatement::investor);
    return found == all.investors.end() ? Lines{} : Lines{money_sentence(*found, all.currency)};
  } catch (const Unreachable&) {  // the node went away behind its answer, which stands
    return later;
  }
}

}  // namespace

std::string money_for_people(Money amount) {
  std::string text = amount.text();
  const std::size_t from = text.starts_with('-') ? 1 : 0;
  const std::size_t point = std::min(text.find('.'), text.size());
  if (text.size() == point + 2) text += '0';  // 0.5 is 0.50
  for (std::size_t at = point; at > from + 3;) text.insert(at -= 3, ",");
  return text;
}

// Everybody's money, wherever it lies.
std::string money_sentence(const InvestorStatement& investor, const std::string& currency) {
  std::string text = name(investor.investor) + " has " + money_for_people(investor.virtual_capital) + ' ' + currency;
  if (investor.subscriptions.empty()) return text;
  for (std::size_t i = 0; i < investor.subscriptions.size() && i < lines_max; ++i) {
    const SubscriptionStatement& one = investor.subscriptions[i];
    text += (i == 0 ? ": " : ", ") + money_for_people(one.virtual_capital) + " in " + name(one.subscription);
  }
  if (investor.subscriptions.size() > lines_max)
    text += " and the rest in " + std::to_string(investor.subscriptions.size() - lines_max) + " more";
  return text + ", " + money_for_people(investor.unallotted) + " free";
}

std::optional<InvestorId> whose_money(const Message& message) {
  if (const auto* deposit = std::get_if<DepositFunds>(&message)) return deposit->investor;
  if (const auto* withdrawal = std::get_if<WithdrawFunds>(&message)) return withdrawal->investor;
  if (const auto* added = std::get_if<AddSubscription>(&message)) return added->investor;
  if (const auto* allotted = std::get_if<AllotCapital>(&message)) return allotted->investor;
  if (const auto* released = std::get_if<ReleaseCapital>(&message)) return released->investor;
  return std::nullopt;
}

std::vector<std::string> said_by(const Message& message, const CommandAnswer& answer) {
  Lines lines;
  for (const EntryPtr& entry : answer.cascade)
    for (const Event& event : entry->events) {
      std::string line = std::visit(Sentence{message}, event.body);
      if (!line.empty()) lines.push_back(std::move(line));
    }
  if (lines.size() > lines_max) {
    const std::size_t more = lines.size() - lines_max;
    lines.resize(lines_max);
    lines.push_back("and " + std::to_string(more) + " more; --json has all of it");
  }
  return lines;
}

std::vector<std::string> state_after(const Message& message, const CommandAnswer& answer, NodeAccess& node) {
  Lines lines = said_by(message, answer);
  if (const auto investor = whose_money(message))
    for (std::string& line : money_of(*investor, answer, node)) lines.push_back(std::move(line));
  return lines;
}

}  // namespace tally
