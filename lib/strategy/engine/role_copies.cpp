// Runs a single-product strategy on a list of products, by copying its only role (product placeholder) once for each product.
#include "strategy/engine/role_copies.hpp"

#include <algorithm>

#include "strategy/engine/compile.hpp"
#include "strategy/engine/lexer.hpp"
#include "strategy/indicators/state.hpp"

namespace tally::strategy {
namespace {

constexpr std::size_t program_copies_max = 50;  // each copy of a strategy program runs in its own process

// `main.close` becomes `close`, which every copy reads from its own product.
void remove_role_prefix(std::string& expression, const std::string& role) {
  const std::string text = expression;
  const std::vector<Token> tokens = tokens_of(text);
  for (std::size_t i = tokens.size() - 1; i-- > 0;)
    if (tokens[i].is_word(role) && tokens[i + 1].is(".")) expression.erase(tokens[i].at, tokens[i + 2].at - tokens[i].at);
}

void apply_to_every_role(Program& program, const std::string& role) {
  StrategyDefinition& definition = program.definition;
  if (std::ranges::count(definition.rules, role, &StrategyRules::role) > 0) {
    const auto is_unused = [](const auto& entry) { return entry.role == every_role; };
    std::erase_if(definition.rules, is_unused);
    std::erase_if(program.extensions.exits, is_unused);
  }
  for (StrategyIndicator& indicator : definition.indicators) remove_role_prefix(indicator.expression, role);
  for (StrategyRules& rules : definition.rules) {
    rules.role = every_role;
    for (std::string* expression : {&rules.long_when, &rules.short_when, &rules.exit_when, &rules.flat_when,
                                    &rules.stop_loss_ratio, &rules.size_hint, &rules.confidence})
      remove_role_prefix(*expression, role);
  }
  for (StrategyExits& exits : program.extensions.exits) {
    if (exits.role == role) exits.role = every_role;
    for (std::string* level : {&exits.stop, &exits.take, &exits.trail, &exits.bars}) remove_role_prefix(*level, role);
  }
}

class EvaluatorOfCopies final : public Evaluator {
 public:
  struct Copy {
    std::unique_ptr<Evaluator> evaluator;
    std::vector<RoleAction> actions{};  // since its last bar
    std::string state{};
  };

  explicit EvaluatorOfCopies(std::vector<Copy> copies) : copies_(std::move(copies)) {}

  EvaluatorFailure start(std::string_view state) override {
    if (indicators::StateReader reader(state); !state.empty()) visit_copies(reader);
    for (Copy& copy : copies_)
      if (auto failure = copy.evaluator->start(copy.state)) return failure;
    return std::nullopt;
  }

  std::string runtime() const override { return copies_.front().evaluator->runtime(); }

  EvaluatorFailure evaluate(std::span<const TimeStep> steps, std::vector<ProgramSignal>& signals) override {
    for (std::uint32_t role = 0; role < copies_.size(); ++role)
      if (auto failure = evaluate_copy(role, steps, signals)) return failure;
    std::ranges::stable_sort(signals, {}, &ProgramSignal::step);
    return std::nullopt;
  }

  EvaluatorFailure save(std::string& state) override {
    for (Copy& copy : copies_)
      if (auto failure = copy.evaluator->save(copy.state)) return failure;
    indicators::StateWriter writer;
    visit_copies(writer);
    state = writer.take();
    return std::nullopt;
  }

  bool is_slow_to_replay() const override {
    return std::ranges::any_of(copies_, [](const Copy& copy) { return copy.evaluator->is_slow_to_replay(); });
  }

