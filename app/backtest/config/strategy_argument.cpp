// Resolves the --strategy option to a file, and assigns products to the strategy's roles (its placeholders for products).
#include "app/backtest/config/strategy_argument.hpp"

#include <boost/algorithm/string/join.hpp>

#include "app/exit_code.hpp"
#include "files/tables/column_names.hpp"
#include "node/config/data_directory.hpp"

namespace tally::backtest {
namespace {

// Assigns the remaining products, in order, to the roles that did not match a product by name.
Assignment with_other_roles(Assignment instance, const StrategyDefinition& definition, std::vector<std::string> products,
                            const char* option) {
  std::vector<std::string> roles;
  for (const std::string& role : definition.roles) {
    if (const auto bound = instance.bind.find(role); bound != instance.bind.end())
      std::erase(products, bound->second);
    else
      roles.push_back(role);
  }
  if (roles.size() != products.size())
    throw CommandFailed(exit_usage, "strategy '" + std::string(definition.strategy.text()) + "' has no product for " +
                                        boost::algorithm::join(roles, ", ") + ". Pass " + option +
                                        " for each, or remove it from the strategy.");
  for (std::size_t i = 0; i < roles.size(); ++i) instance.bind[roles[i]] = products[i];
  return instance;
}

}  // namespace

std::filesystem::path strategy_file(const std::string& name_or_path) {
  if (std::error_code unreadable;
      std::filesystem::exists(name_or_path, unreadable) && !std::filesystem::is_directory(name_or_path))
    return name_or_path;
  const std::filesystem::path folder = profile_file({}, {}).parent_path() / "strategies";
  std::filesystem::path bundled = folder / (name_or_path + ".yaml");
  if (name_or_path.find('/') == std::string::npos && std::filesystem::exists(bundled)) return bundled;
  std::string names;
  if (std::filesystem::exists(folder))
    for (const std::filesystem::directory_entry& entry : std::filesystem::directory_iterator(folder))
      if (entry.path().extension() == ".yaml") names += ' ' + entry.path().stem().string();
  throw CommandFailed(exit_usage, "--strategy: cannot find file '" + name_or_path + "'. Bundled examples:" + names);
}

// A single-role strategy gets one instance per product. Several roles are matched to products by name, or else by position.
std::vector<Assignment> assignments_of(const StrategyDefinition& definition, const std::vector<std::string>& products,
                                       bool grouped, const char* option) {
  const std::string name(definition.strategy.text());
  std::vector<Assignment> instances;
  if (definition.roles.size() == 1) {
    const bool renamed = products.size() > 1 && !grouped;  // a group follows one source
    for (const std::string& product : products)
      instances.push_back(
          {renamed ? std::string(name).append("-").append(product) : name, renamed, {{definition.roles.front(), product}}});
    return instances;
  }
  Assignment by_name{name, false, {}};
  std::map<std::string, std::string> unbound;
  for (const std::string& product : products) unbound.emplace(name_key(product), product);
  for (const std::string& role : definition.roles)
    if (auto found = unbound.extract(name_key(role))) by_name.bind[role] = found.mapped();
  if (by_name.bind.size() == definition.roles.size()) return {by_name};
  // If most roles match by name, those matches are kept. Otherwise one renamed price file would shift the products of all roles.
  if (2 * by_name.bind.size() > definition.roles.size()) return {with_other_roles(by_name, definition, products, option)};
  const std::string roles = boost::algorithm::join(definition.roles, ", ");
  if (products.size() != definition.roles.size())
    throw CommandFailed(exit_usage, "strategy '" + name + "' needs " + std::to_string(definition.roles.size()) + " products (" +
                                        roles + "). Pass " + option + " once for each, in this order.");
  instances.push_back({name, false, {}});
  for (std::size_t i = 0; i < products.size(); ++i) instances.back().bind[definition.roles[i]] = products[i];
  return instances;
}

}  // namespace tally::backtest
