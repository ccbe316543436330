// Imports a list of facts (corporate actions and non-trade payments). They are first previewed on an in-memory copy of the
// account, and booked only if none is denied.
#include "app/commands/accounting/fact_import.hpp"

#include <boost/json.hpp>
#include <iostream>
#include <set>

#include "actors/treasury/command_gate.hpp"
#include "actors/treasury/treasury.hpp"
#include "app/commands/submit.hpp"
#include "app/job/progress.hpp"
#include "app/noun_count.hpp"
#include "files/facts/minor_units.hpp"
#include "files/facts/price_adjustment.hpp"
#include "files/tables/product_name.hpp"
#include "node/account/admission/fact_holders.hpp"
#include "node/client/account_trial.hpp"
#include "node/client/accounting_answers.hpp"
#include "node/client/state_after.hpp"
#include "node/core/failure.hpp"

namespace tally {
namespace {

// Imports are limited, because the preview keeps every booking in memory and each fact reads all earlier ones.
constexpr std::size_t imported_facts_max = 10'000;

// Prints a progress line every 250 facts.
job::Progress fact_progress(std::size_t count, const char* unit) { return {stderr, false, count, unit, count / 250}; }

void prepare_imported_facts(std::vector<FactRow>& rows, const TreasuryState& treasury) {
  std::set<ProductId> adjusted;
  for (FactRow& row : rows) {
    AccountFact& fact = row.fact;
    const std::string where = "line " + std::to_string(row.line);
    if (row.split_adjusted) adjusted.insert(fact.product);
    if (fact.kind == FactKind::split && adjusted.contains(fact.product))
      throw CommandFailed(exit_usage,
                          where +
                              " is a split, and Yahoo adjusts earlier dividends for it. Write the amounts that were paid, "
                              "and rename the column Dividends to dividend.");
    if (const auto market = treasury.markets.find(fact.product); market != treasury.markets.end())
      convert_minor_units(fact, market->second.terms.currency.empty() ? treasury.currency : market->second.terms.currency);
  }
}

// Derives the outcome from the journal entries that the command caused (its cascade).
void read_fact_outcome(const CommandAnswer& answer, PreviewedFact& previewed) {
  FactShares shares;
  previewed.questions = answer.notes;
  for (const EntryPtr& entry : answer.cascade)
    for (const Event& event : entry->events) {
      if (std::holds_alternative<BookingHeld>(event.body)) previewed.outcome = FactOutcome::approval;
      shares.take(event.body);
      if (const auto* recorded = get_if<FactRecorded>(&event.body); recorded && previewed.outcome == FactOutcome::known)
        previewed.outcome = recorded->status == FactStatus::scheduled ? FactOutcome::schedule
                            : recorded->status == FactStatus::booked  ? FactOutcome::book
                                                                      : FactOutcome::confirm;
      if (const auto* denied = get_if<CommandDenied>(&event.body); denied && denied->key == previewed.key) {
        previewed.outcome = FactOutcome::denied;
        previewed.reason = std::string(denied->rule.text()) + ": " + denied->reason;
      }
    }
  previewed.broker_cash = shares.broker_cash();
}

void refuse_denied_facts(std::span<const PreviewedFact> facts) {
  const auto denied = std::ranges::find(facts, FactOutcome::denied, &PreviewedFact::outcome);
  if (denied == facts.end()) return;
  throw Denied("line " + std::to_string(denied->line) + " is denied (" + denied->reason +
               "). Nothing was booked. Correct or remove the line, then import again.");
}

void print_fact_preview(std::span<const PreviewedFact> facts) {
  constexpr const char* outcomes[] = {"new",
                                      "scheduled",
                                      "confirms a known fact",
                                      "already recorded",
                                      "DENIED ",
                                      "needs a second operator",
                                      "still waits for a second operator",
                                      "NOT BOOKED: an operator reversed it. To book it again, use tally fact"};
  Table table({{"LINE", true}, {"EFFECTIVE"}, {"KIND"}, {"PRODUCT"}, {"DETAILS"}, {"ACCOUNT CASH", true}, {"RESULT"}});
  for (const PreviewedFact& row : facts)
    table.row({std::to_string(row.line), fact_time_text(row.fact.effective_at), fact_kind_text(row.fact.kind),
               std::string(row.fact.product.text()), fact_details_text(row.fact),
               row.broker_cash == Money{} ? "" : money_for_people(row.broker_cash),
               outcomes[static_cast<std::size_t>(row.outcome)] + row.reason});
  table.print(std::cout, on_terminal());
  for (const PreviewedFact& row : facts)
    for (const std::string& question : row.questions) std::cout << "Warning, line " << row.line << ": " << question << ".\n";
}

bool is_new_fact(const PreviewedFact& row) {
  return row.outcome != FactOutcome::known && row.outcome != FactOutcome::waiting && row.outcome != FactOutcome::reversed;
}

Doubts doubts_about_new_facts(std::span<const PreviewedFact> facts) {
  Doubts doubts;
  for (const PreviewedFact& row : facts)
    for (const std::string& question : row.questions)
      if (is_new_fact(row)) doubts.push_back("in line " + std::to_string(row.line) + ", " + question);
  return doubts;
}

}  // namespace

// Derives an idempotency key from the fact's content, so that a second import is a retry. A numbered suffix gives a new key if an
// earlier approval request expired, or if a reversed fact is to be booked again.
IdempotencyKey fact_import_key(const TreasuryState& treasury, const AccountFact& fact, int occurrence, bool rebooks_reversed) {
  const std::string first = "import:" + std::to_string(digest_of(fact)) + ':' + std::to_string(occurrence);
  for (int attempt = 1;; ++attempt) {
    const IdempotencyKey key(attempt == 1 ? first : first + ':' + std::to_string(attempt));
    const IdempotencyStatus key_status = standing_of(treasury, BookFact{key, {}, fact});
    if (key_status != IdempotencyStatus::lapsed && (key_status != IdempotencyStatus::reversed || !rebooks_reversed)) return key;
  }
}

std::vector<PreviewedFact> preview_facts(const CommandLine& line, std::span<const FactRow> rows,
                                         std::vector<CommandAnswer>* answers) {
  if (rows.size() > imported_facts_max)
    throw CommandFailed(exit_usage, "the file has " + std::to_string(rows.size()) + " facts, and one import takes at most " +
                                        std::to_string(imported_facts_max) +
                                        ". Split it by date, and import the oldest part first.");
  job::Progress progress = fact_progress(rows.size(), "facts checked");
  const TreasuryState treasury = [&] {
    const OpenedJournal opened = open_journal(line.where);
    return ShardReading(*opened.journal, opened.account).state<Treasury>(opened.account);
  }();
  AccountDryRun trial(line.where);
  std::vector<PreviewedFact> previewed;
  std::map<std::uint64_t, int> repeats;
  for (const FactRow& row : rows) {
    const IdempotencyKey key = fact_import_key(treasury, row.fact, ++repeats[digest_of(row.fact)], answers != nullptr);
    CommandAnswer answer = trial.run(BookFact{key, parsed<OperatorId>(line.by, "--by"), row.fact});
    read_fact_outcome(answer, previewed.emplace_back(PreviewedFact{row.line, key, row.fact}));
    const IdempotencyStatus key_status = standing_of(treasury, BookFact{key, {}, row.fact});
    if (key_status == IdempotencyStatus::waiting) previewed.back().outcome = FactOutcome::waiting;
    if (key_status == IdempotencyStatus::reversed) previewed.back().outcome = FactOutcome::reversed;
    if (answers) answers->push_back(std::move(answer));
    progress.reached(previewed.size());
  }
  return previewed;
}

std::size_t book_facts(const CommandLine& line, std::span<const PreviewedFact> facts) {
  refuse_denied_facts(facts);
  std::unique_ptr<NodeAccess> node;
  std::size_t booked = 0, seen = 0;
  job::Progress progress = fact_progress(facts.size(), "facts recorded");
  for (const PreviewedFact& row : facts) {
    progress.reached(++seen);
    if (!is_new_fact(row)) continue;
    if (!node) node = open_account(line.where);
    const Message command = BookFact{row.key, parsed<OperatorId>(line.by, "--by"), row.fact};
    try {
      require_booked(node->submit(command, line.producer()), command);
    } catch (const Denied& denied) {
      throw Denied("line " + std::to_string(row.line) + " was " + denied.what() +
                   ". The account changed after the preview. The " +
                   "facts before that line are booked, and a second import skips them.");
    }
    ++booked;
  }
  return booked;
}

void import_facts(const CommandLine& line, std::span<const FactRow> rows, bool book) {
  const std::vector<PreviewedFact> facts = preview_facts(line, rows);
  const auto count = [&](FactOutcome outcome) {
    return static_cast<std::size_t>(std::ranges::count(facts, outcome, &PreviewedFact::outcome));
  };
  if (!line.json) print_fact_preview(facts);
  const bool books = book && count(FactOutcome::denied) == 0;
  if (books) settle_doubts(line, doubts_about_new_facts(facts));
  const std::size_t booked = books ? book_facts(line, facts) : 0;
  if (line.json) print_json(boost::json::object{{"booked", booked}, {"facts", state_json(facts)}});
  refuse_denied_facts(facts);
  if (line.json) return;
  const auto new_count = static_cast<std::size_t>(std::ranges::count_if(facts, is_new_fact));
  const std::size_t requested = book ? count(FactOutcome::approval) : 0;
  if (const std::size_t waiting = requested + count(FactOutcome::waiting); waiting > 0)
    std::cout << "A second operator must approve " << noun_count(waiting, "fact") << ". See tally transfer list.\n";
  if (new_count == 0)
    std::cout << "Nothing is new, so nothing was changed.\n";
  else if (book)
    std::cout << "Recorded " << noun_count(booked - requested, "fact") << ". See tally fact list.\n";
  else
    std::cout << "This is a preview. To record " << noun_count(new_count, "fact") << ", repeat the command with --book.\n";
}

std::vector<FactRow> read_imported_facts(const CommandLine& line, const std::string& argument, TableOptions options) try {
  const auto [product, file] = split_product_and_file(argument);
  options.product = product;
  const OpenedJournal opened = open_journal(line.where);
  const Zone zone = time_zone_for_dates(opened, "");
  std::vector<FactRow> rows = read_fact_file(file, options, [&](ProductId) { return zone; });
  const auto needs_product = [](const FactRow& row) { return lacks_product(row.fact); };
  if (!rows.empty() && std::ranges::all_of(rows, needs_product))
    throw Denied("the file names no product. Pass it as PRODUCT=" + file + ", or add a column named product.");
  prepare_imported_facts(rows, ShardReading(*opened.journal, opened.account).state<Treasury>(opened.account));
  return rows;
} catch (const ActionMismatch& mismatch) {
  throw CommandFailed(exit_usage, mismatch.what());
}

Zone time_zone_for_dates(const OpenedJournal& opened, const std::string& named) {
  const std::string name =
      named.empty() ? ShardReading(*opened.journal, opened.account).state<Treasury>(opened.account).time_zone : named;
  try {
    return Zone(name.empty() ? "UTC" : name);
  } catch (const ZoneError& error) {
    throw CommandFailed(exit_usage, std::string("--zone: ") + error.what());
  }
}

}  // namespace tally
