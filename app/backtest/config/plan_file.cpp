// Reads and writes an investment plan (model portfolio) as a file.
#include "app/backtest/config/plan_file.hpp"

#include <sstream>
#include <utility>

#include "app/backtest/config/config_entry.hpp"
#include "files/plans/plan_table.hpp"
#include "files/plans/plan_weights.hpp"
#include "files/yaml_document.hpp"
#include "node/account/bundle/upload_limits.hpp"

namespace tally {
namespace {

[[noreturn]] void refuse_plan_weights(const YamlSection& section, std::string_view key, const std::string& problem) try {
  section.refuse(key, problem);
} catch (const ProfileError& error) {
  throw PlanWeightError(error.what());
}

WrittenWeight read_part_weight(YamlSection& section) {
  const auto text = section.value<std::string>("weight");
  const auto weight = written_weight(text);
  const std::string problem = weight_problem(text, weight);
  if (!weight) section.refuse("weight", problem);
  if (!problem.empty()) refuse_plan_weights(section, "weight", problem);
  return *weight;
}

// A list of parts with a mistake must not be taken for a table, so this does not parse the text.
bool lists_plan_parts(std::string text, const std::filesystem::path& file) {
  std::erase_if(text, [](char letter) { return letter == '"' || letter == '\'' || letter == ' '; });
  const bool is_yaml = file.extension() == ".yaml" || file.extension() == ".yml";
  return text.find("parts:") != std::string::npos || (is_yaml && text.find("weight:") != std::string::npos);
}

PlanPart read_plan_part(YamlSection& section) {
  PlanPart part;
  part.terms = whole_part_terms();
  section.optional("source", part.source);
  if (!section.optional("products", part.products))
    part.products = {section.value<ProductId>("product")};
  else if (section.has("product"))
    section.refuse("product", "cannot be combined with 'products'. Remove one of them");
  section.optional("slots", part.slots);
  section.optional("risk", part.terms.risk_fraction);
  section.optional("leverage", part.terms.leverage_max);
  part.terms.stop_required = part.terms.risk_fraction < Ratio::whole(1);
  section.fill_optional(part.terms, {"risk_fraction", "leverage_max", "active"});
  part.auto_convert = part.is_held();
  section.optional("autoConvert", part.auto_convert);
  section.optional("sameOpen", part.same_open);
  section.fill_optional(part.timing);
  if (section.has("entry")) part.entry = backtest::read_entry_terms(section.section("entry"), false);
  section.finish();
  return part;
}

PlanFile plan_of_table(const std::filesystem::path& file, PlanTableOptions options, TableAnswers answer) {
  for (;;) try {
      PlanTableParts table = read_plan_table(file, options);
      return {{{}, std::move(table.parts)}, {}, std::move(table.reading)};
    } catch (const UnclearTable& unclear) {
      if (!answer || !answer(unclear, file, options.table)) throw;
    }
}

std::string plan_name_scalar(const auto& id) { return YAML::Dump(YAML::Node(std::string(id.text()))); }

void write_plan_part(const PlanPart& part, std::ostream& out) {
  const char* indent = "  - ";
  const auto line = [&](const char* key, const auto& value) {
    out << std::exchange(indent, "    ") << key << ": " << value << '\n';
  };
  const bool only_holds = part.is_held() && part.terms.risk_fraction == Ratio::whole(1) &&
                          part.terms.leverage_max == Ratio::whole(1) && !part.terms.stop_required;
  std::string products;
  for (const ProductId product : part.products) products.append(products.empty() ? "" : ", ").append(plan_name_scalar(product));
  if (!only_holds && !part.source.empty()) line("source", plan_name_scalar(part.source));
  line(part.slots > 0 ? "products" : "product", part.slots > 0 ? '[' + products + ']' : products);
  if (part.slots > 0) line("slots", part.slots);
  line("weight", part.weight.text());
  if (!only_holds) {
    line("risk", part.terms.risk_fraction.text());
    line("leverage", part.terms.leverage_max.text());
    line("stopRequired", part.terms.stop_required);
  }
  if (part.terms.loss_max) line("lossMax", part.terms.loss_max->text());
  if (part.terms.notional_max) line("notionalMax", part.terms.notional_max->text());
  if (part.entry && part.entry->type != OrderType::market) line("entry", backtest::entry_terms_text(*part.entry));
  if (part.auto_convert != part.is_held()) line("autoConvert", part.auto_convert);
  if (part.same_open) line("sameOpen", true);
  if (part.timing == GroupTiming{}) return;
  line("windowMs", part.timing.window_ms);
  line("exitWaitMs", part.timing.exit_wait_ms);
}

}  // namespace

PlanFile read_plan(YamlSection& section) {
  PlanFile plan;
  std::vector<WrittenWeight> weights;
  section.optional("waitForSignal", plan.waits_for_signal);
  if (section.has("reinvest")) plan.reinvest = section.value<bool>("reinvest");
  for (YamlSection& part : section.list("parts")) {
    weights.push_back(read_part_weight(part));
    plan.parts.push_back(read_plan_part(part));
  }
  section.finish();
  if (const std::string problem = weight_sum_problem(weights); !problem.empty()) refuse_plan_weights(section, "parts", problem);
  assign_plan_weights(plan.parts, weights);
  return plan;
}

PlanFile read_plan_file(const std::filesystem::path& file, PlanTableOptions options, TableAnswers answer) try {
  const std::string bytes = yaml_text_of(file);
  std::optional<TemporaryUpload> piped;  // a pipe can be read only once
  const std::filesystem::path readable = std::filesystem::is_regular_file(file) ? file : piped.emplace(bytes).path();
  if (bytes.starts_with("PK\x03\x04") || !lists_plan_parts(TextLines(readable).read_all(yaml_bytes_max), file))
    return plan_of_table(readable, std::move(options), answer);
  const YAML::Node root = yaml_root(bytes, file.string());
  if (!root.IsMap()) throw ProfileError(file.string() + ": the key `parts` is missing. Write `parts:` above the list");
  YamlSection top(file.string(), "", root);
  return read_plan(top);
} catch (const InputError& error) {
  throw ProfileError(InputError(error.problem, file.string(), error.line, error.cause).what());
} catch (const TextFileError& error) {
  throw ProfileError(error.what());
}

std::string plan_file_text(const PlanFile& plan) {
  std::ostringstream out;
  out << std::boolalpha << "waitForSignal: " << plan.waits_for_signal << '\n';
  if (plan.reinvest) out << "reinvest: " << *plan.reinvest << '\n';
  out << "parts:\n";
  for (const PlanPart& part : plan.parts) write_plan_part(part, out);
  return out.str();
}

}  // namespace tally
