// Dry runs of commands on an in-memory copy of an account, for previews. Nothing is recorded.
#include "node/client/account_trial.hpp"

#include <boost/json.hpp>

#include "actors/host/live/time_authority.hpp"
#include "actors/treasury/books.hpp"
#include "node/core/failure.hpp"
#include "actors/treasury/treasury.hpp"
#include "node/client/accounting_answers.hpp"
#include "node/client/command_result.hpp"
#include "node/config/profile.hpp"
#include "node/views/present_prices.hpp"

namespace tally {
namespace {

// The time that the account's next command would have.
Time account_time(const Where& where, Time newest_entry, std::span<const MarkCaptured> marks) {
  const DataDirectory data = data_directory(where);
  if (auto client = ControlClient::connect(data.socket())) {
    client->about(where.account);
    return Time{client->ask({{"op", "time"}}).at("now").to_number<std::int64_t>()};
  }
  if (read_profile(profile_file(where.profile, data.path, where.account)).clock == ClockChoice::live) return wall_clock();
  for (const MarkCaptured& mark : marks) newest_entry = std::max(newest_entry, mark.at);
  return newest_entry;
}

// A simulated second operator's approval of the request in `answer`, if there is one.
std::optional<AdvanceTransfer> trial_approval(const CommandAnswer& answer) {
  for (const EntryPtr& entry : answer.cascade)
    for (const Event& event : entry->events)
      if (const auto* step = get_if<TransferUpdated>(&event.body); step && step->transfer.status == TransferStatus::requested)
        return AdvanceTransfer{IdempotencyKey("preview-approval"), OperatorId("preview-approver"), step->transfer.number};
  return std::nullopt;
}

Phrase drift_assignment_line(const DriftResolved& drift) {
  Phrase owner = drift.investor.value_or(InvestorId{});
  if (drift.subscription) owner = either(phrase("{} ({})", owner, *drift.subscription), *drift.subscription);
  const std::string currency = drift.cash_currency.empty() ? "" : ' ' + drift.cash_currency;
  if (drift.kind == DriftKind::cash)
    return phrase("{} {} {}{}", owner, drift.amount < Money{} ? "pays" : "receives", allocated_amount_text(abs(drift.amount)),
                  currency);
  return phrase("{} {} {} {} at {}{}", owner, drift.quantity < Quantity{} ? "sells" : "buys", abs(drift.quantity), drift.product,
                drift.price, currency);
}

std::vector<Phrase> drift_assignment_lines(const CommandAnswer& answer) {
  std::vector<Phrase> lines;
  for (const EntryPtr& entry : answer.cascade)
    for (const Event& event : entry->events)
      if (const auto* drift = get_if<DriftResolved>(&event.body); drift && drift->resolution == DriftResolution::assigned)
        lines.push_back(drift_assignment_line(*drift));
  if (lines.empty()) lines.emplace_back("No balance changes");
  return lines;
}

}  // namespace

AccountDryRun::AccountDryRun(OpenedJournal opened, const Where& where)
    : opened_(std::move(opened)), reading_(*opened_.journal, opened_.account), end_(opened_.journal->committed(opened_.account)) {
  std::set<ProductId> products;
  for (const auto& [product, held] : reading_.state<Treasury>(opened_.account).markets) {
    market_.define(held.terms);
    products.insert(product);
  }
  const std::vector<MarkCaptured> marks = present_prices(opened_, where, products);
  for (const MarkCaptured& mark : marks) market_.set(mark);
  now_ = account_time(where, reading_.core().now, marks);
}

AdmissionContext AccountDryRun::context() {
  return {.journal = opened_.journal.get(),
          .account = opened_.account,
          .now = now_,
          .market = &market_,
          .machine = wall_clock(),
          .end = end_,
          .unrecorded = unrecorded_,
          .entities = &reading_};
}

CommandAnswer AccountDryRun::run(Message command) {
  AdmissionContext context = this->context();
  std::vector<ProductDefined> products;
  if (std::holds_alternative<ResolveDrift>(command)) {  // admission needs the lot sizes to allocate the drift
    for (const auto& [product, held] : reading_.state<Treasury>(opened_.account).markets) products.push_back(held.terms);
    context.products = products;
  }
  if (const auto refusal = admit(command, context)) throw Denied("would be refused " + refusal->text);
  CommandAnswer answer{{}, {}, std::move(context.notes)};
  std::vector<Message> input;
  // Only once, because a previewed stock split converts the stored prices.
  if (unrecorded_.empty()) market_.capture(command, input);
  input.push_back(std::move(command));
  for (const Entry& entry : reading_.try_out(std::move(input), now_)) {
    unrecorded_.push_back(entry);
    answer.cascade.push_back(std::make_shared<Entry>(entry));
  }
  return answer;
}

BookingPreview preview_booking(const Where& where, const Message& command) {
  AccountDryRun trial(where);
  const CommandAnswer answer = trial.run(command);
  require_booked(answer, command);
  const std::optional<AdvanceTransfer> approval = trial_approval(answer);
  const CommandAnswer result = approval ? trial.run(*approval) : answer;
  const bool assigns_drift = std::holds_alternative<ResolveDrift>(command);
  std::vector<Phrase> lines = assigns_drift ? drift_assignment_lines(result) : accounting_lines(command, result);
  if (approval) lines.insert(lines.begin(), "This needs a second operator" + in_terminal(". After their approval:"));
  return {terminal_lines(lines), answer.notes, lines};
}

}  // namespace tally
