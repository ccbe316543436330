// Registry of the models that advise an account's strategies. It maps names to model files, evaluates the models on each bar, and
// produces the advice to record.
//
//   ModelAdopted, ModelSwitched --> ModelRegistry --AdviceGiven, where the value changes--> the account's log
//   bars ------------------------------^    '--AdviceBook--> the dampers of strategies (strategy/engine/damping.hpp)
//
// Invariants
//  - Recorded advice is authoritative. A model is evaluated only on bars later than everything recorded. If its file is missing,
//    its last advice applies until the backlog of bars is evaluated, and after that there is no advice.
//  - A model that does worse than no model, or whose inputs have drifted, is switched to shadow mode with no operator named.
#pragma once

#include <algorithm>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <vector>

#include "strategy/advice/adviser.hpp"
#include "strategy/engine/advice_book.hpp"
#include "messages/market.hpp"
#include "messages/message.hpp"

namespace tally {

// An operator's request to adopt, switch or roll back a model.
struct ModelRequest {
  std::string model;
  std::string hash;  // prefix of the model file's hash
  ModelMode mode = ModelMode::shadow;
  IdempotencyKey key;
  OperatorId by;
  std::string reason;
};

// A model's state for one product.
struct ModelAtWork {
  ProductId product;
  std::optional<AdviceGiven> said;           // latest advice
  const advice::Adviser* adviser = nullptr;  // null if the model is not evaluated on this node
};

struct ModelStatus {
  ModelAdopted adopted;             // with the current mode
  std::optional<ModelHash> before;  // target of a rollback
  OperatorId switched_by;           // empty if switched automatically or never
  std::string why_switched;         // empty if not switched since adoption
  advice::ModelPtr file;            // null if the file is not available on this node
  std::string trouble;              // why it is not available
  std::vector<ModelAtWork> products;
};

class ModelRegistry {
 public:
  // Visits the bars of a product that were already processed, in order.
  using Past = std::function<void(const std::function<void(const BarObserved&)>& visit)>;
  struct State {                 // for a checkpoint
    std::vector<Message> facts;  // journal events that reproduce the current state
    std::vector<std::string> keys;
    struct AtWork {  // the saved state of one model for one product
      std::string model;
      ProductId product;
      std::string bytes;  // Adviser::checkpoint()
    };
    std::vector<AtWork> advisers;
  };

  // `bundled` is the folder of the account's bundle, which is searched first.
  explicit ModelRegistry(std::filesystem::path directory, std::filesystem::path bundled = {});

  const std::shared_ptr<strategy::AdviceBook>& book() const { return book_; }

  // ---- recovery from the journal
  void forget();                        // clears all state
  void take_fact(const Message& fact);  // ModelAdopted, ModelSwitched, AdviceGiven, in their order
  void known_until(Time closed_at);     // marks the advice up to this bar as already recorded
  void restore(const State& saved_state);
  void restore(const State::AtWork& adviser);  // ignored if another model has been adopted since
  State state() const;
  void look_for_files();  // retries model files that were missing

  // ---- live operation
  void note_bar_close(Time closed_at) { newest_ = std::max(newest_, closed_at); }  // call for every bar
  // Evaluates `model` on a bar, for the strategies whose entries it filters.
  void take(const std::string& model, const BarObserved& bar, const Past& past, bool is_caught_up);
  // The features of `model` if it is evaluated here and has no state for the product yet. Otherwise null.
  advice::FeatureSetPtr cold_features(const std::string& model, ProductId product) const;
  void warm_up(const std::string& model, ProductId product, const Past& past) { adviser_of(slots_.at(model), product, past); }
  // Facts to record, in order. Call clear_unrecorded() after recording them.
  const std::vector<Message>& unrecorded_events() const { return unrecorded_; }
  void clear_unrecorded() { unrecorded_.clear(); }

  // ---- operator requests. Each returns a fact to record and then pass to take_fact(), or throws Denied, NotFound or BadRequest.
  ModelAdopted adoption(const ModelRequest& request) const;
  ModelSwitched switching(const ModelRequest& request) const;
  ModelAdopted rollback(const ModelRequest& request) const;
  bool has_processed(const IdempotencyKey& key) const { return keys_.contains(std::string(key.text())); }

  std::vector<ModelStatus> statuses() const;  // the status of every deployed model

 private:
  struct ModelSlot {
    std::vector<ModelAdopted> adoptions;  // rollback history. The last one is current
    Time since;  // the current model applies to bars that close later. Adopting it again in another mode does not reset this
    // Close of the bar of this model's newest recorded fact. Another model's worker may be further ahead.
    Time known_until{INT64_MIN};
    ModelMode mode = ModelMode::off;
    OperatorId switched_by;
    std::string why_switched;
    bool sides = true;  // see advice::Label::has_sides
    advice::ModelPtr file;
    std::string trouble;
    std::map<ProductId, advice::Adviser> advisers;
    std::map<ProductId, std::string> saved_state;  // adviser checkpoints that are not resumed yet
    std::map<ProductId, AdviceGiven> latest_advice;
  };
  const ModelSlot& slot(const std::string& model) const;
  void deny_if_degraded(const ModelSlot& slot, const ModelHash& hash) const;
  advice::ModelPtr load(const ModelHash& hash) const;
  void try_load_file(ModelSlot& slot) const;
  advice::Adviser* adviser_of(ModelSlot& slot, ProductId product, const Past& past) const;
  void emit_advice(ModelSlot& slot, const BarObserved& bar, std::optional<Ratio> confidence);
  void add_to_book(const ModelSlot& slot, const AdviceGiven& given);
  void demote_if_degraded(ModelSlot& slot, const BarObserved& bar);

  std::filesystem::path directory_;
  std::filesystem::path bundled_;
  std::shared_ptr<strategy::AdviceBook> book_ = std::make_shared<strategy::AdviceBook>();
  std::map<std::string, ModelSlot> slots_;
  std::set<std::string> keys_;
  Time known_until_{INT64_MIN};
  Time newest_{INT64_MIN};  // close of the last bar taken
  std::vector<Message> unrecorded_;
};

}  // namespace tally
