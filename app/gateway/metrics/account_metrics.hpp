// What an account and its feed look like at a moment, as metrics: a fold of committed entries, asked when somebody looks. Figures
// are doubles, for charts and alerts; exact amounts are in the tables and statements.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "actors/rules/tables/account_tables.hpp"
#include "node/core/metric_family.hpp"
#include "node/views/account_books.hpp"

namespace tally {

class AccountMetrics {
 public:
  // `top_symbols`: how many (strategy, symbol) pairs are shown by themselves, those with the largest unrealized profit or loss.
  // `lateness_ns`: how late a trade may come and still be taken in the order of the venue's times (actors/rules/tables/account_tables.hpp).
  explicit AccountMetrics(std::size_t top_symbols, std::int64_t lateness_ns = 0);

  // Before any other call: continues from the journal's cache. Returns the last entry of the account that it covers.
  Offset resume(const Journal& journal, Symbol account);
  void update_cache(const Journal& journal, Symbol account) const;

  void fold_account(const Entry& entry);
  void fold_venue(const Entry& entry);   // its bars are the live prices
  void see(const std::vector<MarkCaptured>& prices);   // newer ones, as the node sees them

  void pass(Time now);   // trades that waited that long are taken

  // Ages and delays are measured from `now`.
  std::vector<MetricFamilyOf> at(Time now) const;

 private:
  using Key = std::pair<SignalSourceId, ProductId>;
  struct Position {
    Quantity net;
    Money cost;          // signed, multiplier included
    Time updated;
    BOOST_DESCRIBE_CLASS(Position, (), (net, cost, updated), (), ())
  };
  struct Seen {
    Price price;
    Time at;
    BOOST_DESCRIBE_CLASS(Seen, (), (price, at), (), ())
  };

  void take(const tables::Change& change);
  void see(ProductId product, Price quoted, Time at);
  Money value_of(ProductId product, Price price, Quantity quantity) const;
  Money converted(ProductId product, Money amount) const;  // to the account's currency, at the newest rate
  void fold_solvency(const Message& event);

  std::size_t top_symbols_;
  std::int64_t lateness_ns_;
  tables::AccountTables tables_;
  std::string account_;
  AccountBooks books_;  // for products, splits and exchange rates
  std::map<ProductId, Seen> prices_;
  std::map<ProductId, Time> bars_;                     // the close of the newest
  std::map<Key, Position> positions_;                  // that are open
  std::map<Key, Money> realized_;
  std::map<std::string, std::uint64_t> rejected_;      // by rule
  std::map<std::string, std::uint64_t> alerts_;        // by rule
  std::uint64_t accepted_ = 0;
  std::uint64_t matches_ = 0;
  Money cash_missing_;
  std::set<InvestorId> insolvent_;

  // What the cache holds, besides the state of tables_.
  BOOST_DESCRIBE_CLASS(AccountMetrics, (), (), (),
                       (account_, books_, prices_, positions_, realized_, rejected_, alerts_, accepted_, matches_, cash_missing_,
                        insolvent_))
};

inline void update_metrics_cache(const Journal& journal, Symbol account) { AccountMetrics(0).update_cache(journal, account); }

}  // namespace tally
