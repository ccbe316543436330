// The source of the paper trading tables. It simulates each strategy on the venue's bars and the account's signals, merged by
// time.
//
// Only complete days are processed. By then, every entry of the day is committed in both journals, so every reader gets the same
// merge. With a remote venue, this node's journal may lag, so a day also waits for an account entry after its end.
#pragma once

#include "node/views/paper/paper_book.hpp"
#include "node/views/table_source.hpp"
#include "node/views/venue_bars.hpp"

namespace tally {

class PaperSource final : public TableSource {
 public:
  // With `latest`, the source may skip the rows of paper_trade_match_history.
  PaperSource(const PaperSettings& settings, VenueBars bars, bool latest)
      : settings_(settings), latest_only_(latest), bars_(std::move(bars)), book_(settings) {}

  void catch_up(const OpenedJournal& opened, const Visit& visit) override;

 private:
  template <class R>
  void start_from_cache(const OpenedJournal& opened, BarTape& tape, Time cutoff, const char* name, const NewestRows<R>& newest,
                        const Visit& visit);
  Offset advance(const OpenedJournal& opened, BarTape& tape, Time cutoff, const Visit& visit);
  void remember_latest_row(const tables::Change& change);

  const PaperSettings settings_;
  const bool latest_only_;
  VenueBars bars_;
  PaperBook book_;
  Offset next_venue_offset_ = 1, next_account_offset_ = 1;
  Offset last_venue_offset_ = 0;
  std::map<SignalSourceId, tables::StrategyPerfLatest> results_;
  std::map<SignalSourceId, tables::StrategyWeightsLatest> weights_;
};

}  // namespace tally
