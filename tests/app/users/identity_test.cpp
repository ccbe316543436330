// Tests of invitation and reset links, second factors, approvals and account assignments, on a simulated clock.
#include <boost/json.hpp>
#include <future>
#include <set>

#include "app/backup/omitted_secrets.hpp"
#include "app/gateway/proxy/proxy_settings.hpp"
#include "app/gateway/users/totp.hpp"
#include "app/gateway/users/users.hpp"
#include "persistence/atomic_file.hpp"
#include "tests/support/catch.hpp"
#include "tests/support/temporary_directory.hpp"

using namespace tally;

namespace {

using Change = AccessChangeKind;

constexpr const char* peer = "10.1.2.3";
constexpr const char* old_password = "correct horse";
constexpr const char* new_password = "battery staple";
constexpr const char* rfc_key = "GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ";  // "12345678901234567890"
constexpr ApprovalPolicy two_operators{true, 3'600 * ns_per_s};

struct Identities {
  Identities() {
    for (const char* name : {"ada", "ben"}) users.add(name, Role::operator_, "", old_password, "test");
    users.add("ann", Role::investor, "ann", old_password, "test", "main");
  }

  UsersSettings settings() {
    return {.cost = {4, 1, 1},
            .now = [this] { return now; },
            .candidate_accounts = [this](Role, const std::string&) { return candidates; }};
  }
  void wait(std::int64_t seconds) { now = now + seconds * ns_per_s; }
  std::string code(int steps = 0) const { return totp_code(rfc_key, now.ns / ns_per_s / 30 + steps); }
  Principal log_in(const std::string& name, const std::string& totp = "") {
    return users.log_in(name, old_password, peer, totp).who;
  }
  Requester as(const std::string& name) { return {log_in(name), peer}; }
  std::vector<std::string> enrol(const Principal& who) {
    return users.enable_second_factor(who, {old_password, "", peer}, rfc_key, code());
  }
  void use(const std::string& link, const std::string& confirmation = "") {
    users.use_link(link, confirmation, new_password, peer);
  }

  TemporaryDirectory folder;
  DataDirectory data{folder.path() / "a"};
  Time now{1'704'153'600 * ns_per_s};
  std::vector<std::string> candidates;
  Users users{data, settings()};
};

void replicate(const DataDirectory& from, const DataDirectory& to) {
  const UserLog::Contents log = UserLog(from).read();
  std::vector<UserRecord> records;
  for (const UserRecordPtr& record : log->records) records.push_back(*record);
  UserLog(to).merge(records);
}

}  // namespace

TEST_CASE("TOTP codes match the SHA-1 vectors of RFC 6238") {
  const std::map<std::int64_t, std::string> vectors{{59, "94287082"},
                                                    {1'111'111'109, "07081804"},
                                                    {1'111'111'111, "14050471"},
                                                    {1'234'567'890, "89005924"},
                                                    {2'000'000'000, "69279037"},
                                                    {20'000'000'000, "65353130"}};
  for (const auto& [seconds, expected] : vectors) {
    CHECK(totp_code(rfc_key, seconds / 30, 8) == expected);
    CHECK(totp_code(rfc_key, seconds / 30) == expected.substr(2));
  }
  CHECK(totp_step_of(rfc_key, "287 082", Time{59 * ns_per_s}).value_or(0) == 1);
  CHECK_THROWS_AS(totp_code("SHORT", 1), BadRequest);
  CHECK(totp_uri("KEY", "a:b") == "otpauth://totp/Tallystick:a%3Ab?issuer=Tallystick&secret=KEY");
}

TEST_CASE_METHOD(Identities, "A login with a second factor needs a current code, and each code works once") {
  const Principal other = log_in("ann"), own = log_in("ann");
  CHECK_THROWS_AS(users.enable_second_factor(own, {old_password, "", peer}, rfc_key, code(2)), Denied);
  CHECK_THROWS_AS(users.enable_second_factor(own, {new_password, "", peer}, rfc_key, code()), AuthenticationFailed);
  const std::vector<std::string> recovery = enrol(own);
  CHECK(users.is_still_authorized(own));
  CHECK_FALSE(users.is_still_authorized(other));
  CHECK_THROWS_AS(log_in("ann"), CodeRequired);
  CHECK_THROWS_AS(log_in("ann", code()), AuthenticationFailed);
  wait(300);
  for (const int steps : {-2, 2}) CHECK_THROWS_AS(log_in("ann", code(steps)), AuthenticationFailed);
  for (const std::string& valid : {code(-1), code(), code(1), recovery.at(0), recovery.at(9)}) {
    CHECK(users.is_still_authorized(log_in("ann", valid)));
    CHECK_THROWS_AS(log_in("ann", valid), AuthenticationFailed);
  }
  CHECK_THROWS_AS(enrol(own), CodeRequired);
  const auto replaced = users.enable_second_factor(own, {old_password, recovery.at(1), peer}, rfc_key, code());
  CHECK_THROWS_AS(users.disable_second_factor(own, {old_password, recovery.at(2), peer}), AuthenticationFailed);
  users.disable_second_factor(own, {old_password, replaced.at(0), peer});
  CHECK_NOTHROW(log_in("ann"));
}

TEST_CASE_METHOD(Identities, "A plain backup lacks the secrets, and its users are neither locked out nor let in without a code") {
  const std::vector<std::string> recovery_codes = enrol(log_in("ada"));
  record_proxy_settings(users, {"https://fund.example", "the proxy's secret", "its certificate", "its private key"}, "test");
  const std::string log = read_file(user_log_file(data)), copy = without_secrets(log);
  for (const char* secret : {rfc_key, "the proxy's secret", "its private key"}) {
    CHECK(log.contains(secret));
    CHECK_FALSE(copy.contains(secret));
    for (const char* line_end : {"", "\n"})  // a torn line, and a damaged one
      CHECK_FALSE(without_secrets(std::string(log).append(secret).append(line_end)).contains(secret));
  }
  write_private_file_atomically(user_log_file(data), copy);
  CHECK_THAT(steps_for_omitted_secrets(data), ContainsSubstring("keys of ada.") && ContainsSubstring("https://fund.example"));
  wait(60);
  CHECK_THROWS_AS(log_in("ada"), CodeRequired);
  CHECK_THROWS_WITH(log_in("ada", code()), ContainsSubstring("recovery code, and then replace"));
  users.enable_second_factor(log_in("ada", recovery_codes[0]), {old_password, recovery_codes[1], peer}, rfc_key, code());
  wait(60);
  CHECK(log_in("ada", code()).name == "ada");
}

TEST_CASE_METHOD(Identities, "Five incorrect codes pause the login, also after a restart and from another address") {
  enrol(log_in("ann"));
  for (int attempt = 0; attempt < 5; ++attempt) CHECK_THROWS_AS(log_in("ann", "000000"), AuthenticationFailed);
  for (const int minutes : {1, 2, 4, 8, 16, 32, 60, 60}) {
    wait(minutes * 60 - 1);
    CHECK_THROWS_AS(Users(data, settings()).log_in("ann", old_password, "10.9.9.9", code()), TooManyLogins);
    wait(1);
    CHECK_THROWS_AS(log_in("ann", "000000"), AuthenticationFailed);
  }
  wait(3'600);
  CHECK_NOTHROW(log_in("ann", code()));
}

TEST_CASE_METHOD(Identities, "An account requires a second factor of its own users and of operators, but not of tokens") {
  users.add("bob", Role::investor, "bob", old_password, "test", "other");
  const Principal session = log_in("ann"), token = *users.by_token(users.make_token("ann", {"script"}, "test").secret);
  users.submit({.kind = Change::require_second_factor, .account = "main"}, "test");
  CHECK_FALSE(users.is_still_authorized(session));
  CHECK(users.is_still_authorized(token));
  CHECK(log_in("ada").needs_second_factor);
  CHECK_FALSE(log_in("bob").needs_second_factor);
  CHECK_THROWS_WITH(enrol(token), ContainsSubstring("API token"));
  enrol(session);
  CHECK(users.is_still_authorized(session));
  CHECK_THROWS_WITH(users.disable_second_factor(session, {old_password, code(1), peer}), ContainsSubstring("requires"));
}

TEST_CASE_METHOD(Identities, "A link sets a password once, and becomes invalid if it expires or its user or issuer changes") {
  const std::string link = users.submit({Change::invite, "cy", "auditor"}, as("ada")).link;
  CHECK(users.inspect_link(link).user == "cy");
  CHECK(read_file(user_log_file(data)).find(link) == std::string::npos);
  SECTION("used") {
    CHECK_THROWS_AS(users.use_link(link, "", "short", peer), BadRequest);
    use(link);
    CHECK(users.log_in("cy", new_password, peer).who.role == Role::auditor);
  }
  SECTION("expired") { wait(7 * 86'400); }
  SECTION("replaced") { users.submit({Change::reset_password, "cy"}, "test"); }
  SECTION("new role") { users.change_role("cy", Role::investor, "ann", "test"); }
  SECTION("new password") { users.set_password("cy", old_password, "test"); }
  SECTION("issuer demoted") { users.change_role("ada", Role::auditor, "", "test"); }
  CHECK_THROWS_AS(use(link), AuthenticationFailed);
}

TEST_CASE_METHOD(Identities, "A reset ends the sessions, and removes the second factor only on request") {
  const Principal session = log_in("ann");
  enrol(session);
  use(users.submit({Change::reset_password, "ann"}, "test").link);
  CHECK_FALSE(users.is_still_authorized(session));
  CHECK_THROWS_AS(users.log_in("ann", new_password, peer), CodeRequired);
  use(users.submit({Change::reset_password_and_second_factor, "ann"}, "test").link);
  CHECK(users.log_in("ann", new_password, peer).who.account == "main");
}

TEST_CASE_METHOD(Identities, "If a second approval is required, neither operator alone can obtain a login") {
  users.add("aud", Role::auditor, "", old_password, as("ada"));
  const Requester ada = as("ada"), ben = as("ben");
  const Requester token{*users.by_token(users.make_token("ben", {"script"}, "test").secret), peer};
  const std::vector<AccessChange> changes{{Change::invite, "cy", "operator"},
                                          {Change::invite, "bob", "investor", "bob", "main"},
                                          {Change::change_role, "aud", "operator"},
                                          {Change::reset_password, "ann"},
                                          {Change::reset_password_and_second_factor, "cy"}};
  for (const AccessChange& change : changes) {
    CAPTURE(change.user);
    CHECK_THROWS_AS(users.submit(change, ada, {.known = false}), TryAgain);
    CHECK_THROWS_WITH(users.submit(change, token, two_operators), ContainsSubstring("API token"));
    const Users::ChangeResult requested = users.submit(change, ada, two_operators);
    CHECK_THROWS_WITH(use(requested.link), ContainsSubstring("not approved"));
    CHECK_THROWS_WITH(users.approve(requested.request, ada), ContainsSubstring("your own"));
    CHECK_THROWS_WITH(users.approve(requested.request, token), ContainsSubstring("API token"));
    const Users::ChangeResult approved = users.approve(requested.request, ben);
    CHECK((requested.code + approved.link).empty());
    CHECK_THROWS_AS(users.approve(requested.request, ben), NotFound);
    CHECK_THROWS_WITH(use(requested.link), ContainsSubstring("confirmation code"));
    if (change.kind == Change::change_role) CHECK_THROWS_AS(log_in("aud"), AuthenticationFailed);
    use(requested.link, approved.code);
    CHECK_NOTHROW(users.log_in(change.user, new_password, peer));
  }
  const std::string earlier = users.submit({Change::reset_password, "ben"}, ada).link;
  CHECK_THROWS_WITH(users.use_link(earlier, "", new_password, peer, two_operators), ContainsSubstring("created before"));
}

TEST_CASE_METHOD(Identities, "A request that is out of date cannot be approved") {
  const std::string request = users.submit({Change::reset_password, "ann"}, as("ada"), two_operators).request;
  SECTION("expired") { wait(3'600); }
  SECTION("rejected") { users.reject(request, as("ben")); }
  SECTION("requester removed") { users.remove("ada", "test"); }
  SECTION("user promoted") { users.change_role("ann", Role::operator_, "", "test"); }
  CHECK_THROWS_WITH(users.approve(request, as("ben")), ContainsSubstring("this request"));
  CHECK_FALSE(users.directory()->find("ann")->link);
}

TEST_CASE_METHOD(Identities, "The number of waiting changes to users is bounded") {
  const Requester ada = as("ada");
  const AccessChange change{.kind = Change::waive_second_factor, .account = "main"};
  for (std::size_t i = 0; i < Users::requests_max; ++i) users.submit(change, ada, two_operators);
  CHECK_THROWS_WITH(users.submit(change, ada, two_operators), ContainsSubstring("100 changes"));
}

TEST_CASE_METHOD(Identities, "Enough operators who can log in always remain") {
  const Requester ada = as("ada"), ben = as("ben");
  const std::string link = users.submit({Change::invite, "cy", "operator"}, "test").link;
  CHECK_THROWS_WITH(users.submit({Change::remove, "ben"}, ada, two_operators), ContainsSubstring("nobody could"));
  use(link);
  const std::string first = users.submit({Change::remove, "cy"}, ada, two_operators).request;
  const std::string second = users.submit({Change::change_role, "ben", "auditor"}, ada, two_operators).request;
  CHECK_THROWS_WITH(users.reject(second, ben), ContainsSubstring("your own login"));
  users.approve(first, ben);
  CHECK_THROWS_WITH(users.approve(second, ben), ContainsSubstring("nobody could"));

  users.remove("ben", "test");
  CHECK_THROWS_WITH(users.submit({Change::invite, "dee", "operator"}, ada, two_operators), ContainsSubstring("only operator"));
  users.submit({Change::invite, "dee", "operator"}, "test");
  CHECK_THROWS_WITH(users.remove("ada", ada), ContainsSubstring("last operator"));
}

TEST_CASE_METHOD(Identities, "A login without an account gets the only candidate, and keeps it") {
  users.add("old", Role::investor, "ann", old_password, "test");
  for (const char* name : {"old", "ada"}) {
    const std::string token = users.make_token(name, {"script", 30, Role::investor, "ann"}, "test").secret;
    candidates = {"main", "other"};
    const Principal before = *users.by_token(token);
    CHECK_FALSE(may_access(before, "main"));
    candidates = {"main"};
    CHECK(users.by_token(token)->account == "main");
    CHECK_FALSE(users.is_still_authorized(before));
    candidates = {"other"};
    CHECK(users.by_token(token)->account == "main");
  }
  CHECK_THROWS_AS(users.make_token("old", {"script", 30, Role::investor, "ann", "other"}, "test"), Denied);
  CHECK_THROWS_AS(users.submit({.kind = Change::assign_account, .user = "old", .account = "other"}, "test"), Denied);
}

TEST_CASE_METHOD(Identities, "After a partition, a link has worked once and a login without the second factor has ended") {
  const std::string link = users.submit({Change::invite, "cy", "auditor"}, "test").link;
  const DataDirectory remote_data{folder.path() / "b"};
  replicate(data, remote_data);
  Users remote_users(remote_data, settings());
  use(link);
  enrol(log_in("ann"));
  wait(1);
  remote_users.use_link(link, "", old_password, peer);
  const Principal session = remote_users.log_in("ann", old_password, peer).who;
  replicate(data, remote_data);
  CHECK_FALSE(remote_users.is_still_authorized(session));
  CHECK_NOTHROW(remote_users.log_in("cy", new_password, peer));
}

TEST_CASE_METHOD(Identities, "New user records use only the keys and events that release 9127389 reads") {
  enrol(log_in("ann"));
  users.approve(users.submit({Change::reset_password, "ann"}, as("ada"), two_operators).request, as("ben"));
  const std::set<std::string> keys{"id",   "clock",   "at",     "event", "user", "by",       "address",   "node",
                                   "text", "version", "target", "role",  "of",   "password", "credential"};
  const std::set<std::string> events{"user_added", "login", "imported"};
  const Users::Directory directory = users.directory();
  for (const UserRecord* record : directory->ordered()) {
    const std::string line = user_record_line(*record);
    const boost::json::object stored = boost::json::parse(line.substr(line.find('{'))).as_object();
    for (const auto& field : stored) CHECK(keys.contains(std::string(field.key())));
    CHECK(events.contains(std::string(stored.at("event").as_string())));
    CHECK(user_record_line(parse_user_record(line)) == line);
  }
}

TEST_CASE_METHOD(Identities, "A reset that revokes the tokens also revokes those that are created before its link is used") {
  const auto token = [&] { return users.make_token("ann", {"script"}, as("ann")).secret; };
  const std::string before = token();
  users.submit({Change::reset_password, "ann"}, "test");
  CHECK(users.by_token(before));
  const auto reset = users.submit({.kind = Change::reset_password, .user = "ann", .token = all_tokens}, as("ada"), two_operators);
  CHECK_FALSE(users.by_token(before));
  const std::string meanwhile = token();
  use(reset.link, users.approve(reset.request, as("ben")).code);
  CHECK_FALSE(users.by_token(meanwhile));
}

TEST_CASE_METHOD(Identities, "Incorrect codes and a login that fits several accounts raise alerts") {
  enrol(log_in("ann"));
  users.add("old", Role::investor, "ann", {}, "test");
  std::map<std::string, std::string> alerts;
  std::promise<void> looked_up;
  std::once_flag once;
  UsersSettings watched = settings();
  watched.record = [&](const AlertTriggered& alert) { alerts[std::string(alert.rule.text())] = alert.text; };
  watched.candidate_accounts = [&](Role, const std::string&) {
    std::call_once(once, [&] { looked_up.set_value(); });
    return std::vector<std::string>{"main", "other"};
  };
  const std::future<void> migrated = looked_up.get_future();
  {
    Users console(data, watched);
    for (int attempt = 0; attempt < 5; ++attempt)
      CHECK_THROWS_AS(console.log_in("ann", old_password, peer, "000000"), AuthenticationFailed);
    migrated.wait_for(std::chrono::seconds(60));
  }
  CHECK_THAT(alerts["CODE_FAILED"], ContainsSubstring("revoke"));
  CHECK_THAT(alerts["ACCOUNT_NEEDED"], ContainsSubstring("accounts: old"));
}
