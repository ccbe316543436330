// The price file of a product: its upload in pieces, its validation and its summary. All functions throw BadRequest.
#pragma once

#include "files/tables/table_options.hpp"
#include "app/gateway/strategies/config_snapshot.hpp"

namespace tally {

struct PriceFileSummary {
  std::uint32_t bars = 0;
  std::string timeframe{};
  Time first{};  // the open of the first bar
  Time last{};   // the open of the last bar
};
BOOST_DESCRIBE_STRUCT(PriceFileSummary, (), (bars, timeframe, first, last))

struct ImportedPrices {
  PriceFileSummary summary{};
  std::string content{};
  std::vector<std::string> notes{};  // assumptions that the parser made about the format
};

// Writes a piece at `position`, and drops whatever followed. Only the newest few uploads are kept. Returns the file.
// It is not thread-safe.
std::filesystem::path store_upload_piece(const DataDirectory& data, const std::string& upload, std::size_t position,
                                         std::string_view bytes);

// Reads every row. If the file needs `options`, its content is converted to a form that needs none.
ImportedPrices import_prices(const std::filesystem::path& file, ProductId product, TableOptions options);

// The summary of the product's configured price file. Results are cached.
PriceFileSummary price_file_summary(const ConfigSnapshot& config, ProductId product);

}  // namespace tally
