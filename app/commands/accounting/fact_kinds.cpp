// The subcommands of `tally fact`, generated from tables. Each books one kind of fact: a corporate action or a non-trade payment.
#include "app/commands/accounting/fact_kinds.hpp"

#include <boost/json.hpp>
#include <charconv>
#include <iostream>

#include "actors/treasury/facts/fact_questions.hpp"
#include "app/commands/accounting/confirm_booking.hpp"
#include "app/commands/accounting/fact_import.hpp"
#include "app/commands/submit.hpp"
#include "app/terminal_user.hpp"
#include "files/time_text.hpp"
#include "node/client/accounting_answers.hpp"
#include "node/core/failure.hpp"

namespace tally {
namespace {

// The field of AccountFact that an argument sets. `cost` is the broker's amount with the opposite sign.
enum class FactField : std::uint8_t {
  product,
  currency,
  pay_at,
  period_from,
  per_unit,
  rate,
  price,
  ratio,
  into,
  symbol,
  quantity,
  investor,
  broker_amount,
  cost,
  broker_tax,
  broker_fee,
  broker_position,
  trade
};

struct FactArgument {
  const char* name;
  FactField field;
  const char* help;
  bool required = false;
};

struct FactCommand {
  const char* name;
  FactKind kind;
  const char* help;
  std::vector<const char*> examples;
  std::vector<FactArgument> arguments;
};

std::vector<FactCommand> cash_fact_commands() {
  using F = FactField;
  const FactArgument product{"PRODUCT", F::product, "Product that the fact concerns", true};
  const FactArgument pay_date{"--pay-date", F::pay_at,
                              "When the cash arrives (default: at once). Until then, the amounts are "
                              "receivables and payables."};
  const FactArgument paid{"--broker-amount", F::broker_amount,
                          "Amount that the broker booked for the net position, before tax. "
                          "It is negative if the account paid."};
  const FactArgument cost{"AMOUNT", F::cost, "Amount that the broker charged, e.g. 14.50. A refund is negative.", true};
  const FactArgument from{"--from", F::period_from, "Start of the period that the amount covers. --date is its end."};
  const FactArgument currency{"--currency", F::currency,
                              "Currency of the amount (default: the product's, or else the account's)"};
  const FactArgument per_share{"PER_SHARE", F::per_unit, "Amount per share (default: derived from --broker-amount)"};
  return {
      {"dividend",
       FactKind::dividend,
       "Book a dividend. It goes to the holders at the start of the ex-date (--date): longs receive it and shorts pay it. To add "
       "the broker's amounts later, repeat the command with them.",
       {"SPY 0.50 --date 2026-03-20 --pay-date 2026-04-30 --tax-rate 0.15",
        "SPY 0.50 --date 2026-03-20 --broker-amount 125 --broker-tax 18.75"},
       {product,
        per_share,
        pay_date,
        {"--tax-rate", F::rate, "Withholding tax on the net long position, as a fraction, e.g. 0.15"},
        paid,
        {"--broker-tax", F::broker_tax, "Tax that the broker withheld, as a positive amount"},
        currency}},
      {"tax",
       FactKind::withholding_tax,
       "Book withholding tax that is charged or refunded after its dividend. The longs of that dividend share it.",
       {"SPY 4.38 --ex-date 2026-03-20", "SPY -2.19"},
       {product,
        cost,
        {"--ex-date", F::period_from, "Ex-date of the dividend (default: the product's last dividend)"},
        currency}},
      {"return-of-capital",
       FactKind::return_of_capital,
       "Book a return of capital. It is paid like a dividend, but reduces the cost basis and is not income.",
       {"SPY 0.20 --date 2026-03-20"},
       {product, per_share, pay_date, paid, currency}},
      {"funding",
       FactKind::funding,
       "Book a funding payment of a perpetual future. Each holder receives -position * price * rate * multiplier.",
       {"BTC-USD --rate 0.0001 --price 27040.1 --date 2026-03-20T08:00:00Z", "BTC-USD --broker-amount -2.98"},
       {product,
        {"--rate", F::rate, "Funding rate as a fraction. Longs pay a positive rate."},
        {"--price", F::price, "The venue's mark price for this payment (default: the last mark)"},
        {"--per-unit", F::per_unit, "Amount that one long unit receives, instead of --rate"},
        paid,
        currency}},
      {"borrow-fee",
       FactKind::borrow_fee,
       "Book a borrow fee. Each day's shorts share it. It replaces the amounts that have accrued from the product's borrowRate.",
       {"SPY 7.33 --date 2026-03-20"},
       {product, cost, from, currency}},
      {"interest",
       FactKind::interest,
       "Book interest on the account's cash. It is shared by daily balances, and replaces the interest that has accrued.",
       {"71.20 --from 2026-03-01 --date 2026-04-01", "-32.50 --rate 0.065 --from 2026-04-01 --date 2026-04-11"},
       {{"AMOUNT", F::broker_amount, "Interest that the broker paid. Interest that it charged is negative.", true},
        from,
        {"--rate", F::rate, "Yearly rate at which investors with cash lend to those with a debit balance. Needs --from."},
        currency}},
      {"lending-income",
       FactKind::lending_income,
       "Book income from lent shares. Each day's longs share it by market value.",
       {"90 --from 2026-03-01 --date 2026-04-01"},
       {{"AMOUNT", F::broker_amount, "Amount that the broker paid", true},
        {"--product", F::product, "Product that was lent (default: all shares)"},
        from,
        currency}},
      {"coupon",
       FactKind::coupon,
       "Book a bond's coupon. It goes to the holders at --date.",
       {"BOND 250 --date 2026-03-15"},
       {product,
        {"AMOUNT", F::broker_amount, "Amount that the broker paid. It is negative if the account paid.", true},
        {"--trade", F::trade, "For accrued interest, the execution id of the fill whose owners share it"},
        currency}},
      {"charge",
       FactKind::account_charge,
       "Book an account charge, such as market data or custody. It is shared by equity (with --from, by equity * days), or borne "
       "by one investor.",
       {"14.50 --from 2026-04-01 --date 2026-05-01", "25 --investor ann"},
       {cost,
        from,
        {"--investor", F::investor, "Investor who bears the charge alone, e.g. for their own bank transfer"},
        currency}},
      {"commission",
       FactKind::broker_fee,
       "Book a commission that the broker reported apart from its fill. The owners of that fill share it.",
       {"SPY 1.25 --trade 17", "BTC-USD 0.01125 --trade 18 --currency BNB"},
       {product,
        cost,
        {"--trade", F::trade, "Execution id of the fill, from `tally table exec_report_history` (default: all holders share it)"},
        {"--currency", F::currency, "Currency or third asset in which it was paid (default: the product's currency)"},
        {"--investor", F::investor, "Investor who owns the third asset"}}},
      {"cash-in-lieu",
       FactKind::cash_in_lieu,
       "Book the broker's payment for the fraction of a share that a split left. The difference from the booked price is shared.",
       {"SPY 8.42"},
       {product,
        {"AMOUNT", F::broker_amount, "The broker's whole payment. It is negative if the account paid.", true},
        currency}}};
}

std::vector<FactCommand> position_fact_commands() {
  using F = FactField;
  const FactArgument product{"PRODUCT", F::product, "Product that the fact concerns", true};
  const FactArgument ratio{"RATIO", F::ratio, "NEW:OLD in whole shares, e.g. 7:1, or 1:10 for a reverse split", true};
  const FactArgument into{"--into", F::into, "Product that is delivered. It must be in the profile.", true};
  const FactArgument close{"--price", F::price, "Last close before the change, which prices fractions (default: the last mark)"};
  const FactArgument lieu{"--broker-amount", F::broker_amount, "Cash that the broker paid for the account's fraction of a share"};
  const FactArgument after{"--broker-position", F::broker_position,
                           "The broker's position afterwards, if it rounded the fraction up (default: it is paid in cash)"};
  const FactArgument fee{"--broker-fee", F::broker_fee, "Fee that the broker charged for the net position"};
  const FactArgument underlying{"--price", F::price, "Price of the underlying"};
  return {
      {"split",
       FactKind::split,
       "Book a stock split, a reverse split or a stock dividend. It converts positions, cost basis, marks and stop levels, and "
       "cancels open orders. Fractions of a share are paid in cash. --date is the first day of trading in new shares.",
       {"SPY 7:1 --date 2026-06-09", "SPY 1:10 --price 2.13 --broker-amount 8.42"},
       {product, ratio, close, lieu, after}},
      {"rename",
       FactKind::ticker_change,
       "Record a ticker change. The product keeps its id and its ledger. Change the symbol in the broker's and the feed's "
       "configuration too.",
       {"FB META --date 2022-06-09"},
       {product, {"SYMBOL", F::symbol, "The new ticker", true}}},
      {"exchange",
       FactKind::share_exchange,
       "Book a share exchange, as in a merger. Each holder receives the new shares in a new, inactive subscription.",
       {"OLD 3:2 --into NEW --date 2026-06-09", "OLD 1:2 --into NEW --cash 4.24",
        "RIGHTS 1:5 --into XYZ --quantity 100 --cash=-4"},
       {product,
        ratio,
        into,
        {"--cash", F::per_unit, "Cash per old share. It is negative if the holder pays, as with rights."},
        {"--quantity", F::quantity, "Rights or shares that the account gave up (default: all, and the product ends)"},
        close,
        lieu,
        after,
        fee}},
      {"spin-off",
       FactKind::spin_off,
       "Book a spin-off. Holders keep their shares, and receive the new ones in a new, inactive subscription.",
       {"PARENT 1:4 --into CHILD --cost-share 0.12 --price 18.50 --date 2026-06-09"},
       {product,
        ratio,
        into,
        {"--cost-share", F::rate, "Fraction of the cost basis that moves to the new shares, as the issuer specifies"},
        {"--price", F::price, "Price of one delivered share (default: its last mark)"},
        lieu,
        after,
        fee}},
      {"expiry",
       FactKind::expiry,
       "Settle an expired future or option. Every position is closed at one price. A product with contract terms expires by "
       "itself; this command then corrects its price. A date means the end of that day.",
       {"ESH6 --price 5010.25 --broker-fee 6.75"},
       {product, {"--price", F::price, "Settlement price of the contract (default: its last mark)"}, fee}},
      {"exercise",
       FactKind::exercise,
       "Exercise an option for all holders, long and short. The shares go to new, inactive subscriptions. A date means the end "
       "of that day.",
       {"XYZ-C70 --price 72.40", "XYZ-C70 --quantity 2"},
       {product, underlying, {"--quantity", F::quantity, "Contracts of the net long position that are exercised early"}, fee}},
      {"assignment",
       FactKind::assignment,
       "Book an early assignment of written options. It is allocated among the writers in whole contracts.",
       {"XYZ-C70 2"},
       {product, {"QUANTITY", F::quantity, "Number of contracts that were assigned", true}, underlying, fee}},
      {"cash-offer",
       FactKind::cash_offer,
       "Book a takeover for cash. Every position is closed at the offer price, and the product ends. For a buyback or a tender "
       "of some shares, pass --quantity.",
       {"XYZ 54.20 --date 2026-06-09"},
       {product,
        {"PRICE", F::price, "Amount paid per share", true},
        {"--quantity", F::quantity, "Shares that were accepted. The longs sell them pro rata, and the product stays listed."},
        fee}},
      {"delisting",
       FactKind::delisting,
       "Book a delisting. Every position is closed, and the product ends.",
       {"XYZ --date 2026-06-09"},
       {product, {"--price", F::price, "Amount paid per share (default: 0, worthless)"}, fee}}};
}

struct FactOptions {
  std::map<FactField, std::string> values;
  std::string date, zone, reference, key;
  bool per_old_share = false;
  bool dry_run = false;
  bool yes = false;
};

// A date is the start of that day, unless the kind of fact takes effect at the end.
Time fact_time_of(const std::string& text, const char* option, const Zone& zone, FactKind kind = FactKind::dividend) {
  try {
    return text.size() == 10 ? fact_time_on(tally::day_of(text), kind, zone) : time_of_iso(text);
  } catch (const std::exception&) {
    throw CommandFailed(exit_usage, std::string(option) + ": '" + text +
                                        "' is not a date such as 2026-03-20 or a UTC time such as 2026-03-20T08:00:00Z.");
  }
}

void read_share_ratio(const std::string& text, AccountFact& fact) {
  const char* const end = text.data() + text.size();
  const auto first = std::from_chars(text.data(), end, fact.new_shares);
  const std::string_view rest(first.ptr, end);
  const std::size_t gap = rest.starts_with("-for-") ? 5 : rest.starts_with(':') || rest.starts_with('/') ? 1 : 0;
  const auto second = std::from_chars(first.ptr + gap, end, fact.old_shares);
  if (first.ec != std::errc() || gap == 0 || second.ec != std::errc() || second.ptr != end)
    throw CommandFailed(exit_usage, "RATIO: '" + text + "' is not two whole numbers. Write NEW:OLD, such as 7:1, 3:2 or 1:10.");
}

void set_fact_field(AccountFact& fact, const FactArgument& argument, const std::string& text, const Zone& zone) {
  const char* const name = argument.name;
  switch (argument.field) {
    case FactField::product:
      fact.product = parsed<ProductId>(text, name);
      break;
    case FactField::currency:
      fact.currency = text;
      break;
    case FactField::pay_at:
      fact.pay_at = fact_time_of(text, name, zone);
      break;
    case FactField::period_from:
      fact.period_from = fact_time_of(text, name, zone);
      break;
    case FactField::per_unit:
      fact.per_unit = parsed<Money>(text, name);
      break;
    case FactField::rate:
      fact.rate = parsed<Ratio>(text, name);
      break;
    case FactField::price:
      fact.price = parsed<Price>(text, name);
      break;
    case FactField::ratio:
      read_share_ratio(text, fact);
      break;
    case FactField::into:
      fact.into = parsed<ProductId>(text, name);
      break;
    case FactField::symbol:
      fact.symbol = text;
      break;
    case FactField::quantity:
      fact.quantity = parsed<Quantity>(text, name);
      break;
    case FactField::investor:
      fact.investor = parsed<InvestorId>(text, name);
      break;
    case FactField::broker_amount:
      fact.broker_amount = parsed<Money>(text, name);
      break;
    case FactField::cost:
      fact.broker_amount = -parsed<Money>(text, name);
      break;
    case FactField::broker_tax:
      fact.broker_tax = parsed<Money>(text, name);
      break;
    case FactField::broker_fee:
      fact.broker_fee = parsed<Money>(text, name);
      break;
    case FactField::broker_position:
      fact.broker_position = parsed<Quantity>(text, name);
      break;
    case FactField::trade:
      fact.trade = parsed<ExecutionId>(text, name);
      break;
  }
}

AccountFact fact_of_options(const CommandLine& line, const FactCommand& command, const FactOptions& options) {
  const OpenedJournal opened = open_journal(line.where);
  const Zone zone = time_zone_for_dates(opened, options.zone);
  AccountFact fact{command.kind, {}};
  for (const FactArgument& argument : command.arguments)
    if (const std::string& text = options.values.at(argument.field); !text.empty()) set_fact_field(fact, argument, text, zone);
  fact.per_old_share = options.per_old_share;
  fact.reference = options.reference;
  if (!options.date.empty()) fact.effective_at = fact_time_of(options.date, "--date", zone, fact.kind);
  if (!options.date.empty() || options.key.empty()) return fact;
  // Before journal format 7, an undated fact was given a time when it was booked. A retry of such a fact must repeat that time.
  if (const auto time = recorded_fact_time(*opened.journal, opened.account, options.key)) fact.effective_at = *time;
  return fact;
}

void print_fact_dry_run(const CommandLine& line, const AccountFact& fact) {
  const FactRow row{fact};
  std::vector<CommandAnswer> answers;
  const PreviewedFact previewed = preview_facts(line, {&row, 1}, &answers).front();
  if (line.json) {
    FactShares shares;
    for (const EntryPtr& entry : answers.front().cascade)
      for (const Event& event : entry->events) shares.take(event.body);
    print_json(boost::json::object{{"preview", state_json(previewed)}, {"rows", state_json(shares.rows())}});
  }
  if (previewed.outcome == FactOutcome::denied) throw Denied("would be denied " + previewed.reason);
  if (line.json) return;
  print_dry_run({terminal_lines(accounting_lines(BookFact{}, answers.front())), previewed.questions});
}

void confirm_fact(const CommandLine& line, const BookFact& command) {
  const FactKind kind = command.fact->kind;
  const bool changes_positions = !is_cash_fact(kind) && kind != FactKind::ticker_change;
  if (!changes_positions && !has_plausibility_checks(kind)) return;
  const BookingPreview preview = preview_booking(line.where, command);
  if (changes_positions || !preview.questions.empty()) confirm_booking(preview);
}

void add_fact_command(Command group, const FactCommand& described, CommandLine& line) {
  Command command = add_account_command(group, described.name, described.help, line);
  for (const char* example : described.examples) command.example(std::string("tally fact ") + described.name + ' ' + example);
  const auto options = std::make_shared<FactOptions>();
  for (const FactArgument& argument : described.arguments) {
    Option option = command.add_option(argument.name, options->values[argument.field], argument.help);
    if (argument.required) option.required();
  }
  const bool is_dividend = described.kind == FactKind::dividend || described.kind == FactKind::return_of_capital;
  command.add_option(is_dividend ? "--date,--ex-date" : "--date", options->date,
                     "When the fact takes effect: a date or a UTC time (default: now). A past fact goes to the holders of that "
                     "time, and a future one is scheduled.");
  command.add_option("--zone", options->zone,
                     "Time zone of dates, e.g. America/New_York (default: the account's timeZone, or UTC)");
  if (is_dividend)
    command.add_flag("--per-old-share", options->per_old_share, "The amount refers to the shares before a split on the same day");
  command.add_option("--reference", options->reference, "The broker's id of the fact");
  command.add_flag("--dry-run", options->dry_run, "Show the allocation, and record nothing");
  command.add_flag("--yes", options->yes, "Do not ask for confirmation in a terminal");
  add_key(command, line, options->key);
  command.callback([described, options, &line] {
    const AccountFact fact = fact_of_options(line, described, *options);
    if (options->dry_run) return print_fact_dry_run(line, fact);
    const BookFact booking{key_or_fresh(options->key), parsed<OperatorId>(line.by, "--by"), fact};
    if (!options->yes && can_confirm(line) && is_person_typing()) {
      confirm_fact(line, booking);
      line.as_typed = true;  // the preview has shown the doubts
    }
    submit_and_print(line, booking);
  });
}

}  // namespace

void add_fact_kind_commands(Command group, CommandLine& line) {
  for (const auto& [heading, commands] : {std::pair{"Cash", cash_fact_commands()}, {"Positions", position_fact_commands()}}) {
    std::vector<std::string> names;
    for (const FactCommand& command : commands) {
      add_fact_command(group, command, line);
      names.emplace_back(command.name);
    }
    group.list_under(heading, names);
  }
}

}  // namespace tally
