// The newest price of each product, for those who only read: what a statement, the tables and the metrics value with is what the
// node judges by.
//
//   a node runs      what it sees now, whichever node of a cluster runs the account
//   none runs        the last bars of the venue: embedded, or a process of its own that can be reached
//
// What the account's own log says of prices is known to whoever folds it; of two the newer one counts.
#pragma once

#include <boost/json/object.hpp>
#include <set>

#include "node/account/access/node_access.hpp"

namespace tally {

class BarTape;

// At most those of `products`; none where nobody can be asked.
std::vector<MarkCaptured> present_prices(const OpenedJournal& opened, const Where& where, const std::set<ProductId>& products);

// The last bar of each product on a tape as marks, ascending by product. Looks back over a bounded part of it.
std::vector<MarkCaptured> last_prices(BarTape& tape, std::set<ProductId> products);

// How a node answers.
boost::json::object prices_json(const std::vector<MarkCaptured>& marks);
std::vector<MarkCaptured> prices_in(const boost::json::object& answer);

}  // namespace tally
