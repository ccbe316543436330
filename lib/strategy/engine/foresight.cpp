// A strategy that is given all bars at once: whole moments are judged many at a time.
#include <algorithm>
#include <cmath>

#include "strategy/engine/strategy.hpp"

namespace tally {

using strategy::Columns;
using strategy::RoleProgram;

namespace {

// The closes in units of 1e-9, role after role, of those roles whose columns have only doubles. Empty if there is no such role.
std::vector<std::int64_t> close_units(std::span<const strategy::RoleColumns> roles, std::size_t from, std::size_t moments) {
  std::vector<std::int64_t> units;
  for (std::size_t role = 0; role < roles.size(); ++role) {
    if (roles[role].units[static_cast<std::size_t>(strategy::Field::close)]) continue;
    units.resize(roles.size() * moments);
    for (std::size_t i = 0; i < moments; ++i)
      units[role * moments + i] = strategy::price_units_of(roles[role].numbers.close[from + i]);
  }
  return units;
}

}  // namespace

void Strategy::foresee(std::span<const AnchorBar> bars, std::vector<StrategyIntent>& said) {
  constexpr std::size_t worthwhile = 8;  // moments: columns are computed whole
  if (!columns_ && Columns::suit(*program_)) columns_.emplace(*program_);
  forget_words();
  batches_ = true;
  const std::optional<std::uint32_t> guard = run_ || damping_ || !positions_.empty() ? std::nullopt : memory_->common_guard();
  const auto end_step = [&] {  // the last one is never skipped, so that the state is complete afterwards
    if (guard && moment_ < bars.back().closed_at && memory_->skips_step(*guard)) present_ = 0;
    else judge_moment();
  };
  while (!bars.empty()) {
    if (run_ && run_->failure()) break;
    const std::size_t moments = columns_ && between_moments() && positions_are_current() ? whole_moments(bars) : 0;
    const std::size_t taken = moments < worthwhile ? 1 : moments * roles_.size();
    if (moments >= worthwhile) {
      judge_together(bars.first(taken));
    } else {
      if (!between_moments() && bars.front().closed_at > moment_) end_step();
      take(bars.front());
      if (moment_is_full()) end_step();
    }
    bars = bars.subspan(taken);
  }
  if (!between_moments()) judge_moment();
  batches_ = false;
  if (run_) take_signals();
  throw_if_failed();
  drop_spare_words();
  said.clear();
  said.swap(intents_);
}

std::size_t Strategy::foresee(strategy::MarketColumns& market, std::span<const std::uint32_t> series_of_role,
                              std::vector<StrategyIntent>& said) {
  if (!columns_ && Columns::suit(*program_)) columns_.emplace(*program_);
  const bool whole_moments = series_of_role.size() == roles_.size() && market.together(series_of_role);
  if (!columns_ || !between_moments() || !whole_moments || market.closed_at(series_of_role[0])[0] <= moment_ ||
      market.closed_at(series_of_role[0]).back() > next_action_due_ || !positions_are_current()) {
    std::vector<AnchorBar> bars;
    market.list(series_of_role, bars);
    foresee(bars, said);
    return said.size();
  }
  using strategy::Field;
  const std::span<const std::int64_t> closed_at = market.closed_at(series_of_role[0]);
  std::vector<strategy::RoleColumns> roles(series_of_role.size());
  for (std::uint32_t role = 0; role < series_of_role.size(); ++role) {
    const std::uint32_t series = series_of_role[role];
    const auto column = [&](Field field) {
      if (!columns_->reads(role, field)) return static_cast<const double*>(nullptr);
      const std::int64_t* const units = roles[role].units[static_cast<std::size_t>(field)] = market.units(series, field);
      return !units || columns_->reads_numbers(role, field) ? market.column(series, field) : nullptr;
    };
    roles[role].numbers = {column(Field::open), column(Field::high), column(Field::low), column(Field::close),
                           column(Field::volume)};
    roles[role].close_sums = market.close_sums(series);
  }
  forget_words();
  intents_.swap(said);
  for (std::size_t from = 0; from < closed_at.size(); from += Columns::width)
    judge_together(roles, from, closed_at.subspan(from, std::min(Columns::width, closed_at.size() - from)));
  put_exits_first();
  said.swap(intents_);
  return std::exchange(said_, 0);
}

void Strategy::warm_up(strategy::MarketColumns& market, std::span<const std::uint32_t> series_of_role) {
  moment_ = last_step();
  std::vector<StrategyIntent> none;
  foresee(market, series_of_role, none);
  moment_ = quiet_until_;
}

std::size_t Strategy::whole_moments(std::span<const AnchorBar> bars) const {
  const std::size_t roles = roles_.size();
  if (bars.size() < roles) return 0;
  std::vector<bool> named(roles);
  for (const AnchorBar& bar : bars.first(roles)) {
    if (bar.role >= roles || named[bar.role]) return 0;
    named[bar.role] = true;
  }
  std::int64_t before = moment_;
  const auto whole = [&](std::span<const AnchorBar> moment) {
    const std::int64_t at = moment.front().closed_at;
    for (std::size_t i = 0; i < roles; ++i) {
      const indicators::Bar& bar = moment[i].bar;
      const double sum = bar.open + bar.high + bar.low + bar.close + bar.volume;
      if (moment[i].closed_at != at || moment[i].role != bars[i].role || !std::isfinite(sum)) return false;
    }
    return at <= next_action_due_ && at > std::exchange(before, at);
  };
  std::size_t moments = 0;
  while (moments < Columns::width && (moments + 1) * roles <= bars.size() && whole(bars.subspan(moments * roles, roles)))
    ++moments;
  return moments;
}

void Strategy::judge_together(std::span<const AnchorBar> bars) {
  using strategy::Field;
  const std::size_t roles = roles_.size(), moments = bars.size() / roles;
  std::array<std::int64_t, Columns::width> closed_at;
  for (std::size_t i = 0; i < moments; ++i) closed_at[i] = bars[i * roles].closed_at;
  std::vector<std::array<std::array<double, Columns::width>, strategy::field_names.size()>> numbers(roles);
  std::vector<strategy::RoleColumns> columns(roles);
  for (std::size_t place = 0; place < roles; ++place) {
    const std::uint32_t role = bars[place].role;
    const auto column = [&](Field field) -> const double* {
      if (!columns_->reads(role, field)) return nullptr;
      auto& to = numbers[role][static_cast<std::size_t>(field)];
      for (std::size_t i = 0; i < moments; ++i) to[i] = value_of(bars[i * roles + place].bar, field);
      return to.data();
    };
    columns[role].numbers = {column(Field::open), column(Field::high), column(Field::low), column(Field::close),
                             column(Field::volume)};
  }
  judge_together(columns, 0, std::span(closed_at).first(moments));
}

// Roles are asked for the moments alone in which they wish for something else; within a moment in their order.
void Strategy::judge_together(std::span<const strategy::RoleColumns> roles, std::size_t from,
                              std::span<const std::int64_t> closed_at) {
  const std::size_t moments = closed_at.size();
  for (std::size_t i = 0; i < moments; i += 8) __builtin_prefetch(&closed_at[i]);  // a few of them will be asked for, here and there
  columns_->take(*memory_, roles, from, moments);
  next_decisions_.resize(roles.size());
  const std::span<std::size_t> next(next_decisions_);
  const std::vector<std::int64_t> converted = positions_.empty() ? std::vector<std::int64_t>() : close_units(roles, from, moments);
  const auto look = [&](std::uint32_t role, std::size_t moment) {
    const std::int64_t* const units = roles[role].units[static_cast<std::size_t>(strategy::Field::close)];
    const std::int64_t* const closes = units ? units + from : converted.empty() ? nullptr : &converted[role * moments];
    next[role] = next_decision(role, closes, moment, moments);
    if (watches_exits_) watch_exits(role, closed_at, moment, std::min(next[role], moments));
  };
  for (const RoleProgram& rules : program_->roles) {
    if (rules.judged) columns_->judge(*memory_, rules);
    look(rules.role, 0);
  }
  for (;;) {
    const auto first = std::ranges::min_element(next);
    const std::size_t moment = *first;
    if (moment >= moments) break;
    const auto role = static_cast<std::uint32_t>(first - next.begin());
    const RoleProgram& rules = program_->roles[role];
    moment_ = closed_at[moment];
    const int holding = columns_->holding(role, moment);
    decide(rules, holding, moment);
    if (!positions_.empty()) positions_[role].unblock_unless(holding);
    if (watches_exits_) watch_exit(rules, holding, moment_);
    look(role, moment + 1);
  }
  moment_ = closed_at.back();
  columns_->settle(*memory_, moments - 1);
  for (Role& role : roles_) role.last_bar = moment_;
  for (strategy::Position& position : positions_) position.seen_at = moment_;
}

}  // namespace tally
