#include "app/setup/account_setup.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <iostream>

#include "actors/investor/investor.hpp"
#include "actors/treasury/treasury.hpp"
#include "app/broker/adapters.hpp"
#include "app/commands/opening_import.hpp"
#include "app/commands/parsed.hpp"
#include "app/setup/account_draft.hpp"
#include "app/setup/broker_access.hpp"
#include "app/setup/prompt.hpp"
#include "node/answers/command_result.hpp"
#include "node/broker/local_checks.hpp"
#include "node/config/feed_config.hpp"
#include "node/config/profile.hpp"
#include "node/core/fresh_key.hpp"
#include "node/external/broker_products.hpp"
#include "node/external/warm_up_checks.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {
namespace {

Money typed_amount(const std::string& text) {
  const Money amount = Money::parse(text);
  if (amount < Money{} || whole_units(amount, one_cent).residual != Money{})
    throw BadRequest("'" + text + "' must be in whole cents, and not negative");
  return amount;
}

void report_other_holdings(const std::vector<std::string>& symbols) {
  constexpr std::size_t named_max = 10;  // a test account may hold every asset of its exchange
  if (symbols.empty()) return;
  std::cerr << "It also holds ";
  for (std::size_t i = 0; i < std::min(symbols.size(), named_max); ++i) std::cerr << (i == 0 ? "" : ", ") << symbols[i];
  if (symbols.size() > named_max) std::cerr << " and " << symbols.size() - named_max << " more";
  std::cerr << ". Holdings other than the products stay outside the books.\n";
}

class AccountSetup {
 public:
  AccountSetup(const CommandLine& line, const SetupAnswers& answers)
      : answers_(answers), interactive_(can_prompt() && !answers.yes), draft_(data_directory(line.where)), line_(line) {
    line_.where = {draft_.path(), {}};
    line_.json = false;
    plan_.account = parsed<AccountId>(answers.account, "--account");
    plan_.console = !answers.no_console;
    if (answers.risk.empty()) return;
    plan_.risk = parsed<Ratio>(answers.risk, "--risk");
    if (plan_.risk <= Ratio{} || plan_.risk > Ratio::whole(1))
      throw BadRequest("--risk: " + answers.risk + " must be above 0 and at most 1. Write 2 % as 0.02");
  }

  CreatedAccount run() {
    ask_for_broker();
    ask_for_products();
    ask_for_strategies();
    copy_strategies();
    if (plan_.broker) connect();
    ask_for_funds();
    write_files();
    if (plan_.broker) run_checks();
    fund();
    std::vector<AddSubscription> subscriptions = subscribe();
    draft_.publish();
    return {plan_, std::move(subscriptions)};
  }

 private:
  void ask(const SetupQuestion& question, const std::string& given, const std::function<void(const std::string&)>& take) const {
    answer_question(question, given, interactive_, take);
  }

  void ask_for_broker() {
    ask({"--broker", std::string("Broker (") + broker_choices + ", a broker file, or none for synthetic prices)", "none"},
        answers_.broker, [&](const std::string& name) {
          if (name != "none") plan_.broker.emplace(name);
        });
    if (!plan_.broker) {
      if (answers_.money == "real" || answers_.keys || !answers_.settings.empty() || !answers_.opening_balances.empty())
        throw BadRequest("--money real, --keys, --setting and --opening-balances need a broker. Add --broker");
      return;
    }
    ask({"--money", "Money (paper or real)", "paper"}, answers_.money, [&](const std::string& money) {
      if (money != "paper" && money != "real") throw BadRequest("choose paper or real");
      real_ = money == "real";
      plan_.broker->choose_real_money(real_);
    });
    for (const std::string& setting : answers_.settings) plan_.broker->set(setting);
  }

  void ask_for_products() {
    std::string given;
    for (const std::string& product : answers_.products) given += product + ',';
    ask({"--product", "Products, separated by commas", plan_.broker ? plan_.broker->default_products() : "DEMO"}, given,
        [&](const std::string& list) {
          if (plan_.broker) plan_.broker->choose_products(list);
          plan_.products = plan_.broker ? plan_.broker->products() : products_named(list, false);
        });
  }

