// Derived events that are not stored in any journal. Each reader computes them from the journal's first entry onward, and the
// same entries always give the same events.
//
// - PnlUpdated comes from an account's journal. It is emitted for a subscription after each fill, and for every holder of a
//   product after each new price that the account recorded.
// - IndicatorUpdated comes from the venue's journal. It is emitted after each bar for the profile's indicators, which are named
//   as in the table indicator_history.
#pragma once

#include <unordered_map>
#include <vector>

#include "actors/rules/tables/lot_ledger.hpp"
#include "messages/entry.hpp"
#include "messages/topics.hpp"
#include "node/views/indicator_tables/indicator_tables.hpp"

namespace tally {

class ComputedRows {
 public:
  ComputedRows(const TopicFilter& wanted, const std::vector<IndicatorSetting>& indicators);

  bool any() const { return pnl_ || indicators_; }

  // Returns the events derived from `event`, in a fixed order. Call it for every event of the journal, from the first entry on.
  std::vector<Message> take(const Message& event);
  // If the last call returned indicator values: the topic of each one's kind, such as "indicator.rsi.v1". Otherwise empty.
  const std::vector<std::string>& kind_topics() const { return kind_topics_; }

 private:
  struct Holding {
    SubscriptionId subscription;
    InvestorId investor;
    SignalSourceId source;
    ProductId product;
    Money realized, fees;
  };

  void follow_roll(std::size_t index, const SubscriptionUpdated& updated);
  void add_holding(const Holding& holding);
  void convert_marks(const PositionsConverted& event);
  void book(const Message& event, const LedgerChange& change, std::vector<Message>& rows);
  void update_mark(ProductId product, Price price, Time at, std::vector<Message>& rows);
  PnlUpdated row_of(const Holding& holding, Price mark, Time at) const;

  bool pnl_ = false;
  std::vector<Holding> holdings_;  // in the order in which they were added
  std::unordered_map<SubscriptionId, std::size_t> holding_index_;
  std::unordered_map<ProductId, std::vector<std::size_t>> by_product_;
  std::unordered_map<ProductId, std::pair<Price, Time>> marks_;
  LotLedger lots_{LotMatching::subscription};
  bool repricing_ = false;  // between the two trades of a corrected price
  std::optional<IndicatorTables> indicators_;
  std::vector<std::string> kind_topics_;
};

}  // namespace tally
