// Budgets and slots by source under races: batches of several books and sources, crosses, fills, divisions that come late,
// cancels, rejections, returns and expiries in any order, against a model that knows what is really held.
#include <rapidcheck.h>

#include <deque>
#include <map>
#include <set>

#include "tests/support/catch.hpp"
#include "tests/actors/risk_authority/account.hpp"

using namespace tally;
using namespace tally::test;

namespace {

constexpr const char* products[] = {"BTC", "ETH", "SOL", "XRP"};
constexpr const char* sources[] = {"alpha", "beta", "gamma"};
constexpr std::int64_t price = 10;      // of every product, for good: then only approvals can raise what is open

// The whole range from the first test on; rapidcheck else begins with its lowest values.
std::int64_t any(std::int64_t least, std::int64_t beyond) {
  return *rc::gen::resize(rc::kNominalSize, rc::gen::inRange<std::int64_t>(least, beyond));
}

struct Sub {
  std::string name;
  int source = 0, product = 0;
  std::int64_t position = 0;            // in truth, divided or not
  bool busy = false;                    // an intent of it is under way
};

struct Part {
  Sub* sub = nullptr;
  std::int64_t close = 0, open = 0;     // signed
  std::int64_t rest() const { return close + open; }

  // What is traded closes first.
  void trade(std::int64_t lots) {
    const std::int64_t closes =
        lots > 0 ? std::min(lots, std::max<std::int64_t>(close, 0)) : std::max(lots, std::min<std::int64_t>(close, 0));
    close -= closes;
    open -= lots - closes;
    sub->position += lots;
  }
};

struct Live {
  BatchId id;
  int product = 0;
  std::vector<Part> parts;
  bool executing = false, commanded = false, ended = false;
  Time expires_at;
  std::deque<FillSplit> undivided;      // filled, and on its way to the authority

  std::int64_t side(int sign) const {
    std::int64_t sum = 0;
    for (const Part& part : parts)
      if (part.rest() * sign > 0) sum += part.rest() * sign;
    return sum;
  }
};

struct Setting {
  int subs_of_a_source = 1;     // in each product
  bool changes_rules = false;   // budgets come and go meanwhile
  bool waits_for_mid = false;   // openings may be given back before the order
};

class Race {
 public:
  Race(RiskLimits limits, Setting setting) : account(Account::ready(limits)), setting_(setting) {
    for (const char* product : products) account.mark(product, price);
    for (int s = 0; s < 3; ++s)
      for (int p = 0; p < 4; ++p)
        for (int k = 0; k < setting.subs_of_a_source; ++k)
          subs_.push_back({std::string(sources[s]) + "-" + products[p] + "-" + std::to_string(k), s, p, 0, false});
  }

  // The largest |position| that a source can come to in a product, in truth; or without the openings of one batch.
  std::int64_t furthest(int source, int product, const BatchId& without) const {
    std::int64_t held = 0, buy = 0, sell = 0;
    for (const Sub& sub : subs_)
      if (sub.source == source && sub.product == product) held += sub.position;
    for (const Live& live : live_)
      for (const Part& part : live.parts) {
        if (part.sub->source != source || part.sub->product != product) continue;
        const std::int64_t rest = live.id == without ? part.close : part.rest();
        (rest > 0 ? buy : sell) += std::abs(rest);
      }
    return std::max(std::abs(held + buy), std::abs(held - sell));
  }
  Money exposed(int source, const BatchId& without = {}) const {
    std::int64_t sum = 0;
    for (int p = 0; p < 4; ++p) sum += furthest(source, p, without) * price;
    return Money::whole(sum);
  }
  // Products that a source, or with -1 any, holds or has openings under way in.
  std::int64_t taken(int source) const {
    std::set<int> busy;
    for (const Sub& sub : subs_)
      if ((source < 0 || sub.source == source) && sub.position != 0) busy.insert(sub.product);
    for (const Live& live : live_)
      for (const Part& part : live.parts)
        if ((source < 0 || part.sub->source == source) && part.open != 0) busy.insert(live.product);
    return static_cast<std::int64_t>(busy.size());
  }
  bool all_divided() const {
    return std::ranges::all_of(live_, [](const Live& live) { return live.undivided.empty(); });
  }

