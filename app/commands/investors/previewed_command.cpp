// Prints the trades that a command about a plan would cause, and then submits it.
#include "app/commands/investors/previewed_command.hpp"

#include "actors/treasury/treasury.hpp"
#include "app/commands/investors/plan_commands.hpp"
#include "app/commands/typed_yes.hpp"
#include "messages/json_codec.hpp"
#include "messages/money_text.hpp"
#include "node/client/plan_answers.hpp"

namespace tally {
namespace {

constexpr std::size_t printed_trades_max = 100;

// Prints a table with the first rows of `items`.
void print_preview_rows(std::vector<Column> columns, const auto& items, const auto& cells_of, std::ostream& out) {
  if (items.empty()) return;
  Table table(std::move(columns));
  for (const auto& item : std::span(items).first(std::min(items.size(), printed_trades_max))) table.row(cells_of(item));
  table.print(out, on_terminal());
  if (items.size() > printed_trades_max) out << "and " << items.size() - printed_trades_max << " more (use --json to see all)\n";
}

}  // namespace

void print_plan_preview(const PlanPreview& preview, const TreasuryState& treasury, std::ostream& out) {
  const auto money = [&](Money amount) { return money_text(abs(amount), treasury.minimum_unit) + ' ' + treasury.currency; };
  const auto trade_text = [](const auto& trade) {
    return (trade.quantity < Quantity{} ? "sell " : "buy ") + abs(trade.quantity).text() + ' ' +
           std::string(trade.product.text());
  };
  const auto name = [](const auto& id) { return std::string(id.text()); };
  const auto move_cells = [&](const PreviewedMove& move) {
    return std::vector{name(move.investor), name(move.from), name(move.to), move.quantity.text() + ' ' + name(move.product),
                       money(move.value)};
  };
  const auto trade_cells = [&](const PreviewedTrade& trade) {
    return std::vector{name(trade.investor), name(trade.subscription), trade_text(trade),
                       trade.price.text(),   money(trade.value),       trade.position.text()};
  };
  const auto gain_cells = [&](const PreviewedGain& sold) {
    return std::vector{name(sold.investor), money_text(sold.gain, treasury.minimum_unit) + ' ' + treasury.currency};
  };
  const std::vector<PreviewedTrade>& trades = preview.trades;
  if (!preview.moves.empty()) out << "Lots that move without a trade, and keep their date and cost:\n";
  print_preview_rows({{"INVESTOR"}, {"FROM"}, {"TO"}, {"QUANTITY", true}, {"VALUE", true}}, preview.moves, move_cells, out);
  out << (trades.empty() ? "No trades at the present prices.\n" : "Expected trades at the present prices:\n");
  print_preview_rows({{"INVESTOR"}, {"SUBSCRIPTION"}, {"TRADE"}, {"PRICE", true}, {"VALUE", true}, {"NEW POSITION", true}},
                     trades, trade_cells, out);
  if (preview.orders.size() < trades.size())
    for (const PreviewedOrder& order : preview.orders)
      out << "Netted: " << trade_text(order) << " for " << money(order.value) << '\n';
  if (!trades.empty()) out << "Estimated cost: " << (preview.estimated_cost ? money(*preview.estimated_cost) : "unknown") << '\n';
  print_preview_rows({{"INVESTOR"}, {"REALIZED GAIN", true}}, preview.gains, gain_cells, out);
  if (preview.fees_paid > Money{}) out << "Cash raised for unpaid fees: " << money(preview.fees_paid) << '\n';
  for (const std::string& note : preview.notes) out << note << '\n';
  out.flush();
}

boost::json::value show_plan_preview(const CommandLine& line, AccountDryRun& trial, const Message& command, bool will_prompt) {
  const PlanPreview preview = preview_plan_command(trial, line.where, command);
  if (!line.json || will_prompt)
    print_plan_preview(preview, trial.reading().state<Treasury>(trial.account()), line.json ? std::cerr : std::cout);
  return state_json(preview);
}

void submit_previewed(const CommandLine& line, const Message& command, const boost::json::value& preview, bool dry_run) {
  if (!dry_run) return submit_and_print(line, *open_account(line.where), command, {{"preview", preview}});
  if (line.json) return print_json(boost::json::object{{"preview", preview}});
  std::cout << "This was a dry run. Nothing was changed.\n";
}

bool is_plan_retry(AccountDryRun& trial, const IdempotencyKey& key) {
  return trial.reading().state<Treasury>(trial.account()).bookings.keys.find(fingerprint_of(key.text())).has_value();
}

void preview_and_submit(const CommandLine& line, const Message& command, const IdempotencyKey& key, const Confirmation& asked) {
  const bool will_prompt = !asked.action.empty() && !asked.dry_run;
  boost::json::value preview;
  if (AccountDryRun trial = up_to_date_account_copy(line); !is_plan_retry(trial, key))
    preview = show_plan_preview(line, trial, command, will_prompt);
  const bool is_harmless = asked.only_for_trades && preview.is_object() && preview.at("trades").as_array().empty();
  if (will_prompt && !preview.is_null() && !is_harmless) require_typed_yes(asked.action);
  submit_previewed(line, command, preview, asked.dry_run);
}

Confirmation confirmation_by_person(const std::string& action, bool yes, bool dry_run) {
  return {yes || !is_person_typing() ? "" : action, dry_run, true};
}

}  // namespace tally
