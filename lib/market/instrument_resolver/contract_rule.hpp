// What a strategy's role means that is bound to an underlying and a rule: one contract at a moment, or none with the reason.
// Pure; chains are given, or asked for.
//
// A contract is not meant on its last day of trading: from that day's beginning on the next one is, so nobody is left with what
// cannot be traded any more.
#pragma once

#include <functional>
#include <map>

#include "market/calendar/zone.hpp"
#include "market/instrument_resolver/facts.hpp"
#include "messages/configuration.hpp"

namespace tally::instruments {

class ContractRule {
 public:
  // `text`: the rule as it was asked, for a person. `zone`: the exchange's, whose days count.
  ContractRule(std::string underlying, std::string text, Zone zone, Holidays holidays)
      : underlying_(std::move(underlying)), text_(std::move(text)), zone_(zone), holidays_(std::move(holidays)) {}
  virtual ~ContractRule() = default;

  // What is to be traded at that moment.
  virtual Answer meant(Time at) const = 0;
  // Whether a contract that is held is still to be held then. Where not, meant() says what instead.
  virtual bool stays(std::string_view contract, Time at) const = 0;
  // The contract whose bars rules read where they read none of the underlying itself: that which is meant. None of options.
  virtual std::optional<std::string> read_at(Time) const { return std::nullopt; }
  // Whether it trades for the last time on that day, or does not trade any more.
  bool ends(std::string_view contract, Time at) const;

  // The contract's kind, strike and expiry, as its name specifies them. It expires at the end of its last trading day.
  ContractTerms terms_of(std::string_view contract) const;

  const std::string& text() const { return text_; }
  const Zone& zone() const { return zone_; }
  const Holidays& holidays() const { return holidays_; }

 protected:
  Day today(Time at) const { return zone_.day_number(at.ns); }
  Day expiry_of(std::string_view contract) const;  // as its name says it
  bool ends_on(Day expiry, Day today) const { return last_trading_day(expiry, holidays_) <= today; }

  std::string underlying_, text_;
  Zone zone_;
  Holidays holidays_;
};

// The futures of a chain, day by day. What is meant is never an earlier contract than the day before, whether one is held or not:
// so the bars that rules read and the contract that is traded are the same.
class FutureContracts final : public ContractRule {
 public:
  // On a day without a chain, such as a Sunday, that of the days before counts, if it is no older than this.
  static constexpr Day chain_days_max = 4;

  // `chains`: one a day, in any order.
  FutureContracts(std::string underlying, std::string text, FutureRule rule, Zone zone, Holidays holidays,
                  std::vector<FutureChain> chains);
  FutureContracts(const FutureContracts&) = delete;

  Answer meant(Time at) const override;
  bool stays(std::string_view contract, Time at) const override;
  std::optional<std::string> read_at(Time at) const override;

 private:
  struct DayMeant {
    const FutureChain* chain = nullptr;
    std::optional<Day> held;  // what was meant before, before `behind` is counted
    std::optional<std::string> name;
  };
  FutureChain chain_on(const DayMeant& meant, Day today) const;
  FutureResolution resolve_on(const DayMeant& meant, Day today) const;

  FutureRule rule_;
  std::map<Day, FutureChain> chains_;
  std::map<Day, DayMeant> days_;  // from the first chain on, until the last is too old
};

// One option at each opening: what is held stays until the rule's `roll` days before its expiry, wherever the underlying goes.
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
