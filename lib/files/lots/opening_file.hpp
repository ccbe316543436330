// A reader for the table of investors' opening balances (docs/investors.md#opening-balances).
#pragma once

#include <filesystem>
#include <map>

#include "files/tables/table_options.hpp"
#include "files/tables/table_reading.hpp"
#include "market/calendar/zone.hpp"
#include "messages/configuration.hpp"
#include "messages/lifecycle.hpp"

namespace tally {

struct OpeningAccount {
  Zone zone;  // a date without a time means midnight in this zone, unless TableOptions names another
  std::string currency{};
  std::map<ProductId, ProductDefined> products{};
  // Maps a name to an investor id, or throws NameError. If it is unset, names must be valid ids.
  std::function<InvestorId(const std::string&)> investor_named{};
};

struct OpeningFile {
  std::vector<OpeningRow> rows{};
  std::map<InvestorId, std::string> names{};  // the names as written, if they differ from the id
  std::vector<std::string> questions{};       // warnings about possible typos
  TableReading reading{};
  std::vector<std::string> notes{};  // about ignored columns
};

// Throws InputError.
OpeningFile read_opening_file(const std::filesystem::path& file, const TableOptions& options, const OpeningAccount& account);

}  // namespace tally
