#include "node/views/table_source.hpp"

#include <algorithm>
#include <boost/mp11.hpp>

#include "actors/rules/tables/account_tables.hpp"
#include "actors/rules/tables/row_text.hpp"
#include "files/wall_time.hpp"
#include "node/core/failure.hpp"
#include "node/config/profile.hpp"
#include "node/views/indicator_source.hpp"
#include "node/views/latest_rows.hpp"
#include "node/views/paper_source.hpp"
#include "node/views/present_prices.hpp"
#include "node/views/price_source.hpp"

namespace tally {
namespace {

template <class R>
const std::size_t index_of = tables::Row(R{}).index();

Profile profile_of(const Where& where) {
  return read_profile(profile_file(where.profile, data_directory(where).path, where.account));
}

// Of tables that are there without a profile, too: a profile that cannot be read says nothing of them.
Profile profile_if_any(const Where& where) {
  try {
    return profile_of(where);
  } catch (const std::runtime_error&) {
    return {};
  }
}

// What the trading engine keeps of positions beside its matches, and what is valued of it.
bool is_of_positions(std::size_t index) {
  return index == index_of<tables::OpenPositionsLots> || index == index_of<tables::OpenPositionsRollup> ||
         index == index_of<tables::RealizedPnlLatest> || index == index_of<tables::UnrealizedPnlLatest>;
}

struct KeptTables {
  tables::AccountTables::Known tables;
  LatestRows::Known rows;
};
BOOST_DESCRIBE_STRUCT(KeptTables, (), (tables, rows))

// The rows of a history that an entry brings.
template <class R>
struct HistoryFold {
  tables::AccountTables& tables;

  void know(tables::AccountTables::Known known) { tables.know(std::move(known)); }
  tables::AccountTables::Known known() const { return tables.known(); }
  void fold(const Entry& entry, std::vector<R>& rows) {
    for (const tables::Change& change : tables.fold(entry))
      if (const R* row = std::get_if<R>(&change.row)) rows.push_back(*row);
  }
};

// The account's facts, and where positions are valued the newest prices. What somebody else has read before lies beside the log: the
// rows of a history, and of tables with keys those that they came to.
class AccountSource final : public TableSource {
 public:
  AccountSource(Where where, std::size_t index, std::int64_t lateness_ns)
      : where_(std::move(where)),
        index_(index),
        kept_as_("-" + std::to_string(lateness_ns) + "/4"),
        values_(index == index_of<tables::UnrealizedPnlLatest>),
        tables_(lateness_ns) {}

  void catch_up(const OpenedJournal& opened, const Visit& visit) override {
    if (next_ == 1) begin(opened, visit);
    const Offset end = opened.journal->committed(opened.account);
    for_each_entry(*opened.journal, opened.account, next_, end, [&](const Entry& entry) {
      for (const tables::Change& change : tables_.fold(entry)) visit(change);
    });
    next_ = std::max(next_, end + 1);
    for (const tables::Change& change : tables_.pass(wall_time())) visit(change);
    if (!values_) return;
    for (const MarkCaptured& price : present_prices(opened, where_, tables_.held()))
      for (const tables::Change& change : tables_.value(price)) visit(change);
  }

 private:
  // Of a history all rows; else those that there are, instead of all that led to them.
  void begin(const OpenedJournal& opened, const Visit& visit) {
    boost::mp11::mp_with_index<std::variant_size_v<tables::Row>>(index_, [&](auto index) {
      using R = std::variant_alternative_t<index, tables::Row>;
      if constexpr (boost::mp11::mp_contains<Histories, R>::value) tell<R>(opened, visit);
      else tell_latest(opened, visit);
    });
  }

  template <class R>
  void tell(const OpenedJournal& opened, const Visit& visit) {
    HistoryFold<R> fold{tables_};
    next_ = 1 + tell_history<tables::AccountTables::Known, R>(
                    *opened.journal, data_directory(where_).journal(), opened.account, std::string(R::about.name) + kept_as_, fold,
                    [&](R&& row) { visit({tables::Change::What::appended, std::move(row)}); }, newest_rows<R>());
  }

  void tell_latest(const OpenedJournal& opened, const Visit& visit) {
    LatestRows rows;
    const Offset end = opened.journal->committed(opened.account);
    fold_on<KeptTables>(
        *opened.journal, opened.account, "tables" + kept_as_,
        [&](KeptTables kept) {
          tables_.know(std::move(kept.tables));
          rows.restore(std::move(kept.rows));
        },
        [&](const Entry& entry) {
          for (const tables::Change& change : tables_.fold(entry)) rows.apply(change);
        },
        [&] { return KeptTables{tables_.known(), rows.snapshot()}; });
    rows.for_each([&](const auto& row) { visit({tables::Change::What::upserted, row}); });
    next_ = end + 1;
  }

  using Histories = boost::mp11::mp_list<tables::StrategySignalHistory, tables::AcceptedTradeSignalHistory, tables::ExecReportHistory,
                                         tables::TradeMatchHistory, tables::RiskAlertsHistory>;

  const Where where_;
  const std::size_t index_;      // of the table that is asked for
  const std::string kept_as_;
  const bool values_;
  tables::AccountTables tables_;
  Offset next_ = 1;
};

// What cannot be read of a venue elsewhere is told as a command's failure.
class Telling final : public TableSource {
 public:
  explicit Telling(std::unique_ptr<TableSource> of) : of_(std::move(of)) {}
  void catch_up(const OpenedJournal& opened, const Visit& visit) override {
    try {
      of_->catch_up(opened, visit);
    } catch (const TapeUnavailable& unavailable) {
      throw Unreachable(unavailable.what());
    }
  }

 private:
  std::unique_ptr<TableSource> of_;
};

}  // namespace

std::unique_ptr<TableSource> table_source(std::size_t index, const Where& where, NewestRows<tables::Row> newest) {
  VenueBars bars(where);
  std::unique_ptr<TableSource> of_bars;
  if (index == index_of<tables::IndicatorHistory> || index == index_of<tables::IndicatorLatest>)
    of_bars = std::make_unique<IndicatorSource>(profile_of(where).indicators, std::move(bars),
                                                index == index_of<tables::IndicatorLatest>);
  else if (index == index_of<tables::StrategyPerfLatest> || index == index_of<tables::StrategyWeightsLatest> ||
           index == index_of<tables::PaperTradeMatchHistory>)
    of_bars = std::make_unique<PaperSource>(profile_of(where).paper, std::move(bars),
                                            index != index_of<tables::PaperTradeMatchHistory>);
  else if (index == index_of<tables::Price1mHistory>)
    of_bars = price_source(profile_if_any(where), std::move(bars));
  else if (is_of_positions(index) && profile_if_any(where).engine_outputs == EngineOutputs::matches_only)
    throw NotFound("this table is not available, because the profile sets engine.outputs: matches-only. Remove that setting to "
                   "get the table");
  else {
    const Lateness lateness = profile_if_any(where).lateness;
    auto of_account = std::make_unique<AccountSource>(
        where, index, index == index_of<tables::UnrealizedPnlLatest> ? lateness.monitor_ns : lateness.engine_ns);
    of_account->limit_to(std::move(newest));
    return of_account;
  }
  of_bars->limit_to(std::move(newest));
  return std::make_unique<Telling>(std::move(of_bars));
}

}  // namespace tally
