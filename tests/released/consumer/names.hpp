// The released names of types and functions that were renamed since. This file only has to compile.
#pragma once

#include <type_traits>

#include "actors/host/backtest/fast_path/released_names.hpp"
#include "actors/host/cluster/pending_handshakes.hpp"
#include "actors/key_fingerprints.hpp"
#include "actors/permanent_dedupe_index.hpp"
#include "files/chains/contract_options.hpp"
#include "files/tables/table_options.hpp"
#include "market/boundary/possible.hpp"
#include "node/account/redactable_text.hpp"
#include "node/broker/broker_status.hpp"
#include "node/cluster/pending_reports.hpp"
#include "node/storage/cached_rows.hpp"
#include "node/storage/directory_lock.hpp"
#include "node/storage/journal_scrubber.hpp"
#include "node/strategies/contract_roller.hpp"
#include "node/strategies/model_registry.hpp"
#include "node/venue/served_venue.hpp"
#include "persistence/journal_opening.hpp"
#include "persistence/read_only_journal.hpp"
#include "strategy/advice/model.hpp"
#include "venues/binance_spot/placement_result.hpp"
#include "venues/binance_spot/weight_limiter.hpp"
#include "venues/fix/fix_report_handler.hpp"

namespace tally {

static_assert(std::is_same_v<cluster::Strangers, cluster::PendingHandshakes>);
static_assert(std::is_same_v<OldKeys, KeyFingerprints>);
static_assert(std::is_same_v<KeyKnown, KeyMatch>);
static_assert(std::is_same_v<ContractWords, ContractOptions>);
static_assert(std::is_same_v<TableWords, TableOptions>);
static_assert(std::is_same_v<boundary::Ground, boundary::Context>);
static_assert(std::is_same_v<Said, RedactableText>);
static_assert(std::is_same_v<BrokerStanding, BrokerStatus>);
static_assert(std::is_same_v<UntoldReports, PendingReports>);
static_assert(std::is_same_v<KeptRows, CachedRows>);
static_assert(std::is_same_v<NodeTurn, DirectoryLock>);
static_assert(std::is_same_v<LogCheck, JournalScrubber>);
static_assert(std::is_same_v<ContractDesk, ContractRoller>);
static_assert(std::is_same_v<ModelWish, ModelRequest>);
static_assert(std::is_same_v<ModelStanding, ModelStatus>);
static_assert(std::is_same_v<ModelDesk, ModelRegistry>);
static_assert(std::is_same_v<DoorBell, VenueListener>);
static_assert(std::is_same_v<JournalHeld, JournalLocked>);
static_assert(std::is_same_v<JournalAtRest, ReadOnlyJournal>);
static_assert(std::is_same_v<advice::FeatureWorth, advice::FeatureImportance>);
static_assert(std::is_same_v<binance_spot::Fate, binance_spot::PlacementResult>);
static_assert(std::is_same_v<binance_spot::Pace, binance_spot::WeightLimiter>);
static_assert(std::is_same_v<FixHearing, FixReportHandler>);
static_assert(std::is_same_v<backtest::straight::Way, backtest::fast_path::FastPath>);
static_assert(std::is_same_v<backtest::straight::Place, backtest::fast_path::TradedProduct>);
static_assert(std::is_same_v<backtest::straight::Pen, backtest::fast_path::EntryWriter>);
static_assert(std::is_same_v<backtest::straight::Speech, backtest::fast_path::IntentRows>);
static_assert(std::is_same_v<backtest::straight::Words, backtest::fast_path::EntryBuilder>);
static_assert(std::is_same_v<backtest::straight::Taken, backtest::fast_path::BufferedInput>);
static_assert(std::is_same_v<backtest::straight::Found, backtest::fast_path::PriceAtDeadline>);
static_assert(std::is_same_v<backtest::straight::Untold, backtest::fast_path::SkippedCounts>);
static_assert(std::is_same_v<backtest::straight::Wished, backtest::fast_path::SizedIntent>);
static_assert(std::is_same_v<backtest::straight::SignalSaid, backtest::fast_path::SignalValues>);
static_assert(std::is_same_v<backtest::straight::FillSaid, backtest::fast_path::FillValues>);
static_assert(std::is_same_v<backtest::straight::OrderSaid, backtest::fast_path::OrderValues>);
static_assert(std::is_same_v<backtest::straight::BarSaid, backtest::fast_path::BarValues>);
static_assert(std::is_same_v<backtest::straight::DeadlineSaid, backtest::fast_path::DeadlineValues>);
static_assert(std::is_same_v<AnsweredForEver<Money, 1>, PermanentDedupeIndex<Money, 1>>);
static_assert(std::is_same_v<LogCheck::Told, JournalScrubber::DamageCallback>);
static_assert(std::is_same_v<decltype(boundary::judge), decltype(boundary::validate)>);
static_assert(std::is_same_v<decltype(print_of("key") + print_of(ScopedKey{})), std::uint64_t>);

}  // namespace tally
