// Asking the broker what its orders are: all of them at once (AF), then each that was not spoken of (H), by each name that it may
// go by. Pure: time comes with each call.
#pragma once

#include <string>
#include <vector>

#include "venues/fix/fix_orders.hpp"
#include "venues/fix/fix_report.hpp"

namespace tally {

class FixInquiry {
 public:
  // `silent`: no answer came, or it answers no such question.
  enum class Word : std::uint8_t { none, told, unknown, silent };
  struct Asked {
    DeskOrder order;                 // as it was when the asking began
    std::vector<std::string> names;  // not yet tried
    Word word = Word::none;
    FixReport report;   // where it was told, or is unknown
    std::string under;  // the name that the question now open has; empty: none is open
    Time asked_at;
  };
  static constexpr std::size_t open_questions_max = 10;
  static constexpr std::int64_t quiet_ns = ns_per_s;  // after which no more answers to AF are waited for

  FixInquiry(std::string request, std::vector<DeskOrder> open, std::int64_t answer_ns, Time now);

  std::vector<FixMessage> next(const FixOrders& words, Time now);
  void heard(const ClientOrderId& order, const FixReport& report, Time now);  // `order` is empty: none of ours
  void refused(const std::string& type, const std::string& name);             // a question was no message that it takes
  bool over() const;
  const std::vector<Asked>& orders() const { return orders_; }

 private:
  std::string request_;
  std::int64_t answer_ns_;
  std::vector<Asked> orders_;
  bool begun_ = false;
  bool all_at_once_ = true;  // answers to AF may still come
  bool answers_one_ = true;  // it takes H
  int answers_ = 0;
  Time newest_;
};

}  // namespace tally
