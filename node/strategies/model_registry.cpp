// The models that filter an account's entry signals. For each model name, it keeps the deployment history and one evaluator per
// product, and publishes the model's confidence for each bar (its advice). The state is rebuilt from journal events. In shadow
// mode, advice is recorded but has no effect.
#include "node/strategies/model_registry.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>

#include "strategy/engine/anchor_bars.hpp"
#include "node/core/failure.hpp"
#include "node/config/models/model_files.hpp"

namespace tally {
namespace {

constexpr std::int64_t advice_retention_ns = 7 * ns_per_day;  // a time step is evaluated long before its advice is dropped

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
  slots_.clear();
  keys_.clear();
  known_until_ = newest_ = Time{INT64_MIN};
  unrecorded_.clear();
}

void ModelRegistry::known_until(Time closed_at) { known_until_ = std::max(known_until_, closed_at); }

void ModelRegistry::take_fact(const Message& fact) {
  if (const auto* given = get_if<AdviceGiven>(&fact)) {
    ModelSlot& slot = slots_[given->model];
    slot.known_until = std::max(slot.known_until, given->anchor_closed_at);
    slot.latest_advice.insert_or_assign(given->product, *given);
    add_to_book(slot, *given);
  } else if (const auto* switched = get_if<ModelSwitched>(&fact)) {
    keys_.insert(std::string(switched->key.text()));
    ModelSlot& slot = slots_[switched->model];
    slot.known_until = std::max(slot.known_until, switched->after);
    slot.mode = switched->mode;
    slot.switched_by = switched->by;
    slot.why_switched = switched->reason;
    if (slot.mode == ModelMode::off) slot.advisers.clear(), slot.saved_state.clear();
  } else if (const auto* adopted = get_if<ModelAdopted>(&fact)) {
    keys_.insert(std::string(adopted->key.text()));
    ModelSlot& slot = slots_[adopted->model];
    slot.known_until = std::max(slot.known_until, adopted->after);
    const bool is_new_model = slot.adoptions.empty() || slot.adoptions.back().hash != adopted->hash;
    const bool is_rollback =
        is_new_model && slot.adoptions.size() > 1 && slot.adoptions[slot.adoptions.size() - 2].hash == adopted->hash;
    if (is_rollback) slot.adoptions.pop_back();
    if (is_rollback || !is_new_model) slot.adoptions.pop_back();
    slot.adoptions.push_back(*adopted);
    if (is_new_model) slot.since = adopted->after;
    slot.mode = adopted->mode;
    slot.switched_by = {};
    slot.why_switched.clear();
    slot.sides = has_sides(*adopted);
    if (!is_new_model) return;
    slot.advisers.clear();
    slot.saved_state.clear();
    slot.file = nullptr;
    try_load_file(slot);
  }
}

void ModelRegistry::try_load_file(ModelSlot& slot) const {
  if (slot.file || slot.adoptions.empty()) return;
  const ModelHash& hash = slot.adoptions.back().hash;
  try {
    slot.file = load(hash);
    slot.trouble =
        slot.file ? "" : "model file " + (directory_ / (std::string(hash.text()) + ".model")).string() + " was not found";
  } catch (const std::exception& error) {
    slot.trouble = error.what();
  }
}

void ModelRegistry::look_for_files() {
  for (auto& [name, slot] : slots_) {
    const bool was_loaded = slot.file != nullptr;
    const std::string trouble = slot.trouble;
    try_load_file(slot);
    if (!was_loaded && slot.file && !trouble.empty()) spdlog::info("model {}: the model file is now available", name);
    if (!slot.trouble.empty() && slot.trouble != trouble)
      spdlog::warn("model {}: cannot give advice on this node: {}", name, slot.trouble);
  }
}

ModelRegistry::State ModelRegistry::state() const {
  State state;
  state.keys.assign(keys_.begin(), keys_.end());
  for (const auto& [name, slot] : slots_) {
    if (slot.adoptions.empty()) continue;
    state.facts.insert(state.facts.end(), slot.adoptions.begin(), slot.adoptions.end());
    std::get<ModelAdopted>(state.facts.back()).after = slot.since;
    if (!slot.why_switched.empty())
      state.facts.emplace_back(
          ModelSwitched{IdempotencyKey("kept"), slot.switched_by, name, slot.mode, slot.why_switched, slot.since});
    for (const auto& [product, latest_advice] : slot.latest_advice) state.facts.emplace_back(latest_advice);
    for (const auto& [product, adviser] : slot.advisers) state.advisers.push_back({name, product, adviser.checkpoint()});
    for (const auto& [product, bytes] : slot.saved_state) state.advisers.push_back({name, product, bytes});
  }
  return state;
}

void ModelRegistry::restore(const State& saved_state) {
  for (const Message& fact : saved_state.facts) take_fact(fact);
  keys_ = {saved_state.keys.begin(), saved_state.keys.end()};
  for (const State::AtWork& saved : saved_state.advisers) slots_[saved.model].saved_state[saved.product] = saved.bytes;
}

void ModelRegistry::restore(const State::AtWork& adviser) {
  ModelSlot& slot = slots_[adviser.model];
  if (!slot.adoptions.empty() && slot.mode != ModelMode::off && adviser.bytes.starts_with(slot.adoptions.back().hash.text()))
    slot.saved_state[adviser.product] = adviser.bytes;
}

// ---- live operation

advice::FeatureSetPtr ModelRegistry::cold_features(const std::string& model, ProductId product) const {
  const auto found = slots_.find(model);
  if (found == slots_.end()) return nullptr;
  const ModelSlot& slot = found->second;
  const bool has_state = slot.advisers.contains(product) || slot.saved_state.contains(product);
  return slot.file && slot.mode != ModelMode::off && !has_state ? slot.file->features() : nullptr;
}

advice::Adviser* ModelRegistry::adviser_of(ModelSlot& slot, ProductId product, const Past& past) const {
  if (!slot.file || slot.mode == ModelMode::off) return nullptr;
  const auto known = slot.advisers.find(product);
  if (known != slot.advisers.end()) return &known->second;
  advice::Adviser adviser(slot.file);
  const auto saved_state = slot.saved_state.find(product);
  if (saved_state != slot.saved_state.end()) {
    adviser.resume(saved_state->second);
    slot.saved_state.erase(saved_state);
  } else {
    past([&](const BarObserved& bar) {
      if (bar.closed_at - bar.opened_at == slot.file->features()->anchor_ns())
        adviser.take(bar.closed_at.ns, bar_of(bar), bar.closed_at > slot.since);
    });
  }
  return &slot.advisers.emplace(product, std::move(adviser)).first->second;
}

// Evaluates a model on a bar. `past` supplies warm-up bars.
void ModelRegistry::take(const std::string& model, const BarObserved& bar, const Past& past, bool is_caught_up) {
  const auto found = slots_.find(model);
  if (found == slots_.end() || found->second.adoptions.empty()) return;
  ModelSlot& slot = found->second;
  advice::Adviser* const adviser = adviser_of(slot, bar.product, past);
  std::optional<Ratio> confidence;
  if (adviser) {
    const bool already_evaluated = bar.closed_at.ns <= adviser->closed_at();
    if (already_evaluated || bar.closed_at - bar.opened_at != adviser->model().features()->anchor_ns()) return;
    confidence = adviser->take(bar.closed_at.ns, bar_of(bar), bar.closed_at > slot.since);
  }
  if (!adviser) slot.saved_state.erase(bar.product);  // the saved state has missed this bar
  if (bar.closed_at <= std::max(known_until_, slot.known_until)) return;
  if (!adviser && slot.mode != ModelMode::off && !is_caught_up) return;
  emit_advice(slot, bar, confidence);
  if (adviser && slot.mode == ModelMode::live) demote_if_degraded(slot, bar);
}

void ModelRegistry::emit_advice(ModelSlot& slot, const BarObserved& bar, std::optional<Ratio> confidence) {
  const ModelAdopted& adopted = slot.adoptions.back();
  const AdviceGiven given{
      adopted.model, adopted.hash, adopted.features, bar.product, bar.closed_at, confidence, slot.mode != ModelMode::live};
  const auto last = slot.latest_advice.find(bar.product);
  const bool had_no_confidence = last == slot.latest_advice.end() || !last->second.confidence;
  if (had_no_confidence && !confidence) return;
  if (!had_no_confidence && confidence == last->second.confidence && given.shadow == last->second.shadow &&
      given.hash == last->second.hash)
    return;
  slot.latest_advice.insert_or_assign(bar.product, given);
  add_to_book(slot, given);
  book_->forget_before(bar.closed_at.ns - advice_retention_ns);
  unrecorded_.emplace_back(given);
}

void ModelRegistry::add_to_book(const ModelSlot& slot, const AdviceGiven& given) {
  book_->write(given.model, given.product,
               {given.anchor_closed_at.ns, given.confidence, !given.shadow, slot.sides, strategy::short_name(given.hash)});
}

void ModelRegistry::demote_if_degraded(ModelSlot& slot, const BarObserved& bar) {
  const auto doubt = slot.advisers.at(bar.product).doubt();
  if (!doubt) return;
  const ModelAdopted& adopted = slot.adoptions.back();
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

const ModelRegistry::ModelSlot& ModelRegistry::slot(const std::string& model) const {
  const auto found = slots_.find(model);
  if (found != slots_.end() && !found->second.adoptions.empty()) return found->second;
  throw NotFound("no model has been adopted under the name '" + model + "'. Check the name, or adopt a model first");
}

// Denies live mode for a model that would fall back to shadow mode at the next bar.
void ModelRegistry::deny_if_degraded(const ModelSlot& slot, const ModelHash& hash) const {
  if (slot.adoptions.back().hash != hash) return;
  for (const auto& [product, adviser] : slot.advisers)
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
  if (const auto known = slots_.find(request.model);
      request.mode == ModelMode::live && known != slots_.end() && !known->second.adoptions.empty())
    deny_if_degraded(known->second, model->hash());
  return {request.key,           request.by,   request.model,  model->hash(), model->features()->hash(),
          model->label().text(), request.mode, request.reason, newest_};
}

ModelSwitched ModelRegistry::switching(const ModelRequest& request) const {
  const ModelSlot& slot = this->slot(request.model);
  if (request.mode == ModelMode::live) deny_if_degraded(slot, slot.adoptions.back().hash);
  const std::string reason = request.reason.empty() ? "switched manually" : request.reason;
  return {request.key, request.by, request.model, request.mode, reason, newest_};
}

ModelAdopted ModelRegistry::rollback(const ModelRequest& request) const {
  const ModelSlot& slot = this->slot(request.model);
  if (slot.adoptions.size() < 2) throw Denied("NO_MODEL_BEFORE: '" + request.model + "' has no previous model to roll back to");
  ModelAdopted before = slot.adoptions[slot.adoptions.size() - 2];
  before.key = request.key;
  before.by = request.by;
  before.mode = slot.mode;
  before.after = newest_;
  before.reason = "rolled back from " + std::string(strategy::short_name(slot.adoptions.back().hash).text()) +
                  (request.reason.empty() ? "" : ": " + request.reason);
  return before;
}

// Returns the status of every deployed model.
std::vector<ModelStatus> ModelRegistry::statuses() const {
  std::vector<ModelStatus> all;
  for (const auto& [name, slot] : slots_) {
    if (slot.adoptions.empty()) continue;
    ModelStatus row;
    row.adopted = slot.adoptions.back();
    row.adopted.mode = slot.mode;
    if (slot.adoptions.size() > 1) row.before = slot.adoptions[slot.adoptions.size() - 2].hash;
    row.switched_by = slot.switched_by;
    row.why_switched = slot.why_switched;
    row.file = slot.file;
    row.trouble = slot.trouble;
    std::set<ProductId> products;
    for (const auto& [product, latest_advice] : slot.latest_advice) products.insert(product);
    for (const auto& [product, adviser] : slot.advisers) products.insert(product);
    for (const ProductId product : products) {
      const auto latest_advice = slot.latest_advice.find(product);
      const auto adviser = slot.advisers.find(product);
      row.products.push_back({product,
                              latest_advice == slot.latest_advice.end() ? std::nullopt : std::optional(latest_advice->second),
                              adviser == slot.advisers.end() ? nullptr : &adviser->second});
    }
    all.push_back(std::move(row));
  }
  return all;
}

}  // namespace tally
