#include "app/commands/cluster/certs_commands.hpp"

#include <boost/json.hpp>
#include <ctime>
#include <iostream>

#include "app/noun_count.hpp"
#include "node/cluster/certificates/authority.hpp"
#include "app/commands/cluster/certificate_errors.hpp"
#include "files/time_text.hpp"

namespace tally {
namespace {

namespace fs = std::filesystem;
namespace json = boost::json;

constexpr std::int64_t days_max = 36'500;

struct CertsAsked {
  fs::path authority = "ca";
  fs::path out;
  std::string cluster, node;
  std::int64_t days = 0;
};

cluster::NodeId node_option(const std::string& text) {
  const auto node = cluster::parsed_node(text);
  if (!node || *node == 0)
    throw CommandFailed(exit_usage, "--node must be 16 lower-case hexadecimal digits and not all zeros, e.g. 00c0ffee00c0ffee");
  return *node;
}

std::string kind_of(const cluster::CertificateFacts& facts) { return facts.authority ? "authority" : "node"; }
std::string node_of(const cluster::CertificateFacts& facts) { return facts.node ? cluster::node_text(*facts.node) : ""; }
std::string day_of(std::int64_t time_s) { return exact_iso_time(Time{time_s * ns_per_s}).substr(0, 10); }

std::string verdict_on(const cluster::CertificateFacts& facts, std::int64_t now_s) {
  if (facts.not_after_s <= now_s) return "EXPIRED";
  if (facts.not_before_s > now_s) return "not yet valid";
  return days_left(facts, now_s) < warning_days ? "expires soon" : "valid";
}

// What is there now, after every command of the group; a warning for what expires, on standard error, so that --json stays JSON.
void show(const CommandLine& line, const fs::path& directory) {
  const std::int64_t now_s = std::time(nullptr);
  const auto rows = certificates_in(directory);
  if (rows.empty())
    throw CommandFailed(exit_not_found,
                        directory.string() + " contains no certificates (*.pem). Create them with `tally certs issue`.");
  Table table({{"FILE"}, {"KIND"}, {"CLUSTER"}, {"NODE"}, {"FROM"}, {"UNTIL"}, {"DAYS LEFT", true}, {""}});
  json::array out;
  for (const auto& [file, facts] : rows) {
    const std::string name = file.filename().string();
    const std::int64_t left = days_left(facts, now_s);
    const std::string verdict = verdict_on(facts, now_s);
    table.row({name, kind_of(facts), facts.cluster, node_of(facts), day_of(facts.not_before_s), day_of(facts.not_after_s),
               std::to_string(left), verdict});
    out.push_back(json::object{{"file", file.string()},
                               {"kind", kind_of(facts)},
                               {"cluster", facts.cluster},
                               {"node", node_of(facts)},
                               {"serial", facts.serial},
                               {"not_before", exact_iso_time(Time{facts.not_before_s * ns_per_s})},
                               {"not_after", exact_iso_time(Time{facts.not_after_s * ns_per_s})},
                               {"days_left", left},
                               {"verdict", verdict}});
    const bool in_use = name == cluster::authority_file || name == cluster::node_file;
    if (in_use && verdict != "valid")
      std::cerr << "tally: " << file.string() << ": " << verdict << ", " << noun_count(left, "day") << " left\n";
  }
  print(line, json::object{{"certificates", std::move(out)}}, table);
}

void days_option(Command command, CertsAsked& asked, std::int64_t usual) {
  asked.days = usual;
  command.add_option("--days", asked.days, "Validity period in days, from now").within(1, days_max).shows_default();
}

// An --authority and an --out, for issue and rotate.
Command node_command(Command group, const char* name, const char* what, CommandLine& line,
                     const std::shared_ptr<CertsAsked>& asked) {
  Command command = group.add_subcommand(name, what);
  command.add_option("--authority", asked->authority,
                     "Directory of the certificate authority, created by `tally certs init`").shows_default();
  command.add_option("--out", asked->out,
                     "The node's certificate directory. The command writes ca.pem and node.pem (certificate and private key) "
                         "there.")
      .required();
  days_option(command, *asked, 365);
  command.add_flag("--json", line.json, "Print JSON instead of text");
  return command;
}

}  // namespace

void add_certs_commands(Command app, CommandLine& line) {
  Command group = add_group(app, "certs", "Manage a cluster's certificate authority and node certificates");
  group.example("tally certs init --cluster tallystick")
      .example("tally certs show ca");

  const auto init = std::make_shared<CertsAsked>();
  Command making =
      group.add_subcommand("init",
                           "Create the cluster's certificate authority (EC P-256). The command writes the certificate ca.pem "
                               "and the private key ca.key."
                           " Keep ca.key off the nodes.");
  making.example("tally certs init --cluster tallystick");
  making.add_option("--authority", init->authority,
                    "Directory for the certificate authority. An existing authority is never overwritten.")
      .shows_default();
  making.add_option("--cluster", init->cluster, "Cluster name, which is written into every certificate").required();
  days_option(making, *init, 3'650);
  making.add_flag("--json", line.json, "Print JSON instead of text");
  making.callback([init, &line] {
    with_certificates([&] {
      create_authority(init->authority, init->cluster, valid_for(static_cast<int>(init->days)));
      show(line, init->authority);
    });
  });

  const auto issue = std::make_shared<CertsAsked>();
  Command issuing = node_command(group, "issue", "Issue a private key and a certificate for a node", line, issue);
  issuing.example("tally certs issue --node 00c0ffee00c0ffee --out node-a");
  issuing.add_option("--node", issue->node, "Node id: 16 hexadecimal digits").required();
  issuing.callback([issue, &line] {
    const cluster::NodeId node = node_option(issue->node);
    with_certificates([&] {
      issue_certificate(issue->authority, node, issue->out, valid_for(static_cast<int>(issue->days)));
      show(line, issue->out);
    });
  });

  const auto rotate = std::make_shared<CertsAsked>();
  Command rotating = node_command(group, "rotate",
                                  "Replace a node's private key and certificate. The old file is kept as node.SERIAL.pem.",
                                  line, rotate);
  rotating.example("tally certs rotate --out node-a");
  rotating.callback([rotate, &line] {
    with_certificates([&] {
      rotate_certificate(rotate->authority, rotate->out, valid_for(static_cast<int>(rotate->days)));
      show(line, rotate->out);
    });
  });

  const auto asked = std::make_shared<CertsAsked>();
  Command showing = group.add_subcommand("show", "List the certificates in a directory with their expiry dates");
  showing.example("tally certs show node-a");
  showing.add_option("DIRECTORY", asked->out, "Directory of a certificate authority or of a node's certificate").required();
  showing.add_flag("--json", line.json, "Print JSON instead of text");
  showing.callback([asked, &line] { with_certificates([&] { show(line, asked->out); }); });
}

}  // namespace tally
