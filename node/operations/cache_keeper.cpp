// A background worker that keeps the journal's caches up to date, so that a start or a failover reads only the newest entries.
#include "node/operations/cache_keeper.hpp"

#include <spdlog/spdlog.h>

#include "node/account/fact_history.hpp"
#include "node/account/admission/ledger_summary.hpp"
#include "node/account/admission/subscription_names.hpp"
#include "node/account/admission/trade_index.hpp"
#include "node/account/bundle/bundle_log.hpp"
#include "node/config/profile_in_force.hpp"
#include "node/config/read_service_settings.hpp"
#include "node/core/shard_names.hpp"
#include "node/operations/status_fold.hpp"
#include "node/views/statements/equity_history.hpp"
#include "node/storage/cached_fold.hpp"
#include "node/storage/closing_marks.hpp"
#include "node/storage/observed_journal.hpp"
#include "node/storage/starting_point.hpp"
#include "node/strategies/strategy_index.hpp"
#include "node/venue/bar_archive.hpp"
#include "node/venue/observed_tape.hpp"
#include "persistence/checked_part.hpp"
#include "persistence/rocksdb_journal.hpp"

namespace tally {
namespace {

constexpr Offset report_cache_every = 8'192;           // the number of new entries and bars between updates
constexpr std::size_t reported_investors_max = 1'000;  // with more investors, the charts would use too much memory
constexpr std::uint64_t eager_cache_steps = 20;        // fast steps after a start or a burst, while the node may be catching up

struct CacheKeeperStopped : std::exception {};

}  // namespace

// Each query updates its own cache as a side effect, so the results are discarded.
void update_caches(const Journal& journal, Symbol shard) {
  starting_point(journal, shard);
  if (!is_account_shard(shard)) return;
  BundleLog().follow(journal, shard);
  update_strategy_index(journal, shard);
  StatusProjection().advance(journal, shard);
  for_each_closing_marks(journal, shard, UINT64_MAX, {});
  ledger_summary(journal, shard, journal.committed(shard), Time{INT64_MAX});
  entries_with_trade(journal, shard, {}, 0);
  SubscriptionNames().is_taken(journal, shard, InvestorId(), {});
  recorded_fact_time(journal, shard, "");
  if (!account_books(journal, shard, {}).splits.empty()) split_bookings(journal, shard);
}

CacheKeeper::CacheKeeper(std::shared_ptr<const Journal> journal, const DataDirectory& data, Update extra_update)
    : journal_(std::move(journal)), data_(data), update_([more = std::move(extra_update)](const Journal& observed, Symbol shard) {
        update_caches(observed, shard);
        if (more && is_account_shard(shard)) more(observed, shard);
      }) {
  start(std::chrono::seconds(5));
}

CacheKeeper::CacheKeeper(std::shared_ptr<const Journal> journal, Update update)
    : journal_(std::move(journal)), update_(std::move(update)) {
  start(std::chrono::seconds(10));
}

void CacheKeeper::start(std::chrono::seconds interval) {
  // The existing entries were verified when the journal was opened.
  for (const Symbol shard : journal_->shards()) progress_[shard].verified_through = journal_->committed(shard);
  worker_.start({.name = "caches",
                 .step = [this] { step(); },
                 .interval = interval,
                 .consequence = "starts, takeovers and bookings become slower"});
}

void CacheKeeper::heartbeat_or_abort() {
  if (worker_.stopping()) throw CacheKeeperStopped();
  worker_.beat();
}

void CacheKeeper::step() {
  const ObservedJournal journal(*journal_, [this](std::size_t) { heartbeat_or_abort(); });
  if (data_ && ++idle_steps_ < eager_cache_steps) worker_.wake_after(std::chrono::milliseconds(500));
  for (const Symbol shard : journal.shards()) {
    if (!is_decided_shard(shard) || !journal_->accepts_commands()) continue;  // caches must not use the disk's reserve
    Progress& progress = progress_[shard];
    try {
      if (const Offset end = journal.committed(shard); end >= progress.cached_through + kept_fold::worth_keeping) {
        progress.cached_through = end;
        idle_steps_ = 0;
        worker_.wake_after(std::chrono::milliseconds(500));
        update_(journal, shard);
        verify_new_entries(journal, shard, progress);
      }
      if (data_ && is_account_shard(shard)) update_reports(journal, shard, progress);
    } catch (const CacheKeeperStopped&) {
      return;
    } catch (const std::runtime_error& error) {  // such as damage, which the scrubber and the real readers report
      spdlog::warn("cannot update the caches of {}: {}", shard.text(), error.what());
    }
  }
}

// Verifies new entries in the background. Otherwise the next start would have to verify everything that this run has written.
void CacheKeeper::verify_new_entries(const Journal& journal, Symbol shard, Progress& progress) const {
  const auto* on_disk = dynamic_cast<const RocksDbJournal*>(journal_.get());
  if (!on_disk) return;
  const RocksDbJournal::ChainHead head = on_disk->chain_head(shard);
  if (!checked_part::is_worth_keeping(progress.verified_through, head.offset, 0)) return;
  for_each_entry(journal, shard, progress.verified_through + 1, head.offset, [](const Entry&) {});
  checked_part::put(journal.cache(), shard, {head.offset, head.offset, head.link});
  progress.verified_through = head.offset;
}

void CacheKeeper::update_reports(const Journal& journal, Symbol account, Progress& progress) {
  const auto archive = std::make_shared<BarArchive>(ServiceDirectory(*data_, account).path, Symbol());
  const Offset end = journal.committed(account) + archive->end().value_or(0);
  if (end < progress.size_at_last_report + report_cache_every) return;
  progress.size_at_last_report = end;
  if (!std::filesystem::exists(ServiceDirectory(*data_, account).path)) return;
  const ServiceSettings service = profile_in_force(*data_, account).service;
  if (!service.console || !service.runs_broker() || account_books(journal, account, {}).flows.size() > reported_investors_max)
    return;
  const ReportSource source{&journal, account, std::make_shared<ObservedTape>(archive, [this] { heartbeat_or_abort(); }), false,
                            data_->journal()};
  returns_report(source, std::nullopt, "all");
  EquityHistory().follow(source, false);
}

}  // namespace tally
