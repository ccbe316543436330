// The current rows of an account's keyed tables, built by applying their changes. They can be saved to the cache and restored.
// Append-only history tables are not included.
#pragma once

#include <boost/mp11.hpp>
#include <map>
#include <tuple>
#include <vector>

#include "actors/rules/tables/rows.hpp"

namespace tally {

class LatestRows {
 public:
  // Applies a change. All changes must belong to one account. Changes to other tables are ignored.
  void apply(const tables::Change& change);

  template <class Visit>
  void for_each(Visit visit) const {
    std::apply([&](const auto&... tables) { (each(tables, visit), ...); }, tables_);
  }

  struct Known {
    std::vector<tables::StrategySignalLatest> signals;
    std::vector<tables::OpenPositionsLots> lots;
    std::vector<tables::OpenPositionsRollup> positions;
    std::vector<tables::RealizedPnlLatest> realized;
    std::vector<tables::UnrealizedPnlLatest> unrealized;
  };
  Known snapshot() const;
  void restore(Known saved);

 private:
  using Key = std::tuple<SignalSourceId, ProductId, ExecutionId>;  // the ExecutionId is set only for lots
  template <class R>
  using Table = std::map<Key, R>;
  using Tables =
      std::tuple<Table<tables::StrategySignalLatest>, Table<tables::OpenPositionsLots>, Table<tables::OpenPositionsRollup>,
                 Table<tables::RealizedPnlLatest>, Table<tables::UnrealizedPnlLatest>>;
  template <class R>
  static constexpr bool has = boost::mp11::mp_contains<Tables, Table<R>>::value;

  template <class R, class Visit>
  static void each(const Table<R>& table, Visit& visit) {
    for (const auto& [key, row] : table) visit(row);
  }
  template <class R>
  static Key key_of(const R& row) {
    if constexpr (std::same_as<R, tables::OpenPositionsLots>)
      return {row.strategyId, row.symbol, row.lotId};
    else
      return {row.strategyId, row.symbol, {}};
  }

  Tables tables_;
};
BOOST_DESCRIBE_STRUCT(LatestRows::Known, (), (signals, lots, positions, realized, unrealized))

}  // namespace tally
