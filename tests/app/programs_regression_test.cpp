// Regression tests that run tally and tallyd as processes, for defects in the wiring between components.
#include <signal.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <boost/json.hpp>
#include <set>

#include "app/free_address.hpp"
#include "app/exit_code.hpp"
#include "files/yaml_document.hpp"
#include "node/core/control/control_client.hpp"
#include "node/core/control/line_socket.hpp"
#include "tests/support/catch.hpp"
#include "tests/support/eventually.hpp"
#include "tests/system/first_hour/shell.hpp"

using namespace tally;
namespace fs = std::filesystem;
namespace json = boost::json;

namespace {

bool contains(const std::string& text, const std::string& part) { return text.find(part) != std::string::npos; }

// The default profile, with the first `from` replaced by `to`.
std::string profile_with(const std::string& from = "", const std::string& to = "") {
  std::string text = content_of(TALLY_SOURCE_DIR "/cfg/default.yaml");
  const std::size_t at = text.find(from);
  REQUIRE(at != std::string::npos);
  return text.replace(at, from.size(), to);
}

Ended succeed(const Shell& shell, const std::string& arguments) {
  Ended ended = shell.tally(arguments);
  CAPTURE(arguments, ended.out, ended.err);
  REQUIRE(ended.code == exit_done);
  return ended;
}

// Writes bars.csv: one flat bar per price, from `minute` past 09:00.
void write_bars(const Shell& shell, int minute, const std::vector<std::string>& prices, const std::string& volume = "1000") {
  std::string text = "ts_utc,open,high,low,close,volume\n";
  for (const std::string& price : prices) {
    text += "2024-01-02T09:" + std::to_string(100 + minute++).substr(1) + ":00Z,";
    for (int column = 0; column < 4; ++column) text += price + ",";
    text += volume + "\n";
  }
  shell.file("bars.csv", text);
}

// A background process in the shell's directory. Its output goes to the file `log`, and the destructor kills it.
class Process {
 public:
  Process(const Shell& shell, const std::string& command, const std::string& log) {
    std::string line = "cd " + shell.path().string() + " && exec " TALLY_BINARY_DIR "/" + command + " > " + log + " 2>&1";
    std::string program = "sh", flag = "-c";
    char* arguments[] = {program.data(), flag.data(), line.data(), nullptr};
    REQUIRE(::posix_spawn(&pid_, "/bin/sh", nullptr, nullptr, arguments, environ) == 0);
  }
  ~Process() {
    ::kill(pid_, SIGKILL);
    ::waitpid(pid_, nullptr, 0);
  }
  Process(const Process&) = delete;
  Process& operator=(const Process&) = delete;

 private:
  pid_t pid_ = 0;
};

// A running node in which ann follows the source x on SPY. A signal at a price of 100 orders 100 shares.
class RunningNode {
 public:
  RunningNode(const Shell& shell, const std::string& profile)
      : shell_(shell), process_(shell, "tallyd --data node --profile " + shell.file("node.yaml", profile).string(), "node.log") {
    REQUIRE(eventually([&] { return static_cast<bool>(ControlClient::connect(shell.path() / "node/node.sock")); }));
    REQUIRE(eventually([&] { return query("risk show").at("armed").as_bool(); }));
    run("investor deposit ann 10000");
    run("subscription add a --investor ann --source x --product SPY --capital 10000 --risk 0.02 --leverage 2");
  }

  Ended run(const std::string& arguments) const { return succeed(shell_, arguments + " --data node"); }
  json::value query(const std::string& arguments) const { return shell_.tally(arguments + " --json --data node").parsed(); }
  json::value subscription() const { return query("statement ann").at("investors").at(0).at("subscriptions").at(0); }
  Ended signal(const std::string& direction) const {
    return run("signal send --source x --product SPY --stop 0.02 --direction " + direction);
  }
  void play(int minute, const std::vector<std::string>& prices) const {
    write_bars(shell_, minute, prices);
    run("play --bars SPY=bars.csv");
  }
  // Buys 100 shares at 100.01, using the bars of minutes 0 to 3.
  void buy() const {
    play(0, {"100", "100"});
    signal("long");
    play(2, {"100", "100"});
    REQUIRE(eventually([&] { return subscription().at("position") == "100"; }));
  }

