// The broker's side of a FIX session, built on QuickFIX like the adapter. Messages sent while the client is disconnected get
// sequence numbers, and are resent on request. This header must compile as C++14.
#pragma once

#include <atomic>
#include <functional>
#include <memory>

#include "venues/fix/engine/fix_session.hpp"

namespace tally {

class Counterparty {
 public:
  using MessageHandler = std::function<void(const FixMessage&)>;
  Counterparty(int port, const std::string& directory, const std::string& name,
               MessageHandler on_message);  // the client is "CLIENT"
  ~Counterparty();

  void start();
  void stop();
  bool logged_on() const;
  // Sends a message, optionally with one `entry` of the repeating group whose count tag is `count`.
  void send(const FixMessage& message, int count = 0, const std::vector<FixField>& entry = {});
  FixNumbers numbers() const;
  void set_numbers(FixNumbers numbers);

  std::atomic<bool> resends{true};  // if false, a ResendRequest gets a gap fill

 private:
  struct Engine;
  std::unique_ptr<Engine> engine_;
};

}  // namespace tally
