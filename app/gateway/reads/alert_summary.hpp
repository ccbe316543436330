// The fields that the API adds to an alert, whose own text is fixed in the journal and written for the terminal.
#pragma once

#include "app/gateway/wire/notice.hpp"
#include "node/core/payout_alerts.hpp"
#include "node/views/history/rows.hpp"

namespace tally {

struct AlertSummary {
  std::string summary{};                  // for a person
  std::optional<std::string> transfer{};  // the number of the transfer that it announces
};
BOOST_DESCRIBE_STRUCT(AlertSummary, (), (summary, transfer))

inline AlertSummary alert_summary(const NoticeWriter& writer, RuleId rule, std::string text) {
  constexpr std::string_view hash_start = ". Its root hash is ", key_start = " (key ";
  AlertSummary shown;
  if (const std::string number = transfer_announced_by({rule, {}, "", text, {}}); !number.empty()) {
    shown.transfer = number;
    text.erase(0, text.find(", ") + 2);  // "Transfer 2, a withdrawal of 500.00 by ann, is collected"
    if (const std::size_t end = text.find(", is "); end != std::string::npos) text.erase(end, 1);
  }
  if (rule == Code::PERIOD_CLOSED) text = text.substr(0, text.find(hash_start));
  if (const std::size_t key = text.find(key_start); key != std::string::npos) text.erase(key, text.find(')', key) + 1 - key);
  shown.summary = writer.text(text);
  if (shown.summary.empty()) shown.summary = writer.named(text);
  return shown;
}

// OpenAPI has published the row under this name.
namespace summarized {
struct AlertRow : tally::AlertRow, AlertSummary {};
BOOST_DESCRIBE_STRUCT(AlertRow, (tally::AlertRow, AlertSummary), ())
}  // namespace summarized

inline summarized::AlertRow summarized_alert(const NoticeWriter& writer, const AlertRow& row) {
  return {row, alert_summary(writer, row.rule, row.text)};
}

}  // namespace tally
