// The options, progress and output of `tally data download`.
#include "app/commands/market_data/data_command.hpp"

#include <unistd.h>

#include <algorithm>
#include <boost/json.hpp>
#include <cctype>
#include <csignal>
#include <iostream>
#include <set>

#include "app/broker/adapter_install.hpp"
#include "app/broker/bar_download.hpp"
#include "app/noun_count.hpp"
#include "files/time_text.hpp"
#include "files/wall_time.hpp"
#include "market/bars/timeframe.hpp"
#include "node/config/profile.hpp"
#include "node/broker/external/adapter_wire.hpp"

namespace tally {
namespace {

struct DownloadOptions {
  std::vector<std::string> symbols, settings;
  std::string exchange, adapter, config, key_file, timeframe = "1h", from, until, out;
};

[[noreturn]] void refuse_download(const std::string& why) { throw CommandFailed(exit_usage, why); }

Time download_time(const std::string& text, const std::string& option) {
  try {
    return time_of_iso(text.size() == 10 ? text + "T00:00:00Z" : text);
  } catch (const TimeError&) {
    refuse_download(option + ": '" + text + "' is not a date such as 2024-01-31 or a UTC time such as 2024-01-31T14:30:00Z");
  }
}

// The range and the timeframe, which all symbols share.
BarDownload download_range(const DownloadOptions& options) {
  bool valid = adapter_wire::interval_ns(options.timeframe).has_value();
  try {
    bars::bar_length_of(options.timeframe);
  } catch (const bars::TimeframeError&) {
    valid = false;
  }
  if (!valid) refuse_download("--timeframe: '" + options.timeframe + "' is not a timeframe such as 1m, 15m, 4h, 1d or 1w");
  BarDownload range{"", options.timeframe, {}, {}, wall_time()};
  if (!options.until.empty()) range.until = std::min(range.until, download_time(options.until, "--until"));
  if (!options.from.empty()) range.from = download_time(options.from, "--from");
  if (range.from && *range.from >= range.until) refuse_download("--from must be in the past, and earlier than --until");
  return range;
}

std::string download_adapter(const DownloadOptions& options) { return options.adapter.empty() ? "ccxt" : options.adapter; }

// A broker file takes the account, venue and products from the profile. A download needs none of them, so it uses a placeholder.
ExternalSettings settings_of_broker_file(const std::string& file) {
  Profile stand_in;
  stand_in.account.account = AccountId("download");
  stand_in.venue.venue = VenueId("broker");
  const BrokerConfig config = read_broker_config(file, stand_in);
  if (config.broker != "external")
    refuse_download("--config: the built-in " + config.broker + " adapter has no price history. Use --exchange or --adapter");
  return read_external_settings(config);
}

ExternalSettings download_source(const DownloadOptions& options) {
  ExternalSettings source;
  boost::json::object settings;
  if (!options.exchange.empty()) settings["exchange"] = options.exchange;
  for (const std::string& setting : options.settings) {
    const std::size_t equals = setting.find('=');
    if (equals == std::string::npos || equals == 0) refuse_download("--setting: '" + setting + "' is not in the form NAME=VALUE");
    settings[setting.substr(0, equals)] = setting.substr(equals + 1);
  }
  if (!options.config.empty()) source = settings_of_broker_file(options.config);
  if (!options.key_file.empty()) source.credentials = read_credentials(options.key_file);
  if (options.config.empty()) {
    const std::string adapter = download_adapter(options);
    if (!is_adapter_installed(adapter) && std::ranges::count(bundled_adapters, adapter) != 0) {
      std::cerr << "Installing the " << adapter << " adapter in " << adapters_directory().string() << ". This is done once.\n";
      install_adapter(adapter);
    }
    source.command = installed_adapter(adapter);
  }
  for (const auto& [name, value] : settings) source.settings[name] = value;
  source.symbols = options.symbols;
  return source;
}

// Replaces punctuation with hyphens, because a backtest takes the product's name from the file name up to the first dot.
std::string download_file_stem(std::string symbol) {
  std::ranges::replace_if(
      symbol, [](char c) { return std::isalnum(static_cast<unsigned char>(c)) == 0 && c != '_'; }, '-');
  return symbol;
}

std::vector<BarDownload> planned_downloads(const DownloadOptions& options) {
  if (options.config.empty() && options.adapter.empty() && options.exchange.empty())
    refuse_download("specify where to download from, such as --exchange binance, --adapter alpaca or --config broker.yaml");
  if (!options.config.empty() && !options.adapter.empty()) refuse_download("--adapter cannot be combined with --config");
  const bool to_one_file = options.out.ends_with(".csv");
  if (to_one_file && options.symbols.size() > 1) refuse_download("--out must be a directory if there are several symbols");
  const std::string source = !options.exchange.empty() ? options.exchange
                             : options.config.empty()  ? options.adapter
                                                       : std::filesystem::path(options.config).stem().string();
  const std::filesystem::path out =
      options.out.empty() ? "prices/" + download_file_stem(source) + '-' + options.timeframe : options.out;
  std::vector<BarDownload> downloads(options.symbols.size(), download_range(options));
  std::set<std::filesystem::path> files;
  for (std::size_t i = 0; i < downloads.size(); ++i) {
    downloads[i].symbol = options.symbols[i];
    downloads[i].file = to_one_file ? out : out / (download_file_stem(options.symbols[i]) + ".csv");
    if (!files.insert(downloads[i].file).second)
      refuse_download("two symbols would be written to " + downloads[i].file.string() + ". Download them separately");
  }
  return downloads;
}

BarDownloadResult download_with_progress(HistoryClient& history, const BarDownload& download) {
  const bool shown = ::isatty(STDERR_FILENO) != 0;
  bool started = false;
  const auto progress = [&](std::size_t added, Time newest) {
    started = true;
    if (shown)
      std::cerr << '\r' << download.symbol << ": " << noun_count(added, "bar") << ", at " << iso_date(newest) << "\033[K";
  };
  try {
    BarDownloadResult result = download_bars(history, download, progress);
    if (shown) std::cerr << "\r\033[K";
    return result;
  } catch (const std::exception&) {
    if (started)
      std::cerr << (shown ? "\n" : "") << "The bars received so far are saved. Run the same command again to continue.\n";
    throw;
  }
}

void download_data(const CommandLine& line, const DownloadOptions& options) {
  const std::vector<BarDownload> downloads = planned_downloads(options);
  std::signal(SIGPIPE, SIG_IGN);  // the adapter may end at any time
  HistoryClient history([&] {
    try {
      return download_source(options);
    } catch (const ProfileError& error) {
      refuse_download(error.what());
    }
  }());
  Table table({{"SYMBOL"}, {"NEW BARS", true}, {"FIRST"}, {"LAST"}, {"FILE"}});
  boost::json::array rows;
  for (const BarDownload& download : downloads) {
    const BarDownloadResult result = download_with_progress(history, download);
    for (const std::string& warning : result.warnings) std::cerr << "tally: " << warning << '\n';
    table.row({download.symbol, std::to_string(result.added), iso_time(result.first), iso_time(result.last), download.file});
    rows.push_back(boost::json::object{{"symbol", download.symbol},
                                       {"added", result.added},
                                       {"first", iso_time(result.first)},
                                       {"last", iso_time(result.last)},
                                       {"file", download.file.string()},
                                       {"warnings", boost::json::value_from(result.warnings)}});
  }
  print(line, rows, table);
  if (!line.json)
    std::cout << "\nTo test a strategy: tally backtest --bars " << downloads.front().file.string() << " --strategy crossing\n";
}

}  // namespace

void add_data_commands(Command app, CommandLine& line) {
  const std::string first_example = "tally data download BTC/USDT --exchange binance --timeframe 1h --from 2024-01-01";
  Command group = add_group(app, "data", "Download historical prices.");
  group.example(first_example);
  Command command = group.add_subcommand(
      "download",
      "Download price bars through a broker adapter into CSV files for `tally backtest`. If a file exists, only the missing "
      "bars are fetched. The ccxt and Alpaca adapters are installed on first use, which needs Node.js.");
  command.example(first_example).example("tally data download AAPL MSFT --adapter alpaca --key-file keys.yaml --timeframe 1d");
  const auto options = std::make_shared<DownloadOptions>();
  command.add_option("SYMBOL", options->symbols, "Symbols as the adapter writes them, such as BTC/USDT or AAPL").required();
  command.add_option("--exchange", options->exchange, "Exchange to download from through ccxt, such as binance or bybit");
  command.add_option("--adapter", options->adapter, "Installed adapter to use (default: ccxt)");
  command.add_option("--config", options->config, "Take the adapter, its settings and its keys from this broker configuration");
  command.add_option("--key-file", options->key_file, "File with API keys, if the broker requires them for prices");
  command.add_option("--setting", options->settings, "Setting of the adapter, as NAME=VALUE. May be repeated.");
  command.add_option("--timeframe", options->timeframe, "Length of a bar, such as 1m, 15m, 4h or 1d").shows_default();
  command.add_option("--from", options->from, "First date or UTC time (default: a year before the end, or the file's start)");
  command.add_option("--until", options->until, "Date or UTC time before which the last bar opens (default: now)");
  command.add_option("--out", options->out, "Directory, or a .csv file for one symbol (default: prices/SOURCE-TIMEFRAME)");
  command.add_flag("--json", line.json, "Print JSON instead of text");
  command.callback([options, &line] { download_data(line, *options); });
}

}  // namespace tally