 private:
  // A copy gets only the time steps in which its product has a bar.
  EvaluatorFailure evaluate_copy(std::uint32_t role, std::span<const TimeStep> steps, std::vector<ProgramSignal>& signals) {
    Copy& copy = copies_[role];
    std::vector<TimeStep> own_steps;
    std::vector<std::size_t> indexes;
    for (std::size_t i = 0; i < steps.size(); ++i) {
      for (const RoleAction& one : steps[i].actions)
        if (one.role == role) copy.actions.push_back({0, one.action});
      if (!steps[i].bars[role]) continue;
      own_steps.push_back({steps[i].at, {steps[i].bars[role]}, std::exchange(copy.actions, {})});
      indexes.push_back(i);
    }
    if (own_steps.empty()) return std::nullopt;
    std::vector<ProgramSignal> own_signals;
    if (auto failure = copy.evaluator->evaluate(own_steps, own_signals)) return failure;
    for (ProgramSignal& signal : own_signals) {
      // An invalid step stays out of range, so that the caller refuses it.
      signal.step = signal.step < indexes.size() ? indexes[signal.step] : steps.size();
      signal.role = role;
      signals.push_back(std::move(signal));
    }
    return std::nullopt;
  }

  template <class Visitor>
  void visit_copies(Visitor& visit) {
    for (Copy& copy : copies_) {
      visit(copy.state);
      indicators::visit_list(copy.actions, visit, [&](RoleAction& one) {
        visit(one.action.at.ns, one.action.new_shares, one.action.old_shares, one.action.dividend);
      });
    }
  }

  std::vector<Copy> copies_;
};

}  // namespace

std::optional<std::uint32_t> continued_role(const std::vector<std::string>& roles, const std::vector<StrategyBinding>& bindings,
                                            const std::string& role, ProductId product) {
  auto found = std::ranges::find(roles, role);
  for (auto bound = bindings.begin(); found == roles.end() && bound != bindings.end(); ++bound)
    if (bound->product == product && original_role(bound->role) == original_role(role))
      found = std::ranges::find(roles, bound->role);
  return found == roles.end() ? std::nullopt : std::optional(static_cast<std::uint32_t>(found - roles.begin()));
}

ProgramPtr with_role_copies(ProgramPtr program, const std::vector<StrategyBinding>& bindings) {
  if (std::ranges::none_of(bindings, is_copy, &StrategyBinding::role)) return program;
  const std::string role = program->definition.roles.front();
  const auto refuse = [&](const std::string& cause) {
    throw std::invalid_argument("cannot bind strategy '" + std::string(program->definition.strategy.text()) +
                                "' to a list of products, because " + cause);
  };
  if (program->roles.size() > 1) refuse("it has several roles. Bind each role to one product");
  if (program->roles.front().reads_rank) refuse("it uses rank. List one role for each product in its universe");
  const std::size_t copies_max = program->extensions.program ? program_copies_max : roles_max;
  if (bindings.size() > copies_max) refuse("the list is too long. Name at most " + std::to_string(copies_max) + " products");
  Program copied = *program;
  copied.definition.roles.clear();
  for (const StrategyBinding& binding : bindings) {
    if (original_role(binding.role) != role) refuse("it has no role '" + original_role(binding.role) + "'. Bind '" + role + "'");
    copied.definition.roles.push_back(binding.role);
  }
  apply_to_every_role(copied, role);
  try {
    program = recompile(copied, copied.definition);
  } catch (const Mistakes& mistakes) {
    refuse(mistakes.found.front().problem);
  }
  return program;
}

std::unique_ptr<Evaluator> make_evaluator_of_copies(const Program& program, const EvaluatorFactory& factory) {
  StrategyDefinition definition = program.definition;
  definition.roles = {original_role(definition.roles.front())};
  const ProgramPtr original = recompile(program, definition);
  std::vector<EvaluatorOfCopies::Copy> copies;
  for (std::size_t i = 0; i < program.roles.size(); ++i) {
    copies.push_back({factory(*original)});
    if (!copies.back().evaluator) return nullptr;
  }
  return std::make_unique<EvaluatorOfCopies>(std::move(copies));
}

}  // namespace tally::strategy
