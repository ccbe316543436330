// Converts the user's settings for choosing an option or futures contract into resolver rules and display text.
#include "files/chains/contract_options.hpp"

#include "market/instrument_resolver/future_resolver.hpp"
#include "market/instrument_resolver/option_resolver.hpp"
#include "files/chains/future_chain_file.hpp"

namespace tally {
namespace {

using namespace instruments;

template <class Read>
auto parse_contract_setting(const char* setting_name, Read parse_value) {
  try {
    return parse_value();
  } catch (const std::invalid_argument& error) {
    throw ContractWordError(setting_name, error.what());
  } catch (const std::runtime_error& error) {
    throw ContractWordError(setting_name, error.what());
  }
}

template <class D>
std::optional<D> decimal(const char* setting_name, const std::string& text) {
  if (text.empty()) return std::nullopt;
  return parse_contract_setting(setting_name, [&] { return D::parse(text); });
}

Ties ties_of(const std::string& text) { return text == "higher" ? Ties::higher : text == "reject" ? Ties::reject : Ties::lower; }

std::int64_t ms_of(const char* setting_name, std::int64_t seconds) {
  if (seconds > 1'000'000'000)
    throw ContractWordError(setting_name, "the value exceeds the maximum of 30 years. Use a shorter duration");
  return seconds * 1'000;
}

Choice choice_of(const ContractOptions& options) {
  if (!options.rank.empty()) return parse_contract_setting("rank", [&] { return rank_of(options.rank); });
  const auto max_distance = [&]<class D>(D) { return decimal<D>("max-distance", options.distance_max); };
  if (!options.strike.empty()) return ByStrike{*decimal<Price>("strike", options.strike), max_distance(Price{})};
  return ByDelta{*decimal<Ratio>("delta", options.delta), max_distance(Ratio{})};
}

class ContractSettingsText {
 public:
  ContractSettingsText& add(const char* name, const std::string& value) {
    if (!value.empty()) text_ += (text_.empty() ? "" : " ") + std::string(name) + '=' + value;
    return *this;
  }
  std::string with_common_settings(const ContractOptions& options) {
    add("min-open-interest", options.open_interest_min).add("min-volume", options.volume_min).add("ties", options.ties);
    return text_;
  }

 private:
  std::string text_;
};

}  // namespace

OptionRule option_rule_of(const ContractOptions& options, bool greeks_only) {
  OptionRule rule;
  rule.right = options.right == "put" ? Right::put : Right::call;
  rule.expiry = parse_contract_setting("expiry", [&] { return expiry_rule_of(options.expiry); });
  rule.choice = choice_of(options);
  // By default a tie between deltas is rejected, because it shows that they are too coarse to choose a contract.
  rule.ties = options.ties.empty() && !options.delta.empty() ? Ties::reject : ties_of(options.ties);
  rule.liquidity.two_sided = !greeks_only && !options.one_sided;
  rule.liquidity.spread_max = decimal<Ratio>("max-spread", options.spread_max);
  rule.liquidity.open_interest_min = decimal<Quantity>("min-open-interest", options.open_interest_min);
  rule.liquidity.volume_min = decimal<Quantity>("min-volume", options.volume_min);
  if (options.quote_age_s_max >= 0) rule.liquidity.quote_age_ms_max = ms_of("max-quote-age", options.quote_age_s_max);
  const Ratio default_coverage = Ratio::from_units(900'000'000);
  rule.completeness = {options.contracts, options.expiries,
                       decimal<Ratio>("min-quoted", options.quoted_min).value_or(greeks_only ? Ratio{} : default_coverage),
                       decimal<Ratio>("min-greeks", options.greeks_min).value_or(default_coverage)};
  if (greeks_only) rule.underlying_age_ms_max = 90'000'000;  // the file is for one day, which may have 25 hours
  if (options.underlying_age_s_max >= 0) rule.underlying_age_ms_max = ms_of("max-underlying-age", options.underlying_age_s_max);
  return rule;
}

FutureRule future_rule_of(const ContractOptions& options) {
  FutureRule rule;
  parse_contract_setting("roll", [&] {
    read_roll(options.roll, rule);
    return 0;
  });
  if (!options.held.empty()) rule.held = parse_contract_setting("held", [&] { return last_day_of(options.held); });
  rule.behind = options.behind;
  rule.ties = ties_of(options.ties);
  rule.open_interest_min = decimal<Quantity>("min-open-interest", options.open_interest_min);
  rule.volume_min = decimal<Quantity>("min-volume", options.volume_min);
  rule.contracts_min = options.contracts;
  return rule;
}

std::string option_text(const ContractOptions& options) {
  return ContractSettingsText()
      .add("right", options.right)
      .add("rank", options.rank)
      .add("strike", options.strike)
      .add("delta", options.delta)
      .add("max-distance", options.distance_max)
      .add("expiry", options.expiry)
      .add("max-spread", options.spread_max)
      .with_common_settings(options);
}

std::string future_text(const ContractOptions& options) {
  return ContractSettingsText()
      .add("roll", options.roll)
      .add("held", options.held)
      .add("behind", options.behind > 0 ? std::to_string(options.behind) : "")
      .with_common_settings(options);
}

}  // namespace tally
