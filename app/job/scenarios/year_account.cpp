// The in-memory account of the scenario `year`, with four investors and a scripted broker. It books corporate actions and
// non-trade payments (AccountFact), and sums each investor's share of them.
#include "app/job/scenarios/year_account.hpp"

#include "actors/treasury/treasury.hpp"
#include "files/time_text.hpp"
#include "messages/money_text.hpp"

namespace tally::scenario {

YearAccount::YearAccount(Play& play) : play_(play), stage_(play.stage) {
  stage_.venue = HandVenue(0);
  stage_.now = time_on("01-02");
  stage_.submit(ShardStarted{"node", "scenario", stage_.now});
  AccountConfigured account;
  account.account = AccountId(stage_.shard());
  account.venue = VenueId("hand");
  account.currency = "USD";
  account.minimum_unit = one_cent;
  account.reconcile_every_ms = 0;
  stage_.submit(account);
  RiskLimits limits;
  limits.position_max = limits.order_quantity_max = Quantity::whole(1'000'000);
  limits.order_notional_max = limits.gross_notional_max = limits.daily_loss_max = Money::whole(10'000'000);
  limits.leverage_max = Ratio::whole(10);
  limits.drawdown_max = Ratio::parse("0.9");
  limits.open_positions_max = 100;
  limits.allow_short = true;
  limits.sell_requires_long = false;
  submit(ChangeLimits{fresh_key(), OperatorId("ada"), limits});
  submit(RequestReconciliation{fresh_key(), "operator"});
  for (const char* investor : investors) {
    submit(DepositFunds{fresh_key(), InvestorId(investor), Money::whole(500'000)});
    broker_cash[""] += Money::whole(500'000);
  }
}

Time YearAccount::time_on(const char* date) const { return time_of_iso(std::string("2024-") + date + "T15:00:00Z"); }

void YearAccount::define(ProductDefined product, const char* price) {
  product.lot = Quantity::whole(1);
  product.tick = Price::parse("0.0001");
  product.minimum_unit = one_cent;
  products_[product.product] = product;
  quote(std::string(product.product.text()).c_str(), price);
  submit(product);
}

void YearAccount::quote(const char* product, const char* price) {
  stage_.market[ProductId(product)] = {Price::parse(price), Price::parse("0.0001")};
}

void YearAccount::open(const char* product, std::array<std::int64_t, 4> capital) {
  SubscriptionTerms terms;
  terms.risk_fraction = Ratio::parse("0.5");
  terms.leverage_max = Ratio::whole(1);
  terms.stop_required = false;
  for (std::size_t i = 0; i < investors.size(); ++i)
    submit(AddSubscription{fresh_key(), SubscriptionId(std::string(investors[i]) + '-' + product), InvestorId(investors[i]),
                           SignalSourceId(i < 2 ? "bull" : "bear"), ProductId(product), Money::whole(capital[i]), terms});
  submit(SendSignal{fresh_key(), SignalSourceId("bull"), ProductId(product), {1}, Ratio::whole(1)});
  submit(SendSignal{fresh_key(), SignalSourceId("bear"), ProductId(product), {-1}, Ratio::whole(1)});
  std::string text;
  for (const char* investor : investors)
    text += (text.empty() ? "" : ", ") + (investor + (' ' + position(investor, product).text()));
  play_.given(iso_date(stage_.now) + ": positions in " + product + " at " + stage_.market[ProductId(product)].mark.text() + ": " +
              text);
}

void YearAccount::close(const char* product) {
  for (const char* source : {"bull", "bear"})
    submit(SendSignal{fresh_key(), SignalSourceId(source), ProductId(product), {0}, {}});
}

void YearAccount::go_to(const char* date) {
  step_start_ = stage_.journal().end(stage_.shard()) + 1;
  for (const Time until = time_on(date); stage_.now < until;) {
    stage_.advance(std::min(ns_per_day, until - stage_.now));
    orders_caused_by_facts +=
        std::ranges::count_if(stage_.to_venue, [](const Message& m) { return std::holds_alternative<OrderCommanded>(m); });
    process_venue_requests();
  }
}

void YearAccount::submit(Message command) {
  step_start_ = stage_.journal().end(stage_.shard()) + 1;
  const bool is_fact = std::holds_alternative<BookFact>(command);
  const std::size_t orders = stage_.venue.orders().size();
  const bool converts = std::holds_alternative<ConvertCash>(command);
  if (!play_.send(std::move(command))) return;
  if (converts) stage_.advance(0);  // a conversion's batch is formed by a zero-delay timer
  process_venue_requests();
  if (is_fact) orders_caused_by_facts += stage_.venue.orders().size() - orders;
  for_each_event(step_start_, [&](const Message& event) {
    if (const auto* denied = get_if<CommandDenied>(&event)) play_.then("the command is not denied: " + denied->reason, false);
  });
}

void YearAccount::book(AccountFact fact) {
  fact.effective_at = {};  // now
  submit(BookFact{fresh_key(), OperatorId("ada"), std::move(fact)});
}

void YearAccount::process_venue_requests() {
  while (!stage_.to_venue.empty()) {
    const Message message = std::move(stage_.to_venue.front());
    stage_.to_venue.pop_front();
    if (const auto* order = get_if<OrderCommanded>(&message)) fill(*order);
    if (const auto* request = get_if<VenueStateRequested>(&message)) stage_.submit(stage_.venue.state(*request, stage_.now));
  }
}

void YearAccount::fill(const OrderCommanded& order) {
  const ProductDefined& product = products_.at(order.batch.product);
  const Price price = stage_.market.at(product.product).mark;
  const Quantity bought = order.side == Side::buy ? order.quantity : -order.quantity;
  stage_.venue.take(order);
  stage_.submit(OrderSendReported{order.order, SendOutcome::sent, ""});
  stage_.submit(stage_.venue.accept(order.order, stage_.now));
  stage_.submit(stage_.venue.fill(order.order, order.quantity, price, product.multiplier, stage_.now));
  broker_cash[product.currency] -= notional(price, bought, product.multiplier);
  if (!product.base_currency.empty()) broker_cash[product.base_currency] += notional(Price::whole(1), bought, 1);
}

template <class Visit>
void YearAccount::for_each_event(Offset from, Visit visit) const {
  const Offset end = stage_.journal().end(stage_.shard());
  if (from > end) return;
  for_each_entry(stage_.journal(), stage_.shard(), from, end, [&](const Entry& entry) {
    for (const Event& event : entry.events) visit(event.body);
  });
}

Quantity YearAccount::position(const char* investor, const char* product) const {
  Quantity sum;
  for (const SubscriptionBook& book : stage_.state<Treasury>(stage_.shard().text()).subscriptions) {
    const Subscription::State& state = stage_.state<Subscription>(book.subscription.text());
    if (state.investor.text() == investor && state.product.text() == product) sum += state.position;
  }
  return sum;
}

Quantity YearAccount::net_position(const char* product) const {
  Quantity sum;
  for (const char* investor : investors) sum += position(investor, product);
  return sum;
}

YearAccount::Amounts YearAccount::per_position(const char* product, const char* amount) const {
  Amounts amounts;
  for (const char* investor : investors) amounts[investor] = notional(Price::parse(amount), position(investor, product), 1);
  return amounts;
}

YearAccount::Amounts YearAccount::booked(FactKind kind, bool whole_year) const {
  Amounts amounts;
  for (const char* investor : investors) amounts[investor] = {};
  const auto add = [&](InvestorId investor, Money amount) {
    if (amount != Money{}) amounts[std::string(investor.text())] += amount;
  };
  for_each_event(whole_year ? 1 : step_start_, [&](const Message& event) {
    if (const auto* cash = get_if<CashAttributed>(&event))
      for (const CashRow& row : cash->rows) {
        if (cash->kind == kind) add(row.investor, row.amount() - row.tax);
        if (kind == FactKind::withholding_tax) add(row.investor, row.tax);
      }
    if (const auto* converted = get_if<PositionsConverted>(&event); converted && converted->kind == kind)
      for (const ConvertedRow& row : converted->rows) add(row.investor, row.cash + row.residual);
    if (const auto* settled = get_if<PositionsSettled>(&event); settled && settled->kind == kind)
      for (const SettledRow& row : settled->rows) add(row.investor, row.cash + row.residual);
  });
  return amounts;
}

Money YearAccount::cash_in_books(const std::string& currency) const {
  Money sum;
  for (const InvestorAccount& account : stage_.state<Treasury>(stage_.shard().text()).accounts) {
    if (currency.empty()) sum += account.cash + account.unpaid;
    if (const auto foreign = account.foreign.find(currency); foreign != account.foreign.end()) sum += foreign->second;
  }
  return sum;
}

Money total_of(const YearAccount::Amounts& amounts) {
  Money sum;
  for (const auto& [investor, amount] : amounts) sum += amount;
  return sum;
}

std::string amounts_text(const YearAccount::Amounts& amounts) {
  std::string text;
  for (const auto& [investor, amount] : amounts)
    text += (text.empty() ? "" : ", ") + investor + (amount > Money{} ? " +" : " ") + money_text(amount, one_cent);
  return text;
}

}  // namespace tally::scenario
