#include "app/commands/investors/fund_command.hpp"

#include <algorithm>

#include "actors/treasury/treasury.hpp"
#include "app/commands/submit.hpp"
#include "app/commands/typed_yes.hpp"
#include "node/core/failure.hpp"
#include "node/core/remedies.hpp"
#include "node/core/shell_word.hpp"
#include "node/operations/task_text.hpp"
#include "node/views/paper_payer.hpp"
#include "node/operations/paper_returns.hpp"

namespace tally {
namespace {

struct FundOptions {
  std::uint64_t transfer = 0;
  std::string payer, key;
};

void require_paper_funding(const TransfersState& transfers) {
  if (const std::string obstacle = paper_funding_obstacle(transfers); !obstacle.empty())
    throw Denied("denied TRANSFER_STATE: " + obstacle);
}

void fund_deposit(const CommandLine& line, const FundOptions& options, bool prints_result = true) {
  const auto node = open_account(line.where);
  const auto journal = node->journal();
  ShardReading reading(*journal, node->account());
  const TransfersState& transfers = reading.state<Transfers>(node->account());
  require_paper_funding(transfers);
  const Transfer* deposit = transfers.find(options.transfer);
  if (!deposit || !deposit->is_recorded_deposit())
    throw Denied("denied TRANSFER_UNKNOWN: there is no recorded deposit " + std::to_string(options.transfer) +
                 ". See `tally transfer list`");
  if (!deposit->is_open() && options.key.empty())  // the withdrawal would pay another deposit of the same amount
    throw Denied("denied TRANSFER_STATE: only a pending deposit can be funded. See `tally transfer list`");
  const WithdrawFunds withdrawal{.key = key_or_fresh(options.key),
                                 .investor = parsed<InvestorId>(options.payer, "--from"),
                                 .amount = deposit->amount,
                                 .immediate = true,
                                 .by = parsed<OperatorId>(line.by, "--by"),
                                 .payee = paper_payee(deposit->investor)};
  for (const auto& [number, payout] : transfers.open)
    if (payout.investor == withdrawal.investor && can_offset(payout, *deposit) &&
        reading.state<Treasury>(node->account()).leavers.contains(payout.investor))
      throw Denied("denied TRANSFER_STATE: the payout of " + options.payer + " is booked already. To pay the deposit with it, " +
                   with_options(offset_step(payout, *deposit).terminal,
                                {std::string(line.where.data.value_or("")), line.where.account.value_or("")}));
  if (prints_result) return submit_and_print(line, *node, withdrawal);
  require_booked(submit_once(*node, withdrawal, line.producer()).answer, withdrawal);
}

std::optional<FundOptions> choose_funding(const CommandLine& line, const IdempotencyKey& key, const std::string& named_payer) {
  const OpenedJournal opened = open_journal(line.where);
  ShardReading reading(*opened.journal, opened.account);
  const TransfersState& transfers = reading.state<Transfers>(opened.account);
  const auto found = std::ranges::find(transfers.open, key, [](const auto& open) { return open.second.key; });
  if (found == transfers.open.end()) return std::nullopt;
  const Transfer& deposit = found->second;
  if (!named_payer.empty() && deposit.awaits_approval())
    std::cerr << "tally: warning: nothing was taken from " << named_payer
              << " yet. After the approval, run `tally transfer fund`.\n";
  if (!can_be_funded(transfers, deposit)) return std::nullopt;
  if (!named_payer.empty()) return FundOptions{deposit.number, named_payer, ""};
  const TreasuryState& treasury = reading.state<Treasury>(opened.account);
  const std::optional<InvestorId> payer = paper_payer(transfers, treasury, deposit);
  if (!payer) return std::nullopt;
  const std::string name(payer->text());
  if (is_person_typing() && answers_yes("This is a paper account. Take the " + task_amount(treasury, deposit.amount) + " from " +
                                        name + ", and sell positions if necessary?"))
    return FundOptions{deposit.number, name, ""};
  std::cout << with_options(paper_funding_advice(deposit, *payer).terminal, {line.where.data.value_or("")}) << '\n';
  return std::nullopt;
}

}  // namespace

void require_paper_payer(ShardReading& reading, Symbol account, const std::string& payer, Money amount) {
  require_paper_funding(reading.state<Transfers>(account));
  const TreasuryState& treasury = reading.state<Treasury>(account);
  const auto index = treasury.account_index.find(parsed<InvestorId>(payer, "--from"));
  if (index == treasury.account_index.end())
    throw Denied("denied UNKNOWN_INVESTOR: there is no investor '" + payer + "'. See `tally investor list`");
  if (const Money owned = equity_of(treasury, index->second); owned < amount)
    throw Denied("denied INSUFFICIENT_CASH: " + payer + " has only " + task_amount(treasury, owned) +
                 ". Choose a smaller amount");
}

void fund_first_deposit(const CommandLine& line, const IdempotencyKey& key, const std::string& payer) try {
  if (payer.empty() && line.json) return;
  if (const auto options = choose_funding(line, key, payer)) fund_deposit(line, *options, !line.json);
} catch (const Denied& denied) {
  throw Denied(std::string(denied.what()) + ". The investor was added, so continue with `tally transfer fund`");
}

void add_fund_command(Command transfer_group, CommandLine& line) {
  Command command = add_account_command(
      transfer_group, "fund",
      "In a paper account, take a pending deposit from another investor. This is an immediate withdrawal, which may sell a part "
      "of their positions. No money moves at the broker.",
      line);
  command.example("tally transfer fund 1000001 --from ann");
  const auto options = std::make_shared<FundOptions>();
  command.add_option("TRANSFER", options->transfer, "Number of the deposit, as shown by `tally transfer list`").required();
  command.add_investor_option("--from", options->payer, "Investor who gives up the amount").required();
  add_key(command, line, options->key);
  command.callback([options, &line] { fund_deposit(line, *options); });
}

}  // namespace tally
