// Lists, sets and removes the remembered answers about the payers in a bank's export.
#include "app/commands/investors/payer_command.hpp"

#include "actors/treasury/treasury.hpp"
#include "app/commands/investors/plan_commands.hpp"
#include "app/commands/listing.hpp"
#include "app/commands/table_dialog.hpp"
#include "messages/json_codec.hpp"

namespace tally {
namespace {

struct PayerOptions {
  std::string payer, investor, key;
  bool not_a_member = false, forget = false;
};

PayerDirectory current_payers(const CommandLine& line) {
  AccountDryRun copy = up_to_date_account_copy(line);
  return {copy.reading().state<Treasury>(copy.account()), account_books(copy.journal(), copy.account(), {})};
}

void list_payers(const CommandLine& line) {
  Listing listing(line, {{"PAYER"}, {"INVESTOR"}});
  for (const PayerAnswer& known : current_payers(line).answers())
    listing.row([&] { return state_json(known); },
                [&] {
                  return std::vector{known.payer, std::string(known.investor ? known.investor->text() : "(not a member)")};
                });
  listing.end();
}

void assign_payer(const CommandLine& line, const PayerOptions& options) {
  const int answers = (options.investor.empty() ? 0 : 1) + (options.not_a_member ? 1 : 0) + (options.forget ? 1 : 0);
  if (options.payer.empty() && answers == 0) return list_payers(line);
  if (options.payer.empty() || answers != 1)
    throw CommandFailed(exit_usage, "pass a PAYER, and one of INVESTOR, --not-a-member and --forget.");
  if (options.forget && options.key.empty() && !current_payers(line).has_answer(options.payer))
    throw CommandFailed(exit_not_found, "no payer '" + options.payer + "' is remembered. `tally investor payer` lists them.");
  const AssignPayer command{key_or_fresh(options.key), parsed<OperatorId>(line.by, "--by"), options.payer,
                            parsed_if<InvestorId>(options.investor, "INVESTOR").value_or(InvestorId{}), options.forget};
  if (line.json) return submit_and_print(line, command);
  require_booked(submit_once(*open_account(line.where), command, line.producer()).answer, command);
  std::cout << "'" << options.payer << "' "
            << (options.forget         ? "is forgotten"
                : options.not_a_member ? "is not a member"
                                       : "pays for " + options.investor)
            << ". Deposits that are booked already stay as they are.\n";
}

}  // namespace

PayerAnswer ask_about_payer(const CommandLine& line, const TableQuestion& question) {
  const PayerDirectory payers = current_payers(line);
  std::cerr << question.text << '\n';
  for (;;) try {
      const std::string typed = typed_table_answer("Type the investor's id or name, or none if the payer is not a member");
      if (const auto investor = payers.investors().find(typed)) return {question.name, investor};
      if (typed == "none") return {question.name};
      std::cerr << "There is no investor '" << typed << "'." << payers.investors().suggestion(typed) << '\n';
    } catch (const NameError& error) {
      std::cerr << error.what() << '\n';
    }
}

void add_investor_payer_command(Command group, CommandLine& line) {
  Command command = add_account_command(group, "payer",
                                        "Remember whose deposits a payer in a bank's export makes. Without arguments, list the "
                                        "remembered payers.",
                                        line);
  command.example("tally investor payer 'J AND A LEE' ann").example("tally investor payer 'BROKER LTD' --not-a-member");
  const auto options = std::make_shared<PayerOptions>();
  command.add_option("PAYER", options->payer, "The name as the bank writes it");
  command.add_option("INVESTOR", options->investor, "Investor's id or name");
  command.add_flag("--not-a-member", options->not_a_member, "Skip this payer's rows");
  command.add_flag("--forget", options->forget, "Remove the remembered answer");
  add_key(command, line, options->key);
  command.callback([options, &line] { assign_payer(line, *options); });
}

}  // namespace tally
