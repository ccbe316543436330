// Upload, validation and summary of the CSV price files that the console uses for backtests.
#include "app/gateway/strategies/price_files.hpp"

#include <spdlog/spdlog.h>

#include <boost/algorithm/string/erase.hpp>
#include <boost/algorithm/string/replace.hpp>

#include "files/bar_rows.hpp"
#include "files/tables/table_file.hpp"
#include "files/time_text.hpp"
#include "app/gateway/runs/bar_export.hpp"
#include "market/bars/timeframe.hpp"
#include "node/account/bundle/upload_limits.hpp"
#include "persistence/atomic_file.hpp"
#include "persistence/private_directory.hpp"

namespace tally {
namespace {

constexpr std::size_t kept_uploads_max = 4;
constexpr std::size_t price_summaries_max = 2 * bundle_files_max;
constexpr std::uint32_t price_file_bars_max = 5'000'000;

void check_price_file_size(std::size_t bytes) {
  if (bytes > bundle_file_bytes_max)
    throw BadRequest("a price file must not exceed 8 MiB. Compress it with gzip, or use a shorter period or longer bars");
}

std::string timeframe_of_rows(const BarRows& rows) {
  if (!rows.calendar_timeframe().empty()) return rows.calendar_timeframe();
  const std::int64_t length = rows.usual_length_ns().value_or(0);
  for (const auto& [seconds, unit] : {std::pair{86'400, 'd'}, {3'600, 'h'}, {60, 'm'}, {1, 's'}})
    if (length > 0 && length % (seconds * ns_per_s) == 0) return std::to_string(length / (seconds * ns_per_s)) + unit;
  throw BadRequest("the length of the bars cannot be inferred. Use a file with more rows at regular times");
}

// Rewrites a price file as standard CSV that needs no import options. It keeps the dividend and split columns for backtests.
class PlainPriceFile {
 public:
  explicit PlainPriceFile(const BarRows& rows) : table_(rows.table()), closes_only_(rows.closes_only()) {
    if (closes_only_) text_ = table_.column("volume") ? "time,close,volume" : "time,close";  // a plan reads them differently
    for (std::size_t i = 0; i < table_.written().size(); ++i) {
      const std::string key = name_key(table_.written()[i]);
      const auto has = [&](const char* part) { return key.find(part) != std::string::npos; };
      if (table_.header()[i] == "close" || !(has("div") || has("split") || (has("adj") && has("close")))) continue;
      action_columns_.push_back(i);
      text_.append(",").append(key);
    }
  }

  void add(const BarObserved& bar) {
    text_.append("\n").append(closes_only_ ? row_of_close(bar) : exported_bar_row(bar));
    for (const std::size_t column : action_columns_) {
      text_ += ',';
      if (table_.blank(column)) continue;
      const bool is_ratio = table_.cell(column).find_first_of(":/") != std::string_view::npos;
      text_ += is_ratio ? std::string(table_.cell(column)) : table_.measurement(column).text();
    }
    check_price_file_size(text_.size() + 1);
  }

  std::string text() const { return text_ + '\n'; }

 private:
  std::string row_of_close(const BarObserved& bar) const {
    return iso_date(bar.opened_at) + ',' + bar.close.text() + (table_.column("volume") ? ',' + bar.volume.text() : "");
  }

  const TableFile& table_;
  bool closes_only_;
  std::vector<std::size_t> action_columns_;
  std::string text_ = exported_bar_header;
};

PriceFileSummary scan_price_rows(BarRows& rows, PlainPriceFile* plain) {
  PriceFileSummary summary{0, timeframe_of_rows(rows)};
  const std::int64_t length = bars::bar_length_of(summary.timeframe);
  rows.omit_keys();
  for (BarRow row; rows.next(row);) {
    if (!row.priced) continue;
    const BarObserved bar = bar_of_price_row(row, {}, length);
    if (summary.bars++ == 0) summary.first = bar.opened_at;
    summary.last = bar.opened_at;
    if (summary.bars > price_file_bars_max) throw BadRequest("the file has more than 5,000,000 bars. Use a shorter period");
    if (plain) plain->add(bar);
  }
  if (summary.bars == 0) throw BadRequest("the file has no prices. It needs a time, an open, a high, a low and a close per row");
  return summary;
}

}  // namespace

std::filesystem::path store_upload_piece(const DataDirectory& data, const std::string& upload, std::size_t position,
                                         std::string_view bytes) {
  namespace fs = std::filesystem;
  const AsOwnerOf owner(data.path);
  check_price_file_size(position + bytes.size());
  fs::path file = data.path / "console" / "uploads" / content_hash(upload);
  make_private_directory(file.parent_path());
  const std::string earlier = read_if_there(file).value_or("");
  if (position > earlier.size()) throw BadRequest("an earlier piece of this upload is missing. Upload the file again");
  write_private_file_atomically(file, earlier.substr(0, position).append(bytes));
  std::multimap<fs::file_time_type, fs::path> others;
  for (const fs::directory_entry& entry : fs::directory_iterator(file.parent_path()))
    if (entry.path() != file) others.emplace(entry.last_write_time(), entry.path());
  while (others.size() >= kept_uploads_max) fs::remove(others.extract(others.begin()).mapped());
  return file;
}

ImportedPrices import_prices(const std::filesystem::path& file, ProductId product, TableOptions options) {
  const auto without_path = [&](const std::string& text) {
    return boost::replace_all_copy(boost::erase_all_copy(text, (file.parent_path() / "").string()), file.filename().string(),
                                   "the file");
  };
  ImportedPrices imported;
  options.product = product.text();
  options.say = [&](const std::string& note) { imported.notes.push_back(without_path(note)); };
  try {
    check_unpacked_size("the file", file);
    BarRows rows(file, std::nullopt, options);
    const bool converts = !(options.columns + options.time + options.file_zone + options.symbol + options.bad_bars).empty();
    PlainPriceFile plain(rows);
    imported.summary = scan_price_rows(rows, converts ? &plain : nullptr);
    imported.content = converts ? plain.text() : read_file(file);
  } catch (const std::exception& error) {
    throw BadRequest(without_path(error.what()));
  }
  return imported;
}

PriceFileSummary price_file_summary(const ConfigSnapshot& config, ProductId product) {
  static std::mutex mutex;
  static std::map<std::pair<std::string, ProductId>, PriceFileSummary> cache;
  const auto name = config.profile().price_files.find(product);
  if (name == config.profile().price_files.end())
    throw BadRequest(fmt::format("{} has no price file. Upload or load its prices first", product.text()));
  const BundleFile* file = config.file(name->second);
  if (!file || file->hash.empty()) throw BadRequest(name->second + " is missing or larger than 8 MiB. Upload the prices again");
  const std::lock_guard lock(mutex);
  if (const auto cached = cache.find({file->hash, product}); cached != cache.end()) return cached->second;
  if (cache.size() >= price_summaries_max) cache.clear();
  const ImportedPrices read = import_prices(config.path_of(name->second), product, {});
  return cache[{content_hash(read.content), product}] = read.summary;
}

}  // namespace tally
