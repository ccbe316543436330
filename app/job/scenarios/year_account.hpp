// The account of the scenario `year`: two investors who are long and two who are short, and a broker that sees only their sum.
#pragma once

#include <array>

#include "app/job/scenarios/play.hpp"

namespace tally::scenario {

class YearAccount {
 public:
  using Amounts = std::map<std::string, Money>;  // by investor
  static constexpr std::array<const char*, 4> investors{"ann", "bob", "cy", "dee"};

  explicit YearAccount(Play& play);

  void define(ProductDefined product, const char* price);
  void quote(const char* product, const char* price);
  // Subscribes each investor and enters the position: ann and bob buy, cy and dee sell. `capital` is in the order of `investors`.
  void open(const char* product, std::array<std::int64_t, 4> capital);
  void close(const char* product);
  // Moves to 15:00 UTC on a date of the scenario's year, such as "03-14".
  void go_to(const char* date);
  Time time_on(const char* date) const;

  // Submits a command, lets the broker fill the orders that follow, and starts a new step.
  void submit(Message command);
  void book(AccountFact fact);
  IdempotencyKey fresh_key() { return IdempotencyKey("year-" + std::to_string(++keys_)); }

  Quantity position(const char* investor, const char* product) const;  // over all of the investor's subscriptions
  Quantity net_position(const char* product) const;
  Amounts per_position(const char* product, const char* amount) const;  // each investor's position x amount
  // Each investor's change in cash, receivables and payables from facts (corporate actions and non-trade payments) of this kind.
  // It covers the time since the last command, or the whole year.
  Amounts booked(FactKind kind, bool whole_year = false) const;
  Money cash_in_books(const std::string& currency = {}) const;

  // The broker's balances by currency. The scenario adds the amounts of facts, which it computes from the net position.
  std::map<std::string, Money> broker_cash;
  std::uint64_t orders_caused_by_facts = 0;

 private:
  void process_venue_requests();
  void fill(const OrderCommanded& order);
  template <class Visit>
  void for_each_event(Offset from, Visit visit) const;

  Play& play_;
  Stage& stage_;
  std::map<ProductId, ProductDefined> products_;
  std::uint64_t keys_ = 0;
  Offset step_start_ = 1;
};

Money total_of(const YearAccount::Amounts& amounts);
std::string amounts_text(const YearAccount::Amounts& amounts);  // "ann +150.00, cy -75.00"

}  // namespace tally::scenario
