// Which folder may include what: dependencies point one way, and each library stays in its rooms.
#include <filesystem>
#include <fstream>
#include <regex>
#include <string>
#include <vector>

#include "tests/support/catch.hpp"
#include "tests/support/places.hpp"
#include "tests/support/structure/sources.hpp"

namespace fs = std::filesystem;

namespace {

struct Include {
  std::string file;   // as an #include would name it
  std::string what;   // between the quotes or brackets
  bool quoted = false;
};

std::vector<Include> includes_of_project() {
  static const std::regex line_form(R"(^\s*#\s*include\s*([<"])([^>"]+)[>"])");
  std::vector<Include> all;
  for (const auto& [path, text] : tally::test::files_in(tally::test::layers)) {
    std::istringstream in(text);
    for (std::string line; std::getline(in, line);) {
      std::smatch match;
      if (line.find("include") != std::string::npos && std::regex_search(line, match, line_form))
        all.push_back({tally::test::include_path(path), match[2], match[1] == "\""});
    }
  }
  return all;
}

bool under(const std::string& path, std::initializer_list<const char*> folders) {
  for (const char* folder : folders)
    if (path.rfind(folder, 0) == 0) return true;
  return false;
}

// The entity's folder of a path, e.g. "actors/signal/"; empty for hosts and what lies beside them.
std::string entity_folder(const std::string& path) {
  for (const char* restricted : {"actors/rules/accounting/", "actors/rules/tables/"})
    if (under(path, {restricted})) return restricted;
  if (!under(path, {"actors/"}) || under(path, {"actors/host/", "actors/rules/"})) return "";
  const auto slash = path.find('/', 7);
  return slash == std::string::npos ? "" : path.substr(0, slash + 1);
}

// The folders of node/. Each may include only itself and the folders before it.
const std::vector<std::string> node_folders{"core",  "config",     "storage", "venue",  "strategies", "account",
                                            "views", "operations", "cluster", "client", "broker"};

// A second order, in which each subfolder counts on its own.
const std::vector<std::string> node_layers{
    "core", "core/control", "config", "config/models", "storage", "storage/users", "venue", "strategies/programs", "strategies",
    "account/admission", "views/paper", "views/indicator_tables", "account/marks", "account", "account/bundle", "account/access",
    "views", "views/history", "views/statements", "operations", "account/feeds", "cluster/certificates", "views/topics", "cluster",
    "client", "broker", "broker/external"};

// The position in `order` of the innermost listed folder that contains `path`; -1 if there is none.
std::ptrdiff_t rank_of(const fs::path& path, const std::vector<std::string>& order) {
  if (path.empty()) return -1;
  const auto found = std::ranges::find(order, path.string());
  return found == order.end() ? rank_of(path.parent_path(), order) : found - order.begin();
}

const std::vector<std::string> impure = {"chrono", "ctime",    "time.h",  "thread",  "mutex",  "atomic",
                                         "future", "random", "iostream", "fstream", "cstdio", "filesystem"};

}  // namespace

TEST_CASE("Every library stays in the rooms that the architecture gives it") {
  for (const Include& include : includes_of_project()) {
    CAPTURE(include.file, include.what);
    if (under(include.what, {"caf/"}))
      CHECK((under(include.file, {"actors/host/live/", "actors/host/cluster/", "venues/", "node/", "app/"}) &&
             !under(include.file, {"app/gateway/"})));
    if (under(include.what, {"caf/", "boost/beast", "boost/asio", "spdlog/"})) CHECK_FALSE(under(include.file, {"app/training/"}));
    if (under(include.what, {"date/"})) CHECK(under(include.file, {"market/calendar/"}));
    if (under(include.what, {"systemd/"}))
      CHECK(under(include.file, {"node/cluster/sleep_notice.cpp", "app/service/heartbeat.cpp", "tests/node/cluster/"}));
    if (under(include.what, {"quickfix/"})) CHECK(under(include.file, {"venues/fix/engine/", "tests/lib/fix/counterparty/"}));
    if (under(include.what, {"prometheus/"})) CHECK(under(include.file, {"app/gateway/metrics/"}));
    if (under(include.what, {"rocksdb/"})) CHECK(under(include.file, {"persistence/"}));
    if (under(include.what, {"boost/beast", "boost/asio"})) CHECK(under(include.file, {"venues/", "node/", "app/"}));
    const bool sockets =
        under(include.what, {"boost/beast", "boost/asio", "openssl/", "sys/socket",
                             "venues/secured_line.hpp", "venues/tls_client.hpp"});
    if (sockets && under(include.file, {"venues/"}) && !under(include.file, {"venues/secured_line.hpp", "venues/tls_client.hpp"}))
      CHECK(include.file.ends_with("/connection.cpp"));
    if (under(include.what, {"spdlog/"}))
      CHECK(under(include.file,
                  {"actors/host/live/", "actors/host/cluster/", "venues/", "node/", "app/", "persistence/"}));
  }
}

