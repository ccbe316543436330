// Recorded or generated bars, played to a running node as a feed would bring them.
#include <boost/json.hpp>
#include <algorithm>
#include <chrono>
#include <csignal>
#include <thread>

#include "app/commands/submit.hpp"
#include "app/commands/table_options.hpp"
#include "app/job/bar_moments.hpp"
#include "app/job/progress.hpp"
#include "messages/json.hpp"
#include "node/control/control_client.hpp"
#include "node/config/profile.hpp"

namespace tally {
namespace {

namespace json = boost::json;

struct PlayAsked {
  std::vector<std::string> bars;
  std::int64_t speed = 0;
  std::uint64_t count = 1'000'000;
  TableOptions words;
};

volatile std::sig_atomic_t interrupted = 0;

json::array to_json_bars(const std::vector<BarObserved>& bars) {
  json::array out;
  for (const BarObserved& bar : bars) out.push_back(to_json(Message(bar)));
  return out;
}

void play(const CommandLine& line, const PlayAsked& asked) {
  ControlClient node = running_node(data_directory(line.where), "start tallyd");
  node.about(line.where.account);
  const Profile profile = read_profile(profile_file(line.where.profile, data_directory(line.where).path, line.where.account));
  if (profile.clock != ClockChoice::bars)
    throw CommandFailed(exit_usage, "cannot replay price bars to a node that uses the system clock. Set `clock: bars` in its "
        "profile (configuration file).");
  if (!profile.venue_reach.address.empty())
    throw CommandFailed(exit_usage, "the venue runs as a separate process. Send it the bars with tally venue bars");
  const Time now{node.ask({{"op", "ping"}}).at("now").to_number<std::int64_t>()};
  const auto moments = job::moments_of(profile.products, asked.bars, asked.count, asked.words);
  const auto first =
      std::find_if(moments.begin(), moments.end(), [&](const auto& moment) { return moment.front().closed_at > now; });
  std::signal(SIGINT, [](int) { interrupted = 1; });
  job::Progress progress(stderr, on_terminal(), static_cast<std::size_t>(moments.end() - first), "time steps",
                         asked.speed > 0 ? 10 : 0);
  std::size_t shown = 0, bars = 0;
  Time last = now;
  for (auto moment = first; moment != moments.end() && !interrupted; ++moment) {
    if (asked.speed > 0 && shown > 0)
      std::this_thread::sleep_for(std::chrono::nanoseconds((moment->front().closed_at - last) / asked.speed));
    last = moment->front().closed_at;
    node.ask({{"op", "show"}, {"source", "play:bar-close"}, {"bars", to_json_bars(*moment)}});
    bars += moment->size();
    progress.reached(++shown);
  }
  progress.finish();
  const auto skipped = static_cast<std::size_t>(first - moments.begin());
  Table table({{"PLAYBACK"}, {"COUNT", true}});
  table.row({"bars played", std::to_string(bars)});
  table.row({"time steps played", std::to_string(shown)});
  table.row({"time steps skipped (before the node's time)", std::to_string(skipped)});
  print(line, json::object{{"moments", shown}, {"bars", bars}, {"skipped", skipped}, {"interrupted", interrupted != 0}}, table);
}

}  // namespace

void add_play_command(Command app, CommandLine& line) {
  Command command = add_account_command(
      app, "play",
      "Send recorded or synthetic price bars to a running node. The node treats the bars as a live feed: strategies evaluate "
          "them and "
      "the simulated venue fills orders against them.",
      line);
  command.example("tally play --bars BTC-USD=btc.csv --speed 60")
      .example("tally play --bars BTC-USD=generate:2000:5");
  const auto asked = std::make_shared<PlayAsked>();
  command.add_option("--bars", asked->bars,
                     "Bars to send: PRODUCT=FILE (CSV, optionally gzipped) or PRODUCT=generate:COUNT:SEED for synthetic bars. "
                     "May be repeated.")
      .required();
  command
      .add_option("--speed", asked->speed,
                  "Playback speed as a multiple of real time. At speed 60, one-minute bars arrive once per second (default: as "
                  "fast as possible)")
      .not_negative();
  command.add_option("--count", asked->count, "Maximum number of bars per product");
  add_table_options(command, asked->words);
  command.callback([asked, &line] { play(line, *asked); });
}

}  // namespace tally
