#include <boost/json.hpp>

#include "actors/subscription/subscription.hpp"
#include "app/commands/accounting/currency_unit.hpp"
#include "app/commands/investors/entry_options.hpp"
#include "app/commands/investors/late_entry_commands.hpp"
#include "app/commands/submit.hpp"
#include "app/commands/trading/cover_question.hpp"
#include "messages/money_text.hpp"
#include "node/views/statement.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {
namespace {

namespace json = boost::json;

struct TermsAsked {
  std::string risk, leverage, loss, notional_cap, stop_required, active, loss_limit, auto_convert;
};

struct SubscriptionAsked {
  std::string subscription, investor, source, product, capital, key;
  TermsAsked terms;
  EntryOptions entry;
};

void add_terms(Command command, SubscriptionAsked& asked, bool adding) {
  TermsAsked& terms = asked.terms;
  Option risk = command.add_option("--risk", terms.risk,
                                   "Risk fraction for position sizing, e.g. 0.02: notional = capital * risk / stop ratio (the "
                                       "signal's stop distance as a fraction of the price). The risk fraction does not limit "
                                       "the loss, unless the source has a protective stop.");
  Option leverage = command.add_option("--leverage", terms.leverage,
                                       "Maximum leverage: the position's notional divided by the subscription's capital, e.g. 2");
  if (adding) risk.required();
  if (adding) leverage.required();
  command.add_option("--loss-max", terms.loss,
                     "Cap on capital * risk in the sizing formula, as an amount, or none. The cap only sizes the position and "
                         "does not limit the actual loss.");
  command.add_option("--notional-max", terms.notional_cap, "Maximum notional of the position, or none");
  command.add_option("--stop-required", terms.stop_required, "Whether entry signals must specify a stop distance, which sizes "
      "the position")
      .one_of({"true", "false"});
  command.add_option("--active", terms.active,
                     "Whether to follow entry signals. Exit signals are always followed.").one_of({"true", "false"});
  command.add_option("--loss-limit", terms.loss_limit,
                     "Close, deactivate and withdraw the subscription if its equity falls below this amount, or none. The exit "
                     "is a market order, so a price gap can lose more.");
  command.add_option("--auto-convert", terms.auto_convert,
                     "For a product in a foreign currency: whether to buy the currency before each entry and sell it after the "
                     "exit. Otherwise the subscription borrows it.").one_of({"true", "false"});
  add_entry_options(command, asked.entry);
}

std::optional<Money> cap(const std::string& asked, std::optional<Money> before, const char* option) {
  if (asked.empty()) return before;
  if (asked == "none") return std::nullopt;
  return parsed<Money>(asked, option);
}

SubscriptionTerms changed(SubscriptionTerms terms, const TermsAsked& asked) {
  if (!asked.risk.empty()) terms.risk_fraction = parsed<Ratio>(asked.risk, "--risk");
  if (!asked.leverage.empty()) terms.leverage_max = parsed<Ratio>(asked.leverage, "--leverage");
  terms.loss_max = cap(asked.loss, terms.loss_max, "--loss-max");
  terms.notional_max = cap(asked.notional_cap, terms.notional_max, "--notional-max");
  if (!asked.stop_required.empty()) terms.stop_required = asked.stop_required == "true";
  if (!asked.active.empty()) terms.active = asked.active == "true";
  return terms;
}

void add(const CommandLine& line, const SubscriptionAsked& asked) {
  AddSubscription command;
  command.key = key_or_fresh(asked.key);
  command.subscription = parsed<SubscriptionId>(asked.subscription, "NAME");
  command.investor = parsed<InvestorId>(asked.investor, "--investor");
  command.source = parsed<SignalSourceId>(asked.source, "--source");
  command.product = parsed<ProductId>(asked.product, "--product");
  command.capital = parsed<Money>(asked.capital, "--capital");
  command.terms = changed({}, asked.terms);
  command.loss_limit = cap(asked.terms.loss_limit, {}, "--loss-limit");
  command.entry = changed({}, asked.entry);
  command.auto_convert = asked.terms.auto_convert == "true";
  submit_and_print(line, command);
  ask_who_covers(line, {command.source});
}

CommandFailed unknown_subscription(const std::string& name) {
  return CommandFailed(exit_not_found, "there is no subscription '" + name + "'. `tally subscription list` lists them.");
}

std::vector<SubscriptionField> fields_given(const SubscriptionAsked& asked) {
  using Field = SubscriptionField;
  const std::pair<const std::string&, Field> options[] = {{asked.terms.risk, Field::risk_fraction},
                                                          {asked.terms.leverage, Field::leverage_max},
                                                          {asked.terms.loss, Field::loss_max},
                                                          {asked.terms.notional_cap, Field::notional_max},
                                                          {asked.terms.stop_required, Field::stop_required},
                                                          {asked.terms.active, Field::active},
                                                          {asked.terms.loss_limit, Field::loss_limit},
                                                          {asked.entry.type, Field::entry_type},
                                                          {asked.entry.ticks, Field::entry_ticks},
                                                          {asked.entry.limit_ticks, Field::entry_limit_ticks},
                                                          {asked.entry.patience, Field::entry_patience_ms},
                                                          {asked.entry.gives_up, Field::entry_gives_up},
                                                          {asked.entry.time_in_force, Field::entry_time_in_force}};
  std::vector<Field> given;
  for (const auto& [value, field] : options)
    if (!value.empty()) given.push_back(field);
  return given;
}

// This node's copy of the account may be behind, so the command carries only the options that were given.
void change(const CommandLine& line, const SubscriptionAsked& asked) {
  const auto node = open_account(line.where);
  ChangeSubscription command;
  command.key = key_or_fresh(asked.key);
  command.subscription = parsed<SubscriptionId>(asked.subscription, "NAME");
  ShardReading reading(*node->journal(), node->account());
  const Subscription::State& state = reading.state<Subscription>(command.subscription.symbol());
  if (state.investor.empty()) throw unknown_subscription(asked.subscription);
  command.investor = state.investor;
  command.only = fields_given(asked);
  command.terms = changed({}, asked.terms);
  command.loss_limit = cap(asked.terms.loss_limit, {}, "--loss-limit");
  if (!asked.terms.auto_convert.empty()) command.auto_convert = asked.terms.auto_convert == "true";
  changed(state.entry, asked.entry);  // reports options that do not fit the order type
  const EntryTerms any_type{.type = OrderType::limit};
  if (const auto entry = changed(any_type, asked.entry); entry != any_type || !asked.entry.type.empty()) command.entry = entry;
  submit_and_print(line, *node, command);
}

void list_subscriptions(const CommandLine& line) {
  const OpenedJournal opened = open_journal(line.where);
  ShardReading reading(*opened.journal, opened.account);
  Table table({{"SUBSCRIPTION"},
               {"INVESTOR"},
               {"SOURCE"},
               {"PRODUCT"},
               {"ACTIVE"},
               {"POSITION", true},
               {"CASH", true},
               {"RISK", true},
               {"LEVERAGE", true},
               {"STOP RATIO"},
               {"ENTRY ORDER"},
               {"VERSION", true},
               {"LOSS LIMIT", true}});
  const Money unit = currency_unit(opened);
  json::array rows;
  reading.for_each<Subscription>([&](Symbol key, const Subscription::State& state) {
    if (state.investor.empty()) return;
    rows.push_back(json::object{{"subscription", key.text()},
                                {"investor", state.investor.text()},
                                {"source", state.source.text()},
                                {"product", state.product.text()},
                                {"version", state.version},
                                {"position", state.position.text()},
                                {"cash", state.cash.text()},
                                {"terms", state_json(state.terms)},
                                {"entry", state_json(state.entry)},
                                {"loss_limit", state.loss_limit ? json::value(state.loss_limit->level.text()) : json::value()}});
    std::string cash = money_text(state.cash, unit);
    if (state.foreign) {
      rows.back().as_object()["foreign_cash"] = json::object{{"currency", state.currency}, {"cash", state.foreign->cash.text()}};
      cash += " and " + money_text(state.foreign->cash) + ' ' + state.currency;
    }
    table.row({std::string(key.text()), std::string(state.investor.text()), std::string(state.source.text()),
               std::string(state.product.text()), state.terms.active ? "yes" : "no", state.position.text(),
               cash, state.terms.risk_fraction.text(), state.terms.leverage_max.text(),
               state.terms.stop_required ? "required" : "optional", text_of(state.entry), std::to_string(state.version),
               state.loss_limit ? money_text(state.loss_limit->level, unit) : "none"});
  });
  print(line, rows, table);
}

struct CapitalAsked {
  std::string subscription, amount, key;
};

template <class Move>
void move_capital(const CommandLine& line, const CapitalAsked& asked) {
  const auto node = open_account(line.where);
  Move command;
  command.key = key_or_fresh(asked.key);
  command.subscription = parsed<SubscriptionId>(asked.subscription, "NAME");
  command.amount = parsed<Money>(asked.amount, "AMOUNT");
  ShardReading reading(*node->journal(), node->account());
  command.investor = reading.state<Subscription>(command.subscription.symbol()).investor;
  if (command.investor.empty()) throw unknown_subscription(asked.subscription);
  submit_and_print(line, *node, command);
}

template <class Move>
void add_capital_command(Command group, const char* name, const char* what, CommandLine& line) {
  Command command = add_account_command(group, name, what, line);
  command.example(std::string("tally subscription ") + name + " ann-btc 2500");
  const auto asked = std::make_shared<CapitalAsked>();
  command.add_option("NAME", asked->subscription, "Subscription name").required();
  command.add_option("AMOUNT", asked->amount,
                     "Amount in the account's currency, e.g. 2500.50. It must be a multiple of the currency's "
                     "smallest unit.").required();
  add_key(command, line, asked->key);
  command.callback([asked, &line] { move_capital<Move>(line, *asked); });
}

void add_convert_command(Command group, CommandLine& line) {
  Command command = add_account_command(group, "convert",
                                        "Buy or sell the currency of a subscription's product. This is a market order in the "
                                        "currency pair, in whole lots, and it is netted like any other order.", line);
  command.example("tally subscription convert ann-spy 15000").example("tally subscription convert ann-spy");
  const auto asked = std::make_shared<CapitalAsked>();
  command.add_option("NAME", asked->subscription, "Subscription name").required();
  command.add_option("AMOUNT", asked->amount,
                     "Amount of the foreign currency to buy. A negative amount sells (default: bring the foreign balance to zero).");
  add_key(command, line, asked->key);
  command.callback([asked, &line] {
    const auto node = open_account(line.where);
    const auto subscription = parsed<SubscriptionId>(asked->subscription, "NAME");
    const InvestorId investor = ShardReading(*node->journal(), node->account()).state<Subscription>(subscription.symbol()).investor;
    if (investor.empty()) throw unknown_subscription(asked->subscription);
    submit_and_print(line, *node, ConvertCash{key_or_fresh(asked->key), investor, subscription, parsed_if<Money>(asked->amount, "AMOUNT")});
  });
}

}  // namespace

