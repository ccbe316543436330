// Keeps the console's read-only copies (mirrors) of a node's accounts up to date. One follower thread applies new journal entries
// and prices. A reader that needs current data takes a ticket in synchronize(), and waits until the follower has served it.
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

constexpr std::chrono::milliseconds price_poll_interval{200};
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
    : journal_(control_socket, node_timeout_seconds),
      past_(journal_, DataDirectory{control_socket.parent_path()}),
      node_(control_socket),
      charts_(control_socket.parent_path()) {
  journal_.never_wait_for_leader();
}

Mirrors::ReaderLock::ReaderLock(GuardedMirror& guarded) : guarded_(guarded), queue_lock_(guarded.reader_queue) {
  while (guarded_.priority_waiters > 0) std::this_thread::sleep_for(lock_poll_interval);
  guarded_.mutex.lock();
  guarded_.being_read = true;
}

void Mirrors::ReaderLock::release() {
  if (!queue_lock_) return;
  guarded_.being_read = false;
  guarded_.mutex.unlock();
  queue_lock_.unlock();
}

// Locks the mirror ahead of waiting readers. It times out only while a reader holds the lock, because other threads hold it
// briefly.
std::unique_lock<std::timed_mutex> Mirrors::lock_before_readers(GuardedMirror& guarded, Clock::time_point give_up_at) {
  std::unique_lock lock(guarded.mutex, std::defer_lock);
  ++guarded.priority_waiters;
  while (!lock.try_lock_for(lock_poll_interval))
    if (guarded.being_read && Clock::now() >= give_up_at) break;
  --guarded.priority_waiters;
  return lock;
}

bool Mirrors::try_with(Symbol account, std::chrono::milliseconds timeout, const std::function<void(AccountMirror&)>& use) {
  GuardedMirror& guarded = guarded_mirror(account);
  const auto lock = lock_before_readers(guarded, Clock::now() + timeout);
  if (lock) use(guarded.mirror);
  return lock.owns_lock();
}

std::vector<Symbol> Mirrors::follow() {
  had_entries_ = false;
  for (const Symbol account : accounts()) set_barrier(account);
  const auto now = Clock::now();
  try {
    journal_.look();
  } catch (...) {
    for (const Symbol account : accounts()) guarded_mirror(account).barrier.reset();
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
        accounts_.emplace(account, std::make_unique<GuardedMirror>(journal_, account, past_.history_of(account)));
  }
  accounts_known_ = true;
  connected_ = true;

  const bool with_prices = now - prices_received_ >= price_poll_interval;
  if (with_prices) prices_received_ = now;
  std::vector<Symbol> changed;
  for (const Symbol account : listed)
    if (follow_account(account, now, with_prices)) changed.push_back(account);
  if (had_entries_) past_.index_soon();
  return changed;
}

// Starts a read barrier for the waiting synchronize() calls. The offset comes from the leader, because a standby node may lack
// entries that the leader has acknowledged.
void Mirrors::set_barrier(Symbol account) {
  GuardedMirror& guarded = guarded_mirror(account);
  std::unique_lock lock(status_mutex_);
  if (guarded.barrier || guarded.last_ticket == guarded.last_served_ticket) return;
  guarded.barrier = Barrier{guarded.last_ticket};
  lock.unlock();
  try {
    const boost::json::object response = journal_.ask({{"op", "current"}}, std::string(account.text()));
    if (const auto* offset = response.at("reached").as_object().if_contains(account.text()))
      guarded.barrier->offset = offset->to_number<Offset>();
    guarded.barrier->confirmed = true;
  } catch (const Failure& failure) {
    spdlog::debug("console: {}", failure.what());  // the reads are marked as stale
  }
}

