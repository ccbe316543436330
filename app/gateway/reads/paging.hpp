// Paging of the API's lists. A request has `limit` and `cursor`, and a response has `next` if more rows follow.
//
// A cursor names the last row of a page, so rows that are added or removed before it do not shift the next page. If that row has
// been removed itself, the next page starts at the position that the row had.
#pragma once

#include <string>

#include "app/gateway/reads/read.hpp"

namespace tally {

// Reduces a complete list to the requested page, and returns the cursor of the next page, or an empty string after the last.
// Without the parameter `limit`, a page has `default_limit` rows, where 0 means all. Throws BadRequest.
std::string trim_to_page(Rows& rows, const RequestParameters& parameters, std::size_t default_limit);

}  // namespace tally
