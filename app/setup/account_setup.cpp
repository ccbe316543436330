// The questions of `tally init`, their order, and the retries after a wrong answer.
#include "app/setup/account_setup.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <iostream>
#include <set>

#include "actors/investor/investor.hpp"
#include "app/backtest/config/plan_file.hpp"
#include "app/broker/adapter_install.hpp"
#include "app/commands/operations/config_commands.hpp"
#include "app/commands/investors/opening_import.hpp"
#include "app/commands/parser/parsed.hpp"
#include "app/commands/table_dialog.hpp"
#include "app/setup/account_draft.hpp"
#include "app/setup/backup_question.hpp"
#include "app/setup/broker_access.hpp"
#include "app/setup/broker_files.hpp"
#include "app/setup/first_plan.hpp"
#include "app/setup/ibkr_setup.hpp"
#include "app/setup/prompt.hpp"
#include "node/account/bundle/alert_change.hpp"
#include "node/client/command_result.hpp"
#include "node/config/profile.hpp"
#include "node/core/fresh_key.hpp"
#include "node/storage/shard_reading.hpp"
#include "node/client/doubts.hpp"
#include "persistence/atomic_file.hpp"

namespace tally {
namespace {

Money parse_amount_answer(const std::string& text) {
  if (const Doubts doubts = doubts_about_amount(text); !doubts.empty()) throw BadRequest(doubts.front());
  const Money amount = Money::parse(text);
  if (amount < Money{} || whole_units(amount, one_cent).residual != Money{})
    throw BadRequest("'" + text + "' must be in whole cents, and not negative");
  return amount;
}

// A fraction such as 0.01, a percentage such as 1%, or `all`.
Ratio parse_risk_answer(const std::string& text) {
  const Ratio risk = text == "all" ? Ratio::whole(1)
                     : text.ends_with('%')
                         ? Ratio::from_units(Ratio::parse(text.substr(0, text.find_last_not_of(" %") + 1)).units() / 100)
                         : Ratio::parse(text);
  if (risk <= Ratio{} || risk > Ratio::whole(1)) throw BadRequest(text + " must be above 0 and at most 1. Write 2 % as 0.02");
  return risk;
}

std::optional<std::int64_t> parse_slots_answer(const std::string& text, std::int64_t products) {
  if (text == "none") return std::nullopt;
  std::int64_t slots = 0;
  if (!yaml_text::read_number(text, slots) || slots < 1 || slots > products)
    throw BadRequest("'" + text + "' must be a whole number from 1 to " + std::to_string(products) + ", or none");
  return slots;
}

bool contains_whole_word(const std::string& text, const std::string& word) {
  const auto is_letter = [&](std::size_t at) {
    return at < text.size() && std::isalnum(static_cast<unsigned char>(text[at])) != 0;
  };
  for (std::size_t at = text.find(word); at != std::string::npos; at = text.find(word, at + 1))
    if ((at == 0 || !is_letter(at - 1)) && !is_letter(at + word.size())) return true;
  return false;
}

void report_other_holdings(const std::vector<std::string>& symbols) {
  constexpr std::size_t named_max = 10;  // a test account may hold every asset of its exchange
  if (symbols.empty()) return;
  std::cerr << "It also holds ";
  for (std::size_t i = 0; i < std::min(symbols.size(), named_max); ++i) std::cerr << (i == 0 ? "" : ", ") << symbols[i];
  if (symbols.size() > named_max) std::cerr << " and " << symbols.size() - named_max << " more";
  std::cerr << ". Holdings other than the products stay outside the books.\n";
}

void report_fractional_terms(const Profile& profile) {
  std::cerr << "Fractional shares are on, so short entries are denied.\n";
  for (const ProductDefined& defined : profile.products)
    if (defined.lot >= Quantity::whole(1)) std::cerr << defined.product.text() << " trades only in whole shares.\n";
}

class AccountSetup {
 public:
  AccountSetup(const CommandLine& line, const SetupAnswers& answers)
      : answers_(answers),
        interactive_(can_prompt() && !answers.yes),
        data_(data_directory(line.where)),
        draft_(data_),
        draft_command_line_(line) {
    draft_command_line_.where = {draft_.path(), {}};
    draft_command_line_.json = false;
    plan_.account = parsed<AccountId>(answers.account, "--account");
    plan_.console = !answers.no_console;
  }

