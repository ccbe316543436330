// Writes the price files for a console backtest. Bars come from the account's recording or from price files, are resampled to the
// backtest's timeframe, and are extended backwards with history for the strategy's warm-up.
#include "app/gateway/runs/bar_export.hpp"

#include <spdlog/spdlog.h>

#include <boost/json.hpp>
#include <deque>

#include "files/time_text.hpp"
#include "node/core/failure.hpp"
#include "node/core/shard_names.hpp"
#include "node/views/statements/reports.hpp"
#include "node/strategies/warm_up_sources.hpp"
#include "persistence/atomic_file.hpp"

namespace tally {
namespace {

constexpr int export_node_timeout_seconds = 20;
constexpr std::size_t exported_bars_max = 2'000'000;  // total over all products

// A bar source without recorded bars. It only forwards history queries to the broker, through the account's leader.
class LeaderHistoryTape final : public BarTape {
 public:
  LeaderHistoryTape(std::shared_ptr<RemoteJournal> node, std::string account, std::string live_interval = {})
      : node_(std::move(node)), account_(std::move(account)) {
    progress_.interval = std::move(live_interval);
  }

  Symbol shard() const override { return {}; }
  std::optional<Offset> end() override { return 0; }
  Piece read(Offset) override { return {}; }
  BarProgress progress() const override { return progress_; }
  HistoryReply history(const BarQuery& query) override {
    try {
      return broker_history_page(*node_, account_, query);
    } catch (const std::exception& error) {
      return {QueryStatus::try_again, error.what()};
    }
  }

 private:
  std::shared_ptr<RemoteJournal> node_;
  std::string account_;
  BarProgress progress_;
};

// Resamples `bar` into `series`: extends the last bar or begins the next. A bar belongs to the period that contains its midpoint.
// Bars longer than 1.5 periods are ignored.
void combine_into(std::deque<BarObserved>& series, BarObserved bar, const bars::Timeframe& timeframe) {
  const std::int64_t length = bar.closed_at - bar.opened_at;
  const Time middle = bar.opened_at + length / 2;
  const bars::Bucket bucket = timeframe.bucket_of(middle.ns);
  if (length / 3 * 2 > bucket.end - bucket.start) return;
  if (series.empty() || middle >= series.back().closed_at) {
    if (length < bucket.end - bucket.start) std::tie(bar.opened_at.ns, bar.closed_at.ns) = std::tie(bucket.start, bucket.end);
    series.push_back(bar);
  } else if (BarObserved& last = series.back(); middle >= last.opened_at) {
    last.high = std::max(last.high, bar.high);
    last.low = std::min(last.low, bar.low);
    last.close = bar.close;
    last.volume = length < last.closed_at - last.opened_at ? last.volume + bar.volume : bar.volume;
  }
}

// The open of the first bar that has enough complete bars before it in every timeframe of `needs`.
std::optional<Time> first_warm_bar(const std::deque<BarObserved>& series, const WarmUpNeeds& needs, const std::string& zone) {
  std::optional<Time> first;
  for (const auto& [name, needed] : needs) {
    auto timeframe = bars::Timeframe::of_strategy(name, zone);
    std::int64_t end = INT64_MIN;
    auto bar = series.begin();
    for (std::uint64_t complete = 0; bar != series.end(); ++bar) {
      const std::int64_t middle = bar->opened_at.ns + (bar->closed_at - bar->opened_at) / 2;
      if (middle < end) continue;
      if (complete++ == needed) break;
      end = timeframe.bucket_of(middle).end;
    }
    if (bar == series.end()) return std::nullopt;
    first = std::max(first.value_or(bar->opened_at), bar->opened_at);
  }
  return first;
}

class BarExporter {
 public:
  BarExporter(const BarExport& plan, std::filesystem::path data, std::filesystem::path folder, std::function<bool()> cancelled)
      : plan_(plan),
        data_(std::move(data)),
        folder_(std::move(folder)),
        cancelled_(std::move(cancelled)),
        timeframe_(bars::Timeframe::of_strategy(plan.timeframe, plan.zone)),
        node_(std::make_shared<RemoteJournal>(DataDirectory{data_}.socket(), export_node_timeout_seconds)) {
    for (const ExportedSeries& one : plan.series) series_[one.product];
  }

