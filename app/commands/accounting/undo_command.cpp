// `tally undo`: lists recent bookings, and reverses one. It can also rebook a payment to another investor or value date.
#include "app/commands/accounting/undo_command.hpp"

#include <fmt/format.h>

#include "actors/treasury/bookings/booking_folds.hpp"
#include "actors/treasury/treasury.hpp"
#include "app/commands/investors/amendment_commands.hpp"
#include "app/commands/accounting/confirm_booking.hpp"
#include "app/commands/listing.hpp"
#include "app/commands/submit.hpp"
#include "files/time_text.hpp"
#include "node/core/remedies.hpp"
#include "node/operations/paper_returns.hpp"
#include "node/views/recent_bookings.hpp"

namespace tally {
namespace {

struct UndoOptions {
  std::string kind, reason, investor, to, date, key;
  std::uint64_t number = 0;
  std::size_t last = 20;
  bool dry_run = false;
  bool yes = false;
};

void list_recent_bookings(const CommandLine& line, const UndoOptions& options) {
  const OpenedJournal opened = open_journal(line.where);
  ShardReading reading(*opened.journal, opened.account);
  std::vector<RecentBooking> rows = recent_bookings(reading.state<Treasury>(opened.account), options.kind, options.investor);
  rows.resize(std::min(rows.size(), options.last));
  Listing listing(line, {{"KIND"}, {"NUMBER", true}, {"BOOKED"}, {"STATUS"}, {"DETAILS"}});
  for (const RecentBooking& row : rows)
    listing.row([&] { return state_json(row); },
                [&] {
                  return std::vector<std::string>{
                      std::string(shape::enumerator_name(row.kind)), std::to_string(row.number),
                      row.at == Time{} ? "" : iso_time(row.at), row.reversed ? "reversed" : "booked",
                      row.title + (row.transfer == 0 ? "" : " (transfer " + std::to_string(row.transfer) + ')')};
                });
  listing.end();
  if (!line.json && !rows.empty()) std::cout << "To reverse one: tally undo KIND NUMBER --reason TEXT\n";
}

// A paper funding is a withdrawal and a deposit. If the booking is one of them, returns the steps that remain to undo both.
std::string paper_funding_steps(const CommandLine& line, BookingId id) {
  if (id.kind != BookingKind::deposit && id.kind != BookingKind::withdrawal) return "";
  const auto node = open_account(line.where);
  const auto journal = node->journal();
  ShardReading reading(*journal, node->account());
  const TransfersState& transfers = reading.state<Transfers>(node->account());
  if (!transfers.is_paper) return "";
  const TreasuryState& treasury = reading.state<Treasury>(node->account());
  const Booking* booking = find_booking(treasury.bookings, id);
  if (!booking) return "";
  for (const auto& [serial, deposit] : treasury.bookings.kept) {
    if (deposit.id.kind != BookingKind::deposit || (id.kind == BookingKind::deposit && deposit.id != id)) continue;
    const Transfer* funding = funding_of(transfers, deposit.transfer);
    if (!funding || (deposit.id != id && funding->number != booking->transfer)) continue;
    const std::string name = "deposit " + std::to_string(deposit.id.number);
    std::string steps = "The money for " + name + " was taken from " + std::string(funding->investor.text()) + " on paper. ";
    if (deposit.reversed_by)
      steps += "To give it back, unless you already have, ";
    else if (deposit.id == id)  // its reversal waits for approval
      steps += "To give it back after the approval, ";
    else
      steps += fmt::format("To give it back, run `tally undo {} --reason 'funded by mistake'`, and then ", name);
    return with_options(steps + paper_return_step(treasury, funding->investor, funding->amount).terminal,
                        {std::string(line.where.data.value_or("")), line.where.account.value_or("")});
  }
  return "";
}

void undo_booking(const CommandLine& line, const UndoOptions& options) {
  if (options.number == 0) throw CommandFailed(exit_usage, "specify the booking's KIND and NUMBER. `tally undo` lists them.");
  if (!options.investor.empty())
    throw CommandFailed(exit_usage, "--investor only filters the list. A booking is reversed as a whole.");
  if (options.reason.empty() && !options.dry_run) throw CommandFailed(exit_usage, "--reason is required to reverse a booking.");
  ReverseBooking reversal{key_or_fresh(options.key),
                          parsed<OperatorId>(line.by, "--by"),
                          {},
                          options.number,
                          options.reason.empty() ? "dry run" : options.reason};
  boost::describe::enum_from_string(options.kind.c_str(), reversal.kind);
  Message command = reversal;
  if (!options.to.empty() || !options.date.empty()) {
    AmendBooks moved = dated_amendment(line, reversal.key, reversal.kind, options.date);
    moved.investor = parsed_if<InvestorId>(options.to, "--to").value_or(InvestorId{});
    moved.number = reversal.number;
    moved.reason = reversal.reason;
    command = std::move(moved);
  }
  if (options.dry_run) {
    const BookingPreview preview = preview_booking(line.where, command);
    return line.json ? print_json(state_json(preview)) : print_dry_run(preview);
  }
  const auto remaining_steps = [&] {
    return std::holds_alternative<ReverseBooking>(command) ? paper_funding_steps(line, {reversal.kind, reversal.number}) : "";
  };
  try {
    if (!options.yes && can_confirm(line)) confirm_booking(preview_booking(line.where, command));
    submit_and_print(line, command);
  } catch (const Denied& denied) {
    const bool is_sent =
        reversal.kind == BookingKind::withdrawal && std::string_view(denied.what()).starts_with("denied PAID_OUT");
    if (const std::string steps = is_sent ? remaining_steps() : ""; !steps.empty()) throw Denied("denied PAID_OUT: " + steps);
    throw;
  }
  if (line.json || reversal.kind != BookingKind::deposit) return;
  if (const std::string steps = remaining_steps(); !steps.empty()) std::cout << steps << ".\n";
}

}  // namespace

void add_undo_command(Command app, CommandLine& line) {
  Command command =
      add_account_command(app, "undo",
                          "Reverse a mistaken booking. Positions, lots, high-water marks, fees and returns are restored, or the "
                          "reversal is denied with its cause. Trades that a payment has caused are not reversed. Without a "
                          "NUMBER, the command lists recent bookings.",
                          line);
  command.example("tally undo")
      .example("tally undo deposit 3 --reason 'wrong investor'")
      .example("tally undo withdrawal 2 --to bob --reason 'paid to Bob'")
      .example("tally undo fact 7 --dry-run");
  const auto options = std::make_shared<UndoOptions>();
  command.add_option("KIND", options->kind, "Kind of booking. Splits, dividends, charges and settlements are facts.")
      .one_of({"deposit", "withdrawal", "fact", "drift", "fee", "opening"});
  command.add_option("NUMBER", options->number, "Number of the booking, as listed").within(1, INT64_MAX);
  command.add_option("--reason", options->reason, "Reason to record in the journal");
  command.add_investor_option(
      "--to", options->to,
      "Book the deposit or withdrawal to this investor instead, even if it was sent. Nothing is paid again.");
  command.add_option("--date", options->date, "Book the deposit or withdrawal with this value date instead, e.g. 2026-03-01");
  command.add_flag("--dry-run", options->dry_run, "Show the result, and record nothing");
  command.add_flag("--yes", options->yes, "Do not ask for confirmation in a terminal");
  command.add_option("--investor", options->investor, "List only this investor's bookings");
  add_last(command, options->last, "Number of bookings to list (default: 20)");
  add_key(command, line, options->key);
  command.callback([options, &line] {
    if (options->number == 0 && (options->reason + options->to + options->date).empty() && !options->dry_run)
      return list_recent_bookings(line, *options);
    undo_booking(line, *options);
  });
}

}  // namespace tally
