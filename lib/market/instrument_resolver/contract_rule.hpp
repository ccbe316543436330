// Contract selection and rolling, for a strategy that names an underlying and a rule instead of a product. At any time, a rule
// selects one contract or gives the reason why none qualifies. It does no I/O: chains are passed in or come from a callback.
//
// A contract is never selected on its last trading day. The next contract takes over at the start of that day, so that no
// position is left in a contract that can no longer be traded.
#pragma once

#include <functional>
#include <map>

#include "market/calendar/zone.hpp"
#include "market/instrument_resolver/facts.hpp"
#include "messages/configuration.hpp"

namespace tally::instruments {

class ContractRule {
 public:
  // `text` is the rule as the user wrote it, for display. `zone` is the exchange's time zone, which defines the day boundaries.
  ContractRule(std::string underlying, std::string text, Zone zone, Holidays holidays)
      : underlying_(std::move(underlying)), text_(std::move(text)), zone_(zone), holidays_(std::move(holidays)) {}
  virtual ~ContractRule() = default;

  // Returns the contract that the rule selects for trading at `at`.
  virtual Answer meant(Time at) const = 0;
  // Whether a held contract should be kept at `at`. If not, meant() returns the contract to roll to.
  virtual bool stays(std::string_view contract, Time at) const = 0;
  // The selected contract, whose bars the strategy reads if it has no bars of the underlying. Always nullopt for options.
  virtual std::optional<std::string> read_at(Time) const { return std::nullopt; }
  // Whether `at` is on or after the contract's last trading day.
  bool ends(std::string_view contract, Time at) const;

  // The contract's kind, strike and expiry, as its name specifies them. It expires at the end of its last trading day.
  ContractTerms terms_of(std::string_view contract) const;

  const std::string& text() const { return text_; }
  const Zone& zone() const { return zone_; }
  const Holidays& holidays() const { return holidays_; }

 protected:
  Day today(Time at) const { return zone_.day_number(at.ns); }
  Day expiry_of(std::string_view contract) const;  // parsed from the contract's name
  bool ends_on(Day expiry, Day today) const { return last_trading_day(expiry, holidays_) <= today; }

  std::string underlying_, text_;
  Zone zone_;
  Holidays holidays_;
};

// Selects a futures contract for each day. The selection never returns to an earlier contract, whether or not a position is held.
// The strategy therefore reads the bars of the same contract that it trades.
class FutureContracts final : public ContractRule {
 public:
  // A day without a chain, such as a Sunday, uses the latest earlier chain if that is at most this many days old.
  static constexpr Day chain_days_max = 4;

  // `chains` has one chain per day, in any order.
  FutureContracts(std::string underlying, std::string text, FutureRule rule, Zone zone, Holidays holidays,
                  std::vector<FutureChain> chains);
  FutureContracts(const FutureContracts&) = delete;

  Answer meant(Time at) const override;
  bool stays(std::string_view contract, Time at) const override;
  std::optional<std::string> read_at(Time at) const override;

 private:
  struct DaySelection {
    const FutureChain* chain = nullptr;
    std::optional<Day> held;  // expiry of the previous front contract, before the rule's `behind` offset is applied
    std::optional<std::string> name;
  };
  FutureChain chain_on(const DaySelection& selected, Day today) const;
  FutureResolution resolve_on(const DaySelection& selected, Day today) const;

  FutureRule rule_;
  std::map<Day, FutureChain> chains_;
  std::map<Day, DaySelection> days_;  // from the first chain's day until chain_days_max after the last
};

// Selects an option at each entry. It is held until the rule's `roll` days before expiry, however the underlying moves.
class OptionContracts final : public ContractRule {
 public:
  using ChainAt = std::function<OptionChain(Time)>;
  OptionContracts(std::string underlying, std::string text, OptionRule rule, Zone zone, Holidays holidays, ChainAt chain)
      : ContractRule(std::move(underlying), std::move(text), zone, std::move(holidays)), rule_(rule), chain_(std::move(chain)) {}

  Answer meant(Time at) const override;
  bool stays(std::string_view contract, Time at) const override;

 private:
  OptionRule rule_;
  ChainAt chain_;
};

}  // namespace tally::instruments
