// Parses the accounting settings of a YAML configuration: product terms, currencies, interest, fees, protection and transfers.
#include "node/config/read_accounting.hpp"

#include <algorithm>
#include <array>

#include "actors/treasury/protection/instructions.hpp"
#include "files/time_text.hpp"
#include "market/calendar/zone.hpp"

namespace tally {
namespace {

constexpr std::int64_t age_setting_ms_max = 3'650 * (ns_per_day / ns_per_ms);
constexpr std::array<std::pair<std::string_view, std::int64_t>, 5> fee_periods{
    {{"month", 1}, {"quarter", 3}, {"half-year", 6}, {"year", 12}, {"manual", 0}}};

// Catches a percentage that was written where a fraction belongs.
Ratio read_fraction(YamlSection& section, std::string_view key, Ratio least = {}, Ratio most = Ratio::whole(1)) {
  if (!section.has(key)) return {};
  const auto value = section.value<Ratio>(key);
  if (value < least || value > most)
    section.refuse(key, "must be a fraction from " + least.text() + " to " + most.text() + ". Write 0.02 for 2 %");
  return value;
}

Money read_amount_setting(YamlSection& section, std::string_view key) {
  const Money value = section.has(key) ? section.value<Money>(key) : Money{};
  if (value < Money{}) section.refuse(key, "must be at least 0");
  return value;
}

void read_age_setting(YamlSection& section, std::string_view key, std::int64_t& ms) {
  section.optional(key, ms);
  if (ms < 1 || ms > age_setting_ms_max) section.refuse(key, "must be from 1 to " + std::to_string(age_setting_ms_max));
}

// A date alone means the end of that day in UTC.
Time read_expiry(YamlSection& section) {
  const auto text = section.value<std::string>("expires");
  try {
    return text.size() == 10 ? time_of_iso(text + "T00:00:00Z") + ns_per_day : time_of_iso(text);
  } catch (const TimeError&) {
    section.refuse("expires", "'" + text + "' is not a date such as 2026-03-20 or a time such as 2026-03-20T20:00:00Z");
  }
}

ContractTerms read_contract_terms(YamlSection section) {
  ContractTerms contract;
  contract.kind = section.value<ContractKind>("kind");
  contract.expires_at = read_expiry(section);
  if (contract.kind != ContractKind::future) {
    contract.underlying = section.value<ProductId>("underlying");
    contract.strike = section.value<Price>("strike");
    section.optional("cashSettled", contract.cash_settled);
    if (contract.strike <= Price{}) section.refuse("strike", "must be greater than zero");
  }
  section.finish();
  return contract;
}

// Returns the problem with a product's currency or underlying, or an empty string if there is none.
std::string product_link_problem(const ProductDefined& product, const std::string& account_currency,
                                 const std::vector<ProductDefined>& products) {
  if (!product.base_currency.empty()) {
    if (!product.currency.empty() || product.base_currency == account_currency)
      return "is a currency pair, so it must be the price of a foreign baseCurrency in " + account_currency;
    if (multiplier_of(product) != Multiplier(1) || product.margin || product.contract)
      return "is a currency pair, so it must have multiplier 1 and no margin or contract";
  }
  if (!product.contract || product.contract->underlying.empty()) return "";
  const auto underlying = std::ranges::find(products, product.contract->underlying, &ProductDefined::product);
  if (underlying == products.end() || underlying->product == product.product)
    return "has the underlying '" + std::string(product.contract->underlying.text()) + "', which must be another product";
  return underlying->currency == product.currency ? "" : "must have the currency of its underlying";
}

// Returns false if the product's currency has no source for its exchange rate.
bool link_currency(ProductDefined& product, const CurrencySettings& currencies, const std::vector<ProductDefined>& products) {
  const auto pair = std::ranges::find(products, product.currency, &ProductDefined::base_currency);
  const auto setting = currencies.find(product.currency);
  const CurrencySetting currency = setting == currencies.end() ? CurrencySetting{} : setting->second;
  product.minimum_unit = currency.minimum_unit;
  product.rate_product = currency.rate;
  product.rate_inverted = currency.inverted;
  if (pair == products.end()) return !currency.rate.empty();
  product.conversion_pair = pair->product;
  product.conversion_lot = pair->lot;
  if (currency.rate.empty()) product.rate_product = pair->product;
  return true;
}

void read_fee_item(YamlSection& section, std::vector<FeeTerms>& all) {
  FeeTerms terms;
  terms.recipient = section.value<InvestorId>("to");
  section.optional("investor", terms.investor);
  if (section.has("period")) {
    const auto months = fee_period_named(section.value<std::string>("period"));
    if (!months) section.refuse("period", "must be month, quarter, half-year, year or manual");
    terms.period_months = *months;
  }
  const std::size_t before = all.size();
  for (const auto& [key, kind] : {std::pair{"management", FactKind::management_fee},
                                  {"performance", FactKind::performance_fee},
                                  {"providerShare", FactKind::provider_share}}) {
    if (!section.has(key)) continue;
    terms.kind = kind;
    terms.rate = read_fraction(section, key);
    if (kind == FactKind::provider_share) terms.source = section.value<SignalSourceId>("source");
    all.push_back(terms);
    if (kind != FactKind::performance_fee || !section.has("hurdle")) continue;
    if (const Ratio hurdle = read_fraction(section, "hurdle"); hurdle != Ratio{}) all.back().hurdle = hurdle;
  }
  if (section.has("hurdle") && !section.has("performance")) section.refuse("hurdle", "needs a performance fee in the same item");
  section.finish();
  if (all.size() == before) section.refuse("to", "needs a rate: management, performance or providerShare");
}

}  // namespace

void read_multiplier(YamlSection& section, ProductDefined& product) {
  if (!section.has("multiplier")) return;
  const bool is_fraction = section.value<std::string>("multiplier").find('.') != std::string::npos;
  const Multiplier multiplier =
      is_fraction ? Multiplier::of(section.value<Ratio>("multiplier")) : Multiplier(section.value<std::int64_t>("multiplier"));
  if (!multiplier.is_positive()) section.refuse("multiplier", "must be at least 1, or a positive fraction such as 0.1");
  if (!multiplier.is_whole() &&
      product.lot.units() % Multiplier::ratio_one * multiplier.fraction.units() % Multiplier::ratio_one != 0)
    section.refuse("multiplier", "times the lot must not have more than nine decimals");
  set_multiplier(product, multiplier);
}

MarginTerms read_margin(YamlSection section) {
  const MarginTerms margin{read_amount_setting(section, "perContract"), read_fraction(section, "fraction")};
  section.finish();
  return margin;
}

void read_product_terms(YamlSection& section, ProductDefined& product) {
  read_multiplier(section, product);
  section.optional("currency", product.currency);
  section.optional("baseCurrency", product.base_currency);
  section.optional("isin", product.isin);
  if (section.has("inverse") && section.value<bool>("inverse"))
    section.refuse("inverse", "is not supported, because the value of an inverse contract is not linear in its price");
  if (section.has("margin")) product.margin = read_margin(section.section("margin"));
  if (section.has("contract")) product.contract = read_contract_terms(section.section("contract"));
  if (section.has("borrowRate")) product.borrow_rate = read_fraction(section, "borrowRate", {}, Ratio::whole(10));
}

CurrencySettings read_currencies(YamlSection& top) {
  CurrencySettings currencies;
  if (!top.has("currencies")) return currencies;
  YamlSection listed = top.section("currencies");
  for (const std::string& name : listed.keys()) {
    YamlSection section = listed.section(name);
    CurrencySetting& currency = currencies[name];
    section.optional("rate", currency.rate);
    section.optional("inverted", currency.inverted);
    section.optional("minimumUnit", currency.minimum_unit);
    section.finish();
    if (currency.inverted && currency.rate.empty()) section.refuse("inverted", "requires rate");
    if (currency.minimum_unit <= Money{}) section.refuse("minimumUnit", "must be greater than zero");
  }
  return currencies;
}

void link_products(const YamlSection& top, std::string_view key, const std::string& account_currency,
                   const CurrencySettings& currencies, std::vector<ProductDefined>& products) {
  for (const auto& [name, currency] : currencies) {
    if (name == account_currency) top.refuse("currencies", "must not list " + name + ", which is the account's currency");
    if (!currency.rate.empty() && std::ranges::find(products, currency.rate, &ProductDefined::product) == products.end())
      top.refuse("currencies",
                 "takes the rate of " + name + " from '" + std::string(currency.rate.text()) + "', which is not a product");
  }
  for (ProductDefined& product : products)
    if (product.currency == account_currency) product.currency.clear();
  for (ProductDefined& product : products) {
    const std::string name = "has '" + std::string(product.product.text()) + "', which ";
    if (const std::string problem = product_link_problem(product, account_currency, products); !problem.empty())
      top.refuse(key, name + problem);
    if (!product.currency.empty() && !link_currency(product, currencies, products))
      top.refuse(key, name + "is quoted in " + product.currency + ", but nothing gives its exchange rate. Add a product with " +
                          "baseCurrency: " + product.currency + ", or set currencies." + product.currency + ".rate");
  }
}

void read_accounting_keys(YamlSection& section, AccountConfigured& account) {
  read_age_setting(section, "rateAgeMsMax", account.rate_age_ms_max);
  read_age_setting(section, "valuationAgeMsMax", account.mark_age_ms_max);
  section.optional("awaitPostings", account.awaits_postings);
  section.optional("chargesTo", account.charges_to);
  section.optional("timeZone", account.time_zone);
  if (account.charges_to && account.charges_to->empty()) section.refuse("chargesTo", "must be an investor's name, or none");
  try {
    if (!account.time_zone.empty()) account.time_zone = Zone(account.time_zone).name();
  } catch (const ZoneError& error) {
    section.refuse("timeZone", error.what());
  }
}

void read_interest(YamlSection& top, AccountConfigured& account) {
  if (!top.has("interest")) return;
  for (YamlSection& section : top.list("interest")) {
    InterestTerms terms;
    section.optional("currency", terms.currency);
    if (terms.currency == account.currency) terms.currency.clear();
    terms.credit_rate = read_fraction(section, "creditRate", -Ratio::whole(1));
    terms.debit_rate = read_fraction(section, "debitRate");
    terms.threshold = read_amount_setting(section, "threshold");
    section.optional("daysPerYear", terms.days_per_year);
    section.finish();
    if (terms.days_per_year != 360 && terms.days_per_year != 365) section.refuse("daysPerYear", "must be 360 or 365");
    if (std::ranges::find(account.interest, terms.currency, &InterestTerms::currency) != account.interest.end())
      top.refuse("interest", "lists a currency twice");
    account.interest.push_back(std::move(terms));
  }
}

void read_commission(YamlSection& section, VenueConfigured& venue) {
  venue.per_unit = read_amount_setting(section, "perUnit");
  venue.per_order_min = read_amount_setting(section, "perOrderMin");
  venue.per_order_share_max = read_fraction(section, "perOrderShareMax");
}

std::vector<FeeTerms> read_fees(YamlSection& top) {
  std::vector<FeeTerms> terms;
  if (!top.has("fees")) return terms;
  if (top.is_section("fees")) {
    YamlSection section = top.section("fees");
    read_fee_item(section, terms);
    return terms;
  }
  for (YamlSection& section : top.list("fees")) read_fee_item(section, terms);
  if (terms.size() > fee_terms_per_command_max)
    top.refuse("fees",
               "must have at most " + std::to_string(fee_terms_per_command_max) + " rates. Set more with `tally fee set`");
  return terms;
}

SetInstructions read_protection(YamlSection& top, OperatorId default_by) {
  YamlSection section = top.section("protection");
  SetInstructions command{{}, default_by};
  section.optional("by", command.by);
  section.optional("closeOut", command.close_out);
  section.optional("closeOutLevel", command.close_out_level);
  section.optional("warningLevel", command.warning_level);
  YamlSection stops = section.optional_section("stops");
  for (const std::string& name : stops.keys()) try {
      command.stops.push_back({SignalSourceId(name), stops.value<Ratio>(name)});
      if (command.stops.back().multiple <= Ratio{}) stops.refuse(name, "must be above 0. To turn the stop off, remove the key");
    } catch (const NameError& error) {
      stops.refuse(name, error.what());
    }
  section.finish();
  if (command.by.empty()) top.refuse("protection", "must name the operator who gives these instructions. Add `by: NAME`");
  if (const std::string error = instruction_error(with_change({}, command)); !error.empty())
    top.refuse("protection", "is invalid: " + error);
  return command;
}

std::optional<TransferPolicy> read_transfer_policy(YamlSection& top) {
  if (!top.has("transfers")) return std::nullopt;
  YamlSection section = top.section("transfers");
  TransferPolicy policy{true};
  section.optional("enabled", policy.enabled);
  section.optional("approvalAbove", policy.approval_above);
  section.optional("approvalExpiryMs", policy.approval_expiry_ms);
  section.finish();
  return policy;
}

std::optional<std::int64_t> fee_period_named(std::string_view name) {
  for (const auto& [word, months] : fee_periods)
    if (word == name) return months;
  return std::nullopt;
}

std::string fee_period_name(std::int64_t months) {
  for (const auto& [word, length] : fee_periods)
    if (length == months) return std::string(word);
  return std::to_string(months) + " months";
}

}  // namespace tally
