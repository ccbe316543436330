// Backdated bookings and corrections: the --date option of booking commands, and `tally investor correct`.
#include "app/commands/investors/amendment_commands.hpp"

#include "market/calendar/zone.hpp"

namespace tally {

AmendBooks dated_amendment(const CommandLine& line, const IdempotencyKey& key, BookingKind kind, const std::string& date) try {
  return {
      .key = key, .by = parsed<OperatorId>(line.by, "--by"), .kind = kind, .date = date.empty() ? date : date_text(day_of(date))};
} catch (const ZoneError& error) {
  throw CommandFailed(exit_usage, std::string("--date: ") + error.what() + '.');
}

void add_investor_correct_command(Command group, CommandLine& line) {
  struct CorrectionOptions {
    std::string investor, mark, product, cost, reason, key;
    std::uint64_t lot = 0;
  };
  Command command = add_account_command(
      group, "correct",
      "Correct an imported high-water mark or the cost of an imported lot, even after trades. Fees and realized gains follow.",
      line);
  command.example("tally investor correct ann --high-water-mark 120000 --reason 'typing error'")
      .example("tally investor correct ann --product SPY --cost 412.50 --reason 'typing error'");
  const auto options = std::make_shared<CorrectionOptions>();
  command.add_option("INVESTOR", options->investor, "Investor's id or name").required();
  command.add_option("--high-water-mark", options->mark, "High-water mark on the day of the import");
  command.add_option("--product", options->product, "Product of the lot");
  command.add_option("--cost", options->cost, "Purchase price per unit, as it should have been in the table");
  command.add_option("--lot", options->lot, "Number of the lot, if several of this product were imported")
      .within(1, opening_rows_max);
  command.add_option("--reason", options->reason, "Reason to record in the journal").required();
  add_key(command, line, options->key);
  command.callback([options, &line] {
    if (options->mark.empty() == options->cost.empty() || options->product.empty() != options->cost.empty())
      throw CommandFailed(exit_usage, "pass either --high-water-mark, or --product and --cost.");
    AmendBooks correction = dated_amendment(line, key_or_fresh(options->key), BookingKind::opening, "");
    correction.investor = parsed<InvestorId>(options->investor, "INVESTOR");
    correction.reason = options->reason;
    if (!options->mark.empty()) correction.high_water_mark = parsed<Money>(options->mark, "--high-water-mark");
    correction.product = parsed_if<ProductId>(options->product, "--product").value_or(ProductId{});
    correction.cost = parsed_if<Price>(options->cost, "--cost");
    correction.lot = static_cast<std::uint32_t>(options->lot);
    submit_and_print(line, correction);
  });
}

}  // namespace tally
