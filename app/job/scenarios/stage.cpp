#include "app/job/scenarios/stage.hpp"

#include "actors/host/shard/replayer.hpp"
#include "actors/programs.hpp"
#include "messages/formats.hpp"
#include "messages/stored_codec.hpp"

namespace tally::scenario {

Stage::Stage(std::string_view shard) : shard_(shard), host_(make_host()) {}

Stage::~Stage() = default;

Offset Stage::submit(Message message) {
  std::vector<Message> messages = captured_for(message);
  messages.push_back(std::move(message));
  const Offset offset = host_->submit(std::move(messages), now, "test");
  collect_effects();
  return offset;
}

void Stage::restart() {
  if (host_->core().state().stopped.empty()) put_snapshots();
  begin_anew(0);
}

void Stage::restore(Offset upto, bool is_marked) {
  auto copy = std::make_unique<MemoryJournal>();
  bool whole = false;
  for_each_entry(*journal_, shard_, 1, journal_->end(shard_), [&](const Entry& entry) {
    whole = whole || (entry.offset > upto && entry.is_input());
    if (!whole) copy->append(shard_, entry);
  });
  host_.reset();
  journal_ = std::move(copy);
  begin_anew(1, is_marked);
}

void Stage::begin_anew(std::uint64_t generation, bool from_copy) {
  to_venue.clear();
  gate_ = EffectGate(0, journal_->end(shard_));
  host_ = make_host();
  host_->recover();
  submit(ShardStarted{"node", "test", now, generation, newest_rules, false, 0, from_copy});
}

void Stage::advance(std::int64_t ns) {
  const Time until = now + ns;
  while (const auto deadline = host_->core().next_deadline()) {
    if (deadline->at > until) break;
    now = std::max(now, deadline->at);
    submit(Message(DeadlineReached{deadline->target, deadline->name, deadline->at}));
  }
  now = until;
}

void Stage::put_snapshots() {
  const Offset end = journal_->end(shard_);
  std::vector<Journal::SnapshotRow> rows;
  host_->for_each_cell([&](AnyCell& cell) {
    rows.push_back({cell.ref(), end, cell.reducer_version(), cell.sequence(), cell.state_bytes()});
  });
  rows.push_back({core_row(shard_), end, core_version, 0, store_state(host_->core().state())});
  journal_->put_snapshots(shard_, rows);
}

std::unique_ptr<DeterministicHost> Stage::make_host() {
  const auto append = [this](const Entry& entry) { journal_->append(shard_, entry); };
  return std::make_unique<DeterministicHost>(account_program(), shard_, append, journal_.get());
}

std::vector<Message> Stage::captured_for(const Message& message) const {
  std::vector<Message> captured;
  if (const auto* signal = get_if<SendSignal>(&message)) capture(signal->product, captured);
  if (const auto* withdraw = get_if<WithdrawFunds>(&message)) capture_marks(withdraw->investor, captured);
  if (std::holds_alternative<BookFact>(message) || std::holds_alternative<ChargeFees>(message) ||
      std::holds_alternative<RebalanceInvestors>(message))
    capture_marks({}, captured);
  if (std::holds_alternative<ConvertCash>(message) || std::holds_alternative<EnterLate>(message))
    for (const auto& [product, at] : market) capture(product, captured);
  const auto* deadline = get_if<DeadlineReached>(&message);
  const EntityKind target = deadline ? deadline->target.kind : EntityKind::none;
  if (target == EntityKind::netting_book || target == EntityKind::signal) capture(ProductId(deadline->target.key), captured);
  if (target == EntityKind::investor) capture_marks(InvestorId(deadline->target.key), captured);
  if (target == EntityKind::treasury) capture_marks({}, captured);
  return captured;
}

void Stage::capture_marks(const std::optional<InvestorId>& asked_by, std::vector<Message>& captured) const {
  for (const auto& [product, at] : market) captured.push_back(MarkCaptured{product, at.mark, "test", now, asked_by, at.rate});
}

void Stage::capture(ProductId product, std::vector<Message>& captured) const {
  const auto it = market.find(product);
  if (it == market.end()) return;
  const Market& at = it->second;
  captured.push_back(MarkCaptured{product, at.mark, "test", now, {}, at.rate});
  if (at.quote) captured.push_back(QuoteCaptured{product, *at.quote});
  const bool two = at.book == BookState::two_sided;
  captured.push_back(MidPriceCaptured{product, at.book, at.mark - at.half_spread, at.mark + at.half_spread,
                                      two ? at.mark : Price{}, "test", 7, now + -at.age_ms * ns_per_ms});
}

void Stage::collect_effects() {
  for_each_entry(*journal_, shard_, gate_.released() + 1, journal_->end(shard_), [&](const Entry& entry) {
    gate_.release(entry, [&](const Entry&, const Event& event, Port port) {
      if (port == Port::venue) to_venue.push_back(event.body);
    });
  });
}

}  // namespace tally::scenario
