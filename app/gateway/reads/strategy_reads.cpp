// API reads of an account's strategies and models: their status, source text, and the rules that fired last.
#include <boost/json.hpp>

#include "app/gateway/reads/read.hpp"

namespace tally {
namespace {

struct FiredRow {
  DecisionRow decision;
  std::optional<std::uint32_t> line;  // the rule's line; unset if the file has changed since the decision
};
BOOST_DESCRIBE_STRUCT(FiredRow, (), (decision, line))

struct StrategySource {
  std::string file;
  std::string text;
  std::uint64_t version = 0;    // the running version
  bool taken = true;            // whether the node loaded this text; false if it has errors
  std::vector<FiredRow> fired;  // the last decision for each role (the strategy's placeholder for a product)
};
BOOST_DESCRIBE_STRUCT(StrategySource, (), (file, text, version, taken, fired))

// Queries the node for the same rows as `tally strategy list --json`.
Rows strategies(QueryContext& query) {
  Rows rows;
  const boost::json::object response = query.node.ask({{"op", "strategies"}}, std::string(query.account.account().text()));
  for (const boost::json::value& row : response.at("strategies").as_array())
    rows.push_back({std::string(row.at("strategy").as_string()), row});
  return rows;
}

// Queries the node for the same rows as `tally model list --json`.
Rows models(QueryContext& query) {
  Rows rows;
  const boost::json::object response = query.node.ask({{"op", "models"}}, std::string(query.account.account().text()));
  for (const boost::json::value& row : response.at("models").as_array())
    rows.push_back({std::string(row.at("model").as_string()), row});
  return rows;
}

Keyed<StrategySource> source(QueryContext& query) {
  const std::string name = query.parameters.text("strategy");
  const boost::json::object response =
      query.node.ask({{"op", "strategy_source"}, {"strategy", name}}, std::string(query.account.account().text()));
  StrategySource row{std::string(response.at("file").as_string()),
                     std::string(response.at("text").as_string()),
                     response.at("version").to_number<std::uint64_t>(),
                     response.at("taken").as_bool(),
                     {}};
  const boost::json::object& lines = response.at("lines").as_object();
  for (const auto& [key, decision] : query.account.happenings().decisions()) {
    if (key.first.text() != name) continue;
    FiredRow fired{decision, {}};
    const boost::json::value* role = row.taken && decision.version == row.version ? lines.if_contains(decision.role) : nullptr;
    const boost::json::value* line = role ? role->as_object().if_contains(decision.rule) : nullptr;
    if (line) fired.line = line->to_number<std::uint32_t>();
    row.fired.push_back(std::move(fired));
  }
  return {{"", std::move(row)}};
}

}  // namespace

std::vector<Read> strategy_reads() {
  return {
      Read{"strategies",
           "Strategies running on the node",
           Visibility::operators_and_auditors,
           true,
           api::type_of<boost::json::value>(),
           {},
           strategies}
          .without_history()
          .refreshed_every(1'000),
      Read{"models",
           "Models that filter strategy entries: predictions, blocked entries and accuracy",
           Visibility::operators_and_auditors,
           true,
           api::type_of<boost::json::value>(),
           {},
           models}
          .without_history()
          .refreshed_every(1'000),
      read_of<StrategySource>("strategies/{strategy}", "A strategy's source file and the rules that fired last",
                              Visibility::operators_and_auditors, false, source)
          .without_history()
          .refreshed_every(1'000),
  };
}

}  // namespace tally