  CreatedAccount run() {
    if (answers_.reinvest && answers_.plan_file.empty()) throw BadRequest("--reinvest applies to a plan. Add --plan FILE");
    if (!answers_.plan_file.empty()) read_offered_plan();
    ask_for_broker();
    ask_for_products();
    ask_for_strategies();
    if (plan_.broker)
      connect();
    else
      draft_.write("profile.yaml", first_profile_text(plan_));
    ask_for_alerts();
    ask_for_investor();
    ask_for_protection();
    ask_for_backups();
    ask_for_reinvestment();
    spdlog::set_level(spdlog::level::err);  // a node would warn that the account is new, and that no broker process runs
    record_with_notifier();
    if (plan_.survey.holdings.empty() && answers_.opening_balances.empty())
      deposit();
    else
      import_balances();
    FirstSubscriptions subscriptions = plan_.offered ? FirstSubscriptions{} : subscribe();
    // A script that gives every answer must get the same account, whether or not it was started from a terminal.
    std::string plan_summary = plan_.offered ? record_offered_plan(draft_command_line_, plan_)
                                             : record_first_plan(draft_command_line_, plan_.investor, has_asked_question());
    draft_.publish();
    return {plan_, std::move(subscriptions), std::move(plan_summary), !opening_table_.empty()};
  }

 private:
  void ask(const SetupQuestion& question, const std::string& given,
           const std::function<void(const std::string&)>& accept_answer) const {
    answer_question(question, given, interactive_, accept_answer);
  }

  // Whether to ask a question that the first release of this command lacked. A script that gives all its answers gets none.
  bool is_attended() const { return interactive_ && (has_asked_question() || is_person_typing()); }

  // Whether to prompt for optional settings. An account without a broker is only a trial, so it uses their defaults.
  bool asks_details() const { return is_attended() && plan_.broker; }
  void ask_detail(const SetupQuestion& question, const std::string& given,
                  const std::function<void(const std::string&)>& accept_answer) const {
    answer_question(question, given, asks_details(), accept_answer);
  }

  // retry_with_corrections() retries a step that may fail because of an earlier answer. Given the error, `correction` returns the
  // questions to repeat, or null if there are none.
  using Questions = std::function<void()>;
  void retry_with_corrections(const std::function<void()>& step,
                              const std::function<Questions(const std::string&)>& correction) const {
    for (int attempt = 1;; ++attempt) try {
        return step();
      } catch (const std::runtime_error& error) {
        // The input has ended, or the broker demands a pause.
        if (const auto* failed = dynamic_cast<const CommandFailed*>(&error); failed && failed->code == exit_failed) throw;
        const Questions repeat = is_attended() && attempt < typed_attempts_max ? correction(error.what()) : nullptr;
        if (!repeat) throw;
        std::cerr << "  " << error.what() << '\n';
        repeat();
      }
  }

  void read_offered_plan() {
    if (!answers_.capital.empty() || !answers_.risk.empty() || !answers_.slots.empty())
      throw BadRequest("--plan specifies the weights, the risk and the slots. Omit --capital, --risk and --slots");
    const PlanTableOptions options{{}, [this](const std::string&) { return !answers_.strategies.empty(); }};
    ask({"--plan", ""}, answers_.plan_file,
        [&](const std::string& file) { plan_.offered = read_plan_file(file, options, ask_about_table); });
  }

  void require_node_js() const {
    const std::string adapter = plan_.broker ? plan_.broker->adapter() : "";
    if (std::ranges::count(bundled_adapters, adapter) > 0 && !can_install_adapter(adapter))
      throw Failure("this broker needs Node.js and npm. Install them as described above, or choose binance-builtin or none");
  }

