// Signals as people and programs word them: a command's options, or lines of JSON.
//
//   {"product_id": "SPY", "direction": 1, "stop_loss_ratio": 0.02}       and, where it is not the option's: "source", "key"
//   -> {"line": 1, "ok": true, "key": "...", "offset": 12, "repeated": false, "intents": ["ann-spy#3"], "orders": [],
//       "remarks": ["denied RULE: why"]}
//   -> {"line": 2, "ok": false, "code": 3, "error": "denied UNKNOWN_PRODUCT: ..."}
#pragma once

#include "app/commands/command_line.hpp"
#include "messages/signals.hpp"

namespace tally {

struct SignalOptions {
  std::string source, product, direction, stop, key;  // direction: long, flat, short, 1, 0 or -1
};

// Sends one signal, and prints the result. An unreadable stop ratio fails the command, but does not hold back an exit.
void send_one_signal(const CommandLine& line, const SignalOptions& asked);

// Sends the lines of `file`, of standard input where it is empty or "-", in order. Each is answered before the next is read; one
// that is refused does not hold up the others. Throws CommandFailed at the end where one was.
void send_signal_lines(const CommandLine& line, const std::string& file, const std::string& source);

}  // namespace tally
