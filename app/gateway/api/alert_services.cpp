#include "app/gateway/api/alert_services.hpp"

#include <algorithm>
#include <cctype>

#include "node/core/failure.hpp"

namespace tally {
namespace {

// Whether the text has at least `length_min` letters, digits, '-' and '_', and nothing else.
bool is_service_key(std::string_view text, std::size_t length_min) {
  constexpr std::size_t length_max = 64;
  return text.size() >= length_min && text.size() <= length_max &&
         std::ranges::all_of(text, [](unsigned char c) { return std::isalnum(c) != 0 || c == '-' || c == '_'; });
}

bool is_telegram_id(std::string_view text) {
  return is_service_key(text, 1) && text.find_first_not_of("-0123456789") == std::string_view::npos;
}

}  // namespace

std::string alert_service_url(const std::string& service, const std::string& secret, const std::string& recipient) {
  constexpr std::size_t secret_length_min = 20;  // the configuration shows a hash of it
  const auto require = [](bool is_valid, const char* advice) {
    if (!is_valid) throw BadRequest(advice);
  };
  if (service == "telegram") {
    const std::size_t colon = secret.find(':');
    require(colon != std::string::npos && is_telegram_id(secret.substr(0, colon)) &&
                is_service_key(secret.substr(colon + 1), secret_length_min),
            "the bot token is not valid. Copy the whole token from BotFather, with the number before its colon");
    require(is_telegram_id(recipient), "the chat ID is not valid. Enter its number, and not a name");
    return "tgram://" + secret + '/' + recipient;
  }
  if (service == "pushover") {
    require(is_service_key(secret, secret_length_min), "the API token is not valid. Copy it from your application at Pushover");
    require(is_service_key(recipient, secret_length_min), "the user key is not valid. Copy it from your dashboard at Pushover");
    return "pover://" + recipient + '@' + secret;
  }
  require(service == "ntfy" || service == switch_service, "the service must be telegram, pushover, ntfy or healthchecks");
  require(recipient.empty(), "this service has no recipient. Leave that field out");
  if (service == "ntfy") {
    require(is_service_key(secret, secret_length_min),
            "anyone who guesses the topic can read your alerts. Choose 20 to 64 random letters and digits");
    return "ntfy://" + secret + "?mode=cloud";
  }
  constexpr std::string_view host = "https://hc-ping.com/";
  require(secret.starts_with(host) && is_service_key(secret.substr(host.size()), secret_length_min),
          "the ping URL is not valid. Copy the one that consists of https://hc-ping.com/ and the check's UUID");
  return secret;
}

}  // namespace tally
