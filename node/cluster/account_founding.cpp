// Creates accounts on this node from the account directory, the replicated log that lists the cluster's accounts.
#include "node/cluster/account_founding.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <boost/json.hpp>
#include <thread>
#include <utility>

#include "messages/formats.hpp"
#include "node/cluster/cluster_accounts.hpp"
#include "node/cluster/hosted_account.hpp"
#include "node/cluster/leader_calls.hpp"
#include "node/config/profile.hpp"
#include "persistence/atomic_file.hpp"
#include "persistence/private_directory.hpp"

namespace tally {
namespace {

using namespace std::chrono_literals;

constexpr auto directory_row_timeout = 5s;

}  // namespace

void AccountFounding::follow() {
  directory_.follow([this](const DirectoryRow& row) { register_account(row); });
}

// Creates the account's profile, log and host object, in that order. Each step is idempotent, so the next start completes an
// interrupted attempt.
void AccountFounding::register_account(const DirectoryRow& row) {
  const auto file = data_.account_profile(row.account);
  if (!std::filesystem::exists(file)) {  // keep an existing file, because the operator may have edited it
    make_private_directory(data_.accounts());
    write_file_atomically(file, row.profile);
  }
  const bool is_initial_member =
      std::any_of(row.members.begin(), row.members.end(), [&](const auto& member) { return member.id == journal_.self(); });
  if (is_initial_member) journal_.found(row.account, row.generation, row.members);
  accounts_.add(row.account, host_(row.account));
  spdlog::info("{}: account registered on this node", row.account.text());
}

void AccountFounding::record_format() {
  if (directory_.format() == 0 || directory_.format() >= newest_format || leaderships_.term(AccountDirectory::shard()) == 0)
    return;
  directory_.raise(newest_format);
  spdlog::info("the cluster now writes journal format {}, which earlier versions cannot read", newest_format);
}

// Adds the accounts given to `tally cluster init`, once this node leads the directory.
void AccountFounding::found_given(const std::optional<std::vector<std::string>>& given) {
  if ((initial_accounts_listed_ && pending_accounts_.empty()) || leaderships_.term(AccountDirectory::shard()) == 0) return;
  if (journal_.end(AccountDirectory::shard()) == 0) directory_.raise(newest_format);
  if (!std::exchange(initial_accounts_listed_, true)) {
    if (!given && accounts_.names().empty()) pending_accounts_ = accounts_kept(data_);
    if (given)
      for (const std::string& account : *given) pending_accounts_.emplace_back(account);
  }
  for (; !pending_accounts_.empty(); pending_accounts_.erase(pending_accounts_.begin()))
    if (const Symbol account = pending_accounts_.front(); !accounts_.find(account))
      directory_.add(account, read_file(data_.account_profile(account)));
}

AccountFounding::Added AccountFounding::add(const std::string& profile, const LeaderCalls& leaders) const {
  const Profile read = read_profile_text(profile, "the profile");
  if (read.venue_reach.address.empty())
    throw BadRequest("an account in a cluster needs an external venue. Set venue.address in the profile");
  const Symbol account = read.account.account.symbol();
  const bool added =
      leaders.run(AccountDirectory::shard(), "account_add", {{"op", "account_add"}, {"profile", profile}}).at("added").as_bool();
  const auto until = std::chrono::steady_clock::now() + directory_row_timeout;
  while (!accounts_.find(account)) {
    if (std::chrono::steady_clock::now() > until)
      throw Failure("account '" + std::string(account.text()) +
                    "' was added, but has not reached this node yet. Check with tally cluster account list");
    std::this_thread::sleep_for(20ms);
  }
  return {account, added};
}

bool AccountFounding::add_here(const std::string& profile) const {
  const Symbol account = read_profile_text(profile, "the profile").account.account.symbol();
  if (leaderships_.term(AccountDirectory::shard()) == 0) throw no_leader(AccountDirectory::shard());
  return directory_.add(account, profile);
}

}  // namespace tally