 private:
  const Shell& shell_;
  Process process_;
};

// Writes backtest.yaml. Its strategy is long above the parameter `level` and short below it.
void write_backtest(const Shell& shell, const std::string& profile, const std::string& product = "SPY",
                    const std::string& risk = "0.2") {
  shell.file("account.yaml", profile);
  shell.file("level.yaml",
             "strategy: level\nuniverse: [main]\ntimeframes: {anchor: 1m}\n"
             "parameters: {level: {default: 100, min: 1, max: 1000}}\n"
             "rules: {main: {long: close > $level, short: close < $level, stop_loss_ratio: 0.5}}\n");
  std::string text = "backtest: b\nprofile: account.yaml\ntimeframe: 1m\ninvestors: [{investor: ann, deposit: 10000}]\n";
  text += "strategies: [{file: level.yaml, bind: {main: " + product + "}}]\n";
  text += "bars: [{product: " + product + ", file: bars.csv}]\n";
  text += "subscriptions: [{subscription: a, investor: ann, source: level, product: " + product + ", riskFraction: " + risk +
          ", capital: 10000, leverageMax: 1, lossMax: none, notionalMax: none, stopRequired: true, active: true}]\n";
  shell.file("backtest.yaml", text);
}

json::value json_file(const fs::path& file) { return json::parse(content_of(file)); }

// Each command opens the journal again, which moves the entries of the previous one into table files.
void deposit_three_times(const Shell& shell) {
  for (int i = 0; i < 3; ++i)
    succeed(shell, "investor deposit ann 1 --data data --profile " TALLY_SOURCE_DIR "/cfg/default.yaml");
}

}  // namespace

TEST_CASE("A price drop without a signal halts entries, raises alerts and revalues the position") {
  const Shell shell;
  const RunningNode node(shell, profile_with("drawdownMax: 0.5", "drawdownMax: 0.1"));
  node.buy();
  node.play(4, {"100", "70", "70"});
  CHECK(eventually([&] { return node.query("risk show").at("halts").as_object().contains("DRAWDOWN_EXCEEDED"); }));
  CHECK(eventually([&] {
    const std::string alerts = json::serialize(node.query("table risk_alerts_history"));
    return contains(alerts, "DRAWDOWN_EXCEEDED") && contains(alerts, "STOP_LOSS_CROSSED");
  }));
  CHECK(node.subscription().at("mark").as_string() == "70");
  // Half of the capital was free at 100. At 70, equity of 6,995 must cover a margin of 3,500.
  CHECK(shell.tally("subscription release a 4500 --data node").code == exit_denied);
  node.run("subscription release a 1000");
}

TEST_CASE("Unrealized P&L follows bars that trigger no alert") {
  const Shell shell;
  const RunningNode node(shell, profile_with());
  node.buy();
  node.play(4, {"101", "103"});
  CHECK(eventually([&] {
    const json::value row = node.query("table unrealized_pnl_latest").at(0);
    return row.at("currentPrice") == "103" && row.at("unrealizedPnl") == "299";
  }));
}

TEST_CASE("A risk denial appears in the command's output and in the node's log") {
  const Shell shell;
  const RunningNode node(shell, profile_with("maxOpenPositions: 3", "maxOpenPositions: 0"));
  node.play(0, {"100", "100"});
  const Ended sent = node.signal("long");
  CHECK(contains(sent.out + sent.err, "OPEN_LIMIT_EXCEEDED"));
  CHECK(eventually([&] { return contains(content_of(shell.path() / "node.log"), "OPEN_LIMIT_EXCEEDED"); }));
}

