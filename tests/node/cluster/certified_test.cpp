// Tests of the certificates that `tally cluster` creates automatically: joining a cluster, and upgrading one without
// certificates.
#include <sys/stat.h>

#include "node/config/cluster_settings.hpp"
#include "persistence/atomic_file.hpp"
#include "tests/support/catch.hpp"
#include "tests/support/ended.hpp"
#include "tests/support/places.hpp"
#include "tests/support/temporary_directory.hpp"

using namespace tally;
namespace fs = std::filesystem;

namespace {

// One machine with several nodes in sibling data directories.
struct Laptop {
  Laptop() {
    std::string profile = read_file(TALLY_SOURCE_DIR "/cfg/default.yaml");
    const std::string venue = "venue: paper";
    profile.replace(profile.find(venue), venue.size(), venue + "\n  address: 127.0.0.1:1");
    write_file_atomically(at / "profile.yaml", profile);
  }

  Ended run(const std::string& command) const {
    return run_command("cd " + at.string() + " && " TALLY_BINARY_DIR "/tally cluster " + command, directory.path());
  }
  Ended init(const std::string& node, int port, const std::string& more = "") const {
    return run("init --data " + node + " --name " + node + " --listen 127.0.0.1:" + std::to_string(port) +
               " --profile profile.yaml " + more);
  }
  Ended join(const std::string& node, int via, const std::string& more = "") const {
    return run("join --data " + node + " --name n --listen 127.0.0.1:2 --via 127.0.0.1:" + std::to_string(via) + " " + more);
  }
  fs::path certificates(const std::string& node) const { return read_cluster_settings({at / node})->certificates; }
  std::string authority_in(const std::string& node) const { return read_file(certificates(node) / "ca.pem"); }
  // Removes the certificates from a node's settings, to simulate an older release.
  void forget_certificates(const std::string& node) const {
    ClusterSettings settings = *read_cluster_settings({at / node});
    settings.certificates.clear();
    write_cluster_settings({at / node}, settings);
    fs::remove_all(at / node / "certificates");
    fs::remove_all(at / node / "authority");
  }

  TemporaryDirectory directory;
  const fs::path at = directory.path();
};

}  // namespace

TEST_CASE("A new cluster has certificates, and nodes in sibling directories get theirs automatically") {
  const Laptop laptop;
  REQUIRE(laptop.init("a", 7'001).code == 0);
  REQUIRE(laptop.join("b", 7'001).code == 0);
  CHECK(laptop.authority_in("a") == laptop.authority_in("b"));
  struct stat key {};
  REQUIRE(::stat((laptop.at / "b" / "authority" / "ca.key").c_str(), &key) == 0);
  CHECK((key.st_mode & 0777) == 0600);
  fs::remove_all(laptop.at / "a");  // losing the first node does not lose the certificate authority
  REQUIRE(laptop.join("c", 7'001).code == 0);
  CHECK(laptop.authority_in("c") == laptop.authority_in("b"));
}

TEST_CASE("If sibling directories belong to several clusters, the address selects the one to join") {
  const Laptop laptop;
  REQUIRE(laptop.init("a", 7'001).code == 0);
  REQUIRE(laptop.init("z", 7'002).code == 0);
  REQUIRE(laptop.join("b", 7'002).code == 0);
  CHECK(laptop.authority_in("b") == laptop.authority_in("z"));
  const Ended unclear = laptop.join("c", 7'003);
  CHECK(unclear.code == 2);
  CHECK(unclear.err.find("--authority") != std::string::npos);
  REQUIRE(laptop.join("c", 7'003, "--authority a/authority").code == 0);
  CHECK(laptop.authority_in("c") == laptop.authority_in("a"));
  // An explicitly named authority is not copied, as it may be kept separate on purpose.
  CHECK_FALSE(fs::exists(laptop.at / "c" / "authority"));
}

TEST_CASE("A node without a certificate or an authority cannot join, and the error gives the remedy") {
  const Laptop laptop;
  const Ended refused = laptop.join("b", 7'001);
  CHECK(refused.code == 2);
  CHECK(refused.err.find("needs a cluster certificate") != std::string::npos);
  CHECK_FALSE(fs::exists(laptop.at / "b" / "cluster.json"));
}

TEST_CASE("An older cluster without certificates keeps running, accepts nodes, and can be given certificates") {
  const Laptop laptop;
  REQUIRE(laptop.init("a", 7'001).code == 0);
  laptop.forget_certificates("a");
  const Ended joined = laptop.join("b", 7'001);
  CHECK(joined.code == 0);
  CHECK(joined.err.find("any user of this machine can join") != std::string::npos);
  CHECK(laptop.certificates("b").empty());

  REQUIRE(laptop.run("certify --data a").code == 0);
  REQUIRE(laptop.run("certify --data b").code == 0);
  CHECK(laptop.authority_in("a") == laptop.authority_in("b"));
  CHECK(laptop.run("certify --data a").code == 4);
}

TEST_CASE("A cluster's name may have as many characters as a certificate holds") {
  const Laptop laptop;
  CHECK(laptop.init("a", 7'001, "--cluster " + std::string(64, 'n')).code == 0);
  CHECK(laptop.init("b", 7'002, "--cluster " + std::string(65, 'n')).code != 0);
  CHECK_FALSE(fs::exists(laptop.at / "b" / "cluster.json"));
}
