// The user log on several nodes that exchange their records late, and in any order.
#include <algorithm>
#include <array>
#include <boost/json.hpp>
#include <fstream>
#include <random>

#include "app/gateway/users/audit_log.hpp"
#include "app/gateway/users/users.hpp"
#include "app/gateway/wire/api_json.hpp"
#include "persistence/atomic_file.hpp"
#include "tests/support/catch.hpp"
#include "tests/support/temporary_directory.hpp"

using namespace tally;

namespace {

constexpr const char* password = "correct horse";
constexpr const char* client = "10.1.2.3";

// Three data directories. Their clocks advance by a second with each reading, and may be set apart.
class Replicas {
 public:
  Replicas() {
    for (std::size_t i = 0; i < nodes_.size(); ++i) {
      UsersSettings settings{{4, 1, 1}};
      settings.now = [this, i] { return Time{(++seconds_ + skew_s[i]) * ns_per_s}; };
      nodes_[i] = std::make_unique<Users>(data(i), settings);
    }
    nodes_[0]->add("ada", Role::operator_, "", password, "test");
    nodes_[0]->add("eve", Role::operator_, "", password, "test");
    heal();
  }

  Users& operator[](std::size_t node) { return *nodes_.at(node); }
  DataDirectory data(std::size_t node) const { return {directory_.path() / std::to_string(node)}; }

  void send(std::size_t from, std::size_t to) {
    const UserLog::Contents log = nodes_.at(from)->directory()->log();
    std::vector<UserRecord> records;
    for (const UserRecordPtr& record : log->records) records.push_back(*record);
    UserLog(data(to)).merge(records);
  }
  void heal() { send(1, 0), send(2, 0), send(0, 1), send(0, 2); }

  std::array<std::int64_t, 3> skew_s{};

 private:
  TemporaryDirectory directory_;
  std::int64_t seconds_ = 1'704'153'600;
  std::array<std::unique_ptr<Users>, 3> nodes_;
};

std::string state_of(Users& people) {
  const Users::Directory directory = people.directory();
  std::string text = boost::json::serialize(api::json_of(audit_page(*directory, {})));
  for (const auto& [name, user] : directory->users()) {
    text.append(name).append(text_of(user.role)).append(user.password->hash);
    for (const StoredToken& token : user.tokens) text += token.hash;
    for (const StoredSession& session : user.sessions) text += session.hash;
  }
  return text;
}

}  // namespace

TEST_CASE("A user who was removed gains nothing at a node that did not know it yet") {
  Replicas nodes;
  nodes[0].remove("eve", "test");
  const Users::LoginResult eve = nodes[2].log_in("eve", password, client);
  nodes[2].add("spare", Role::operator_, "", password, {eve.who, client});
  const auto token = nodes[2].make_token("ada", {"for later", 30}, {eve.who, client});
  const auto spare = nodes[2].make_token("spare", {"too", 30}, {nodes[2].log_in("spare", password, client).who, client});
  nodes[0].add("eve", Role::auditor, "", "somebody else", "test");
  nodes.heal();
  CHECK(nodes[2].list().size() == 2);
  CHECK_FALSE(nodes[2].by_session(eve.cookie));
  CHECK_FALSE(nodes[2].by_token(token.secret));
  CHECK_FALSE(nodes[2].by_token(spare.secret));
  CHECK(std::ranges::count(audit_page(*nodes[1].directory(), {}).rows, false, &AuditRow::applied) == 5);
}

TEST_CASE("A revocation reaches tokens and sessions of another partition, whatever the clocks show") {
  Replicas nodes;
  nodes.skew_s[2] = GENERATE(-3'600, 0, 3'600);
  const auto parent = nodes[0].make_token("eve", {"parent", 30}, "test");
  nodes.heal();
  nodes[0].revoke_token("eve", parent.token.id, "test");
  nodes[0].set_password("ada", "battery staple", "test");
  const auto child = nodes[2].make_token("eve", {"child", 30}, {*nodes[2].by_token(parent.secret), client});
  const Users::LoginResult ada = nodes[2].log_in("ada", password, client);
  nodes[2].change_password(ada.who, password, "chosen by a thief", client);
  nodes.heal();
  CHECK_FALSE(nodes[2].by_token(child.secret));
  CHECK_FALSE(nodes[2].by_session(ada.cookie));
  CHECK_NOTHROW(nodes[2].log_in("ada", "battery staple", client));
}

