// The table of opening balances (docs/investors.md#opening-balances).
#pragma once

#include <filesystem>
#include <map>

#include "files/tables/table_options.hpp"
#include "market/calendar/zone.hpp"
#include "messages/configuration.hpp"
#include "messages/lifecycle.hpp"

namespace tally {

struct OpeningAccount {
  Zone zone;  // a date without a time is the start of that day there, unless the options name another
  std::string currency{};
  std::map<ProductId, ProductDefined> products{};
  std::function<InvestorId(const std::string&)> investor_named{};  // throws NameError. Without it, a name must be an id
};

struct OpeningFile {
  std::vector<OpeningRow> rows{};
  std::map<InvestorId, std::string> names{};  // those that are not ids
  std::vector<std::string> questions{};       // signs of a typing error
};

// Throws InputError.
OpeningFile read_opening_file(const std::filesystem::path& file, const TableOptions& options, const OpeningAccount& account);

}  // namespace tally
