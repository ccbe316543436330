// The status of an account's signal-filtering models as JSON, for the CLI and the API.
#include "node/strategies/model_rows.hpp"

#include <boost/json.hpp>

#include "messages/shape.hpp"
#include "node/strategies/strategy_member.hpp"

namespace tally {
namespace {

namespace json = boost::json;

// The calibration table. For each bucket, "said" is the predicted probability and "came" is the observed frequency.
json::array calibration_json(const std::vector<advice::Reliability>& deciles) {
  json::array rows;
  for (const advice::Reliability& decile : deciles)
    if (decile.rows != 0)
      rows.push_back(json::object{{"rows", decile.rows}, {"said", decile.said.text()}, {"came", decile.came.text()}});
  return rows;
}

// The model's training details and out-of-sample results.
json::object model_training_json(const advice::Model& model) {
  const advice::ModelFacts& facts = model.facts();
  return {{"label", facts.label},    {"from", facts.from.ns},
          {"until", facts.until.ns}, {"seen_until", facts.seen_until.ns},
          {"rows", facts.rows},      {"base_rate", facts.base_rate.text()},
          {"auc", facts.auc.text()}, {"attempts", facts.attempts},
          {"why", facts.why},        {"reliability", calibration_json(facts.reliability)}};
}

// The current market regime: each feature's value and its decile in the training data, with 0 the lowest.
json::array market_regime_json(const advice::Adviser& adviser) {
  json::array features;
  const std::span<const double> row = adviser.row();
  const std::vector<double>& psi = adviser.drift().psi();
  for (std::size_t i = 0; i < row.size(); ++i) {
    json::object feature{
        {"feature", adviser.model().features()->names()[i]}, {"value", row[i]}, {"tenth", adviser.drift().tenth_of(i, row[i])}};
    if (i < psi.size()) feature["psi"] = psi[i];
    feature["psi_limit"] = adviser.drift().limit(i);
    features.push_back(std::move(feature));
  }
  return features;
}

json::object row_of(const ModelAtWork& product_state) {
  json::object row{{"product", product_state.product.text()}};
  if (product_state.said) {
    if (product_state.said->confidence) row["confidence"] = product_state.said->confidence->text();
    row["since"] = product_state.said->anchor_closed_at.ns;
  }
  if (!product_state.adviser) return row;
  row["regime"] = market_regime_json(*product_state.adviser);
  if (const auto doubt = product_state.adviser->doubt()) row["doubt"] = *doubt;
  if (const advice::LiveScore* score = product_state.adviser->score()) {
    row["answers"] = score->answers();
    row["loss"] = score->loss();
    row["loss_of_base_rate"] = score->loss_of_base_rate();
    row["reliability"] = calibration_json(score->reliability());
  }
  return row;
}

// The entries of one strategy that the current model suppressed, or would have suppressed in live mode.
json::object row_of(const StrategyMember& member, Symbol model) {
  const MissedTrades::Totals withheld = member.missed().totals({model, true}), shadow = member.missed().totals({model, false});
  return {{"strategy", member.name().text()},   {"least", member.damper()->least.text()}, {"withheld", withheld.openings},
          {"withheld_open", withheld.open},     {"withheld_moved", withheld.moved},       {"would_withhold", shadow.openings},
          {"would_withhold_open", shadow.open}, {"would_withhold_moved", shadow.moved}};
}

}  // namespace

json::array model_rows(const ModelRegistry& registry, const std::vector<const StrategyMember*>& strategies) {
  json::array rows;
  for (const ModelStatus& status : registry.statuses()) {
    const ModelAdopted& adopted = status.adopted;
    json::array products, filtered_strategies;
    for (const ModelAtWork& product_state : status.products) products.push_back(row_of(product_state));
    for (const StrategyMember* member : strategies)
      if (member->damper() && member->damper()->model == adopted.model)
        filtered_strategies.push_back(row_of(*member, strategy::short_name(adopted.hash)));
    json::object row{{"model", adopted.model},
                     {"hash", adopted.hash.text()},
                     {"features", adopted.features.text()},
                     {"label", adopted.label},
                     {"mode", shape::enumerator_name(adopted.mode)},
                     {"by", adopted.by.text()},
                     {"reason", adopted.reason},
                     {"here", status.file != nullptr},
                     {"trouble", status.trouble},
                     {"products", std::move(products)},
                     {"strategies", std::move(filtered_strategies)}};
    if (adopted.after.ns != INT64_MIN) row["after"] = adopted.after.ns;
    if (status.before) row["before"] = status.before->text();
    if (!status.why_switched.empty())
      row["switched"] = json::object{{"by", status.switched_by.text()}, {"why", status.why_switched}};
    if (status.file) row["trained"] = model_training_json(*status.file);
    rows.push_back(std::move(row));
  }
  return rows;
}

}  // namespace tally
