// Reads a brokerage account's cash, holdings and trading rules for `tally init`. It changes nothing at the broker.
#include "app/setup/broker_survey.hpp"

#include <boost/json.hpp>

#include "app/exit_code.hpp"
#include "app/setup/builtin_binance.hpp"
#include "node/core/failure.hpp"
#include "node/broker/external/adapter_link.hpp"
#include "node/broker/external/report_translation.hpp"

namespace tally {
namespace {

void survey_instruments(AdapterLink& link, SymbolTable& symbols, BrokerSurvey& survey) {
  const auto listed = link.call("instruments");
  for (const auto row : adapter_wire::WireObject(listed).objects("instruments")) {
    const adapter_wire::WireInstrument instrument = adapter_wire::read_instrument(row);
    symbols.update(instrument);
    const SymbolTable::Row* configured = symbols.find(instrument.symbol);
    if (!configured) continue;
    backtest::ProductAtBroker& terms = survey.terms.of(configured->product);
    terms.set_order_size_limits(instrument.rules);
    terms.sessions = instrument.next_change.has_value();
    survey.has_delayed_quotes |= row.flag_or("delayed_quotes", false);
    if (row.has("fee_rate")) terms.fee_rate = std::max(row.decimal<Ratio>("fee_rate"), Ratio{});
  }
  for (const SymbolTable::Row& row : symbols.rows()) {
    if (!row.instrument) throw BadRequest("--product: the broker does not list '" + row.symbol + "'. Use the broker's symbol");
    if (symbols.currency_of(row) != symbols.currency())
      throw BadRequest("--product: " + row.symbol + " is not quoted in " + symbols.currency() +
                       ". Add foreign products to the profile later (see docs/accounting.md)");
  }
}

bool has_ask_quote(AdapterLink& link, const std::string& symbol) try {
  const auto quote = link.call("quote", {{"symbol", symbol}});
  return adapter_wire::WireObject(quote).has("ask");
} catch (const AdapterError&) {
  return false;  // a closed market may have no quote
}

void survey_holdings(AdapterLink& link, const SymbolTable& symbols, bool has_quotes, BrokerSurvey& survey) {
  const auto response = link.call("account");
  const adapter_wire::WireAccount account = adapter_wire::read_account(adapter_wire::WireObject(response));
  survey.cash = account.balance(symbols.currency());
  for (const VenueBalance& balance : account.balances)  // a spot exchange lists its other coins as balances
    if (balance.currency != symbols.currency() && balance.amount != Money{}) survey.other_holdings.push_back(balance.currency);
  for (const adapter_wire::WirePosition& position : account.positions) {
    if (position.quantity == Quantity{}) continue;
    const SymbolTable::Row* row = symbols.find(position.symbol);
    if (!row) {
      survey.other_holdings.push_back(position.symbol);
      continue;
    }
    SurveyedHolding& holding = survey.holdings[row->product] = {position.quantity, position.mark_price, position.entry_price};
    if (!holding.price && has_quotes) {
      const auto quote = link.call("quote", {{"symbol", position.symbol}});
      holding.price = adapter_wire::WireObject(quote).decimal<Price>("price");
    }
    const Multiplier multiplier = Multiplier::of(row->instrument->multiplier.value_or(Ratio::whole(1)));
    if (row->instrument->margin_rate && holding.price && holding.entry_price)  // opening cash includes the unrealized P&L
      survey.cash += notional(*holding.price - *holding.entry_price, holding.quantity, multiplier);
  }
}

[[noreturn]] void fail_survey(const BrokerConfig& config, const std::exception& error) {
  throw Failure("cannot read the account at " + std::string(config.venue.text()) + ": " + error.what() +
                ". Check the connection, the keys and the products");
}

BrokerSurvey survey_external_broker(const BrokerConfig& config) try {
  const ExternalSettings settings = read_external_settings(config);
  AdapterLink link(settings);
  const adapter_wire::AdapterCapabilities capabilities = link.initialize("check");
  link.call("connect");
  const VenueTraits traits = traits_of(config, capabilities.traits);
  BrokerSurvey survey{traits.simulated};
  survey.terms = {traits.simulated, traits.allows_short, traits.allows_credit, capabilities.quotes};
  SymbolTable symbols(config.products, settings.currency);
  survey_instruments(link, symbols, survey);
  survey_holdings(link, symbols, capabilities.quotes, survey);
  survey.terms.asks = capabilities.quotes && has_ask_quote(link, config.products.front().symbol);
  return survey;
} catch (const AdapterError& error) {
  if (error.code == AdapterError::Code::rate_limited)
    throw CommandFailed(exit_failed, std::string("the broker limits its requests: ") + error.what() + ". Try again later");
  fail_survey(config, error);
}

}  // namespace

BrokerSurvey survey_broker(const BrokerConfig& config) {
  if (config.broker == "external") return survey_external_broker(config);
  try {
    return survey_builtin_binance(config);
  } catch (const std::exception& error) {
    fail_survey(config, error);
  }
}

}  // namespace tally
