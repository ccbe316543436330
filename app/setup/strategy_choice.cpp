// Loads and checks a strategy that the user chose in `tally init`, collects its files, and binds its roles (placeholders) to
// products.
#include "app/setup/strategy_choice.hpp"

#include <algorithm>

#include "app/backtest/config/strategy_argument.hpp"
#include "app/setup/broker_choice.hpp"
#include "files/yaml_document.hpp"
#include "node/config/data_directory.hpp"
#include "node/core/failure.hpp"
#include "node/core/piped_process.hpp"
#include "node/strategies/programs/child_evaluator.hpp"
#include "node/strategies/strategy_file.hpp"
#include "persistence/atomic_file.hpp"

namespace tally {
namespace {

// Resolves `list` to product names. An empty list selects all products.
std::vector<std::string> chosen_product_names(const std::string& list, const std::vector<BrokerProduct>& products) {
  std::vector<std::string> names;
  for (const std::string& item : list_items(list)) {
    std::string joined = item;  // as Binance writes a pair
    std::erase(joined, '/');
    const auto found = std::ranges::find_if(products, [&](const BrokerProduct& product) {
      return product.symbol == item || product.symbol == joined || product.defined.product.text() == item;
    });
    if (found == products.end()) throw BadRequest("'" + item + "' is not one of the account's products. Add it with --product");
    names.emplace_back(found->defined.product.text());
  }
  if (names.empty())
    for (const BrokerProduct& product : products) names.emplace_back(product.defined.product.text());
  return names;
}

}  // namespace

ChosenStrategy choose_strategy(const std::string& choice, const std::vector<BrokerProduct>& products,
                               const std::vector<PlanPart>& parts) {
  std::error_code unreadable;  // under `sudo -u`, the working directory may be another user's
  const std::size_t equals = std::filesystem::exists(choice, unreadable) ? std::string::npos : choice.rfind('=');
  const std::string named = choice.substr(0, equals);
  const std::filesystem::path file =
      named == "quickstart" ? profile_file({}, {}).parent_path() / "quickstart.yaml" : backtest::strategy_file(named);
  if (file.extension() == ".py") throw BadRequest("name the YAML file that runs " + named + " (see docs/reference/python.md)");
  const std::string text = yaml_text_of(file);
  std::vector<std::string> inputs;
  const strategy::ProgramPtr program = load_strategy(text, file.string(), {}, inputs);
  if (const auto& code = program->extensions.program; code && find_executable(code->run.front(), "/").empty())
    throw BadRequest("cannot find " + code->run.front() +
                     ". Install it, or give `run` its absolute path, because the strategy is copied");
  const std::filesystem::path folder = "strategies";
  ChosenStrategy chosen{
      std::string(program->definition.strategy.text()), (folder / file.filename()).string(), {}, {}, program->anchor_ns};
  chosen.anchor = program->definition.anchor;
  chosen.ranks = std::ranges::any_of(program->roles, [](const auto& role) { return role.reads_rank; });
  for (const auto& parameter : program->definition.parameters)
    if (parameter.name == "slots") chosen.slots_parameter = parameter.value.text();
  chosen.files[chosen.file] = text;
  for (const std::string& input : inputs) {
    const auto relative = std::filesystem::path(input).lexically_relative(program->directory).lexically_normal();
    if (relative.empty() || *relative.begin() == "..")
      throw BadRequest(input + " cannot be copied with the strategy. Move it into the strategy's folder");
    chosen.files[(folder / relative).string()] = read_file(input);
  }
  std::string planned;
  for (const PlanPart& part : parts)
    for (const ProductId product : part.products)
      if (part.source.text() == chosen.name) planned.append(product.text()).append(",");
  if (!parts.empty() && planned.empty())
    throw BadRequest("no part of the plan has the source " + chosen.name + ". Add one, or omit this strategy");
  const auto names = chosen_product_names(equals == std::string::npos ? planned : choice.substr(equals + 1), products);
  for (const backtest::Assignment& run : backtest::assignments_of(program->definition, names, true, "--product"))
    for (const auto& [role, product] : run.bind) chosen.bind.push_back({role, ProductId(product)});
  return chosen;
}

EntryStops try_strategy(const std::filesystem::path& file) {
  const strategy::ProgramPtr program = load_strategy_file(file.string());
  if (!program->extensions.program) return entry_stops_of(*program);
  const auto evaluator = make_checking_evaluator(*program, false);
  if (const auto failure = evaluator ? evaluator->start({}) : "its files changed while they were being loaded")
    throw BadRequest("--strategy: the program of " + file.filename().string() +
                     " does not start. Correct it, and list every file that it needs under `files`. Cause: " + *failure);
  return entry_stops_of(*program);
}

}  // namespace tally