  void ask_for_broker() {
    const bool is_typed = interactive_ && answers_.broker.empty();
    if (is_typed && !std::ranges::all_of(bundled_adapters, can_install_adapter))
      std::cerr << "Without Node.js, you can choose binance-builtin, a broker file or none.\n";
    ask({"--broker", std::string("Broker (") + broker_choices + ", a broker file, or none for synthetic prices)", "none"},
        answers_.broker, [&](const std::string& name) {
          plan_.broker.reset();
          if (name != "none") plan_.broker.emplace(name);
          if (is_typed) require_node_js();
          if (is_typed) require_broker_for_options();
        });
    require_broker_for_options();
    if (!is_typed) require_node_js();
    if (plan_.broker) ask_paper_or_real();
  }

  void require_broker_for_options() const {
    if (answers_.fractional && (!plan_.broker || plan_.broker->adapter() != "alpaca"))
      throw BadRequest("--fractional needs --broker alpaca. Other brokers use their smallest lot without it");
    if (plan_.broker) return;
    if (answers_.money == "real" || answers_.keys || !answers_.settings.empty())
      throw BadRequest("--money real, --keys and --setting need a broker. Add --broker");
    if (!answers_.opening_balances.empty())
      throw BadRequest(
          "--opening-balances need a broker. Add --broker, or omit this option, start tallyd and run "
          "`tally investor import FILE`");
  }

  void ask_paper_or_real() {
    ask({"--money", "Money (paper or real)", real_money_ ? "real" : "paper"}, answers_.money, [&](const std::string& money) {
      if (money != "paper" && money != "real") throw BadRequest("choose paper or real");
      real_money_ = money == "real";
      plan_.broker->choose_real_money(real_money_);
    });
    if (plan_.broker->is_preset() && plan_.broker->venue() == "okx") ask_for_okx_region();
    for (const std::string& setting : answers_.settings) plan_.broker->set(setting);
    if (answers_.fractional) plan_.broker->set("fractional=true");
  }

  void ask_for_okx_region() {
    if (std::ranges::any_of(answers_.settings, [](const std::string& setting) { return setting.starts_with("region="); })) return;
    answer_question({"--setting", "Region of your OKX account (eu for the EEA, us, or global)", "global"}, "",
                    interactive_ && is_person_typing(), [&](const std::string& region) {
                      if (region != "eu" && region != "us" && region != "global") throw BadRequest("choose eu, us or global");
                      plan_.broker->set("region=" + region);
                    });
  }

  void ask_for_products() {
    std::string given;
    for (const std::string& product : answers_.products) given += product + ',';
    if (plan_.offered) given = with_plan_products(*plan_.offered, given, plan_.broker ? plan_.broker->default_products() : "");
    ask({plan_.offered && answers_.products.empty() ? "--plan" : "--product", "Products, separated by commas",
         plan_.broker ? plan_.broker->default_products() : "DEMO"},
        given, [&](const std::string& list) {
          if (plan_.broker) plan_.broker->choose_products(list);
          plan_.products = plan_.broker ? plan_.broker->products() : products_named(list, false);
        });
  }

  bool asks_for_products() const { return answers_.products.empty() && !plan_.offered; }

  void add_strategies_of_plan() {
    for (const std::string& given : answers_.strategies)
      ask({"--strategy", "Strategy"}, given, [&](const std::string& choice) { add_strategy(choice); });
    for (const PlanPart& part : plan_.offered->parts)
      if (!part.is_held() && std::ranges::count(plan_.strategies, part.source.text(), &ChosenStrategy::name) == 0)
        throw BadRequest("--plan: the source " + std::string(part.source.text()) +
                         " needs its strategy. Pass it with --strategy. If it is a signal provider, add its part later with "
                         "`tally plan change`");
  }