// Returns whether the mirror changed. A mirror that was behind counts as caught up only once it has the present prices too.
bool Mirrors::follow_account(Symbol account, Clock::time_point polled_at, bool with_prices) {
  GuardedMirror& guarded = guarded_mirror(account);
  const Offset before = guarded.mirror.offset(), committed = journal_.committed(account);
  auto lock = lock_before_readers(guarded, Clock::time_point::max());
  const bool complete = guarded.mirror.follow(committed, entries_per_batch);
  lock.unlock();

  const NodeStatus node = node_.latest();
  const AccountHealth* health = node.reachable ? node.health->find(account.text()) : nullptr;
  const bool has_leader = !health || !health->leader.empty();
  bool changed = guarded.mirror.offset() != before;
  had_entries_ = had_entries_ || changed;
  if (changed) guarded.prices.clear();  // apply the prices again, because a mirror that restarted has lost them
  if (!complete || (health && has_leader && !health->current())) {
    std::lock_guard status_lock(status_mutex_);
    guarded.status.behind = true;
    return changed;
  }

  const bool was_behind = !caught_up(account),
             barrier_reached = guarded.barrier && guarded.mirror.offset() >= guarded.barrier->offset;
  const bool needs_prices = was_behind || (barrier_reached ? guarded.barrier->confirmed : with_prices && has_leader);
  const auto prices = needs_prices ? new_prices(account, guarded) : std::nullopt;
  const bool leader_changed = std::exchange(guarded.had_leader, has_leader) != has_leader;
  changed = changed || was_behind || leader_changed || (prices && !prices->empty());
  std::shared_ptr<const TradingState> trading;
  if (changed) {
    lock = lock_before_readers(guarded, Clock::time_point::max());
    if (prices && !prices->empty()) guarded.mirror.see(*prices);
    trading = std::make_shared<const TradingState>(trading_state_of(guarded.mirror));
    lock.unlock();
  }

  std::lock_guard status_lock(status_mutex_);
  guarded.status = {false, polled_at, trading ? trading : guarded.status.trading};
  if (barrier_reached) {
    guarded.last_served_ticket = guarded.barrier->ticket;
    guarded.confirmed = guarded.barrier->confirmed && prices.has_value();
    guarded.barrier.reset();
    if (guarded.last_ticket > guarded.last_served_ticket) wake_follower_();
    status_changed_.notify_all();
  }
  return changed;
}

// Returns an empty list if the prices have not changed, and nullopt if the account's leader cannot be reached.
std::optional<std::vector<MarkCaptured>> Mirrors::new_prices(Symbol account, GuardedMirror& guarded) {
  try {
    const boost::json::object answer = journal_.ask({{"op", "prices"}}, std::string(account.text()));
    std::string text = boost::json::serialize(answer);
    if (text == guarded.prices) return std::vector<MarkCaptured>();
    guarded.prices = std::move(text);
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
  GuardedMirror& guarded = guarded_mirror(account);
  const NodeStatus node = node_.latest();
  const AccountHealth* health = node.health->find(account.text());
  const bool leader_unreachable = health && (!node.reachable || health->leader.empty());
  std::unique_lock lock(status_mutex_);
  const std::uint64_t ticket = ++guarded.last_ticket;
  wake_follower_();
  status_changed_.wait_for(lock, guarded.status.behind || leader_unreachable ? loading_timeout : synchronize_timeout,
                           [&] { return guarded.last_served_ticket >= ticket || !connected_; });
  if (guarded.last_served_ticket >= ticket) return guarded.confirmed ? Freshness::current : Freshness::last_known;
  return !guarded.status.behind && (leader_unreachable || !connected_) ? Freshness::last_known : Freshness::behind;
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
  const GuardedMirror& guarded = guarded_mirror(account);
  std::lock_guard lock(status_mutex_);
  return guarded.status;
}

std::vector<Symbol> Mirrors::accounts() const {
  std::lock_guard lock(accounts_mutex_);
  std::vector<Symbol> names;
  for (const auto& [name, guarded] : accounts_) names.push_back(name);
  return names;
}

Mirrors::GuardedMirror& Mirrors::guarded_mirror(Symbol account) const {
  std::lock_guard lock(accounts_mutex_);
  const auto guarded = accounts_.find(account);
  if (guarded == accounts_.end())
    throw NotFound("account '" + std::string(account.text()) + "' not found. GET /v1/accounts lists the accounts");
  return *guarded->second;
}

}  // namespace tally
