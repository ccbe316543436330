#include "venues/fix/fix_inquiry.hpp"

#include <algorithm>

namespace tally {

FixInquiry::FixInquiry(std::string request, std::vector<DeskOrder> open, std::int64_t answer_ns, Time now)
    : request_(std::move(request)), answer_ns_(answer_ns), newest_(now) {
  for (DeskOrder& order : open) {
    std::vector<std::string> names = order_names(order);
    orders_.push_back({std::move(order), std::move(names), Word::none, {}, {}, {}});
  }
}

std::vector<FixMessage> FixInquiry::next(const FixOrders& words, Time now) {
  if (!begun_) {
    begun_ = true;
    newest_ = now;
    return {words.all_statuses(request_)};
  }
  if (all_at_once_ && now - newest_ >= std::min(answer_ns_, quiet_ns)) all_at_once_ = false;
  if (all_at_once_) return {};
  std::vector<FixMessage> questions;
  std::size_t open = 0;
  for (Asked& asked : orders_) {
    if (asked.word != Word::none) continue;
    if (!answers_one_ || (!asked.under.empty() && now - asked.asked_at >= answer_ns_))
      asked.word = Word::silent;
    else if (++open > open_questions_max)
      break;
    else if (asked.under.empty()) {
      asked.under = asked.names.front();
      asked.names.erase(asked.names.begin());
      asked.asked_at = now;
      questions.push_back(words.status(asked.order, asked.under));
    }
  }
  return questions;
}

void FixInquiry::heard(const ClientOrderId& order, const FixReport& report, Time now) {
  newest_ = now;
  if (report.request == request_) {
    ++answers_;
    if (report.last || (report.total >= 0 && answers_ >= report.total)) all_at_once_ = false;
  }
  const auto asked = std::ranges::find(orders_, order, [](const Asked& one) { return one.order.command.order; });
  if (order.empty() || asked == orders_.end() || asked->word == Word::told) return;
  asked->report = report;
  if (report.status != '8')
    asked->word = Word::told;
  else if (!asked->under.empty() && asked->names.empty())
    asked->word = Word::unknown;
  else
    asked->under.clear();  // perhaps by another name
}

void FixInquiry::refused(const std::string& type, const std::string& name) {
  if (type == "AF") all_at_once_ = false;
  if (type != "H") return;
  const auto asked = std::ranges::find(orders_, name, &Asked::under);
  if (!name.empty() && asked != orders_.end())
    asked->word = Word::silent;
  else
    answers_one_ = false;
}

bool FixInquiry::over() const {
  return begun_ && !all_at_once_ && std::ranges::none_of(orders_, [](const Asked& one) { return one.word == Word::none; });
}

}  // namespace tally