  void ask_for_strategies() {
    plan_.strategies.clear();
    if (plan_.offered) return add_strategies_of_plan();
    const char* example = real_money_ || is_at_ibkr(plan_) ? "" : plan_.broker ? "crossing" : "quickstart";
    for (const std::string& given : answers_.strategies.empty() ? std::vector<std::string>(1) : answers_.strategies)
      ask({"--strategy", "Strategy (a file, or an example such as crossing or breakout)", chosen_strategy_.value_or(example)},
          given, [&](const std::string& choice) {
            add_strategy(choice);
            if (choice != example) chosen_strategy_ = choice;
          });
    for (ChosenStrategy& strategy : plan_.strategies) {
      if (!answers_.risk.empty())
        ask({"--risk", ""}, answers_.risk, [&](const auto& text) { strategy.risk = parse_risk_answer(text); });
      ask_for_slots(strategy);
    }
  }

  // If the strategy does not fit the products, the products may be the mistake, so the user can change them first.
  void add_strategy(const std::string& choice) {
    ChosenStrategy strategy;
    int attempts = 0;
    const std::vector<PlanPart> parts = plan_.offered.value_or(PlanFile{}).parts;
    retry_with_corrections([&] { strategy = choose_strategy(choice, plan_.products, parts); },
                           [&](const std::string& why) -> Questions {
                             const bool may_change = asks_for_products() && plan_.strategies.empty() &&
                                                     (++attempts == 1 || !answers_.strategies.empty());
                             if (!may_change || why.find("--product") == std::string::npos) return nullptr;
                             return [this] { ask_for_products(); };
                           });
    if (std::ranges::count(plan_.strategies, strategy.name, &ChosenStrategy::name) > 0)
      throw BadRequest(strategy.name + " is named twice. List its products once, as in NAME=A,B");
    // Remove the files of an earlier choice.
    if (plan_.strategies.empty()) std::filesystem::remove_all(draft_.path() / "strategies");
    for (const auto& [name, content] : strategy.files) draft_.write(name, content);
    strategy.stops = try_strategy(draft_.path() / strategy.file);
    plan_.strategies.push_back(std::move(strategy));
  }

  void ask_for_slots(ChosenStrategy& strategy) const {
    const std::int64_t products = std::ssize(strategy.bind);
    if (answers_.slots.empty()) {
      if (!is_attended() || !strategy.ranks) return;
      if (std::int64_t slots = 0; yaml_text::read_number(strategy.slots_parameter, slots) && slots > 0) {
        strategy.slots = std::min(slots, products);
        return;
      }
    }
    ask_detail(
        {"--slots", "How many products " + strategy.name + " holds at once (or none, to give each its own capital)", "none"},
        answers_.slots, [&](const std::string& text) { strategy.slots = parse_slots_answer(text, products); });
  }

  void connect() {
    if (is_at_ibkr(plan_)) require_ibkr_scope(plan_, answers_.protection);
    provide_keys();
    retry_with_corrections(
        [this] {
          read_account_at_broker();
          write_broker_files(plan_, draft_.path());
          check_broker_files(draft_.path());
        },
        [this](const std::string& why) { return questions_to_repeat(why); });
    if (answers_.fractional) report_fractional_terms(read_profile(DataDirectory{draft_.path()}.profile()));
  }

  std::optional<std::filesystem::path> given_keys() const { return answers_.keys ? answers_.keys : plan_.broker->key_file(); }
  void provide_keys() const { prepare_broker_access(plan_.broker->config(draft_.path()), given_keys()); }

