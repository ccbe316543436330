// A quick scan of a file's times, which shows before the first row is delivered whether the rows must be sorted.
//
// Most neighbouring times are compared as text and never parsed. That can overlook a row whose UTC offset alone puts it out of
// order, so the reader still checks each row. Rows that cannot be read are ignored here, and reported by the reader.
#pragma once

#include <set>
#include <span>

#include "files/tables/layout.hpp"
#include "files/tables/row_time.hpp"

namespace tally {

enum class RowOrder { increasing, with_ties, unsorted };

class RowOrderScan {
 public:
  // Starts at index `first` of the held (read-ahead) rows. Other rows are read from `file` a second time, unless it is a pipe.
  RowOrderScan(const RowTexts& rows, std::size_t first, std::filesystem::path file, const Layout& layout, const RowTime& times)
      : rows_(rows), first_(first), file_(std::move(file)), layout_(layout), times_(times) {}

  RowOrder overall() const;

  struct Series {
    bool sorted = true;             // every series is in time order
    std::set<std::string> symbols;  // distinct values of the symbol column
  };
  // Rows with equal cells in `columns` form a series.
  Series by_series(std::span<const std::size_t> columns) const;

 private:
  template <class Visit>
  void for_each_row(Visit visit) const;

  const RowTexts& rows_;
  std::size_t first_;
  std::filesystem::path file_;
  const Layout& layout_;
  const RowTime& times_;
};

}  // namespace tally