TEST_CASE("If two nodes add one name with different roles, the lesser role applies with its own password") {
  Replicas nodes;
  nodes.skew_s[1] = GENERATE(-60, 60);
  nodes[0].add("bob", Role::operator_, "", password, "test");
  const auto token = nodes[0].make_token("bob", {"full", 30}, "test");
  nodes[1].add("bob", Role::investor, "bob", "battery staple", "test");
  nodes.heal();
  CHECK_FALSE(nodes[0].by_token(token.secret));
  CHECK_THROWS_AS(nodes[0].log_in("bob", password, client), AuthenticationFailed);
  CHECK(nodes[0].log_in("bob", "battery staple", client).who.role == Role::investor);
}

TEST_CASE("Nodes agree after random changes and partitions, and no revoked token returns") {
  const unsigned seed = GENERATE(1U, 2U, 3U, 4U);
  CAPTURE(seed);
  std::mt19937 random(seed);
  Replicas nodes;
  nodes.skew_s = {0, -40, 40};
  std::vector<std::string> tokens{nodes[0].make_token("ada", {"first", 30}, "test").secret}, revoked;
  nodes.heal();
  for (int step = 0; step < 100; ++step) {
    const std::size_t at = random() % 3, action = random() % 12;
    Users& node = nodes[at];
    const std::string name = std::array{"eve", "pia", "pia"}[random() % 3];
    std::string token;  // a random one of those that are valid at this node
    for (const std::string& candidate : tokens)
      if (node.by_token(candidate) && (token.empty() || random() % 2 == 0)) token = candidate;
    const auto who = node.by_token(token);
    const Role role = random() % 2 == 0 ? Role::operator_ : Role::auditor;
    try {
      if (action == 0) node.remove(name, "test");
      if (action == 1) node.change_role(name, role, "", "test");
      if (action == 2) node.log_in(name, password, client);
      if (action == 3 || action == 4) node.add(name, role, "", password, "test");
      if (action == 5 || action == 6)
        tokens.push_back(node.make_token(name, {"random", 30}, who ? Requester(*who, client) : Requester("test")).secret);
      if ((action == 7 || action == 8) && who) node.revoke_token(who->name, who->session, "test"), revoked.push_back(token);
      if (action > 8) nodes.send(at, (at + 1 + random() % 2) % 3);
    } catch (const Failure&) {
      continue;  // the user exists already, or not yet
    }
  }
  nodes.heal();
  CHECK(state_of(nodes[0]) == state_of(nodes[1]));
  CHECK(state_of(nodes[0]) == state_of(nodes[2]));
  CHECK_FALSE(revoked.empty());
  for (const std::string& token : revoked) CHECK_FALSE(nodes[0].by_token(token));
}

TEST_CASE("A write that a crash cut short is ignored, and the next write replaces it") {
  Replicas nodes;
  std::ofstream(user_log_file(nodes.data(0)), std::ios::app) << R"(0badf00d {"id":"01)";
  CHECK(nodes[0].list().size() == 2);
  nodes[0].remove("eve", "test");
  CHECK(Users(nodes.data(0)).list().size() == 1);
}

TEST_CASE("Old logins move to the archive, do not return from another node, and reopen no session") {
  Replicas nodes;
  const Users::LoginResult eve = nodes[0].log_in("eve", password, client);
  nodes[0].log_out(eve.who);
  for (int i = 0; i < 12; ++i) nodes[0].log_in("ada", password, client);
  const UserLog::Contents complete = nodes[0].directory()->log();
  std::vector<UserRecord> records;
  for (const UserRecordPtr& record : complete->records) records.push_back(*record);
  UserLog small(nodes.data(1), 8);
  small.merge(records);
  const UserDirectory users(small.read());
  CHECK(users.log()->activity == 9);  // with eve's last login
  CHECK(users.find("eve")->last_login);
  CHECK(users.find("eve")->sessions.empty());
  CHECK(users.find("ada")->sessions.size() == 8);
  CHECK(std::ranges::count(read_file(login_archive_file(nodes.data(1))), '\n') == 5);
  small.merge(records);
  CHECK(small.read() == users.log());
}