  // One step of anybody. Says whether it was a verdict.
  bool step() {
    const auto product = static_cast<int>(any(0, 4));
    const auto what = any(0, 10);
    if (setting_.changes_rules && what == 9) return change_rules(), true;
    if (what == 8) return pass(), false;
    if (what == 7) return judge_withdrawal(), true;
    const auto busy = [&](const Live& live) { return live.product == product && live.id.kind == BatchKind::shared; };
    if (std::ranges::none_of(live_, busy)) return judge_shared(product), true;
    const auto at = static_cast<std::size_t>(any(0, static_cast<std::int64_t>(live_.size())));
    advance(live_[at], what);
    drop_ended();
    return false;
  }

  void settle() {   // everything that is under way ends
    for (int i = 0; i < 1'000 && !live_.empty(); ++i) {
      advance(live_.front(), any(2, 7));
      drop_ended();
    }
  }

  Account account;

 private:
  void judge_shared(int product) {
    NettingBatchFormed batch = account.batch(products[product], {});
    std::vector<Part> parts;
    for (int s = 0; s < 3; ++s) {
      if (any(0, 3) == 0) continue;
      std::int64_t sign = any(0, 2) ? 1 : -1;
      for (Sub& sub : subs_) {
        if (sub.source != s || sub.product != product || sub.busy) continue;
        if (setting_.subs_of_a_source > 1 && any(0, 4) == 0) sign = -sign;   // then a source stands on both sides
        if (sub.position * sign > 0) continue;                               // a repeated direction changes nothing
        parts.push_back({&sub, -sub.position, any(0, 5) ? sign * any(1, 9) : 0});
      }
    }
    ask(std::move(batch), std::move(parts));
  }

  void judge_withdrawal() {
    Sub& sub = subs_[static_cast<std::size_t>(any(0, static_cast<std::int64_t>(subs_.size())))];
    if (sub.busy || sub.position == 0) return;
    ask(account.batch(products[sub.product], {}, BatchKind::withdrawal), {{&sub, -sub.position, 0}});
  }

  void ask(NettingBatchFormed batch, std::vector<Part> parts) {
    std::erase_if(parts, [](const Part& part) { return part.rest() == 0; });
    if (parts.empty()) return;
    std::ranges::sort(parts, {}, [](const Part& part) { return SubscriptionId(part.sub->name); });
    for (const Part& part : parts)
      batch.rows.push_back({{SubscriptionId(part.sub->name), 1}, InvestorId("ann"), SignalSourceId(sources[part.sub->source]),
                            Quantity::whole(part.close), Quantity::whole(part.open)});
    account.last = batch;
    const auto decided = account.give(batch);
    see(decided);
    std::set<SubscriptionId> denied;
    for (const RiskRejected& rejected : all_of<RiskRejected>(decided))
      for (const IntentId& intent : rejected.intents) RC_ASSERT(denied.insert(intent.subscription).second);   // once
    for (Part& part : parts)
      if (denied.contains(SubscriptionId(part.sub->name))) part.open = 0;
    std::erase_if(parts, [](const Part& part) { return part.rest() == 0; });
    const auto approved = all_of<RiskApproved>(decided);
    RC_ASSERT(approved.size() == (parts.empty() ? 0u : 1u));
    if (parts.empty()) return;
    Live live{batch.batch, 0, std::move(parts), false, false, false, approved[0].expires_at, {}};
    live.product = live.parts[0].sub->product;
    RC_ASSERT(Quantity::whole(live.side(1)) == approved[0].buy && Quantity::whole(live.side(-1)) == approved[0].sell);
    for (Part& part : live.parts) part.sub->busy = true;
    live_.push_back(std::move(live));
  }

