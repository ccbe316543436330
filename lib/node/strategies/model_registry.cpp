#include "node/strategies/model_registry.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>

#include "strategy/engine/anchor_bars.hpp"
#include "node/core/failure.hpp"
#include "node/config/models/model_files.hpp"

namespace tally {
namespace {

constexpr std::int64_t book_kept_ns = 7 * ns_per_day;  // a time step is evaluated long before its advice is dropped

bool has_sides(const ModelAdopted& adopted) {
  try {
    return advice::Label::parse(adopted.label).has_sides();
  } catch (const std::invalid_argument&) {
    return true;
  }
}

indicators::Bar bar_of(const BarObserved& bar) { return strategy::anchor_bar_of(bar, 0).bar; }

}  // namespace

ModelRegistry::ModelRegistry(std::filesystem::path directory, std::filesystem::path bundled)
    : directory_(std::move(directory)), bundled_(std::move(bundled)) {}

advice::ModelPtr ModelRegistry::load(const ModelHash& hash) const {
  const advice::ModelPtr model = bundled_.empty() ? nullptr : load_model(bundled_, hash);
  return model ? model : load_model(directory_, hash);
}

// ---- recovery from the journal

void ModelRegistry::forget() {
  book_->forget();
  named_.clear();
  keys_.clear();
  known_until_ = newest_ = Time{INT64_MIN};
  unrecorded_.clear();
}

void ModelRegistry::known_until(Time closed_at) { known_until_ = std::max(known_until_, closed_at); }

void ModelRegistry::take_fact(const Message& fact) {
  if (const auto* given = std::get_if<AdviceGiven>(&fact)) {
    ModelSlot& named = named_[given->model];
    named.known_until = std::max(named.known_until, given->anchor_closed_at);
    named.said.insert_or_assign(given->product, *given);
    add_to_book(named, *given);
  } else if (const auto* switched = std::get_if<ModelSwitched>(&fact)) {
    keys_.insert(std::string(switched->key.text()));
    ModelSlot& named = named_[switched->model];
    named.known_until = std::max(named.known_until, switched->after);
    named.mode = switched->mode;
    named.switched_by = switched->by;
    named.why_switched = switched->reason;
    if (named.mode == ModelMode::off) named.advisers.clear(), named.kept.clear();
  } else if (const auto* adopted = std::get_if<ModelAdopted>(&fact)) {
    keys_.insert(std::string(adopted->key.text()));
    ModelSlot& named = named_[adopted->model];
    named.known_until = std::max(named.known_until, adopted->after);
    const bool is_new_model = named.adoptions.empty() || named.adoptions.back().hash != adopted->hash;
    const bool is_rollback =
        is_new_model && named.adoptions.size() > 1 && named.adoptions[named.adoptions.size() - 2].hash == adopted->hash;
    if (is_rollback) named.adoptions.pop_back();
    if (is_rollback || !is_new_model) named.adoptions.pop_back();
    named.adoptions.push_back(*adopted);
    if (is_new_model) named.since = adopted->after;
    named.mode = adopted->mode;
    named.switched_by = {};
    named.why_switched.clear();
    named.sides = has_sides(*adopted);
    if (!is_new_model) return;
    named.advisers.clear();
    named.kept.clear();
    named.file = nullptr;
    look_for_file(named);
  }
}

void ModelRegistry::look_for_file(ModelSlot& named) const {
  if (named.file || named.adoptions.empty()) return;
  const ModelHash& hash = named.adoptions.back().hash;
  try {
    named.file = load(hash);
    named.trouble =
        named.file ? "" : "model file " + (directory_ / (std::string(hash.text()) + ".model")).string() + " was not found";
  } catch (const std::exception& error) {
    named.trouble = error.what();
  }
}

void ModelRegistry::look_for_files() {
  for (auto& [name, named] : named_) {
    const bool was_here = named.file != nullptr;
    const std::string trouble = named.trouble;
    look_for_file(named);
    if (!was_here && named.file && !trouble.empty()) spdlog::info("model {}: the model file is now available", name);
    if (!named.trouble.empty() && named.trouble != trouble)
      spdlog::warn("model {}: cannot give advice on this node: {}", name, named.trouble);
  }
}

ModelRegistry::State ModelRegistry::state() const {
  State state;
  state.keys.assign(keys_.begin(), keys_.end());
  for (const auto& [name, named] : named_) {
    if (named.adoptions.empty()) continue;
    state.facts.insert(state.facts.end(), named.adoptions.begin(), named.adoptions.end());
    std::get<ModelAdopted>(state.facts.back()).after = named.since;
    if (!named.why_switched.empty())
      state.facts.emplace_back(
          ModelSwitched{IdempotencyKey("kept"), named.switched_by, name, named.mode, named.why_switched, named.since});
    for (const auto& [product, said] : named.said) state.facts.emplace_back(said);
    for (const auto& [product, adviser] : named.advisers) state.advisers.push_back({name, product, adviser.checkpoint()});
    for (const auto& [product, bytes] : named.kept) state.advisers.push_back({name, product, bytes});
  }
  return state;
}

void ModelRegistry::restore(const State& kept) {
  for (const Message& fact : kept.facts) take_fact(fact);
  keys_ = {kept.keys.begin(), kept.keys.end()};
  for (const State::AtWork& saved : kept.advisers) named_[saved.model].kept[saved.product] = saved.bytes;
}

void ModelRegistry::restore(const State::AtWork& adviser) {
  ModelSlot& named = named_[adviser.model];
  if (!named.adoptions.empty() && named.mode != ModelMode::off && adviser.bytes.starts_with(named.adoptions.back().hash.text()))
    named.kept[adviser.product] = adviser.bytes;
}

// ---- live operation

advice::FeatureSetPtr ModelRegistry::cold_features(const std::string& model, ProductId product) const {
  const auto found = named_.find(model);
  if (found == named_.end()) return nullptr;
  const ModelSlot& named = found->second;
  const bool has_state = named.advisers.contains(product) || named.kept.contains(product);
  return named.file && named.mode != ModelMode::off && !has_state ? named.file->features() : nullptr;
}

advice::Adviser* ModelRegistry::adviser_of(ModelSlot& named, ProductId product, const Past& past) const {
  if (!named.file || named.mode == ModelMode::off) return nullptr;
  const auto known = named.advisers.find(product);
  if (known != named.advisers.end()) return &known->second;
  advice::Adviser adviser(named.file);
  const auto kept = named.kept.find(product);
  if (kept != named.kept.end()) {
    adviser.resume(kept->second);
    named.kept.erase(kept);
  } else {
    past([&](const BarObserved& bar) {
      if (bar.closed_at - bar.opened_at == named.file->features()->anchor_ns())
        adviser.take(bar.closed_at.ns, bar_of(bar), bar.closed_at > named.since);
    });
  }
  return &named.advisers.emplace(product, std::move(adviser)).first->second;
}

void ModelRegistry::take(const std::string& model, const BarObserved& bar, const Past& past, bool all_known) {
  const auto found = named_.find(model);
  if (found == named_.end() || found->second.adoptions.empty()) return;
  ModelSlot& named = found->second;
  advice::Adviser* const adviser = adviser_of(named, bar.product, past);
  std::optional<Ratio> confidence;
  if (adviser) {
    const bool another_strategy_reads_it_too = bar.closed_at.ns <= adviser->closed_at();
    if (another_strategy_reads_it_too || bar.closed_at - bar.opened_at != adviser->model().features()->anchor_ns()) return;
    confidence = adviser->take(bar.closed_at.ns, bar_of(bar), bar.closed_at > named.since);
  }
  if (!adviser) named.kept.erase(bar.product);  // the saved state has missed this bar
  if (bar.closed_at <= std::max(known_until_, named.known_until)) return;
  if (!adviser && named.mode != ModelMode::off && !all_known) return;
  emit_advice(named, bar, confidence);
  if (adviser && named.mode == ModelMode::live) demote_if_degraded(named, bar);
}

void ModelRegistry::emit_advice(ModelSlot& named, const BarObserved& bar, std::optional<Ratio> confidence) {
  const ModelAdopted& adopted = named.adoptions.back();
  const AdviceGiven given{
      adopted.model, adopted.hash, adopted.features, bar.product, bar.closed_at, confidence, named.mode != ModelMode::live};
  const auto last = named.said.find(bar.product);
  const bool silent = last == named.said.end() || !last->second.confidence;
  if (silent && !confidence) return;
  if (!silent && confidence == last->second.confidence && given.shadow == last->second.shadow && given.hash == last->second.hash)
    return;
  named.said.insert_or_assign(bar.product, given);
  add_to_book(named, given);
  book_->forget_before(bar.closed_at.ns - book_kept_ns);
  unrecorded_.emplace_back(given);
}

void ModelRegistry::add_to_book(const ModelSlot& named, const AdviceGiven& given) {
  book_->write(given.model, given.product,
               {given.anchor_closed_at.ns, given.confidence, !given.shadow, named.sides, strategy::short_name(given.hash)});
}

void ModelRegistry::demote_if_degraded(ModelSlot& named, const BarObserved& bar) {
  const auto doubt = named.advisers.at(bar.product).doubt();
  if (!doubt) return;
  const ModelAdopted& adopted = named.adoptions.back();
  ModelSwitched switched;
  switched.key =
      IdempotencyKey("doubt-" + std::string(strategy::short_name(adopted.hash).text()) + '-' + std::to_string(bar.closed_at.ns));
  switched.model = adopted.model;
  switched.mode = ModelMode::shadow;
  switched.reason = *doubt + " (" + std::string(bar.product.text()) + ")";
  switched.after = bar.closed_at;
  spdlog::warn("model {} was switched to shadow mode: {}", switched.model, switched.reason);
  take_fact(switched);
  unrecorded_.emplace_back(std::move(switched));
}

// ---- operator requests

const ModelRegistry::ModelSlot& ModelRegistry::named(const std::string& model) const {
  const auto found = named_.find(model);
  if (found != named_.end() && !found->second.adoptions.empty()) return found->second;
  throw NotFound("no model has been adopted under the name '" + model + "'. Check the name, or adopt a model first");
}

// Denies live mode for a model that would fall back to shadow mode at the next bar.
void ModelRegistry::refuse_doubtful(const ModelSlot& named, const ModelHash& hash) const {
  if (named.adoptions.back().hash != hash) return;
  for (const auto& [product, adviser] : named.advisers)
    if (const auto doubt = adviser.doubt())
      throw Denied("DOUBTFUL: the model would immediately fall back to shadow mode: " + *doubt + " (" +
                   std::string(product.text()) + ")");
}

ModelAdopted ModelRegistry::adoption(const ModelRequest& request) const {
  std::vector<ModelHash> matches = models_like(directory_, request.hash);
  for (const ModelHash& hash : models_like(bundled_, request.hash))
    if (std::ranges::count(matches, hash) == 0) matches.push_back(hash);
  if (matches.empty())
    throw NotFound("no model in " + directory_.string() + "/ on this node has a hash that starts with '" + request.hash + "'");
  if (matches.size() > 1)
    throw BadRequest("hash prefix '" + request.hash + "' matches " + std::to_string(matches.size()) +
                     " models. Specify a longer prefix");
  advice::ModelPtr model;
  try {
    model = load(matches.front());
  } catch (const advice::ModelError& error) {
    throw Damaged(error.what());
  }
  if (!model) throw NotFound("the model file was removed while it was being loaded. Train or import the model again");
  const advice::ModelFacts& facts = model->facts();
  if (facts.verdict != advice::Verdict::edge)
    throw Denied("NO_EDGE: " + (facts.why.empty() ? "the model did no better than chance on out-of-sample bars" : facts.why));
  if (const auto& columns = model->features()->definition().columns; !columns.empty())
    throw Denied("NEEDS_COLUMN: the model reads column '" + columns.front() + "', which is not available on a running node");
  if (const auto known = named_.find(request.model);
      request.mode == ModelMode::live && known != named_.end() && !known->second.adoptions.empty())
    refuse_doubtful(known->second, model->hash());
  return {request.key,           request.by,   request.model,  model->hash(), model->features()->hash(),
          model->label().text(), request.mode, request.reason, newest_};
}

ModelSwitched ModelRegistry::switching(const ModelRequest& request) const {
  const ModelSlot& named = this->named(request.model);
  if (request.mode == ModelMode::live) refuse_doubtful(named, named.adoptions.back().hash);
  const std::string reason = request.reason.empty() ? "switched manually" : request.reason;
  return {request.key, request.by, request.model, request.mode, reason, newest_};
}

ModelAdopted ModelRegistry::rollback(const ModelRequest& request) const {
  const ModelSlot& named = this->named(request.model);
  if (named.adoptions.size() < 2) throw Denied("NO_MODEL_BEFORE: '" + request.model + "' has no previous model to roll back to");
  ModelAdopted before = named.adoptions[named.adoptions.size() - 2];
  before.key = request.key;
  before.by = request.by;
  before.mode = named.mode;
  before.after = newest_;
  before.reason = "rolled back from " + std::string(strategy::short_name(named.adoptions.back().hash).text()) +
                  (request.reason.empty() ? "" : ": " + request.reason);
  return before;
}

std::vector<ModelStatus> ModelRegistry::standing() const {
  std::vector<ModelStatus> all;
  for (const auto& [name, named] : named_) {
    if (named.adoptions.empty()) continue;
    ModelStatus row;
    row.adopted = named.adoptions.back();
    row.adopted.mode = named.mode;
    if (named.adoptions.size() > 1) row.before = named.adoptions[named.adoptions.size() - 2].hash;
    row.switched_by = named.switched_by;
    row.why_switched = named.why_switched;
    row.file = named.file;
    row.trouble = named.trouble;
    std::set<ProductId> products;
    for (const auto& [product, said] : named.said) products.insert(product);
    for (const auto& [product, adviser] : named.advisers) products.insert(product);
    for (const ProductId product : products) {
      const auto said = named.said.find(product);
      const auto adviser = named.advisers.find(product);
      row.products.push_back({product, said == named.said.end() ? std::nullopt : std::optional(said->second),
                              adviser == named.advisers.end() ? nullptr : &adviser->second});
    }
    all.push_back(std::move(row));
  }
  return all;
}

}  // namespace tally
