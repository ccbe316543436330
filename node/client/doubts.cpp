#include "node/client/doubts.hpp"

#include <boost/algorithm/string/join.hpp>

#include "actors/investor/investor.hpp"
#include "actors/treasury/facts/fact_questions.hpp"
#include "actors/treasury/treasury.hpp"
#include "actors/treasury/valuation.hpp"
#include "actors/rules/proportion.hpp"
#include "files/tables/number_text.hpp"
#include "messages/codes.hpp"
#include "node/account/admission/command_parties.hpp"
#include "node/account/admission/opaque_keys.hpp"
#include "node/account/denials.hpp"
#include "node/client/account_trial.hpp"
#include "node/client/cascade_events.hpp"
#include "node/core/command_intake.hpp"
#include "node/core/failure.hpp"
#include "node/operations/money_for_people.hpp"
#include "node/storage/known_investors.hpp"
#include "node/storage/starting_point.hpp"
#include "node/views/statement.hpp"

namespace tally {
namespace {

Doubts doubts_in_dry_run(OpenedJournal opened, const Where& where, const Message& command) try {
  CommandAnswer answer = AccountDryRun(std::move(opened), where).run(command);
  const bool is_retry = answer.cascade.size() == 1;
  return is_retry || denial_in(answer.cascade, key_of(command)) ? Doubts{} : std::move(answer.notes);
} catch (const Denied&) {
  return {};  // the account itself refuses the command
}

// A zero too many would close all of the investor's positions. A small excess only means that prices have moved.
Doubts doubts_about_withdrawal(const OpenedJournal& opened, const Where& where, const WithdrawFunds& withdrawal) {
  constexpr Ratio excess_max = Ratio::from_units(50'000'000);
  const AccountStatement statement = present_statement(opened, where);
  const auto own = std::ranges::find(statement.investors, withdrawal.investor, &InvestorStatement::investor);
  if (own == statement.investors.end() || own->virtual_capital <= Money{} ||
      withdrawal.amount <= own->virtual_capital + scaled(own->virtual_capital, excess_max, Ratio::whole(1), Rounding::down))
    return {};
  ShardReading reading(*opened.journal, opened.account);
  if (reading.state<Investor>(withdrawal.investor.symbol()).answered.look({{}, withdrawal.key}, {}) != KeyMatch::no) return {};
  return {"the equity is only " + money_for_people(own->virtual_capital) + ", so a withdrawal of " +
          money_for_people(withdrawal.amount) + " would sell and withdraw everything"};
}

std::optional<SignalSourceId> similar_source(SignalSourceId source, const std::set<SignalSourceId>& known) {
  const auto similar = std::ranges::find_if(known, [&](SignalSourceId one) { return is_typo_of(source.text(), one.text()); });
  return similar == known.end() || known.contains(source) ? std::nullopt : std::optional(*similar);
}

// A signal alone does not prove its source's name, because it may have been mistyped too.
Doubts doubts_about_sources(const OpenedJournal& opened, std::span<const SignalSourceId> named, bool is_plan) {
  StartingPoint point = starting_point(*opened.journal, opened.account);
  std::set<SignalSourceId> used = std::move(point.strategies);
  ShardReading reading(*opened.journal, opened.account);
  const TreasuryState& treasury = reading.state<Treasury>(opened.account);
  for (const SubscriptionBook& book : treasury.subscriptions) used.insert(book.source);
  for (const auto& [name, plan] : treasury.plans.offered)
    for (const PlanPart& part : plan.parts) used.insert(part.source);
  Doubts doubts;
  for (const SignalSourceId source : named) {
    if (used.contains(source) || (is_plan && !point.sources.contains(source))) continue;  // a plan's unknown source is refused
    if (const auto similar = similar_source(source, used).or_else([&] { return similar_source(source, point.sources); }))
      doubts.push_back("the signal source '" + std::string(source.text()) + "' is " +
                       (point.sources.contains(source) ? "not in use" : "unknown") + ", and resembles '" +
                       std::string(similar->text()) + '\'');
  }
  return doubts;
}

}  // namespace

Doubts doubts_about_amount(const std::string& text) {
  std::string whole = text;
  if (std::erase(whole, '.') != 1 || whole.find_first_not_of("+-0123456789") != std::string::npos || decimal_sign_in(text) ||
      text.size() < 5)
    return {};
  return {"the point in '" + text + "' may be a thousands separator. Write " + whole + ", or use two or four decimals"};
}

Doubts doubts_about_command(NodeAccess& node, const Where& where, Message command) {
  make_keys_opaque(command);
  const auto opened = [&] { return OpenedJournal{node.journal(), node.account(), node.venue(), true}; };
  const auto* fact = get_if<BookFact>(&command);
  const auto* assignment = get_if<ResolveDrift>(&command);
  if ((fact && has_plausibility_checks(fact->fact->kind)) || (assignment && assignment->price))
    return doubts_in_dry_run(opened(), where, command);
  if (const auto* withdrawal = get_if<WithdrawFunds>(&command); withdrawal && withdrawal->immediate)
    return doubts_about_withdrawal(opened(), where, *withdrawal);
  const std::vector<SignalSourceId> sources = command_parties(command).named_sources;
  return sources.empty() ? Doubts{} : doubts_about_sources(opened(), sources, std::holds_alternative<SetPlan>(command));
}

void refuse_mistyped_source(NodeAccess& node, const SendSignal& signal, const CommandAnswer& answer) try {
  const auto reached_nobody = [](const Event& event) {
    const auto* received = get_if<SignalReceived>(&event.body);
    return received && received->subscriptions.empty();
  };
  if (!any_event(answer.cascade, reached_nobody)) return;
  const auto journal = node.journal();
  ShardReading reading(*journal, node.account());
  const TreasuryState& treasury = reading.state<Treasury>(node.account());
  std::set<SignalSourceId> followed;
  for (const SubscriptionBook& book : treasury.subscriptions)
    if (book.is_active || stake_of(treasury, book).position != Quantity{} || book.source == signal.source)
      followed.insert(book.source);
  if (const auto similar = similar_source(signal.source, followed))
    throw Denied("denied " + std::string(text_of(Code::POSSIBLE_TYPO)) + ": nobody follows the signal source '" +
                 std::string(signal.source.text()) + "', which resembles '" + std::string(similar->text()) +
                 "'. The signal changed no position. Correct the source, or use `tally signal send --as-typed`");
} catch (const Unreachable&) {
  return;  // the signal's result still holds
}

void refuse_doubts(const Doubts& doubts) {
  if (doubts.empty()) return;
  const std::string text = boost::join(doubts, ". Also, ");
  throw Denied("denied " + std::string(text_of(Code::POSSIBLE_TYPO)) + ": " + text + (text.ends_with('?') ? "" : ".") +
               " Nothing is recorded until you correct it, or confirm it with --as-typed (in the API, as_typed=true)");
}

}  // namespace tally
