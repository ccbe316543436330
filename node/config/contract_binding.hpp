// The binding of a strategy's role (its placeholder for a product) to an underlying and a contract selection rule:
//
//   bind: {main: {underlying: ES, roll: volume, chain: ES_universe.csv, tick: 0.25, multiplier: 50}}
//   bind: {main: {underlying: TWX, right: call, rank: "otm:1", expiry: "monthly,min-days:20,roll:5", chain: TWX_quotes.csv,
//                 underlyingBars: TWX.csv, tick: 0.01, multiplier: 100}}
//
// The keys correspond to the options of `tally resolve` (docs/reference/instrument-resolver.md).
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
  ContractOptions words;          // the selection rule
  bool reads_underlying = false;  // the strategy reads the underlying's bars instead of the selected future's
  OptionChainFiles files;         // futures use only the chain file
  std::string holidays, market = "Equity-usa-[*]", zone;
  std::int64_t look_ns = 0;  // time of the daily roll check, since midnight at the exchange
  ProductDefined product;    // the terms shared by all its contracts: lot, tick, multiplier

  bool is_option() const { return !words.right.empty(); }
};

// Resolves a file name from the configuration to a path. Throws ProfileError.
using FindFile = std::function<std::filesystem::path(const std::string&)>;

// `defaults` and `zone` supply the product terms and the time zone that the section omits. The caller reads any other keys of
// `section` and then calls finish(). Throws ProfileError.
ContractBinding read_contract_binding(YamlSection& section, const std::string& role, const ProductDefined& defaults,
                                      const std::string& zone, const FindFile& find);

// Builds the selection rule. A futures chain is read now, and an option chain at each entry. Throws TextFileError, or
// ProfileError if an option is invalid.
std::shared_ptr<const instruments::ContractRule> contract_rule_of(const ContractBinding& binding);

// Returns the product definition of one of the binding's contracts.
ProductDefined product_of(const ContractBinding& binding, ProductId contract);

}  // namespace tally
