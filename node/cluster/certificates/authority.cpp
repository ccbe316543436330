#include "node/cluster/certificates/authority.hpp"

#include <openssl/err.h>
#include <openssl/x509.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <ctime>
#include <system_error>

#include "node/cluster/certificates/drafting.hpp"
#include "persistence/atomic_file.hpp"
#include "persistence/wall_time.hpp"

namespace tally {
namespace {

namespace fs = std::filesystem;
using cluster::CertificateError;
using cluster::CertificateFacts;

using namespace drafting;

constexpr std::int64_t seconds_a_day = 86'400;
constexpr std::int64_t clocks_differ_s = 3'600;
constexpr std::size_t former_keys_max = 8;

struct Authority {
  Certificate certificate;
  Key key;
  std::string pem;
  CertificateFacts facts;
};

Authority read_authority(const fs::path& directory) {
  Authority authority;
  try {
    authority.pem = read_file(directory / cluster::authority_file);
    authority.certificate = certificate_in(authority.pem);
    authority.key = key_in(read_file(directory / authority_key_file));
  } catch (const std::system_error& error) {
    throw CertificateError(std::string("cannot read the certificate authority: ") + error.what() +
                           ". Create one with `tally certs init`");
  }
  if (!authority.certificate || !authority.key || X509_check_private_key(authority.certificate.get(), authority.key.get()) != 1) {
    ERR_clear_error();
    throw CertificateError(directory.string() + ": " + cluster::authority_file + " and " + authority_key_file +
                           " do not match");
  }
  authority.facts = cluster::facts_of(authority.pem);
  if (!authority.facts.authority)
    throw CertificateError((directory / cluster::authority_file).string() + ": not the certificate of a certificate authority. "
        "Create one with `tally certs init`");
  return authority;
}

// `issuer` is null for a self-signed certificate.
Certificate node_certificate(EVP_PKEY* key, const std::string& cluster, cluster::NodeId node, const Validity& validity,
                             X509* issuer, EVP_PKEY* issuer_key) {
  Certificate certificate = unsigned_certificate(key, cluster, cluster::node_text(node), validity);
  if (!issuer) issuer = certificate.get();
  require_openssl(X509_set_issuer_name(certificate.get(), X509_get_subject_name(issuer)) == 1, "setting the issuer name");
  add_extension(certificate.get(), issuer, NID_basic_constraints, "critical,CA:FALSE");
  add_extension(certificate.get(), issuer, NID_key_usage, "critical,digitalSignature");
  add_extension(certificate.get(), issuer, NID_ext_key_usage, "serverAuth,clientAuth");
  add_extension(certificate.get(), issuer, NID_subject_key_identifier, "hash");
  add_extension(certificate.get(), issuer, NID_authority_key_identifier, "keyid");
  sign(certificate.get(), issuer_key);
  return certificate;
}

// Certificate and key in one text, as node.pem holds them.
std::string node_pem(const Authority& authority, cluster::NodeId node, const Validity& validity) {
  if (validity.not_after_s > authority.facts.not_after_s)
    throw CertificateError("the certificate would expire after its certificate authority. Choose fewer days");
  const Key key = new_key();
  const Certificate certificate =
      node_certificate(key.get(), authority.facts.cluster, node, validity, authority.certificate.get(), authority.key.get());
  return pem_of(certificate.get()) + pem_of(key.get());
}

std::string self_signed_pem(const std::string& cluster, cluster::NodeId node, const Validity& validity) {
  const Key key = new_key();
  return pem_of(node_certificate(key.get(), cluster, node, validity, nullptr, key.get()).get()) + pem_of(key.get());
}

// The old key certifies the new one, so that a peer whose member list has an earlier key recognizes the node.
std::string link_certificates(const std::string& old_pem, const std::string& new_pem, const Validity& validity) {
  const Key old_key = key_in(old_pem);
  const std::vector<Certificate> old = cluster::certificate_chain(old_pem);
  if (!old_key) return "";
  const CertificateFacts facts = cluster::facts_of(new_pem);
  std::string links = pem_of(
      node_certificate(key_in(new_pem).get(), facts.cluster, *facts.node, validity, old.front().get(), old_key.get()).get());
  for (std::size_t i = old.size() == 1 ? 0 : 1; i < old.size() && i <= former_keys_max; ++i) links += pem_of(old[i].get());
  return links;
}

void write_node(const Authority& authority, const fs::path& out, const std::string& pem) {
  create_durable_directories(out);
  write_file_atomically(out / cluster::authority_file, authority.pem);
  write_private_file_atomically(out / cluster::node_file, pem);
}

}  // namespace

Validity valid_for(int days) {
  const std::int64_t now = wall_time().ns / ns_per_s;
  return {now - clocks_differ_s, now + days * seconds_a_day};
}

void create_authority(const fs::path& directory, const std::string& cluster, Validity validity) {
  if (cluster.empty() || cluster.size() > 64)
    throw CertificateError("the cluster name must have 1 to 64 characters");   // O, in X.520
  for (const char* file : {cluster::authority_file, authority_key_file})
    if (fs::exists(directory / file))
      throw CertificateError((directory / file).string() + ": a certificate authority already exists and will not be "
                             "overwritten");
  const Key key = new_key();
  const Certificate certificate = unsigned_certificate(key.get(), cluster, "authority", validity);
  X509* self = certificate.get();
  require_openssl(X509_set_issuer_name(self, X509_get_subject_name(self)) == 1, "setting the issuer name");
  add_extension(self, self, NID_basic_constraints, "critical,CA:TRUE,pathlen:0");
  add_extension(self, self, NID_key_usage, "critical,keyCertSign,cRLSign");
  add_extension(self, self, NID_subject_key_identifier, "hash");
  add_extension(self, self, NID_authority_key_identifier, "keyid:always");
  sign(self, key.get());
  create_durable_directories(directory);
  // The key first: an authority without its key could be taken for one.
  write_private_file_atomically(directory / authority_key_file, pem_of(key.get()));
  write_file_atomically(directory / cluster::authority_file, pem_of(self));
}

void issue_certificate(const fs::path& from, cluster::NodeId node, const fs::path& out, Validity validity) {
  if (node == 0) throw CertificateError("0 is not a valid node id. Use the id shown by `tally cluster status`");
  if (fs::exists(out / cluster::node_file))
    throw CertificateError((out / cluster::node_file).string() +
                           ": a node certificate already exists. Replace it with `tally certs rotate`");
  const Authority authority = read_authority(from);
  write_node(authority, out, node_pem(authority, node, validity));
}

fs::path rotate_certificate(const fs::path& from, const fs::path& out, Validity validity) {
  const fs::path file = out / cluster::node_file;
  if (!fs::exists(file)) throw CertificateError(file.string() + ": no such certificate. Create one with `tally certs issue`");
  const std::string old = read_file(file);
  const CertificateFacts facts = cluster::facts_of(old);
  std::optional<Authority> authority;
  if (!facts.self_signed || fs::exists(from / authority_key_file)) authority = read_authority(from);
  const std::string& name = authority ? authority->facts.cluster : facts.cluster;
  if (!facts.node || facts.cluster != name)
    throw CertificateError(file.string() + ": not a node certificate of cluster '" + name + "'");
  std::string pem = authority ? node_pem(*authority, *facts.node, validity) : self_signed_pem(name, *facts.node, validity);
  pem += link_certificates(old, pem, validity);
  const fs::path kept = out / ("node." + facts.serial + ".pem");
  write_private_file_atomically(kept, old);
  if (authority) write_node(*authority, out, pem);
  else write_private_file_atomically(file, pem);
  return kept;
}

void create_self_signed(const std::string& cluster, cluster::NodeId node, const fs::path& out, Validity validity) {
  create_durable_directories(out);
  write_private_file_atomically(out / cluster::node_file, self_signed_pem(cluster, node, validity));
}

std::vector<CertificateRow> certificates_in(const fs::path& directory) {
  if (!fs::is_directory(directory)) throw CertificateError(directory.string() + ": not a directory");
  std::vector<CertificateRow> rows;
  for (const auto& entry : fs::directory_iterator(directory)) {
    if (entry.path().extension() != ".pem" || !entry.is_regular_file()) continue;
    try {
      rows.push_back({entry.path(), cluster::facts_of(read_file(entry.path()))});
    } catch (const CertificateError& error) {
      throw CertificateError(entry.path().string() + ": " + error.what());
    }
  }
  std::sort(rows.begin(), rows.end(), [](const auto& a, const auto& b) {
    return a.facts.authority != b.facts.authority ? a.facts.authority : a.file < b.file;
  });
  return rows;
}

std::int64_t days_left(const CertificateFacts& facts, std::int64_t now_s) {
  const std::int64_t left = facts.not_after_s - now_s;
  return left >= 0 ? left / seconds_a_day : -((-left + seconds_a_day - 1) / seconds_a_day);
}

}  // namespace tally
