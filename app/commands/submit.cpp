#include "app/commands/submit.hpp"

#include <boost/json.hpp>
#include <iostream>

#include "app/commands/typed_yes.hpp"
#include "messages/codes.hpp"
#include "node/core/failure.hpp"
#include "node/client/plan_answers.hpp"
#include "node/client/state_after.hpp"
#include "messages/json.hpp"
#include "node/client/command_result.hpp"
#include "node/core/command_intake.hpp"
#include "node/core/fresh_key.hpp"

namespace tally {
namespace {

namespace json = boost::json;

void print_json_answer(const CommandAnswer& answer, Symbol account, const Message& message, bool repeated,
                       const json::object& more) {
  json::array entries;
  for (const EntryPtr& entry : answer.cascade) entries.push_back(to_json(*entry, account));
  const std::vector<std::string> remarks = remarks_on(answer);
  json::object result{{"key", key_of(message).text()},
                      {"offset", answer.cascade.front()->offset},
                      {"repeated", repeated},
                      {"entries", std::move(entries)},
                      {"remarks", json::array(remarks.begin(), remarks.end())}};
  result.insert(more.begin(), more.end());
  print_json(result);
}

void add_plan_notes(CommandAnswer& answer, NodeAccess& node, const Message& message) try {
  if (!may_concern_plans(message) || denial_in(answer.cascade, key_of(message))) return;
  const auto journal = node.journal();
  if (journal->committed(node.account()) < answer.cascade.back()->offset) return;
  ShardReading reading(*journal, node.account());
  for (std::string& sentence : terminal_lines(plan_sentences(reading, node.account(), message, answer))) {
    if (std::holds_alternative<AllotCapital>(message))  // scripts parse its output
      std::cerr << sentence << ".\n";
    else
      answer.notes.push_back(std::move(sentence));
  }
} catch (const Unreachable&) {
  return;  // the command's result still holds
}

// What is so now, and what a person may overlook; of a command that was not booked only the latter, since an error says the rest.
void print_answer(const CommandAnswer& answer, NodeAccess& node, const Where& where, const Message& message, bool repeated) {
  const bool booked = !denial_in(answer.cascade, key_of(message)) && waits_in(answer).empty();
  if (booked)
    for (const std::string& line : state_after(message, answer, node, where)) std::cout << line << '\n';
  for (const std::string& remark : remarks_on(answer)) std::cout << (repeated ? "Original result: " : "") << remark << '\n';
  const std::string key(key_of(message).text());
  if (key.empty()) return;
  std::cout << "key " << key
            << (repeated ? " was already processed. Nothing was changed." : " (pass it as --key to retry safely)") << '\n';
}

void print_command_result(const CommandLine& line, NodeAccess& node, const Message& message, CommandResult result,
                          const json::object& more) {
  auto& [answer, repeated] = result;
  if (!repeated) add_plan_notes(answer, node, message);
  if (line.json) print_json_answer(answer, node.account(), message, repeated, more);
  else print_answer(answer, node, line.where, message, repeated);
  require_booked(answer, message);
  require_told(key_of(message));
}

// What an account can begin with.
bool may_be_first(const Message& message) {
  return std::holds_alternative<DepositFunds>(message) || std::holds_alternative<AddSubscription>(message) ||
         std::holds_alternative<SendSignal>(message) || std::holds_alternative<ChangeBudgets>(message);
}

}  // namespace

IdempotencyKey key_or_fresh(const std::string& given) {
  return given.empty() ? fresh_key() : parsed<IdempotencyKey>(given, "--key");
}

void settle_doubts(const CommandLine& line, const Doubts& doubts, const std::string& question) {
  if (doubts.empty() || line.as_typed) return;
  if (line.json || !is_person_typing()) refuse_doubts(doubts);
  for (const std::string& doubt : doubts) std::cerr << "Warning: " << doubt << (doubt.ends_with('?') ? "\n" : ".\n");
  if (!answers_yes(question)) throw CommandFailed(exit_failed, "not confirmed. Nothing was changed.");
}

void submit_and_print(const CommandLine& line, const Message& message) {
  const auto node = may_be_first(message) ? open_node(line.where) : open_account(line.where);
  submit_and_print(line, *node, message);
}

void submit_and_print(const CommandLine& line, NodeAccess& node, const Message& message, const json::object& more) {
  if (!line.as_typed) settle_doubts(line, doubts_about_command(node, line.where, message));
  Message recorded = message;
  CommandResult result = submit_payment(node, recorded, {}, line.producer());
  if (const auto* signal = get_if<SendSignal>(&message); signal && !line.as_typed)
    refuse_mistyped_source(node, *signal, result.answer);
  print_command_result(line, node, recorded, std::move(result), more);
}

void submit_payment_and_print(const CommandLine& line, NodeAccess& node, Message message, bool has_own_key, bool another,
                              bool keep_cash) {
  const bool can_ask = !line.json && is_person_typing();
  PaymentFlags flags{has_own_key && !can_ask ? PaymentOrigin::script : PaymentOrigin::person, another, keep_cash};
  CommandResult result = submit_payment(node, message, flags, line.producer());
  const auto denied = denial_in(result.answer.cascade, key_of(message));
  if (can_ask && denied && (denied->rule == Code::DEPOSIT_DUPLICATE || denied->rule == Code::WITHDRAWAL_DUPLICATE) &&
      answers_yes("A payment of about this amount is in this investor's books already. Is this another one?")) {
    flags.another = true;
    result = submit_payment(node, message, flags, line.producer());
  }
  print_command_result(line, node, message, std::move(result), {});
}

void require_told(const IdempotencyKey& key) {
  if (std::cout.flush()) return;
  throw CommandFailed(exit_failed,
                      "the command was recorded, but its result could not be written to standard output. Repeat it with --key " +
                          std::string(key.text()) + " to see the result without executing it again.");
}

}  // namespace tally
