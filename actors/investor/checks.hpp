// Validation that the investor's commands share. Each judge_ function returns the first reason to deny, or an empty Denial.
#pragma once

#include "actors/investor/investor.hpp"
#include "actors/rules/term_checks.hpp"
#include "messages/codes.hpp"

namespace tally::investor_checks {

using State = Investor::State;
using Content = Investor::Content;
using Outlet = Out<Investor::Events>;

void deny(const IdempotencyKey& key, Denial denial, Outlet& out);

// Whether the key was used before. A retry changes nothing, and other content under the same key is denied here.
bool repeats(const State& state, const IdempotencyKey& key, const Content& content, Outlet& out);

// A holding's negative equity, as a positive amount. The investor's free cash must cover it.
Money debt_of(const State& state, const Investor::Holding& holding);
Money total_debt(const State& state);

// The equity that a subscription lacks for delivered shares, which bypass position sizing. The investor's free cash must cover
// this amount. For exercised calls it is the unpaid strike.
Money unfunded_delivery(const State& state, const Investor::Holding& holding);
Money unfunded_deliveries(const State& state);

// The free cash that can go to subscriptions. It excludes group pools, payables and unfunded deliveries.
Money allottable(const State& state);

Denial check_debt_coverage(const State& state, SubscriptionId target, Money amount);
Denial judge_allotment(const State& state, SubscriptionId target, Money amount, const Moment& moment);
Denial judge_loss_limit(const std::optional<Money>& level, Money equity);
Denial judge_by_ceiling(const SubscriptionTerms& terms, const SubscriptionTerms& ceiling);
Denial investor_cash_short(const State& state, const Moment& moment, const char* pattern, Money requested, Money available);

// The upper limits for the terms of a subscription that the investor adds. Leverage above 1 needs an operator's consent.
SubscriptionTerms ceiling_of_new(const State& state);

// The next version of a subscription, with these terms and its other settings unchanged.
SubscriptionUpdated next_version(const IdempotencyKey& key, SubscriptionId subscription, const Investor::Holding& held,
                                 const SubscriptionTerms& terms, const SubscriptionTerms& ceiling, const Moment& moment);

}  // namespace tally::investor_checks
