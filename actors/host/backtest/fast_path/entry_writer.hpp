// Writer of the backtest fast path's journal entries.
//
// Entries that differ only in their values are written as rows of a template (Form). All others are written in full. A `place` is
// the index of a product in the Account.
#pragma once

#include <functional>

#include "actors/host/backtest/fast_path/form.hpp"
#include "actors/host/backtest/fast_path/order_names.hpp"
#include "actors/host/backtest/fast_path/entry_builder.hpp"
#include "actors/host/deterministic/deterministic_host.hpp"

namespace tally::backtest::fast_path {

// The destination of the entries. One row represents all entries of its form.
struct Keeper {
  std::function<void(Symbol shard, const Entry&)> entry;
  std::function<void(Symbol shard, Form&, const Row&)> row;
};

class EntryWriter {
 public:
  // Continues from the current offsets and sequence numbers of the two hosts.
  EntryWriter(const Account& account, DeterministicHost& account_host, DeterministicHost& venue_host, Keeper keeper,
              std::string price_source);

  void signal(std::size_t place, const SizedIntent& sized, const StrategyIntent& intent, Quantity position_before);
  void trade(std::size_t place, const Traded& traded, const BarObserved& bar, const BarQuoted* quotes = nullptr);
  // `products` and their marks are in ascending order. Fills in the offset and sequence number of `values`.
  void deadline(bool of_day, bool sets_next_day, std::span<const ProductId> products, DeadlineValues& values);
  // input() writes any other input in full. follow() then writes an event that the input caused.
  void input(Time now, const char* producer, std::vector<Message> messages);
  void follow(EntityKind kind, std::size_t place, Message message);

  const ClientOrderId& order(std::size_t place) const { return streams_[place].order; }

 private:
  // The streams, order ids and forms of one product.
  using Forms = std::vector<std::pair<Kind, std::optional<Form>>>;  // a kind without a Form is written in full
  struct ProductStreams {
    explicit ProductStreams(OrderNames of_place) : names(std::move(of_place)) {}

    OrderNames names;
    ClientOrderId order;                                            // the open order, or else the last one
    std::uint64_t of_signal = 0, of_subscription = 0, of_book = 0;  // the last sequence number of each stream
    std::string key;  // idempotency key of the strategy's signals, without the trailing time
    Forms signals, orders, fills, bars;
  };

  template <class Values>
  void write_cascade(Symbol shard, Forms& forms, std::size_t place, const Kind& kind, const Values& values);
  template <class Values, class EntriesOf>
  void write_entries(Symbol shard, Forms& forms, const Kind& kind, const Values& values, const EntriesOf& entries_of);

  const Account& account_;
  Symbol shard_, venue_;
  Keeper keeper_;
  std::string price_source_;
  Offset account_offset_, venue_offset_;
  std::uint64_t risk_sequence_, session_sequence_, exchange_sequence_;
  std::vector<ProductStreams> streams_;
  Forms deadlines_;
  Entry entry_;
};

}  // namespace tally::backtest::fast_path
