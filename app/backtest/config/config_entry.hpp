// The `entry` of a subscription in a backtest's configuration: the order type, prices and timeout of its entry orders.
#pragma once

#include <optional>
#include <string>

#include "files/yaml_section.hpp"
#include "messages/order_terms.hpp"

namespace tally::backtest {

// Returns nullopt for market orders. `in_book` is true if the product trades in a recorded order book. Throws ProfileError.
std::optional<EntryTerms> read_entry_terms(YamlSection section, bool in_book);

// Formats the terms as a YAML mapping that read_entry_terms() accepts.
std::string entry_terms_text(const EntryTerms& entry);

}  // namespace tally::backtest
