// Finds where the recorded bars on a feed's tape end, so that the feed can resume from there.
#pragma once

#include <filesystem>
#include <map>
#include <set>

#include "messages/entry.hpp"

namespace tally {

// The close of each product's newest final bar, or the open of its unfinished one. Reads the tape backwards from offset `end`,
// and leaves out a product that has no bar in the last million records. Damaged records are skipped.
std::map<ProductId, Time> bars_recorded_until(const std::filesystem::path& tape, Offset end, const std::set<ProductId>& products);

}  // namespace tally
