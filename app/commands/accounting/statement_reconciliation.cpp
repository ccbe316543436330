// `tally reconcile --statement FILE`: compares the account with a broker's statement, and can book the missing facts. A fact is a
// corporate action, or a payment that is not a trade.
#include "app/commands/accounting/statement_reconciliation.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <iostream>
#include <set>

#include "actors/treasury/treasury.hpp"
#include "app/commands/accounting/fact_import.hpp"
#include "node/storage/shard_reading.hpp"
#include "app/commands/submit.hpp"
#include "app/commands/table_options.hpp"
#include "app/noun_count.hpp"
#include "files/lots/statement_books.hpp"
#include "files/statements/comparison.hpp"
#include "files/tables/input_error.hpp"
#include "files/time_text.hpp"
#include "node/views/compared_books.hpp"

namespace tally {
namespace {

// A statement may cover several accounts of the broker, and ours is only one of them.
void select_broker_account(BrokerStatement& statement, const std::string& wanted) {
  std::set<std::string> accounts;
  const auto select = [&](auto& rows, auto account_of) {
    for (const auto& row : rows) accounts.insert(account_of(row));
    std::erase_if(rows,
                  [&](const auto& row) { return !wanted.empty() && !account_of(row).empty() && account_of(row) != wanted; });
  };
  const auto account_field = [](const auto& row) { return row.account; };
  select(statement.trades, [](const ImportedTrade& row) { return row.trade.key.account; });
  select(statement.facts, account_field);
  select(statement.actions, account_field);
  select(statement.opening, account_field);
  select(statement.reversals, [](const ImportedReversal& row) { return row.payment.account; });
  select(statement.cash, account_field);
  if (statement.positions) select(*statement.positions, account_field);
  accounts.erase("");
  if (wanted.empty() ? accounts.size() <= 1 : accounts.empty() || accounts.contains(wanted)) return;
  std::string list;
  for (const std::string& account : accounts) list += (list.empty() ? "" : ", ") + account;
  throw CommandFailed(exit_usage, "the statement covers these broker accounts: " + list + ". Select one with --broker-account.");
}

BrokerStatement statement_to_reconcile(const StatementReconciliationOptions& options) {
  if (options.file.empty()) throw CommandFailed(exit_usage, "--book, --map and --broker-account require --statement FILE.");
  if (!options.table.symbol.empty())
    throw CommandFailed(exit_usage, "--symbol cannot be used with --statement, because the whole account is compared.");
  try {
    BrokerStatement statement = read_statement_or_fills(options.file, options.table);
    select_broker_account(statement, options.broker_account);
    check_statement(statement, options.file);
    report_notes(statement, options.file, options.table);
    return statement;
  } catch (const InputError& error) {
    throw CommandFailed(exit_usage, error.what());
  }
}

StatementComparison compare_with_journal(const BrokerStatement& statement, const Journal& journal, Symbol account,
                                         const StatementReconciliationOptions& options) {
  const ComparedBooks books = books_for_period(journal, account, compared_period(statement));
  std::map<std::string, ProductId> symbols;
  for (const std::string& text : options.symbols) {
    const std::size_t equals = text.rfind('=');
    if (equals == std::string::npos) throw CommandFailed(exit_usage, "--map: '" + text + "' must have the form SYMBOL=PRODUCT.");
    const auto product = parsed<ProductId>(text.substr(equals + 1), "--map");
    if (!books.products.contains(product))
      throw CommandFailed(exit_usage,
                          "--map: the account has no product " + text.substr(equals + 1) + ". Add it to the profile.");
    symbols[text.substr(0, equals)] = product;
  }
  return compare_statement(statement, books, symbols);
}

struct StatementBooking {
  std::size_t booked = 0;
  std::map<std::size_t, std::string> denied;  // the reason, by line
};

template <class Body>
bool has_event_of(const EntryPtr& entry) {
  return std::ranges::any_of(entry->events, [](const Event& event) { return std::holds_alternative<Body>(event.body); });
}

// Returns the reason why the row was not booked, or an empty string on success.
std::string submit_statement_row(const CommandLine& line, NodeAccess& node, const Message& command) try {
  const auto answer = node.submit(command, line.producer());
  require_booked(answer, command);
  if (std::ranges::any_of(answer.cascade, has_event_of<FactRecorded>)) return {};
  if (std::ranges::any_of(answer.cascade, has_event_of<BookingHeld>))
    return "it needs a second operator's approval (see `tally transfer list`). Run this command again afterwards";
  return "the account has an equal fact or request already. See `tally fact list` and `tally transfer list`";
} catch (const Denied& denied) {
  return denied.what();
} catch (const BadRequest& refused) {
  return refused.what();
}

// Books the missing facts. If a corporate action or a reversal is denied, the product's later facts are skipped, because they may
// depend on it. For example, a dividend per share depends on an earlier split.
StatementBooking book_compared_facts(const CommandLine& line, NodeAccess& node, const StatementComparison& comparison) {
  StatementBooking booking;
  std::set<ProductId> blocked;
  const TreasuryState treasury = ShardReading(*node.journal(), node.account()).state<Treasury>(node.account());
  for (const ComparedFact& row : comparison.facts) {
    if (!row.is_bookable()) continue;
    if (blocked.contains(row.fact.product)) {
      booking.denied[row.line] = "an earlier corporate action or reversal of this product was not booked";
      continue;
    }
    const auto by = parsed<OperatorId>(line.by, "--by");
    const bool reverses = row.status == FactComparison::superseded;
    std::vector<Message> commands;
    if (reverses)
      commands.emplace_back(ReverseFact{key_or_fresh({}), by, row.number, "reversed in the broker's statement"});
    else
      for (const AccountFact& part : row.parts.empty() ? std::vector{row.fact} : row.parts)
        commands.emplace_back(BookFact{fact_import_key(treasury, part, 1, true), by, part});
    for (const Message& command : commands)
      if (std::string why = submit_statement_row(line, node, command); !why.empty()) booking.denied[row.line] = std::move(why);
    if (!booking.denied.contains(row.line)) ++booking.booked;
    if (booking.denied.contains(row.line) && (reverses || is_position_fact(row.fact.kind))) blocked.insert(row.fact.product);
  }
  return booking;
}

std::string compared_terms(const AccountFact& fact) {
  std::string text;
  const auto add = [&](const char* name, const auto& value) {
    if (value) text += (text.empty() ? "" : ", ") + (name + value->text());
  };
  if (fact.new_shares != 0) text = std::to_string(fact.new_shares) + " for " + std::to_string(fact.old_shares);
  if (!fact.into.text().empty()) text += " into " + std::string(fact.into.text());
  text += fact.symbol;
  add("amount ", fact.broker_amount);
  add("tax ", fact.broker_tax);
  add("fee ", fact.broker_fee);
  add("per share ", fact.per_unit);
  add("quantity ", fact.quantity);
  add("price ", fact.price);
  return fact.currency.empty() ? text : text + ' ' + fact.currency;
}

void print_comparison_json(const BrokerStatement& statement, const StatementComparison& comparison,
                           const StatementBooking& booking) {
  boost::json::array facts, amounts, unread, mismatches;
  for (const StatementMismatch& row : statement.mismatches)
    mismatches.push_back(boost::json::object{{"line", row.line}, {"text", row.text}});
  for (const ComparedFact& row : comparison.facts)
    facts.push_back(boost::json::object{{"line", row.line},
                                        {"status", shape::enumerator_name(row.status)},
                                        {"symbol", row.symbol},
                                        {"fact", state_json(row.fact)},
                                        {"note", row.note}});
  for (const ComparedAmount& row : comparison.amounts)
    amounts.push_back(boost::json::object{{"item", row.item},
                                          {"name", row.name},
                                          {"books", row.books},
                                          {"statement", row.statement},
                                          {"difference", row.difference},
                                          {"agrees", row.agrees}});
  for (const UnreadRow& row : statement.unread) unread.push_back(boost::json::object{{"line", row.line}, {"text", row.text}});
  print_json(
      boost::json::object{{"format", statement.format},
                          {"differences", comparison.differences() + statement.unread.size() + statement.mismatches.size()},
                          {"checked", statement.checked},
                          {"mismatches", std::move(mismatches)},
                          {"booked", booking.booked},
                          {"denied", booking.denied.size()},
                          {"facts", std::move(facts)},
                          {"amounts", std::move(amounts)},
                          {"unread", std::move(unread)}});
}

void print_comparison_tables(const StatementComparison& comparison) {
  Table facts({{"LINE", true}, {"DATE"}, {"KIND"}, {"SYMBOL"}, {"TERMS"}, {"STATUS"}, {"NOTE"}});
  for (const ComparedFact& row : comparison.facts)
    facts.row({row.line == 0 ? "" : std::to_string(row.line), iso_date(row.fact.effective_at),
               std::string(shape::enumerator_name(row.fact.kind)), row.symbol, compared_terms(row.fact),
               std::string(shape::enumerator_name(row.status)), row.note});
  Table amounts({{"ITEM"}, {"NAME"}, {"BOOKS", true}, {"STATEMENT", true}, {"DIFFERENCE", true}});
  for (const ComparedAmount& row : comparison.amounts)
    amounts.row({row.item, row.name, row.books, row.statement, row.agrees ? "" : row.difference});
  for (const Table* table : {&facts, &amounts}) {
    if (table->empty()) continue;
    table->print(std::cout, on_terminal());
    std::cout << '\n';
  }
}

}  // namespace

std::shared_ptr<const StatementReconciliationOptions> add_statement_reconciliation(Command reconcile) {
  const auto options = std::make_shared<StatementReconciliationOptions>();
  reconcile.add_option("--statement", options->file,
                       "Compare with this broker statement instead of querying the broker. Nothing is booked without --book.");
  reconcile.add_flag("--book", options->book, "Book the statement's dividends, splits and other facts that the account lacks.");
  reconcile.add_flag("--ignore-mismatches", options->ignore_mismatches,
                     "Book even if the statement disagrees with its own totals.");
  reconcile.add_option("--map", options->symbols, "SYMBOL=PRODUCT: the product of a symbol in the statement. May be repeated.");
  reconcile.add_option("--broker-account", options->broker_account, "The broker's account id, if the statement covers several.");
  add_table_options(reconcile, options->table);
  reconcile.example("tally reconcile --statement activity.csv");
  reconcile.example("tally reconcile --statement activity.csv --book");
  return options;
}

void reconcile_statement(const CommandLine& line, const StatementReconciliationOptions& options) {
  BrokerStatement statement = statement_to_reconcile(options);
  StatementComparison comparison;
  StatementBooking booking;
  const bool has_valid_rows = is_consistent(statement);
  bool refused = !has_valid_rows && !options.ignore_mismatches;
  const auto compare_first = [&](const Journal& journal, Symbol account) {
    comparison = compare_with_journal(statement, journal, account, options);
    refused = refused || (!comparison.unexplained_cash_balances.empty() && !options.ignore_mismatches);
  };
  if (options.book && !refused) {
    const auto node = open_account(line.where);
    compare_first(*node->journal(), node->account());
    if (!refused) {
      booking = book_compared_facts(line, *node, comparison);
      comparison = compare_with_journal(statement, *node->journal(), node->account(), options);
    }
  } else {
    const OpenedJournal opened = open_journal(line.where);
    compare_first(*opened.journal, opened.account);
  }
  std::ranges::copy(comparison.unexplained_cash_balances, std::back_inserter(statement.mismatches));
  for (ComparedFact& row : comparison.facts)
    if (const auto denied = booking.denied.find(row.line); denied != booking.denied.end()) row.note = denied->second;
  const std::size_t differences = comparison.differences() + statement.unread.size() + statement.mismatches.size();
  const auto bookable = static_cast<std::size_t>(std::ranges::count_if(comparison.facts, &ComparedFact::is_bookable));
  if (line.json) {
    print_comparison_json(statement, comparison, booking);
  } else {
    print_comparison_tables(comparison);
    if (options.book) std::cout << noun_count(booking.booked, "fact") << " booked.\n";
    if (!options.book && !refused && bookable > 0)
      std::cout << "Nothing was booked. Pass --book to book " << noun_count(bookable, "fact") << ".\n";
    if (differences == 0) std::cout << "The books agree with the statement.\n";
  }
  if (refused && has_valid_rows)
    throw CommandFailed(exit_differs,
                        "nothing was booked, because the statement's rows do not add up to its ending cash. Export it again with "
                        "all sections. To book its rows anyway, pass --ignore-mismatches");
  if (refused) throw CommandFailed(exit_differs, inconsistent_statement_text);
  if (!booking.denied.empty())
    throw CommandFailed(exit_denied,
                        noun_count(booking.denied.size(), "fact") + " could not be booked. The notes give the reasons.");
  if (differences > 0)
    throw CommandFailed(exit_differs, noun_count(differences, "difference") + " between the books and the statement.");
}

}  // namespace tally
