#include <boost/json.hpp>
#include <iostream>

#include "actors/reconciliation/restore.hpp"
#include "app/commands/parser/name_and_value.hpp"
#include "app/commands/accounting/lost_fill_command.hpp"
#include "app/commands/accounting/statement_reconciliation.hpp"
#include "app/commands/submit.hpp"
#include "files/time_text.hpp"
#include "node/account/admission/lost_fill_shares.hpp"
#include "node/core/remedies.hpp"
#include "node/client/lost_owners.hpp"
#include "node/client/reconciliation_result.hpp"
#include "node/client/state_after.hpp"
#include "node/operations/restore_steps.hpp"
#include "node/storage/shard_reading.hpp"
#include "node/views/account_books.hpp"

namespace tally {
namespace {

namespace json = boost::json;

struct Drifts {
  std::string currency;  // the account's
  std::vector<DriftView> rows;
  std::vector<RestoreStep> steps{};
};

Drifts drifts_of(const Journal& journal, Symbol account, bool all) {
  const AccountBooks books = account_books(journal, account, {});
  Drifts drifts{books.account.currency, {}};
  for (const auto& [number, drift] : books.drifts)
    if (all || !drift.resolution) drifts.rows.push_back(drift);
  ShardReading reading(journal, account);
  drifts.steps = restore_steps(reading, account);
  return drifts;
}

void print_drifts(const CommandLine& line, const Drifts& drifts) {
  Table table({{"DRIFT", true},
               {"KIND"},
               {"PRODUCT"},
               {"EXPECTED", true},
               {"BROKER", true},
               {"DIFFERENCE", true},
               {"FIRST SEEN"},
               {"CAUSE"},
               {"STATE"},
               {"NEXT STEP"}});
  json::array rows;
  for (const DriftView& drift : drifts.rows) {
    rows.push_back(state_json(drift));
    const bool is_cash = drift.kind == DriftKind::cash;
    table.row({std::to_string(drift.drift), std::string(shape::enumerator_name(drift.kind)), std::string(drift.product.text()),
               is_cash ? "-" : drift.expected.text(), is_cash ? "-" : drift.reported.text(),
               size_of(drift, drifts.currency), iso_time(drift.first_seen),
               drift.cause, drift.resolution ? std::string(shape::enumerator_name(*drift.resolution)) : "open",
               drift.resolution ? drift.reason : drifts.steps.empty() ? drift.playbook : "see below"});
  }
  print(line, rows, table);
}

void reconcile(const CommandLine& line, const std::string& key) {
  const auto node = open_node(line.where);
  const auto completed = reconcile_and_wait(*node, {key_or_fresh(key), "operator"}, line.producer());
  if (!completed)
    throw CommandFailed(exit_failed,
                        "the venue did not respond within 15 s. The request is still pending. Check `tally drift list` later.");
  const Drifts drifts = drifts_of(*node->journal(), node->account(), false);
  if (line.json) {
    json::array rows;
    for (const DriftView& drift : drifts.rows) rows.push_back(state_json(drift));
    print_json(json::object{{"request", completed->request},
                            {"clean", completed->clean},
                            {"verified", !completed->unverified},
                            {"differences", completed->differences},
                            {"drifts", rows},
                            {"restore_steps", state_json(drifts.steps)},
                            {"cash", state_json(completed->cash)}});
  } else {
    for (const std::string& text : terminal_lines(reconciliation_lines(*completed, *node))) std::cout << text << '\n';
    if (!drifts.rows.empty()) print_drifts(line, drifts);
    print_restore_steps(line, drifts.steps);
  }
  if (!completed->clean)
    throw CommandFailed(exit_differs, "the broker's records differ from the books. Review the breaks with `tally drift list`.");
}

struct DriftAsked {
  std::uint64_t drift = 0;
  std::string reason, subscription, investor, price, among, plan, source, key;
  std::vector<std::string> shares;
  bool pro_rata = false, short_sale = false, allow_difference = false;
};

// Quantities or amounts, as the drift is.
std::vector<DriftShare> shares_in(const DriftAsked& asked, NodeAccess& node) {
  const auto drifts = account_books(*node.journal(), node.account(), {}).drifts;
  const auto drift = drifts.find(asked.drift);
  std::vector<DriftShare> shares;
  for (const std::string& text : asked.shares) {
    const auto [name, size] = pair_of(text, "--share");
    DriftShare& share = shares.emplace_back();
    share.subscription = parsed<SubscriptionId>(name, "--share");
    if (drift != drifts.end() && drift->second.kind == DriftKind::cash) share.amount = parsed<Money>(size, "--share");
    else share.quantity = parsed<Quantity>(size, "--share");
  }
  return shares;
}

// Applies the options for a fill that a restored backup lacks. Returns a warning if the shares may not be the original ones.
std::string divide_lost_fill(const DriftAsked& asked, NodeAccess& node, ResolveDrift& command) {
  const auto journal = node.journal();
  AdmissionContext context{&*journal, node.account()};
  const ReconciliationState& state = context.reading().state<Reconciliation>(node.account());
  const LostFill* fill = reconciling::lost_fill(state, asked.drift);
  const OwnerChoice choice{asked.drift, command.investor, parsed_if<PlanId>(asked.plan, "--plan"),
                           parsed_if<SignalSourceId>(asked.source, "--source")};
  const bool has_owner = command.subscription || !command.shares.empty();
  if ((choice.plan || choice.source) && (!fill || has_owner || choice.investor || (choice.plan && (choice.source || asked.pro_rata))))
    throw CommandFailed(exit_usage, "--plan and --source need the number of a fill that `tally drift list` shows after a restore, "
                                    "and no other owner.");
  if (!fill || !fill->open) return "";  // the account denies it, or it is a retry
  if (const LostFill* oldest = reconciling::oldest_open_fill(state, fill->product); oldest != fill) {
    if (!state.second_approval || has_owner) return "";  // the account checks the order when it books the fill
    throw CommandFailed(exit_usage, "assign fill " + std::to_string(oldest->number) + " first, or use `tally drift assign`.");
  }
  ProposedOwners owners;
  if (asked.pro_rata) {
    command.shares = pro_rata_shares(*fill, choice.source.value_or(SignalSourceId{}), context);
    if (command.shares.empty())
      throw CommandFailed(exit_usage, "--pro-rata: the fill must reduce the positions of one signal source. If several hold the "
                                      "product, name it with --source. For an entry, use --source without --pro-rata.");
  } else if (choice.plan || choice.source || (choice.investor && !has_owner && !asked.short_sale)) {
    if (const LostFill* oldest = reconciling::oldest_open_fill(state); !choice.investor && oldest->at < fill->at)
      throw CommandFailed(exit_usage, "assign fill " + std::to_string(oldest->number) +
                                          " first, because the shares depend on all earlier trades.");
    owners = propose_owners(*fill, choice, context);
    if (!owners.problem.empty()) throw CommandFailed(exit_usage, owners.problem);
    if (!asked.allow_difference) settle_missing_payment(owners.doubt);
    command.shares = owners.shares;
    command.investor.reset();
  }
  if (const std::string error = oversold_share_error(*fill, command, context); !error.empty() && !asked.short_sale)
    throw CommandFailed(exit_usage, error + ". Check the owners, also of the earlier fills. If it was a short sale, add --short.");
  if (owners.basis == OwnerBasis::edited && owners.shares.size() > 1)
    return std::string(choice.investor->text()) + " held only " + abs(*command.shares.front().quantity).text() +
           ", so others have supplied the rest, from their fractions of a lot or their estimated purchases";
  return owners.is_estimate ? "these shares are an estimate, because their owners would have traded another size" : "";
}

void resolve(const CommandLine& line, const DriftAsked& asked) {
  ResolveDrift command;
  command.key = key_or_fresh(asked.key);
  command.by = parsed<OperatorId>(line.by, "--by");
  command.drift = asked.drift;
  command.reason = asked.reason;
  command.subscription = parsed_if<SubscriptionId>(asked.subscription, "--assign");
  command.investor = parsed_if<InvestorId>(asked.investor, "--investor");
  command.price = parsed_if<Price>(asked.price, "--price");
  command.pro_rata = asked.pro_rata;
  if (!asked.among.empty() && !asked.pro_rata) throw CommandFailed(exit_usage, "--among requires --pro-rata.");
  if (!asked.among.empty()) command.among = asked.among == "all" ? ProRataBasis::all_holders : ProRataBasis::net_side;
  if (asked.pro_rata && !asked.shares.empty())
    throw CommandFailed(exit_usage, "--pro-rata and --share cannot be used together. Pass only one.");
  const auto node = open_account(line.where);
  if (!asked.shares.empty()) command.shares = shares_in(asked, *node);
  if (!asked.plan.empty() || !asked.source.empty()) compare_restored_cash(line, *node);
  const std::string warning = divide_lost_fill(asked, *node, command);
  submit_and_print(line, *node, command);
  if (!warning.empty())
    std::cerr << "warning: " << warning << ". Each owner gets the fill's price. If it had other owners, or if you know the "
              << "original shares, use `tally undo`, and state them with --share.\n";
}

void add_price_commands(Command app, CommandLine& line) {
  Command group = add_group(app, "price", "Confirm a price jump that holds up withdrawals");
  group.example("tally price confirm SPY");
  Command confirm = add_account_command(group, "confirm",
                                        "Confirm that a jump in a product's price was a market move and not a stock split. "
                                        "Withdrawals that wait for it are then paid at the current price.", line);
  confirm.example("tally price confirm SPY");
  struct ConfirmOptions {
    std::string product, key;
  };
  const auto asked = std::make_shared<ConfirmOptions>();
  confirm.add_option("PRODUCT", asked->product, "Product whose price jumped").required();
  add_key(confirm, line, asked->key);
  confirm.callback([asked, &line] {
    submit_and_print(line, ConfirmPrice{key_or_fresh(asked->key), parsed<OperatorId>(line.by, "--by"),
                                        parsed<ProductId>(asked->product, "PRODUCT")});
  });
}

}  // namespace

void add_reconciliation_commands(Command app, CommandLine& line) {
  Command now = add_account_command(app, "reconcile",
                                    "Reconcile the books with the broker's records now. Exits with code 6 if the books and the "
                                    "broker's records differ.", line);
  now.example("tally reconcile");
  const auto key = std::make_shared<std::string>();
  add_key(now, line, *key);
  const auto statement = add_statement_reconciliation(now);
  now.callback([key, statement, &line] { statement->requested() ? reconcile_statement(line, *statement) : reconcile(line, *key); });

  Command group = add_group(app, "drift",
                            "List and resolve reconciliation breaks (drift). A break is a difference between the books and the "
                            "broker's records. The difference stays unassigned until you name its owners.");
  group.example("tally drift list");
  Command list = add_account_command(group, "list", "List open reconciliation breaks (differences from the broker's records) "
      "with their size, age and suggested next step", line);
  list.example("tally drift list --all");
  const auto all = std::make_shared<bool>(false);
  list.add_flag("--all", *all, "Include resolved breaks");
  list.callback([all, &line] {
    const OpenedJournal opened = open_journal(line.where);
    const Drifts drifts = drifts_of(*opened.journal, opened.account, *all);
    print_drifts(line, drifts);
    print_restore_steps(line, drifts.steps);
  });

  Command one = add_account_command(group, "resolve",
                                    "Assign a break to subscriptions or to an investor, or dismiss a residual (the unfilled "
                                    "part of a target position)", line);
  one.example("tally drift resolve 1 --pro-rata --price 80 --reason 'liquidated by the broker'")
      .example("tally drift resolve 2 --share ann-btc=-7.50 --share bob-btc=-2.50 --reason funding");
  const auto asked = std::make_shared<DriftAsked>();
  one.add_option("DRIFT", asked->drift, "Number of the break or lost fill, as shown by `tally drift list`").required();
  one.add_option("--reason", asked->reason, "Reason to record in the journal").required();
  one.add_option("--assign", asked->subscription, "Subscription that receives the whole quantity or cash amount");
  one.add_option("--investor", asked->investor, "Investor who receives a cash break or a lost fill");
  one.add_flag("--pro-rata", asked->pro_rata,
               "Allocate the break to those who held the product when it occurred, in proportion to their positions");
  one.add_option("--among", asked->among,
                 "With --pro-rata: all holders, with opposite signs for longs and shorts (default for dividends and funding), or "
                 "only the side that the account holds (default otherwise)")
      .one_of({"all", "net-side"});
  one.add_option("--share", asked->shares,
                 "SUBSCRIPTION=SIZE, of either sign. Repeat it for each subscription. The sizes must add up to the break.");
  one.add_option("--plan", asked->plan, "Divide a lost fill among this plan's investors, by their payments or else by equity");
  one.add_option("--source", asked->source,
                 "Divide a lost fill among this signal source's followers, by position with --pro-rata");
  add_allow_difference(one, asked->allow_difference);
  one.add_flag("--short", asked->short_sale, "Confirm that a lost fill opened a short position");
  one.add_option("--price", asked->price,
                 "Price at which to book the quantity. For cash in another currency, the exchange rate to the account's "
                 "currency.");
  add_key(one, line, asked->key);
  one.callback([asked, &line] { resolve(line, *asked); });

  add_lost_fill_command(group, line);
  add_price_commands(app, line);
}

}  // namespace tally
