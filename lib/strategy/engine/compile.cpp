#include "strategy/engine/compile.hpp"

#include "strategy/engine/definition_check.hpp"
#include "strategy/engine/emitter.hpp"
#include "strategy/engine/evaluate.hpp"
#include "strategy/engine/position.hpp"

namespace tally::strategy {
namespace {

constexpr std::array<std::string_view, exit_names.size()> exit_ranges = {
    "a fraction above 0 and at most 1, such as 0.02 for 2 %", "a fraction above 0, such as 0.05 for 5 %",
    "a fraction above 0 and at most 1, such as 0.03 for 3 %", "a positive number of bars"};

// The entry for that role, or else the one for `fallback`. Null if there is neither.
template <class Entry>
const Entry* entry_for(const std::vector<Entry>& entries, std::string_view role, std::string_view fallback) {
  for (const std::string_view name : {role, fallback})
    if (const auto found = std::ranges::find(entries, name, &Entry::role); found != entries.end()) return &*found;
  return nullptr;
}

// Nothing if the routine reads any series.
std::optional<double> constant_of(const Routine& routine) {
  if (!routine.reads.empty() || !routine.crossings.empty()) return std::nullopt;
  const Evaluated value = evaluate(
      routine, [](const Instruction&) { return unknown; }, [](const Instruction&, double, double, bool&) { return false; });
  return value.known ? value.value : unknown;
}

class Compiler {
 public:
  Compiler(const StrategyDefinition& definition, const StrategyExtensions& extensions) : program_(std::make_shared<Program>()) {
    program_->definition = definition;
    program_->extensions = extensions;
    program_->params_hash = params_hash_of(definition);
    program_->definition_hash = definition_hash_of(definition, extensions);
  }

  std::shared_ptr<Program> run() {
    const StrategyDefinition& definition = program_->definition;
    mistakes_ = check_definition(definition, program_->extensions);
    if (!mistakes_.empty()) throw Mistakes(mistakes_);
    program_->anchor_ns = bars::bar_length_of(definition.anchor);
    read_indicators();
    emitter_.emplace(*program_, named_);
    const bool is_program = program_->extensions.program.has_value();
    program_->tracks_positions = program_->stepwise = is_program;
    program_->roles.resize(definition.roles.size());
    for (std::uint32_t role = 0; role < definition.roles.size(); ++role) {
      program_->roles[role].role = role;
      program_->roles[role].judged = is_program;
    }
    for (const StrategyRules& rules : definition.rules)
      for (std::uint32_t role = 0; role < definition.roles.size(); ++role)
        if (rules.role == every_role ? entry_for(definition.rules, definition.roles[role], every_role) == &rules
                                     : rules.role == definition.roles[role])
          compile_rules(rules, program_->roles[role]);
    if (!mistakes_.empty()) throw Mistakes(mistakes_);
    emitter_->finish();
    return program_;
  }

 private:
  // A place is compiled once for each role that it applies to, and reported once.
  template <class Action>
  bool at(const std::string& place, const Action& action) {
    try {
      action();
      return true;
    } catch (const ExpressionError& error) {
      if (std::ranges::find(mistakes_, place, &Mistake::place) == mistakes_.end())
        mistakes_.push_back({place, error.offset, error.what(), error.suggestion});
      return false;
    } catch (const ReportedAlready&) {
      return false;
    }
  }

  // They are checked in a copy of the program, so that one which no rule uses costs nothing.
  void read_indicators() {
    Program scratch = *program_;
    Emitter checker(scratch, named_);
    for (const StrategyIndicator& indicator : program_->definition.indicators) {
      const bool valid = at("indicators." + indicator.name, [&] {
        NamedSeries::Definition read{indicator.expression, parse_expression(indicator.expression)};
        checker.check(indicator.name, read);
        named_.valid.emplace(indicator.name, std::move(read));
      });
      if (!valid) named_.invalid.insert(indicator.name);
    }
  }

  void compile_rules(const StrategyRules& rules, RoleProgram& role) {
    std::set<std::uint32_t> roles_read;
    const auto compile_one = [&](const char* key, const std::string& text, ValueType wanted, Routine& out) {
      if (!text.empty())
        at("rules." + rules.role + '.' + key, [&] { out = emitter_->compile(text, wanted, role.role, roles_read); });
    };
    compile_one("long", rules.long_when, ValueType::condition, role.long_when);
    compile_one("short", rules.short_when, ValueType::condition, role.short_when);
    compile_one("exit", rules.exit_when, ValueType::condition, role.exit_when);
    compile_one("flat", rules.flat_when, ValueType::condition, role.flat_when);
    compile_one("stop_loss_ratio", rules.stop_loss_ratio, ValueType::number, role.stop_loss_ratio);
    compile_one("size_hint", rules.size_hint, ValueType::number, role.size_hint);
    compile_one("confidence", rules.confidence, ValueType::number, role.confidence);
    if (const StrategyExits* exits = entry_for(program_->extensions.exits, rules.role, ""))
      compile_exits(*exits, rules, role, roles_read);
    roles_read.erase(role.role);
    role.others_read.assign(roles_read.begin(), roles_read.end());
    role.judged = true;
    if (rules.role == every_role) program_->exits_first = true;
  }

  void compile_exits(const StrategyExits& exits, const StrategyRules& rules, RoleProgram& role,
                     std::set<std::uint32_t>& roles_read) {
    program_->tracks_positions = true;
    const std::string place = exits.role.empty() ? "exits." : "rules." + exits.role + ".exits.";
    const std::array texts = {&exits.stop, &exits.take, &exits.trail, &exits.bars};
    for (std::size_t i = 0; i < texts.size(); ++i) {
      const auto exit = static_cast<Exit>(i);
      const bool as_sized = exit == Exit::stop && *texts[i] == "true";
      if (texts[i]->empty() || (as_sized && !role.stop_loss_ratio && !rules.stop_loss_ratio.empty())) continue;
      at(place + std::string(exit_names[i]), [&] {
        if (as_sized && rules.stop_loss_ratio.empty())
          throw ExpressionError(0, "'true' uses the rule's stop_loss_ratio, but there is none. Set it, or give a fraction here");
        role.exits[i] = as_sized ? role.stop_loss_ratio
                                 : emitter_->compile(*texts[i], ValueType::number, role.role, roles_read,
                                                     "in an exit level, which is evaluated once at the entry. Use close");
        if (const auto value = constant_of(role.exits[i]); value && !exit_level_of(exit, *value))
          throw ExpressionError(0, std::string(exit_names[i]) + " must be " + std::string(exit_ranges[i]));
      });
    }
  }

  std::shared_ptr<Program> program_;
  NamedSeries named_;
  std::optional<Emitter> emitter_;
  std::vector<Mistake> mistakes_;
};

}  // namespace

ProgramPtr compile(const StrategyDefinition& definition) { return compile(definition, {}); }

ProgramPtr compile(const StrategyDefinition& definition, const StrategyExtensions& extensions) {
  return Compiler(definition, extensions).run();
}

ProgramPtr compile(const StrategyVersionAdopted& version) {
  return compile(version.definition, version.extensions.value_or(StrategyExtensions{}));
}

ProgramPtr recompile(const Program& program, const StrategyDefinition& definition) {
  const std::shared_ptr<Program> other = Compiler(definition, program.extensions).run();
  other->damper = program.damper;
  other->directory = program.directory;
  return other;
}

}  // namespace tally::strategy
