// Tests of a strategy that trades futures in a running node. It rolls automatically, and continues a roll after a restart.
#include <fstream>

#include "node/account/account_node.hpp"
#include "node/strategies/strategy_runner.hpp"
#include "persistence/memory_journal.hpp"
#include "tests/support/catch.hpp"
#include "tests/support/places.hpp"
#include "tests/support/temporary_directory.hpp"

using namespace tally;

namespace {

const ProductId es("ES"), march("ES-2024-03-15"), june("ES-2024-06-21");
const Symbol account("demo");
constexpr Time half_past_three{1'710'387'000 * ns_per_s};  // 2024-03-14T03:30:00Z: half an hour before midnight in New York

class World {
 public:
  World() {
    write("always.yaml",
          "strategy: always\nuniverse: [main]\ntimeframes: {anchor: 1m}\n"
          "rules: {main: {long: close > 0, stop_loss_ratio: 0.02}}\n");
    write("universe.csv",
          "file_date,expiry,open,high,low,close,volume,open_interest\n"
          "2024-03-13,202403,5000,5000,5000,5000,900,9\n2024-03-13,202406,5060,5060,5060,5060,100,1\n"
          "2024-03-14,202403,5000,5000,5000,5000,400,9\n2024-03-14,202406,5060,5060,5060,5060,500,1\n");
  }
  void write(const std::string& name, const std::string& text) const { std::ofstream(directory_.path() / name) << text; }
  std::string path(const std::string& name) const { return (directory_.path() / name).string(); }

  // Parses the profile from YAML, as a user would write it.
  Profile profile() const {
    std::ifstream file(TALLY_SOURCE_DIR "/cfg/default.yaml");
    std::string text(std::istreambuf_iterator<char>(file), {});
    const std::string products = "\nproducts:\n";
    for (const ProductId id : {es, march, june})
      text.insert(text.find(products) + products.size(),
                  "  - {product: " + std::string(id.text()) + ", lot: 1, tick: 0.25, multiplier: 50}\n");
    text += "\nstrategies:\n  - file: " + path("always.yaml") +
            "\n    bind: {main: {underlying: ES, roll: volume, chain: " + path("universe.csv") +
            ", tick: 0.25, multiplier: 50}}\n";
    return read_profile_text(text, "profile.yaml");
  }

  void start() {
    node_ = std::make_unique<AccountNode>(profile(), journal_);
    if (journal_->end(account) > 0 && has_investor_) return;
    has_investor_ = true;
    submit_command(DepositFunds{IdempotencyKey("deposit"), InvestorId("ann"), Money::whole(10'000'000)});
    AddSubscription add;
    add.key = IdempotencyKey("subscription");
    add.subscription = SubscriptionId("ann-es");
    add.investor = InvestorId("ann");
    add.source = SignalSourceId("always");
    add.product = es;
    add.capital = Money::whole(10'000'000);
    add.terms.risk_fraction = Ratio::parse("0.0021");
    add.terms.leverage_max = Ratio::whole(1);
    submit_command(add);
  }
  void stop() { node_.reset(); }

  // Both futures rise by one tick per minute. The later contract costs 60 more.
  void minutes(int from, int to) {
    for (int minute = from; minute < to; ++minute) {
      std::vector<BarObserved> bars;
      for (const auto& [product, first] : {std::pair{march, "5000"}, {june, "5060"}}) {
        BarObserved bar;
        bar.product = product;
        bar.opened_at = half_past_three + minute * 60 * ns_per_s;
        bar.closed_at = bar.opened_at + 60 * ns_per_s;
        bar.open = bar.low = Price::parse(first) + Price::from_units(250'000'000ll * minute);
        bar.close = bar.high = bar.open + Price::parse("0.25");
        bar.volume = Quantity::whole(1'000);
        bars.push_back(bar);
      }
      node_->show(bars, "test:bars");
      node_->settle();
    }
  }

  std::vector<std::string> fills() const {
    std::vector<std::string> all;
    each<FillSplit>([&](const FillSplit& fill) {
      all.push_back(std::string(fill.batch.product.text()) + ' ' + fill.quantity.text() + " at " + fill.price.text());
    });
    return all;
  }
  // The distinct signals, without retries.
  std::vector<std::string> signals() const {
    std::vector<std::string> all;
    each<SignalReceived>([&](const SignalReceived& signal) {
      all.push_back(std::string(signal.product.text()) + ' ' + std::to_string(signal.direction.value) + ' ' +
                    std::string(signal.key.text()));
    });
    return all;
  }
  template <class M, class See>
  void each(See see) const {
    for_each_entry(*journal_, account, 1, journal_->end(account), [&](const Entry& entry) {
      for (const Event& event : entry.events)
        if (const auto* body = get_if<M>(&event.body)) see(*body);
    });
  }

 private:
  void submit_command(Message message) {
    const Outcome outcome = node_->command(std::move(message), "test");
    REQUIRE(outcome.accepted);
    node_->settle();
  }

  TemporaryDirectory directory_;
  std::shared_ptr<MemoryJournal> journal_ = std::make_shared<MemoryJournal>();
  std::unique_ptr<AccountNode> node_;
  bool has_investor_ = false;
};

}  // namespace

TEST_CASE("A node rolls a futures position when the next contract is selected") {
  World world;
  world.start();
  world.minutes(0, 40);
  // The bars drive the clock, so the node notices midnight only when the first bar after it closes.
  CHECK(world.fills() ==
        std::vector<std::string>{"ES-2024-03-15 4 at 5000.5", "ES-2024-03-15 -4 at 5007.5", "ES-2024-06-21 4 at 5068.25"});
  std::size_t chosen = 0;
  world.each<InstrumentResolved>([&](const InstrumentResolved&) { ++chosen; });
  CHECK(chosen == 2);
}

TEST_CASE("A restart at any minute of a roll changes no signal and no fill") {
  World straight;
  straight.start();
  straight.minutes(0, 36);
  for (const int stop : {1, 2, 30, 31, 32, 33}) {
    CAPTURE(stop);
    World broken;
    broken.start();
    broken.minutes(0, stop);
    broken.stop();
    broken.start();
    broken.minutes(stop, 36);
    CHECK(broken.signals() == straight.signals());
    CHECK(broken.fills() == straight.fills());
  }
}
