// Tests of user authentication, sessions and tokens. Password hashing uses a minimal cost here, for speed.
#include "app/gateway/users/users.hpp"

#include <sys/stat.h>

#include <atomic>
#include <thread>

#include "app/gateway/users/audit_log.hpp"
#include "persistence/atomic_file.hpp"
#include "tests/support/catch.hpp"
#include "tests/support/temporary_directory.hpp"

using namespace tally;

namespace {

constexpr const char* local_client_address = "127.0.0.1";
constexpr const char* remote_client_address = "10.1.2.3";
constexpr const char* valid_password = "correct horse";

// A data directory with users, a simulated clock, and access to the audit log.
class UsersFixture {
 public:
  UsersFixture() : people(open()) {
    people->add("ada", Role::operator_, "", valid_password, "test");
    people->add("bea", Role::investor, "bea", valid_password, "test");
  }

  std::unique_ptr<Users> open() {
    UsersSettings settings;
    settings.cost = {4, 1, 1};
    settings.now = [this] { return now; };
    return std::make_unique<Users>(data(), settings);
  }
  DataDirectory data() const { return {directory_.path() / "data"}; }
  std::filesystem::path file() const { return user_log_file(data()); }

  std::vector<AuditRow> audited(const char* event) {
    AuditQuery query;
    query.event = event;
    return audit_page(*people->directory(), query).rows;
  }

 private:
  TemporaryDirectory directory_;