TEST_CASE("Top-level folders, and the folders of node/, include only lower layers") {
  const std::vector<Include> includes = includes_of_project();
  CHECK(includes.size() > 3'000);
  std::vector<std::string> layers;
  for (const std::string& folder : tally::test::layers) layers.push_back(tally::test::include_path(folder));
  for (const Include& include : includes) {
    if (!include.quoted) continue;
    CAPTURE(include.file, include.what);
    CHECK(rank_of(include.what, layers) >= 0);
    CHECK(rank_of(include.what, layers) <= rank_of(include.file, layers));
    if (!under(include.file, {"node/"}) || !under(include.what, {"node/"})) continue;
    for (const auto* order : {&node_folders, &node_layers}) {
      CHECK(rank_of(include.what.substr(5), *order) >= 0);
      CHECK(rank_of(include.what.substr(5), *order) <= rank_of(include.file.substr(5), *order));
    }
  }
}

TEST_CASE("Some folders see less than their layer allows") {
  for (const Include& include : includes_of_project()) {
    if (!include.quoted) continue;
    CAPTURE(include.file, include.what);
    const auto sees_only = [&](const char* folder, std::initializer_list<const char*> others) {
      if (under(include.file, {folder})) CHECK((under(include.what, {folder}) || under(include.what, others)));
    };
    sees_only("market/boundary/", {"messages/"});
    sees_only("market/calendar/", {});
    sees_only("market/bars/", {"market/calendar/"});
    sees_only("market/market_data/", {"messages/", "market/boundary/"});
    sees_only("strategy/indicators/", {"messages/nearest_name.hpp"});
    sees_only("persistence/", {"messages/"});
    sees_only("actors/rules/tables/", {"messages/", "market/", "actors/rules/payments/unattended_withdrawals.hpp"});
    sees_only("actors/host/shard/", {"messages/", "persistence/", "actors/entity.hpp", "actors/rules/price_watch.hpp",
                                     "actors/rules/capital.hpp", "actors/rules/old_journals.hpp"});
    sees_only("actors/host/deterministic/",
              {"messages/", "persistence/", "market/boundary/", "actors/entity.hpp", "actors/host/shard/"});
    sees_only("actors/host/live/", {"messages/", "persistence/", "market/boundary/", "actors/entity.hpp", "actors/host/shard/"});
    sees_only("actors/host/cluster/", {"persistence/"});
    if (!under(include.file, {"actors/host/backtest/fast_path/"}))  // the fast path reads the state of every entity
      sees_only("actors/host/backtest/", {"messages/", "strategy/engine/", "actors/host/shard/", "actors/host/deterministic/",
                                          "actors/programs.hpp", "actors/simulated_exchange/", "actors/risk_authority/exposure.hpp",
                                          "actors/rules/capital.hpp", "actors/rules/entry_obstacles.hpp"});
    sees_only("venues/", {"messages/", "market/market_data/"});
    sees_only("files/", {"messages/", "market/", "strategy/", "persistence/wall_time.hpp", "persistence/atomic_file.hpp"});
    sees_only("app/training/", {"messages/", "market/", "strategy/", "files/", "persistence/sha256.hpp", "persistence/open_file.hpp"});
  }
}

TEST_CASE("How a program ends is known to programs alone: below app/ a failure is told by its type") {
  static const std::regex number(
      R"(\b(CommandFailed|ExitCode|exit_(done|failed|usage|denied|refused|not_found|differs|busy|interrupted))\b)");
  const fs::path root = TALLY_SOURCE_DIR;
  for (const char* room : {"messages", "persistence", "actors", "lib", "node", "app/gateway"})
    for (const auto& found : fs::recursive_directory_iterator(root / room)) {
      if (!found.is_regular_file()) continue;
      std::ifstream in(found.path());
      for (std::string line; std::getline(in, line);) {
        if (line.find("xit") == std::string::npos && line.find("CommandFailed") == std::string::npos) continue;  // regexes are slow
        CAPTURE(found.path().string(), line);
        CHECK_FALSE(std::regex_search(line, number));
      }
    }
}

TEST_CASE("An entity sees messages, the skeleton and itself, never another entity, a host or the journal") {
  for (const Include& include : includes_of_project()) {
    const std::string own = entity_folder(include.file);
    if (own.empty() || !include.quoted) continue;
    CAPTURE(include.file, include.what);
    const std::string other = entity_folder(include.what);
    const bool shared_rule = (own == "actors/treasury/" && other == "actors/rules/accounting/") ||
                             (own == "actors/rules/accounting/" && include.what == "actors/netting_book/split.hpp") ||
                             (own == "actors/reconciliation/" && include.what == "actors/transfers/in_transit.hpp");
    CHECK((other.empty() || other == own || shared_rule));
    CHECK_FALSE(under(include.what, {"actors/host/", "persistence/", "strategy/", "actors/topology", "actors/programs"}));
  }
}

TEST_CASE("An entity has no clock, thread, file or log at hand") {
  for (const Include& include : includes_of_project()) {
    if (entity_folder(include.file).empty() && !under(include.file, {"market/", "strategy/"})) continue;
    CAPTURE(include.file, include.what);
    CHECK(std::find(impure.begin(), impure.end(), include.what) == impure.end());
  }
}

TEST_CASE("Money, price and quantity never meet floating point in an entity") {
  static const std::regex floating(R"(\b(double|float|long double)\b)");
  for (const auto& [path, text] : tally::test::files_in({"actors", "lib/market"})) {
    if (entity_folder(path).empty() && !under(path, {"lib/market/"})) continue;
    std::istringstream in(text);
    int number = 0;
    for (std::string line; std::getline(in, line);) {
      ++number;
      line = line.substr(0, line.find("//"));
      if (line.find("double") == std::string::npos && line.find("float") == std::string::npos) continue;  // regexes are slow
      CAPTURE(path, number, line);
      CHECK_FALSE(std::regex_search(line, floating));
    }
  }
}

TEST_CASE("A strategy's numbers become decimals in one place") {
  static const std::regex rounding(R"(\b(from_units|nearbyint|llround|lround|round)\b)");
  const fs::path root = TALLY_SOURCE_DIR;
  for (const auto& found : fs::recursive_directory_iterator(root / "lib/strategy/engine")) {
    const std::string path = fs::relative(found.path(), root).string();
    if (path == "lib/strategy/engine/intent.cpp" || path == "lib/strategy/engine/mean.hpp")
      continue;  // out of the rules; into an exact sum
    std::ifstream in(found.path());
    for (std::string line; std::getline(in, line);) {
      CAPTURE(path, line);
      CHECK_FALSE(std::regex_search(line, rounding));
    }
  }
}

TEST_CASE("Indicators, which are floating point, advise strategies only") {
  for (const Include& include : includes_of_project()) {
    if (!under(include.what, {"strategy/indicators/"})) continue;
    CAPTURE(include.file, include.what);
    CHECK(under(include.file, {"strategy/indicators/", "strategy/engine/", "strategy/advice/", "node/", "app/"}));
    CHECK((!under(include.file, {"app/gateway/"}) || under(include.file, {"app/gateway/charts/"})));
  }
}

TEST_CASE("The consensus core sees nothing but itself and a hash, and has no clock, thread, file or dice at hand") {
  for (const Include& include : includes_of_project()) {
    if (!under(include.file, {"persistence/consensus/"})) continue;
    CAPTURE(include.file, include.what);
    if (include.quoted) CHECK(under(include.what, {"persistence/consensus/", "persistence/sha256.hpp", "messages/assert.hpp"}));
    else CHECK(std::find(impure.begin(), impure.end(), include.what) == impure.end());
  }
}

TEST_CASE(
    "A session between nodes sees the port, fixed-width integers and itself, and has no clock, thread, socket or dice at hand") {
  for (const Include& include : includes_of_project()) {
    if (!under(include.file, {"actors/host/cluster/session/"})) continue;
    CAPTURE(include.file, include.what);
    if (include.quoted)
      CHECK(under(include.what, {"actors/host/cluster/session/", "persistence/replication/transport.hpp", "persistence/wire.hpp",
                                 "persistence/replication/mutations.hpp"}));
    else
      CHECK((std::find(impure.begin(), impure.end(), include.what) == impure.end() &&
             !under(include.what, {"caf/", "openssl/", "spdlog/", "sys/", "netinet/"})));
  }
}

TEST_CASE("Whoever uses the transport between nodes need not see CAF") {
  for (const Include& include : includes_of_project()) {
    if (include.file != "actors/host/cluster/cluster_transport.hpp" && include.file != "actors/host/cluster/certificate.hpp")
      continue;
    CAPTURE(include.file, include.what);
    CHECK_FALSE(under(include.what, {"caf/", "openssl/", "actors/host/cluster/servants.hpp"}));
  }
}
