#include "files/chains/contract_options.hpp"

#include "market/instrument_resolver/future_resolver.hpp"
#include "market/instrument_resolver/option_resolver.hpp"
#include "files/chains/future_chain_file.hpp"

namespace tally {
namespace {

using namespace instruments;

template <class Read>
auto read(const char* word, Read reading) {
  try {
    return reading();
  } catch (const std::invalid_argument& error) {
    throw ContractWordError(word, error.what());
  } catch (const std::runtime_error& error) {
    throw ContractWordError(word, error.what());
  }
}

template <class D>
std::optional<D> decimal(const char* word, const std::string& text) {
  if (text.empty()) return std::nullopt;
  return read(word, [&] { return D::parse(text); });
}

Ties ties_of(const std::string& text) { return text == "higher" ? Ties::higher : text == "reject" ? Ties::reject : Ties::lower; }

std::int64_t ms_of(const char* word, std::int64_t seconds) {
  if (seconds > 1'000'000'000) throw ContractWordError(word, "the value exceeds the maximum of 30 years. Use a shorter duration");
  return seconds * 1'000;
}

Choice choice_of(const ContractOptions& words) {
  if (!words.rank.empty()) return read("rank", [&] { return rank_of(words.rank); });
  const auto far = [&]<class D>(D) { return decimal<D>("max-distance", words.distance_max); };
  if (!words.strike.empty()) return ByStrike{*decimal<Price>("strike", words.strike), far(Price{})};
  return ByDelta{*decimal<Ratio>("delta", words.delta), far(Ratio{})};
}

class WordList {
 public:
  WordList& add(const char* name, const std::string& value) {
    if (!value.empty()) text_ += (text_.empty() ? "" : " ") + std::string(name) + '=' + value;
    return *this;
  }
  std::string with_common_settings(const ContractOptions& words) {
    add("min-open-interest", words.open_interest_min).add("min-volume", words.volume_min).add("ties", words.ties);
    return text_;
  }

 private:
  std::string text_;
};

}  // namespace

OptionRule option_rule_of(const ContractOptions& words, bool universe) {
  OptionRule rule;
  rule.right = words.right == "put" ? Right::put : Right::call;
  rule.expiry = read("expiry", [&] { return expiry_rule_of(words.expiry); });
  rule.choice = choice_of(words);
  // By default a tie between deltas is rejected, because it shows that they are too coarse to choose a contract.
  rule.ties = words.ties.empty() && !words.delta.empty() ? Ties::reject : ties_of(words.ties);
  rule.liquidity.two_sided = !universe && !words.one_sided;
  rule.liquidity.spread_max = decimal<Ratio>("max-spread", words.spread_max);
  rule.liquidity.open_interest_min = decimal<Quantity>("min-open-interest", words.open_interest_min);
  rule.liquidity.volume_min = decimal<Quantity>("min-volume", words.volume_min);
  if (words.quote_age_s_max >= 0) rule.liquidity.quote_age_ms_max = ms_of("max-quote-age", words.quote_age_s_max);
  const Ratio most = Ratio::from_units(900'000'000);
  rule.completeness = {words.contracts, words.expiries,
                       decimal<Ratio>("min-quoted", words.quoted_min).value_or(universe ? Ratio{} : most),
                       decimal<Ratio>("min-greeks", words.greeks_min).value_or(most)};
  if (universe) rule.underlying_age_ms_max = 90'000'000;  // the file is for one day, which may have 25 hours
  if (words.underlying_age_s_max >= 0) rule.underlying_age_ms_max = ms_of("max-underlying-age", words.underlying_age_s_max);
  return rule;
}

FutureRule future_rule_of(const ContractOptions& words) {
  FutureRule rule;
  read("roll", [&] {
    read_roll(words.roll, rule);
    return 0;
  });
  if (!words.held.empty()) rule.held = read("held", [&] { return last_day_of(words.held); });
  rule.behind = words.behind;
  rule.ties = ties_of(words.ties);
  rule.open_interest_min = decimal<Quantity>("min-open-interest", words.open_interest_min);
  rule.volume_min = decimal<Quantity>("min-volume", words.volume_min);
  rule.contracts_min = words.contracts;
  return rule;
}

std::string option_text(const ContractOptions& words) {
  return WordList()
      .add("right", words.right)
      .add("rank", words.rank)
      .add("strike", words.strike)
      .add("delta", words.delta)
      .add("max-distance", words.distance_max)
      .add("expiry", words.expiry)
      .add("max-spread", words.spread_max)
      .with_common_settings(words);
}

std::string future_text(const ContractOptions& words) {
  return WordList()
      .add("roll", words.roll)
      .add("held", words.held)
      .add("behind", words.behind > 0 ? std::to_string(words.behind) : "")
      .with_common_settings(words);
}

}  // namespace tally
