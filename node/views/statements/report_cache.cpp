// Cache files from which a report resumes instead of reading the whole journal.
//
// A slot is a file name prefix. One slot holds the newest state. Each checkpoint interval has two more, such as "16d0-" and
// "16d1-", for the states at its last even and odd multiple. A backdated cash flow adds a value date, which invalidates the
// states after that date, so the report falls back to an older checkpoint.
#include "node/views/statements/report_cache.hpp"

#include <algorithm>

#include "node/views/statements/late_amounts.hpp"
#include "node/storage/cached_rows.hpp"

namespace tally {
namespace {

constexpr std::int64_t checkpoint_interval_days[] = {4, 16, 64, 256};

// The value dates that a cached state has processed. Stored as the only chunk of its cache file.
struct PassedValueDates {
  Time start;
  Time now;
  std::vector<std::pair<Time, InvestorId>> dates{};
};
BOOST_DESCRIBE_STRUCT(PassedValueDates, (), (start, now, dates))

PassedValueDates passed_value_dates(const ValueDates& dates, Time start, Time now) {
  PassedValueDates passed{start, now};
  for_each_value_date(dates, UINT64_MAX, start, start, now,
                      [&passed](Time at, InvestorId investor) { passed.dates.emplace_back(at, investor); });
  return passed;
}

std::string checkpoint_slot(std::int64_t interval_days, std::int64_t multiple) {
  return std::to_string(interval_days) + (multiple % 2 == 0 ? "d0-" : "d1-");
}

bool resume_from_slots(const ReportCache& cache, const ReportSlots& slots,
                       const std::function<bool(const kept_fold::Row&)>& try_restore) try {
  std::map<Time, kept_fold::Row, std::greater<>> valid;
  for (const std::string& slot : slots) {
    CachedRows file(cache.source.journal_directory, cache.source.account, slot + cache.name);
    auto row = file.end(*cache.source.journal);
    std::optional<PassedValueDates> passed;
    if (row) file.read([&passed](std::span<const std::byte> chunk) { passed = read_state<PassedValueDates>(chunk); });
    if (row && passed && passed->dates == passed_value_dates(cache.dates, passed->start, passed->now).dates)
      valid[passed->now] = *std::move(row);
  }
  return std::ranges::any_of(valid, [&try_restore](const auto& state) { return try_restore(state.second); });
} catch (const StoredError&) {  // written by another version
  return false;
}

}  // namespace

ReportSlots checkpoint_slots(Time now, Time next, Time newest) {
  ReportSlots slots;
  for (const std::int64_t days : checkpoint_interval_days) {
    const auto multiple = [days](Time at) { return at.ns / (days * ns_per_day); };
    if (multiple(now) < multiple(next) && multiple(next) + 1 >= multiple(newest))
      slots.push_back(checkpoint_slot(days, multiple(next)));
  }
  return slots;
}

bool ReportCache::resume(const std::function<bool(const kept_fold::Row&)>& try_restore) const {
  const auto resumes_from_interval = [&](std::int64_t days) {
    return resume_from_slots(*this, {checkpoint_slot(days, 0), checkpoint_slot(days, 1)}, try_restore);
  };
  return resume_from_slots(*this, {newest_report_slot}, try_restore) ||
         std::ranges::any_of(checkpoint_interval_days, resumes_from_interval);
}

void ReportCache::save(const ReportSlots& slots, Time start, Time now, const kept_fold::Row& state) const {
  for (const std::string& slot : slots) {
    CachedRows file(source.journal_directory, source.account, slot + name);
    if (!file.begin_replace()) continue;
    file.add(store_state(passed_value_dates(dates, start, now)));
    file.finish(*source.journal, state);
  }
}

}  // namespace tally
