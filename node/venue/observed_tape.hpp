// A BarTape wrapper that invokes a callback before each read. The callback can abort a long scan by throwing.
#pragma once

#include "node/venue/bar_tape.hpp"

namespace tally {

class ObservedTape final : public BarTape {
 public:
  ObservedTape(std::shared_ptr<BarTape> tape, std::function<void()> observe)
      : tape_(std::move(tape)), observe_(std::move(observe)) {}

  Symbol shard() const override { return tape_->shard(); }
  std::optional<Offset> end() override { return tape_->end(); }
  Piece read(Offset from) override {
    observe_();
    return tape_->read(from);
  }

 private:
  std::shared_ptr<BarTape> tape_;
  std::function<void()> observe_;
};

}  // namespace tally
