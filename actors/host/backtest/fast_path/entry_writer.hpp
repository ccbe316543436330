// Writes what a straight account does as entries: rows of a form where only values change, whole entries else.
#pragma once

#include <functional>

#include "actors/host/backtest/fast_path/form.hpp"
#include "actors/host/backtest/fast_path/order_names.hpp"
#include "actors/host/backtest/fast_path/entry_builder.hpp"
#include "actors/host/deterministic/deterministic_host.hpp"

namespace tally::backtest::fast_path {

// Who keeps entries. A row stands for all entries of its form.
struct Keeper {
  std::function<void(Symbol shard, const Entry&)> entry;
  std::function<void(Symbol shard, Form&, const Row&)> row;
};

class EntryWriter {
 public:
  // Goes on where the entities of that account stand.
  EntryWriter(const Account& account, DeterministicHost& of_account, DeterministicHost& of_venue, Keeper keeper,
      std::string price_source);

  void signal(std::size_t place, const SizedIntent& wished, const StrategyIntent& intent, Quantity held);
  void trade(std::size_t place, const Traded& traded, const BarObserved& bar);
  // `products` and their marks, ascending; what the log counts is added to what is said.
  void deadline(bool of_day, bool next, std::span<const ProductId> products, DeadlineValues& said);
  // Anything else, and what followed from it.
  void input(Time now, const char* producer, std::vector<Message> messages);
  void follow(EntityKind kind, std::size_t place, Message message);

  const ClientOrderId& order(std::size_t place) const { return lanes_[place].order; }

 private:
  // A place's streams, names and forms.
  using Forms = std::vector<std::pair<Kind, std::optional<Form>>>;  // none: whole entries are written of that kind
  struct Lane {
    explicit Lane(OrderNames of_place) : names(std::move(of_place)) {}

    OrderNames names;
    ClientOrderId order;  // that works, or the last one
    std::uint64_t of_signal = 0, of_subscription = 0, of_book = 0;
    std::string key;  // of its strategy's signals, without the time
    Forms signals, orders, fills, bars;
  };

  template <class Said>
  void say(Symbol shard, Forms& forms, std::size_t place, const Kind& kind, const Said& said);
  template <class Said, class EntriesOf>
  void keep(Symbol shard, Forms& forms, const Kind& kind, const Said& said, const EntriesOf& entries_of);

  const Account& account_;
  Symbol shard_, venue_;
  Keeper keeper_;
  std::string price_source_;
  Offset of_account_, of_venue_;
  std::uint64_t of_risk_, of_session_, of_exchange_;
  std::vector<Lane> lanes_;
  Forms deadlines_;
  Entry entry_;
};

}  // namespace tally::backtest::straight
