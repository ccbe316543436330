#include "app/commands/late_entry_commands.hpp"

#include "app/commands/listing.hpp"
#include "app/commands/submit.hpp"
#include "files/time_text.hpp"
#include "messages/shape.hpp"
#include "node/views/position_mismatches.hpp"

namespace tally {
namespace {

struct LateEntryOptions {
  std::string subscription, key;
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

}  // namespace

void add_late_entry_commands(Command group, CommandLine& line) {
  add_account_command(group, "mismatches",
                      "List subscriptions whose position differs from their source's direction, with the reason", line)
      .example("tally subscription mismatches")
      .callback([&line] { list_mismatches(line); });

  Command enter =
      add_account_command(group, "enter",
                          "Enter late, in the source's current direction. Use it after a missed entry, or for an investor "
                          "who joins during a trend. The entry is sized at the current price, and all risk limits apply.",
                          line);
  enter.example("tally subscription enter ann-btc");
  const auto options = std::make_shared<LateEntryOptions>();
  enter.add_option("NAME", options->subscription, "Subscription name, or GROUP.PRODUCT for a member of a group").required();
  enter.add_option("--wait", options->wait_s, "Seconds for which the entry may be pending. A group's member waits four days.")
      .within(0, entry_wait_ms_max / 1'000)
      .shows_default();
  add_key(enter, line, options->key);
  enter.callback([options, &line] {
    submit_and_print(line, EnterLate{key_or_fresh(options->key), parsed<OperatorId>(line.by, "--by"),
                                     parsed<SubscriptionId>(options->subscription, "NAME"), options->wait_s * 1'000});
  });
}

}  // namespace tally
