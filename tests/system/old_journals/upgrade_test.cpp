// An upgrade can come at any journal entry. Today's rules then finish the work that older rules have left open.
#include <map>
#include <ranges>

#include "actors/topology.hpp"
#include "persistence/memory_journal.hpp"
#include "tests/system/old_journals/old_journals.hpp"

using namespace tally;

namespace {

enum class OpenWork : std::uint8_t { step, batch, payout, queued_inputs };

// The offsets after which the journal has such work.
std::map<OpenWork, std::vector<Offset>> open_work_of(const test::OldJournal& old) {
  std::map<OpenWork, std::vector<Offset>> offsets;
  MemoryJournal journal;
  journal.append(old.shard, 1, old.entries);
  DeterministicHost host(old.program(), old.shard, nullptr, &journal);
  bool in_payout = false;
  test::follow_cascades(old, host, [&](std::span<const EntryPtr> cascade) {
    bool in_batch = false;
    in_payout = in_payout || std::holds_alternative<WithdrawFunds>(cascade.front()->events.back().body);
    for (const EntryPtr& entry : cascade.first(cascade.size() - 1)) {
      offsets[OpenWork::step].push_back(entry->offset);
      offsets[OpenWork::queued_inputs].push_back(entry->offset);
      if (in_payout) offsets[OpenWork::payout].push_back(entry->offset);
    }
    in_payout = false;
    host.for_each_cell([&](const AnyCell& cell) {
      if (cell.ref().kind == NettingBook::kind && !cell.state_of<NettingBook>().open.empty()) in_batch = true;
      if (cell.ref().kind == Investor::kind && cell.state_of<Investor>().withdrawal) in_payout = true;
    });
    if (in_batch) offsets[OpenWork::batch].push_back(cascade.back()->offset);
    if (in_payout) offsets[OpenWork::payout].push_back(cascade.back()->offset);
  });
  return offsets;
}

// The events of one type in these entries.
template <class M>
std::vector<M> events_in(std::span<const EntryPtr> entries) {
  std::vector<M> found;
  for (const EntryPtr& entry : entries)
    for (const Event& event : entry->events)
      if (const auto* body = get_if<M>(&event.body)) found.push_back(*body);
  return found;
}

// A payout that the recorded inputs ended must also end after the upgrade. Returns how many payouts were checked.
std::size_t check_payouts_end(std::span<const EntryPtr> recorded, std::span<const EntryPtr> upgraded) {
  // The recorded inputs no longer fit if they report an order that today's rules have not sent, such as an immediate retry.
  if (std::ranges::contains(events_in<ReportMismatched>(upgraded), RuleId("UNKNOWN_ORDER"), &ReportMismatched::rule)) return 0;
  const auto expected = events_in<WithdrawalSettled>(recorded), settled = events_in<WithdrawalSettled>(upgraded);
  for (const WithdrawalSettled& payout : expected) {
    CAPTURE(payout.key.text());
    CHECK(std::ranges::contains(settled, payout.key, &WithdrawalSettled::key));
  }
  return expected.size();
}

// Starts today's program on the journal up to `cut`, and gives it the inputs that came next. Returns how many payouts they ended.
std::size_t check_upgrade(const test::OldJournal& old, Offset cut, bool queues_inputs) {
  constexpr std::ptrdiff_t later_inputs = 12;
  CAPTURE(old.release, old.name, cut, queues_inputs);
  MemoryJournal journal;
  journal.append(old.shard, 1, std::span(old.entries).first(cut));
  DeterministicHost host(
      old.program(), old.shard, [&](const Entry& entry) { journal.append(old.shard, entry); }, &journal);
  const EntityRef failing = queues_inputs ? old.entries.at(cut)->events.front().stream : EntityRef{};
  host.on_fault([&](const EntityRef& entity, Offset, std::uint32_t) { return entity == failing ? "injected" : ""; });
  host.recover();
  host.on_fault(nullptr);
  const auto& stopped = host.core().state().stopped;
  REQUIRE(stopped.size() == (queues_inputs ? 1 : 0));

  const Time now = host.core().state().now;
  host.submit(ShardStarted{"node", "today", now}, now);
  if (queues_inputs) host.submit(EntityResumed{IdempotencyKey("resume"), OperatorId("ada"), failing}, now);
  const std::span later = std::span(old.entries).subspan(cut);
  auto inputs = later | std::views::filter(&Entry::is_input);
  const auto unused = std::ranges::next(inputs.begin(), later_inputs, inputs.end());
  for (const EntryPtr& input : std::ranges::subrange(inputs.begin(), unused)) {
    host.submit(input->events | std::views::transform(&Event::body) | std::ranges::to<std::vector>(), input->at);
    for (const auto& [entity, waiting] : stopped) FAIL(text_of(entity) << " has stopped");
    host.for_each_cell([](const AnyCell& cell) {
      if (const std::string broken = cell.check_invariants(); !broken.empty()) FAIL(text_of(cell.ref()) << ": " << broken);
    });
  }
  return check_payouts_end({later.begin(), unused.base()}, journal.read(old.shard, cut + 1, journal.end(old.shard) - cut));
}

}  // namespace

TEST_CASE("An upgrade with open work stops no entity, breaks no invariant and leaves no payout stuck") {
  constexpr std::size_t cuts_per_kind = 4;
  std::map<OpenWork, std::size_t> cuts, ended_payouts;
  const std::vector<test::OldJournal> journals = test::old_journals();
  if (journals.empty()) return;
  for (const test::OldJournal& old : journals) {
    if (is_venue_shard(old.shard)) continue;
    for (const auto& [work, offsets] : open_work_of(old)) {
      const std::size_t stride = work == OpenWork::payout ? 1 : offsets.size() / cuts_per_kind + 1;
      for (std::size_t i = stride / 2; i < offsets.size(); i += stride, ++cuts[work])
        ended_payouts[work] += check_upgrade(old, offsets[i], work == OpenWork::queued_inputs);
    }
  }
  for (const OpenWork work : {OpenWork::step, OpenWork::batch, OpenWork::payout, OpenWork::queued_inputs})
    CHECK(cuts[work] >= 20);
  CHECK(ended_payouts[OpenWork::payout] >= 20);
}