TEST_CASE("A filled order can be read from the documented topics and table columns") {
  const Shell shell;
  const RunningNode node(shell, profile_with() + "\nindicators: [{product: SPY, bars: 1m, specs: [sma(2)]}]\n");
  node.buy();
  CHECK(node.query("topic read order.submitted").at("body").at("message").as_string() == "OrderSubmitted");
  CHECK(node.query("topic read pnl.position").at("body").at("message").as_string() == "PositionUpdated");

  const std::pair<std::string, std::string> tables[] = {
      {"strategy_signal_history",
       "strategyId symbol timeframe signalTs action sizeHint confidence reason strategyVersion paramsHash runId"},
      {"strategy_signal_latest", "strategyId symbol timeframe action sizeHint confidence lastUpdated"},
      {"indicator_history", "symbol timeframe barTs final calcTs indicatorVersion"},
      {"indicator_latest", "symbol timeframe barTs final calcTs indicatorVersion"},
      {"paper_trade_match_history", "matchId runTag"},
      {"trade_match_history",
       "matchId accountId strategyId symbol buyOrderId sellOrderId matchedQty buyPrice sellPrice realizedPnl matchTimestamp"},
      {"open_positions_rollup", "accountId"},
      {"exec_report_history", "accountId orderId fillId symbol side fillQty fillPrice ts"},
  };
  for (const auto& [table, columns] : tables) {
    const std::string out = node.run("table " + table).out;
    const std::string header = " " + out.substr(0, out.find('\n')) + " ";
    CAPTURE(table, header);
    std::istringstream names(columns);
    for (std::string name; names >> name;) CHECK(contains(header, " " + name + " "));
  }
}

TEST_CASE("A statement uses the latest price from a venue in another process") {
  const Shell shell;
  const std::string address = free_address();
  const std::string profile = profile_with("  venue: paper", "  address: " + address + "\n  venue: paper");
  shell.file("venue.yaml", profile);
  const Process venue(shell, "tally venue run --data venue --profile venue.yaml --listen " + address, "venue.log");
  REQUIRE(eventually([&] { return contains(content_of(shell.path() / "venue.log"), address); }));
  const RunningNode node(shell, profile);
  const auto publish = [&](int minute, const std::string& price) {
    write_bars(shell, minute, {price});
    succeed(shell, "venue bars --data venue --bars SPY=bars.csv");
  };
  publish(0, "100");
  REQUIRE(eventually([&] { return node.query("time").at("now") == "2024-01-02T09:01:00Z"; }));
  node.signal("long");
  REQUIRE(eventually([&] { return node.query("order list").at(0).at("status") == "accepted"; }));
  publish(1, "100");
  REQUIRE(eventually([&] { return node.subscription().at("position") == "100"; }));
  publish(2, "105");
  CHECK(eventually([&] { return node.subscription().at("unrealized") == "499"; }));
}

TEST_CASE("A checksum mismatch in the journal is reported as damage, not as a locked directory") {
  const Shell shell;
  deposit_three_times(shell);
  std::set<fs::path> tables;
  for (const auto& file : fs::directory_iterator(shell.path() / "data/journal/data"))
    if (file.path().extension() == ".sst") tables.insert(file.path());
  REQUIRE_FALSE(tables.empty());
  for (const fs::path& table : tables) {
    std::string bytes = content_of(table);
    bytes.at(20) ^= 4;  // inside the first data block
    std::ofstream(table, std::ios::binary) << bytes;
  }
  CHECK(shell.tally("statement --data data").code == exit_differs);
}

TEST_CASE("Only its owner can read an export, and importing a damaged export leaves no journal") {
  const Shell shell;
  deposit_three_times(shell);
  succeed(shell, "journal export export --data data");
  CHECK(fs::status(shell.path() / "export").permissions() == fs::perms::owner_all);
  fs::resize_file(shell.path() / "export/demo/entries.jsonl", 100);
  CHECK(shell.tally("journal import export --data restored").code == exit_failed);
  CHECK_FALSE(fs::exists(shell.path() / "restored/journal"));
}

