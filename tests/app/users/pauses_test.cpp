// Tests of login throttling, and of the aggregation of failed logins into audit events.
#include <rapidcheck.h>

#include <atomic>
#include <thread>

#include "app/gateway/users/audit_log.hpp"
#include "app/gateway/users/failed_logins.hpp"
#include "app/gateway/users/login_pauses.hpp"
#include "app/gateway/users/peer_address.hpp"
#include "app/gateway/users/users.hpp"
#include "tests/support/catch.hpp"
#include "tests/support/temporary_directory.hpp"

using namespace tally;

namespace {

constexpr Time start{1'704'153'600 * ns_per_s};
Time after(std::int64_t seconds) { return start + seconds * ns_per_s; }

}  // namespace

TEST_CASE("Pauses double from the third failure on, up to a bound, and are forgotten after a quiet hour") {
  LoginThrottle pauses;
  std::vector<std::int64_t> seen;
  Time now = start;
  for (int i = 0; i < 9; ++i) {
    pauses.failed("ada", "10.0.0." + std::to_string(i), now);  // a new address each time, so only the name is throttled
    seen.push_back(pauses.pause_s("ada", "10.0.1.1", now));
    now = now + seen.back() * ns_per_s;
    CHECK(pauses.pause_s("ada", "10.0.1.1", now) == 0);
  }
  CHECK(seen == std::vector<std::int64_t>{0, 0, 1, 2, 4, 8, 16, 30, 30});
  CHECK(pauses.pause_s("bea", "10.0.1.1", now) == 0);
  pauses.failed("ada", "10.0.0.1", now + 3'600 * ns_per_s);
  CHECK(pauses.pause_s("ada", "10.0.1.1", now + 3'600 * ns_per_s) == 0);
}

TEST_CASE("Trying many names is throttled by address, and a successful login does not reset that") {
  LoginThrottle pauses;
  for (int i = 0; i < 12; ++i) pauses.failed("name" + std::to_string(i), "10.0.0.7", start);
  CHECK(pauses.pause_s("other", "10.0.0.7", start) == 4);
  CHECK(pauses.pause_s("other", "::ffff:10.0.0.7", start) == 4);
  CHECK(pauses.pause_s("other", "10.0.0.8", start) == 0);
  pauses.succeeded("own", "10.0.0.7");
  CHECK(pauses.pause_s("other", "10.0.0.7", start) == 4);
}

TEST_CASE("Failed logins from other addresses do not lock a user out of a known address") {
  LoginThrottle pauses;
  pauses.succeeded("ada", "10.0.0.1");
  for (int i = 0; i < 9; ++i) pauses.failed("ada", "192.168.0." + std::to_string(i), start);
  CHECK(pauses.pause_s("ada", "192.168.0.99", start) == 30);
  CHECK(pauses.pause_s("ada", "10.0.0.1", start) == 0);
}

TEST_CASE("IPv6 addresses in one /64 prefix count as one address") {
  CHECK(client_network_of("2001:db8:1:2:3::4") == client_network_of("2001:db8:1:2:ffff::"));
  CHECK(client_network_of("2001:db8:1:2::1") != client_network_of("2001:db8:1:3::1"));
  CHECK(client_network_of("10.0.0.1") != client_network_of("10.0.0.2"));
  CHECK(is_this_machine("127.0.0.1"));
  CHECK(is_this_machine("127.8.0.1"));
  CHECK(is_this_machine("::1"));
  CHECK(is_this_machine("::ffff:127.0.0.1"));
  for (const char* other : {"10.0.0.1", "::", "::2", "1::1", "::ffff:10.0.0.1", "localhost", "127.0.0.1:80", ""})
    CHECK_FALSE(is_this_machine(other));
}

TEST_CASE("The failure table is bounded, and keeps the keys with the most failures") {
  FailureCounts counts(1, 30);
  for (int i = 0; i < 3; ++i) counts.failed("guessed", start);
  for (std::size_t i = 0; i < FailureCounts::rows_max + 100; ++i) counts.failed(std::to_string(i), start);
  CHECK(counts.size() == FailureCounts::rows_max);
  CHECK(counts.pause_s("guessed", start) == 4);
}

TEST_CASE("For any sequence of attempts, each pause is bounded and expires by itself") {
  REQUIRE(rc::check("pauses are bounded", [](const std::vector<std::pair<std::uint8_t, std::uint16_t>>& tries) {
    LoginThrottle pauses;
    Time now = start;
    for (const auto& [who, pause_s] : tries) {
      now = now + pause_s * ns_per_s;
      const std::string name = std::to_string(who % 4), address = "10.0.0." + std::to_string(who % 8);
      pauses.failed(name, address, now);
      const std::int64_t waits = pauses.pause_s(name, address, now);
      RC_ASSERT(waits >= 0 && waits <= 900);
      RC_ASSERT(pauses.pause_s(name, address, now + waits * ns_per_s) == 0);
    }
  }));
}

TEST_CASE("Failed logins are aggregated into a few events with a complete count") {
  FailedLogins failures;
  CHECK_FALSE(failures.due(start));
  failures.add("ada", "10.0.0.7", start);
  CHECK(failures.due(start)->text == "a login failed: ada from 10.0.0.7");
  for (int i = 0; i < 20; ++i) {
    failures.add("ada", "10.0.0.7", after(1));
    failures.add(std::nullopt, "10.0.0." + std::to_string(i), after(2));
    CHECK_FALSE(failures.due(after(599)));
  }
  const auto summary = failures.due(after(600));
  REQUIRE(summary);
  CHECK(summary->severity == Severity::warning);
  CHECK(
      summary->text ==
      "40 logins failed since 2024-01-02T00:00:01Z: ada from 10.0.0.7 (20), an unknown name from 10.0.0.0, an unknown name from "
      "10.0.0.1, an unknown name from 10.0.0.2, an unknown name from 10.0.0.3 and 16 others");
  CHECK_FALSE(failures.due(after(5'000)));
}

TEST_CASE("Known and unknown names are throttled alike, and no password is checked during a pause") {
  TemporaryDirectory directory;
  Time now = start;
  UsersSettings settings{{4, 1, 1}};
  settings.now = [&] { return now; };
  std::optional<Users> people(std::in_place, DataDirectory{directory.path()}, settings);
  people->add("ada", Role::operator_, "", "correct horse", "test");
  for (const std::string name : {"ada", "zoe"}) {
    for (int i = 0; i < 3; ++i) CHECK_THROWS_AS(people->log_in(name, "wrong horse", "10.0.0.7"), AuthenticationFailed);
    try {
      people->log_in(name, "correct horse", "10.0.0.7");
      FAIL("let in");
    } catch (const TooManyLogins& error) {
      CHECK(error.pause_s == 1);
      CHECK(std::string(error.what()) == "too many failed logins. Try again in 1 second");
    }
  }
  now = after(1);
  CHECK_NOTHROW(people->log_in("ada", "correct horse", "10.0.0.7"));
  now = after(601);
  people.emplace(DataDirectory{directory.path()}, settings);  // a console that stops records the summary that is due
  const std::vector<AuditRow> audited = audit_page(*people->directory(), {}).rows;
  REQUIRE(audited.size() == 4);
  CHECK(audited[0].text.starts_with("5 logins failed"));
  CHECK(audited[1].event == AuditEvent::login);
  CHECK(audited[2].text == "A login failed: ada from 10.0.0.7.");
}

TEST_CASE("Concurrent logins share one attempt limit") {
  TemporaryDirectory directory;
  UsersSettings settings{{13, 8, 1}};  // hashing is slow enough for all attempts to overlap
  settings.now = [] { return start; };
  Users people({directory.path()}, settings);
  people.add("ada", Role::operator_, "", "correct horse", "test");
  std::atomic<int> wrong = 0, paused = 0;
  std::vector<std::thread> guesses;
  for (int i = 0; i < 20; ++i)
    guesses.emplace_back([&] {
      try {
        people.log_in("ada", "wrong horse", "10.0.0.7");
      } catch (const AuthenticationFailed&) {
        ++wrong;
      } catch (const TooManyLogins&) {
        ++paused;
      }
    });
  for (std::thread& guess : guesses) guess.join();
  CHECK(wrong == 3);
  CHECK(paused == 17);
}