  // The questions to repeat after the error `why`. Only interactive answers are repeated. A broker gives the same error for wrong
  // keys and for keys of the other account type, so a second failure also repeats the choice between paper and real money.
  Questions questions_to_repeat(const std::string& why) {
    const auto is_named = [&](const BrokerProduct& product) { return contains_whole_word(why, product.symbol); };
    if (plan_.offered && std::ranges::any_of(plan_.products, is_named)) return nullptr;
    if (asks_for_products() && std::ranges::any_of(plan_.products, is_named))
      return [this] {
        ask_for_products();
        ask_for_strategies();
      };
    if (why.starts_with("--product")) return nullptr;
    const bool blames_money = why.find("--money") != std::string::npos;
    const bool repeats_keys = !blames_money && !given_keys() && std::filesystem::exists(draft_.path() / "broker.key");
    const bool repeats_money = answers_.money.empty() && (!repeats_keys || ++key_failures_ > 1);
    if (!repeats_keys && !repeats_money) return nullptr;
    return [this, repeats_keys, repeats_money] {
      const bool was_real = real_money_;
      if (repeats_money) ask_paper_or_real();
      if (real_money_ && !was_real) ask_for_strategies();  // real money gets no default strategy
      if (repeats_keys) std::filesystem::remove(draft_.path() / "broker.key");
      provide_keys();
    };
  }

  void read_account_at_broker() {
    plan_.broker->choose_bars(plan_.bar_ns());
    if (is_at_ibkr(plan_)) choose_ibkr_listings(plan_, draft_.path(), interactive_);
    const BrokerSurvey& survey = plan_.survey = survey_broker(plan_.broker->config(draft_.path()));
    if (survey.simulated == real_money_)
      throw BadRequest(real_money_ ? "the broker reports a paper account. Choose --money paper, or correct the broker's settings"
                                   : "the broker does not report a paper account. If this is real money, choose --money real. "
                                     "Otherwise set `simulated: true` in the broker file");
    std::cerr << "The broker holds " << survey.cash.text() << ' ' << plan_.currency();
    for (const auto& [product, holding] : survey.holdings) std::cerr << ", " << holding.quantity.text() << ' ' << product.text();
    std::cerr << ".\n";
    report_other_holdings(survey.other_holdings);
    if (survey.cash < one_cent && survey.holdings.empty())
      throw Refused("the account at the broker has no " + plan_.currency() + ". Fund it first");
  }

  void ask_for_alerts() const {
    const std::string notifier = set_up_alerts(draft_.path(), "", answers_.alerts, asks_details()).text;
    if (notifier.empty()) return;
    draft_.write(default_notifier_file, notifier);
    const std::filesystem::path profile = DataDirectory{draft_.path()}.profile();
    write_file_atomically(profile, with_notifier(read_file(profile)));
  }

  // Records the first configuration version if there is a notifier. Other commands would leave that to tallyd, because they
  // cannot check the notifier's file for secrets.
  void record_with_notifier() const {
    if (std::filesystem::exists(draft_.path() / default_notifier_file)) record_first_version(draft_command_line_.where);
  }

  void ask_for_investor() {
    answer_question({"--investor", "First investor", "me"}, answers_.investor, interactive_ && plan_.broker,
                    [&](const std::string& name) {
                      plan_.investor = InvestorId(name);
                      first_subscriptions(plan_, {});  // validates the derived subscription names
                    });
  }

  void ask_for_protection() const {
    if (interactive_ && plan_.broker && !is_at_ibkr(plan_) && !is_attended() && answers_.protection.stop_multiple.empty())
      std::cerr << "warning: the account has no protective stops, because a script is not asked about them. "
                   "Pass --stop-multiple, or add them with `tally protection stop`.\n";
    const std::filesystem::path profile = DataDirectory{draft_.path()}.profile();
    write_file_atomically(
        profile, with_protection(read_file(profile), plan_, answers_.protection, draft_command_line_.by, asks_details()));
  }

  // A command line that gives every other answer is not asked.
  void ask_for_backups() const {
    const bool asks = asks_details() && has_asked_question() && is_person_typing();
    tally::ask_for_backups(data_, {draft_.path()}, answers_.backup, asks);
  }

  void ask_for_reinvestment() {
    if (answers_.reinvest) plan_.offered->reinvest = true;
    if (!plan_.offered || plan_.offered->reinvest || !asks_details() || !has_asked_question() || !is_person_typing()) return;
    ask({"--reinvest", "Reinvest dividends and interest (yes or no)", "yes"}, "", [&](const std::string& typed) {
      if (typed != "yes" && typed != "y" && typed != "no" && typed != "n") throw BadRequest("type yes or no");
      plan_.offered->reinvest = typed.front() == 'y';
    });
  }

