// Random steps of the accounting simulation that correct the books: backdated transfers, postings of accrued costs, and undos.
//
// To check an undo, two copies of the account run through the same days. In one, an operator makes a mistake at the start and
// undoes it at the end. The other is the control.
#include "tests/system/account_simulation/undo_generators.hpp"

#include "actors/subscription/subscription.hpp"
#include "actors/treasury/bookings/booking_folds.hpp"
#include "actors/treasury/treasury.hpp"
#include "actors/treasury/valuation.hpp"
#include "market/calendar/zone.hpp"
#include "node/storage/shard_reading.hpp"
#include "tests/system/account_simulation/generators.hpp"
#include "tests/system/account_simulation/late_bounds.hpp"

namespace tally::account_simulation {
namespace undo_steps {
namespace {

constexpr std::string_view undo_invariant = "a mistake and its undo leave everybody as they were";

AdvanceTransfer approval_of(const Transfer& transfer, const IdempotencyKey& key) {
  return {key, OperatorId("second"), transfer.number, TransferAction::approve, transfer.amount, transfer.payee};
}

class AccountCopy {
 public:
  explicit AccountCopy(AccountingWorld& world)
      : world_(world), reading_(world.journal(), universe().account.symbol(), ShardReading::FromNothing{}), now_(world.now()) {
    reading_.restore(world.node().snapshot());
  }

  const TreasuryState& treasury() { return reading_.state<Treasury>(universe().account.symbol()); }
  ShardReading& states() { return reading_; }
  IdempotencyKey key() { return world_.next_key(); }
  Time now() const { return now_; }
  const CostHistory& costs() const { return costs_; }

  // Approves the input if necessary, and returns its denial.
  std::optional<CommandDenied> submit(Message input) {
    const bool confirms_cash = std::holds_alternative<WithdrawFunds>(input);  // no other payout may make the copies differ
    std::optional<CommandDenied> denial;
    for (std::vector<Message> inputs{std::move(input)}; !inputs.empty();)
      for (const Entry& entry : reading_.try_out(std::exchange(inputs, {}), now_))
        for (const Event& event : entry.events) {
          costs_.on_event(event.body);
          if (const auto* denied = get_if<CommandDenied>(&event.body)) denial = *denied;
          if (const auto* check = get_if<VenueStateRequested>(&event.body);
              check && confirms_cash && check->cause == "withdrawal")
            inputs.emplace_back(ReconciliationCompleted{check->request, true});  // a copy has no broker
          if (const auto* failed = get_if<EntityStopped>(&event.body))
            violate(undo_invariant, text_of(failed->entity), failed->cause);
          if (const auto* step = get_if<TransferUpdated>(&event.body); step && step->transfer.status == TransferStatus::requested)
            inputs.emplace_back(approval_of(step->transfer, key()));
        }
    return denial;
  }

  void end_day() {
    if (!treasury().day_end) return;
    now_ = std::max(now_, *treasury().day_end);
    submit(DeadlineReached{{EntityKind::treasury, universe().account.symbol()}, "day", *treasury().day_end});
  }

