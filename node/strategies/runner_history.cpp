// The part of StrategyWorker that supplies past bars, to warm up strategy versions and models and to fill gaps in the tape (the
// venue's journal of bars). Downloads run in the background, and wake the workers when they end.
#include <algorithm>

#include "files/time_text.hpp"
#include "messages/codes.hpp"
#include "node/core/failure.hpp"
#include "node/strategies/strategy_slot.hpp"
#include "node/venue/tape_search.hpp"

namespace tally {
namespace {

constexpr std::int64_t warm_up_retry_ns = 60 * ns_per_s;

}  // namespace

// Returns whether the strategy has all the history that it needs to read the tape.
bool StrategyWorker::load_history(Slot& slot) {
  if (slot.stage == Slot::Stage::loading) {
    constexpr std::size_t versions_max = 8;  // older ones replay on the recorded bars alone
    auto versions = slot.instance.recorded_versions();
    versions.resize(std::min(versions.size(), ports_.has_history ? versions_max : 0));
    bool has_all = true;
    for (const StrategyVersionAdopted* version : versions)
      has_all = slot.history.fetch(warm_up_request(*version, slot.instance.oldest_entry()), ports_.now()) && has_all;
    if (!has_all) return false;
    slot.instance.start(slot.load_warm_up_bars);
    slot.stage = Slot::Stage::replaying;
  }
  return fetch_gap(slot) && warm_up_model(slot);
}

WarmUpBars StrategyWorker::past_bars(Slot& slot, const WarmUpRequest& request) {
  std::vector<BarObserved> recorded;
  Offset from = 1;
  if (ports_.has_history && request.until.ns > 0) {  // look back 6 times the span: a stock exchange is open 1/6 of the time
    const Time last = std::min(request.until, slot.instance.oldest_entry().value_or(request.until));
    const std::int64_t span_ns = std::min(request.span_ns + bars::bar_length_of(request.anchor) + ns_per_day, last.ns / 6);
    from = tape_offset_at(*ports_.bars, last + -6 * span_ns, tape_end_);
  }
  if (request.until.ns != INT64_MIN)
    read_tape(*ports_.bars, from, [&](const Entry& entry) {
      worker_.beat();
      for (const Event& event : entry.events)
        if (const auto* bar = get_if<BarObserved>(&event.body); bar && bar->closed_at <= request.until)
          if (const auto read = bar_for_strategy(slot, *bar); read && request.products.contains(read->product))
            recorded.push_back(*read);
    });
  return slot.history.merge(request, recorded, actions_);
}

WarmUpBars StrategyWorker::warm_up_bars(Slot& slot, const WarmUpRequest& request) {
  WarmUpBars history = past_bars(slot, request);
  const bool failed = history.is_temporary || history.has_bad_file;
  if (failed && !slot.warm_up_failed)
    raise_alert(slot, Code::WARM_UP_FAILED, Severity::warning,
                "cannot load the history for the strategy's warm-up: " + history.problem +
                    (history.has_bad_file ? ". Correct the file, then run tally strategy reload"
                                          : ". It is requested again every minute"));
  if (!history.price_jump.empty() && !slot.warm_up_failed)
    raise_alert(
        slot, Code::WARM_UP_PRICE_JUMP, Severity::warning,
        "in the strategy's warm-up, " + history.price_jump +
            ". If that is a split, its indicators are wrong. Name a price file that lists the split under strategies[].history, "
            "and restart with a changed strategy, which warms up again");
  if (!history.flaws.empty() && !slot.warm_up_failed)
    raise_alert(slot, Code::BAR_REPAIRED, Severity::info, "the broker's history for the warm-up has flaws. " + history.flaws);
  slot.warm_up_failed = failed;
  slot.warm_up_problem = history.problem;
  slot.warm_up_due = history.is_temporary ? std::optional(ports_.now() + warm_up_retry_ns) : std::nullopt;
  return history;
}

// Starts the new version of a changed strategy file once its history has been fetched. The previous version runs until then.
bool StrategyWorker::update_version(Slot& slot) {
  StrategyMember& instance = slot.instance;
  slot.is_updating = false;
  const auto next = ports_.live ? instance.next_version() : std::nullopt;
  if (!next) {
    retry_warm_up(slot);
    if (!slot.is_updating) slot.history.discard_unused();
    return false;
  }
  slot.is_updating = !slot.history.fetch(warm_up_request(*next, instance.oldest_entry()), ports_.now());
  if (slot.is_updating) return false;
  const bool has_skipped_bars = instance.other_bars > 0 && next->definition.anchor != instance.version().definition.anchor;
  try {
    instance.between_bars(slot.load_warm_up_bars, slot.record);
  } catch (const Refused& refusal) {
    refusal_ = "the account refused a new strategy version: " + std::string(refusal.what());
    return false;
  }
  if (has_skipped_bars) {  // the new base timeframe may be able to use them
    instance.resume_by_time(Time{INT64_MIN});
    slot.next_offset = 1;
    slot.may_have_gap = true;
  }
  return true;
}

// A strategy that has too few bars looks for more at each start and reload, and after a failed download.
void StrategyWorker::retry_warm_up(Slot& slot) {
  StrategyMember& instance = slot.instance;
  if (slot.warm_up_due > ports_.now() + warm_up_retry_ns) slot.warm_up_due = ports_.now();  // the clock was corrected
  if (!slot.warm_up_due || ports_.now() < *slot.warm_up_due || !instance.is_between_steps()) return;
  if (!slot.history.has_any() || (!instance.shortfall() && !slot.warm_up_failed)) return slot.warm_up_due.reset();
  WarmUpRequest request = warm_up_request(instance.version(), std::nullopt);
  request.until = instance.evaluated_through();
  slot.is_updating = !slot.history.fetch(request, ports_.now());
  if (!slot.is_updating && instance.warm_up_again(warm_up_bars(slot, request))) slot.needs_full_checkpoint = true;
}

// ---- missed bars that the tape lacks

bool StrategyWorker::tape_covers_last_bar(const Slot& slot) {
  std::set<ProductId> missing;
  for (const auto& one : slot.instance.products()) missing.insert(one.product);
  const BarTape::Piece first = ports_.bars->read(1);
  for (const EntryPtr& entry : first.entries)
    for (const Event& event : entry->events)
      if (const auto* bar = get_if<BarObserved>(&event.body); bar && bar->opened_at <= slot.instance.last_bar())
        missing.erase(bar_for_strategy(slot, *bar).value_or(*bar).product);
  return missing.empty();
}

void StrategyWorker::request_gap(Slot& slot) {
  constexpr std::int64_t gap_bars_max = 100'000;
  const StrategyMember& instance = slot.instance;
  const std::int64_t bar_ns = std::min(instance.anchor_ns(), ns_per_day);
  const Time now = ports_.now();
  const Time earliest{std::max<std::int64_t>(0, now.ns - gap_bars_max * bar_ns)};
  const Time from = std::max(instance.last_bar(), earliest + bar_ns) + -bar_ns;
  std::string interval = ports_.bars->progress().interval;
  if (interval.empty()) interval = bar_ns == ns_per_day ? "1d" : instance.version().definition.anchor;
  slot.gap_queries.clear();
  for (const auto& one : instance.products())
    slot.gap_queries.push_back({one.product, interval, std::min(from, now + -1), now, false});
  slot.gap_download.emplace(ports_.bars, slot.gap_queries);
  slot.gap_download_is_stale = false;
}

// Returns false while the download runs. If it fails, the bars count as missing.
bool StrategyWorker::fetch_gap(Slot& slot) {
  if (!slot.may_have_gap || !ports_.has_history) return true;
  if (slot.gap_download && !slot.gap_download->done()) return false;
  if (!slot.gap_download || slot.gap_download_is_stale) {
    slot.may_have_gap = !tape_covers_last_bar(slot);
    if (slot.may_have_gap) request_gap(slot);
    return !slot.may_have_gap;
  }
  const auto is_down = [](const HistoryReply& reply) { return reply.status == QueryStatus::try_again; };
  if (std::ranges::all_of(slot.gap_download->replies(), is_down) && slot.gap_retries-- > 0) return request_gap(slot), false;
  for (const auto& step : slot.gap_download->steps()) slot.gap.insert(slot.gap.end(), step.begin(), step.end());
  for (std::size_t i = 0; i < slot.gap_queries.size(); ++i) {
    const HistoryReply& reply = slot.gap_download->replies()[i];
    const BarQuery& query = slot.gap_queries[i];
    if (reply.status == QueryStatus::try_again ||
        (reply.status != QueryStatus::ok && slot.instance.signalled().contains(query.product)))
      raise_alert(slot, Code::BARS_MISSED, slot.instance.oldest_entry() ? Severity::critical : Severity::warning,
                  "cannot fetch the bars of " + std::string(query.product.text()) + " since " + iso_time(query.from) + ": " +
                      reply.error + ". The strategy continues without them. Check whether it missed an exit");
  }
  if (!slot.gap.empty()) slot.instance.resume_by_time(slot.gap.back().closed_at);
  slot.gap_download.reset();
  slot.may_have_gap = false;
  return true;
}

// If both the tape and the downloaded history have a bar, the tape's bar is processed first and takes precedence.
void StrategyWorker::process_gap_bars(Slot& slot, Time before) {
  for (; !slot.gap.empty() && slot.gap.front().closed_at < before; slot.gap.pop_front())
    process_bar(slot, slot.gap.front(), std::nullopt);
}

// ---- models

// Warms up the model that filters the strategy's entries, if it has one. Returns false while the download runs.
bool StrategyWorker::warm_up_model(Slot& slot) {
  const StrategyDamper* const model_filter = slot.instance.damper();
  if (!model_filter || !slot.history.has_any()) return true;
  WarmUpRequest request{.until = slot.instance.last_bar()};
  advice::FeatureSetPtr features;
  for (const auto& one : slot.instance.products()) {
    request.products.insert(one.product);
    if (!features) features = models_.cold_features(model_filter->model, one.product);
  }
  if (!features) return true;
  request.key = std::to_string(slot.instance.version().version) + " model " + std::string(features->hash().text());
  request.anchor = features->definition().anchor;
  for (const auto& program : features->programs()) request.span_ns = std::max(request.span_ns, warm_up_span(*program));
  if (!slot.history.fetch(request, ports_.now())) return false;
  const WarmUpBars history = past_bars(slot, request);
  if (history.is_temporary)
    raise_alert(slot, Code::WARM_UP_FAILED, Severity::warning,
                "cannot load the history for model '" + model_filter->model + "': " + history.problem +
                    ". To try again, switch the model off and on");
  for (const ProductId product : request.products)
    models_.warm_up(model_filter->model, product, [&](const std::function<void(const BarObserved&)>& visit) {
      for (const BarObserved& bar : history.bars)
        if (bar.product == product) visit(bar);
    });
  return true;
}

// Passes a bar to the strategy's model. Without other history, a model that is new to a product warms up on the tape.
void StrategyWorker::evaluate_model(const Slot& slot, const BarObserved& bar) {
  const StrategyDamper* const model_filter = slot.instance.damper_of(bar.product);
  if (!model_filter) return;
  const auto past = [&](const std::function<void(const BarObserved&)>& visit) {
    for (Offset from = 1; from < slot.next_offset;) {
      const BarTape::Piece piece = ports_.bars->read(from);
      if (piece.through < from) return;
      from = piece.through + 1;
      for (const EntryPtr& entry : piece.entries)
        for (const Event& event : entry->events)
          if (const auto* taken = entry->offset < slot.next_offset ? get_if<BarObserved>(&event.body) : nullptr)
            if (const auto read = bar_for_strategy(slot, *taken); read && read->product == bar.product) visit(*read);
    }
  };
  models_.take(model_filter->model, bar, past, slot.stage == Slot::Stage::current);
}

}  // namespace tally
