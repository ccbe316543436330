// The broker's side of a FIX session, on the same library: it numbers what it says while nobody is there, and tells it again.
// C++14.
#pragma once

#include <atomic>
#include <functional>
#include <memory>

#include "venues/fix/engine/fix_session.hpp"

namespace tally {

class Counterparty {
 public:
  using Heard = std::function<void(const FixMessage&)>;
  Counterparty(int port, const std::string& directory, const std::string& name, Heard heard);  // the client is "CLIENT"
  ~Counterparty();

  void start();
  void stop();
  bool logged_on() const;
  // With one entry of the group that `count` numbers.
  void send(const FixMessage& message, int count = 0, const std::vector<FixField>& entry = {});
  FixNumbers numbers() const;
  void set_numbers(FixNumbers numbers);

  std::atomic<bool> resends{true};  // false: it fills the gap with nothing

 private:
  struct Engine;
  std::unique_ptr<Engine> engine_;
};

}  // namespace tally
