// Reads and writes an investment plan (model portfolio) as a YAML file.
#include "app/commands/investors/plan_file.hpp"

#include <sstream>

#include "app/backtest/config/config_entry.hpp"
#include "app/exit_code.hpp"
#include "files/yaml_document.hpp"

namespace tally {
namespace {

PlanPart read_plan_part(YamlSection& section) {
  PlanPart part;
  part.terms = {Ratio::whole(1), Ratio::whole(1), {}, {}, false};
  part.source = section.value<SignalSourceId>("source");
  if (!section.optional("products", part.products))
    part.products = {section.value<ProductId>("product")};
  else if (section.has("product"))
    section.refuse("product", "cannot be combined with 'products'. Remove one of them");
  part.weight = section.value<Ratio>("weight");
  section.optional("slots", part.slots);
  section.optional("risk", part.terms.risk_fraction);
  section.optional("leverage", part.terms.leverage_max);
  part.terms.stop_required = part.terms.risk_fraction < Ratio::whole(1);
  section.fill_optional(part.terms, {"risk_fraction", "leverage_max", "active"});
  section.optional("autoConvert", part.auto_convert);
  section.optional("sameOpen", part.same_open);
  section.fill_optional(part.timing);
  if (section.has("entry")) part.entry = backtest::read_entry_terms(section.section("entry"), false);
  section.finish();
  return part;
}

std::string plan_name_scalar(const auto& id) { return YAML::Dump(YAML::Node(std::string(id.text()))); }

void write_plan_part(const PlanPart& part, std::ostream& out) {
  const auto line = [&](const char* key, const auto& value) { out << "    " << key << ": " << value << '\n'; };
  std::string products;
  for (const ProductId product : part.products) products.append(products.empty() ? "" : ", ").append(plan_name_scalar(product));
  out << "  - source: " << plan_name_scalar(part.source) << '\n';
  line(part.slots > 0 ? "products" : "product", part.slots > 0 ? '[' + products + ']' : products);
  if (part.slots > 0) line("slots", part.slots);
  line("weight", part.weight.text());
  line("risk", part.terms.risk_fraction.text());
  line("leverage", part.terms.leverage_max.text());
  line("stopRequired", part.terms.stop_required);
  if (part.terms.loss_max) line("lossMax", part.terms.loss_max->text());
  if (part.terms.notional_max) line("notionalMax", part.terms.notional_max->text());
  if (part.entry && part.entry->type != OrderType::market) line("entry", backtest::entry_terms_text(*part.entry));
  if (part.auto_convert) line("autoConvert", true);
  if (part.same_open) line("sameOpen", true);
  if (part.timing == GroupTiming{}) return;
  line("windowMs", part.timing.window_ms);
  line("exitWaitMs", part.timing.exit_wait_ms);
}

}  // namespace

InvestmentPlan read_plan_file(const std::filesystem::path& file) try {
  YamlSection top(file.string(), "", yaml_root(yaml_text_of(file), file.string()));
  InvestmentPlan plan;
  top.optional("waitForSignal", plan.waits_for_signal);
  for (YamlSection& part : top.list("parts")) plan.parts.push_back(read_plan_part(part));
  top.finish();
  return plan;
} catch (const ProfileError& error) {
  throw CommandFailed(exit_usage, error.what());
}

std::string plan_file_text(const InvestmentPlan& plan) {
  std::ostringstream out;
  out << std::boolalpha << "waitForSignal: " << plan.waits_for_signal << "\nparts:\n";
  for (const PlanPart& part : plan.parts) write_plan_part(part, out);
  return out.str();
}

}  // namespace tally
