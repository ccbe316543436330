// The shard of a simulated venue in a process of its own: what an AccountNode has embedded, without the account.
#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <mutex>
#include <span>

#include "market/boundary/possible.hpp"
#include "actors/host/live/node.hpp"
#include "node/config/profile.hpp"
#include "node/venue/served_venue.hpp"

namespace tally {

class VenueNode final : public ServedVenue {
 public:
  // Recovers the shard and configures it where the profile differs from what was recorded. Throws ProfileError where the journal
  // is not this venue's.
  VenueNode(const Profile& profile, std::shared_ptr<Journal> journal);
  VenueNode(const VenueNode&) = delete;
  VenueNode& operator=(const VenueNode&) = delete;

  // An order, a cancel or a question. `done` comes when its cascade is durable.
  void take(Message message, const std::string& producer, Done done) override;

  // Bars that closed at one time, at most one a product: they are traded on, and are what time it is on a clock of bars. Where
  // one cannot be (market/boundary/possible.hpp) all are refused.
  void show(std::span<const BarObserved> bars, const std::string& source, Done done) override;

  // The parts of a time step (lock_step.hpp). expect() returns whether the bars are valid, and one of them is new. Until their
  // close, a clock of bars then follows the times of the accounts' orders.
  bool expect(std::span<const BarObserved> bars);
  void open(std::span<const BarObserved> bars, std::span<const BarQuoted> quotes, Time at);
  void match(std::span<const BarObserved> bars, std::span<const BarQuoted> quotes, const std::string& source, Done done);
  bool has_live_clock() const { return time_->mode() == TimeAuthority::Mode::live; }

  // The newest bar of each product.
  std::vector<BarObserved> newest_bars() const override;
  // Orders of the account that the venue works, as of its last step.
  std::vector<OrderCommanded> working_orders(AccountId account) override;
  // Its inputs are what accounts said; what it decided are its reports.
  bool is_report(const Event& event) const override;

  Offset end() const override { return journal_->committed(shard_); }
  const Journal& journal() const override { return *journal_; }
  Symbol shard() const override { return shard_; }
  Time now() const override { return time_->now(); }
  bool simulated() const override { return true; }
  VenueTraits traits() const override { return traits_; }
  void settle() override { node_->settle(); }

 private:
  boundary::Context ground() const;
  void remember(std::span<const BarObserved> bars);

  const std::vector<ProductDefined> products_;
  const VenueTraits traits_;
  Symbol shard_;
  std::shared_ptr<Journal> journal_;
  std::shared_ptr<TimeAuthority> time_;
  mutable std::mutex mutex_;
  std::map<ProductId, BarObserved> newest_;
  std::atomic<std::int64_t> next_close_ns_{0};
  std::unique_ptr<Node> node_;  // last: its destructor stops the actors that call the others
};

}  // namespace tally
