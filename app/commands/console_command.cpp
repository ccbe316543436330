#include "app/commands/console_command.hpp"

#include <unistd.h>

#include <csignal>
#include <iostream>

#include "app/stop_signal.hpp"
#include "app/gateway/console/console.hpp"
#include "node/account/access/node_access.hpp"
#include "node/config/public_origin.hpp"

namespace tally {
namespace {

struct ConsoleOptions {
  ConsoleSettings settings;
  std::string certificate, key;
};

void run(const CommandLine& line, ConsoleOptions asked) {
  if (asked.certificate.empty() != asked.key.empty())
    throw CommandFailed(exit_usage, "--certificate and --certificate-key must be used together");
  for (const auto& folder : asked.settings.data_files)
    if (std::error_code error; !std::filesystem::is_directory(folder, error))
      throw CommandFailed(exit_usage, "--data-files: " + folder.string() +
                                          " is not an accessible directory. Check the path and "
                                          "its permissions.");
  try {
    if (!asked.settings.public_origin.empty()) asked.settings.public_origin = canonical_origin(asked.settings.public_origin);
  } catch (const std::invalid_argument& error) {
    throw CommandFailed(exit_usage, std::string("--public-origin ") + error.what());
  }
  asked.settings.certificate = asked.certificate;
  asked.settings.key = asked.key;
  const DataDirectory data = data_directory(line.where);
  std::signal(SIGPIPE, SIG_IGN);
  [[maybe_unused]] const int less = ::nice(5);  // whoever trades goes first
  const StopSignal stop;
  const Console console(data, asked.settings);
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
  const auto asked = std::make_shared<ConsoleOptions>();
  command
      .add_option("--listen", asked->settings.listen,
                  "HOST:PORT to listen on. The console uses TLS on any address other "
                  "than loopback.")
      .shows_default();
  command.add_option("--name", asked->settings.names,
                     "Additional host name that browsers may use for this machine. May be repeated.");
  command.add_option(
      "--public-origin", asked->settings.public_origin,
      "Address that users type into their browser if a reverse proxy serves the console, such as https://trade.example.com");
  command.add_option("--certificate", asked->certificate, "TLS certificate in PEM format (default: generate one)");
  command.add_option("--certificate-key", asked->key, "Private key for --certificate");
  command.add_option("--data-files", asked->settings.data_files,
                     "Directory of data files that backtests started from the console may read. May be repeated.");
  command.callback([asked, &line] { run(line, *asked); });
}

}  // namespace tally
