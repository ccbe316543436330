// Resamples incoming bars into a strategy's base timeframe (its "anchor"), for each of its roles (named product slots).
//
// A bar of the anchor's length passes through, and replaces the shorter bars of its period. Shorter bars are combined. A combined
// bar is complete when a later bar of any role opens. It is also complete when a bar closes at its end, unless the product's
// previous period had a bar of the anchor's length. The venue may therefore change the length of its bars at any time.
#pragma once

#include <map>

#include "market/bars/resampler.hpp"
#include "messages/market.hpp"
#include "strategy/engine/strategy.hpp"

namespace tally {

class AnchorBuilder {
 public:
  // Unfinished bars are kept if the anchor and the zone stay the same.
  void adopt(const StrategyVersionAdopted& version);

  // Registers a split, which adjusts the unfinished bar of its period. Other corporate actions are ignored.
  void schedule(const strategy::CorporateAction& action, bool withdrawn = false);

  // Appends the anchor bars that are complete with this bar, in time order. Returns false if a role cannot use its length.
  bool add_bar(const BarObserved& bar, std::vector<AnchorBar>& complete);
  bool combines(const BarObserved& bar) const;  // whether add_bar() would make it part of a longer bar
  // Appends the combined bars that end no later than `time`.
  void advance_to(Time time, std::vector<AnchorBar>& complete);
  // The end of the week or month that is being combined. Its last days may have no bars.
  std::optional<Time> period_end() const;
  // No combined bar will close at or before this time. It is INT64_MIN if no bars were combined.
  Time passed() const { return completed_through_; }

  // Stops waiting for bars of the anchor's length. Call it after history, which may have another length than the live bars.
  void end_history();
  bool can_use(std::int64_t length) const;

  std::string checkpoint() const;
  void resume(std::string_view bytes);  // after adopt(); throws indicators::StateError

 private:
  using BarResampler = bars::Resampler<Price, Quantity>;
  struct Source {
    std::vector<std::uint32_t> roles;
    BarResampler resampler;
    bool has_anchor_bars = false;
    std::optional<Time> last_midpoint{};  // midpoint of the last bar combined since start-up
  };

  bool is_anchor_length(std::int64_t length) const;
  void apply_splits(Source& source, const BarObserved& bar) const;
  void replace_period(Source& source, Time midpoint, std::vector<AnchorBar>& complete);
  static void append(const Source& source, const std::optional<BarResampler::Coarser>& bar, std::vector<AnchorBar>& complete);

  std::string anchor_, zone_;
  std::int64_t anchor_ns_ = 0;
  std::map<ProductId, Source> sources_;
  std::vector<strategy::CorporateAction> splits_;
  Time completed_through_{INT64_MIN};
};

}  // namespace tally
