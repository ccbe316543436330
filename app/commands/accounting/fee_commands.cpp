// `tally fee`: sets, lists, charges and collects management fees, performance fees and the shares of signal providers.
#include <algorithm>
#include <boost/json.hpp>
#include <iostream>

#include "actors/treasury/treasury.hpp"
#include "app/commands/investors/amendment_commands.hpp"
#include "app/commands/current_reads.hpp"
#include "app/commands/investors/previewed_command.hpp"
#include "messages/money_text.hpp"
#include "node/client/accounting_answers.hpp"
#include "node/config/read_accounting.hpp"
#include "node/storage/shard_reading.hpp"
#include "node/views/accounting_rows.hpp"
#include "app/commands/row_table.hpp"

namespace tally {
namespace {

struct FeeOptions {
  std::string management, performance, hurdle, provider_share, recipient, investor, source, period, date, key;
};

struct NamedFee {
  FactKind kind;
  const std::string& rate;
  const char* option;
};

// Closes the journal before returning, because a command that runs without a node needs the data directory's lock.
FeeRegister read_fee_register(const CommandLine& line) {
  const OpenedJournal opened = open_journal(line.where);
  return ShardReading(*opened.journal, opened.account).state<Treasury>(opened.account).fees;
}

// If no rate is given, --to and --period modify existing fees: the provider's share if --source is given, and otherwise the
// management and performance fees.
void set_fee_terms(const CommandLine& line, const FeeOptions& options) {
  const bool has_rate_option = !(options.management + options.performance + options.hurdle + options.provider_share).empty();
  if (has_rate_option && options.provider_share.empty() != options.source.empty())
    throw CommandFailed(exit_usage, "--provider-share and --source must be used together.");
  const FeeRegister fees = read_fee_register(line);
  const InvestorId investor = parsed_if<InvestorId>(options.investor, "--investor").value_or(InvestorId{});
  const SignalSourceId source = parsed_if<SignalSourceId>(options.source, "--source").value_or(SignalSourceId{});
  SetFeeTerms command{key_or_fresh(options.key), parsed<OperatorId>(line.by, "--by"), {}};
  for (const NamedFee& fee : {NamedFee{FactKind::management_fee, options.management, "--management"},
                              NamedFee{FactKind::performance_fee, options.performance, "--performance"},
                              NamedFee{FactKind::provider_share, options.provider_share, "--provider-share"}}) {
    const FeeScope scope{investor, fee.kind, fee.kind == FactKind::provider_share ? source : SignalSourceId{}};
    const FeeTerms* present = fee_terms_of(fees, scope);
    const bool changes_recipient_or_period = present && scope.source == source && !(options.recipient + options.period).empty();
    const bool sets_hurdle = fee.kind == FactKind::performance_fee && !options.hurdle.empty();
    if (!sets_hurdle && (has_rate_option ? fee.rate.empty() : !changes_recipient_or_period)) continue;
    if (sets_hurdle && fee.rate.empty() && (!present || present->rate == Ratio{}))
      throw CommandFailed(exit_usage, "--hurdle needs a performance fee. Pass --performance too.");
    if (!present && options.recipient.empty()) throw CommandFailed(exit_usage, "--to is required for a new fee.");
    FeeTerms terms = present ? *present : FeeTerms{fee.kind, {}, {}, {}, scope.source};
    terms.investor = investor;
    terms.rate = parsed_if<Ratio>(fee.rate, fee.option).value_or(terms.rate);
    terms.recipient = parsed_if<InvestorId>(options.recipient, "--to").value_or(terms.recipient);
    terms.period_months = fee_period_named(options.period).value_or(terms.period_months);
    if (sets_hurdle) terms.hurdle = parsed<Ratio>(options.hurdle, "--hurdle");
    if (terms.hurdle_rate() == Ratio{}) terms.hurdle.reset();
    command.terms.push_back(terms);
  }
  if (command.terms.empty()) throw CommandFailed(exit_usage, "pass --management, --performance or --provider-share.");
  if (options.date.empty()) return submit_and_print(line, command);
  AmendBooks dated = dated_amendment(line, command.key, BookingKind::fee, options.date);
  dated.terms = std::move(command.terms);
  submit_and_print(line, dated);
}

void list_fees(const CommandLine& line, const std::string& investor_filter) {
  const OpenedJournal opened = open_journal(line.where);
  ShardReading reading(*opened.journal, opened.account);
  const FeeList fees = fee_list(reading, opened.account, investor_filter);
  if (line.json) return print_json(state_json(fees));

  std::cout << (fees.terms.empty() ? "No fees are set. See `tally fee set --help`.\n" : "Terms:\n");
  for (const FeeTerms& one : fees.terms) std::cout << "  " << fee_terms_text(one) << '\n';
  if (fees.balances.empty()) return;
  const Money unit = reading.state<Treasury>(opened.account).minimum_unit;
  std::cout << "\nBalances as of the last day end, deposit, withdrawal or charge:\n";
  ListColumns<FeeBalanceLine> columns{
      {{"INVESTOR"}, &FeeBalance::investor},
      {{"FEE"}, [](const auto& fee) { return fact_kind_text(fee.kind); }},
      {{"SOURCE"}, &FeeBalance::source},
      {{"TO"}, &FeeBalance::recipient},
      {{"RATE", true}, &FeeBalance::rate},
      {{"HIGH-WATER MARK", true},
       [&](const auto& fee) { return fee.kind == FactKind::management_fee ? "" : money_text(fee.high_water_mark, unit); }},
      {{"ACCRUED", true}, [&](const auto& fee) { return money_text(fee.accrued_booked, unit); }},
      {{"DUE", true}, [&](const auto& fee) { return money_text(fee.due, unit); }}};
  if (std::ranges::any_of(fees.balances, [](const FeeBalance& fee) { return fee.hurdle.has_value(); }))
    columns.insert(columns.end() - 2,
                   {{"HURDLE", true}, [&](const auto& fee) { return fee.hurdle ? money_text(fee.hurdle->accrued, unit) : ""; }});
  print_rows(line, fees.balances, columns);
}

void add_fee_set(Command group, CommandLine& line) {
  Command command = add_account_command(
      group, "set",
      "Set a management fee, a performance fee or a signal provider's share. Fees that have accrued are first charged under the "
      "old terms. A rate of 0 ends a fee. Fees and terms that you omit are unchanged.",
      line);
  command.example("tally fee set --management 0.02 --performance 0.2 --to manager --period quarter")
      .example("tally fee set --performance 0.1 --investor ann --to manager")
      .example("tally fee set --hurdle 0.05")
      .example("tally fee set --provider-share 0.1 --source crossing --to pat");
  const auto options = std::make_shared<FeeOptions>();
  command.add_option("--management", options->management, "Fraction of equity per year, e.g. 0.02 for 2 %. It accrues daily.");
  command.add_option("--performance", options->performance,
                     "Fraction of each investor's gain above their high-water mark, e.g. 0.2");
  command.add_option("--hurdle", options->hurdle,
                     "Yearly return on the high-water mark that bears no performance fee, e.g. 0.05. It accrues daily, and "
                     "restarts with each fee period. 0 removes it.");
  command.add_option("--provider-share", options->provider_share,
                     "Fraction of the gain from one signal source, above its high-water mark");
  command.add_option("--source", options->source, "Signal source of --provider-share");
  command.add_investor_option("--to", options->recipient,
                              "Investor who receives the fee (default: unchanged). A new name is added to the account.");
  command.add_option("--investor", options->investor,
                     "Apply the terms to this investor only (default: all who have no terms of their own)");
  command
      .add_option("--period", options->period,
                  "Calendar period at whose end the fee is charged (default: unchanged, or month for a new fee). With manual, "
                  "only `tally fee charge` does.")
      .one_of({"month", "quarter", "half-year", "year", "manual"});
  command.add_option("--date", options->date,
                     "Past date from which the terms apply, e.g. 2026-03-01. The fees since then are corrected.");
  add_key(command, line, options->key);
  command.callback([options, &line] { set_fee_terms(line, *options); });
}

void add_fee_collect(Command group, CommandLine& line) {
  struct Options {
    std::string investor, plan, key;
    bool yes = false, dry_run = false;
  };
  Command command = add_account_command(
      group, "collect",
      "Pay the fees that are due, and sell as much as an investor's cash lacks. It sells from the parts that are furthest above "
      "their weight, and buys nothing. It shows the sales first. Nothing is sold for a fee that an announced dividend will "
      "cover.",
      line);
  command.example("tally fee collect").example("tally fee collect --plan main --dry-run");
  const auto options = std::make_shared<Options>();
  command.add_option("INVESTOR", options->investor, "Collect only from this investor (default: all)");
  command.add_option("--plan", options->plan, "Instead of INVESTOR: all investors of this plan");
  command.add_flag("--yes", options->yes, "Do not ask for confirmation");
  command.add_flag("--dry-run", options->dry_run, "Show the expected sales, and change nothing");
  add_key(command, line, options->key);
  command.callback([options, &line] {
    if (!options->investor.empty() && !options->plan.empty())
      throw CommandFailed(exit_usage, "pass either an INVESTOR or --plan.");
    const CollectFees collect{key_or_fresh(options->key), parsed<OperatorId>(line.by, "--by"),
                              parsed_if<InvestorId>(options->investor, "INVESTOR").value_or(InvestorId{}),
                              parsed_if<PlanId>(options->plan, "--plan").value_or(PlanId{})};
    preview_and_submit(line, collect, collect.key, confirmation_by_person("sell", options->yes, options->dry_run));
  });
}

}  // namespace

void add_fee_commands(Command app, CommandLine& line) {
  Command group = add_group(app, "fee", "Set, list, charge and collect the fees of managers and signal providers");
  group.example("tally fee set --management 0.02 --performance 0.2 --to manager").example("tally fee list");
  add_fee_set(group, line);
  add_fee_collect(group, line);

  const auto options = std::make_shared<FeeOptions>();
  Command list =
      add_account_command(group, "list", "List the fee terms, and each investor's high-water marks and accrued fees", line);
  list.example("tally fee list").example("tally fee list ann --json");
  list.add_option("INVESTOR", options->investor, "Show only this investor (default: all)");
  list.callback([options, current = add_current(list), &line] {
    await_current(*current, line.where);
    list_fees(line, options->investor);
  });

  Command charge = add_account_command(group, "charge",
                                       "End the fee period now, and charge all accrued fees at the current prices. A fee is paid "
                                       "from free cash. To sell for the rest, run `tally fee collect`.",
                                       line);
  charge.example("tally fee charge").example("tally fee charge ann");
  charge.add_option("INVESTOR", options->investor, "Charge only this investor (default: all)");
  add_key(charge, line, options->key);
  charge.callback([options, &line] {
    submit_and_print(line, ChargeFees{key_or_fresh(options->key), parsed<OperatorId>(line.by, "--by"),
                                      parsed_if<InvestorId>(options->investor, "INVESTOR").value_or(InvestorId{})});
  });
}

}  // namespace tally