  void ask_for_strategies() {
    const char* example = real_ ? "" : plan_.broker ? "crossing" : "quickstart";
    for (const std::string& given : answers_.strategies.empty() ? std::vector<std::string>(1) : answers_.strategies)
      ask({"--strategy", "Strategy (a file, or an example such as crossing or breakout)", example}, given,
          [&](const std::string& choice) {
            ChosenStrategy strategy = choose_strategy(choice, plan_.products);
            if (std::ranges::count(plan_.strategies, strategy.name, &ChosenStrategy::name) > 0)
              throw BadRequest(strategy.name + " is named twice. List its products once, as in NAME=A,B");
            plan_.strategies.push_back(std::move(strategy));
          });
  }

  void copy_strategies() {
    for (ChosenStrategy& strategy : plan_.strategies) {
      for (const auto& [name, content] : strategy.files) draft_.write(name, content);
      strategy.stops = try_strategy(draft_.path() / strategy.file);
    }
  }

  void connect() {
    plan_.broker->choose_bars(plan_.bar_ns());
    const BrokerConfig config = plan_.broker->config(draft_.path());
    prepare_broker_access(config, answers_.keys ? answers_.keys : plan_.broker->key_file());
    const BrokerSurvey& survey = plan_.survey = survey_broker(config);
    if (survey.simulated == real_)
      throw BadRequest(real_ ? "the broker reports a paper account. Choose --money paper, or correct the broker's settings"
                             : "the broker does not report a paper account. If this is real money, choose --money real. "
                               "Otherwise set `simulated: true` in the broker file");
    std::cerr << "The broker holds " << survey.cash.text() << ' ' << plan_.currency();
    for (const auto& [product, holding] : survey.holdings) std::cerr << ", " << holding.quantity.text() << ' ' << product.text();
    std::cerr << ".\n";
    report_other_holdings(survey.other_holdings);
    if (survey.cash < one_cent && survey.holdings.empty())
      throw Refused("the account at the broker has no " + plan_.currency() +
                    ". Fund it first, because the limits follow from it");
  }

  void ask_for_funds() {
    ask({"--investor", "First investor", "me"}, answers_.investor,
        [&](const std::string& name) { plan_.investor = InvestorId(name); });
    if (!plan_.survey.holdings.empty() || !answers_.opening_balances.empty()) return ask_for_opening_balances();
    const Money available = whole_units(plan_.survey.cash, one_cent).whole;
    ask({"--deposit", "Their deposit in " + plan_.currency(), plan_.broker ? available.text() : "100000"}, answers_.deposit,
        [&](const std::string& amount) {
          plan_.cash = typed_amount(amount);
          if (plan_.cash == Money{}) throw BadRequest("the deposit must be greater than zero");
          if (plan_.broker && plan_.cash > available) throw BadRequest("the broker holds only " + available.text());
        });
    if (plan_.cash < available)
      std::cerr << "The other " << (available - plan_.cash).text()
                << " at the broker is a reconciliation break. Record its owners with `tally investor deposit`, and run `tally "
                   "reconcile`.\n";
  }

  void ask_for_opening_balances() {
    if (!answers_.deposit.empty()) throw BadRequest("--deposit: the opening balances include the cash. Omit this option");
    plan_.cash = plan_.survey.cash;
    ask({"--opening-balances",
         "Opening balances (a CSV file as in docs/investors.md, or `all` if everything belongs to " +
             std::string(plan_.investor.text()) + ')',
         real_ ? "" : "all"},
        answers_.opening_balances, [&](const std::string& table) {
          opening_table_ = table == "all" ? draft_.path() / "opening-balances.csv" : std::filesystem::path(table);
          if (table == "all") draft_.write(opening_table_.filename(), sole_owner_table(plan_));
          if (!std::filesystem::is_regular_file(opening_table_)) throw BadRequest("cannot find the file '" + table + "'");
        });
  }

