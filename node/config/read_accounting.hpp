// Readers of the accounting settings that profiles and backtest configurations share (docs/configuration.md#accounting).
// Every key is optional. All of them throw ProfileError.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "files/yaml_section.hpp"
#include "messages/instructions.hpp"
#include "messages/transfers.hpp"
#include "messages/venue.hpp"

namespace tally {

struct CurrencySetting {
  ProductId rate;         // the product whose price is the exchange rate
  bool inverted = false;  // the price is in this currency per unit of the account's currency
  Money minimum_unit = one_cent;
};
using CurrencySettings = std::map<std::string, CurrencySetting>;

// Reads `multiplier`, which may be a fraction. The product's lot must be set.
void read_multiplier(YamlSection& section, ProductDefined& product);

// Reads perContract and fraction.
MarginTerms read_margin(YamlSection section);

// Reads multiplier, currency, baseCurrency, margin, contract, borrowRate and isin. The product's lot must be set.
void read_product_terms(YamlSection& section, ProductDefined& product);

// Reads the top-level key `currencies`.
CurrencySettings read_currencies(YamlSection& top);

// Call it once all products are read. It checks their references to each other, clears a currency that is the account's, and
// gives each foreign product its rate product, minimum unit and conversion pair. A currency that has a pair product needs no
// setting. Errors name `key` of `top`.
void link_products(const YamlSection& top, std::string_view key, const std::string& account_currency,
                   const CurrencySettings& currencies, std::vector<ProductDefined>& products);

// Reads timeZone, rateAgeMsMax, valuationAgeMsMax, awaitPostings and chargesTo.
void read_accounting_keys(YamlSection& section, AccountConfigured& account);

// Reads the top-level key `interest`, a list with one item per currency.
void read_interest(YamlSection& top, AccountConfigured& account);

// Reads perUnit, perOrderMin and perOrderShareMax.
void read_commission(YamlSection& section, VenueConfigured& venue);

// Reads the top-level key `fees`. The result is empty if the key is missing.
std::vector<FeeTerms> read_fees(YamlSection& top);

// Reads the section `protection` as a command without an idempotency key. `by` is required unless `default_by` is set.
SetInstructions read_protection(YamlSection& top, OperatorId default_by = {});

// Reads the top-level key `transfers`.
std::optional<TransferPolicy> read_transfer_policy(YamlSection& top);

// Convert between FeeTerms::period_months and "month", "quarter", "half-year", "year" or "manual".
std::optional<std::int64_t> fee_period_named(std::string_view name);
std::string fee_period_name(std::int64_t months);

}  // namespace tally
