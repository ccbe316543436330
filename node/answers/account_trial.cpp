#include "node/answers/account_trial.hpp"

#include <boost/json.hpp>

#include "actors/host/live/time_authority.hpp"
#include "node/core/failure.hpp"
#include "actors/treasury/treasury.hpp"
#include "node/admission/admit.hpp"
#include "node/answers/accounting_answers.hpp"
#include "node/answers/command_result.hpp"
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
      if (const auto* step = std::get_if<TransferUpdated>(&event.body);
          step && step->transfer.status == TransferStatus::requested)
        return AdvanceTransfer{IdempotencyKey("preview-approval"), OperatorId("preview-approver"), step->transfer.number};
  return std::nullopt;
}

}  // namespace

AccountTrial::AccountTrial(const Where& where)
    : opened_(open_journal(where)),
      reading_(*opened_.journal, opened_.account),
      end_(opened_.journal->committed(opened_.account)) {
  std::set<ProductId> products;
  for (const auto& [product, held] : reading_.state<Treasury>(opened_.account).markets) {
    market_.define(held.terms);
    products.insert(product);
  }
  const std::vector<MarkCaptured> marks = present_prices(opened_, where, products);
  for (const MarkCaptured& mark : marks) market_.set(mark);
  now_ = account_time(where, reading_.core().now, marks);
}

CommandAnswer AccountTrial::run(Message command) {
  AdmissionContext context{.journal = opened_.journal.get(),
                           .account = opened_.account,
                           .now = now_,
                           .market = &market_,
                           .machine = wall_clock(),
                           .end = end_,
                           .unrecorded = unrecorded_,
                           .entities = &reading_};
  if (const auto refusal = admit(command, context)) throw Denied("would be refused " + refusal->text);
  CommandAnswer answer{{}, {}, std::move(context.notes)};
  std::vector<Message> input;
  if (unrecorded_.empty()) market_.capture(command, input);  // once, because a split converts the prices that are known
  input.push_back(std::move(command));
  for (const Entry& entry : reading_.try_out(std::move(input), now_)) {
    unrecorded_.push_back(entry);
    answer.cascade.push_back(std::make_shared<Entry>(entry));
  }
  return answer;
}

BookingPreview preview_booking(const Where& where, const Message& command) {
  AccountTrial trial(where);
  const CommandAnswer answer = trial.run(command);
  require_booked(answer, command);
  const std::optional<AdvanceTransfer> approval = trial_approval(answer);
  BookingPreview preview{accounting_lines(command, approval ? trial.run(*approval) : answer), answer.notes};
  if (approval) preview.lines.insert(preview.lines.begin(), "This needs a second operator. After their approval:");
  return preview;
}

}  // namespace tally
