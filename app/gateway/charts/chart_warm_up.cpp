// Reloads the bars on which a strategy warmed up, so that a chart shows the same indicator values. They come from price files,
// the broker's history or the venue's recorded bars (the tape). The anchor is the strategy's base timeframe.
#include "app/gateway/charts/chart_warm_up.hpp"

#include "actors/host/live/time_authority.hpp"
#include "app/gateway/runs/bar_export.hpp"
#include "node/account/bundle/bundle_checks.hpp"
#include "node/config/profile_in_force.hpp"
#include "node/venue/tape_search.hpp"
#include "persistence/atomic_file.hpp"

namespace tally {
namespace {

constexpr std::chrono::seconds chart_history_wait{8}, chart_history_retry{60};
constexpr std::int64_t chart_gap_bars_max = 10'000;

std::map<ProductId, std::string> history_files_of(const std::filesystem::path& folder, SignalSourceId strategy) {
  std::map<ProductId, std::string> files;
  const auto text = read_if_there(unpacked_file(folder, bundled_profile));
  if (!text) return files;
  const Profile profile = read_profile_text(*text, bundled_profile);
  for (const StrategySetting& setting : profile.strategies) {
    const auto item = BundleItem::read(unpacked_file(folder, setting.file), setting.file, BundleFileKind::strategy);
    if (!item || strategy_name_in(*item) != strategy.text()) continue;
    for (const auto& [product, name] : setting.history) files[product] = unpacked_file(folder, name).string();
  }
  return files;
}

std::string interval_of_bar(const BarObserved& bar) {
  const std::int64_t seconds = (bar.closed_at - bar.opened_at) / ns_per_s;
  if (seconds > ns_per_day / ns_per_s / 2) return "1d";
  if (seconds % 3'600 == 0) return std::to_string(seconds / 3'600) + 'h';
  return seconds % 60 == 0 ? std::to_string(seconds / 60) + 'm' : std::to_string(seconds) + 's';
}

// Visits the bars from the offset `next` on, until `visit` returns false.
void visit_tape_bars(BarTape& tape, Offset next, const std::function<bool(const BarObserved&)>& visit) {
  for (const Offset end = tape.end().value_or(0); next <= end;) {
    const BarTape::Piece piece = tape.read(next);
    if (piece.through < next) return;
    next = piece.through + 1;
    for (const EntryPtr& entry : piece.entries)
      for (const Event& event : entry->events)
        if (const auto* bar = get_if<BarObserved>(&event.body); bar && !visit(*bar)) return;
  }
}

std::vector<BarObserved> recorded_warm_up(BarTape& tape, const WarmUpRequest& request) {
  // The search below goes back six times this span, because a market may be open only a sixth of the time.
  const std::int64_t span_ns = std::min(request.span_ns + ns_per_day, request.until.ns / 6);
  std::vector<BarObserved> recorded;
  visit_tape_bars(tape, tape_offset_at(tape, request.until + -6 * span_ns, tape.end().value_or(0)), [&](const BarObserved& bar) {
    if (bar.closed_at <= request.until && request.products.contains(bar.product)) recorded.push_back(bar);
    return bar.opened_at <= request.until + ns_per_day;
  });
  return recorded;
}

}  // namespace

ChartWarmUp::ChartWarmUp(std::filesystem::path data, Symbol account, StrategyVersionAdopted version,
                         const std::map<ProductId, SplitHistory>& splits)
    : data_(std::move(data)), account_(account), version_(std::move(version)) {
  for (const auto& [product, booked] : splits)
    for (const BookedSplit& split : booked)
      splits_.actions.emplace(splits_.actions.size(),
                              strategy::CorporateAction{product, split.effective_at, split.new_shares, split.old_shares});
}

// After a failover, the recorded bars may begin later than the strategy version. The strategy saw the bars in that gap, so the
// warm-up is extended to cover it.
void ChartWarmUp::start(BarTape& tape) {
  request_ = warm_up_request(version_, std::nullopt);
  const std::int64_t anchor_ns = bars::bar_length_of(request_.anchor);
  std::string live_interval;
  visit_tape_bars(tape, 1, [&](const BarObserved& first) {
    live_interval = interval_of_bar(first);
    if (const std::int64_t missing = (first.opened_at - request_.until) / anchor_ns; missing > 0) {
      request_.span_ns += std::min(missing, chart_gap_bars_max) * anchor_ns;
      request_.until = first.opened_at;
    }
    return false;
  });
  sources_.emplace(broker_history_tape(data_, std::string(account_.text()), live_interval),
                   history_files_of(ConfigDirectory(DataDirectory{data_}, account_).current(), version_.strategy));
  waits_until_ = Clock::now() + chart_history_wait;
}

bool ChartWarmUp::update(BarTape& tape, const std::atomic<bool>& cancelled) {
  if (version_.after.ns <= 0 || Clock::now() < next_attempt_at_) return false;
  if (!sources_) start(tape);
  for (; !sources_->fetch(request_, wall_clock()); std::this_thread::sleep_for(std::chrono::milliseconds(10)))
    if (cancelled || Clock::now() >= waits_until_) return false;
  WarmUpBars loaded = sources_->merge(request_, recorded_warm_up(tape, request_), splits_);
  next_attempt_at_ = loaded.is_temporary ? Clock::now() + chart_history_retry : Clock::time_point::max();
  if (loaded.is_temporary && loaded.bars.size() <= history_->bars.size()) return false;
  history_ =
      std::make_shared<ChartHistory>(ChartHistory{std::move(loaded.bars), request_.until, bars::bar_length_of(request_.anchor)});
  return true;
}

}  // namespace tally
