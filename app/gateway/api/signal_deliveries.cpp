// Logs the webhooks and API signals that were refused, duplicated or lost, and raises alerts about them. Each delivery is stored
// as a note in the replicated user log, which is writable without a leader. A second note marks it as settled once its alert is
// raised, or a retry has succeeded. `Mirrors` holds the console's read-only copies of the accounts.
#include "app/gateway/api/signal_deliveries.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <boost/algorithm/string/predicate.hpp>
#include <boost/json.hpp>

#include "actors/signal/stop_ratio.hpp"
#include "actors/subscription/subscription.hpp"
#include "files/time_text.hpp"
#include "files/wall_time.hpp"
#include "app/gateway/api/webhook_alert.hpp"
#include "app/gateway/proxy/proxy_settings.hpp"
#include "messages/codes.hpp"
#include "messages/json_codec.hpp"
#include "messages/utf8.hpp"
#include "node/client/unreadable_ratio.hpp"
#include "node/storage/secret.hpp"

namespace tally {
namespace {

constexpr std::int64_t expired_token_retention_ns = 90 * ns_per_day;
constexpr std::int64_t proxy_retry_window_ns = (webhook_retry_seconds + 20) * ns_per_s;
// Other nodes raise the alert after this delay, because the console that wrote the note may be down.
constexpr std::int64_t other_node_alert_delay_ns = 300 * ns_per_s;

constexpr const char* duplicate_reason =
    "it repeats an earlier signal. If it was meant as a new one, give each signal its own key";

struct DeliveryNote {
  SignalDelivery delivery{};
  std::string account{};  // empty if unknown. The note then applies to all accounts.
  std::string user{};
  std::string token{};  // the token's id
  // The signal's idempotency key, set if the reverse proxy may retry it or if it is a duplicate position change.
  std::string relay_key{};
  bool is_revoked = false;
  bool has_holders = false;  // whether followers hold positions. Set only if the token is revoked.

