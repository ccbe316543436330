// Withholds openings in which a model has little confidence. It stands behind the rules, which go on as if all that they wished
// for had been said; what is withheld stays out of the market until they wish for something else.
//
// Laws
//   never against   what is said is what the rules want, or flat: never the other side, never open where they are flat
//   way out         direction 0 is never withheld; of a reversal that is withheld the closing half is said
//   no model        where nothing was advised, or by a model that is not live, everything is said
//   rate limit      it counts what the rules wished for, so that a withheld opening counts, too
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "strategy/engine/advice_book.hpp"
#include "strategy/engine/program.hpp"

namespace tally::strategy {

// An opening that was withheld, or would have been by a model that is only looked at; and when the rules were through with it.
struct Missed {
  std::string role;
  ProductId product;
  int direction = 0;           // 0: the opening of this role that was missed last is over
  std::int64_t closed_at = 0;  // of the bar that decided
  bool live = false;           // withheld
  Symbol by;                   // short_name() of the model
};

class Damping {
 public:
  struct Counts {
    std::uint64_t withheld = 0;
    std::uint64_t would_withhold = 0;  // by a model that is only looked at
  };

  explicit Damping(std::shared_ptr<const AdviceBook> advice) : advice_(std::move(advice)) {}

  // From the next bar on. Without one nothing is withheld any more.
  void damp_by(std::optional<StrategyDamper> damper) { damper_ = std::move(damper); }
  // What the role wanted when this began.
  void begin(const std::string& role, std::int8_t direction, std::int64_t said_at) { roles_[role] = {direction, said_at, false}; }
  // In a replay, the new name may already have a later intent.
  void rename(const std::string& from, const std::string& to) {
    if (role(from).said_at > role(to).said_at) roles_[to] = role(from);
  }
  // An intent of the journal: what it was about is not said again.
  void record(const StrategyIntent& said);

  // What the rules want from that bar on: made what is to be said of it. False: nothing is.
  // The journal has all intents up to `complete_until`.
  bool lets(StrategyIntent& intent, std::int64_t complete_until = INT64_MIN);
  // What was said of the role is neither what the rules want nor flat: only where the journal holds what they do not say again.
  bool astray(const std::string& role, int wanted, std::int64_t closed_at) const;

  const Counts& counts() const { return counts_; }
  std::int8_t said(const std::string& role) const;
  // What was missed since forget_missed(), in order.
  const std::vector<Missed>& missed() const { return missed_; }
  void forget_missed() { missed_.clear(); }

  // The state of roles of that program.
  template <class Self, class Visitor>
  static void fields(Self& self, const Program& program, Visitor& visit) {
    visit(self.counts_.withheld, self.counts_.would_withhold);
    for (const std::string& name : program.definition.roles) {
      Role role = self.role(name);
      visit(role.said, role.said_at, role.misses);
      if constexpr (Visitor::reads) self.roles_[name] = role;
    }
  }

 private:
  struct Role {
    std::int8_t said = 0;
    std::int64_t said_at = INT64_MIN;  // the anchor bar of the last intent
    bool misses = false;               // the opening that its rules wished for last
  };
  Role role(const std::string& name) const;

  std::shared_ptr<const AdviceBook> advice_;  // may be null
  std::optional<StrategyDamper> damper_;
  std::map<std::string, Role> roles_;
  Counts counts_;
  std::vector<Missed> missed_;
};

// The program with another damper, of which compile() knows nothing.
ProgramPtr with_damper(ProgramPtr program, const std::optional<StrategyDamper>& damper);

}  // namespace tally::strategy
