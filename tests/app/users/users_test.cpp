// Who gets in, and who does not. Passwords cost next to nothing here.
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

constexpr const char* here = "127.0.0.1";
constexpr const char* away = "10.1.2.3";
constexpr const char* good = "correct horse";

// A data directory, its clock, and what was put on record.
class House {
 public:
  House() : people(open()) {
    people->add("ada", Role::operator_, "", good, "test");
    people->add("bea", Role::investor, "bea", good, "test");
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

TEST_CASE("Somebody gets in by name and password, and is who they are") {
  House house;
  const Users::LetIn in = house.people->log_in("bea", good, away);
  CHECK(in.who.role == Role::investor);
  CHECK(in.who.of == "bea");
  const auto who = house.people->by_session(in.cookie);
  REQUIRE(who);
  CHECK(who->name == "bea");
  CHECK(who->session == in.who.session);
  CHECK(house.people->still_in(*who));
  CHECK_FALSE(house.people->by_session(in.cookie + "0"));
  CHECK_FALSE(house.people->by_session(in.who.session));
  CHECK_FALSE(house.people->by_session(""));
  CHECK_FALSE(house.people->by_token(in.cookie));
  house.people->log_out(*who);
  CHECK_FALSE(house.people->by_session(in.cookie));
  CHECK_FALSE(house.people->still_in(*who));
}

TEST_CASE("A wrong name and a wrong password are answered alike, and neither gets in") {
  House house;
  house.people->add("tv", Role::provider, "tv-btc", std::nullopt, "test");
  const auto refusal = [&](const char* name, std::string_view password) {
    try {
      house.people->log_in(name, password, away);
    } catch (const NotLetIn& error) {
      return std::string(error.what());
    }
    return std::string("let in");
  };
  const std::string wrong = refusal("bea", "wrong horse");
  CHECK(wrong.starts_with("incorrect username or password"));
  CHECK(refusal("zoe", good) == wrong);
  CHECK(refusal("tv", "") == wrong);
  CHECK(refusal("bea", std::string(2'000, 'x')) == wrong);
}

TEST_CASE("Passwords are kept as scrypt makes them, each with a salt of its own") {
  // RFC 7914, section 12: scrypt("pleaseletmein", "SodiumChloride", 16384, 8, 1), its first 32 bytes.
  const PasswordHash known{
      "536f6469756d43686c6f72696465", "7023bdcb3afd7348461c06cd81fd38ebfda8fbba904f8e3ea9b543f6545da1f2", {14, 8, 1}};
  CHECK(is_password("pleaseletmein", known));
  CHECK_FALSE(is_password("pleaseletmeim", known));
  const PasswordHash usual = hash_password(good, {});
  CHECK(usual.cost.log2_n == 15);
  CHECK(usual.salt.size() == 32);
  CHECK(is_password(good, usual));
  CHECK(hash_password(good, {4, 1, 1}).hash != hash_password(good, {4, 1, 1}).hash);
}

TEST_CASE("No secret stands in the file or on record, and the file is its owner's alone") {
  House house;
  const std::string cookie = house.people->log_in("bea", good, away).cookie;
  const std::string token = house.people->make_token("ada", {"backups", 30}, "ada").secret;
  CHECK_THROWS_AS(house.people->log_in("hunter2hunter2", "x", away), NotLetIn);  // a password where the name belongs
  const std::string text = read_file(house.file());
  REQUIRE(house.audited("login_failed").size() == 1);
  for (const std::string& secret : {std::string(good), cookie, token, token.substr(6), std::string("hunter2hunter2")})
    CHECK(text.find(secret) == std::string::npos);
  CHECK(token.size() == 6 + 64);
  CHECK(mode_of(house.file()) == 0600);
  CHECK(mode_of(house.file().parent_path()) == 0700);
}

TEST_CASE("A session ends when it is not used, and in the end") {
  House house;
  const std::int64_t hour = 3'600 * ns_per_s;
  const std::string cookie = house.people->log_in("bea", good, away).cookie;
  for (int i = 0; i < 16; ++i) {
    house.now = house.now + 10 * hour;
    REQUIRE(house.people->by_session(cookie));
  }
  house.now = house.now + 8 * hour;  // seven days
  CHECK_FALSE(house.people->by_session(cookie));

  const std::string other = house.people->log_in("bea", good, away).cookie;
  house.now = house.now + 11 * hour;
  const auto who = house.people->by_session(other);
  REQUIRE(who);
  house.now = house.now + 11 * hour;
  CHECK(house.people->still_in(*who));  // which is no use of it
  house.now = house.now + hour;
  CHECK_FALSE(house.people->still_in(*who));
  CHECK_FALSE(house.people->by_session(other));
}

TEST_CASE("A console that starts anew throws nobody out, and lets nobody back in") {
  House house;
  const std::int64_t hour = 3'600 * ns_per_s;
  const std::string used = house.people->log_in("bea", good, away).cookie;
  const std::string idle = house.people->log_in("bea", good, away).cookie;
  house.now = house.now + 10 * hour;
  REQUIRE(house.people->by_session(used));
  house.people.reset();
  house.now = house.now + 10 * hour;
  house.people = house.open();
  CHECK(house.people->by_session(used));
  CHECK_FALSE(house.people->by_session(idle));
}

TEST_CASE("Who has many sessions loses the oldest") {
  House house;
  std::vector<std::string> cookies;
  for (std::size_t i = 0; i <= Users::sessions_max; ++i) cookies.push_back(house.people->log_in("bea", good, away).cookie);
  CHECK_FALSE(house.people->by_session(cookies[0]));
  CHECK(house.people->by_session(cookies[1]));
  CHECK(house.people->by_session(cookies.back()));
}

TEST_CASE("What another process changes counts at once") {
  House house;
  const auto other = house.open();  // `tally user`
  const auto bea = house.people->log_in("bea", good, away);
  const std::string token = house.people->make_token("bea", {"export", 30}, "ada").secret;
  REQUIRE(house.people->by_token(token));

  SECTION("removed: sessions and tokens are over") {
    other->remove("bea", "root");
    CHECK_FALSE(house.people->by_session(bea.cookie));
    CHECK_FALSE(house.people->still_in(bea.who));
    CHECK_FALSE(house.people->by_token(token));
    CHECK_THROWS_AS(house.people->log_in("bea", good, away), NotLetIn);
  }
  SECTION("another role: what was made for the old one is over") {
    other->change_role("bea", Role::auditor, "", "root");
    CHECK_FALSE(house.people->by_session(bea.cookie));
    CHECK_FALSE(house.people->by_token(token));
    CHECK(house.people->log_in("bea", good, away).who.role == Role::auditor);
  }
  SECTION("another password: sessions are over, tokens are not") {
    other->set_password("bea", "battery staple", "root");
    CHECK_FALSE(house.people->by_session(bea.cookie));
    CHECK(house.people->by_token(token));
    CHECK_THROWS_AS(house.people->log_in("bea", good, away), NotLetIn);
    CHECK_NOTHROW(house.people->log_in("bea", "battery staple", away));
  }
  SECTION("and is in the audit log") {
    other->remove("bea", "root");
    const std::vector<AuditRow> removals = house.audited("user_removed");
    REQUIRE(removals.size() == 1);
    CHECK(removals[0].user == "bea");
    CHECK(removals[0].by == "root");
  }
}

TEST_CASE("Two who change people at once lose nobody") {
  House house;
  const auto add = [&](const std::string& letter) {
    const auto people = house.open();
    for (int i = 0; i < 20; ++i) people->add(letter + std::to_string(i), Role::auditor, "", std::nullopt, "test");
  };
  std::thread one(add, "x"), two(add, "y");
  one.join();
  two.join();
  CHECK(house.people->list().size() == 42);
}

TEST_CASE("There is always an operator") {
  House house;
  CHECK_THROWS_WITH(house.people->remove("ada", "ada"), ContainsSubstring("last operator"));
  CHECK_THROWS_WITH(house.people->change_role("ada", Role::auditor, "", "ada"), ContainsSubstring("last operator"));
  CHECK_NOTHROW(house.people->change_role("ada", Role::operator_, "", "ada"));
  house.people->add("eve", Role::operator_, "", good, "ada");
  CHECK_NOTHROW(house.people->remove("ada", "eve"));
  CHECK_THROWS_WITH(house.people->remove("eve", "eve"), ContainsSubstring("last operator"));
}

TEST_CASE("A token reaches no further than who has it, until it is over or revoked") {
  House house;
  Users& people = *house.people;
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

  house.now = house.now + 2 * ns_per_day;
  CHECK_FALSE(people.by_token(hook.secret));
  CHECK_FALSE(people.still_in(*who));
  CHECK_THROWS_AS(people.revoke_token("ada", own.token.id, "ada"), NotFound);  // it is bea's
  people.revoke_token("bea", own.token.id, "ada");
  CHECK_FALSE(people.by_token(own.secret));
  CHECK(house.audited("token_created").size() == 2);
  CHECK(house.audited("token_revoked").size() == 1);
}

TEST_CASE("The first operator comes by a link that works once, on this machine, until there is one") {
  House house;
  CHECK(house.people->first_token().empty());
  TemporaryDirectory fresh;
  Users people({fresh.path()}, {{4, 1, 1}});
  const std::string old = people.first_token(), token = people.first_token();
  REQUIRE(token.size() == 64);
  CHECK_THROWS_AS(people.first(token, "ada", good, away), Denied);
  CHECK_THROWS_AS(people.first(old, "ada", good, here), NotLetIn);
  CHECK_THROWS_AS(people.first("", "ada", good, here), NotLetIn);
  CHECK_THROWS_AS(people.first(token, "ada", "short", here), BadRequest);  // and may be tried again
  const auto in = people.first(token, "ada", good, "::1");
  CHECK(people.by_session(in.cookie)->role == Role::operator_);
  CHECK_THROWS_AS(people.first(token, "eve", good, here), NotLetIn);
  CHECK(people.first_token().empty());
}

TEST_CASE("A link is of no use once somebody else made an operator") {
  TemporaryDirectory fresh;
  Users people({fresh.path()}, {{4, 1, 1}});
  const std::string token = people.first_token();
  Users({fresh.path()}, {{4, 1, 1}}).add("ada", Role::operator_, "", good, "root");
  CHECK_THROWS_AS(people.first(token, "eve", good, here), Denied);
  CHECK(people.list().size() == 1);
}

TEST_CASE("One's own password changes for who knows it, and ends the other sessions") {
  House house;
  const auto desk = house.people->log_in("bea", good, away), phone = house.people->log_in("bea", good, away);
  CHECK_THROWS_AS(house.people->change_password(desk.who, "wrong horse", "battery staple", away), NotLetIn);
  CHECK_THROWS_AS(house.people->change_password(desk.who, good, "short", away), BadRequest);
  house.people->change_password(desk.who, good, "battery staple", away);
  CHECK(house.people->by_session(desk.cookie));
  CHECK_FALSE(house.people->by_session(phone.cookie));
  CHECK_NOTHROW(house.people->log_in("bea", "battery staple", away));
}

TEST_CASE("What cannot be somebody is refused in words") {
  struct Row {
    const char* name;
    Role role;
    const char* of;
    std::optional<std::string> password;
    const char* says;
  };
  const std::vector<Row> rows = {
      {"", Role::auditor, "", good, "username must not be empty"},
      {"b a", Role::auditor, "", good, "outside"},
      {"cyd", Role::investor, "", good, "requires the name of the investor"},
      {"cyd", Role::provider, "a b", good, "outside"},
      {"cyd", Role::auditor, "bea", good, "cannot be limited to one investor"},
      {"cyd", Role::operator_, "", std::nullopt, "must have a password"},
      {"cyd", Role::auditor, "", "1234567", "at least 8"},
      {"cyd", Role::auditor, "", std::string(1'025, 'x'), "not exceed 1,024"},
      {"bea", Role::auditor, "", good, "already"},
  };
  House house;
  for (const Row& row : rows) {
    CAPTURE(row.name, row.says);
    CHECK_THROWS_WITH(house.people->add(row.name, row.role, row.of, row.password, "ada"), ContainsSubstring(row.says));
  }
  CHECK_THROWS_AS(house.people->make_token("bea", {"", 30}, "ada"), BadRequest);
  CHECK_THROWS_AS(house.people->make_token("bea", {"two\nlines", 30}, "ada"), BadRequest);
  CHECK_THROWS_AS(house.people->make_token("bea", {"never over", 4'000}, "ada"), BadRequest);
  CHECK(house.people->list().size() == 2);
}

TEST_CASE("There is an end to people and tokens") {
  House house;
  for (std::size_t i = 0; i < Users::tokens_max; ++i) house.people->make_token("bea", {"export", 30}, "ada");
  CHECK_THROWS_WITH(house.people->make_token("bea", {"export", 30}, "ada"), ContainsSubstring("32 tokens"));
  house.now = house.now + 30 * ns_per_day;  // those that are over make room
  CHECK_NOTHROW(house.people->make_token("bea", {"export", 30}, "ada"));
}

TEST_CASE("Revoking a token revokes the tokens that were created with it, for any user") {
  House house;
  Users& people = *house.people;
  const auto with = [&](const Users::MadeToken& token) { return Requester(*people.by_token(token.secret), away); };
  const auto root = people.make_token("ada", {"root", 30}, "test"), other = people.make_token("ada", {"other", 30}, "test");
  const auto child = people.make_token("bea", {"child", 90}, with(root));
  const auto grandchild = people.make_token("bea", {"grandchild", 90}, with(child));
  CHECK(grandchild.token.parent == child.token.id);
  const Requester authenticated_earlier = with(child);
  people.revoke_token("ada", root.token.id, "test");
  CHECK_FALSE(people.by_token(child.secret));
  CHECK_FALSE(people.by_token(grandchild.secret));
  CHECK(people.by_token(other.secret));
  CHECK_THROWS_AS(people.make_token("bea", {"late", 1}, authenticated_earlier), NotLetIn);
}

TEST_CASE("An investor cannot fill the user log, and can always revoke") {
  House house;
  const Requester bea(house.people->log_in("bea", good, away).who, away);
  for (std::size_t i = 0; i < Users::daily_changes_max / 2 - 1; ++i)
    house.people->revoke_token("bea", house.people->make_token("bea", {"loop", 1}, bea).token.id, bea);
  house.people->make_token("bea", {"kept", 1}, bea);
  const auto last = house.people->make_token("bea", {"last", 1}, bea);
  CHECK_THROWS_WITH(house.people->make_token("bea", {"more", 1}, bea), ContainsSubstring("200 changes"));
  CHECK_NOTHROW(house.people->revoke_token("bea", last.token.id, bea));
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
    people.add("ada", Role::operator_, "", good, "test");
    people.log_in("ada", good, here);
    for (int i = 0; i < 12; ++i) {
      if (i == 11) seconds += 600;
      CHECK_THROWS_AS(people.log_in("user" + std::to_string(i), good, "10.0.0." + std::to_string(i)), NotLetIn);
    }
  }
  REQUIRE(alerts.size() == 1);
  CHECK(alerts[0].severity == Severity::warning);
}

TEST_CASE("A damaged file lets nobody in, says what to do, and is left as it is") {
  House house;
  const std::string cookie = house.people->log_in("ada", good, here).cookie;
  const std::string sound = read_file(house.file());
  std::string flipped = sound;
  flipped[sound.find("investor")] ^= 1;
  const std::string newer = "tallystick-users 2 0\n";
  for (const std::string& damaged : {flipped, std::string(), newer, std::string("[]")}) {
    CAPTURE(damaged.substr(0, 60));
    write_private_file_atomically(house.file(), damaged);
    CHECK_THROWS_AS(house.people->by_session(cookie), Damaged);
    CHECK_THROWS_AS(house.people->log_in("ada", good, here), Damaged);
    CHECK_THROWS_AS(house.people->add("eve", Role::auditor, "", good, "ada"), Damaged);
    CHECK_THROWS_WITH(house.people->first_token(), ContainsSubstring("users.log") && ContainsSubstring("from a backup"));
    CHECK(read_file(house.file()) == damaged);
  }
  write_private_file_atomically(house.file(), sound);
  CHECK(house.people->by_session(cookie));
}

TEST_CASE("Many who come, go, ask and change at once see each what they did") {
  House house;
  const auto busy = house.open();
  std::atomic<int> wrong = 0;
  std::vector<std::thread> threads;
  for (int i = 0; i < 6; ++i)
    threads.emplace_back([&, name = "p" + std::to_string(i)] {
      busy->add(name, Role::investor, name, good, "test");
      for (int round = 0; round < 5; ++round) {
        const Users::LetIn in = busy->log_in(name, good, here);
        const auto token = busy->make_token(name, {"export", 1}, name);
        const auto who = busy->by_session(in.cookie);
        if (!who || who->of != name || !busy->still_in(*who) || !busy->by_token(token.secret)) ++wrong;
        busy->revoke_token(name, token.token.id, name);
        busy->log_out(in.who);
        if (busy->by_session(in.cookie) || busy->by_token(token.secret)) ++wrong;
      }
      busy->remove(name, "test");
    });
  for (std::thread& thread : threads) thread.join();
  CHECK(wrong == 0);
  CHECK(house.people->list().size() == 2);
}
