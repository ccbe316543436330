#include "app/commands/investors/investor_close.hpp"

#include "actors/treasury/treasury.hpp"
#include "app/commands/submit.hpp"
#include "app/commands/typed_yes.hpp"
#include "messages/json_codec.hpp"
#include "messages/money_text.hpp"
#include "node/client/investor_closing.hpp"
#include "node/operations/lot_fractions.hpp"
#include "node/storage/shard_reading.hpp"
#include "node/views/statements/statement_folder.hpp"

namespace tally {
namespace {

struct InvestorCloseOptions {
  std::string investor, key, reason;
  std::filesystem::path out = "statements";
  std::uint32_t wait_s = 30;
  bool yes = false, undo = false;
};

void print_investor_closed(const InvestorClosingResult& result) {
  const auto shown = [&](Money amount) { return money_text(amount, result.minimum_unit) + ' ' + result.currency; };
  std::cout << "Closed " << result.investor.text() << ". The payout is " << shown(result.paid) << ".\n";
  if (result.transfer != 0)
    std::cout << "It is tracked as transfer " << result.transfer
              << ". Before you send it, check in `tally status` that it needs no approval.\n";
  for (const UnsentPayout& payout : result.unsent)
    std::cout << "A later payout of " << shown(payout.amount) << " is not marked as sent yet. It is transfer " << payout.transfer
              << " (see `tally status`).\n";
  if (result.remaining >= result.minimum_unit)
    std::cout << shown(result.remaining) << " cannot be paid yet, and is still theirs (see `tally statement "
              << result.investor.text()
              << "`). When it is free, the account books the payout, and `tally status` lists it as money to send. A very small "
                 "balance stays in the books.\n";
  if (result.remaining <= -result.minimum_unit)
    std::cout << "They owe " << shown(-result.remaining)
              << ". Record their payment with `tally investor deposit`, or see `tally investor write-off`.\n";
}

void run_investor_close(const CommandLine& line, const InvestorCloseOptions& options) {
  const CloseInvestor command{key_or_fresh(options.key), parsed<OperatorId>(line.by, "--by"),
                              parsed<InvestorId>(options.investor, "INVESTOR")};
  print_fraction_notice(line, command.investor);
  if (!options.yes) require_typed_yes("close all positions of " + options.investor + " at market and pay out everything");
  const auto node = open_account(line.where);
  const InvestorClosingResult result = close_investor(*node, command, line.producer(), std::chrono::seconds(options.wait_s));
  if (line.json) print_json(state_json(result));
  if (!result.closed)
    throw CommandFailed(exit_failed, options.investor + " is not closed yet: " + result.pending +
                                         ". A running node continues by itself, and `tally status` then lists the payout as "
                                         "money to send. After that, `tally statement " +
                                         options.investor +
                                         " --period all` prints the final statement. To keep waiting instead, pass --key " +
                                         std::string(command.key.text()));
  if (!line.json) print_investor_closed(result);
  if (result.period.empty()) return;
  const OpenedJournal opened{node->journal(), node->account(), node->venue()};
  const std::string files =
      write_final_statement(report_source(opened, line.where), command.investor, result.period, options.out);
  if (!line.json) std::cout << "Final statement: " << files << ".html, .txt and .csv\n";
}

void add_write_off_command(Command group, CommandLine& line) {
  Command command = add_account_command(group, "write-off",
                                        "Write off an investor's negative equity. The guarantor bears it first, and then the "
                                        "other investors in proportion to their equity.",
                                        line);
  command.example("tally investor write-off cy --reason 'cannot be collected'");
  const auto options = std::make_shared<InvestorCloseOptions>();
  command.add_option("INVESTOR", options->investor, "Investor's id or name").required();
  command.add_option("--reason", options->reason, "The reason, for the journal").required();
  command.add_flag("--undo", options->undo, "Reverse the investor's last write-off, for example after they have paid");
  add_key(command, line, options->key);
  command.callback([options, &line] {
    submit_and_print(line, WriteOffShortfall{key_or_fresh(options->key), parsed<OperatorId>(line.by, "--by"),
                                             parsed<InvestorId>(options->investor, "INVESTOR"), options->reason, options->undo});
  });
}

void add_release_reserve_command(Command group, CommandLine& line) {
  Command command = add_account_command(
      group, "release-reserve",
      "Release the cash that is held back for borrow fees and interest which the broker has not posted yet", line);
  command.example("tally investor release-reserve cy");
  const auto options = std::make_shared<InvestorCloseOptions>();
  command.add_option("INVESTOR", options->investor, "Investor's id or name").required();
  add_key(command, line, options->key);
  command.callback([options, &line] {
    submit_and_print(line, ReleaseReserve{key_or_fresh(options->key), parsed<OperatorId>(line.by, "--by"),
                                          parsed<InvestorId>(options->investor, "INVESTOR")});
  });
}

}  // namespace

bool print_fraction_notice(const CommandLine& line, InvestorId investor, std::optional<Money> amount) {
  if (!data_directory(line.where).has_journal()) return false;  // the command reports that
  const OpenedJournal opened = open_journal(line.where);
  ShardReading reading(*opened.journal, opened.account);
  const std::string notice = lot_fraction_notice(reading.state<Treasury>(opened.account), investor, amount);
  if (!notice.empty()) (line.json ? std::cerr : std::cout) << notice << '.' << std::endl;
  return !notice.empty();
}

void add_investor_close_command(Command group, CommandLine& line) {
  Command command = add_account_command(group, "close",
                                        "Close an investor: exit their positions, convert foreign cash and debts, charge their "
                                        "fees, pay out the rest and write a final statement. The account pays out an unused "
                                        "reserve and later income automatically.",
                                        line);
  command.example("tally investor close ann");
  const auto options = std::make_shared<InvestorCloseOptions>();
  command.add_option("INVESTOR", options->investor, "Investor's id or name").required();
  command.add_option("--out", options->out, "The folder for the final statement (default: statements)");
  command.add_option("--wait", options->wait_s, "Seconds to wait for the exits and the payout").shows_default();
  command.add_flag("--yes", options->yes, "Do not ask for confirmation");
  add_key(command, line, options->key);
  command.callback([options, &line] { run_investor_close(line, *options); });
  add_write_off_command(group, line);
  add_release_reserve_command(group, line);
}

}  // namespace tally
