// Reads and writes a broker's trading terms: the `broker` section of a backtest configuration, and the copy in the data
// directory.
#include "app/backtest/config/config_broker.hpp"

#include <algorithm>
#include <sstream>

#include "files/yaml_document.hpp"

namespace tally::backtest {

void ProductAtBroker::set_order_size_limits(const InstrumentReported& reported) {
  std::tie(quantity_min, quantity_max, notional_min, notional_max) =
      std::tie(reported.quantity_min, reported.quantity_max, reported.notional_min, reported.notional_max);
}

ProductAtBroker& BrokerSection::of(ProductId product) {
  const auto found = std::ranges::find(products, product, &ProductAtBroker::product);
  return found != products.end() ? *found : products.emplace_back(ProductAtBroker{product});
}

void read_broker_section(YamlSection section, BrokerSection& broker) {
  section.fill_optional(broker, {"products"});
  for (YamlSection& row : section.has("products") ? section.list("products") : std::vector<YamlSection>()) {
    ProductAtBroker& terms = broker.of(row.value<ProductId>("product"));
    row.fill_optional(terms, {"product"});
    row.finish();
    if (terms.quantity_min < Quantity{}) row.refuse("quantityMin", "must be at least 0");
    if (terms.notional_min < Money{}) row.refuse("notionalMin", "must be at least 0");
    if (terms.quantity_max != Quantity{} && terms.quantity_max < terms.quantity_min)
      row.refuse("quantityMax", "must be at least quantityMin, or 0 for no limit");
    if (terms.notional_max != Money{} && terms.notional_max < terms.notional_min)
      row.refuse("notionalMax", "must be at least notionalMin, or 0 for no limit");
    if (terms.fee_rate && (*terms.fee_rate < Ratio{} || *terms.fee_rate >= Ratio::whole(1)))
      row.refuse("feeRate", "must be at least 0 and below 1. Write 0.1 % as 0.001");
  }
  section.finish();
}

std::optional<BrokerSection> saved_broker_terms(const std::filesystem::path& data_directory) {
  const std::filesystem::path file = data_directory / broker_terms_file;
  if (!std::filesystem::exists(file)) return std::nullopt;
  BrokerSection broker;
  read_broker_section({file.string(), "", yaml_root(yaml_text_of(file), file.string())}, broker);
  return broker;
}

std::string broker_terms_text(const BrokerSection& broker) {
  std::ostringstream out;
  out << std::boolalpha << "# The broker's terms, for backtests and rehearsals with --data. Trading does not use this file.\n"
      << "simulated: " << broker.simulated << "\nallowShort: " << broker.allow_short << "\nallowCredit: " << broker.allow_credit
      << "\nquotes: " << broker.quotes << "\nasks: " << broker.asks << "\nproducts:\n";
  for (const ProductAtBroker& terms : broker.products)
    out << "  - {product: '" << terms.product.text() << "', quantityMin: " << terms.quantity_min.text()
        << ", quantityMax: " << terms.quantity_max.text() << ", notionalMin: " << terms.notional_min.text()
        << ", notionalMax: " << terms.notional_max.text() << ", feeRate: " << (terms.fee_rate ? terms.fee_rate->text() : "none")
        << ", sessions: " << terms.sessions << "}\n";
  return out.str();
}

}  // namespace tally::backtest
