// A map from Symbol to a small value, as an array by Symbol::index(). A lookup is one load. The memory follows the number of
// names in the process, not the number of values.
#pragma once

#include <vector>

#include "messages/symbol.hpp"

namespace tally {

template <class Value>
class BySymbol {
 public:
  // A new key has a default value, and may move the other values.
  Value& operator[](Symbol key) {
    if (key.index() >= values_.size()) [[unlikely]]
      grow(key);
    return values_[key.index()];
  }
  Value value_or_default(Symbol key) const { return key.index() < values_.size() ? values_[key.index()] : Value{}; }

  // All values, including default ones.
  auto begin() { return values_.begin(); }
  auto end() { return values_.end(); }

 private:
  [[gnu::noinline]] void grow(Symbol key) { values_.resize(key.index() + 1); }

  std::vector<Value> values_;
};

}  // namespace tally