  void run() {
    read(cancelled_);
    for (auto& [product, series] : series_)
      if (!series.empty() && series.back().closed_at > plan_.until) series.pop_back();  // unfinished
    if (plan_.from && plan_.warm_up_ns > 0 && !cancelled_()) add_warm_up();
    for (const ExportedSeries& one : plan_.series)
      if (!cancelled_()) write(one);
  }

  // If the plan has no `from`, the backtest starts at the first recorded bar, provided that earlier history covers the warm-up.
  std::optional<Time> warm_up_end(const WarmUpNeeds& needs) {
    const auto earliest = [&](const WarmUpNeeds& after) {
      std::optional<Time> first;
      for (const auto& [product, series] : series_)
        if (const auto own = first_warm_bar(series, after, plan_.zone)) first = std::min(first.value_or(*own), *own);
      return first;
    };
    read([&] { return cancelled_() || earliest(needs).has_value(); });
    if (!plan_.from) plan_.from = earliest({{plan_.timeframe, 0}});
    std::optional<Time> end = earliest(needs);
    if (plan_.from && plan_.warm_up_ns > 0 && (!end || end > plan_.from)) {
      add_warm_up();
      end = earliest(needs);
    }
    return end ? std::max(end, plan_.from) : end;
  }

 private:
  void read(const std::function<bool()>& has_enough) {
    if (plan_.series.front().source.empty()) read_recording(has_enough);
    for (const ExportedSeries& one : plan_.series)
      if (!one.source.empty()) read_source(one);
  }

  void read_recording(const std::function<bool()>& has_enough) {
    node_->look();
    OpenedJournal opened{node_, Symbol(plan_.account), {}, true};
    for (const Symbol shard : node_->shards())
      if (is_venue_shard(shard)) opened.venue = shard;
    const std::shared_ptr<BarTape> tape = report_source(opened, {data_, {}, plan_.account}).bars;
    if (!tape) throw Failure("The recorded bars cannot be read, because the venue is down. Try again later");
    const Offset end = tape->end().value_or(0);
    for (Offset next = 1; next <= end && !has_enough();) {
      const BarTape::Piece piece = tape->read(next);
      if (piece.through < next) return;
      next = piece.through + 1;
      for (const EntryPtr& entry : piece.entries)
        for (const Event& event : entry->events)
          if (const auto* bar = get_if<BarObserved>(&event.body)) add_bar(*bar);
    }
  }

  void read_source(const ExportedSeries& one) {
    TableOptions options;
    options.product = one.product.text();
    BarRows rows(folder_ / one.source, std::nullopt, options);
    for (BarRow row; !cancelled_() && rows.next(row);)
      if (row.priced) add_bar(bar_of_price_row(row, one.product, one.source_bar_ns));
  }

  void add_bar(const BarObserved& bar) {
    const auto found = series_.find(bar.product);
    if (found == series_.end() || bar.closed_at > plan_.until) return;
    std::deque<BarObserved>& series = found->second;
    combine_into(series, bar, timeframe_);
    if (series.size() * series_.size() <= exported_bars_max) return;
    if (!plan_.from || series.front().opened_at >= *plan_.from)
      throw Failure(fmt::format("The period has more than {} bars. Backtest a shorter one", exported_bars_max));
    series.pop_front();
  }