  void advance(Live& live, std::int64_t what) {
    if (!live.undivided.empty() && what < 4) return divide(live);
    if (live.ended) return live.undivided.empty() ? void() : divide(live);
    if (!live.executing) {
      if (what == 0 && live.id.kind == BatchKind::shared) return give_back(live);
      if (what == 1 && setting_.waits_for_mid && live.side(1) > 0 && live.side(-1) > 0) return close_without_mid(live);
      return cross(live);
    }
    if (!live.commanded) return command(live);
    if (what == 4) return end(live, false);
    if (what == 5) return end(live, true);
    fill(live);
  }

  void give_back(Live& live) {
    std::vector<ReturnedRow> rows;
    for (const Part& part : live.parts) rows.push_back({{SubscriptionId(part.sub->name), 1}, Quantity::whole(part.rest())});
    account.give(IntentsReturned{live.id, RuleId("CANCELLED"), "", rows, ++returns_});
    finish(live);
  }

  // No mid came: openings go back, the side that closes more goes to market, the other waits for another batch.
  void close_without_mid(Live& live) {
    std::vector<ReturnedRow> rows;
    for (Part& part : live.parts)
      if (part.open != 0) rows.push_back({{SubscriptionId(part.sub->name), 1}, Quantity::whole(std::exchange(part.open, 0))});
    account.give(IntentsReturned{live.id, RuleId("MID_UNAVAILABLE"), "", rows, ++returns_});
    if (live.side(1) + live.side(-1) == 0) return finish(live);
    const int side = live.side(1) > live.side(-1) ? 1 : -1;
    for (Part& part : live.parts)
      if (part.rest() * side < 0) part.close = 0;
    command(live);
  }

  void cross(Live& live) {
    live.executing = true;
    const std::int64_t crossed = std::min(live.side(1), live.side(-1));
    if (crossed == 0) return;
    const int heavier = live.side(1) > live.side(-1) ? 1 : -1;
    std::map<SignalSourceId, Quantity> got;
    give_out(live, heavier, crossed, got);
    give_out(live, -heavier, crossed, got);
    account.give(InternalNettingSettled{live.id, {}, Price::whole(price), "t", account.now, 0, Quantity::whole(crossed), 1,
                                        rows_of(got), {}});
    if (live.side(1) + live.side(-1) == 0) finish(live);
  }

  void command(Live& live) {
    live.executing = live.commanded = true;
    account.command(live.id, Quantity::whole(live.side(1) - live.side(-1)));
  }

  void fill(Live& live) {
    const int side = live.side(1) > 0 ? 1 : -1;
    const std::int64_t leaves = live.side(side);
    const std::int64_t lots = any(0, 2) ? leaves : any(1, leaves + 1);
    std::map<SignalSourceId, Quantity> got;
    give_out(live, side, lots, got);
    const Quantity filled = Quantity::whole(side * lots);
    const ClientOrderId order = Account::order_of(live.id);
    account.give(OrderFilled{order,
                             live.id,
                             {},
                             side > 0 ? Side::buy : Side::sell,
                             abs(filled),
                             Price::whole(price),
                             {},
                             abs(filled),
                             Quantity::whole(leaves - lots),
                             account.now});
    live.undivided.push_back({live.id, order, {}, Price::whole(price), filled, {}, 1, rows_of(got), {}, account.now});
    if (lots == leaves) finish(live);
  }

  void divide(Live& live) {
    account.give(live.undivided.front());
    live.undivided.pop_front();
  }

  void end(Live& live, bool rejected) {
    if (rejected) see(account.refuse(live.id));
    else account.cancel(live.id);
    finish(live);
  }

  void finish(Live& live) {
    live.ended = true;
    for (Part& part : live.parts) {
      part.close = part.open = 0;
      part.sub->busy = false;
    }
  }