 private:
  AccountingWorld& world_;
  ShardReading reading_;
  Time now_;
  CostHistory costs_;
};

AccountFact mistaken_fact(const SubscriptionBook& book, Time now, Random& random) {
  static constexpr std::array kinds{FactKind::split,    FactKind::split,          FactKind::delisting, FactKind::cash_offer,
                                    FactKind::spin_off, FactKind::share_exchange, FactKind::dividend};
  AccountFact fact{random.one_of(kinds), now, book.product};
  if (fact.kind == FactKind::dividend) fact.per_unit = Money::parse("3.2175");
  if (fact.kind == FactKind::cash_offer) fact.price = Price::parse("61.37");
  if (!has_share_ratio(fact.kind)) return fact;
  fact.new_shares = 1 + random.below(10);
  fact.old_shares = 1 + random.below(10);
  if (fact.kind != FactKind::split) fact.into = book.product == acme ? beta_share : acme;
  if (fact.kind == FactKind::spin_off) fact.rate = Ratio::parse("0.3");
  return fact;
}

// Creates a drift (reconciliation break). Returns the command that assigns it, which is the mistake. The control has no drift,
// because an open one would defer its fees.
Message mistaken_assignment(const SubscriptionBook& book, AccountCopy& mistaken, AccountCopy& control, Random& random) {
  const Quantity quantity = Quantity::whole(random.below(7) - 3);
  const Price price = mark_of(control.treasury(), book);
  const Money amount = quantity == Quantity{} ? Money::whole(-17) : Money{};
  mistaken.submit(
      VenueFactReported{ExecutionId("mistake"), {}, book.product, quantity, price, amount, "", "transfer", mistaken.now()});
  const auto& drifts = mistaken.treasury().drifts;
  return ResolveDrift{mistaken.key(), universe().operator_name, drifts.empty() ? 0 : drifts.rbegin()->first,
                      "a guess",      book.subscription,        quantity == Quantity{} ? std::nullopt : std::optional(price)};
}

Message some_mistake(AccountCopy& mistaken, AccountCopy& control, Random& random) {
  const SubscriptionBook book = random.one_of(control.treasury().subscriptions);
  const InvestorId investor = control.treasury().accounts[book.investor].investor;
  const Money amount = Money::whole(1 + random.below(9'000));
  const std::int64_t choice = random.below(8);
  if (choice == 0) return DepositFunds{mistaken.key(), investor, amount};
  if (choice == 1) return ChargeFees{mistaken.key(), universe().operator_name};
  if (choice == 2) return mistaken_assignment(book, mistaken, control, random);
  if (choice > 3) return BookFact{mistaken.key(), universe().operator_name, mistaken_fact(book, mistaken.now(), random)};
  WithdrawFunds withdrawal{mistaken.key(), investor, amount};
  withdrawal.by = universe().operator_name;
  return withdrawal;
}

void compare_subscriptions(AccountCopy& undone, AccountCopy& control, const std::string& name) {
  undone.states().for_each<Subscription>([&](Symbol key, const Subscription::State& actual) {
    const Subscription::State& expected = control.states().state<Subscription>(key);
    if (actual.position != expected.position || actual.lots != expected.lots || actual.ended != expected.ended)
      violate(undo_invariant, "after", name, SubscriptionId(key), "has other lots, and holds", actual.position, "of",
              expected.position);
    if (actual.realized != expected.realized || actual.fees != expected.fees)
      violate(undo_invariant, "after", name, SubscriptionId(key), "has realized", actual.realized, "instead of",
              expected.realized);
  });
}

// Returns each investor's equity, high-water marks and hurdle, by description. The equity ignores accrued profit-based fees,
// because they depend on the time of the last assessment. A mistake may end or cause a hold, so that one copy charges an
// investor's fees while the other defers them. That investor's marks must then differ, and their equity after all fees must not.
std::map<std::string, Money> investor_figures(AccountCopy& account, const TreasuryState& other_copy) {
  const TreasuryState& treasury = account.treasury();
  std::map<std::string, Money> figures;
  const auto equity = [&](InvestorId investor) -> Money& { return figures["the equity of " + std::string(investor.text())]; };
  for (const auto& [investor, index] : treasury.account_index) equity(investor) += equity_of(treasury, index);
  for (const auto& [investor, fees] : treasury.fees.balances)
    for (const FeeLine& line : fees.lines) {
      if (treasury.fees.delayed.contains(investor) != other_copy.fees.delayed.contains(investor)) break;
      const FeeBalance& fee = line.balance;
      const bool is_management = fee.kind == FactKind::management_fee;
      const Money accrued = is_management ? Money{} : whole_units(fee.accrued, one_cent).whole;
      equity(investor) += accrued;
      equity(fee.recipient) -= accrued;
      Money& mark = figures[sentence("the high-water mark of", investor, fee.source)];
      mark += fee.high_water_mark;
      figures[sentence("the hurdle of", investor)] += fee.accrued_hurdle();
      if (fee.kind != FactKind::provider_share) continue;
      // A booking and its undo may move a cent from a subscription to the buffer, or pay a fee from the free cash. The
      // provider's mark must change by as much as the subscriptions' equity before unpaid fees.
      for (const auto& [place, payable] : fees.payables)
        if (!place.second.empty() && treasury.book_of(place.second).source == fee.source) mark -= payable;
      for (const SubscriptionId subscription : treasury.accounts[treasury.account_index.at(investor)].subscriptions)
        if (const SubscriptionBook& book = treasury.book_of(subscription); book.source == fee.source)
          mark -= tally::equity(stake_of(treasury, book), mark_of(treasury, book));
    }
  return figures;
}

void undo_a_mistake(AccountingWorld& world, Random& random) {
  world.fill_and_deliver();
  world.publish_all_prices();
  world.reconcile();
  if (!world.is_idle() || world.oracle().subscriptions().empty()) return;
  AccountCopy mistaken(world), control(world);
  const std::uint64_t serial = mistaken.treasury().bookings.count + 1;
  if (mistaken.submit(some_mistake(mistaken, control, random)) || mistaken.treasury().bookings.count != serial) return;
  const BookingId id = mistaken.treasury().bookings.kept.at(serial).id;
  const std::string name = booking_name(id);
  const std::int64_t days = random.below(3);
  Money fee_interest;
  for (std::int64_t day = 0; day < days; ++day) {
    fee_interest += daily_interest_on_fees(control.treasury(), mistaken.costs(), control.costs());
    for (AccountCopy* copy : {&mistaken, &control}) copy->end_day();
  }

  const ReverseBooking undo{world.next_key(), universe().operator_name, id.kind, id.number, "a mistake"};
  world.log().record_input(undo);
  world.log().record_event({{}, 0, undo});
  if (const auto denied = mistaken.submit(undo)) {
    // The fees of a closed recipient are paid out by themselves.
    if (denied->rule == Code::PAID_OUT && mistaken.treasury().leavers.contains(FeeChecks::recipient())) return;
    if (denied->rule == Code::TOO_MANY_TRANSFERS && mistaken.treasury().bookings.held.size() == bookings_held_max) return;
    if (mistaken.treasury().bookings.count == serial) violate("the newest booking can be undone", name, denied->reason);
    return;
  }
  compare_subscriptions(mistaken, control, name);
  // Each day's interest and fees are rounded. A converted price is rounded to 1e-9. A fee is refunded without interest.
  const Money tolerance = fraction_of(one_cent, 1 + 300 * days, 100) + fee_interest;
  std::map<std::string, Money> expected = investor_figures(control, mistaken.treasury());
  for (const auto& [figure, amount] : investor_figures(mistaken, control.treasury()))
    if (abs(amount - expected[figure]) > tolerance)
      violate(undo_invariant, "after", name, figure, "is", amount, "instead of", expected[figure]);
  world.log().coverage.count(name.substr(0, name.find(' ')) + " undone");
}

void record_table_of_deposits(AccountingWorld& world, InvestorId investor, std::int64_t day, Money amount) {
  const std::vector<Payment> rows{{world.next_key(), investor, amount, date_text(day)},
                                  {world.next_key(), investor, amount + amount, date_text(world.now().ns / ns_per_day)}};
  const auto credit_of = [&](const std::vector<Payment>& table) {
    const Offset from = world.journal().end(world.node().shard()) + 1;
    world.command(RecordDeposits{world.next_key(), universe().operator_name, table});
    Money credit;
    for (const EntryPtr& entry : world.journal().read(world.node().shard(), from, 100'000))
      for (const Event& event : entry->events)
        if (const auto* booked = get_if<InvestorLedgerUpdated>(&event.body); booked && booked->reason == LedgerReason::deposit)
          credit += booked->amount;
    return credit;
  };
  const Money invalid = credit_of({rows.front(), {world.next_key(), InvestorId("nobody"), amount, date_text(day)}});
  const Money valid = credit_of(rows);  // zero if it needs an approval
  if (invalid != Money{} || (valid != Money{} && valid != fraction_of(amount, 3, 1)) || credit_of(rows) != Money{})
    violate("a table books all its deposits once, or none", investor, "is credited", invalid, "and", valid);
  if (valid != Money{}) world.log().coverage.count("table of deposits booked");
}

// The investor has been in the account since before the value date. tests/node has the cases of new ones.
void transfer_with_value_date(AccountingWorld& world, Random& random) {
  const std::int64_t day = world.now().ns / ns_per_day - random.below(8);
  const InvestorId investor = random.one_of(universe().investors);
  const TreasuryState& treasury = world.node().state<Treasury>(world.node().shard());
  const auto is_earlier = [&](const auto& kept) {
    return kept.second.at.ns < day * ns_per_day && kept.second.rows.contains({investor, {}});
  };
  if (std::ranges::none_of(treasury.bookings.kept, is_earlier)) return;
  // A backdated withdrawal pays its fee at the next fee assessment. FeeChecks models that only at the day's end, so days with an
  // earlier assessment get no withdrawal.
  const auto is_within_day = [&](const auto& kept) {
    return kept.second.occasion != FeeOccasion::day_end && kept.second.effective_at.ns / ns_per_day == day &&
           std::ranges::count(kept.second.rows, investor, &FeeBasis::investor) > 0;
  };
  const bool withdraws = random.chance(60) && day + 1 < world.now().ns / ns_per_day &&
                         std::ranges::none_of(treasury.fees.history.kept, is_within_day);
  world.publish_all_prices();
  if (withdraws) world.reconcile();
  if (!withdraws && day % 2 == 0) return record_table_of_deposits(world, investor, day, some_amount(random, 9'000));
  const BookingKind kind = withdraws ? BookingKind::withdrawal : BookingKind::deposit;
  world.command(
      AmendBooks{world.next_key(), universe().operator_name, kind, investor, some_amount(random, 9'000), date_text(day)});
}

void post_accruals(AccountingWorld& world, Random& random) {
  if (!world.accrues() || world.fees().awaits_closing_prices()) return;
  world.deliver_reports();
  for (const AccrualOracle::AccrualKey& cost : {AccrualOracle::AccrualKey{}, {{}, euro}, {acme, ""}, {euro_share, euro}})
    for (const AccountFact& line : world.accruals().post(cost, 90 + random.below(21))) {
      world.command(FactReported{ExecutionId(world.next_key().text()), universe().account, line});
      world.log().coverage.count("accruals posted");
    }
  world.accruals().check();
}

}  // namespace
}  // namespace undo_steps

// Columns: name, relative frequency, the message types that the step covers, and its function.
std::vector<AccountingGenerator> undo_generators() {
  return {{"undo a mistake", 4, {"ReverseBooking"}, undo_steps::undo_a_mistake},
          {"transfer with a value date", 4, {"AmendBooks", "RecordDeposits"}, undo_steps::transfer_with_value_date},
          {"post the accruals", 2, {}, undo_steps::post_accruals}};
}

void approve_reversal(AccountingWorld& world) {
  if (!world.newest_manual_transfer()) return;
  const Transfer& newest = *world.newest_manual_transfer();
  if (newest.kind == TransferKind::reversal && newest.status == TransferStatus::requested && !newest.command.deposit)
    world.command(undo_steps::approval_of(newest, world.next_key()));
}

}  // namespace tally::account_simulation
