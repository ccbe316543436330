// A simulated operator for the payment simulation. The account lists open tasks, each with a remedy: printed instructions that
// contain `tally` commands. The operator follows them literally, and decides each condition from the simulated bank's records.
#include "tests/system/account_simulation/payment_operator.hpp"

#include <algorithm>

#include "actors/subscription/subscription.hpp"
#include "app/gateway/wire/notice.hpp"
#include "market/calendar/zone.hpp"
#include "node/client/payment_declaration.hpp"
#include "tests/support/terminal_text.hpp"

namespace tally::account_simulation {
namespace {

constexpr std::string_view remedy_invariant = "each task has a complete remedy";

std::vector<std::string> split_at(const std::string& text, std::string_view separator) {
  std::vector<std::string> parts;
  for (std::size_t from = 0; from < text.size(); from += parts.back().size() + separator.size())
    parts.push_back(text.substr(from, text.find(separator, from) - from));
  return parts;
}

// Empty if `text` lacks the marker.
std::string text_after(const std::string& text, std::string_view marker, char end = ' ') {
  const std::size_t found = text.find(marker), from = found + marker.size();
  return found == std::string::npos ? "" : text.substr(from, text.find(end, from) - from);
}

std::string command_in(const std::string& text) { return text_after(text, "`tally ", '`'); }

Money amount_after(const std::string& text, std::string_view marker) {
  std::string digits = text_after(text, marker);
  std::erase(digits, ',');
  return Money::parse(digits);
}

Message parse_command_line(PaymentWorld& world, const std::string& line) {
  const IdempotencyKey key = world.next_key();
  const std::vector<std::string> words = split_at(line, " ");
  const OperatorId by = universe().operator_name;
  const std::string reason = text_after(line, "--reason '", '\''), date = text_after(line, "--date ");
  const InvestorId bearer(text_after(line, "--investor "));
  if (line == "reconcile") return RequestReconciliation{key, "operator"};
  if (line.starts_with("investor deposit") && date.empty())
    return DepositFunds{key, InvestorId(words.at(2)), Money::parse(words.at(3))};
  if (line.starts_with("investor") && !date.empty()) {
    const BookingKind kind = words[1] == "deposit" ? BookingKind::deposit : BookingKind::withdrawal;
    return AmendBooks{key, by, kind, InvestorId(words.at(2)), Money::parse(words.at(3)), date};
  }
  if (line.starts_with("investor rebalance")) return RebalanceInvestors{key, by, InvestorId(words.at(2))};
  if (line.starts_with("investor release-reserve")) return ReleaseReserve{key, by, InvestorId(words.at(2))};
  if (line.starts_with("subscription release")) {
    const InvestorId owner = world.node().state<Subscription>(Symbol(words.at(2))).investor;
    return ReleaseCapital{key, owner, SubscriptionId(words[2]), Money::parse(words.at(3))};
  }
  if (line.starts_with("flatten")) return FlattenPositions{key, by, "overdrawn", {ScopeKind::investor, bearer.symbol()}};
  if (line.starts_with("fact")) {
    const bool is_charge = words.at(1) == "charge";
    AccountFact fact{is_charge ? FactKind::account_charge : FactKind::interest, world.now()};
    fact.broker_amount = is_charge ? -Money::parse(words.at(2)) : Money::parse(words.at(2));
    fact.reference = text_after(line, "--reference ");
    if (!bearer.empty()) fact.investor = bearer;
    return BookFact{key, by, fact};
  }
  if (line.starts_with("undo deposit")) return ReverseBooking{key, by, BookingKind::deposit, std::stoull(words.at(2)), reason};
  if (line.starts_with("drift resolve")) return ResolveDrift{key, by, std::stoull(words.at(2)), reason, {}, {}, bearer};
  if (line.starts_with("transfer cancel")) return CancelTransfer{key, by, std::stoull(words.at(2))};
  static const std::map<std::string, TransferAction> actions{
      {"sent", TransferAction::send}, {"confirm", TransferAction::confirm}, {"reverse", TransferAction::reverse}};
  if (!line.starts_with("transfer") || !actions.contains(words.at(1))) violate(remedy_invariant, "unknown command:", line);
  AdvanceTransfer step{key, by, std::stoull(words.at(2)), actions.at(words[1]), {}, {}, reason};
  if (!text_after(line, "--amount ").empty()) step.amount = amount_after(line, "--amount ");
  return step;
}

// One sentence of a task's remedy (its instructions to the operator). Each function below returns whether it has acted, which
// ends the remedy.
struct RemedyStep {
  PaymentWorld& world;
  std::string text;
  std::uint64_t transfer = 0;  // the last transfer that the task has named

