// Tests of how a node compares its local configuration files with the versions that the account is running.
#include "node/account/bundle/file_state.hpp"

#include <fstream>
#include <random>

#include "node/account/profile_commands.hpp"
#include "node/account/bundle/local_files.hpp"
#include "persistence/atomic_file.hpp"
#include "tests/support/catch.hpp"
#include "tests/support/temporary_directory.hpp"

using namespace tally;

namespace {

const std::string profile_name = "profile.yaml", rules_name = "rules.yaml";

// Each file has two settings, from 1 to 3. Those of the profile are the general fee and Bob's own.
using TwoValues = std::array<unsigned, 2>;

std::string text_with(const std::string& name, TwoValues values) {
  const std::string a = std::to_string(values[0]), b = std::to_string(values[1]);
  if (name == rules_name) return "entry: " + a + "\nstop: " + b + '\n';
  return "account: {account: demo, currency: USD}\nproducts: [{product: P, lot: 1, tick: 1}]\n"
         "strategies: [{file: rules.yaml, bind: {main: P}}]\n"
         "fees: [{to: m, performance: 0." +
         a + "}, {to: m, investor: bob, performance: 0." + b + "}]\n";
}

// A node's local files and fee terms, without a journal or an account.
class FilesOfNode {
 public:
  FilesOfNode() {
    for (const std::string& name : {profile_name, rules_name}) write(name, {1, 1});
    restart();
    apply_edits();
  }

  std::array<Ratio, 2> fees{};

  std::string in_force(const std::string& name) const { return *bundle_.find(name)->content; }
  std::string local(const std::string& name) const { return read_file(directory_.path() / name); }
  void write(const std::string& name, TwoValues values) const {
    std::ofstream(directory_.path() / name) << text_with(name, values);
  }
  void restart() { local_.emplace(DataDirectory{directory_.path()}, Symbol("demo"), "", std::nullopt, FoundingProfile{}); }

  void apply(const std::string& name, TwoValues values) {
    Bundle next = bundle_;
    next.put(BundleItem::of(name, next.find(name)->file.kind, text_with(name, values)));
    record(next);
  }
  void apply_edits() {
    const LocalEdit edit = local_->edit(bundle_, log_, [](const BundleFile&) { return true; });
    record(edit.bundle);
    local_->accept(edit);
  }
  std::set<std::string> survey() {
    std::set<std::string> names;
    for (const DifferingFile& file : local_->edit(bundle_, log_, [](const BundleFile&) { return true; }).differing)
      names.insert(file.owner.name);
    local_->accept({});
    local_->rewrite_kept_profile(bundle_);
    return names;
  }

 private:
  void record(const Bundle& next) {
    bundle_ = next;
    log_.versions.emplace_back().record.files = next.files();
    Entry entry;
    entry.producer = profile_producer;
    for (const Message& command : profile_commands(read_profile_text(next.profile(), profile_name), point_)) {
      entry.events.push_back({{}, 0, command});
      if (const auto* set = get_if<SetFeeTerms>(&command))
        for (const FeeTerms& terms : set->terms) fees.at(terms.investor.empty() ? 0 : 1) = terms.rate;
    }
    point_.fold(entry);
  }

  TemporaryDirectory directory_;
  std::optional<LocalFiles> local_;
  Bundle bundle_;
  BundleLog log_;
  StartingPoint point_;
};

Ratio tenths(unsigned count) { return Ratio::parse("0." + std::to_string(count)); }

}  // namespace

TEST_CASE("A local file replaces only the version on which it is based") {
  using enum FileState;
  const std::string a = text_with(profile_name, {1, 1}), b = text_with(profile_name, {2, 1}), c = text_with(profile_name, {1, 2});
  const std::pair<FileFacts, FileState> rows[] = {
      {{a, a, b}, in_force},
      {{b, a, a}, edited},
      {{b, a, a, true}, edited},  // back to an earlier version
      {{b, a, b}, outdated},
      {{c, a, b}, conflict},
      {{b, a, std::nullopt}, conflict},
      {{b, a, std::nullopt, true}, outdated},
      {{"hash2", "hash1", "hash3"}, conflict},
      {{a + "# note\n", a, a}, edited},
      {{a + "# note\n", a, a, false, true}, in_force},
      {{b + "# note\n", a, b, false, true}, outdated},
      {{b, a, b, true, true, NamedAtStart::yes}, edited},
      {{c, a, b, false, true, NamedAtStart::yes}, edited},
      {{b, a, a, true, true, NamedAtStart::superseded}, outdated},
  };
  for (const auto& row : rows) {
    INFO("row " << &row - rows);
    CHECK(file_state(row.first) == row.second);
  }
}

TEST_CASE("After any edits, changes, rollbacks, commands and restarts, whole files run and only edited fees change") {
  using Files = std::map<std::string, TwoValues>;
  for (unsigned seed = 1; seed <= 8; ++seed) {
    std::mt19937 random(seed);
    const auto below = [&](std::size_t bound) { return static_cast<unsigned>(random() % bound); };
    FilesOfNode node;
    Files running{{profile_name, {1, 1}}, {rules_name, {1, 1}}}, on_disk = running, based_on = running;
    std::vector<Files> versions;
    TwoValues fees{1, 1};
    for (int step = 0; step < 60; ++step) {
      versions.push_back(running);
      const std::string& chosen = below(2) == 0 ? profile_name : rules_name;
      const unsigned setting = below(2);
      const unsigned value = 1 + below(3);
      const unsigned action = below(9);
      INFO("seed " << seed << ", step " << step << ", action " << action);
      if (action < 3) {
        on_disk[chosen].at(setting) = value;
        node.write(chosen, on_disk[chosen]);
      } else if (action < 5) {
        if (action == 4) node.restart();
        node.apply_edits();
        for (auto& [name, values] : running)
          if (based_on[name] == values) values = on_disk[name];
      } else if (action < 8) {
        if (action == 5) running[chosen].at(setting) = value;  // in the console
        if (action == 6) running[chosen] = on_disk[chosen];    // forced
        if (action == 7) running = versions[below(versions.size())];
        for (const auto& [name, values] : running) node.apply(name, values);
      } else {
        fees.at(setting) = 3 + value;
        node.fees.at(setting) = tenths(3 + value);
      }
      for (std::size_t at = 0; at < fees.size(); ++at)
        if (running[profile_name][at] != versions.back()[profile_name][at]) fees[at] = running[profile_name][at];
      if (on_disk[profile_name] == based_on[profile_name]) on_disk[profile_name] = running[profile_name];
      const std::set<std::string> reported = node.survey();
      for (const std::string& name : {profile_name, rules_name}) {
        if (on_disk[name] == running[name]) based_on[name] = running[name];
        REQUIRE(node.in_force(name) == text_with(name, running[name]));
        REQUIRE(node.local(name) == text_with(name, on_disk[name]));
        REQUIRE(reported.contains(name) == (on_disk[name] != running[name]));
      }
      REQUIRE(node.fees[0].text() == tenths(fees[0]).text());
      REQUIRE(node.fees[1].text() == tenths(fees[1]).text());
    }
  }
}

TEST_CASE("A profile sends only the fee terms that were edited") {
  StartingPoint point;
  point.fees.emplace().terms = read_profile_text(text_with(profile_name, {1, 1}), profile_name).fees;
  const Profile edited = read_profile_text(text_with(profile_name, {1, 2}), profile_name);
  CHECK(std::get<SetFeeTerms>(profile_commands(edited, point).back()).terms.size() == 1);
}
