// The newest price of each product for read-only views, so that statements, tables and metrics use the same prices as the node.
//
// - If a node is running, these are its current prices, whichever node of a cluster runs the account.
// - Otherwise they are the last bars of the venue, which may be embedded or a reachable separate process.
//
// The caller also has the prices in the account's journal, and uses the newer of the two.
#pragma once

#include <boost/json/object.hpp>
#include <set>

#include "node/account/access/node_access.hpp"

namespace tally {

class BarTape;

// Returns the known prices of `products`. Empty if neither a node nor a venue is reachable.
std::vector<MarkCaptured> present_prices(const OpenedJournal& opened, const Where& where, const std::set<ProductId>& products);

// Returns each product's last bar as a mark, sorted by product. Searches only a bounded number of the newest entries.
std::vector<MarkCaptured> last_prices(BarTape& tape, std::set<ProductId> products);

// Encode and decode a node's response to the `prices` operation.
boost::json::object prices_json(const std::vector<MarkCaptured>& marks);
std::vector<MarkCaptured> prices_in(const boost::json::object& response);

}  // namespace tally
