#include "app/commands/brokers/venue_commands.hpp"

#include <poll.h>
#include <unistd.h>

#include <boost/json.hpp>
#include <chrono>
#include <csignal>
#include <iostream>
#include <map>
#include <thread>

#include "app/commands/table_options.hpp"
#include "app/job/bar_moments.hpp"
#include "app/job/progress.hpp"
#include "app/noun_count.hpp"
#include "app/stop_signal.hpp"
#include "node/config/profile.hpp"
#include "node/venue/bar_shower.hpp"
#include "node/venue/venue_process.hpp"
#include "persistence/atomic_file.hpp"

namespace tally {
namespace {

namespace json = boost::json;

struct VenueAsked {
  std::string listen = "127.0.0.1:0";
  bool unencrypted = false;
  std::string to;
  std::vector<std::string> bars;
  std::int64_t speed = 0;
  std::uint64_t count = 1'000'000;
  TableOptions words;
  std::string timeframe;
};

DataDirectory venue_directory(const CommandLine& line) {
  if (!line.where.data)
    throw CommandFailed(exit_usage, "--data is required. The venue needs its own data directory, separate from the node's.");
  return {*line.where.data};
}

std::filesystem::path profile_of_venue(const CommandLine& line) {
  try {
    return profile_file(line.where.profile, line.where.data);
  } catch (const ProfileError& error) {
    throw CommandFailed(exit_usage, error.what());
  }
}

Profile venue_profile(const CommandLine& line) {
  try {
    return read_profile(profile_of_venue(line));
  } catch (const ProfileError& error) {
    throw CommandFailed(exit_usage, error.what());
  }
}

void run(const CommandLine& line, const VenueAsked& asked) {
  const DataDirectory data = venue_directory(line);
  std::signal(SIGPIPE, SIG_IGN);   // its log may go through a pipe whose reader ends
  const StopSignal stop;
  const VenueProcess venue(data, venue_profile(line), asked.listen, asked.unencrypted);
  keep_profile(data, profile_of_venue(line));
  if (line.json) print_json(json::object{{"venue", venue.shard().text()}, {"address", venue.address()}, {"pid", ::getpid()}});
  else std::cout << venue.shard().text() << " listens on " << venue.address() << '\n';
  std::cout.flush();
  while (!stop.asked()) ::poll(nullptr, 0, 500);
}

std::string address_of(const CommandLine& line, const VenueAsked& asked) {
  if (!asked.to.empty()) return asked.to;
  const auto file = venue_address_file(venue_directory(line));
  if (!std::filesystem::exists(file))
    throw CommandFailed(exit_not_found, "no venue is running on this data directory. Start one with `tally venue run`.");
  return read_file(file);
}

void show_bars(const CommandLine& line, const VenueAsked& asked) {
  BarShower venue(address_of(line, asked));
  const job::Playback playback =
      job::read_playback(venue_profile(line).products, asked.bars, {asked.count, asked.words, asked.timeframe});
  const std::vector<job::Moment>& moments = playback.steps;
  if (!playback.actions.empty())
    std::cerr << "warning: the splits and dividends in these files are not booked. Book them in each account with `tally fact`\n";
  const StopSignal stop;
  job::Progress progress(stderr, on_terminal(), moments.size(), "time steps", asked.speed > 0 ? 10 : 0);
  std::size_t shown = 0, count = 0;
  for (const job::Moment& moment : moments) {
    if (stop.asked()) break;
    if (shown > 0 && asked.speed > 0)
      std::this_thread::sleep_for(
          std::chrono::nanoseconds((moment.front().closed_at - moments[shown - 1].front().closed_at) / asked.speed));
    venue.play(moment, playback.quotes_of(moment), "bars:bar-close", playback.lacks_product(moment));
    count += moment.size();
    progress.reached(++shown);
  }
  progress.finish();
  Table table({{"SENT"}, {"", true}});
  table.row({"timestamps", std::to_string(shown)});
  table.row({"bars", std::to_string(count)});
  print(line, json::object{{"moments", shown}, {"bars", count}, {"interrupted", shown < moments.size()}}, table);
}

void audit(const CommandLine& line) {
  const VenueAudit audit = audit_of(venue_directory(line));
  if (line.json) {
    std::cout << to_json_text(audit) << '\n';
  } else {
    Table orders({{"ORDER"},
                  {"ACCOUNT"},
                  {"PRODUCT"},
                  {"SIDE"},
                  {"QUANTITY", true},
                  {"FILLED", true},
                  {"AVG PRICE", true},
                  {"RESPONSE"},
                  {"ARRIVALS", true},
                  {"FENCED", true}});
    std::map<ClientOrderId, Money> paid;
    for (const AuditedExecution& execution : audit.executions)
      paid[execution.order] += notional(execution.price, execution.quantity);
    const auto average = [&](const AuditedOrder& order) {
      if (order.filled == Quantity{}) return std::string("-");
      return Price::from_units(static_cast<std::int64_t>(paid[order.order].units() / order.filled.units())).text();
    };
    for (const AuditedOrder& order : audit.orders)
      orders.row({std::string(order.order.text()), std::string(order.account.text()), std::string(order.product.text()),
                  order.side == Side::buy ? "buy" : "sell", order.quantity.text(), order.filled.text(), average(order),
                  order.answer.empty() ? "never accepted" : order.answer, std::to_string(order.arrivals),
                  std::to_string(order.fenced)});
    orders.print(std::cout, on_terminal());
    Table positions({{"ACCOUNT"}, {"PRODUCT"}, {"POSITION", true}});
    for (const AuditedPosition& position : audit.positions)
      positions.row({std::string(position.account.text()), std::string(position.product.text()), position.quantity.text()});
    std::cout << '\n';
    positions.print(std::cout, on_terminal());
    std::cout << '\n'
              << noun_count(audit.orders.size(), "order") << ", " << noun_count(audit.executions.size(), "execution") << ", "
              << noun_count(audit.arrived_again.size(), "duplicate order") << ", " << noun_count(audit.logins, "login")
              << " (" << audit.kicks << " replaced an active session)\n";
  }
  if (!audit.arrived_again.empty())
    throw CommandFailed(exit_differs, "the venue received the same order more than once (see the ARRIVALS column). This is a "
                        "bug. Please report it.");
}

}  // namespace

void add_venue_commands(Command app, CommandLine& line) {
  Command group = add_group(app, "venue",
                            "Run a simulated venue as a separate process. Accounts connect to the venue over TCP, as they would "
                            "to a broker.");
  group.example("tally venue run --data venue --listen 127.0.0.1:7470 --profile profile.yaml");
  const auto asked = std::make_shared<VenueAsked>();

  Command running =
      add_command(group, "run",
                  "Run the simulated venue defined in a profile, until SIGTERM or Ctrl-C. The venue needs its own data "
                      "directory.", line);
  running.example("tally venue run --data venue --listen 127.0.0.1:7470 --profile profile.yaml");
  running.add_option("--listen", asked->listen,
                     "HOST:PORT to listen on. Port 0 picks a free port, which is written to the file `address` in the data "
                     "directory.").shows_default();
  running.add_flag("--unencrypted-simulated", asked->unencrypted,
                   "Allow listening on a non-loopback address, without encryption or authentication. Use this option only with "
                       "simulated money.");
  running.callback([asked, &line] { run(line, *asked); });

  Command shown =
      add_command(group, "bars",
                  "Send bars to a running venue. The venue fills orders against the bars and forwards the bars to the "
                      "accounts.", line);
  shown.example("tally venue bars --data venue --bars BTC-USD=generate:2000:5 --speed 600");
  shown.add_option("--bars", asked->bars,
                   "Bars to send: PRODUCT=FILE (CSV, optionally gzipped) or PRODUCT=generate:COUNT:SEED for synthetic bars. May "
                   "be repeated.")
      .required();
  shown.add_option("--to", asked->to, "HOST:PORT of the venue (default: the address stored in --data)");
  shown
      .add_option("--speed", asked->speed,
                  "Playback speed as a multiple of real time. At speed 60, one-minute bars arrive once per second (default: as "
                  "fast as possible)")
      .not_negative();
  shown.add_option("--count", asked->count, "Maximum number of bars per product");
  shown.add_option("--timeframe", asked->timeframe, "Length of the files' bars, e.g. 1h or 1d (default: inferred, or else 1m)");
  add_table_options(shown, asked->words);
  shown.callback([asked, &line] { show_bars(line, *asked); });

  Command audited = add_command(
      group, "audit",
      "Print the venue's own record of orders and positions. Exits with code 6 if the venue received a duplicate order.", line);
  audited.example("tally venue audit --data venue");
  audited.callback([&line] { audit(line); });
}

}  // namespace tally