  Movement& payment() const { return world.movement_of(transfer); }
  bool run_if(bool condition, Movement* subject) const {
    if (condition) run_command_line(world, command_in(text), subject);
    return condition;
  }
};

bool skip_sentence(const RemedyStep&) { return false; }
bool run_as_printed(const RemedyStep& step) { return step.run_if(true, nullptr); }

bool run_in_open_market(const RemedyStep& step) {
  if (!step.run_if(!step.world.is_weekend(), nullptr)) return false;
  step.world.pass_hours(1);
  return true;
}

bool order_payment(const RemedyStep& step) {
  if (!step.payment().due) step.world.send_through_bank(step.payment());
  return false;
}

bool run_if_on_statement(const RemedyStep& step) {
  return step.run_if(step.payment().moved && !step.payment().is_mistyped(), &step.payment());
}

bool run_if_never_sent(const RemedyStep& step) { return step.run_if(!step.payment().due, &step.payment()); }
bool run_if_credited(const RemedyStep& step) { return step.run_if(step.payment().booked != Money{}, &step.payment()); }

bool run_if_fee(const RemedyStep& step) {
  Movement* fee = step.payment().fee;
  return step.run_if(fee && fee->moved && -fee->amount == amount_after(step.text, "fee of "),
                     command_in(step.text).starts_with("fact") ? fee : &step.payment());
}

bool correct_mistyped_deposit(const RemedyStep& step) {
  Movement& deposit = step.payment();
  if (!step.run_if(deposit.is_mistyped(), &deposit)) return false;
  run_command_line(step.world, sentence("investor deposit", deposit.owner, deposit.amount), &deposit);
  return true;
}

bool confirm_any_on_statement(const RemedyStep& step) {
  return std::ranges::any_of(std::set(step.world.open_transfers()), [&](std::uint64_t transfer) {
    return run_if_on_statement({step.world, "`tally transfer confirm " + std::to_string(transfer) + '`', transfer});
  });
}

bool reverse_any_mistake(const RemedyStep& step) {
  return std::ranges::any_of(std::set(step.world.open_transfers()), [&](std::uint64_t transfer) {
    return correct_mistyped_deposit(
        {step.world, "`tally transfer reverse " + std::to_string(transfer) + " --reason 'mistyped'`", transfer});
  });
}

bool awaits_confirmed_transfer(const RemedyStep& step) {
  return std::ranges::any_of(step.world.bank().movements(), &Movement::is_confirmed_early);
}

bool run_if_sent_early(const RemedyStep& step) {
  for (Movement& line : step.world.bank().movements())
    if (line.kind == MovementKind::payout && line.is_unbooked() && -line.amount == amount_after(step.text, "withdrawal of "))
      return step.run_if(true, &line);
  return false;
}

bool collect_shortfall(const RemedyStep& step) {
  const std::vector<std::string> words = split_at(command_in(step.text), " ");
  if (!step.world.bank().is_balance_explained()) return false;  // the amount is not distinct, so the investor pays later
  Movement& deposit = step.world.bank().add({MovementKind::deposit, InvestorId(words.at(2)), Money::parse(words.at(3))});
  step.world.move_now(deposit);
  return step.run_if(true, &deposit);
}

void book_statement_line(PaymentWorld& world, Movement& line) {
  const std::string date = sentence("--date", date_text(line.due->ns / ns_per_day));
  std::string command = sentence("fact charge", -line.amount, "--investor", line.owner, "--reference", world.next_key());
  if (line.kind == MovementKind::interest) command = sentence("fact interest", line.amount, "--reference", world.next_key());
  if (line.kind == MovementKind::deposit) command = sentence("investor deposit", line.owner, line.amount);
  if (line.kind == MovementKind::payout) command = sentence("investor withdraw", line.owner, -line.amount, date);
  run_command_line(world, command, &line);
}

// Losses are left for the assignment of the drift, if the remedy offers one.
template <bool with_losses>
bool book_from_statement(const RemedyStep& step) {
  for (Movement& line : step.world.bank().movements())
    if (line.is_unbooked() && (with_losses || line.kind != MovementKind::loss)) {
      book_statement_line(step.world, line);
      return true;
    }
  return false;
}

bool assign_to_manager(const RemedyStep& step) {
  std::string command = command_in(step.text);
  if (const std::size_t placeholder = command.find("INVESTOR"); placeholder != std::string::npos)
    command.replace(placeholder, std::string_view("INVESTOR").size(), PaymentWorld::manager().text());
  for (Movement& line : step.world.bank().movements())
    if (line.is_unbooked()) line.booked = line.amount;
  run_command_line(step.world, command, nullptr);
  return true;
}

struct RemedyPhrase {
  std::string_view start;
  bool (*follow)(const RemedyStep&);
};

// Maps the first words of each remedy sentence to the operator's action. The first match applies.
constexpr RemedyPhrase remedy_phrases[] = {
    {"Order the payment", order_payment},
    {"Then run", run_as_printed},
    {"Run `tally reconcile`", run_as_printed},
    {"Wait until their withdrawal", skip_sentence},
    {"When the broker is reachable", run_as_printed},
    {"If none will come", run_as_printed},
    {"When the broker shows it", run_if_on_statement},
    {"Otherwise, when the broker shows", run_if_on_statement},
    {"If the broker shows", run_if_on_statement},
    {"If the bank took a fee", run_if_fee},
    {"If both are one payment", run_if_credited},
    {"If you recorded a wrong amount", correct_mistyped_deposit},
    {"If it will not arrive", run_if_never_sent},
    {"If you have already sent", run_if_sent_early},
    {"Collect the shortfall", collect_shortfall},
    {"Book a charge", book_from_statement<false>},
    {"Book income", book_from_statement<false>},
    {"Then book what only the broker's statement lists", book_from_statement<true>},
    {"Also book what only the broker's statement lists", book_from_statement<true>},
    {"Otherwise see docs/operations.md", book_from_statement<true>},
    {"Otherwise run `tally drift resolve", assign_to_manager},
    {"First confirm each pending transfer", confirm_any_on_statement},
    {"Reverse a wrong booking", reverse_any_mistake},
    {"If the broker does not show a transfer", awaits_confirmed_transfer},
    {"If the broker does not show transfer", run_if_never_sent},
    {"The investor's equity is negative now", order_payment},  // the operator was faster than this warning
    {"If you have not ordered the payment", run_if_never_sent},
    {"Otherwise run `tally transfer sent", run_as_printed},
    {"Run `tally subscription release", run_as_printed},
    {"Run `tally flatten", run_in_open_market},
    {"Run `tally investor rebalance", run_in_open_market},
    {"Compare the broker's statement with the open transfers", skip_sentence},
    {"This task then names", skip_sentence},
    {"The closed investor then owes it", skip_sentence},
    {"To bear it yourself", skip_sentence},
    {"Ask the investor", skip_sentence},
    {"That completes it", skip_sentence},
    {"The exact amount depends", skip_sentence},
    {"The books have changed", skip_sentence},
    {"If it cannot be collected", skip_sentence},
    {"It continues when", skip_sentence},
    {"It is paid out after", skip_sentence},
    {"It is paid when", skip_sentence},
    {"`tally alert list --all` shows", skip_sentence},
};

bool follow_remedy(PaymentWorld& world, const HealthProblem& task) {
  RemedyStep step{world, {}};
  if (task.code == "MONEY_TO_SEND" || task.code == "TRANSFER_OPEN") {
    step.transfer = std::stoull(task.subject);
    if (!task.text.starts_with("Transfer " + task.subject) || text_after(task.text, " by ", ',') != step.payment().owner.text())
      violate("a task names the investor and the transfer", task.text);
  }
  for (const std::string& text : split_at(task.remedy, ". ")) {
    step.text = text;
    if (const std::string named = text_after(text, " transfer "); !named.empty() && std::isdigit(named.front()) != 0)
      step.transfer = std::stoull(named);
    const auto* phrase =
        std::ranges::find_if(remedy_phrases, [&](const RemedyPhrase& one) { return text.starts_with(one.start); });
    if (phrase == std::end(remedy_phrases)) violate(remedy_invariant, "the operator does not understand:", text);
    if (!phrase->follow(step)) continue;
    if (phrase->follow == awaits_confirmed_transfer) return false;
    world.log().note(phrase->start, "<-", task.text, task.remedy);
    return true;
  }
  return false;
}

// The console must show a task without terminal text, and have a button for each command of its remedy.
void check_console_text(const HealthProblem& task) {
  const Notice notice =
      NoticeWriter(nullptr, {"operator", Role::operator_, "", {}, ""}).task(task.code, task.text_phrase(), task.remedy_phrase());
  std::string shown = notice.summary;
  for (const std::string& detail : notice.details) shown.append(" ").append(detail);
  if (!terminal_text_in(shown).empty() || notice.terminal ||
      (task.remedy.find('`') != std::string::npos && notice.actions.empty()))
    violate("a task needs no terminal", shown, task.text, task.remedy);
}

}  // namespace

void run_command_line(PaymentWorld& world, const std::string& line, Movement* subject) {
  const bool is_another = line.ends_with("--another");
  const Message command = parse_command_line(world, line);
  std::optional<CommandDenied> denial;
  if (std::optional<Payment> payment = payment_in(command)) {
    payment->another = is_another;
    denial = world.command(DeclarePayment{payment->key, *payment});
  }
  if (!denial) denial = world.command(command, subject);
  if (!denial) return;
  if (is_another || !denial->reason.ends_with("--another")) violate("a remedy's command is accepted", line, denial->reason);
  if (subject->booked == Money{}) return run_command_line(world, line + " --another", subject);
  if (command_in(denial->reason).starts_with("transfer cancel")) run_command_line(world, command_in(denial->reason), subject);
}

void work_on_tasks(PaymentWorld& world, std::int64_t remedies_max) {
  for (; remedies_max > 0; --remedies_max) {
    std::vector<HealthProblem> tasks = world.tasks();
    if (tasks.empty()) return;
    for (const HealthProblem& task : tasks) check_console_text(task);
    std::ranges::rotate(tasks, tasks.begin() + world.random().below(std::ssize(tasks)));
    if (std::ranges::none_of(tasks, [&](const HealthProblem& task) { return follow_remedy(world, task); })) return;
    world.reconcile();
  }
}

}  // namespace tally::account_simulation
