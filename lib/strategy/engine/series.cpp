// The part of Emitter that resolves names to series: fields of a bar, indicators, expressions with a history, ranks and the
// clock.
#include "strategy/engine/emitter.hpp"

namespace tally::strategy {
namespace {

bool is_indicator_call(const Expression& of) {
  return of.kind == Expression::Kind::reference && of.called && !is_function(of.names.back().text) &&
         of.names.back().text != session_vwap_name;
}

void require_single_series(const Expression& of, std::size_t next) {
  const Word* const output = next + 1 < of.names.size() ? &of.names[next + 1] : of.output ? &*of.output : nullptr;
  if (output) throw ExpressionError(output->at, quoted(of.names[next].text) + " is a single series and has no named outputs");
}

}  // namespace

void Emitter::check(const std::string& name, const NamedSeries::Definition& definition) {
  const Expression& read = definition.expression;
  std::set<std::uint32_t> roles;
  context_ = {nullptr, &roles, 0, {}};
  names_.read(definition.text);
  if (!is_indicator_call(read)) return static_cast<void>(series_of(read, 0, program_.definition.anchor));
  if (!read.bars_back.empty())
    throw ExpressionError(read.bars_back.front().at,
                          "an indicator definition cannot have a lookback. Add it where you use the indicator: " + name + "[1]");
  stream_of(names_.meant_by_call(read, 0));
}

// `next` is the index in `of.names` of the first name after any role prefix.
ValueType Emitter::emit_word(const Expression& of, std::size_t next, std::uint32_t role, std::uint32_t back) {
  const Word& head = of.names[next];
  if (const auto field = field_of(head.text)) {
    require_single_series(of, next);
    context_.roles->insert(role);
    load(of, {Code::slot, back, layout_.field(layout_.stream(role, names_.timeframe_of(of)), *field, back)});
    return ValueType::number;
  }
  if (named_.invalid.contains(head.text)) throw ReportedAlready{};
  if (const auto named = named_.valid.find(head.text); named != named_.valid.end() && !of.called) {
    load(of, {Code::slot, back, slot_of_named(named->second, of, next, role, back)});
    return ValueType::number;
  }
  const auto& indicators = program_.definition.indicators;
  if (!of.called && std::ranges::find(indicators, head.text, &StrategyIndicator::name) != indicators.end())
    throw ExpressionError(head.at, quoted(head.text) + " must be defined above the indicator that uses it");
  const bool is_variable =
      is_among(position_names, head.text) || is_among(clock_names, head.text) || head.text == session_vwap_name;
  if (!is_variable || (!of.called && names_.role_named(head))) names_.unknown(head, next == 0);
  require_single_series(of, next);
  if (of.timeframe) throw ExpressionError(of.timeframe->at, quoted(head.text) + " cannot have a timeframe");
  return emit_variable(of, head, role, back);
}

ValueType Emitter::emit_variable(const Expression& of, const Word& word, std::uint32_t role, std::uint32_t back) {
  if (const auto field = word_among<std::uint32_t>(position_names, word.text)) {
    if (!context_.why_no_position.empty())
      throw ExpressionError(word.at, quoted(word.text) + " cannot be used " + std::string(context_.why_no_position));
    if (!of.bars_back.empty()) throw ExpressionError(of.bars_back[0].at, quoted(word.text) + " cannot have a lookback");
    program_.reads_positions = program_.tracks_positions = program_.stepwise = true;
    load(of, {Code::position, 0, role * static_cast<std::uint32_t>(position_names.size()) + *field});
    return ValueType::number;
  }
  const auto clock = word_among<ClockField>(clock_names, word.text);
  if (clock && needs_calendar(*clock) && program_.extensions.calendar.empty())
    throw ExpressionError(word.at, quoted(word.text) +
                                       " needs the trading hours. Add them to the strategy, for example "
                                       "calendar: {open: \"09:30\", close: \"16:00\"}");
  if (!clock) context_.roles->insert(role);
  load(of, {Code::slot, back, layout_.field(clock ? layout_.clock(*clock) : layout_.session_vwap(role), Field::close, back)});
  if (!clock || !is_condition(*clock)) return ValueType::number;
  push({Code::constant});
  push({Code::unequal});
  return ValueType::condition;
}

std::uint32_t Emitter::slot_of_named(const NamedSeries::Definition& named, const Expression& of, std::size_t next,
                                     std::uint32_t role, std::uint32_t back) {
  const std::size_t left = of.names.size() - next - 1;
  if (of.timeframe)
    throw ExpressionError(of.timeframe->at, quoted(of.names[next].text) +
                                                " cannot take a timeframe here. Set it in the definition, under indicators");
  if (left > 1) throw ExpressionError(of.names[next + 2].at, "unexpected name after the indicator's output");
  const Names::Reading outer = names_.read(named.text);
  std::optional<Meant> resolved;
  if (is_indicator_call(named.expression)) resolved = names_.meant_by_call(named.expression, role);
  const std::uint32_t stream = resolved ? stream_of(*resolved) : series_of(named.expression, role, program_.definition.anchor);
  names_.return_to(outer);
  if (!resolved) return require_single_series(of, next), layout_.field(stream, Field::close, back);
  if (left == 1) names_.choose_output(*resolved, of.names[next + 1]);
  return slot_of(*resolved, stream, back, of);
}

std::uint32_t Emitter::stream_of(const Meant& resolved) {
  if (resolved.argument) return series_of(*resolved.argument, resolved.role, resolved.timeframe);
  context_.roles->insert(resolved.role);
  return layout_.stream(resolved.role, resolved.timeframe);
}

std::uint32_t Emitter::slot_of(const Meant& resolved, std::uint32_t stream, std::uint32_t back, const Expression& of) {
  const auto outputs = outputs_of(resolved.spec.kind().name);
  if (!outputs.empty() && !resolved.output_chosen) {
    std::string names;
    for (const std::string_view output : outputs) names += (names.empty() ? "" : ", ") + std::string(output);
    throw ExpressionError(of.at, quoted(written(of)) + " has several outputs. Choose one of: " + names,
                          std::string(written(of)) + '.' + std::string(outputs[0]));
  }
  return layout_.output(layout_.computed(stream, resolved.spec, resolved.input), resolved.output, back);
}

Routine Emitter::input_of(const Expression& of, std::uint32_t role, const std::string& timeframe,
                          std::set<std::uint32_t>& roles) {
  if (context_.depth >= depth_max)
    throw ExpressionError(of.at, "indicators are nested more than " + std::to_string(depth_max) + " levels deep");
  Routine input;
  const Context outer =
      std::exchange(context_, {&input, &roles, role, "in an indicator or a rank, because those do not depend on positions", true,
                               false, context_.depth + 1});
  const Names::Reading reading = names_.default_to(timeframe);
  emit_whole(of, ValueType::number);
  names_.return_to(reading);
  context_ = outer;
  return input;
}

// The stream of an expression's values: one for each bar of the timeframe.
std::uint32_t Emitter::series_of(const Expression& of, std::uint32_t role, const std::string& timeframe) {
  const std::tuple key(std::string(written(of)), role, timeframe);
  auto known = series_.find(key);
  if (known == series_.end()) {
    Series series;
    Routine input = input_of(of, role, timeframe, series.roles);
    series.stream = layout_.expression(std::move(input), {series.roles.begin(), series.roles.end()}, role, timeframe);
    known = series_.emplace(key, std::move(series)).first;
  }
  context_.roles->insert(known->second.roles.begin(), known->second.roles.end());
  return known->second.stream;
}

// A role without a bar in this time step is ranked by its latest bar, so the rule does not wait for the other roles.
ValueType Emitter::emit_rank(const Expression& of) {
  const std::string timeframe = names_.timeframe_of(of);
  const std::pair key(std::string(written(of.operands[0])), timeframe);
  if (!ranks_.contains(key)) {
    std::vector<Routine> inputs;
    std::set<std::uint32_t> ignored;
    for (std::uint32_t role = 0; role < program_.definition.roles.size(); ++role)
      inputs.push_back(input_of(of.operands[0], role, timeframe, ignored));
    ranks_[key] = layout_.rank(std::move(inputs));
  }
  const std::uint32_t back = names_.bars_back(of);
  program_.exits_first = true;
  context_.roles->insert(context_.role);
  load(of, {Code::slot, back, layout_.field(ranks_[key] + context_.role, Field::close, back)});
  return ValueType::number;
}

}  // namespace tally::strategy
