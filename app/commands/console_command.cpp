#include "app/commands/console_command.hpp"

#include <poll.h>
#include <unistd.h>

#include <csignal>
#include <iostream>

#include "app/stop_signal.hpp"
#include "gateway/console/console.hpp"
#include "node/access/node_access.hpp"

namespace tally {
namespace {

struct ConsoleOptions {
  ConsoleSettings settings;
  std::string certificate, key;
};

void run(const CommandLine& line, ConsoleOptions asked) {
  if (asked.certificate.empty() != asked.key.empty())
    throw CommandFailed(exit_usage, "--certificate and --certificate-key belong together");
  for (const auto& folder : asked.settings.data_files)
    if (!std::filesystem::is_directory(folder))
      throw CommandFailed(exit_usage, "--data-files: there is no folder " + folder.string());
  asked.settings.certificate = asked.certificate;
  asked.settings.key = asked.key;
  const DataDirectory data = data_directory(line.where);
  std::signal(SIGPIPE, SIG_IGN);
  [[maybe_unused]] const int less = ::nice(5);  // whoever trades goes first
  const StopSignal stop;
  const Console console(data, asked.settings);
  std::cout << "The console of " << data.path.string() << ": " << console.url() << '\n';
  if (const std::string first = console.first_url(); !first.empty())
    std::cout << "Nobody gets in yet. Make the first operator there, once, on this machine:\n  " << first << '\n';
  std::cout << std::flush;
  while (!stop.asked()) ::poll(nullptr, 0, 200);
}

}  // namespace

void add_console_command(Command app, CommandLine& line) {
  Command command =
      add_command(app, "console", "See and steer the accounts of a running node from a browser, or by programs", line);
  const auto asked = std::make_shared<ConsoleOptions>();
  command.add_option("--listen", asked->settings.listen, "HOST:PORT; beyond this machine it speaks TLS").shows_default();
  command.add_option("--name", asked->settings.names,
                     "By which browsers call this machine, beside its own names; may be repeated");
  command.add_option("--certificate", asked->certificate, "Your own certificate, as PEM (default: one is made)");
  command.add_option("--certificate-key", asked->key, "Its key");
  command.add_option("--data-files", asked->settings.data_files,
                     "A folder whose files backtests that are started there may read; may be repeated");
  command.callback([asked, &line] { run(line, *asked); });
}

}  // namespace tally