  void add_warm_up() {
    WarmUpRequest request{.anchor = plan_.timeframe, .until = *plan_.from, .span_ns = plan_.warm_up_ns};
    std::map<ProductId, std::string> files;
    std::vector<BarObserved> recorded;
    for (const ExportedSeries& one : plan_.series) {
      const auto& series = series_.at(one.product);
      const auto end = std::ranges::lower_bound(series, *plan_.from, {}, &BarObserved::opened_at);
      if (series.empty() || (end - series.begin()) * bars::bar_length_of(plan_.timeframe) >= plan_.warm_up_ns) continue;
      request.products.insert(one.product);
      if (end != series.end()) request.until = std::max(request.until, end->opened_at);
      recorded.insert(recorded.end(), series.begin(), end);
      if (!one.history.empty()) files[one.product] = (folder_ / one.history).string();
    }
    if (request.products.empty()) return;
    WarmUpSources sources(std::make_shared<LeaderHistoryTape>(node_, plan_.account), files);
    for (; !sources.fetch(request, plan_.until); std::this_thread::sleep_for(std::chrono::milliseconds(10)))
      if (cancelled_()) return;
    ActionLog splits;
    for (const ExportedSplit& split : plan_.splits)
      splits.actions.emplace(splits.actions.size(),
                             strategy::CorporateAction{split.product, split.at, split.new_shares, split.old_shares});
    std::map<ProductId, std::deque<BarObserved>> earlier;
    const WarmUpBars warm_up = sources.merge(request, recorded, splits);
    for (const BarObserved& bar : warm_up.bars) combine_into(earlier[bar.product], bar, timeframe_);
    for (auto& [product, series] : earlier) {
      for (const BarObserved& bar : series_.at(product))
        if (series.empty() || bar.opened_at + (bar.closed_at - bar.opened_at) / 2 >= series.back().closed_at)
          series.push_back(bar);
      series_.at(product) = std::move(series);
    }
  }

  void write(const ExportedSeries& one) const {
    if (series_.at(one.product).empty())
      throw Failure(
          fmt::format("The prices of {} have no complete bar of {}. Upload its prices under Products, or use another timeframe",
                      one.product.text(), plan_.timeframe));
    std::string text = std::string(exported_bar_header) + '\n';
    for (const BarObserved& bar : series_.at(one.product)) text.append(exported_bar_row(bar)).append("\n");
    write_private_file_atomically(folder_ / one.file, text);
  }

  BarExport plan_;
  const std::filesystem::path data_, folder_;
  const std::function<bool()> cancelled_;
  const bars::Timeframe timeframe_;
  const std::shared_ptr<RemoteJournal> node_;
  std::map<ProductId, std::deque<BarObserved>> series_;
};

}  // namespace

void export_bars(const BarExport& plan, const std::filesystem::path& data, const std::filesystem::path& folder,
                 const std::function<bool()>& cancelled) {
  BarExporter(plan, data, folder, cancelled).run();
}

std::optional<Time> warm_up_end(const BarExport& plan, const WarmUpNeeds& needs, const std::filesystem::path& data,
                                const std::function<bool()>& cancelled) {
  return BarExporter(plan, data, {}, cancelled).warm_up_end(needs);
}

std::shared_ptr<BarTape> broker_history_tape(const std::filesystem::path& data, std::string account, std::string live_interval) {
  return std::make_shared<LeaderHistoryTape>(
      std::make_shared<RemoteJournal>(DataDirectory{data}.socket(), export_node_timeout_seconds), std::move(account),
      std::move(live_interval));
}

HistoryReply broker_history_page(const RemoteJournal& node, const std::string& account, const BarQuery& query) {
  HistoryReply page;
  json_codec::read(node.ask({{"op", "price_history"}, {"query", json_codec::write(query)}}, account).at("page"), JsonPath(),
                   page);
  return page;
}

BarObserved bar_of_price_row(const BarRow& row, ProductId product, std::int64_t length_ns) {
  const bars::Bucket span = span_of(row, false, length_ns);
  const auto price = [&](std::size_t i) { return price_of(row.prices.at(i), true); };
  return {product, price(0), price(1), price(2), price(3), volume_of(row.volume), {span.start}, {span.end}};
}

std::string exported_bar_row(const BarObserved& bar) {
  const bool is_dated = bar.closed_at - bar.opened_at > ns_per_day / 2;
  return fmt::format("{},{},{},{},{},{}", is_dated ? iso_date(bar.opened_at + ns_per_day / 2) : exact_iso_time(bar.opened_at),
                     bar.open.text(), bar.high.text(), bar.low.text(), bar.close.text(), bar.volume.text());
}

}  // namespace tally
