// Entry filter ("damper") that suppresses entries in which a model has low confidence. It runs after the rules, which continue as
// if all their intents had been emitted. After a suppressed entry, the role stays flat until the rules change direction.
//
// Invariants
// - The emitted direction is either the rules' target or flat.
// - An exit is never suppressed. If a reversal is suppressed, its exit half is still emitted.
// - Without a prediction, or with a model in shadow mode, every intent is emitted.
// - The rate limit counts the rules' intents, including suppressed entries.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "strategy/engine/advice_book.hpp"
#include "strategy/engine/program.hpp"

namespace tally::strategy {

// The start or end of a trade that was suppressed, or that a model in shadow mode would have suppressed.
struct Missed {
  std::string role;
  ProductId product;
  int direction = 0;           // 0 marks the end of this role's last missed trade
  std::int64_t closed_at = 0;  // close time of the deciding bar
  bool live = false;           // false in shadow mode
  Symbol by;                   // short_name() of the model
};

class Damping {
 public:
  struct Counts {
    std::uint64_t withheld = 0;
    std::uint64_t would_withhold = 0;  // entries that a model in shadow mode would have suppressed
  };

  explicit Damping(std::shared_ptr<const AdviceBook> advice) : advice_(std::move(advice)) {}

  // Sets the damper from the next bar on. nullopt turns filtering off.
  void damp_by(std::optional<StrategyDamper> damper) { damper_ = std::move(damper); }
  // Sets the role's direction and the time of its last intent when filtering starts.
  void begin(const std::string& role, std::int8_t direction, std::int64_t emitted_at) {
    roles_[role] = {direction, emitted_at, false};
  }
  // In a replay, the new name may already have a later intent.
  void rename(const std::string& from, const std::string& to) {
    if (role(from).emitted_at > role(to).emitted_at) roles_[to] = role(from);
  }
  // Registers an intent from the journal, so that it is not emitted again.
  void record(const StrategyIntent& intent);

  // Filters an intent of the rules, changing it to flat if its entry is suppressed. Returns whether to emit it. The journal
  // already has all intents up to `complete_until`.
  bool lets(StrategyIntent& intent, std::int64_t complete_until = INT64_MIN);
  // Whether the role's emitted direction is neither flat nor the rules' target. This happens only if the journal has an intent
  // that the rules do not reproduce.
  bool astray(const std::string& role, int wanted, std::int64_t closed_at) const;

  const Counts& counts() const { return counts_; }
  std::int8_t said(const std::string& role) const;  // the last emitted direction
  // Missed trades since the last forget_missed(), in order.
  const std::vector<Missed>& missed() const { return missed_; }
  void forget_missed() { missed_.clear(); }

  // Visits the checkpoint state of the program's roles.
  template <class Self, class Visitor>
  static void fields(Self& self, const Program& program, Visitor& visit) {
    visit(self.counts_.withheld, self.counts_.would_withhold);
    for (const std::string& name : program.definition.roles) {
      Role role = self.role(name);
      visit(role.emitted_direction, role.emitted_at, role.entry_missed);
      if constexpr (Visitor::reads) self.roles_[name] = role;
    }
  }

 private:
  struct Role {
    std::int8_t emitted_direction = 0;
    std::int64_t emitted_at = INT64_MIN;  // close time of the last intent's bar
    bool entry_missed = false;            // the rules' latest entry was reported as Missed
  };
  Role role(const std::string& name) const;

  std::shared_ptr<const AdviceBook> advice_;  // may be null
  std::optional<StrategyDamper> damper_;
  std::map<std::string, Role> roles_;
  Counts counts_;
  std::vector<Missed> missed_;
};

// Returns the program with its damper replaced. compile() does not set the damper.
ProgramPtr with_damper(ProgramPtr program, const std::optional<StrategyDamper>& damper);

}  // namespace tally::strategy
