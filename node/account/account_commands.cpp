// The part of AccountNode that validates commands and venue reports before they are journaled (admission). The rules are in
// node/account/admission.
#include "actors/rules/payments/unattended_withdrawals.hpp"
#include "messages/codes.hpp"
#include "node/account/account_node.hpp"
#include "node/account/plan_obstacles.hpp"
#include "node/account/source_directions.hpp"
#include "node/account/typo_warnings.hpp"
#include "node/account/venue_guard.hpp"
#include "node/account/admission/admit.hpp"
#include "node/core/fresh_key.hpp"
#include "node/storage/users/provider_sources.hpp"
#include "node/strategies/strategy_runner.hpp"
#include "node/venue/clock_poller.hpp"

namespace tally {

AdmissionContext AccountNode::admission() const {
  return {.journal = journal_.get(),
          .account = account(),
          .now = time_->now(),
          .minimum_unit = profile_.account.minimum_unit,
          .products = profile_.products,
          .market = &market_,
          .machine = wall_clock(),
          .entry_expiry_ns = profile_.entry_expiry_ns};
}

BindingsByStrategy AccountNode::strategy_bindings() const {
  BindingsByStrategy bindings;
  const auto names = strategies_ ? strategies_->names() : std::vector<SignalSourceId>();
  for (std::size_t i = 0; i < names.size(); ++i) bindings[names[i]] = profile_.strategies.at(i).bind;
  return bindings;
}

void AccountNode::add_configured_sources() try {
  for (const auto& strategy : strategy_bindings()) sources_.add({strategy.first});
  if (!profile_.host_directory.empty())
    sources_.add(provider_sources(UserDirectory(UserLog(DataDirectory{profile_.host_directory}).read()), account().text()));
} catch (const std::runtime_error&) {
  return;  // the status reports users that cannot be read
}

void AccountNode::command(Message message, const std::string& producer, Node::Done done) {
  if (std::holds_alternative<ClosePeriod>(message) && live_marks_ && clock_status().verdict == ClockVerdict::checking)
    return done({false, "NOT_YET: the node is checking its clock, so no period can end. Try again in 30 seconds", 0, {}});
  if (auto* withdrawal = get_if<WithdrawFunds>(&message);
      withdrawal && !is_own_withdrawal(*withdrawal) && !is_left_unattended(*withdrawal)) {
    std::lock_guard lock(outlook_mutex_);
    if (!outlook_.tracks_transfers) withdrawal->by = {};  // only a transfer policy needs the requesting operator
  }
  AdmissionContext context = admission();
  context.names = &subscription_names_;
  context.fetch_prices = [this](const Message& input) { fetch_prices_for(input); };
  context.venue = [this] {
    return VenueCondition{link_->tells_prices(), unpriced_products(), venue_guard_->withdrawal_refusal(),
                          venue_is_remote() && !profile_.service.simulated_broker};
  };
  if (auto refused = tally::admit(message, context)) return done(refused_with(refused->code, std::move(refused->text)));
  const auto* set_plan = get_if<SetPlan>(&message);
  if (set_plan) add_configured_sources();
  if (std::string why = refusal_of_plan_sources(message, sources_, context); !why.empty())
    return done(refused_with("", std::move(why)));
  if (set_plan && set_plan->action != PlanAction::remove)
    for (const PlanObstacle& obstacle : plan_obstacles(context.reading(), account(), set_plan->plan, strategy_bindings()))
      context.notes.push_back("Warning: " + obstacle.text + ". " + obstacle.remedy.terminal);
  note_history_read(message, context);
  std::ranges::move(unknown_source_notes(message, sources_), std::back_inserter(context.notes));
  if (!context.notes.empty())
    done = [respond = std::move(done), notes = std::move(context.notes)](Outcome outcome) {
      outcome.notes.insert(outcome.notes.end(), notes.rbegin(), notes.rend());
      respond(outcome);
    };
  if (auto move = move_before_late_entry(message, *journal_, account())) node_->submit(account(), {*std::move(move)}, producer);
  std::vector<Message> messages;
  messages.push_back(std::move(message));
  node_->submit(account(), std::move(messages), producer, std::move(done));
}

// Returns the context for input validation. It is needed for every price, so its expensive parts are built lazily. Validating a
// product's first price rebuilds the positions from the journal. Share one context among all prices of the same instant.
boundary::Context AccountNode::ground() const {
  return {profile_.products, latest_possible_time(), profile_.account.account,
          [this](ProductId product) { return admission().boundary_context().last(product); },
          [this, built = std::shared_ptr<AdmissionContext>()](ProductId product) mutable {
            if (!built) built = std::make_shared<AdmissionContext>(admission());
            return built->boundary_context().held(product);
          }};
}

// Validates a venue report. An invalid report triggers a reconciliation, to establish the venue's actual holdings.
bool AccountNode::admit(Message& report) {
  if (clock_poller_ && std::holds_alternative<VenueStateReported>(report)) clock_poller_->sync_if_unverified();
  const boundary::ValidationResult validation = boundary::validate(report, ground(), time_->now());
  for (const boundary::Refusal& refusal : validation.refused) refuse(refusal);
  if (!validation.goes_on) {
    if (refusals_.may_ask(wall_clock()))
      node_->submit(account(), {RequestReconciliation{fresh_key(), "impossible report"}}, name_);
    return false;
  }
  fetch_prices_for(report);
  if (std::holds_alternative<TradeRevisionReported>(report)) return admit_revision(report);
  if (!std::holds_alternative<FactReported>(report) && !std::holds_alternative<VenueFactReported>(report)) return true;
  AdmissionContext context = admission();
  if (!admit_report(report, context)) return false;
  if (std::holds_alternative<VenueFactReported>(report)) return true;
  note_history_read(report, context);
  return true;
}

bool AccountNode::admit_revision(Message& report) {
  const TradeRevisionReported revision = std::get<TradeRevisionReported>(report);
  const auto alert = [&](Code rule, Severity severity, const std::string& text) {
    node_->submit(account(), {AlertTriggered{rule, severity, std::string(revision.execution.text()), text, time_->now()}}, name_);
  };
  AdmissionContext context = admission();
  if (!admit_report(report, context)) {
    if (!refusals_.is_first(revision.revision)) return false;
    alert(Code::FILL_UNKNOWN, Severity::critical,
          "the venue revised a trade that matches no fill of this account: " + revision.text);
    node_->submit(account(), {RequestReconciliation{fresh_key(), "the venue revised an unknown trade"}}, name_);
    return false;
  }
  for (const std::string& note : context.notes) alert(Code::CORRECTED_IN_PART, Severity::warning, note);
  // Validated again, because the product is known only from the matched fill.
  const auto why = boundary::refusal(report, context.boundary_context());
  if (why) refuse(*why);
  return !why;
}

}  // namespace tally