  void write_files() const {
    std::string profile = first_profile_text(plan_);
    if (plan_.broker) {
      draft_.write("broker.yaml", plan_.broker->file_text());
      if (const std::string feed = plan_.broker->feed_file_text(); !feed.empty()) {
        draft_.write("feed.yaml", feed);
        read_feed_config(draft_.path() / "feed.yaml");  // refuses an invalid --setting
      }
      profile = with_broker_products(profile, draft_.path() / "broker.yaml", draft_.path());
    }
    draft_.write("profile.yaml", profile);
  }

  void run_checks() const {
    Profile profile = read_profile(DataDirectory{draft_.path()}.profile());
    for (StrategySetting& strategy : profile.strategies) strategy.file = (draft_.path() / strategy.file).string();
    const BrokerConfig config = read_broker_config(draft_.path() / "broker.yaml", profile);
    std::vector<BrokerCheck> checks = make_adapter(config, draft_.path())->check();
    checks.push_back(local_checks(config, std::nullopt).front());  // of the clock. The others compare files written by hand
    for (BrokerCheck& check : warm_up_checks(config, profile.strategies)) checks.push_back(std::move(check));
    for (const auto& [what, verdict, text] : checks)
      if (verdict != BrokerCheck::Verdict::good)
        std::cerr << (verdict == BrokerCheck::Verdict::missing ? "FAILED: " : "warning: ") << what << ": " << text << '\n';
    if (std::ranges::count(checks, BrokerCheck::Verdict::missing, &BrokerCheck::verdict) > 0)
      throw CommandFailed(exit_differs, "a check of the broker failed. Fix the items marked FAILED, and run `tally init` again");
    std::cerr << "The broker passed its " << checks.size() << " checks.\n";
  }

  void book(NodeAccess& node, const Message& command) const { require_booked(node.submit(command, line_.producer()), command); }

  void fund() const {
    spdlog::set_level(spdlog::level::err);  // a node would warn that the account is new, and that no broker process runs
    if (opening_table_.empty()) return book(*open_node(line_.where), DepositFunds{fresh_key(), plan_.investor, plan_.cash});
    OpeningImport opening{opening_table_, !interactive_};
    BrokerHoldings& held = opening.broker.emplace();
    held.cash[""] = plan_.survey.cash;
    for (const auto& [product, holding] : plan_.survey.holdings) held.positions[product] = holding.quantity;
    // The preview is progress here, and must not precede the result of --json.
    const std::shared_ptr<std::streambuf> restored(std::cout.rdbuf(std::cerr.rdbuf()), [](auto* own) { std::cout.rdbuf(own); });
    import_opening_balances(line_, opening);
  }

  std::vector<AddSubscription> subscribe() const {
    const auto node = open_node(line_.where);
    const auto journal = node->journal();
    ShardReading reading(*journal, node->account());
    const Money cash = reading.state<Investor>(plan_.investor.symbol()).unallotted;
    if (!reading.state<Treasury>(node->account()).account_index.contains(plan_.investor))
      throw BadRequest("--investor: " + std::string(plan_.investor.text()) +
                       " has no opening balance. Name an investor of the table");
    const Money half = whole_units(Money::from_units(std::max(cash, Money{}).units() / 2), one_cent).whole;
    std::vector<AddSubscription> subscriptions;
    ask({"--capital", "The part of their cash that the strategies trade", half.text()}, answers_.capital,
        [&](const std::string& text) {
          const Money capital = typed_amount(text);
          if (capital > std::max(cash, Money{})) throw BadRequest("the investor has only " + cash.text());
          subscriptions = first_subscriptions(plan_, capital);
        });
    for (const AddSubscription& subscription : subscriptions) book(*node, subscription);
    return subscriptions;
  }

  const SetupAnswers& answers_;
  const bool interactive_;
  const AccountDraft draft_;
  CommandLine line_;  // for commands to the draft
  AccountPlan plan_;
  bool real_ = false;
  std::filesystem::path opening_table_;
};

}  // namespace

CreatedAccount set_up_account(const CommandLine& line, const SetupAnswers& answers) { return AccountSetup(line, answers).run(); }

}  // namespace tally
