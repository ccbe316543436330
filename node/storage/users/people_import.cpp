// Converts people.json, in which earlier releases kept users, tokens and sessions, into records of the user log. A record's
// `clock` is the logical timestamp by which the log is ordered.
#include "node/storage/users/people_import.hpp"

#include <algorithm>
#include <boost/json.hpp>

#include "messages/hex.hpp"
#include "messages/json_codec.hpp"
#include "node/core/failure.hpp"
#include "persistence/atomic_file.hpp"
#include "persistence/sha256.hpp"

namespace tally {
namespace {

std::string people_digest(const std::string& text) { return to_hex(sha256(std::as_bytes(std::span(text)))); }

class PeopleImport {
 public:
  explicit PeopleImport(std::string node) : node_(std::move(node)) {}

  void add_user(const boost::json::value& person) {
    UserRecord user = record(AuditEvent::user_added, text(person, "name"), time(person, "since"));
    user.role = text(person, "role");
    user.of = text(person, "of");
    if (const auto* password = person.as_object().if_contains("password")) json_codec::read(*password, JsonPath(), user.password);
    if (person.as_object().contains("last_login")) {
      user.last_login = time(person, "last_login");
      // If nodes import copies of one file, the copy with the latest login must sort last, so that its password wins. The file's
      // times are whole seconds, which leaves the nanoseconds free for this.
      user.clock += std::clamp<std::int64_t>((user.last_login->ns - user.at.ns) / ns_per_s, 0, ns_per_s - 1);
    }
    user.text = "User " + user.user + " was imported from people.json with the role " + user.role +
                (user.of.empty() ? "" : " (for " + user.of + ")") + ".";
    user.id = add(user);
    const auto dependent = [&](AuditEvent event, Time at) {
      UserRecord next = record(event, user.user, at);
      next.clock = std::max(next.clock, user.clock + 1);
      next.version = user.id;
      return next;
    };
    for (const boost::json::value& stored : person.at("tokens").as_array()) {
      UserRecord token = dependent(AuditEvent::token_created, time(stored, "made"));
      json_codec::read(stored, JsonPath(), token.token);
      token.text = "API token " + token.token->hash.substr(0, 12) + " of user " + user.user + " was imported from people.json.";
      add(token);
    }
    for (const boost::json::value& stored : person.at("sessions").as_array()) {
      UserRecord login = dependent(AuditEvent::login, time(stored, "made"));
      login.target = text(stored, "hash");
      login.text = "A session of user " + user.user + " was imported from people.json.";
      add(login);
      UserRecord use = record(AuditEvent::session_used, user.user, time(stored, "used"));
      use.clock = std::max(use.clock, login.clock + 1);
      use.target = login.target;
      add(use);
    }
  }

  void add_event(const boost::json::value& alert) {
    UserRecord event = record(AuditEvent::imported, text(alert, "subject"), time(alert, "at"));
    event.text = text(alert, "text");
    add(event);
  }

  std::vector<UserRecord> take() { return std::move(records_); }

 private:
  static std::string text(const boost::json::value& object, const char* key) { return std::string(object.at(key).as_string()); }
  static Time time(const boost::json::value& object, const char* key) { return {object.at(key).to_number<std::int64_t>()}; }

  static UserRecord record(AuditEvent event, const std::string& user, Time at) {
    UserRecord made;
    made.event = event;
    made.user = user;
    made.at = at;
    made.clock = at.ns;
    return made;
  }

  std::string add(UserRecord made) {
    made.node = node_;
    made.id = people_digest(user_record_line(made)).substr(0, 26);
    return records_.emplace_back(std::move(made)).id;
  }

  const std::string node_;
  std::vector<UserRecord> records_;
};

}  // namespace

std::vector<UserRecord> records_of_people_file(const std::filesystem::path& file, const std::string& node) {
  const std::string text = read_file(file);
  try {
    const boost::json::value contents = boost::json::parse(text);
    if (contents.at("format") != 1) throw std::runtime_error("this program supports only format version 1");
    const boost::json::value& book = contents.at("book");
    if (contents.at("sha256").as_string() != people_digest(boost::json::serialize(book)))
      throw std::runtime_error("checksum mismatch");
    PeopleImport imported(node);
    for (const boost::json::value& person : book.at("people").as_array()) imported.add_user(person);
    for (const boost::json::value& alert : book.at("untold").as_array()) imported.add_event(alert);
    return imported.take();
  } catch (const std::exception& error) {
    throw Damaged(file.string() + " is invalid, so all logins are disabled: " + error.what() +
                  ". Restore it from a backup, or move it away and add the users again with tally user add");
  }
}

}  // namespace tally
