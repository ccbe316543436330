#include "node/core/control/control_client.hpp"

#include <algorithm>
#include <array>
#include <boost/json.hpp>

#include "actors/host/live/build_version.hpp"
#include "node/core/failure.hpp"
#include "node/core/release_check.hpp"

namespace tally {
namespace json = boost::json;
namespace {

// What changes something, and what to do where its answer is lost: then nobody knows whether it did. Everything else reads, or is
// gone with the node.
struct Change {
  std::string_view operation;
  std::string_view next;
};
constexpr int ping_seconds = 10;  // where nothing else is said
constexpr std::string_view same_key = "Retry with the same key";
constexpr std::string_view see_cluster = "Check the result with tally cluster status. It is safe to retry";
constexpr std::string_view see_cursors = "Check the result with tally topic cursors. It is safe to retry";
constexpr std::array changes{
    Change{"submit", same_key},
    Change{"strategy_switch", same_key},
    Change{"model_adopt", same_key},
    Change{"model_switch", same_key},
    Change{"model_rollback", same_key},
    Change{"cluster_transfer", see_cluster},
    Change{"cluster_leave", see_cluster},
    Change{"cluster_address", see_cluster},
    Change{"cluster_promote", see_cluster},
    Change{"cluster_spread", see_cluster},
    Change{"account_add", "Check the result with tally cluster account list. It is safe to retry"},
    Change{"broker_mode", "It is safe to retry"},
    Change{"broker_confirm", "It is safe to retry"},
    Change{"broker_amend", "Check the result with tally broker status"},
    Change{"topic_move", see_cursors},
    Change{"topic_drop", see_cursors},
    Change{"show", "It is safe to send the same bars again"},
};

std::string text_in(const json::object& object, std::string_view name) {
  const json::value* value = object.if_contains(name);
  return value && value->is_string() ? std::string(value->get_string()) : std::string();
}

const Change* change_in(const json::object& request) {
  const auto found = std::ranges::find(changes, text_in(request, "op"), &Change::operation);
  return found == changes.end() ? nullptr : &*found;
}

// Whoever asks again needs the key, which may have been made for them.
OutcomeUnknown with_next(const OutcomeUnknown& unknown, const Change& change, const json::object& request) {
  std::string next(change.next);
  if (change.next == same_key) {
    const json::value* message = request.if_contains("message");
    const std::string key = text_in(message && message->is_object() ? message->get_object() : request, "key");
    if (key.empty()) return unknown;
    next += ": " + key;
  }
  constexpr std::string_view first_word = "UNKNOWN: ";  // which the type says itself
  return OutcomeUnknown(unknown.what() + first_word.size() + (". " + next));
}

json::object checked_response(const std::string& line) {
  try {
    json::object response = json::parse(line).as_object();
    throw_if_failed(response);
    return response;
  } catch (const boost::system::system_error&) {
    throw Failure("the node's response is not valid JSON. Check that tally and tallyd are the same version");
  }
}

}  // namespace

std::optional<ControlClient> ControlClient::connect(const std::filesystem::path& path, int patience_seconds) {
  ControlClient client(path, patience_seconds);
  if (!client.open()) return std::nullopt;
  return client;
}

bool ControlClient::open() {
  auto socket = LineSocket::connect(path_);
  if (!socket) return false;
  socket->give_up_after(timeout_seconds_ > 0 ? timeout_seconds_ : ping_seconds);  // one that is frozen takes calls, too
  try {
    socket->write_line(R"({"op":"ping"})");
    const auto line = socket->read_line(answer_max);
    if (!line) return false;
    release_ = release_in(checked_response(*line));
  } catch (const SocketError&) {
    return false;
  } catch (const Unreachable&) {
    return false;
  }
  socket->give_up_after(timeout_seconds_);
  socket_ = std::move(*socket);
  return true;
}

// The node executes only complete lines, so a request whose write failed has had no effect.
void ControlClient::send(const std::string& line) {
  try {
    socket_.write_line(line);
  } catch (const SocketError&) {
    socket_.shut_down();
    if (!open()) throw SocketError("lost the connection to the node. Check that tallyd is running, then try again");
    socket_.write_line(line);
  }
}

// Throws Unreachable where nobody can have read the request to its end, or it changes nothing; else OutcomeUnknown.
std::string ControlClient::exchange(const json::object& request) {
  bool written = false;
  try {
    send(json::serialize(request));
    written = true;
    if (auto line = socket_.read_line(answer_max)) return *std::move(line);
    throw SocketError("lost the connection to the node before it responded");
  } catch (const SocketError& error) {
    socket_.shut_down();  // an answer that comes late is not the next question's
    if (written && change_in(request)) throw OutcomeUnknown(error.what());
    throw Unreachable(error.what());
  }
}

json::object ControlClient::ask(const json::object& request) {
  // Another release may apply a configuration differently. Other requests pass, because they may be a halt or an exit.
  // The node may have been upgraded since this client connected.
  if (release_ != build_version && text_in(request, "op").starts_with("config_") && open() && release_ != build_version)
    throw Refused(release_mismatch("this program", build_version, release_));
  json::object about = request;
  if (account_) about["account"] = *account_;
  try {
    return checked_response(exchange(about));
  } catch (const OutcomeUnknown& unknown) {
    const Change* const change = change_in(request);
    throw change ? with_next(unknown, *change, request) : unknown;
  }
}

}  // namespace tally
