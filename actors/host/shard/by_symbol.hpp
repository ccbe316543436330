// A map from Symbol to a small value, stored as an array indexed by Symbol::index(). A lookup is one load. Memory use grows with
// the number of symbols in the process, not with the number of values.
#pragma once

#include <vector>

#include "messages/symbol.hpp"

namespace tally {

template <class Value>
class BySymbol {
 public:
  // A new key gets a default value. Adding it may invalidate references to other values.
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
