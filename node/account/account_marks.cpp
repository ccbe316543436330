// The part of AccountNode that connects it to LiveMarks, which fetches the current prices (marks) that value a live account. It
// installs two hooks. One adds the prices that an input needs to the input's journal entry. The other passes each committed
// journal entry to LiveMarks.
#include "node/account/account_node.hpp"
#include "node/account/marks/live_marks.hpp"

namespace tally {

void AccountNode::attach_live_marks(ShardOptions& options) {
  if (profile_.clock != ClockChoice::live) return;
  options.live_clock = true;
  MarkPorts ports{profile_, *journal_, market_, tape_};
  ports.now = [this] { return time_->now(); };
  ports.connected = [this] { return venue_connected(); };
  ports.record = [this](Message message, std::function<void(bool)> done) {
    node_->submit(account(), {std::move(message)}, name_, [report = std::move(done)](const Outcome& outcome) {
      if (report) report(outcome.accepted);
    });
  };
  ports.publish_price = [this](const MarkCaptured& mark, const MidPriceCaptured& top, bool notify_watchers) {
    if (notify_watchers) return see(std::span(&mark, 1), std::span(&top, 1));
    if (const auto why = boundary::refusal(mark, ground())) return refuse(*why);
    market_.set(mark);
    if (!boundary::refusal(top, ground())) market_.set(top);
  };
  ports.notify_watchers = [this](std::vector<MarkCaptured> marks) { tell_marks(std::move(marks)); };
  live_marks_ = std::make_unique<LiveMarks>(std::move(ports));
  options.capture = [this, capture = std::move(options.capture)](const Message& input, std::vector<Message>& captured) {
    // This blocks the shard only for an overdue stock split, which must be booked before any other input.
    if (std::holds_alternative<DeadlineReached>(input)) live_marks_->prepare(input);
    capture(input, captured);
    live_marks_->capture(input, captured);
  };
  options.told = [this, on_entry = std::move(options.told)](const Entry& entry) {
    on_entry(entry);
    live_marks_->on_committed(entry);
  };
}

void AccountNode::fetch_prices_for(const Message& input) {
  if (live_marks_) live_marks_->prepare(input);
}

std::set<ProductId> AccountNode::unpriced_products() const {
  return live_marks_ ? live_marks_->unpriced() : std::set<ProductId>();
}

std::vector<MarkCaptured> AccountNode::current_marks(bool wait) {
  if (live_marks_) live_marks_->prepare_valuation(wait);
  return market_.marks();
}

}  // namespace tally
