// The rules of the member list, the invitation token, key rotation, and the alerts about nodes.
#include "node/cluster/member_list.hpp"

#include "node/cluster/certificates/authority.hpp"
#include "node/cluster/invitation_token.hpp"
#include "node/cluster/joining.hpp"
#include "node/cluster/node_alerts.hpp"
#include "node/core/failure.hpp"
#include "persistence/atomic_file.hpp"
#include "tests/support/catch.hpp"
#include "tests/support/temporary_directory.hpp"

using namespace tally;
using cluster::PeerAccess;

namespace {

constexpr Time today{100}, expiry{200};

ListedMember node(std::uint64_t id) {
  return {id, "n" + std::to_string(id), "127.0.0.1:7471", false, "key" + std::to_string(id), id == 1, id == 1};
}

// Node 1 is the founder, and holds the authority's key.
MemberList three_members() {
  MemberList list;
  for (const std::uint64_t id : {1U, 2U, 3U}) list.bind(node(id));
  return list;
}

}  // namespace

TEST_CASE("A member is admitted by its own key, which the authority can replace only while it admits nodes") {
  MemberList list = three_members();
  CHECK(list.access({2, "key2", {}, false}, false, today) == PeerAccess::granted);
  CHECK(list.access({2, "key3", {}, false}, false, today) == PeerAccess::wrong_key);
  CHECK(list.access({2, "reissued", {}, true}, false, today) == PeerAccess::granted);
  CHECK(list.access({2, "new", {"key2"}, false}, false, today) == PeerAccess::granted);
  CHECK(list.access({9, "key9", {}, false}, false, today) == PeerAccess::not_a_member);

  ListedMember rotated = node(2);
  rotated.key = "new";
  list.bind(rotated);
  CHECK(list.access({2, "key2", {}, true}, true, today) == PeerAccess::granted);
  CHECK(list.access({2, "key2", {}, true}, false, today) == PeerAccess::wrong_key);
  CHECK(parse_member_list(member_list_text(list)) == list);

  list.remove(node(1));
  for (const bool connected : {false, true})
    CHECK(list.access({2, "reissued", {}, true}, connected, today) == PeerAccess::wrong_key);
}

TEST_CASE("The authority admits new nodes until a holder of its key is removed") {
  MemberList list = three_members();
  const cluster::PeerIdentity certified{9, "key9", {}, true};
  list.remove(node(3));
  list.remove({7, "never reported"});
  CHECK(list.access(certified, false, today) == PeerAccess::granted);
  list.remove({1, "n1"});
  CHECK(list.access(certified, true, today) == PeerAccess::not_a_member);

  list.invite({expiry, {2}, "", 9, "key9"}, today);
  CHECK(list.access(certified, false, today) == PeerAccess::granted);
  CHECK(list.access(certified, false, expiry) == PeerAccess::not_a_member);
  CHECK_THROWS_AS(list.redeem("", node(8), today), Refused);

  list.use_authority("another");
  CHECK(list.access({2, "reissued", {}, true}, false, today) == PeerAccess::granted);
  CHECK_THROWS_AS(list.bind(node(1)), Refused);

  MemberList upgraded;  // its founder was removed by an earlier release
  upgraded.bind(node(2));
  upgraded.remove({1, "n1"});
  CHECK_FALSE(upgraded.authority_joins);
}

TEST_CASE("An invitation admits one node, until it expires or its sponsor is removed") {
  MemberList list = three_members();
  list.invite({expiry, {2}, "first"}, today);
  list.invite({expiry, {2, 3}, "second"}, today);
  ListedMember same_name = node(4), same_id = node(4);
  same_name.name = "n2";
  same_id.id = 2;
  CHECK_THROWS_AS(list.redeem("first", same_name, today), Refused);
  CHECK_THROWS_AS(list.redeem("first", same_id, today), Refused);
  CHECK_THROWS_AS(list.redeem("wrong", node(4), today), Refused);
  CHECK_THROWS_AS(list.redeem("first", node(4), expiry), Refused);
  list.redeem("first", node(4), today);
  CHECK_NOTHROW(list.redeem("first", node(4), expiry));
  CHECK_THROWS_AS(list.redeem("first", node(5), today), Refused);
  list.remove(node(3));
  CHECK_THROWS_AS(list.redeem("second", node(5), today), Refused);
  CHECK_THROWS_AS(list.invite({expiry, {3}, "third"}, today), Refused);
}

TEST_CASE("The member list is bounded") {
  MemberList list = three_members();
  for (std::size_t i = 0; i < MemberList::invitations_max; ++i) list.invite({expiry, {2}, std::to_string(i)}, today);
  CHECK_THROWS_AS(list.invite({expiry, {2}, "more"}, today), Refused);
  list.invite({expiry + 1, {2}, "more"}, expiry);
  CHECK(list.invitations.size() == 1);
  for (std::uint64_t id = 100; id < 400; ++id) list.remove(node(id));
  CHECK(list.members.size() == 3 + MemberList::removed_max);
  for (std::uint64_t id = 4; id <= 32; ++id) list.bind(node(id));
  CHECK_THROWS_AS(list.bind(node(33)), Refused);
}

