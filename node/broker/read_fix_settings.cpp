// Parses and validates the `fix` section of a broker's configuration. A "line" is one FIX session.
#include "node/broker/read_fix_settings.hpp"

#include <algorithm>
#include <array>
#include <charconv>

namespace tally {
namespace {

bool is_time_of_day(const std::string& text) {
  if (text.size() != 8 || text[2] != ':' || text[5] != ':') return false;
  std::array<int, 3> parts{};
  for (std::size_t i = 0; i < 3; ++i) {
    const char* begin = text.data() + 3 * i;
    if (std::from_chars(begin, begin + 2, parts[i]).ptr != begin + 2) return false;
  }
  return parts[0] >= 0 && parts[0] < 24 && parts[1] >= 0 && parts[1] < 60 && parts[2] >= 0 && parts[2] < 60;
}

bool is_day(const std::string& text) {
  const auto days = {"monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday"};
  return std::ranges::find(days, text) != days.end();
}

void check_fields(YamlSection& section, const char* key, const std::vector<std::string>& fields) {
  for (const std::string& field : fields) {
    const std::size_t equals = field.find('=');
    int tag = 0;
    const char* end = field.data() + std::min(equals, field.size());
    if (equals == std::string::npos || equals + 1 == field.size() || std::from_chars(field.data(), end, tag).ptr != end ||
        tag < 1)
      section.refuse(key, "'" + field + "' is not TAG=VALUE, e.g. \"21=1\"");
  }
}

FixLineSettings read_fix_line(YamlSection section, const std::filesystem::path& folder) {
  FixLineSettings line;
  section.fill(line);
  if (section.has("resetOnLogon")) line.reset_on_logon = section.value<bool>("resetOnLogon");
  section.finish();
  if (line.host.empty()) section.refuse("host", "must not be empty");
  if (line.port < 1 || line.port > 65'535) section.refuse("port", "must be between 1 and 65535");
  if (line.sender.empty()) section.refuse("sender", "must not be empty");
  if (line.target.empty()) section.refuse("target", "must not be empty");
  if (line.heartbeat_s < 1 || line.heartbeat_s > 3'600) section.refuse("heartbeatS", "must be between 1 and 3600");
  if (line.reconnect_s < 1 || line.reconnect_s > 3'600) section.refuse("reconnectS", "must be between 1 and 3600");
  if (!is_time_of_day(line.start_time)) section.refuse("startTime", "must be a time of day in UTC, e.g. \"21:05:00\"");
  if (!is_time_of_day(line.end_time)) section.refuse("endTime", "must be a time of day in UTC, e.g. \"21:00:00\"");
  if (line.start_day.empty() != line.end_day.empty()) section.refuse("endDay", "must be set together with startDay");
  if (!line.start_day.empty() && !is_day(line.start_day)) section.refuse("startDay", "must be a day of the week, e.g. sunday");
  if (!line.end_day.empty() && !is_day(line.end_day)) section.refuse("endDay", "must be a day of the week, e.g. friday");
  if (line.start_time == line.end_time && line.start_day == line.end_day)
    section.refuse(
        "endTime",
        "must differ from startTime. Otherwise sequence numbers reset every day and undelivered broker messages are lost");
  check_fields(section, "fields", line.fields);
  if (!line.password_file.empty()) line.password_file = (folder / line.password_file).string();
  return line;
}

}  // namespace

FixSettings read_fix_settings(YamlSection section, const std::filesystem::path& folder) {
  FixSettings settings;
  section.fill(settings, {"orders", "drop_copy", "market_data", "position_reports", "mark_short_sales", "grace_ms"});
  if (section.has("graceMs")) settings.grace_ms = section.value<std::int64_t>("graceMs");
  if (settings.grace_ms < 0 || settings.grace_ms > 3'600'000) section.refuse("graceMs", "must be between 0 and 3600000");
  if (section.has("positionReports")) settings.position_reports = section.value<bool>("positionReports");
  if (section.has("markShortSales")) settings.mark_short_sales = section.value<bool>("markShortSales");
  settings.orders = read_fix_line(section.section("orders"), folder);
  if (section.has("dropCopy")) settings.drop_copy = read_fix_line(section.section("dropCopy"), folder);
  if (section.has("marketData")) settings.market_data = read_fix_line(section.section("marketData"), folder);
  section.finish();
  if (settings.bar_s < 1 || settings.bar_s > 86'400 || 86'400 % settings.bar_s != 0)
    section.refuse("barS", "must divide 86400 (one day) evenly, e.g. 60");
  if (settings.currency.empty()) section.refuse("currency", "must not be empty");
  if (settings.answer_ms < 100 || settings.answer_ms > 600'000) section.refuse("answerMs", "must be between 100 and 600000");
  check_fields(section, "orderFields", settings.order_fields);
  for (const FixProductFields& product : settings.products) check_fields(section, "products", product.fields);
  if (settings.drop_copy && settings.drop_copy->sender == settings.orders.sender &&
      settings.drop_copy->target == settings.orders.target)
    section.refuse("dropCopy", "must be a separate session: use a different sender or target than in orders");
  return settings;
}

}  // namespace tally
