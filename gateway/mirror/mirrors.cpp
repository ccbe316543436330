#include "gateway/mirror/mirrors.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <charconv>

#include "files/time_text.hpp"
#include "node/core/failure.hpp"
#include "node/access/node_access.hpp"
#include "node/views/present_prices.hpp"

namespace tally {
namespace {

constexpr std::chrono::milliseconds between_prices{200};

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
  try {
    journal_.look();
    connected_ = true;
  } catch (...) {
    connected_ = false;
    throw;
  }
  const auto now = std::chrono::steady_clock::now();
  const bool prices = now - prices_heard_ >= between_prices;
  if (prices) prices_heard_ = now;
  std::vector<Symbol> moved;
  for (const Symbol account : accounts_in(journal_)) {
    Held* held = nullptr;
    {
      std::lock_guard lock(accounts_mutex_);
      auto& there = accounts_[account];
      if (!there) there = std::make_unique<Held>(journal_, account);
      held = there.get();
    }
    std::lock_guard lock(held->mutex);
    const Offset before = held->mirror.offset();
    held->behind = !held->mirror.follow(journal_.committed(account), entries_at_once);
    const bool new_prices = prices && !held->behind && hear_prices(account, *held);
    if (new_prices || held->mirror.offset() != before) moved.push_back(account);
  }
  return moved;
}

bool Mirrors::hear_prices(Symbol account, Held& held) {
  try {
    const boost::json::object answer = journal_.ask({{"op", "prices"}}, std::string(account.text()));
    std::string text = boost::json::serialize(answer);
    if (text == held.prices) return false;
    held.prices = std::move(text);
    held.mirror.see(prices_in(answer));
    return true;
  } catch (const Failure&) {  // nobody leads it at the moment: its own log's prices have to do
    return false;
  }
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
  if (held == accounts_.end()) throw NotFound("account '" + std::string(account.text()) + "' not found");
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
    throw NotFound("no journal entry at the requested point. Account " + std::string(account.text()) + " has entries 1 to " +
                   std::to_string(last));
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
  if (!mirror.follow(upto)) throw Failure("cannot read the journal up to entry " + std::to_string(upto));
  return mirror;
}

}  // namespace tally
