// `tally transfer`: tracks deposits and withdrawals, and lets a second operator approve them and other sensitive changes.
#include <boost/algorithm/string/predicate.hpp>
#include <boost/json.hpp>
#include <iostream>

#include "actors/transfers/transfer_steps.hpp"
#include "app/commands/current_reads.hpp"
#include "app/commands/investors/fund_command.hpp"
#include "app/commands/investors/plan_commands.hpp"
#include "app/commands/submit.hpp"
#include "files/time_text.hpp"
#include "node/client/accounting_answers.hpp"
#include "node/client/state_after.hpp"
#include "node/core/failure.hpp"
#include "node/storage/shard_reading.hpp"
#include "node/views/accounting_rows.hpp"
#include "app/commands/row_table.hpp"
#include "node/views/statements/statement_folder.hpp"
#include "node/views/statements/supplement.hpp"

namespace tally {
namespace {

struct TransferOptions {
  std::uint64_t transfer = 0;
  std::vector<std::uint64_t> more;
  std::string investor, amount, payee, reference, note, key;
  std::filesystem::path out = "statements";
  bool all = false, another = false, keep_cash = false;
};

TransfersState transfers_of(const Journal& journal, Symbol account) {
  return ShardReading(journal, account).state<Transfers>(account);
}

// Returns the details that an approver needs in addition to the kind, the investor and the amount.
std::string transfer_details(const Transfer& transfer) {
  const GuardedCommand& command = transfer.command;
  std::string text;
  const auto add = [&](const std::string& part) { text += part.empty() ? "" : (text.empty() ? "" : "; ") + part; };
  if (transfer.kind > TransferKind::withdrawal && transfer.reference.empty() && !command.fees) add(transfer_text(transfer));
  if (command.fees)
    for (const FeeTerms& terms : command.fees->terms) add(fee_terms_text(terms));
  if (const auto& drift = command.drift) {
    if (drift->subscription) add("to " + std::string(drift->subscription->text()));
    if (drift->investor) add("to " + std::string(drift->investor->text()));
    if (!drift->shares.empty()) add(std::to_string(drift->shares.size()) + " shares (see --json)");
    if (drift->price) add("at " + drift->price->text());
    add(drift->reason);
  }
  if (command.withdrawal && command.withdrawal->immediate) add("may reduce positions");
  if (!transfer.payee.empty()) add("to " + transfer.payee);
  add(transfer.reference);
  add(transfer.note);
  std::ranges::replace_if(
      text, [](char c) { return static_cast<unsigned char>(c) < ' '; }, ' ');
  return text;
}

void list_transfers(const CommandLine& line, const TransferOptions& options) {
  const OpenedJournal opened = open_journal(line.where);
  ShardReading reading(*opened.journal, opened.account);
  print_rows(line, transfer_list(reading, opened.account, options.investor, options.all),
             {{{"TRANSFER", true}, &Transfer::number},
              {{"KIND"}, &Transfer::kind},
              {{"INVESTOR"}, &Transfer::investor},
              {{"AMOUNT", true},
               [](const auto& row) { return row.kind > TransferKind::withdrawal ? "" : money_for_people(row.amount); }},
              {{"STATUS"}, &Transfer::status},
              {{"REQUESTED"}, &Transfer::requested_at},
              {{"BY"}, &Transfer::requested_by},
              {{"APPROVED BY"}, &Transfer::approved_by},
              {{"DETAILS"}, transfer_details},
              {{"NEXT STEP"}, transfer_next_step}});
}

// Writes a supplement to the final statement, if the transfer is a later payout to an investor who is already closed.
void write_supplement(const CommandLine& line, NodeAccess& node, const TransferOptions& options) {
  const OpenedJournal opened{node.journal(), node.account(), node.venue()};
  const TransfersState transfers = transfers_of(*opened.journal, opened.account);
  const Transfer* payout = transfers.find(options.transfer);
  if (!payout) return;
  const std::string period = supplement_period(account_books(*opened.journal, opened.account, {}), transfers, *payout);
  if (period.empty()) return;
  const std::string files =
      write_final_statement(report_source(opened, line.where), payout->investor, period, options.out, payout->number);
  if (!line.json) std::cout << "Supplement to the final statement: " << files << ".html, .txt and .csv\n";
}

// An approval that omits the amount and the payee takes them from the request.
void advance_transfer(const CommandLine& line, TransferAction action, const TransferOptions& options) {
  const auto node = open_account(line.where);
  AdvanceTransfer command{key_or_fresh(options.key),
                          parsed<OperatorId>(line.by, "--by"),
                          options.transfer,
                          action,
                          options.amount.empty() ? std::nullopt : std::optional(parsed<Money>(options.amount, "--amount")),
                          options.payee,
                          options.note};
  const TransfersState state = transfers_of(*node->journal(), node->account());
  if (const Transfer* transfer = state.find(options.transfer)) {
    if (options.keep_cash && transfer->is_open() && transfer->kind != TransferKind::deposit)
      throw CommandFailed(exit_usage, "--keep-cash applies only to a deposit. Omit it.");
    // --by is typed by hand, so Maria is the same operator as maria.
    for (const OperatorId earlier : {transfer->requested_by, transfer->approved_by})
      if (boost::iequals(command.by.text(), earlier.text())) command.by = earlier;
    if (action == TransferAction::approve && transfer->kind == TransferKind::withdrawal) {
      if (!command.amount)
        command.amount = transfer->command.withdrawal ? transfer->command.withdrawal->amount : transfer->amount;
      if (command.payee.empty()) command.payee = transfer->payee;
    }
  }
  submit_payment_and_print(line, *node, command, !options.key.empty(), options.another, options.keep_cash);
  if (action == TransferAction::send && options.transfer >= first_automatic_transfer) write_supplement(line, *node, options);
}

Command add_transfer_step(Command group, const char* name, const char* help, const std::shared_ptr<TransferOptions>& options,
                          CommandLine& line) {
  Command command = add_account_command(group, name, help, line);
  command.add_option("TRANSFER", options->transfer, "Number of the transfer, as shown by `tally transfer list`").required();
  command.add_option("--note,--reason", options->note, "Text to record with this step, such as the bank's reference");
  add_key(command, line, options->key);
  return command;
}

// A mistyped number is refused before the first step. Each step has a key of its own, so a retry completes the rest.
void advance_transfers(const CommandLine& line, TransferAction action, const TransferOptions& options) {
  if (options.more.empty()) return advance_transfer(line, action, options);
  if (!options.amount.empty()) throw CommandFailed(exit_usage, "--amount applies to one transfer. Confirm that one by itself.");
  std::set<std::uint64_t> numbers(options.more.begin(), options.more.end());
  numbers.insert(options.transfer);
  {
    const auto node = open_account(line.where);
    const TransfersState state = transfers_of(*node->journal(), node->account());
    for (const std::uint64_t number : numbers)
      if (!state.find(number))
        throw Denied("denied TRANSFER_UNKNOWN: there is no transfer " + std::to_string(number) +
                     ", so none was changed. See `tally transfer list --all`");
      else if (options.keep_cash && state.find(number)->kind != TransferKind::deposit)
        throw CommandFailed(exit_usage, "--keep-cash applies only to deposits. Confirm the other transfers by themselves.");
  }
  std::string denials;
  for (const std::uint64_t number : numbers) {
    TransferOptions one = options;
    one.transfer = number;
    if (!options.key.empty()) one.key = std::to_string(number) + '-' + std::to_string(fingerprint_of(options.key));
    try {
      advance_transfer(line, action, one);
    } catch (const Denied& denied) {
      denials += std::string(denied.what()) + " (transfer " + std::to_string(number) + "). ";
    }
  }
  if (!denials.empty()) throw Denied(denials + "The command succeeded for the transfers that are not listed here");
}

void add_transfer_steps(Command group, CommandLine& line) {
  const auto options = std::make_shared<TransferOptions>();
  const auto step = [&](const char* name, TransferAction action, const char* help, const char* example) {
    Command command = add_transfer_step(group, name, help, options, line);
    command.example(example).callback([options, action, &line] { advance_transfers(line, action, *options); });
    if (action == TransferAction::approve || action == TransferAction::send || action == TransferAction::confirm)
      command.add_option("MORE", options->more, "Further transfers. With --json, each result is one line");
    return command;
  };
  Command approve = step("approve", TransferAction::approve,
                         "Approve another operator's request. It is validated again and then executed. --by is an unverified "
                         "name: only the console and the API, where users log in, enforce that two people are involved.",
                         "tally transfer approve 3 --amount 25000 --by olga");
  approve.add_option("--amount", options->amount, "Approve only if the withdrawal is for this amount");
  approve.add_option("--payee", options->payee, "Approve only if the withdrawal goes to this payee");
  Command sent = step("sent", TransferAction::send,
                      "Record that you have ordered a collected withdrawal at the broker. Tallystick sends no money. For a later "
                      "payout to a closed investor, this also writes a supplement to the final statement.",
                      "tally transfer sent 3 --note 'wire 8841'");
  sent.add_option("--out", options->out, "The folder for the supplement (default: statements)");
  Command confirm = step(
      "confirm", TransferAction::confirm,
      "Record that the broker shows the transfer. This books an announced deposit, or posts a recorded deposit or a withdrawal.",
      "tally transfer confirm 2 3 4");
  confirm.add_flag("--another", options->another, "Credit an announced deposit although it resembles a recorded one");
  confirm.add_flag("--keep-cash", options->keep_cash, keep_cash_help);
  confirm.add_option("--amount", options->amount, "Amount of the deposit that arrived (default: the announced amount)");
  step("reverse", TransferAction::reverse,
       "Take back a deposit that the bank has reversed, or that will not arrive. The investor may then owe money. A sent "
       "withdrawal that the bank has refused becomes unsent.",
       "tally transfer reverse 2 --reason 'returned by the bank'");
  add_transfer_step(group, "cancel", "Cancel an announced deposit, or reject a request that waits for approval", options, line)
      .example("tally transfer cancel 3 --reason 'wrong payee'")
      .callback([options, &line] {
        submit_and_print(
            line, CancelTransfer{
                      key_or_fresh(options->key), parsed<OperatorId>(line.by, "--by"), options->transfer, {}, options->note});
      });
}

struct PolicyOptions {
  bool on = false, off = false;
  std::string approval_above, key;
  std::optional<std::int64_t> expiry_minutes;
};

void show_or_set_policy(const CommandLine& line, const PolicyOptions& options) {
  const bool enables = options.on || !options.approval_above.empty() || options.expiry_minutes;
  if (!enables && !options.off) {
    const OpenedJournal opened = open_journal(line.where);
    const TransferPolicy policy = transfers_of(*opened.journal, opened.account).policy;
    if (line.json) return print_json(state_json(policy));
    std::cout << "The transfer policy is: " << policy_text(policy) << '\n';
    return;
  }
  if (enables && options.off) throw CommandFailed(exit_usage, "--off cannot be combined with other settings.");
  const auto node = open_node(line.where);
  TransferPolicy policy = options.off ? TransferPolicy{} : transfers_of(*node->journal(), node->account()).policy;
  policy.enabled = enables;
  if (options.approval_above == "none")
    policy.approval_above.reset();
  else if (!options.approval_above.empty())
    policy.approval_above = parsed<Money>(options.approval_above, "--approval-above");
  if (options.expiry_minutes) policy.approval_expiry_ms = *options.expiry_minutes * 60'000;
  submit_and_print(line, *node, SetTransferPolicy{key_or_fresh(options.key), parsed<OperatorId>(line.by, "--by"), policy});
}

void add_transfer_policy(Command group, CommandLine& line) {
  Command command = add_account_command(
      group, "policy",
      "Show or set the transfer policy. With an approval limit, a second operator must also approve a new payee, a higher fee, a "
      "higher leverage ceiling, the assignment of a drift, and any change of this policy.",
      line);
  command.example("tally transfer policy --on").example("tally transfer policy --approval-above 10000 --expiry-minutes 240");
  const auto options = std::make_shared<PolicyOptions>();
  command.add_flag("--on", options->on, "Allow announced deposits, and track each withdrawal until the broker has paid it");
  command.add_flag("--off", options->off, "Turn the workflows and the second approval off");
  command.add_option("--approval-above", options->approval_above,
                     "A second operator must approve a withdrawal if the investor's requests of the last 24 hours add up to more "
                     "than this amount. none removes the limit. Implies --on.");
  command
      .add_option("--expiry-minutes", options->expiry_minutes,
                  "Minutes after which a request expires without approval (at first 1440)")
      .within(1, Transfers::expiry_ms_max / 60'000);
  add_key(command, line, options->key);
  command.callback([options, &line] { show_or_set_policy(line, *options); });
}

}  // namespace

void add_transfer_commands(Command app, CommandLine& line) {
  Command group =
      add_group(app, "transfer",
                "Track deposits and withdrawals, and approve requests as a second operator. A deposit is announced and "
                "then confirmed. A withdrawal starts with `tally investor withdraw`, and is requested, approved, "
                "collected, sent and confirmed.");
  group.example("tally transfer policy --approval-above 10000").example("tally transfer list");
  add_transfer_policy(group, line);

  const auto options = std::make_shared<TransferOptions>();
  Command list = add_account_command(group, "list", "List open transfers and requests, each with its next step", line);
  list.example("tally transfer list").example("tally transfer list ann --all");
  list.add_option("INVESTOR", options->investor, "Show only this investor (default: all)");
  list.add_flag("--all", options->all, "Include the newest " + std::to_string(Transfers::closed_max) + " closed ones");
  list.callback([options, current = add_current(list), &line] {
    await_current(*current, line.where);
    list_transfers(line, *options);
  });

  Command announce = add_account_command(
      group, "announce", "Announce a deposit. It is not booked, and causes no drift, until an operator confirms it.", line);
  announce.example("tally transfer announce ann 10000 --reference 'ANN 2026-03'");
  announce.add_option("INVESTOR", options->investor, "Investor's id or name").required();
  announce.add_option("AMOUNT", options->amount, "Amount in the account's currency").required();
  announce.add_option("--reference", options->reference, "Text that identifies the payment on the broker's statement");
  add_key(announce, line, options->key);
  announce.callback([options, &line] {
    submit_and_print(line, AnnounceDeposit{key_or_fresh(options->key), parsed<OperatorId>(line.by, "--by"),
                                           parsed<InvestorId>(options->investor, "INVESTOR"),
                                           parsed<Money>(options->amount, "AMOUNT"), options->reference});
  });
  add_transfer_steps(group, line);
  add_fund_command(group, line);
}

}  // namespace tally
