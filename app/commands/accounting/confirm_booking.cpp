#include "app/commands/accounting/confirm_booking.hpp"

#include <iostream>

#include "app/terminal_user.hpp"

namespace tally {
namespace {

void print_booking_preview(const BookingPreview& preview) {
  for (const std::string& text : preview.lines) std::cout << text << '\n';
  for (const std::string& question : preview.questions) std::cout << "Warning: " << question << ".\n";
}

}  // namespace

bool can_confirm(const CommandLine& line) { return !line.json && can_prompt() && on_terminal(); }

void confirm_booking(const BookingPreview& preview) {
  std::cout << "Nothing is recorded yet. The result would be:\n";
  print_booking_preview(preview);
  std::cout << "Record this? Type yes to confirm: " << std::flush;
  std::string answer;
  std::getline(std::cin, answer);
  if (answer != "yes") throw CommandFailed(exit_failed, "not confirmed. Nothing was recorded.");
}

void print_dry_run(const BookingPreview& preview) {
  std::cout << "Dry run. Nothing was recorded. The result would be:\n";
  print_booking_preview(preview);
}

}  // namespace tally
