// Selection and rolling of futures and options contracts. meant() returns the contract to trade, stays() whether to keep a held
// one, ends() whether its last trading day has come, and read_at() the contract whose bars the strategy reads.
#include "market/instrument_resolver/contract_rule.hpp"

#include <stdexcept>

namespace tally::instruments {

Day ContractRule::expiry_of(std::string_view contract) const {
  constexpr std::size_t date = 10;
  if (contract.size() < underlying_.size() + 1 + date || !contract.starts_with(underlying_))
    throw std::invalid_argument(std::string(contract) + " is not a contract on " + underlying_);
  return day_of(contract.substr(underlying_.size() + 1, date));
}

bool ContractRule::ends(std::string_view contract, Time at) const { return ends_on(expiry_of(contract), today(at)); }

ContractTerms ContractRule::terms_of(std::string_view contract) const {
  ContractTerms terms;
  terms.expires_at = {zone_.start_of(last_trading_day(expiry_of(contract), holidays_) + 1)};
  const std::string_view option = contract.substr(underlying_.size() + std::string_view("-2024-01-19").size());  // "-C-100"
  if (option.size() <= 3) return terms;
  terms.kind = option[1] == 'C' ? ContractKind::call : ContractKind::put;
  terms.underlying = ProductId(underlying_);
  terms.strike = Price::parse(option.substr(3));
  return terms;
}

// ---- futures

FutureContracts::FutureContracts(std::string underlying, std::string text, FutureRule rule, Zone zone, Holidays holidays,
                                 std::vector<FutureChain> chains)
    : ContractRule(std::move(underlying), std::move(text), zone, std::move(holidays)), rule_(rule) {
  for (FutureChain& chain : chains) chains_.insert_or_assign(chain.today, std::move(chain));
  if (chains_.empty()) return;

  FutureRule front = rule_;  // selects the front contract, ignoring the offset and the liquidity filters
  front.behind = 0;
  front.volume_min.reset();
  front.open_interest_min.reset();
  const Day last = chains_.rbegin()->first + chain_days_max;
  for (Day day = chains_.begin()->first; day <= last; ++day) {
    const auto& [dated, chain] = *std::prev(chains_.upper_bound(day));
    DaySelection selected{day - dated <= chain_days_max ? &chain : nullptr, front.held, {}};
    if (const auto lead = resolve(chain_on(selected, day), front, holidays_).chosen) front.held = lead->row.expiry;
    if (const auto found = resolve_on(selected, day).chosen) selected.name = name_of(chain, found->row);
    days_.emplace_hint(days_.end(), day, std::move(selected));
  }
}

// Returns the chain for `today`, without contracts that have reached their last trading day.
FutureChain FutureContracts::chain_on(const DaySelection& selected, Day today) const {
  FutureChain chain{underlying_, today, {}};
  if (!selected.chain) return chain;
  for (const FutureRow& row : selected.chain->rows)
    if (!ends_on(row.expiry, today)) chain.rows.push_back(row);
  return chain;
}

FutureResolution FutureContracts::resolve_on(const DaySelection& selected, Day today) const {
  FutureRule rule = rule_;
  rule.held = selected.held;
  return resolve(chain_on(selected, today), rule, holidays_);
}

Answer FutureContracts::meant(Time at) const {
  const auto day = days_.find(today(at));
  const DaySelection selected = day == days_.end() ? DaySelection{} : day->second;
  return answer_of(chain_on(selected, today(at)), at, resolve_on(selected, today(at)), text_);
}

std::optional<std::string> FutureContracts::read_at(Time at) const {
  const auto day = days_.find(today(at));
  return day == days_.end() ? std::nullopt : day->second.name;
}

bool FutureContracts::stays(std::string_view contract, Time at) const {
  if (ends(contract, at)) return false;
  const auto selected = read_at(at);
  return !selected || *selected == contract;
}

// ---- options

Answer OptionContracts::meant(Time at) const {
  OptionChain chain = chain_(at);
  std::erase_if(chain.rows, [&](const OptionRow& row) { return ends_on(row.expiry, chain.today); });
  return answer_of(chain, resolve(chain, rule_, holidays_), text_);
}

bool OptionContracts::stays(std::string_view contract, Time at) const {
  const ExpiryRule held{Cycle::any, {}, 0, rule_.expiry.roll_days};
  return !ends(contract, at) && is_meant(held, today(at), expiry_of(contract), holidays_);
}

}  // namespace tally::instruments