  // To anybody on the side, in any shares.
  void give_out(Live& live, int side, std::int64_t lots, std::map<SignalSourceId, Quantity>& got) {
    const auto count = static_cast<std::int64_t>(live.parts.size());
    for (std::int64_t first = any(0, count); lots > 0;)
      for (std::int64_t i = 0; i < count; ++i) {
        Part& part = live.parts[static_cast<std::size_t>((first + i) % count)];
        const std::int64_t room = std::min(lots, std::max<std::int64_t>(part.rest() * side, 0));
        const std::int64_t some = room == 0 ? 0 : any(1, room + 1);
        part.trade(side * some);
        lots -= some;
        if (some) got[SignalSourceId(sources[part.sub->source])] += Quantity::whole(side * some);
      }
  }
  static std::vector<SourceQuantity> rows_of(const std::map<SignalSourceId, Quantity>& got) {
    std::vector<SourceQuantity> rows;
    for (const auto& [source, quantity] : got) rows.push_back({source, quantity});
    return rows;
  }

  void pass() {
    account.pass(any(0, 700));
    if (!deadline_ || deadline_->at > account.now) return;
    const DeadlineSet due = *std::exchange(deadline_, std::nullopt);
    see(account.give(DeadlineReached{due.target, due.name, due.at}));
    for (Live& live : live_)
      if (!live.commanded && !live.ended && live.expires_at != Time{} && live.expires_at <= account.now) finish(live);
    drop_ended();
  }

  void change_rules() {
    const auto what = any(0, 4);
    if (what == 0) account.give(ChangeBudgets{account.next_key(), OperatorId("ada"), false, true, {}});   // nobody asks by source
    else if (what == 1) account.budget({{"alpha", "0.3"}, {"beta", "0.6"}, {"gamma", "0.9"}});
    else if (what == 2) account.budget({{"alpha", "0.1"}, {"beta", "0.2"}});
    else account.give(ChangeBudgets{account.next_key(), OperatorId("ada"), {}, false, {{SignalSourceId("gamma"), {}}}});
  }

  void see(const std::vector<Message>& decided) {
    if (const auto set = expiry_deadline(decided)) deadline_ = set;
  }
  void drop_ended() {
    std::erase_if(live_, [](const Live& live) { return live.ended && live.undivided.empty(); });
  }

