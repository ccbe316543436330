// Collects a file's problems into one error message, which lists the first twenty, one per line.
#pragma once

#include <string>

namespace tally {

class ProblemList {
 public:
  void add(const std::string& problem) {
    if (++count_ <= listed_max) text_.append(count_ == 1 ? "" : "\n").append(problem);
  }
  std::string text() const {
    return count_ <= listed_max ? text_ : text_ + "\nand " + std::to_string(count_ - listed_max) + " more in this file";
  }

 private:
  static constexpr std::size_t listed_max = 20;
  std::string text_;
  std::size_t count_ = 0;
};

}  // namespace tally
