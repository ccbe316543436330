// The text of a number that a workbook stores. The cell's format decides whether it is a date, a percentage or money, but never
// rounds it.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace tally {

class WorkbookNumbers {
 public:
  // Takes the part with the styles. Throws WorkbookDamage.
  WorkbookNumbers(std::string_view styles, bool counts_from_1904);

  std::string text(std::string_view stored, std::size_t style) const;

  struct Format {
    bool date = false, time = false, percent = false;
    const char* currency_sign = "";
    std::string currency_code{};  // with a space before it
  };

 private:
  std::vector<Format> formats_;  // by style
  bool counts_from_1904_;
};

}  // namespace tally
