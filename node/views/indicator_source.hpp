// The source of the tables indicator_history and indicator_latest. It computes the profile's indicators on the venue's bars.
#pragma once

#include "node/views/indicator_tables/indicator_tables.hpp"
#include "node/views/table_source.hpp"
#include "node/views/venue_bars.hpp"

namespace tally {

class IndicatorSource final : public TableSource {
 public:
  // With `latest`, the source may skip the rows of indicator_history.
  IndicatorSource(std::vector<IndicatorSetting> settings, VenueBars bars, bool latest)
      : settings_(std::move(settings)), latest_only_(latest), bars_(std::move(bars)), tables_(settings_) {}

  void catch_up(const OpenedJournal& opened, const Visit& visit) override;

 private:
  template <class R>
  void start_from_cache(const OpenedJournal& opened, BarTape& tape, const char* name, const NewestRows<R>& newest,
                        const Visit& visit);
  Offset advance(BarTape& tape, const Visit& visit);

  const std::vector<IndicatorSetting> settings_;
  const bool latest_only_;
  VenueBars bars_;
  IndicatorTables tables_;
  Offset next_offset_ = 1, last_offset_ = 0;  // offsets of the next bar entry to read, and of the last one processed
  std::map<std::tuple<ProductId, std::string, std::string>, tables::IndicatorLatest> latest_rows_;
};

}  // namespace tally
