// The models that advise the strategies of an account: which one a name means, what it says of each bar, and what of it is to be
// recorded.
//
//   ModelAdopted, ModelSwitched --> ModelRegistry --AdviceGiven, where the value changes--> the account's log
//   bars ------------------------------^    '--AdviceBook--> the dampers of strategies (strategy/engine/damping.hpp)
//
// Laws
//  - What is recorded of a bar holds, whoever reads it: a model is asked only about bars that are later than all that is
//    recorded. Without its file what was said last holds until every bar that was there is judged; from then on there is no
//    advice.
//  - A model that does worse than none, or whose market has changed, is recorded as only looked at, by nobody's name.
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

// What a person wants of a model.
struct ModelRequest {
  std::string model;
  std::string hash;  // its beginning, of the file that is meant
  ModelMode mode = ModelMode::shadow;
  IdempotencyKey key;
  OperatorId by;
  std::string reason;
};
using ModelWish = ModelRequest;  // released name

// How a model is at work on a product.
struct ModelAtWork {
  ProductId product;
  std::optional<AdviceGiven> said;           // last
  const advice::Adviser* adviser = nullptr;  // null: it is not asked here
};

struct ModelStatus {
  ModelAdopted adopted;             // with today's mode
  std::optional<ModelHash> before;  // what a rollback names
  OperatorId switched_by;           // nobody: by itself, or never
  std::string why_switched;         // empty: it was not since it was adopted
  advice::ModelPtr file;            // null: it is not here
  std::string trouble;              // why not
  std::vector<ModelAtWork> products;
};
using ModelStanding = ModelStatus;  // released name

class ModelRegistry {
 public:
  // The bars of a product that were taken already, in order.
  using Past = std::function<void(const std::function<void(const BarObserved&)>& visit)>;
  struct State {                 // for a kept place
    std::vector<Message> facts;  // which say what all that were recorded said
    std::vector<std::string> keys;
    struct AtWork {
      std::string model;
      ProductId product;
      std::string bytes;  // Adviser::checkpoint()
    };
    std::vector<AtWork> advisers;
  };

  explicit ModelRegistry(std::filesystem::path directory);

  const std::shared_ptr<strategy::AdviceBook>& book() const { return book_; }

  // ---- from what was recorded to where it was
  void forget();
  void take_fact(const Message& fact);  // ModelAdopted, ModelSwitched, AdviceGiven, in their order
  void known_until(Time closed_at);     // something else was recorded of that bar
  void restore(const State& kept);
  State state() const;
  void look_for_files();  // those that were not there may have come

  // ---- at work
  void see(Time closed_at) { newest_ = std::max(newest_, closed_at); }  // each bar, whoever reads it
  // A bar that the dampers of a strategy by `model` are to know of. `all_known`: every bar that was there is judged.
  void take(const std::string& model, const BarObserved& bar, const Past& past, bool all_known);
  // To be recorded, in order; whoever did so takes them away.
  const std::vector<Message>& told() const { return told_; }
  void forget_told() { told_.clear(); }

  // ---- people: the fact to record, and then to take. They throw Denied, NotFound, BadRequest.
  ModelAdopted adoption(const ModelRequest& wish) const;
  ModelSwitched switching(const ModelRequest& wish) const;
  ModelAdopted rollback(const ModelRequest& wish) const;
  bool was_done(const IdempotencyKey& key) const { return keys_.contains(std::string(key.text())); }

  std::vector<ModelStatus> standing() const;

 private:
  struct Named {
    std::vector<ModelAdopted> line;  // those that can be gone back to; the last one is meant
    Time since;                      // bars that close later are its own: adopted again in another mode it goes on
    ModelMode mode = ModelMode::off;
    OperatorId switched_by;
    std::string why_switched;
    bool sides = true;  // see advice::Label::has_sides
    advice::ModelPtr file;
    std::string trouble;
    std::map<ProductId, advice::Adviser> advisers;
    std::map<ProductId, std::string> kept;  // states of advisers
    std::map<ProductId, AdviceGiven> said;  // last
  };
  const Named& named(const std::string& model) const;
  void refuse_doubtful(const Named& named, const ModelHash& hash) const;
  void look_for_file(Named& named) const;
  advice::Adviser* adviser_of(Named& named, ProductId product, const Past& past) const;
  void say(Named& named, const BarObserved& bar, std::optional<Ratio> confidence);
  void write_down(const Named& named, const AdviceGiven& given);
  void step_back(Named& named, const BarObserved& bar);

  std::filesystem::path directory_;
  std::shared_ptr<strategy::AdviceBook> book_ = std::make_shared<strategy::AdviceBook>();
  std::map<std::string, Named> named_;
  std::set<std::string> keys_;
  Time known_until_{INT64_MIN};
  Time newest_{INT64_MIN};  // close of the last bar taken
  std::vector<Message> told_;
};
using ModelDesk = ModelRegistry;  // released name

}  // namespace tally
