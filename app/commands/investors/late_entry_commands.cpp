// `tally subscription mismatches`, `enter` and `accept`. They handle subscriptions that failed to open a position on a signal (a
// missed entry).
#include "app/commands/investors/late_entry_commands.hpp"

#include <thread>

#include "actors/subscription/resize.hpp"
#include "app/commands/listing.hpp"
#include "app/commands/submit.hpp"
#include "files/time_text.hpp"
#include "messages/codes.hpp"
#include "messages/shape.hpp"
#include "messages/order_obstacle.hpp"
#include "node/core/failure.hpp"
#include "node/operations/position_gaps.hpp"
#include "node/operations/status_fold.hpp"

namespace tally {
namespace {

constexpr std::chrono::seconds late_entry_timeout{10};
constexpr std::chrono::milliseconds late_entry_poll_interval{200};

struct LateEntryOptions {
  std::string subscription, source, product, key;
  std::int64_t wait_s = late_entry_wait_ms_default / 1'000;
};

void list_mismatches(const CommandLine& line) {
  const OpenedJournal opened = open_journal(line.where);
  ShardReading reading(*opened.journal, opened.account);
  const std::vector<PositionMismatch> rows = position_mismatches(reading);
  if (line.json) return print_json(mismatches_json(rows));
  if (rows.empty()) {
    std::cout << "Every subscription follows its source.\n";
    return;
  }
  Table table({{"SUBSCRIPTION"}, {"SOURCE"}, {"PRODUCT"}, {"SIGNAL"}, {"POSITION", true}, {"STATUS"}, {"EXPIRES"}, {"REASON"}});
  for (const PositionMismatch& row : rows) {
    const char* direction = row.source_direction.value > 0 ? "long" : row.source_direction.value < 0 ? "short" : "flat";
    table.row({std::string(row.subscription.text()), std::string(row.source.text()), std::string(row.product.text()), direction,
               row.position.text(), std::string(shape::enumerator_name(row.status)),
               row.expires_at ? iso_time(*row.expires_at) : "", std::string(row.rule.text()) + ": " + row.reason});
  }
  table.print(std::cout, on_terminal());
}

// Returns the subscriptions that missed an entry of --source in --product. `tally status` lists them as one ENTRY_MISSED problem.
std::vector<SubscriptionId> missed_subscriptions(NodeAccess& node, const LateEntryOptions& options) {
  const auto journal = node.journal();
  ShardReading reading(*journal, node.account());
  StatusProjection fold;
  fold.advance(*journal, node.account());
  std::vector<SubscriptionId> names;
  for (const PositionGap& gap : position_gaps(reading, node.account(), position_mismatches(reading), fold.facts().attempts))
    if (gap.kind == GapKind::missed_entry && gap.row.source.text() == options.source && gap.row.product.text() == options.product)
      names.push_back(gap.row.subscription);
  if (names.empty())
    throw NotFound("no entry of " + options.source + " in " + options.product +
                   " was missed. See `tally subscription mismatches`");
  return names;
}

using LateEntryKeys = std::map<SubscriptionId, IdempotencyKey>;

// Waits for the broker's responses, and returns the entries that are still incomplete. Entries superseded by a later signal are
// omitted.
std::vector<PositionMismatch> incomplete_entries(NodeAccess& node, const LateEntryKeys& keys) {
  const auto is_undecided = [](const PositionMismatch& row) {
    return row.status != MismatchStatus::missed && row.rule.text() != order_obstacle::market_closed &&
           row.rule != Code::DAILY_LOSS_PAUSE && !wishes::is_halt(row.rule);
  };
  const auto deadline = std::chrono::steady_clock::now() + late_entry_timeout;
  for (;; std::this_thread::sleep_for(late_entry_poll_interval)) {
    const auto journal = node.journal();
    ShardReading reading(*journal, node.account());
    std::vector<PositionMismatch> rows = position_mismatches(reading);
    std::erase_if(rows, [&](const PositionMismatch& row) {
      const auto& signal = reading.state<Subscription>(row.subscription.symbol()).heard;
      return !keys.contains(row.subscription) || !signal || signal->key != keys.at(row.subscription);
    });
    for (PositionMismatch& row : rows)
      row = missed_reversal(reading.state<Subscription>(row.subscription.symbol()), row).value_or(row);
    if (!node.venue().empty() || std::ranges::none_of(rows, is_undecided) || std::chrono::steady_clock::now() >= deadline)
      return rows;
  }
}

// Enters late, or accepts the missed entries. A denial for one subscription does not stop the others.
void decide_missed_entries(const CommandLine& line, const LateEntryOptions& options, bool accept) {
  const bool is_named = !options.subscription.empty();
  if (is_named != options.source.empty() || is_named != options.product.empty())
    throw CommandFailed(exit_usage, "pass either a subscription's NAME, or both --source and --product.");
  const IdempotencyKey key = key_or_fresh(options.key);
  EnterLate command{key, parsed<OperatorId>(line.by, "--by"), {}, options.wait_s * 1'000};
  command.accept = accept;
  const auto node = open_account(line.where);
  LateEntryKeys sent;
  std::string failures;
  const auto fail = [&](SubscriptionId name, const std::string& reason) {
    failures.append(failures.empty() ? "" : "\n").append(name.text()).append(": ").append(reason);
  };
  for (const SubscriptionId name :
       is_named ? std::vector{parsed<SubscriptionId>(options.subscription, "NAME")} : missed_subscriptions(*node, options)) {
    command.subscription = name;
    if (!is_named) command.key = IdempotencyKey("late-" + std::to_string(fingerprint_of(ScopedKey{name.symbol(), key})));
    try {
      submit_and_print(line, *node, command);
      if (!accept) sent.emplace(name, command.key);
      if (accept && !line.json) std::cout << "Accepted the missed entry of " << name.text() << ".\n";
    } catch (const Denied& denial) {
      if (is_named) throw;
      fail(name, denial.what());
    }
  }
  for (const PositionMismatch& row : incomplete_entries(*node, sent)) {
    if (row.status == MismatchStatus::missed)
      fail(row.subscription, "the entry failed with " + std::string(row.rule.text()) + ": " + row.reason);
    else
      (line.json ? std::cerr : std::cout) << "The entry of " << row.subscription.text() << " is still pending: " << row.reason
                                          << ". The node keeps trying"
                                          << (row.expires_at ? " until " + iso_time(*row.expires_at) : "")
                                          << ". See `tally subscription mismatches`.\n";
  }
  if (!failures.empty()) throw Denied(failures);
}

std::shared_ptr<LateEntryOptions> add_missed_entry_options(Command command, CommandLine& line, bool accept) {
  auto options = std::make_shared<LateEntryOptions>();
  command.add_option("NAME", options->subscription, "Subscription name, or GROUP.PRODUCT for a member of a group");
  command.add_option("--source", options->source, "Instead of NAME: every subscription that has missed an entry of this source");
  command.add_option("--product", options->product, "With --source: the product of that entry");
  add_key(command, line, options->key);
  command.callback([options, accept, &line] { decide_missed_entries(line, *options, accept); });
  return options;
}

}  // namespace

void add_late_entry_commands(Command group, CommandLine& line) {
  add_account_command(group, "mismatches",
                      "List subscriptions whose position differs from their source's direction, with the reason", line)
      .example("tally subscription mismatches")
      .callback([&line] { list_mismatches(line); });

  Command enter = add_account_command(
      group, "enter",
      "Enter late, in the source's current direction. Use it after a missed or partial entry, for an investor "
      "who joins during a trend, or to add newly allotted capital to an open position. "
      "The entry is sized at the current price, and all risk limits apply. Exits with code 3 if it is "
      "denied or rejected.",
      line);
  enter.example("tally subscription enter ann-btc");
  const auto options = add_missed_entry_options(enter, line, false);
  enter.add_option("--wait", options->wait_s, "Seconds for which the entry may be pending. A group's member waits four days.")
      .within(0, entry_wait_ms_max / 1'000)
      .shows_default();

  Command accept = add_account_command(
      group, "accept",
      "Accept a missed or partial entry, or a refused trade of a deposit or a rebalance, so that the status no longer lists it. "
      "A missed exit cannot be accepted.",
      line);
  accept.example("tally subscription accept ann-btc").example("tally subscription accept --source trend --product SPY");
  add_missed_entry_options(accept, line, true);
}

}  // namespace tally
