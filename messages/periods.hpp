// Closing a statement period, and the names that statements print.
//
// Statements are not stored. They are computed from the journal, and ClosePeriod records every other input of that computation,
// so each node of a cluster produces the same bytes at any later time.
#pragma once

#include "messages/boxed.hpp"
#include "messages/ledger.hpp"

namespace tally {

inline constexpr std::size_t display_name_bytes_max = 200;
inline constexpr std::size_t period_note_bytes_max = 1'000;
inline constexpr std::size_t valuation_prices_max = 7'000;  // keeps the command below the control socket's limit

// A price from the venue's bars that a statement used.
struct ValuationPrice {
  Time used_at;  // the time of the valuation
  Time at;       // the time of the price
  Price price;
  ProductId product;
};
BOOST_DESCRIBE_STRUCT(ValuationPrice, (), (used_at, at, price, product))

// The public part of a closed period. Investors may see all of it.
struct PeriodSeal {
  std::string period;  // "2026-03", "2026-Q1" or "2026"
  std::string time_zone;
  Time from;
  Time to;                   // the first instant after the period
  Offset last_entry = 0;     // the last journal entry before `to`
  std::string entry_hash;    // SHA-256 of that entry
  std::uint16_t layout = 1;  // the version of the statement files
  std::string note;          // printed on every statement. It ends with any open reconciliation breaks
  std::string root;          // root of the Merkle tree over all statement files, as 64 hex digits
  bool operator==(const PeriodSeal&) const = default;
};
BOOST_DESCRIBE_STRUCT(PeriodSeal, (), (period, time_zone, from, to, last_entry, entry_hash, layout, note, root))

// The reconciliation with the broker that preceded the closing of a period.
struct SealCheck {
  std::uint64_t requested_after = 0;  // the newest reconciliation that began before the operator's request
  bool unreachable = false;           // the broker did not respond to a later reconciliation
  std::string reason{};               // the operator's reason for closing despite an open break
  bool operator==(const SealCheck&) const = default;
};
BOOST_DESCRIBE_STRUCT(SealCheck, (), (requested_after, unreachable, reason))

// ---- commands ----
// Made by prepare_close (node/views/statements/closing.hpp). Investors must never see this message, because it holds `secret`.
struct ClosePeriod {
  static constexpr About about{300, 2, Layer::command, "system.period", "key", 6, Speaker::person, 8, {{{6, 6}}}};
  static constexpr CommandNeeds needs{PriceScope::all, QuoteAge::known};
  IdempotencyKey key;
  OperatorId by;
  PeriodSeal seal;
  Offset read_through = 0;             // the end of the journal when the statements were computed
  std::string secret;                  // 64 hexadecimal digits, from which every salt is derived
  std::vector<ValuationPrice> prices;  // ascending by used_at
  Boxed<SealCheck> check{};
};
BOOST_DESCRIBE_STRUCT(ClosePeriod, (), (key, by, seal, read_through, secret, prices, check))

struct NameInvestor {
  static constexpr About about{301, 1, Layer::command, "system.investor", "investor key", all_fields, Speaker::person, 6};
  static constexpr CommandNeeds needs{PriceScope::none, QuoteAge::known};
  IdempotencyKey key;
  OperatorId by;
  InvestorId investor;
  std::string name;  // UTF-8 in any script, without control characters; empty removes the name
};
BOOST_DESCRIBE_STRUCT(NameInvestor, (), (key, by, investor, name))

// ---- events ----
struct PeriodClosed {
  static constexpr About about{302, 1, Layer::ledger, "pnl.period", "key", all_fields, Speaker::shard, 6};
  IdempotencyKey key;
  OperatorId by;
  PeriodSeal seal;
  Time at;
};
BOOST_DESCRIBE_STRUCT(PeriodClosed, (), (key, by, seal, at))

struct InvestorNamed {
  static constexpr About about{303, 1, Layer::ledger, "system.investor", "investor key", all_fields, Speaker::shard, 6};
  IdempotencyKey key;
  OperatorId by;
  InvestorId investor;
  std::string name;
  Time at;
};
BOOST_DESCRIBE_STRUCT(InvestorNamed, (), (key, by, investor, name, at))

}  // namespace tally
