// A single-threaded node for the account simulation. It runs the account's real entities (its state machines) on an in-memory
// journal, and can crash, restart, or make an entity fail.
#include "tests/system/account_simulation/simulated_node.hpp"

#include "actors/rules/entry_obstacles.hpp"
#include "actors/host/shard/replayer.hpp"
#include "actors/netting_book/netting_book.hpp"
#include "actors/programs.hpp"
#include "messages/formats.hpp"
#include "messages/stored_codec.hpp"
#include "node/account/admission/admit.hpp"
#include "node/core/command_intake.hpp"
#include "tests/system/account_simulation/state_checks.hpp"

namespace tally::account_simulation {

SimulatedNode::SimulatedNode(const Time& clock, const Universe& names) : clock_(clock), universe_(names), host_(make_host()) {
  for (const ProductDefined& product : names.products) market_.define(product);
  host_->watch_prices();
}

bool SimulatedNode::has_open_intents() {
  return std::ranges::any_of(universe_.products, [&](const ProductDefined& product) {
    const NettingBook::State& book = state<NettingBook>(product.product.symbol());
    return !book.open.empty() || !book.shared.waiting.empty();
  });
}

std::unique_ptr<DeterministicHost> SimulatedNode::make_host() {
  const auto append = [this](const Entry& entry) {
    if (!may_crash_ || --*entries_until_crash_ >= 0) journal_.append(shard(), entry);
  };
  return std::make_unique<DeterministicHost>(account_program(), shard(), append, &journal_);
}

AccountMirror& SimulatedNode::mirror() {
  mirror_.follow(journal_.end(shard()));
  return mirror_;
}

// Validates the input and fills in the fields that a real node adds on admission. Returns false if the input is refused.
bool SimulatedNode::admit_input(Message& input) {
  AdmissionContext context{&journal_, shard(), clock_, one_cent, universe_.products, &market_, &names_};
  if (is_command(input) && !has_injected_failure_) context.entities = &mirror().states();
  if (!is_command(input)) return admit_report(input, context);
  if (admit(input, context)) return false;
  if (std::holds_alternative<SetFeeTerms>(input)) market_.expect_fees();
  return true;
}

// The ask is 2 % above the mark.
void SimulatedNode::append_quote(ProductId product, std::vector<Message>& messages) const {
  const std::optional<MarkCaptured> mark = market_.mark(product);
  if (!quote_status_ || !mark) return;
  const Price ask = quote_status_ == QuoteStatus::current ? Price::from_units(mark->price.units() / 50 * 51) : Price{};
  messages.emplace_back(QuoteCaptured{product, {*quote_status_, ask, Ratio::parse("0.012"), clock_ + 20 * ns_per_s}});
}

// Submits the input together with the prices that it needs. Then crashes and recovers if a scheduled crash is due.
void SimulatedNode::submit_with_prices(Message input) {
  std::vector<Message> messages;
  market_.capture(input, messages);
  for (const ProductDefined& product : universe_.products)
    if (product_to_quote(input) == product.product || std::holds_alternative<EnterLate>(input))
      append_quote(product.product, messages);
  host_->watches().complete(input, messages);
  messages.push_back(std::move(input));
  may_crash_ = entries_until_crash_ && !has_injected_failure_ && stopped().empty();
  has_lost_input_ = has_lost_input_ || std::holds_alternative<InputQuarantined>(messages.back());
  host_->submit(std::move(messages), clock_);
  check_states();
  if (!std::exchange(may_crash_, false) || *entries_until_crash_ > 0) return;
  entries_until_crash_.reset();
  has_crashed_ = true;
  recover();
}

void SimulatedNode::check_states() try {
  if (state_violation_) return;
  check_entity_invariants(*host_);
  if (stopped().empty() && !has_lost_input_) check_transfer_lists(*host_, shard());
} catch (const Violation& violation) {
  state_violation_ = violation;
}

void SimulatedNode::submit(Message input) {
  submit_with_prices(std::move(input));
  run_due_inputs();
}

void SimulatedNode::start_with_wrong_clock(std::int64_t ahead_ns) {
  const Time wrong = clock_ + ahead_ns;
  host_->submit(ShardStarted{"node", "simulation", wrong, 0, newest_rules, true}, wrong);
  host_->submit(ClockChecked{"node", ClockVerdict::checking, {}, 0, wrong}, wrong);
  for (const Deadline& due : std::set(host_->core().state().deadlines))
    if (due.at <= wrong && !follows_calendar(due)) host_->submit(DeadlineReached{due.target, due.name, due.at}, wrong);
  host_->submit(ShardStarted{"node", "simulation", clock_, 0, newest_rules, true, ahead_ns}, clock_);
}

void SimulatedNode::run_due_inputs() {
  constexpr int inputs_max = 200;
  for (int count = 0; count < inputs_max; ++count) {
    if (std::vector<Message> triggered_watches = host_->reached(); !triggered_watches.empty()) {
      host_->submit(std::move(triggered_watches), clock_);
      check_states();
      continue;
    }
    const std::optional<Deadline> deadline = next_deadline();
    if (!deadline || deadline->at > clock_) return;
    submit_with_prices(DeadlineReached{deadline->target, deadline->name, deadline->at});
  }
  violate("the account comes to rest", "deadlines or price watches keep firing at one moment");
}

void SimulatedNode::publish_price(ProductId product, Price price, BookState book) {
  const MarkCaptured mark{product, price, "feed", clock_, {}};
  const Price tick = universe_.definition(product).tick;
  market_.set(mark);
  market_.set(MidPriceCaptured{product, book, price - tick, price + tick, price, "feed", 0, clock_});
  std::vector<MarkCaptured> marks{mark};
  market_.attach_rates(marks);
  host_->watches().see(marks);
  run_due_inputs();
}

void SimulatedNode::restart(bool from_new_snapshot) {
  std::vector<Journal::SnapshotRow> rows;
  const Offset end = journal_.end(shard());
  host_->for_each_cell([&](AnyCell& cell) {
    rows.push_back({cell.ref(), end, cell.reducer_version(), cell.sequence(), cell.state_bytes()});
  });
  if (from_new_snapshot && stopped().empty()) {
    rows.push_back({core_row(shard()), end, core_version, 0, store_state(host_->core().state())});
    journal_.put_snapshots(shard(), rows);
    rows.pop_back();
  }

  recover();
  for (const Journal::SnapshotRow& row : rows)
    if (host_->cell(row.entity).state_bytes() != row.state)
      violate("a restart restores every entity", text_of(row.entity), "has another state");
}

void SimulatedNode::recover() {
  host_ = make_host();
  has_injected_failure_ = false;
  host_->recover();
  host_->watch_prices();
  host_->watches().see(market_.marks());
}

void SimulatedNode::end_injected_failure() {
  has_injected_failure_ = false;
  host_->on_fault(nullptr);
}

void SimulatedNode::inject_failure(const EntityRef& entity, std::uint32_t times) {
  has_injected_failure_ = true;
  host_->on_fault([entity, times, input = Offset{}](const EntityRef& running, Offset offset, std::uint32_t attempt) mutable {
    if (running != entity) return std::string();
    if (input == 0) input = offset;
    return offset == input && attempt <= times ? std::string(injected_failure) : std::string();
  });
}

}  // namespace tally::account_simulation
