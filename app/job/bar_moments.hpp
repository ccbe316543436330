// Bars that a command line names, in the order in which a feed would bring them.
#pragma once

#include <string>

#include "files/bars/bars.hpp"
#include "files/tables/table_options.hpp"

namespace tally::job {

// Bars that close at the same time.
using Moment = std::vector<Bar>;

// `given`: PRODUCT=FILE, PRODUCT=generate:COUNT:SEED or, with a drift, PRODUCT=trending:COUNT:SEED, of these products; of each at
// most count_max bars. In order of closes. Throws CommandFailed (exit_usage) on anything else, and what reading a file throws.
std::vector<Moment> moments_of(const std::vector<ProductDefined>& products, const std::vector<std::string>& given,
                               std::size_t count_max, const TableOptions& words = {});

}  // namespace tally::job
