#include "app/backup/omitted_secrets.hpp"

#include <boost/json.hpp>
#include <sstream>

#include "app/gateway/proxy/proxy_settings.hpp"
#include "messages/json_codec.hpp"
#include "node/core/failure.hpp"
#include "node/storage/users/user_directory.hpp"

namespace tally {
namespace {

std::string record_without_secrets(const std::string& line) try {
  UserRecord record = parse_user_record(line);
  if (record.extension.second_factor) record.extension.second_factor->totp_key.clear();
  if (record.role == proxy_note) {
    const std::string origin(boost::json::parse(record.target).at("origin").as_string());
    record.target = boost::json::serialize(json_codec::write(ProxySettings{.origin = origin}));
  }
  return user_record_line(record);
} catch (const std::exception&) {
  return "damaged";  // it may hold a key. It may also be a revocation, so the log must stay invalid
}

}  // namespace

std::string without_secrets(const std::string& user_log) {
  std::istringstream lines(user_log);
  std::string kept;
  for (std::string line; std::getline(lines, line) && !lines.eof();)  // an incomplete last line is no record
    kept += (kept.empty() && !line.contains('{') ? line : record_without_secrets(line)) + '\n';
  return kept;
}

std::string steps_for_omitted_secrets(const DataDirectory& restored) try {
  if (!std::filesystem::exists(user_log_file(restored))) return {};
  const UserDirectory users(UserLog(restored).read());
  std::string names, steps;
  for (const auto& [name, user] : users.users())
    if (user.second_factor && user.second_factor->secrets.totp_key.empty()) names += (names.empty() ? "" : ", ") + name;
  if (!names.empty())
    steps = "This unencrypted copy lacks the second-factor keys of " + names +
            ". They log in with a recovery code, and replace their second factor. For a user without codes, run `tally user "
            "reset NAME --second-factor`.\n";
  if (const ProxySettings proxy = proxy_settings(users); !proxy.origin.empty() && proxy.secret.empty())
    steps += "No webhook reaches " + proxy.origin + " until you run `tally proxy`, and install the new Caddyfile.\n";
  return steps;
} catch (const Damaged& damage) {
  return damage.what() + std::string(".\n");
}

}  // namespace tally
