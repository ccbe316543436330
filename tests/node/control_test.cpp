#include <sys/socket.h>
#include <sys/stat.h>

#include <atomic>
#include <boost/json.hpp>
#include <thread>

#include "node/core/control/control_client.hpp"
#include "node/core/control/control_server.hpp"
#include "node/core/failure.hpp"
#include "node/account/access/node_access.hpp"
#include "tests/support/catch.hpp"
#include "tests/support/temporary_directory.hpp"

using namespace tally;
namespace json = boost::json;

namespace {

ControlServer::Operations operations() {
  ControlServer::Operations all;
  all["ping"] = [](const json::object&) { return json::object{}; };
  all["echo"] = [](const json::object& request) { return json::object{{"said", request.at("say")}}; };
  all["deny"] = [](const json::object&) -> json::object { throw Denied("denied NO: because"); };
  return all;
}

}  // namespace

TEST_CASE("A request is answered on the connection it came on, and an error says its code and words") {
  TemporaryDirectory directory;
  ControlServer server(directory.path() / "node.sock", operations());
  auto client = ControlClient::connect(directory.path() / "node.sock");
  REQUIRE(client);
  for (int i = 0; i < 100; ++i) REQUIRE(client->ask({{"op", "echo"}, {"say", i}}).at("said").as_int64() == i);
  REQUIRE_THROWS_AS(client->ask({{"op", "deny"}}), Denied);
  REQUIRE_THROWS_AS(client->ask({{"op", "unheard"}}), BadRequest);
  REQUIRE_THROWS_AS(client->ask({{"say", "no op"}}), BadRequest);
  REQUIRE(client->ask({{"op", "echo"}, {"say", "still there"}}).at("said").as_string() == "still there");
}

