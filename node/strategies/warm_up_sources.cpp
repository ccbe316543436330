// Merges a strategy's warm-up bars from the broker's history, the recorded bars and the user's price files, in that order of
// precedence. The strategy applies the journal's stock splits itself, so any price adjustment for those is undone.
#include "node/strategies/warm_up_sources.hpp"

#include <algorithm>
#include <cmath>
#include <deque>

#include "files/facts/price_history.hpp"
#include "files/time_text.hpp"
#include "strategy/indicators/scale.hpp"

namespace tally {
namespace {

constexpr std::size_t flaws_bytes_max = 500;

using WarmUpSeries = std::vector<BarObserved>;

struct WarmUpFile {
  std::string name{};
  WarmUpSeries bars{};
  std::vector<strategy::CorporateAction> splits{};  // derived from the file's corporate action columns
};

WarmUpFile read_warm_up_file(const std::string& file, ProductId product, const WarmUpRequest& request) {
  BarRows rows(file, std::nullopt);
  const std::int64_t anchor_ns = bars::bar_length_of(request.anchor);
  const std::string period = rows.calendar_timeframe();
  const std::int64_t length = period.empty() ? rows.usual_length_ns().value_or(anchor_ns) : bars::bar_length_of(period);
  if (length <= 0 || anchor_ns % length != 0)
    throw TextFileError(file + ": bars of " + std::to_string(length / ns_per_s) + " s cannot be combined into bars of " +
                        request.anchor);
  std::deque<BarObserved> newest;
  for (BarRow row; rows.next(row);) {
    const bars::Bucket span = span_of(row, false, length);
    if (!row.priced || span.end > request.until.ns) continue;
    const auto price = [&](std::size_t i) { return price_of(row.prices.at(i), true); };
    newest.push_back({product, price(0), price(1), price(2), price(3), volume_of(row.volume), {span.start}, {span.end}});
    if (std::ssize(newest) * std::ssize(request.products) > warm_up_bars_max) newest.pop_front();
  }
  WarmUpFile read{file, {newest.begin(), newest.end()}};
  if (!PriceHistory::has_action_columns(rows.table())) return read;
  BarRows second_pass(file, std::nullopt);
  for (const AccountFact& fact : PriceHistory(second_pass, false, length).actions())
    if (const auto action = strategy::corporate_action_of(fact); action && action->is_split()) read.splits.push_back(*action);
  return read;
}

std::vector<strategy::CorporateAction> splits_newest_first(const ActionLog& log, ProductId product) {
  std::vector<strategy::CorporateAction> splits;
  for (const auto& [number, action] : log.actions)
    if (action.product == product && action.is_split() && action.new_shares > 0 && std::ranges::count(splits, action) == 0)
      splits.push_back(action);
  std::ranges::sort(splits, std::greater{}, &strategy::CorporateAction::at);
  return splits;
}

std::size_t bars_before_split(const WarmUpSeries& series, const strategy::CorporateAction& split) {
  return static_cast<std::size_t>(std::ranges::count_if(series, [&](const BarObserved& bar) {
    return bar.closed_at <= split.at + std::min(bar.closed_at - bar.opened_at, ns_per_day) / 2;
  }));
}

void undo_adjustment(std::span<BarObserved> bars, const strategy::CorporateAction& split) {
  const indicators::Scale scale{split.new_shares, split.old_shares};
  for (BarObserved& bar : bars) {
    for (Price* price : {&bar.open, &bar.high, &bar.low, &bar.close}) *price = Price::from_units(scale.of(price->units()));
    bar.volume = Quantity::from_units(bar.volume.units() * split.old_shares / split.new_shares);
  }
}

double close_to_open_ratio(const WarmUpSeries& series, std::size_t index) {
  return static_cast<double>(series[index - 1].close.units()) / static_cast<double>(series[index].open.units());
}

// A file does not declare whether it is split-adjusted. It counts as adjusted if undoing the adjustment brings the price jump
// closer to the expected one. That is the split ratio at the ex-date, or no jump where the file meets the unadjusted bars.
void undo_file_adjustment(WarmUpSeries& series, std::size_t file_bar_count, const strategy::CorporateAction& split) {
  const std::size_t before = bars_before_split(series, split), boundary_index = std::min(before, file_bar_count);
  if (boundary_index == 0 || boundary_index == series.size()) return;
  const double ratio = std::log(static_cast<double>(split.new_shares) / static_cast<double>(split.old_shares));
  const double jump = std::log(close_to_open_ratio(series, boundary_index));
  const double error = jump - (boundary_index == before ? ratio : 0);
  if (std::abs(error + ratio) < std::abs(error)) undo_adjustment(std::span(series).first(boundary_index), split);
}

// Does nothing if the prices show no jump at the split.
void adjust_for_split(WarmUpSeries& series, const strategy::CorporateAction& split) {
  const std::size_t before = bars_before_split(series, split);
  if (before == 0 || before == series.size()) return;
  const double ratio = std::log(static_cast<double>(split.new_shares) / static_cast<double>(split.old_shares));
  const double jump = std::log(close_to_open_ratio(series, before));
  if (std::abs(jump - ratio) < std::abs(jump))
    undo_adjustment(std::span(series).first(before), {split.product, split.at, split.old_shares, split.new_shares});
}

// Describes the newest price jump that looks like a split but matches none of `splits`. Empty if there is none.
std::string unexplained_jump(const WarmUpSeries& series, std::span<const strategy::CorporateAction> splits) {
  constexpr double factor_min = 1.45, tolerance = 0.07;
  for (std::size_t i = series.size(); i-- > 1;) {
    if (series[i - 1].close <= Price{} || series[i].open <= Price{}) continue;
    const double gap_ratio = close_to_open_ratio(series, i);
    if (std::max(gap_ratio, 1 / gap_ratio) < factor_min || !share_ratio_near(gap_ratio, tolerance, 2)) continue;
    if (std::ranges::any_of(splits, [&](const auto& split) { return bars_before_split(series, split) == i; })) continue;
    return std::string(series[i].product.text()) + " jumps from " + series[i - 1].close.text() + " to " + series[i].open.text() +
           " on " + iso_date(series[i].opened_at);
  }
  return {};
}

// Throws if the file ends long before the other bars begin, or if its price differs from theirs at their last common time.
void check_file_continuity(const WarmUpFile& file, const WarmUpSeries& series, const WarmUpRequest& request, Time last_split) {
  constexpr double difference_max = 0.1;  // vendors differ, and some adjust for dividends
  const std::int64_t holiday_ns = 7 * ns_per_day + bars::bar_length_of(request.anchor);
  const Time end = file.bars.back().closed_at, next = series.empty() ? request.until : series.front().opened_at;
  if (next - end > holiday_ns)
    throw TextFileError(file.name + " ends on " + iso_date(end + -1) + ", but must reach " + iso_date(next));
  if (series.empty() || end <= next) return;
  const Time common = std::min(end, series.back().closed_at);
  if (common <= file.bars.front().opened_at || common <= last_split + ns_per_day) return;
  const auto close_of = [&](const WarmUpSeries& bars) {
    return std::ranges::min_element(bars, {}, [&](const BarObserved& bar) { return std::abs(bar.closed_at - common); })->close;
  };
  const Price file_close = close_of(file.bars), venue_close = close_of(series);
  if (std::abs(static_cast<double>(file_close.units()) / static_cast<double>(venue_close.units()) - 1) > difference_max)
    throw TextFileError(file.name + " has a close of " + file_close.text() + " on " + iso_date(common + -1) +
                        ", but the venue has " + venue_close.text() + ". It may be of another product, or lack a split");
}

// `splits` are the splits in the journal. Any other split that the file lists is applied here, to both the file's and the
// broker's bars.
void extend_by_file(WarmUpSeries& series, WarmUpFile file, const WarmUpRequest& request,
                    std::span<const strategy::CorporateAction> splits) {
  for (const auto& listed : file.splits) {
    if (std::ranges::any_of(splits, [&](const auto& known) { return std::abs(known.at - listed.at) < ns_per_day; })) continue;
    adjust_for_split(file.bars, listed);
    adjust_for_split(series, listed);
  }
  std::int64_t covered_ns = 0;
  for (const BarObserved& bar : series) covered_ns += bar.closed_at - bar.opened_at;
  if (file.bars.empty() || covered_ns >= request.span_ns) return;
  check_file_continuity(file, series, request, splits.empty() ? Time{INT64_MIN} : splits.front().at);
  const Time first = series.empty() ? Time{INT64_MAX} : series.front().opened_at;
  extend_series(series, file.bars);
  const auto file_bar_count = std::ranges::count_if(series, [&](const BarObserved& bar) { return bar.opened_at < first; });
  for (const auto& split : splits) undo_file_adjustment(series, static_cast<std::size_t>(file_bar_count), split);
}

}  // namespace

bool WarmUpSources::fetch(const WarmUpRequest& request, Time now) {
  constexpr std::size_t downloads_max = 16;
  if (!broker_ || request.until.ns <= 0) return true;
  if (downloads_.size() >= downloads_max && !downloads_.contains(request.key)) return discard_unused(), false;
  return downloads_.try_emplace(request.key, broker_, request, now).first->second.poll();
}

WarmUpBars WarmUpSources::merge(const WarmUpRequest& request, std::span<const BarObserved> recorded, const ActionLog& actions) {
  std::map<ProductId, WarmUpSeries> recorded_series;
  const std::int64_t too_long_ns = bars::bar_length_of(request.anchor) / 2 * 3;
  for (const BarObserved& bar : recorded)
    if (bar.closed_at - bar.opened_at < too_long_ns) recorded_series[bar.product].push_back(bar);
  const auto download = downloads_.find(request.key);
  const bool has_download = download != downloads_.end() && download->second.poll();
  WarmUpBars merged;
  for (const ProductId product : request.products) {
    const auto splits = splits_newest_first(actions, product);
    WarmUpSeries series;
    if (has_download) {
      const HistoryReply& reply = download->second.replies().at(product);
      series = reply.bars;
      if (reply.adjusted) merged.adjusted_at = download->second.started_at();
      for (const auto& split : splits)
        if (reply.adjusted && split.at <= merged.adjusted_at)
          undo_adjustment(std::span(series).first(bars_before_split(series, split)), split);
      if (reply.status != QueryStatus::ok && !merged.has_bad_file)
        merged.problem = std::string(product.text()) + ": " + reply.error;
      if (reply.status == QueryStatus::ok && !reply.error.empty() && merged.flaws.size() < flaws_bytes_max)
        merged.flaws.append(merged.flaws.empty() ? "" : "; ").append(product.text()).append(": ").append(reply.error);
      merged.is_temporary = merged.is_temporary || reply.status == QueryStatus::try_again;
    }
    extend_series(series, recorded_series[product]);
    try {
      if (const auto file = files_.find(product); file != files_.end())
        extend_by_file(series, read_warm_up_file(file->second, product, request), request, splits);
    } catch (const std::exception& error) {  // a missing file must not stop the exits of open positions
      merged.problem = error.what();
      merged.has_bad_file = true;
    }
    const bool is_adjusted = has_download && download->second.replies().at(product).adjusted && !files_.contains(product);
    if (has_any() && request.span_ns > 0 && !is_adjusted && merged.price_jump.empty())
      merged.price_jump = unexplained_jump(series, splits);
    merged.bars.insert(merged.bars.end(), series.begin(), series.end());
  }
  if (has_download) downloads_.erase(download);
  std::ranges::stable_sort(merged.bars, {}, &BarObserved::closed_at);
  return merged;
}

void WarmUpSources::discard_unused() {
  for (auto one = downloads_.begin(); one != downloads_.end();) one = one->second.poll() ? downloads_.erase(one) : std::next(one);
}

}  // namespace tally