  void deposit() {
    const Money available = whole_units(plan_.survey.cash, one_cent).whole;
    ask({"--deposit", "Opening deposit in " + plan_.currency(), plan_.broker ? available.text() : "100000"}, answers_.deposit,
        [&](const std::string& amount) {
          plan_.cash = parse_amount_answer(amount);
          if (plan_.cash == Money{}) throw BadRequest("the deposit must be greater than zero");
          if (plan_.cash > Investor::amount_max) throw BadRequest("the deposit must be at most " + Investor::amount_max.text());
          if (plan_.broker && plan_.cash > available) throw BadRequest("the broker holds only " + available.text());
        });
    if (plan_.cash < available)
      std::cerr << "The other " << (available - plan_.cash).text()
                << " at the broker is a reconciliation break. Record its owners with `tally investor deposit`, and run `tally "
                   "reconcile`.\n";
    book(*open_node(draft_command_line_.where), DepositFunds{fresh_key(), plan_.investor, plan_.cash});
  }

  void ask_for_opening_balances() {
    if (!answers_.deposit.empty()) throw BadRequest("--deposit: the opening balances include the cash. Omit this option");
    plan_.cash = plan_.survey.cash;
    ask({"--opening-balances",
         "Opening balances (a CSV file as in docs/investors.md, or `all` if everything belongs to " +
             std::string(plan_.investor.text()) + ')',
         real_money_ ? "" : "all"},
        answers_.opening_balances, [&](const std::string& table) {
          opening_table_ = table == "all" ? draft_.path() / "opening-balances.csv" : std::filesystem::path(table);
          if (table == "all") write_file_atomically(opening_table_, sole_owner_table(plan_));
          if (!std::filesystem::is_regular_file(opening_table_)) throw BadRequest("cannot find the file '" + table + "'");
        });
  }

  void book(NodeAccess& node, const Message& command) const {
    require_booked(node.submit(command, draft_command_line_.producer()), command);
  }

  void import_balances() {
    ask_for_opening_balances();
    retry_with_corrections([this] { import_table(); },
                           [this](const std::string&) -> Questions {
                             if (!answers_.opening_balances.empty()) return nullptr;
                             return [this] { ask_for_opening_balances(); };
                           });
  }

  // Fills in missing prices from the broker, because the account has no market data yet.
  void add_broker_prices(std::vector<OpeningRow>& rows) const {
    for (const BrokerProduct& listed : plan_.products) {
      const ProductId product = listed.defined.product;
      const auto lot = std::ranges::find(rows, product, &OpeningRow::product);
      const auto has_price = [&](const OpeningRow& row) { return row.product == product && row.price; };
      if (lot == rows.end() || std::ranges::any_of(rows, has_price)) continue;
      const auto held = plan_.survey.holdings.find(product);
      if (held == plan_.survey.holdings.end() || !held->second.price)
        throw BadRequest("the broker reports no position or no price for " + std::string(product.text()) +
                         ". Check its rows, and give today's price in the column `price`");
      lot->price = held->second.price;
    }
  }

  // Selects the investor whose cash the strategies will trade. If the table lists several, the user must name one.
  void choose_investor_of(const std::vector<OpeningRow>& rows) {
    std::set<InvestorId> investors;
    for (const OpeningRow& row : rows)
      if (!row.investor.empty()) investors.insert(row.investor);
    if (investors.empty()) return;  // the import refuses the table
    if (investors.size() == 1 && answers_.investor.empty() && !interactive_) plan_.investor = *investors.begin();
    const auto require_balance = [&] {
      if (!investors.contains(plan_.investor))
        throw BadRequest("the table has no investor '" + std::string(plan_.investor.text()) +
                         "'. Name the one whose cash the strategies trade, as in --investor " +
                         std::string(investors.begin()->text()));
    };
    retry_with_corrections(require_balance, [this](const std::string&) -> Questions {
      if (!answers_.investor.empty()) return nullptr;
      return [this] { ask_for_investor(); };
    });
    first_subscriptions(plan_, {});  // validates the derived subscription names
  }

