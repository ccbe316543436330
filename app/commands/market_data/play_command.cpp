// Recorded or generated bars, played to a running node as a feed would bring them.
#include <boost/json.hpp>
#include <algorithm>
#include <chrono>
#include <csignal>
#include <iostream>
#include <thread>

#include "app/commands/market_data/played_actions.hpp"
#include "app/commands/submit.hpp"
#include "app/commands/table_options.hpp"
#include "app/job/bar_moments.hpp"
#include "app/job/progress.hpp"
#include "files/time_text.hpp"
#include "messages/json.hpp"
#include "node/core/control/control_client.hpp"
#include "node/config/profile.hpp"

namespace tally {
namespace {

namespace json = boost::json;

struct PlayAsked {
  std::vector<std::string> bars;
  std::int64_t speed = 0;
  std::uint64_t count = 1'000'000;
  TableOptions words;
  std::string timeframe, adjusted, until;
};

volatile std::sig_atomic_t interrupted = 0;

json::object show_request(const job::Playback& playback, const job::Moment& step) {
  json::array bars, quotes, products;
  for (const BarObserved& bar : step) bars.push_back(to_json(Message(bar)));
  for (const BarQuoted& quoted : playback.quotes_of(step)) quotes.push_back(to_json(Message(quoted)));
  json::object request{{"op", "show"}, {"source", "play:bar-close"}, {"bars", std::move(bars)}};
  if (!quotes.empty()) request["quotes"] = std::move(quotes);
  if (!playback.lacks_product(step)) return request;
  for (const ProductId product : playback.products) products.emplace_back(product.text());
  request["closes_step_of"] = std::move(products);
  return request;
}

job::PlaybackOptions playback_options(const PlayAsked& asked) {
  job::PlaybackOptions options{asked.count, asked.words, asked.timeframe};
  if (!asked.adjusted.empty() && !boost::describe::enum_from_string(asked.adjusted.c_str(), options.adjusted.emplace()))
    throw CommandFailed(exit_usage, "--adjusted: '" + asked.adjusted + "' is not one of none, splits, all");
  return options;
}

Time playback_end(const std::string& until) {
  try {
    return until.empty() ? Time{INT64_MAX} : time_of_iso(until.size() == 10 ? until + "T00:00:00Z" : until);
  } catch (const TimeError& error) {
    throw CommandFailed(exit_usage, std::string("--until: ") + error.what());
  }
}

// `next` is the close of the first bar after the account's time, if there is one.
std::string empty_playback_reason(Time now, std::optional<Time> next) {
  if (next) return "The next bar closes at " + iso_time(*next) + ", which is after the chosen end. Choose a later end.";
  return "No bar closes after the account's time, " + iso_time(now) + ", and its clock cannot be set back. Load newer prices.";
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
  const job::Playback playback = job::read_playback(profile.products, asked.bars, playback_options(asked));
  const std::vector<job::Moment>& moments = playback.steps;
  const auto first =
      std::find_if(moments.begin(), moments.end(), [&](const auto& moment) { return moment.front().closed_at > now; });
  const Time until = playback_end(asked.until);
  const auto end = std::find_if(first, moments.end(), [&](const auto& moment) { return moment.front().closed_at > until; });
  PlayedActions actions(line, node, playback.actions);
  if (first != moments.begin()) actions.skip_before(std::prev(first)->front().closed_at);
  std::signal(SIGINT, [](int) { interrupted = 1; });
  job::Progress progress(stderr, on_terminal(), static_cast<std::size_t>(end - first), "time steps",
                         asked.speed > 0 ? 10 : 0);
  std::size_t shown = 0, bars = 0;
  Time last = now;
  for (auto moment = first; moment != end && !interrupted; ++moment) {
    if (asked.speed > 0 && shown > 0)
      std::this_thread::sleep_for(std::chrono::nanoseconds((moment->front().closed_at - last) / asked.speed));
    last = moment->front().closed_at;
    actions.book_before(last);
    node.ask(show_request(playback, *moment));
    bars += moment->size();
    progress.reached(++shown);
  }
  progress.finish();
  const auto skipped = static_cast<std::size_t>(first - moments.begin());
  Table table({{"PLAYBACK"}, {"COUNT", true}});
  table.row({"bars played", std::to_string(bars)});
  table.row({"time steps played", std::to_string(shown)});
  table.row({"time steps skipped (before the node's time)", std::to_string(skipped)});
  json::object result{{"moments", shown}, {"bars", bars}, {"skipped", skipped}, {"interrupted", interrupted != 0}};
  if (!playback.actions.empty()) {
    table.row({"splits and dividends booked", std::to_string(actions.booked())});
    result["actions"] = actions.booked();
  }
  std::string reason;
  if (first == end) {
    reason = empty_playback_reason(now, first == moments.end() ? std::nullopt : std::optional(first->front().closed_at));
    result["reason"] = reason;
  }
  print(line, result, table);
  if (!reason.empty() && !line.json) std::cerr << reason << '\n';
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
  command.add_option("--until", asked->until, "Play only bars that close at or before this UTC time, e.g. 2024-02-01");
  command.add_option("--timeframe", asked->timeframe, "Length of the files' bars, e.g. 1h or 1d (default: inferred, or else 1m)");
  command.add_option("--adjusted", asked->adjusted,
                     "The corporate actions that the prices are already adjusted for: none, splits or all. These are not booked "
                     "again (default: inferred)");
  add_table_options(command, asked->words);
  command.callback([asked, &line] { play(line, *asked); });
}

}  // namespace tally
