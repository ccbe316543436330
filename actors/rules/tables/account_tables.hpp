// The tables of one account, folded from its committed entries: the same entries give the same changes, in the same order, on
// whichever machine and from whichever moment on. Nothing is asked of the entities; what a subscription holds is computed from
// the same facts and by the same FIFO lots as its own.
//
// Trades that come late: with a lateness they are taken in the order of the venue's times, each once that much time has passed. One that
// comes later still is taken as it comes: no trade is ever left out.
#pragma once

#include <map>
#include <set>
#include <unordered_map>
#include <variant>
#include <vector>

#include "actors/rules/tables/lot_ledger.hpp"
#include "actors/rules/tables/rows.hpp"
#include "actors/rules/tables/split_history.hpp"
#include "messages/entry.hpp"

namespace tally::tables {

class AccountTables {
 public:
  explicit AccountTables(std::int64_t lateness_ns = 0) : lateness_(lateness_ns) {}

  // What the entry changed; valid until the next call. Entries of the account in order, bars of its venue where they are known.
  const std::vector<Change>& fold(const Entry& entry);
  // A price of now, from elsewhere than the entries: what it changes is of the moment, and no history.
  const std::vector<Change>& value(const MarkCaptured& price);
  // It is now that late: what trades that had to wait change.
  const std::vector<Change>& pass(Time now);
  std::set<ProductId> held() const;   // products with an open position

  struct Known;
  // All that it needs to go on from here, for whoever keeps it; described. And to go on from there, with the same lateness.
  Known known() const;
  void know(Known known);

 private:
  struct Book {        // one (strategy, symbol)
    std::map<ExecutionId, OpenPositionsLots> lots;
    Quantity net;
    Money cost;        // the signed cost basis of the open lots
    Multiplier multiplier = 1;
    Money realized;
    Time at;
    std::map<ExecutionId, ClientOrderId> orders;   // that opened the lots; crosses and drifts have none
    BOOST_DESCRIBE_CLASS(Book, (), (lots, net, cost, multiplier, realized, at, orders), (), ())
  };
  struct Follower {
    SignalSourceId source;
    BOOST_DESCRIBE_CLASS(Follower, (), (source), (), ())
  };
  using BookKey = std::pair<SignalSourceId, ProductId>;
  // Segments of one closing and one opening, summed over the subscriptions.
  using Segments = std::map<std::pair<BookKey, ExecutionId>, TradeMatch>;

  void take(const AccountConfigured& configured);
  void take(const SubscriptionUpdated& updated);
  void take(const StrategyVersionAdopted& version);
  void take(const SendSignal& signal);
  void take(const StrategyIntent& intent);
  void take(const SignalReceived& signal);
  void take(const NettingBatchFormed& batch);
  void take(const RiskApproved& approved);
  void take(const RiskRejected& rejected);
  void take(const OrderFilled& fill);
  void take(const FillCorrected& corrected);
  void take(const CashAttributed& event);
  void take(const PositionsConverted& event);
  void take(const PositionsSettled& event);
  void take(const LotsRestated& event);
  void take_event(const Message& event);
  void take_waiting(Time upto);
  void take(const MarkCaptured& mark);
  void take(const PriceReached& reached);
  void take(const BarObserved& bar);
  void take(const AlertTriggered& alert);
  void take(const CommandDenied& denied);
  template <class Other>
  void take(const Other&) {}

  void take_ledger_changes(const Message& event);
  void trade(const BookKey& key, const LedgerChange& fill, Segments& segments);
  void restate(const BookKey& key, const Lots& before, const LedgerChange& change, Time at);
  void finish(const LotFill& fill, const ClientOrderId& order, const Segments& segments);
  void see(ProductId product, Price price, Time at);
  void see_first(ProductId product, Price price, Time at);
  void show_position(const BookKey& key, Book& book, const std::set<ExecutionId>& lots);
  void show_unrealized(const BookKey& key, const Book& book);
  static Price average_of(const Book& book);

  void appended(Row row) { changes_.push_back({Change::What::appended, std::move(row)}); }
  void upserted(Row row) { changes_.push_back({Change::What::upserted, std::move(row)}); }
  void removed(Row row) { changes_.push_back({Change::What::removed, std::move(row)}); }

  AccountId account_;
  VenueId venue_;
  std::unordered_map<SubscriptionId, Follower> followers_;
  std::map<BookKey, Book> books_;
  std::map<SignalSourceId, std::pair<std::uint64_t, std::string>> anchors_;   // newest version, timeframe of its bars
  std::map<BookKey, StrategySignalHistory> wishes_;   // signals under way, with what their intents say
  std::map<BatchId, NettingBatchFormed> batches_;  // that risk has not judged
  struct Seen {
    Price price;
    Time at;
    BOOST_DESCRIBE_CLASS(Seen, (), (price, at), (), ())
  };
  std::map<ProductId, Seen> prices_;
  LotLedger ledger_{LotMatching::round_trips};
  std::map<ProductId, SplitHistory> splits_;
  std::uint64_t matches_ = 0;
  Time at_;                          // of the entry that is folded
  Time recorded_at_;                 // of the same: prices that are later are not believed; ns 0: all are
  using LateTrade = std::variant<FillSplit, InternalNettingSettled, FillCorrected, DriftResolved>;
  std::int64_t lateness_;
  std::multimap<Time, Message> waiting_;   // by the venue's time
  std::map<BookKey, std::set<ExecutionId>> touched_;   // by the trades of the entry
  std::vector<Change> changes_;
};

struct AccountTables::Known {
  struct Late {             // one of them
    Time at;
    std::optional<FillSplit> split;
    std::optional<InternalNettingSettled> cross;
    std::optional<FillCorrected> corrected;
    std::optional<DriftResolved> drift;
    BOOST_DESCRIBE_CLASS(Late, (), (at, split, cross, corrected, drift), (), ())
  };
  AccountId account;
  VenueId venue;
  std::map<SubscriptionId, Follower> followers;
  std::map<BookKey, Book> books;
  std::map<SignalSourceId, std::pair<std::uint64_t, std::string>> anchors;
  std::map<BookKey, StrategySignalHistory> wishes;
  std::map<BatchId, NettingBatchFormed> batches;
  std::map<ProductId, Seen> prices;
  std::uint64_t matches = 0;
  std::vector<Late> waiting;
  std::map<ProductId, Multiplier> multipliers{};
  std::map<ProductId, SplitHistory> splits{};
  decltype(LotLedger::State::positions) positions{};
  BOOST_DESCRIBE_CLASS(Known, (),
                       (account, venue, followers, books, anchors, wishes, batches, prices, matches, waiting, multipliers, splits,
                        positions),
                       (), ())
};

}  // namespace tally::tables
