// The sources of one strategy's warm-up, in order of precedence: the broker's history, the bars that the venue recorded, and the
// user's price files.
//
// A strategy converts its own state at each split of the account's journal. Adjusted prices are therefore converted back for
// those splits, and stay adjusted for all others.
#pragma once

#include "node/strategies/action_log.hpp"
#include "node/strategies/warm_up_download.hpp"

namespace tally {

class WarmUpSources {
 public:
  // `broker` is null if the venue has no history.
  WarmUpSources(std::shared_ptr<BarTape> broker, std::map<ProductId, std::string> files)
      : broker_(std::move(broker)), files_(std::move(files)) {}

  bool has_any() const { return broker_ || !files_.empty(); }  // besides the recorded bars
  // Starts or continues the download, and returns whether it has ended. It does not wait.
  bool fetch(const WarmUpRequest& request, Time now);
  // Combines the sources, and discards the download. The broker's history is omitted unless fetch() has finished.
  WarmUpBars merge(const WarmUpRequest& request, std::span<const BarObserved> recorded, const ActionLog& actions);
  // Discards finished downloads that merge() has not consumed.
  void discard_unused();

 private:
  std::shared_ptr<BarTape> broker_;
  std::map<ProductId, std::string> files_;
  std::map<std::string, WarmUpDownload> downloads_;
};

}  // namespace tally