TEST_CASE("A profile with too many products or too many bytes is refused") {
  const Shell shell;
  const std::string first = "  - product: BTC-USD";
  std::string products;
  for (int i = 0; i < 4'096; ++i) products += "  - {product: P" + std::to_string(i) + ", lot: 1, tick: 1, multiplier: 1}\n";
  const std::pair<std::string, std::string> rows[] = {{profile_with(first, products + first), "4096"},
                                                      {profile_with() + "#" + std::string(yaml_bytes_max, 'x'), "MiB"}};
  for (const auto& [profile, limit] : rows) {
    shell.file("large.yaml", profile);
    const Ended refused = shell.tally("investor deposit ann 1 --data data --profile large.yaml");
    CAPTURE(refused.err);
    CHECK(refused.code == exit_usage);
    CHECK(contains(refused.err, limit));
  }
}

TEST_CASE("The resolve command applies holidays to the last trading day of a future") {
  const Shell shell;
  shell.file("chain.csv",
             "file_date,expiry,open,high,low,close,volume,open_interest\n"
             "2008-03-20,200803,10,10,10,10,5,5\n2008-03-20,200806,10,10,10,10,4,4\n");
  shell.file("holidays.csv", "market,date,kind\nEquity-usa-[*],2008-03-21,holiday\n");
  const Ended resolved =
      succeed(shell, "resolve --underlying ES --futures chain.csv --at 2008-03-20 --roll days:0 --holidays holidays.csv --json");
  CHECK(resolved.parsed().at("instrument").at("expiry").as_string() == "2008-06-20");
}

TEST_CASE("A backtest halts on a loss that no signal accompanies, and reports the rule") {
  const Shell shell;
  write_backtest(shell, profile_with("drawdownMax: 0.5", "drawdownMax: 0.01"));
  write_bars(shell, 0, {"150", "150", "150", "130", "110", "110"});
  CHECK(contains(succeed(shell, "backtest --config backtest.yaml --out out").out, "DRAWDOWN_EXCEEDED"));
  CHECK(contains(content_of(shell.path() / "out/report.html"), "DRAWDOWN_EXCEEDED"));
  CHECK(!contains(content_of(shell.path() / "out/report.html"), "tally risk resume"));
  const json::value run = json_file(shell.path() / "out/run.json");
  CHECK(run.at("happened").at("signals").as_int64() == 1);
  CHECK(run.at("trading_stopped").at(0).at("rule").as_string() == "DRAWDOWN_EXCEEDED");
}

TEST_CASE("A backtest counts a round trip as one trade, however many fills it takes") {
  const Shell shell;
  std::vector<std::string> prices(7, "101");
  prices.resize(17, "99");
  write_bars(shell, 0, prices);
  write_backtest(shell, profile_with("participation: 0 ", "participation: 0.01 "));
  succeed(shell, "backtest --config backtest.yaml --out out");
  CHECK(json_file(shell.path() / "out/run.json").at("happened").at("fills").as_int64() > 4);
  CHECK(json_file(shell.path() / "out/statistics.json").at("trades").to_number<int>() == 1);
}

TEST_CASE("A backtest trades a coin with a tiny price and a volume of tens of billions") {
  const Shell shell;
  const std::string first = "  - product: BTC-USD";
  write_backtest(shell, profile_with(first, "  - {product: COIN, lot: 1, tick: 0.00000001, multiplier: 1}\n" + first), "COIN",
                 "0.005");
  write_bars(shell, 0, {"0.0002", "0.0003", "0.0004"}, "50000000000");
  succeed(shell, "backtest --config backtest.yaml --out out");
  CHECK(contains(content_of(shell.path() / "out/trades.csv"), ",COIN,sell,500000,0.00029999,"));
}

TEST_CASE("A sweep without trades prints nan without a sign") {
  const Shell shell;
  write_backtest(shell, profile_with());
  write_bars(shell, 0, {"100", "100", "100"});
  const Ended swept = succeed(shell, "backtest --config backtest.yaml --out out --sweep level.level=100:101:1");
  const std::string csv = content_of(shell.path() / "out/sweep.csv");
  CHECK(contains(csv, ",nan"));
  CHECK_FALSE(contains(csv + swept.out, "-nan"));
}

TEST_CASE("The equity_metrics.py example reads the output of a matches-only backtest") {
  const Shell shell;
  write_backtest(shell, profile_with());
  write_bars(shell, 0, {"101", "101", "101", "80", "80", "80"});
  succeed(shell, "backtest --config backtest.yaml --out out --mode matches-only");
  const Ended ended = run_command("python3 " TALLY_SOURCE_DIR "/examples/equity_metrics.py --initial-equity 10000 " +
                                      (shell.path() / "out/matches.csv").string(),
                                  shell.path());
  CAPTURE(ended.out, ended.err);
  CHECK(ended.code == 0);
  CHECK(contains(ended.out, "-0.08226036"));  // the total return: a net loss of 822.6036
}