TEST_CASE("A token survives line breaks, and any other damage is detected") {
  const InvitationToken token{"laptops", new_invitation_secret(), {{"a.example:7471", std::string(64, 'f')}}};
  const std::string text = invitation_text(token);
  CHECK(parse_invitation(text.substr(0, 30) + "\n " + text.substr(30)) == token);
  for (std::size_t i = 0; i < text.size(); ++i) {
    std::string mistyped = text;
    mistyped[i] = text[i] == 'x' ? 'y' : 'x';
    CHECK_THROWS_AS(parse_invitation(mistyped), BadRequest);
    CHECK_THROWS_AS(parse_invitation(text.substr(0, i)), BadRequest);
  }
}

TEST_CASE("A rotated certificate proves its last eight keys, and appended certificates prove nothing") {
  const TemporaryDirectory root;
  const auto authority = root.path() / "ca", own = root.path() / "own", other = root.path() / "other";
  create_authority(authority, "laptops", valid_for(10));
  const bool invited = GENERATE(false, true);
  if (invited)
    create_self_signed("laptops", 7, own, valid_for(5));
  else
    issue_certificate(authority, 7, own, valid_for(5));
  const auto pem = [](const std::filesystem::path& directory) { return read_file(directory / cluster::node_file); };
  std::vector<std::string> keys;
  for (int i = 0; i < 10; ++i) {
    keys.insert(keys.begin(), cluster::facts_of(pem(own)).key);
    if (keys.size() > 8) keys.pop_back();
    rotate_certificate(invited ? root.path() / "none" : authority, own, valid_for(5));
    CHECK(cluster::identify(pem(own), authority).former_keys == keys);
  }
  CHECK(cluster::identify(pem(own), authority).from_authority != invited);
  issue_certificate(authority, 7, other, valid_for(5));
  CHECK(cluster::identify(pem(other) + pem(own), authority).former_keys.empty());
  CHECK(cluster::identify(pem(other) + pem(other) + pem(own), authority).former_keys.empty());
}

TEST_CASE("A failover and a lost voter raise one alert each, and a handover or a short absence raises none") {
  const Symbol account("one");
  NodeAlerts::View view{1, {{1, "a", ""}, {2, "b", ""}, {3, "c", ""}}, {2, 3}, {replication::ReplicaStatus{}}};
  replication::ReplicaStatus& replica = view.accounts.front();
  replica.shard = account;
  for (const ClusterMember& member : view.members) replica.members.push_back({member.id, consensus::Duty::voter});
  NodeAlerts alerts;
  const auto raised_at = [&](int seconds, bool recorded = true) {
    std::string raised;
    alerts.watch(NodeAlerts::Clock::time_point(std::chrono::seconds(seconds)), view,
                 [&](Symbol, Code rule, const std::string& name, const std::string&) {
                   raised.append(text_of(rule)).append(" ").append(name);
                   return recorded;
                 });
    return raised;
  };
  for (const bool handed_over : {true, false}) {
    replica.leader = 2;
    CHECK(raised_at(0).empty());
    replica.leader = 1;
    alerts.leadership_changed(account, {true, 2, 1, "", handed_over});
  }
  view.reachable = {3};
  CHECK(raised_at(1, false) == "FAILOVER b");
  CHECK(raised_at(2) == "FAILOVER b");
  CHECK(raised_at(10).empty());
  CHECK(raised_at(11, false) == "NODE_LOST b");
  CHECK(raised_at(12) == "NODE_LOST b");
  CHECK(raised_at(60).empty());
  view.reachable = {2, 3};
  CHECK(raised_at(61).empty());
  view.reachable = {3};
  CHECK(raised_at(62).empty());
  CHECK(raised_at(72) == "NODE_LOST b");
}

TEST_CASE("A node is joining until it has a vote, and a permanent learner never is") {
  using consensus::Duty;
  const ClusterMember second{2, "b", ""}, learner{2, "b", "", Duty::learner};
  std::vector<replication::ReplicaStatus> replicas(1);
  CHECK_FALSE(is_joining(second, replicas));  // the voters are unknown
  replicas[0].members = {{1, Duty::voter}};
  CHECK(is_joining(second, replicas));
  replicas[0].members.push_back({2, Duty::learner});
  CHECK(is_joining(second, replicas));
  CHECK_FALSE(is_joining(learner, replicas));
  replicas[0].members.back().duty = Duty::voter;
  CHECK_FALSE(is_joining(second, replicas));
}
