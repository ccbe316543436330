// A price file with a column of closes for each product, such as Date,SPY,AGG.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "files/tables/file_bytes.hpp"
#include "files/tables/table_options.hpp"

namespace tally::backtest {

// Replaces each --bars argument that is just such a file by PRODUCT=FILE, for each of the products that it has.
std::vector<std::string> with_close_columns_listed(const std::vector<std::string>& arguments, const TableOptions& options,
                                                   const std::function<std::vector<std::string>()>& products);

// The file, cut into one small table for each product. Otherwise each product's reader would scan the columns of all others.
class CloseColumns {
 public:
  // Cuts nothing unless `product` has a column, and all rows are complete.
  CloseColumns(const std::string& file, const std::string& product);

  std::shared_ptr<FileBytes> take(const std::string& product);     // null if its table is missing or already taken
  bool has_decimal_commas() const { return has_decimal_commas_; }  // one product's table may not show that

 private:
  void cut(const std::string& product);

  std::string file_;
  std::vector<std::string> names_, tables_;
  bool has_decimal_commas_ = false;
};

}  // namespace tally::backtest
