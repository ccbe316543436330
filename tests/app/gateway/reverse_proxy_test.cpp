// Logging in through a reverse proxy that terminates TLS.
#include "app/gateway/proxy/proxy_endpoint.hpp"
#include "node/config/public_origin.hpp"
#include "tests/app/gateway/running_console.hpp"

using namespace tally;

namespace {

const std::string public_origin = "https://trade.example.com";

HttpReply log_in(const RunningConsole& console, const std::string& host, const std::string& origin,
                 const std::string& name = "ada", const std::string& client = "192.0.2.1") {
  const std::string body = R"({"name":")" + name + R"(","password":"correct horse"})";
  return console.raw("POST /v1/login HTTP/1.1\r\nHost: " + host + "\r\nOrigin: " + origin + "\r\nX-Forwarded-For: 127.0.0.1, " +
                     client + "\r\nConnection: close\r\nContent-Length: " + std::to_string(body.size()) + "\r\n\r\n" + body);
}

}  // namespace

TEST_CASE("A public origin is normalized to the form that browsers send") {
  CHECK(canonical_origin("https://Trade.Example.com:443/") == public_origin);
  CHECK(canonical_origin("http://trade.lan:8080") == "http://trade.lan:8080");
  CHECK(canonical_origin("https://10.0.0.1.example.com") == "https://10.0.0.1.example.com");
  CHECK(canonical_origin("https://[::1]") == "https://[::1]");
  CHECK(canonical_origin("https://[::1]:8443") == "https://[::1]:8443");
  for (const char* wrong : {"trade.example.com", "ftp://a", "https://", "https://a/console", "https://a:0", "https://a:70000",
                            "https://a:", "https://user@a", "https://*.example.com"})
    CHECK_THROWS_WITH(canonical_origin(wrong), ContainsSubstring("such as https://"));
}

TEST_CASE("Login from the public origin works, and sets a secure cookie") {
  RunningConsole console(public_origin);
  console.people.add("ada", Role::operator_, "", "correct horse", "test");
  for (const std::string& host : {std::string("trade.example.com"), console.address()}) {
    const HttpReply reply = log_in(console, host, public_origin);
    CHECK(reply.status == 200);
    CHECK(reply.head.find("; Secure") != std::string::npos);
  }
  const HttpReply local = log_in(console, console.address(), "http://" + console.address());
  CHECK(local.status == 200);
  CHECK(local.head.find("; Secure") == std::string::npos);
  CHECK(log_in(console, console.address(), "https://trade.example.com.evil.example").status == 403);
  CHECK(log_in(console, "evil.example", public_origin).status == 400);
}

TEST_CASE("Without a public origin, the refusal of a proxied login names the setting") {
  const RunningConsole console;
  const HttpReply reply = log_in(console, console.address(), public_origin);
  CHECK(reply.status == 403);
  CHECK_THAT(reply.body, ContainsSubstring("--public-origin"));
}

TEST_CASE("Behind a proxy, one client's failed logins do not lock out the others") {
  RunningConsole console(public_origin);
  console.people.add("ada", Role::operator_, "", "correct horse", "test");
  for (int attempt = 0; attempt < 14; ++attempt)
    CHECK(log_in(console, console.address(), public_origin, "guess" + std::to_string(attempt), "192.0.2.66").status != 200);
  CHECK(log_in(console, console.address(), public_origin).status == 200);
}

TEST_CASE("Only the registered proxy may supply the client's address, and a silent proxy is reported") {
  const TemporaryDirectory folder;
  Users users(DataDirectory{folder.path()});
  ProxySettings settings{.origin = public_origin, .nodes = {{"", "127.0.0.1:0"}}};
  renew_proxy_credentials(settings);
  record_proxy_settings(users, settings, "test");
  HttpServer server("127.0.0.1:0", {}, {}, nullptr);
  ProxyEndpoint proxy(DataDirectory{folder.path()}, "");
  for (int i = 0; i < ProxyEndpoint::silent_updates_max; ++i) REQUIRE(proxy.update(*users.directory(), server).empty());
  CHECK_THAT(proxy.update(*users.directory(), server), ContainsSubstring("five minutes"));

  HttpRequest request;
  request.peer = "127.0.0.1";
  request.from_loopback = true;
  request.forwarded_for = "192.0.2.1";
  CHECK(proxy.admit(request));
  CHECK(request.peer == "127.0.0.1");
  request.via_proxy_listener = true;
  CHECK_FALSE(proxy.admit(request));
  request.proxy_secret = settings.secret;
  CHECK(proxy.admit(request));
  CHECK(request.peer == "192.0.2.1");
  CHECK(proxy.update(*users.directory(), server).empty());
}

TEST_CASE("A console that cannot listen for the proxy raises an alert") {
  RunningConsole console;
  ProxySettings settings{.origin = public_origin, .nodes = {{"", console.address()}}};
  renew_proxy_credentials(settings);
  record_proxy_settings(console.people, settings, "test");
  CHECK_THAT(boost::json::serialize(console.alerts("CONSOLE_PROXY_LOST", 1, console.token("ada", Role::operator_))),
             ContainsSubstring("cannot listen"));
}
