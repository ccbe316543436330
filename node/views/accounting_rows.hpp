// Queries for facts (corporate actions and non-trade payments), fees, transfers, groups and closed periods, shared by the API and
// the command line.
//
// Filters are text, because interning the names in requests would grow memory without bound. An empty filter selects every row.
#pragma once

#include "node/storage/shard_reading.hpp"
#include "node/views/account_books.hpp"

namespace tally {

struct FactListing {
  std::uint64_t number = 0;
  FactStatus status = FactStatus::booked;
  AccountFact fact;
  Money broker_cash;
  IdempotencyKey key;  // the key of the command that first recorded the fact
  OperatorId by;
  Time recorded_at;  // when its latest status was recorded
};
BOOST_DESCRIBE_STRUCT(FactListing, (), (number, status, fact, broker_cash, key, by, recorded_at))

struct FactSelection {
  std::string product{};
  std::string status{};
  std::optional<FactKind> kind{};
};
// Returns the selected facts, sorted by number.
std::vector<FactListing> fact_listings(const AccountBooks& books, const FactSelection& selection = {});

struct FeeBalanceLine : FeeBalance {
  Money accrued_booked;  // `accrued` in whole minimum units, as it is deducted from equity
};
BOOST_DESCRIBE_STRUCT(FeeBalanceLine, (FeeBalance), (accrued_booked))

struct FeeList {
  std::vector<FeeTerms> terms;  // the defaults, and the selected investors' own
  std::vector<FeeBalanceLine> balances;
};
BOOST_DESCRIBE_STRUCT(FeeList, (), (terms, balances))
FeeList fee_list(ShardReading& states, Symbol account, std::string_view investor);
// Filters one investor's FeeList::terms down to the terms under which that investor pays a fee.
std::vector<FeeTerms> applying_fee_terms(const std::vector<FeeTerms>& terms, std::string_view investor);

// A signal provider's share of the gains, over all investors.
struct ProviderShare {
  std::string source;
  std::optional<Ratio> rate{};  // the rate in the default terms
  Money earned{};               // charged so far: paid + due
  Money paid{};
  Money due{};
  Money accrued{};  // not charged yet. It falls again with a loss
};
BOOST_DESCRIBE_STRUCT(ProviderShare, (), (source, rate, earned, paid, due, accrued))
ProviderShare provider_share_of(ShardReading& states, const AccountBooks& books, std::string_view source);

// Returns the transfers, sorted by number.
std::vector<Transfer> transfer_list(ShardReading& states, Symbol account, std::string_view investor, bool with_closed);

struct GroupRow {
  GroupId group;
  InvestorId investor;
  SignalSourceId source;
  std::int64_t slots = 1;  // the maximum number of simultaneous positions
  Money pool;              // the group's part of the investor's free cash
  std::vector<ProductId> products;
  std::vector<ProductId> held;
  bool same_open = false;
  std::vector<Quantity> positions{};  // in the order of `held`
};
BOOST_DESCRIBE_STRUCT(GroupRow, (), (group, investor, source, slots, pool, products, held, same_open, positions))
std::vector<GroupRow> group_list(ShardReading& states, std::string_view investor);

// Oldest first.
std::vector<PeriodClosed> closed_periods(const AccountBooks& books);

}  // namespace tally
