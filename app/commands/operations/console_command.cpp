#include "app/commands/operations/console_command.hpp"

#include <unistd.h>

#include <csignal>
#include <iostream>

#include "actors/host/live/build_version.hpp"
#include "app/stop_signal.hpp"
#include "app/gateway/console/console.hpp"
#include "node/account/access/node_access.hpp"
#include "node/config/public_origin.hpp"
#include "node/core/control/control_client.hpp"
#include "node/core/failure.hpp"
#include "node/core/release_check.hpp"

namespace tally {
namespace {

struct ConsoleOptions {
  ConsoleSettings settings;
  std::string certificate, key;
};

// Empty if no node responds. The console then starts, and its status reports the cause.
std::string mismatch_with_node(const DataDirectory& data) try {
  constexpr int timeout_seconds = 3;
  const auto node = ControlClient::connect(data.socket(), timeout_seconds);
  return node ? release_mismatch("this console", build_version, node->release()) : "";
} catch (const Failure&) {
  return "";
}

void run(const CommandLine& line, ConsoleOptions options) {
  if (options.certificate.empty() != options.key.empty())
    throw CommandFailed(exit_usage, "--certificate and --certificate-key must be used together");
  for (const auto& folder : options.settings.data_files)
    if (std::error_code error; !std::filesystem::is_directory(folder, error))
      throw CommandFailed(exit_usage, "--data-files: " + folder.string() +
                                          " is not an accessible directory. Check the path and "
                                          "its permissions.");
  try {
    if (!options.settings.public_origin.empty())
      options.settings.public_origin = canonical_origin(options.settings.public_origin);
  } catch (const std::invalid_argument& error) {
    throw CommandFailed(exit_usage, std::string("--public-origin ") + error.what());
  }
  options.settings.certificate = options.certificate;
  options.settings.key = options.key;
  const DataDirectory data = data_directory(line.where);
  std::signal(SIGPIPE, SIG_IGN);
  if (const std::string mismatch = mismatch_with_node(data); !mismatch.empty()) throw CommandFailed(exit_failed, mismatch);
  [[maybe_unused]] const int niceness = ::nice(5);  // leaves CPU priority to the trading processes
  const StopSignal stop;
  const Console console(data, options.settings);
  std::cout << "Console for " << data.path.string() << ": " << console.url() << '\n';
  if (const std::string first = console.first_url(); !first.empty())
    std::cout << "There are no users yet. Open this one-time link on this machine to create the first operator:\n  " << first
              << '\n';
  std::cout << std::flush;
  stop.wait();
}

}  // namespace

void add_console_command(Command app, CommandLine& line) {
  Command command = add_command(app, "console", "Serve the web console and the HTTP API for a running node", line);
  command.example("tally console --data data")
      .example("tally console --data data --data-files /srv/prices")
      .example("tally console --data data --public-origin https://trade.example.com");
  const auto options = std::make_shared<ConsoleOptions>();
  command
      .add_option("--listen", options->settings.listen,
                  "HOST:PORT to listen on. The console uses TLS on any address other "
                  "than loopback.")
      .shows_default();
  command.add_option("--name", options->settings.names,
                     "Additional host name that browsers may use for this machine. May be repeated.");
  command.add_option(
      "--public-origin", options->settings.public_origin,
      "Address that users type into their browser if a reverse proxy serves the console, such as https://trade.example.com");
  command.add_option("--certificate", options->certificate, "TLS certificate in PEM format (default: generate one)");
  command.add_option("--certificate-key", options->key, "Private key for --certificate");
  command.add_option("--data-files", options->settings.data_files,
                     "Directory of data files that backtests started from the console may read. May be repeated.");
  command.callback([options, &line] { run(line, *options); });
}

}  // namespace tally
