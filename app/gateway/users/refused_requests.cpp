// Audit records of refused requests. The user log stores them under the event change_rejected.
#include <spdlog/spdlog.h>

#include <algorithm>

#include "app/gateway/users/users.hpp"
#include "messages/utf8.hpp"

namespace tally {
namespace {

constexpr std::size_t refused_request_bytes_max = 200, refusal_bytes_max = 600;
constexpr std::int64_t repeated_refusal_ns = 600 * ns_per_s;

}  // namespace

void Users::record_refusal(const Requester& by, const std::string& request, const std::string& reason, Repeats repeats) {
  std::string text = as_utf8(fmt::format("{} by {} was refused. {}.", request.substr(0, refused_request_bytes_max), by.name,
                                         reason.substr(0, refusal_bytes_max)));
  std::ranges::replace_if(
      text, [](unsigned char c) { return c < ' '; }, ' ');
  UserRecord refusal = new_record(AuditEvent::change_rejected, by.name, text);
  try {
    const Directory users = directory();
    std::size_t today = 0;
    for (const UserRecord* earlier : users->ordered()) {
      if (earlier->event != refusal.event || earlier->by != by.name || earlier->extension.decides) continue;
      if (repeats == Repeats::omit && earlier->text == text && refusal.at < earlier->at + repeated_refusal_ns) return;
      if (refusal.at < earlier->at + ns_per_day) ++today;
    }
    spdlog::warn("console: {}", text);
    if (today >= daily_refusals_max) return;
    if (today + 1 == daily_refusals_max) refusal.text += " Further refusals for this user today are only in the console's log.";
    refusal.address = by.address;
    // Omit the credential, so that the record stays valid even if the token has been revoked meanwhile.
    commit(std::move(refusal), by.name, [](const UserDirectory&, UserRecord&) {});
  } catch (const std::exception& error) {
    spdlog::error("console: cannot write to the audit log ({}): {}", error.what(), text);
  }
}

}  // namespace tally
