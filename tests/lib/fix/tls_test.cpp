// Tests the TLS tunnel of cfg/brokers/fix-stunnel.conf locally, with generated certificates.
#include <fstream>
#include <iostream>
#include <sstream>

#include "tests/lib/fix/child.hpp"
#include "tests/lib/fix/desk_and_broker.hpp"
#include "tests/support/places.hpp"
#include "tests/support/skip.hpp"

using namespace tally;

namespace {

int run(const std::string& command) { return Child({"sh", "-c", command + " > /dev/null 2>&1"}).wait(); }

std::string replaced(std::string text, const std::string& what, const std::string& by) {
  const std::size_t at = text.find(what);
  REQUIRE(at != std::string::npos);
  return text.replace(at, what.size(), by);
}

// Creates a certificate authority, and a certificate for `name` that it has signed.
void certify(const std::filesystem::path& folder, const std::string& name) {
  const std::string in_folder = "cd " + folder.string() + " && ";
  REQUIRE(run(in_folder + "openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=authority -keyout ca.key -out ca.pem") ==
          0);
  std::ofstream(folder / "names") << "subjectAltName=DNS:" << name << "\n";
  REQUIRE(run(in_folder + "openssl req -newkey rsa:2048 -nodes -subj /CN=broker -keyout broker.key -out broker.csr") == 0);
  REQUIRE(run(in_folder + "openssl x509 -req -in broker.csr -CA ca.pem -CAkey ca.key -CAcreateserial -days 2 -extfile names "
                          "-out broker.pem") == 0);
}

std::filesystem::path write(const std::filesystem::path& path, const std::string& text) {
  std::ofstream(path) << "foreground = yes\npid =\ndebug = err\n" << text;
  return path;
}

std::string client_file(const std::filesystem::path& authority, int from, int to) {
  std::ifstream file(std::string(TALLY_SOURCE_DIR) + "/cfg/brokers/fix-stunnel.conf");
  std::ostringstream text;
  text << file.rdbuf();
  std::string found = replaced(text.str(), "accept = 127.0.0.1:9443", "accept = 127.0.0.1:" + std::to_string(from));
  found = replaced(found, "connect = fix.broker.example:9443", "connect = 127.0.0.1:" + std::to_string(to));
  return replaced(found, "/etc/ssl/certs/ca-certificates.crt", authority.string());
}

}  // namespace

TEST_CASE("The tunnel is encrypted, and connects only to the configured broker") {
  if (run("command -v stunnel4 && command -v openssl") != 0) {
    skip_test("stunnel4 or openssl is not installed");
    return;
  }
  bool reached = true;
  std::string name = "fix.broker.example";
  SECTION("the broker") {}
  SECTION("another host with a certificate from a trusted authority") {
    reached = false;
    name = "other.example";
  }
  SECTION("a host with an untrusted certificate") { reached = false; }

  const TemporaryDirectory folder;
  const TemporaryDirectory other;
  certify(folder.path(), name);
  const bool unknown = !reached && name == "fix.broker.example";
  if (unknown) certify(other.path(), name);

  const int broker_port = free_port();
  TestBroker broker(broker_port);
  broker.line.start();
  const int encrypted = free_port();
  const int near = free_port();
  const Child server(
      {"stunnel4", write(folder.path() / "server.conf", "cert = " + (folder.path() / "broker.pem").string() +
                                                            "\nkey = " + (folder.path() / "broker.key").string() +
                                                            "\n[broker]\naccept = 127.0.0.1:" + std::to_string(encrypted) +
                                                            "\nconnect = 127.0.0.1:" + std::to_string(broker_port) + "\n")
                       .string()});
  const std::filesystem::path authority = (unknown ? other : folder).path() / "ca.pem";
  const Child client({"stunnel4", write(folder.path() / "client.conf", client_file(authority, near, encrypted)).string()});

  MemoryDesk desk;
  FixAdapter adapter(settings_to(near), {{ProductId("SPY"), "SPY US"}}, folder.path() / "adapter");
  adapter.start(desk);
  CHECK(desk.up(reached ? 15 : 5) == reached);
  CHECK(broker.count_received("A") == (reached ? 1 : 0));
}
