// Resolves investors' names before a command runs, and lists the investors.
#include "app/commands/investors/investor_names.hpp"

#include "actors/treasury/plans/plans.hpp"
#include "app/commands/row_table.hpp"
#include "app/commands/submit.hpp"
#include "messages/money_text.hpp"
#include "node/client/investor_ids.hpp"
#include "node/storage/shard_reading.hpp"
#include "node/views/statement.hpp"

namespace tally {
namespace {

struct ListedInvestor {
  InvestorId investor;
  std::string name;
  PlanId plan;
  Money equity;
  bool closed = false;
};
BOOST_DESCRIBE_STRUCT(ListedInvestor, (), (investor, name, plan, equity, closed))

// None if the text is an id, or there is no account yet. The command itself reports an account that cannot be read, and a
// halt must not fail here.
std::optional<InvestorDirectory> directory_to_search(const CommandLine& line, const std::string& text) try {
  if (text.empty() || !data_directory(line.where).has_journal()) return std::nullopt;
  const OpenedJournal opened = open_journal(line.where);
  ShardReading reading(*opened.journal, opened.account);
  const TreasuryState& treasury = reading.state<Treasury>(opened.account);
  const auto has_id = [&](const InvestorAccount& account) { return account.investor.text() == text; };
  if (std::ranges::any_of(treasury.accounts, has_id)) return std::nullopt;
  return InvestorDirectory(treasury, account_books(*opened.journal, opened.account, {}));
} catch (const std::exception&) {
  return std::nullopt;
}

bool is_investor_id(const std::string& text) try { return !InvestorId(text).empty(); } catch (const NameError&) {
  return false;
}

bool creates_investor(const SelectedCommand& command, const std::string& option) {
  return option == "--to" || command.name == "tally investor deposit" || command.name == "tally transfer announce" ||
         command.name == "tally subscription add" || command.name == "tally group add";
}

void list_investors(const CommandLine& line) {
  const OpenedJournal opened = open_journal(line.where);
  ShardReading reading(*opened.journal, opened.account);
  const TreasuryState& treasury = reading.state<Treasury>(opened.account);
  std::vector<ListedInvestor> rows;
  for (const InvestorStatement& one : present_statement(opened, line.where).investors) {
    const InvestmentPlan* plan = plan_of(treasury, one.investor);
    rows.push_back(
        {one.investor, one.name, plan ? plan->name : PlanId{}, one.virtual_capital, treasury.leavers.contains(one.investor)});
  }
  print_rows(line, rows,
             {{{"INVESTOR"}, &ListedInvestor::investor},
              {{"NAME"}, &ListedInvestor::name},
              {{"PLAN"}, &ListedInvestor::plan},
              {{"EQUITY " + treasury.currency, true},
               [&](const ListedInvestor& row) { return money_text(row.equity, treasury.minimum_unit); }},
              {{"STATUS"}, [](const ListedInvestor& row) { return std::string(row.closed ? "closed" : "active"); }}});
}

}  // namespace

void resolve_investor_names(const SelectedCommand& command, const CommandLine& line) try {
  if (command.name == "tally init") return;
  for (const auto& [option, text] : command.investors) {
    const std::optional<InvestorDirectory> directory = directory_to_search(line, *text);
    if (!directory) continue;
    if (const std::optional<InvestorId> investor = directory->find(*text)) {
      if (option == "--of") std::cerr << "tally: '" << *text << "' is the investor " << investor->text() << ".\n";
      *text = investor->text();
      continue;
    }
    const std::string suggestion = directory->suggestion(*text), unknown = "no investor '" + *text + "'." + suggestion;
    if (!is_investor_id(*text))
      throw CommandFailed(exit_usage, std::string(option)
                                          .append(": there is ")
                                          .append(unknown)
                                          .append(" See `tally investor list`, or use `tally investor add`."));
    if (suggestion.empty()) continue;
    if (!command.known_options.contains("--as-typed"))
      std::cerr << "tally: warning: there is " << unknown << '\n';
    else if (creates_investor(command, option))
      settle_doubts(line, {"there is " + unknown}, "Create a new investor '" + *text + "'?");
    else
      settle_doubts(line, {"there is " + unknown});
  }
} catch (const NameError& error) {
  throw CommandFailed(exit_usage, std::string(error.what()) + '.');
}

void add_investor_list_command(Command group, CommandLine& line) {
  add_account_command(group, "list", "List the investors with their ids, names, plans and equity", line)
      .example("tally investor list")
      .callback([&line] { list_investors(line); });
}

}  // namespace tally