  bool concerns(Symbol name) const { return account.empty() || account == name.text(); }
};
BOOST_DESCRIBE_STRUCT(DeliveryNote, (), (delivery, account, user, token, relay_key, is_revoked, has_holders))

DeliveryNote parse_delivery_note(const UserRecord& record) {
  DeliveryNote note;
  json_codec::read(boost::json::parse(record.target), JsonPath(), note);
  note.delivery.id = record.id;
  return note;
}

// Returns the notes whose JSON contains `text`, newest first. The text search avoids parsing every note.
std::vector<DeliveryNote> delivery_notes_with(const UserDirectory& users, const std::string& text) {
  constexpr std::size_t notes_max = 2'000;
  std::vector<DeliveryNote> notes;
  for (auto record = users.ordered().rbegin(); record != users.ordered().rend() && notes.size() < notes_max; ++record)
    if ((*record)->role == delivery_note && (*record)->target.find(text) != std::string::npos)
      notes.push_back(parse_delivery_note(**record));
  return notes;
}

// Finds an API token in the raw text, because a refused message is often not valid JSON.
std::string token_in_text(const std::string& text) {
  constexpr std::string_view prefix = "tally_";
  constexpr std::size_t length = prefix.size() + 64;
  for (std::size_t at = text.find(prefix); at != std::string::npos; at = text.find(prefix, at + 1))
    if (std::string token = text.substr(at, length);
        token.size() == length && token.find_first_not_of("0123456789abcdef", prefix.size()) == std::string::npos)
      return token;
  return {};
}

// Starts a note for the token with this secret. Expired and revoked tokens are recognized too, and set the note's reason.
std::optional<DeliveryNote> note_for_token(const UserDirectory& users, const std::string& secret, Time now) {
  const std::string hash = hash_of_secret(secret), id = id_of_secret(hash);
  const auto creation =
      std::ranges::find_if(users.ordered(), [&](const UserRecord* one) { return one->token && one->token->hash == hash; });
  if (creation == users.ordered().end() || now - (*creation)->token->expires > expired_token_retention_ns) return std::nullopt;
  const StoredToken& token = *(*creation)->token;
  const StoredUser* user = users.find((*creation)->user);
  const StoredToken* active_token = user ? user->token(id) : nullptr;
  DeliveryNote note{{.at = now},
                    active_token ? account_of_token(*user, *active_token) : (*creation)->extension.account.value_or(""),
                    (*creation)->user,
                    id};
  if (role_of(token.role) == Role::provider) note.delivery.source = token.of;
  // The directory also drops an expired token when its user gets a new one.
  const auto revokes = [&](const UserRecord* one) { return one->event == AuditEvent::token_revoked && one->target == id; };
  note.is_revoked = !active_token && (!user || now < token.expires || std::ranges::any_of(users.ordered(), revokes));
  if (note.is_revoked || token.expires <= now)
    note.delivery.reason = fmt::format("the token '{}' {}. Put a new token into the message", token.what,
                                       note.is_revoked ? "was revoked" : "expired on " + iso_date(token.expires));
  return note;
}

// Truncates a sender's text and redacts the token, which may have been put in the wrong field.
std::string printable_excerpt(std::string text, const std::string& secret, std::size_t length_max) {
  const std::string start = secret.substr(0, 12);
  text.resize(std::min(text.size(), length_max));
  for (std::size_t at = text.find(start); at != std::string::npos; at = text.find(start, at))
    text.replace(at, text.find_first_not_of("0123456789abcdef", at + start.size()) - at, "(token)");
  std::ranges::replace_if(
      text, [](unsigned char c) { return c < ' '; }, ' ');
  return as_utf8(text);
}

// Copies the product, direction and key into the note, as far as the message can be parsed.
void describe_delivery(const HttpRequest& request, bool is_duplicate, DeliveryNote& note) try {
  const boost::json::value body = parse_signal_text(request.body);
  if (const auto* product = body.as_object().if_contains("product"); product && product->is_string())
    note.delivery.product = product->get_string();
  const WebhookAlert alert = parse_alert(body);
  note.delivery.product = alert.product;
  if (!alert.side) note.delivery.direction = alert.direction;
  if (request.relayed_at_ms != 0)
    note.relay_key = relayed_key_for_alert(alert, request.relayed_at_ms).text();
  else if (alert.previous && is_duplicate)
    note.relay_key = relayed_key_for_alert(alert, note.delivery.at.ns / ns_per_ms).text();
} catch (const std::exception& error) {
  spdlog::debug("console: a delivery is not a complete webhook alert: {}", error.what());
}

bool is_same_relayed_signal(const DeliveryNote& one, const DeliveryNote& other) {
  return !one.relay_key.empty() && one.relay_key == other.relay_key && one.token == other.token &&
         one.delivery.product == other.delivery.product;
}

// Rate-limits the notes. An intruder may hold a revoked token, so its use is logged only once a day, for two weeks. One more note
// is allowed if followers have opened positions since the last one.
bool should_log_delivery(const UserDirectory& users, const DeliveryNote& note) {
  std::size_t notes_today = 0;
  bool is_recent = false;
  for (const DeliveryNote& earlier : delivery_notes_with(users, note.token)) {
    if (earlier.token != note.token || earlier.delivery.outcome != note.delivery.outcome) continue;
    if (is_same_relayed_signal(note, earlier)) return false;
    const std::int64_t age = std::abs(note.delivery.at - earlier.delivery.at);
    if (earlier.is_revoked && (age > 14 * ns_per_day || (age < ns_per_day && (earlier.has_holders || !note.has_holders))))
      return false;
    if (age < ns_per_day) ++notes_today;
    is_recent = is_recent || age < 60 * ns_per_s;
  }
  return notes_today < daily_delivery_notes || !is_recent;
}

std::vector<SignalRow> recorded_signals(Mirrors& mirrors, Symbol account, HistoryQuery query) {
  const auto index = mirrors.with(account, {}, [&](AccountMirror& mirror) {
    query.upto = mirror.offset();
    return mirror.history();
  });
  query.timeout = std::chrono::seconds(2);
  return index->page<SignalRow>(query).rows;
}

bool may_be_retried(const DeliveryNote& note) {
  return note.delivery.outcome == DeliveryOutcome::failed && !note.relay_key.empty();
}

// Whether the proxy retried this failed delivery, and the retry had a final outcome.
bool was_retried(const UserDirectory& users, Mirrors& mirrors, Symbol account, const DeliveryNote& note) {
  if (!may_be_retried(note)) return false;
  for (const SignalRow& signal : recorded_signals(mirrors, account, {.source = note.delivery.source, .name = note.relay_key}))
    if (boost::algorithm::iequals(signal.product.text(), note.delivery.product)) return true;
  return std::ranges::any_of(
      delivery_notes_with(users, note.relay_key.substr(note.relay_key.rfind('~'))),
      [&](const DeliveryNote& other) { return is_same_relayed_signal(note, other) && !may_be_retried(other); });
}

// Counts the open positions of a source's followers in all products, because the refused message may name the wrong product.
std::size_t follower_positions(Mirrors& mirrors, Symbol account, const std::string& source) {
  return mirrors.with(account, {}, [&](AccountMirror& mirror) {
    std::size_t count = 0;
    mirror.states().for_each<Subscription>([&](Symbol, const Subscription::State& state) {
      if (state.source.text() == source && held(state) != Quantity{}) ++count;
    });
    return count;
  });
}

void raise_refusal_alert(Mirrors& mirrors, Symbol account, const DeliveryNote& note) {
  const SignalDelivery& delivery = note.delivery;
  if (delivery.reason.contains(text_of(Code::SIDE_AMBIGUOUS))) return;  // it was no exit, and its source has a task
  const bool has_exited = reports_reversal_exit(delivery.reason);
  const std::size_t open_positions = has_exited ? 0 : follower_positions(mirrors, account, delivery.source);
  const std::string& sender = delivery.source.empty() ? note.user : delivery.source;
  std::string text =
      fmt::format("A signal from {}{} at {} {}: {}{} ", sender, delivery.product.empty() ? "" : " for " + delivery.product,
                  iso_time(delivery.at), delivery.outcome == DeliveryOutcome::failed ? "may be lost" : "was refused",
                  delivery.reason, delivery.reason.ends_with('.') ? "" : ".");
  text += open_positions == 0
              ? "Ask " + note.user + " whether to send it again."
              : fmt::format(
                    "Followers hold {} position{}. Ask {} whether it was an exit, and if so, send it on the Strategies screen.",
                    open_positions, open_positions == 1 ? "" : "s", note.user);
  mirrors.journal().ask({{"op", "note"},
                         {"rule", text_of(Code::CONSOLE_SIGNAL_REFUSED)},
                         {"severity", open_positions == 0 ? "warning" : "critical"},
                         {"subject", sender},
                         {"text", text}},
                        std::string(account.text()));
}

// Raises the alert about a delivery. Returns false if an account cannot record it yet.
bool try_raise_delivery_alert(const UserDirectory& users, Mirrors& mirrors, const DeliveryNote& note) try {
  std::vector<Symbol> accounts = mirrors.accounts();
  const auto concerned = [&](Symbol account) { return note.concerns(account); };
  if (std::ranges::any_of(accounts, concerned)) std::erase_if(accounts, std::not_fn(concerned));
  for (const Symbol account : accounts)
    if (mirrors.synchronize(account) != Freshness::current) return false;
  for (const Symbol account : accounts)
    if (!was_retried(users, mirrors, account, note)) raise_refusal_alert(mirrors, account, note);
  return !accounts.empty();
} catch (const Failure& failure) {
  spdlog::debug("console: the alert about a refused signal must wait: {}", failure.what());
  return false;
}

}  // namespace

bool is_meant_as_webhook(const HttpRequest& request) {
  const bool has_no_login = request.authorization.empty() && request.origin.empty();
  return request.method == "POST" &&
         (request.path.starts_with("/v1/hooks/") || (has_no_login && !token_in_text(request.body).empty()));
}

bool may_be_signal(const HttpRequest& request) {
  const bool is_signal_command = request.path.ends_with("/commands") && request.body.find("SendSignal") != std::string::npos;
  return is_meant_as_webhook(request) || (request.method == "POST" && (request.path.ends_with("/signals") || is_signal_command));
}

void record_delivery(Users& users, Mirrors& mirrors, const HttpRequest& request, DeliveryOutcome outcome,
                     const std::string& reason) try {
  if (!may_be_signal(request)) return;
  const std::string secret = token_in_text(request.body + ' ' + request.authorization);
  const Users::Directory directory = users.directory();
  auto note = secret.empty() ? std::nullopt : note_for_token(*directory, secret, wall_time());
  if (!note || (!is_meant_as_webhook(request) && note->delivery.source.empty())) return;
  describe_delivery(request, reason == duplicate_reason, *note);
  SignalDelivery& delivery = note->delivery;
  delivery.outcome = outcome;
  delivery.product = printable_excerpt(delivery.product, secret, 64);
  delivery.reason = printable_excerpt(delivery.reason.empty() ? reason : delivery.reason, secret, 400);
  for (const Symbol account : mirrors.accounts())
    if (note->is_revoked && note->concerns(account) && follower_positions(mirrors, account, delivery.source) > 0)
      note->has_holders = true;
  if (!should_log_delivery(*directory, *note)) return;
  try {
    users.add_note(delivery_note, boost::json::serialize(json_codec::write(*note)), note->user);
  } catch (const std::exception&) {  // the disk may be full
    if (outcome == DeliveryOutcome::duplicate || !try_raise_delivery_alert(*directory, mirrors, *note)) throw;
  }
} catch (const std::exception& error) {
  spdlog::error("console: cannot log a signal that was not accepted: {}", error.what());
}

void record_duplicate(const RequestContext& context, Symbol account, const SendSignal& signal) try {
  bool direction_differs = false;
  context.mirrors.synchronize(account);
  context.mirrors.with(account, {}, [&](AccountMirror& mirror) {
    mirror.states().for_each<Subscription>([&](Symbol, const Subscription::State& state) {
      if (state.source != signal.source || state.product != signal.product || !state.heard || state.heard->by_operator) return;
      const Direction heard = state.heard->direction;
      direction_differs |= signal.side ? heard.value == (signal.side == Side::buy ? -1 : 1) : heard != signal.direction;
    });
  });
  record_delivery(context.users, context.mirrors, context.request,
                  direction_differs ? DeliveryOutcome::refused : DeliveryOutcome::duplicate, duplicate_reason);
} catch (const std::exception& error) {
  spdlog::warn("console: cannot check a repeated signal: {}", error.what());
}

std::vector<IdempotencyKey> duplicate_transitions(Users& users, Symbol account, const std::string& source, ProductId product) {
  constexpr std::size_t keys_max = 64;
  std::vector<IdempotencyKey> keys;
  for (const DeliveryNote& note : delivery_notes_with(*users.directory(), duplicate_reason))
    if (keys.size() < keys_max && !note.relay_key.empty() && note.concerns(account) && note.delivery.source == source &&
        boost::algorithm::iequals(note.delivery.product, product.text()))
      keys.emplace_back(note.relay_key);
  return keys;
}

std::vector<SignalDelivery> signal_deliveries(Users& users, Mirrors& mirrors, Symbol account,
                                              const std::optional<std::string>& source) {
  const Users::Directory directory = users.directory();
  std::vector<SignalDelivery> rows;
  for (const DeliveryNote& note : delivery_notes_with(*directory, source.value_or("")))
    if (rows.size() < deliveries_listed_max && note.concerns(account) && (!source || note.delivery.source == *source) &&
        !was_retried(*directory, mirrors, account, note))
      rows.push_back(note.delivery);
  std::set<std::string> sources;
  if (source) sources.insert(*source);
  for (const UserRecord* record : directory->ordered())
    if (!source && record->token && role_of(record->token->role) == Role::provider) sources.insert(record->token->of);
  for (const std::string& name : sources)
    for (const SignalRow& signal : recorded_signals(mirrors, account, {.limit = deliveries_listed_max, .source = name}))
      rows.push_back(
          {signal.cursor, signal.at, name, std::string(signal.product.text()), signal.direction, DeliveryOutcome::accepted,
           signal.outcome == SignalResult::not_traded ? "it did not trade, because " + cause_of_rule(signal.rule) : ""});
  std::ranges::stable_sort(rows, std::greater(), &SignalDelivery::at);
  rows.resize(std::min(rows.size(), deliveries_listed_max));
  return rows;
}

bool raise_delivery_alerts(Users& users, Mirrors& mirrors, const std::string& node, Time now) {
  const Users::Directory directory = users.directory();
  std::set<std::string> settled, unreachable;
  for (const UserRecord* record : directory->ordered())
    if (record->role == delivery_settled_note) settled.insert(record->target);
  bool has_pending = false;
  for (const UserRecord* record : directory->ordered()) {
    if (record->role != delivery_note || settled.contains(record->id)) continue;
    const DeliveryNote note = parse_delivery_note(*record);
    if (note.delivery.outcome == DeliveryOutcome::duplicate) continue;
    const std::int64_t delay = record->node != node   ? other_node_alert_delay_ns
                               : may_be_retried(note) ? proxy_retry_window_ns
                                                      : 0;
    const bool is_due = std::abs(now - record->at) >= delay && !unreachable.contains(note.account);
    if (is_due && try_raise_delivery_alert(*directory, mirrors, note)) {
      users.add_note(delivery_settled_note, record->id, note.user);
      continue;
    }
    if (is_due) unreachable.insert(note.account);
    has_pending = true;
  }
  return has_pending;
}

}  // namespace tally
