#include "app/gateway/mirror/mirrors.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <boost/json.hpp>
#include <charconv>
#include <thread>
#include <utility>

#include "files/time_text.hpp"
#include "node/core/failure.hpp"
#include "node/account/access/node_access.hpp"
#include "node/views/present_prices.hpp"

namespace tally {
namespace {

constexpr std::chrono::milliseconds between_prices{200};
constexpr std::chrono::milliseconds lock_poll_interval{1};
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

Mirrors::Mirrors(const std::filesystem::path& control_socket)
    : journal_(control_socket, answer_seconds),
      past_(journal_, DataDirectory{control_socket.parent_path()}),
      node_(control_socket),
      charts_(control_socket.parent_path()) {
  journal_.never_wait_for_leader();
}

Mirrors::ReaderLock::ReaderLock(Held& held) : held_(held), turn_(held.readers) {
  while (held_.urgent > 0) std::this_thread::sleep_for(lock_poll_interval);
  held_.mutex.lock();
  held_.being_read = true;
}

void Mirrors::ReaderLock::release() {
  if (!turn_) return;
  held_.being_read = false;
  held_.mutex.unlock();
  turn_.unlock();
}

// Locks the mirror ahead of waiting readers. It times out only while a reader holds the lock, because other threads hold it
// briefly.
std::unique_lock<std::timed_mutex> Mirrors::lock_before_readers(Held& held, Clock::time_point give_up_at) {
  std::unique_lock lock(held.mutex, std::defer_lock);
  ++held.urgent;
  while (!lock.try_lock_for(lock_poll_interval))
    if (held.being_read && Clock::now() >= give_up_at) break;
  --held.urgent;
  return lock;
}

bool Mirrors::try_with(Symbol account, std::chrono::milliseconds timeout, const std::function<void(AccountMirror&)>& use) {
  Held& held = held_of(account);
  const auto lock = lock_before_readers(held, Clock::now() + timeout);
  if (lock) use(held.mirror);
  return lock.owns_lock();
}

std::vector<Symbol> Mirrors::follow() {
  had_entries_ = false;
  for (const Symbol account : accounts()) set_barrier(account);
  const auto now = Clock::now();
  try {
    journal_.look();
  } catch (...) {
    for (const Symbol account : accounts()) held_of(account).barrier.reset();
    std::lock_guard lock(status_mutex_);
    connected_ = false;
    status_changed_.notify_all();
    throw;
  }
  const std::vector<Symbol> listed = accounts_in(journal_);
  {
    std::lock_guard lock(accounts_mutex_);
    for (const Symbol account : listed)
      if (!accounts_.contains(account))
        accounts_.emplace(account, std::make_unique<Held>(journal_, account, past_.history_of(account)));
  }
  accounts_known_ = true;
  connected_ = true;

  const bool with_prices = now - prices_received_ >= between_prices;
  if (with_prices) prices_received_ = now;
  std::vector<Symbol> moved;
  for (const Symbol account : listed)
    if (follow_account(account, now, with_prices)) moved.push_back(account);
  if (had_entries_) past_.index_soon();
  return moved;
}

// Starts a read barrier for the waiting synchronize() calls. The offset comes from the leader, because a standby node may lack
// entries that the leader has acknowledged.
void Mirrors::set_barrier(Symbol account) {
  Held& held = held_of(account);
  std::unique_lock lock(status_mutex_);
  if (held.barrier || held.requested == held.served) return;
  held.barrier = Barrier{held.requested};
  lock.unlock();
  try {
    const boost::json::object response = journal_.ask({{"op", "current"}}, std::string(account.text()));
    if (const auto* offset = response.at("reached").as_object().if_contains(account.text()))
      held.barrier->offset = offset->to_number<Offset>();
    held.barrier->confirmed = true;
  } catch (const Failure& failure) {
    spdlog::debug("console: {}", failure.what());  // the reads are marked as stale
  }
}

// Returns whether the mirror changed. A mirror that was behind counts as caught up only once it has the present prices too.
bool Mirrors::follow_account(Symbol account, Clock::time_point looked_at, bool with_prices) {
  Held& held = held_of(account);
  const Offset before = held.mirror.offset(), committed = journal_.committed(account);
  auto lock = lock_before_readers(held, Clock::time_point::max());
  const bool complete = held.mirror.follow(committed, entries_at_once);
  lock.unlock();

  const NodeStatus node = node_.latest();
  const AccountHealth* health = node.reachable ? node.health->find(account.text()) : nullptr;
  const bool has_leader = !health || !health->leader.empty();
  bool moved = held.mirror.offset() != before;
  had_entries_ = had_entries_ || moved;
  if (moved) held.prices.clear();  // apply the prices again, because a mirror that restarted has lost them
  if (!complete || (health && has_leader && !health->current())) {
    std::lock_guard status_lock(status_mutex_);
    held.status.behind = true;
    return moved;
  }

  const bool was_behind = !caught_up(account), serves = held.barrier && held.mirror.offset() >= held.barrier->offset;
  const bool needs_prices = was_behind || (serves ? held.barrier->confirmed : with_prices && has_leader);
  const auto prices = needs_prices ? new_prices(account, held) : std::nullopt;
  const bool leader_changed = std::exchange(held.had_leader, has_leader) != has_leader;
  moved = moved || was_behind || leader_changed || (prices && !prices->empty());
  std::shared_ptr<const TradingState> trading;
  if (moved) {
    lock = lock_before_readers(held, Clock::time_point::max());
    if (prices && !prices->empty()) held.mirror.see(*prices);
    trading = std::make_shared<const TradingState>(trading_state_of(held.mirror));
    lock.unlock();
  }

  std::lock_guard status_lock(status_mutex_);
  held.status = {false, looked_at, trading ? trading : held.status.trading};
  if (serves) {
    held.served = held.barrier->ticket;
    held.confirmed = held.barrier->confirmed && prices.has_value();
    held.barrier.reset();
    if (held.requested > held.served) wake_follower_();
    status_changed_.notify_all();
  }
  return moved;
}

// Returns an empty list if the prices have not changed, and nullopt if the account's leader cannot be reached.
std::optional<std::vector<MarkCaptured>> Mirrors::new_prices(Symbol account, Held& held) {
  try {
    const boost::json::object answer = journal_.ask({{"op", "prices"}}, std::string(account.text()));
    std::string text = boost::json::serialize(answer);
    if (text == held.prices) return std::vector<MarkCaptured>();
    held.prices = std::move(text);
    return prices_in(answer);
  } catch (const Failure&) {
    return std::nullopt;
  }
}

void Mirrors::on_request(std::function<void()> wake) {
  const std::lock_guard lock(status_mutex_);
  wake_follower_ = std::move(wake);
}

Freshness Mirrors::synchronize(Symbol account) {
  Held& held = held_of(account);
  const NodeStatus node = node_.latest();
  const AccountHealth* health = node.health->find(account.text());
  const bool cut_off = health && (!node.reachable || health->leader.empty());
  std::unique_lock lock(status_mutex_);
  const std::uint64_t ticket = ++held.requested;
  wake_follower_();
  status_changed_.wait_for(lock, held.status.behind || cut_off ? loading_timeout : synchronize_timeout,
                           [&] { return held.served >= ticket || !connected_; });
  if (held.served >= ticket) return held.confirmed ? Freshness::current : Freshness::last_known;
  return !held.status.behind && (cut_off || !connected_) ? Freshness::last_known : Freshness::behind;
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

bool Mirrors::caught_up(Symbol account) const { return !status(account).behind; }

MirrorStatus Mirrors::status(Symbol account) const {
  const Held& held = held_of(account);
  std::lock_guard lock(status_mutex_);
  return held.status;
}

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

}  // namespace tally
