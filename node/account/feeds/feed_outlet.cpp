#include "node/account/feeds/feed_outlet.hpp"

#include <algorithm>
#include <chrono>
#include <future>
#include <thread>

#include "node/account/account_node.hpp"
#include "node/core/failure.hpp"
#include "node/core/tape_place.hpp"
#include "node/storage/starting_point.hpp"
#include "node/venue/bar_shower.hpp"
#include "node/venue/bar_tape.hpp"

namespace tally {
namespace {

constexpr Offset looked_back = 65'536;   // entries of a venue elsewhere; what is older is found by its close
constexpr Offset piece = 256;
constexpr int answer_seconds = 5;        // a node that stops leading waits no longer for it

// The last record of that tape whose bar stands in the venue's journal; 0 where there is none.
Offset last_shown_of(const Journal& journal, Symbol venue, const std::string& tape) {
  for (Offset to = journal.committed(venue); to > 0;) {
    const Offset from = to > piece ? to - piece + 1 : 1;
    Offset last = 0;
    for_each_entry(journal, venue, from, to, [&](const Entry& entry) {
      const auto place = tape_place_of(entry.producer);
      if (place && place->tape == tape) last = place->offset;
    });
    if (last > 0) return last;
    to = from - 1;
  }
  return 0;
}

}  // namespace

FeedOutlet::FeedOutlet(AccountNode& node, std::string feed) : node_(node), feed_(std::move(feed)) {}

std::string FeedOutlet::source_at(Offset record) const {
  return tape_producer(node_.venue_is_remote() ? node_.name() + '/' + feed_ : feed_, record);
}

FeedOutlet::Known FeedOutlet::known(const std::vector<ProductId>& products) {
  if (node_.venue_is_remote()) return known_elsewhere(products);
  Known known;
  for (const auto& [product, bar] : starting_point(node_.journal(), node_.venue()).bars) known.closes[product] = bar.closed_at;
  known.record = last_shown_of(node_.journal(), node_.venue(), "tape:" + feed_);
  return known;
}

// Backwards, until this node's place and a bar of each product were found.
FeedOutlet::Known FeedOutlet::known_elsewhere(const std::vector<ProductId>& products) {
  BarTape& tape = node_.tape();
  const auto end = tape.end();
  if (!end) throw TapeUnavailable("the simulated venue has not yet reported how many journal entries it has. Try again in a "
      "moment");
  const std::string own = "tape:" + node_.name() + '/' + feed_;
  Known known;
  const auto take = [&](const Entry& entry) {
    const auto place = tape_place_of(entry.producer);
    if (place && place->tape == own) known.record = std::max(known.record, place->offset);
    const bool of_feed = place && (place->tape == own || place->tape.ends_with('/' + feed_));
    for (const Event& event : entry.events) {
      const auto* bar = get_if<BarObserved>(&event.body);
      if (!bar) continue;
      Time& newest = known.closes.try_emplace(bar->product, bar->closed_at).first->second;
      newest = std::max(newest, bar->closed_at);
      if (of_feed) known.followed_to = std::max(known.followed_to.value_or(bar->closed_at), bar->closed_at);
    }
  };
  const auto found = [&] {
    return known.record > 0 &&
           std::all_of(products.begin(), products.end(), [&](ProductId product) { return known.closes.contains(product); });
  };
  const Offset oldest = *end > looked_back ? *end - looked_back : 0;
  for (Offset to = *end; to > oldest && !found();) {
    const Offset from = to > piece ? to - piece + 1 : 1;
    for (Offset at = from; at <= to;) {
      const BarTape::Piece read = tape.read(at);
      for (const EntryPtr& entry : read.entries)
        if (entry->offset <= to) take(*entry);
      if (read.through < at) break;
      at = read.through + 1;
    }
    to = from - 1;
  }
  return known;
}

Outcome FeedOutlet::show(const FeedStep& step, std::span<const ProductId> products) {
  const std::string source = source_at(step.record);
  const bool lacks_product = step.bars.size() < products.size();
  const bool closes_step = lacks_product && node_.profile().feeds.size() == 1;
  const Outcome outcome = node_.venue_is_remote() ? show_elsewhere(step.bars, step.quotes, source, closes_step)
                                                  : show_here(step.bars, step.quotes, source);
  if (!outcome.accepted && !is_permanent_refusal(outcome.code)) return outcome;
  node_.tape().close_step(products, step.closed_through);
  if (!node_.venue_is_remote()) node_.settle();
  return outcome;
}

// A temporary refusal takes precedence, so that the step is shown again.
Outcome FeedOutlet::show_here(std::span<const BarObserved> bars, std::span<const BarQuoted> quotes, const std::string& source) {
  struct Outcomes {
    std::vector<std::promise<Outcome>> of_bars;
    std::atomic<std::size_t> next{0};
  };
  const auto outcomes = std::make_shared<Outcomes>();
  std::vector<std::future<Outcome>> futures;
  while (futures.size() < bars.size()) futures.push_back(outcomes->of_bars.emplace_back().get_future());
  node_.play(bars, quotes, source,
             [outcomes](const Outcome& outcome) { outcomes->of_bars.at(outcomes->next++).set_value(outcome); });
  Outcome worst{true, {}, 0, {}};
  for (std::future<Outcome>& future : futures)
    if (Outcome outcome = future.get(); !outcome.accepted && (worst.accepted || !is_permanent_refusal(outcome.code)))
      worst = std::move(outcome);
  return worst;
}

Outcome FeedOutlet::show_elsewhere(std::span<const BarObserved> bars, std::span<const BarQuoted> quotes,
                                   const std::string& source, bool closes_step) {
  if (!node_.may_act()) throw std::runtime_error("this node can no longer confirm that it is the cluster's leader. Check `tally "
      "cluster status`");
  BarShower venue(node_.profile().venue_reach.address, answer_seconds);  // a new one: it closes what is silent between two bars
  try {
    venue.play(bars, quotes, source, closes_step);
  } catch (const Refused& refused) {
    if (!is_permanent_refusal(refused.code)) throw;
    if (bars.size() > 1)  // the venue refuses a step as a whole
      for (const BarObserved& bar : bars) show_elsewhere({&bar, 1}, quotes, source, false);
    return refused_with(refused.code, refused.what());
  }
  // Not settled: an account that is no longer led here never is.
  const Offset end = venue.end();
  const auto until = std::chrono::steady_clock::now() + std::chrono::seconds(answer_seconds);
  const auto has_arrived = [&] {  // strategies hold their signals until a backlog ends, so it must not wait for them
    const bool in_backlog = node_.profile().clock == ClockChoice::live && !node_.tape().is_caught_up(UINT64_MAX);
    return in_backlog ? node_.tape().end() >= end : node_.judged_up_to(end);
  };
  while (!has_arrived() && node_.may_act() && std::chrono::steady_clock::now() < until)
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
  return {true, {}, 0, {}};
}

}  // namespace tally
