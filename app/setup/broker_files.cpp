// The step of `tally init` that writes the broker's configuration files and tests them.
#include "app/setup/broker_files.hpp"

#include <algorithm>
#include <iostream>

#include "app/backtest/config/config_broker.hpp"
#include "app/broker/adapters.hpp"
#include "app/exit_code.hpp"
#include "node/broker/external/broker_products.hpp"
#include "node/broker/external/warm_up_checks.hpp"
#include "node/broker/local_checks.hpp"
#include "node/config/data_directory.hpp"
#include "node/config/feed_config.hpp"
#include "node/config/profile.hpp"
#include "persistence/atomic_file.hpp"

namespace tally {

void write_broker_files(const AccountPlan& plan, const std::filesystem::path& folder) {
  write_file_atomically(folder / "broker.yaml", plan.broker->file_text());
  write_file_atomically(folder / backtest::broker_terms_file, backtest::broker_terms_text(plan.survey.terms));
  if (const std::string feed = plan.broker->feed_file_text(); !feed.empty()) {
    write_file_atomically(folder / "feed.yaml", feed);
    read_feed_config(folder / "feed.yaml");  // refuses an invalid --setting
  }
  write_file_atomically(folder / "profile.yaml", with_broker_products(first_profile_text(plan), folder / "broker.yaml", folder));
}

void check_broker_files(const std::filesystem::path& folder) {
  Profile profile = read_profile(DataDirectory{folder}.profile());
  for (StrategySetting& strategy : profile.strategies) strategy.file = (folder / strategy.file).string();
  const BrokerConfig config = read_broker_config(folder / "broker.yaml", profile);
  std::vector<BrokerCheck> checks = make_adapter(config, folder)->check();
  // Only the first local check, of the clock, applies. The others compare hand-written files.
  checks.push_back(local_checks(config, std::nullopt).front());
  for (BrokerCheck& check : warm_up_checks(config, profile.strategies)) checks.push_back(std::move(check));
  for (const auto& [what, verdict, text] : checks)
    if (verdict != BrokerCheck::Verdict::good)
      std::cerr << (verdict == BrokerCheck::Verdict::missing ? "FAILED: " : "warning: ") << what << ": " << text << '\n';
  if (std::ranges::count(checks, BrokerCheck::Verdict::missing, &BrokerCheck::verdict) > 0)
    throw CommandFailed(exit_differs, "a check of the broker failed. Fix the items marked FAILED, and try again");
  std::cerr << "The broker passed its " << checks.size() << " checks.\n";
}

}  // namespace tally
