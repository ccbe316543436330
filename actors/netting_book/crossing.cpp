#include "actors/netting_book/crossing.hpp"

#include <algorithm>

#include "actors/netting_book/stop_gate.hpp"
#include "actors/rules/wording.hpp"
#include "market/boundary/possible.hpp"
#include "market/market_data/market_hours.hpp"
#include "messages/codes.hpp"

namespace tally::netting {
namespace {

// No setting allows an older mid, because a delayed quote is not an offer.
constexpr std::int64_t mid_age_ms_limit = 60'000;
// The first check is immediate. The pauses between the others double, and add up to mid_wait_ms.
constexpr std::uint32_t mid_checks_max = 5;

// Empty if the mid is usable.
std::string mid_defect(const NettingBook::State& state, Time now) {
  if (!state.mid) return "no order book is available";
  if (state.mid->state == BookState::crossed) return "the book is crossed";
  if (state.mid->state != BookState::two_sided && state.mid->state != BookState::locked) return "the book has no bid or no ask";
  if (!boundary::may_trade_at(state.mid->mid, state.negative_prices))
    return worded("the mid price {} is not a valid price", state.mid->mid);
  if (!is_of_open_session(state.mid->at, state.closure, now)) return "there has been no quote since the open";
  if (now - state.mid->at > std::min(state.mid_age_ms_max, mid_age_ms_limit) * ns_per_ms)
    return "the last quote is " + std::to_string((now - state.mid->at) / ns_per_s) + " s old";
  return {};
}

// Whether waiting could bring no better mid. A bar's price always needs one check, which a host that fills orders at the next
// open defers until then.
bool has_current_mid(const NettingBook::State& state, Time now) {
  if (!mid_usable(state, now)) return false;
  const MidPriceCaptured& mid = *state.mid;
  const bool is_offered = mid.source.contains("bar") ? state.mid_wait.checks > 0 : mid.state == BookState::two_sided;
  return is_offered && mid.at > state.priced_after && now - mid.at <= state.mid_wait_ms * ns_per_ms;
}

// None if the members must wait no longer.
std::optional<Time> next_mid_check(const NettingBook::State& state, const std::vector<Member>& members, Time now) {
  const std::int64_t wait_ns = state.mid_wait_ms * ns_per_ms;
  const auto can_await_open = [&](const Member& member) {
    return member.wish.close == Quantity{} &&
           (member.expires_at == Time{} || member.expires_at > state.closure.opens_at + wait_ns);
  };
  if (is_closed(state.closure, now) && std::ranges::all_of(members, can_await_open)) return state.closure.opens_at;
  const std::uint32_t checks = state.mid_wait.checks;
  if (!is_market_trading(state, now) || checks >= mid_checks_max) return std::nullopt;
  return checks == 0 ? now : now + (wait_ns << (checks - 1)) / ((1 << (mid_checks_max - 1)) - 1);
}

}  // namespace

bool mid_usable(const NettingBook::State& state, Time now) {
  return is_market_trading(state, now) && mid_defect(state, now).empty();
}

void select_for_cross(const NettingBook::State& state, std::vector<Member>& members, const Moment& moment, Output& out) {
  const auto is_opposite = [&](const Member& member) { return sign(member.wanted()) != sign(members.front().wanted()); };
  if (std::ranges::none_of(members, is_opposite) || has_current_mid(state, moment.now)) return;
  if (const std::optional<Time> next = next_mid_check(state, members, moment.now)) {
    if (!state.mid_wait.check_at || *next < *state.mid_wait.check_at)
      out(DeadlineSet{{NettingBook::kind, moment.self}, mid_deadline(state.shared.formed + 1), *next});
    return members.clear();
  }
  if (mid_usable(state, moment.now)) return;
  if (is_market_trading(state, moment.now))
    out(AlertTriggered{
        Code::MID_UNAVAILABLE, Severity::info, std::string(moment.self.text()),
        "Opposite trades are sent to the broker instead of being netted, because " + mid_defect(state, moment.now) + ".",
        moment.now});
  keep_first_side(members);
}

void keep_first_side(std::vector<Member>& members) {
  const auto urgency = [](const Member& member) { return std::pair(member.wish.close == Quantity{}, sign(member.wanted())); };
  const int side = sign(std::ranges::min(members, {}, urgency).wanted());
  std::erase_if(members, [&](const Member& member) { return sign(member.wanted()) != side; });
}

}  // namespace tally::netting
