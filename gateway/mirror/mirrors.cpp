#include "gateway/mirror/mirrors.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <charconv>
#include <utility>

#include "files/time_text.hpp"
#include "node/core/failure.hpp"
#include "node/access/node_access.hpp"
#include "node/views/present_prices.hpp"

namespace tally {
namespace {

constexpr std::chrono::milliseconds between_prices{200};
constexpr std::chrono::seconds synchronize_timeout{10};
constexpr std::chrono::seconds loading_timeout{1};  // a long journal takes minutes, and each wait occupies a worker

}  // namespace

AsOf as_of(std::string_view text) {
  if (text.empty()) return {};
  Offset offset = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), offset);
  if (error == std::errc() && end == text.data() + text.size()) return {offset, {}};
  try {
    return {{}, time_of_iso(text)};
  } catch (const TimeError&) {
    throw BadRequest("the parameter 'at' must be a journal entry number or a time such as 2024-01-02T03:04:05Z");
  }
}

std::vector<Symbol> Mirrors::follow() {
  std::uint64_t round = 0;
  bool requested = false;
  {
    std::lock_guard lock(rounds_mutex_);
    round = ++rounds_started_;
    requested = std::exchange(round_requested_, false);
  }
  try {
    journal_.look();
  } catch (...) {
    std::lock_guard lock(rounds_mutex_);
    connected_ = false;
    rounds_changed_.notify_all();
    throw;
  }
  const std::vector<Symbol> listed = accounts_in(journal_);
  {
    std::lock_guard lock(accounts_mutex_);
    for (const Symbol account : listed)
      if (auto& held = accounts_[account]; !held) held = std::make_unique<Held>(journal_, account);
  }
  accounts_known_ = true;
  connected_ = true;

  const auto now = std::chrono::steady_clock::now();
  const bool with_prices = requested || now - prices_heard_ >= between_prices;
  if (with_prices) prices_heard_ = now;
  std::vector<Symbol> moved;
  for (const Symbol account : listed)
    if (follow_account(account, round, with_prices)) moved.push_back(account);
  return moved;
}

// Returns whether the mirror changed. A mirror that was behind counts as caught up only once it has the present prices too.
bool Mirrors::follow_account(Symbol account, std::uint64_t round, bool with_prices) {
  Held& held = held_of(account);
  std::lock_guard lock(held.mutex);
  const Offset before = held.mirror.offset();
  const bool complete = held.mirror.follow(journal_.committed(account), entries_at_once);
  const bool moved = held.mirror.offset() != before;
  if (moved) held.prices.clear();  // a mirror that had to start over has lost them
  if (!complete) held.behind = true;
  if (!complete || (!with_prices && !held.behind)) return moved;

  const std::optional<bool> new_prices = hear_prices(account, held);
  std::lock_guard rounds(rounds_mutex_);
  held.behind = false;
  held.caught_up_in = round;
  held.has_leader = new_prices.has_value();
  rounds_changed_.notify_all();
  return moved || new_prices.value_or(false);
}

// Returns whether the prices changed, or nothing if the account has no leader to ask.
std::optional<bool> Mirrors::hear_prices(Symbol account, Held& held) {
  try {
    const boost::json::object answer = journal_.ask({{"op", "prices"}}, std::string(account.text()));
    std::string text = boost::json::serialize(answer);
    if (text == held.prices) return false;
    held.prices = std::move(text);
    held.mirror.see(prices_in(answer));
    return true;
  } catch (const Failure&) {
    return std::nullopt;
  }
}

void Mirrors::pause(std::chrono::milliseconds duration) {
  std::unique_lock lock(rounds_mutex_);
  rounds_changed_.wait_for(lock, duration, [this] { return round_requested_; });
}

Freshness Mirrors::synchronize(Symbol account) {
  const Held& held = held_of(account);
  std::unique_lock lock(rounds_mutex_);
  const std::uint64_t next_round = rounds_started_ + 1;
  round_requested_ = true;
  rounds_changed_.notify_all();
  // Without a leader, a round can take as long as the node's timeout, so there is little point in waiting.
  const bool slow = held.behind || !held.has_leader;
  const bool synchronized = rounds_changed_.wait_for(lock, slow ? loading_timeout : synchronize_timeout,
                                                     [&] { return held.caught_up_in >= next_round || !connected_; });
  if (held.caught_up_in >= next_round) return held.has_leader ? Freshness::current : Freshness::last_known;
  return !held.behind && (synchronized || !held.has_leader) ? Freshness::last_known : Freshness::behind;
}

Freshness Mirrors::require_loaded(Symbol account) {
  const Freshness freshness = synchronize(account);
  if (freshness == Freshness::behind)
    throw TryAgain("the console is still loading the history of account '" + std::string(account.text()) +
                   "' from the node. Try again in a moment");
  return freshness;
}

Symbol Mirrors::account_named(std::string_view name) const {
  const bool known = accounts_known_;
  for (const Symbol account : accounts())
    if (account.text() == name) return account;
  if (!known) throw TryAgain("the console has not reached the node yet. Check that tallyd is running, and try again");
  throw NotFound("account '" + std::string(name.substr(0, 64)) + "' not found. GET /v1/accounts lists the accounts");
}

bool Mirrors::caught_up(Symbol account) const { return !held_of(account).behind; }

std::vector<Symbol> Mirrors::accounts() const {
  std::lock_guard lock(accounts_mutex_);
  std::vector<Symbol> names;
  for (const auto& [name, held] : accounts_) names.push_back(name);
  return names;
}

Mirrors::Held& Mirrors::held_of(Symbol account) const {
  std::lock_guard lock(accounts_mutex_);
  const auto held = accounts_.find(account);
  if (held == accounts_.end())
    throw NotFound("account '" + std::string(account.text()) + "' not found. GET /v1/accounts lists the accounts");
  return *held->second;
}

AccountMirror& Mirrors::past_of(Symbol account, const AsOf& moment) {
  held_of(account);
  const Offset last = journal_.committed(account);
  Offset upto = moment.offset.value_or(last);
  if (moment.time) {  // the last entry of that moment, by the account's clock
    Offset from = 1;
    while (from <= upto) {
      const Offset middle = from + (upto - from) / 2;
      const auto entries = journal_.read(account, middle, 1);
      if (!entries.empty() && entries.front()->at <= *moment.time)
        from = middle + 1;
      else
        upto = middle - 1;
    }
  }
  if (upto == 0 || upto > last)
    throw NotFound("the parameter 'at' is outside the recorded history. Account " + std::string(account.text()) +
                   " has journal entries 1 to " + std::to_string(last));
  auto best = past_.end();
  for (auto one = past_.begin(); one != past_.end(); ++one)
    if ((*one)->account() == account && (*one)->offset() <= upto && (best == past_.end() || (*one)->offset() > (*best)->offset()))
      best = one;
  // One that stands far behind is left to whoever looks there: going on from it would cost as much as beginning anew.
  if (best == past_.end() || ((*best)->offset() < upto / 2 && past_.size() < past_max)) {
    if (past_.size() >= past_max) past_.pop_back();
    past_.push_front(std::make_unique<AccountMirror>(journal_, account));
  } else {
    past_.splice(past_.begin(), past_, best);
  }
  AccountMirror& mirror = *past_.front();
  if (!mirror.follow(upto))
    throw Failure("cannot read the journal up to entry " + std::to_string(upto) +
                  ". Run tally journal verify to check the journal");
  return mirror;
}

}  // namespace tally