  Setting setting_;
  std::vector<Sub> subs_;
  std::deque<Live> live_;
  std::optional<DeadlineSet> deadline_;
  std::uint64_t returns_ = 0;
};

RiskLimits quick_to_expire() {
  RiskLimits limits = generous();
  limits.gross_notional_max = Money::whole(1'000);
  limits.reservation_ttl_ms = 1'000;
  return limits;
}

// The totals by source, summed up from the products by other means.
struct Naive {
  std::map<SignalSourceId, SourceTotals> sources;
  SourceTotals unattributed;
};
Naive naive(const RiskState& state) {
  Naive sums;
  if (!asks_by_source(state)) return sums;
  for (const auto& [id, product] : state.products) {
    std::map<SignalSourceId, std::array<Quantity, 3>> of;   // held, buy, sell
    std::set<SignalSourceId> opening, undivided;
    for (const auto& [source, held] : product.sources) of[source][0] += held;
    for (const Reservation& one : product.reservations) {
      if (!one.attributed && !one.over()) {
        sums.unattributed.exposed += notional(product.mark, std::max(one.buy, one.sell) + abs(one.undivided), product.multiplier);
      }
      for (const SourceApproval& part : one.sources) {
        of[part.source][1] += part.buy;
        of[part.source][2] += part.sell;
        if (part.opens) opening.insert(part.source);
        if (one.undivided != Quantity{}) undivided.insert(part.source);
      }
    }
    const auto opens = [](const Reservation& one) { return !one.attributed && !one.over() && one.opens; };
    sums.unattributed.pending += std::ranges::any_of(product.reservations, opens);
    for (const auto& [source, part] : of) {
      SourceTotals& totals = sums.sources[source];
      const Quantity furthest = std::max(abs(part[0] + part[1]), abs(part[0] - part[2]));
      totals.exposed += notional(product.mark, furthest, product.multiplier);
      const bool open = part[0] != Quantity{} || undivided.contains(source);
      totals.open += open;
      totals.pending += !open && opening.contains(source);
    }
  }
  return sums;
}

bool same(const SourceTotals& a, const SourceTotals& b) {
  return a.exposed == b.exposed && a.open == b.open && a.pending == b.pending;
}
void check_totals(const RiskState& state) {
  Naive sums = naive(state);
  RC_ASSERT(same(state.unattributed, sums.unattributed));
  for (const auto& [source, totals] : state.sources) RC_ASSERT(same(totals, sums.sources[source]));
  for (const auto& [source, totals] : sums.sources) RC_ASSERT(state.sources.contains(source));
}

}  // namespace

TEST_CASE("However batches, fills, divisions and ends interleave, no opening carries a source beyond its budget") {
  REQUIRE(rc::check("budgets hold", [] {
    Setting setting;
    setting.subs_of_a_source = static_cast<int>(any(1, 4));
    setting.changes_rules = any(0, 2);
    setting.waits_for_mid = any(0, 2);
    Race race(quick_to_expire(), setting);
    race.account.budget({{"alpha", "0.1"}, {"beta", "0.4"}, {"gamma", "2"}});
    for (int i = 0; i < 120; ++i) {
      const RiskState before = race.account.state();
      Money was[3];
      for (int s = 0; s < 3; ++s) was[s] = race.exposed(s);
      const bool verdict = race.step();
      const RiskState& state = race.account.state();
      check_totals(state);
      for (int s = 0; s < 3; ++s) {
        const SignalSourceId source(sources[s]);
        const Money now = race.exposed(s);
        if (asks_by_source(state)) RC_ASSERT(now <= exposed_of(state, source));   // what is held for it is never too little
        RC_ASSERT(verdict || now <= was[s]);   // nothing but an approval raises what a source may come to have
        const bool opening_raised_it = now > was[s] && now > race.exposed(s, race.account.last.batch);
        if (!opening_raised_it || !before.budgets_on) continue;
        RC_ASSERT(budget_of(state, source));
        RC_ASSERT(now <= std::max(*budget_of(state, source), exposed_of(before, source)));
      }
    }
    return true;
  }));
}

TEST_CASE("Where each source stands on one side, what the authority holds for it is the truth") {
  REQUIRE(rc::check("exact", [] {
    Race race(quick_to_expire(), {});
    race.account.budget({{"alpha", "0.1"}, {"beta", "0.4"}, {"gamma", "2"}});
    for (int i = 0; i < 120; ++i) {
      race.step();
      if (!race.all_divided()) continue;
      for (int s = 0; s < 3; ++s) RC_ASSERT(exposed_of(race.account.state(), SignalSourceId(sources[s])) == race.exposed(s));
      for (int s = 0; s < 3; ++s)
        RC_ASSERT(race.exposed(s) <= *budget_of(race.account.state(), SignalSourceId(sources[s])));
    }
    race.settle();
    RC_ASSERT(race.account.state().unattributed.exposed == Money{});
    for (const auto& [id, product] : race.account.state().products) RC_ASSERT(product.reservations.empty());
    return true;
  }));
}

TEST_CASE("However they interleave, never more products are open than allowed, for the account or for each source") {
  REQUIRE(rc::check("slots hold", [] {
    RiskLimits limits = quick_to_expire();
    limits.gross_notional_max = Money::whole(1'000'000);
    limits.open_positions_max = any(0, 4);
    const bool by_source = any(0, 2);
    Race race(limits, {});
    if (by_source) race.account.key_picker(PickerKey::account_and_source);
    if (any(0, 2)) race.account.budget({{"alpha", "0.0001"}, {"beta", "0.0005"}, {"gamma", "0.01"}});
    for (int i = 0; i < 120; ++i) {
      race.step();
      check_totals(race.account.state());
      if (by_source)
        for (int s = 0; s < 3; ++s) RC_ASSERT(race.taken(s) <= *limits.open_positions_max);
      else RC_ASSERT(race.taken(-1) <= *limits.open_positions_max);
    }
    return true;
  }));
}
