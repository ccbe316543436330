// Command admission. It validates a command and completes it, which means filling in the fields that the entity handling it
// cannot know. A fact is a corporate action or a payment that is not a trade.
#include "node/account/admission/admit.hpp"

#include <algorithm>

#include "actors/netting_book/correction.hpp"
#include "actors/reconciliation/reconciliation.hpp"
#include "actors/risk_authority/risk_authority.hpp"
#include "actors/rules/price_jump.hpp"
#include "actors/treasury/facts/fact_questions.hpp"
#include "actors/treasury/treasury.hpp"
#include "messages/codes.hpp"
#include "messages/foreign_trade.hpp"
#include "node/account/admission/complete_command.hpp"
#include "node/account/admission/entry_window.hpp"
#include "node/account/admission/fact_holders.hpp"
#include "node/account/admission/opaque_keys.hpp"
#include "node/account/admission/opening_comparison.hpp"
#include "node/account/admission/recorded_fill.hpp"
#include "node/account/admission/withdrawal_guard.hpp"
#include "node/core/command_intake.hpp"
#include "node/core/market_view.hpp"

namespace tally {
namespace {

constexpr std::size_t products_listed_bytes = 200;

std::vector<ProductId> products_named_in(const Message& command) {
  if (const auto* add = get_if<AddSubscription>(&command)) return {add->product};
  if (const auto* group = get_if<AddGroup>(&command)) return group->products;
  if (const auto* group = get_if<ChangeGroup>(&command)) return group->products;
  return {};
}

// Returns an error, or an empty string if the command passes. So does the next function.
std::string check_command_without_journal(const Message& command, const AdmissionContext& context) {
  if (!is_command(command)) return std::string(text_of(Code::NOT_A_COMMAND));
  if (const std::string field = too_long_text_in(command); !field.empty())
    return "TEXT_TOO_LONG: " + field + " is longer than " + std::to_string(command_text_max) + " bytes";
  if (context.products.empty()) return "";
  for (const ProductId named : products_named_in(command)) {
    if (std::ranges::find(context.products, named, &ProductDefined::product) != context.products.end()) continue;
    std::string product_list;
    for (const ProductDefined& product : context.products)
      if (product_list.size() < products_listed_bytes)
        product_list += (product_list.empty() ? "" : ", ") + std::string(product.product.text());
    return "PRODUCT_UNKNOWN: this account has no product '" + std::string(named.text()) + "'. Its products are " + product_list;
  }
  return "";
}

std::string check_command_against_state(Message& command, AdmissionContext& context) {
  if (!context.journal) return "";
  if (auto* correction = get_if<CorrectFill>(&command)) {
    if (!complete_correction(*correction, *context.journal, context.account))
      return "FILL_UNKNOWN: the account has no such fill. See tally table exec_report_history";
    note_uncorrected_part(*correction, context);
  }
  if (std::string why = refusal_by_stopped_entity(command, context); !why.empty()) return why;
  if (std::string why = check_balance_import(command, context); !why.empty()) return why;
  return refusal_by_valuation(command, context);
}

// Whether a split is dated now, while the product is trading and neither its price nor the broker's position shows one. An old
// price proves nothing, because a split that is booked before the open precedes its price.
bool is_unsupported_split(const AccountFact& split, AdmissionContext& context) {
  constexpr std::int64_t price_age_ns_max = 15 * 60 * ns_per_s, jump_age_ns_max = 7 * ns_per_day;
  if (split.kind != FactKind::split || split.effective_at != context.now) return false;
  const TreasuryState& treasury = context.reading().state<Treasury>(context.account);
  const auto held = treasury.markets.find(split.product);
  const auto mark = context.market->mark(split.product);
  if (held == treasury.markets.end() || held->second.open == 0 || !mark || context.now - mark->at > price_age_ns_max)
    return false;
  const HeldMarket& market = held->second;
  const auto jumps = [&](Price from, Price to) { return is_price_jump(from, to, treasury.price_jump_factor); };
  const bool has_jumped = jumps(market.price.value_or(mark->price), mark->price) ||
                          (market.last_jump && context.now - market.last_jump->at <= jump_age_ns_max);
  const bool has_drift = std::ranges::any_of(treasury.drifts, [&](const auto& drift) {
    return drift.second.kind == DriftKind::position && drift.second.product == split.product;
  });
  return !has_jumped && !has_drift && jumps(Price::from_units(split.new_shares), Price::from_units(split.old_shares)) &&
         context.reading().state<RiskAuthority>(context.account).prices.live;
}

void add_fact_warnings(const BookFact& command, AdmissionContext& context) {
  const AccountFact& fact = *command.fact;
  if (!context.journal || !context.market || !has_plausibility_checks(fact.kind)) return;
  const TreasuryState& treasury = context.reading().state<Treasury>(context.account);
  std::ranges::move(plausibility_warnings_for(treasury, fact, context.market->mark(fact.product), command.holders),
                    std::back_inserter(context.notes));
  if (is_unsupported_split(fact, context))
    context.notes.push_back("the split is dated now, but neither the price of " + std::string(fact.product.text()) +
                            " nor the broker's position shows one. Check the product, and give the split's ex-date");
}

void add_price_warning(const ResolveDrift& command, AdmissionContext& context) {
  if (!context.journal || !command.price) return;
  const TreasuryState& books = context.reading().state<Treasury>(context.account);
  const auto drift = books.drifts.find(command.drift);
  const auto market = drift == books.drifts.end() ? books.markets.end() : books.markets.find(drift->second.product);
  if (market == books.markets.end()) return;
  const std::optional<Price> mark = market->second.price;
  if (mark && is_price_jump(*mark, *command.price, Ratio::whole(2)))
    context.notes.push_back("the price of " + command.price->text() + " is far from the last mark price of " + mark->text() +
                            ". Check it for a typing error");
}

// A broker process reports a trade's fee as a fact or as a drift, depending on its version and on what it knows of the trade.
// Each form has its own index of ids, so after a failover the same fee could otherwise be booked in both. Reading the state is
// slow, so the fee of a known fill is not checked.
bool is_fee_recorded_in_other_form(const Message& report, AdmissionContext& context) {
  if (const auto* fact = get_if<FactReported>(&report))
    return (fact->fact->kind == FactKind::broker_fee || fact->fact->kind == FactKind::account_charge) &&
           fact->fact->trade.empty() &&
           context.reading().state<Reconciliation>(context.account).facts.find({{}, IdempotencyKey(fact->id.text())});
  const auto* drift = get_if<VenueFactReported>(&report);
  return drift && drift->cause.starts_with(foreign_fee_cause) &&
         context.reading().state<Treasury>(context.account).facts.keys.find(fingerprint_of(drift->execution.text()));
}

}  // namespace

ShardReading& AdmissionContext::reading() {
  if (!entities) {
    built = std::make_shared<ShardReading>(*journal, account);
    entities = built.get();
  }
  return *entities;
}

Offset AdmissionContext::history_end() {
  if (end == 0) end = journal->end(account);
  return end;
}

boundary::Context AdmissionContext::boundary_context() {
  boundary::Context checks{products, machine, AccountId(account)};
  if (market)
    checks.last = [this](ProductId product) {
      const auto mark = market->mark(product);
      const auto top = market->top(product);
      if (top && top->state == BookState::two_sided && (!mark || mark->at < top->at)) return std::optional(top->mid);
      return mark ? std::optional(mark->price) : std::nullopt;
    };
  if (!journal) return checks;
  checks.held = [this](ProductId product) {
    const auto& positions_by_product = reading().state<Reconciliation>(account).positions;
    const auto held = positions_by_product.find(product);
    return held == positions_by_product.end() ? Quantity{} : held->second.ours;
  };
  checks.drifted = [this](std::uint64_t number) {
    const auto& drifts = reading().state<Reconciliation>(account).drifts;
    const auto drift = drifts.find(number);
    return drift == drifts.end() ? ProductId{} : drift->second.product;
  };
  return checks;
}

std::optional<AdmissionRefusal> admit(Message& command, AdmissionContext& context) {
  auto* fact = get_if<BookFact>(&command);
  if (fact) *fact = BookFact{fact->key, fact->by, fact->fact};
  make_keys_opaque(command);
  if (context.minimum_unit) write_minimum_unit(command, *context.minimum_unit);
  if (context.entry_expiry_ns) write_entry_window(command, context.now, *context.entry_expiry_ns);
  if (std::string why = check_command_without_journal(command, context); !why.empty()) return AdmissionRefusal{std::move(why)};
  if (context.fetch_prices) context.fetch_prices(command);
  if (std::string why = check_command_against_state(command, context); !why.empty()) return AdmissionRefusal{std::move(why)};
  if (const auto why = boundary::refusal(command, context.boundary_context()))
    return AdmissionRefusal{why->text(), std::string(why->rule.text())};

  if (context.journal) complete_command(command, context);
  if (fact) complete_fact(*fact, context);
  if (fact) add_fact_warnings(*fact, context);
  if (const auto* assignment = get_if<ResolveDrift>(&command)) add_price_warning(*assignment, context);
  return std::nullopt;
}

bool admit_report(Message& report, AdmissionContext& context) {
  if (context.journal && is_fee_recorded_in_other_form(report, context)) return false;
  if (const auto* reported = get_if<FactReported>(&report)) {
    BookFact command{IdempotencyKey(reported->id.text()), venue_as_operator, reported->fact, {}, true};
    complete_fact(command, context);
    report = std::move(command);
  } else if (const auto* revision = get_if<TradeRevisionReported>(&report)) {
    std::optional<CorrectFill> correction = correction_of(*revision, *context.journal, context.account);
    if (!correction) return false;
    note_uncorrected_part(*correction, context);
    report = *std::move(correction);
    if (context.minimum_unit) write_minimum_unit(report, *context.minimum_unit);
  }
  return true;
}

void note_history_read(Message& command, const AdmissionContext& context) {
  if (auto* fact = get_if<BookFact>(&command)) fact->read_through = context.end;
}

void readmit(Message& command, AdmissionContext& context) {
  auto* fact = get_if<BookFact>(&command);
  if (!fact || fact->read_through == 0) return;
  if (has_past_changed(*fact, context)) complete_fact(*fact, context);
  fact->read_through = 0;
}

}  // namespace tally
