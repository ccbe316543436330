// A role that a configuration binds to an underlying and a rule, instead of to a product:
//
//   bind: {main: {underlying: ES, roll: volume, chain: ES_universe.csv, tick: 0.25, multiplier: 50}}
//   bind: {main: {underlying: TWX, right: call, rank: "otm:1", expiry: "monthly,min-days:20,roll:5", chain: TWX_quotes.csv,
//                 underlyingBars: TWX.csv, tick: 0.01, multiplier: 100}}
//
// The words are those of `tally resolve`, as keys (docs/reference/instrument-resolver.md).
#pragma once

#include <functional>
#include <memory>

#include "files/chains/contract_options.hpp"
#include "files/chains/option_chain_files.hpp"
#include "messages/configuration.hpp"

namespace tally::instruments {
class ContractRule;
}

namespace tally {

class YamlSection;

struct ContractBinding {
  std::string role;
  ProductId underlying;
  ContractOptions words;
  bool reads_underlying = false;  // its rules read bars of the underlying itself, and not those of the future that is meant
  OptionChainFiles files;         // of futures the chain alone
  std::string holidays, market = "Equity-usa-[*]", zone;
  std::int64_t look_ns = 0;  // into the exchange's day: when what is held is compared with what is meant
  ProductDefined product;    // what its contracts have in common: lot, tick, multiplier

  bool is_option() const { return !words.right.empty(); }
};

// Where a file lies that the configuration names. Throws ProfileError.
using FindFile = std::function<std::filesystem::path(const std::string&)>;

// `like`: what a product is like where nothing is said. `zone`: whose days count, else. Takes what it knows of `section`; who has
// keys of its own reads them and then calls finish(). Throws ProfileError.
ContractBinding read_contract_binding(YamlSection& section, const std::string& role, const ProductDefined& like,
                                      const std::string& zone, const FindFile& find);

// Reads the chain of futures, and of options at each opening. Throws TextFileError, and ProfileError where a word makes no sense.
std::shared_ptr<const instruments::ContractRule> contract_rule_of(const ContractBinding& binding);

// One of its contracts, as a product of the account.
ProductDefined product_of(const ContractBinding& binding, ProductId contract);

}  // namespace tally
