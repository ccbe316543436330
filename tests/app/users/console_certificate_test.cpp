// Tests of the console's TLS certificate. OpenSSL verifies it like a browser that trusts the console's certificate authority
// (CA).
#include "app/gateway/users/console_certificate.hpp"

#include <openssl/x509v3.h>
#include <sys/stat.h>

#include "node/cluster/certificates/drafting.hpp"
#include "persistence/atomic_file.hpp"
#include "tests/support/catch.hpp"
#include "tests/support/temporary_directory.hpp"

using namespace tally;

namespace {

constexpr Time start{1'704'153'600 * ns_per_s};
const std::vector<std::string> usual = {"localhost", "desk", "192.168.0.7", "::1"};

class Console {
 public:
  TlsFiles at(std::int64_t day, const std::vector<std::string>& names = usual) {
    return console_certificate({directory_.path()}, names, start + day * ns_per_day);
  }
  std::string own() const { return read_file(place() / "console.pem"); }
  std::string authority() const { return read_file(place() / "ca.pem"); }
  std::filesystem::path place() const { return directory_.path() / "console"; }

 private:
  TemporaryDirectory directory_;
};

// Returns OpenSSL's verification result, which is "ok" for a valid certificate.
std::string verdict(const std::string& authority, const std::string& pem, const char* host, std::int64_t day) {
  const auto root = drafting::certificate_in(authority), leaf = drafting::certificate_in(pem);
  const std::unique_ptr<X509_STORE, cluster::Freed<X509_STORE_free>> store(X509_STORE_new());
  const std::unique_ptr<X509_STORE_CTX, cluster::Freed<X509_STORE_CTX_free>> check(X509_STORE_CTX_new());
  X509_STORE_add_cert(store.get(), root.get());
  X509_STORE_CTX_init(check.get(), store.get(), leaf.get(), nullptr);
  X509_VERIFY_PARAM* verify_params = X509_STORE_CTX_get0_param(check.get());
  X509_VERIFY_PARAM_set_flags(verify_params, X509_V_FLAG_X509_STRICT);
  X509_VERIFY_PARAM_set_purpose(verify_params, X509_PURPOSE_SSL_SERVER);
  X509_VERIFY_PARAM_set_time(verify_params, start.ns / ns_per_s + day * 86'400);
  if (X509_VERIFY_PARAM_set1_ip_asc(verify_params, host) != 1) X509_VERIFY_PARAM_set1_host(verify_params, host, 0);
  X509_verify_cert(check.get());
  return X509_verify_cert_error_string(X509_STORE_CTX_get_error(check.get()));
}

unsigned mode_of(const std::filesystem::path& file) {
  struct stat facts {};
  REQUIRE(::stat(file.c_str(), &facts) == 0);
  return facts.st_mode & 0777;
}

}  // namespace

TEST_CASE("The console's certificate is valid for each of its names, and for no other") {
  Console console;
  const TlsFiles files = console.at(0);
  CHECK(files.certificate == console.place() / "console.pem");
  for (const std::string& name : usual) {
    CAPTURE(name);
    CHECK(verdict(console.authority(), console.own(), name.c_str(), 0) == "ok");
  }
  CHECK(verdict(console.authority(), console.own(), "bank.example", 0) == "hostname mismatch");
  CHECK(verdict(console.authority(), console.own(), "192.168.0.8", 0) == "IP address mismatch");
  CHECK(verdict(console.authority(), console.own(), "localhost", 366) == "certificate has expired");
  CHECK(mode_of(files.key) == 0600);
  CHECK(mode_of(console.place() / "ca.key") == 0600);
  CHECK(mode_of(console.place()) == 0700);
}

TEST_CASE("The console's CA cannot certify other hosts, even if its key is stolen") {
  Console console;
  console.at(0);
  const auto authority = drafting::certificate_in(console.authority());
  const auto authority_key = drafting::key_in(read_file(console.place() / "ca.key"));
  const auto key = drafting::new_key();
  const auto forged = [&](const char* name) {
    const std::int64_t now_s = start.ns / ns_per_s;
    const auto certificate = drafting::unsigned_certificate(key.get(), "x", "x", {now_s - 60, now_s + 86'400});
    X509_set_issuer_name(certificate.get(), X509_get_subject_name(authority.get()));
    drafting::add_extension(certificate.get(), authority.get(), NID_subject_alt_name, name);
    drafting::add_extension(certificate.get(), authority.get(), NID_subject_key_identifier, "hash");
    drafting::add_extension(certificate.get(), authority.get(), NID_authority_key_identifier, "keyid:always");
    drafting::sign(certificate.get(), authority_key.get());
    return drafting::pem_of(certificate.get());
  };
  CHECK(verdict(console.authority(), forged("DNS:desk"), "desk", 0) == "ok");
  CHECK(verdict(console.authority(), forged("DNS:bank.example"), "bank.example", 0) == "permitted subtree violation");
  CHECK(verdict(console.authority(), forged("IP:9.9.9.9"), "9.9.9.9", 0) == "permitted subtree violation");
}

TEST_CASE("The certificate is reused while it is valid, and the same CA renews it a month before expiry") {
  Console console;
  console.at(0);
  const std::string first = console.own(), authority = console.authority();
  console.at(334);
  CHECK(console.own() == first);
  console.at(336);
  CHECK(console.own() != first);
  CHECK(console.authority() == authority);
  CHECK(verdict(authority, console.own(), "desk", 600) == "ok");
}

TEST_CASE("A new private IP address keeps the CA, but a new host name needs a new CA") {
  Console console;
  console.at(0);
  const std::string authority = console.authority();
  console.at(1, {"localhost", "desk", "10.3.4.5"});
  CHECK(console.authority() == authority);
  CHECK(verdict(authority, console.own(), "10.3.4.5", 1) == "ok");
  console.at(1, {"localhost", "books.example"});
  CHECK(console.authority() != authority);
  CHECK(verdict(console.authority(), console.own(), "books.example", 1) == "ok");
}

TEST_CASE("A CA that is incomplete or about to expire is replaced") {
  Console console;
  console.at(0);
  const std::string authority = console.authority();
  console.at(3'640);
  CHECK(console.authority() != authority);
  CHECK(verdict(console.authority(), console.own(), "desk", 3'700) == "ok");
  std::filesystem::remove(console.place() / "ca.key");
  console.at(3'641);
  CHECK(verdict(console.authority(), console.own(), "desk", 3'700) == "ok");
}

TEST_CASE("This machine's names are valid, and an invalid name never gets into a certificate") {
  Console console;
  const auto names = machine_names();
  CHECK(std::find(names.begin(), names.end(), "127.0.0.1") != names.end());
  CHECK_NOTHROW(console.at(0, names));
  for (const char* name : {"", "a b", "desk,DNS:bank.example", "desk\n", "a/b"})
    CHECK_THROWS_WITH(console.at(0, {name}), ContainsSubstring("not a valid host name or IP address"));
}

TEST_CASE("A user-supplied certificate is accepted only with its matching key") {
  Console console, other;
  const auto pem = console.at(0).certificate, key = other.at(0).key;
  CHECK(user_supplied_certificate(pem, pem, start).key == pem);
  CHECK_THROWS_WITH(user_supplied_certificate(pem, key, start), ContainsSubstring("does not match the certificate"));
  CHECK_THROWS_WITH(user_supplied_certificate(pem, console.place() / "ca.pem", start),
                    ContainsSubstring("no unencrypted PEM private key"));
  CHECK_THROWS_WITH(user_supplied_certificate(console.place() / "ca.key", pem, start), ContainsSubstring("no PEM certificate"));
  CHECK_THROWS_WITH(user_supplied_certificate(console.place() / "none.pem", pem, start), ContainsSubstring("none.pem"));
}