  void import_table() {
    OpeningImport opening{opening_table_, !interactive_};
    opening.prepare = [this](std::vector<OpeningRow>& rows) {
      add_broker_prices(rows);
      choose_investor_of(rows);
    };
    BrokerHoldings& held = opening.broker.emplace();
    held.cash[""] = plan_.survey.cash;
    for (const auto& [product, holding] : plan_.survey.holdings) held.positions[product] = holding.quantity;
    // Redirect the import's preview to stderr, so that stdout holds only the result of --json.
    const std::shared_ptr<std::streambuf> restored(std::cout.rdbuf(std::cerr.rdbuf()), [](auto* own) { std::cout.rdbuf(own); });
    import_opening_balances(draft_command_line_, opening);
  }

  FirstSubscriptions subscribe() {
    const auto node = open_node(draft_command_line_.where);
    const auto journal = node->journal();
    ShardReading reading(*journal, node->account());
    const Money capital = ask_for_capital(std::max(reading.state<Investor>(plan_.investor.symbol()).unallotted, Money{}));
    for (ChosenStrategy& strategy : plan_.strategies)
      if ((asks_details() || has_asked_question()) && !strategy.risk && !strategy.slots) ask_for_entry_size(strategy, capital);
    FirstSubscriptions first = first_subscriptions(plan_, capital);
    for (const AddSubscription& subscription : first.single) book(*node, subscription);
    for (const AddGroup& group : first.groups) book(*node, group);
    return first;
  }

  Money ask_for_capital(Money cash) const {
    Money capital = whole_units(Money::from_units(cash.units() / 2), one_cent).whole;
    ask({"--capital",
         "How much to invest (all, or the part of their " + cash.text() + ' ' + plan_.currency() + " that the strategies trade)",
         capital.text()},
        answers_.capital, [&](const std::string& text) {
          capital = text == "all" ? whole_units(cash, one_cent).whole : parse_amount_answer(text);
          if (capital > cash) throw BadRequest("the investor has only " + cash.text());
        });
    return capital;
  }

  // With a wide stop, risk-based sizing would leave most of the chosen capital idle, so the user chooses the sizing.
  void ask_for_entry_size(ChosenStrategy& strategy, Money capital) const {
    const FirstSubscriptions first = first_subscriptions(plan_, capital);
    const AddSubscription& one = *std::ranges::find(first.single, SignalSourceId(strategy.name), &AddSubscription::source);
    if (invests_everything(one.terms, strategy.stops)) return;
    if (asks_details())
      std::cerr << strategy.name << " has " << one.capital.text() << ' ' << plan_.currency()
                << " for each product. It can invest all of that, or size its entries by their stop, as in this example.\n  "
                << entry_size_text(one.capital, one.terms, strategy.stops, plan_.currency()) << '\n';
    ask_detail({"--risk", "How much each entry invests (all, or its risk such as 1%)", "all"}, "", [&](const std::string& text) {
      if (text == "1") throw BadRequest("write 1% or all");
      strategy.risk = parse_risk_answer(text);
    });
  }

  const SetupAnswers& answers_;
  const bool interactive_;
  const DataDirectory data_;
  const AccountDraft draft_;
  CommandLine draft_command_line_;  // for commands to the draft
  AccountPlan plan_;
  bool real_money_ = false;
  int key_failures_ = 0;
  std::optional<std::string> chosen_strategy_;  // the default if the question is repeated
  std::filesystem::path opening_table_;
};

}  // namespace

CreatedAccount set_up_account(const CommandLine& line, const SetupAnswers& answers) { return AccountSetup(line, answers).run(); }

}  // namespace tally
