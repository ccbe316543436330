#include "app/commands/investors/amendment_commands.hpp"
#include "app/commands/investors/deposit_import.hpp"
#include "app/commands/investors/investor_close.hpp"
#include "app/commands/investors/investor_names.hpp"
#include "app/commands/investors/opening_import.hpp"
#include "app/commands/investors/payer_command.hpp"
#include "app/commands/investors/plan_commands.hpp"
#include "app/commands/typed_yes.hpp"
#include "messages/money_text.hpp"
#include "node/client/reconciliation_result.hpp"

namespace tally {
namespace {

struct FundsAsked {
  std::string investor, amount, payee, date, key;
  bool immediate = false, another = false, keep_cash = false;
  DepositImport table;
};

void book_with_value_date(const CommandLine& line, const FundsAsked& asked, BookingKind kind) {
  if (asked.immediate || !asked.payee.empty())
    throw CommandFailed(exit_usage, "--date records a withdrawal that was already paid. Leave out --immediate and --payee.");
  AmendBooks command = dated_amendment(line, key_or_fresh(asked.key), kind, asked.date);
  command.investor = parsed<InvestorId>(asked.investor, "INVESTOR");
  command.amount = parsed<Money>(asked.amount, "AMOUNT");
  const auto node = kind == BookingKind::deposit ? open_node(line.where) : open_account(line.where);
  if (kind == BookingKind::withdrawal) reconcile_for_seal(*node, "", line.producer());
  submit_payment_and_print(line, *node, command, !asked.key.empty(), asked.another, asked.keep_cash);
}

void deposit(const CommandLine& line, const FundsAsked& asked) {
  if (!asked.table.file.empty()) {
    if (!asked.investor.empty() || !asked.date.empty())
      throw CommandFailed(exit_usage, "--file has the investors, amounts and dates. Leave out INVESTOR, AMOUNT and --date.");
    return import_deposits(line, asked.table, asked.key, {PaymentOrigin::person, asked.another, asked.keep_cash});
  }
  if (asked.amount.empty())
    throw CommandFailed(exit_usage, std::string(asked.investor.empty() ? "INVESTOR" : "AMOUNT") +
                                        " is required, unless you pass --file. See `tally investor deposit --help`.");
  if (asked.table.dry_run) throw CommandFailed(exit_usage, "--dry-run applies only to --file. Nothing was changed.");
  if (!asked.date.empty()) return book_with_value_date(line, asked, BookingKind::deposit);
  DepositFunds command;
  command.key = key_or_fresh(asked.key);
  command.investor = parsed<InvestorId>(asked.investor, "INVESTOR");
  command.amount = parsed<Money>(asked.amount, "AMOUNT");
  const auto node = open_node(line.where);
  submit_payment_and_print(line, *node, command, !asked.key.empty(), asked.another, asked.keep_cash);
}

void withdraw(const CommandLine& line, const FundsAsked& asked) {
  if (!asked.date.empty()) return book_with_value_date(line, asked, BookingKind::withdrawal);
  WithdrawFunds command;
  command.key = key_or_fresh(asked.key);
  command.investor = parsed<InvestorId>(asked.investor, "INVESTOR");
  command.amount = parsed<Money>(asked.amount, "AMOUNT");
  command.immediate = asked.immediate;
  command.by = parsed<OperatorId>(line.by, "--by");
  command.payee = asked.payee;
  if (asked.immediate && print_fraction_notice(line, command.investor, command.amount) && asked.key.empty() && !line.json &&
      is_person_typing() && !answers_yes("Withdraw?"))
    throw CommandFailed(exit_failed, "not confirmed. Nothing was changed.");
  submit_and_print(line, command);
}

void add_cancel_withdrawal(Command group, CommandLine& line) {
  Command command = add_account_command(group, "cancel-withdrawal",
                                        "Cancel a withdrawal whose payout is waiting. Cash already raised for it stays in "
                                        "the investor's free cash.", line);
  command.example("tally investor cancel-withdrawal ann");
  const auto asked = std::make_shared<FundsAsked>();
  command.add_option("INVESTOR", asked->investor, "Investor's id or name").required();
  add_key(command, line, asked->key);
  command.callback([asked, &line] {
    submit_and_print(line, CancelWithdrawal{key_or_fresh(asked->key), parsed<InvestorId>(asked->investor, "INVESTOR")});
  });
}

void add_ceiling(Command group, CommandLine& line) {
  Command command = add_account_command(group, "ceiling",
                                        "Set the highest leverage and risk fraction that an investor may choose. Subscriptions "
                                        "above the ceiling are lowered to it, from their next entry.", line);
  command.example("tally investor ceiling ann --leverage 2 --risk 0.02");
  struct CeilingOptions {
    std::string investor, leverage, risk, key;
  };
  const auto asked = std::make_shared<CeilingOptions>();
  command.add_option("INVESTOR", asked->investor, "Investor's id or name").required();
  command.add_option("--leverage", asked->leverage, "Highest leverage, e.g. 2");
  command.add_option("--risk", asked->risk, "Highest risk fraction, e.g. 0.02");
  add_key(command, line, asked->key);
  command.callback([asked, &line] {
    if (asked->leverage.empty() && asked->risk.empty()) throw CommandFailed(exit_usage, "pass --leverage, --risk or both.");
    submit_and_print(line, SetInvestorCeiling{key_or_fresh(asked->key), parsed<OperatorId>(line.by, "--by"),
                                              parsed<InvestorId>(asked->investor, "INVESTOR"),
                                              parsed_if<Ratio>(asked->leverage, "--leverage"),
                                              parsed_if<Ratio>(asked->risk, "--risk")});
  });
}

}  // namespace

void add_investor_commands(Command app, CommandLine& line) {
  Command group = add_group(app, "investor", "Add investors, record deposits and withdrawals, and rebalance");
  group.example("tally investor deposit ann 10000").example("tally investor list");
  add_investor_list_command(group, line);
  add_investing_commands(group, line);
  Command in = add_account_command(group, "deposit", "Record a deposit. If the investor does not exist yet, the first deposit "
      "adds them to the account. If they follow a plan, it is invested after the broker shows it.", line);
  in.example("tally investor deposit ann 10000").example("tally investor deposit --file march.csv");
  const auto paid = std::make_shared<FundsAsked>();
  in.add_option("INVESTOR", paid->investor, "Investor's id or name");
  in.add_option("AMOUNT", paid->amount,
                "Amount in the account's currency, e.g. 2500.50. It must be a multiple of the currency's smallest "
                "unit.");
  in.add_option("--date", paid->date,
                "Value date on which the money arrived, e.g. 2026-03-01. Interest, charges and fees count from that day.");
  in.add_flag("--another", paid->another, "Credit it although it resembles a deposit that is booked already");
  in.add_flag("--keep-cash", paid->keep_cash, keep_cash_help);
  add_deposit_import_options(in, paid->table);
  add_key(in, line, paid->key);
  in.callback([paid, &line] { deposit(line, *paid); });

  Command out = add_account_command(group, "withdraw",
                                    "Record a withdrawal. With a transfer policy, it may wait for a second operator (see "
                                    "`tally transfer`).", line);
  out.example("tally investor withdraw ann 2500")
      .example("tally investor withdraw ann 8000 --immediate");
  const auto taken = std::make_shared<FundsAsked>();
  out.add_option("INVESTOR", taken->investor, "Investor's id or name").required();
  out.add_option("AMOUNT", taken->amount,
                 "Amount in the account's currency, e.g. 2500.50. It must be a multiple of the currency's smallest "
                 "unit.").required();
  out.add_flag("--immediate", taken->immediate,
               "If free cash is not enough, reduce this investor's positions. The investor bears the trading costs. "
               "A plan's weights are kept, and a waiting entry is resized.");
  out.add_option("--payee", taken->payee,
                 "Bank account to pay, if it is not the investor's usual one. With an approval limit, a new payee needs a "
                 "second operator.");
  out.add_option("--date", taken->date,
                 "Value date of a withdrawal that the broker has already paid, e.g. 2026-03-01. Nothing is sold or sent.");
  out.add_flag("--another", taken->another, "With --date: charge it although a recent payout has the same amount");
  add_key(out, line, taken->key);
  out.callback([taken, &line] { withdraw(line, *taken); });

  add_cancel_withdrawal(group, line);
  add_investor_import_command(group, line);
  add_investor_correct_command(group, line);
  add_investor_close_command(group, line);
  add_ceiling(group, line);
  add_investor_name_command(group, line);
  add_investor_payer_command(group, line);
  add_statement_command(app, line);
}

}  // namespace tally
