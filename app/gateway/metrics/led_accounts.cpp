#include "app/gateway/metrics/led_accounts.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

namespace tally {
namespace {

void name_account(MetricSample& sample, const std::string& account) {
  const bool named =
      std::any_of(sample.labels.begin(), sample.labels.end(), [](const auto& label) { return label.first == "account"; });
  if (!named) sample.labels.insert(sample.labels.begin(), {"account", account});
}

void join(std::vector<MetricFamilyOf>& all, std::vector<MetricFamilyOf> more) {
  for (MetricFamilyOf& family : more) {
    const auto same = std::find_if(all.begin(), all.end(), [&](const MetricFamilyOf& one) { return one.name == family.name; });
    if (same == all.end()) all.push_back(std::move(family));
    else same->samples.insert(same->samples.end(), family.samples.begin(), family.samples.end());
  }
}

}  // namespace

std::vector<MetricFamilyOf> LedAccounts::at(const std::vector<Symbol>& led, Time now) {
  std::vector<MetricFamilyOf> all;
  std::size_t left = piece;
  for (const Symbol account : led) {
    Folded& folded = accounts_.try_emplace(account, Folded{AccountMetrics(top_symbols_)}).first->second;
    if (folded.next == 1) folded.next = folded.metrics.resume(*journal_, account) + 1;
    const Offset committed = journal_->committed(account);
    const Offset until = std::min<Offset>(committed, folded.next + left - 1);
    left -= std::min<std::size_t>(left, until + 1 - std::min(folded.next, until + 1));
    try {
      for_each_entry(*journal_, account, folded.next, until, [&](const Entry& entry) {
        folded.metrics.fold_account(entry);
        folded.next = entry.offset + 1;
      });
    } catch (const JournalError& error) {   // the other accounts have something to say
      if (!std::exchange(folded.failed, true)) spdlog::error("no metrics for {}: {}", account.text(), error.what());
      continue;
    }
    if (folded.next <= committed) continue;
    if (prices_) folded.metrics.see(prices_(account));
    std::vector<MetricFamilyOf> families = folded.metrics.at(now);
    for (MetricFamilyOf& family : families)
      for (MetricSample& sample : family.samples) name_account(sample, std::string(account.text()));
    join(all, std::move(families));
  }
  return all;
}

}  // namespace tally
