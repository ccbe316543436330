// A scratch array with one uninitialized value per row of a batch. Nearly all batches are small, and need no heap allocation.
#pragma once

#include <boost/container/small_vector.hpp>
#include <span>

namespace tally {

template <class T>
class RowColumn {
 public:
  explicit RowColumn(std::size_t rows) : memory_(rows, boost::container::default_init), rows_(memory_) {}
  RowColumn(const RowColumn&) = delete;
  RowColumn& operator=(const RowColumn&) = delete;

  T& operator[](std::size_t row) const { return rows_[row]; }
  operator std::span<T>() const { return rows_; }
  operator std::span<const T>() const { return rows_; }

 private:
  boost::container::small_vector<T, 16> memory_;
  std::span<T> rows_;
};

}  // namespace tally
