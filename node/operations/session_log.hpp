// The journal's evidence of when the markets were open, when a node ran, and since when each subscription has been free to trade.
//
// While a trade waits in an open market, the node retries it at least every 15 minutes. So a longer pause in the journal means
// that no node ran.
#pragma once

#include <map>
#include <set>

#include "messages/entry.hpp"

namespace tally {

struct SessionLog {
  struct Closures {
    MarketClosure previous{}, last{};
  };

  Time last_entry_at{};
  std::vector<MarketClosure> pauses{};  // the newest, ascending
  std::map<ProductId, Closures> closures{};
  std::map<SubscriptionId, Time> free_at{};  // its last withdrawal, or the last start or end of a halt
  std::set<SubscriptionId> halted{};         // a halt or a dry run has refused the last attempt of its resize
  Time approved_at{};                        // the last end of a dry run

  void fold(const Entry& entry);

  // The later of `began` and the end of the last halt or dry run.
  Time waiting_since(SubscriptionId subscription, Time began) const;
  // Whether the product's last finished session began after `since`, and no node ran during it.
  bool has_missed_session(ProductId product, Time since) const;
};
BOOST_DESCRIBE_STRUCT(SessionLog::Closures, (), (previous, last))
BOOST_DESCRIBE_STRUCT(SessionLog, (), (last_entry_at, pauses, closures, free_at, halted, approved_at))

}  // namespace tally