 public:
  Time now{1'704'153'600 * ns_per_s};
  std::unique_ptr<Users> people;
};

unsigned mode_of(const std::filesystem::path& file) {
  struct stat facts {};
  REQUIRE(::stat(file.c_str(), &facts) == 0);
  return facts.st_mode & 0777;
}

}  // namespace

TEST_CASE("A login with name and password returns the user's identity and role") {
  UsersFixture fixture;
  const Users::LoginResult in = fixture.people->log_in("bea", valid_password, remote_client_address);
  CHECK(in.who.role == Role::investor);
  CHECK(in.who.of == "bea");
  const auto who = fixture.people->by_session(in.cookie);
  REQUIRE(who);
  CHECK(who->name == "bea");
  CHECK(who->session == in.who.session);
  CHECK(fixture.people->is_still_authorized(*who));
  CHECK_FALSE(fixture.people->by_session(in.cookie + "0"));
  CHECK_FALSE(fixture.people->by_session(in.who.session));
  CHECK_FALSE(fixture.people->by_session(""));
  CHECK_FALSE(fixture.people->by_token(in.cookie));
  fixture.people->log_out(*who);
  CHECK_FALSE(fixture.people->by_session(in.cookie));
  CHECK_FALSE(fixture.people->is_still_authorized(*who));
}

TEST_CASE("A wrong name and a wrong password get the same refusal") {
  UsersFixture fixture;
  fixture.people->add("tv", Role::provider, "tv-btc", std::nullopt, "test");
  const auto refusal = [&](const char* name, std::string_view password) {
    try {
      fixture.people->log_in(name, password, remote_client_address);
    } catch (const AuthenticationFailed& error) {
      return std::string(error.what());
    }
    return std::string("let in");
  };
  const std::string wrong = refusal("bea", "wrong horse");
  CHECK(wrong.starts_with("incorrect username or password"));
  CHECK(refusal("zoe", valid_password) == wrong);
  CHECK(refusal("tv", "") == wrong);
  CHECK(refusal("bea", std::string(2'000, 'x')) == wrong);
}

TEST_CASE("Passwords are hashed with scrypt, each with its own salt") {
  // RFC 7914, section 12: scrypt("pleaseletmein", "SodiumChloride", 16384, 8, 1), its first 32 bytes.
  const PasswordHash rfc_vector{
      "536f6469756d43686c6f72696465", "7023bdcb3afd7348461c06cd81fd38ebfda8fbba904f8e3ea9b543f6545da1f2", {14, 8, 1}};
  CHECK(password_matches("pleaseletmein", rfc_vector));
  CHECK_FALSE(password_matches("pleaseletmeim", rfc_vector));
  const PasswordHash usual = hash_password(valid_password, {});
  CHECK(usual.cost.log2_n == 15);
  CHECK(usual.salt.size() == 32);
  CHECK(password_matches(valid_password, usual));
  CHECK(hash_password(valid_password, {4, 1, 1}).hash != hash_password(valid_password, {4, 1, 1}).hash);
}

TEST_CASE("Neither the user file nor the audit log contains a secret, and only the owner can read the file") {
  UsersFixture fixture;
  const std::string cookie = fixture.people->log_in("bea", valid_password, remote_client_address).cookie;
  const std::string token = fixture.people->make_token("ada", {"backups", 30}, "ada").secret;
  CHECK_THROWS_AS(fixture.people->log_in("hunter2hunter2", "x", remote_client_address),
                  AuthenticationFailed);  // a password where the name belongs
  const std::string text = read_file(fixture.file());
  REQUIRE(fixture.audited("login_failed").size() == 1);
  for (const std::string& secret : {std::string(valid_password), cookie, token, token.substr(6), std::string("hunter2hunter2")})
    CHECK(text.find(secret) == std::string::npos);
  CHECK(token.size() == 6 + 64);
  CHECK(mode_of(fixture.file()) == 0600);
  CHECK(mode_of(fixture.file().parent_path()) == 0700);
}

TEST_CASE("A session has an idle timeout and a maximum lifetime") {
  UsersFixture fixture;
  const std::int64_t hour = 3'600 * ns_per_s;
  const std::string cookie = fixture.people->log_in("bea", valid_password, remote_client_address).cookie;
  for (int i = 0; i < 16; ++i) {
    fixture.now = fixture.now + 10 * hour;
    REQUIRE(fixture.people->by_session(cookie));
  }
  fixture.now = fixture.now + 8 * hour;  // seven days
  CHECK_FALSE(fixture.people->by_session(cookie));

  const std::string other = fixture.people->log_in("bea", valid_password, remote_client_address).cookie;
  fixture.now = fixture.now + 11 * hour;
  const auto who = fixture.people->by_session(other);
  REQUIRE(who);
  fixture.now = fixture.now + 11 * hour;
  CHECK(fixture.people->is_still_authorized(*who));  // this check does not reset the idle timeout
  fixture.now = fixture.now + hour;
  CHECK_FALSE(fixture.people->is_still_authorized(*who));
  CHECK_FALSE(fixture.people->by_session(other));
}

TEST_CASE("A console restart keeps valid sessions, and does not revive ended ones") {
  UsersFixture fixture;
  const std::int64_t hour = 3'600 * ns_per_s;
  const std::string used = fixture.people->log_in("bea", valid_password, remote_client_address).cookie;
  const std::string idle = fixture.people->log_in("bea", valid_password, remote_client_address).cookie;
  fixture.now = fixture.now + 10 * hour;
  REQUIRE(fixture.people->by_session(used));
  fixture.people.reset();
  fixture.now = fixture.now + 10 * hour;
  fixture.people = fixture.open();
  CHECK(fixture.people->by_session(used));
  CHECK_FALSE(fixture.people->by_session(idle));
}

TEST_CASE("A user who exceeds the session limit loses the oldest session") {
  UsersFixture fixture;
  std::vector<std::string> cookies;
  for (std::size_t i = 0; i <= Users::sessions_max; ++i)
    cookies.push_back(fixture.people->log_in("bea", valid_password, remote_client_address).cookie);
  CHECK_FALSE(fixture.people->by_session(cookies[0]));
  CHECK(fixture.people->by_session(cookies[1]));
  CHECK(fixture.people->by_session(cookies.back()));
}

TEST_CASE("Changes by another process take effect at once") {
  UsersFixture fixture;
  const auto other = fixture.open();  // `tally user`
  const auto bea = fixture.people->log_in("bea", valid_password, remote_client_address);
  const std::string token = fixture.people->make_token("bea", {"export", 30}, "ada").secret;
  REQUIRE(fixture.people->by_token(token));

  SECTION("a removal ends sessions and tokens") {
    other->remove("bea", "root");
    CHECK_FALSE(fixture.people->by_session(bea.cookie));
    CHECK_FALSE(fixture.people->is_still_authorized(bea.who));
    CHECK_FALSE(fixture.people->by_token(token));
    CHECK_THROWS_AS(fixture.people->log_in("bea", valid_password, remote_client_address), AuthenticationFailed);
  }
  SECTION("a role change ends sessions and tokens") {
    other->change_role("bea", Role::auditor, "", "root");
    CHECK_FALSE(fixture.people->by_session(bea.cookie));
    CHECK_FALSE(fixture.people->by_token(token));
    CHECK(fixture.people->log_in("bea", valid_password, remote_client_address).who.role == Role::auditor);
  }
  SECTION("a password change ends sessions, but not tokens") {
    other->set_password("bea", "battery staple", "root");
    CHECK_FALSE(fixture.people->by_session(bea.cookie));
    CHECK(fixture.people->by_token(token));
    CHECK_THROWS_AS(fixture.people->log_in("bea", valid_password, remote_client_address), AuthenticationFailed);
    CHECK_NOTHROW(fixture.people->log_in("bea", "battery staple", remote_client_address));
  }
  SECTION("the change is in the audit log") {
    other->remove("bea", "root");
    const std::vector<AuditRow> removals = fixture.audited("user_removed");
    REQUIRE(removals.size() == 1);
    CHECK(removals[0].user == "bea");
    CHECK(removals[0].by == "root");
  }
}

TEST_CASE("Concurrent writers lose no user") {
  UsersFixture fixture;
  const auto add = [&](const std::string& letter) {
    const auto people = fixture.open();
    for (int i = 0; i < 20; ++i) people->add(letter + std::to_string(i), Role::auditor, "", std::nullopt, "test");
  };
  std::thread one(add, "x"), two(add, "y");
  one.join();
  two.join();
  CHECK(fixture.people->list().size() == 42);
}

TEST_CASE("The last operator cannot be removed or demoted") {
  UsersFixture fixture;
  CHECK_THROWS_WITH(fixture.people->remove("ada", "ada"), ContainsSubstring("last operator"));
  CHECK_THROWS_WITH(fixture.people->change_role("ada", Role::auditor, "", "ada"), ContainsSubstring("last operator"));
  CHECK_NOTHROW(fixture.people->change_role("ada", Role::operator_, "", "ada"));
  fixture.people->add("eve", Role::operator_, "", valid_password, "ada");
  CHECK_NOTHROW(fixture.people->remove("ada", "eve"));
  CHECK_THROWS_WITH(fixture.people->remove("eve", "eve"), ContainsSubstring("last operator"));
}

TEST_CASE("A token has at most its owner's rights, until it expires or is revoked") {
  UsersFixture fixture;
  Users& people = *fixture.people;
  const auto own = people.make_token("bea", {"export", 30}, "ada");
  const auto hook = people.make_token("ada", {"charts", 2, Role::provider, "tv-btc"}, "ada");
  const auto who = people.by_token(hook.secret);
  REQUIRE(who);
  CHECK(who->name == "ada");
  CHECK(who->role == Role::provider);
  CHECK(who->of == "tv-btc");
  CHECK(people.by_token(own.secret)->of == "bea");
  CHECK_THROWS_AS(people.make_token("bea", {"more", 30, Role::operator_}, "bea"), Denied);
  CHECK_THROWS_AS(people.make_token("bea", {"other", 30, Role::investor, "ann"}, "bea"), Denied);
  CHECK_THROWS_AS(people.make_token("zoe", {"export", 30}, "ada"), NotFound);

  fixture.now = fixture.now + 2 * ns_per_day;
  CHECK_FALSE(people.by_token(hook.secret));
  CHECK_FALSE(people.is_still_authorized(*who));
  CHECK_THROWS_AS(people.revoke_token("ada", own.token.id, "ada"), NotFound);  // it is bea's
  people.revoke_token("bea", own.token.id, "ada");
  CHECK_FALSE(people.by_token(own.secret));
  CHECK(fixture.audited("token_created").size() == 2);
  CHECK(fixture.audited("token_revoked").size() == 1);
}

TEST_CASE("The setup link for the first operator works once, only locally, and only while there is no operator") {
  UsersFixture fixture;
  CHECK(fixture.people->create_setup_token().empty());
  TemporaryDirectory fresh;
  Users people({fresh.path()}, {{4, 1, 1}});
  const std::string old = people.create_setup_token(), token = people.create_setup_token();
  REQUIRE(token.size() == 64);
  CHECK_THROWS_AS(people.first(token, "ada", valid_password, remote_client_address), Denied);
  CHECK_THROWS_AS(people.first(old, "ada", valid_password, local_client_address), AuthenticationFailed);
  CHECK_THROWS_AS(people.first("", "ada", valid_password, local_client_address), AuthenticationFailed);
  CHECK_THROWS_AS(people.first(token, "ada", "short", local_client_address), BadRequest);  // the link stays valid
  const auto in = people.first(token, "ada", valid_password, "::1");
  CHECK(people.by_session(in.cookie)->role == Role::operator_);
  CHECK_THROWS_AS(people.first(token, "eve", valid_password, local_client_address), AuthenticationFailed);
  CHECK(people.create_setup_token().empty());
}

TEST_CASE("The setup link becomes invalid when an operator is created another way") {
  TemporaryDirectory fresh;
  Users people({fresh.path()}, {{4, 1, 1}});
  const std::string token = people.create_setup_token();
  Users({fresh.path()}, {{4, 1, 1}}).add("ada", Role::operator_, "", valid_password, "root");
  CHECK_THROWS_AS(people.first(token, "eve", valid_password, local_client_address), Denied);
  CHECK(people.list().size() == 1);
}

TEST_CASE("Changing your own password needs the old one, and ends your other sessions") {
  UsersFixture fixture;
  const auto desk = fixture.people->log_in("bea", valid_password, remote_client_address),
             phone = fixture.people->log_in("bea", valid_password, remote_client_address);
  CHECK_THROWS_AS(fixture.people->change_password(desk.who, "wrong horse", "battery staple", remote_client_address),
                  AuthenticationFailed);
  CHECK_THROWS_AS(fixture.people->change_password(desk.who, valid_password, "short", remote_client_address), BadRequest);
  fixture.people->change_password(desk.who, valid_password, "battery staple", remote_client_address);
  CHECK(fixture.people->by_session(desk.cookie));
  CHECK_FALSE(fixture.people->by_session(phone.cookie));
  CHECK_NOTHROW(fixture.people->log_in("bea", "battery staple", remote_client_address));
}

TEST_CASE("An invalid user is refused with an explanation") {
  struct Row {
    const char* name;
    Role role;
    const char* of;
    std::optional<std::string> password;
    const char* expected_error;
  };
  const std::vector<Row> rows = {
      {"", Role::auditor, "", valid_password, "username must not be empty"},
      {"b a", Role::auditor, "", valid_password, "without spaces"},
      {"cyd", Role::investor, "", valid_password, "requires the name of the investor"},
      {"cyd", Role::provider, "a b", valid_password, "without spaces"},
      {"cyd", Role::auditor, "bea", valid_password, "cannot be limited to one investor"},
      {"cyd", Role::operator_, "", std::nullopt, "must have a password"},
      {"cyd", Role::auditor, "", "1234567", "at least 8"},
      {"cyd", Role::auditor, "", std::string(1'025, 'x'), "not exceed 1,024"},
      {"bea", Role::auditor, "", valid_password, "already"},
  };
  UsersFixture fixture;
  for (const Row& row : rows) {
    CAPTURE(row.name, row.expected_error);
    CHECK_THROWS_WITH(fixture.people->add(row.name, row.role, row.of, row.password, "ada"),
                      ContainsSubstring(row.expected_error));
  }
  CHECK_THROWS_AS(fixture.people->make_token("bea", {"", 30}, "ada"), BadRequest);
  CHECK_THROWS_AS(fixture.people->make_token("bea", {"two\nlines", 30}, "ada"), BadRequest);
  CHECK_THROWS_AS(fixture.people->make_token("bea", {"never over", 4'000}, "ada"), BadRequest);
  CHECK(fixture.people->list().size() == 2);
}

TEST_CASE("The numbers of users and tokens are bounded") {
  UsersFixture fixture;
  for (std::size_t i = 0; i < Users::tokens_max; ++i) fixture.people->make_token("bea", {"export", 30}, "ada");
  CHECK_THROWS_WITH(fixture.people->make_token("bea", {"export", 30}, "ada"), ContainsSubstring("32 tokens"));
  fixture.now = fixture.now + 30 * ns_per_day;  // expired tokens do not count
  CHECK_NOTHROW(fixture.people->make_token("bea", {"export", 30}, "ada"));
}

TEST_CASE("Revoking a token revokes the tokens that were created with it, for any user") {
  UsersFixture fixture;
  Users& people = *fixture.people;
  const auto with = [&](const Users::CreatedToken& token) {
    return Requester(*people.by_token(token.secret), remote_client_address);
  };
  const auto root = people.make_token("ada", {"root", 30}, "test"), other = people.make_token("ada", {"other", 30}, "test");
  const auto child = people.make_token("bea", {"child", 90}, with(root));
  const auto grandchild = people.make_token("bea", {"grandchild", 90}, with(child));
  CHECK(grandchild.token.parent == child.token.id);
  const Requester authenticated_earlier = with(child);
  people.revoke_token("ada", root.token.id, "test");
  CHECK_FALSE(people.by_token(child.secret));
  CHECK_FALSE(people.by_token(grandchild.secret));
  CHECK(people.by_token(other.secret));
  CHECK_THROWS_AS(people.make_token("bea", {"late", 1}, authenticated_earlier), AuthenticationFailed);
}

TEST_CASE("An investor cannot fill the user log, and can always revoke") {
  UsersFixture fixture;
  const Requester bea(fixture.people->log_in("bea", valid_password, remote_client_address).who, remote_client_address);
  for (std::size_t i = 0; i < Users::daily_changes_max / 2 - 1; ++i)
    fixture.people->revoke_token("bea", fixture.people->make_token("bea", {"loop", 1}, bea).token.id, bea);
  fixture.people->make_token("bea", {"kept", 1}, bea);
  const auto last = fixture.people->make_token("bea", {"last", 1}, bea);
  CHECK_THROWS_WITH(fixture.people->make_token("bea", {"more", 1}, bea), ContainsSubstring("200 changes"));
  CHECK_NOTHROW(fixture.people->revoke_token("bea", last.token.id, bea));
}

TEST_CASE("Only many failed logins raise an alert") {
  TemporaryDirectory directory;
  std::atomic<std::int64_t> seconds = 1'704'153'600;
  std::vector<AlertTriggered> alerts;
  {
    UsersSettings settings{{4, 1, 1}};
    settings.now = [&] { return Time{seconds * ns_per_s}; };
    settings.record = [&](const AlertTriggered& alert) { alerts.push_back(alert); };
    Users people({directory.path()}, settings);
    people.add("ada", Role::operator_, "", valid_password, "test");
    people.log_in("ada", valid_password, local_client_address);
    for (int i = 0; i < 12; ++i) {
      if (i == 11) seconds += 600;
      CHECK_THROWS_AS(people.log_in("user" + std::to_string(i), valid_password, "10.0.0." + std::to_string(i)),
                      AuthenticationFailed);
    }
  }
  REQUIRE(alerts.size() == 1);
  CHECK(alerts[0].severity == Severity::warning);
}

TEST_CASE("A damaged user file blocks all logins, gives a remedy, and is left unchanged") {
  UsersFixture fixture;
  const std::string cookie = fixture.people->log_in("ada", valid_password, local_client_address).cookie;
  const std::string intact = read_file(fixture.file());
  std::string flipped = intact;
  flipped[intact.find("investor")] ^= 1;
  const std::string newer = "tallystick-users 2 0\n";
  for (const std::string& damaged : {flipped, std::string(), newer, std::string("[]")}) {
    CAPTURE(damaged.substr(0, 60));
    write_private_file_atomically(fixture.file(), damaged);
    CHECK_THROWS_AS(fixture.people->by_session(cookie), Damaged);
    CHECK_THROWS_AS(fixture.people->log_in("ada", valid_password, local_client_address), Damaged);
    CHECK_THROWS_AS(fixture.people->add("eve", Role::auditor, "", valid_password, "ada"), Damaged);
    CHECK_THROWS_WITH(fixture.people->create_setup_token(),
                      ContainsSubstring("users.log") && ContainsSubstring("from a restored backup"));
    CHECK(read_file(fixture.file()) == damaged);
  }
  write_private_file_atomically(fixture.file(), intact);
  CHECK(fixture.people->by_session(cookie));
}

TEST_CASE("Concurrent logins, logouts, queries and changes each see their own effects") {
  UsersFixture fixture;
  const auto busy = fixture.open();
  std::atomic<int> wrong = 0;
  std::vector<std::thread> threads;
  for (int i = 0; i < 6; ++i)
    threads.emplace_back([&, name = "p" + std::to_string(i)] {
      busy->add(name, Role::investor, name, valid_password, "test");
      for (int round = 0; round < 5; ++round) {
        const Users::LoginResult in = busy->log_in(name, valid_password, local_client_address);
        const auto token = busy->make_token(name, {"export", 1}, name);
        const auto who = busy->by_session(in.cookie);
        if (!who || who->of != name || !busy->is_still_authorized(*who) || !busy->by_token(token.secret)) ++wrong;
        busy->revoke_token(name, token.token.id, name);
        busy->log_out(in.who);
        if (busy->by_session(in.cookie) || busy->by_token(token.secret)) ++wrong;
      }
      busy->remove(name, "test");
    });
  for (std::thread& thread : threads) thread.join();
  CHECK(wrong == 0);
  CHECK(fixture.people->list().size() == 2);
}
