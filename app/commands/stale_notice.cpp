// The warning that a read-only command prints if a cluster node's data may be out of date.
#include "app/commands/stale_notice.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <iostream>

#include "actors/host/live/time_authority.hpp"
#include "app/noun_count.hpp"
#include "files/time_text.hpp"

namespace tally {
namespace {

boost::json::array last_stale_accounts;

std::int64_t age_in_seconds(std::int64_t as_of_ns) { return std::max<std::int64_t>(0, wall_clock().ns - as_of_ns) / ns_per_s; }

std::string rounded_age(std::int64_t seconds) {
  constexpr std::int64_t minute = 60, hour = 60 * minute, day = 24 * hour;
  if (seconds < 2 * minute) return noun_count(seconds, "second");
  if (seconds < 2 * hour) return noun_count(seconds / minute, "minute");
  return seconds < 2 * day ? noun_count(seconds / hour, "hour") : noun_count(seconds / day, "day");
}

std::string stale_warning(const StaleRead& read) {
  const std::string cause =
      read.node_running ? "this node is cut off from the leader or still catching up" : "this cluster node is not running";
  const std::string age = read.as_of_ns ? "Its data is from " + iso_time(Time{*read.as_of_ns / ns_per_s * ns_per_s}) + " (" +
                                              rounded_age(age_in_seconds(*read.as_of_ns)) + " ago)"
                                        : "It has no data yet";
  return "account '" + read.account + "' may be stale: " + cause + ". " + age + ". Other nodes may have newer entries.";
}

boost::json::object stale_row(const StaleRead& read) {
  return {{"account", read.account},
          {"as_of", read.as_of_ns ? boost::json::value(iso_time(Time{*read.as_of_ns})) : nullptr},
          {"reason", read.node_running ? "cut_off" : "stopped"}};
}

}  // namespace

void report_stale_reads(const std::vector<StaleRead>& reads, bool as_json) {
  const bool already_reported = !last_stale_accounts.empty();
  last_stale_accounts.clear();
  for (const StaleRead& read : reads) last_stale_accounts.push_back(stale_row(read));
  if (already_reported || reads.empty()) return;
  if (!as_json) {
    for (const StaleRead& read : reads) std::cerr << "tally: " << stale_warning(read) << '\n';
    return;
  }
  boost::json::array rows;
  for (const StaleRead& read : reads) {
    boost::json::object row = stale_row(read);
    row["age_seconds"] = read.as_of_ns ? boost::json::value(age_in_seconds(*read.as_of_ns)) : nullptr;
    row["message"] = stale_warning(read);
    rows.push_back(std::move(row));
  }
  std::cerr << boost::json::serialize(boost::json::object{{"stale", std::move(rows)}}) << '\n';
}

const boost::json::array& stale_accounts() { return last_stale_accounts; }

}  // namespace tally
