// The console's TLS certificate. It is either issued and renewed by a private, name-constrained CA, or supplied by the user and
// validated here.
#include "app/gateway/users/console_certificate.hpp"

#include <arpa/inet.h>
#include <ifaddrs.h>
#include <openssl/err.h>
#include <openssl/x509v3.h>
#include <spdlog/spdlog.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <system_error>

#include "node/cluster/certificates/drafting.hpp"
#include "persistence/atomic_file.hpp"
#include "persistence/private_directory.hpp"

namespace tally {
namespace {

namespace fs = std::filesystem;
using drafting::Certificate;
using drafting::Key;

constexpr std::int64_t day_s = 86'400, certificate_skew_s = 3'600;
constexpr std::int64_t valid_days = 365, renew_before_days = 30, authority_days = 3'650;
constexpr const char* organization = "Tallystick console";

// Loopback, private and link-local networks (RFC 1918, 3927, 4193, 4291).
constexpr const char* private_networks =
    "permitted;IP:127.0.0.0/255.0.0.0,permitted;IP:10.0.0.0/255.0.0.0,permitted;IP:172.16.0.0/255.240.0.0,"
    "permitted;IP:192.168.0.0/255.255.0.0,permitted;IP:169.254.0.0/255.255.0.0,"
    "permitted;IP:::1/ffff:ffff:ffff:ffff:ffff:ffff:ffff:ffff,permitted;IP:fc00::/fe00::,permitted;IP:fe80::/ffc0::";

enum class NameKind { dns, ip_4, ip_6 };

NameKind kind_of_name(const std::string& name) {
  std::array<unsigned char, 16> bytes{};
  if (::inet_pton(AF_INET, name.c_str(), bytes.data()) == 1) return NameKind::ip_4;
  return ::inet_pton(AF_INET6, name.c_str(), bytes.data()) == 1 ? NameKind::ip_6 : NameKind::dns;
}

// Names are inserted into OpenSSL's extension syntax. To prevent injection, only host names and IP addresses are accepted.
void refuse_unless_host(const std::string& name) {
  const bool is_host_name = !name.empty() && name.size() <= 253 && std::all_of(name.begin(), name.end(), [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' || c == '.' || c == '_';
  });
  if (!is_host_name && kind_of_name(name) == NameKind::dns)
    throw cluster::CertificateError("'" + name + "' is not a valid host name or IP address. Correct --name or console.names");
}

std::string permitted_name_constraint(const std::string& name) {
  switch (kind_of_name(name)) {
    case NameKind::ip_4:
      return "permitted;IP:" + name + "/255.255.255.255";
    case NameKind::ip_6:
      return "permitted;IP:" + name + "/ffff:ffff:ffff:ffff:ffff:ffff:ffff:ffff";
    case NameKind::dns:
      break;
  }
  return "permitted;DNS:" + name;
}

struct ConsoleAuthority {
  Certificate certificate;
  Key key;
};

struct ConsoleTlsPaths {
  fs::path directory;
  fs::path authority() const { return directory / "ca.pem"; }
  fs::path authority_key() const { return directory / "ca.key"; }
  fs::path console() const { return directory / "console.pem"; }
};

// Returns null members if the CA's certificate or key is missing, invalid or mismatched.
ConsoleAuthority read_console_authority(const ConsoleTlsPaths& paths) {
  ConsoleAuthority read{drafting::certificate_in(read_if_there(paths.authority()).value_or("")),
                        drafting::key_in(read_if_there(paths.authority_key()).value_or(""))};
  const bool key_matches = read.certificate && read.key && X509_check_private_key(read.certificate.get(), read.key.get()) == 1;
  ERR_clear_error();
  return key_matches ? std::move(read) : ConsoleAuthority{};
}

std::int64_t certificate_expiry_s(const X509* certificate) {
  std::tm parts{};
  return ASN1_TIME_to_tm(X509_get0_notAfter(certificate), &parts) == 1 ? timegm(&parts) : 0;
}

ConsoleAuthority make_console_authority(const ConsoleTlsPaths& paths, const std::vector<std::string>& names, std::int64_t now_s) {
  ConsoleAuthority made{nullptr, drafting::new_key()};
  made.certificate = drafting::unsigned_certificate(made.key.get(), organization, "authority of " + names.front().substr(0, 50),
                                                    {now_s - certificate_skew_s, now_s + authority_days * day_s});
  X509* self = made.certificate.get();
  drafting::require_openssl(X509_set_issuer_name(self, X509_get_subject_name(self)) == 1, "naming the issuer");
  std::string name_constraints = std::string("critical,") + private_networks;
  for (const std::string& name : names) name_constraints += ',' + permitted_name_constraint(name);
  drafting::add_extension(self, self, NID_basic_constraints, "critical,CA:TRUE,pathlen:0");
  drafting::add_extension(self, self, NID_key_usage, "critical,keyCertSign,cRLSign");
  drafting::add_extension(self, self, NID_ext_key_usage, "serverAuth");
  drafting::add_extension(self, self, NID_name_constraints, name_constraints.c_str());
  drafting::add_extension(self, self, NID_subject_key_identifier, "hash");
  drafting::add_extension(self, self, NID_authority_key_identifier, "keyid:always");
  drafting::sign(self, made.key.get());
  write_private_file_atomically(paths.authority_key(), drafting::pem_of(made.key.get()));
  write_file_atomically(paths.authority(), drafting::pem_of(self));
  return made;
}

struct IssuedServerCertificate {
  Certificate certificate;
  Key key;
};

IssuedServerCertificate issue_server_certificate(const ConsoleAuthority& authority, const std::vector<std::string>& names,
                                                 std::int64_t now_s) {
  const std::int64_t not_after_s = std::min(now_s + valid_days * day_s, certificate_expiry_s(authority.certificate.get()));
  IssuedServerCertificate issued{nullptr, drafting::new_key()};
  issued.certificate = drafting::unsigned_certificate(issued.key.get(), organization, names.front().substr(0, 64),
                                                      {now_s - certificate_skew_s, not_after_s});
  X509* certificate = issued.certificate.get();
  X509* issuer = authority.certificate.get();
  drafting::require_openssl(X509_set_issuer_name(certificate, X509_get_subject_name(issuer)) == 1, "naming the issuer");
  std::string subject_alt_names;
  for (const std::string& name : names)
    subject_alt_names +=
        (subject_alt_names.empty() ? "" : ",") + std::string(kind_of_name(name) == NameKind::dns ? "DNS:" : "IP:") + name;
  drafting::add_extension(certificate, issuer, NID_basic_constraints, "critical,CA:FALSE");
  drafting::add_extension(certificate, issuer, NID_key_usage, "critical,digitalSignature");
  drafting::add_extension(certificate, issuer, NID_ext_key_usage, "serverAuth");
  drafting::add_extension(certificate, issuer, NID_subject_alt_name, subject_alt_names.c_str());
  drafting::add_extension(certificate, issuer, NID_subject_key_identifier, "hash");
  drafting::add_extension(certificate, issuer, NID_authority_key_identifier, "keyid:always");
  drafting::sign(certificate, authority.key.get());
  return issued;
}

// Whether a browser that trusts `authority` would accept the certificate for all `names` at time `at_s`.
bool is_trusted_for_names(const ConsoleAuthority& authority, X509* certificate, const std::vector<std::string>& names,
                          std::int64_t at_s) {
  const std::unique_ptr<X509_STORE, cluster::Freed<X509_STORE_free>> store(X509_STORE_new());
  const std::unique_ptr<X509_STORE_CTX, cluster::Freed<X509_STORE_CTX_free>> check(X509_STORE_CTX_new());
  drafting::require_openssl(store && check && X509_STORE_add_cert(store.get(), authority.certificate.get()) == 1 &&
                                X509_STORE_CTX_init(check.get(), store.get(), certificate, nullptr) == 1,
                            "checking a certificate");
  X509_STORE_CTX_set_time(check.get(), 0, at_s);
  X509_STORE_CTX_set_purpose(check.get(), X509_PURPOSE_SSL_SERVER);
  const bool verified = X509_verify_cert(check.get()) == 1;
  ERR_clear_error();
  return verified && std::all_of(names.begin(), names.end(), [&](const std::string& name) {
           return kind_of_name(name) == NameKind::dns ? X509_check_host(certificate, name.c_str(), name.size(), 0, nullptr) == 1
                                                      : X509_check_ip_asc(certificate, name.c_str(), 0) == 1;
         });
}

bool is_usable_server_pem(const ConsoleAuthority& authority, const std::string& pem, const std::vector<std::string>& names,
                          std::int64_t at_s) {
  const Certificate certificate = drafting::certificate_in(pem);
  const Key key = drafting::key_in(pem);
  const bool key_matches = certificate && key && X509_check_private_key(certificate.get(), key.get()) == 1;
  ERR_clear_error();
  return key_matches && is_trusted_for_names(authority, certificate.get(), names, at_s);
}

std::string read_pem(const fs::path& file) {
  try {
    return read_file(file);
  } catch (const std::system_error& error) {
    throw cluster::CertificateError(error.what());
  }
}

}  // namespace

std::vector<std::string> machine_names() {
  std::vector<std::string> names = {"localhost"};
  const auto add = [&](const std::string& name) {
    if (!name.empty() && std::find(names.begin(), names.end(), name) == names.end()) names.push_back(name);
  };
  std::array<char, 256> host{};
  if (::gethostname(host.data(), host.size() - 1) == 0) add(host.data());
  ifaddrs* interfaces = nullptr;
  if (::getifaddrs(&interfaces) != 0) return names;
  for (const ifaddrs* one = interfaces; one; one = one->ifa_next) {
    std::array<char, INET6_ADDRSTRLEN> text{};
    const void* address = nullptr;
    if (one->ifa_addr && one->ifa_addr->sa_family == AF_INET)
      address = &reinterpret_cast<const sockaddr_in*>(one->ifa_addr)->sin_addr;
    else if (one->ifa_addr && one->ifa_addr->sa_family == AF_INET6)
      address = &reinterpret_cast<const sockaddr_in6*>(one->ifa_addr)->sin6_addr;
    if (address && ::inet_ntop(one->ifa_addr->sa_family, address, text.data(), text.size())) add(text.data());
  }
  ::freeifaddrs(interfaces);
  return names;
}

TlsFiles console_certificate(const DataDirectory& data, const std::vector<std::string>& names, Time now) {
  if (names.empty()) throw cluster::CertificateError("cannot create a certificate without a host name. Pass a name with --name");
  for (const std::string& name : names) refuse_unless_host(name);
  if (!fs::exists(data.path)) make_directory(data);
  const AsOwnerOf owner(data.path);
  const ConsoleTlsPaths paths{data.path / "console"};
  make_private_directory(paths.directory);
  const std::int64_t now_s = now.ns / ns_per_s, renewal_horizon_s = now_s + renew_before_days * day_s;
  TlsFiles files{paths.console(), paths.console()};
  ConsoleAuthority authority = read_console_authority(paths);
  if (authority.certificate &&
      is_usable_server_pem(authority, read_if_there(paths.console()).value_or(""), names, renewal_horizon_s))
    return files;
  IssuedServerCertificate issued;
  if (authority.certificate) issued = issue_server_certificate(authority, names, now_s);
  if (!issued.certificate || !is_trusted_for_names(authority, issued.certificate.get(), names, renewal_horizon_s)) {
    if (fs::exists(paths.authority()))
      spdlog::warn(
          "console: created a new certificate authority because the old one expired or does not cover {}. "
          "Import {} into your browsers again",
          names.back(), paths.authority().string());
    authority = make_console_authority(paths, names, now_s);
    issued = issue_server_certificate(authority, names, now_s);
  }
  write_private_file_atomically(paths.console(), drafting::pem_of(issued.certificate.get()) + drafting::pem_of(issued.key.get()));
  return files;
}

TlsFiles user_supplied_certificate(const fs::path& certificate, const fs::path& key, Time now) {
  const Certificate read = drafting::certificate_in(read_pem(certificate));
  if (!read) throw cluster::CertificateError(certificate.string() + ": no PEM certificate found. Convert the file to PEM format");
  const Key read_key = drafting::key_in(read_pem(key));
  if (!read_key)
    throw cluster::CertificateError(key.string() + ": no unencrypted PEM private key found. Use a key without a passphrase");
  const bool key_matches = X509_check_private_key(read.get(), read_key.get()) == 1;
  ERR_clear_error();
  if (!key_matches)
    throw cluster::CertificateError(key.string() + ": the private key does not match the certificate " + certificate.string() +
                                    ". Pass the key that belongs to the certificate");
  if (certificate_expiry_s(read.get()) <= now.ns / ns_per_s)
    spdlog::warn("certificate {} has expired, so browsers will reject it. Renew it, or omit it to use a generated certificate",
                 certificate.string());
  return {certificate, key};
}

}  // namespace tally
