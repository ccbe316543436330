// Shares indicator values between the runs of a parameter sweep. The first run that needs an indicator records it, and later runs
// replay it. A Lease is one run's access to the cache.
#include "app/backtest/sweeps/indicator_cache.hpp"

#include <algorithm>

#include "messages/assert.hpp"
#include "strategy/engine/mean.hpp"

namespace tally::backtest {
namespace {

// An indicator that replays recorded values, with NaN for unknown values. If `source` is set, it computes and records them first.
class RecordedIndicator final : public indicators::Indicator {
 public:
  RecordedIndicator(std::vector<std::vector<double>>& outputs, std::unique_ptr<Indicator> source)
      : outputs_(outputs), source_(std::move(source)) {}

  void update(const indicators::Bar& bar) override {
    if (source_) {
      source_->update(bar);
      const std::span<const double> values = source_->values();
      for (std::size_t i = 0; i < outputs_.size(); ++i) outputs_[i].push_back(values.empty() ? none : values[i]);
    }
    advance(1);
  }

  void update(const indicators::BarColumns& bars, std::size_t count, const Outputs& out) override {
    if (count == 0) return;
    const std::size_t first = position_;
    if (source_) {
      Outputs appended{};
      for (std::size_t i = 0; i < outputs_.size(); ++i) {
        outputs_[i].resize(first + count);
        appended[i] = &outputs_[i][first];
      }
      source_->update(bars, count, appended);
    }
    advance(count);
    for (std::size_t i = 0; i < outputs_.size(); ++i)
      if (out[i]) std::copy_n(&outputs_[i][first], count, out[i]);
  }

  void rescale(indicators::Scale prices) override {
    if (source_) source_->rescale(prices);
  }

  void write_state(indicators::StateWriter& /*out*/) const override { throw indicators::StateError(no_checkpoints); }
  void read_state(indicators::StateReader& /*in*/) override { throw indicators::StateError(no_checkpoints); }

 private:
  static constexpr const char* no_checkpoints = "an indicator of a sweep has no checkpoints";

  void advance(std::size_t bars) {
    position_ += bars;
    TALLY_ASSERT(position_ <= outputs_.front().size());
    count_ = outputs_.size();
    for (std::size_t i = 0; i < count_; ++i) values_[i] = outputs_[i][position_ - 1];
  }

  std::span<std::vector<double>> outputs_;
  std::unique_ptr<Indicator> source_;
  std::size_t position_ = 0;
};

}  // namespace

std::size_t IndicatorCache::bytes_of(std::size_t outputs) const {
  constexpr std::size_t overhead = 320;  // bytes for the map node and its key
  return outputs * time_steps_ * sizeof(double) + overhead;
}

std::unique_ptr<indicators::Indicator> IndicatorCache::Lease::indicator(std::size_t strategy_index,
                                                                        const strategy::Program& program,
                                                                        const strategy::Computed& computed) {
  // A mean of prices is a difference of running sums, which costs no more than a replay.
  if (computed.of_derived || strategy::is_exact_mean(computed)) return nullptr;
  const strategy::Stream& stream = program.streams[computed.stream];
  Key key{strategy_index, stream.role, stream.timeframe, computed.input, computed.spec.kind().name, computed.spec.parameters()};
  const std::lock_guard lock(cache_.mutex_);
  if (const auto found = cache_.recordings_.find(key); found != cache_.recordings_.end()) {
    if (!found->second.complete) return nullptr;
    ++cache_.replays_;
    return std::make_unique<RecordedIndicator>(found->second.outputs, nullptr);
  }
  const std::size_t width = computed.spec.columns().size();
  if (cache_.bytes_of(width) > cache_.bytes_left_) return nullptr;
  cache_.bytes_left_ -= cache_.bytes_of(width);
  Recording& recording = unpublished_.emplace_back(cache_.recordings_.try_emplace(std::move(key)).first)->second;
  recording.outputs.resize(width);
  for (std::vector<double>& output : recording.outputs) output.reserve(cache_.time_steps_);
  return std::make_unique<RecordedIndicator>(recording.outputs, computed.spec.make());
}

void IndicatorCache::Lease::publish() {
  const std::lock_guard lock(cache_.mutex_);
  for (const auto entry : unpublished_) entry->second.complete = true;
  unpublished_.clear();
}

IndicatorCache::Lease::~Lease() {
  const std::lock_guard lock(cache_.mutex_);
  for (const auto entry : unpublished_) {
    cache_.bytes_left_ += cache_.bytes_of(entry->second.outputs.size());
    cache_.recordings_.erase(entry);
  }
}

}  // namespace tally::backtest
