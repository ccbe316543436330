// The part of Emitter (the expression compiler) that resolves names to series: bar fields, indicators, expressions, ranks and the
// clock. Each name compiles to a load from a slot, the ring buffer that holds that series for one role (product).
#include "strategy/engine/emitter.hpp"

namespace tally::strategy {
namespace {

bool is_indicator_call(const Expression& node) {
  return node.kind == Expression::Kind::reference && node.called && !is_function(node.names.back().text) &&
         node.names.back().text != session_vwap_name;
}

void require_single_series(const Expression& node, std::size_t name_index) {
  const Word* const output = name_index + 1 < node.names.size() ? &node.names[name_index + 1]
                             : node.output                      ? &*node.output
                                                                : nullptr;
  if (output)
    throw ExpressionError(output->at, quoted(node.names[name_index].text) + " is a single series and has no named outputs");
}

}  // namespace

void Emitter::check(const std::string& name, const NamedSeries::Definition& definition) {
  const Expression& expression = definition.expression;
  std::set<std::uint32_t> roles;
  context_ = {nullptr, &roles, 0, {}};
  names_.read(definition.text);
  if (!is_indicator_call(expression)) return static_cast<void>(expression_stream(expression, 0, program_.definition.anchor));
  if (!expression.bars_back.empty())
    throw ExpressionError(expression.bars_back.front().at,
                          "an indicator definition cannot have a lookback. Add it where you use the indicator: " + name + "[1]");
  stream_of(names_.meant_by_call(expression, 0));
}

// `name_index` points to the first element of `node.names` after any role prefix.
ValueType Emitter::emit_name(const Expression& node, std::size_t name_index, std::uint32_t role, std::uint32_t bars_back) {
  const Word& head = node.names[name_index];
  if (const auto field = field_of(head.text)) {
    require_single_series(node, name_index);
    context_.roles->insert(role);
    load(node, {Code::slot, bars_back, layout_.field(layout_.stream(role, names_.timeframe_of(node)), *field, bars_back)});
    return ValueType::number;
  }
  if (named_.invalid.contains(head.text)) throw ReportedAlready{};
  if (const auto named = named_.valid.find(head.text); named != named_.valid.end() && !node.called) {
    load(node, {Code::slot, bars_back, slot_of_named(named->second, node, name_index, role, bars_back)});
    return ValueType::number;
  }
  const auto& indicators = program_.definition.indicators;
  if (!node.called && std::ranges::find(indicators, head.text, &StrategyIndicator::name) != indicators.end())
    throw ExpressionError(head.at, quoted(head.text) + " must be defined above the indicator that uses it");
  const bool is_variable =
      is_among(position_names, head.text) || is_among(clock_names, head.text) || head.text == session_vwap_name;
  if (!is_variable || (!node.called && names_.role_named(head))) names_.unknown(head, name_index == 0);
  require_single_series(node, name_index);
  if (node.timeframe) throw ExpressionError(node.timeframe->at, quoted(head.text) + " cannot have a timeframe");
  return emit_variable(node, head, role, bars_back);
}

ValueType Emitter::emit_variable(const Expression& node, const Word& word, std::uint32_t role, std::uint32_t bars_back) {
  if (const auto field = word_among<std::uint32_t>(position_names, word.text)) {
    if (!context_.position_error.empty())
      throw ExpressionError(word.at, quoted(word.text) + " cannot be used " + std::string(context_.position_error));
    if (!node.bars_back.empty()) throw ExpressionError(node.bars_back[0].at, quoted(word.text) + " cannot have a lookback");
    program_.reads_positions = program_.tracks_positions = program_.stepwise = true;
    load(node, {Code::position, 0, role * static_cast<std::uint32_t>(position_names.size()) + *field});
    return ValueType::number;
  }
  const auto clock = word_among<ClockField>(clock_names, word.text);
  if (clock && needs_calendar(*clock) && program_.extensions.calendar.empty())
    throw ExpressionError(word.at, quoted(word.text) +
                                       " needs the trading hours. Add them to the strategy, for example "
                                       "calendar: {open: \"09:30\", close: \"16:00\"}");
  if (!clock) context_.roles->insert(role);
  load(node, {Code::slot, bars_back,
              layout_.field(clock ? layout_.clock(*clock) : layout_.session_vwap(role), Field::close, bars_back)});
  if (!clock || !is_condition(*clock)) return ValueType::number;
  push({Code::constant});
  push({Code::unequal});
  return ValueType::condition;
}

std::uint32_t Emitter::slot_of_named(const NamedSeries::Definition& named, const Expression& node, std::size_t name_index,
                                     std::uint32_t role, std::uint32_t bars_back) {
  const std::size_t names_remaining = node.names.size() - name_index - 1;
  if (node.timeframe)
    throw ExpressionError(node.timeframe->at, quoted(node.names[name_index].text) +
                                                  " cannot take a timeframe here. Set it in the definition, under indicators");
  if (names_remaining > 1) throw ExpressionError(node.names[name_index + 2].at, "unexpected name after the indicator's output");
  const Names::Reading outer = names_.read(named.text);
  std::optional<Meant> resolved;
  if (is_indicator_call(named.expression)) resolved = names_.meant_by_call(named.expression, role);
  const std::uint32_t stream =
      resolved ? stream_of(*resolved) : expression_stream(named.expression, role, program_.definition.anchor);
  names_.return_to(outer);
  if (!resolved) return require_single_series(node, name_index), layout_.field(stream, Field::close, bars_back);
  if (names_remaining == 1) names_.choose_output(*resolved, node.names[name_index + 1]);
  return slot_of(*resolved, stream, bars_back, node);
}

std::uint32_t Emitter::stream_of(const Meant& resolved) {
  if (resolved.argument) return expression_stream(*resolved.argument, resolved.role, resolved.timeframe);
  context_.roles->insert(resolved.role);
  return layout_.stream(resolved.role, resolved.timeframe);
}

std::uint32_t Emitter::slot_of(const Meant& resolved, std::uint32_t stream, std::uint32_t bars_back, const Expression& node) {
  const auto outputs = outputs_of(resolved.spec.kind().name);
  if (!outputs.empty() && !resolved.output_chosen) {
    std::string names;
    for (const std::string_view output : outputs) names += (names.empty() ? "" : ", ") + std::string(output);
    throw ExpressionError(node.at, quoted(source_text(node)) + " has several outputs. Choose one of: " + names,
                          std::string(source_text(node)) + '.' + std::string(outputs[0]));
  }
  return layout_.output(layout_.computed(stream, resolved.spec, resolved.input), resolved.output, bars_back);
}

Routine Emitter::compile_series_input(const Expression& node, std::uint32_t role, const std::string& timeframe,
                                      std::set<std::uint32_t>& roles) {
  if (context_.depth >= depth_max)
    throw ExpressionError(node.at, "indicators are nested more than " + std::to_string(depth_max) + " levels deep");
  Routine input;
  const Context outer =
      std::exchange(context_, {&input, &roles, role, "in an indicator or a rank, because those do not depend on positions", true,
                               false, context_.depth + 1});
  const Names::Reading reading = names_.default_to(timeframe);
  emit_expecting(node, ValueType::number);
  names_.return_to(reading);
  context_ = outer;
  return input;
}

// The stream of an expression's values: one for each bar of the timeframe.
std::uint32_t Emitter::expression_stream(const Expression& node, std::uint32_t role, const std::string& timeframe) {
  const std::tuple key(std::string(source_text(node)), role, timeframe);
  auto cached = series_.find(key);
  if (cached == series_.end()) {
    Series series;
    Routine input = compile_series_input(node, role, timeframe, series.roles);
    series.stream = layout_.expression(std::move(input), {series.roles.begin(), series.roles.end()}, role, timeframe);
    cached = series_.emplace(key, std::move(series)).first;
  }
  context_.roles->insert(cached->second.roles.begin(), cached->second.roles.end());
  return cached->second.stream;
}

// A role without a bar in this time step is ranked by its latest bar, so the rule does not wait for the other roles.
ValueType Emitter::emit_rank(const Expression& node) {
  const std::string timeframe = names_.timeframe_of(node);
  const std::pair key(std::string(source_text(node.operands[0])), timeframe);
  if (!ranks_.contains(key)) {
    std::vector<Routine> inputs;
    std::set<std::uint32_t> ignored;
    for (std::uint32_t role = 0; role < program_.definition.roles.size(); ++role)
      inputs.push_back(compile_series_input(node.operands[0], role, timeframe, ignored));
    ranks_[key] = layout_.rank(std::move(inputs));
  }
  const std::uint32_t bars_back = names_.bars_back(node);
  program_.exits_first = true;
  context_.roles->insert(context_.role);
  load(node, {Code::slot, bars_back, layout_.field(ranks_[key] + context_.role, Field::close, bars_back)});
  return ValueType::number;
}

}  // namespace tally::strategy
