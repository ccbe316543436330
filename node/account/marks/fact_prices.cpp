// Fetches the last close before a split, merger or spin-off (an AccountFact). Cash in lieu of fractional shares is paid at that
// price.
#include "node/account/marks/fact_prices.hpp"

#include "actors/treasury/facts/fact_booking.hpp"
#include "actors/treasury/facts/fact_validation.hpp"
#include "actors/treasury/treasury.hpp"
#include "messages/codes.hpp"
#include "node/account/marks/broker_prices.hpp"
#include "node/account/marks/past_close.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {
namespace {

constexpr std::chrono::milliseconds fact_price_timeout{5'000};
constexpr std::int64_t fact_overdue_ns = 60 * ns_per_s;

bool may_lack_close(const MarkPorts& ports, ProductId product, Time until) {
  const auto mark = ports.market.mark(product);
  const LastBar last = ports.market.last_bar(product);
  return mark && mark->at < until && until <= ports.now() && until - last.closed_at >= last.length_ns;
}

std::vector<ProductId> products_lacking_close(const MarkPorts& ports, const AccountFact& fact) {
  std::vector<ProductId> products;
  for (const ProductId product : {fact.product, fact.into})
    if (has_share_ratio(fact.kind) && may_lack_close(ports, product, fact.effective_at)) products.push_back(product);
  return products;
}

void fetch_closes_before(const MarkPorts& ports, const TreasuryState& treasury, const AccountFact& fact) {
  for (const ProductId product : products_lacking_close(ports, fact)) {
    const PastCloseQuery query{product, ports.market.mark(product).value_or(MarkCaptured{}).at, fact.effective_at};
    const QuoteReply close = find_past_close(ports.profile.venue_reach.address, ports.tape->shard(), query, fact_price_timeout);
    const auto defined = std::ranges::find(ports.profile.products, product, &ProductDefined::product);
    if (close.at != Time{} && defined != ports.profile.products.end()) {
      const MarkCaptured mark{product, close.price, "venue:bar-close", close.at, {}};
      const Price half_spread = Price::from_units(defined->tick.units() * ports.profile.venue.half_spread_ticks);
      ports.publish_price(mark, top_of_quote(mark, close, half_spread), false);
    }
    const auto market = treasury.markets.find(fact.product);
    const bool is_held = market != treasury.markets.end() && !market->second.holders.empty();
    if (close.status != QueryStatus::try_again || fact.price || !is_held) continue;
    ports.record(AlertTriggered{Code::FACT_PRICE_UNKNOWN, Severity::warning, std::string(product.text()),
                                "cannot fetch the last close before the " + fact_title(fact) + " (" + close.error +
                                    "). Fractions of a share may be settled at an older price. Check it with `tally fact show`",
                                ports.now()},
                 nullptr);
  }
}

// A broker process resends its recent corporate actions at each login, so those already booked are skipped.
void price_reported_fact(const MarkPorts& ports, const FactReported& reported) {
  if (products_lacking_close(ports, *reported.fact).empty()) return;
  ShardReading reading(ports.journal, ports.account());
  const TreasuryState& treasury = reading.state<Treasury>(ports.account());
  if (!treasury.facts.keys.find(fingerprint_of(reported.id.text()))) fetch_closes_before(ports, treasury, *reported.fact);
}

void price_scheduled_fact(const MarkPorts& ports, const DeadlineReached& deadline) {
  const bool is_fact = deadline.target.kind == EntityKind::treasury && deadline.name.starts_with(treasury_deadline::fact);
  if (!is_fact || ports.now() - deadline.at < fact_overdue_ns) return;
  ShardReading reading(ports.journal, ports.account());
  const TreasuryState& treasury = reading.state<Treasury>(ports.account());
  for (const auto& [number, record] : treasury.facts.records)
    if (record.status == FactStatus::scheduled && deadline.name.ends_with(':' + std::to_string(number)))
      fetch_closes_before(ports, treasury, record.fact);
}

}  // namespace

void fetch_fact_prices(const MarkPorts& ports, const Message& input) {
  if (!ports.venue_is_remote()) return;
  if (const auto* reported = get_if<FactReported>(&input)) price_reported_fact(ports, *reported);
  if (const auto* deadline = get_if<DeadlineReached>(&input)) price_scheduled_fact(ports, *deadline);
}

}  // namespace tally
