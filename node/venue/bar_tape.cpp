#include "node/venue/bar_tape.hpp"

#include <algorithm>

#include "market/boundary/possible.hpp"

namespace tally {
namespace {

constexpr std::size_t entries_looked_at = 1'024;   // a piece: what one read holds in memory
constexpr std::size_t entries_taken = 256;
constexpr std::size_t events_taken = 4'096;        // beyond it no further entry is; one may hold some thousand bars

// A bar of a time that had not come when it was recorded would make all later ones late.
bool belongs(const Event& event, Time recorded_at) {
  if (const auto* bar = get_if<BarObserved>(&event.body)) return !boundary::is_future(bar->closed_at, recorded_at);
  return std::holds_alternative<VenueConfigured>(event.body) || std::holds_alternative<VenueModelsConfigured>(event.body);
}

}  // namespace

bool BarTape::is_caught_up(Offset read) {
  if (backlogs_ > 0) return false;
  const BarProgress now = progress();
  const auto last = end();
  return now.phase == BarPhase::live && last && read >= std::max<Offset>(*last, now.offset);
}

Time BarTape::closed_through(ProductId product, Offset read) const {
  const BarProgress venue = progress();
  const Time by_venue = venue.offset > 0 && read >= venue.offset ? venue.closed_through : Time{INT64_MIN};
  std::lock_guard lock(closed_mutex_);
  const auto step = closed_.find(product);
  return step != closed_.end() && read >= step->second.offset ? std::max(by_venue, step->second.time) : by_venue;
}

void BarTape::close_step(std::span<const ProductId> products, Time time) {
  const ClosedStep step{time, end().value_or(0)};
  {
    std::lock_guard lock(closed_mutex_);
    for (const ProductId product : products) closed_[product] = step;
  }
  more();
}

bool still_holds(BarTape& tape, const EntryPtr& entry) {
  if (!entry || entry->offset > tape.end().value_or(0)) return false;
  const BarTape::Piece piece = tape.read(entry->offset);
  return !piece.entries.empty() && piece.entries.front()->offset == entry->offset &&
         piece.entries.front()->recorded_at == entry->recorded_at;
}

EntryPtr taped_part_of(const EntryPtr& entry) {
  const auto is_taped = [at = entry->recorded_at](const Event& event) { return belongs(event, at); };
  const auto taped = std::count_if(entry->events.begin(), entry->events.end(), is_taped);
  if (taped == 0) return nullptr;
  if (static_cast<std::size_t>(taped) == entry->events.size()) return entry;
  auto part = std::make_shared<Entry>(*entry);
  std::erase_if(part->events, [&](const Event& event) { return !is_taped(event); });
  return part;
}

BarTape::Piece taped_piece(const Journal& journal, Symbol venue, Offset from, Offset end) {
  BarTape::Piece piece{{}, from - 1};
  if (from > end) return piece;
  std::size_t events = 0;
  for (const EntryPtr& entry : journal.read(venue, from, entries_looked_at)) {
    if (entry->offset > end) break;
    piece.through = entry->offset;
    if (EntryPtr part = taped_part_of(entry)) {
      events += part->events.size();
      piece.entries.push_back(std::move(part));
    }
    if (piece.entries.size() == entries_taken || events >= events_taken) break;
  }
  return piece;
}

}  // namespace tally
