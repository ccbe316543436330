// Tracks the hypothetical returns of the entries that a model suppressed.
#include "node/strategies/missed_trades.hpp"

#include <boost/json.hpp>

namespace tally {
namespace {

namespace json = boost::json;

double number_of(Price price) { return static_cast<double>(price.units()) / 1e9; }

MissedTrades::ModelKey missed_trade_key_in(const json::value& row) {
  return {Symbol(std::string_view(row.at("model").as_string())), row.at("live").as_bool()};
}

}  // namespace

void MissedTrades::record_close(const BarObserved& bar) {
  auto& [last, before] = closes_[bar.product];
  if (bar.closed_at <= last.closed_at) return;
  before = std::exchange(last, {bar.closed_at, number_of(bar.close)});
}

double MissedTrades::price_at(ProductId product, std::int64_t closed_at) const {
  const auto closes = closes_.find(product);
  if (closes == closes_.end()) return 0;
  const auto& [last, before] = closes->second;
  return last.closed_at.ns > closed_at && before.close != 0 ? before.close : last.close;
}

void MissedTrades::apply(const std::vector<strategy::Missed>& missed) {
  for (const strategy::Missed& change : missed) {
    const double price = price_at(change.product, change.closed_at);
    if (const auto ending = open_.find(change.role); ending != open_.end()) {
      const OpenTrade& open = ending->second;
      Totals& sum = finished_totals_[open.key];
      ++sum.openings;
      if (open.price != 0) sum.moved += open.direction * (price / open.price - 1);
      open_.erase(ending);
    }
    if (change.direction != 0) open_[change.role] = {{change.by, change.live}, change.product, change.direction, price};
  }
}

MissedTrades::Totals MissedTrades::totals(const ModelKey& key) const {
  const auto known = finished_totals_.find(key);
  Totals sum = known == finished_totals_.end() ? Totals{} : known->second;
  for (const auto& [role, open] : open_) {
    if (open.key != key) continue;
    ++sum.openings;
    ++sum.open;
    if (open.price != 0) sum.moved += open.direction * (price_at(open.product, INT64_MAX) / open.price - 1);
  }
  return sum;
}

json::value MissedTrades::checkpoint() const {
  json::array finished, open;
  for (const auto& [key, sum] : finished_totals_)
    finished.push_back(
        json::object{{"model", key.model.text()}, {"live", key.live}, {"openings", sum.openings}, {"moved", sum.moved}});
  for (const auto& [role, one] : open_)
    open.push_back(json::object{{"role", role},
                                {"model", one.key.model.text()},
                                {"live", one.key.live},
                                {"product", one.product.text()},
                                {"direction", one.direction},
                                {"price", one.price}});
  return json::object{{"over", std::move(finished)}, {"open", std::move(open)}};
}

MissedTrades MissedTrades::resumed(const json::value& state) {
  MissedTrades trades;
  if (state.is_null()) return trades;  // the checkpoint is from a release without models
  for (const json::value& row : state.at("over").as_array())
    trades.finished_totals_[missed_trade_key_in(row)] = {row.at("openings").to_number<std::uint64_t>(), 0,
                                                         row.at("moved").to_number<double>()};
  for (const json::value& row : state.at("open").as_array())
    trades.open_[std::string(row.at("role").as_string())] = {
        missed_trade_key_in(row), ProductId(std::string_view(row.at("product").as_string())),
        row.at("direction").to_number<int>(), row.at("price").to_number<double>()};
  return trades;
}

}  // namespace tally