void add_subscription_commands(Command app, CommandLine& line) {
  Command group = add_group(app, "subscription",
                            "Manage subscriptions. In a subscription, one investor follows one signal "
                                "source on one product, with separate capital.");
  group.example("tally subscription list");
  Command add_one = add_account_command(group, "add", "Let an investor follow the trading signals of one strategy or signal "
      "provider on one product", line);
  add_one.example("tally subscription add ann-btc --investor ann --source crossing --product BTC-USD --capital 5000 "
               "--risk 0.02 --leverage 2");
  const auto adding = std::make_shared<SubscriptionAsked>();
  add_one.add_option("NAME", adding->subscription, "Name of the new subscription").required();
  add_one.add_option("--investor", adding->investor, "Investor who owns the subscription").required();
  add_one.add_option("--source", adding->source, "Signal source to follow").required();
  add_one.add_option("--product,--symbol", adding->product, "Product (instrument symbol) to trade").required();
  add_one.add_option("--capital", adding->capital, "Capital to move from the investor's cash into the subscription").required();
  add_terms(add_one, *adding, true);
  add_key(add_one, line, adding->key);
  add_one.callback([adding, &line] { add(line, *adding); });

  Command change_one =
      add_account_command(group, "change",
                          "Change a subscription's settings. Changes apply from the next entry signal. Settings that you omit "
                          "keep their values.", line);
  change_one.example("tally subscription change ann-btc --risk 0.01")
      .example("tally subscription change ann-btc --order-type limit --enter-ticks 2 --timeout 30 --time-in-force gtc");
  const auto changing = std::make_shared<SubscriptionAsked>();
  change_one.add_option("NAME", changing->subscription, "Subscription name").required();
  add_terms(change_one, *changing, false);
  add_key(change_one, line, changing->key);
  change_one.callback([changing, &line] {
    change(line, *changing);
    if (!changing->terms.leverage.empty()) ask_who_covers(line);
  });

  add_capital_command<AllotCapital>(group, "allot", "Move free cash from the investor into a subscription", line);
  add_capital_command<ReleaseCapital>(group, "release", "Move free cash from a subscription back to the investor", line);
  add_convert_command(group, line);
  add_late_entry_commands(group, line);
  add_account_command(group, "list", "List subscriptions with their positions, cash and settings", line)
      .example("tally subscription list")
      .callback([&line] { list_subscriptions(line); });
}

}  // namespace tally