TEST_CASE("A request after the idle timeout is executed once, for the same account") {
  TemporaryDirectory directory;
  const auto path = directory.path() / "node.sock";
  std::atomic<int> connections = 0, submissions = 0;
  ControlServer::Operations counted;
  counted["ping"] = [&](const json::object&) { return json::object{{"count", ++connections}}; };
  counted["submit"] = [&](const json::object& request) {
    return json::object{{"count", ++submissions}, {"account", request.at("account")}};
  };
  const ControlServer server(path, counted, 1);
  ControlClient client = ControlClient::connect(path).value();
  client.about("second");
  for (int request = 1; connections == 1; ++request) {
    REQUIRE(request < 10);
    std::this_thread::sleep_for(std::chrono::milliseconds(1'200));
    CHECK(client.ask({{"op", "submit"}}).at("account").as_string() == "second");
    CHECK(submissions == request);
  }
}

TEST_CASE("A request whose response is late is not sent again, and the next one gets its own response") {
  TemporaryDirectory directory;
  const auto path = directory.path() / "node.sock";
  std::atomic<int> submissions = 0;
  std::mutex gate;
  ControlServer::Operations slow = operations();
  slow["submit"] = [&](const json::object&) {
    const std::lock_guard passed(gate);
    return json::object{{"said", ++submissions}};
  };
  {
    const ControlServer server(path, slow);
    ControlClient client = ControlClient::connect(path, 2).value();
    std::unique_lock closed(gate);
    CHECK_THROWS_AS(client.ask({{"op", "submit"}}), OutcomeUnknown);
    closed.unlock();
    CHECK(client.ask({{"op", "echo"}, {"say", "next"}}).at("said").as_string() == "next");
  }
  CHECK(submissions == 1);
}

TEST_CASE("Of a command whose answer never came nobody knows whether it was recorded, and the error names its key") {
  TemporaryDirectory directory;
  const auto path = directory.path() / "node.sock";
  const LineSocket door = LineSocket::listen(path);
  // Answers a ping, reads so many requests more, and goes away.
  const auto client_of = [&](int reads) {
    std::jthread node([&door, reads] {
      LineSocket one(::accept(door.fd(), nullptr, nullptr));
      one.read_line(1'000);
      one.write_line(R"({"ok":true})");
      for (int i = 0; i < reads; ++i) one.read_line(1'000);
    });
    return std::pair(ControlClient::connect(path).value(), std::move(node));
  };
  const json::object deposit{{"op", "submit"}, {"message", json::object{{"message", "DepositFunds"}, {"key", "d-1"}}}};
  auto [asked, first] = client_of(1);
  try {
    asked.ask(deposit);
    FAIL("nothing was thrown");
  } catch (const OutcomeUnknown& unknown) {
    CHECK(std::string(unknown.what()).ends_with("Retry with the same key: d-1"));
  }
  first.join();
  auto [reads, second] = client_of(1);
  CHECK_THROWS_AS(reads.ask({{"op", "entries"}}), Unreachable);
  second.join();
  auto [late, third] = client_of(0);
  third.join();
  std::filesystem::remove(path);
  CHECK_THROWS_AS(late.ask(deposit), Unreachable);  // nobody can have read it
}

TEST_CASE("Where the answer to a change without a key is lost nobody knows whether it was done, and the error says what to do next") {
  for (const char* operation : {"cluster_transfer", "cluster_leave", "cluster_promote", "cluster_spread", "account_add",
                                "topic_move", "topic_drop"}) {
    CAPTURE(operation);
    TemporaryDirectory directory;
    const LineSocket door = LineSocket::listen(directory.path() / "node.sock");
    const std::jthread node([&door] {
      LineSocket one(::accept(door.fd(), nullptr, nullptr));
      one.read_line(1'000);
      one.write_line(R"({"ok":true})");
      one.read_line(1'000);
    });
    auto client = ControlClient::connect(directory.path() / "node.sock");
    REQUIRE(client);
    try {
      client->ask({{"op", operation}});
      FAIL("nothing was thrown");
    } catch (const OutcomeUnknown& unknown) {
      CHECK(std::string(unknown.what())
            .starts_with("UNKNOWN: lost the connection to the node before it responded. Check the result with tally "));
      CHECK(std::string(unknown.what()).ends_with("It is safe to retry"));
    }
  }
}

TEST_CASE("A command whose long answer breaks off is recorded, and the error names its key") {
  TemporaryDirectory directory;
  auto door = std::make_unique<LineSocket>(LineSocket::listen(directory.path() / "node.sock"));
  const std::jthread node([&door] {
    LineSocket one(::accept(door->fd(), nullptr, nullptr));
    while (const auto line = one.read_line(10'000)) {
      const bool submitted = line->find("submit") != std::string::npos;
      if (submitted) door.reset();  // nobody will answer for the rest
      one.write_line(submitted ? R"({"ok":true,"cascade":[],"through":300})" : R"({"ok":true,"accounts":["demo"],"venue":""})");
    }
  });
  const auto access = access_running_node({directory.path()}, "demo");
  DepositFunds deposit;
  deposit.key = IdempotencyKey("d-1");
  try {
    access->submit(deposit, "test");
    FAIL("nothing was thrown");
  } catch (const OutcomeUnknown& unknown) {
    CHECK(std::string(unknown.what()).starts_with("UNKNOWN: the command was recorded"));
    CHECK(std::string(unknown.what()).ends_with("Retry with the same key: d-1"));
  }
}

TEST_CASE("Only this user may connect, and nothing is left behind when the node ends") {
  TemporaryDirectory directory;
  const auto path = directory.path() / "node.sock";
  {
    ControlServer server(path, operations());
    struct stat status {};
    REQUIRE(::stat(path.c_str(), &status) == 0);
    REQUIRE((status.st_mode & 0777) == 0600);
  }
  REQUIRE_FALSE(std::filesystem::exists(path));
  REQUIRE_FALSE(ControlClient::connect(path));
}

TEST_CASE("A line that is no JSON is answered with an error, a line beyond the bound ends the connection") {
  TemporaryDirectory directory;
  ControlServer server(directory.path() / "node.sock", operations());
  auto socket = LineSocket::connect(directory.path() / "node.sock");
  REQUIRE(socket);
  socket->write_line("not json");
  REQUIRE(json::parse(*socket->read_line(1'000)).at("code").as_int64() == 2);
  std::thread writer([&] {
    try {
      socket->write_line(std::string(ControlServer::request_max + 10, 'x'));
    } catch (const SocketError&) {  // closed while it was written
    }
  });
  const auto answer = socket->read_line(1'000);
  writer.join();
  REQUIRE((!answer || json::parse(*answer).at("error").as_string() == "received a line longer than 1048576 bytes"));
  REQUIRE_FALSE(socket->read_line(1'000));
}

TEST_CASE("One connection more than the bound is told so, and a place that was freed is given again") {
  TemporaryDirectory directory;
  const auto path = directory.path() / "node.sock";
  ControlServer server(path, operations());
  std::vector<ControlClient> clients;
  for (std::size_t i = 0; i < ControlServer::connections_max; ++i) clients.push_back(std::move(*ControlClient::connect(path)));
  auto refused = LineSocket::connect(path);
  REQUIRE(json::parse(*refused->read_line(1'000)).at("error").as_string() == "BUSY: too many concurrent connections. Try again");
  clients.pop_back();
  bool again = false;
  for (int i = 0; i < 200 && !again; ++i) {
    try {
      again = ControlClient::connect(path).has_value();
    } catch (const Failure&) {
    }
    if (!again) std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
  REQUIRE(again);
}

TEST_CASE("A socket may lie at a path that is longer than a socket's name may be") {
  TemporaryDirectory directory;
  const auto deep = directory.path() / std::string(100, 'a') / std::string(100, 'b');
  std::filesystem::create_directories(deep);
  ControlServer server(deep / "node.sock", operations());
  REQUIRE(ControlClient::connect(deep / "node.sock"));
}
