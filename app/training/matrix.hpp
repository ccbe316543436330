// A row-major matrix of feature values.
#pragma once

#include <span>
#include <vector>

namespace tally::training {

struct Matrix {
  std::size_t columns = 0;
  std::vector<float> values;

  std::size_t rows() const { return columns == 0 ? 0 : values.size() / columns; }
  std::span<const float> row(std::size_t i) const { return {values.data() + i * columns, columns}; }
  void add(std::span<const double> row) {
    for (const double value : row) values.push_back(static_cast<float>(value));
  }
};

}  // namespace tally::training
