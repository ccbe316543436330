// How what a model said came true, against saying the share of yes in its training each time.
//
// One question is open at a time, so that no two answers are about the same minutes: 500 answers are 500, not the same few moves
// counted again and again.
#pragma once

#include <deque>
#include <vector>

#include "strategy/advice/model.hpp"

namespace tally::advice {

class LiveScore {
 public:
  static constexpr std::size_t answers_max = 500;
  static constexpr double standard_errors_max = 3;  // by which the loss may exceed the base rate's by chance

  // `legacy`: see Model::has_legacy_monitoring().
  LiveScore(const Label& label, Ratio base_rate, bool legacy) : base_rate_(base_rate), legacy_(legacy), watch_(label) {}

  // An anchor bar, and what was said of it; nothing: there is no question about it.
  void take(std::int64_t closed_at, const indicators::Bar& bar, std::optional<Ratio> said);

  std::size_t answers() const { return answers_.size(); }
  // Log loss an answer, of the last answers_max; 0 of none. The less the better.
  double loss() const { return loss_of({}); }
  double loss_of_base_rate() const { return loss_of(base_rate_); }
  // Whether answers_max outcomes show a loss that is significantly above the base rate's.
  bool worse_than_base_rate() const;
  std::vector<Reliability> reliability() const;  // ten, as in ModelFacts

  template <class Self, class Visitor>
  static void fields(Self& self, Visitor& visit) {
    visit(self.watch_, self.asks_, self.asked_);
    std::uint64_t count = self.answers_.size();
    visit(count);
    if constexpr (Visitor::reads) {
      if (count > answers_max) throw indicators::StateError("the saved state has more outcomes than the scoring window allows");
      self.answers_.resize(count);
    }
    for (auto& answer : self.answers_) visit(answer);
  }

 private:
  struct Answered {
    Ratio said;
    bool yes = false;

    template <class Self, class Visitor>
    static void fields(Self& self, Visitor& visit) {
      std::int64_t units = self.said.units();
      visit(units, self.yes);
      if constexpr (Visitor::reads) self.said = Ratio::from_units(units);
    }
  };
  double loss_of(std::optional<Ratio> instead) const;  // of what was said each time; none: of what the model said

  Ratio base_rate_;
  bool legacy_;
  BarrierWatch watch_;
  bool asks_ = false;  // a question is open
  Answered asked_;     // and what was said
  std::deque<Answered> answers_;
  std::vector<Answer> now_;  // scratch
};

}  // namespace tally::advice
