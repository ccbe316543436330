// Compact storage of strategy intents. Intents from one rule share a journal entry template (Form), so only a Row of the
// differing values is stored for each.
#include "actors/host/backtest/fast_path/intent_rows.hpp"

#include <algorithm>

#include "messages/stored.hpp"

namespace tally::backtest::fast_path {
namespace {

constexpr std::size_t numbers_max = 6;  // numeric values in a row, before the evidence texts

bool shares_intent_template(const StrategyIntent& one, const StrategyIntent& other) {
  const auto has_same_name = [](const StrategyReading& a, const StrategyReading& b) { return a.name == b.name; };
  return one.product == other.product && one.direction.value == other.direction.value && one.strategy == other.strategy &&
         one.version == other.version && one.params_hash == other.params_hash && one.rule == other.rule &&
         one.role == other.role && one.stop_loss_ratio.has_value() == other.stop_loss_ratio.has_value() &&
         one.size_hint.has_value() == other.size_hint.has_value() && one.confidence.has_value() == other.confidence.has_value() &&
         one.run_id == other.run_id && std::ranges::equal(one.evidence, other.evidence, has_same_name);
}

bool fits_intent_row(const Entry& entry, const StrategyIntent& intent) {
  const auto is_short_enough = [](const StrategyReading& reading) { return reading.value.size() <= Row::text_max; };
  return !intent.tape && entry.at == intent.anchor_closed_at && entry.recorded_at == entry.at &&
         entry.correlation == entry.offset && intent.evidence.size() + numbers_max <= Row::values_max &&
         std::ranges::all_of(intent.evidence, is_short_enough);
}

void fill_intent_row(const Event& event, Offset offset, const StrategyIntent& intent, Row& row) {
  row.clear();
  row.add(offset);
  row.add(event.stream_sequence);
  row.add(intent.anchor_closed_at);
  if (intent.stop_loss_ratio) row.add(*intent.stop_loss_ratio);
  if (intent.size_hint) row.add(*intent.size_hint);
  if (intent.confidence) row.add(*intent.confidence);
  for (const StrategyReading& reading : intent.evidence) row.add(std::string_view(reading.value));
}

}  // namespace

std::optional<IntentRows::EncodedEntry> IntentRows::row_of(const Entry& entry) {
  const auto* intent = entry.events.size() == 1 ? get_if<StrategyIntent>(&entry.events.front().body) : nullptr;
  if (!intent || !fits_intent_row(entry, *intent)) return std::nullopt;
  std::vector<CachedTemplate>& candidates =
      templates_[std::uint64_t{intent->product.symbol().index()} << 2 | (intent->direction.value & 3)];
  auto cached =
      std::ranges::find_if(candidates, [&](const CachedTemplate& one) { return shares_intent_template(one.prototype, *intent); });
  if (cached == candidates.end()) cached = candidates.insert(candidates.end(), derive_template(entry, *intent));
  if (!cached->form) return std::nullopt;
  fill_intent_row(entry.events.front(), entry.offset, *intent, row_);
  return EncodedEntry{*cached->form, row_};
}

// Derives a template for intents like this one, by rebuilding the entry from unique marker values.
IntentRows::CachedTemplate IntentRows::derive_template(const Entry& entry, const StrategyIntent& intent) {
  constexpr std::int64_t marker_base = 0x3A5B'7C9D'1E2F'4638;
  Entry sample = entry;
  Event& event = sample.events.front();
  auto& marked = std::get<StrategyIntent>(event.body);
  sample.offset = sample.correlation = std::uint64_t{marker_base} + 0x0101'0000'0000;
  event.stream_sequence = std::uint64_t{marker_base} + 0x0202'0000'0000;
  sample.at = sample.recorded_at = marked.anchor_closed_at = Time{marker_base + 0x0303'0303'0303};
  if (marked.stop_loss_ratio) marked.stop_loss_ratio = Ratio::from_units(marker_base + 0x0404'0404'0404);
  if (marked.size_hint) marked.size_hint = Quantity::from_units(marker_base + 0x0505'0505'0505);
  if (marked.confidence) marked.confidence = Ratio::from_units(marker_base + 0x0606'0606'0606);
  for (std::size_t i = 0; i < marked.evidence.size(); ++i)
    marked.evidence[i].value = "~reading~" + std::to_string(1'000'000 + i) + '~';
  fill_intent_row(event, sample.offset, marked, row_);
  Form form({&sample, 1}, row_);

  fill_intent_row(entry.events.front(), entry.offset, intent, row_);
  std::vector<std::byte> stored;
  store_entry(entry, stored);
  return {intent, std::ranges::equal(form.fill(row_), stored) ? std::optional(std::move(form)) : std::nullopt};
}

}  // namespace tally::backtest::fast_path
