#include <boost/json.hpp>
#include <chrono>
#include <iostream>
#include <thread>

#include "app/commands/name_and_value.hpp"
#include "app/commands/submit.hpp"
#include "files/time_text.hpp"
#include "node/views/account_books.hpp"

namespace tally {
namespace {

namespace json = boost::json;

constexpr std::chrono::seconds answer_wait{15};

std::optional<ReconciliationCompleted> completed_after(const Journal& journal, Symbol account, Offset offset) {
  std::optional<ReconciliationCompleted> found;
  for_each_entry(journal, account, offset + 1, journal.committed(account), [&](const Entry& entry) {
    for (const Event& event : entry.events)
      if (const auto* completed = std::get_if<ReconciliationCompleted>(&event.body); completed && !found) found = *completed;
  });
  return found;
}

struct Drifts {
  std::string currency;  // the account's
  std::vector<DriftView> rows;
};

Drifts drifts_of(const Journal& journal, Symbol account, bool all) {
  const AccountBooks books = account_books(journal, account, {});
  Drifts drifts{books.account.currency, {}};
  for (const auto& [number, drift] : books.drifts)
    if (all || !drift.resolution) drifts.rows.push_back(drift);
  return drifts;
}

void print_drifts(const CommandLine& line, const Drifts& drifts) {
  Table table({{"DRIFT", true},
               {"KIND"},
               {"PRODUCT"},
               {"EXPECTED", true},
               {"PROVIDER", true},
               {"DIFFERENCE", true},
               {"FIRST SEEN"},
               {"CAUSE"},
               {"STATE"},
               {"NEXT STEP"}});
  json::array rows;
  for (const DriftView& drift : drifts.rows) {
    rows.push_back(state_json(drift));
    table.row({std::to_string(drift.drift), std::string(shape::enumerator_name(drift.kind)), std::string(drift.product.text()),
               drift.expected.text(), drift.reported.text(), size_of(drift, drifts.currency), iso_time(drift.first_seen),
               drift.cause, drift.resolution ? std::string(shape::enumerator_name(*drift.resolution)) : "open",
               drift.resolution ? drift.reason : drift.playbook});
  }
  print(line, rows, table);
}

void reconcile(const CommandLine& line, const std::string& key) {
  const auto node = open_node(line.where);
  const RequestReconciliation request{key_or_fresh(key), "operator"};
  const CommandAnswer answer = node->submit(request, line.producer());
  require_booked(answer, request);
  const auto until = std::chrono::steady_clock::now() + answer_wait;
  std::optional<ReconciliationCompleted> completed;
  while (!completed) {
    completed = completed_after(*node->journal(), node->account(), answer.cascade.front()->offset);
    if (completed) break;
    if (std::chrono::steady_clock::now() > until)
      throw CommandFailed(exit_failed, "the venue has not answered within 15 s; the request stands, see tally drift list");
    std::this_thread::sleep_for(std::chrono::milliseconds(50));
  }
  const Drifts drifts = drifts_of(*node->journal(), node->account(), false);
  if (line.json) {
    json::array rows;
    for (const DriftView& drift : drifts.rows) rows.push_back(state_json(drift));
    print_json(json::object{
        {"request", completed->request}, {"clean", completed->clean}, {"differences", completed->differences}, {"drifts", rows}});
  } else {
    std::cout << (completed->clean ? "Clean: the provider's positions agree with the books.\n"
                                   : std::to_string(completed->differences) + " differences with the provider:\n");
    if (!drifts.rows.empty()) print_drifts(line, drifts);
  }
  if (!completed->clean) throw CommandFailed(exit_differs, "the provider's records differ from the books");
}

struct DriftAsked {
  std::uint64_t drift = 0;
  std::string reason, subscription, investor, price, key;
  std::vector<std::string> shares;
  bool pro_rata = false;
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
  if (asked.pro_rata && !asked.shares.empty()) throw CommandFailed(exit_usage, "--pro-rata finds the shares itself: leave --share out");
  const auto node = open_account(line.where);
  if (!asked.shares.empty()) command.shares = shares_in(asked, *node);
  submit_and_print(line, *node, command);
}

}  // namespace

void add_reconciliation_commands(Command app, CommandLine& line) {
  Command now = add_account_command(app, "reconcile", "Compare the books with the provider's records now", line);
  const auto key = std::make_shared<std::string>();
  add_key(now, line, *key);
  now.callback([key, &line] { reconcile(line, *key); });

  Command group = add_group(app, "drift", "Differences with the provider: on the account's own line, never on an investor");
  Command list = add_account_command(group, "list", "Open drift with size, first seen and next step", line);
  const auto all = std::make_shared<bool>(false);
  list.add_flag("--all", *all, "Resolved ones, too");
  list.callback([all, &line] {
    const OpenedJournal opened = open_journal(line.where);
    print_drifts(line, drifts_of(*opened.journal, opened.account, *all));
  });

  Command one = add_account_command(group, "resolve", "Give a drift to who has to carry it, or set a residual aside", line);
  const auto asked = std::make_shared<DriftAsked>();
  one.add_option("DRIFT", asked->drift, "Its number").required();
  one.add_option("--reason", asked->reason, "Why").required();
  one.add_option("--assign", asked->subscription, "The subscription that takes the quantity, or the cash");
  one.add_option("--investor", asked->investor, "The investor that takes a cash drift");
  one.add_flag("--pro-rata", asked->pro_rata, "All who hold the product take it, each by what they hold");
  one.add_option("--share", asked->shares, "SUBSCRIPTION=SIZE, signed as the drift is, for each who takes a part");
  one.add_option("--price", asked->price, "At which price; of cash in another currency: what one unit of it is worth");
  add_key(one, line, asked->key);
  one.callback([asked, &line] { resolve(line, *asked); });
}

}  // namespace tally
