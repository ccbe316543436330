// Sends signals that are given as command-line options or as JSON lines. A line may also have the fields "key" and "source",
// which overrides --source. An example request, with a success and a failure response:
//
//   {"product_id": "SPY", "direction": 1, "stop_loss_ratio": 0.02}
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
void send_one_signal(const CommandLine& line, const SignalOptions& options);

// Sends the lines of `file` in order. If `file` is empty or "-", it reads standard input. Each response is printed before the
// next line is read. A refused line does not stop the others, but causes CommandFailed at the end.
void send_signal_lines(const CommandLine& line, const std::string& file, const std::string& source);

}  // namespace tally
